//! Tests of whole runs, and of the stage.

use lab::cmd;
use session::BoardEffect;
use testkit::Scenario;
use testkit::scene::{bug_run, callout_id, callout_title, check, key_moment, save};

use super::super::Op;
use super::super::oracle::GREEDY_BOUND;
use super::{ENTRY, StealingLab};
use crate::jobs::common::testing;
use crate::jobs::oracle::TERMINATION;

const POLICIES: [&str; 3] = ["policy=static", "policy=shared-queue", "policy=stealing"];

fn job(settings: &str) -> Scenario<StealingLab> {
    Scenario::new(&ENTRY).set(settings)
}

fn time_ms(scenario: &Scenario<StealingLab>) -> u64 {
    scenario.run_until_ms(10_000).assert_no_violation().metric("done-at-ms")
}

#[test]
fn policies_take_the_known_times() {
    assert_eq!(POLICIES.map(|policy| time_ms(&job("workload=skewed").set(policy))), [2_500, 1_000, 1_000]);
    assert_eq!(job("workload=skewed").run_until_ms(2_000).metric("steals"), 3);
    assert_eq!(time_ms(&job("workload=graham policy=shared-queue")), 700);
    assert_eq!(
        POLICIES.map(|policy| time_ms(&job("tasks=1000 task-ms=1..1 take-ms=1").set(policy))),
        [250, 1_001, 250]
    );
}

#[test]
fn policies_differ_little_on_uniform_tasks() {
    for (policy, expected) in POLICIES.into_iter().zip([1_585, 1_396, 1_396]) {
        let mean = (0..1_000).map(|seed| time_ms(&job(policy).seed(seed))).sum::<u64>() / 1_000;
        assert!(mean.abs_diff(expected) <= 30, "{policy}: {mean}");
    }
}

#[test]
fn stealing_makes_up_for_a_slow_worker_and_a_stop_drops_the_rest() {
    let slow = |policy| time_ms(&job("task-ms=100..100").set(policy).at_ms(50, cmd::request("n1", Op::Slow)));
    assert_eq!([slow(POLICIES[0]), slow(POLICIES[2])], [1_700, 900]);
    let stopped = job("task-ms=100..100").at_ms(150, cmd::request("n1", Op::Stop)).run_until_ms(1_000);
    assert_eq!(stopped.assert_no_violation().metrics(["done-at-ms", "tasks-run"]), [200, 8]);
}

#[test]
fn violates_greedy_bound_if_the_process_stalls_for_no_known_reason() {
    let _proof = testkit::must_violate("greedy-bound");
    let mut run = job("workload=skewed").run_until_ms(200);
    run.apply_unobserved(cmd::pause("n1")).run_until_ms(3_000).apply(cmd::resume("n1"));
    assert_eq!(run.run_until_ms(5_000).violated(), [GREEDY_BOUND.id, TERMINATION.id]);
}

#[test]
fn violates_termination_if_the_process_stops_for_no_known_reason() {
    let _proof = testkit::must_violate("termination");
    let mut run = job("workload=skewed").run_until_ms(200);
    assert_eq!(run.apply_unobserved(cmd::pause("n1")).run_until_ms(3_000).violated(), [TERMINATION.id]);
}

#[test]
fn the_stage_shows_idle_workers_and_then_steals() {
    let mut session = Scenario::<StealingLab>::opening(&ENTRY).session_at_ms(700);
    save(&session, "static");
    assert_eq!(callout_title(&session), "3 of 4 workers are idle.");
    let BoardEffect::Commands(commands) = session.board_effect(2, 0).unwrap() else { panic!("a restart") };
    session.execute(&commands[0]).unwrap();
    session.seek(1_700_000);
    assert_eq!(session.metrics()["steals"], 3);
    save(&key_moment(&ENTRY), "key");
    assert_eq!(callout_id(&key_moment(&ENTRY)), "stealing");
}

#[test]
fn the_layout_has_no_faults() {
    for settings in
        ["workload=skewed policy=static", "workers=1", "workers=16 tasks=200 policy=shared-queue take-ms=20"]
    {
        check(&mut job(settings).session_at_ms(0), 3_000_000);
    }
    let (mut session, end_us) = bug_run(&ENTRY, "ghost-task");
    check(&mut session, end_us);
    assert_eq!(callout_id(&session), "ghost-task");
}

#[test]
fn the_bars_leave_out_slowed_and_paused_jobs() {
    let times = |scenario: Scenario<StealingLab>| {
        testkit::scene::scene(&scenario.session_at_ms(20_000)).headlines[0].history.clone()
    };
    let skewed = || job("workload=skewed policy=static");
    let slowed = || skewed().at_ms(100, cmd::request("n1", Op::Slow));
    assert!(times(slowed()).is_empty());
    assert!(times(skewed().at_ms(100, cmd::pause("n1")).at_ms(2_000, cmd::resume("n1"))).is_empty());
    assert_eq!(times(slowed().at_ms(10_000, cmd::request("n1", Op::Run))), [2_500_000]);
}

#[test]
fn the_job_times_are_in_the_order_of_their_bars() {
    let shared = Scenario::<StealingLab>::new(&ENTRY).set("workload=uniform tasks=40 task-ms=20..20 take-ms=20");
    let session =
        shared.set("policy=shared-queue").at_ms(900, cmd::set_text("policy", "stealing")).session_at_ms(1_200);
    assert_eq!(testkit::scene::scene(&session).headlines[0].history, [820_000, 200_000]);
}

#[test]
fn tasks_are_counted_without_notes_and_on_any_clock() {
    let figures = ["tasks-run", "steals", "utilisation-ppm"];
    let slow = job("workload=skewed").at_ms(0, cmd::clock("n1", 0, -500_000));
    let run = slow.mutant_until_ms(10_000, |record, _| record.outcomes.clear());
    assert_eq!(
        run.assert_no_violation().metrics(figures),
        job("workload=skewed").run_until_ms(10_000).metrics(figures)
    );
}

#[test]
fn a_crash_fails_the_job_and_a_restart_serves_the_next() {
    testing::check_crash_and_restart::<StealingLab>(&ENTRY);
}

#[test]
fn a_paused_job_is_reported() {
    testing::check_pause::<StealingLab>(&ENTRY);
}

#[test]
fn an_early_press_keeps_the_opening_time() {
    let early = Scenario::<StealingLab>::opening(&ENTRY).at_ms(100, cmd::set_text("policy", "stealing"));
    let comparison = testkit::scene::scene(&early.session_at_ms(2_000)).board.remove(1).content;
    let lab::prelude::Content::Histogram(columns) = comparison else { panic!("the comparison comes second") };
    let times: Vec<_> = columns.iter().map(|it| (it.label.as_str(), it.count)).collect();
    assert_eq!(times, [("static*", 2_500), ("try shared", 0), ("stealing", 1_000)]);
}
