//! The scene at its key moments.

use lab::cmd;
use lab::prelude::CallOutcome;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, message_labels, save, scene,
    step_to_callout, values,
};

use crate::chain::lab::ChainLab;
use crate::chain::{ENTRY, Op};

fn opening() -> Scenario<ChainLab> {
    Scenario::opening(&ENTRY)
}

/// Ten seconds of playback, in simulated µs.
fn ten_seconds_us() -> u64 {
    (ENTRY.info.opening.speed * 1e7) as u64
}

#[test]
fn a_version_is_dirty_until_the_ack_comes_back() {
    let quiet = Scenario::<ChainLab>::new(&ENTRY).set("request-every-ms=0 latency-ms=10 disk-sync-ms=0");
    let mut session = quiet.at_ms(100, cmd::request("c1", Op::Write(7))).session_at_ms(125);
    assert_eq!(values(&card(&session, "n1")), ["v1 dirty"]);
    assert_eq!(values(&card(&session, "n4")), [""]);
    assert_eq!(message_labels(&session), ["v1 x=7"]);
    assert_eq!(headline_values(&session), ["25 ms", "–"]);
    session.seek(155_000);
    assert_eq!(values(&card(&session, "n2")), ["v1 dirty"]);
    assert_eq!(values(&card(&session, "n3")), ["v1 clean"]);
    assert_eq!(headline_values(&session), ["50 ms", "–"]);
}

#[test]
fn the_lab_opens_with_dirty_versions_on_their_way() {
    let mut session = opening().session_at_opening();
    save(&session, "opening");
    assert!(values(&card(&session, "n1"))[0].ends_with("dirty"));
    let limit_us = session.time_us() + ten_seconds_us();
    step_to_callout(&mut session, "read-during-write", limit_us);
    save(&session, "read");
    check(&mut session, 2_000_000);
}

#[test]
fn the_key_moment_ends_with_a_new_tail() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_title(&session), "Server C is the new tail.");
    assert_eq!(values(&card(&session, "cfg")), ["A→B→C", "2"]);
    assert_eq!(card(&session, "n4").rows[0].label, "Out");
    assert_eq!(values(&card(&session, "n2"))[0], "v5 clean");
}

#[test]
fn a_crashed_tail_is_replaced_within_ten_seconds_of_playback() {
    for crash_ms in (600..800).step_by(23) {
        let mut session = opening().at_ms(crash_ms, cmd::crash("n4")).session_at_ms(crash_ms + 250);
        assert_eq!(callout_title(&session), "Server D is down.");
        step_to_callout(&mut session, "new-tail", crash_ms * 1_000 + ten_seconds_us());
        assert_eq!(callout_title(&session), "Server C is the new tail.");
    }
}

#[test]
fn a_restarted_server_rejoins_as_the_tail() {
    let scenario = opening().at_ms(600, cmd::crash("n2")).at_ms(1_400, cmd::restart("n2"));
    let mut session = scenario.session_at_ms(950);
    save(&session, "crashed");
    assert!(scene(&session).headlines[0].warning, "waiting writes count");
    for id in ["bypassed", "joined"] {
        step_to_callout(&mut session, id, 2_500_000);
        assert!(callout_title(&session).starts_with("Server B"), "{id}");
    }
    save(&session, "rejoined");
    assert_eq!(values(&card(&session, "cfg")), ["A→C→D→B", "3"]);
    check(&mut scenario.session_at_ms(500), 2_500_000);
}

#[test]
fn without_the_config_service_the_leases_expire() {
    let session = opening().at_ms(600, cmd::crash("cfg")).session_at_ms(1_200);
    assert_eq!(callout_title(&session), "Config service is down.");
    assert_eq!(card(&session, "n4").status.unwrap().text, "Expired lease");
}

#[test]
fn with_craq_a_dirty_server_asks_the_tail() {
    let mut session = opening().set("craq=on").session_at_ms(0);
    step_to_callout(&mut session, "version-query", 3_000_000);
    session.seek(session.time_us() + 15_000);
    save(&session, "craq");
    assert!(message_labels(&session).contains(&"which version?".to_owned()));
}

#[test]
fn each_bug_shows_what_went_wrong() {
    for (variant, id, name) in [
        ("reads-anywhere", "stale-read", "Client"),
        ("acks-at-head", "stale-read", "Client 2"),
        ("no-fencing", "stale-read", "Client 2"),
        ("unsaved-writes", "version-lost", "Server A has lost v1"),
        ("late-version-answer", "wrong-read", "Client"),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        save(&session, variant);
        assert_eq!(callout_id(&session), id, "{variant}");
        assert!(callout_title(&session).starts_with(name), "{variant}: {}", callout_title(&session));
        if name == "Client 2" {
            assert_eq!(card(&session, "c2").outcomes.unwrap().last(), Some(&CallOutcome::Failed));
        }
    }
}

#[test]
fn the_smallest_and_largest_chains_fit() {
    for (name, settings) in
        [("smallest", "nodes=2 clients=1"), ("five", "nodes=5"), ("largest", "nodes=6 clients=3 craq=on")]
    {
        let mut session = opening().set(settings).at_ms(900, cmd::crash("n1")).session_at_ms(0);
        check(&mut session, 1_500_000);
        save(&session, name);
        session.seek(900_000);
        step_to_callout(&mut session, "new-head", 1_500_000);
        assert_eq!(callout_title(&session), "Server B is the new head.");
    }
}
