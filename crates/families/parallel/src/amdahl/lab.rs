//! The lab: its settings and hints.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::oracle::{SpeedupMetrics, SpeedupOracle};
use super::process::Process;
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::AmdahlScene;
use super::{Bugs, Config, JOB_US, Op};
use crate::jobs::PROCESS;
use crate::jobs::client_model::JobClients;
use crate::jobs::common::{self, RUN, WORKERS};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry::of::<AmdahlLab>(&INFO);

/// Starts a job on this many workers, even if that is the current setting.
fn run_on(workers: u64) -> Vec<LabCommand> {
    vec![cmd::set(Config::WORKERS, workers), cmd::request(PROCESS, Op::Run)]
}

static INFO: LabInfo = LabInfo {
    id: "amdahl",
    title: "Amdahl’s law",
    listing: ListingInfo {
        family: "Parallel computing",
        summary: "Add workers to a job and measure the speedup. Its serial part sets a limit, and coordination has a cost.",
        topics: &[
            "speedup",
            "scalability",
            "serial fraction",
            "barrier",
            "Gustafson",
            "load imbalance",
            "strong scaling",
            "weak scaling",
            "CPU cores",
        ],
        aliases: &["gustafson"],
        alias_settings: &[("gustafson", &[("law", "scaled")])],
    },
    variants: &[
        correct("The workers get equal pieces, and the serial part waits for all of them."),
        bug(Bugs::NO_BARRIER),
        cost(Bugs::UNEVEN_SPLIT),
        cost(Bugs::ALL_TO_ALL),
    ],
    params: &[param(Config::WORKERS), param(Config::PARALLEL_PERCENT), param(Config::LAW), param(Config::EXCHANGE_PPM)],
    ops: &[RUN],
    metrics: SpeedupMetrics::IDS,
    guide: GuideInfo {
        prompt: ("Add workers.", "Most of this job is parallel. Will 16 workers make it 16 times as fast?"),
        actions: &[action("Use 16 workers", || run_on(16))],
        // Any job can trigger these, so they must be true for all settings.
        hints: &[
            hint(
                Predicate::Note("done"),
                "Only the parallel part is split.",
                "More workers cannot shorten the serial part. How much faster are 64?",
            )
            .with_actions(&[action("Use 64 workers", || run_on(64))]),
            hint(
                Predicate::Note("done"),
                "The serial part sets the limit.",
                "If a tenth of a fixed job is serial, the speedup stays below 10. This is Amdahl’s law.",
            )
            .leads_to("amdahls-law"),
        ],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo { speed: 0.8, ..OpeningInfo::DEFAULT },
    scenario: ScenarioInfo { speed: 0.8, ..ScenarioInfo::DEFAULT },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&WORKERS)], ..Capabilities::DEFAULT },
    ..LabInfo::BASE
};

pub(super) struct AmdahlLab;

impl Lab for AmdahlLab {
    type Protocol = Process;
    type Oracle = SpeedupOracle;
    type Clients = JobClients;

    lab::derived!(message_look, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        common::setup(Config { bugs: run.bugs(), ..run.config() }, JOB_US, SpeedupOracle::new)
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(AmdahlScene::new(Config { bugs: run.bugs(), ..run.config() }))
    }

    fn detail(process: &Process, _: &Names) -> Value {
        json!({"workers": process.job.workers, "done": process.scheduler.as_ref().is_some_and(|it| it.is_done())})
    }

    fn narrate(record: &Record<Process>, _: &Names) -> Narration {
        common::narrate(record)
    }

    fn pane(_: &str, LabContext { world, oracle, .. }: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        common::pane(world.node(PROCESS).and_then(|process| process.scheduler.as_ref()), oracle.job.workers)
    }
}
