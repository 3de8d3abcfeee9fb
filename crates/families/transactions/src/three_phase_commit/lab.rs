//! The three-phase commit lab: its catalog entry, hints and fault model.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::participant::Doubt;
use super::purposes::PURPOSES;
use super::scene::PhaseScene;
use super::{Bugs, Config, Node, ThreePhaseOracle, latency_max_us};
use crate::commitment::lab::{BASE, CommitLab, LabProtocol, tolerating};
use crate::commitment::oracle::CommitOracle;
use crate::commitment::words::tx_name;
use crate::commitment::{Transfer, Tx};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry {
    #[cfg(not(target_family = "wasm"))]
    scopes: Some(lab::runtime::erased::scopes::Scopes::of::<CommitLab<Node>>()),
    ..Entry::of::<CommitLab<Node>>(&INFO)
};

pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "three-phase-commit",
    title: "Three-phase commit",
    listing: ListingInfo {
        summary: "A pre-commit phase lets the banks finish a transfer after the coordinator crashes. A partition can split their decision.",
        topics: &[
            "distributed transactions",
            "non-blocking",
            "termination protocol",
            "network partition",
            "pre-commit",
        ],
        aliases: &["3pc", "non-blocking-commit"],
        ..BASE.listing
    },
    variants: &[
        correct(
            "It assumes that a timeout means a crash. A partition breaks that assumption, so the checks then promise nothing.",
        ),
        bug(Bugs::PARTITION),
    ],
    params: &[
        param(Config::PARTICIPANTS),
        param(Config::TRANSFER_EVERY_MS),
        param(Config::TIMEOUT_MS),
        param(Config::STALL),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
    ],
    guide: GuideInfo {
        prompt: (
            "Can the banks finish without a coordinator?",
            "It stalls after the votes. Thanks to pre-commit, a crash won’t block the banks.",
        ),
        actions: &[action("Crash the coordinator", || vec![cmd::crash("n1")])],
        hints: &[
            hint(
                Predicate::Note("took-over"),
                "{who} times out and takes over.",
                "It asks the other banks how far they got. This is the termination protocol.",
            ),
            hint(
                Predicate::Note("aborted"),
                "{who} aborts instead of blocking.",
                "No bank had a pre-commit, so that is safe. What if the coordinator is only unreachable?",
            )
            .with_actions(&[action("Restart and pay again", || {
                vec![cmd::set(Config::TRANSFER_EVERY_MS, 0), cmd::restart("n1"), alice_pays(5)]
            })]),
            hint(
                Predicate::Note("stalled"),
                "The banks have voted yes again.",
                "Now cut Alice and Bob off from the rest, and let the coordinator continue.",
            )
            .with_actions(&[action("Partition the network", || vec![partition(), cmd::set(Config::STALL, false)])
                .then_watch("Each side times out and decides without the other. Will they agree?")]),
            hint(
                Predicate::Note("aborted"),
                "One side committed, and the other aborted.",
                "A partition looks like a crash, so each side decided alone. Count the money in all banks.",
            )
            .once(Predicate::finding(lab::facts::DAMAGE))
            .leads_to("half-committed"),
        ],
        purposes: PURPOSES,
        workload: Some(action("Alice pays Bob and Carol", || vec![alice_pays(5)])),
        ..BASE.guide
    },
    opening: OpeningInfo {
        // The first transfer stalls after its votes, so that the reader's crash always comes at the moment that blocks 2PC.
        // A short timeout lets a bank take over within seconds of playback. The latency must stay within a fifth of it.
        settings: &[
            ("participants", "3"),
            ("latency-ms", "10..12"),
            ("timeout-ms", "60"),
            ("transfer-every-ms", "120"),
            ("stall", "on"),
        ],
        ..BASE.opening
    },
    scenario: ScenarioInfo {
        settings: &[
            ("participants", "3"),
            ("latency-ms", "14..18"),
            ("timeout-ms", "100"),
            ("transfer-every-ms", "120"),
            ("stall", "off"),
        ],
        speed: 0.02,
        ..BASE.scenario
    },
    capabilities: Capabilities { bugs_break_assumptions: true, ..BASE.capabilities },
    ..BASE
};

/// Alice pays this amount to both Bob and Carol.
fn alice_pays(amount: i64) -> LabCommand {
    cmd::request("n1", Transfer { from: NodeId(1), to: vec![NodeId(2), NodeId(3)], amount })
}

/// Cuts Alice and Bob off from the coordinator and Carol.
fn partition() -> LabCommand {
    cmd::partition(&[&["n1", "n4"], &["n2", "n3"]])
}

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

    fn scene_model(config: &Config) -> Box<dyn SceneModel<CommitLab<Self>>> {
        Box::new(PhaseScene::new(config))
    }

    /// Adds the transaction that is `pre_committed`, and whether the participant `leads` the termination protocol.
    fn extend_detail(&self, detail: &mut Value) {
        let doubt = self.participant().and_then(|participant| participant.doubt.as_ref());
        detail["pre_committed"] = doubt.filter(|doubt| doubt.pre_committed).map(|doubt| tx_name(doubt.tx)).into();
        detail["leads"] = self.is_coordinating().into();
    }
}
