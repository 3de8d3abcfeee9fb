//! Tests of whole runs.

use lab::prelude::*;
use testkit::Scenario;

use super::super::oracle::{AGREEMENT, VALIDITY};
use super::super::{Config, Op, Order};
use super::{BroadcastLab, ENTRY};

fn quiet(settings: &str) -> Scenario<BroadcastLab> {
    Scenario::new(&ENTRY).set("post-every-ms=0 latency-ms=40").set(settings)
}

fn post(member: &str, text: &str) -> cmd::LabCommand {
    cmd::request(member, Op::Broadcast(text.into()))
}

fn chat(scenario: &Scenario<BroadcastLab>, member: &str) -> String {
    scenario
        .run_until_ms(4_000)
        .assert_no_violation()
        .node(member)
        .chat
        .screen
        .iter()
        .cloned()
        .collect::<Vec<_>>()
        .join(" ")
}

#[test]
fn best_effort_is_linear_and_reliable_broadcast_quadratic() {
    for nodes in 2..=8 {
        for (reliable, messages) in [("off", nodes - 1), ("on", (nodes - 1) * (nodes - 1))] {
            let run = quiet(&format!("nodes={nodes} order=none reliable={reliable}"))
                .at_ms(10, post("n1", "Hi"))
                .run_until_ms(1_000);
            assert_eq!(run.metrics(["broadcasts", "messages", "deliveries"]), [1, messages, nodes]);
        }
    }
}

#[test]
fn each_order_rules_out_one_more_anomaly() {
    for (strength, order) in ["none", "fifo", "causal", "total"].into_iter().enumerate() {
        let base = quiet(&format!("order={order}"));
        let slow = base.clone().at_ms(0, cmd::delay("n1", "n3", 200));
        let swapped =
            slow.clone().at_ms(10, post("n1", "a")).at_ms(11, cmd::delay("n1", "n3", 40)).at_ms(12, post("n1", "b"));
        assert_eq!(chat(&swapped, "n3"), if strength >= 1 { "a b" } else { "b a" });
        assert_eq!(
            chat(&slow.at_ms(10, post("n1", "Lunch?")), "n3"),
            if strength >= 2 { "Lunch? Yes!" } else { "Yes! Lunch?" }
        );
        let concurrent = base.at_ms(10, post("n2", "a")).at_ms(10, post("n3", "b"));
        assert_eq!(chat(&concurrent, "n2") == chat(&concurrent, "n3"), strength == 3);
    }
}

#[test]
fn only_reliable_broadcast_survives_a_sender_that_crashes_halfway() {
    for order in ["none", "fifo", "causal", "total"] {
        for (reliable, read) in [("off", ""), ("on", "Hi")] {
            let scenario = quiet(&format!("order={order} reliable={reliable}"))
                .at_ms(0, cmd::cut("n1", "n3"))
                .at_ms(10, post("n1", "Hi"))
                .at_ms(11, cmd::crash("n1"))
                .at_ms(12, cmd::heal_all());
            assert_eq!([chat(&scenario, "n2"), chat(&scenario, "n3")], ["Hi", read]);
            let totals = *scenario.run_until_ms(500).context().ledger.totals();
            assert_eq!((totals.served, totals.failed), (u64::from(reliable == "on"), 0));
        }
    }
}

#[test]
fn violates_agreement_if_a_lost_relay_is_not_sent_again() {
    let _proof = testkit::must_violate("agreement");
    let scenario = quiet("reliable=on")
        .at_ms(0, cmd::partition(&[&["n1", "n2"], &["n3"]]))
        .at_ms(10, post("n1", "Hi"))
        .at_ms(60, cmd::cut("n1", "n2"))
        .at_ms(61, post("n1", "Lost"))
        .at_ms(62, cmd::crash("n1"))
        .at_ms(100, cmd::heal_all());
    assert_eq!(chat(&scenario, "n3"), "Hi");
    assert_eq!(
        scenario.adjust(|setup| setup.config.retry_us = 60_000_000).run_until_ms(4_000).violated(),
        [AGREEMENT.id]
    );
}

#[test]
fn receipt_and_delivery_are_drawn_apart() {
    let session =
        quiet("order=causal").at_ms(0, cmd::delay("n1", "n3", 160)).at_ms(10, post("n1", "Lunch?")).session_at_ms(300);
    let events = session.displayed_space_time().events;
    let at_carol: Vec<_> =
        events.iter().filter(|it| it.process == 2).skip(1).map(|it| (it.time_us / 1_000, it.label.as_str())).collect();
    assert_eq!(at_carol, [(110, ""), (170, "Lunch?"), (170, "Yes!")]);
    assert!(session::diagram_sheet::on_stage(&session, (900.0, 400.0), None).texts().any(|(text, _)| text == "held"));
}

#[test]
fn the_story_tells_each_delivery_of_a_step_in_order() {
    let session =
        quiet("order=causal").at_ms(0, cmd::delay("n1", "n3", 160)).at_ms(10, post("n1", "Lunch?")).session_at_ms(300);
    let story: Vec<_> = (1..=session.step_count()).filter_map(|step| Some(session.sentence(step)?.text)).collect();
    assert!(story.iter().any(|text| text == "n3 delivers n1’s “Lunch?”, then delivers n2’s “Yes!”"), "{story:#?}");
}

#[test]
fn the_diagram_opens_with_few_words_and_the_network_view_fits() {
    let mut session = Scenario::<BroadcastLab>::opening(&ENTRY).session_at_ms(super::EXAMPLE_END_US / 1_000);
    let sheet = session::diagram_sheet::on_stage(&session, (1_366.0, 409.0), None);
    assert!(sheet.texts().flat_map(|(text, _)| text.split_whitespace()).count() <= 60);
    testkit::scene::check(&mut session, 400_000);
}

#[test]
fn violates_validity_if_a_lost_post_is_not_sent_again() {
    let _proof = testkit::must_violate("validity");
    let scenario = quiet("").at_ms(0, cmd::cut("n1", "n3")).at_ms(10, post("n1", "Hi")).at_ms(20, cmd::heal_all());
    assert_eq!(chat(&scenario, "n3"), "Hi");
    assert_eq!(
        scenario.adjust(|setup| setup.config.retry_us = 60_000_000).run_until_ms(4_000).violated(),
        [VALIDITY.id]
    );
}

/// The first member posts more than a window's worth, while one direction of a link is cut.
fn congested(settings: &str, from: &str, to: &str) -> Scenario<BroadcastLab> {
    quiet(settings).at_ms(0, cmd::cut(from, to).one_way()).commands((1..=140).map(|ms| post("n1", "x").at_ms(2 * ms)))
}

#[test]
fn a_congested_link_loses_no_relay() {
    let scenario = congested("reliable=on", "n2", "n3")
        .at_ms(400, cmd::cut("n1", "n3"))
        .at_ms(401, post("n1", "Bye"))
        .at_ms(402, cmd::crash("n1"))
        .at_ms(500, cmd::heal_all());
    assert_eq!(chat(&scenario, "n3"), "x x x Bye");
}

#[test]
fn a_sequencer_that_waits_for_a_dead_member_is_excused() {
    let run = congested("order=total", "n3", "n1")
        .at_ms(400, cmd::crash("n3"))
        .at_ms(410, post("n2", "Hi"))
        .run_until_ms(4_000);
    assert!(run.assert_no_violation().suspension(&VALIDITY).is_some());
}

#[test]
fn an_anomaly_across_a_change_of_order_is_counted() {
    let run = quiet("")
        .at_ms(0, cmd::delay("n1", "n3", 300))
        .at_ms(10, post("n1", "Lunch?"))
        .at_ms(20, cmd::set(Config::ORDER, Order::Fifo))
        .run_until_ms(1_000);
    assert_eq!(run.assert_no_violation().metric("out-of-causal-order"), 1);
}
