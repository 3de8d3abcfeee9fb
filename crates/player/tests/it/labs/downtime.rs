//! Raft's `downtime-ms` counts only a leader that can commit.

use netsplit_player::Event;
use serde_json::{Value, json};

use crate::page::Page;

/// The metric 2 s after some faults at 1 s, when n3 leads.
fn downtime_ms(faults: &[Value]) -> u64 {
    let mut page = Page::raft();
    for fault in faults {
        page.send(Event::ExecuteJson(fault.clone()));
    }
    let figures = page.send(Event::Seek(3_000_000)).session().figures();
    figures.iter().find(|figure| figure.name == "Downtime").unwrap().value
}

#[test]
fn a_leader_without_a_majority_does_not_end_the_downtime() {
    let crash = |node| json!({"do": "crash", "node": node});
    let without_followers = downtime_ms(&["n1", "n2", "n4"].map(crash));
    assert!((1_900..=2_000).contains(&without_followers), "{without_followers}");

    let minority = json!({"do": "partition", "groups": [["n3", "n1"], ["n2", "n4"], ["n5"]]});
    assert!(downtime_ms(&[minority]) >= 1_900);
    assert_eq!(downtime_ms(&["n1", "n2"].map(crash)), downtime_ms(&[]), "three of five are a majority");
}

#[test]
fn a_paused_leader_is_down_until_the_next_election() {
    let paused = downtime_ms(&[json!({"do": "pause", "node": "n3"})]);
    assert_eq!(paused, downtime_ms(&[json!({"do": "crash", "node": "n3"})]));
    assert_ne!(paused, downtime_ms(&[]));
}
