//! Two-phase commit, as a lab.

use lab::prelude::*;

use super::{Bugs, Config, Node, TwoPhaseOracle};
use crate::commitment::Tx;
use crate::commitment::lab::{BASE, CommitLab, PARTICIPANTS, Staged, TIMEOUT, TRANSFERS, title};

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry {
    #[cfg(not(target_family = "wasm"))]
    scopes: Some(lab::erased::scopes::Scopes::of::<CommitLab<Node>>()),
    ..Entry::of::<CommitLab<Node>>(&INFO)
};

/// What stands in its panes.
pub static PANES: Panes = Panes::of::<CommitLab<Node>>(&INFO);

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "two-phase-commit",
    title: "Two-phase commit",
    aliases: &["2pc", "atomic-commit"],
    summary: "All commit or all abort. After a yes vote a participant waits for the outcome with its lock held, however long that takes.",
    topics: &["distributed transactions", "XA", "blocking", "Spanner"],
    prompt: (
        "Crash the coordinator.",
        "Wait until everybody who takes part has voted yes, and crash n1. Who may still decide?",
    ),
    actions: &[
        action("Slow messages down", || vec![cmd::set(LATENCY, 60)]),
        action("Crash n1", || vec![cmd::crash("n1")]),
    ],
    hints: &[
        hint(
            Trigger::Note("asked"),
            "{who} waits for the outcome.",
            "It has voted yes, so it may not decide alone. It asks, and its account stays locked.",
        ),
        hint(
            Trigger::Note("blocked"),
            "Nobody may move.",
            "All of them have voted yes, and only n1 can know the outcome.",
        )
        .with_actions(&[action("Restart n1", || vec![cmd::restart("n1")])]),
        hint(
            Trigger::Note("ended"),
            "The locks are gone.",
            "n1 has told everybody the outcome. If it found none on its disk, it aborted.",
        )
        .leads_to("nobody-may-move"),
    ],
    challenges: &[
        challenge("block-everybody", "Block a transaction with a single crash.", ("blocked", "met"), 1),
        challenge(
            "half-a-transfer",
            "Commit half a transfer with a single crash.",
            ("atomic-commitment", "violated"),
            1,
        )
        .within("forgets-decision"),
    ],
    variants: &[
        correct(
            "Votes and outcomes are on disk before anyone learns of them; after a yes vote a participant only asks.",
        ),
        bug(Bugs::FORGETS_DECISION),
        bug(Bugs::TIMES_OUT_TO_ABORT),
        bug(Bugs::UNLOCKS_EARLY),
        bug(Bugs::RESTARTS_ANEW),
    ],
    params: &[PARTICIPANTS, TRANSFERS, live(TIMEOUT), LATENCY, DISK_SYNC, DISTANCE],
    showcase: Showcase { from_us: 60_000, until_us: 460_000, still_us: 100_000, speed: 0.05, ..LabInfo::BASE.showcase },
    ..BASE
};

/// How long sweeps make faults, in µs, and how long they wait after that.
const CHAOS_US: u64 = 3_000_000;
const CALM_US: u64 = 8_000_000;

impl Staged for Node {
    type Oracle = TwoPhaseOracle;

    fn oracle(names: check::Names, _: &FaultModel) -> TwoPhaseOracle {
        TwoPhaseOracle::new(names)
    }

    fn fault_model(_: &Config) -> FaultModel {
        FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US)
    }

    fn state(&self, tx: Tx) -> &'static str {
        match self {
            Self::Coordinator(_) => "",
            Self::Participant(participant) if participant.blocked.contains(&tx) => "blocked",
            Self::Participant(_) => "locked",
        }
    }

    /// Where it is `blocked`.
    fn detail(&self) -> Vec<(&'static str, Value)> {
        let blocked = self.participant().into_iter().flat_map(|participant| participant.blocked.iter().map(title));
        vec![("blocked", blocked.collect())]
    }
}
