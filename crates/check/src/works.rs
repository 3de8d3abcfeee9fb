//! Health checks for nodes and links, used as the premises of liveness properties.
//!
//! `Bounds` decides for all labs whether machines and links are healthy enough for a deadline to apply.
//!
//! While messages wait for delivery by hand, `link_held` is true for every link, so a check that excuses held links
//! needs nothing more. A check on a node's own timeouts uses `timers_wait` and `resumes_timers`. Use
//! `link_held_by_command` for text that blames a fault.

use sim::{Command, DiskMode, Event, Manual, Net, NodeId, Protocol, Record, Set, World};

/// The reason why a check that assumes a bounded delay is suspended during [manual delivery](sim::manual).
pub const BY_HAND: &str = "messages are delivered by hand, so their delay has no bound";

/// Whether a node's timers are late for now, because it is paused or delivery is [manual](sim::manual).
pub fn timers_wait<P: Protocol>(world: &World<P>, node: NodeId) -> bool {
    world.is_paused(node) || world.is_manual()
}

/// Whether an event ends such a wait, so that the node's overdue timers fire.
pub fn resumes_timers<P: Protocol>(event: &Event<P>, node: NodeId) -> bool {
    match event {
        Event::Command(Command::Resume(resumed)) => *resumed == node,
        Event::Command(command) => matches!(command, Command::Manual(Manual::Stop)),
        _ => false,
    }
}

/// The timing bounds within which nodes and links count as healthy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bounds {
    /// The maximum one-way latency, in µs.
    #[doc(alias = "max_latency")]
    pub way_us: u64,
    /// The maximum time to sync a write, in µs.
    pub sync_us: u64,
    /// The maximum clock drift, in parts per million.
    pub drift_ppm: u32,
}

impl Bounds {
    /// Bounds of several times the default network and disk latency.
    pub const GENEROUS: Self = Self { way_us: 60_000, sync_us: 60_000, drift_ppm: 100_000 };

    /// Returns [`GENEROUS`](Self::GENEROUS), widened to the latency and the disk sync time that the cluster is
    /// configured with. A deadline that uses these bounds has to grow with them.
    #[must_use]
    pub fn configured(net: &Net) -> Self {
        let cluster = net.cluster();
        Self {
            way_us: Self::GENEROUS.way_us.max(cluster.link.latency_us.1),
            sync_us: Self::GENEROUS.sync_us.max(cluster.disk_sync_us.1),
            ..Self::GENEROUS
        }
    }

    /// Returns whether a node is running, with its clock and disk within bounds.
    #[doc(alias = "node_healthy")]
    pub fn runs(&self, net: &Net, node: NodeId) -> bool {
        self.node_fault(net, node).is_none()
    }

    /// Returns whether a directed link delivers every message within bounds.
    #[doc(alias = "link_healthy")]
    pub fn passes(&self, net: &Net, from: NodeId, to: NodeId) -> bool {
        self.link_fault(net, from, to).is_none()
    }

    /// Returns whether all of `nodes` and the links between them are healthy.
    pub fn all_work(&self, net: &Net, nodes: &[NodeId]) -> bool {
        self.fault(net, nodes).is_none()
    }

    /// Returns why a node is unhealthy, if it is. The text is shown as the reason why a check is suspended.
    pub fn node_fault(&self, net: &Net, node: NodeId) -> Option<&'static str> {
        let (mode, sync_us) = net.disk_mode(node);
        if !net.is_up(node) {
            Some("a node that it depends on is down")
        } else if net.is_paused(node) {
            Some("a node that it depends on is paused")
        } else if net.is_manual() {
            Some(BY_HAND)
        } else if net.clock(node).drift_ppm().unsigned_abs() > self.drift_ppm {
            Some("a clock that it depends on drifts too much")
        } else if mode == DiskMode::Full {
            Some("a disk that it depends on is full")
        } else if mode == DiskMode::Slow || sync_us.unwrap_or(net.cluster().disk_sync_us).1 > self.sync_us {
            Some("a disk that it depends on is too slow")
        } else {
            None
        }
    }

    /// Returns why a directed link is unhealthy, if it is. The text is shown as the reason why a check is suspended.
    pub fn link_fault(&self, net: &Net, from: NodeId, to: NodeId) -> Option<&'static str> {
        let profile = net.link_profile(from, to);
        if !net.link_up(from, to) {
            Some("a link that it depends on is cut")
        } else if net.is_manual() {
            Some(BY_HAND)
        } else if net.link_held(from, to) {
            Some("a link that it depends on is held")
        } else if profile.loss_ppm > 0 {
            Some("a link that it depends on loses messages")
        } else if profile.bandwidth_bps > 0 || net.longest_way_us(from, to) > self.way_us {
            Some("a link that it depends on is too slow")
        } else {
            None
        }
    }

    /// Returns the first fault among these nodes, or else among the links between them.
    pub fn fault(&self, net: &Net, nodes: &[NodeId]) -> Option<&'static str> {
        if let Some(fault) = nodes.iter().find_map(|&node| self.node_fault(net, node)) {
            return Some(fault);
        }
        nodes
            .iter()
            .find_map(|&from| nodes.iter().filter(|&&to| to != from).find_map(|&to| self.link_fault(net, from, to)))
    }
}

/// Returns whether any message from `from` to `to` is held. It scans all messages in flight, so call it only after
/// commands.
pub fn holds_message(net: &Net, from: NodeId, to: NodeId) -> bool {
    net.flight_slots().iter().any(|(_, flight)| flight.id.from == from && flight.id.to == to && flight.held())
}

/// Tracks the disks that have not drained their queues since a mode change. Writes queued on a slow disk stay slow
/// after it is repaired.
#[derive(Clone, Debug, Default)]
pub struct Backlogs(Set<NodeId>);

impl Backlogs {
    /// Observes a step and returns whether a disk caught up in it.
    pub fn observe<P: Protocol>(&mut self, record: &Record<P>, world: &World<P>) -> bool {
        match record.event {
            Event::Command(Command::Disk { node, .. }) => self.update(Some(node), world),
            _ => !self.is_empty() && self.update(None, world),
        }
    }

    /// Like [`Backlogs::observe`], given the node whose disk mode the step has set.
    pub fn update(&mut self, changed: Option<NodeId>, net: &Net) -> bool {
        self.0.extend(changed);
        let count_before = self.0.len();
        self.0.retain(|&node| net.is_up(node) && net.unsynced_writes(node) > 0);
        self.0.len() < count_before
    }

    /// Returns whether no disk is catching up.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether a node's disk is still catching up.
    #[must_use]
    pub fn contains(&self, node: NodeId) -> bool {
        self.0.contains(&node)
    }
}

#[cfg(test)]
mod tests {
    use sim::{ClusterConfig, LinkChange};

    use super::*;
    use crate::sweep::tests::{PingPong, Unit};

    const N1: NodeId = NodeId(0);
    const N2: NodeId = NodeId(1);

    /// Returns whether a cluster of two nodes is healthy after `commands`.
    fn is_healthy_after(commands: &[Command<Unit>]) -> bool {
        let mut world = World::<PingPong>::new(1, (), ClusterConfig::of(2), &mut ());
        for command in commands {
            world.command(command, &mut ());
        }
        Bounds::GENEROUS.all_work(&world, &[N1, N2])
    }

    #[test]
    fn only_faults_beyond_the_bounds_make_a_cluster_unhealthy() {
        let disk = |mode, sync_us| Command::Disk { node: N1, mode, sync_us };
        let link = |change| Command::Link { from: N1, to: N2, both: false, change };
        let unchanged = LinkChange::default();
        let latency = |us| link(LinkChange { latency_us: Some((us, us)), ..unchanged });
        let drift = |drift_ppm| Command::Clock { node: N2, offset_us: 0, drift_ppm };

        for fault in [
            Command::Crash(N1),
            Command::Pause(N2),
            Command::Cut { from: N2, to: N1, both: false },
            Command::Hold { from: N1, to: N2, both: false },
            drift(-100_001),
            disk(DiskMode::Slow, None),
            disk(DiskMode::Full, None),
            disk(DiskMode::Normal, Some((0, 60_001))),
            latency(60_001),
            link(LinkChange { loss_ppm: Some(1), ..unchanged }),
            link(LinkChange { bandwidth_bps: Some(1_000_000), ..unchanged }),
        ] {
            assert!(!is_healthy_after(std::slice::from_ref(&fault)), "{fault:?}");
            assert!(is_healthy_after(&[]));
        }

        assert!(is_healthy_after(&[drift(100_000), latency(60_000), disk(DiskMode::Normal, Some((0, 60_000)))]));
        assert!(is_healthy_after(&[
            disk(DiskMode::Torn, None),
            link(LinkChange { reorder_ppm: Some(9), ..unchanged })
        ]));
    }

    #[test]
    fn the_first_fault_among_the_given_nodes_is_reported() {
        let mut world = World::<PingPong>::new(1, (), ClusterConfig::of(2), &mut ());
        let id = world.flights().iter().find(|flight| flight.id.from == N1).unwrap().id;
        world.command(&Command::Message { id, act: sim::MessageAct::Hold }, &mut ());
        assert!(holds_message(&world, N1, N2) && !holds_message(&world, N2, N1));

        world.command(&Command::Cut { from: N1, to: N2, both: false }, &mut ());
        assert_eq!(Bounds::GENEROUS.fault(&world, &[N1, N2]), Some("a link that it depends on is cut"));

        world.command(&Command::Pause(N2), &mut ());
        assert_eq!(Bounds::GENEROUS.fault(&world, &[N1, N2]), Some("a node that it depends on is paused"));
        assert_eq!(Bounds::GENEROUS.fault(&world, &[N1]), None);
    }

    #[test]
    fn configured_bounds_admit_the_clusters_own_settings() {
        let mut cluster = ClusterConfig { disk_sync_us: (0, 90_000), ..ClusterConfig::of(2) };
        cluster.link.latency_us = (20_000, 200_000);
        let world = World::<PingPong>::new(1, (), cluster, &mut ());

        assert!(!Bounds::GENEROUS.all_work(&world, &[N1, N2]));
        assert_eq!(Bounds::configured(&world), Bounds { way_us: 200_000, sync_us: 90_000, ..Bounds::GENEROUS });
        assert!(Bounds::configured(&world).all_work(&world, &[N1, N2]));
    }
}
