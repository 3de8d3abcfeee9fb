//! The premises and deadlines of gossip's liveness checks.
//!
//! While everything works, the whole cluster has a deadline that is logarithmic in its size. Otherwise one pair of neighbors
//! that work has a deadline, which is linear in the number of neighbors to choose from.

use check::works::Bounds;
use sim::{NodeId, World};

use super::swim::SUSPICION;
use super::{Config, Node, Rumour, Timer, Topology};

/// Any latency is allowed: deadlines grow with it.
const BOUNDS: Bounds = Bounds { way_us: u64::MAX, ..Bounds::GENEROUS };

impl Config {
    /// The time limits, in µs, for every node to have the newest value and for no running node to be listed as dead, given
    /// the longest one-way latency. Fewer than one run in a hundred million exceeds them by chance.
    pub(super) fn limits_us(&self, way_us: u64) -> (u64, u64) {
        let rounds = match self.topology {
            // About log2 N until most have it, ln N until all have, and the chance to need r more is below e^-r.
            Topology::Complete => 2 * u64::from(self.nodes.max(2).ilog2() + 1) + 20,
            // From corner to corner, where each has up to four neighbours.
            Topology::Square => (4 * u64::from(self.columns()) + 20) * if self.nodes > 4 { 4 } else { 2 },
        };
        self.rounds_us(rounds, way_us)
    }

    /// The same for two neighbors in a cluster of so many nodes. A round misses a given neighbor with a chance of
    /// 1 − 1/degree, so 20 × degree rounds miss it with less than e^-20.
    fn pair_limits_us(&self, nodes: u64, way_us: u64) -> (u64, u64) {
        let degree = if self.topology == Topology::Square { 4 } else { nodes };
        self.rounds_us(20 * degree.min(nodes - 1), way_us)
    }

    fn rounds_us(&self, rounds: u64, way_us: u64) -> (u64, u64) {
        let behind_us = if self.rumour == Rumour::Off { 0 } else { self.anti_entropy_us };
        let round_us = self.gossip_us.1.saturating_add(behind_us).saturating_add(way_us);
        // A clock may be a tenth slow.
        let spread_us = rounds.saturating_mul(round_us).saturating_mul(11) / 10;
        // Who is listed as dead has to hear of it, and then all others of that.
        (spread_us, spread_us.saturating_mul(2).saturating_add(self.probe_us.saturating_mul(SUSPICION)))
    }
}

/// A running deadline.
#[derive(Clone, Copy, Debug)]
pub(super) struct Deadline {
    pub until_us: u64,
    /// The node that waits and the neighbor that it waits for; `None` if the deadline is for the whole cluster.
    pub pair: Option<(NodeId, NodeId)>,
}

/// Whether a node gossips on time. No message waits for a disk.
fn works(world: &World<Node>, node: NodeId) -> bool {
    world.is_up(node) && !world.is_paused(node) && world.clock(node).drift_ppm().unsigned_abs() <= BOUNDS.drift_ppm
}

/// The longest one-way latency between two neighbors, in µs, if both work and their link does.
fn pair_way_us(world: &World<Node>, a: NodeId, b: NodeId) -> Option<u64> {
    let passes = world.config().linked(a, b) && BOUNDS.passes(world, a, b) && BOUNDS.passes(world, b, a);
    (passes && works(world, a) && works(world, b)).then(|| world.longest_way_us(a, b).max(world.longest_way_us(b, a)))
}

/// The longest one-way latency among the nodes that are up, in µs, if all of them and their links work.
fn cluster_way_us(world: &World<Node>) -> Option<u64> {
    let up = || world.node_ids().filter(|&node| world.is_up(node));
    if !up().all(|node| works(world, node)) {
        return None;
    }
    let mut way_us = 0;
    for a in up() {
        for b in up().filter(|&b| a < b && world.config().linked(a, b)) {
            way_us = way_us.max(pair_way_us(world, a, b)?);
        }
    }
    Some(way_us)
}

fn all_up(world: &World<Node>) -> bool {
    world.node_ids().filter(|&node| world.is_up(node)).count() == world.machine_count()
}

impl Deadline {
    /// The limit begins once the timers that were set under a longer interval have run out.
    fn after(world: &World<Node>, limit_us: u64, pair: Option<(NodeId, NodeId)>) -> Self {
        let timers = world.node_ids().flat_map(|node| world.timers(node));
        let due_us = timers.filter(|running| running.timer == Timer::Gossip).map(|running| running.due_us).max();
        let start_us = due_us.unwrap_or(0).saturating_sub(world.config().gossip_us.1).max(world.time_us());
        Self { until_us: start_us.saturating_add(limit_us), pair }
    }

    /// For the newest value to spread from the running nodes that have it to those that do not.
    pub fn to_spread(world: &World<Node>, informed: &[NodeId], others: &[NodeId]) -> Result<Self, &'static str> {
        let config = world.config();
        if config.rumour != Rumour::Off && config.anti_entropy_us == 0 {
            return Err("a rumor may die out before every node has it, and there is no anti-entropy");
        }
        if all_up(world)
            && let Some(way_us) = cluster_way_us(world)
        {
            return Ok(Self::after(world, config.limits_us(way_us).0, None));
        }
        for &node in others.iter().filter(|&&node| works(world, node)) {
            if let Some((from, way_us)) =
                informed.iter().find_map(|&from| Some((from, pair_way_us(world, from, node)?)))
            {
                let limit_us = config.pair_limits_us(world.machine_count() as u64, way_us).0;
                return Ok(Self::after(world, limit_us, Some((node, from))));
            }
        }
        Err("no working link joins a running node that has the newest value to one that lacks it")
    }

    /// For running nodes to refute that they are dead. `mistakes` are pairs of a node and a member that it lists as dead.
    pub fn to_refute(
        world: &World<Node>,
        mut mistakes: impl Iterator<Item = (NodeId, NodeId)>,
    ) -> Result<Self, &'static str> {
        let config = world.config();
        // Any running node can raise a new suspicion, so all of them count.
        let way_us = cluster_way_us(world).ok_or("a node is paused or a link is faulty, so probes keep failing")?;
        if config.probe_us < way_us.saturating_mul(6) {
            return Err("probes are too short for these links");
        }
        if all_up(world) {
            return Ok(Self::after(world, config.limits_us(way_us).1, None));
        }
        let pair = mistakes.find(|&(viewer, member)| config.linked(viewer, member));
        let pair = pair.ok_or("a node is down, and the refutation may have to pass through it")?;
        Ok(Self::after(world, config.pair_limits_us(world.machine_count() as u64, way_us).1, Some(pair)))
    }
}
