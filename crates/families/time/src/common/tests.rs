//! Tests of the conversation view: the sorted lists, the gestures and the layout.

use lab::commands::NamedCommand;
use lab::prelude::*;
use session::diagram_sheet::on_stage;
use session::retime::retime;
use session::sorting::sortings;
use session::{BoardEffect, Run, Session};
use testkit::scene::{callout_title, press_first_button, scene};
use view::lens::comparison::Clock;
use view::lens::sorting::CLOCKS;

use crate::{clocks, vector_clocks};

/// The room for a diagram and its panel in windows of 1280 × 800, 1366 × 650 and 390 × 664, and on a smaller phone.
// float-ok: pixels
const SIZES: [(f64, f64); 4] = [(972.0, 473.0), (1_058.0, 359.0), (390.0, 346.0), (390.0, 304.0)];

/// Opens a lab with all of its clocks shown.
fn opening(entry: &'static Entry, variant: &str) -> Session {
    let mut run = Run { variant: entry.info.variant(variant).unwrap(), ..Run::of_opening(entry).unwrap() };
    run.set("all-clocks", "on").unwrap();
    let mut session = run.open().unwrap();
    session.go_to_opening();
    session
}

fn chat() -> Session {
    opening(&clocks::ENTRY, "correct")
}

/// Returns the order and verdict of the wall, Lamport, hybrid and vector clocks.
fn orders(session: &Session) -> Vec<String> {
    let diagram = session.displayed_space_time();
    let describe = |sorting: view::lens::sorting::Sorting| {
        let events = sorting
            .events
            .iter()
            .map(|entry| "∥".repeat(entry.concurrent_with) + &diagram.events[entry.event as usize].label);
        format!("{}: {}", events.collect::<Vec<_>>().join(" / "), sorting.verdict)
    };
    sortings(&diagram, &diagram.index(), session.step_count(), &CLOCKS, 4).into_iter().map(describe).collect()
}

fn event(session: &Session, label: &str) -> u32 {
    session.displayed_space_time().events.iter().position(|event| event.label == label).expect(label) as u32
}

fn shows(session: &Session, text: &str) -> bool {
    on_stage(session, SIZES[0], None).texts().any(|(drawn, _)| drawn == text)
}

#[test]
fn only_the_wall_clock_puts_the_reply_first() {
    assert_eq!(
        orders(&chat()),
        [
            "Yes, at noon / Lunch? / I’m out today: Effect before its cause",
            "Lunch? / I’m out today / Yes, at noon: Causes come first",
            "Lunch? / Yes, at noon / I’m out today: Causal, near real time",
            "Lunch? / Yes, at noon / ∥∥I’m out today: Shows concurrency",
        ]
    );
    assert!(chat().violation().is_none());
    assert!(opening(&clocks::ENTRY, "wall-clock-order").violation().is_some());
}

#[test]
fn a_single_counter_is_flagged_for_inventing_a_cause() {
    assert!(orders(&opening(&vector_clocks::ENTRY, "correct"))[3].ends_with("Shows concurrency"));

    let mut session = opening(&vector_clocks::ENTRY, "counter-called-vector-clock");
    for node in ["n1", "n1", "n1", "n2"] {
        session.apply(&json!({"do": "request", "node": node, "op": "local"})).unwrap();
    }
    assert!(orders(&session)[3].ends_with("Invents a cause"));
}

#[test]
fn shifting_a_clock_restamps_the_chat_as_previewed_and_can_be_undone() {
    let mut session = chat();
    let before = orders(&session);
    let preview = session.with_shifted_clock("n2", 90_000).unwrap();

    session.shift_clock("n2", 40_000).unwrap();
    session.shift_clock("n2", 50_000).unwrap();

    assert_eq!(session.commands().len(), 1);
    assert_eq!(scene(&session).conversation.unwrap().skews_ms, [0, 0, 0]);
    assert_eq!(orders(&session)[0], "Lunch? / Yes, at noon / I’m out today: No cause reversed");
    assert_eq!(orders(&session)[1..], before[1..]);
    assert_eq!(session.displayed_space_time(), preview.displayed_space_time());

    assert!(session.undo() && session.undo());
    assert_eq!(orders(&session), before);

    assert!(session.shift_clock("n9", 1).is_err() && session.shift_clock("n2", i64::MAX).is_err());
}

#[test]
fn synchronizing_bobs_clock_makes_the_wall_clock_right() {
    let mut session = chat();
    session.apply(&serde_json::json!({"do": "set", "key": "synchronized", "value": "on"})).unwrap();
    press_first_button(&mut session);
    session.seek(600_000);

    assert_eq!(callout_title(&session), "Bob’s reply sorts after the question.");
    assert!(orders(&session)[0].ends_with("Coffee? / Yes, please: No cause reversed"));
}

#[test]
fn delaying_the_question_delays_the_reply_and_is_one_undo() {
    let mut session = chat();
    let step = session.displayed_space_time().events[event(&session, "reads it") as usize].step;
    session.as_one_edit(|session| retime(session, step, 380_000)).unwrap();
    assert!(shows(&session, "320 ms"));

    assert!(session.undo() && !session.can_undo());
    assert!(shows(&session, "280 ms"));
}

#[test]
fn a_message_drawn_in_the_past_makes_concurrent_events_ordered() {
    let mut session = chat();
    let BoardEffect::Commands(commands) = session.board_effect(0, 2).unwrap() else {
        panic!("expected commands, found a restart")
    };
    session.insert(&commands, 310_000).unwrap();
    assert!(session.displayed_space_time().past(event(&session, "I’m out today"))[event(&session, "Lunch?") as usize]);
}

#[test]
fn outages_agree_with_the_network_and_are_named() {
    let mut session = chat();
    for (command, text) in [
        (json!({"do": "cut", "from": "n1", "to": "n3"}), "Alice–Carol cut"),
        (json!({"do": "partition", "groups": [["n2"], ["n3"]]}), "Carol cut off"),
        (json!({"do": "cut", "from": "n2", "to": "n1"}), "3 links cut"),
        (json!({"do": "heal", "from": "n3", "to": "n1"}), "Bob cut off"),
    ] {
        session.apply(&command).unwrap();
        session.seek(session.time_us() + 100_000);
        assert!(shows(&session, text), "{text}");

        let outage = session.displayed_space_time().outages.pop().unwrap();
        for link in session.stage().links {
            let (a, b) = (link.a as u32, link.b as u32);
            assert_eq!((outage.cuts(a, b), outage.cuts(b, a)), (!link.forward, !link.backward));
        }
    }

    session.execute(&NamedCommand::HealAll).unwrap();
    assert!(session.displayed_space_time().outages.iter().all(|outage| outage.until_us.is_some()));
}

#[test]
fn the_openings_stay_readable_at_every_size_however_long_they_idle() {
    for (entry, lines) in [
        (&clocks::ENTRY, ["Lunch?", "Yes, at noon", "I’m out today"]),
        (&vector_clocks::ENTRY, ["Lunch?", "Yes, at noon", "I’m out"]),
    ] {
        let mut session = opening(entry, "correct");
        for time_us in [session.time_us(), 600_000_000] {
            session.seek(time_us);
            for size in SIZES {
                let sorted = on_stage(&session, size, None);
                assert_eq!(sorted.problems(), [""; 0], "{size:?}");
                for line in lines {
                    assert_eq!(sorted.texts().filter(|(text, _)| *text == line).count(), 5, "{line} at {size:?}");
                }

                let compared = on_stage(&session, size, Some([event(&session, lines[0]), event(&session, lines[2])]));
                assert_eq!(compared.problems(), [""; 0], "{size:?}");
                assert!(compared.texts().any(|(text, _)| text == "1 and 2 are concurrent"));
            }
        }
    }
}

#[test]
fn no_text_overlaps_or_leaves_a_busy_stage() {
    for (entry, nodes) in [(&clocks::ENTRY, "8"), (&clocks::ENTRY, "2"), (&vector_clocks::ENTRY, "4")] {
        let mut run = Run::of_entry(entry);
        run.settings.set(entry.info.params, "nodes", nodes).unwrap();
        let mut session = run.open().unwrap();

        let node = || "n2".to_owned();
        for command in [
            NamedCommand::Crash(node()),
            NamedCommand::Restart(node()),
            NamedCommand::Partition(vec![vec![node()], vec!["n1".to_owned()]]),
            NamedCommand::RemoveNode(node()),
        ] {
            session.execute(&command).unwrap();
            session.seek(session.time_us() + 400_000);

            let last = session.displayed_space_time().events.len() as u32 - 1;
            for (size, picked) in SIZES.into_iter().flat_map(|size| [(size, None), (size, Some([last / 2, last]))]) {
                let mut problems = on_stage(&session, size, picked).problems();
                // Long vectors and labels may be shortened.
                problems.retain(|problem| !problem.ends_with("is shortened"));
                assert_eq!(problems, [""; 0], "{nodes} nodes at {size:?}");
            }
        }
    }
}

#[test]
fn a_chat_converges_without_anti_entropy_until_a_message_is_lost() {
    let status = |session: &Session| {
        let verdict = session.state().verdicts.into_iter().find(|verdict| verdict.property == "convergence").unwrap();
        verdict.suspended.unwrap_or(verdict.status)
    };

    let mut session = opening(&vector_clocks::ENTRY, "correct");
    assert_eq!(status(&session), "met");

    session.apply(&json!({"do": "cut", "from": "n1", "to": "n3"})).unwrap();
    session.apply(&json!({"do": "request", "node": "n1", "op": {"post": "photo"}})).unwrap();
    assert_eq!(status(&session), "pending");

    session.seek(2_000_000);
    assert_eq!(status(&session), "anti-entropy is off");
}

#[test]
fn the_thumbnail_shows_only_the_chat() {
    assert_eq!(orders(&testkit::scene::key_moment(&clocks::ENTRY)), orders(&chat()));
}

/// Opens a lab as a first-time visitor sees it.
fn plain(entry: &'static Entry) -> Session {
    let mut session = Run::of_opening(entry).unwrap().into_plain().unwrap().open().unwrap().with_display_names();
    session.go_to_opening();
    session
}

/// Presses the guide's first button, and plays for 300 ms.
fn press(session: &mut Session) {
    session.execute_all(&session.goal().actions[0].1).unwrap();
    session.seek(session.time_us() + 300_000);
}

#[test]
fn each_clock_appears_when_the_guide_introduces_it() {
    let mut session = plain(&clocks::ENTRY);
    assert_eq!(session.state_hash(), chat().state_hash());
    assert_eq!(scene(&session).conversation.unwrap().clocks, [Clock::Wall]);
    assert_eq!(scene(&session).headlines.len(), 1);

    for name in ["Lamport", "Vector"] {
        assert!(!shows(&session, name));
        press(&mut session);
        let caption = format!("{} {}", session.goal().title, session.goal().text).to_lowercase();
        assert!(shows(&session, name) && caption.contains(&name.to_lowercase()));
        assert_eq!(scene(&session).headlines.len(), 2);
    }
}

#[test]
fn the_guide_and_the_callout_name_the_same_node_as_keeping_both_values() {
    let mut session = plain(&vector_clocks::ENTRY);
    press(&mut session);
    assert_eq!(session.goal().title, "Neither wins: Bob keeps both values.");
    assert_eq!(callout_title(&session), "Bob kept both 120 and 70.");
    let sheet = on_stage(&session, SIZES[0], None);
    assert_eq!(sheet.texts().filter(|(text, _)| *text == "keep 120 and 70").count(), 3, "Carol gets both at once");
}

#[test]
fn wall_clocks_that_swap_concurrent_events_are_skewed_but_break_no_order() {
    let mut session = Run::of_entry(&clocks::ENTRY).open().unwrap();
    session.seek(500_000);

    let mut skewed_count = 0;
    for second in 1..session.displayed_space_time().events.len() as u32 {
        let sheet = on_stage(&session, SIZES[0], Some([second - 1, second]));
        let shows = |text| sheet.texts().any(|(drawn, _)| drawn == text);
        assert!(!(shows("1 and 2 are concurrent") && shows("Wrong order")), "event {second}");
        skewed_count += usize::from(shows("Clock skew"));
    }
    assert!(skewed_count > 0);
}

#[test]
fn a_phone_keeps_the_timestamps_and_each_clocks_verdict() {
    let session = chat();
    let pair = [event(&session, "Lunch?"), event(&session, "Yes, at noon")];
    for (picked, texts) in [(None, ["280 ms", "300+2"]), (Some(pair), ["Wrong order", "Proves it"])] {
        let sheet = on_stage(&session, SIZES[2], picked);
        for text in texts {
            assert!(sheet.texts().any(|(drawn, _)| drawn == text), "{text}");
        }
    }
}

#[test]
fn a_short_list_keeps_the_verdict_and_the_events_behind_it() {
    let mut session = chat();
    session.apply(&json!({"do": "request", "node": "n3", "op": {"say": ["n1", "Bye"]}})).unwrap();

    let diagram = session.displayed_space_time();
    let wall = sortings(&diagram, &diagram.index(), session.step_count(), &[Clock::Wall], 3).remove(0);
    let listed: Vec<u32> = wall.events.iter().map(|entry| entry.event).collect();
    assert_eq!(listed, ["Yes, at noon", "Lunch?", "Bye"].map(|label| event(&session, label)));
    assert!(wall.is_wrong);
}

#[test]
fn a_headline_warns_exactly_when_its_list_is_wrong() {
    let mut fixed = chat();
    fixed.execute_all(&fixed.goal().actions[0].1).unwrap();
    for mut session in [fixed, Run::of_entry(&clocks::ENTRY).open().unwrap()] {
        for _ in 0..100 {
            session.seek(session.time_us() + 20_000);

            let diagram = session.displayed_space_time();
            let lists = sortings(&diagram, &diagram.index(), session.step_count(), &[Clock::Wall, Clock::Lamport], 4);
            for (list, headline) in lists.iter().zip(scene(&session).headlines) {
                assert_eq!(list.is_wrong, headline.warning, "{} at {} µs", headline.label, session.time_us());
            }
        }
    }
}

#[test]
fn the_callout_quotes_the_lamport_timestamps_once_the_diagram_shows_them() {
    let mut session = plain(&clocks::ENTRY);
    press(&mut session);
    assert!(scene(&session).callout.unwrap().text.ends_with("the question is 5, the reply 7."));
    assert!(["5", "7"].iter().all(|text| shows(&session, text)));
}
