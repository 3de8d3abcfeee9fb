//! The lab: its settings and hints.

#[cfg(test)]
mod tests;

use std::rc::Rc;

use lab::prelude::*;

use super::oracle::{DinnerMetrics, DinnerOracle};
use super::program::program;
use super::purposes::PURPOSES;
use super::scene::DinnerScene;
use super::{Bugs, Settings, Strategy, words};
use crate::threads::client_model::{RunsRounds, ThreadClients};
use crate::threads::common::{self, SPEED, STEP, THREADS, count, endings, step};
use crate::threads::{Config, Note, PROCESS, Process, Scheduler, Unused};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry {
    #[cfg(not(target_family = "wasm"))]
    scopes: Some(lab::runtime::erased::scopes::Scopes::of::<DinnerLab>()),
    ..Entry::of::<DinnerLab>(&INFO)
};

/// Enough meals for a random schedule to find a deadlock.
const MANY_MEALS: (&str, Setting) = ("meals", Setting::number(20));

pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "dining-philosophers",
    title: "Dining philosophers",
    listing: ListingInfo {
        family: "Parallel computing",
        summary: "Five philosophers share five forks. Play the scheduler to find a deadlock, then try the ways to prevent it.",
        topics: &[
            "deadlock",
            "livelock",
            "circular wait",
            "wait-for graph",
            "lock ordering",
            "try-lock",
            "semaphore",
            "mutex",
            "threads",
            "Dijkstra",
        ],
        aliases: &["livelock"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("All philosophers follow the strategy that you choose. Memory is sequentially consistent."),
        bug(Bugs::ALL_LEFT_FIRST).ignoring(&["strategy"]).with(&[MANY_MEALS]),
        bug(Bugs::POLITE_RETRY)
            .ignoring(&["strategy"])
            .with(&[("scheduler", Setting::number(Scheduler::RoundRobin as u64))]),
        bug(Bugs::ARBITER_SEATS_ALL).ignoring(&["strategy"]).with(&[MANY_MEALS]),
    ],
    params: &[
        param(Settings::PHILOSOPHERS),
        param(Settings::MEALS),
        param(Settings::STRATEGY),
        param(Config::SCHEDULER),
    ],
    ops: &[STEP.with(&common::step_args("philosophers"))],
    metrics: DinnerMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Can you make all five wait forever?",
            "To play the scheduler, click a philosopher. Each click lets them take one step.",
        ),
        actions: &[action("Show me", || (1..=5).map(|philosopher| step(philosopher, 1)).collect())],
        hints: &[hint(
            Predicate::Note("deadlocked"),
            "They are deadlocked.",
            "Now choose the strategy “Lower fork first”, and try to do it again.",
        )
        .expecting_violation()
        .leads_to("dining-philosophers")],
        prompt_allows: &["request"],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("strategy", "none"), ("scheduler", "by-hand")],
        speed: SPEED,
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[("strategy", "none"), ("scheduler", "by-hand")],
        speed: 0.002,
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&THREADS)], ..Capabilities::DEFAULT },
    ..LabInfo::BASE
};

pub(super) struct DinnerLab;

fn settings(run: RunConfig<'_>) -> Settings {
    Settings { bugs: run.bugs(), ..run.config() }
}

impl RunsRounds for DinnerLab {
    const ROUND: &'static str = "meal";

    fn completed(oracle: &DinnerOracle) -> u64 {
        oracle.metrics.meals_eaten
    }
}

impl Lab for DinnerLab {
    type Protocol = Process;
    type Oracle = DinnerOracle;
    type Clients = ThreadClients;

    lab::derived!(narrate);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let program = Rc::new(program(&settings(run)));
        common::setup(run, Rc::clone(&program), |names| DinnerOracle::new(names, program))
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        match settings(run).strategy {
            Strategy::None => false,
            Strategy::TryLock => run.config::<Config>().scheduler != Scheduler::RoundRobin,
            Strategy::Ordered | Strategy::Arbiter => true,
        }
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(DinnerScene::new(settings(run)))
    }

    fn message_look(msg: &Unused) -> (MessageShape, Option<u32>) {
        match *msg {}
    }

    fn detail(process: &Process, _: &Names) -> Value {
        common::detail(process)
    }

    fn outcome(request: &RequestStep<'_, Process>) -> RequestOutcome {
        request.unless_noted(|note| match note {
            Note::NotRunnable(_) => Some("that philosopher is blocked or has finished"),
            Note::NoSuchThread(_) => Some("there is no such philosopher"),
            _ => None,
        })
    }

    fn metrics(oracle: &DinnerOracle, _: &ClientLedger, _: u64) -> Vec<u64> {
        let endings = endings(&oracle.program);
        let metrics = DinnerMetrics {
            interleavings: count(&endings, |_| true),
            deadlocking_interleavings: count(&endings, |ending| !ending.machine.is_finished(&oracle.program)),
            ..oracle.metrics
        };
        metrics.values()
    }

    fn pane(_: &str, LabContext { world, .. }: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        common::pane(world, "Meals", |philosopher| {
            let next = world.node(PROCESS).and_then(|it| it.machine.next(&world.config().program, philosopher));
            (
                format!("{}. {}", philosopher + 1, words::NAMES[philosopher]),
                next.map_or("finished".into(), words::action),
            )
        })
    }
}
