//! The hash ring lab from a user's point of view: servers join, leave and crash while clients read and write.

use serde_json::{Value, json};
use session::{Run, Session};
use testkit::scene::{detail, status};

/// Runs the lab with `commands` until `until_us`, and asserts that no property is violated.
fn open(commands: &Value, until_us: u64) -> Session {
    let mut run = Run::of_lab(catalog::catalog(), "hash-ring").unwrap();
    run.set_commands(commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_us);
    for verdict in session.verdicts() {
        assert_ne!(verdict.status, "violated", "{verdict:?}");
    }
    session
}

/// Returns a request to the administrator node.
fn request(at_us: u64, op: Value) -> Value {
    json!({"at_us": at_us, "do": "request", "node": "a1", "op": op})
}

#[test]
fn a_removed_server_hands_off_all_of_its_keys_and_its_share() {
    let session = open(&json!([request(2_000_000, json!({"remove-server": "n2"}))]), 5_000_000);

    let gone = detail(&session, "n2");
    assert_eq!((&gone["weight"], &gone["ring"]["keys"], &gone["ring"]["moving"]), (&json!(0), &json!(0), &json!(0)));
    assert_eq!(detail(&session, "a1")["epoch"], 2);

    // The shares of the remaining servers add up to the whole ring, except for rounding.
    let share = |node: &str| detail(&session, node)["ring"]["share_ppm"].as_u64().unwrap();
    let shares: u64 = ["n1", "n3", "n4", "n5"].into_iter().map(share).sum();
    assert!((999_996..=1_000_000).contains(&shares), "{shares}");
}

#[test]
fn a_handoff_interrupted_by_crashes_completes_after_the_restarts() {
    // n2 and n3 crash just after they learn of the change. The handoff needs both of them.
    let commands = json!([
        request(2_000_000, json!({"remove-server": "n2"})),
        {"at_us": 2_018_000, "do": "crash", "node": "n2"},
        {"at_us": 2_018_000, "do": "crash", "node": "n3"},
        {"at_us": 4_000_000, "do": "restart", "node": "n2"},
        {"at_us": 4_000_000, "do": "restart", "node": "n3"},
    ]);

    let during = open(&commands, 3_900_000);
    assert_eq!((status(&during, "hand-off-completes"), &detail(&during, "a1")["moving"]), ("pending", &json!(true)));

    let after = open(&commands, 6_000_000);
    assert_eq!((status(&after, "hand-off-resumed"), status(&after, "hand-off-completes")), ("met", "met"));
    assert_eq!(detail(&after, "a1")["epoch"], 2);
}

#[test]
fn a_server_that_is_down_can_be_removed() {
    let commands = json!([
        {"at_us": 1_000_000, "do": "crash", "node": "n2"},
        request(2_000_000, json!({"remove-server": "n2"})),
    ]);
    let session = open(&commands, 6_000_000);
    assert_eq!(detail(&session, "a1")["epoch"], 2);
}

#[test]
fn a_server_can_join_only_after_its_machine_is_added() {
    let commands = json!([
        request(1_000_000, json!({"add-server": "n6"})),
        {"at_us": 4_000_000, "do": "add-node", "node": "n6"},
        request(4_100_000, json!({"add-server": "n6"})),
    ]);
    assert_eq!(detail(&open(&commands, 3_900_000), "a1")["epoch"], 0);

    let session = open(&commands, 7_000_000);
    assert_eq!(detail(&session, "a1")["epoch"], 2);
    let joined = detail(&session, "n6");
    assert!(joined["weight"] == 1 && joined["ring"]["keys"].as_u64().unwrap() > 0, "{joined}");
    assert_eq!(joined["ring"]["tokens"].as_array().unwrap().len(), 8);
}

#[test]
fn a_token_can_be_moved_only_while_its_virtual_node_exists() {
    let commands = json!([
        request(1_000_000, json!({"token": ["n1", 3, 77]})),
        request(1_000_000, json!({"weight": ["n1", 2]})),
        request(1_000_000, json!({"virtual-nodes": 5})),
        request(1_000_000, json!({"token": ["n1", 10, 78]})),
    ]);
    let session = open(&commands, 6_000_000);

    assert_eq!(detail(&session, "a1")["epoch"], 6, "there is no virtual node 10 any more");
    let tokens = detail(&session, "n1")["ring"]["tokens"].as_array().unwrap().clone();
    assert!(tokens.len() == 10 && tokens.contains(&json!(77)) && !tokens.contains(&json!(78)));
}

#[test]
fn malformed_operations_are_rejected_with_a_reason() {
    for (op, expected) in [
        (json!("put"), "takes a key of 1 to 32 bytes"),
        (json!(7), "expected a string or an object, found a number"),
        (json!({"put": ["x", 1], "get": "x"}), "found 2 fields"),
        (json!({"fetch": "x"}), "unknown operation \"fetch\""),
        (json!({"put": ["x"]}), "takes a key of 1 to 32 bytes"),
        (
            json!({"put": ["x", 1.5]}),
            "takes a key of 1 to 32 bytes and a whole number, as in {\"put\": [\"k1\", 1]}, not",
        ),
        (json!({"get": ""}), "takes a key of 1 to"),
        (json!({"get": 5}), "takes a key of 1 to"),
        (json!({"add-server": "n999"}), "unknown node \"n999\""),
        (json!({"weight": ["n1", 0]}), "takes the name of a node and a whole number from 1 to 16"),
        (json!({"weight": "n1"}), "as in {\"weight\": [\"n2\", 3]}, not"),
        (json!({"token": ["n1", 0, 4_294_967_296u64]}), "and a whole number from 0 to 4294967295"),
        (json!({"token": ["n1", -1, 5]}), "and a whole number from 0 to 3199"),
        (json!({"virtual-nodes": 201}), "takes a whole number from 1 to 200"),
    ] {
        let mut run = Run::of_lab(catalog::catalog(), "hash-ring").unwrap();
        let error =
            run.set_commands(&json!([request(1, op.clone())])).expect_err(&format!("{op} is wrong")).to_string();
        assert!(error.contains(expected), "{op}: {error}");
    }
}

#[test]
fn the_handoff_check_stays_pending_while_a_slow_disk_catches_up() {
    let run = json!({
        "lab": "hash-ring", "seed": 503_012,
        "set": {"read-quorum": 1, "keys": 47, "retry-ms": 32, "latency-ms": "12..12", "disk-sync-ms": "10..15"},
        "commands": [
            {"at_us": 1_667_450, "do": "disk", "node": "n1", "mode": "slow"},
            request(3_171_493, json!({"remove-server": "n2"})),
            {"at_us": 3_187_130, "do": "disk", "node": "n1", "mode": "normal"},
        ],
    });

    let mut session = Run::from_text(catalog::catalog(), &run.to_string()).unwrap().open().unwrap();
    for (until_us, expected) in [(10_000_000, "pending"), (20_000_000, "met")] {
        session.seek(until_us);
        assert_eq!(status(&session, "hand-off-completes"), expected);
    }
}
