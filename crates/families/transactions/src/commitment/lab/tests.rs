//! The protocols against each other: the same crash at the same moment.

use lab::Entry;
use serde_json::json;
use session::{Run, Session};
use view::pane::{Block, PaneAsk};

/// One transfer, during which n1 crashes. It is back after 5 s.
fn crashing(entry: &'static Entry, crash_ms: u64) -> Session {
    let mut run = Run::of_entry(entry);
    for (key, value) in [("latency-ms", "10"), ("transfer-every-ms", "0")] {
        run.settings.set(entry.info.params, key, value).unwrap();
    }
    let commands = json!([
        {"at_us": 0, "do": "request", "node": "n1", "op": {"transfer": ["n2", ["n3", "n4"], 10]}},
        {"at_us": 1_000 * crash_ms, "do": "crash", "node": "n1"},
        {"at_us": 5_000_000, "do": "restart", "node": "n1"},
    ]);
    run.set_commands(&commands).unwrap();
    run.open().unwrap()
}

/// How long anybody has been blocked, in ms, at these times, in ms: everybody has voted yes when n1 crashes.
fn blocked_ms(entry: &'static Entry, at_ms: &[u64]) -> Vec<u64> {
    let mut session = crashing(entry, 20);
    let mut at = |ms: &u64| {
        session.seek(1_000 * ms);
        session.metrics()["blocked-ms-max"].as_u64().unwrap()
    };
    at_ms.iter().map(&mut at).collect()
}

#[test]
fn two_phases_block_until_the_coordinator_is_back_and_three_for_a_timeout() {
    let times = [1_000, 4_000, 6_000, 9_000];
    let two = blocked_ms(&crate::two_phase_commit::ENTRY, &times);
    // They ask every 150 ms, so the last step may be that long ago.
    assert!((830..=980).contains(&two[0]) && (3_830..=3_980).contains(&two[1]), "{two:?}");
    assert_eq!(two[2..], [4_980, 4_980]);
    // From the crash at 20 ms to the timeout of n2, which voted at 11 ms, and there and back to ask the others.
    assert_eq!(blocked_ms(&crate::three_phase_commit::ENTRY, &times), [161; 4]);
}

#[test]
fn three_phases_block_only_briefly_whenever_the_coordinator_crashes() {
    let worst = |entry| {
        let blocked = |crash_ms| {
            let mut session = crashing(entry, crash_ms);
            session.seek(6_000_000);
            assert!(session.verdicts().iter().any(|it| (it.property, it.status) == ("atomic-commitment", "holds")));
            session.metrics()["blocked-ms-max"].as_u64().unwrap()
        };
        (1..70).map(blocked).max().unwrap()
    };
    // From the votes at 11 ms to the restart; against a message still in flight, a timeout and a round trip.
    assert_eq!([&crate::two_phase_commit::ENTRY, &crate::three_phase_commit::ENTRY].map(worst), [4_989, 179]);
}

#[test]
fn the_disks_show_what_is_synced_even_on_a_node_that_is_down() {
    let n1_and_n2 = |entry, crash_ms, at_us| {
        let mut session = crashing(entry, crash_ms);
        session.seek(at_us);
        let pane = session.pane("disks", &PaneAsk::default()).unwrap();
        let Block::Table(table) = &pane.blocks[0] else { panic!("no table") };
        table.rows[..2].iter().flat_map(|row| &row.cells).map(|cell| cell[0].text.clone()).collect::<Vec<_>>()
    };
    let (two, three) = (&crate::two_phase_commit::ENTRY, &crate::three_phase_commit::ENTRY);
    assert_eq!(n1_and_n2(two, 20, 11_500), ["T1 begun", "none", "none", "none"]);
    assert_eq!(n1_and_n2(two, 20, 100_000), ["T1 begun", "none", "T1 prepared", "none"]);
    assert_eq!(n1_and_n2(two, 40, 100_000), ["none", "T1 commit", "none", "T1 commit"]);
    assert_eq!(n1_and_n2(three, 40, 100_000), ["T1 begun", "none", "T1 pre-commit", "none"]);
}

#[test]
fn a_participant_that_was_removed_is_not_blocked() {
    let mut session = crashing(&crate::two_phase_commit::ENTRY, 20);
    session.seek(100_000);
    session.apply(&json!({"do": "remove-node", "node": "n2"})).unwrap();
    let locks = json!(session.pane("locks", &PaneAsk::default())).to_string();
    assert!(locks.contains("n3 has been locked by T1 for 89 ms. Blocked") && !locks.contains("n2 has been locked"));
}
