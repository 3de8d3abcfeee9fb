//! The stage: the tasks' time bars with the deadline, next to the task tree.

mod board;
mod callout;
#[cfg(test)]
mod tests;

use algorithms::channels::{Case, TaskId};
use lab::prelude::*;

use super::lab::{CancellationLab, PACE};
use super::oracle::Request;
use super::process::{Process, Task};
use super::{Config, Note, Op, Outcome, PROCESS, words};
use crate::gantt::common::{Gantt, Pauses};
use crate::jobs::oracle::notes;
use board::{CANCEL, DEADLINE, HUE};

/// The time that the cancellation takes to glide down the tree. Playback slows meanwhile.
const SIGNAL_US: u64 = 40_000;

#[derive(Clone)]
pub(super) struct CancellationScene {
    /// Lane 0 is the request, and lane 1 is the first task.
    gantt: Gantt,
    pauses: Pauses,
    /// The tasks as last seen, which a crash leaves on the stage.
    tasks: Vec<Task>,
    /// The tasks that have been seen to watch the context.
    watchers: sim::Set<TaskId>,
    signals: Vec<Move>,
    running: Level,
    wasted_ms: Level,
}

impl CancellationScene {
    pub fn new() -> Self {
        let level = Level::new(PACE.window_us);
        Self {
            gantt: Gantt::default(),
            pauses: Pauses::default(),
            tasks: Vec::new(),
            watchers: sim::Set::new(),
            signals: Vec::new(),
            running: level.clone(),
            wasted_ms: level,
        }
    }

    fn record_spans(&mut self, request: &Request, now_us: u64) {
        let is_canceled = request.canceled_us.is_some();
        match (request.answered_us, is_canceled) {
            (Some(_), _) => self.gantt.end(0, now_us),
            (None, true) => self.gantt.set(0, now_us, SpanState::Blocked, "waiting", None),
            (None, false) => self.gantt.set(0, now_us, SpanState::Working, "waiting", None),
        }
        for (lane, task) in (1..).zip(&self.tasks) {
            match (task.outcome, is_canceled) {
                (Some(_), _) => self.gantt.end(lane, now_us),
                (None, true) => self.gantt.set(lane, now_us, SpanState::Wasted, "wasted", None),
                (None, false) => self.gantt.set(lane, now_us, SpanState::Working, "", HUE),
            }
        }
    }
}

/// Whether a task waits for the cancellation or for its next check, or has stopped at one.
fn watches_context(process: &Process, task: TaskId) -> bool {
    let Task { work_us, outcome, .. } = process.tasks[task];
    let is_check = |case: &Case<TaskId>| match *case {
        Case::Cancelled(_) => true,
        Case::Until(due_us) => due_us == process.next_check_us && due_us < process.started_us + work_us,
        _ => false,
    };
    outcome == Some(Outcome::Stopped) || process.runtime.cases(task).iter().any(is_check)
}

impl SceneModel<CancellationLab> for CancellationScene {
    fn observe(&mut self, record: &Record<Process>, LabContext { world, oracle, .. }: LabContext<'_, CancellationLab>) {
        let (now_us, request) = (record.time_us, &oracle.request);
        if record.step == request.first_step {
            *self = Self::new();
        }
        self.pauses.observe(world, now_us);
        self.running.set(now_us, request.metrics.running);
        self.wasted_ms.set(now_us, request.metrics.wasted_ms);
        let Some(process) = world.node(PROCESS) else { return self.gantt.end_all(now_us) };
        self.tasks.clone_from(&process.tasks);
        self.record_spans(request, now_us);
        self.watchers.extend((0..self.tasks.len()).filter(|&task| watches_context(process, task)));
        if notes(record).any(|note| matches!(note, Note::Canceled(_))) {
            let is_reached =
                |&task: &usize| !matches!(self.tasks[task].outcome, Some(Outcome::Succeeded | Outcome::Failed));
            self.signals = self
                .watchers
                .iter()
                .copied()
                .filter(is_reached)
                .filter_map(|task| board::signal(task, now_us))
                .collect();
        }
    }

    fn identity(&self, _: NodeId, _: &Names) -> Identity {
        Identity::new("Process", NodeKind::Service)
    }

    fn scene(&self, context: LabContext<'_, CancellationLab>) -> Scene {
        let (now_us, request) = (context.world.time_us(), &context.oracle.request);
        let (running, wasted_ms) = (request.metrics.running, request.wasted_us(now_us) / 1_000);
        let key_moment = request.canceled_us.is_some_and(|at_us| now_us < at_us + SIGNAL_US);
        Scene {
            cards: vec![Card::new(0, 0).role("process")],
            board: self.board(context),
            moves: if key_moment { self.signals.clone() } else { Vec::new() },
            headlines: vec![
                self.running
                    .headline("Tasks running", now_us)
                    .showing(running.to_string())
                    .warn_if(running > 0 && request.canceled_us.is_some()),
                self.wasted_ms
                    .headline("Wasted work", now_us)
                    .showing(if wasted_ms < 100_000 { format!("{wasted_ms} ms") } else { duration(wasted_ms * 1_000) })
                    .warn_if(wasted_ms > 0),
            ],
            controls: vec![
                Control::slider("check-every-ms", "Check every", (0, 500), 50),
                Control::slider("fail-item", "Preset failure", (0, u64::from(context.world.config().items)), 1),
            ],
            key_moment,
            ..Scene::default()
        }
    }

    fn callout(&self, context: LabContext<'_, CancellationLab>) -> Option<Finding> {
        callout::callout(context)
    }

    fn act(&self, id: u32, value: u64, LabContext { oracle, .. }: LabContext<'_, CancellationLab>) -> Reaction {
        match id {
            CANCEL => Reaction::Commands(vec![cmd::request(PROCESS, Op::Cancel)]),
            DEADLINE => {
                let deadline_ms = value.saturating_sub(oracle.request.started_us) / 1_000;
                Reaction::Restart(vec![cmd::set(Config::DEADLINE_MS, deadline_ms).at_ms(0)])
            }
            _ => Reaction::Restart(Vec::new()),
        }
    }
}
