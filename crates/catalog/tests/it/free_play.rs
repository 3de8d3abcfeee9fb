//! The guide gives way to free play after any command that it did not ask for, and leads back.

use lab::input::params::Setting;
use serde_json::{Value, json};
use session::{Run, Session};

use crate::systems::entries;

fn opened(lab: &str) -> Session {
    let mut session = Run::of_opening(catalog::catalog().find(lab).unwrap().entry().unwrap()).unwrap().open().unwrap();
    session.seek(session.opening_us().max(300_000));
    session
}

/// Presses the first button, if there is one, and plays until the next hint or for 20 s.
fn follow_one_step(session: &mut Session) {
    let (goal, until_us) = (session.goal(), session.time_us() + 20_000_000);
    if let Some((label, commands)) = goal.actions.first() {
        session.execute_all(commands).unwrap();
        assert!(session.goal().pressed == *label || session.goal().done != goal.done, "no response to {label}");
    }
    while session.goal().done == goal.done && session.time_us() < until_us {
        session.seek(session.time_us() + 100_000);
    }
}

fn text_after(session: &mut Session, command: &Value) -> Option<String> {
    session.apply(command).unwrap();
    free_play_text(session)
}

/// The faults or else the latest move, if the run has left the guide.
fn free_play_text(session: &Session) -> Option<String> {
    let latest = || session.name_move(&session.latest_move().unwrap());
    session.is_free_play().then(|| view::faults::describe(&session.stage()).unwrap_or_else(latest))
}

#[test]
fn no_button_leaves_the_guide_and_a_stray_command_leaves_it_at_every_step() {
    for info in entries().into_iter().map(|entry| entry.info).filter(|info| !info.guide.hints.is_empty()) {
        let mut session = opened(info.id);
        let node = session.stage().nodes.remove(0).id;
        for _ in 0..=info.guide.hints.len() {
            let (goal, applied) = (session.goal(), session.applied());
            assert!(!session.is_free_play(), "{}: {goal:?}", info.id);
            let text = text_after(&mut session, &json!({"do": "disk", "node": node, "mode": "full"}));
            assert!(text.is_some_and(|text| !text.is_empty()), "{}: {goal:?}", info.id);
            session.seek(session.time_us() + 100_000);
            session.return_to_guide();
            assert_eq!((session.goal(), session.run().commands.len()), (goal.clone(), applied), "{}", info.id);
            if goal.done.len() < info.guide.hints.len() {
                follow_one_step(&mut session);
            }
        }
    }
}

#[test]
fn the_same_kind_of_command_with_another_value_is_free_play() {
    let set = |key: &str, value: u64| json!({"do": "set", "key": key, "value": value});
    for (lab, command) in [
        ("capacity", set("arrivals-per-s", 5)),
        ("quorum", set("w", 5)),
        ("fan-out-fan-in", set("window", 20)),
        ("load-balancing", json!({"do": "crash", "node": "n1"})),
    ] {
        let mut session = opened(lab);
        follow_one_step(&mut session);
        assert!(text_after(&mut session, &command).is_some(), "{lab}");
    }
}

#[test]
fn a_step_stays_while_the_reader_does_by_hand_what_it_says() {
    let mut session = opened("raft-election");
    for other in ["n1", "n2", "n4", "n5"] {
        assert_eq!(text_after(&mut session, &json!({"do": "cut", "from": "n3", "to": other})), None);
        session.seek(session.time_us() + 1_000);
    }
    assert_eq!(session.goal().title, "n3 is cut off.");
}

#[test]
fn free_play_describes_the_present_faults() {
    let mut session = opened("raft-election");
    for (command, text) in [
        (json!({"do": "crash", "node": "n1"}), "n1 is down."),
        (json!({"do": "cut", "from": "n2", "to": "n3"}), "n1 is down. The link between n2 and n3 is cut."),
        (json!({"do": "restart", "node": "n1"}), "The link between n2 and n3 is cut."),
        (
            json!({"do": "partition", "groups": [["n4", "c1"], ["n1", "n2", "n3", "n5", "c2"]]}),
            "n4 and Alice are cut off from the rest.",
        ),
    ] {
        assert_eq!(text_after(&mut session, &command).unwrap(), text);
    }
    session.seek(session.time_us() + 1);
    assert_eq!(text_after(&mut session, &json!({"do": "heal-all"})).unwrap(), "You healed all links.");
    session.seek(200_000);
    assert!(!session.is_free_play());
}

#[test]
fn a_slow_effect_is_announced_at_the_press() {
    let mut session = opened("cache");
    session.execute_all(&session.goal().actions[0].1).unwrap();
    assert_eq!(session.goal().text, "The cache is down, so every read goes to the database. Watch its queue.");
}

#[test]
fn a_setting_that_restarts_the_run_replays_the_faults_if_the_nodes_stay() {
    let mut session = opened("hash-ring");
    session.apply(&json!({"do": "crash", "node": "n2"})).unwrap();
    let text_after_restart = |key: &str| {
        let param = session.run().entry.info.params.iter().find(|param| param.key == key).unwrap();
        let mut restarted = session.restarted_with(param, Setting::number(3)).open().unwrap();
        restarted.seek(session.time_us() + 1);
        free_play_text(&restarted)
    };
    assert_eq!(text_after_restart("replicas").unwrap(), "n2 is down.");
    assert_eq!(text_after_restart("nodes"), None);
}

#[test]
fn a_setting_that_restarts_the_run_keeps_the_guides_button_pressed() {
    let mut session = opened("lock-ordering");
    follow_one_step(&mut session);
    let clients = session.run().entry.info.params.iter().find(|param| param.key == "clients").unwrap();
    let mut restarted = session.restarted_with(clients, Setting::number(4)).open().unwrap();
    restarted.seek(3_000_000);
    assert_eq!(
        (restarted.goal().title.as_str(), restarted.is_free_play()),
        ("The transfers wait for each other in a cycle.", false)
    );
}

#[test]
fn only_a_violation_from_before_free_play_counts_as_the_guides() {
    for (wait_us, is_expected) in [(0, false), (3_000_000, true)] {
        let mut session = opened("quorum");
        follow_one_step(&mut session);
        session.seek(session.time_us() + wait_us);
        session.apply(&json!({"do": "set", "key": "r", "value": 1})).unwrap();
        session.seek(8_000_000);
        assert_eq!(session.is_expected(&session.violation().unwrap()), is_expected);
    }
}

#[test]
fn a_buttons_mark_on_the_timeline_has_its_words() {
    for lab in ["circuit-breaker", "bulkhead", "retry-backoff", "timeouts-and-fallbacks"] {
        let mut session = opened(lab);
        let (label, commands) = session.goal().actions.remove(0);
        session.execute_all(&commands).unwrap();
        let marks: Vec<_> = session.strip().marks.iter().map(|mark| (mark.kind, mark.short.clone())).collect();
        assert_eq!(marks, [(view::timeline::MarkKind::Fault, label.to_string())]);
    }
}

#[test]
fn a_third_side_is_free_play_and_the_story_names_it() {
    let mut session = opened("raft-election");
    let first = json!({"do": "partition", "groups": [["n2", "n5"], ["n1", "n3", "n4", "c1", "c2"]]});
    assert_eq!(text_after(&mut session, &first), None);
    let second = json!({"do": "partition", "groups": [["n3"], ["n1", "n2", "n4", "n5", "c1", "c2"]]});
    assert!(text_after(&mut session, &second).unwrap().starts_with("The network is split into 3 sides."));
    let step = session.step_count();
    session.apply(&json!({"do": "heal-all"})).unwrap();
    assert!(session.sentence(step).unwrap().text.starts_with("The network splits: n1, n4, c1, c2 | n2, n5 | n3"));

    let mut shop = opened("cap");
    for groups in [json!([["n1"], ["n2", "n3"]]), json!([["n2"], ["n1", "n3"]])] {
        shop.apply(&json!({"do": "partition", "groups": groups})).unwrap();
    }
    assert!(shop.sentence(shop.step_count()).unwrap().text.starts_with("The network splits: n1 | n2 | n3"));
}

#[test]
fn two_equal_halves_are_free_play() {
    let mut run = opened("raft-election").run();
    run.settings.set(run.entry.info.params, "nodes", "4").unwrap();
    let mut session = run.open().unwrap();
    session.seek(300_000);
    assert!(text_after(&mut session, &json!({"do": "partition", "groups": [["n1", "n2"], ["n3", "n4"]]})).is_some());
}
