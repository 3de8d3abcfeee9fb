//! The clocks lab from a user's point of view: requested events, skewed wall clocks and restarted processes.

use serde_json::{Value, json};
use session::{Run, Session};
use testkit::scene::{detail, status};

/// Opens a run in which nodes act only on request, and each message takes 10 ms.
fn quiet(variant: &str, commands: &Value) -> Session {
    let mut run = Run::of_lab(catalog::catalog(), "clocks").unwrap();
    run.variant = run.entry.info.variant(variant).unwrap();
    for (key, value) in [("act-every-ms", "0"), ("latency-ms", "10")] {
        run.settings.set(run.entry.info.params, key, value).unwrap();
    }
    run.set_commands(commands).unwrap();
    run.open().unwrap()
}

fn request(at_us: u64, node: &str, op: Value) -> Value {
    json!({"at_us": at_us, "do": "request", "node": node, "op": op})
}

#[test]
fn a_question_and_its_answer_get_the_textbook_timestamps() {
    let mut session = quiet(
        "correct",
        &json!([request(1_000_000, "n3", json!("local")), request(1_000_000, "n1", json!({"send": "n2"}))]),
    );
    session.seek(2_000_000);

    // n1 sends and then receives, and n2 receives and then sends. n3 has a local event that no other node learns of.
    let (n1, n2, n3) = (detail(&session, "n1"), detail(&session, "n2"), detail(&session, "n3"));
    assert_eq!((&n1["vector"], &n1["lamport"]), (&json!({"n1": 2, "n2": 2}), &json!(4)));
    assert_eq!((&n2["vector"], &n2["lamport"]), (&json!({"n1": 1, "n2": 2}), &json!(3)));
    assert_eq!((&n3["vector"], &n3["lamport"]), (&json!({"n3": 1}), &json!(1)));

    // n1 is 60 ms ahead, n2 is 60 ms behind, and the latency is 10 ms. So n2's hybrid clock keeps n1's wall time.
    assert_eq!((&n2["wall_us"], &n2["hybrid"]), (&json!(950_000), &json!({"wall_us": 1_060_000, "count": 2})));
    assert_eq!((&n1["wall_us"], &n1["hybrid"]), (&json!(1_080_000), &json!({"wall_us": 1_080_000, "count": 0})));
}

#[test]
fn skewed_wall_clocks_put_the_answer_before_its_question() {
    let mut session = quiet("correct", &json!([request(1_000_000, "n1", json!({"send": "n2"}))]));
    session.seek(2_000_000);
    assert_eq!(status(&session, "wall-clock-reversed"), "met");
    let told = session.sentence(session.step_count()).unwrap().text;
    assert!(told.contains("By vectors {n1:1} and {n1:1, n2:2}, n1’s event 1 comes before n2’s event 2"), "{told}");
    assert!(told.ends_with("the wall clocks show the answer 110.0 ms before its question"), "{told}");

    // Ordering events by wall clock violates causality, unless the skew is corrected first.
    let mut session = quiet("wall-clock-order", &json!([request(1_000_000, "n1", json!({"send": "n2"}))]));
    session.seek(2_000_000);
    assert_eq!(status(&session, "no-reversal"), "violated");

    let right = json!([
        {"at_us": 1, "do": "clock", "node": "n1", "offset_us": -60_000},
        {"at_us": 1, "do": "clock", "node": "n2", "offset_us": 60_000},
        request(1_000_000, "n1", json!({"send": "n2"})),
    ]);
    let mut session = quiet("wall-clock-order", &right);
    session.seek(2_000_000);
    assert_eq!(status(&session, "no-reversal"), "holds");
}

#[test]
fn a_restarted_node_is_a_new_process_with_its_own_vector_entry() {
    let mut session = quiet(
        "correct",
        &json!([
            request(100_000, "n1", json!({"send": "n2"})),
            {"at_us": 200_000, "do": "crash", "node": "n1"},
            {"at_us": 300_000, "do": "restart", "node": "n1"},
            request(400_000, "n1", json!("local")),
            request(500_000, "n2", json!({"send": "n1"})),
        ]),
    );

    session.seek(450_000);
    assert_eq!(
        (&detail(&session, "n1")["process"], &detail(&session, "n1")["vector"]),
        (&json!("n1′"), &json!({"n1′": 1}))
    );

    session.seek(1_000_000);
    assert_eq!(detail(&session, "n2")["vector"], json!({"n1": 1, "n2": 4, "n1′": 3}));
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
}

#[test]
fn skew_beyond_the_assumed_maximum_suspends_the_hybrid_clock_check() {
    let far = json!([
        {"at_us": 1, "do": "clock", "node": "n1", "offset_us": 5_000_000},
        request(100_000, "n1", json!({"send": "n2"})),
    ]);
    let mut session = quiet("correct", &far);
    session.seek(1_000_000);

    let verdict = session.verdicts().into_iter().find(|verdict| verdict.property == "hybrid-bounds").unwrap();
    assert_eq!(verdict.status, "pending");
    assert_eq!(verdict.suspended, Some("wall clocks differed by more than the assumed maximum"));
    assert_eq!(status(&session, "vector-characterizes"), "holds");
}

#[test]
fn checks_still_reach_a_verdict_when_messages_are_held_for_most_of_a_long_run() {
    let mut run = Run::of_lab(catalog::catalog(), "clocks").unwrap();
    run.set_commands(&json!([
        {"at_us": 100_000, "do": "hold", "from": "n1", "to": "n2"},
        {"at_us": 55_000_000, "do": "release", "from": "n1", "to": "n2"},
    ]))
    .unwrap();
    let mut session = run.open().unwrap();
    session.seek(60_000_000);

    for verdict in session.verdicts() {
        assert_ne!(verdict.status, "violated", "{verdict:?}");
        assert!(!verdict.basis.contains("not known"), "{}", verdict.basis);
    }
    assert!(session.metrics()["events"].as_u64().unwrap() > 2_000);
}

#[test]
fn malformed_operations_are_rejected_and_valid_ones_round_trip() {
    for (op, expected) in [
        (json!("send"), "send: takes the name of a node, as in {\"send\": \"n2\"}, not null"),
        (json!("jump"), "unknown operation \"jump\"; expected one of \"local\", {\"send\": \"n2\"}"),
        (json!({"send": 2}), "takes the name of a node"),
        (json!({"local": 1}), "local: takes no arguments; write it as a string"),
        (json!({"send": "x1"}), "unknown node \"x1\""),
        (json!({"send": "n1", "local": 1}), "found 2 fields"),
        (json!({}), "found 0 fields"),
        (json!(7), "expected a string or an object, found a number"),
    ] {
        let mut run = Run::of_lab(catalog::catalog(), "clocks").unwrap();
        let error = run.set_commands(&json!([request(1, "n1", op.clone())])).expect_err("it is wrong").to_string();
        assert!(error.contains(expected), "{op}: {error}");
    }

    let commands = json!([
        request(1, "n1", json!("local")),
        request(2, "n1", json!({"send": "n2"})),
        request(3, "n1", json!({"send": "n1"}))
    ]);
    let mut session = quiet("correct", &commands);
    session.seek(100_000);
    assert_eq!(session.run().to_json()["commands"], commands);
    assert_eq!(detail(&session, "n1")["events"], 3, "two, and a receipt; nobody sends to himself");
}
