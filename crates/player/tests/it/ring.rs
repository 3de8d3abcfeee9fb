//! Changing the hash ring.

use lab::input::params::Setting;
use netsplit_player::Event;
use serde_json::{Value, json};
use view::lens::Ring;
use view::lens::ring::Query;

use crate::page::Page;

/// A ring of five servers.
fn open() -> Page {
    Page::open(&json!({"lab": "hash-ring"}))
}

fn request(op: &Value) -> Event {
    Event::ExecuteJson(json!({"do": "request", "node": "a1", "op": op}))
}

fn advance(page: &mut Page, by_us: u64) -> &mut Page {
    page.send(Event::Seek(page.time_us() + by_us)).wait(400)
}

fn ring(page: &Page) -> Ring {
    page.session().ask(&Query { known: None, key: None }).unwrap()
}

#[test]
fn five_presses_add_five_servers_at_any_pace() {
    for gap_us in [0, 10_000, 50_000] {
        let mut page = open();
        for _ in 0..5 {
            advance(page.send(Event::AddServer), gap_us);
        }
        assert_eq!(ring(advance(&mut page, 2_000_000)).now.membership.servers.len(), 10, "{gap_us} µs apart");
    }
}

#[test]
fn a_removed_server_rejoins_before_a_new_machine_starts() {
    let mut page = open();
    advance(page.send(request(&json!({"remove-server": "n2"}))), 500_000);
    let ring = ring(advance(page.send(Event::AddServer).send(Event::AddServer), 1_000_000));
    assert_eq!((ring.now.membership.servers.len(), ring.servers.len()), (6, 6));
}

#[test]
fn changing_the_replicas_keeps_the_ring() {
    for wait_us in [0, 1_000_000] {
        let mut page = open();
        advance(&mut page, 300_000).send(Event::AddServer).send(request(&json!({"virtual-nodes": 3})));
        let before = ring(advance(&mut page, wait_us));
        let param = page.session().run().entry.info.params.iter().find(|param| param.key == "replicas").unwrap();
        let after = ring(page.send(Event::ChangeSetting { param, setting: Setting::number(2) }).wait(400));
        assert_eq!(
            (after.count, after.servers.len(), &after.now.membership.servers),
            (2, 6, &before.now.membership.servers)
        );
        assert_eq!(after.planned().membership.vnodes, 3);
    }
}

#[test]
fn changes_are_described_in_plain_words() {
    let mut page = open();
    advance(page.send(Event::AddServer).send(request(&json!({"token": ["n3", 0, 1_u32 << 30]}))), 500_000);
    let story = page.story().join("\n");
    assert!(story.contains("Adding n6 was requested") && story.contains("n3 moves to 25"), "{story}");
}
