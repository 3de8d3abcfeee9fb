//! The premise of eventual delivery: the set of healthy, connected replicas, and a time bound for one hop between them.

use sim::{Command, Event, Map, NodeId, Outcome, Protocol, Record, Set, World};

use crate::works::Bounds;

/// A disk is backlogged while its queue needs more than this many times [`Bounds::sync_us`] to drain.
const QUEUE_SYNCS: u64 = 4;

/// Tracks the disks whose write queues need longer than a limit to drain, due to either faults or load.
#[derive(Clone, Debug, Default)]
pub struct DiskQueues {
    /// The time at which each disk's last queued write becomes durable, in µs.
    due_us: Map<NodeId, u64>,
    backlogged: Set<NodeId>,
}

impl DiskQueues {
    /// Observes a step and returns whether a disk crossed the limit, in either direction.
    pub fn observe<P: Protocol>(&mut self, record: &Record<P>, world: &World<P>, limit_us: u64) -> bool {
        let Some(node) = record.event.node() else { return false };
        for outcome in &record.outcomes {
            if let Outcome::Wrote { due_us, .. } = outcome {
                self.due_us.insert(node, *due_us);
            }
        }

        let Some(due_us) = self.due_us.get_mut(&node) else { return false };
        let queued = world.unsynced_writes(node) > 0;
        if queued && matches!(record.event, Event::Command(Command::Disk { .. })) {
            // Changing the disk's mode can reschedule the queued writes, so their due time is unknown until the next
            // write.
            *due_us = u64::MAX;
        }

        if queued && due_us.saturating_sub(record.time_us) > limit_us {
            self.backlogged.insert(node)
        } else {
            self.backlogged.remove(&node)
        }
    }

    /// Returns whether this disk is over the limit.
    #[must_use]
    pub fn is_backlogged(&self, node: NodeId) -> bool {
        self.backlogged.contains(&node)
    }
}

/// The replicas among which updates have to spread.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Group {
    /// The largest set of healthy replicas that reach each other, directly or through others.
    pub members: Vec<NodeId>,
    /// The reason that other replicas are excluded, or `None` if the group has all of them.
    pub fault: Option<&'static str>,
}

/// Tracks which replicas are healthy and connected.
///
/// A slow link does not suspend the check. It increases [`hop_us`](Self::hop_us) instead.
#[derive(Clone, Debug)]
pub struct Reach {
    bounds: Bounds,
    queues: DiskQueues,
}

impl Default for Reach {
    fn default() -> Self {
        Self { bounds: Bounds::GENEROUS, queues: DiskQueues::default() }
    }
}

impl Reach {
    /// Observes a step and returns whether health or connectivity may have changed.
    pub fn observe<P: Protocol>(&mut self, record: &Record<P>, world: &World<P>) -> bool {
        let is_request = matches!(record.event, Event::Command(Command::Request { .. }));
        let changed = matches!(record.event, Event::Boot(_) | Event::Command(_)) && !is_request;
        if changed {
            self.bounds = Bounds::configured(world);
            for from in world.node_ids() {
                for to in world.node_ids().filter(|&to| to != from) {
                    self.bounds.way_us = self.bounds.way_us.max(world.longest_way_us(from, to));
                }
            }
        }

        self.queues.observe(record, world, QUEUE_SYNCS * self.bounds.sync_us) || changed
    }

    /// Returns the maximum time for a message to wait for a healthy disk and cross a healthy link, in µs.
    #[must_use]
    pub const fn hop_us(&self) -> u64 {
        self.bounds.way_us.saturating_add(QUEUE_SYNCS * self.bounds.sync_us)
    }

    /// Returns the first fault among these nodes, or else among the links between them.
    pub fn fault<P: Protocol>(&self, world: &World<P>, nodes: &[NodeId]) -> Option<&'static str> {
        let backlogged = nodes.iter().any(|&node| self.queues.is_backlogged(node));
        self.bounds.fault(world, nodes).or(backlogged.then_some("a disk that it depends on has a backlog"))
    }

    /// Returns the largest connected group of healthy replicas among `nodes`.
    ///
    /// `sends` says whether the protocol sends updates from one node to another, and `two_way` says whether sending
    /// also needs a healthy reverse link.
    pub fn group<P: Protocol>(
        &self,
        world: &World<P>,
        nodes: &[NodeId],
        two_way: bool,
        sends: impl Fn(NodeId, NodeId) -> bool,
    ) -> Group {
        let healthy: Vec<NodeId> = nodes.iter().copied().filter(|&node| self.fault(world, &[node]).is_none()).collect();
        let link_healthy = |from, to| self.bounds.passes(world, from, to);
        let count = healthy.len();

        // Build the adjacency matrix, in row-major order.
        let mut reaches = vec![false; count * count];
        for (row, &from) in healthy.iter().enumerate() {
            for (column, &to) in healthy.iter().enumerate() {
                reaches[row * count + column] =
                    from == to || sends(from, to) && link_healthy(from, to) && (!two_way || link_healthy(to, from));
            }
        }

        // Take the transitive closure.
        for via in 0..count {
            for row in 0..count {
                for column in 0..count {
                    reaches[row * count + column] |= reaches[row * count + via] && reaches[via * count + column];
                }
            }
        }

        // Pick the largest strongly connected component.
        let component = |one: usize| -> Vec<NodeId> {
            let mutual = |&other: &usize| reaches[one * count + other] && reaches[other * count + one];
            (0..count).filter(mutual).map(|other| healthy[other]).collect()
        };
        let members = (0..count).map(component).max_by_key(Vec::len).unwrap_or_default();

        if members.len() == nodes.len() {
            return Group { members, fault: None };
        }
        Group { members, fault: self.fault(world, nodes).or(Some("the topology does not connect all replicas")) }
    }
}

#[cfg(test)]
mod tests {
    use sim::{ClusterConfig, LinkChange, Observer};

    use super::*;
    use crate::sweep::tests::{PingPong, Unit};

    const NODES: [NodeId; 3] = [NodeId(0), NodeId(1), NodeId(2)];

    impl Observer<PingPong> for Reach {
        fn observe(&mut self, record: &Record<PingPong>, world: &World<PingPong>) {
            Reach::observe(self, record, world);
        }
    }

    fn after(command: &Command<Unit>) -> (Reach, World<PingPong>) {
        let mut reach = Reach::default();
        let mut world = World::<PingPong>::new(1, (), ClusterConfig::of(3), &mut reach);
        world.command(command, &mut reach);
        (reach, world)
    }

    #[test]
    fn a_fault_leaves_out_only_the_replicas_that_it_separates() {
        let (reach, world) = after(&Command::Crash(NODES[0]));
        let fault = Some("a node that it depends on is down");
        assert_eq!(reach.group(&world, &NODES, false, |_, _| true), Group { members: NODES[1..].into(), fault });

        let (reach, world) = after(&Command::Cut { from: NODES[0], to: NODES[1], both: true });
        assert_eq!(reach.group(&world, &NODES, true, |_, _| true), Group { members: NODES.into(), fault: None });
        let ring = reach.group(&world, &NODES, false, |from, to| to.0 == (from.0 + 1) % 3);
        assert_eq!((ring.members.len(), ring.fault), (1, Some("a link that it depends on is cut")));
    }

    #[test]
    fn a_slow_link_raises_the_hop_bound_and_is_not_a_fault() {
        let change = LinkChange { latency_us: Some((0, 900_000)), ..LinkChange::default() };
        let (reach, world) = after(&Command::Link { from: NODES[0], to: NODES[1], both: false, change });
        assert_eq!((reach.fault(&world, &NODES), reach.hop_us()), (None, 900_000 + 4 * 60_000));
    }
}
