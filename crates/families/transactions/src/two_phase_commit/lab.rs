//! The two-phase commit lab: its catalog entry, hints and fault model.

use lab::prelude::*;

use super::purposes::PURPOSES;
use super::scene::BankScene;
use super::{Bugs, Config, Node, TwoPhaseOracle};
use crate::commitment::lab::{BASE, CommitLab, LabProtocol, tolerating};
use crate::commitment::oracle::CommitOracle;
use crate::commitment::oracle::properties::TERMINATION;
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
    id: "two-phase-commit",
    title: "Two-phase commit",
    listing: ListingInfo {
        summary: "A transfer commits at every bank or at none. A bank that has voted yes holds its lock until it learns the decision.",
        topics: &[
            "distributed transactions",
            "XA",
            "blocking",
            "Spanner",
            "atomicity",
            "coordinator",
            "in doubt",
            "prepare",
        ],
        aliases: &["2pc", "atomic-commit"],
        ..BASE.listing
    },
    variants: &[
        correct(
            "Votes and decisions are logged before they are sent, and a participant that has voted yes never decides alone.",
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
        param(Config::STALL),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
    ],
    guide: GuideInfo {
        prompt: (
            "Money must move at both banks, or at neither.",
            "So a coordinator collects their votes, then announces one decision.",
        ),
        actions: &[action("Alice pays Bob", || vec![cmd::set(Config::TRANSFER_EVERY_MS, 0), alice_pays_bob()])
            .then_watch("Phase 1: each bank locks its account and votes. Phase 2: they all get the decision.")],
        hints: &[
            hint(
                Predicate::Note("ended"),
                "First the votes, then the decision: two-phase commit.",
                "The money moves only if every vote is yes. What if the coordinator fails in between?",
            )
            .with_actions(&[action("Pay again, stop halfway", || {
                vec![cmd::set(Config::STALL, true), alice_pays_bob()]
            })
            .then_watch("This time the coordinator stops after the votes, before it decides.")]),
            hint(
                Predicate::Note("stalled"),
                "The banks have voted yes, and wait for the decision.",
                "Each has locked its account and promised to obey. Can they finish on their own?",
            )
            .with_actions(&[action("Crash the coordinator", || vec![cmd::crash("n1")])]),
            hint(
                Predicate::Given("crash"),
                "Without the coordinator, the banks are stuck.",
                "For all they know, it may have decided either way. So their accounts stay locked.",
            )
            .with_actions(&[action("Restart it", || {
                vec![cmd::set(Config::STALL, false), cmd::restart(cmd::TRIGGERING_NODE)]
            })
            .then_watch("The coordinator looks for a decision on its disk. Will it be commit or abort?")]),
            hint(
                Predicate::Note("ended"),
                "It had saved no decision, so the transfer is aborted.",
                "Two-phase commit never does half a transfer, but it blocks without its coordinator.",
            )
            .leads_to("two-phase-commit-explained"),
        ],
        purposes: PURPOSES,
        workload: Some(action("Alice pays Bob", || vec![alice_pays_bob()])),
        holds_back: &[("transfer-every-ms", "100")],
        ..BASE.guide
    },
    opening: OpeningInfo {
        settings: &[("latency-ms", "14..18"), ("transfer-every-ms", "0"), ("participants", "3")],
        ..BASE.opening
    },
    scenario: ScenarioInfo {
        settings: &[("latency-ms", "14..18"), ("transfer-every-ms", "100"), ("stall", "off")],
        speed: 0.02,
        ..BASE.scenario
    },
    capabilities: Capabilities { background_work: Some((TERMINATION, "A transfer is stuck")), ..BASE.capabilities },
    ..BASE
};

fn alice_pays_bob() -> LabCommand {
    cmd::request("n1", Transfer { from: NodeId(1), to: vec![NodeId(2)], amount: 10 })
}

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

    fn scene_model(config: &Config) -> Box<dyn SceneModel<CommitLab<Self>>> {
        Box::new(BankScene::new(config))
    }

    /// Adds the transactions in which the participant is `blocked`.
    fn extend_detail(&self, detail: &mut Value) {
        if let Some(participant) = self.participant() {
            detail["blocked"] = participant.blocked.iter().copied().map(tx_name).collect();
        }
    }
}
