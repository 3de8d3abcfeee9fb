//! Tests of the stage.

use lab::scene::Content;
use testkit::scene::{callout_title, problems, save, scene};

use super::*;

fn opening() -> Scenario<PubSubLab> {
    Scenario::opening(&ENTRY)
}

#[test]
fn every_situation_is_explained_and_drawn_cleanly() {
    let crash = || opening().at_ms(7_000, cmd::crash("c1"));
    let unclean = last_in_sync_replica_fails().variant("unclean-election");
    let situations = [
        ("opening", opening(), 4_500, ""),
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
fn every_cursor_names_its_group() {
    let labels = first_row_cursors(&opening().set("groups=2"), 4_500);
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
    let pane = format!("{:?}", opening().session_at_ms(4_500).pane("offsets", &view::PaneQuery::default()));
    assert!(pane.contains("P0") && !pane.contains("t0p0"), "{pane}");
}

#[test]
fn the_first_button_causes_a_redelivery_whenever_it_is_pressed() {
    for time_ms in (4_500..8_100).step_by(300) {
        let run = opening().at_ms(time_ms, cmd::crash("c1")).run_until_ms(time_ms + 3_000);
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
