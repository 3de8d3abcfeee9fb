//! The lab: its settings and hints.

#[cfg(test)]
mod tests;

use std::rc::Rc;

use lab::prelude::*;

use super::oracle::{RaceMetrics, RaceOracle, counter};
use super::program::program;
use super::purposes::PURPOSES;
use super::scene::RaceScene;
use super::{Bugs, Guard, Settings, words};
use crate::threads::client_model::{RunsRounds, ThreadClients};
use crate::threads::common::{self, SPEED, STEP, THREADS, count, endings};
use crate::threads::{Config, Note, PROCESS, Process, Unused};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry {
    #[cfg(not(target_family = "wasm"))]
    scopes: Some(lab::runtime::erased::scopes::Scopes::of::<RaceLab>()),
    ..Entry::of::<RaceLab>(&INFO)
};

/// Lets the threads take turns, one instruction each.
const SHOW_ME: Action = action("Show me", || vec![cmd::set_text("scheduler", "round-robin")]);

pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "race",
    title: "Race conditions",
    listing: ListingInfo {
        family: "Parallel computing",
        summary: "Threads add to a shared counter, and their updates can vanish. Play the scheduler and lose one by hand.",
        topics: &[
            "data race",
            "lost update",
            "read-modify-write",
            "interleaving",
            "mutex",
            "atomic",
            "semaphore",
            "read-write lock",
            "critical section",
            "threads",
            "Go",
            "Rust",
        ],
        aliases: &["race-condition", "lost-update"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("All threads use the guard that you choose. Memory is sequentially consistent."),
        bug(Bugs::NO_LOCK).ignoring(&["guard"]),
        bug(Bugs::LOCK_PER_THREAD).ignoring(&["guard"]),
        bug(Bugs::READ_LOCK_FOR_WRITE).ignoring(&["guard"]),
        bug(Bugs::TWO_PERMITS).ignoring(&["guard"]),
    ],
    params: &[param(Settings::THREADS), param(Settings::INCREMENTS), param(Settings::GUARD), param(Config::SCHEDULER)],
    ops: &[STEP.with(&common::step_args("threads"))],
    metrics: RaceMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Can the threads lose an update?",
            "Each adds 3 to the counter. You are the scheduler: Step runs one instruction.",
        ),
        actions: &[SHOW_ME],
        hints: &[
            hint(
                Predicate::Note("stale"),
                "A register went out of date.",
                "One thread loaded the counter, and then another changed it. What will the first store?",
            )
            // With a button, this step would wait for the reader while a scheduler runs the threads to their end.
            .allowing(&["request", "scheduler"])
            .expecting_violation(),
            hint(
                Predicate::Note("overwrote"),
                "An update is lost.",
                "Click a bar to replay another interleaving, or choose a guard.",
            )
            .allowing(&["request"])
            .expecting_violation()
            .leads_to("race-conditions"),
        ],
        prompt_allows: &["request"],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("guard", "none"), ("scheduler", "by-hand")],
        speed: SPEED,
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[("guard", "none"), ("scheduler", "by-hand")],
        speed: 0.002,
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&THREADS)], ..Capabilities::DEFAULT },
    ..LabInfo::BASE
};

pub(super) struct RaceLab;

fn settings(run: RunConfig<'_>) -> Settings {
    Settings { bugs: run.bugs(), ..run.config() }
}

impl RunsRounds for RaceLab {
    const ROUND: &'static str = "increment";

    fn completed(oracle: &RaceOracle) -> u64 {
        oracle.written
    }
}

impl Lab for RaceLab {
    type Protocol = Process;
    type Oracle = RaceOracle;
    type Clients = ThreadClients;

    lab::derived!(narrate);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let program = Rc::new(program(&settings(run)));
        common::setup(run, Rc::clone(&program), |names| RaceOracle::new(names, program))
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        settings(run).guard != Guard::None
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(RaceScene::new(settings(run)))
    }

    fn message_look(msg: &Unused) -> (MessageShape, Option<u32>) {
        match *msg {}
    }

    fn detail(process: &Process, _: &Names) -> Value {
        common::detail(process)
    }

    fn outcome(request: &RequestStep<'_, Process>) -> RequestOutcome {
        request.unless_noted(|note| match note {
            Note::NotRunnable(_) => Some("that thread is blocked or has finished"),
            Note::NoSuchThread(_) => Some("there is no such thread"),
            _ => None,
        })
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        match context.oracle.lost() {
            0 => None,
            1 => Some("1 update lost".to_owned()),
            count => Some(format!("{count} updates lost")),
        }
    }

    fn metrics(oracle: &RaceOracle, _: &ClientLedger, _: u64) -> Vec<u64> {
        let (program, endings) = (&oracle.program, endings(&oracle.program));
        let goal = program.threads.len() as u64 * u64::from(program.rounds.unwrap_or(0));
        let finals = endings.as_ref().iter().flatten().map(|ending| counter(&ending.machine));
        let metrics = RaceMetrics {
            counter: oracle.counter(),
            lost_updates: oracle.lost(),
            instructions: oracle.instructions,
            interleavings: count(&endings, |_| true),
            right_interleavings: count(&endings, |ending| counter(&ending.machine) == goal),
            lowest_final: finals.min().unwrap_or(0),
        };
        metrics.values()
    }

    fn pane(_: &str, LabContext { world, .. }: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        common::pane(world, "Increments", |thread| {
            let program = &world.config().program;
            let next = world.node(PROCESS).and_then(|process| process.machine.next(program, thread));
            let line = next.map_or("finished", |it| words::line(it, &Settings::default(), program.variables > 1));
            (format!("Thread {}", thread + 1), line.to_owned())
        })
    }
}
