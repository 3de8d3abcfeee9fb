//! What the papers say of whole chains.

use session::{Run, Session};

use super::*;
use crate::mutant;

/// A run of the lab with these settings, at this moment.
fn play(variant: &str, settings: &str, commands: &Value, until_ms: u64) -> Session {
    let mut run = Run { variant: INFO.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    run.set_commands(commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_ms * 1_000);
    session
}

fn metric(session: &Session, key: &str) -> u64 {
    session.metrics()[key].as_u64().unwrap()
}

#[test]
fn a_write_takes_a_message_for_each_server_and_one_back_and_a_read_takes_two() {
    for servers in 2..=6 {
        let settings = format!("nodes={servers} latency-ms=10 disk-sync-ms=0 request-every-ms=0");
        let ask = |op: Value| json!([{"at_us": 500_000, "do": "request", "node": "c1", "op": op}]);
        let answered = |op: Value, ms: u64| {
            let session = play("correct", &settings, &ask(op), 500 + ms);
            metric(&session, "writes") + metric(&session, "reads-at-tail") == 1
        };
        let write_ms = 10 * (servers + 1);
        assert!(answered(json!({"write": 1}), write_ms) && !answered(json!({"write": 1}), write_ms - 1));
        assert!(answered(json!("read"), 20) && !answered(json!("read"), 19));
    }
}

#[test]
fn reads_go_on_when_the_head_or_a_middle_server_crashes_and_wait_when_the_tail_does() {
    // How many reads are answered while nobody knows yet, with about 19 a second.
    let reads = |node: &str| {
        let crash = json!([{"at_us": 1_000_000, "do": "crash", "node": node}]);
        let settings = "write-percent=0";
        let until = |ms| metric(&play("correct", settings, &crash, ms), "reads-at-tail");
        until(1_300) - until(1_020)
    };
    assert!(reads("n1") >= 3 && reads("n2") >= 3);
    assert_eq!(reads("n4"), 0);
}

#[test]
fn writes_go_on_after_each_failure_and_who_comes_back_is_the_tail() {
    for node in ["n1", "n2", "n3", "n4"] {
        let commands = json!([
            {"at_us": 1_000_000, "do": "crash", "node": node},
            {"at_us": 2_000_000, "do": "restart", "node": node}
        ]);
        let [before, after] = [1_900, 3_000].map(|ms| play("correct", "", &commands, ms));
        assert!(metric(&before, "writes") > metric(&play("correct", "", &commands, 1_500), "writes"), "{node}");
        assert_eq!((metric(&before, "epochs"), metric(&after, "epochs")), (2, 3), "{node}");
        let state = after.state();
        let role = state.nodes.iter().find(|known| known.id == node).map(|known| known.role.clone());
        assert_eq!(role.as_deref(), Some("tail"));
    }
}

#[test]
fn craq_spreads_reads_over_the_chain() {
    let reads = |settings: &str| {
        let session = play("correct", settings, &json!([]), 30_000);
        ["reads-at-tail", "reads-elsewhere", "version-queries"].map(|key| metric(&session, key))
    };
    let [at_tail, elsewhere, _] = reads("craq=off");
    assert!(at_tail > 200 && elsewhere == 0, "{at_tail} and {elsewhere}");
    // One of four servers is the tail.
    let [at_tail, elsewhere, asked] = reads("craq=on");
    assert!(elsewhere > 2 * at_tail && asked > 0 && asked < elsewhere / 2, "{at_tail}, {elsewhere}, {asked}");
    assert_eq!(reads("craq=on write-percent=0")[2], 0);
}

#[test]
fn violates_availability_when_one_client_is_never_answered() {
    let crash = [sim::Stamped::at(1_000_000, Command::Crash(NodeId(1)))];
    let violated = |alter| mutant::violated(mutant::setup::<ChainLab>(&ENTRY), &crash, alter);
    assert_eq!(violated(|_| {}), [""; 0]);
    // The oracle sees no answer to any read of c1, while c2 is served.
    let starve = |record: &mut Record<Node>| {
        if record.event.node() == Some(NodeId(4)) {
            record.outcomes.retain(|outcome| !matches!(outcome, sim::Outcome::Noted(Note::Got { .. })));
        }
    };
    assert_eq!(violated(starve), ["availability"]);
}
