//! End-to-end tests of the safety oracles: each must catch a run that violates its property.

use check::Oracle;
use sim::{Command, NodeId, Outcome, Record, World, Write};
use testkit::{Scenario, notes_mut};

use crate::raft::common::RaftLab;
use crate::raft::{Entry, KvOp, KvRet, LINEARIZABILITY, Note, Op, Payload, Raft, Ret};
use crate::raft_election::ENTRY;

const END_MS: u64 = 400;

const N1: NodeId = NodeId(0);
const N2: NodeId = NodeId(1);
const N3: NodeId = NodeId(2);

fn put(node: NodeId, value: i64) -> Command<Op> {
    Command::Request { node, op: Op::Kv(KvOp::Put { key: "x".into(), value }) }
}

/// n2 votes for n1, restarts, and gets n3's vote request in the same term. Then n1 and n3 each get a write, and n1 a
/// read.
fn rival_candidates(variant: &str) -> Scenario<RaftLab> {
    Scenario::new(&ENTRY)
        .variant(variant)
        .set("nodes=3 clients=0 election-timeout-ms=10000..10000 latency-ms=10..10 disk-sync-ms=0")
        .at_ms(90, Command::<Op>::Cut { from: N1, to: N3, both: true })
        .at_ms(100, Command::Request { node: N1, op: Op::TimeOut })
        .at_ms(112, Command::<Op>::Crash(N2))
        .at_ms(113, Command::<Op>::Restart(N2))
        .at_ms(114, Command::Request { node: N3, op: Op::TimeOut })
        .at_ms(200, put(N1, 1))
        .at_ms(200, put(N3, 2))
        .at_ms(300, Command::Request { node: N1, op: Op::Kv(KvOp::Get { key: "x".into() }) })
}

fn assert_a_forgotten_vote_violates(property: &str) {
    rival_candidates("correct").run_until_ms(END_MS).assert_no_violation();
    assert!(rival_candidates("forgets-vote").run_until_ms(END_MS).violated().contains(&property));
}

#[test]
fn violates_one_vote_per_term_by_forgetting_the_vote() {
    let _proof = testkit::must_violate("one-vote-per-term");
    assert_a_forgotten_vote_violates("one-vote-per-term");
}

#[test]
fn violates_log_matching_with_two_leaders_in_a_term() {
    let _proof = testkit::must_violate("log-matching");
    assert_a_forgotten_vote_violates("log-matching");
}

#[test]
fn violates_state_machine_safety_with_two_leaders_in_a_term() {
    let _proof = testkit::must_violate("state-machine-safety");
    assert_a_forgotten_vote_violates("state-machine-safety");
}

#[test]
fn violates_election_safety_even_if_no_leader_announces_itself() {
    let _proof = testkit::must_violate("election-safety");
    let hide_elections = |record: &mut Record<Raft>, _: &World<Raft>| {
        record.outcomes.retain(|outcome| !matches!(outcome, Outcome::Noted(Note::BecameLeader { .. })));
    };

    rival_candidates("correct").mutant_until_ms(END_MS, hide_elections).assert_no_violation();
    assert!(
        rival_candidates("forgets-vote")
            .start()
            .tamper(hide_elections)
            .run_until_ms(END_MS)
            .violated()
            .contains(&"election-safety")
    );
}

#[test]
fn violates_state_machine_safety_if_the_map_differs_from_the_reported_entries() {
    let _proof = testkit::must_violate("state-machine-safety");
    let mutant = rival_candidates("correct").mutant_until_ms(END_MS, |record, _| {
        for note in notes_mut(record) {
            if let Note::Applied { entry: Entry { payload, .. } } = note {
                *payload = Payload::Noop;
            }
        }
    });

    assert_eq!(mutant.violated(), ["state-machine-safety"]);
}

#[test]
fn violates_leader_append_only_if_a_leader_truncates() {
    let _proof = testkit::must_violate("leader-append-only");
    let truncating = |node| {
        rival_candidates("correct").mutant_until_ms(END_MS, move |record, _| {
            if record.time_us >= 200_000 && record.event.node() == Some(node) {
                record.outcomes.push(Outcome::Wrote { write: Write::Truncate { from: 1 }, due_us: record.time_us });
            }
        })
    };

    assert_eq!(truncating(N2).violated(), [""; 0], "a follower may truncate its log");
    assert_eq!(truncating(N1).violated(), ["leader-append-only"]);
}

#[test]
fn violates_linearizability_if_the_reply_is_stale_whatever_the_server_notes() {
    let _proof = testkit::must_violate("linearizability");
    let mutant = rival_candidates("correct").mutant_until_ms(END_MS, |record, _| {
        for outcome in &mut record.outcomes {
            if let Outcome::Replied { ret: Ret::Kv(KvRet::Value(value)), .. } = outcome {
                *value = None;
            }
        }
    });

    assert_eq!(mutant.violated(), ["linearizability"]);
    assert_eq!(mutant.oracle().citations(&LINEARIZABILITY, mutant.time_us()).unwrap().at_fault, [N1]);
}
