//! The captions that say that something is held up, and that it has recovered.

use netsplit_player::Event;
use serde_json::json;

use super::{make, open, request, status};
use crate::page::Page;

/// Watches until the caption contains these words.
#[track_caller]
fn expect(page: &mut Page, words: &str) {
    let is_shown = |page: &Page| page.caption().title.contains(words) || page.caption().text.contains(words);
    page.watch(30_000.0, is_shown);
    assert!(is_shown(page), "{:?}", page.caption());
}

fn press_guide_button(page: &mut Page) {
    page.watch(30_000.0, |page| !page.session().goal().actions.is_empty());
    let commands = page.session().goal().actions[0].1.clone();
    page.send(Event::ExecuteAll(commands));
    page.wait(10_000);
}

#[test]
fn a_chat_replica_falls_behind_and_catches_up() {
    let mut page = open("consistency-models");
    make(&mut page, json!({"do": "set", "key": "thread-every-ms", "value": 0}));
    make(&mut page, json!({"do": "set", "key": "store", "value": 1}));
    page.wait(15_000);
    make(&mut page, json!({"do": "cut", "from": "n1", "to": "n3"}));
    page.wait(5_000);

    request(&mut page, "c1", json!("write"));
    expect(&mut page, "Replica C is behind.");
    page.wait(5_000);
    make(&mut page, json!({"do": "heal-all"}));
    expect(&mut page, "Replica C has caught up.");
}

#[test]
fn a_snapshot_waits_for_a_heal_and_then_finishes() {
    let mut page = open("snapshot");
    make(&mut page, json!({"do": "set", "key": "transfer-every-ms", "value": 100}));
    page.wait(8_000);
    make(&mut page, json!({"do": "partition", "groups": [["n2"], ["n1", "n3"]]}));
    page.wait(8_000);

    request(&mut page, "n2", json!("snapshot"));
    expect(&mut page, "The snapshot waits for");
    page.wait(8_000);
    make(&mut page, json!({"do": "heal-all"}));
    expect(&mut page, "The snapshot has finished");
}

#[test]
fn raft_log_reports_trouble_only_for_the_client_that_has_to_retry() {
    let mut page = open("raft-log");
    for _ in 0..3 {
        press_guide_button(&mut page);
    }
    assert_eq!(status(&page), "No service for Bob");

    make(&mut page, json!({"do": "heal-all"}));
    page.wait(10_000);
    request(&mut page, "c2", json!({"put": ["x", 7]}));
    page.wait(40_000);
    assert_eq!(status(&page), "Checks hold");
}

#[test]
fn the_copy_catches_up_after_the_connector_restarts() {
    let mut page = open("change-data-capture");
    make(&mut page, json!({"do": "crash", "node": "n2"}));
    page.wait(10_000);
    make(&mut page, json!({"do": "restart", "node": "n2"}));
    expect(&mut page, "The copy caught up.");
}

#[test]
fn a_node_that_joins_a_split_ring_is_not_singled_out() {
    let mut page = open("chord");
    for _ in 0..4 {
        press_guide_button(&mut page);
        page.wait(10_000);
    }

    make(&mut page, json!({"do": "add-node", "node": "n12"}));
    expect(&mut page, "has joined, and the rings stay apart.");
    page.watch(15_000.0, |page| {
        assert!(!page.caption().title.starts_with("No service"), "{:?}", page.caption());
        false
    });
}
