//! Three-phase commit, as a lab.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::participant::Doubt;
use super::{Bugs, Config, Node, ThreePhaseOracle, way_max_us};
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
    params: &[PARTICIPANTS, TRANSFERS, TIMEOUT, LATENCY, DISK_SYNC, DISTANCE],
    showcase: Showcase {
        commands: || vec![cmd::crash("n1").at_ms(170)],
        from_us: 145_000,
        until_us: 375_000,
        still_us: 325_000,
        speed: 0.05,
    },
    ..BASE
};

/// How long sweeps make faults, in µs, and how long they wait after that.
const CHAOS_US: u64 = 3_000_000;
const CALM_US: u64 = 8_000_000;

/// What it survives: crashes, and whatever does not make a machine that runs look crashed.
const SURVIVED: [FaultKind; 9] = [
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

impl Staged for Node {
    type Oracle = ThreePhaseOracle;

    fn oracle(names: check::Names, faults: &FaultModel) -> ThreePhaseOracle {
        ThreePhaseOracle::new(names, faults.kinds.contains(&FaultKind::Partition))
    }

    fn fault_model(config: &Config) -> FaultModel {
        let more: &[FaultKind] = if config.bugs.partition { &[FaultKind::Partition] } else { &[] };
        let kinds = [&SURVIVED, more].concat();
        FaultModel { spike_us_max: way_max_us(config), ..FaultModel::of(&kinds, CHAOS_US, CALM_US) }
    }

    fn state(&self, tx: Tx) -> &'static str {
        match self {
            Self::Coordinator(coordinator) if coordinator.recovered.contains_key(&tx) => "asks",
            Self::Coordinator(coordinator) if coordinator.pre_committing.contains_key(&tx) => "pre-commit",
            Self::Coordinator(_) => "",
            Self::Participant(participant) => match &participant.doubt {
                Some(Doubt { recovered: true, .. }) => "back, asks",
                Some(Doubt { poll: Some(_), .. }) => "leads",
                Some(Doubt { pre_committed: true, .. }) => "pre-committed",
                _ => "uncertain",
            },
        }
    }

    fn leads(&self) -> bool {
        self.participant()
            .is_none_or(|participant| participant.doubt.as_ref().is_some_and(|doubt| doubt.poll.is_some()))
    }

    /// What it is `pre_committed` for, and whether it `leads` in the coordinator's place.
    fn detail(&self) -> Vec<(&'static str, Value)> {
        let doubt = self.participant().and_then(|participant| participant.doubt.as_ref());
        let pre_committed = doubt.filter(|doubt| doubt.pre_committed).map(|doubt| title(&doubt.tx));
        vec![("pre_committed", pre_committed.into()), ("leads", self.leads().into())]
    }
}
