//! The saga guarantee in both styles: T1 … Tn, or T1 … Tj followed by Cj … C1.

use check::Oracle;
use sim::testing::{Bench, Unsynced};

use super::super::Order;
use super::*;
use crate::mutants;

/// Plays 20 s with these commands, at times in ms.
fn play(style: &str, settings: &str, commands: &[(u64, Command<Op>)]) -> SagaOracle {
    let mut run = session::Run::of_entry(&ENTRY);
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')).chain([("style", style)]) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    let Setup { config, cluster, mut oracle, .. } = Setup::<SagaLab>::of(run.config());
    let mut world = World::new(run.seed, config, cluster, &mut oracle);
    for (at_ms, command) in commands.iter().chain([&(20_000, Command::HealAll)]) {
        while world.next_event_us().is_some_and(|at_us| at_us <= at_ms * 1_000) {
            world.step(&mut oracle);
        }
        world.command(command, &mut oracle);
    }
    assert!(!oracle.violated(), "{style} {settings}");
    oracle
}

#[test]
fn the_steps_before_a_failure_are_compensated_in_reverse() {
    for (style, _) in STYLES {
        assert_eq!(play(style, "sagas=30", &[]).metrics(), [30, 30, 0, 90, 0, 90, 0, 0]);
        assert_eq!(play(style, "fail-at=payment", &[]).metrics(), [1, 0, 1, 0, 0, 0, 0, 0]);
        assert_eq!(play(style, "fail-at=inventory", &[]).metrics(), [1, 0, 1, 1, 1, 0, 0, 0]);
        let oracle = play(style, "sagas=1 fail-at=shipping", &[]);
        assert_eq!(oracle.metrics(), [1, 0, 1, 2, 2, 0, 0, 0]);
        let [payment, inventory, _] = oracle.orders[&1].times_us;
        assert!(payment.0 < inventory.0 && inventory.1 < payment.1);
    }
}

#[test]
fn reserve_charge_and_a_failed_shipment_end_in_refund_then_release() {
    for (style, _) in STYLES {
        let failing = |step| play(style, &format!("step-order=reserve-first fail-at={step}"), &[]);
        assert_eq!(failing("none").metrics(), [1, 1, 0, 3, 0, 3, 0, 0]);
        assert_eq!(failing("inventory").metrics(), [1, 0, 1, 0, 0, 0, 0, 0]);
        assert_eq!(failing("payment").metrics(), [1, 0, 1, 1, 1, 0, 0, 0]);
        let oracle = failing("shipping");
        assert_eq!(oracle.metrics(), [1, 0, 1, 2, 2, 0, 0, 0]);
        let [(charged, refunded), (reserved, released), _] = oracle.orders[&1].times_us;
        assert!(reserved < charged && Some(charged) < refunded && refunded < released);
        let hanging = [(10, Command::Request { node: ORDERS, op: Op::HangingOrder })];
        assert_eq!(play(style, "step-order=reserve-first sagas=0", &hanging).metrics(), [1, 0, 1, 2, 2, 0, 0, 0]);
    }
}

#[test]
fn a_payment_that_timed_out_is_refunded() {
    for (style, _) in STYLES {
        let order = Command::Request { node: ORDERS, op: Op::HangingOrder };
        assert_eq!(play(style, "sagas=0", &[(10, order)]).metrics(), [1, 0, 1, 1, 1, 0, 0, 0]);
    }
}

#[test]
fn a_saga_resumes_whenever_the_orchestrator_or_the_broker_crashes() {
    for (style, node) in [("orchestrated", ORDERS), ("choreographed", BROKER)] {
        for at_ms in (60..500).step_by(20) {
            let crash = [(at_ms, Command::Crash(node)), (at_ms + 100, Command::Restart(node))];
            assert_eq!(play(style, "fail-at=shipping", &crash).metrics(), [1, 0, 1, 2, 2, 0, 0, 0]);
        }
    }
}

#[test]
fn a_step_that_arrives_after_its_compensation_is_blocked() {
    let order = Order { id: 1, fails_at: 0, hangs: false };
    let mut payment = Bench::<Node>::boot(NodeId(1), 4, Config::default()).0;
    payment.message(ORDERS, Msg::Compensate(order));
    payment.reboot(Unsynced::Kept);
    payment.message(ORDERS, Msg::Execute(order));
    assert_eq!(payment.node().db.net, 0);
}

#[test]
fn violates_reverse_order_when_the_steps_run_in_another_order() {
    let setup = |order: &str| mutants::setup::<SagaLab>(&ENTRY, &format!("fail-at=shipping step-order={order}"));
    let judged_as =
        |order| mutants::violated(Setup { oracle: setup(order).oracle, ..setup("charge-first") }, &[], |_| {});
    assert_eq!(["charge-first", "reserve-first"].map(judged_as), [&[][..], &["reverse-order"]]);
}
