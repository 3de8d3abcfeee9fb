//! Tests of the replay. Those of `netsplit open` replay real tests.

use session::{Run, Session};

use super::*;

/// c1 broadcasts 7 at n0, whose second message to n1 overtakes the first. A partition loses two more, and c1's read misses the 7.
fn recording() -> Value {
    json!({
        "title": "broadcast-1",
        "nodes": [["n0", "server"], ["n1", "server"], ["c1", "client"], ["c0", "setup"]],
        "messages": [
            [1_000, 1_000, 2, 0, false, "broadcast", r#"{"type":"broadcast","message":7}"#],
            [1_000, 1_000, 0, 2, false, "broadcast_ok", "{}"],
            [3_000, 5_000, 0, 1, false, "second", "{}"],
            [2_000, 9_000, 0, 1, false, "first", "{}"],
            [8_000, 10_000, 0, 1, false, "last", "{}"],
            [9_500, 10_000, 0, 1, true, "cut", "{}"],
            [20_000, 20_000, 1, 0, true, "refused", "{}"],
            [20_000, 24_000, 0, 1, false, "healed", "{}"],
        ],
        "calls": [
            [1_000, 2, 0, "invoke", "broadcast", "7"],
            [1_000, 2, 0, "ok", "broadcast", "7"],
            [30_000, 2, 1, "invoke", "read", ""],
            [31_000, 2, 1, "ok", "read", "[]"],
        ],
        "stderr": [[1_500, 0, "<b>got 7"]],
        "faults": [{"time": 10_000, "groups": [[0], [1]]}, {"time": 20_000}],
        "anomalies": [{"time": 31_000, "node": 2, "kind": "lost", "count": 1, "witness": ["7 is missing"], "calls": [1]}],
        "intervals": [[10_000, 50_000, 0, 0, 0], [30_000, 50_000, 0, 1_000, 1_000]],
        "end": 31_000,
    })
}

fn session(recording: &Value) -> Session {
    Run::of_entry(open(&recording.to_string()).unwrap()).open().unwrap()
}

#[test]
fn every_message_arrives_or_is_lost_as_recorded() {
    let (mut session, mut arrivals) = (session(&recording()), Vec::new());
    while session.step() {
        let event = session.event(session.step_count()).unwrap();
        if event["what"] == "deliver" {
            arrivals.push((event["kind"].as_str().unwrap().to_owned(), session.time_us()));
        }
    }
    let expected = [
        ("broadcast", 1_000),
        ("broadcast_ok", 1_000),
        ("second", 5_000),
        ("first", 9_000),
        ("last", 10_000),
        ("healed", 24_000),
    ];
    assert_eq!(arrivals, expected.map(|(kind, time_us)| (kind.to_owned(), time_us)));
}

#[test]
fn the_stage_has_the_partition_the_stderr_and_the_violation() {
    let mut session = session(&recording());
    assert_eq!(session.run_as_opened().entry.info.title, "Test broadcast-1");
    testkit::scene::check(&mut session, 31_000);
    session.seek(15_000);
    assert_eq!(session.state().sides.len(), 2);
    assert_eq!(session.stage().scene.unwrap().cards[0].rows[2].value, "<b>got 7");
    assert!(session.pane("stderr", &PaneQuery::default()).unwrap().spoken().contains("<b>got 7"));
    assert!(session.verdicts().iter().all(|verdict| verdict.status == "holds"));
    session.seek(31_000);
    let violation = session.violation().unwrap();
    assert_eq!((violation.title().as_str(), violation.time_us), ("Lost value", 31_000));
    assert_eq!(session.blamed(&violation), ["n1"]);
    assert!(session.causes(&violation).iter().any(|cause| cause.text == "c1 completes its broadcast at n0: 7"));
}

#[test]
fn a_recording_cannot_be_changed() {
    let mut session = session(&recording());
    session.seek(15_000);
    let error = session.apply(&json!({"do": "crash", "node": "n0"})).unwrap_err();
    assert!(error.to_string().contains("recording"), "{error}");
    assert!(!session.undo() && !session.has_effect(&lab::commands::NamedCommand::HealAll));
    assert!(session.edit(session::Edit::Remove(0)).is_err());
}

#[test]
fn damage_is_named() {
    let mut damaged = recording();
    damaged["messages"][2][3] = 9.into();
    assert_eq!(open(&damaged.to_string()).unwrap_err().to_string(), "messages[2] is damaged");
    assert_eq!(open("{}").unwrap_err().to_string(), "it has no list \"nodes\"");
}
