//! The claims about logs (§5.3, §5.4; Figures 2, 3, 6, 7, 8).

use check::Status;
use sim::{Command, DiskMode, MessageAct, Outcome, Write};

use super::*;
use crate::raft::{AppendOutcome, Conflict, LEADER_COMPLETENESS, LogEnd, STATE_MACHINE_SAFETY, VoteRefusal};

/// Returns the outcomes in a follower's replies to AppendEntries.
fn outcomes(run: &Run, follower: NodeId) -> Vec<AppendOutcome> {
    let sent = run.trace().sent.iter().filter(|sent| sent.from == follower);
    sent.filter_map(|sent| match &sent.msg {
        Msg::AppendEntriesReply { outcome, .. } => Some(*outcome),
        _ => None,
    })
    .collect()
}

/// §5.3: the leader "appends the command to its log as a new entry, then issues AppendEntries RPCs
/// in parallel to each of the other servers … When the entry has been safely replicated, the leader
/// applies the entry to its state machine and returns the result of that execution to the client."
/// Followers learn of the commit from the next message.
#[test]
fn a_command_is_replicated_then_applied_then_answered() {
    let mut run = manual_cluster(5).start();
    run.elect(N1);

    let id = run.put(N1, 7);
    assert_eq!((run.log_terms(N1), run.x_at(N1)), (vec![1, 1], None));

    // The leader's write takes 1 ms, the request 10, the followers' writes 1, and the reply 10.
    run.wait_ms(21);
    assert_eq!(
        (run.answer(id), run.x_at(N1)),
        (None, None),
        "nothing is applied before a majority has the entry on disk"
    );

    run.wait_ms(1);
    assert_eq!((run.answer(id), run.x_at(N1)), (Some(&Ret::Kv(crate::raft::KvRet::Done)), Some(7)));
    assert_eq!((run.log_terms(N3), run.x_at(N3)), (vec![1, 1], None), "followers do not know yet that it is committed");

    run.wait_ms(100);
    assert!([N2, N3, N4, N5].iter().all(|&node| run.x_at(node) == Some(7)));
    run.assert_safe();
}

/// §5.3: an entry is committed "once the leader that created the entry has replicated it on a majority of the servers".
/// An entry that is only on a minority is not committed.
#[test]
fn an_entry_on_a_minority_is_not_committed() {
    let mut run = manual_cluster(5).start();
    run.elect(N1);
    run.wait_ms(60);
    run.partition(&[&[N1, N2], &[N3, N4, N5]]);
    let id = run.put(N1, 7);
    run.wait_ms(5_000);
    assert_eq!((run.answer(id), run.x_at(N1), run.log_terms(N2)), (None, None, vec![1, 1]));

    run.heal();
    run.wait_ms(100);
    assert!(run.answer(id).is_some());
    run.assert_safe();
}

/// §5.3: if followers "crash or run slowly, or if network packets are lost, the leader retries
/// AppendEntries RPCs indefinitely (even after it has responded to the client)".
#[test]
fn the_leader_retries_indefinitely() {
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    run.apply(&Command::Crash(N3));
    let id = run.put(N1, 7);
    run.wait_ms(9_000);
    assert!(run.answer(id).is_some());

    run.apply(&Command::Restart(N3));
    run.wait_ms(150);
    assert_eq!(run.x_at(N3), Some(7));
    run.assert_safe();
}

/// Figure 2, AppendEntries 1: "Reply false if term < currentTerm."
#[test]
fn entries_of_an_old_term_are_refused() {
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    run.partition(&[&[N1], &[N2, N3]]);
    run.elect(N2);
    run.heal();
    let id = run.put(N1, 7);
    run.wait_ms(60);
    assert!(outcomes(&run, N2).contains(&AppendOutcome::OldTerm));
    assert_eq!(run.answer(id), Some(&Ret::Unknown));
    assert_eq!([N1, N2, N3].map(|node| run.log_terms(node)), [vec![1, 2], vec![1, 2], vec![1, 2]]);
    run.assert_safe();
}

/// Figure 2, AppendEntries 2: "Reply false if log doesn't contain an entry at prevLogIndex whose
/// term matches prevLogTerm"; §5.3: the leader then goes back, and "eventually nextIndex will reach
/// a point where the leader and follower logs match".
#[test]
fn the_leader_backs_up_until_the_consistency_check_passes() {
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    run.partition(&[&[N1, N2], &[N3]]);
    for value in 0..5 {
        run.put(N1, value);
    }
    run.wait_ms(100);
    run.heal();
    run.wait_ms(200);
    let missed = Conflict { term: None, index: 2 };
    assert!(run.has_note(N3, &Note::RejectedEntries { conflict: missed }));
    assert_eq!(run.log_terms(N3), [1; 6]);
    assert_eq!(run.x_at(N3), Some(4));
    run.assert_safe();
}

/// Figure 2, AppendEntries 3: "If an existing entry conflicts with a new one (same index but
/// different terms), delete the existing entry and all that follow it"; Figure 6 and §5.3: the leader
/// "forces the followers' logs to duplicate its own".
#[test]
fn a_conflicting_entry_is_deleted_with_all_that_follow_it() {
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    run.partition(&[&[N1], &[N2, N3]]);
    let lost: Vec<_> = (0..3).map(|value| run.put(N1, value)).collect();
    run.wait_ms(20);
    run.elect(N2);
    let kept = run.put(N2, 9);
    run.wait_ms(60);
    assert_eq!((run.log_terms(N1), run.log_terms(N2)), (vec![1, 1, 1, 1], vec![1, 2, 2]));

    run.heal();
    run.wait_ms(200);
    assert!(run.has_note(N1, &Note::Truncated { from: 2, to: 4, is_conflict: true }));
    assert_eq!((run.log_terms(N1), run.x_at(N1)), (vec![1, 2, 2], Some(9)));

    // When it steps down, the old leader cannot know that its entries are lost, so their outcome is unknown.
    assert!(lost.iter().all(|&id| run.answer(id) == Some(&Ret::Unknown)));
    assert!(run.answer(kept).is_some());
    run.assert_safe();
}

/// Returns the ids of the messages that are carrying entries from one server to another.
fn in_flight(run: &Run, from: NodeId, to: NodeId) -> Vec<sim::MessageId> {
    let flights = run.world().flights().into_iter();
    flights
        .filter(|flight| {
            (flight.id.from, flight.id.to) == (from, to)
                && matches!(&flight.msg, Msg::AppendEntries(request) if !request.entries.is_empty())
        })
        .map(|flight| flight.id)
        .collect()
}

/// Figure 2, AppendEntries 3 and 4: only a *conflict* deletes, and only entries "not already in the
/// log" are appended. A late copy of an older message deletes nothing and adds nothing.
#[test]
fn a_late_copy_of_older_entries_changes_nothing() {
    let mut run = late_copy(&manual_cluster(3));
    assert_eq!(run.log_terms(N2), [1, 1, 1]);

    run.wait_ms(200);
    assert_eq!((run.log_terms(N2), run.x_at(N2)), (vec![1, 1, 1], Some(2)));
    run.assert_safe();

    // With the bug, the late copy makes n2 delete an entry that n1 has counted. n3 never had the entry, so it is lost
    // if n1 crashes before the next heartbeat.
    let mut run = late_copy(&manual_cluster(3).with(|config| config.bugs.truncates_always = true));
    assert_eq!(run.log_terms(N2), [1, 1]);

    run.apply(&Command::Crash(N1));
    run.request(N3, Op::TimeOut);
    run.wait_ms(60);
    assert_eq!(run.status(LEADER_COMPLETENESS), Status::Violated);
}

/// Commits two writes with n2's help, then delivers a delayed duplicate of the first one to n2.
fn late_copy(cluster: &Cluster) -> Run {
    let mut run = cluster.start();
    run.elect(N1);
    run.wait_ms(60);

    run.put(N1, 1);
    run.wait_ms(2);
    let id = in_flight(&run, N1, N2)[0];
    run.apply(&Command::Message { id, act: MessageAct::Duplicate });
    let copy = sim::MessageId { copy: 2, ..id };
    run.apply(&Command::Message { id: copy, act: MessageAct::Hold });
    run.wait_ms(25);

    run.apply(&Command::Cut { from: N1, to: N3, both: true });
    let id = run.put(N1, 2);
    run.wait_ms(23);
    assert!(run.answer(id).is_some());
    assert_eq!(run.log_terms(N2), [1, 1, 1]);

    run.apply(&Command::Message { id: copy, act: MessageAct::Deliver });
    run.wait_ms(1);
    run
}

/// Figure 2, AppendEntries 5: "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit,
/// index of last new entry)": a follower must not mistake its own entries for the leader's.
#[test]
fn a_follower_commits_only_verified_entries() {
    let run_with = |bugs: Bugs| {
        let mut run = manual_cluster(3).with(|config| config.bugs = bugs).start();
        run.elect(N1);
        run.wait_ms(60);

        run.partition(&[&[N1], &[N2, N3]]);
        for value in 0..3 {
            run.put(N1, value);
        }

        run.elect(N2);
        for value in 10..14 {
            run.put(N2, value);
        }
        run.wait_ms(100);
        assert_eq!((run.server(N2).commit_index, run.server(N1).commit_index), (6, 1));

        run.heal();
        run.wait_ms(100);
        run
    };
    let run = run_with(Bugs::default());

    // The first message after the heal has a commit index of 6. n1 has four entries, three of which the leader lacks.
    assert!(run.has_note(N1, &Note::Truncated { from: 2, to: 4, is_conflict: true }));
    assert_eq!((run.log_terms(N1), run.x_at(N1)), (vec![1, 2, 2, 2, 2, 2], Some(13)));
    run.assert_safe();

    let run = run_with(Bugs { commits_beyond_verified: true, ..Bugs::default() });
    assert_eq!(run.status(STATE_MACHINE_SAFETY), Status::Violated);
}

/// Figure 2, RequestVote 2, and §5.4.1: "the voter denies its vote if its own log is more
/// up-to-date than that of the candidate": the later last term wins, then the longer log.
#[test]
fn a_voter_refuses_a_candidate_whose_log_is_less_up_to_date() {
    // Same term, longer log.
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    run.partition(&[&[N1, N2], &[N3]]);
    run.put(N1, 7);
    run.wait_ms(60);
    run.apply(&Command::Crash(N1));
    run.heal();
    run.request(N3, Op::TimeOut);
    run.wait_ms(60);
    let reason = VoteRefusal::LogBehind { own: LogEnd { term: 1, index: 2 }, candidate: LogEnd { term: 1, index: 1 } };
    let refused = Note::RefusedVote { term: 2, candidate: N3, reason, pre_vote: false };
    assert!(run.has_note(N2, &refused) && run.leaders().is_empty());

    run.elect(N2);
    run.wait_ms(40);
    assert_eq!(run.x_at(N2), Some(7));
    run.assert_safe();

    // A later term wins over a longer log: n1's three entries of term 1 against one of term 2.
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    run.partition(&[&[N1], &[N2, N3]]);
    for value in 0..3 {
        run.put(N1, value);
    }

    run.elect(N2);
    run.restart(N1);
    run.heal();
    run.restart(N2);
    run.request(N1, Op::TimeOut);
    run.wait_ms(60);
    run.request(N1, Op::TimeOut);
    run.wait_ms(60);
    let reason = VoteRefusal::LogBehind { own: LogEnd { term: 2, index: 2 }, candidate: LogEnd { term: 1, index: 4 } };
    assert!(run.has_note(N3, &Note::RefusedVote { term: 3, candidate: N1, reason, pre_vote: false }));
    assert!(run.leaders().is_empty());
    run.assert_safe();
}

/// §5.4.1: without the election restriction, a server that lacks committed entries can become the leader.
#[test]
fn without_the_election_restriction_committed_entries_vanish() {
    for bug in [false, true] {
        let mut run = manual_cluster(3).with(|config| config.bugs.no_log_check = bug).start();
        run.elect(N1);

        run.partition(&[&[N1, N2], &[N3]]);
        let id = run.put(N1, 7);
        run.wait_ms(60);
        assert!(run.answer(id).is_some());

        run.apply(&Command::Crash(N1));
        run.heal();
        run.request(N3, Op::TimeOut);
        run.wait_ms(60);
        assert_eq!(run.violated().contains(&LEADER_COMPLETENESS.id), bug);
    }
}

/// Figure 3 and §5.3, Log Matching: "If two logs contain an entry with the same index and term, then
/// the logs are identical in all entries up through the given index", compared here entry by entry
/// for all pairs of servers and, at the end, on disk; and Leader Append-Only.
#[test]
fn logs_match_under_faults() {
    let mut compared = 0;
    let mut differing = 0;
    for seed in 0..120 {
        let cluster = timed_cluster(seed).with(|config| {
            config.clients = 2;
            config.workload_us = 60 * MS;
        });
        let run = run_safely(&cluster, &faults(seed), 500 * MS + seed * 25_123);

        let logs: Vec<Vec<Entry>> = run
            .world()
            .node_ids()
            .take(5)
            .flat_map(|node| {
                let disk = run.world().disk(node).entries().to_vec();
                [disk]
                    .into_iter()
                    .chain(run.world().node(node).and_then(Raft::server).map(|server| server.log.entries().to_vec()))
            })
            .collect();

        for (position, a) in logs.iter().enumerate() {
            for b in &logs[..position] {
                let same = a.iter().zip(b).rposition(|(x, y)| (x.index, x.term) == (y.index, y.term));
                let shared = same.map_or(0, |last| last + 1);
                assert_eq!(a[..shared], b[..shared], "seed {seed}");
                compared += shared;
                differing += u32::from(a.len().min(b.len()) > shared);
            }
        }
    }

    assert!(compared > 10_000 && differing > 10, "{compared} entries compared, {differing} pairs of logs differ");
}

/// The logs of Figure 7 when the leader of term 8 is elected: the leader's, then those of followers (a) to (f).
const FIGURE_7: [&[Term]; 7] = [
    &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6],
    &[1, 1, 1, 4, 4, 5, 5, 6, 6],
    &[1, 1, 1, 4],
    &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
    &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
    &[1, 1, 1, 4, 4, 4, 4],
    &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
];

/// Drives seven servers to the logs of Figure 7, following §5.3. n1 is the future leader, and n2 to n7 are (a) to (f).
/// The first entry of each term is the leader's no-op.
fn figure_7() -> Run {
    let [a, b, c, d, e, f] = [N2, N3, N4, N5, N6, N7];
    let mut run = manual_cluster(7).start();
    let put_many = |run: &mut Run, node, count: i64| {
        for value in 0..count {
            run.put(node, value);
        }
    };
    run.elect(N1);
    put_many(&mut run, N1, 2);
    run.wait_ms(30);

    // (f) "was the leader for term 2, added several entries to its log, then crashed before
    // committing any of them; it restarted quickly, became leader for term 3, and added a few more".
    run.elect_and_mute(f);
    put_many(&mut run, f, 2);
    run.wait_ms(10);
    run.restart(f);
    run.heal();
    run.elect_and_mute(f);
    put_many(&mut run, f, 4);
    run.wait_ms(10);

    // Term 4: (e) replicates one entry to all but (f), a second to all but (b) and (f), and two more to no follower.
    run.partition(&[&[f], &[N1, a, b, c, d, e]]);
    run.heal();
    run.partition(&[&[f], &[N1, a, b, c, d, e]]);
    run.elect(e);
    run.partition(&[&[b], &[N1, a, c, d, e]]);
    put_many(&mut run, e, 1);
    run.wait_ms(30);
    run.partition(&[&[e], &[N1, a, c, d]]);
    put_many(&mut run, e, 2);

    // Term 5: n1, with (a), (c) and (d).
    run.elect(N1);
    put_many(&mut run, N1, 1);
    run.wait_ms(30);

    // Term 6: (c) replicates two entries to n1, (a) and (d), a third to n1 and (d), a fourth to no follower.
    run.elect(c);
    put_many(&mut run, c, 1);
    run.wait_ms(30);
    run.partition(&[&[a], &[N1, c, d]]);
    put_many(&mut run, c, 1);
    run.wait_ms(30);
    run.partition(&[&[c], &[N1, d]]);
    put_many(&mut run, c, 1);
    run.wait_ms(10);

    // Term 7: (d), elected by n1, (a) and (b), which get none of its entries.
    for (one, other) in [(d, N1), (d, a), (d, b)] {
        run.apply(&Command::Heal { from: one, to: other, both: true });
    }

    run.elect_and_mute(d);
    put_many(&mut run, d, 1);
    run.wait_ms(10);

    // All servers crash, and restart from their disks.
    for node in run.world().node_ids().collect::<Vec<_>>() {
        run.restart(node);
    }

    run.heal();
    run
}

/// Figure 7: "When the leader at the top comes to power, it is possible that any of scenarios (a–f)
/// could occur in follower logs"; §5.3: the leader brings each of them in line with its own, and with
/// the optimization "one AppendEntries RPC will be required for each term with conflicting entries,
/// rather than one RPC per entry".
#[test]
fn the_leader_of_figure_7_repairs_every_follower() {
    let mut run = figure_7();
    assert_eq!([N1, N2, N3, N4, N5, N6, N7].map(|node| run.log_terms(node)), FIGURE_7.map(<[Term]>::to_vec));

    let before = run.trace().records.len();
    run.request(N1, Op::TimeOut);
    run.wait_ms(200);
    assert_eq!(run.leaders(), [N1]);
    assert_eq!(run.server(N1).current_term, 8);

    let mut leader_terms = FIGURE_7[0].to_vec();
    leader_terms.push(8);

    // The number of rejections by each follower. (a) and (b) are too short. (c) and (d) have extra entries, which show
    // only when the entry of term 8 conflicts with them. (e) is too short, and then conflicts in term 4, which the
    // leader also has. (f) conflicts in term 3 and then in term 2, neither of which the leader has.
    let refusals = [1, 1, 0, 0, 2, 2];
    for ((node, expected), old_terms) in [N2, N3, N4, N5, N6, N7].into_iter().zip(refusals).zip(&FIGURE_7[1..]) {
        assert_eq!(run.log_terms(node), leader_terms, "{node:?}");

        let records = run.trace().records[before..].iter().filter(|record| record.event.node() == Some(node));
        let notes: Vec<_> = records.flat_map(Record::notes).collect();
        let refused = notes.iter().filter(|note| matches!(note, Note::RejectedEntries { .. })).count();
        assert_eq!(refused, expected, "{node:?} with {old_terms:?}");

        let truncated = notes.iter().find_map(|note| match note {
            Note::Truncated { from, to, .. } => Some((*from, *to)),
            _ => None,
        });
        let matching = old_terms.iter().zip(&leader_terms).take_while(|(a, b)| a == b).count();
        let expected = (matching < old_terms.len()).then_some((matching as u64 + 1, old_terms.len() as u64));
        assert_eq!(truncated, expected, "{node:?} keeps exactly the matching prefix");
    }
    run.assert_safe();
}

/// Drives five servers through Figure 8, up to S1's election in (c). S1 to S5 are n1 to n5. The figure's entry at index
/// 2 is 16 entries here. They fill one message, so the no-op of the new term, which the figure lacks, is sent
/// separately.
fn figure_8(bugs: Bugs) -> Run {
    let mut run = manual_cluster(5).with(|config| config.bugs = bugs).start();
    run.elect(N1);
    run.wait_ms(60);

    // (a) S1 is leader (of term 2) and partially replicates the log entries at index 2.
    run.restart(N1);
    run.request(N1, Op::TimeOut);
    run.wait_ms(15);
    for to in [N3, N4, N5] {
        run.apply(&Command::Cut { from: N1, to, both: false });
    }
    run.wait_ms(15);
    for value in 0..15 {
        run.put(N1, value);
    }
    run.wait_ms(60);
    assert_eq!([N1, N2, N3].map(|node| run.log_terms(node).len()), [17, 17, 1]);

    // (b) S1 crashes; S5 is elected leader for term 3 with votes from S3, S4, and itself, and accepts
    // a different entry at log index 2.
    run.apply(&Command::Crash(N1));
    run.elect_and_mute(N5);
    assert_eq!((run.log_terms(N5), run.log_terms(N3)), (vec![1, 3], vec![1]));

    // (c) S5 crashes; S1 restarts, is elected leader, and continues replication. At this point, the
    // log entries from term 2 have been replicated on a majority of the servers, but are not committed.
    run.apply(&Command::Crash(N5));
    run.apply(&Command::Restart(N1));
    run.heal();
    run.partition(&[&[N1, N2, N3], &[N4, N5]]);
    run.elect_in_term(N1, 4);
    run
}

impl Run {
    /// Forces elections until a server reaches `term`, which it must win.
    fn elect_in_term(&mut self, node: NodeId, term: Term) {
        while self.server(node).current_term < term {
            self.request(node, Op::TimeOut);
            self.wait_ms(22);
        }

        // The deciding vote arrives next.
        self.wait_ms(1);
        assert!(self.server(node).is_leader());
    }
}

/// Figure 8 and §5.4.2: "a leader cannot determine commitment using log entries from older terms". In (d), S5 wins with
/// the votes of S3 and S4, and overwrites entries that were on a majority. That is safe, because the entries were not
/// committed. With the bug, S1 has committed them by counting replicas.
#[test]
fn figure_8_an_entry_on_a_majority_can_still_be_overwritten() {
    for bug in [false, true] {
        let mut run = figure_8(Bugs { commits_old_terms: bug, ..Bugs::default() });

        // n3 rejects the entry of term 4, then receives and acknowledges the 16 entries of term 2.
        while run.server(N1).leader_state().unwrap().progress[&N3].match_index < 17 {
            run.wait_ms(1);
        }
        assert_eq!([N1, N2, N3].map(|node| run.log_terms(node)[16]), [2, 2, 2], "on a majority");
        assert_eq!(run.server(N1).commit_index, if bug { 17 } else { 0 });

        // (d) S1 crashes again; S5 "could be elected leader (with votes from S2, S3, and S4) and
        // overwrite the entry with its own entry from term 3".
        run.partition(&[&[N1], &[N2, N3, N4, N5]]);
        run.apply(&Command::Crash(N1));
        run.heal();
        run.apply(&Command::Restart(N5));
        while !run.server(N5).is_leader() {
            run.request(N5, Op::TimeOut);
            run.wait_ms(60);
        }
        run.wait_ms(100);
        assert_eq!(run.log_terms(N3)[..2], [1, 3]);

        let violated = run.violated();
        assert_eq!(violated.contains(&LEADER_COMPLETENESS.id), bug, "{violated:?}");
    }
}

/// Figure 8 (e): "if S1 replicates an entry from its current term on a majority of the servers before
/// crashing, then this entry is committed (S5 cannot win an election). At this point all preceding
/// entries in the log are committed as well."
#[test]
fn figure_8_an_entry_of_the_current_term_commits_all_earlier_ones() {
    let mut run = figure_8(Bugs::default());
    run.wait_ms(120);
    assert_eq!([N1, N2, N3].map(|node| run.log_terms(node).len()), [18, 18, 18]);
    assert_eq!((run.server(N1).commit_index, run.x_at(N1)), (18, Some(14)));

    run.apply(&Command::Crash(N1));
    run.heal();
    run.apply(&Command::Restart(N5));
    for _ in 0..5 {
        run.request(N5, Op::TimeOut);
        run.wait_ms(60);
    }

    assert!(!run.server(N5).is_leader());

    run.elect_in_term(N2, run.server(N5).current_term + 1);
    run.wait_ms(200);
    assert_eq!([N3, N4, N5].map(|node| run.x_at(node)), [Some(14); 3]);
    run.assert_safe();
}

/// §5.4.2: "Raft never commits log entries from previous terms by counting replicas. Only log entries
/// from the leader's current term are committed by counting replicas; once an entry from the current
/// term has been committed in this way, then all prior entries are committed indirectly."
#[test]
fn under_faults_a_leader_commits_only_entries_of_its_own_term() {
    let mut commits = 0;
    for seed in 0..40 {
        let cluster = timed_cluster(seed).with(|config| {
            config.clients = 2;
            config.workload_us = 60 * MS;
        });
        let mut run = cluster.start();
        let plan = faults(seed);

        let mut before = [0; 5];
        while run.driver.step(&plan, 4_000 * MS) {
            for node in [N1, N2, N3, N4, N5] {
                let Some(server) = run.world().node(node).and_then(Raft::server) else { continue };
                if server.commit_index > before[node.index()] && server.is_leader() {
                    assert_eq!(server.log.term_at(server.commit_index), Some(server.current_term), "seed {seed}");
                    commits += 1;
                }
                before[node.index()] = server.commit_index;
            }
        }
        run.assert_safe();
    }

    assert!(commits > 500, "only {commits} commits");
}

/// §8: "Raft handles this by having each leader commit a blank no-op entry into the log at the start
/// of its term", which also commits its predecessor's entries.
#[test]
fn a_term_begins_with_a_no_op() {
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    run.put(N1, 7);

    // n2 and n3 have the entry, but no server knows yet that a majority has it.
    run.wait_ms(13);
    run.partition(&[&[N1], &[N2, N3]]);
    assert_eq!([N1, N2, N3].map(|node| run.server(node).commit_index), [1, 1, 1]);

    run.elect(N2);
    assert_eq!((run.log_terms(N2), run.x_at(N2)), (vec![1, 1, 2], Some(7)));
    assert_eq!(run.server(N2).log.entry(3).unwrap().payload, Payload::Noop);
    run.assert_safe();
}

/// Figure 2: the log is "updated on stable storage before responding to RPCs". A follower with a slow disk replies
/// late, and one that crashes first never replies.
#[test]
fn entries_are_on_disk_before_they_are_acknowledged() {
    let run_with = |bugs: Bugs| {
        let mut run = manual_cluster(3).with(|config| config.bugs = bugs).start();
        run.elect(N1);
        run.wait_ms(60);

        run.partition(&[&[N1, N2], &[N3]]);
        for node in [N1, N2] {
            run.apply(&Command::Disk { node, mode: DiskMode::LoseUnsynced, sync_us: None });
        }
        let id = run.put(N1, 7);

        // n2 has the entry in memory at 11 ms, and on disk at 12 ms. With the bug, its reply leaves at 11 ms.
        run.wait_ms(11);
        run.apply(&Command::Crash(N2));
        run.wait_ms(20);
        let answered = run.answer(id).is_some();

        run.apply(&Command::Crash(N1));
        run.apply(&Command::Restart(N2));
        run.heal();
        run.request(N3, Op::TimeOut);
        run.wait_ms(60);
        assert!(run.server(N3).is_leader());

        (answered, run.violated())
    };
    assert_eq!(run_with(Bugs::default()), (false, vec![]));

    let (answered, violated) = run_with(Bugs { acks_before_fsync: true, ..Bugs::default() });
    assert!(answered && violated.contains(&LEADER_COMPLETENESS.id), "{violated:?}");
}

/// The leader counts its own copy of an entry, so that copy is on its disk before the entry is sent.
#[test]
fn a_leader_writes_an_entry_to_disk_before_sending_it() {
    let mut cluster = manual_cluster(3);
    cluster.disk_sync_us = (20 * MS, 20 * MS);
    let mut run = cluster.start();
    run.request(N1, Op::TimeOut);
    run.wait_ms(300);

    let asked_us = run.world().time_us();
    run.put(N1, 7);
    let synced_us = run.trace().records.last().unwrap().outcomes.iter().find_map(|outcome| match outcome {
        Outcome::Wrote { write: Write::Append(_), due_us } => Some(*due_us),
        _ => None,
    });
    run.wait_ms(100);

    let first_sent = run.trace().sent.iter().find(|Sent { time_us, msg, .. }| {
        *time_us >= asked_us && matches!(msg, Msg::AppendEntries(request) if !request.entries.is_empty())
    });
    assert!(first_sent.unwrap().time_us >= synced_us.unwrap());
    run.assert_safe();
}

/// Without the consistency check of §5.3, logs that share an index and term can differ before it.
#[test]
fn without_the_consistency_check_logs_do_not_match() {
    for bug in [false, true] {
        let mut run = manual_cluster(3).with(|config| config.bugs.no_consistency_check = bug).start();
        run.elect(N1);

        run.partition(&[&[N1], &[N2, N3]]);
        for value in 0..3 {
            run.put(N1, value);
        }

        run.elect(N2);
        run.put(N2, 8);
        run.put(N2, 9);
        run.wait_ms(60);

        run.heal();
        run.wait_ms(60);
        run.put(N2, 10);
        run.wait_ms(100);
        assert_eq!(!run.violated().is_empty(), bug, "{:?}", run.violated());
    }
}

/// A direct request is never replayed or silently dropped: if its leader is deposed, the outcome is reported as
/// unknown.
#[test]
fn a_deposed_leader_answers_pending_requests_as_unknown() {
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    run.partition(&[&[N1], &[N2, N3]]);
    let write = run.put(N1, 7);
    let read = run.get(N1);
    run.elect(N2);
    assert_eq!((run.answer(write), run.answer(read)), (None, None));

    run.heal();
    run.wait_ms(60);
    assert_eq!((run.answer(write), run.answer(read)), (Some(&Ret::Unknown), Some(&Ret::Unknown)));
    run.assert_safe();
}
