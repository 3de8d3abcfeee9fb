//! Tests of one node in the paper's ring, event by event.

use sim::testing::{Bench, Effects, Unsynced};

use super::identifiers::between;
use super::{Config, Id, IdSpace, Lookup, Msg, Node, Purpose, Serial, Timer};

fn node(id: Id) -> Bench<Node> {
    let space = IdSpace::new(6, 10);
    let config =
        Config { nodes: 10, bits: 6, successors: 3, stabilize_us: 400, timeout_us: 150, space, ..Config::default() };
    Bench::boot(config.space.machine(id).unwrap(), 11, config).0
}

fn receive(node: &mut Bench<Node>, from: Id, msg: Msg) -> Effects<Node> {
    node.message(node.config.space.machine(from).unwrap(), msg)
}

fn query_in(effects: &Effects<Node>) -> Serial {
    let (Msg::GetNeighbors { query } | Msg::Ping { query }) = effects.sent()[0].msg else { panic!("no query") };
    query
}

#[test]
fn intervals_are_open_and_wrap_around() {
    assert!(between(56, 0, 1) && between(8, 9, 14) && between(8, 1, 8));
    assert!(!between(8, 8, 14) && !between(8, 14, 14) && !between(8, 8, 8) && !between(56, 8, 1));
}

#[test]
fn a_closer_successor_is_adopted_only_once_it_answers() {
    for is_alive in [true, false] {
        let mut n21 = node(21);
        let query = query_in(&n21.fire(Timer::Maintenance));
        let query = query_in(&receive(
            &mut n21,
            32,
            Msg::Neighbors { query, predecessor: Some(26), successors: vec![38, 42, 48] },
        ));
        let last = if is_alive {
            receive(&mut n21, 26, Msg::Neighbors { query, predecessor: Some(21), successors: vec![32, 38, 42] })
        } else {
            n21.fire(Timer::QueryTimeout(query))
        };
        assert_eq!(n21.node().successors, if is_alive { [26, 32, 38] } else { [32, 38, 42] });
        assert_eq!(last.sent()[0].msg, Msg::Notify);
    }
}

#[test]
fn a_farther_predecessor_replaces_only_a_silent_one() {
    let mut n32 = node(32);
    let query = query_in(&receive(&mut n32, 14, Msg::Notify));
    receive(&mut n32, 21, Msg::Alive { query });
    assert_eq!(n32.node().predecessor, Some(21));
    let query = query_in(&receive(&mut n32, 14, Msg::Notify));
    n32.fire(Timer::QueryTimeout(query));
    assert_eq!(n32.node().predecessor, Some(14));
}

#[test]
fn a_restarted_node_is_silent_until_its_predecessor_has_dropped_it() {
    let mut n32 = node(32);
    n32.reboot(Unsynced::Lost);
    let found = |successors| Msg::Found {
        lookup: Lookup { key: 32, given_key: None, purpose: Purpose::Join, path: vec![32, 21] },
        successors,
    };
    receive(&mut n32, 21, found(vec![32, 38, 42]));
    assert!(receive(&mut n32, 21, Msg::GetNeighbors { query: 1 }).sent().is_empty());
    receive(&mut n32, 21, found(vec![38, 42, 48]));
    assert_eq!((n32.node().predecessor, &n32.node().successors[..]), (Some(21), &[38, 42, 48][..]));
}
