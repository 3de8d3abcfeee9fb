//! The steps in which bugs act: in the causes of every recorded bug, and in the outcomes of scenarios.

use serde_json::json;
use session::{Run, Session};

use crate::goals::broken;

/// These have no bug flag in their code. They differ in their settings, in the faults that they must tolerate, or in their script.
const WITHOUT_FLAG: [&str; 10] = [
    "raft-log/lease-reads-with-drift",
    "vector-clocks/prunes-silent",
    "quorum/no-write-back",
    "three-phase-commit/partition",
    "retry-backoff/unprotected",
    "timeouts-and-fallbacks/retry-storm",
    "own-node/broadcast-template",
    "own-node/counter-template",
    "own-node/register-template",
    "own-node/raft-template",
];

#[test]
fn the_causes_and_the_explanation_of_every_bug_tell_its_decisive_step() {
    let mut without_step = Vec::new();
    let mut all = String::new();
    for (name, session) in broken() {
        let explanation = session.explain().unwrap();
        let Some(step) = session.decisive_step(&explanation.violation) else {
            without_step.push(name);
            continue;
        };

        assert!(step <= explanation.violation.step, "{name}");
        assert_eq!(session.bug_steps(step..=step).len(), 1, "{name}");
        let remark = format!("(bug: {}", session.run().variant.title);
        for sentences in [session.causes(&explanation.violation), explanation.story] {
            let marked: Vec<u64> = sentences.iter().filter(|it| it.text.contains(&remark)).map(|it| it.step).collect();
            assert_eq!(marked, [step], "{name}: {sentences:#?}");
        }
        all += &format!("{name}: {step} {}\n", session.bug_sentence(step).unwrap().text);
    }

    assert_eq!(without_step, WITHOUT_FLAG);
    for expected in [
        "raft-election/forgets-vote: 7 n1 starts an election for term 1 and votes for itself (bug: forgets its vote)",
        "raft-log/acks-before-fsync: 35 n2 appends entry 2 (bug: acknowledges before fsync)",
        "distributed-lock/delete-without-owner-check: 142 c1's release deletes c2's lock (bug: ",
        "work-queue/auto-ack: 148 c1 receives job 13 and acks it before the work (bug: acks on delivery)",
        "distributed-files/acks-after-one: 389 d2 gets chunk 22",
        "): it does not look for a conflict",
        "n4 hears that n6 is alive (bug: never steps down; without it, n4 steps down)",
    ] {
        assert!(all.contains(expected), "{expected} is not in:\n{all}");
    }
}

fn lock(variant: &str, commands: &serde_json::Value) -> Session {
    let run =
        json!({"lab": "distributed-lock", "format": session::FORMAT_VERSION, "variant": variant, "commands": commands});
    let mut session = Run::from_json(catalog::catalog(), &run).unwrap().open().unwrap();
    session.seek(20_000_000);
    session
}

#[test]
fn a_bug_acts_only_where_it_makes_a_difference() {
    // Every release comes from the lock's owner.
    for variant in ["correct", "delete-without-owner-check"] {
        let session = lock(variant, &json!([]));
        assert!(session.step_count() > 300);
        assert_eq!(session.bug_steps(1..=session.step_count()), [], "{variant}");
    }
}

#[test]
fn a_setting_that_changes_during_the_run_is_no_bug() {
    let run = json!({
        "lab": "work-queue", "format": session::FORMAT_VERSION, "variant": "requeues-forever",
        "commands": [{"at_us": 1_000_000, "do": "set", "key": "work-ms", "value": "70"}],
    });
    let mut session = Run::from_json(catalog::catalog(), &run).unwrap().open().unwrap();
    session.seek(60_000_000);
    let last = session.step_count();
    assert!(last > 1_000);
    assert_eq!([session.bug_steps(1..=last), session.bug_steps(last - 100..=last)], [[], []]);
}

/// The correct code runs here from states that only the bug can reach, and must not panic.
#[test]
fn the_steps_of_a_bug_are_the_same_in_parts_as_in_one_piece_under_faults() {
    for (name, mut session) in broken().into_iter().filter(|(name, _)| !name.starts_with("own-node/")) {
        let nodes: Vec<String> = session.stage().nodes.iter().take(6).map(|node| node.id.clone()).collect();
        for node in &nodes {
            for fault in ["crash", "restart"] {
                // The recorded run may have left the node in that state already.
                let _ = session.apply(&json!({"do": fault, "node": node}));
                (0..100).for_each(|_| _ = session.step());
            }
        }

        let last = session.step_count();
        let parts = [session.bug_steps(1..=last / 2), session.bug_steps(last / 2 + 1..=last)].concat();
        assert_eq!(session.bug_steps(1..=last), parts, "{name}");
    }
}

fn outcomes(text: &str) -> Vec<String> {
    scenario::check(catalog::catalog(), text).outcomes.into_iter().map(|outcome| outcome.text).collect()
}

#[test]
fn a_line_tells_the_step_of_a_bug_that_violates_nothing() {
    let lines = "Ann, Ben\nset ttl-ms = 10000\nAnn acquires lock\npause Ann, then wait for lease expires\nBen acquires lock\nresume Ann";
    let found = outcomes(&format!("distributed-lock delete-without-owner-check: {lines}"));
    let (last, earlier) = found.split_last().unwrap();
    assert!(last.ends_with("Ann's release deletes Ben's lock (bug: releases any owner’s lock)"), "{found:#?}");
    assert!(earlier.iter().chain(&outcomes(&format!("distributed-lock: {lines}"))).all(|it| !it.contains("bug")));
}

#[test]
fn a_bug_that_acts_in_every_line_is_told_once_and_where_it_leads_to_a_violation() {
    let told = |text: &str| outcomes(text).iter().map(|it| it.matches("(bug: ").count()).collect::<Vec<_>>();
    assert_eq!(told("work-queue auto-ack: W1\ntraffic\nwait 3s\nwait 3s\nwait 3s"), [0, 1, 0, 0]);

    let found = outcomes("work-queue auto-ack: W1\nenqueue 1 job\nwait 3s\nenqueue 1 job\ncrash W1");
    assert!(found[3].contains("W1 receives job 2 and acks it before the work (bug: "), "{found:#?}");
}
