//! Tests of what the stage shows at the key moments, and of its layout.

use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, message_labels, save, values,
};

use super::super::{ENTRY, Op};
use super::*;

/// One order, placed at time 0. With its disk write, each hop takes 31 ms.
fn order(op: Op) -> Scenario<SagaLab> {
    Scenario::new(&ENTRY).set("sagas=0 latency-ms=30").at_ms(0, cmd::request("n1", op))
}

#[test]
fn money_and_stock_move_forward_then_back() {
    let scenario = order(Op::FailingOrder(3));
    let calls = [15, 77, 139, 201, 263].map(|ms| message_labels(&scenario.session_at_ms(ms)).concat());
    assert_eq!(calls, ["charge $40", "reserve 1 item", "ship it", "release 1 item", "refund $40"]);

    let declined = scenario.session_at_ms(165);
    assert_eq!(callout_title(&declined), "Shipping declined order 1.");
    assert_eq!(values(&card(&declined, "n2")), ["charged $40", "$40"]);
    assert_eq!(values(&card(&declined, "n3")), ["reserved", "1 item"]);
    assert_eq!(headline_values(&declined), ["$40", "0 of 1"]);
    assert!(testkit::scene::scene(&declined).key_moment);

    let undone = scenario.session_at_ms(400);
    save(&undone, "undone");
    assert_eq!(callout_title(&undone), "Order 1 is undone and refunded.");
    assert_eq!(values(&card(&undone, "n2")), ["refunded $40", "$0"]);
    assert_eq!(values(&card(&undone, "n3")), ["released", "0 items"]);
    assert_eq!(headline_values(&undone), ["$0", "0 of 1"]);
}

#[test]
fn the_third_order_has_the_color_of_the_first_until_it_is_aborted() {
    let scenario = order(Op::Order)
        .at_ms(1_000, cmd::request("n1", Op::Order))
        .at_ms(2_000, cmd::request("n1", Op::FailingOrder(3)));
    let bracket_at = |ms| testkit::scene::scene(&scenario.session_at_ms(ms)).groups[0].hue;
    assert_eq!([100, 1_100, 2_100, 2_400].map(bracket_at), [hue(1), hue(2), hue(1), None]);
}

#[test]
fn a_hanging_payment_times_out_and_is_refunded() {
    let scenario = order(Op::HangingOrder);
    assert_eq!(
        [300, 615, 700].map(|ms| callout_title(&scenario.session_at_ms(ms))),
        ["Payment charged the card, then hung.", "Order 1 timed out.", "Order 1 is undone and refunded."]
    );
    assert_eq!(card(&scenario.session_at_ms(700), "n1").outcomes, Some(vec![CallOutcome::TimedOut]));
    check(&mut scenario.session_at_ms(0), 700_000);
}

#[test]
fn waiting_and_refused_orders_count_while_the_order_service_is_down() {
    let scenario = order(Op::Order).at_ms(50, cmd::crash("n1")).at_ms(60, cmd::request("n1", Op::Order));
    let session = scenario.session_at_ms(100);
    assert_eq!(callout_id(&session), "order-service-down");
    assert_eq!(card(&session, "n1").outcomes, Some(vec![CallOutcome::Waiting, CallOutcome::Failed]));
    assert_eq!(headline_values(&scenario.at_ms(100, cmd::restart("n1")).session_at_ms(500)), ["$0", "1 of 2"]);
}

#[test]
fn the_previous_order_stays_until_a_new_one_is_on_disk() {
    let scenario = order(Op::FailingOrder(3)).at_ms(400, cmd::request("n1", Op::Order));
    assert_eq!(values(&card(&scenario.session_at_ms(400), "n1")), ["#1", "aborted"]);
    assert_eq!(values(&card(&scenario.session_at_ms(405), "n1")), ["#2", "charge"]);
}

#[test]
fn the_key_moment_ends_on_the_way_back() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_title(&session), "Shipping declined order 1.");
    assert_eq!(message_labels(&session), ["refund $40"]);
}

#[test]
fn the_first_button_is_declined_within_ten_seconds_whenever_it_is_pressed() {
    for pressed_ms in (40..600).step_by(70) {
        let scenario = Scenario::<SagaLab>::of_story(&ENTRY).at_ms(pressed_ms, cmd::request("n1", Op::FailingOrder(3)));
        let title = callout_title(&scenario.session_at_ms(pressed_ms + (5_000.0 * ENTRY.info.opening.speed) as u64));
        assert!(title.starts_with("Shipping declined"), "{pressed_ms} ms: {title}");
    }
}

#[test]
fn no_other_order_follows_the_first_button_until_orders_are_released() {
    let commands = (ENTRY.info.guide.actions[0].commands)().into_iter().map(|command| command.at_ms(400));
    let scenario = Scenario::<SagaLab>::of_story(&ENTRY).commands(commands);
    let newest = |scenario: &Scenario<SagaLab>| scenario.run_until_ms(3_000).node("n1").db.newest;
    assert_eq!(newest(&scenario), 2);
    assert_eq!(newest(&scenario.at_ms(2_000, cmd::set_text("hold-orders", "off"))), 4);
}

#[test]
fn each_button_of_a_plain_opening_ends_in_a_refund_within_five_seconds() {
    let mut session = Scenario::<SagaLab>::opening(&ENTRY).session_at_ms(0);
    session.seek(200_000);

    for step in 1..=2 {
        session.execute_all(&session.goal().actions[0].1).unwrap();
        session.advance(session.time_us() + (5e6 * ENTRY.info.opening.speed) as u64, u32::MAX);
        assert_eq!(session.goal().done.len(), step);
        assert_eq!(values(&card(&session, "n2"))[0], "refunded $40");
    }
}

#[test]
fn each_bug_has_its_callout() {
    for (variant, expected) in [
        ("no-log", "The order service forgot order 1."),
        ("compensation-not-idempotent", "The card was refunded more than once."),
        ("failed-means-not-done", "Aborted, but the card is still charged."),
        ("stops-at-first-failed-compensation", "Aborted, but the card is still charged."),
        ("cancelled-context", "Aborted, but the card is still charged."),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        save(&session, variant);
        assert_eq!(callout_title(&session), expected);
    }
}

#[test]
fn the_layout_holds_in_both_styles() {
    for (name, settings) in [
        ("opening", "fail-at=none"),
        ("choreographed", "style=choreographed step-order=reserve-first fail-at=shipping"),
    ] {
        let mut session = Scenario::<SagaLab>::of_story(&ENTRY).set(settings).session_at_ms(0);
        check(&mut session, 860_000);
        save(&session, name);
    }
}

#[test]
fn nodes_can_be_added_and_removed() {
    let scenario = order(Op::Order).at_ms(10, cmd::add_node("n5")).at_ms(10, cmd::remove_node("n3"));
    let mut session = scenario.clone().session_at_ms(20);
    check(&mut session, 900_000);
    assert_eq!(values(&card(&session, "n1")), ["#1", "release"]);
    let headless = scenario.at_ms(100, cmd::remove_node("n1")).session_at_ms(200);
    assert_eq!(values(&card(&headless, "n2")), ["charged $40", "$40"]);
}

#[test]
fn the_story_does_not_fold_away_the_failed_step() {
    let session = order(Op::FailingOrder(3)).session_at_ms(400);
    let mut story = (1..=session.step_count()).filter_map(|step| session.sentence(step));
    let declined = story.find(|sentence| sentence.text.contains("declines order 1")).unwrap();
    assert_eq!(declined.weight, view::narration::Weight::Milestone);
}
