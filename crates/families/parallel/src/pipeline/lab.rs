//! The lab: its settings, hints and pane.

#[cfg(test)]
mod tests;

use lab::prelude::*;
use view::pane::{self, Block, Column, Row, Table};

use super::client_model::PipelineClients;
use super::oracle::{PipelineMetrics, PipelineOracle};
use super::process::{Activity, MAX_STALL_MS, Process};
use super::purposes::PURPOSES;
use super::scene::PipelineScene;
use super::{Bugs, Config, Op, PROCESS, STAGES, Worker, words};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry::of::<PipelineLab>(&INFO);

const WORKERS: PaneInfo = PaneInfo { id: "workers", title: "Workers", heading: "The state of each worker" };

/// The playback speed: an item of 20 ms takes half a second.
const SPEED: f64 = 0.04;
/// A sweep injects faults for this long, and then leaves the default job time to finish.
const CHAOS_US: u64 = 1_000_000;
const CALM_US: u64 = 7_000_000;

pub(super) const PACE: Pace = Pace::of(&INFO);

/// Without the timeline, the lab opens with items on their way.
pub(super) const SHOW_TIMELINE: ParamInfo = live(display_option("timeline", "Show the workers’ timeline", true));

pub(super) static INFO: LabInfo = LabInfo {
    id: "pipeline",
    title: "Pipelines and backpressure",
    listing: ListingInfo {
        family: "Parallel computing",
        summary: "Slow down one stage and watch backpressure spread upstream. Then find the only place where a worker helps.",
        topics: &[
            "backpressure",
            "bottleneck",
            "throughput",
            "bounded buffer",
            "producer-consumer",
            "channels",
            "rendezvous",
            "CSP",
            "stream processing",
            "staged data processing",
            "Go",
            "Rust",
        ],
        aliases: &["pipelining", "csp"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Channels are bounded, and the last worker of each stage closes its output."),
        bug(Bugs::REPEATS_LAST),
        bug(Bugs::NEVER_CLOSES),
        cost(Bugs::UNBOUNDED).ignoring(&["buffer"]),
    ],
    params: &[
        param(Config::ITEMS),
        param(Config::BUFFER),
        param(Config::STAGE_1_MS),
        param(Config::STAGE_2_MS),
        param(Config::STAGE_3_MS),
        param(Config::WORKERS_1),
        param(Config::WORKERS_2),
        param(Config::WORKERS_3),
        param(Config::SERVICE),
        SHOW_TIMELINE,
    ],
    ops: &[op("stall", "Stall a stage", "Makes a stage's next item take longer.")
        .says("stall stage {0} for {1} ms")
        .fault()
        .with(&[
            ops::number("Stage", 3, (1, STAGES as i64)),
            ops::number("Extra time (ms)", 200, (1, MAX_STALL_MS.cast_signed())),
        ])],
    metrics: PipelineMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "A pipeline is an assembly line for data.",
            "Three stages work at once, with short queues (channels) between them.",
        ),
        actions: &[action("Slow down stage 3", || vec![cmd::set(Config::STAGE_3_MS, 60)])
            .then_watch("Stage 3 now takes 60 ms per item. Watch the channels fill up.")],
        hints: &[
            hint(
                Predicate::Note("backpressure"),
                "One slow stage holds up all before it.",
                "A full channel blocks its sender: backpressure. Would a second worker help stage 1?",
            )
            .with_actions(&[action("Add a worker to stage 1", || vec![cmd::set(Config::WORKERS_1, 2)])]),
            hint(
                Predicate::Given("workers-1"),
                "No faster: stage 1 only waits longer.",
                "The slowest stage, the bottleneck, sets the pace. Try a worker there.",
            )
            .with_actions(&[action("Add a worker to stage 3", || vec![cmd::set(Config::WORKERS_3, 2)])
                .then_watch("Stage 3 now has two workers. Watch the items per second.")]),
            hint(
                Predicate::Given("workers-3"),
                "A pipeline is as fast as its slowest stage.",
                "Workers help only at that bottleneck. Use + and − to get back to 50 items per second.",
            )
            .once(Predicate::figure_at_least(0, 28))
            .leads_to("pipelines-and-backpressure"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("items", "1001"), ("stage-1-ms", "20"), ("stage-2-ms", "20"), ("timeline", "off")],
        speed: SPEED,
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[("items", "1001"), ("stage-1-ms", "20"), ("stage-2-ms", "20")],
        speed: 0.04,
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&WORKERS)], ..Capabilities::DEFAULT },
    ..LabInfo::BASE
};

pub(super) struct PipelineLab;

/// A fault for sweeps: a stall, or a change of the capacity or of a stage's workers.
fn disturbance(stream: &mut Stream, _: u32) -> Option<Command<Op>> {
    let stage = stream.range(0, STAGES as u64 - 1);
    let workers = [Config::WORKERS_1, Config::WORKERS_2, Config::WORKERS_3][stage as usize];
    let set = |spec, value| Command::Set { key: param(spec).id(), value: (value, value) };
    Some(match stream.range(0, 2) {
        0 => Command::Request { node: PROCESS, op: Op::Stall(stage + 1, stream.range(1, 200)) },
        1 => set(Config::BUFFER, stream.range(0, 4)),
        _ => set(workers, stream.range(1, 3)),
    })
}

impl Lab for PipelineLab {
    type Protocol = Process;
    type Oracle = PipelineOracle;
    type Clients = PipelineClients;

    lab::derived!(message_look, narrate);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let (names, config) = (check::Names::servers(1), Config { bugs: run.bugs(), ..run.config() });
        let oracle = PipelineOracle::new(names.clone(), !config.bugs.unbounded);
        let mut setup = Setup::new(names, config, oracle, layout::circle(1));
        setup.cluster.disk_sync_us = (0, 0);
        let kinds = [FaultKind::Crash, FaultKind::Pause, FaultKind::ClockDrift];
        let planned_ops = vec![PlannedOps { interval_us: 50_000, until_us: CHAOS_US, swarm: true, next: disturbance }];
        Setup { fault_model: FaultModel::of(&kinds, CHAOS_US, CALM_US), planned_ops, ..setup }
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(PipelineScene::new())
    }

    fn detail(process: &Process, _: &Names) -> Value {
        json!({"read": process.inputs_read, "queued": process.queued(), "results": process.results, "means": process.means})
    }

    fn metrics(oracle: &PipelineOracle, _: &ClientLedger, _: u64) -> Vec<u64> {
        oracle.job.metrics.values()
    }

    /// The timeline shows how the pipeline fills. Without it, the lab opens once the flow is steady.
    fn opening_us(LabContext { display, .. }: LabContext<'_, Self>) -> u64 {
        if display.is_on(&SHOW_TIMELINE) { 0 } else { 300_000 }
    }

    fn pane(_: &str, LabContext { world, .. }: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        let row = |worker: Worker| {
            let (state, item) = match world.node(PROCESS)?.activity(worker) {
                Activity::Working(item, _) => ("working", words::work(item, worker.stage)),
                Activity::Blocked(item) => ("blocked", words::value(item, worker.stage + 1)),
                Activity::Starved => ("starved", "none".to_owned()),
                Activity::Absent => return None,
            };
            let cells = vec![vec![pane::Item::new(state)], vec![pane::Item::new(item)]];
            Some(Row::new(pane::Item::new(words::name(worker)), cells))
        };
        Pane::of([Block::Table(Table {
            caption: "Stage 1 takes |x| and drops 0. Stage 2 computes f(x) = √x·sin x + cos(x/2). Stage 3 averages"
                .into(),
            corner: "Worker".into(),
            columns: vec![Column::of_words("State"), Column::of_words("Item")],
            rows: Worker::all().filter_map(row).collect(),
        })])
    }
}
