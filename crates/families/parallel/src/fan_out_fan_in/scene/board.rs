//! The board's parts, from the top: the input, the worker lanes, the result slots and the output.

use lab::prelude::*;

use super::FanScene;
use crate::fan_out_fan_in::job::Job;
use crate::fan_out_fan_in::lab::FanLab;
use crate::fan_out_fan_in::{Config, Merge, PROCESS, words};

/// The hue of all items, so that amber means only waiting.
pub const HUE: Option<u32> = Some(0);
pub const INPUT: usize = 0;
pub const LANES: usize = 1;
const SLOTS: usize = 2;
pub const OUTPUT: usize = 3;
/// The items that a part shows, and the slots in a row.
const VISIBLE: u32 = 20;
const COLUMNS: u32 = 10;

/// The first item that has not been delivered, or one past the last.
pub fn first_missing(job: &Job) -> u32 {
    let mut is_delivered = vec![false; job.config.items as usize];
    for &item in &job.output {
        is_delivered[item as usize - 1] = true;
    }
    is_delivered.into_iter().take_while(|&it| it).count() as u32 + 1
}

/// The item in the first visible slot. The view follows the failed or first missing item, a row at a time.
fn first_slot(job: &Job) -> u32 {
    let last_page = job.config.items.next_multiple_of(COLUMNS).saturating_sub(VISIBLE);
    let focus = job.error.unwrap_or_else(|| first_missing(job));
    ((focus - 1) / COLUMNS * COLUMNS).min(last_page) + 1
}

/// The slot of an item, or the nearest one in view.
pub fn slot_place(job: &Job, item: u32) -> Place {
    let first = first_slot(job);
    Place::new(SLOTS, item.min(job.config.items).saturating_sub(first).min(VISIBLE - 1) as usize, 0)
}

fn slot_state(job: &Job, item: u32) -> CellState {
    if job.output.contains(&item) {
        CellState::Done
    } else if job.error == Some(item) {
        CellState::AtRisk
    } else if job.is_finished() && item <= job.started {
        CellState::Lost
    } else if job.reorder_buffer.contains_key(&item) {
        CellState::Waiting
    } else {
        CellState::Hollow
    }
}

fn slots(job: Option<&Job>, config: &Config) -> Content {
    let first = job.map_or(1, first_slot);
    let tile = |item: u32| Tile {
        at: ((item - first) % COLUMNS, (item - first) / COLUMNS),
        small: true,
        title: item.to_string(),
        state: job.map_or(CellState::Hollow, |job| slot_state(job, item)),
        ..Tile::default()
    };
    let tiles: Vec<Tile> = (first..=config.items).take(VISIBLE as usize).map(tile).collect();
    // A held result points to the slot that it waits behind.
    let waits = |&index: &usize| tiles[index].state == CellState::Waiting && tiles[index].at.0 > 0;
    let arrow = |from| Arrow { from, to: from - 1, state: CellState::Plain };
    Content::Graph(Graph {
        arrangement: Arrangement::Grid { columns: COLUMNS, rows: VISIBLE / COLUMNS, tile_columns: 1 },
        chars: 2,
        arrows: (0..tiles.len()).filter(waits).map(arrow).collect(),
        tiles,
    })
}

fn cell(item: u32) -> Cell {
    Cell::new(item.to_string(), HUE)
}

fn strip(row: Strip, config: &Config) -> Content {
    let chars = config.items.to_string().len();
    Content::Strips(Strips { columns: VISIBLE as usize, chars, label_chars: 6, rows: vec![row], ..Strips::default() })
}

fn input(job: Option<&Job>, config: &Config) -> Content {
    let started = job.map_or(0, |job| job.started);
    let cells = (started + 1..=config.items).take(VISIBLE as usize).map(cell).collect();
    let more = u64::from((config.items - started).saturating_sub(VISIBLE));
    strip(Strip { label: "Input".into(), cells, more, ..Strip::default() }, config)
}

fn output(job: Option<&Job>, config: &Config) -> Content {
    let output = job.map_or(&[][..], |job| &job.output);
    let first = output.len().saturating_sub(VISIBLE as usize);
    let cells = output[first..].iter().map(|&item| Cell { state: CellState::Done, hue: None, ..cell(item) }).collect();
    let follow = (output.len() as u64).checked_sub(1);
    strip(Strip { label: "Output".into(), first: first as u64, cells, follow, ..Strip::default() }, config)
}

impl FanScene {
    fn lanes(&self, job: Option<&Job>, LabContext { world, oracle, .. }: LabContext<'_, FanLab>) -> Content {
        let config = world.config();
        // Once all workers have stopped, the chart stays where it is.
        let is_running = job.is_some_and(|job| job.runtime.next_timer_us().is_some());
        let now_us = if is_running { world.time_us() } else { self.progress_us };
        let width_us = (config.first_item_us * 8 / 5).max(config.item_us * 8);
        let rows = (0..config.workers as usize).map(|worker| (worker, words::name(worker)));
        let mut lanes = self.gantt.sliding(rows, now_us, width_us, oracle.facts.started_us);
        if let Some(failed) = job.and_then(|job| job.error) {
            for span in lanes.lanes.iter_mut().flat_map(|lane| &mut lane.spans) {
                match span.text.parse() {
                    Ok(item) if item == failed => span.state = SpanState::Failed,
                    Ok(item) if job.is_some_and(|job| !job.output.contains(&item)) => span.state = SpanState::Wasted,
                    _ => {}
                }
            }
        }
        for lane in &mut lanes.lanes {
            self.pauses.mark(PROCESS, lane);
        }
        Content::Lanes(lanes)
    }

    pub(super) fn board(&self, context: LabContext<'_, FanLab>) -> Vec<BoardPart> {
        let (job, config) = (context.world.node(PROCESS).map(|process| &process.job), context.world.config());
        let again = Press::new(0, "Run the job again with these settings").enabled_if(job.is_some());
        let fan_in = match config.merge {
            Merge::Ordered => "Fan-in: results leave in slot order",
            Merge::Unordered => "Fan-in: results leave as they arrive",
        };
        vec![
            BoardPart::new("Fan-out: items go to workers", input(job, config)).button(Button::new("Run again", again)),
            BoardPart::new("", self.lanes(job, context)).on_new_row(),
            BoardPart::new(fan_in, slots(job, config)).on_new_row(),
            BoardPart::new("", output(job, config)).on_new_row(),
        ]
    }
}
