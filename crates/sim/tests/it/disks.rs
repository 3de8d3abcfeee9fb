//! Disks: writes are synced in order, and a crash keeps the synced writes and a random prefix of the rest.

use std::collections::BTreeSet;

use sim::{Command, DiskMode, Event, Outcome, Stamped};

use crate::toy::{N1, N2, Note, Op, Run, Setup, at, quiet, request};

/// Returns the log entries that n1 found at its latest boot.
fn entries(run: &Run) -> Vec<u32> {
    match run.booted(N1) {
        Note::Booted { entries, .. } => entries,
        other => panic!("expected a boot note, found {other:?}"),
    }
}

fn appends(at_us: u64, count: u32) -> Vec<Stamped<Op>> {
    (1..=count).map(|entry| request(at_us, N1, Op::Append(entry))).collect()
}

fn crash_and_restart(mut plan: Vec<Stamped<Op>>, at_us: u64) -> Vec<Stamped<Op>> {
    plan.push(at(at_us, Command::Crash(N1)));
    plan.push(at(at_us + 10, Command::Restart(N1)));
    plan
}

#[test]
fn writes_are_synced_one_after_the_other_in_order() {
    let run = quiet().run(&appends(1_000, 4), 10_000);
    let synced: Vec<u64> =
        run.log.iter().filter(|record| matches!(record.event, Event::Synced(_))).map(|record| record.time_us).collect();
    assert_eq!(synced, [1_100, 1_200, 1_300, 1_400], "each write takes 100 µs, one at a time");
    assert_eq!(run.world.disk(N1).entries(), [1, 2, 3, 4]);

    let halfway = quiet().run(&appends(1_000, 4), 1_250).world;
    assert_eq!((halfway.disk(N1).entries(), halfway.unsynced_writes(N1)), (&[1, 2][..], 2));
}

#[test]
fn a_crash_keeps_synced_writes_and_a_random_prefix_of_the_rest() {
    let mut kept = BTreeSet::new();
    for seed in 0..60 {
        let mut setup = quiet();
        setup.seed = seed;
        let run = setup.run(&crash_and_restart(appends(1_000, 5), 1_250), 5_000);
        let entries = entries(&run);
        assert!(entries.len() >= 2, "seed {seed}: a synced write is lost");
        assert_eq!(
            entries,
            (1..=entries.len() as u32).collect::<Vec<_>>(),
            "seed {seed}: the entries are not a prefix"
        );

        let crash = run.log.iter().find(|record| matches!(record.event, Event::Command(Command::Crash(_)))).unwrap();
        let lost = match crash.outcomes[..] {
            [] => 0,
            [Outcome::WritesLost(lost)] => lost as usize,
            ref other => panic!("{other:?}"),
        };
        assert_eq!(entries.len() + lost, 5, "seed {seed}");
        assert_eq!(
            run.world.disk(N1).entries(),
            entries,
            "seed {seed}: a write from before the crash is synced after it"
        );
        kept.insert(entries.len());
    }

    assert_eq!(kept, BTreeSet::from([2, 3, 4, 5]), "every prefix happens in some run");
}

#[test]
fn a_crash_in_lose_unsynced_mode_keeps_only_synced_writes() {
    for seed in 0..20 {
        let mut setup = quiet();
        setup.seed = seed;
        let mut plan = vec![at(0, Command::Disk { node: N1, mode: DiskMode::LoseUnsynced, sync_us: None })];
        plan.extend(crash_and_restart(appends(1_000, 5), 1_250));
        assert_eq!(entries(&setup.run(&plan, 5_000)), [1, 2], "seed {seed}");
    }
}

#[test]
fn a_saved_cell_replaces_the_old_value_and_survives_a_crash() {
    let plan = vec![request(0, N1, Op::Save(1)), request(500, N1, Op::Save(2))];
    let run = quiet().run(&crash_and_restart(plan, 700), 5_000);
    assert_eq!(run.booted(N1), Note::Booted { counter: 2, first: 0, entries: vec![], torn: false });
    assert_eq!(run.world.disk(N1).cells().len(), 1);
    assert_eq!(run.world.disk(N1).cell("counter").unwrap().0, 2);
}

#[test]
fn truncate_and_discard_count_from_the_first_entry_ever() {
    let mut plan = appends(0, 6);
    plan.push(request(0, N1, Op::Discard(2)));
    plan.push(request(0, N1, Op::Truncate(4)));
    plan.push(request(0, N1, Op::Append(50)));

    let world = quiet().run(&plan, 5_000).world;
    assert_eq!((world.disk(N1).first(), world.disk(N1).entries()), (2, &[3, 4, 50][..]));

    // Positions outside the log.
    plan.push(request(1_000, N1, Op::Discard(1)));
    plan.push(request(1_000, N1, Op::Truncate(99)));
    plan.push(request(1_000, N1, Op::Truncate(u64::MAX)));

    let world = quiet().run(&plan, 5_000).world;
    assert_eq!((world.disk(N1).first(), world.disk(N1).entries()), (2, &[3, 4, 50][..]), "nothing is removed");

    plan.push(request(2_000, N1, Op::Discard(u64::MAX)));
    let world = quiet().run(&plan, 5_000).world;
    assert_eq!((world.disk(N1).first(), world.disk(N1).entries()), (5, &[][..]));
}

#[test]
fn a_durable_message_leaves_when_the_writes_before_it_are_synced() {
    let plan = [
        request(0, N1, Op::Save(1)),
        request(0, N1, Op::SendDurable { to: N2, n: 7 }),
        request(0, N1, Op::Save(2)),
        request(0, N1, Op::Send { to: N2, n: 8 }),
    ];
    let received: Vec<_> = quiet().run(&plan, 5_000).received().into_iter().filter(|(_, _, to, _)| *to == N2).collect();

    // The durable message waits for the first write but not the second. An ordinary message waits for neither.
    assert_eq!(received.iter().map(|(time_us, _, _, n)| (*time_us, *n)).collect::<Vec<_>>(), [(1_000, 8), (1_100, 7)]);

    let two_writes = [
        request(0, N1, Op::Save(1)),
        request(0, N1, Op::Save(2)),
        request(0, N1, Op::SendDurable { to: N2, n: 7 }),
        request(150, N1, Op::Save(3)),
    ];

    assert_eq!(
        quiet().run(&two_writes, 5_000).received()[0],
        (1_200, N1, N2, 7),
        "only the two earlier writes delay the message"
    );

    let idle = quiet().run(&[request(0, N1, Op::SendDurable { to: N2, n: 7 })], 5_000).received();
    assert_eq!(idle[0].0, 1_000, "without pending writes, the message leaves immediately");
}

#[test]
fn a_durable_reply_waits_for_the_disk() {
    let run = quiet().run(&[request(0, N1, Op::Put(5))], 5_000);
    let replied: Vec<u64> = run
        .log
        .iter()
        .filter(|record| record.outcomes.iter().any(|outcome| matches!(outcome, Outcome::Replied { ret: 5, .. })))
        .map(|record| record.time_us)
        .collect();

    assert_eq!(replied, [100]);
}

#[test]
fn a_crash_drops_messages_and_replies_that_wait_for_the_disk() {
    let plan = vec![
        request(0, N1, Op::Save(1)),
        request(0, N1, Op::SendDurable { to: N2, n: 7 }),
        request(0, N1, Op::Put(9)),
        // A sync in the next incarnation must not release the effects that the previous one deferred.
        at(50, Command::Crash(N1)),
        at(60, Command::Restart(N1)),
        request(60, N1, Op::Save(3)),
    ];

    for seed in 0..20 {
        let mut setup = quiet();
        setup.seed = seed;
        let run = setup.run(&plan, 10_000);
        assert!(run.received().is_empty(), "seed {seed}");

        let outcomes = || run.log.iter().flat_map(|record| &record.outcomes);
        assert!(!outcomes().any(|outcome| matches!(outcome, Outcome::Replied { .. } | Outcome::Sent { .. })));
        assert_eq!(run.world.disk(N1).cell("counter").unwrap().0, 3);
    }
}

#[test]
fn a_sync_time_depends_on_the_write_number_and_not_on_the_time() {
    let mut setup = quiet();
    setup.cluster.disk_sync_us = (100, 900);
    let durations = |plan: &[Stamped<Op>]| {
        let run = setup.run(plan, 100_000);
        let wrote = run.log.iter().flat_map(|record| record.outcomes.iter().map(|outcome| (record.time_us, outcome)));
        wrote
            .filter_map(|(time_us, outcome)| match outcome {
                Outcome::Wrote { due_us, .. } => Some(due_us - time_us),
                _ => None,
            })
            .collect::<Vec<_>>()
    };
    let spread: Vec<_> = (0..6).map(|n| request(n * 2_000, N1, Op::Save(n))).collect();
    let later: Vec<_> = (0..6).map(|n| request(n * 3_000 + 500, N1, Op::Save(n))).collect();

    assert_eq!(durations(&spread), durations(&later));
    assert!(durations(&spread).iter().collect::<BTreeSet<_>>().len() > 3);
}

fn disk(at_us: u64, mode: DiskMode, sync_us: Option<(u64, u64)>) -> Stamped<Op> {
    at(at_us, Command::Disk { node: N1, mode, sync_us })
}

/// Returns whether n1 found a torn record at its latest boot.
fn torn(run: &Run) -> bool {
    matches!(run.booted(N1), Note::Booted { torn: true, .. })
}

#[test]
fn a_torn_write_leaves_a_corrupt_record_after_the_surviving_entries() {
    let mut seen = BTreeSet::new();
    for seed in 0..60 {
        let mut setup = quiet();
        setup.seed = seed;
        let mut plan = vec![disk(0, DiskMode::Torn, None)];
        plan.extend(crash_and_restart(appends(1_000, 3), 1_150));
        let run = setup.run(&plan, 1_161);
        let kept = entries(&run).len();
        assert_eq!(torn(&run), kept < 3, "seed {seed}: the first lost append leaves a torn record");
        assert_eq!(entries(&run), (1..=kept as u32).collect::<Vec<_>>());
        seen.insert(kept);

        // The node truncates the torn record at boot, so later appends are readable.
        plan.push(request(3_000, N1, Op::Append(9)));
        let run = setup.run(&crash_and_restart(plan, 4_000), 5_000);
        assert!(!torn(&run), "seed {seed}");
        assert_eq!(entries(&run).last(), Some(&9), "seed {seed}");
    }

    assert_eq!(seen, BTreeSet::from([1, 2, 3]));
}

#[test]
fn entries_appended_after_a_torn_record_are_unreadable() {
    let mut setup = quiet();
    setup.repairs_log = false;

    // Nothing is synced at the crash. Find a seed for which the append is lost, which leaves a torn first record.
    let crash = crash_and_restart(vec![disk(0, DiskMode::Torn, None), request(0, N1, Op::Append(1))], 50);
    setup.seed = (0..60).find(|&seed| torn(&Setup { seed, ..setup.clone() }.run(&crash, 100))).unwrap();

    let mut plan = crash;
    plan.extend([
        request(1_000, N1, Op::Append(7)),
        request(1_000, N1, Op::Append(8)),
        disk(1_000, DiskMode::Normal, None),
    ]);
    let recovered_after = |ops: &[Op]| {
        let mut plan = plan.clone();
        plan.extend(ops.iter().map(|op| request(2_000, N1, op.clone())));
        let run = setup.run(&crash_and_restart(plan, 4_000), 5_000);
        (entries(&run), torn(&run))
    };

    assert_eq!(recovered_after(&[]), (vec![], true), "the entries are synced but unreadable");
    assert_eq!(recovered_after(&[Op::Truncate(1)]), (vec![], true), "truncating after the torn record keeps it");
    assert_eq!(recovered_after(&[Op::Truncate(0), Op::Append(5)]), (vec![5], false));
    assert_eq!(
        recovered_after(&[Op::Discard(1), Op::Append(5)]),
        (vec![8, 5], false),
        "a discard removes the torn record"
    );
}

#[test]
fn saving_a_cell_never_leaves_a_torn_record() {
    for seed in 0..20 {
        let mut setup = quiet();
        setup.seed = seed;
        let plan = vec![disk(0, DiskMode::Torn, None), request(0, N1, Op::Save(1)), request(0, N1, Op::Save(2))];
        assert!(!torn(&setup.run(&crash_and_restart(plan, 50), 1_000)), "cells are atomic");
    }
}

/// Runs the plan, and returns the time of each sync.
fn sync_times(plan: &[Stamped<Op>]) -> Vec<u64> {
    let run = quiet().run(plan, 100_000);
    run.log.iter().filter(|record| matches!(record.event, Event::Synced(_))).map(|record| record.time_us).collect()
}

#[test]
fn slow_mode_and_explicit_sync_times_apply_to_later_writes() {
    let save = |at_us| request(at_us, N1, Op::Save(1));
    assert_eq!(
        sync_times(&[save(0), disk(10, DiskMode::Slow, None), save(20), disk(30, DiskMode::Normal, None), save(40)]),
        [100, 2_100, 2_200],
        "a pending write keeps its sync time"
    );
    assert_eq!(sync_times(&[disk(0, DiskMode::Slow, Some((7, 7))), save(0)]), [7]);
    assert_eq!(
        sync_times(&[disk(0, DiskMode::Normal, Some((7, 7))), save(0), disk(1, DiskMode::Normal, None), save(1)]),
        [7, 107]
    );
}

#[test]
fn a_full_disk_syncs_nothing_until_its_mode_changes() {
    let mut plan = vec![
        request(0, N1, Op::Save(1)),
        request(50, N1, Op::Put(5)),
        disk(60, DiskMode::Full, None),
        request(70, N1, Op::SendDurable { to: N2, n: 4 }),
        request(80, N1, Op::Save(2)),
    ];

    let full = quiet().run(&plan, 50_000);
    assert_eq!((full.world.unsynced_writes(N1), full.world.disk(N1).cells().len()), (3, 0));
    assert!(full.received().is_empty(), "the durable message is still waiting");

    let due = full.log.last().unwrap().outcomes.iter().find_map(|outcome| match outcome {
        Outcome::Wrote { due_us, .. } => Some(*due_us),
        _ => None,
    });
    assert_eq!(due, Some(u64::MAX));

    for seed in 0..10 {
        let mut setup = quiet();
        setup.seed = seed;
        let crashed = setup.run(&crash_and_restart(plan.clone(), 9_000), 10_000);
        assert_eq!(crashed.booted(N1), Note::Booted { counter: 0, first: 0, entries: vec![], torn: false });
    }

    plan.push(disk(5_000, DiskMode::Normal, None));
    assert_eq!(sync_times(&plan), [5_100, 5_200, 5_300]);
    assert_eq!(quiet().run(&plan, 50_000).received()[0], (6_200, N1, N2, 4));

    plan.insert(3, disk(65, DiskMode::Full, None));
    assert_eq!(sync_times(&plan), [5_100, 5_200, 5_300], "setting the mode again has no effect");
}
