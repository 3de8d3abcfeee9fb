//! Tests of the stage.

use lab::prelude::{CellState, Content};
use session::{BoardEffect, Run, Session};
use testkit::scene::{
    callout_id, callout_title, check, headline_values, key_moment, message_labels, problems, save, scene, step_until,
};

use super::*;

fn watched() -> Scenario<PubSubLab> {
    Scenario::of_story(&ENTRY).set("consumers=2 partitions=3")
}

#[test]
fn every_situation_is_explained_and_drawn_cleanly() {
    let crash = || watched().at_ms(7_000, cmd::crash("c1"));
    let unclean = last_in_sync_replica_fails().variant("unclean-election");
    let situations = [
        ("opening", watched(), 4_500, ""),
        ("key", crash(), 7_600, "Billing 1 crashed before committing."),
        ("twice", crash(), 9_400, "Billing processed the red orders again."),
        ("skipped", crash_during_work().variant("commits-before-work"), 4_000, "Billing skipped 3 orders."),
        ("newest", late_subscriber("").variant("starts-at-newest"), 3_500, "Search skipped 10 orders."),
        ("zombie", zombie().variant("no-generation-check"), 6_000, "The broker accepted a zombie’s commit."),
        ("shared", scenario("groups=2").variant("one-channel-for-two"), 1_000, "The subscribers share one group."),
        ("unclean", unclean, 5_600, "Acknowledged orders are gone."),
        ("evicted", slow_batch(""), 4_000, "Billing 1 was evicted for polling late."),
        ("smallest", scenario("partitions=1 consumers=1"), 1_000, ""),
        ("largest", scenario("topics=8 partitions=16 groups=4 consumers=8"), 400, ""),
    ];
    let mut faults = Vec::new();
    for (name, scenario, time_ms, title) in situations {
        let mut session = scenario.session_at_ms(time_ms);
        save(&session, name);
        let shown = callout_title(&session);
        if shown != title {
            faults.push(format!("{name}: the callout is {shown:?}"));
        }
        faults
            .extend(problems(&mut session, (time_ms + 600) * 1_000, 2).iter().map(|fault| format!("{name}: {fault}")));
    }
    // A phone has no room for the board beside 32 consumers.
    faults.retain(|fault| !(fault.starts_with("largest: there is no room") && fault.ends_with("390 × 480")));
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn a_consumer_that_is_cut_off_is_a_zombie_until_it_rejoins() {
    let cut_off = quiet("").at_ms(1_000, cmd::cut("c1", "n1")).at_ms(4_000, cmd::heal("c1", "n1"));
    assert_eq!(callout_title(&cut_off.session_at_ms(1_200)), "");
    assert_eq!(callout_title(&cut_off.session_at_ms(3_500)), "Billing 1 was dropped from its group.");
    assert_eq!(callout_title(&cut_off.session_at_ms(6_000)), "");
}

#[test]
fn every_cursor_names_its_group() {
    let labels = first_row_cursors(&watched().set("groups=2"), 4_500);
    assert_eq!(labels, ["billing commit", "search commit", "billing read", "search read"]);
}

fn first_row_cursors(scenario: &Scenario<PubSubLab>, time_ms: u64) -> Vec<String> {
    let scene = scene(&scenario.session_at_ms(time_ms));
    let Content::Strips(strips) = &scene.board[0].content else { panic!("the board has no strips") };
    strips.rows[0].cursors.iter().map(|cursor| cursor.label.clone()).collect()
}

#[test]
fn a_subscriber_that_has_not_read_a_partition_has_no_read_cursor_there() {
    let orders = || quiet("groups=2 consumers=1 partitions=2").at_ms(1_000, publish("finn", 3));
    let shared = orders().variant("one-channel-for-two");
    assert_eq!(first_row_cursors(&shared, 3_000), ["billing commit", "billing read"]);
    let away = orders().at_ms(500, cmd::request("c2", Op::Leave));
    assert_eq!(first_row_cursors(&away, 3_000), ["billing commit", "search commit", "billing read"]);
    testkit::scene::check(&mut shared.session_at_ms(0), 3_000_000);
    save(&shared.session_at_ms(3_000), "shared-read");
    save(&away.session_at_ms(3_000), "away");
}

#[test]
fn the_pane_names_partitions_as_the_stage_does() {
    let pane = format!("{:?}", watched().session_at_ms(4_500).pane("offsets", &view::PaneQuery::default()));
    assert!(pane.contains("P0") && !pane.contains("t0p0"), "{pane}");
}

#[test]
fn a_crash_causes_a_redelivery_whenever_it_comes() {
    for time_ms in (4_500..8_100).step_by(300) {
        let run = watched().at_ms(time_ms, cmd::crash("c1")).run_until_ms(time_ms + 3_000);
        assert!(run.metric("redelivered") > 0, "at {time_ms} ms");
    }
}

#[test]
fn dragging_a_committed_offset_replays_messages() {
    let mut session = quiet("groups=2").at_ms(1_000, publish("gus", 8)).session_at_ms(2_000);
    // The second group's cursor in the second row.
    let effect = format!("{:?}", session.board_effect(7, 3).unwrap());
    assert!(effect.contains("rewind") && effect.contains("t0p1"), "{effect}");
    session.apply(&serde_json::json!({"do": "request", "node": "n1", "op": {"rewind": [2, "t0p1", 3]}})).unwrap();
    session.seek(3_000_000);
    assert_eq!(session.metrics()["redelivered"], 5);
    assert_eq!(callout_title(&session), "Search was rewound.");
}

fn plain_opening() -> Session {
    let mut session = Run::of_opening(&ENTRY).unwrap().into_plain().unwrap().open().unwrap();
    session.go_to_opening();
    session
}

/// Presses the guide's button, and plays for two seconds.
fn press(session: &mut Session) {
    session.execute_all(&session.goal().actions[0].1).unwrap();
    session.seek(session.time_us() + 2_000_000);
}

/// The cells of the topic and of each subscriber. An order that has yet to arrive is a dash.
fn orders(session: &Session) -> Vec<String> {
    let cells = |part: &lab::prelude::BoardPart| {
        let Content::Strips(strips) = &part.content else { panic!("the board has no strips") };
        let texts = strips.rows[0].cells.iter().map(|it| if it.state == CellState::Hollow { "-" } else { &it.text });
        texts.collect::<Vec<_>>().join(", ")
    };
    scene(session).board.iter().map(cells).collect()
}

#[test]
fn one_published_order_reaches_two_subscribers() {
    let mut session = plain_opening();
    assert_eq!(orders(&session), ["", "", ""]);
    session.execute_all(&session.goal().actions[0].1).unwrap();
    assert_eq!(message_labels(&session), ["order 1"]);
    assert!(step_until(&mut session, 2_000_000, |it| message_labels(it) == ["order 1", "order 1"]));
    assert_eq!(orders(&session), ["order 1", "-", "-"]);

    check(&mut session, 2_000_000);
    assert_eq!(orders(&session), ["order 1", "#1", "#1"]);
    assert_eq!(headline_values(&session), ["1", "2"]);
    assert_eq!(callout_title(&session), "Every subscriber has order 1.");
    save(&key_moment(&ENTRY), "fan-out");
}

#[test]
fn the_guide_goes_from_a_missed_order_to_a_replay() {
    let mut session = plain_opening();
    press(&mut session);
    press(&mut session);
    assert_eq!(orders(&session), ["order 1, order 2", "#1, -", "#1, #2"]);
    assert_eq!(callout_title(&session), "Billing is missing orders.");
    press(&mut session);
    assert_eq!(orders(&session), ["order 1, order 2", "#1, #2", "#1, #2"]);
    assert_eq!(session.metrics()["redelivered"], 0);

    press(&mut session);
    assert_eq!(orders(&session), ["order 1, order 2", "#1, #2", "#1, #2"]);
    assert_eq!(testkit::scene::card(&session, "c1").status.unwrap().text, "Reread 2 orders");
    assert_eq!(problems(&mut session, 9_000_000, 1), [""; 0]);
    assert_eq!(session.metrics()["redelivered"], 2);
    assert_eq!((session.goal().tour, session.is_free_play()), ("offsets-and-groups", false));
}

#[test]
fn the_boards_button_publishes_and_many_orders_fit() {
    let mut session = plain_opening();
    let button = scene(&session).board[0].buttons[0].press.id;
    let BoardEffect::Commands(commands) = session.board_effect(button, 0).unwrap() else { panic!("a restart") };
    (0..12).for_each(|_| session.execute_all(&commands).unwrap());
    check(&mut session, 9_000_000);
    assert_eq!(headline_values(&session), ["12", "24"]);

    for groups in [1, 4] {
        let settings = format!("offsets=off partitions=1 consumers=1 groups={groups}");
        check(&mut watched().set(&settings).session_at_ms(0), 2_000_000);
    }
    let three = quiet("offsets=off partitions=1 consumers=1 groups=3").at_ms(500, publish("finn", 2));
    assert_eq!(testkit::scene::card(&three.session_at_ms(2_000), "c3").rows[0].value, "2 orders");
}

#[test]
fn several_partitions_keep_their_offsets() {
    assert_eq!(first_row_cursors(&watched().set("offsets=off"), 4_500), ["billing commit", "billing read"]);
}

#[test]
fn a_bug_variant_leaves_the_basic_setup_and_keeps_its_own_groups() {
    let plain = Run::of_opening(&ENTRY).unwrap().into_plain().unwrap();
    let mut session = plain.with_variant(ENTRY.info.variant("one-channel-for-two").unwrap()).open().unwrap();
    session.go_to_opening();
    assert_eq!(callout_id(&session), "shared-group");
    assert!(session.metrics()["published"].as_u64() > Some(0));
}
