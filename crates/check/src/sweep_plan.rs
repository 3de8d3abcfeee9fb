//! Extends a [fault plan](crate::fault_plan) with compound faults and occasional long runs.
//!
//! Independent faults on single nodes and links rarely line up so that an old message arrives in a new configuration,
//! or that some replicas lag for a whole operation. A [`CompoundFault`] arranges that directly, using only faults that
//! the model allows.

use sim::random::{Domain, Stream};
use sim::{Command, LinkChange, MessageAct, MessageId, NodeId, Stamped};

use crate::fault_plan::{FaultKind, FaultModel, at_random_times, random_node};
use crate::names::Names;

/// The odds of a long run: one seed in this many.
const LONG_RUN_ONE_IN: u64 = 100;

/// The extra length of a long run, in µs: enough to fill bounded tables and to wrap counters.
pub const LONG_RUN_US: u64 = 120_000_000;

/// The id of the RNG stream that picks long runs and runs with only compound faults. The ids of the [`FaultKind`]s'
/// streams are lower.
const RUN_KIND_STREAM: u64 = 99;

/// The id of the first [`CompoundFault`]'s RNG stream. The other compound faults use the following ids.
const COMPOUND_STREAMS: u64 = 100;

/// A fault that combines several commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum CompoundFault {
    /// One message in flight is held, and released later. Half of the time a random node is down meanwhile, so that the
    /// message may arrive after a failover.
    DelayMessage,
    /// A node can send but not receive, or the reverse.
    OneWayPartition,
    /// Some links from or to a node are slow in that direction.
    SlowLinks,
    /// A node's outgoing messages are held, and all clients but one pause. The messages are released after the active
    /// client has had time to work with the rest of the cluster. The paused clients then resume one by one with their
    /// old requests.
    Stall,
    /// A client crashes and restarts.
    RestartClient,
}

impl CompoundFault {
    /// All kinds.
    pub const ALL: &[Self] =
        &[Self::DelayMessage, Self::OneWayPartition, Self::SlowLinks, Self::Stall, Self::RestartClient];

    /// Returns whether a model allows the faults that this one is made of.
    #[must_use]
    pub fn is_within(self, model: &FaultModel) -> bool {
        model.kinds.contains(&match self {
            Self::DelayMessage | Self::Stall => FaultKind::Hold,
            Self::OneWayPartition => FaultKind::Cut,
            Self::SlowLinks => FaultKind::LatencySpike,
            Self::RestartClient => FaultKind::Crash,
        })
    }
}

/// The nodes that a plan acts on.
#[derive(Clone, Debug)]
pub struct Cluster {
    /// The number of nodes.
    pub nodes: u32,
    clients: Vec<NodeId>,
}

impl Cluster {
    /// Creates a cluster from the initial nodes in `names`, treating c1, c2 and so on as clients.
    #[must_use]
    pub fn of(names: &Names) -> Self {
        let is_client = |name: &str| name.strip_prefix('c').is_some_and(|number| number.parse::<u32>().is_ok());
        let clients = (0..).zip(names.first()).filter(|(_, name)| is_client(name)).map(|(id, _)| NodeId(id)).collect();
        Self { nodes: names.first().count() as u32, clients }
    }

    pub(crate) fn is_client(&self, node: NodeId) -> bool {
        self.clients.contains(&node)
    }

    fn random_client(&self, stream: &mut Stream) -> Option<NodeId> {
        let last = self.clients.len().checked_sub(1)?;
        Some(self.clients[stream.range(0, last as u64) as usize])
    }
}

/// The commands for one seed, sorted by time, and the length of the run.
#[derive(Clone, Debug)]
pub struct SweepPlan<Op> {
    /// Faults, repairs and requests.
    pub commands: Vec<Stamped<Op>>,
    /// The end time of the run, in µs.
    pub horizon_us: u64,
}

impl FaultModel {
    /// Generates the full plan for `seed`, merged with `requests`.
    #[must_use]
    pub fn sweep_plan<Op>(&self, seed: u64, cluster: &Cluster, requests: Vec<Stamped<Op>>) -> SweepPlan<Op> {
        let nodes = cluster.nodes;
        let mut run_kind_stream = Stream::new(seed, Domain::Faults, RUN_KIND_STREAM);

        // Frequent faults block most operations, so a quarter of the seeds have only compound faults.
        let compound_only = run_kind_stream.happens(250_000);
        let mut commands = requests;
        for (stream_id, &fault) in (COMPOUND_STREAMS..).zip(CompoundFault::ALL) {
            let mut stream = Stream::new(seed, Domain::Faults, stream_id);
            if !fault.is_within(self) || !stream.happens(if compound_only { 500_000 } else { 200_000 }) {
                continue;
            }

            let interval_us = self.interval_us * if fault == CompoundFault::SlowLinks { 1 } else { 4 };
            at_random_times(&mut stream, interval_us, self.chaos_us, |at_us, stream| {
                let end_us = self.chaos_us.min(at_us + (stream.range(30_000, 2_000_000) >> stream.range(0, 2)));
                let target = random_node(stream, nodes);
                self.push_compound_fault(fault, target, cluster, (at_us, end_us), stream, &mut commands);
            });
        }

        let basic_model = if compound_only { &Self { kinds: Vec::new(), ..self.clone() } } else { self };
        let mut commands = basic_model.plan_around(seed, nodes, commands);

        if run_kind_stream.range(1, LONG_RUN_ONE_IN) > 1 {
            return SweepPlan { commands, horizon_us: self.horizon_us };
        }

        // The faults may start anywhere in a long run. Late faults hit state that has built up over time, and early
        // faults test long-term recovery.
        let delay_us = run_kind_stream.range(0, LONG_RUN_US);
        for stamped in &mut commands {
            stamped.at_us += delay_us;
        }
        SweepPlan { commands, horizon_us: self.horizon_us + LONG_RUN_US }
    }

    /// Adds a compound fault around `target` to `plan`. It starts at `at_us`, and all of it is repaired by `end_us`.
    pub fn push_compound_fault<Op>(
        &self,
        fault: CompoundFault,
        target: NodeId,
        cluster: &Cluster,
        (at_us, end_us): (u64, u64),
        stream: &mut Stream,
        plan: &mut Vec<Stamped<Op>>,
    ) {
        let others = (0..cluster.nodes).map(NodeId).filter(|&node| node != target);
        let outbound = stream.happens(500_000);
        let direction = |other| if outbound { (target, other) } else { (other, target) };
        let mut push =
            |repair_us, fault, repair| plan.extend([Stamped::at(at_us, fault), Stamped::at(repair_us, repair)]);

        match fault {
            CompoundFault::DelayMessage => {
                let id = MessageId::any(stream.bits() as u32);
                let message = |act| Command::Message { id, act };
                push(end_us, message(MessageAct::Hold), message(MessageAct::Release));
                if self.kinds.contains(&FaultKind::Crash) && stream.happens(500_000) {
                    push(stream.range(at_us, end_us), Command::Crash(target), Command::Restart(target));
                }
            }
            CompoundFault::OneWayPartition => {
                for (from, to) in others.map(direction) {
                    push(end_us, Command::Cut { from, to, both: false }, Command::Heal { from, to, both: false });
                }
            }
            CompoundFault::SlowLinks => {
                let high_us = stream.range(1, self.spike_us_max.max(1)) >> stream.range(0, 2);
                let slow = LinkChange { latency_us: Some((high_us / 8, high_us)), ..LinkChange::default() };
                for (from, to) in others.map(direction) {
                    if stream.happens(700_000) {
                        let link = |change| Command::Link { from, to, both: false, change };
                        push(end_us, link(slow), link(LinkChange::default()));
                    }
                }
            }
            CompoundFault::Stall => {
                let release_us = at_us.midpoint(end_us);
                for to in others {
                    let from = target;
                    push(
                        release_us,
                        Command::Hold { from, to, both: false },
                        Command::Release { from, to, both: false },
                    );
                }

                if !self.kinds.contains(&FaultKind::Pause) {
                    return;
                }

                // The clients first get time to send requests to the stalled node.
                let pause_us = stream.range(at_us, at_us + (release_us - at_us) / 4);
                let active_client = cluster.random_client(stream);
                for &client in cluster.clients.iter().filter(|&&client| Some(client) != active_client) {
                    plan.push(Stamped::at(pause_us, Command::Pause(client)));
                    plan.push(Stamped::at(stream.range(release_us, end_us), Command::Resume(client)));
                }
            }
            CompoundFault::RestartClient => {
                if let Some(client) = cluster.random_client(stream) {
                    push(at_us + (end_us - at_us) / 8, Command::Crash(client), Command::Restart(client));
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cluster() -> Cluster {
        Cluster::of(&Names::servers_and_clients(4, 3).and("cfg"))
    }

    fn model() -> FaultModel {
        FaultModel { servers: 4, ..FaultModel::of(&FaultKind::ALL, 4_000_000, 4_000_000) }
    }

    fn plans(model: &FaultModel, seeds: u64) -> impl Iterator<Item = SweepPlan<()>> {
        (0..seeds).map(|seed| model.sweep_plan(seed, &cluster(), Vec::new()))
    }

    #[test]
    fn every_compound_fault_is_repaired_in_time() {
        let repair = |command: &Command<()>| match *command {
            Command::Crash(node) => Command::Restart(node),
            Command::Pause(node) => Command::Resume(node),
            Command::Cut { from, to, both } => Command::Heal { from, to, both },
            Command::Hold { from, to, both } => Command::Release { from, to, both },
            Command::Link { from, to, both, .. } => Command::Link { from, to, both, change: LinkChange::default() },
            Command::Message { id, act: MessageAct::Hold } => Command::Message { id, act: MessageAct::Release },
            ref other => panic!("{other:?} does not start a fault"),
        };

        for &fault in CompoundFault::ALL {
            let mut stream = Stream::new(1, Domain::Faults, 0);
            let mut plan = Vec::new();
            for target in (0..8).map(NodeId) {
                model().push_compound_fault(fault, target, &cluster(), (1_000, 9_000), &mut stream, &mut plan);
            }

            assert!(!plan.is_empty(), "{fault:?}");
            for pair in plan.chunks(2) {
                assert_eq!(repair(&pair[0].command), pair[1].command, "{fault:?}");
                assert!([1_000, pair[0].at_us, pair[1].at_us, 9_000].is_sorted(), "{fault:?}");
            }
        }
    }

    #[test]
    fn plans_delay_single_messages_and_restart_clients() {
        let count = |wanted: fn(&Command<()>) -> bool| {
            plans(&model(), 200).filter(|plan| plan.commands.iter().any(|stamped| wanted(&stamped.command))).count()
        };

        assert!(count(|command| matches!(command, Command::Message { act: MessageAct::Hold, .. })) > 30);
        assert!(count(|command| matches!(command, Command::Crash(NodeId(4..7)))) > 30);
        assert_eq!(cluster().clients, [4, 5, 6].map(NodeId));
    }

    #[test]
    fn plans_stay_within_the_model() {
        let model = FaultModel { kinds: vec![FaultKind::Pause], ..model() };
        for stamped in plans(&model, 200).flat_map(|plan| plan.commands) {
            assert!(matches!(stamped.command, Command::Pause(_) | Command::Resume(_) | Command::HealAll));
        }
    }

    #[test]
    fn one_plan_in_a_hundred_is_long_and_every_plan_ends_without_faults() {
        let model = model();
        let mut long_runs = 0;
        for plan in plans(&model, 3_000) {
            assert!(plan.commands.is_sorted_by_key(|stamped| stamped.at_us));
            assert!(plan.commands.last().unwrap().at_us + model.horizon_us - model.chaos_us <= plan.horizon_us);
            long_runs += u32::from(plan.horizon_us >= LONG_RUN_US);
        }
        assert!((15..=45).contains(&long_runs), "{long_runs}");
    }
}
