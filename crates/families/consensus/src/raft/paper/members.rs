//! The claims about membership changes: one server at a time (diss. §4), with Ongaro's correction of July 2015 ("bug in
//! single-server membership changes", raft-dev), and several servers at once (§6).

use check::Status;
use sim::{Command, Set};

use super::*;
use crate::raft::{EVENTUALLY_A_LEADER, LEADER_COMPLETENESS, Members, RefusalReason, StepDownReason};

fn set(nodes: &[NodeId]) -> Set<NodeId> {
    nodes.iter().copied().collect()
}

/// Starts a cluster with one spare machine.
fn with_spare(servers: u32) -> Run {
    let mut cluster = manual_cluster(servers);
    cluster.spare = 1;
    cluster.start()
}

/// Diss. §4.1: "When the leader receives a request to add or remove a server from its current
/// configuration, it appends the new configuration as an entry in its log and replicates that entry";
/// "the new configuration takes effect on each server as soon as it is added to that server's log".
#[test]
fn an_added_server_gets_the_log_and_counts_toward_the_majority() {
    let mut run = with_spare(3);
    run.elect(N1);
    run.put(N1, 7);
    run.wait_ms(60);
    assert!(run.server(N4).members().is_empty());

    let id = run.request(N1, Op::AddServer(N4));
    assert_eq!(run.server(N1).members(), &set(&[N1, N2, N3, N4]), "the configuration applies once it is in the log");
    assert_eq!(run.answer(id), None, "the change is not committed yet");

    run.wait_ms(200);
    assert_eq!(run.answer(id), Some(&Ret::Changed));

    for node in [N2, N3, N4] {
        assert_eq!(run.server(node).members(), &set(&[N1, N2, N3, N4]));
    }

    assert_eq!((run.x_at(N4), run.log_terms(N4)), (Some(7), run.log_terms(N1)));

    // n4 counts toward the majority: three of four servers can commit, but two cannot.
    run.apply(&Command::Crash(N2));
    let id = run.put(N1, 8);
    run.wait_ms(60);
    assert!(run.answer(id).is_some());

    run.apply(&Command::Crash(N3));
    let id = run.put(N1, 9);
    run.wait_ms(300);
    assert_eq!(run.answer(id), None);
    run.assert_safe();
}

/// A machine outside the configuration never campaigns.
#[test]
fn a_non_member_never_campaigns() {
    let mut cluster = timed_cluster(1);
    cluster.spare = 2;
    let run = run_safely(&cluster, &[], 5_000 * MS);
    let never_campaigns = |node| run.notes(node).iter().all(|(_, note)| !matches!(note, Note::BecameCandidate { .. }));
    assert!(never_campaigns(N6) && never_campaigns(N7) && run.leaders().len() == 1);
}

/// Diss. §4.1: a removed server no longer counts toward the majority.
#[test]
fn a_removed_server_no_longer_counts_toward_the_majority() {
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    let id = run.request(N1, Op::RemoveServer(N3));
    run.wait_ms(60);
    assert_eq!(run.answer(id), Some(&Ret::Changed));
    assert_eq!([N1, N2].map(|node| run.server(node).members().clone()), [set(&[N1, N2]), set(&[N1, N2])]);

    run.apply(&Command::Crash(N2));
    let id = run.put(N1, 7);
    run.wait_ms(300);
    assert_eq!(run.answer(id), None, "n3 no longer counts");

    run.apply(&Command::Restart(N2));
    run.wait_ms(300);
    assert!(run.answer(id).is_some() && run.x_at(N3).is_none());
    run.assert_safe();
}

/// Diss. §4.2.2: "a leader that is removed from the configuration steps down once the C_new entry is
/// committed"; until then it "replicates log entries but does not count itself in majorities".
#[test]
fn a_leader_that_removes_itself_steps_down_once_that_is_committed() {
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    run.partition(&[&[N1, N2], &[N3]]);
    let id = run.request(N1, Op::RemoveServer(N1));
    run.wait_ms(300);
    assert_eq!((run.answer(id), run.leaders()), (None, vec![N1]), "the new configuration needs both n2 and n3");

    run.heal();
    run.wait_ms(200);
    assert_eq!((run.answer(id), run.leaders()), (Some(&Ret::Changed), vec![]));
    assert!(run.has_note(N1, &Note::SteppedDown { term: 1, was_leader: true, reason: StepDownReason::Removed }));

    run.elect(N2);
    let id = run.put(N2, 7);
    run.wait_ms(60);
    assert!(run.answer(id).is_some());
    assert_eq!(run.x_at(N1), None);
    run.assert_safe();
}

/// Diss. §4.2.2: "a server that is not part of its own latest configuration should still start new
/// elections, as it might still be needed until the C_new entry is committed. It does not count its
/// own vote in elections unless it is part of its latest configuration."
#[test]
fn a_server_whose_removal_is_uncommitted_can_still_be_elected() {
    let mut run = timed_cluster(1).with(|config| config.servers = 4).start();
    run.request(N1, Op::TimeOut);
    run.wait_ms(150);
    assert_eq!(run.leaders(), [N1]);

    // Only n1 has the entry that removes it, and n4 is down. n2 and n3 still count four members, so they need a third
    // vote, which n1 refuses because its log is longer. n1's own configuration is n2, n3 and n4, so the votes of n2 and
    // n3 elect it.
    run.apply(&Command::Crash(N4));
    run.mute(N1);
    run.request(N1, Op::RemoveServer(N1));
    run.wait_ms(10);
    run.restart(N1);
    run.heal();
    run.wait_ms(4_000);
    assert_eq!(run.leaders().len(), 1);
    assert!(run.notes(N1).iter().any(|(_, note)| matches!(note, Note::BecameLeader { votes: 2, .. })));
    run.assert_safe();

    run.apply(&Command::Restart(N4));
    run.wait_ms(4_000);
    assert_eq!(run.status(EVENTUALLY_A_LEADER), Status::Met);
    run.assert_safe();
}

/// Diss. §4.2.3: a removed server "will not receive heartbeats, so it will time out and start new elections". With the
/// vote guard, those elections do not disrupt the cluster.
#[test]
fn the_vote_guard_keeps_a_removed_server_from_disrupting_the_cluster() {
    let run_with_guard = |guarded: bool| {
        let mut run = timed_cluster(4).with(|config| config.vote_guard = guarded).start();
        run.wait_ms(2_000);

        let [leader] = run.leaders()[..] else { panic!("expected one leader") };
        let removed = [N1, N2, N3, N4, N5].into_iter().find(|node| *node != leader).unwrap();
        let id = run.request(leader, Op::RemoveServer(removed));
        run.wait_ms(8_000);

        assert_eq!(run.answer(id), Some(&Ret::Changed));
        run.assert_safe();
        assert!(run.notes(removed).iter().any(|(_, note)| matches!(note, Note::BecameCandidate { term } if *term > 3)));
        assert_eq!(run.status(EVENTUALLY_A_LEADER) == Status::Violated, !guarded, "liveness requires a stable leader");

        let term = run.server(leader).current_term;
        (term, run.leaders() == [leader], run.oracle().leaders().count())
    };
    assert_eq!(run_with_guard(true), (1, true, 1));

    let (term, _, leaders) = run_with_guard(false);
    assert!(
        term > 10 && leaders > 5,
        "expected disruption without the guard, found {leaders} leaders up to term {term}"
    );
}

/// Diss. §4.2.2: once its removal has committed, a server never campaigns, whether its timer fires or it is told to.
#[test]
fn a_removed_leader_does_not_campaign() {
    let mut run = timed_cluster(1).start();
    run.wait_ms(1_000);
    let [removed] = run.leaders()[..] else { panic!("expected one leader") };
    run.request(removed, Op::RemoveServer(removed));
    run.wait_ms(50);
    assert!(run.has_note(removed, &Note::SteppedDown { term: 1, was_leader: true, reason: StepDownReason::Removed }));

    let asked = run.request(removed, Op::TimeOut);
    assert_eq!(run.answer(asked), Some(&Ret::Refused(RefusalReason::NotAMember)));

    run.wait_ms(5_000);
    let campaigns = run.notes(removed).iter().filter(|(_, note)| matches!(note, Note::BecameCandidate { .. })).count();
    assert_eq!(campaigns, 1, "its only campaign was before its removal");

    let [leader] = run.leaders()[..] else { panic!("expected one leader") };
    assert_ne!(leader, removed);
    run.assert_safe();
}

/// A server that does not know that its removal has committed may campaign (diss. §4.2.2) and win. It steps down as
/// soon as it learns of the commit.
#[test]
fn a_removed_server_that_wins_steps_down_once_it_learns_of_the_commit() {
    let mut run = manual_cluster(3).start();
    run.elect(N1);

    run.request(N1, Op::RemoveServer(N1));
    run.wait_ms(60);
    assert_eq!(run.leaders(), []);

    run.restart(N1);
    run.request(N1, Op::TimeOut);
    run.wait_ms(60);
    assert!(run.has_note(N1, &Note::BecameLeader { term: 2, votes: 2 }));
    assert!(run.has_note(N1, &Note::SteppedDown { term: 2, was_leader: true, reason: StepDownReason::Removed }));

    run.elect(N2);
    run.assert_safe();
}

/// Diss. §4.1: "the leader … can only begin another change once the previous one has committed". With two changes at
/// once, two majorities need not overlap.
#[test]
fn a_second_change_is_refused_until_the_first_commits() {
    for bug in [false, true] {
        let mut run = manual_cluster(5).with(|config| config.bugs.overlapping_changes = bug).start();
        run.elect(N1);
        run.wait_ms(60);
        run.partition(&[&[N1, N2], &[N3, N4, N5]]);
        run.request(N1, Op::RemoveServer(N5));
        let second = run.request(N1, Op::RemoveServer(N4));
        run.wait_ms(60);

        // n1 and n2 are a majority of n1 to n3, and n3 to n5 are a majority of all five.
        let expected = if bug { Ret::Changed } else { Ret::Refused(RefusalReason::ChangeUnderWay) };
        assert_eq!(run.answer(second), Some(&expected));

        run.elect(N3);
        assert_eq!(run.status(LEADER_COMPLETENESS), if bug { Status::Violated } else { Status::Holds });

        if bug {
            // The two majorities commit different entries at the same index.
            run.put(N3, 1);
            run.put(N3, 2);
            run.wait_ms(60);
            assert!(run.violated().contains(&"state-machine-safety"), "{:?}", run.violated());
        } else {
            run.assert_safe();
        }
    }
}

/// Ongaro, July 2015: "a leader may not append a new configuration entry until it has committed an entry from its
/// current term". Otherwise the new change and an uncommitted one from an older term can have disjoint majorities.
#[test]
fn a_change_is_refused_before_the_first_commit_of_the_term() {
    for bug in [false, true] {
        let mut cluster = manual_cluster(4).with(|config| config.bugs.change_before_own_term = bug);
        cluster.spare = 1;
        let mut run = cluster.start();
        run.elect(N1);
        run.wait_ms(60);

        // n1 adds n5; the entry reaches only n5.
        run.partition(&[&[N1, N5], &[N2, N3, N4]]);
        run.request(N1, Op::AddServer(N5));
        run.wait_ms(150);
        assert_eq!(run.server(N5).members().len(), 5);

        // n2 is elected for term 2 by n3 and n4, and removes n1; the entry reaches n3.
        run.request(N2, Op::TimeOut);
        run.wait_ms(15);
        run.apply(&Command::Cut { from: N2, to: N4, both: false });
        run.wait_ms(9);
        assert!(run.server(N2).is_leader());

        let change = run.request(N2, Op::RemoveServer(N1));
        run.wait_ms(60);
        let expected = if bug { Ret::Changed } else { Ret::Refused(RefusalReason::NothingCommittedYet) };
        assert_eq!(run.answer(change), Some(&expected));

        // n1 is elected for term 3 by n4 and n5, a majority of the five members in its configuration.
        run.partition(&[&[N2, N3], &[N1, N4, N5]]);
        run.apply(&Command::Heal { from: N1, to: N4, both: true });
        run.restart(N1);
        run.request(N1, Op::TimeOut);
        run.wait_ms(40);
        run.request(N1, Op::TimeOut);
        run.wait_ms(60);
        assert_eq!((run.server(N1).is_leader(), run.server(N1).current_term), (true, 3));
        assert_eq!(run.status(LEADER_COMPLETENESS), if bug { Status::Violated } else { Status::Holds });
    }
}

/// Diss. §4.1: an uncommitted change survives a restart, but is rolled back if its entry is overwritten. The previous
/// configuration then applies again.
#[test]
fn an_overwritten_change_is_rolled_back() {
    let mut run = manual_cluster(5).start();
    run.elect(N1);
    run.wait_ms(60);
    run.partition(&[&[N1], &[N2, N3, N4, N5]]);
    run.request(N1, Op::RemoveServer(N5));
    run.wait_ms(10);
    assert_eq!(run.server(N1).members().len(), 4);

    run.restart(N1);
    assert_eq!(run.server(N1).members().len(), 4, "the change is restored from the log");

    run.elect(N2);
    run.heal();
    run.wait_ms(100);
    assert_eq!(run.server(N1).members().len(), 5);
    run.assert_safe();
}

/// A server that installs a snapshot adopts its configuration, and reports that in a note.
#[test]
fn installing_a_snapshot_adopts_its_configuration() {
    let mut run = manual_cluster(5).with(|config| config.snapshot_every = 5).start();
    run.elect(N1);

    run.partition(&[&[N1, N2, N3, N5], &[N4]]);
    run.request(N1, Op::RemoveServer(N5));
    run.wait_ms(60);
    for value in 0..12 {
        run.put(N1, value);
        run.wait_ms(30);
    }

    run.heal();
    run.wait_ms(200);
    assert_eq!(run.server(N4).members(), &set(&[N1, N2, N3, N4]));
    assert!(run.has_note(N4, &Note::MembersChanged { members: set(&[N1, N2, N3, N4]).into() }));

    run.restart(N4);
    assert_eq!(run.server(N4).members(), &set(&[N1, N2, N3, N4]));
    run.assert_safe();
}

/// Returns a cluster of five servers and two spare machines.
fn five_and_two() -> Cluster {
    Cluster { spare: 2, ..manual_cluster(5) }
}

/// Returns the joint configuration whose old members are n1 to n5 and whose new members are `new`.
fn joint(new: &[NodeId]) -> Members {
    Members::joint(&set(&[N1, N2, N3, N4, N5]), &set(new))
}

/// §6: "the cluster first switches to a transitional configuration we call joint consensus; once the
/// joint consensus has been committed, the system then transitions to the new configuration."
#[test]
fn joint_consensus_replaces_two_servers_at_once() {
    let mut run = five_and_two().start();
    run.elect(N1);

    run.put(N1, 7);
    run.wait_ms(60);
    let new = [N1, N2, N3, N6, N7];
    let id = run.request(N1, Op::ChangeMembers(new.into()));
    assert_eq!(run.server(N1).log.members(), &joint(&new), "the configuration applies once it is in the log");

    let refused = run.request(N1, Op::AddServer(N6));
    assert_eq!(run.answer(refused), Some(&Ret::Refused(RefusalReason::ChangeUnderWay)));

    // The existing members acknowledge the joint entry after 22 ms. The entry for C(new) takes another 22 ms.
    run.wait_ms(30);
    assert_eq!((run.server(N1).log.members(), run.answer(id)), (&set(&new).into(), None));

    run.wait_ms(200);
    assert_eq!(run.answer(id), Some(&Ret::Changed));

    for node in new {
        assert_eq!((run.server(node).members(), run.x_at(node)), (&set(&new), Some(7)));
    }

    run.apply(&Command::Crash(N4));
    run.apply(&Command::Crash(N5));
    run.apply(&Command::Crash(N2));
    let id = run.put(N1, 8);
    run.wait_ms(60);
    assert!(run.answer(id).is_some(), "three of five are enough again");
    run.assert_safe();
}

/// §6: "Agreement (for elections and entry commitment) requires separate majorities from both the old and new
/// configurations." Reads need both majorities too.
#[test]
fn a_joint_configuration_needs_majorities_of_both_old_and_new_members() {
    let new = [N1, N6, N7];
    let old_members = [N2, N3, N4, N5];
    let new_members = [N6, N7];
    for (with_leader, others) in [(&old_members[..], &new_members[..]), (&new_members, &old_members)] {
        let mut run = five_and_two().start();
        run.elect(N1);

        run.partition(&[&[&[N1], with_leader].concat(), others]);
        let asked = [run.request(N1, Op::ChangeMembers(new.into())), run.put(N1, 7), run.get(N1)];
        run.wait_ms(300);
        assert_eq!(
            asked.map(|id| run.answer(id).cloned()),
            [None, None, None],
            "only one of the two majorities is reachable"
        );

        // A candidate with the joint configuration cannot win either.
        let candidate = with_leader[0];
        assert_eq!(run.server(candidate).log.members(), &joint(&new));

        run.request(candidate, Op::TimeOut);
        run.wait_ms(60);
        assert!(!run.server(candidate).is_leader());

        // After the heal, n2 finishes the change if it has the entry. Otherwise the uncommitted change is rolled back.
        run.heal();
        run.elect(N2);
        run.wait_ms(300);
        let members = if with_leader.contains(&N2) { set(&new) } else { set(&[N1, N2, N3, N4, N5]) };
        assert_eq!(run.server(N1).log.members(), &members.into());
        run.assert_safe();
    }
}

/// §6: "any approach where servers switch directly from the old configuration to the new configuration
/// is unsafe. … the cluster can potentially split into two independent majorities during the
/// transition" (Figure 10).
#[test]
fn without_a_joint_configuration_there_are_two_majorities() {
    for bug in [false, true] {
        let mut run = manual_cluster(5).with(|config| config.bugs.skips_joint = bug).start();
        run.elect(N1);

        run.partition(&[&[N1, N2], &[N3, N4, N5]]);
        let change = run.request(N1, Op::ChangeMembers(vec![N1, N2]));
        run.wait_ms(60);
        assert_eq!(run.answer(change), bug.then_some(&Ret::Changed));

        run.elect(N3);
        assert_eq!(run.status(LEADER_COMPLETENESS), if bug { Status::Violated } else { Status::Holds });

        run.heal();
        run.wait_ms(200);
        if !bug {
            assert_eq!(
                run.server(N1).log.members(),
                &set(&[N1, N2, N3, N4, N5]).into(),
                "the change is rolled back with its entry"
            );
            run.assert_safe();
        }
    }
}

/// §6: "the leader steps down (returns to follower state) once it has committed the C_new log entry.
/// This means that there will be a period of time (while it is committing C_new) when the leader is
/// managing a cluster that does not include itself; it replicates log entries but does not count
/// itself in majorities."
#[test]
fn a_leader_that_is_not_among_the_new_members_steps_down() {
    let mut run = five_and_two().start();
    run.elect(N1);

    let new = [N2, N3, N6, N7];
    let id = run.request(N1, Op::ChangeMembers(new.into()));

    // n6 or n7 has to catch up first: n2 and n3 alone are not a majority of the new members.
    while run.server(N1).log.members().is_joint() {
        run.wait_ms(1);
    }

    run.apply(&Command::Crash(N6));
    run.apply(&Command::Crash(N7));
    run.wait_ms(300);
    assert_eq!((run.answer(id), run.leaders()), (None, vec![N1]), "n1 must not count itself as the third of four");

    run.apply(&Command::Restart(N7));
    run.wait_ms(300);
    assert_eq!((run.answer(id), run.leaders()), (Some(&Ret::Changed), vec![]));
    assert!(run.has_note(N1, &Note::SteppedDown { term: 1, was_leader: true, reason: StepDownReason::Removed }));

    run.elect(N2);
    run.assert_safe();
}

/// §6: "If the leader crashes, a new leader may be chosen under either C_old or C_old,new, depending on whether the
/// winning candidate has received C_old,new. In any case, C_new cannot make unilateral decisions during this period."
/// No matter when the leader crashes, the change is either completed or rolled back.
#[test]
fn a_change_is_completed_or_rolled_back_whenever_the_leader_crashes() {
    let new = [N1, N2, N3, N6, N7];
    let mut completed = 0;
    let mut rolled_back = 0;
    for (ms, reaches_n2) in (0..60).flat_map(|ms| [(ms, true), (ms, false)]) {
        let mut run = five_and_two().start();
        run.elect(N1);

        if !reaches_n2 {
            run.partition(&[&[N1, N4, N6, N7], &[N2, N3, N5]]);
        }

        let id = run.request(N1, Op::ChangeMembers(new.into()));
        run.wait_ms(ms);
        let answered = run.answer(id).is_some();

        run.apply(&Command::Crash(N1));
        run.heal();
        run.wait_ms(60);
        run.elect(N2);
        run.apply(&Command::Restart(N1));
        run.wait_ms(400);

        let members = run.server(N2).log.members().clone();
        if members == set(&new).into() {
            completed += 1;
        } else {
            assert_eq!((&members, answered), (&set(&[N1, N2, N3, N4, N5]).into(), false), "after {ms} ms");
            rolled_back += 1;
        }

        assert!(members.all().iter().all(|&node| *run.server(node).log.members() == members), "after {ms} ms");
        run.assert_safe();
    }

    assert!(completed > 40 && rolled_back > 40, "{completed} completed, {rolled_back} rolled back");
}

/// A snapshot can hold a joint configuration, and a server that installs it needs both majorities.
#[test]
fn installing_a_snapshot_adopts_a_joint_configuration() {
    let mut run = five_and_two().with(|config| config.snapshot_every = 2).start();
    run.elect(N1);

    run.partition(&[&[N1, N2, N4, N5, N6, N7], &[N3]]);

    // The joint configuration is entry 2, which triggers n1's snapshot.
    let new = [N1, N2, N3, N6];
    run.request(N1, Op::ChangeMembers(new.into()));
    while run.server(N1).log.snapshot().index < 2 {
        run.wait_ms(1);
    }

    assert_eq!(run.server(N1).log.snapshot().members, joint(&new));

    run.heal();
    run.partition(&[&[N1, N3], &[N2, N4, N5, N6, N7]]);
    run.wait_ms(200);
    assert_eq!(run.server(N3).log.snapshot().members, joint(&new));
    assert!(run.has_note(N3, &Note::MembersChanged { members: joint(&new) }));

    run.heal();
    run.wait_ms(200);
    assert_eq!(run.server(N3).log.members(), &set(&new).into());
    run.assert_safe();
}

/// Each invalid change is refused with its own reason.
#[test]
fn invalid_changes_are_refused() {
    let mut run = manual_cluster(3).with(|config| config.clients = 1).start();
    run.elect(N1);

    let answer_to = |run: &mut Run, node, op| {
        let id = run.request(node, op);
        run.answer(id).cloned()
    };
    assert_eq!(answer_to(&mut run, N2, Op::RemoveServer(N3)), Some(Ret::Refused(RefusalReason::NotLeader)));
    assert_eq!(answer_to(&mut run, N1, Op::AddServer(N3)), Some(Ret::Refused(RefusalReason::NoChange)));
    assert_eq!(answer_to(&mut run, N1, Op::AddServer(N4)), Some(Ret::Refused(RefusalReason::NotAServer)));

    let mut change = |members: &[NodeId]| answer_to(&mut run, N1, Op::ChangeMembers(members.into()));
    assert_eq!(change(&[N3, N2, N1]), Some(Ret::Refused(RefusalReason::NoChange)));
    assert_eq!(change(&[N1, N2, N4]), Some(Ret::Refused(RefusalReason::NotAServer)));
    assert_eq!(change(&[N1]), Some(Ret::Refused(RefusalReason::TooFew)));

    run.request(N1, Op::RemoveServer(N3));
    run.wait_ms(60);
    assert_eq!(answer_to(&mut run, N1, Op::RemoveServer(N2)), Some(Ret::Refused(RefusalReason::TooFew)));
    assert_eq!(answer_to(&mut run, N1, Op::RemoveServer(N3)), Some(Ret::Refused(RefusalReason::NoChange)));
    run.assert_safe();
}

/// Servers are added and removed under faults. Every property holds, and a leader is eventually elected.
#[test]
fn changes_under_faults_are_safe() {
    let mut changed = 0;
    for seed in 0..80 {
        let mut cluster = timed_cluster(seed).with(|config| {
            config.pre_vote = seed % 4 != 0;
            config.check_quorum = seed % 4 != 0;
            config.vote_guard = seed % 8 != 0;
            config.clients = 2;
            config.workload_us = 80 * MS;
            config.snapshot_every = [0, 6, 20][seed as usize % 3];
        });
        cluster.spare = 2;

        let mut plan = faults(seed);
        for round in 1..60 {
            // The requests go to each server in turn, so some reach the leader.
            let servers = [N1, N2, N3, N4, N5, NodeId(7), NodeId(8)];
            let node = servers[((seed + round / 7) % 7) as usize];
            let op = if (round / 7) % 2 == 0 { Op::AddServer(node) } else { Op::RemoveServer(node) };
            let asked = servers[(round % 7) as usize];
            plan.push(at(60 * round, Command::Request { node: asked, op }));
        }
        plan.sort_by_key(|stamped| stamped.at_us);

        let run = run_safely(&cluster, &plan, 12_000 * MS);
        changed += run
            .trace()
            .records
            .iter()
            .flat_map(|record| &record.outcomes)
            .filter(|outcome| matches!(outcome, Outcome::Replied { ret: Ret::Changed, .. }))
            .count();

        // Without the guard a removed server deposes one leader after another.
        if seed % 8 != 0 {
            assert_ne!(run.status(EVENTUALLY_A_LEADER), Status::Violated, "seed {seed}");
        }
    }

    assert!(changed > 150, "only {changed} changes");
}

/// Joint consensus replaces several members at once under faults. Every property holds.
#[test]
fn joint_changes_under_faults_are_safe() {
    let mut changed = 0;
    for seed in 0..60 {
        let mut cluster = timed_cluster(seed).with(|config| {
            config.pre_vote = seed % 4 != 0;
            config.check_quorum = seed % 4 != 0;
            config.vote_guard = true;
            config.reads = if seed % 3 == 0 { Reads::Lease } else { Reads::ReadIndex };
            config.clients = 2;
            config.workload_us = 80 * MS;
            config.snapshot_every = [0, 2, 20][seed as usize % 3];
        });
        cluster.spare = 2;

        let mut plan = faults(seed);
        let servers = [N1, N2, N3, N4, N5, NodeId(7), NodeId(8)];
        for round in 1..60_u64 {
            // The new members are three to five consecutive servers. The requests go to each server in turn, so some
            // reach the leader.
            let first = (seed + round / 7 * 3) as usize;
            let members = (first..first + 3 + first % 3).map(|position| servers[position % 7]).collect();
            plan.push(at(
                60 * round,
                Command::Request { node: servers[round as usize % 7], op: Op::ChangeMembers(members) },
            ));
        }
        plan.sort_by_key(|stamped| stamped.at_us);

        let run = run_safely(&cluster, &plan, 12_000 * MS);
        let outcomes = run.trace().records.iter().flat_map(|record| &record.outcomes);
        changed += outcomes.filter(|outcome| matches!(outcome, Outcome::Replied { ret: Ret::Changed, .. })).count();
        assert_ne!(run.status(EVENTUALLY_A_LEADER), Status::Violated, "seed {seed}");
    }

    assert!(changed > 100, "only {changed} changes");
}
