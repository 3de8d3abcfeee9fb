//! Runs and mutants for the convergence check.

use check::{Oracle, Status};
use sim::LinkChange;
use testkit::Scenario;

use super::super::oracle::CONVERGENCE;
use super::*;

/// Three processes that run anti-entropy, and do nothing else on their own.
fn idle() -> Scenario<VectorClocksLab> {
    Scenario::new(&ENTRY).set("skew-ms=0 act-every-ms=0 ask-every-ms=100 latency-ms=10")
}

fn post_photo() -> cmd::LabCommand {
    cmd::request("n1", Op::Post("photo".to_owned()))
}

#[test]
fn feeds_converge_once_links_work_and_anti_entropy_runs() {
    let loss = LinkChange { loss_ppm: Some(1_000_000), ..LinkChange::default() };
    let lossy = idle().at_ms(0, cmd::link("n1", "n3", loss)).at_ms(1, post_photo());
    let repaired = lossy.clone().at_ms(50, cmd::link("n1", "n3", LinkChange::default()));

    assert_eq!(repaired.run_until_ms(5_000).status(&CONVERGENCE), Status::Met);
    for scenario in [lossy, repaired.set("ask-every-ms=0")] {
        assert_eq!(scenario.run_until_ms(5_000).status(&CONVERGENCE), Status::Pending);
    }
}

/// The oracle does not observe the cut, so it sees processes that fail to fetch a post over a good link.
#[test]
fn violates_convergence_if_a_post_never_arrives_even_beside_a_crashed_process() {
    let _proof = testkit::must_violate("convergence");
    let scenario = idle().at_ms(1, cmd::crash("n2")).at_ms(3, post_photo());
    scenario.clone().at_ms(2, cmd::cut("n1", "n3")).run_until_ms(3_000).assert_no_violation();

    let mut run = scenario.run_until_ms(2);
    run.apply_unobserved(cmd::cut("n1", "n3")).run_until_ms(3_000);
    assert_eq!(run.violated(), ["convergence"]);
    let reason = run.violation(&CONVERGENCE);
    assert!(reason.contains("n3 does not show post 1 of n1, which another process had shown"), "{reason}");

    let citations = run.oracle().citations(&CONVERGENCE, run.time_us()).unwrap();
    assert_eq!(citations.involved, [run.id("n1"), run.id("n3")]);
    assert_eq!(citations.steps.len(), 2, "the post and the start of the round");
}
