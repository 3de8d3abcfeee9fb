//! The checks. They compare the tasks that ran with the list, and the job's time with Graham's bound.

use algorithms::schedule::{Assignment, Scheduler};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Metrics, Observer, Record, World};

use super::process::{Process, SLOWDOWN};
use super::{Config, workload};
use super::{Op, Policy};
use crate::jobs::oracle::{JobWatch, RunsJob, TERMINATION};
use crate::jobs::{Note, PROCESS};

pub(super) const EXACTLY_ONCE: Property =
    Property::always("exactly-once", "Exactly Once", "Each task in the list runs once, and nothing else runs");
pub(super) const GREEDY_BOUND: Property = Property::always(
    "greedy-bound",
    "Greedy Bound",
    "Without a static split or lock time, m workers need at most work/m + (1 − 1/m) × the longest task",
);
const STEAL: Property = Property::sometimes("steal", "Steal", "An idle worker steals a task");

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [EXACTLY_ONCE, GREEDY_BOUND, TERMINATION, STEAL];

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct StealingMetrics {
    /// 0 while the job runs.
    pub done_at_ms: u64,
    pub steals: u64,
    pub tasks_run: u64,
    pub utilisation_ppm: u64,
}

#[derive(Clone, Debug)]
pub(super) struct StealingOracle {
    board: Board,
    pub job: JobWatch,
    has_run: Vec<bool>,
    /// The number of tasks in the queues now, and when the job was stopped.
    queued: usize,
    dropped: usize,
    steals: u64,
    stop_step: Option<u64>,
    /// The reason why Graham's bound does not apply to this job.
    exemption: Option<&'static str>,
}

impl StealingOracle {
    pub fn new(names: Names) -> Self {
        let (board, job) = (Board::new(&PROPERTIES, names), JobWatch::default());
        Self { board, job, has_run: Vec::new(), queued: 0, dropped: 0, steals: 0, stop_step: None, exemption: None }
    }

    fn tasks_run(&self) -> usize {
        self.has_run.iter().filter(|&&has_run| has_run).count()
    }

    pub fn metrics(&self) -> StealingMetrics {
        let (done_at_ms, utilisation_ppm) = (self.job.done_at_ms(), self.job.utilization_ppm());
        StealingMetrics { done_at_ms, steals: self.steals, tasks_run: self.tasks_run() as u64, utilisation_ppm }
    }

    fn on_start(&mut self, process: &Process) {
        (self.has_run, self.dropped, self.steals, self.stop_step) = (vec![false; process.tasks.len()], 0, 0, None);
        self.exemption = match process.job.policy {
            Policy::Static => Some("not claimed for a static split"),
            _ => (process.job.take_us > 0).then_some("not claimed while a take costs time"),
        };
    }

    fn on_take(&mut self, at: At, assignment: Assignment) {
        let worker = assignment.worker + 1;
        let problem = match self.has_run.get_mut(assignment.task) {
            Some(has_run) => std::mem::replace(has_run, true).then_some("a task for the second time"),
            None => Some("a task that is not in the list"),
        };
        if let Some(problem) = problem {
            self.board.violate_with(&EXACTLY_ONCE, at, |_| {
                let stop_step = self.stop_step.filter(|&step| step < at.step);
                Reason::new(format!("worker {worker} runs {problem}")).blames([PROCESS]).cites(stop_step)
            });
        }
        if let Some(victim) = assignment.victim {
            self.steals += 1;
            self.board.see(&STEAL, at, |_| format!("worker {worker} steals from worker {}", victim + 1));
        }
    }

    fn on_end(&mut self, at: At, process: &Process) {
        let missing = process.tasks.len().saturating_sub(self.tasks_run() + self.dropped);
        if missing > 0 {
            self.board.violate_with(&EXACTLY_ONCE, at, |_| {
                Reason::new(format!("{missing} tasks never ran")).blames([PROCESS])
            });
        }
        let durations = || process.tasks.iter().map(|task| task.duration_us);
        let (workers, elapsed_us) = (u64::from(self.job.workers), self.job.elapsed_us.unwrap_or(0));
        let bound_us = (durations().sum::<u64>() + (workers - 1) * durations().max().unwrap_or(0)) / workers;
        if self.exemption.is_none() && !self.job.disturbed && elapsed_us > bound_us {
            self.board.violate_with(&GREEDY_BOUND, at, |_| {
                Reason::new(format!(
                    "the job takes {} ms, but the bound is {} ms",
                    elapsed_us / 1_000,
                    bound_us / 1_000
                ))
                .blames([PROCESS])
            });
        }
    }
}

impl RunsJob for Process {
    fn longest_job_us(config: &Config) -> u64 {
        let (tasks, longest_us) = workload::size(config);
        (tasks.div_ceil(config.workers.into()) + 1) * longest_us * SLOWDOWN + tasks * config.take_us
    }

    fn scheduler(&self) -> Option<&Scheduler> {
        self.scheduler.as_ref()
    }

    fn workers(&self) -> u32 {
        self.job.workers
    }

    fn lock_wait_us(&self) -> u64 {
        u64::from(self.job.workers) * self.job.take_us
    }
}

impl Observer<Process> for StealingOracle {
    fn observe(&mut self, record: &Record<Process>, world: &World<Process>) {
        let at = At::of(record);
        self.board.observe(at);
        if let Event::Command(Command::Request { op: Op::Slow, .. }) = record.event {
            self.job.slowdown = Some(SLOWDOWN);
        }
        let step = self.job.observe(&mut self.board, record, world);
        let Some(process) = world.node(PROCESS) else { return };
        if step.starts {
            self.on_start(process);
        }
        if record.notes().any(|note| *note == Note::Slowed) {
            self.exemption = Some("not claimed with a slow worker");
        }
        if process.is_stopped && self.stop_step.is_none() {
            (self.dropped, self.stop_step) = (self.queued, Some(at.step));
        }
        let queues = if process.job.policy == Policy::SharedQueue { 1 } else { process.threads() };
        self.queued = process.scheduler().map_or(0, |it| (0..queues).map(|worker| it.queue(worker).len()).sum());
        for assignment in step.taken {
            self.on_take(at, assignment);
        }
        if step.ends {
            self.on_end(at, process);
        }
    }
}

impl Oracle<Process> for StealingOracle {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }

    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            EXACTLY_ONCE => format!("{} of {} tasks started", self.tasks_run(), self.has_run.len()),
            GREEDY_BOUND if self.job.disturbed => "not claimed after a pause or a change of the clock".to_owned(),
            GREEDY_BOUND => self.exemption.unwrap_or_default().to_owned(),
            _ => String::new(),
        }
    }
}
