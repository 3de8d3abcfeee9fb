//! Rings with the author's servers and keys.

use session::Run;
use view::lens::ring::Query;

use super::{captions, compile, digest, errors, last_picture};

const CACHES: &str = "hash-ring: cache-a, cache-b, cache-c, cache-d\nkeys user:1, user:2, cart:9, order:77\n";

/// Each key's owner, in the order of the ring.
fn owners(text: &str) -> Vec<usize> {
    let ring = last_picture(text).ask(&Query::default()).unwrap();
    ring.keys.iter().map(|key| ring.owner(key).unwrap()).collect()
}

#[test]
fn a_dead_server_leaves_the_ring_until_it_restarts() {
    let start = format!("{CACHES}add 30 keys\n");
    let (before, after) = (owners(&start), owners(&format!("{start}crash cache-c\nexpect cache-c has no keys")));
    assert!(before.contains(&2));
    assert!(before.iter().zip(&after).all(|(old, new)| (old == new) == (*old != 2)));
    assert_eq!(after, owners(&format!("{start}remove cache-c")));
    for story in
        ["crash cache-c, cache-a\nrestart cache-c, cache-a", "isolate cache-c\nheal", "remove cache-c\nadd cache-c"]
    {
        assert_eq!(before, owners(&format!("{start}{story}\nexpect safe")), "{story}");
    }
    assert_eq!(owners(CACHES), owners(&format!("{CACHES}set cache = off\ncrash owner of user:1")));
    compile(&format!(
        "{CACHES}crash owner of user:1\nlook up user:1\nwrite user:1=2\nexpect violated acknowledged-writes-survive"
    ));
}

#[test]
fn keys_are_counted_or_named() {
    for (story, keys) in
        [("keys 12", 12), ("add 12 keys", 12), ("keys 3\nadd 2 more keys", 5), ("keys: a, b\nwrite 42=7", 3)]
    {
        let ring = last_picture(&format!("ring: A, B\n{story}")).ask(&Query::default()).unwrap();
        assert_eq!((ring.servers.len(), ring.keys.len()), (2, keys), "{story}");
    }
}

#[test]
fn moved_keys_are_counted_until_more_keys_are_added() {
    for (story, is_counted) in [("add D", true), ("add 2 servers\nwait 1s", true), ("add D\nkeys x, y", false)] {
        let svg = super::stills::draw(&format!("hash-ring: A, B, C\nkeys a, b, c, d\n{story}"), None);
        assert_eq!(super::stills::texts(&svg).contains(&"keys moved"), is_counted, "{story}");
    }
}

#[test]
fn a_lookup_shows_its_key() {
    let text = "ring: A\nkeys x, y\nlook up x\nexpect A has 2 keys";
    assert_eq!(captions(text), ["x belongs to A."]);
    assert_eq!(last_picture(text).ask(&Query::default()).unwrap().looked_up().name, "x");
}

#[test]
fn wrong_lines_are_reported() {
    for (line, error) in [
        ("expect B owns x", "A owns x"),
        ("expect A has 3 keys", "A has 1 key"),
        ("remove A", "fewer servers"),
        ("A writes x=1", "only clients"),
        ("add A", "already"),
        ("add 12 things", "servers or keys"),
        ("add 5000 keys", "1 to 200"),
        ("write x=1 to B", "the ring chooses"),
    ] {
        let errors = errors(&format!("ring: A, B\nkeys x\nremove B\n{line}"));
        assert!(errors[0].contains(error), "{errors:?}");
    }
}

#[test]
fn a_shared_run_replays_with_or_without_its_display_names() {
    let text = format!("{CACHES}crash cache-c\nadd cache-e\nset vnodes = 8");
    let run = tours::Plan::of(&compile(&text)).unwrap().whole_run().unwrap();
    let mut anonymous = run.to_json();
    anonymous.as_object_mut().unwrap().remove("names").unwrap();
    for json in [run.to_json(), anonymous] {
        let mut session = Run::from_json(catalog::catalog(), &json).unwrap().open().unwrap();
        assert!(session.check_end().is_ok());
        assert_eq!(session.digest(), digest(&text));
    }
}

#[test]
fn a_chord_peer_joins_by_itself_and_looks_up_a_key() {
    let story =
        "chord: 10\nadd Oslo\nwait for join\ncrash Node 56\nwait for repair\nOslo looks up key 54\nwait for answer";
    let route = last_picture(story).stage().overlay().unwrap().route.clone().unwrap();
    assert_eq!((route.path[0], route.owner), (26, Some(1)));
}
