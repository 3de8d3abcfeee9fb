//! The claims about snapshots (§7).

use sim::{Command, DiskMode, Outcome, Write, cell};

use super::*;
use crate::raft::Cell;

/// Returns three servers that take a snapshot every five entries.
fn snapshotting_cluster() -> Cluster {
    manual_cluster(3).with(|config| config.snapshot_every = 5)
}

/// Writes each value to `x`, and leaves time for each write to commit.
fn write_many(run: &mut Run, node: NodeId, values: std::ops::Range<i64>) {
    for value in values {
        run.put(node, value);
        run.wait_ms(30);
    }
}

/// §7: "Each server takes snapshots independently, covering just the committed entries in its log";
/// "Once a server completes writing a snapshot, it may delete all log entries up through the last
/// included index, as well as any prior snapshot."
#[test]
fn a_snapshot_replaces_the_log_before_it() {
    let mut run = snapshotting_cluster().start();
    run.elect(N1);

    write_many(&mut run, N1, 0..12);
    run.wait_ms(200);
    for node in [N1, N2, N3] {
        let server = run.server(node);
        assert_eq!((server.log.snapshot().index, server.log.last_index(), run.x_at(node)), (10, 13, Some(11)));
        assert_eq!(server.log.entry(10), None, "compacted entries are gone from memory");

        let disk = run.world().disk(node);
        assert_eq!((disk.first(), disk.entries().len()), (10, 3), "compacted entries are gone from the disk");
    }
    run.assert_safe();
}

/// §7: the leader sends a snapshot to a follower that lags behind "when the leader has already
/// discarded the next log entry that it needs to send"; the follower "discards its entire log; it is
/// all superseded by the snapshot".
#[test]
fn a_follower_that_lags_behind_gets_a_snapshot() {
    let mut run = snapshotting_cluster().start();
    run.elect(N1);

    run.partition(&[&[N1, N2], &[N3]]);
    write_many(&mut run, N1, 0..12);
    assert_eq!(run.log_terms(N3), [1]);

    run.heal();
    run.wait_ms(200);
    assert!(run.has_note(N3, &Note::InstalledSnapshot { index: 10 }));
    assert_eq!((run.x_at(N3), run.server(N3).log.last_index()), (Some(11), 13));
    run.assert_safe();
}

/// If the follower's entries conflict with the snapshot, none of them may survive, in memory or on disk.
#[test]
fn a_snapshot_overrules_conflicting_entries() {
    let mut run = snapshotting_cluster().start();
    run.elect(N1);

    run.partition(&[&[N1], &[N2, N3]]);
    for value in 100..120 {
        run.put(N1, value);
    }

    run.elect(N2);
    write_many(&mut run, N2, 0..12);
    run.heal();
    run.wait_ms(300);
    assert!(run.notes(N1).iter().any(|(_, note)| matches!(note, Note::InstalledSnapshot { .. })));

    for has_restarted in [false, true] {
        assert_eq!(run.server(N1).log.last_index(), run.server(N2).log.last_index());
        assert!(run.log_terms(N1).iter().all(|&term| term == 2));
        assert_eq!(
            run.x_at(N1),
            if has_restarted { run.server(N1).log.snapshot().kv.values().get("x").copied() } else { Some(11) }
        );

        run.restart(N1);
    }
    run.wait_ms(300);
    assert_eq!(run.x_at(N1), Some(11));
    run.assert_safe();
}

/// §7: "If instead the follower receives a snapshot that describes a prefix of its log (due to
/// retransmission or by mistake), then log entries covered by the snapshot are deleted but entries
/// following the snapshot are still valid and must be retained."
#[test]
fn a_late_copy_of_a_snapshot_deletes_no_later_entries() {
    let mut run = snapshotting_cluster().start();
    run.elect(N1);

    run.partition(&[&[N1, N2], &[N3]]);
    write_many(&mut run, N1, 0..6);
    run.heal();

    let snapshot = loop {
        run.wait_ms(1);
        let flights = run.world().flights();
        if let Some(flight) = flights.iter().find(|flight| matches!(flight.msg, Msg::InstallSnapshot { .. })) {
            break flight.id;
        }
    };
    run.apply(&Command::Message { id: snapshot, act: sim::MessageAct::Duplicate });
    let copy = sim::MessageId { copy: 2, ..snapshot };
    run.apply(&Command::Message { id: copy, act: sim::MessageAct::Hold });

    write_many(&mut run, N1, 6..8);
    run.wait_ms(100);
    let before = run.server(N3).log.clone();
    assert!(before.last_index() > before.snapshot().index && before.snapshot().index > 0);

    run.apply(&Command::Message { id: copy, act: sim::MessageAct::Deliver });
    run.wait_ms(1);
    assert_eq!((&run.server(N3).log, run.x_at(N3)), (&before, Some(7)));
    run.assert_safe();
}

/// Figure 2 and §7: a server restarts with its latest snapshot and the entries after it. It reapplies those entries
/// once it learns that they are committed.
#[test]
fn a_server_restarts_from_snapshot_and_log() {
    let mut run = snapshotting_cluster().start();
    run.elect(N1);

    write_many(&mut run, N1, 0..12);
    run.wait_ms(100);
    run.restart(N2);
    let server = run.server(N2);
    assert_eq!((server.log.snapshot().index, server.log.last_index()), (10, 13));
    assert_eq!((server.commit_index, server.last_applied, run.x_at(N2)), (10, 10, Some(8)));

    run.wait_ms(100);
    assert_eq!(run.x_at(N2), Some(11));
    run.assert_safe();
}

/// A server crashes between saving a snapshot and discarding the entries that it covers, or at any other write nearby.
/// Whichever prefix of the writes survives, the server restarts with a complete log.
#[test]
fn a_crash_between_snapshot_and_discard_loses_nothing() {
    let mut cluster = snapshotting_cluster();
    cluster.disk_sync_us = (3 * MS, 3 * MS);
    let mut between = 0;
    let mut snapshots = 0;

    // n3 takes a snapshot when it learns that the fifth entry is committed. Each millisecond around that moment gets
    // two runs: in one, n3's crash loses all unsynced writes, and in the other, a random part of them.
    for crash_ms in 0..60 {
        for mode in [DiskMode::LoseUnsynced, DiskMode::Normal] {
            cluster.seed = crash_ms;
            let mut run = cluster.start();
            run.apply(&Command::Disk { node: N3, mode, sync_us: None });
            run.elect(N1);
            for value in 0..4 {
                run.put(N1, value);
                run.wait_ms(30);
            }

            run.wait_ms(crash_ms);
            run.apply(&Command::Crash(N3));
            let disk = run.world().disk(N3);
            let has_snapshot = cell!(disk, Cell::Snapshot).is_some();
            snapshots += u32::from(has_snapshot);
            between += u32::from(has_snapshot && disk.first() == 0);

            run.apply(&Command::Restart(N3));
            write_many(&mut run, N1, 4..9);
            run.wait_ms(300);

            assert_eq!(run.x_at(N3), Some(8), "crashed after {crash_ms} ms");
            let disk = run.world().disk(N3);
            let entries = disk.entries();
            assert!(entries.windows(2).all(|pair| pair[1].index == pair[0].index + 1), "the file has no gap");
            run.assert_safe();
        }
    }

    assert!(between >= 2 && snapshots > 40, "{between} crashes in between, {snapshots} after a snapshot");
}

/// Crash safety depends on this order of writes.
#[test]
fn a_snapshot_is_written_before_anything_is_discarded() {
    let mut run = snapshotting_cluster().start();
    run.elect(N1);

    write_many(&mut run, N1, 0..12);
    let mut seen = 0;
    for record in &run.trace().records {
        let writes: Vec<&Write<Raft>> = record
            .outcomes
            .iter()
            .filter_map(|outcome| match outcome {
                Outcome::Wrote { write, .. } => Some(write),
                _ => None,
            })
            .collect();
        if let Some(position) = writes.iter().position(|write| matches!(write, Write::Discard { .. })) {
            assert!(matches!(writes[position - 1], Write::Save(Cell::Snapshot(_))));
            seen += 1;
        }
    }

    assert!(seen >= 6);
}

/// A server that knows no members takes no snapshot, because any server that installed it would lose its configuration.
/// This can happen to a new server that has applied entries from before it was added.
#[test]
fn a_new_server_takes_no_snapshot_without_members() {
    for seed in 0..40 {
        let mut cluster = manual_cluster(3).with(|config| config.snapshot_every = 20);
        cluster.spare = 1;
        cluster.seed = seed;
        cluster.latency_us = (5 * MS, 15 * MS);
        let mut run = cluster.start();
        run.request(N1, Op::TimeOut);
        run.wait_ms(80);

        write_many(&mut run, N1, 0..9);
        for value in 9..29 {
            run.put(N1, value);
        }
        run.request(N1, Op::AddServer(N4));
        run.wait_ms(20 + seed);
        run.put(N1, 50);

        for _ in 0..100 {
            run.wait_ms(3);
            for node in [N1, N2, N3, N4] {
                let snapshot = run.server(node).log.snapshot();
                assert!(snapshot.index == 0 || !snapshot.members.all().is_empty(), "seed {seed}: {node:?}");
            }
        }

        assert_eq!(run.server(N4).members().len(), 4);
        run.assert_safe();
    }
}
