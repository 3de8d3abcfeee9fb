//! The scene at its key moments.

use session::{Run, Session};
use testkit::scene::{bug_run, callout_id, callout_title, check, headline_values, key_moment, save, scene};

use super::super::ENTRY;
use super::*;

fn opening() -> Session {
    let mut session = Run::of_opening(&ENTRY).unwrap().open().unwrap();
    session.seek(session.opening_us());
    session
}

fn play_ms(session: &mut Session, ms: u64) {
    session.seek(session.time_us() + 1_000 * ms);
}

fn change(session: &mut Session, op: Value) {
    let mut command = json!({"do": "request", "node": "a1"});
    command["op"] = op;
    session.apply(&command).unwrap();
}

fn callout_text(session: &Session) -> String {
    scene(session).callout.unwrap().text
}

#[test]
fn opens_with_an_overloaded_server() {
    let mut session = opening();
    assert_eq!(callout_title(&session), "n2 owns 55% of the ring.");
    assert_eq!(headline_values(&session), ["55%", "–"]);
    assert!(scene(&session).headlines[0].warning);
    save(&session, "opening");
    check(&mut session, 600_000);
}

#[test]
fn a_leaving_servers_keys_go_to_one_neighbor_or_with_virtual_nodes_to_several() {
    let mut session = opening();
    change(&mut session, json!({"remove-server": "n2"}));
    play_ms(&mut session, 1);
    assert_eq!(callout_title(&session), "n2 is leaving.");
    assert!(scene(&session).key_moment);

    play_ms(&mut session, 400);
    assert_eq!(callout_title(&session), "Only n2’s keys changed owner.");
    assert_eq!(callout_text(&session), "13 of 24 keys moved, all to n3.");
    assert_eq!(headline_values(&session), ["59%", "54%"]);

    change(&mut session, json!({"virtual-nodes": 32}));
    play_ms(&mut session, 400);
    assert!(!scene(&session).headlines[0].warning, "{:?}", headline_values(&session));

    change(&mut session, json!({"remove-server": "n4"}));
    play_ms(&mut session, 400);
    assert!(callout_text(&session).contains("spread over"), "{}", callout_text(&session));
}

#[test]
fn the_key_moment_ends_on_the_keys_that_moved() {
    let mut session = key_moment(&ENTRY);
    assert_eq!(callout_title(&session), "Only n5 took over keys.");
    save(&session, "key");
    check(&mut session, 1_100_000);
    assert_eq!(callout_title(&session), "Only n5 took over keys.");
}

#[test]
fn crashes_move_no_keys_and_can_block_clients() {
    let mut session = opening();
    session.apply(&json!({"do": "crash", "node": "n4"})).unwrap();
    assert_eq!(callout_title(&session), "n4 is down but still on the ring.");

    for node in ["n1", "n2", "n3"] {
        session.apply(&json!({"do": "crash", "node": node})).unwrap();
    }
    play_ms(&mut session, 1_000);
    assert_eq!(session.facts().findings[0].explanation.title, "All keys are out of reach.");
    assert_eq!(headline_values(&session), ["55%", "–"]);
}

#[test]
fn a_stalled_or_refused_change_is_explained() {
    let mut session = opening();
    change(&mut session, json!({"virtual-nodes": 1}));
    assert_eq!(session.facts().findings[0].explanation.text, "Nothing would change.");

    change(&mut session, json!({"remove-server": "n2"}));
    session.apply(&json!({"do": "pause", "node": "a1"})).unwrap();
    play_ms(&mut session, 700);
    assert_eq!(callout_title(&session), "The handoff is blocked.");
    assert_eq!(headline_values(&session), ["55%", "–"], "no key has moved");
}

#[test]
fn each_bug_gets_a_callout_that_names_its_effect() {
    for (variant, id) in [
        ("unsorted-ring", "no-owner"),
        ("modulo-called-consistent", "needless-moves"),
        ("drops-before-confirmed", "write-missing"),
        ("new-ring-at-once", "write-missing"),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        session.seek(end_us + 200_000);
        assert_eq!(callout_id(&session), id, "{variant}");
        check(&mut session, end_us + 300_000);
    }
}

#[test]
fn the_scene_fits_with_one_server_and_with_nine() {
    for nodes in [1, 9] {
        let run = json!({"lab": "hash-ring", "set": {"nodes": nodes, "clients": 3}});
        let mut session = testkit::read_run(&ENTRY, &run).unwrap().open().unwrap();
        check(&mut session, 300_000);
        save(&session, &format!("servers-{nodes}"));
    }
}

#[test]
fn the_headline_shows_the_largest_share_whatever_the_weights() {
    let mut session = opening();
    for op in [json!({"weight": ["n3", 2]}), json!({"virtual-nodes": 100}), json!({"weight": ["n1", 3]})] {
        change(&mut session, op);
        play_ms(&mut session, 1_000);
        let shares_ppm = session.state().nodes.into_iter().filter_map(|node| node.detail["ring"]["share_ppm"].as_u64());
        assert_eq!(headline_values(&session)[0], format!("{}%", percent(shares_ppm.max().unwrap(), 1_000_000)));
    }
}
