//! Tests of what the stage shows at the key moments, and of its layout.

use testkit::Scenario;
use testkit::scene::{bug_run, callout_title, check, key_moment, message_labels, save, title, values};

use super::*;
use crate::lease_election::{ENTRY, Op};

type Election = Scenario<ElectionLab>;

fn opening() -> Election {
    Scenario::opening(&ENTRY)
}

/// Server A sleeps through its lease. Server B leads from about 3.1 s, and its first write arrives at about 3.5 s.
fn pause_until(wake_ms: u64) -> Election {
    opening().set("latency-ms=200").at_ms(1_100, cmd::pause("n1")).at_ms(wake_ms, cmd::resume("n1"))
}

/// Returns the scene at a time, and saves its picture under `name`.
fn scene_at(scenario: &Election, time_ms: u64, name: &str) -> Scene {
    let session = scenario.session_at_ms(time_ms);
    save(&session, name);
    testkit::scene::scene(&session)
}

fn lease(scene: &Scene, server: usize) -> Option<&str> {
    scene.cards[server].token.as_ref().map(|token| token.label.as_str())
}

#[test]
fn a_pause_leads_to_two_leaders_and_a_rejected_write() {
    let run = pause_until(4_000);
    let calm = scene_at(&run, 1_000, "opening");
    let shown: Vec<_> = calm.cards.iter().map(values).collect();
    assert_eq!(
        shown,
        [["I lead", "1"], ["A is ahead", "2"], ["B is ahead", "3"], ["Server A", "B, C"], ["1", "Server A"]]
    );
    assert_eq!((title(&calm), lease(&calm, 0), lease(&calm, 1)), ("", Some("lease: 1.9 s left"), None));

    let paused = scene_at(&run, 2_000, "paused");
    assert_eq!(
        (title(&paused), lease(&paused, 0)),
        ("Server A is paused and cannot renew.", Some("lease: 900 ms left"))
    );
    assert_eq!(callout_title(&run.session_at_ms(2_950)), "Server A’s lease has expired.");

    let both = scene_at(&run, 3_900, "both");
    assert_eq!((title(&both), lease(&both, 0)), ("Two servers think they lead.", Some("lease expired")));
    assert_eq!((values(&both.cards[0]), both.cards[0].rows[0].mark), (vec!["I lead", "1"], Mark::Stale));
    assert!(both.headlines[0].warning && !both.key_moment);

    let writing = scene_at(&run, 4_100, "writing");
    assert_eq!((title(&writing), writing.key_moment), ("Server A has sent a stale write.", true));

    let rejected = scene_at(&run, 4_300, "rejected");
    assert_eq!((title(&rejected), rejected.key_moment), ("Server A’s stale write is rejected.", true));
    assert_eq!((values(&rejected.cards[4]), rejected.headlines[1].value.as_str()), (vec!["2", "Server B"], "1"));

    let rejoined = testkit::scene::scene(&run.session_at_ms(4_600));
    assert_eq!((values(&rejoined.cards[0]), lease(&rejoined, 0)), (vec!["C is ahead", "4"], None));
    assert!(!rejoined.key_moment);
}

#[test]
fn without_fencing_the_stale_write_lands() {
    let scene = scene_at(&pause_until(4_000).set("fencing=off"), 4_210, "overwritten");
    assert_eq!(title(&scene), "Server A overwrote newer data.");
    assert_eq!((values(&scene.cards[4]), scene.cards[4].rows[1].mark), (vec!["2", "Server A"], Mark::Wrong));
    assert_eq!((&*scene.headlines[1].label, scene.headlines[1].warning), ("Stale writes so far", true));
}

#[test]
fn a_write_before_the_fence_is_called_out() {
    assert_eq!(title(&scene_at(&pause_until(3_200), 3_450, "late")), "The old leader’s write still got in.");
}

#[test]
fn other_ways_to_lose_a_leader_have_their_callouts() {
    for (command, time_ms, expected) in [
        (cmd::cut("n1", "reg"), 2_750, "Server A stepped down in time."),
        (cmd::request("n1", Op::Resign), 1_500, "Server A gave up its lease."),
        (cmd::request("n2", Op::Resign), 1_500, ""),
        (cmd::crash("n1"), 2_000, "Server A is down but still first in line."),
        (cmd::crash("reg"), 2_000, "The registry is down."),
    ] {
        let mut session = opening().at_ms(1_100, command).session_at_ms(1_000);
        check(&mut session, time_ms * 1_000);
        assert_eq!(callout_title(&session), expected);
    }
}

#[test]
fn the_key_moment_shows_the_rejection() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert!(message_labels(&session).contains(&"rejected: 1 < 2".to_owned()));
    assert_eq!(callout_title(&session), "Server A’s stale write is rejected.");
}

#[test]
fn the_first_button_gives_a_takeover_within_ten_seconds_whenever_it_is_pressed() {
    let patience_ms = (10_000.0 * ENTRY.info.opening.speed) as u64;
    let opening_ms = opening().session_at_ms(0).opening_us() / 1_000;
    for pressed_ms in (opening_ms..3_000).step_by(110) {
        let session = opening().at_ms(pressed_ms, cmd::pause("n1")).session_at_ms(pressed_ms + patience_ms);
        assert_eq!(session.with_display_names().goal().title, "Server B takes over.", "{pressed_ms} ms");
    }
}

#[test]
fn each_bug_has_its_callout() {
    for (variant, expected) in [
        ("no-fencing", "Server A overwrote newer data."),
        ("trusts-local-clock", "Server A leads without a lease."),
        ("ignores-session-loss", "Server A leads without a lease."),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        save(&session, variant);
        assert_eq!(callout_title(&session), expected, "{variant}");
    }
}

#[test]
fn the_layout_holds_for_every_number_of_servers() {
    for nodes in 2..=4 {
        let scenario = opening().set(&format!("nodes={nodes}")).at_ms(1_100, cmd::pause("n1"));
        let mut session = scenario.at_ms(4_000, cmd::resume("n1")).session_at_ms(0);
        check(&mut session, 4_300_000);
        save(&session, &format!("nodes-{nodes}"));
    }
}

#[test]
fn an_added_node_is_another_server() {
    let scenario = opening().set("nodes=2").at_ms(800, cmd::add_node("n3")).at_ms(800, cmd::remove_node("n2"));
    let mut session = scenario.at_ms(1_200, cmd::crash("n1")).session_at_ms(900);
    check(&mut session, 5_000_000);
    assert_eq!(values(&testkit::scene::card(&session, "db")), ["3", "Server C"]);
}
