//! Tests of the client metrics and of the service summary.

use lab::cmd;
use testkit::Scenario;

use super::RaftLab;
use crate::raft_log::ENTRY;

#[test]
fn a_majority_serves_clients_that_a_stale_leader_misleads() {
    let scenario = Scenario::<RaftLab>::new(&ENTRY).at_ms(1_000, cmd::partition(&[&["n3", "n4"], &["n1", "n2", "n5"]]));
    let trial = scenario.run_until_ms(16_000);

    assert_eq!(trial.metrics(["client-served", "client-failed", "client-waiting"]), [204, 0, 1]);
    assert_eq!(trial.service_text(), "204 requests have succeeded");
    assert!(!trial.service().is_violated());
}

#[test]
fn a_minority_serves_no_client() {
    let scenario =
        Scenario::<RaftLab>::new(&ENTRY).commands(["n1", "n2", "n3"].map(|node| cmd::crash(node).at_ms(1_000)));
    let trial = scenario.run_until_ms(4_000);

    assert_eq!(trial.metrics(["client-served", "client-failed", "client-waiting"]), [12, 0, 2]);
    assert_eq!(
        trial.service_text(),
        "No request has succeeded for 2.9 s: n1, n2 and n3 are down, so no majority of the servers is connected"
    );
    assert!(!trial.service().is_violated());
}

#[test]
fn clients_that_are_cut_off_are_not_served() {
    let scenario = Scenario::<RaftLab>::new(&ENTRY)
        .at_ms(1_000, cmd::partition(&[&["c1", "c2"], &["n1", "n2", "n3", "n4", "n5"]]));
    let trial = scenario.run_until_ms(4_000);

    assert_eq!(trial.metrics(["client-served", "client-failed", "client-waiting"]), [12, 0, 2]);
    assert_eq!(trial.service_text(), "No request has succeeded for 2.9 s: the link between c1 and n3 is cut");
    assert!(!trial.service().is_violated());
}

#[test]
fn removing_every_server_loses_the_writes() {
    let scenario = Scenario::<RaftLab>::new(&ENTRY)
        .commands(["n1", "n2", "n3", "n4", "n5"].map(|node| cmd::remove_node(node).at_ms(1_000)));
    let trial = scenario.run_until_ms(4_000);

    assert_eq!(trial.metrics(["client-served", "client-failed", "client-waiting"]), [12, 0, 2]);
    assert_eq!(trial.service_text(), "No request has succeeded for 2.9 s: all servers are down");
    assert!(!trial.service().is_violated());

    let safety = scenario.session_at_ms(4_000).checks_summary().safety.unwrap();
    assert_eq!(safety.text, "9 acknowledged writes lost, which this design allows");
}

#[test]
fn a_cut_off_client_does_not_hide_that_the_other_is_served() {
    let mut trial = Scenario::<RaftLab>::new(&ENTRY).at_ms(2_000, cmd::cut("c2", "n3")).start();
    for time_ms in (10_000..20_000).step_by(170) {
        let text = trial.run_until_ms(time_ms).service_text();
        assert!(text.starts_with("No request of c2 has succeeded"), "{text}");
    }
}
