//! Tests of what each strategy does about deadlocks.

use check::Status;
use testkit::{Scenario, Trial};

use super::super::oracle::FREEDOM;
use super::*;

const END_MS: u64 = 10_000;
const COUNTS: [&str; 3] = ["finished", "deadlocks", "victims"];

/// Each client makes one transfer.
fn bank(settings: &str) -> Scenario<BankLab> {
    Scenario::new(&ENTRY).set("transfer-every-ms=60000").set(settings)
}

/// Returns the [`COUNTS`] and the status of deadlock freedom.
fn result(run: &Trial<BankLab>) -> ([u64; 3], Status) {
    (run.metrics(COUNTS), run.status(&FREEDOM))
}

#[test]
fn ordering_prevents_a_cycle_of_any_length_and_detection_costs_one_victim() {
    for clients in 2..=4 {
        let with = |strategy| result(&bank(&format!("strategy={strategy} clients={clients}")).run_until_ms(END_MS));
        assert_eq!(with("none"), ([0, 1, 0], Status::Violated));
        assert_eq!(with("ordered"), ([clients, 0, 0], Status::Met));
        assert_eq!(with("detect"), ([clients, 1, 1], Status::Met));
    }
    assert_eq!(result(&bank("strategy=timeout").run_until_ms(END_MS)), ([2, 1, 1], Status::Met));
}

#[test]
fn a_timeout_also_aborts_transfers_that_are_only_waiting_for_a_slow_one() {
    let counts = |settings| bank(settings).at_ms(500, cmd::pause("c2")).run_until_ms(END_MS).metrics(COUNTS);
    let [finished, deadlocks, victims] = counts("strategy=timeout");
    assert!((finished, deadlocks) == (1, 0) && victims > 0);
    assert_eq!(counts("strategy=detect"), [1, 0, 0]);
}

#[test]
fn switching_to_ordering_clears_a_deadlock() {
    let run = bank("strategy=none").at_ms(1_000, cmd::set(Config::STRATEGY, Strategy::Ordered)).run_until_ms(END_MS);
    assert_eq!(result(&run), ([2, 1, 1], Status::Met));
}

#[test]
fn a_self_transfer_finishes_and_an_unknown_account_is_refused() {
    let pay = |to: &str| cmd::request("c1", Op::Transfer("A".into(), to.into(), 10)).at_ms(3_000);
    let run = bank("").commands([pay("A"), pay("D")]).run_until_ms(END_MS);
    assert_eq!(result(&run), ([3, 0, 0], Status::Met));
}
