//! The lab: its settings, hints and pane.

#[cfg(test)]
mod tests;

use lab::prelude::*;
use view::pane::{Block, Column, Item, Row, Table};

use super::client_model::PoolClients;
use super::oracle::{PoolMetrics, PoolOracle};
use super::pool::{Pool, task_of};
use super::purposes::PURPOSES;
use super::scene::PoolScene;
use super::{Bugs, Config, Op, PROCESS, Workload, words};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry::of::<PoolLab>(&INFO);

const WORKERS: PaneInfo = PaneInfo { id: "workers", title: "Workers", heading: "The state of each worker" };
const CRAWL: &[(&str, Setting)] =
    &[("scenario", Setting::number(Workload::Crawl as u64)), ("workers", Setting::number(4))];
const SPEED: f64 = 0.5;
/// A sweep injects faults for this long, and then runs without any.
const CHAOS_US: u64 = 2_000_000;
const CALM_US: u64 = 8_000_000;

pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "worker-pool",
    title: "Worker pool",
    listing: ListingInfo {
        family: "Parallel computing",
        summary: "A pool of workers shares one store. Resize the pool, and see what happens to throughput and latency.",
        topics: &[
            "thread pool",
            "pool sizing",
            "bottleneck",
            "saturation",
            "Little's law",
            "web crawler",
            "graceful shutdown",
            "semaphore",
            "goroutines",
            "Go",
            "Rust",
        ],
        aliases: &["thread-pool"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Workers share a bounded queue. In a crawl, links that do not fit wait at the coordinator."),
        bug(Bugs::MARK_BEFORE_ENQUEUE).with(CRAWL),
        bug(Bugs::BLOCKS_ON_FRONTIER).with(CRAWL),
    ],
    params: &[
        param(Config::SCENARIO),
        param(Config::WORKERS),
        param(Config::FETCH_MS),
        param(Config::STORE_MS),
        param(Config::FRONTIER),
        param(Config::PAGES),
    ],
    ops: &[op("stop", "Shut down", "Closes the queue. The workers drain it and exit.")],
    metrics: PoolMetrics::IDS,
    guide: GuideInfo {
        prompt: ("A pool of workers shares one job queue.", "Each takes a job, works on it, and saves the result."),
        actions: &[action("Use 6 workers", || vec![cmd::set(Config::WORKERS, 6)])
            .then_watch("Each free worker takes the next job from the queue. Watch the throughput.")],
        hints: &[
            hint(
                Predicate::Note("resized"),
                "Six workers do six jobs at a time.",
                "So far, each worker adds throughput, and no job takes longer. Will many more help?",
            )
            .once(Predicate::figure_at_least(0, 1))
            .with_actions(&[action("Use 20 workers", || vec![cmd::set(Config::WORKERS, 20)])
                .then_watch("The store takes one write at a time. Watch the workers wait, and the throughput.")]),
            hint(
                Predicate::Note("congested"),
                "The extra workers only wait for the store.",
                "Size a worker pool to its bottleneck. Drag Workers: how few keep the store busy?",
            )
            .once(Predicate::figure_at_least(1, 1_000_000))
            .allowing(&["workers"])
            .leads_to("worker-pools"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo { settings: &[("workers", "2")], speed: SPEED, ..OpeningInfo::DEFAULT },
    scenario: ScenarioInfo { speed: 0.5, ..ScenarioInfo::DEFAULT },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&WORKERS)], ..Capabilities::DEFAULT },
    ..LabInfo::BASE
};

pub(super) struct PoolLab;

/// A disturbance for sweeps: a new pool size, or sometimes a shutdown.
fn disturbance(stream: &mut Stream, _: u32) -> Option<Command<Op>> {
    Some(match stream.range(0, 12) {
        0 => Command::Request { node: PROCESS, op: Op::Stop },
        size => Command::Set { key: param(Config::WORKERS).id(), value: (size, size) },
    })
}

impl Lab for PoolLab {
    type Protocol = Pool;
    type Oracle = PoolOracle;
    type Clients = PoolClients;

    lab::derived!(message_look, narrate);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let (names, config) = (check::Names::servers(1), Config { bugs: run.bugs(), ..run.config() });
        let oracle = PoolOracle::new(names.clone(), &config);
        let mut setup = Setup::new(names, config, oracle, layout::circle(1));
        setup.cluster.disk_sync_us = (0, 0);
        let kinds = [FaultKind::Crash, FaultKind::Pause, FaultKind::ClockDrift];
        let fault_model = FaultModel { interval_us: CHAOS_US / 4, ..FaultModel::of(&kinds, CHAOS_US, CALM_US) };
        let planned_ops = vec![PlannedOps { interval_us: 200_000, until_us: CHAOS_US, swarm: true, next: disturbance }];
        Setup { fault_model, planned_ops, ..setup }
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(PoolScene::new())
    }

    /// The pool size, the jobs in the `queue`, and the numbers of pages `seen` and `held` by the coordinator.
    fn detail(pool: &Pool, _: &Names) -> Value {
        let queue: Vec<_> = pool.runtime.buffer(pool.queue).iter().copied().collect();
        let (seen, held) = (pool.coordinator.seen.len(), pool.coordinator.held.len());
        json!({"workers": pool.size, "queue": queue, "seen": seen, "held": held, "finished": pool.is_finished()})
    }

    fn outcome(request: &RequestStep<'_, Pool>) -> RequestOutcome {
        request.unless_ignored("the pool has already stopped")
    }

    fn metrics(oracle: &PoolOracle, _: &ClientLedger, _: u64) -> Vec<u64> {
        oracle.tally.metrics.values()
    }

    /// The steady scenario opens once its start-up has left the headlines' window.
    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        if world.config().is_crawl() { 0 } else { 4_000_000 }
    }

    fn pane(_: &str, LabContext { world, .. }: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        let rows = world.node(PROCESS).into_iter().flat_map(|pool| {
            let running =
                pool.workers.iter().enumerate().filter(|(index, _)| !pool.runtime.has_exited(task_of(*index)));
            running.map(|(index, &worker)| {
                Row::new(Item::new((index + 1).to_string()), vec![vec![Item::new(words::activity(worker))]])
            })
        });
        Pane::of([Block::Table(Table {
            caption: "A worker holds one job at a time".into(),
            corner: "Worker".into(),
            columns: vec![Column::of_words("State")],
            rows: rows.collect(),
        })])
    }
}
