//! Generates random fault schedules from a seed.
//!
//! A plan is a list of ordinary commands, generated before the run, so a failing seed needs no special replay
//! mechanism. Each seed disables each kind of fault with probability one half (swarm testing; Groce et al., ISSTA
//! 2012), because runs with few kinds reach states that runs with all kinds do not. After a chaos phase all faults are
//! repaired, so that liveness can be checked in the rest of the run.
//!
//! A plan cannot know which messages will be in flight. To drop or duplicate a message, the plan uses the placeholder
//! [`MessageId::any`], which [`run_seed`](crate::run_seed) replaces with a real id.
//!
//! Faults that depend on the cluster's state, such as "crash the leader", are not generated. A lab can plan them as its
//! own operations.

use sim::random::{Domain, Stream};
use sim::{Command, DiskMode, LinkChange, MessageAct, MessageId, NodeId, Stamped};

/// A kind of fault that a protocol may claim to tolerate.
///
/// A fault lasts either 1 to 30 ms or 30 ms to 1 s, with equal probability. Its intensity is drawn separately each
/// time, from the range given below.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum FaultKind {
    /// Crashes a node and later restarts it from its disk.
    Crash,
    /// Cuts a link in one or both directions and later heals it.
    Cut,
    /// Splits the cluster in two and later heals it.
    Partition,
    /// Pauses a process and later resumes it.
    Pause,
    /// Makes a link lose up to 50 % and duplicate up to 30 % of its messages.
    Loss,
    /// Makes a clock run fast or slow, by up to [`FaultModel::drift_ppm_max`].
    ClockDrift,
    /// Sets a wall clock ahead or back, by up to [`FaultModel::offset_us_max`].
    ClockOffset,
    /// Makes a disk lose all unsynced writes on a crash. Half of these faults also crash the node.
    LoseUnsynced,
    /// Makes a disk leave a torn record on a crash. Half of these faults also crash the node.
    TornWrites,
    /// Makes a disk slow.
    SlowDisk,
    /// Makes a disk full.
    FullDisk,
    /// Raises a link's one-way latency to at most [`FaultModel::spike_us_max`].
    LatencySpike,
    /// Holds a link's messages and later releases them all.
    Hold,
    /// Drops one message in flight.
    DropMessage,
    /// Duplicates one message in flight.
    DuplicateMessage,
}

impl FaultKind {
    /// All kinds.
    pub const ALL: [Self; 15] = [
        Self::Crash,
        Self::Cut,
        Self::Partition,
        Self::Pause,
        Self::Loss,
        Self::ClockDrift,
        Self::ClockOffset,
        Self::LoseUnsynced,
        Self::TornWrites,
        Self::SlowDisk,
        Self::FullDisk,
        Self::LatencySpike,
        Self::Hold,
        Self::DropMessage,
        Self::DuplicateMessage,
    ];

    /// All kinds except disk faults, for protocols without persistent state.
    pub const NO_DISKS: [Self; 11] = [
        Self::Crash,
        Self::Cut,
        Self::Partition,
        Self::Pause,
        Self::Loss,
        Self::ClockDrift,
        Self::ClockOffset,
        Self::LatencySpike,
        Self::Hold,
        Self::DropMessage,
        Self::DuplicateMessage,
    ];
}

/// The faults that a protocol claims to tolerate, with their timing and intensity in a sweep.
///
/// # Examples
///
/// ```
/// # extern crate netsplit_check as check;
/// use check::{FaultKind, FaultModel};
/// use sim::{Command, Stamped};
///
/// // One second of faults, then two seconds to recover.
/// let model = FaultModel::of(&FaultKind::ALL, 1_000_000, 2_000_000);
/// let seed = 42;
/// let nodes = 3;
/// let plan = model.plan::<()>(seed, nodes);
/// assert_eq!(plan, model.plan(seed, nodes));
/// assert_eq!(plan.last(), Some(&Stamped::at(1_000_000, Command::HealAll)));
/// ```
#[derive(Clone, Debug)]
pub struct FaultModel {
    /// The kinds of fault to inject.
    pub kinds: Vec<FaultKind>,
    /// The number of servers, which precede clients in id order. [`FaultModel::plan`] injects process, clock and disk
    /// faults only on servers, and network faults on all nodes.
    pub servers: u32,
    /// The end of the chaos phase, in µs. All faults are repaired by then.
    pub chaos_us: u64,
    /// The end time of the run, in µs.
    pub horizon_us: u64,
    /// The typical time between faults of one kind at full intensity, in µs.
    pub interval_us: u64,
    /// The maximum clock drift in either direction, in parts per million.
    pub drift_ppm_max: u32,
    /// The maximum wall clock offset in either direction, in µs.
    pub offset_us_max: u64,
    /// The maximum one-way latency during a spike, in µs.
    pub spike_us_max: u64,
}

impl FaultModel {
    /// Creates a model that injects `kinds` on all nodes for `chaos_us` at default intensities, followed by `calm_us`
    /// without faults.
    #[must_use]
    pub fn of(kinds: &[FaultKind], chaos_us: u64, calm_us: u64) -> Self {
        Self {
            kinds: kinds.to_vec(),
            servers: u32::MAX,
            chaos_us,
            horizon_us: chaos_us + calm_us,
            interval_us: 100_000,
            drift_ppm_max: 50_000,
            offset_us_max: 1_000_000,
            spike_us_max: 500_000,
        }
    }
}

/// A workload generator for sweeps, for commands such as client requests, membership changes and transfers.
#[derive(Clone, Copy, Debug)]
pub struct PlannedOps<Op> {
    /// The typical time between commands, in µs. Each seed multiplies it by up to eight.
    pub interval_us: u64,
    /// The time at which the workload stops, in µs.
    pub until_us: u64,
    /// Whether to disable this generator for half of the seeds, as with faults.
    pub swarm: bool,
    /// Generates the next command, given the number of nodes, or returns `None` to skip one.
    pub next: fn(&mut Stream, u32) -> Option<Command<Op>>,
}

impl<Op> PlannedOps<Op> {
    /// Generates the commands of each generator in `ops` for `seed`, and concatenates them.
    #[must_use]
    pub fn draw(ops: &[Self], seed: u64, nodes: u32) -> Vec<Stamped<Op>> {
        let mut plan = Vec::new();
        for (index, planned) in (0u64..).zip(ops) {
            let mut stream = Stream::new(seed, Domain::Workload, index);
            if planned.swarm && stream.happens(500_000) {
                continue;
            }
            at_random_times(&mut stream, planned.interval_us, planned.until_us, |at_us, stream| {
                if let Some(command) = (planned.next)(stream, nodes) {
                    plan.push(Stamped::at(at_us, command));
                }
            });
        }
        plan
    }
}

impl FaultModel {
    /// Generates the fault plan for `seed` and a cluster of `nodes`, sorted by time.
    #[must_use]
    pub fn plan<Op: Clone>(&self, seed: u64, nodes: u32) -> Vec<Stamped<Op>> {
        self.plan_with(seed, nodes, &[])
    }

    /// Like [`FaultModel::plan`], but merges in the workloads of `ops`. Each generator has its own random stream, keyed
    /// by its index.
    #[must_use]
    pub fn plan_with<Op: Clone>(&self, seed: u64, nodes: u32, ops: &[PlannedOps<Op>]) -> Vec<Stamped<Op>> {
        self.plan_around(seed, nodes, PlannedOps::draw(ops, seed, nodes))
    }

    /// Like [`FaultModel::plan`], but merges in existing `requests`.
    #[must_use]
    pub fn plan_around<Op>(&self, seed: u64, nodes: u32, requests: Vec<Stamped<Op>>) -> Vec<Stamped<Op>> {
        let mut plan = Vec::new();
        for &kind in &self.kinds {
            let mut stream = Stream::new(seed, Domain::Faults, kind as u64);
            if stream.happens(500_000) {
                continue;
            }

            at_random_times(&mut stream, self.interval_us, self.chaos_us, |at_us, stream| {
                // Short faults race with messages, long ones with timeouts.
                let length_us =
                    if stream.happens(500_000) { stream.range(1_000, 30_000) } else { stream.range(30_000, 1_000_000) };
                let span_us = (at_us, (at_us + length_us).min(self.chaos_us));
                self.push_fault(kind, nodes, span_us, stream, &mut plan);
            });
        }

        plan.extend(requests);
        plan.push(Stamped::at(self.chaos_us, Command::HealAll));
        plan.sort_by_key(|stamped| stamped.at_us);
        plan
    }

    /// Appends a random fault of this kind at `at_us` to `plan`, and its repair at `end_us`.
    pub fn push_fault<Op>(
        &self,
        kind: FaultKind,
        nodes: u32,
        (at_us, end_us): (u64, u64),
        stream: &mut Stream,
        plan: &mut Vec<Stamped<Op>>,
    ) {
        let servers = nodes.min(self.servers);
        let mut push = |at_us: u64, command: Command<Op>| plan.push(Stamped::at(at_us, command));

        match kind {
            FaultKind::Crash => {
                let node = random_node(stream, servers);
                push(at_us, Command::Crash(node));
                push(end_us, Command::Restart(node));
            }
            FaultKind::Pause => {
                let node = random_node(stream, servers);
                push(at_us, Command::Pause(node));
                push(end_us, Command::Resume(node));
            }
            FaultKind::ClockDrift => {
                let node = random_node(stream, servers);
                let drift_ppm = random_signed(stream, u64::from(self.drift_ppm_max)) as i32;
                push(at_us, Command::Clock { node, offset_us: 0, drift_ppm });
                push(end_us, Command::Clock { node, offset_us: 0, drift_ppm: 0 });
            }
            FaultKind::ClockOffset => {
                let node = random_node(stream, servers);
                let offset_us = random_signed(stream, self.offset_us_max);
                push(at_us, Command::Clock { node, offset_us, drift_ppm: 0 });
                push(end_us, Command::Clock { node, offset_us: 0, drift_ppm: 0 });
            }
            FaultKind::LoseUnsynced | FaultKind::TornWrites | FaultKind::SlowDisk | FaultKind::FullDisk => {
                let node = random_node(stream, servers);
                let mode = match kind {
                    FaultKind::LoseUnsynced => DiskMode::LoseUnsynced,
                    FaultKind::TornWrites => DiskMode::Torn,
                    FaultKind::SlowDisk => DiskMode::Slow,
                    _ => DiskMode::Full,
                };

                push(at_us, Command::Disk { node, mode, sync_us: None });
                // These two modes have no effect unless the node crashes.
                if matches!(mode, DiskMode::LoseUnsynced | DiskMode::Torn) && stream.happens(500_000) {
                    push(stream.range(at_us, end_us), Command::Crash(node));
                    push(end_us, Command::Restart(node));
                }
                push(end_us, Command::Disk { node, mode: DiskMode::Normal, sync_us: None });
            }
            FaultKind::Partition => {
                let (mut left, mut right) = (Vec::new(), Vec::new());
                for node in (0..nodes).map(NodeId) {
                    if stream.happens(500_000) { left.push(node) } else { right.push(node) }
                }
                if !left.is_empty() && !right.is_empty() {
                    push(at_us, Command::Partition(vec![left, right]));
                    push(end_us, Command::HealAll);
                }
            }
            FaultKind::Cut | FaultKind::Hold | FaultKind::Loss | FaultKind::LatencySpike => {
                let from = random_node(stream, nodes);
                let to = random_node(stream, nodes);
                let both = stream.happens(700_000);
                let change = match kind {
                    FaultKind::LatencySpike => {
                        let high_us = stream.range(1, self.spike_us_max.max(1));
                        LinkChange { latency_us: Some((high_us / 4, high_us)), ..LinkChange::default() }
                    }
                    _ => LinkChange {
                        loss_ppm: Some(stream.range(0, 500_000) as u32),
                        duplicate_ppm: Some(stream.range(0, 300_000) as u32),
                        ..LinkChange::default()
                    },
                };
                if from == to {
                    return;
                }

                let (fault, repair) = match kind {
                    FaultKind::Cut => (Command::Cut { from, to, both }, Command::Heal { from, to, both }),
                    FaultKind::Hold => (Command::Hold { from, to, both }, Command::Release { from, to, both }),
                    _ => {
                        let link = |change| Command::Link { from, to, both, change };
                        (link(change), link(LinkChange::default()))
                    }
                };
                push(at_us, fault);
                push(end_us, repair);
            }
            FaultKind::DropMessage | FaultKind::DuplicateMessage => {
                let act = if kind == FaultKind::DropMessage { MessageAct::Drop } else { MessageAct::Duplicate };
                push(at_us, Command::Message { id: MessageId::any(stream.bits() as u32), act });
            }
        }
    }
}

/// Draws one of the first `count` nodes.
pub(crate) fn random_node(stream: &mut Stream, count: u32) -> NodeId {
    NodeId(stream.range(0, u64::from(count.max(1)) - 1) as u32)
}

/// Draws a number from `-max` to `max`.
fn random_signed(stream: &mut Stream, max: u64) -> i64 {
    stream.range(0, 2 * max) as i64 - max as i64
}

/// Calls `act` at random times before `until_us`. The typical gap is `interval_us` times 1, 2, 4 or 8, so the
/// intensity varies by seed, from frequent events to rare ones.
pub(crate) fn at_random_times(
    stream: &mut Stream,
    interval_us: u64,
    until_us: u64,
    mut act: impl FnMut(u64, &mut Stream),
) {
    let interval_us = interval_us.max(4) << stream.range(0, 3);
    let mut at_us = stream.range(0, interval_us);
    while at_us < until_us {
        act(at_us, stream);
        at_us += stream.range(interval_us / 4, interval_us * 2);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn model() -> FaultModel {
        FaultModel { servers: 4, ..FaultModel::of(&FaultKind::ALL, 4_000_000, 4_000_000) }
    }

    /// The faults that are active on a node.
    #[derive(Clone, Copy, Debug, PartialEq)]
    struct NodeFaults {
        crashed: bool,
        paused: bool,
        disk: DiskMode,
        offset_us: i64,
        drift_ppm: i32,
    }

    const HEALTHY: NodeFaults =
        NodeFaults { crashed: false, paused: false, disk: DiskMode::Normal, offset_us: 0, drift_ppm: 0 };

    /// The faults that are active on a directed link.
    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    struct LinkFaults {
        cut: bool,
        held: bool,
        change: LinkChange,
    }

    /// The faults that are active in a cluster of five nodes.
    #[derive(Debug, PartialEq)]
    struct ActiveFaults {
        nodes: [NodeFaults; 5],
        links: [[LinkFaults; 5]; 5],
    }

    impl ActiveFaults {
        fn none() -> Self {
            Self { nodes: [HEALTHY; 5], links: Default::default() }
        }

        fn apply(&mut self, command: &Command<()>) {
            match *command {
                Command::Crash(node) => self.nodes[node.index()].crashed = true,
                Command::Restart(node) => self.nodes[node.index()].crashed = false,
                Command::Pause(node) => self.nodes[node.index()].paused = true,
                Command::Resume(node) => self.nodes[node.index()].paused = false,
                Command::Disk { node, mode, sync_us: None } => self.nodes[node.index()].disk = mode,
                Command::Clock { node, offset_us, drift_ppm } => {
                    assert!(drift_ppm.abs() <= 50_000 && offset_us.abs() <= 1_000_000);
                    self.nodes[node.index()].offset_us = offset_us;
                    self.nodes[node.index()].drift_ppm = drift_ppm;
                }
                Command::Cut { from, to, both } => self.update_link(from, to, both, |link| link.cut = true),
                Command::Heal { from, to, both } => self.update_link(from, to, both, |link| link.cut = false),
                Command::Hold { from, to, both } => self.update_link(from, to, both, |link| link.held = true),
                Command::Release { from, to, both } => self.update_link(from, to, both, |link| link.held = false),
                Command::Link { from, to, both, change } => {
                    self.update_link(from, to, both, |link| link.change = change)
                }
                Command::HealAll => {
                    for link in self.links.iter_mut().flatten() {
                        link.cut = false;
                    }
                }
                Command::Partition(ref groups) => assert_eq!(groups.iter().map(Vec::len).sum::<usize>(), 5),
                Command::Message { id, .. } => assert!(id.is_any()),
                ref other => panic!("{other:?} is not a fault"),
            }
        }

        fn update_link(&mut self, from: NodeId, to: NodeId, both: bool, update: impl Fn(&mut LinkFaults)) {
            update(&mut self.links[from.index()][to.index()]);
            if both {
                update(&mut self.links[to.index()][from.index()]);
            }
        }
    }

    #[test]
    fn a_plan_is_sorted_and_repairs_every_fault() {
        for seed in 0..300 {
            let plan = model().plan::<()>(seed, 5);
            assert!(plan.is_sorted_by_key(|stamped| stamped.at_us));
            assert!(plan.iter().all(|stamped| stamped.at_us <= 4_000_000));

            let mut faults = ActiveFaults::none();
            for stamped in &plan {
                faults.apply(&stamped.command);
                assert_eq!(faults.nodes[4], HEALTHY, "the fifth node is not a server");
            }
            assert_eq!(faults, ActiveFaults::none(), "seed {seed}");
        }
    }

    #[test]
    fn each_kind_is_off_in_about_half_of_the_seeds() {
        for kind in FaultKind::ALL {
            let model = FaultModel { kinds: vec![kind], ..model() };
            let enabled = (0..400).filter(|&seed| model.plan::<()>(seed, 5).len() > 1).count();
            assert!((150..250).contains(&enabled), "{kind:?} is on in {enabled} of 400 seeds");
        }
    }

    #[test]
    fn adding_a_workload_does_not_change_the_other_commands() {
        let workload = |index: usize| {
            let next: fn(&mut Stream, u32) -> Option<Command<u64>> = |stream, nodes| {
                let node = NodeId(stream.range(0, u64::from(nodes) - 1) as u32);
                stream.happens(900_000).then(|| Command::Request { node, op: stream.range(0, 9) })
            };
            PlannedOps { interval_us: 20_000, until_us: 6_000_000, swarm: index == 1, next }
        };
        let model = FaultModel { kinds: vec![FaultKind::Crash], ..model() };

        for seed in 0..50 {
            let faults = model.plan::<u64>(seed, 5);
            let with_one = model.plan_with(seed, 5, &[workload(0)]);
            let with_two = model.plan_with(seed, 5, &[workload(0), workload(1)]);
            assert!(with_one.len() > faults.len() + 10 && with_one.is_sorted_by_key(|stamped| stamped.at_us));
            assert!(faults.iter().all(|fault| with_one.contains(fault)));
            assert!(with_one.iter().all(|stamped| with_two.contains(stamped)));
        }

        // A swarm workload is enabled in about half of the seeds.
        let enabled_seeds =
            (0..100).filter(|&seed| model.plan_with(seed, 5, &[workload(1)]).len() > model.plan::<u64>(seed, 5).len());
        assert!((30..70).contains(&enabled_seeds.count()));
    }
}
