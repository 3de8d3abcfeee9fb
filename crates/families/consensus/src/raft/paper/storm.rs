//! A randomized stress test. A storm mixes requests, transfers, membership changes, forced timeouts, crashes that lose
//! writes, pauses, cuts, held links, and late and duplicated messages.
//!
//! Safety must hold at every step. After the storm, a leader must be elected and commit.

use sim::random::{Domain, Stream};
use sim::{Command, DiskMode, Flags};

use super::*;
use crate::raft::LEASE_DRIFT_PERCENT;

const STORM_US: u64 = 5_000 * MS;

/// A generator of random commands.
struct Storm {
    draw: Stream,
    nodes: u32,
    servers: Vec<NodeId>,
}

impl Storm {
    /// Draws a number from 0 to `max`, inclusive.
    fn up_to(&mut self, max: u64) -> u64 {
        self.draw.range(0, max)
    }

    fn node(&mut self) -> NodeId {
        NodeId(self.draw.range(0, u64::from(self.nodes) - 1) as u32)
    }

    fn server(&mut self) -> NodeId {
        let position = self.draw.range(0, self.servers.len() as u64 - 1);
        self.servers[position as usize]
    }

    fn op(&mut self, has_membership_changes: bool) -> Op {
        let key = ["x", "y"][self.up_to(1) as usize].to_owned();
        match self.up_to(if has_membership_changes { 11 } else { 7 }) {
            0..=2 => Op::Kv(KvOp::Put { key, value: self.up_to(1_000_000) as i64 }),
            3 | 4 => Op::Kv(KvOp::Get { key }),
            5 => Op::Kv(KvOp::Add { key, by: 1 }),
            6 => Op::TimeOut,
            7 => Op::Transfer(self.server()),
            8 | 9 => Op::AddServer(self.server()),
            _ => Op::RemoveServer(self.server()),
        }
    }

    fn command(&mut self, run: &Run, has_membership_changes: bool, drift_ppm: i32) -> Command<Op> {
        let node = self.node();
        let other = self.node();
        let both = self.up_to(2) > 0;
        let are_distinct = node != other;

        match self.up_to(21) {
            0..=7 => Command::Request {
                node: if self.up_to(3) == 0 { node } else { self.server() },
                op: self.op(has_membership_changes),
            },
            8 => Command::Crash(node),
            9..=11 => Command::Restart(node),
            12 if are_distinct => Command::Cut { from: node, to: other, both },
            13 if are_distinct => Command::Heal { from: node, to: other, both },
            14 if self.up_to(3) == 0 => {
                let split = self.draw.range(1, u64::from(self.nodes) - 1);
                let rotated = |offset: u64| NodeId(((offset + u64::from(node.0)) % u64::from(self.nodes)) as u32);
                let all = u64::from(self.nodes);
                Command::Partition(vec![(0..split).map(rotated).collect(), (split..all).map(rotated).collect()])
            }
            14 | 15 => Command::HealAll,
            16 => Command::Pause(node),
            17 => Command::Resume(node),
            18 if are_distinct && self.up_to(1) == 0 => Command::Hold { from: node, to: other, both },
            18 if are_distinct => Command::Release { from: node, to: other, both },
            19 => {
                let mode = if self.up_to(1) == 0 { DiskMode::Normal } else { DiskMode::LoseUnsynced };
                Command::Disk { node, mode, sync_us: None }
            }
            20 => Command::Clock {
                node,
                offset_us: 0,
                drift_ppm: self.draw.range(0, 2 * drift_ppm as u64) as i32 - drift_ppm,
            },
            _ => {
                let flights = run.world().flights();
                if flights.is_empty() {
                    return Command::HealAll;
                }
                let id = flights[self.draw.range(0, flights.len() as u64 - 1) as usize].id;
                let acts = [
                    sim::MessageAct::Drop,
                    sim::MessageAct::Hold,
                    sim::MessageAct::Release,
                    sim::MessageAct::Duplicate,
                    sim::MessageAct::Deliver,
                ];
                Command::Message { id, act: acts[self.up_to(4) as usize] }
            }
        }
    }
}

/// The result of a storm.
struct StormResult {
    run: Run,
    /// Whether a write committed after all faults were repaired.
    has_recovered: bool,
}

/// Draws a cluster's size and settings.
fn random_cluster(seed: u64, bugs: &Bugs, draw: &mut Stream) -> Cluster {
    let mut cluster = timed_cluster(seed).with(|config| {
        config.servers = 3 + draw.range(0, 2) as u32;
        config.clients = draw.range(0, 2) as u32;
        config.workload_us = [0, 30, 90][draw.range(0, 2) as usize] * MS;
        config.snapshot_every = [0, 2, 5, 20][draw.range(0, 3) as usize];
        config.pre_vote = draw.range(0, 1) == 1;
        config.check_quorum = draw.range(0, 1) == 1;
        config.reads = if draw.range(0, 1) == 1 { Reads::Lease } else { Reads::ReadIndex };
        config.vote_guard = seed.is_multiple_of(2);
        config.bugs = bugs.clone();
    });
    cluster.spare = draw.range(0, 2) as u32;
    cluster.disk_sync_us = [(MS, MS), (0, 0), (0, 20 * MS)][draw.range(0, 2) as usize];
    cluster
}

/// Runs a storm, which stops early at the first violation of safety.
fn storm(seed: u64, bugs: &Bugs) -> StormResult {
    let mut draw = Stream::new(seed, Domain::Faults, 77);
    let cluster = random_cluster(seed, bugs, &mut draw);
    let has_membership_changes = draw.range(0, 2) > 0;

    // Stay below half of the lease's margin, because two clocks may drift in opposite directions.
    let drift_ppm = LEASE_DRIFT_PERCENT as i32 * 10_000 / 2 - 5_000;
    let pace_us = [3, 10, 40][draw.range(0, 2) as usize] * MS;

    let mut run = cluster.start();
    let nodes = run.world().cluster().nodes;
    let servers = (0..nodes).map(NodeId).filter(|&node| !run.world().config().is_client(node)).collect();
    let mut storm = Storm { draw, nodes, servers };

    while run.world().time_us() < STORM_US {
        let command = storm.command(&run, has_membership_changes, drift_ppm);
        run.apply(&command);
        let until_us = run.world().time_us() + storm.up_to(pace_us);
        run.driver.run_until(&[], until_us);
        if run.oracle().violated() {
            return StormResult { run, has_recovered: false };
        }
    }

    repair_all_faults(&mut run);
    run.wait_ms(4_000);
    let has_recovered = commits_a_write(&mut run);
    StormResult { run, has_recovered }
}

fn repair_all_faults(run: &mut Run) {
    let nodes = run.world().cluster().nodes;
    run.heal();
    for node in (0..nodes).map(NodeId) {
        run.apply(&Command::Restart(node));
        run.apply(&Command::Resume(node));
        run.apply(&Command::Clock { node, offset_us: 0, drift_ppm: 0 });
        for to in (0..nodes).map(NodeId).filter(|to| *to != node) {
            run.apply(&Command::Release { from: node, to, both: false });
        }
    }

    let held: Vec<_> = run.world().flights().iter().filter(|flight| flight.held()).map(|flight| flight.id).collect();
    for id in held {
        run.apply(&Command::Message { id, act: sim::MessageAct::Release });
    }
}

/// Whether a leader commits a write within twenty attempts.
fn commits_a_write(run: &mut Run) -> bool {
    let mut commits = false;
    for _ in 0..20 {
        for leader in run.leaders() {
            let id = run.put(leader, 1);
            run.wait_ms(150);
            commits |= matches!(run.answer(id), Some(Ret::Kv(_)));
        }
        if commits {
            break;
        }
        run.wait_ms(200);
    }
    commits
}

/// Returns the seeds to run. Set `SEEDS=100000..200000` for a longer search.
fn seeds(default_count: u64) -> std::ops::Range<u64> {
    let text = std::env::var("SEEDS").unwrap_or_default();
    let Some((from, to)) = text.split_once("..") else { return 0..default_count };
    let parse = |bound: &str| bound.parse().expect("SEEDS is a range of numbers");
    parse(from)..parse(to)
}

#[test]
fn safety_holds_during_a_storm_and_writes_commit_after_it() {
    let range = seeds(400);
    let count = range.end - range.start;
    let mut leaders = 0;
    let mut committed = 0;
    let mut installed = 0;
    let mut changed = 0;
    for seed in range {
        let StormResult { run, has_recovered } = storm(seed, &Bugs::default());
        assert_eq!(run.violated(), [""; 0], "seed {seed}");
        assert!(has_recovered, "seed {seed}: nothing commits after the storm");

        leaders += run.oracle().leaders().count() as u64;
        committed += run.oracle().entries_committed();
        for note in run.trace().records.iter().flat_map(Record::notes) {
            installed += u64::from(matches!(note, Note::InstalledSnapshot { .. }));
            changed +=
                u64::from(matches!(note, Note::Applied { entry } if matches!(entry.payload, Payload::Members(_))));
        }
    }

    // A typical storm has three leaders, thirty entries and two applied changes. About half of the storms install a
    // snapshot.
    assert!(leaders > 2 * count && committed > 15 * count, "{leaders} leaders, {committed} entries");
    assert!(installed > count / 4 && changed > count, "{installed} snapshots, {changed} changes");
}

/// Storms are harsh enough to expose bugs. The comment beside each bug says how many of the seeds 0 to 1999 expose it.
/// Each bug gets fifteen times as many seeds as it takes on average to get one hit.
///
/// Too rare for a test: `truncates_always` (28 hits), `overlapping_changes` (7) and `acks_before_fsync` (4). Never hit:
/// `counts_late_votes`, `commits_old_terms` and `change_before_own_term`, which have tests of their own.
#[test]
fn storms_expose_bugs() {
    let bugs = [
        ("forgets-vote", 110),            // 282
        ("no-log-check", 55),             // 550
        ("majority-of-reachable", 40),    // 832
        ("wins-by-waiting", 25),          // 1258
        ("no-consistency-check", 280),    // 107
        ("commits-beyond-verified", 480), // 62
        ("stale-leader-reads", 420),      // 71
    ];
    for (name, seed_count) in bugs {
        let only_bug = Bugs::only(name).expect("a known bug");
        let found = (0..seed_count).any(|seed| !storm(seed, &only_bug).run.violated().is_empty());
        assert!(found, "{name} does not show in {seed_count} storms");
    }
}
