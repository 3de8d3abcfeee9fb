//! The stage: the jobs on their way through the pool, with the sizing curves or the crawl's tree.

mod crawl;
mod curves;
mod steady;
#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::lab::{PACE, PoolLab};
use super::pool::Pool;
use super::worker::Worker;
use super::{Config, Job, Note, Op, PROCESS};
use crate::jobs::oracle::notes;
use curves::Measurements;

const SLIDER_MAX: u64 = 32;
/// The ids of the buttons.
const STOP: u32 = 0;
const RERUN: u32 = 1;

#[derive(Clone)]
pub(super) struct PoolScene {
    fetched: Level,
    measurements: Measurements,
}

impl PoolScene {
    pub fn new() -> Self {
        Self { fetched: Level::new(PACE.window_us), measurements: Measurements::default() }
    }

    fn headlines(&self, context: LabContext<'_, PoolLab>, has_failed: bool) -> Vec<Headline> {
        let (world, window, jobs) = (context.world, context.window(), &context.ledger.recent().latencies_us);
        let is_running = !world.is_paused(PROCESS) && world.node(PROCESS).is_some_and(|pool| !pool.is_stopped());
        let second = if world.config().is_crawl() {
            self.fetched.headline("Pages fetched", world.time_us()).warn_if(has_failed)
        } else if is_running {
            return self.measurements.headlines(world.config());
        } else {
            jobs.mean_headline(Headline::duration, "Time per job", window)
        };
        vec![jobs.rate_headline("Throughput", window), second]
    }
}

/// Returns the jobs of the workers that `select` picks, lowest first.
fn jobs_of(pool: Option<&Pool>, select: fn(Worker) -> Option<Job>) -> Vec<Job> {
    let mut jobs: Vec<Job> = pool.iter().flat_map(|pool| &pool.workers).filter_map(|&it| select(it)).collect();
    jobs.sort_unstable();
    jobs
}

fn fetching(pool: Option<&Pool>) -> Vec<Job> {
    jobs_of(pool, |worker| if let Worker::Fetching(job) = worker { Some(job) } else { None })
}

fn queued(pool: Option<&Pool>) -> Vec<Job> {
    pool.iter().flat_map(|pool| pool.runtime.buffer(pool.queue)).copied().collect()
}

/// A row of jobs, each with the last three digits of its number.
fn strip(label: &str, jobs: &[Job], hue: Option<u32>, state: CellState) -> Strip {
    let cells: Vec<_> =
        jobs.iter().take(40).map(|job| Cell::new((job % 1_000).to_string(), hue).state(state)).collect();
    Strip { label: label.into(), more: (jobs.len() - cells.len()) as u64, cells, ..Strip::default() }
}

/// The part with the jobs and the buttons.
fn flow(title: String, content: Content, pool: Option<&Pool>) -> BoardPart {
    let can_stop = pool.is_some_and(|pool| !pool.is_stopped() && !pool.is_finished());
    BoardPart::new(title, content)
        .button(Button::new("Stop", Press::new(STOP, "Shut down gracefully").enabled_if(can_stop)))
        .button(Button::new("Rerun", Press::new(RERUN, "Start over with this pool size")))
}

fn shutdown_callout(pool: &Pool, target: Target) -> Finding {
    if pool.is_finished() {
        let text = "Every job that was in the queue has been finished.";
        Finding::at(target, "shut-down", "The pool has shut down gracefully.", text)
    } else {
        let text = "No new job gets in. The workers drain the queue, then exit.";
        Finding::at(target, "queue-closed", "The queue is closed.", text)
    }
}

impl SceneModel<PoolLab> for PoolScene {
    fn observe(&mut self, record: &Record<Pool>, LabContext { world, oracle, ledger, .. }: LabContext<'_, PoolLab>) {
        let now_us = record.time_us;
        if notes(record).any(|note| matches!(note, Note::Started | Note::Resized(_))) {
            self.measurements.begin(world.config().workers.into(), now_us);
        }
        for latency_us in
            ledger.completions().iter().filter(|job| job.service == Service::Served).map(|job| job.latency_us)
        {
            if world.node(PROCESS).is_some_and(|pool| !pool.is_stopped()) {
                self.measurements.add(now_us, latency_us);
            }
        }
        self.fetched.set(now_us, oracle.tally.metrics.fetched);
    }

    fn identity(&self, _: NodeId, _: &Names) -> Identity {
        Identity::new("Process", NodeKind::Service)
    }

    fn scene(&self, context: LabContext<'_, PoolLab>) -> Scene {
        let LabContext { world, oracle, .. } = context;
        let (config, pool, tally) = (world.config(), world.node(PROCESS), &oracle.tally);
        let scene = if config.is_crawl() {
            crawl::scene(pool, config, tally)
        } else {
            steady::scene(pool, config, &self.measurements)
        };
        let has_failed = tally.metrics.dropped > 0 || pool.is_some_and(|pool| pool.runtime.is_deadlocked());
        Scene {
            cards: vec![Card::new(0, 0).role("process")],
            headlines: self.headlines(context, has_failed),
            controls: vec![
                Control::slider("workers", "Workers", (1, SLIDER_MAX), 1),
                Control::switch("scenario", "Scenario"),
            ],
            ..scene
        }
    }

    fn callout(&self, LabContext { world, oracle, .. }: LabContext<'_, PoolLab>) -> Option<Finding> {
        let pool = world.node(PROCESS)?;
        if world.config().is_crawl() {
            crawl::callout(pool, &oracle.tally)
        } else {
            steady::callout(pool, world.config(), &oracle.tally, &self.measurements)
        }
    }

    fn act(&self, id: u32, _: u64, LabContext { world, .. }: LabContext<'_, PoolLab>) -> Reaction {
        if id == STOP {
            Reaction::Commands(vec![cmd::request(PROCESS, Op::Stop)])
        } else {
            Reaction::Restart(vec![cmd::set(Config::WORKERS, u64::from(world.config().workers)).at_us(0)])
        }
    }
}
