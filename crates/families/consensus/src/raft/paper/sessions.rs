//! The claims about clients and their sessions (§8; diss. §6.3).

use sim::{Command, Set};

use super::*;
use crate::raft::KvRet;

const C1: NodeId = NodeId(3);

/// Starts three servers and a client that retries after 150 ms.
fn with_client() -> Run {
    manual_cluster(3).with(|config| config.clients = 1).start()
}

/// Asks the client to add to `x`.
fn add(run: &mut Run, by: i64) -> RequestId {
    run.request(C1, Op::Kv(KvOp::Add { key: "x".into(), by }))
}

/// Returns the result of an addition, if it has one yet.
fn sum(run: &Run, id: RequestId) -> Option<i64> {
    match run.answer(id) {
        Some(Ret::Kv(KvRet::Value(value))) => *value,
        _ => None,
    }
}

/// §8: "if the leader crashes after committing the log entry but before responding to the client,
/// the client will retry the command with a new leader, causing it to be executed a second time. The
/// solution is for clients to assign unique serial numbers to every command."
#[test]
fn a_command_that_is_retried_at_a_new_leader_applies_once() {
    let mut run = with_client();
    run.elect(N1);

    // The reply does not reach the client, and then the leader crashes.
    run.apply(&Command::Cut { from: N1, to: C1, both: false });
    let id = add(&mut run, 5);
    run.wait_ms(700);
    assert_eq!((run.x_at(N1), run.answer(id)), (Some(5), None));

    run.apply(&Command::Crash(N1));
    run.elect(N2);
    run.wait_ms(700);
    assert_eq!((sum(&run, id), run.x_at(N2)), (Some(5), Some(5)));

    let asked: Set<NodeId> = run
        .trace()
        .sent
        .iter()
        .filter(|Sent { msg, .. }| matches!(msg, Msg::ClientRequest { .. }))
        .map(|Sent { to, .. }| *to)
        .collect();
    assert!(asked.contains(&N1) && asked.contains(&N2));

    let id = add(&mut run, 2);
    run.wait_ms(300);
    assert_eq!(sum(&run, id), Some(7));
    run.assert_safe();
}

/// The same command can even be in the log twice: "If it receives a command whose serial number has
/// already been executed, it responds immediately without re-executing the request" (§8).
#[test]
fn a_command_that_is_in_the_log_twice_applies_once() {
    let mut run = with_client();
    run.elect(N1);

    // n1 appends the command but cannot commit it, so the client sends it again.
    run.partition(&[&[N1, C1], &[N2, N3]]);
    run.wait_ms(100);
    let id = add(&mut run, 5);
    run.wait_ms(2_000);
    let copies = run.server(N1).log.entries().iter().filter(|entry| matches!(entry.payload, Payload::Command { .. }));
    assert!(copies.count() >= 2, "{:?}", run.log_terms(N1));

    run.heal();
    run.wait_ms(1_000);
    assert_eq!((sum(&run, id), run.x_at(N2)), (Some(5), Some(5)));
    run.assert_safe();
}

/// §8: "When a client first starts up, it connects to a randomly-chosen server. If the client's first
/// choice is not the leader, that server will reject the client's request and supply information
/// about the most recent leader it has heard from."
#[test]
fn a_client_finds_the_leader() {
    let mut first_choices = Set::new();
    for seed in 0..12 {
        let mut cluster = manual_cluster(3).with(|config| config.clients = 1);
        cluster.seed = seed;
        let mut run = cluster.start();
        run.elect(N2);

        let id = add(&mut run, 1);
        run.wait_ms(100);
        assert_eq!(sum(&run, id), Some(1), "seed {seed}: at most one redirect, and no timeout");

        let asked = run.trace().sent.iter().find(|Sent { msg, .. }| matches!(msg, Msg::ClientRequest { .. })).unwrap();
        first_choices.insert(asked.to);
        run.assert_safe();
    }

    assert_eq!(first_choices.len(), 3, "the first choice is random");
}

/// §7: a snapshot includes the sessions. Otherwise a server that installs the snapshot would apply a retried command a
/// second time.
#[test]
fn sessions_are_part_of_the_snapshot() {
    let mut run = manual_cluster(3)
        .with(|config| {
            config.clients = 1;
            config.snapshot_every = 4;
        })
        .start();
    run.elect(N1);

    run.partition(&[&[N1, N2, C1], &[N3]]);
    run.apply(&Command::Cut { from: N1, to: C1, both: false });
    run.apply(&Command::Cut { from: N2, to: C1, both: false });
    let id = add(&mut run, 5);
    run.wait_ms(700);

    for value in 0..9 {
        run.request(N1, Op::Kv(KvOp::Put { key: "y".into(), value }));
    }
    run.wait_ms(100);

    run.heal();
    run.apply(&Command::Cut { from: N1, to: C1, both: false });
    run.wait_ms(100);
    assert!(run.notes(N3).iter().any(|(_, note)| matches!(note, Note::InstalledSnapshot { .. })));

    run.apply(&Command::Crash(N1));
    run.elect(N3);
    run.wait_ms(700);
    assert_eq!((sum(&run, id), run.x_at(N3)), (Some(5), Some(5)));
    run.assert_safe();
}
