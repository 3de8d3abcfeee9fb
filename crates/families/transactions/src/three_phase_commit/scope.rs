//! The small scopes of three-phase commit. It promises nothing once a message is lost or late, so here none is, except to
//! a partition in the variant that has them.

use check::exhaustive::{Bounds, Fault, Identity, Network, Scope, Searchable};
use sim::{NodeId, World};

use super::{Config, Node, ThreePhaseOracle, latency_max_us};
use crate::commitment::COORDINATOR;
use crate::commitment::scope::{self, THREE_NODES, transfers};

/// A message arrives at once or one tick later.
const fn network(config: &Config) -> Network {
    Network::Timely {
        latency_us: latency_max_us(config),
        tick_us: config.timeout_us / 6,
        partition: config.bugs.partition,
    }
}

impl Searchable<Node> for ThreePhaseOracle {
    const SCOPES: &'static [Scope<Node>] = &[
        Scope {
            name: "one-transfer",
            set: THREE_NODES,
            requests: |config| transfers(config, 1),
            bounds: |config| Bounds {
                horizon_us: 3 * config.timeout_us,
                fault: Fault::Outage,
                network: network(config),
            },
        },
        Scope {
            name: "two-transfers",
            set: THREE_NODES,
            requests: |config| transfers(config, 2),
            bounds: |config| Bounds { horizon_us: 0, fault: Fault::None, network: network(config) },
        },
    ];

    fn identify(&self, identity: &mut Identity) {
        scope::identify(&self.shared, identity);
    }

    /// Only the workload draws random numbers.
    fn uses_incarnation(config: &Config, _: NodeId) -> bool {
        config.workload_us > 0
    }

    fn landmarks(&self, _: &World<Node>) -> Vec<(&'static str, bool)> {
        let alone = self.shared.transactions.values().any(|history| {
            history.decision(COORDINATOR).is_none() && history.decisions.values().any(|decision| decision.commit)
        });
        scope::landmarks(&self.shared, ("committed-without-coordinator", alone))
    }
}

#[test]
fn exhaustive_search_passes_correct_and_finds_the_bugs() {
    testkit::exhaustive::check::<crate::commitment::lab::CommitLab<Node>>(
        &super::ENTRY,
        &[],
        "src/three_phase_commit/scope.txt",
    );
}
