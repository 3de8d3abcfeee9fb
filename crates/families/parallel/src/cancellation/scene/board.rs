//! The board: a time bar per task, and the tree of request, context and tasks.

use lab::prelude::*;

use super::{CancellationScene, SIGNAL_US, words};
use crate::cancellation::lab::CancellationLab;
use crate::cancellation::oracle::Request;
use crate::cancellation::process::Process;
use crate::cancellation::{Config, MAX_WORK_MS, Outcome, PROCESS};

pub const HUE: Option<u32> = Some(0);
/// The ids of the presses and the drag.
pub const CANCEL: u32 = 0;
pub const RUN_AGAIN: u32 = 1;
pub const DEADLINE: u32 = 2;

/// The indexes of the board's parts.
pub const BARS: usize = 0;
const TREE: usize = 1;
/// The indexes of the tree's tiles.
const CONTEXT: usize = 1;
const FIRST_TASK: usize = 2;
/// The tree shows at most this many tasks.
const TREE_TASKS: u32 = 10;
/// Bars are cut at their checks only if the chart has at most this many.
const MAX_CHECKS: u64 = 24;

/// Returns the cancellation on its way to a task, if the tree shows that task.
pub fn signal(task: usize, at_us: u64) -> Option<Move> {
    let (from, to) = (Place::new(TREE, CONTEXT, 0), Place::new(TREE, FIRST_TASK + task, 0));
    (task < TREE_TASKS as usize).then(|| Move { from, to, text: "×".into(), hue: None, at_us, lasts_us: SIGNAL_US })
}

/// Cuts spans into blocks at every check. A running span's text goes on its first block, and an outcome on its last.
fn cut_at_checks(spans: Vec<Span>, started_us: u64, check_every_us: u64) -> Vec<Span> {
    let mut blocks = Vec::new();
    for mut span in spans {
        while span.from < span.until {
            let check_us = started_us + (span.from - started_us + 1).next_multiple_of(check_every_us);
            let has_text = span.running || check_us >= span.until;
            let text = if has_text { std::mem::take(&mut span.text) } else { String::new() };
            blocks.push(Span { until: span.until.min(check_us), text, ..span });
            span.from = check_us;
        }
    }
    blocks
}

impl CancellationScene {
    pub(super) fn board(&self, LabContext { world, oracle, .. }: LabContext<'_, CancellationLab>) -> Vec<BoardPart> {
        let (process, config) = (world.node(PROCESS), world.config());
        let can_cancel = process.is_some_and(|process| process.cause.is_none() && !process.is_answered());
        let cancel = Button::new("Cancel", Press::new(CANCEL, "Cancel the request").enabled_if(can_cancel));
        let again = Button::new("Run again", Press::new(RUN_AGAIN, "Run the request again"));
        let tree_title = if config.items > TREE_TASKS { "Task tree (first ten)" } else { "Task tree" };
        vec![
            self.bars(config, &oracle.request).button(again),
            BoardPart::new(tree_title, Content::Graph(tree(process, &self.watchers, config, &oracle.request)))
                .button(cancel),
        ]
    }

    fn bars(&self, config: &Config, request: &Request) -> BoardPart {
        let longest_us = self.tasks.iter().map(|task| task.work_us).max().unwrap_or(0);
        let (start_us, width_us) = (request.started_us, longest_us.max(1_000_000) + 100_000);
        let shows_checks = !self.watchers.is_empty() && config.check_every_us * MAX_CHECKS >= width_us;
        let labels = ["Request".to_owned()].into_iter().chain((0..config.items as usize).map(words::name));
        let mut chart = self.gantt.fixed(labels.enumerate(), (start_us, start_us + width_us), start_us);
        for (lane, task) in chart.lanes[1..].iter_mut().zip(&self.tasks) {
            let (done_us, mut planned_us) = (start_us + task.work_us, start_us);
            if let Some(last) = lane.spans.last_mut() {
                if last.running {
                    // The planned work lies under the running span, which grows over it.
                    (planned_us, last.until) = (last.from, done_us.max(last.from));
                } else {
                    planned_us = last.until;
                    last.until = last.until.min(start_us + width_us);
                }
                match task.outcome {
                    Some(Outcome::Failed) => (last.state, last.text) = (SpanState::Failed, "failed".into()),
                    Some(Outcome::Succeeded) => last.text = "done".into(),
                    _ => {}
                }
            }
            if planned_us < done_us && matches!(task.outcome, None | Some(Outcome::Stopped)) {
                lane.spans.push(Span { from: planned_us, until: done_us, state: SpanState::Next, ..Span::default() });
            }
            if shows_checks {
                lane.spans = cut_at_checks(std::mem::take(&mut lane.spans), start_us, config.check_every_us);
            }
        }
        for lane in &mut chart.lanes {
            self.pauses.mark(PROCESS, lane);
        }
        let max = start_us + width_us.min(MAX_WORK_MS * 1_000);
        chart.marker = Some(Marker {
            at: max.min(start_us + config.deadline_us),
            label: format!("deadline {} ms", config.deadline_us / 1_000),
            drag: Some(Drag { id: DEADLINE, label: "Deadline".into(), min: start_us, max, step: 10_000 }),
        });
        BoardPart::new(if shows_checks { "Work, cut at each check" } else { "Work" }, Content::Lanes(chart))
    }
}

fn tree(process: Option<&Process>, watchers: &sim::Set<usize>, config: &Config, request: &Request) -> Graph {
    let is_canceled = request.canceled_us.is_some();
    let (response, response_state) = match process {
        None => ("crashed".to_owned(), CellState::Hollow),
        Some(process) if !process.is_answered() => ("waiting".to_owned(), CellState::Waiting),
        Some(process) => {
            let state = match (process.failure(), request.failed) {
                (None, None) => CellState::Done,
                (None, Some(_)) => CellState::AtRisk,
                (Some(_), _) => CellState::Plain,
            };
            (words::response(process.failure()), state)
        }
    };
    let (context, context_state) =
        if is_canceled { ("canceled", CellState::Active) } else { ("not canceled", CellState::Plain) };
    let large =
        |row, title: &str, text, state| Tile { at: (3, row), title: title.into(), text, state, ..Tile::default() };
    let mut tiles =
        vec![large(0, "Request", response, response_state), large(1, "Context", context.into(), context_state)];
    let mut arrows = vec![Arrow { from: 0, to: CONTEXT, state: CellState::Plain }];
    let shown = config.items.min(TREE_TASKS);
    for task in 0..shown {
        let (state, arrow) = match process.map(|process| process.tasks[task as usize].outcome) {
            Some(None) if is_canceled && !watchers.contains(&(task as usize)) => (CellState::AtRisk, CellState::Hollow),
            Some(None) if is_canceled => (CellState::AtRisk, CellState::Waiting),
            Some(None) => (CellState::Active, CellState::Plain),
            Some(Some(Outcome::Succeeded)) => (CellState::Done, CellState::Hollow),
            Some(Some(Outcome::Failed)) => (CellState::Lost, CellState::Hollow),
            Some(Some(Outcome::Stopped | Outcome::TooLate)) | None => (CellState::Hollow, CellState::Hollow),
        };
        arrows.push(Arrow { from: CONTEXT, to: tiles.len(), state: arrow });
        let at = ((TREE_TASKS - shown) / 2 + task, 2);
        tiles.push(Tile { at, small: true, title: (task + 1).to_string(), state, ..Tile::default() });
    }
    let arrangement = Arrangement::Grid { columns: TREE_TASKS, rows: 3, tile_columns: 4 };
    Graph { arrangement, chars: 14, tiles, arrows }
}
