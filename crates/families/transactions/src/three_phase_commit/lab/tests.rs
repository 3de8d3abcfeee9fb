//! Checks the non-blocking property of BHG 7.5 on runs with the fault plans that sweeps use.

use sim::{Driver, Observer};
use testkit::Scenario;

use super::*;
use crate::commitment::Note;

/// Asserts BHG's property NB: when any node commits, no participant that has not crashed is uncertain.
#[derive(Clone, Default)]
struct NoCommitInDoubt {
    commits: u32,
}

impl Observer<Node> for NoCommitInDoubt {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let uncertain = |of: Tx, node: NodeId| {
            let doubt = world.node(node).and_then(Node::participant).and_then(|participant| participant.doubt.as_ref());
            doubt.is_some_and(|doubt| doubt.tx == of && !doubt.pre_committed && !doubt.recovered)
        };
        for note in record.notes() {
            if let Note::Decided { tx, commit: true, .. } = note {
                self.commits += 1;
                let uncertain: Vec<NodeId> = world.node_ids().filter(|&node| uncertain(*tx, node)).collect();
                assert!(uncertain.is_empty(), "T{tx} is committed, and {uncertain:?} are uncertain");
            }
        }
    }
}

#[test]
fn nobody_commits_while_anybody_who_runs_is_uncertain() {
    let expected: Value = serde_json::from_str(include_str!("../expect.json")).unwrap();
    let settings = expected["settings"].as_array().unwrap().iter().filter_map(|settings| settings.as_str());
    let mut commits = 0;
    for settings in settings.chain([""]) {
        let scenario = Scenario::<CommitLab<Node>>::new(&ENTRY).set(settings);
        for seed in 0..60 {
            let Setup { config, cluster, oracle, fault_model, .. } = scenario.setup();
            let plan = fault_model.plan(seed, cluster.nodes);
            let mut driver = Driver::new(seed, config, cluster, (oracle, NoCommitInDoubt::default()));
            driver.run_until(&plan, fault_model.horizon_us);
            let (oracle, seen) = &driver.observer;
            commits += seen.commits;
            // Otherwise a sweep would prove nothing.
            assert_eq!(oracle.shared.excused(), 0, "{settings}, seed {seed}: left what the protocol claims to survive");
        }
    }
    assert!(commits > 10_000, "only {commits}");
}
