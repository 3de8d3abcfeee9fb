//! Scopes for exhaustive search: one transfer under a crash and message loss, and two transfers that compete for locks.

use check::exhaustive::{Bounds, Fault, Identity, Network, Scope, Searchable};
use sim::{NodeId, World};

use super::{Config, Node, TwoPhaseOracle};
use crate::commitment::scope::{self, THREE_NODES, transfers};
use crate::commitment::{COORDINATOR, Msg};

impl Searchable<Node> for TwoPhaseOracle {
    const SCOPES: &'static [Scope<Node>] = &[
        Scope {
            name: "one-transfer",
            set: THREE_NODES,
            requests: |config| transfers(config, 1),
            bounds: |config| Bounds {
                horizon_us: config.timeout_us,
                fault: Fault::Outage,
                network: Network::Lossy { late: 1 },
            },
        },
        Scope {
            name: "two-transfers",
            set: THREE_NODES,
            requests: |config| transfers(config, 2),
            bounds: |config| Bounds {
                horizon_us: config.timeout_us,
                fault: Fault::Reboot,
                network: Network::Lossy { late: 0 },
            },
        },
    ];

    fn identify(&self, identity: &mut Identity) {
        scope::identify(&self.shared, identity);
    }

    /// Only the workload draws random numbers.
    fn uses_incarnation(config: &Config, _: NodeId) -> bool {
        config.workload_us > 0
    }

    /// A decision is final, so late votes and answers change nothing. The exception is a coordinator that logs nothing.
    fn is_obsolete(config: &Config, from: NodeId, msg: &Msg, receiver: &Node) -> bool {
        match receiver {
            Node::Coordinator(_) if config.bugs.restarts_anew => false,
            Node::Coordinator(coordinator) => {
                let open = coordinator.log.records.open.get(&msg.tx());
                open.is_none_or(|open| open.outcome.is_some() && matches!(msg, Msg::Vote { .. }))
            }
            Node::Participant(participant) => {
                let is_peer_answer =
                    from != COORDINATOR && matches!(msg, Msg::Decision { .. } | Msg::InDoubtToo { .. });
                is_peer_answer && participant.account.outcomes.contains_key(&msg.tx())
            }
        }
    }

    fn landmarks(&self, world: &World<Node>) -> Vec<(&'static str, bool)> {
        let mut participants = world.node_ids().filter_map(|id| world.node(id)?.participant());
        let blocked = !world.is_up(COORDINATOR) && participants.all(|participant| !participant.blocked.is_empty());
        scope::landmarks(&self.shared, ("blocked", blocked))
    }
}

#[test]
fn exhaustive_search_passes_correct_and_finds_the_bugs() {
    testkit::exhaustive::check::<crate::commitment::lab::CommitLab<Node>>(
        &super::ENTRY,
        &[],
        "src/two_phase_commit/scope.txt",
    );
}
