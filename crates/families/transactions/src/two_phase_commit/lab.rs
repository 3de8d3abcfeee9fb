//! The two-phase commit lab: its catalog entry, hints, challenges and fault model.

use lab::prelude::*;

use super::{Bugs, Config, Node, TwoPhaseOracle};
use crate::commitment::Tx;
use crate::commitment::lab::{BASE, CommitLab, LabProtocol, tolerating};
use crate::commitment::oracle::CommitOracle;
use crate::commitment::words::tx_name;

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry {
    #[cfg(not(target_family = "wasm"))]
    scopes: Some(lab::erased::scopes::Scopes::of::<CommitLab<Node>>()),
    ..Entry::of::<CommitLab<Node>>(&INFO)
};

/// The lab's panes.
pub static PANES: Panes = Panes::of::<CommitLab<Node>>(&INFO);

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
    params: &[
        param(Config::PARTICIPANTS),
        param(Config::TRANSFER_EVERY_MS),
        live(param(Config::TIMEOUT_MS)),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
    ],
    showcase: Showcase { from_us: 60_000, until_us: 460_000, still_us: 100_000, speed: 0.05, ..LabInfo::BASE.showcase },
    ..BASE
};

impl LabProtocol for Node {
    type Oracle = TwoPhaseOracle;

    fn oracle(names: check::Names, _: &FaultModel) -> TwoPhaseOracle {
        TwoPhaseOracle::new(names)
    }

    fn shared_oracle(oracle: &TwoPhaseOracle) -> &CommitOracle {
        &oracle.shared
    }

    fn fault_model(_: &Config) -> FaultModel {
        tolerating(&FaultKind::ALL)
    }

    fn status(&self, tx: Tx) -> Option<&'static str> {
        let participant = self.participant()?;
        Some(if participant.blocked.contains(&tx) { "blocked" } else { "locked" })
    }

    /// Adds the transactions in which the participant is `blocked`.
    fn extend_detail(&self, detail: &mut Value) {
        if let Some(participant) = self.participant() {
            detail["blocked"] = participant.blocked.iter().copied().map(tx_name).collect();
        }
    }
}
