//! The lab: its settings, operations and hints.

#[cfg(test)]
mod tests;

use check::works::Bounds;
use lab::prelude::*;

use super::client_model::TaskClients;
use super::oracle::{JobMetrics, JobOracle, deadline_us, sequential};
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::JobScene;
use super::{Bugs, Config, Input, Msg, Node, Op, Task, panes, words};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry::of::<MapReduceLab>(&INFO);

/// The values of `hot-words` and `straggler` that the buttons set.
pub(super) const HOT_WORDS: &str = "500";
pub(super) const SLOWDOWN: &str = "10";

/// The longest text that `count` takes, in characters.
pub(super) const TEXT_CHARS_MAX: usize = 200;
const SECOND_TEXT: &str = "a rose is a rose";

/// Changes settings and starts a job, even if they had these values already.
pub(super) fn run_with(settings: &[(&str, &str)]) -> Vec<LabCommand> {
    settings.iter().map(|(key, value)| cmd::set_text(key, value)).chain([cmd::request("m1", Op::Run)]).collect()
}

pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "map-reduce",
    revision: 2,
    title: "MapReduce",
    listing: ListingInfo {
        family: "Parallel computing",
        summary: "Count the words of a text on several machines: map, shuffle and reduce. Then a hot key and a slow worker hold up the job.",
        topics: &[
            "Hadoop",
            "Spark",
            "HDFS",
            "batch processing",
            "word count",
            "shuffle",
            "data skew",
            "hot key",
            "combiner",
            "straggler",
            "speculative execution",
            "backup task",
            "hash partitioning",
        ],
        aliases: &["mapreduce", "word-count"],
        alias_settings: &[("word-count", &[("job", "word-count")])],
    },
    variants: &[
        correct("The coordinator commits one attempt per task, and reruns the maps whose output was on a dead worker."),
        bug(Bugs::DOUBLE_COUNTS_RETRIES).with(&[("straggler", Setting::number(10))]),
        bug(Bugs::KEEPS_LOST_MAP_OUTPUT).with(&[("dead-after-ms", Setting::number(400))]),
        cost(Bugs::NO_BACKUPS).ignoring(&["backups"]).with(&[("straggler", Setting::number(10))]),
    ],
    params: &[
        param(Config::JOB),
        param(Config::INPUT),
        param(Config::WORKERS),
        param(Config::SPLITS),
        param(Config::REDUCERS),
        param(Config::COMBINER),
        param(Config::HOT_WORDS),
        param(Config::STRAGGLER),
        param(Config::BACKUPS),
        param(Config::MAP_MS),
        param(Config::PAIR_US),
        param(Config::DEAD_AFTER_MS),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[
        op("count", "Count words", "The coordinator abandons its job, and counts the words of this text.")
            .says("count the words of “{0}”")
            .with(&[text("Text", "it is what it is", TEXT_CHARS_MAX)])
            .for_any_node()
            .sent_to(&["m1"]),
        op("run", "Run the job again", "The coordinator abandons its job and starts a new one.").for_any_node(),
    ],
    metrics: JobMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "How can several machines count one text?",
            "Map makes pairs, the shuffle groups them, and reduce adds them up.",
        ),
        actions: &[action("Count a sentence", || {
            vec![cmd::set(Config::INPUT, Input::Text), cmd::request("m1", Op::Count(SECOND_TEXT.into()))]
        })
        .then_watch("Two workers each map half of the text to (word, 1) pairs. Watch where the pairs go.")],
        hints: &[
            hint(
                Predicate::Note("finished"),
                "This is MapReduce: map, shuffle, reduce.",
                "Equal words meet at one worker, their reducer. Select the coordinator to try your text.",
            )
            .allowing(&["count"])
            .with_actions(&[action("Count a big text", || {
                run_with(&[("input", "corpus"), ("hot-words", HOT_WORDS), ("combiner", "off"), ("backups", "off")])
            })
            .then_watch("Eight maps (M) feed four reducers (R). Most of the words are “the”. Who gets them?")]),
            hint(
                Predicate::Note("skewed"),
                "One reducer gets every “the”, and most of the work.",
                "This is data skew. A combiner helps: each map adds up its own words before the shuffle.",
            )
            .with_actions(&[action("Use a combiner", || run_with(&[("combiner", "on")]))
                .then_watch("The job runs again. Count the pairs that the maps send.")]),
            hint(
                Predicate::Note("combined"),
                "Each map now sends each word only once.",
                "The reducers have similar loads again. But what if a machine is slow?",
            )
            .with_actions(&[action("Slow down Worker 4", || run_with(&[("straggler", SLOWDOWN), ("backups", "off")]))]),
            hint(
                Predicate::Given("straggler"),
                "One slow worker, a straggler, holds up the job.",
                "Watch the others finish and sit idle. They could run a copy of its task.",
            )
            .with_actions(&[action("Use backup tasks", || run_with(&[("straggler", SLOWDOWN), ("backups", "on")]))
                .then_watch("The job runs again. Watch an idle worker copy the straggler’s task.")]),
            hint(
                Predicate::Note("backup-won"),
                "A backup task finished first.",
                "This is speculative execution. You write map and reduce; MapReduce handles the rest.",
            )
            .leads_to("map-reduce"),
        ],
        prompt_allows: &["count"],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[
            ("combiner", "off"),
            ("backups", "off"),
            ("map-ms", "800"),
            ("pair-us", "800"),
            ("dead-after-ms", "2000"),
            ("latency-ms", "150..150"),
            ("input", "text"),
        ],
        speed: 0.55,
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&panes::RESULT)], ..Capabilities::DEFAULT },
};

/// A sweep injects faults for this long.
const CHAOS_US: u64 = 5_000_000;

const RERUNS: PlannedOps<Op> = PlannedOps {
    interval_us: 2_500_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |random, nodes| {
        let node = NodeId(random.range(0, u64::from(nodes) - 1) as u32);
        Some(Command::Request { node, op: Op::Run })
    },
};

pub(super) struct MapReduceLab;

impl Lab for MapReduceLab {
    type Protocol = Node;
    type Oracle = JobOracle;
    type Clients = TaskClients;

    lab::derived!(narrate);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers(config.workers).and("m1");
        let options = config.options();
        let calm_us = deadline_us(&config, options, &sequential(&config, options), Bounds::GENEROUS) * 3 / 2;
        let width = config.workers as i32;
        let workers =
            (0..width).map(|index| layout::Position { x: 320 + (2 * index + 1 - width) * 280 / width, y: 400 });
        let layout = workers.chain([layout::Position { x: 320, y: 180 }]).collect();
        Setup {
            fault_model: FaultModel { interval_us: 600_000, ..FaultModel::of(&FaultKind::ALL, CHAOS_US, calm_us) },
            planned_ops: vec![RERUNS],
            ..Setup::new(names.clone(), config, JobOracle::new(names), layout)
        }
    }

    /// A timeout that is close to the latency kills live workers, so the job may never finish.
    fn is_sound(run: RunConfig<'_>) -> bool {
        run.config::<Config>().dead_after_us >= 2 * run.range_us(&LATENCY).1.max(Bounds::GENEROUS.way_us)
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(JobScene::new(run.config::<Config>().coordinator()))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Assign { .. } | Msg::Fetch { .. } | Msg::Submit => (MessageShape::Triangle, None),
            Msg::Done { .. } => (MessageShape::Diamond, None),
            Msg::Pairs { attempt, .. } if attempt.job.reads_text() => (MessageShape::Circle, None),
            Msg::Pairs { attempt, .. } => (MessageShape::Circle, task_hue(attempt.task)),
            Msg::Stop(_) | Msg::Heartbeat { .. } => (MessageShape::Ring, None),
        }
    }

    /// A worker's `task` and its number of `files`. The coordinator's live `workers`, whether it is `finished`, and its `result`.
    fn detail(node: &Node, names: &Names) -> Value {
        match node {
            Node::Worker(it) => {
                json!({"task": it.running.as_ref().map(|(attempt, _)| attempt.task.to_string()), "files": it.files.len()})
            }
            Node::Coordinator(it) => {
                let workers: Vec<&str> = it.workers.keys().map(|&worker| names.of(worker)).collect();
                let result: Map<_, _> = it.totals().iter().map(|(key, total)| (key.name(), json!(total))).collect();
                json!({"workers": workers, "finished": it.is_finished, "result": result})
            }
        }
    }

    fn metrics(oracle: &JobOracle, _: &ClientLedger, _: u64) -> Vec<u64> {
        oracle.progress.metrics.values()
    }

    /// Opens while the first assignments are on their way.
    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        world.cluster().link.latency_us.0.min(400_000) / 2
    }

    fn outcome(_: &RequestStep<'_, Node>) -> RequestOutcome {
        // The protocol sends no replies, and refuses nothing.
        RequestOutcome::Accepted
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::result(context)
    }
}

/// Each reducer has a hue, which its pairs share. Maps have none.
pub(super) fn task_hue(task: Task) -> Option<u32> {
    match task {
        Task::Map(_) => None,
        Task::Reduce(partition) => Some(partition % shapes::HUES),
    }
}
