//! The witness on hand-built traces, and on altered runs of both protocols.

use check::Status;
use check::testing::at;

use super::*;
use crate::commitment::Transfer;
use crate::commitment::lab::{CommitLab, Staged};
use crate::{mutants, three_phase_commit, two_phase_commit};

const N1: NodeId = COORDINATOR;
const N2: NodeId = NodeId(1);
const N3: NodeId = NodeId(2);

const PROPERTIES: [Property; 5] = [ATOMIC_COMMITMENT, COMMIT_NEEDS_ALL, STRICTNESS, TERMINATION, LEARNED_FROM_PEER];

/// n1 has asked n2 and n3 about T1, and these have voted.
fn voted(votes: &[(NodeId, bool)]) -> Witness {
    let mut witness = Witness::new(&PROPERTIES, Names::servers(3), Recovery::Coordinator);
    let parts = Parts::from([(N2, -5), (N3, 5)]);
    witness.hear(at(1), N1, &Msg::Prepare { tx: 1, parts });
    votes.iter().for_each(|&(node, yes)| witness.hear(at(2), node, &Msg::Vote { tx: 1, yes }));
    witness
}

#[test]
fn commit_at_one_and_abort_at_another_is_rejected() {
    let mut witness = voted(&[(N2, true), (N3, true)]);
    witness.hear(at(3), N1, &Msg::Decision { tx: 1, commit: true });
    witness.hear(at(4), N2, &Msg::Ack { tx: 1, commit: true });
    assert!(!witness.board.violated());
    assert_eq!(witness.metrics(), [1, 1, 0, 0, 0, 0], "begun, committed, aborted");
    let (mut reversed, mut excused) = (witness.clone(), witness.clone());
    witness.hear(at(5), N3, &Msg::Ack { tx: 1, commit: false });
    assert_eq!(witness.board.evidence(&ATOMIC_COMMITMENT).unwrap().reason, "n3 aborts T1, which n1 has committed");
    reversed.hear(at(5), N1, &Msg::Decision { tx: 1, commit: false });
    assert_eq!(reversed.board.status(&ATOMIC_COMMITMENT, 6), Status::Violated, "nor may anybody change his mind");
    excused.excuse(1, "links were cut");
    excused.hear(at(5), N3, &Msg::Ack { tx: 1, commit: false });
    assert_eq!(excused.board.status(&ATOMIC_COMMITMENT, 6), Status::Pending);
}

#[test]
fn an_unsettled_transaction_is_remembered_however_many_follow_it() {
    let mut witness = voted(&[(N2, true), (N3, true)]);
    witness.hear(at(3), N1, &Msg::Decision { tx: 1, commit: true });
    for tx in 2..500 {
        witness.hear(at(4), N1, &Msg::Prepare { tx, parts: Parts::from([(N2, 0)]) });
        witness.hear(at(4), N2, &Msg::Vote { tx, yes: false });
        witness.hear(at(4), N1, &Msg::Decision { tx, commit: false });
    }
    witness.hear(at(5), N2, &Msg::Ack { tx: 2, commit: false });
    assert_eq!(witness.metrics()[..3], [499, 1, 498], "a late message about a forgotten one is not counted again");
    witness.hear(at(5), N3, &Msg::Ack { tx: 1, commit: false });
    assert_eq!((witness.said.len(), witness.board.status(&ATOMIC_COMMITMENT, 6)), (KEPT_MAX, Status::Violated));
}

#[test]
fn a_commit_without_a_vote_is_rejected() {
    let mut witness = voted(&[(N2, true)]);
    witness.hear(at(3), N1, &Msg::Decision { tx: 1, commit: true });
    assert_eq!(witness.board.evidence(&COMMIT_NEEDS_ALL).unwrap().reason, "n1 commits T1, and n3 has not voted yes");
}

#[test]
fn a_lock_that_is_taken_twice_is_rejected() {
    let mut witness = voted(&[]);
    witness.locks_for(at(2), N2, 1, false);
    witness.locks_for(at(3), N3, 2, false);
    let mut after = witness.clone();
    witness.locks_for(at(4), N2, 2, false);
    assert_eq!(witness.board.status(&STRICTNESS, 5), Status::Violated);
    after.decided(at(4), N2, 1, Some(N1));
    after.locks_for(at(5), N2, 2, false);
    assert_eq!(after.board.status(&STRICTNESS, 6), Status::Holds);
}

#[test]
fn who_learns_from_whom_is_seen() {
    for (vote, told, seen) in
        [(true, Some(N3), Status::Met), (true, Some(N1), Status::Unseen), (false, Some(N3), Status::Unseen)]
    {
        let mut witness = voted(&[(N2, vote)]);
        witness.decided(at(3), N2, 1, told);
        assert_eq!(witness.board.status(&LEARNED_FROM_PEER, 4), seen);
    }
}

#[test]
fn blocked_is_who_reaches_nobody_that_knows_or_may_choose() {
    let mut witness = voted(&[(N2, true), (N3, true)]);
    let look = |witness: &mut Witness, ms: u64, gone: &[NodeId]| {
        witness.now_us = 1_000 * ms;
        witness.mind_blocked(at(1_000 * ms), |_, other| !gone.contains(&other));
        witness.metrics()[3]
    };
    witness.locks_for(at(1_000), N2, 1, false);
    assert_eq!([look(&mut witness, 10, &[N1]), look(&mut witness, 20, &[N1])], [0, 0], "n3 has not voted");
    witness.locks_for(at(20_000), N3, 1, false);
    assert_eq!([look(&mut witness, 20, &[N1]), look(&mut witness, 50, &[N1])], [0, 30], "and it goes on");
    assert_eq!([look(&mut witness, 60, &[]), look(&mut witness, 90, &[])], [40, 40], "n1 is back");
    assert_eq!([look(&mut witness, 100, &[N1, N3]), look(&mut witness, 130, &[N1, N3])], [40, 40]);
    witness.decided(at(140_000), N3, 1, Some(N1));
    assert_eq!([look(&mut witness, 150, &[N1, N3]), look(&mut witness, 160, &[N1])], [50, 60], "n3 knows, and is back");
    assert_eq!(look(&mut witness, 200, &[N1]), 60);
}

/// The properties violated by one transfer from n2 to n3, with these faults at these times in ms.
fn violated<P: Staged>(
    entry: mutants::LabEntry,
    faults: &[(u64, Command<Transfer>)],
    mutate: fn(&mut Record<P>),
) -> Vec<&'static str> {
    let transfer = Command::Request { node: N1, op: Transfer { from: N2, to: vec![N3], amount: 10 } };
    let commands = [(1, transfer)].into_iter().chain(faults.iter().cloned());
    let commands: Vec<_> = commands.map(|(at_ms, command)| sim::Stamped::at(1_000 * at_ms, command)).collect();
    mutants::violated(mutants::setup::<CommitLab<P>>(entry, "transfer-every-ms=0 latency-ms=10"), &commands, mutate)
}

/// The same for two phases and for three.
macro_rules! in_both {
    ($faults:expr, $mutate:expr) => {
        [
            violated::<two_phase_commit::Node>(&two_phase_commit::ENTRY, $faults, $mutate),
            violated::<three_phase_commit::Node>(&three_phase_commit::ENTRY, $faults, $mutate),
        ]
    };
}

/// Alters the accounts that n3 writes.
fn alter_account<P: Commitment>(record: &mut Record<P>, alter: fn(&mut Account)) {
    for outcome in &mut record.outcomes {
        if let Outcome::Wrote { write: Write::Save(Cell::Account(account)), .. } = outcome
            && record.event.node() == Some(N3)
        {
            alter(account);
        }
    }
}

/// n3 keeps its lock whatever it hears.
fn never_unlocks<P: Commitment>(record: &mut Record<P>) {
    if matches!(record.event, Event::Deliver { id, msg: Msg::Decision { .. } } if id.to == N3) {
        record.outcomes.clear();
    }
}

#[test]
fn unaltered_runs_violate_nothing() {
    assert!(in_both!(&[], |_| {}).iter().all(Vec::is_empty));
}

#[test]
fn notes_are_no_evidence() {
    fn silent_and_wrong<P: Commitment>(record: &mut Record<P>) {
        record.outcomes.retain(|outcome| !matches!(outcome, Outcome::Noted(_)));
        never_unlocks(record);
    }
    assert_eq!(in_both!(&[], silent_and_wrong), in_both!(&[], never_unlocks));
}

#[test]
fn violates_commit_needs_all_without_the_vote_of_n3() {
    fn never_votes<P: Commitment>(record: &mut Record<P>) {
        record.outcomes.retain(|outcome| !matches!(outcome, Outcome::Sent { id, .. } if id.from == N3));
    }
    assert_eq!(in_both!(&[], never_votes), [["commit-needs-all"]; 2]);
}

#[test]
fn violates_atomic_commitment_with_a_wrong_answer_to_the_client() {
    fn answers_abort<P: Commitment>(record: &mut Record<P>) {
        for outcome in &mut record.outcomes {
            if let Outcome::Replied { ret: Ret::Decided { commit, .. }, .. } = outcome {
                *commit = false;
            }
        }
    }
    assert_eq!(in_both!(&[], answers_abort), [["atomic-commitment"]; 2]);
}

#[test]
fn violates_strictness_with_a_second_lock() {
    fn locks_twice<P: Commitment>(record: &mut Record<P>) {
        alter_account(record, |account| {
            if account.is_in_doubt(1) {
                account.prepared.insert(2, Parts::new());
            }
        });
    }
    assert_eq!(in_both!(&[], locks_twice), [["strictness"]; 2]);
}

#[test]
fn violates_exact_balances_with_a_commit_that_moves_no_money() {
    fn keeps_balance<P: Commitment>(record: &mut Record<P>) {
        alter_account(record, |account| account.balance = Account::default().balance);
    }
    assert_eq!(in_both!(&[], keeps_balance), [["exact-balances"]; 2]);
}

#[test]
fn violates_termination_even_while_a_bystander_is_down() {
    for faults in [&[][..], &[(2, Command::Crash(NodeId(4)))]] {
        assert_eq!(in_both!(faults, never_unlocks), [&["termination"][..], &["non-blocking", "termination"]]);
    }
}

#[test]
fn violates_non_blocking_while_the_coordinator_is_down() {
    let crash = [(15, Command::Crash(N1))];
    assert!(in_both!(&crash, |_| {}).iter().all(Vec::is_empty));
    assert_eq!(in_both!(&crash, never_unlocks), [&[][..], &["non-blocking"]]);
}
