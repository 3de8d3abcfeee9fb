//! Tests of the client metrics and the service summary.

use lab::cmd;
use testkit::Scenario;

use super::QuorumLab;
use crate::quorum::ENTRY;

#[test]
fn clients_wait_without_a_violation_while_three_of_five_replicas_are_down() {
    let scenario =
        Scenario::<QuorumLab>::new(&ENTRY).commands(["n1", "n2", "n3"].map(|node| cmd::crash(node).at_ms(1_000)));
    let trial = scenario.run_until_ms(4_000);

    assert_eq!(trial.metrics(["client-served", "client-failed", "client-waiting"]), [24, 0, 3]);
    assert_eq!(
        trial.service_text(),
        "No request has succeeded for 3 s: n1, n2 and n3 are down, so too few replicas answer for a quorum"
    );
    assert!(!trial.service().is_violated());
}

#[test]
fn removing_every_replica_loses_the_latest_write() {
    let scenario = Scenario::<QuorumLab>::new(&ENTRY)
        .set("spares=0")
        .commands(["n1", "n2", "n3", "n4", "n5"].map(|node| cmd::remove_node(node).at_ms(1_000)));
    let trial = scenario.run_until_ms(4_000);

    assert_eq!(trial.metrics(["client-served", "client-failed", "client-waiting"]), [25, 0, 3]);
    assert_eq!(trial.service_text(), "No request has succeeded for 3 s: all replicas are down");
    assert!(!trial.service().is_violated());

    let safety = scenario.session_at_ms(4_000).checks_summary().safety.unwrap();
    assert_eq!(safety.text, "1 acknowledged write lost, which this design allows");
}
