//! The checks. They compare the response with the tasks that are still running and the errors that have occurred.

use check::works::Bounds;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::clock::Clock;
use sim::{Metrics, Observer, Record, World};

use super::process::Process;
use super::{Cause, Note, Outcome, PROCESS};
use crate::jobs::oracle::notes;

pub(super) const NO_ORPHANS: Property =
    Property::always("no-orphans", "No Orphans", "No task is still running once the request is answered");
pub(super) const ERROR_REPORTED: Property =
    Property::always("error-reported", "Error Reported", "The response has the first error before the cancellation");
pub(super) const TERMINATION: Property = Property::eventually("termination", "Termination", "The request is answered");
pub(super) const CANCELLED: Property = Property::sometimes("cancelled", "Canceled", "The group is canceled");

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [NO_ORPHANS, ERROR_REPORTED, TERMINATION, CANCELLED];

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct CancellationMetrics {
    /// The tasks that succeeded before the cancellation.
    pub completed: u64,
    /// The time of the response, or 0 until there is one.
    pub answered_at_ms: u64,
    /// The total work done after the cancellation.
    pub wasted_ms: u64,
    /// 1 if the response has a task's error.
    pub errors_reported: u64,
    pub running: u64,
}

/// The history of the current request.
#[derive(Clone, Debug, Default)]
pub(super) struct Request {
    pub metrics: CancellationMetrics,
    /// The step at which the process booted, and its time.
    pub first_step: u64,
    pub started_us: u64,
    pub canceled_us: Option<u64>,
    pub answered_us: Option<u64>,
    /// The first task that failed before the cancellation.
    pub failed: Option<usize>,
    /// The wasted work up to the latest step, and that step's time.
    wasted_us: u64,
    observed_us: u64,
    /// The process's clock, which measures work, or `None` while the process is paused.
    clock: Option<Clock>,
}

impl Request {
    /// Returns the total work between the cancellation and `now_us`.
    pub fn wasted_us(&self, now_us: u64) -> u64 {
        let Some(clock) = &self.clock else { return self.wasted_us };
        let worked_us = clock.monotonic_us(now_us.max(self.observed_us)) - clock.monotonic_us(self.observed_us);
        let wasting = if self.canceled_us.is_some() { self.metrics.running } else { 0 };
        self.wasted_us + wasting * worked_us
    }
}

#[derive(Clone, Debug)]
pub(super) struct CancellationOracle {
    board: Board,
    was_up: bool,
    pub request: Request,
}

impl CancellationOracle {
    pub fn new(names: Names) -> Self {
        Self { board: Board::new(&PROPERTIES, names), was_up: false, request: Request::default() }
    }

    fn on_note(&mut self, at: At, note: Note) {
        let request = &mut self.request;
        let elapsed_ms = (at.time_us - request.started_us) / 1_000;
        match note {
            Note::Ended(_, Outcome::Succeeded) if request.canceled_us.is_none() => request.metrics.completed += 1,
            Note::Ended(task, Outcome::Failed) => _ = request.failed.get_or_insert(task),
            Note::Canceled(_) => {
                request.canceled_us = Some(at.time_us);
                self.board.see(&CANCELLED, at, |_| format!("the context is canceled after {elapsed_ms} ms"));
            }
            Note::Answered(failure) => {
                request.answered_us = Some(at.time_us);
                request.metrics.answered_at_ms = elapsed_ms;
                request.metrics.errors_reported = u64::from(matches!(failure, Some(Cause::Error(_))));
                if let Some(task) = request.failed
                    && failure != Some(Cause::Error(task))
                {
                    self.board.violate_with(&ERROR_REPORTED, at, |_| {
                        Reason::new(format!("task {} failed, but the response lacks its error", task + 1))
                            .blames([PROCESS])
                    });
                }
            }
            _ => {}
        }
    }
}

impl Observer<Process> for CancellationOracle {
    fn observe(&mut self, record: &Record<Process>, world: &World<Process>) {
        let (at, config) = (At::of(record), world.config());
        self.board.observe(at);
        let is_up = world.node(PROCESS).is_some();
        let is_rerun = notes(record).any(|note| matches!(note, Note::Rerun));
        if is_rerun {
            self.board.excuse(&TERMINATION, "the request was replaced");
        }
        if is_rerun || is_up && !self.was_up {
            self.request = Request { first_step: at.step, started_us: at.time_us, ..Request::default() };
        }
        self.was_up = is_up;
        let running = world.node(PROCESS).map_or(0, |process| process.running().count() as u64);
        let request = &mut self.request;
        (request.wasted_us, request.observed_us) = (request.wasted_us(at.time_us), at.time_us);
        request.clock = (!world.is_paused(PROCESS)).then(|| world.clock(PROCESS).clone());
        (request.metrics.wasted_ms, request.metrics.running) = (request.wasted_us / 1_000, running);
        for note in notes(record) {
            self.on_note(at, note);
        }
        if self.request.answered_us.is_some() {
            self.board.meet(&TERMINATION);
            if running > 0 {
                let items = config.items;
                self.board.violate_with(&NO_ORPHANS, at, |_| {
                    Reason::new(format!("the request is answered with {running} of {items} tasks still running"))
                        .blames([PROCESS])
                });
            }
        } else if let Some(fault) = Bounds::GENEROUS.node_fault(world, PROCESS) {
            self.board.excuse(&TERMINATION, fault);
        } else {
            // Tasks stop within one check of the deadline. The rest is slack for a slow clock.
            let bound_us = 2 * (config.deadline_us + config.check_every_us) + 1_000;
            self.board.wait_for(&TERMINATION, at, bound_us, "the process runs", "there is no response", [PROCESS]);
        }
    }
}

impl Oracle<Process> for CancellationOracle {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }

    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            ERROR_REPORTED if self.request.failed.is_none() => "no task has failed".to_owned(),
            _ => String::new(),
        }
    }
}
