//! The checks. They time the tasks, and compare the measured speedup with the law.

use algorithms::schedule::Scheduler;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Metrics, Observer, Record, World};

use super::Part;
use super::process::Process;
use super::process::exchanges_us;
use super::{Config, JOB_US};
use crate::jobs::PROCESS;
use crate::jobs::oracle::{JobWatch, RunsJob, TERMINATION};

pub(super) const BARRIER: Property =
    Property::always("barrier", "Barrier", "The serial part starts only after every worker has finished");
pub(super) const SPEEDUP_BOUND: Property =
    Property::always("speedup-bound", "Speedup Bound", "The speedup is at most what the law allows");
const BARRIER_PASSED: Property =
    Property::sometimes("barrier-passed", "Barrier Passed", "All workers meet at the barrier");

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [BARRIER, SPEEDUP_BOUND, TERMINATION, BARRIER_PASSED];

/// All are 0 while the job runs.
#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct SpeedupMetrics {
    /// The work, without exchanges, divided by the elapsed time.
    pub speedup_ppm: u64,
    pub done_at_ms: u64,
}

#[derive(Clone, Debug)]
pub(super) struct SpeedupOracle {
    board: Board,
    pub job: JobWatch,
    work_us: u64,
    /// The number of workers that have reached the barrier.
    pub arrived: u32,
}

impl SpeedupOracle {
    pub fn new(names: Names) -> Self {
        Self { board: Board::new(&PROPERTIES, names), job: JobWatch::default(), work_us: 0, arrived: 0 }
    }

    pub fn metrics(&self) -> SpeedupMetrics {
        SpeedupMetrics { speedup_ppm: self.job.speedup_ppm(self.work_us), done_at_ms: self.job.done_at_ms() }
    }

    fn check_barrier(&mut self, at: At) {
        let (workers, missing) = (self.job.workers, self.job.workers - self.arrived);
        if missing == 0 {
            return self.board.see(&BARRIER_PASSED, at, |_| "every worker has finished".to_owned());
        }
        self.board.violate_with(&BARRIER, at, |_| {
            Reason::new(format!("the serial part starts before {missing} of {workers} workers have finished"))
                .blames([PROCESS])
        });
    }
}

impl RunsJob for Process {
    fn longest_job_us(config: &Config) -> u64 {
        // No split gives a worker more than twice its share.
        JOB_US + config.parallel_us() + exchanges_us(config)
    }

    fn scheduler(&self) -> Option<&Scheduler> {
        self.scheduler.as_ref()
    }

    fn workers(&self) -> u32 {
        self.job.workers
    }

    fn threads(&self) -> usize {
        self.job.workers as usize + 1
    }
}

impl Observer<Process> for SpeedupOracle {
    fn observe(&mut self, record: &Record<Process>, world: &World<Process>) {
        let at = At::of(record);
        self.board.observe(at);
        let step = self.job.observe(&mut self.board, record, world);
        let workers = self.job.workers;
        let Some(process @ Process { scheduler: Some(scheduler), .. }) = world.node(PROCESS) else { return };
        if step.starts {
            self.work_us = 0;
        }
        let work = step.finished.iter().filter(|it| Part::of(it.task, workers) != Part::Exchange);
        self.work_us += work.map(|it| it.end_us - it.start_us).sum::<u64>();
        let has_arrived = |&worker: &usize| scheduler.current(worker).is_none() && scheduler.queue(worker).is_empty();
        self.arrived = (0..workers as usize).filter(has_arrived).count() as u32;
        if step.taken.iter().any(|it| Part::of(it.task, workers) == Part::Serial) {
            self.check_barrier(at);
        }
        if step.ends {
            let (speedup, bound) = (self.metrics().speedup_ppm, process.job.bound_ppm(workers.into()));
            if speedup > bound {
                self.board.violate_with(&SPEEDUP_BOUND, at, |_| {
                    let [speedup, bound] = [speedup, bound].map(|ppm| ppm / 10_000);
                    Reason::new(format!("the speedup is {speedup} %, but the law allows {bound} %")).blames([PROCESS])
                });
            }
        }
    }
}

impl Oracle<Process> for SpeedupOracle {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}
