//! The three-phase commit lab: its catalog entry, hints, challenges and fault model.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::participant::Doubt;
use super::{Bugs, Config, Node, ThreePhaseOracle, latency_max_us};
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
    id: "three-phase-commit",
    title: "Three-phase commit",
    aliases: &["3pc", "non-blocking-commit"],
    topics: &["distributed transactions", "non-blocking", "termination protocol", "network partition"],
    summary: "Nobody waits for a machine that has crashed. But a cut link looks like a crash, and then half of them commit.",
    prompt: (
        "Crash the coordinator.",
        "Wait until everybody who takes part has voted yes, and crash n1. Then try the same with a cut instead of a crash.",
    ),
    actions: &[
        action("Slow messages down", || vec![cmd::set(LATENCY, 30)]),
        action("Crash n1", || vec![cmd::crash("n1")]),
    ],
    hints: &[
        hint(
            Trigger::Note("took-over"),
            "{who} takes over.",
            "It asks everyone who still runs how far they are, and decides. Nobody is blocked.",
        )
        .with_actions(&[action("Restart n1", || vec![cmd::restart("n1")])]),
        hint(Trigger::Given("restart"), "n1 is back.", "It asks what was decided. Now try a cut in place of a crash.")
            .leads_to("half-committed"),
    ],
    challenges: &[
        challenge(
            "carry-on",
            "Crash the coordinator, and have the others finish without it.",
            ("terminated", "met"),
            1,
        ),
        challenge(
            "half-a-transfer",
            "Commit half a transfer with a single fault.",
            ("atomic-commitment", "violated"),
            1,
        )
        .within("partition"),
    ],
    variants: &[
        correct("Machines crash, and messages are in time: whoever is silent for a timeout has crashed."),
        bug(Bugs::PARTITION),
    ],
    params: &[
        param(Config::PARTICIPANTS),
        param(Config::TRANSFER_EVERY_MS),
        param(Config::TIMEOUT_MS),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
    ],
    showcase: Showcase {
        commands: || vec![cmd::crash("n1").at_ms(170)],
        from_us: 145_000,
        until_us: 375_000,
        still_us: 325_000,
        speed: 0.05,
    },
    ..BASE
};

/// Crashes, and the faults that do not make a running node look crashed.
const TOLERATED: [FaultKind; 9] = [
    FaultKind::Crash,
    FaultKind::ClockDrift,
    FaultKind::ClockOffset,
    FaultKind::LoseUnsynced,
    FaultKind::TornWrites,
    FaultKind::SlowDisk,
    FaultKind::FullDisk,
    FaultKind::LatencySpike,
    FaultKind::DuplicateMessage,
];

impl LabProtocol for Node {
    type Oracle = ThreePhaseOracle;

    fn oracle(names: check::Names, faults: &FaultModel) -> ThreePhaseOracle {
        ThreePhaseOracle::new(names, faults.kinds.contains(&FaultKind::Partition))
    }

    fn shared_oracle(oracle: &ThreePhaseOracle) -> &CommitOracle {
        &oracle.shared
    }

    fn fault_model(config: &Config) -> FaultModel {
        let more: &[FaultKind] = if config.bugs.partition { &[FaultKind::Partition] } else { &[] };
        let kinds = [&TOLERATED, more].concat();
        FaultModel { spike_us_max: latency_max_us(config), ..tolerating(&kinds) }
    }

    fn status(&self, tx: Tx) -> Option<&'static str> {
        match self {
            Self::Coordinator(coordinator) if coordinator.recovered.contains_key(&tx) => Some("asks"),
            Self::Coordinator(coordinator) if coordinator.pre_committing.contains_key(&tx) => Some("pre-commit"),
            Self::Coordinator(_) => None,
            Self::Participant(participant) => Some(match &participant.doubt {
                Some(Doubt { recovered: true, .. }) => "back, asks",
                Some(Doubt { poll: Some(_), .. }) => "leads",
                Some(Doubt { pre_committed: true, .. }) => "pre-committed",
                _ => "uncertain",
            }),
        }
    }

    fn is_coordinating(&self) -> bool {
        self.participant()
            .is_none_or(|participant| participant.doubt.as_ref().is_some_and(|doubt| doubt.poll.is_some()))
    }

    /// Adds the transaction that is `pre_committed`, and whether the participant `leads` the termination protocol.
    fn extend_detail(&self, detail: &mut Value) {
        let doubt = self.participant().and_then(|participant| participant.doubt.as_ref());
        detail["pre_committed"] = doubt.filter(|doubt| doubt.pre_committed).map(|doubt| tx_name(doubt.tx)).into();
        detail["leads"] = self.is_coordinating().into();
    }
}
