//! The board: a Gantt chart of the job's attempts, and the pairs for each reducer.

use lab::prelude::*;

use super::super::functions::{Pair, size};
use super::super::lab::task_hue;
use super::super::words::{grouped, short_key_text};
use super::super::{STRAGGLER, Task};
use super::{
    Context, Execution, JobScene, RERUN, TOGGLE_HOT_KEY, TOGGLE_STRAGGLER, coordinator, pairs_text, worker_name,
    workers,
};

/// The positions of the two parts on the board.
pub(super) const TIMELINE: usize = 0;
pub(super) const PILES: usize = 1;

/// The number of cells in the largest pile that the job would have without a combiner.
pub(super) const PILE_CELLS: u64 = 5;
/// The timeline grows in steps of this length.
const AXIS_STEP_US: u64 = 2_000_000;
/// The time that a map's words take to glide to their pile.
const GLIDE_US: u64 = 500_000;

fn button(id: u32, text: &'static str) -> Button {
    Button::new(text, Press::new(id, text))
}

/// Returns the place of a worker's lane at a time.
pub(super) fn lane_place(worker: NodeId, time_us: u64, context: Context<'_>) -> Place {
    Place::new(TIMELINE, workers(context.world).position(|it| it == worker).unwrap_or(0), time_us)
}

impl JobScene {
    pub(super) fn timeline(&self, context: Context<'_>) -> BoardPart {
        let LabContext { world, oracle, names, .. } = context;
        let start_us = oracle.progress.started_us;
        let elapsed_us = self.duration_us.unwrap_or(world.time_us() - start_us);
        let length_us = (elapsed_us.max(self.previous_us.unwrap_or(0)) / AXIS_STEP_US + 1).max(2) * AXIS_STEP_US;
        let lane = |worker: NodeId| {
            let spans = self.executions.iter().filter(|it| it.worker == worker).map(|it| self.span(it, context));
            let mut lane = Lane { label: worker_name(worker, names), spans: spans.collect() };
            self.pauses.mark(worker, &mut lane);
            lane
        };
        let marker = |us| Marker { at: start_us + us, label: format!("Last job: {}", duration(us)), drag: None };
        let lanes = Lanes {
            window: (start_us, start_us + length_us),
            axis: ("0 s".to_owned(), duration(length_us)),
            lanes: workers(world).map(lane).collect(),
            marker: self.previous_us.map(marker),
        };
        let mut part = BoardPart::new("Tasks", Content::Lanes(lanes));
        if world.config().workers > STRAGGLER.0 {
            let text = if world.config().straggler > 1 { "Speed up Worker 4" } else { "Slow down Worker 4" };
            part = part.button(button(TOGGLE_STRAGGLER, text));
        }
        part.button(button(RERUN, "Run again"))
    }

    fn span(&self, execution: &Execution, context: Context<'_>) -> Span {
        let Execution { worker, attempt, from_us, until_us, committed_us, .. } = *execution;
        let commits = coordinator(context).and_then(|it| it.commits.get(&attempt.task)).map_or(&[][..], Vec::as_slice);
        let assigned = coordinator(context).and_then(|it| it.assignment(worker)).map(|it| it.attempt);
        let is_out_of_reach = attempt.task.is_map() && !context.world.is_up(worker) && self.duration_us.is_none();
        let (state, remark) = match commits.iter().position(|commit| commit.attempt == attempt.id) {
            _ if until_us.is_none() => (SpanState::Working, ""),
            Some(1..) => (SpanState::Failed, " twice"),
            Some(0) if !is_out_of_reach => (SpanState::Working, ""),
            // The output is still on its worker's disk, but nobody knows of it.
            _ if committed_us.is_some() && !is_out_of_reach && coordinator(context).is_none() => (SpanState::Idle, ""),
            _ if committed_us.is_some() => (SpanState::Idle, " lost"),
            _ if execution.is_complete && assigned == Some(attempt) => (SpanState::Working, ""),
            _ => (SpanState::Wasted, ""),
        };
        let (letter, number) = match attempt.task {
            Task::Map(split) => ('M', split + 1),
            Task::Reduce(partition) => ('R', partition + 1),
        };
        // A backup has a prime, as in M4′, which fits where a word does not.
        let prime = if attempt.is_backup { "′" } else { "" };
        Span {
            from: from_us,
            until: until_us.unwrap_or(u64::MAX),
            text: format!("{letter}{number}{prime}{remark}"),
            hue: task_hue(attempt.task),
            state,
            running: until_us.is_none(),
        }
    }

    /// Returns the reducer that has the most pairs.
    pub(super) fn largest_pile(&self, context: Context<'_>) -> usize {
        (0..context.world.config().reducers as usize).max_by_key(|&it| size(&self.pile(it, context))).unwrap_or(0)
    }

    /// Returns a reducer's pairs from the committed maps, ordered by key.
    pub(super) fn pile(&self, partition: usize, context: Context<'_>) -> Vec<Pair> {
        let mut pairs: Vec<Pair> = Vec::new();
        for (split, output) in (0..).zip(self.outputs.iter()) {
            let commits = coordinator(context).and_then(|it| it.commits.get(&Task::Map(split)));
            for _ in commits.into_iter().flatten() {
                pairs.extend_from_slice(&output[partition]);
            }
        }
        pairs.sort_unstable_by(|a, b| a.key.cmp(&b.key));
        pairs
    }

    pub(super) fn piles(&self, context: Context<'_>) -> BoardPart {
        let config = context.world.config();
        let uncombined = |partition: usize| -> u64 {
            self.outputs.iter().flat_map(|output| &output[partition]).map(|pair| pair.value * pair.copies).sum()
        };
        let pairs_per_cell =
            (0..config.reducers as usize).map(uncombined).max().unwrap_or(0).div_ceil(PILE_CELLS).max(1);
        let hot = self.hot_reducer(context);
        let strip = |partition: u32| {
            let (task, pairs) = (Task::Reduce(partition), self.pile(partition as usize, context));
            let mut cells = Vec::new();
            let mut passed = 0;
            for pair in &pairs {
                passed += pair.copies;
                while (cells.len() as u64) < passed.div_ceil(pairs_per_cell).min(PILE_CELLS) {
                    cells.push(Cell::new(short_key_text(&pair.key), task_hue(task)));
                }
            }
            let verdict = match coordinator(context) {
                Some(it) if it.commits.contains_key(&task) => Verdict::Good,
                _ if hot == Some(task) => Verdict::Bad,
                _ => Verdict::Neutral,
            };
            let note = (!pairs.is_empty() || verdict != Verdict::Neutral).then(|| (verdict, grouped(size(&pairs))));
            Strip { label: format!("R{}", partition + 1), cells, note, ..Strip::default() }
        };
        let strips = Strips {
            columns: PILE_CELLS as usize,
            chars: 3,
            label_chars: 2,
            note_chars: 8,
            rows: (0..config.reducers).map(strip).collect(),
            ..Strips::default()
        };
        let text = if config.hot_words > 0 { "Remove hot key" } else { "Add hot key" };
        BoardPart::new("Pairs per reducer", Content::Strips(strips)).button(button(TOGGLE_HOT_KEY, text))
    }

    /// Lets a sample of each committed map's output glide to its pile. Neighboring splits show different partitions.
    pub(super) fn moves(&self, context: Context<'_>) -> Vec<Move> {
        if self.duration_us.is_some() {
            return Vec::new();
        }
        let glide = |execution: &Execution| {
            let Task::Map(split) = execution.attempt.task else { return None };
            // Samples that cross start one after another, so that they do not cover each other.
            let at_us = execution.committed_us? + u64::from(split % 4) * GLIDE_US / 6;
            if at_us + GLIDE_US <= context.world.time_us() {
                return None;
            }
            let reducers = context.world.config().reducers;
            let partition = reducers - 1 - split % reducers;
            Some(Move {
                from: lane_place(execution.worker, execution.until_us?, context),
                to: Place::new(PILES, partition as usize, 0),
                text: pairs_text(&self.outputs[split as usize][partition as usize]),
                hue: task_hue(Task::Reduce(partition)),
                at_us,
                lasts_us: GLIDE_US,
            })
        };
        self.executions.iter().filter_map(glide).collect()
    }
}
