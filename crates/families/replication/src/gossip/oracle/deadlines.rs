//! The premises and deadlines of gossip's liveness checks.
//!
//! While everything works, the whole cluster has a deadline that is logarithmic in its size. Otherwise the deadline
//! applies to one pair of working neighbors, and is linear in the number of neighbors that a node chooses from.

use check::works::Bounds;
use sim::{NodeId, World};

use crate::gossip::swim::SUSPICION_PERIODS;
use crate::gossip::{Config, Node, StopRule, Timer, Topology};

/// Any latency is allowed: deadlines grow with it.
const BOUNDS: Bounds = Bounds { way_us: u64::MAX, ..Bounds::GENEROUS };

/// The time limits of the two liveness checks.
#[derive(Clone, Copy, Debug)]
pub(in crate::gossip) struct Limits {
    /// The time within which every node must have the newest value.
    pub convergence_us: u64,
    /// The time after which no running node may still be listed as dead.
    pub accuracy_us: u64,
}

impl Config {
    /// Returns the limits for the whole cluster, given the longest one-way latency. Fewer than one run in a hundred
    /// million exceeds them by chance.
    pub(in crate::gossip) fn cluster_limits(&self, latency_us: u64) -> Limits {
        let rounds = match self.topology {
            // Most nodes have the value after about log2 N rounds, and all after ln N more. The chance of needing r
            // further rounds is below e^-r.
            Topology::Complete => 2 * u64::from(self.nodes.max(2).ilog2() + 1) + 20,
            // The value travels from corner to corner, and each node chooses among up to four neighbors.
            Topology::Square => (4 * u64::from(self.columns()) + 20) * if self.nodes > 4 { 4 } else { 2 },
        };
        self.limits_for_rounds(rounds, latency_us)
    }

    /// Returns the limits for two neighbors in a cluster of this many nodes. A round misses a given neighbor with
    /// probability 1 − 1/degree, so 20 × degree rounds all miss it with a probability below e^-20.
    fn pair_limits(&self, nodes: u64, latency_us: u64) -> Limits {
        let degree = if self.topology == Topology::Square { 4 } else { nodes };
        self.limits_for_rounds(20 * degree.min(nodes - 1), latency_us)
    }

    /// Converts a number of gossip rounds to time limits.
    fn limits_for_rounds(&self, rounds: u64, latency_us: u64) -> Limits {
        let backup_us = if self.stop_rule == StopRule::Off { 0 } else { self.anti_entropy_us };
        let round_us = self.gossip_us.1.saturating_add(backup_us).saturating_add(latency_us);
        // A clock may run 10% slow.
        let spread_us = rounds.saturating_mul(round_us).saturating_mul(11) / 10;

        // A member must first learn that it is listed as dead, and then its refutation must reach all others.
        let accuracy_us = spread_us.saturating_mul(2).saturating_add(self.probe_us.saturating_mul(SUSPICION_PERIODS));
        Limits { convergence_us: spread_us, accuracy_us }
    }
}

/// A running deadline.
#[derive(Clone, Copy, Debug)]
pub(super) struct Deadline {
    pub until_us: u64,
    /// The node that waits and the neighbor that it waits for; `None` if the deadline is for the whole cluster.
    pub pair: Option<(NodeId, NodeId)>,
}

/// Whether a node gossips on time. Its disk does not matter, because no message waits for a sync.
fn is_healthy(world: &World<Node>, node: NodeId) -> bool {
    world.is_up(node) && !world.is_paused(node) && world.clock(node).drift_ppm().unsigned_abs() <= BOUNDS.drift_ppm
}

/// The longest one-way latency between two neighbors, in µs, or `None` unless both nodes and their link work.
fn pair_latency_us(world: &World<Node>, a: NodeId, b: NodeId) -> Option<u64> {
    let passes = world.config().linked(a, b) && BOUNDS.passes(world, a, b) && BOUNDS.passes(world, b, a);
    (passes && is_healthy(world, a) && is_healthy(world, b))
        .then(|| world.longest_way_us(a, b).max(world.longest_way_us(b, a)))
}

/// The longest one-way latency among the running nodes, in µs, or `None` unless all of them and their links work.
fn cluster_latency_us(world: &World<Node>) -> Option<u64> {
    let up = || world.node_ids().filter(|&node| world.is_up(node));
    if !up().all(|node| is_healthy(world, node)) {
        return None;
    }

    let mut latency_us = 0;
    for a in up() {
        for b in up().filter(|&b| a < b && world.config().linked(a, b)) {
            latency_us = latency_us.max(pair_latency_us(world, a, b)?);
        }
    }
    Some(latency_us)
}

fn all_up(world: &World<Node>) -> bool {
    world.node_ids().filter(|&node| world.is_up(node)).count() == world.machine_count()
}

impl Deadline {
    /// Creates a deadline. Its limit starts to count once any gossip timers that were set under a longer interval have
    /// expired.
    fn after(world: &World<Node>, limit_us: u64, pair: Option<(NodeId, NodeId)>) -> Self {
        let timers = world.node_ids().flat_map(|node| world.timers(node));
        let due_us = timers.filter(|running| running.timer == Timer::Gossip).map(|running| running.due_us).max();
        let start_us = due_us.unwrap_or(0).saturating_sub(world.config().gossip_us.1).max(world.time_us());
        Self { until_us: start_us.saturating_add(limit_us), pair }
    }

    /// The deadline for the newest value to spread from the `informed` running nodes to the `others`, or the reason why
    /// no deadline applies.
    pub fn to_spread(world: &World<Node>, informed: &[NodeId], others: &[NodeId]) -> Result<Self, &'static str> {
        let config = world.config();
        if config.stop_rule != StopRule::Off && config.anti_entropy_us == 0 {
            return Err("a rumor may die out before every node has it, and there is no anti-entropy");
        }

        if all_up(world)
            && let Some(latency_us) = cluster_latency_us(world)
        {
            return Ok(Self::after(world, config.cluster_limits(latency_us).convergence_us, None));
        }

        for &node in others.iter().filter(|&&node| is_healthy(world, node)) {
            if let Some((from, latency_us)) =
                informed.iter().find_map(|&from| Some((from, pair_latency_us(world, from, node)?)))
            {
                let limit_us = config.pair_limits(world.machine_count() as u64, latency_us).convergence_us;
                return Ok(Self::after(world, limit_us, Some((node, from))));
            }
        }
        Err("no working link joins a running node that has the newest value to one that lacks it")
    }

    /// The deadline for running nodes to refute being dead, or the reason why no deadline applies. `false_listings` are
    /// pairs of a node and a running member that it lists as dead.
    pub fn to_refute(
        world: &World<Node>,
        mut false_listings: impl Iterator<Item = (NodeId, NodeId)>,
    ) -> Result<Self, &'static str> {
        let config = world.config();
        // Any running node can raise a new suspicion, so all running nodes and their links must work.
        let latency_us =
            cluster_latency_us(world).ok_or("a node is paused or a link is faulty, so probes keep failing")?;
        if config.probe_us < latency_us.saturating_mul(6) {
            return Err("probes are too short for these links");
        }

        if all_up(world) {
            return Ok(Self::after(world, config.cluster_limits(latency_us).accuracy_us, None));
        }

        let pair = false_listings.find(|&(viewer, member)| config.linked(viewer, member));
        let pair = pair.ok_or("a node is down, and the refutation may have to pass through it")?;
        Ok(Self::after(world, config.pair_limits(world.machine_count() as u64, latency_us).accuracy_us, Some(pair)))
    }
}
