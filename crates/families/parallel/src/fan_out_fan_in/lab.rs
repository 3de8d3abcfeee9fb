//! The lab: its settings, hints and pane.

#[cfg(test)]
mod tests;

use lab::prelude::*;
use view::pane::{Block, Column, Item, Row, Table};

use super::client_model::FanClients;
use super::oracle::{FanMetrics, FanOracle};
use super::process::Process;
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::FanScene;
use super::{Bugs, Config, Merge, Op, PROCESS, words};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry::of::<FanLab>(&INFO);

const WORKERS: PaneInfo = PaneInfo { id: "workers", title: "Workers", heading: "The state of each worker" };

/// The playback speed: an item of 100 ms takes a second.
const SPEED: f64 = 0.1;
/// A sweep injects faults for this long, and then leaves the job time to finish.
const CHAOS_US: u64 = 3_000_000;
const CALM_US: u64 = 6_000_000;

fn run_with(merge: Merge, window: u64) -> Vec<LabCommand> {
    vec![cmd::set(Config::MERGE, merge), cmd::set(Config::WINDOW, window), cmd::request(PROCESS, Op::Run)]
}

pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "fan-out-fan-in",
    title: "Fan-out, fan-in",
    listing: ListingInfo {
        family: "Parallel computing",
        summary: "Spread items over workers and merge the results in order. One empty slot holds back all the full ones behind it.",
        topics: &[
            "head-of-line blocking",
            "straggler",
            "ordered merge",
            "scatter-gather",
            "wait group",
            "errgroup",
            "channels",
            "stream processing",
            "staged data processing",
            "Go",
            "Rust",
        ],
        aliases: &["fan-in", "reorder-buffer"],
        alias_settings: &[("reorder-buffer", &[("merge", "ordered")])],
    },
    variants: &[
        correct("Only the merger adds to the sum, and the result channel closes after the last worker ends."),
        bug(Bugs::RACY_SUM),
        bug(Bugs::CLOSES_EARLY),
    ],
    params: &[
        param(Config::ITEMS),
        param(Config::WORKERS),
        param(Config::ITEM_MS),
        param(Config::FIRST_ITEM_MS),
        param(Config::SERVICE),
        param(Config::MERGE),
        param(Config::WINDOW),
        param(Config::FAIL_ITEM),
    ],
    ops: &[op("run", "Run again", "Starts the job over with the current settings.")],
    metrics: FanMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Item 1 is slow. Watch its slot.",
            "In an ordered merge, later results pile up behind it. Can you limit the pile?",
        ),
        actions: &[action("Use a window of 4", || run_with(Merge::Ordered, 4))],
        hints: &[
            hint(
                Predicate::Note("window-full"),
                "A smaller pile, but idle workers.",
                "The window bounds memory and costs time. What if the order does not matter?",
            )
            .with_actions(&[action("Drop the order", || run_with(Merge::Unordered, 0))]),
            hint(
                Predicate::Note("overtook"),
                "Now results pass the straggler.",
                "Each is delivered as soon as it is ready. The job still ends with its slowest item.",
            )
            .leads_to("fan-out-fan-in"),
        ],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo { settings: &[("merge", "ordered")], speed: SPEED, ..OpeningInfo::DEFAULT },
    scenario: ScenarioInfo { settings: &[("merge", "ordered")], speed: 0.1, ..ScenarioInfo::DEFAULT },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&WORKERS)], ..Capabilities::DEFAULT },
    ..LabInfo::BASE
};

pub(super) struct FanLab;

/// A fault for sweeps: the job starts over with another merge, window or failing item.
fn disturbance(stream: &mut Stream, _: u32) -> Option<Command<Op>> {
    let set = |spec, value| Command::Set { key: param(spec).id(), value: (value, value) };
    Some(match stream.range(0, 2) {
        0 => set(Config::MERGE, stream.range(0, 1)),
        1 => set(Config::WINDOW, stream.range(0, 8)),
        _ => set(Config::FAIL_ITEM, stream.range(0, 40)),
    })
}

impl Lab for FanLab {
    type Protocol = Process;
    type Oracle = FanOracle;
    type Clients = FanClients;

    lab::derived!(message_look, narrate);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let (names, config) = (check::Names::servers(1), Config { bugs: run.bugs(), ..run.config() });
        let mut setup = Setup::new(names.clone(), config, FanOracle::new(names), layout::circle(1));
        setup.cluster.disk_sync_us = (0, 0);
        let kinds = [FaultKind::Crash, FaultKind::Pause, FaultKind::ClockDrift];
        let planned_ops = vec![PlannedOps { interval_us: 700_000, until_us: CHAOS_US, swarm: true, next: disturbance }];
        Setup { fault_model: FaultModel::of(&kinds, CHAOS_US, CALM_US), planned_ops, ..setup }
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(FanScene::new())
    }

    fn detail(Process { job }: &Process, _: &Names) -> Value {
        json!({"started": job.started, "output": job.output, "sum": job.sum, "error": job.error})
    }

    fn metrics(oracle: &FanOracle, _: &ClientLedger, _: u64) -> Vec<u64> {
        oracle.facts.metrics.values()
    }

    fn pane(_: &str, LabContext { world, .. }: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        let mut rows = Vec::new();
        if let Some(Process { job }) = world.node(PROCESS) {
            for (index, worker) in job.workers.iter().enumerate() {
                let state = match worker.item {
                    Some(item) => format!("squares item {}", item.number),
                    None if job.runtime.has_exited(index) => "has ended".to_owned(),
                    None => "waits for an item".to_owned(),
                };
                rows.push(Row::new(Item::new(words::name(index)), vec![vec![Item::new(state)]]));
            }
        }
        Pane::of([Block::Table(Table {
            caption: "Each item goes to the first free worker".into(),
            corner: "Worker".into(),
            columns: vec![Column::of_words("State")],
            rows,
        })])
    }
}
