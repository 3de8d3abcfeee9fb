//! The lab: its settings and hints.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::oracle::{AssemblyMetrics, AssemblyOracle};
use super::process::Process;
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::AssemblyScene;
use super::{Bugs, Config, Op, SAFE_OVERLAP};
use crate::jobs::PROCESS;
use crate::jobs::client_model::JobClients;
use crate::jobs::common::{self, RUN, WORKERS};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry::of::<AssemblyLab>(&INFO);

/// Starts a job on this many workers, even if that is the current setting.
fn run_on(workers: u64) -> Vec<LabCommand> {
    vec![cmd::set(Config::WORKERS, workers), cmd::request(PROCESS, Op::Run)]
}

static INFO: LabInfo = LabInfo {
    id: "assembly",
    title: "Divide and conquer",
    listing: ListingInfo {
        family: "Parallel computing",
        summary: "Workers assemble a genome and merge their results in pairs. Find the number of workers that is fastest.",
        topics: &[
            "genome assembly",
            "merge tree",
            "parallel reduction",
            "fork-join",
            "critical path",
            "work and span",
            "contig",
            "Rayon",
        ],
        aliases: &["genome-assembly"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Pieces are joined only on overlaps that are too long to match by chance."),
        bug(Bugs::SHORT_OVERLAP).ignoring(&["min-overlap"]),
    ],
    params: &[
        param(Config::WORKERS),
        param(Config::MIN_OVERLAP),
        param(Config::FRAGMENT_MS),
        param(Config::MERGE_MS),
        param(Config::GAPS),
    ],
    ops: &[RUN],
    metrics: AssemblyMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Are twice the workers twice as fast?",
            "Workers join fragments of a genome, then merge their results in pairs.",
        ),
        actions: &[action("Use 16 workers", || run_on(16))
            .then_watch("The job runs again. Watch the busy workers halve at each level of merges.")],
        hints: &[
            hint(
                Predicate::Note("done"),
                "More workers need more merges.",
                "Each gets fewer fragments, but the levels of merges run one after the other.",
            )
            .with_actions(&[action("Use 64 workers", || run_on(64))
                .then_watch("The job runs again, with two more levels of merges. Will it end sooner?")]),
            hint(
                Predicate::Note("done"),
                "Compare the times.",
                "Each level of merges adds to the job’s time, however many workers there are.",
            )
            .leads_to("divide-and-conquer"),
        ],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo { speed: 0.15, ..OpeningInfo::DEFAULT },
    scenario: ScenarioInfo { speed: 0.15, ..ScenarioInfo::DEFAULT },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&WORKERS)], ..Capabilities::DEFAULT },
    ..LabInfo::BASE
};

/// The length of a sweep's faults, which is about that of the default job.
const CHAOS_US: u64 = 700_000;

pub(super) struct AssemblyLab;

impl Lab for AssemblyLab {
    type Protocol = Process;
    type Oracle = AssemblyOracle;
    type Clients = JobClients;

    lab::derived!(message_look, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        common::setup(Config { bugs: run.bugs(), ..run.config() }, CHAOS_US, AssemblyOracle::new)
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        run.config::<Config>().min_overlap >= SAFE_OVERLAP
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(AssemblyScene::new(&Config { bugs: run.bugs(), ..run.config() }))
    }

    /// The number of `pieces` that each worker has.
    fn detail(process: &Process, _: &Names) -> Value {
        json!({"pieces": process.pieces.iter().map(Vec::len).collect::<Vec<_>>()})
    }

    fn narrate(record: &Record<Process>, _: &Names) -> Narration {
        common::narrate(record)
    }

    fn pane(_: &str, LabContext { world, oracle, .. }: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        common::pane(world.node(PROCESS).and_then(|process| process.scheduler.as_ref()), oracle.job.workers)
    }
}
