//! The claims about reads that bypass the log (§8; diss. §6.4).

use check::Status;
use sim::{Command, LinkChange};

use super::*;
use crate::raft::{AppendOutcome, KvRet, LINEARIZABILITY, RefusalReason};

/// Returns the value that a read returned, or `None` if it has not returned one.
fn value(run: &Run, id: RequestId) -> Option<Option<i64>> {
    match run.answer(id) {
        Some(Ret::Kv(KvRet::Value(value))) => Some(*value),
        _ => None,
    }
}

/// §8: "Read-only operations can be handled without writing anything into the log"; "a leader must
/// check whether it has been deposed before processing a read-only request … by having the leader
/// exchange heartbeat messages with a majority of the cluster before responding".
#[test]
fn a_read_takes_one_round_trip_and_appends_no_entry() {
    let mut run = manual_cluster(5).start();
    run.elect(N1);

    run.put(N1, 7);
    run.wait_ms(60);
    let before = run.log_terms(N1);
    let id = run.get(N1);
    run.wait_ms(19);
    assert_eq!(value(&run, id), None);

    run.wait_ms(1);
    assert_eq!(value(&run, id), Some(Some(7)), "a round trip takes 20 ms");
    assert_eq!(run.log_terms(N1), before);
    run.assert_safe();
}

/// §8 and diss. §6.4: a leader that has been deposed without knowing it answers no read. If it skips the check, it
/// returns stale data.
#[test]
fn a_leader_that_is_cut_off_answers_no_read() {
    for bug in [false, true] {
        let mut run = manual_cluster(3).with(|config| config.bugs.stale_leader_reads = bug).start();
        run.elect(N1);

        run.put(N1, 1);
        run.wait_ms(60);
        run.partition(&[&[N1], &[N2, N3]]);
        run.elect(N2);
        run.put(N2, 2);
        run.wait_ms(60);
        let id = run.get(N1);
        run.wait_ms(5_000);
        assert_eq!(run.leaders(), [N1, N2], "n1 still believes it leads");
        assert_eq!(value(&run, id), bug.then_some(Some(1)));
        assert_eq!(run.status(LINEARIZABILITY), if bug { Status::Violated } else { Status::Holds });

        run.heal();
        run.wait_ms(100);
        if !bug {
            assert_eq!(run.answer(id), Some(&Ret::Unknown));
        }
    }
}

/// Diss. §6.4: a reply to a heartbeat that was sent before the read arrived does not confirm the read.
#[test]
fn a_reply_to_an_earlier_heartbeat_does_not_confirm_a_read() {
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    run.put(N1, 1);
    run.wait_ms(60);

    // Hold the replies to one round of heartbeats, then keep later rounds from reaching the followers.
    while run.trace().sent.last().is_none_or(|sent| sent.from != N1) {
        run.wait_ms(1);
    }
    run.wait_ms(1);
    for to in [N2, N3] {
        run.apply(&Command::Hold { from: to, to: N1, both: false });
    }
    run.wait_ms(30);
    let held = run.world().flights().len();
    run.mute(N1);
    assert!(held >= 1);

    let id = run.get(N1);
    for to in [N2, N3] {
        run.apply(&Command::Release { from: to, to: N1, both: false });
    }
    run.wait_ms(1_000);
    assert_eq!(run.answer(id), None);
    run.assert_safe();
}

/// Diss. §6.4: nor does the rejection of a heartbeat from an earlier leadership, although it carries the current term and
/// a higher round.
#[test]
fn a_reply_to_a_heartbeat_of_an_earlier_term_does_not_confirm_a_read() {
    let mut run = manual_cluster(3).start();
    run.elect(N1);
    run.wait_ms(5_000);

    // Delay a late round of term 1 until n1 leads again, in term 3.
    let delay = |ms: u64| {
        let change = LinkChange { latency_us: Some((ms * MS, ms * MS)), ..LinkChange::default() };
        Command::Link { from: N1, to: N2, both: false, change }
    };
    run.apply(&delay(1_000));
    run.wait_ms(60);
    run.apply(&delay(10));
    run.elect(N3);
    run.elect(N1);
    run.wait_ms(1_000);
    let is_late_rejection = |sent: &Sent| {
        matches!(sent.msg, Msg::AppendEntriesReply { term: 3, round: 100.., outcome: AppendOutcome::OldTerm })
    };
    assert!(run.trace().sent.iter().any(is_late_rejection));

    run.partition(&[&[N1], &[N2, N3]]);
    run.elect(N2);
    run.put(N2, 7);
    run.wait_ms(60);
    let id = run.get(N1);
    run.wait_ms(1_000);
    assert_eq!((run.x_at(N2), run.answer(id)), (Some(7), None));
    run.assert_safe();
}

/// §8: "a leader must have the latest information on which entries are committed … at the start of
/// its term, it may not know which those are. To find out, it needs to commit an entry from its term."
#[test]
fn a_read_waits_for_the_first_commit_of_the_term() {
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    let write = run.put(N1, 7);
    run.wait_ms(24);
    assert!(run.answer(write).is_some());

    run.apply(&Command::Crash(N1));
    run.request(N2, Op::TimeOut);
    run.wait_ms(24);
    assert!(run.server(N2).is_leader());
    assert_eq!(run.x_at(N2), None, "n2 has the entry and does not know that it is committed");

    let id = run.get(N2);
    run.wait_ms(19);
    assert_eq!(run.answer(id), None);

    run.wait_ms(60);
    assert_eq!(value(&run, id), Some(Some(7)));
    run.assert_safe();
}

/// A follower refuses reads.
#[test]
fn only_a_leader_answers_reads() {
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    let id = run.get(N2);
    assert_eq!(run.answer(id), Some(&Ret::Refused(RefusalReason::NotLeader)));
}

/// Returns a cluster with lease reads. The minimum timeout is 1 s, so a lease lasts 900 ms.
fn lease_cluster() -> Cluster {
    manual_cluster(3).with(|config| {
        config.reads = Reads::Lease;
        config.check_quorum = true;
        config.election_timeout_us = (1_000 * MS, 2_000 * MS);
    })
}

/// Waits for an election timeout to produce a leader, and returns that leader.
fn wait_for_leader(run: &mut Run) -> NodeId {
    run.wait_ms(6_000);
    let [leader] = run.leaders()[..] else { panic!("expected one leader") };
    leader
}

/// Diss. §6.4.1: "Once the leader's heartbeats were acknowledged by a majority of the cluster, the
/// leader would extend its lease to start + election timeout / clock drift bound"; within it "reads …
/// without communication".
#[test]
fn within_its_lease_a_leader_answers_at_once() {
    let mut run = lease_cluster().start();
    let leader = wait_for_leader(&mut run);
    run.put(leader, 7);
    run.wait_ms(60);
    let id = run.get(leader);
    assert_eq!(value(&run, id), Some(Some(7)), "the read is answered at once");

    // Once it is cut off, the leader answers reads for at most 900 ms.
    let others: Vec<_> = [N1, N2, N3].into_iter().filter(|node| *node != leader).collect();
    run.partition(&[&[leader], &others]);
    run.wait_ms(800);
    let within = run.get(leader);
    run.wait_ms(200);
    let beyond = run.get(leader);
    assert_eq!((value(&run, within), value(&run, beyond)), (Some(Some(7)), None));

    run.wait_ms(6_000);
    assert_ne!(run.leaders(), [leader]);
    run.assert_safe();
}

/// Runs a lease under clock drift. The leader's clock is slow and the others' are fast. The leader is cut off, and
/// keeps getting reads while another server is elected and writes.
fn run_with_drift(seed: u64, drift_ppm: i32) -> Run {
    let mut cluster = lease_cluster();
    cluster.seed = seed;

    // With check-quorum, the leader would step down before it could return a stale value.
    cluster.config.check_quorum = false;
    let mut run = cluster.start();
    let leader = wait_for_leader(&mut run);
    run.put(leader, 1);
    run.wait_ms(60);

    let others: Vec<_> = [N1, N2, N3].into_iter().filter(|node| *node != leader).collect();
    run.apply(&Command::Clock { node: leader, offset_us: 0, drift_ppm: -drift_ppm });
    for &node in &others {
        run.apply(&Command::Clock { node, offset_us: 0, drift_ppm });
    }
    run.wait_ms(2_000);

    run.partition(&[&[leader], &others]);
    let mut wrote = false;
    for _ in 0..800 {
        run.wait_ms(10);
        run.get(leader);
        if let Some(&new) = run.leaders().iter().find(|node| **node != leader)
            && !wrote
        {
            run.put(new, 2);
            wrote = true;
        }
    }

    assert!(wrote);
    run
}

/// Diss. §6.4.1: the lease approach "assumes a bound on clock drift across servers". A drift of 5 % each way is within
/// the margin of 10 %. Far beyond that, stale reads violate linearizability.
#[test]
fn lease_reads_are_linearizable_only_within_the_drift_bound() {
    for seed in 0..20 {
        assert_eq!(run_with_drift(seed, 50_000).status(LINEARIZABILITY), Status::Holds, "seed {seed}");
    }

    let stale = (0..20).filter(|&seed| run_with_drift(seed, 400_000).status(LINEARIZABILITY) == Status::Violated);
    assert!(stale.count() >= 15);
}

/// A server that has promised its leader not to vote does not campaign either, even when told to time out, because it
/// would vote for itself.
#[test]
fn a_forced_timeout_cannot_break_a_lease() {
    for node in [N1, N2, N3, N4, N5] {
        let mut cluster = lease_cluster();
        cluster.config.servers = 5;
        let mut run = cluster.start();
        let leader = wait_for_leader(&mut run);
        if node == leader {
            continue;
        }
        run.put(leader, 1);
        run.wait_ms(60);

        // `node` and one other follower renew the lease until the last moment. The other two followers have been cut
        // off for longer than the minimum election timeout.
        let rest: Vec<_> = [N1, N2, N3, N4, N5].into_iter().filter(|other| ![node, leader].contains(other)).collect();
        let loyal = rest[0];
        let isolated = &rest[1..];
        for &far in isolated {
            for near in [leader, loyal] {
                run.apply(&Command::Cut { from: near, to: far, both: true });
            }
            run.apply(&Command::Cut { from: node, to: far, both: true });
        }
        run.wait_ms(1_100);

        for &far in isolated {
            run.apply(&Command::Heal { from: node, to: far, both: true });
        }
        run.apply(&Command::Cut { from: node, to: leader, both: true });
        run.apply(&Command::Cut { from: node, to: loyal, both: true });

        run.request(node, Op::TimeOut);
        run.wait_ms(60);
        if run.server(node).is_leader() {
            run.put(node, 2);
            run.wait_ms(60);
        }

        run.get(leader);
        run.wait_ms(10);
        run.assert_safe();
    }
}

/// Diss. §6.4.1 and §3.10: a leader that has sent TimeoutNow no longer relies on its lease, even after it has aborted
/// the transfer.
#[test]
fn a_transfer_ends_the_lease() {
    let mut run = lease_cluster().start();
    let leader = wait_for_leader(&mut run);
    run.put(leader, 1);
    run.wait_ms(60);
    let others: Vec<_> = [N1, N2, N3].into_iter().filter(|node| *node != leader).collect();

    // TimeoutNow arrives, and then the old leader is cut off.
    run.request(leader, Op::Transfer(others[0]));
    run.wait_ms(11);
    run.partition(&[&[leader], &others]);
    run.wait_ms(60);
    assert!(run.server(others[0]).is_leader());

    run.put(others[0], 2);
    run.wait_ms(60);
    for _ in 0..200 {
        run.get(leader);
        run.wait_ms(10);
    }
    run.assert_safe();
}
