//! Tests of what the stage shows at the key moments, and of its layout.

use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, message_labels, save, scene, values,
};

use super::*;
use crate::idempotency::{ENTRY, Op};

/// Alice pays $50 and gets no receipt. She is charged at 96 ms, and her first retry arrives at 285 ms.
fn lost_receipts(settings: &str) -> Scenario<IdempotencyLab> {
    let scenario = Scenario::new(&ENTRY).set("loss-ppm=0 pay-every-ms=0 latency-ms=35").set(settings);
    scenario.at_ms(0, cmd::cut("n1", "c1").one_way()).at_ms(0, cmd::request("c1", Op::Pay(50)))
}

/// Returns the cells in the first row of a node's board part.
fn first_row(scene: &Scene, owner: usize) -> Vec<(&str, CellState)> {
    let part = scene.board.iter().find(|part| part.owner == Some(owner)).unwrap();
    let Content::Strips(strips) = &part.content else { panic!("the part has no strips") };
    strips.rows[0].cells.iter().map(|cell| (cell.text.as_str(), cell.state)).collect()
}

#[test]
fn a_retry_with_a_key_is_charged_once() {
    let scenario = lost_receipts("key=on");
    assert_eq!(first_row(&scene(&scenario.session_at_ms(60)), 0)[2], ("pending", CellState::Pending));
    assert_eq!(callout_title(&scenario.session_at_ms(150)), "Alice’s receipt was lost.");
    let retrying = scenario.session_at_ms(268);
    save(&retrying, "retry");
    assert_eq!(message_labels(&retrying), ["$50, key A1"]);
    let session = scenario.session_at_ms(290);
    save(&session, "replayed");
    let shown = scene(&session);
    assert_eq!(callout_title(&session), "The server recognized key A1.");
    assert_eq!(first_row(&shown, 0), ["A1", "$50", "#1"].map(|text| (text, CellState::Active)));
    assert_eq!(first_row(&shown, 1), [("$50", CellState::Plain)]);
    assert_eq!(headline_values(&session), ["0", "1"]);
    assert!(shown.key_moment && !scene(&scenario.session_at_ms(540)).key_moment);
}

#[test]
fn the_key_moment_ends_with_a_double_charge() {
    let mut session = key_moment(&ENTRY);
    save(&session, "key");
    for time_us in [1_325_000, 1_390_000] {
        session.seek(time_us);
        assert_eq!(callout_title(&session), "Alice was charged twice.");
        assert_eq!(values(&card(&session, "c1")), ["$50", "2 × $50"]);
        assert!(first_row(&scene(&session), 1).ends_with(&[("$50", CellState::Plain), ("$50", CellState::AtRisk)]));
        assert_eq!(headline_values(&session)[0], "1");
    }
}

#[test]
fn an_expired_key_leaves_the_table_and_takes_the_blame() {
    let scenario = lost_receipts("key-ttl-ms=100");
    assert_eq!(first_row(&scene(&scenario.session_at_ms(220)), 0)[0], ("", CellState::Hollow));
    assert!(scene(&scenario.session_at_ms(350)).callout.unwrap().text.contains("TTL"));
}

#[test]
fn a_key_that_only_the_retry_carries_comes_too_late() {
    let session = lost_receipts("key=off").at_ms(200, cmd::set_text("key", "on")).session_at_ms(350);
    assert!(scene(&session).callout.unwrap().text.starts_with("Without a key"));
}

#[test]
fn keys_stay_in_view_while_the_server_is_down() {
    let session = lost_receipts("key=on").at_ms(150, cmd::crash("n1")).session_at_ms(160);
    assert_eq!(callout_id(&session), "server-down");
    assert_eq!(first_row(&scene(&session), 0)[0], ("A1", CellState::Plain));
}

#[test]
fn each_bug_is_explained() {
    for (variant, cause) in
        [("no-key", "Without a key"), ("key-after-charge", "not stored"), ("key-ignores-payload", "ignored the amount")]
    {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        session.seek(end_us);
        save(&session, variant);
        assert!(scene(&session).callout.unwrap().text.contains(cause), "{variant}");
        assert_eq!(headline_values(&session)[0], "1", "{variant}");
    }
}

#[test]
fn nothing_overlaps_or_moves() {
    let opening = Scenario::<IdempotencyLab>::opening(&ENTRY);
    save(&opening.session_at_ms(1_020), "opening");
    check(&mut opening.session_at_ms(0), 700_000);
    check(&mut lost_receipts("key=on").session_at_ms(0), 600_000);
    let busy = lost_receipts("key=off timeout-ms=10 pay-every-ms=1").at_ms(0, cmd::request("c2", Op::Pay(999)));
    check(&mut busy.session_at_ms(0), 200_000);
    let joined = opening.at_ms(0, cmd::add_node("n2")).at_ms(1, cmd::request("n2", Op::Pay(50)));
    check(&mut joined.session_at_ms(2), 200_000);
}
