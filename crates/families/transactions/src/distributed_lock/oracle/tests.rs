//! The oracle on hand-built traces and on altered runs.

use check::testing::at;
use testkit::Scenario;

use super::super::lab::LockLab;
use super::super::{ENTRY, Op};
use super::*;

const C1: NodeId = NodeId(0);
const C2: NodeId = NodeId(1);

/// The evidence after a trace that starts with c1 holding token 7 until 5 ms.
fn reason(property: &Property, trace: impl FnOnce(&mut LockOracle)) -> String {
    let mut oracle = LockOracle::new(Names::new(["c1", "c2"].map(String::from)), Topology::Single);
    oracle.acquires(at(0), C1, FencingToken(7), &Config::default());
    oracle.applies(at(0), C1, FencingToken(7));
    oracle.holds[0].expires_us = 5_000;
    trace(&mut oracle);
    oracle.board.evidence(property).map(|evidence| evidence.reason.clone()).unwrap_or_default()
}

#[test]
fn a_second_holder_is_rejected_only_while_the_lease_lasts() {
    assert!(
        reason(&EXCLUSION, |it| it.acquires(at(3_000), C2, FencingToken(8), &Config::default()))
            .contains("c1 has 2 ms left")
    );
    assert_eq!(reason(&EXCLUSION, |it| it.acquires(at(5_000), C2, FencingToken(8), &Config::default())), "");
    assert!(
        reason(&TWO, |it| it.acquires(at(5_000), C2, FencingToken(8), &Config::default())).starts_with("c1 and c2")
    );
}

#[test]
fn old_tokens_are_rejected() {
    assert_eq!(
        reason(&MONOTONIC, |it| it.acquires(at(5_000), C2, FencingToken(7), &Config::default())),
        "c2 gets token 7 after token 7"
    );
    assert!(reason(&FENCED, |it| it.applies(at(1), C2, FencingToken(6))).ends_with("token 6 after seeing token 7"));
    assert_eq!(reason(&FENCED, |it| it.applies(at(1), C1, FencingToken(7))), "");
}

#[test]
fn work_without_a_lease_and_a_lock_without_a_holder_are_rejected() {
    assert_eq!(reason(&VALIDITY, |it| it.works(at(4_999), C1)), "");
    assert_eq!(reason(&VALIDITY, |it| it.works(at(5_000), C1)), "c1 keeps working on an expired lease");
    assert!(reason(&HOLDER, |it| (5..8).for_each(|ms| it.vacant(at(ms * 1_000), 1_000))).ends_with("c1 had it last"));
}

#[test]
fn violates_fenced_writes_although_the_database_reports_nothing() {
    let _proof = testkit::must_violate("fenced-writes");
    let violated = |settings| {
        let scenario = Scenario::<LockLab>::new(&ENTRY).set(settings);
        let mut run = scenario.at_ms(1_000, Command::<Op>::Pause(C1)).at_ms(7_000, Command::<Op>::Resume(C1)).start();
        run.tamper(|record, _| {
            if record.event.node() == Some(DATABASE) {
                record.outcomes.retain(|outcome| !matches!(outcome, Outcome::Noted(_)));
            }
        });
        run.run_until_ms(30_000).violated()
    };
    assert_eq!(["fencing=on", "fencing=off"].map(violated), [&[][..], &["fenced-writes"]]);
}
