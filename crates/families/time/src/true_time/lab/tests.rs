//! Tests of whole runs.

use lab::prelude::*;
use testkit::Scenario;

use super::super::oracle::{BAD_CLOCK, EXTERNAL_CONSISTENCY, REPLICATED, SNAPSHOT_READS};
use super::super::{Config, Op, Region};
use super::{ENTRY, TrueTimeLab};
use crate::reliable::Cell;

fn quiet() -> Scenario<TrueTimeLab> {
    Scenario::new(&ENTRY).set("transaction-every-ms=0 latency-ms=2")
}

fn skewed(first_ms: i64, second_ms: i64) -> Scenario<TrueTimeLab> {
    quiet()
        .at_ms(0, cmd::clock("n1", first_ms * 1_000, 0))
        .at_ms(0, cmd::clock("n2", second_ms * 1_000, 0))
        .at_ms(100, cmd::request("n1", Op::WriteAndCall(NodeId(1))))
}

#[test]
fn commit_wait_is_twice_the_uncertainty_and_overlaps_replication() {
    for epsilon_ms in [0_u64, 1, 7, 50] {
        let run = quiet()
            .at_ms(5, cmd::set(Config::UNCERTAINTY_MS, epsilon_ms))
            .at_ms(10, cmd::request("n1", Op::Write))
            .run_until_ms(200);
        // `TT.after` is strict, which takes one more tick.
        let wait_us = 2_000 * epsilon_ms + 1;
        assert_eq!(run.metrics(["mean-commit-wait-us", "mean-commit-us"]), [wait_us, wait_us.max(4_000)]);
    }
}

#[test]
fn the_worst_honest_clocks_need_both_rules() {
    assert_eq!(skewed(7, -7).set("latency-ms=0").run_until_ms(200).metrics(["commits", "reversals"]), [2, 0]);
    for variant in ["no-commit-wait", "earliest-timestamp"] {
        assert_eq!(skewed(7, -7).variant(variant).run_until_ms(200).violated(), [EXTERNAL_CONSISTENCY.id]);
    }
}

#[test]
fn the_guide_goes_on_after_a_write_with_true_clocks() {
    let trust = (ENTRY.info.guide.hints[0].actions[0].commands)().into_iter().map(|command| command.at_ms(200));
    let scenario = Scenario::<TrueTimeLab>::opening(&ENTRY).at_ms(100, cmd::request("n2", Op::WriteAndCall(NodeId(0))));
    assert_eq!(
        scenario.commands(trust).session_at_ms(300).goal().title,
        "T2 came later, but its timestamp is smaller."
    );
}

#[test]
fn a_clock_outside_its_interval_is_named_as_the_cause() {
    for scenario in [skewed(20, 0), skewed(0, -20)] {
        let run = scenario.run_until_ms(200);
        assert_eq!((run.metric("reversals"), run.suspension(&EXTERNAL_CONSISTENCY)), (1, Some(BAD_CLOCK)));
    }
    assert_eq!(skewed(8, -7).variant("no-commit-wait").run_until_ms(200).violated(), [EXTERNAL_CONSISTENCY.id]);
    let bystander = skewed(7, -7).variant("no-commit-wait").at_ms(0, cmd::clock("n3", 90_000, 0));
    assert_eq!(bystander.run_until_ms(200).violated(), [EXTERNAL_CONSISTENCY.id]);
}

#[test]
fn a_read_waits_for_earlier_writes_and_delays_none() {
    let scenario = quiet()
        .at_ms(10, cmd::request("n1", Op::Write))
        .at_ms(11, cmd::request("n2", Op::Read))
        .at_ms(15, cmd::request("n1", Op::Write));
    assert_eq!(scenario.run_until_ms(23).metric("reads"), 0);
    assert_eq!(scenario.run_until_ms(50).assert_no_violation().metrics(["reads", "mean-commit-us"]), [1, 14_001]);
    assert_eq!(scenario.variant("ignores-safe-time").run_until_ms(50).violated(), [SNAPSHOT_READS.id]);
}

#[test]
fn a_write_needs_a_majority() {
    let scenario = quiet().at_ms(1, cmd::crash("n3")).at_ms(10, cmd::request("n1", Op::Write));
    assert_eq!(scenario.run_until_ms(500).metric("commits"), 1);
    assert_eq!(scenario.at_ms(1, cmd::crash("n2")).run_until_ms(500).metric("commits"), 0);
}

#[test]
fn the_diagram_opens_with_few_words_and_the_network_view_fits() {
    let mut session = Scenario::<TrueTimeLab>::opening(&ENTRY).session_at_ms(super::EXAMPLE_END_US / 1_000);
    let sheet = session::diagram_sheet::on_stage(&session, (1_366.0, 409.0), None);
    assert!(sheet.texts().flat_map(|(text, _)| text.split_whitespace()).count() <= 60);
    testkit::scene::check(&mut session, 400_000);
}

#[test]
fn a_reader_with_a_fast_clock_delays_no_write() {
    let run = quiet()
        .at_ms(0, cmd::clock("n1", 900_000, 0))
        .at_ms(1, cmd::request("n1", Op::Read))
        .at_ms(10, cmd::request("n2", Op::Write))
        .run_until_ms(1_000);
    assert_eq!(run.assert_no_violation().metrics(["reads", "mean-commit-wait-us"]), [1, 14_001]);
}

#[test]
fn a_follower_catches_up_after_a_long_cut() {
    let writes = (1..=140).map(|ms| cmd::request("n1", Op::Write).at_ms(ms));
    let run = quiet().at_ms(0, cmd::cut("n1", "n3")).commands(writes).at_ms(200, cmd::heal_all()).run_until_ms(500);
    assert_eq!(run.node("n3").logged[&NodeId(0)].value, 140);
}

/// The violations after an operation, if each saved state is changed.
fn violated_with(op: Op, change: fn(&mut Region)) -> Vec<&'static str> {
    let mutate = move |record: &mut Record<Region>, _: &World<Region>| {
        for outcome in &mut record.outcomes {
            if let Outcome::Wrote { write: sim::Write::Save(Cell::State(state)), .. } = outcome {
                change(std::rc::Rc::make_mut(state));
            }
        }
    };
    quiet().at_ms(10, cmd::request("n1", op)).mutant_until_ms(100, mutate).violated()
}

#[test]
fn violates_replicated_if_followers_log_nothing() {
    let _proof = testkit::must_violate("replicated");
    assert_eq!(violated_with(Op::Write, |region| region.logged.clear()), [REPLICATED.id]);
}

#[test]
fn an_empty_or_unanswered_read_is_a_violation() {
    let empty = |region: &mut Region| region.responses.iter_mut().for_each(|response| response.values.clear());
    assert_eq!(violated_with(Op::Read, empty), [SNAPSHOT_READS.id]);
    let mut run = quiet().at_ms(10, cmd::request("n1", Op::Read)).start();
    run.tamper(|record, _| record.outcomes.retain(|it| !matches!(it, Outcome::Wrote { .. })));
    assert!(run.run_until_ms(10_000).service().is_violated());
}
