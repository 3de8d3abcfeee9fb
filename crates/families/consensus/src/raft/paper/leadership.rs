//! The dissertation's claims about leadership: transfer (§3.10), the vote guard (§4.2.3), check-quorum (§6.2) and
//! pre-vote (§9.6).

use check::Status;
use sim::Command;

use super::*;
use crate::raft::{EVENTUALLY_A_LEADER, RefusalReason, StepDownReason, VoteRefusal};

/// A run in which an isolated follower has rejoined the cluster.
struct Rejoined {
    run: Run,
    /// The leader during the partition.
    leader: NodeId,
    /// The follower that was cut off.
    isolated: NodeId,
    /// The leader's term during the partition.
    term: Term,
}

/// Cuts one of five servers off for long enough to campaign many times, and then heals the partition.
fn after_a_partition(pre_vote: bool) -> Rejoined {
    let mut run = timed_cluster(3).with(|config| config.pre_vote = pre_vote).start();
    run.wait_ms(1_000);
    let [leader] = run.leaders()[..] else { panic!("expected one leader") };
    let isolated = if leader == N1 { N2 } else { N1 };
    let others: Vec<_> = [N1, N2, N3, N4, N5].into_iter().filter(|node| *node != isolated).collect();

    run.partition(&[&others, &[isolated]]);
    run.wait_ms(3_000);
    assert_eq!(run.leaders(), [leader]);

    let term = run.server(leader).current_term;
    run.heal();
    run.wait_ms(1_500);
    run.assert_safe();

    Rejoined { run, leader, isolated, term }
}

/// Diss. §9.6: a server that was partitioned "will keep increasing its term … when it rejoins the
/// cluster … its increased term number will cause the cluster's leader to step down"; with pre-vote
/// "a partitioned server … cannot increment its term".
#[test]
fn with_pre_vote_a_returning_server_does_not_depose_the_leader() {
    let deposed = |run: &Run, leader| {
        run.notes(leader).iter().any(|(_, note)| matches!(note, Note::SteppedDown { was_leader: true, .. }))
    };
    let Rejoined { run, leader, term, .. } = after_a_partition(false);
    assert!(run.server(leader).current_term > term && deposed(&run, leader), "without pre-vote, the leader is deposed");

    let Rejoined { run, leader, isolated, term } = after_a_partition(true);
    assert_eq!((run.server(isolated).current_term, run.leaders()), (term, vec![leader]));
    assert!(run.notes(isolated).iter().any(|(_, note)| matches!(note, Note::BecamePreCandidate { .. })));
    assert!(!deposed(&run, leader));
}

/// Diss. §9.6: servers grant a pre-vote if the candidate's log is as up to date as theirs "and they
/// have not received heartbeats from a valid leader for at least a baseline election timeout".
#[test]
fn a_server_with_a_live_leader_or_a_longer_log_refuses_a_pre_vote() {
    let cluster = manual_cluster(3).with(|config| {
        config.pre_vote = true;
        config.election_timeout_us = (1_000 * MS, 2_000 * MS);
    });
    let mut run = cluster.start();

    // No server grants a pre-vote within one timeout of booting.
    run.wait_ms(999);
    run.wait_ms(2);
    run.request(N1, Op::TimeOut);
    run.wait_ms(100);
    assert_eq!(run.leaders(), [N1]);

    // n3 is cut off from n1, but n2 still hears n1.
    run.apply(&Command::Cut { from: N1, to: N3, both: true });
    run.put(N1, 1);
    run.wait_ms(5_000);
    let n2_refused = |run: &Run, expected| {
        run.notes(N2)
            .iter()
            .any(|(_, note)| matches!(note, Note::RefusedVote { reason, pre_vote: true, .. } if *reason == expected))
    };
    assert!(n2_refused(&run, VoteRefusal::HearsLeader));
    assert_eq!((run.leaders(), run.server(N3).current_term), (vec![N1], run.server(N1).current_term));

    // Once n1 has crashed, n2 has the longer log, so only its pre-vote can succeed.
    run.apply(&Command::Crash(N1));
    run.wait_ms(5_000);
    assert_eq!(run.leaders(), [N2]);
    run.assert_safe();
}

/// Diss. §6.2: "a leader steps down if an election timeout elapses without a successful round of
/// heartbeats to a majority of its cluster". Without check-quorum, it stays leader indefinitely.
#[test]
fn with_check_quorum_a_leader_that_is_cut_off_steps_down() {
    for check_quorum in [false, true] {
        let mut run = timed_cluster(1).with(|config| config.check_quorum = check_quorum).start();
        run.wait_ms(2_000);
        let [leader] = run.leaders()[..] else { panic!("expected one leader") };
        let term = run.server(leader).current_term;

        let others: Vec<_> = [N1, N2, N3, N4, N5].into_iter().filter(|node| *node != leader).collect();
        run.partition(&[&[leader, others[0]], &others[1..]]);
        let lost = Note::SteppedDown { term, was_leader: true, reason: StepDownReason::QuorumLost };
        run.wait_ms(140);
        assert!(!run.has_note(leader, &lost), "less than a timeout is not enough");

        run.wait_ms(510);
        assert_eq!(run.has_note(leader, &lost), check_quorum, "two timeouts are enough");
        run.assert_safe();
    }
}

/// Diss. §4.2.3: "if a server receives a RequestVote request within the minimum election timeout of hearing from a
/// current leader, it does not update its term or grant its vote". This vote guard is a setting of its own, which
/// check-quorum and leases imply.
#[test]
fn with_the_vote_guard_a_server_with_a_live_leader_does_not_vote() {
    for (vote_guard, check_quorum, reads) in [
        (true, false, Reads::ReadIndex),
        (false, true, Reads::ReadIndex),
        (false, false, Reads::Lease),
        (false, false, Reads::ReadIndex),
    ] {
        let cluster = manual_cluster(3).with(|config| {
            config.election_timeout_us = (1_000 * MS, 2_000 * MS);
            config.vote_guard = vote_guard;
            config.check_quorum = check_quorum;
            config.reads = reads;
        });
        let mut run = cluster.start();
        run.wait_ms(5_000);
        let [leader] = run.leaders()[..] else { panic!("expected one leader") };
        let [isolated, other] = [N1, N2, N3].into_iter().filter(|node| *node != leader).collect::<Vec<_>>()[..] else {
            panic!("expected two followers")
        };
        let term = run.server(leader).current_term;

        // One follower is cut off from the leader, but the other follower still hears the leader.
        run.apply(&Command::Cut { from: leader, to: isolated, both: true });
        run.wait_ms(5_000);
        assert!(run.server(isolated).current_term > term, "the isolated follower campaigned");

        let guarded = vote_guard || check_quorum || reads == Reads::Lease;
        assert_eq!(run.server(other).current_term == term, guarded);
        assert_eq!(run.leaders() == [leader], guarded);

        let refused = run.notes(other).iter().any(|(_, note)| {
            matches!(note, Note::RefusedVote { candidate, reason: VoteRefusal::HearsLeader, pre_vote: false, .. } if *candidate == isolated)
        });
        assert_eq!(refused, guarded);
        run.assert_safe();
    }
}

/// Diss. §4.2.3: vote requests "can include a special flag to indicate" that the election is intended. A leadership
/// transfer sets the flag, and so does a forced timeout. With leases, a forced timeout does not: a lease relies on the
/// followers not voting, and only the leader can give up its lease.
#[test]
fn a_forced_election_bypasses_the_vote_guard_but_not_a_lease() {
    for reads in [Reads::ReadIndex, Reads::Lease] {
        let mut run = manual_cluster(3)
            .with(|config| {
                config.vote_guard = true;
                config.reads = reads;
            })
            .start();
        run.wait_ms(30_000);
        let [leader] = run.leaders()[..] else { panic!("expected one leader") };
        let [one, two] = [N1, N2, N3].into_iter().filter(|node| *node != leader).collect::<Vec<_>>()[..] else {
            panic!("expected two followers")
        };

        let term = run.server(leader).current_term;
        let asked = run.request(one, Op::TimeOut);
        run.wait_ms(100);

        if reads == Reads::Lease {
            assert_eq!(run.answer(asked), Some(&Ret::Refused(RefusalReason::HearsLeader)));
            assert_eq!((run.leaders(), run.server(two).current_term), (vec![leader], term));
        } else {
            assert_eq!((run.leaders(), run.server(one).current_term), (vec![one], term + 1));
        }

        let [leader] = run.leaders()[..] else { panic!("expected one leader") };
        run.request(leader, Op::Transfer(two));
        run.wait_ms(100);
        assert_eq!(run.leaders(), [two]);
        run.assert_safe();
    }
}

/// Diss. §3.10: "The prior leader stops accepting new client requests. The prior leader fully updates
/// the target server's log to match its own … The prior leader sends a TimeoutNow request to the
/// target server"; the target starts an election at once and most likely wins.
#[test]
fn a_transfer_brings_the_target_up_to_date_before_it_campaigns() {
    let mut run = manual_cluster(5).start();
    run.elect(N1);

    run.partition(&[&[N1, N2, N4, N5], &[N3]]);
    for value in 0..20 {
        run.put(N1, value);
    }
    run.wait_ms(100);
    run.heal();
    let asked = run.request(N1, Op::Transfer(N3));
    assert_eq!(run.answer(asked), Some(&Ret::Started));

    let refused = run.put(N1, 99);
    assert_eq!(run.answer(refused), Some(&Ret::Refused(RefusalReason::Transferring)));

    let read = run.get(N1);
    assert_eq!(run.answer(read), Some(&Ret::Refused(RefusalReason::Transferring)));

    let change = run.request(N1, Op::RemoveServer(N5));
    assert_eq!(run.answer(change), Some(&Ret::Refused(RefusalReason::Transferring)));

    run.wait_ms(200);
    assert_eq!((run.leaders(), run.server(N3).current_term), (vec![N3], 2));

    let sent_us = run.trace().sent.iter().find(|sent| matches!(sent.msg, Msg::TimeoutNow { .. })).unwrap().time_us;
    let (caught_up_us, _) =
        run.notes(N3).into_iter().find(|(_, note)| matches!(note, Note::Appended { to: 21, .. })).unwrap();
    assert!(caught_up_us < sent_us, "the target catches up before TimeoutNow is sent");
    run.assert_safe();
}

/// Diss. §3.10: "if leadership transfer does not complete after about an election timeout, the current
/// leader … should abort the transfer and resume accepting client requests".
#[test]
fn a_transfer_that_takes_too_long_is_aborted() {
    let cluster = manual_cluster(3).with(|config| config.election_timeout_us = (1_000 * MS, 1_000 * MS));
    let mut run = cluster.start();
    run.elect(N1);

    run.apply(&Command::Crash(N3));
    run.request(N1, Op::Transfer(N3));
    run.wait_ms(990);
    let early = run.put(N1, 1);
    assert_eq!(run.answer(early), Some(&Ret::Refused(RefusalReason::Transferring)));

    run.wait_ms(20);
    let late = run.put(N1, 2);
    run.wait_ms(60);
    assert!(matches!(run.answer(late), Some(Ret::Kv(_))));
    assert_eq!(run.leaders(), [N1]);
    run.assert_safe();
}

/// Diss. §4.2.3: a transfer succeeds although the voters have a live leader, because its vote requests are marked as
/// forced.
#[test]
fn a_transfer_succeeds_with_check_quorum_and_pre_vote() {
    let mut run = manual_cluster(3)
        .with(|config| {
            config.check_quorum = true;
            config.pre_vote = true;
        })
        .start();
    run.wait_ms(30_000);
    let [old] = run.leaders()[..] else { panic!("expected one leader") };

    let target = if old == N2 { N3 } else { N2 };
    run.request(old, Op::Transfer(target));
    run.wait_ms(100);
    assert_eq!(run.leaders(), [target]);
    run.assert_safe();
}

/// A forced timeout behaves like a real one. With pre-vote it starts a pre-vote, so a healthy cluster keeps its leader.
#[test]
fn a_forced_timeout_starts_with_a_pre_vote() {
    let mut run = timed_cluster(2).with(|config| config.pre_vote = true).start();
    run.wait_ms(2_000);
    let [leader] = run.leaders()[..] else { panic!("expected one leader") };
    let other = if leader == N2 { N3 } else { N2 };
    run.request(other, Op::TimeOut);
    run.wait_ms(1_000);
    assert!(run.notes(other).iter().any(|(_, note)| matches!(note, Note::BecamePreCandidate { .. })));
    assert_eq!(run.leaders(), [leader]);
    run.assert_safe();
}

/// Transfers, check-quorum and pre-vote together are safe under faults, and a leader is eventually elected.
#[test]
fn pre_vote_and_check_quorum_survive_faults() {
    for seed in 0..60 {
        let cluster = timed_cluster(seed).with(|config| {
            config.pre_vote = seed % 2 == 0;
            config.check_quorum = seed % 3 != 0;
            config.clients = 2;
            config.workload_us = 80 * MS;
            config.snapshot_every = 10;
            config.reads = if seed % 5 < 2 { Reads::Lease } else { Reads::ReadIndex };
        });

        let mut plan = faults(seed);
        for round in 1..20 {
            let node = NodeId(((seed + round) % 5) as u32);
            let to = NodeId(((seed + 3 * round) % 5) as u32);
            let op = if round % 3 == 0 { Op::TimeOut } else { Op::Transfer(to) };
            plan.push(at(200 * round, Command::Request { node, op }));
        }
        plan.sort_by_key(|stamped| stamped.at_us);

        let run = run_safely(&cluster, &plan, 9_000 * MS);
        assert_eq!(run.status(EVENTUALLY_A_LEADER), Status::Met, "seed {seed}");
    }
}
