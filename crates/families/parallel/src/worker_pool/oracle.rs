//! The checks and metrics. They start over when the process does.

use check::works::Bounds;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Metrics, Observer, Record, World};

use super::pool::Pool;
use super::{Config, Job, MAX_WORKERS, Note, PAGE_US, PROCESS};
use crate::jobs::oracle::notes;

pub(super) const FETCHED_ONCE: Property = Property::always("fetched-once", "Fetched Once", "No page is fetched twice");
pub(super) const BOUNDED_FRONTIER: Property =
    Property::always("bounded-frontier", "Bounded Frontier", "The queue never holds more than its capacity");
pub(super) const COMPLETE_CRAWL: Property =
    Property::eventually("complete-crawl", "Complete Crawl", "A crawl fetches every page, unless it is stopped");
pub(super) const SATURATED: Property =
    Property::sometimes("saturated", "Saturated", "The store is never idle, or a crawl's frontier overflows");

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [FETCHED_ONCE, BOUNDED_FRONTIER, COMPLETE_CRAWL, SATURATED];

/// The time in which a crawl must fetch its next page.
const PROGRESS_US: u64 = 4 * PAGE_US.1;

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct PoolMetrics {
    /// The finished jobs.
    pub jobs: u64,
    /// Their mean time, from when a worker took them.
    pub mean_job_ms: u64,
    /// The jobs that workers have taken and not finished.
    pub in_progress: u64,
    pub queued: u64,
    /// The distinct pages fetched.
    pub fetched: u64,
    pub fetched_twice: u64,
    pub dropped: u64,
}

#[derive(Clone, Debug)]
pub(super) struct PoolOracle {
    board: Board,
    capacity: u64,
    pub tally: Tally,
}

/// The observations since the process started.
#[derive(Clone, Debug, Default)]
pub(super) struct Tally {
    pub metrics: PoolMetrics,
    /// The time at which each worker took its job.
    taken_us: Vec<u64>,
    total_us: u64,
    /// The step in which each page was first fetched.
    pub fetch_steps: Vec<Option<u64>>,
    first_drop_step: Option<u64>,
    stored_us: u64,
    /// The number of writes that the store has begun since it was last idle.
    streak: u64,
}

impl Tally {
    fn new(config: &Config) -> Self {
        Self { taken_us: vec![0; MAX_WORKERS], fetch_steps: vec![None; config.pages as usize], ..Self::default() }
    }

    /// Returns whether the store has been busy for as long as a whole job takes. Then a worker is always back in time.
    pub const fn is_store_saturated(&self, config: &Config) -> bool {
        self.streak.saturating_mul(config.store_us) >= config.fetch_us + config.store_us
    }

    fn finish_job(&mut self, worker: usize, now_us: u64) {
        let (metrics, latency_us) = (&mut self.metrics, now_us - self.taken_us[worker]);
        self.total_us += latency_us;
        metrics.jobs += 1;
        metrics.in_progress = metrics.in_progress.saturating_sub(1);
        metrics.mean_job_ms = (self.total_us / metrics.jobs + 500) / 1_000;
    }
}

impl PoolOracle {
    pub fn new(names: Names, config: &Config) -> Self {
        Self { board: Board::new(&PROPERTIES, names), capacity: config.frontier.into(), tally: Tally::new(config) }
    }

    fn on_note(&mut self, note: Note, at: At, config: &Config) {
        let tally = &mut self.tally;
        match note {
            Note::Started => *tally = Tally::new(config),
            Note::Took(worker, _) => {
                tally.taken_us[worker] = at.time_us;
                tally.metrics.in_progress += 1;
            }
            Note::Storing(..) => tally.streak = if tally.stored_us == at.time_us { tally.streak + 1 } else { 1 },
            Note::Stored(worker, _) => {
                tally.stored_us = at.time_us;
                tally.finish_job(worker, at.time_us);
            }
            Note::Fetched(worker, page) => {
                tally.finish_job(worker, at.time_us);
                self.on_fetch(page, at);
            }
            Note::Dropped(_) => {
                tally.metrics.dropped += 1;
                tally.first_drop_step.get_or_insert(at.step);
            }
            _ => {}
        }
    }

    fn on_fetch(&mut self, page: Job, at: At) {
        let first = &mut self.tally.fetch_steps[page as usize];
        if let Some(step) = *first {
            self.tally.metrics.fetched_twice += 1;
            self.board.violate_with(&FETCHED_ONCE, at, |_| {
                Reason::new(format!("page {page} is fetched a second time")).blames([PROCESS]).cites([step])
            });
        } else {
            *first = Some(at.step);
            self.tally.metrics.fetched += 1;
            // Progress restarts the deadline.
            self.board.meet(&COMPLETE_CRAWL);
        }
    }

    fn check_queue(&mut self, pool: &Pool, at: At, config: &Config) {
        let (queued, capacity) = (pool.runtime.buffer(pool.queue).len() as u64, self.capacity);
        self.tally.metrics.queued = queued;
        if queued > capacity {
            self.board.violate_with(&BOUNDED_FRONTIER, at, |_| {
                Reason::new(format!("the queue holds {queued} jobs, but has room for {capacity}")).blames([PROCESS])
            });
        }
        if self.tally.is_store_saturated(config) {
            self.board.see(&SATURATED, at, |_| "the store has no idle time left".into());
        } else if !pool.coordinator.held.is_empty() && !pool.is_stopped() {
            self.board.see(&SATURATED, at, |_| "all workers are busy and the frontier is full".into());
        }
    }

    fn check_completion(&mut self, at: At, world: &World<Pool>) {
        let (config, pool, tally) = (world.config(), world.node(PROCESS), &self.tally);
        let missing = u64::from(config.pages) - tally.metrics.fetched;
        if !config.is_crawl() || missing == 0 {
            self.board.meet(&COMPLETE_CRAWL);
        } else if pool.is_some_and(Pool::is_stopped) {
            self.board.excuse(&COMPLETE_CRAWL, "the crawl was stopped");
        } else if let Some(pool) = pool.filter(|pool| pool.is_finished() || pool.runtime.is_deadlocked()) {
            self.board.miss_with(&COMPLETE_CRAWL, at, |_| {
                let ending = if pool.is_finished() { "ends" } else { "deadlocks" };
                let text = format!("the crawl {ending} with {missing} of {} pages not fetched", config.pages);
                let fetches = tally.fetch_steps.iter().flatten().copied().filter(|&step| step < at.step);
                let cause = tally.first_drop_step.filter(|&step| step < at.step).or_else(|| fetches.max());
                Reason::new(text).blames([PROCESS]).cites(cause)
            });
        } else if let Some(fault) = Bounds::GENEROUS.node_fault(world, PROCESS) {
            self.board.excuse(&COMPLETE_CRAWL, fault);
        } else {
            self.board.wait_for(&COMPLETE_CRAWL, at, PROGRESS_US, "the pool runs", "no page is fetched", [PROCESS]);
        }
    }
}

impl Observer<Pool> for PoolOracle {
    fn observe(&mut self, record: &Record<Pool>, world: &World<Pool>) {
        let at = At::of(record);
        self.board.observe(at);
        for note in notes(record) {
            self.on_note(note, at, world.config());
        }
        if let Some(pool) = world.node(PROCESS) {
            self.check_queue(pool, at, world.config());
        }
        self.check_completion(at, world);
    }
}

impl Oracle<Pool> for PoolOracle {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }

    fn basis(&self, property: &Property, _now_us: u64) -> String {
        let metrics = &self.tally.metrics;
        match *property {
            FETCHED_ONCE => format!("{} pages so far", metrics.fetched),
            BOUNDED_FRONTIER => format!("{} of {} slots in use", metrics.queued, self.capacity),
            _ => String::new(),
        }
    }
}
