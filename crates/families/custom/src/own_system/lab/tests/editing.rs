//! Edits keep the user's faults, and the search tells a passing failure from a lasting one.

use lab::cmd;
use search::single_faults::{Finding, SingleFaults};
use serde_json::json;

use super::*;

#[test]
fn faults_follow_their_machines_through_an_edit() {
    let faults =
        system("[service.A]; [service.B]; [service.C]").at_ms(1, cmd::crash("n2")).at_ms(2, cmd::cut("n1", "n3"));
    let run = faults.session_at_ms(5).run();
    let commands = |text: &str| {
        let edited = run.with_system(&text.replace(';', "\n")).unwrap().to_json();
        assert_eq!(edited["format"], 4);
        let nodes = |command: &serde_json::Value| json!([command["node"], command["from"], command["to"]]);
        edited["commands"].as_array().unwrap().iter().map(nodes).collect::<Vec<_>>()
    };
    assert_eq!(
        commands("[service.A]; replicas = 2; [service.B]; [service.C]"),
        [json!(["n3", null, null]), json!([null, "n1", "n4"])]
    );
    assert_eq!(commands("[service.A]; [service.C]"), [json!([null, "n1", "n2"])]);
    assert_eq!(
        commands("[service.A]; [service.New]; [service.C]"),
        [json!(["n2", null, null]), json!([null, "n1", "n3"])]
    );
}

#[test]
fn single_faults_are_tolerated_or_pass_or_last() {
    let text =
        "[client.C]; rate = 20; calls = [{ to = 'A', timeout = '1s', retries = 1 }]; objective = { success = '99%' }
        [service.A]; replicas = 2; workers = 4; calls = ['B']; [service.B]";
    let faults = SingleFaults::new(&system(text).session_at_ms(0).run()).unwrap();
    let findings: Vec<_> = (0..faults.count()).map(|index| faults.try_fault(index).unwrap()).collect();
    let result = |fault: &str| {
        let finding = findings.iter().find(|finding| finding.fault == fault).unwrap();
        (finding.broken.clone(), finding.recovers)
    };
    assert_eq!([result("No fault"), result("A 1 crashes")], [(vec![], true), (vec![], true)]);
    assert_eq!(result("B returns errors"), (vec!["C: 99 % success target"], true));
    assert_eq!(
        result("B crashes"),
        (vec!["C: 99 % success target"], false),
        "without a timeout, A's workers wait forever"
    );
    for finding in findings.iter().filter(|finding| !finding.broken.is_empty()) {
        let mut session = finding.run.open().unwrap();
        session.check_end().unwrap();
        assert!(session.violation().is_some(), "{}", finding.fault);
    }
}

#[test]
fn recovery_is_judged_once_the_fault_has_left_the_window() {
    let text = "[client.C]; rate = 20; calls = [{ to = 'A', timeout = '1s' }]; objective = { success = '99%', window = '60s' }; [service.A]";
    let finding = SingleFaults::new(&system(text).session_at_ms(0).run()).unwrap().try_fault(1).unwrap();
    assert_eq!((finding.broken.len(), finding.recovers), (1, true));
}

#[test]
fn recovery_is_judged_after_hung_requests_are() {
    let finding = |objective: &str, fault: &str| {
        let text = format!(
            "[client.C]; rate = 20; calls = ['A']; objective = {objective}; [service.A]; workers = 4; calls = ['B']; [service.B]"
        );
        find(&text, fault)
    };
    assert!(finding("{ success = '99%', window = '30s', deadline = '30s' }", "A crashes").recovers);
    let stuck = finding("{ p99 = '40s' }", "B crashes");
    assert_eq!((stuck.broken.len(), stuck.recovers), (1, false));
}

#[test]
fn a_backlog_that_never_drains_is_no_recovery() {
    let finding = |workers: &str| {
        let text = format!(
            "[client.C]; rate = 50; calls = ['Q']; objective = {{ success = '99%' }}
            [queue.Q]; redeliver = '1s'; calls = ['W']; {workers}; [service.W]; workers = 2; takes = '20ms'"
        );
        let Finding { broken, recovers, .. } = find(&text, "W crashes");
        (broken, recovers)
    };
    assert_eq!(finding(""), (vec!["Queues should drain"], false));
    assert_eq!(finding("workers = 2"), (vec![], true));
}

fn find(text: &str, fault: &str) -> Finding {
    let faults = SingleFaults::new(&system(text).session_at_ms(0).run()).unwrap();
    (0..faults.count()).map(|index| faults.try_fault(index).unwrap()).find(|finding| finding.fault == fault).unwrap()
}
