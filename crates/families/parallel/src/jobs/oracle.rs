//! Measures the current job, and checks that it ends.
//!
//! The evidence is the scheduler's state after each step. Only a task that takes no time never shows there, so it is known
//! from its note.

use algorithms::schedule::{Assignment, Scheduler};
use check::works::Bounds;
use check::{At, Board, Property};
use sim::{Command, Event, Protocol, Record, World};

use super::{Note, PROCESS, Timer};

pub const TERMINATION: Property = Property::eventually("termination", "Termination", "The job ends");

/// The time that a task may take beyond its plan.
pub const SLACK_US: u64 = 500_000;

/// A process whose job can be inspected.
pub trait RunsJob: Protocol<Timer = Timer, Note = Note> {
    fn scheduler(&self) -> Option<&Scheduler>;

    fn workers(&self) -> u32;

    /// An upper bound on the time that a job takes.
    fn longest_job_us(config: &Self::Config) -> u64;

    /// The scheduler's threads, which may include a main thread.
    fn threads(&self) -> usize {
        self.workers() as usize
    }

    /// The longest wait for a queue's lock.
    fn lock_wait_us(&self) -> u64 {
        0
    }
}

/// Returns a step's notes. A machine that is added does work of its own, which is ignored.
pub fn notes<P: Protocol<Note: Copy>>(record: &Record<P>) -> impl Iterator<Item = P::Note> {
    record.notes().copied().filter(|_| record.event.node() == Some(PROCESS))
}

/// The changes to the job in one step.
#[derive(Debug, Default)]
pub struct JobStep {
    pub starts: bool,
    pub taken: Vec<Assignment>,
    pub finished: Vec<Assignment>,
    pub ends: bool,
}

#[derive(Clone, Debug, Default)]
pub struct JobWatch {
    pub workers: u32,
    pub start_us: u64,
    /// The time that the job took, once it has ended.
    pub elapsed_us: Option<u64>,
    /// The same two on the process's clock, which also measures work. The second is 0 while the job runs.
    clock_start_us: u64,
    clock_elapsed_us: u64,
    /// The time that finished tasks took.
    pub busy_us: u64,
    /// Whether the machine has been paused or its clock changed during the job, so that its time compares with no other.
    pub disturbed: bool,
    /// The factor by which a user has slowed a worker down. The request may take effect in a later job.
    pub slowdown: Option<u64>,
    /// Each thread's task after the previous step.
    running: Vec<Option<Assignment>>,
}

impl JobWatch {
    pub fn observe<P: RunsJob>(&mut self, board: &mut Board, record: &Record<P>, world: &World<P>) -> JobStep {
        self.disturbed |= matches!(record.event, Event::Command(Command::Pause(_) | Command::Clock { .. }));
        let step = self.follow(record, world).unwrap_or_default();
        if step.starts || step.ends || !step.finished.is_empty() {
            board.meet(&TERMINATION);
        }
        if self.elapsed_us.is_some() {
            return step;
        }
        if let Some(fault) = Bounds::GENEROUS.node_fault(world, PROCESS) {
            board.excuse(&TERMINATION, fault);
        } else {
            let (at, bound_us) = (At::of(record), self.shortest_task_us(world).unwrap_or(0) * 5 / 4 + SLACK_US);
            board.wait_for(&TERMINATION, at, bound_us, "the process runs", "no further task has ended", [PROCESS]);
        }
        step
    }

    /// Compares the scheduler with its previous state. Returns `None` while there is no job.
    fn follow<P: RunsJob>(&mut self, record: &Record<P>, world: &World<P>) -> Option<JobStep> {
        let process = world.node(PROCESS)?;
        let (scheduler, clock_us) = (process.scheduler()?, world.clock(PROCESS).monotonic_us(record.time_us));
        let starts = matches!(record.event, Event::Timer { node: PROCESS, timer: Timer::Start, .. });
        if starts {
            *self = Self {
                workers: process.workers(),
                start_us: record.time_us,
                clock_start_us: clock_us,
                disturbed: Bounds { drift_ppm: 0, ..Bounds::GENEROUS }.node_fault(world, PROCESS).is_some(),
                slowdown: self.slowdown,
                running: vec![None; process.threads()],
                ..Self::default()
            };
        }
        let mut step = JobStep { starts, ..JobStep::default() };
        for (thread, before) in self.running.iter_mut().enumerate() {
            let current = scheduler.current(thread);
            if current != *before {
                step.finished.extend(std::mem::replace(before, current));
                step.taken.extend(current);
            }
        }
        for noted in record.noted() {
            if let (PROCESS, Note::Took { assignment }) = noted
                && assignment.end_us == assignment.taken_us
            {
                step.taken.push(*assignment);
                step.finished.push(*assignment);
            }
        }
        self.busy_us += step.finished.iter().map(|it| it.end_us - it.start_us).sum::<u64>();
        step.ends = self.elapsed_us.is_none() && scheduler.is_done();
        if step.ends {
            self.elapsed_us = Some(record.time_us - self.start_us);
            self.clock_elapsed_us = clock_us - self.clock_start_us;
        }
        Some(step)
    }

    /// The time within which some running task has to end, going by the list of tasks.
    fn shortest_task_us<P: RunsJob>(&self, world: &World<P>) -> Option<u64> {
        let process = world.node(PROCESS)?;
        let tasks = process.scheduler()?.tasks();
        let duration_us = self.running.iter().flatten().map(|it| tasks[it.task].duration_us).min()?;
        Some(duration_us * self.slowdown.unwrap_or(1) + process.lock_wait_us())
    }

    /// An amount of work divided by the job's time, both on the process's clock, or 0 while the job runs.
    pub fn speedup_ppm(&self, work_us: u64) -> u64 {
        (work_us * 1_000_000).checked_div(self.clock_elapsed_us).unwrap_or(0)
    }

    /// The time that the job took, or 0 while it runs.
    pub fn done_at_ms(&self) -> u64 {
        self.elapsed_us.unwrap_or(0) / 1_000
    }

    /// The busy time as a share of all workers' time, or 0 while the job runs.
    pub fn utilization_ppm(&self) -> u64 {
        self.speedup_ppm(self.busy_us) / u64::from(self.workers.max(1))
    }
}

/// Returns whether the process announces the end of a job in a step. For scenes; checks use [`JobStep::ends`].
pub fn ends<P: Protocol<Note = Note>>(record: &Record<P>) -> bool {
    record.notes().any(|note| *note == Note::Done)
}
