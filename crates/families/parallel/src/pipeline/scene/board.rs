//! The board: the stages with their channels and, if the settings ask for it, the Gantt chart.

use lab::prelude::*;

use super::PipelineScene;
use crate::pipeline::lab::PipelineLab;
use crate::pipeline::lab::SHOW_TIMELINE;
use crate::pipeline::process::{Activity, Process};
use crate::pipeline::{Config, MAX_WORKERS, PROCESS, STAGES, Worker, words};

/// The hue of all items, so that amber means only blocked.
pub const HUE: Option<u32> = Some(0);
/// The id of the button that starts the job over. Those below remove and add the workers of each stage.
pub const RUN_AGAIN: u32 = 2 * STAGES as u32;
/// The workers that a stage has tiles for, and the slots that a channel has, two to a row.
const ROWS: usize = 3;
const SLOTS: usize = 2 * ROWS;
/// The chart covers this much time.
const WINDOW_US: u64 = 240_000;

/// An item in view.
#[derive(Clone)]
pub struct Located {
    pub number: u32,
    pub text: String,
    pub place: Place,
    pub is_queued: bool,
}

// The tiles are the headings from left to right, then each stage's workers, and then the channels' slots.

pub const fn stage_place(stage: usize) -> Place {
    Place::new(0, 2 * stage, 0)
}

pub const fn channel_place(channel: usize) -> Place {
    Place::new(0, 2 * channel + 1, 0)
}

pub fn worker_place(stage: usize, index: usize) -> Place {
    Place::new(0, 2 * STAGES - 1 + stage * ROWS + index.min(ROWS - 1), 0)
}

/// The two channels' slots alternate, because both always have the same number.
fn slot_place(channel: usize, slot: usize) -> Place {
    Place::new(0, 2 * STAGES - 1 + STAGES * ROWS + 2 * slot + channel, 0)
}

pub fn locate_items(process: &Process) -> Vec<Located> {
    let mut items = Vec::new();
    for worker in Worker::all().filter(|worker| worker.index < ROWS) {
        let (Activity::Working(item, _) | Activity::Blocked(item)) = process.activity(worker) else { continue };
        let (text, place) = (words::number(item), worker_place(worker.stage, worker.index));
        items.push(Located { number: item.number, text, place, is_queued: false });
    }
    for (channel, &id) in process.channels.iter().enumerate() {
        for (slot, &item) in process.runtime.buffer(id).iter().take(SLOTS).enumerate() {
            let (text, place) = (words::number(item), slot_place(channel, slot));
            items.push(Located { number: item.number, text, place, is_queued: true });
        }
    }
    items
}

/// Whether a stage has a lower throughput than each of the others.
fn is_bottleneck(stage: usize, config: &Config) -> bool {
    let item_us = |stage: usize| config.times_us()[stage] / config.workers()[stage] as u64;
    (0..STAGES).all(|other| other == stage || item_us(other) < item_us(stage))
}

fn stage_heading(stage: usize, config: &Config) -> Tile {
    let (id, number, workers) = (2 * stage as u32, stage + 1, config.workers()[stage]);
    let remove = Press::new(id, format!("Remove a worker from stage {number}")).enabled_if(workers > 1);
    let add = Press::new(id + 1, format!("Add a worker to stage {number}")).enabled_if(workers < MAX_WORKERS);
    Tile {
        at: (4 * stage as u32, 0),
        title: format!("Stage {number}"),
        state: if is_bottleneck(stage, config) { CellState::Active } else { CellState::Plain },
        buttons: vec![Button::new("−", remove), Button::new("+", add)],
        ..Tile::default()
    }
}

fn channel_heading(channel: usize, process: Option<&Process>, config: &Config) -> Tile {
    let queued = process.map_or(0, |process| process.queued()[channel]);
    let text = match config.buffer {
        _ if queued == 0 && process.is_some_and(|it| it.runtime.is_closed(it.channels[channel])) => "closed".to_owned(),
        _ if queued == 0 && process.is_some_and(|it| it.has_ended(channel)) => "left open".to_owned(),
        _ if process.is_none() => "empty".to_owned(),
        _ if process.is_some_and(|it| it.is_unbounded(channel)) => "no limit".to_owned(),
        0 => "no buffer".to_owned(),
        capacity if queued >= capacity as usize => "full".to_owned(),
        capacity @ ..100 => format!("{queued} of {capacity}"),
        capacity => format!("{queued}/{capacity}"),
    };
    Tile { at: (4 * channel as u32 + 2, 0), title: "Channel".into(), text, state: CellState::Hollow, ..Tile::default() }
}

fn worker_tile(worker: Worker, process: Option<&Process>, config: &Config) -> Tile {
    let (stage, workers) = (worker.stage, config.workers()[worker.stage]);
    let (title, text, state) = match process.map_or(Activity::Absent, |process| process.activity(worker)) {
        _ if worker.index == ROWS - 1 && workers > ROWS => {
            (format!("+{}", workers - worker.index), "workers".to_owned(), CellState::Plain)
        }
        Activity::Working(item, work_us) => {
            (format!("item {}", words::number(item)), format!("{} ms", work_us.div_ceil(1_000)), CellState::Active)
        }
        Activity::Blocked(item) => (format!("item {}", words::number(item)), "blocked".to_owned(), CellState::Waiting),
        Activity::Starved if process.is_some_and(|process| process.runtime.is_deadlocked()) => {
            ("stuck".to_owned(), String::new(), CellState::AtRisk)
        }
        Activity::Starved => ("starved".to_owned(), String::new(), CellState::Pending),
        Activity::Absent if worker.index < workers && process.is_some_and(|process| process.has_ended(stage)) => {
            ("done".to_owned(), String::new(), CellState::Done)
        }
        Activity::Absent if worker.index < workers && process.is_none() => {
            ("stopped".to_owned(), String::new(), CellState::Pending)
        }
        Activity::Absent => (String::new(), String::new(), CellState::Hollow),
    };
    let hue = if state == CellState::Active { HUE } else { None };
    Tile { at: (4 * stage as u32, worker.index as u32 + 1), title, text, hue, state, ..Tile::default() }
}

/// A channel's slot. The oldest item is at the top right, next to the stage that receives it.
fn slot_tile(channel: usize, slot: usize, process: Option<&Process>) -> Tile {
    let at = ((4 * channel + 3 - slot % 2) as u32, slot as u32 / 2 + 1);
    let empty = Tile { at, small: true, state: CellState::Hollow, ..Tile::default() };
    let Some(buffer) = process.map(|process| process.runtime.buffer(process.channels[channel])) else { return empty };
    let title = match (buffer.get(slot), buffer.len().saturating_sub(slot)) {
        (None, _) => return empty,
        (Some(_), rest @ 1_000..) if slot == SLOTS - 1 => format!("+{}k", rest / 1_000),
        (Some(_), rest @ 2..) if slot == SLOTS - 1 => format!("+{rest}"),
        (Some(&item), _) => words::number(item),
    };
    Tile { title, hue: HUE, state: CellState::Plain, ..empty }
}

/// The arrows from each worker through its stage's output channel to the next stage's workers.
fn arrows(slots: usize, tiles: &[Tile]) -> Vec<Arrow> {
    let mut arrows = Vec::new();
    let mut connect = |from: usize, to: usize| {
        let state = if tiles[from].state == CellState::Waiting { CellState::Waiting } else { CellState::Plain };
        arrows.push(Arrow { from, to, state });
    };
    for channel in 0..STAGES - 1 {
        let workers = |stage| {
            let rows = (0..ROWS).map(move |index| (index, worker_place(stage, index).row));
            rows.filter(|&(index, row)| index == 0 || tiles[row].state != CellState::Hollow).map(|(_, row)| row)
        };
        if slots == 0 {
            workers(channel).for_each(|sender| workers(channel + 1).for_each(|receiver| connect(sender, receiver)));
            continue;
        }
        let (head, tail) = (slot_place(channel, 0).row, slot_place(channel, slots.min(2) - 1).row);
        workers(channel).for_each(|sender| connect(sender, tail));
        if head != tail {
            connect(tail, head);
        }
        workers(channel + 1).for_each(|receiver| connect(head, receiver));
    }
    arrows
}

fn graph(process: Option<&Process>, config: &Config, display: &DisplayOptions) -> Graph {
    let longest = process.and_then(|process| process.queued().into_iter().max()).unwrap_or(0);
    let slots = longest.max(config.buffer as usize).min(SLOTS);
    let mut tiles = vec![stage_heading(0, config)];
    for stage in 1..STAGES {
        tiles.extend([channel_heading(stage - 1, process, config), stage_heading(stage, config)]);
    }
    tiles.extend(Worker::all().filter(|worker| worker.index < ROWS).map(|worker| worker_tile(worker, process, config)));
    tiles.extend((0..2 * slots).map(|index| slot_tile(index % 2, index / 2, process)));

    // Alone on the stage, the picture leaves out its last row while that is empty.
    let is_last_row_used = tiles.iter().any(|tile| tile.at.1 == ROWS as u32 && (tile.small || !tile.title.is_empty()));
    let rows = ROWS as u32 + u32::from(display.is_on(&SHOW_TIMELINE) || is_last_row_used);
    for tile in &mut tiles {
        tile.at.1 = tile.at.1.min(rows - 1);
    }
    let arrangement = Arrangement::Grid { columns: 4 * STAGES as u32 - 2, rows, tile_columns: 2 };
    Graph { arrangement, chars: 8, arrows: arrows(slots, &tiles), tiles }
}

impl PipelineScene {
    pub(super) fn board(
        &self,
        LabContext { world, oracle, display, .. }: LabContext<'_, PipelineLab>,
    ) -> Vec<BoardPart> {
        let (process, config) = (world.node(PROCESS), world.config());
        let again = Press::new(RUN_AGAIN, "Run the job again with these settings");
        let title = match (0..STAGES).find(|&stage| is_bottleneck(stage, config)) {
            Some(stage) => format!("Stage {} is the bottleneck", stage + 1),
            None => "No lasting bottleneck".to_owned(),
        };
        let stages = BoardPart::new(title, Content::Graph(graph(process, config, display)))
            .button(Button::new("Run again", again));
        if !display.is_on(&SHOW_TIMELINE) {
            return vec![stages];
        }

        // Lanes stay reserved for the workers that can be added, so that the buttons do not move.
        let label = |worker: Worker| {
            let is_present = worker.index < config.workers()[worker.stage];
            let is_used = is_present || self.gantt.running(worker.task()).is_some();
            let label = if is_used { format!("Worker {}", words::name(worker)) } else { String::new() };
            (is_used || worker.index < ROWS).then_some((worker.task(), label))
        };
        // Once all workers have stopped, the chart stays where it is.
        let is_running = process.is_some_and(|process| process.runtime.next_timer_us().is_some());
        let now_us = if is_running { world.time_us() } else { self.completions.back().map_or(0, |it| it.at_us) };
        let mut lanes = self.gantt.sliding(Worker::all().filter_map(label), now_us, WINDOW_US, oracle.job.started_us);
        for lane in &mut lanes.lanes {
            self.pauses.mark(PROCESS, lane);
        }
        vec![stages, BoardPart::new("", Content::Lanes(lanes)).on_new_row()]
    }
}
