//! Tests of message counts, traitors, view changes and checkpoints.

use testkit::Scenario;

use super::super::oracle::{AGREEMENT, TRUE_RESULTS, VALIDITY};
use super::*;

fn bank(nodes: u64) -> Scenario<PbftLab> {
    Scenario::opening(&ENTRY).set(&format!("nodes={nodes}"))
}

fn with_traitors(nodes: u64, traitors: &[&str], op: Op) -> Scenario<PbftLab> {
    bank(nodes).commands(traitors.iter().map(|&traitor| cmd::request(traitor, op).at_ms(1)))
}

#[test]
fn a_request_takes_2n_times_n_minus_1_agreement_messages() {
    for n in 4..=10 {
        let run = bank(n).seed(n).run_until_ms(3_000);
        assert_eq!(run.metrics(["requests-executed", "agreement-messages", "view"]), [10, 10 * 2 * n * (n - 1), 0]);
    }
}

#[test]
fn one_traitor_of_four_breaks_nothing_and_a_faulty_primary_is_replaced() {
    for traitor in ["n1", "n2", "n3", "n4"] {
        for op in [Op::LieToPeers, Op::LieToClients, Op::StaySilent] {
            for seed in 0..10 {
                let run = with_traitors(4, &[traitor], op).seed(seed).run_until_ms(3_000);
                let view = u64::from(traitor == "n1" && op != Op::LieToClients);
                assert_eq!(run.metrics(["view", "diverged", "wrong-results"]), [view, 0, 0], "{traitor} {op:?}");
                assert!(run.assert_no_violation().metric("client-served") >= 7, "{traitor} {op:?}");
            }
        }
    }
}

#[test]
fn two_traitors_break_four_replicas_but_not_seven() {
    for (op, property) in [(Op::LieToPeers, AGREEMENT), (Op::LieToClients, TRUE_RESULTS)] {
        for (nodes, is_broken) in [(4, true), (7, false)] {
            let run = with_traitors(nodes, &["n1", "n2"], op).run_until_ms(6_000);
            assert_eq!(run.assert_no_violation().suspension(&property).is_some(), is_broken, "{op:?}");
        }
    }
}

#[test]
fn three_silent_primaries_in_a_row_are_passed_over() {
    let run = with_traitors(10, &["n1", "n2", "n3"], Op::StaySilent).run_until_ms(3_000);
    assert_eq!(run.metrics(["view", "client-waiting"]), [3, 0]);
}

#[test]
fn checkpoints_bound_the_log_and_restore_a_replica_that_was_down() {
    let run = bank(4).at_ms(1, cmd::crash("n4")).at_ms(8_900, cmd::restart("n4")).run_until_ms(9_000);
    assert_eq!(run.detail("n4"), run.detail("n1"));
    assert_eq!((&run.detail("n4")["stable"], &run.detail("n4")["bob"]), (&json!(28), &json!(300)));
    assert_eq!(run.node("n1").replica().unwrap().promises.accepted.len(), 2);
}

#[test]
fn a_payment_is_made_once_although_all_replicas_restart() {
    for crash_ms in (5..160).step_by(5) {
        let restarts = (0..4).map(NodeId).flat_map(|it| [cmd::crash(it).at_ms(crash_ms), cmd::restart(it).at_ms(200)]);
        let paying = bank(4).set("pay-every-ms=0").at_ms(1, cmd::request("c1", Op::Pay));
        let run = paying.commands(restarts).run_until_ms(2_000);
        assert_eq!(["n1", "n4", "c1"].map(|node| run.detail(node)["bob"].clone()), [10, 10, 10], "{crash_ms}");
    }
}

#[test]
fn changing_a_message_makes_its_sender_a_traitor() {
    for (time_ms, from, to, view) in
        [(50, "n1", "n4", 1), (80, "n2", "n4", 0), (110, "n2", "n4", 0), (135, "n2", "c1", 0)]
    {
        let mut session = bank(4).session_at_ms(time_ms);
        let actions = |session: &session::Session| {
            let message = session.state().in_flight.into_iter().find(|it| it.from == from && it.to == to);
            session.lab_actions(&message.unwrap().id)
        };
        session.execute_all(&actions(&session)[0].commands).unwrap();
        assert_eq!(actions(&session), [], "it is a lie already");
        session.seek(1_000_000);
        assert_eq!(["traitors", "view", "diverged"].map(|id| session.metrics()[id].clone()), [1, view, 0]);
    }
}

#[test]
fn a_clients_request_cannot_be_changed() {
    let session = bank(4).session_at_ms(20);
    assert_eq!(session.lab_actions(&session.state().in_flight[0].id), []);
}

#[test]
fn the_scene_fits_while_a_primary_lies() {
    for nodes in [4, 7, 10] {
        testkit::scene::check(&mut with_traitors(nodes, &["n1"], Op::LieToPeers).session_at_ms(0), 600_000);
    }
}

#[test]
fn a_traitor_can_pay_eve_in_its_own_name_but_not_in_a_clients() {
    let idle = bank(4).set("pay-every-ms=0");
    let forged = idle.clone().at_ms(1, cmd::request("n1", Op::Forge)).run_until_ms(500);
    assert_eq!(forged.metrics(["agreement-messages", "requests-executed"]), [3, 0]);
    let own = idle.commands((1..4).map(|to| cmd::request("n1", Op::FakePrePrepare(NodeId(to), 1)).at_ms(1)));
    assert_eq!(own.run_until_ms(500).assert_no_violation().detail("n4")["eve"], 10);
    assert_eq!(testkit::scene::callout_id(&own.session_at_ms(100)), "eve-paid");
}

#[test]
fn a_request_that_no_client_sent_violates_validity() {
    let _proof = testkit::must_violate("validity");
    let run = bank(4).mutant_until_ms(200, |record, world| {
        if record.event.node() == Some(world.config().client(1)) {
            record.outcomes.clear();
        }
    });
    assert_eq!(run.violated(), [VALIDITY.id]);
}

#[test]
fn a_result_that_comes_before_any_honest_execution_is_judged_later() {
    for (op, violated) in [(Op::LieToClients, vec![TRUE_RESULTS.id]), (Op::FakeCommit(NodeId(0), 99), vec![])] {
        let honest = ["n1", "n3", "n4"];
        let early = with_traitors(4, &["n2"], op).variant("trusts-one-reply").at_ms(140, cmd::crash("n2"));
        let mut run = early.commands(honest.map(|node| cmd::pause(node).at_ms(108))).run_until_ms(200);
        assert_eq!(run.assert_no_violation().metrics(["client-waiting", "requests-executed"]), [0, 0]);
        assert_eq!(run.apply(cmd::resume("n1")).run_until_ms(250).violated(), violated);
    }
}

#[test]
fn doubling_outgrows_a_timeout_that_is_too_short() {
    let run = bank(4).set("timeout-ms=100 latency-ms=60..60").run_until_ms(10_000);
    assert!(run.metric("view") > 0 && run.metric("client-served") >= 5 && !run.service().is_violated());
}

#[test]
fn a_client_that_trusts_one_reply_is_not_said_to_wait_for_two() {
    for (variant, awaited, reason) in [
        ("correct", "waits for 2 matching replies.", "at least one is honest"),
        ("trusts-one-reply", "waits for 1 reply.", "believes the first reply"),
    ] {
        let answer = bank(4).variant(variant).session_at_ms(20).explain_node("c1", &[]).unwrap();
        assert!(answer.title.ends_with(awaited), "{}", answer.title);
        assert!(answer.text.contains(reason), "{}", answer.text);
    }
}

#[test]
fn the_callout_calls_a_client_by_its_name() {
    use testkit::scene::{callout_title, step_to_callout};
    let mut session = bank(4).at_ms(1, cmd::crash("n1")).session_at_ms(0);
    step_to_callout(&mut session, "retried", 2_000_000);
    assert_eq!(callout_title(&session), "Alice timed out and asked everyone.");
}

#[test]
fn a_disk_that_is_too_slow_for_a_view_change_explains_an_outage() {
    let run = Scenario::<PbftLab>::new(&ENTRY)
        .seed(240)
        .set("nodes=7 timeout-ms=2000 disk-sync-ms=1000")
        .at_ms(13, cmd::cut("n2", "n6"))
        .at_ms(13, cmd::cut("n2", "n7"))
        .at_ms(29, cmd::request("n1", Op::StaySilent))
        .run_until_ms(80_000);

    assert!(
        run.service_text().ends_with("the timeout is too short for the network and disks"),
        "{}",
        run.service_text()
    );
    assert!(!run.service().is_violated());
}
