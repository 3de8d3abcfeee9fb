//! Finds the fault that keeps a client from being served.

use check::works::Bounds;
use sim::{Net, NodeId};

use super::cause::Cause;
use super::limits::one_way_us;
use super::reach::{is_open, stopped};
use crate::commands::distance::Distances;

/// The faults of a cluster at one moment. Each method returns the first fault that it finds, so that `?` chains them.
///
/// Links and disks are slow when they are slower than the run's settings say.
#[derive(Clone, Copy)]
pub struct Health<'a> {
    net: &'a Net,
    disk: &'a dyn Fn(NodeId) -> Result<(), Cause>,
    /// Set if links that are only long count as healthy.
    distances: Option<&'a Distances>,
}

impl<'a> Health<'a> {
    pub(crate) fn new(net: &'a Net, disk: &'a dyn Fn(NodeId) -> Result<(), Cause>) -> Self {
        Self { net, disk, distances: None }
    }

    /// Counts links that are only long as healthy.
    pub(crate) const fn allowing(self, distances: &'a Distances) -> Self {
        Self { distances: Some(distances), ..self }
    }

    fn is_too_slow(self, from: NodeId, to: NodeId) -> bool {
        let limit_us = self.net.topology().latency_us(from, to).unwrap_or_else(|| one_way_us(self.net.cluster()));
        self.net.longest_way_us(from, to) > limit_us
            && !self.distances.is_some_and(|distances| distances.is_only_long(self.net, (from, to), limit_us))
    }

    /// Checks that a node runs and keeps time, and that none of its writes is stuck on a full or slow disk.
    pub fn node(self, node: NodeId) -> Result<(), Cause> {
        if let Some(cause) = stopped(self.net, node) {
            Err(cause)
        } else if self.net.is_manual() {
            Err(Cause::BY_HAND)
        } else if self.net.clock(node).drift_ppm().unsigned_abs() > Bounds::GENEROUS.drift_ppm {
            Err(Cause::ClockDrifts(node))
        } else {
            (self.disk)(node)
        }
    }

    /// Checks both directions of a link.
    pub fn link(self, a: NodeId, b: NodeId) -> Result<(), Cause> {
        if a == b {
            return Ok(());
        }

        for (from, to) in [(a, b), (b, a)] {
            let profile = self.net.link_profile(from, to);
            if !self.net.link_up(from, to) {
                return Err(Cause::Cut(a, b));
            } else if self.net.is_manual() {
                return Err(Cause::BY_HAND);
            } else if self.net.link_held(from, to) {
                return Err(Cause::Held(a, b));
            } else if profile.loss_ppm > 0 {
                return Err(Cause::Lossy(a, b));
            } else if profile.bandwidth_bps > 0
                || profile.reorder_ppm > self.net.cluster().link.reorder_ppm
                || self.is_too_slow(from, to)
            {
                return Err(Cause::SlowLink(a, b));
            }
        }
        Ok(())
    }

    /// Checks the nodes of a request's path, and the link from each to the next.
    pub fn path(self, nodes: &[NodeId]) -> Result<(), Cause> {
        nodes.iter().try_for_each(|&node| self.node(node))?;
        nodes.windows(2).try_for_each(|pair| self.link(pair[0], pair[1]))
    }

    /// Checks some nodes and all links between them.
    pub fn mesh(self, nodes: &[NodeId]) -> Result<(), Cause> {
        nodes.iter().try_for_each(|&node| self.node(node))?;
        for (index, &node) in nodes.iter().enumerate() {
            for &earlier in &nodes[..index] {
                self.link(earlier, node)?;
            }
        }
        Ok(())
    }

    /// The healthy nodes among `servers` that have a healthy link to `from`.
    pub fn reachable(self, from: NodeId, servers: impl IntoIterator<Item = NodeId>) -> Vec<NodeId> {
        servers.into_iter().filter(|&server| self.node(server).is_ok() && self.link(from, server).is_ok()).collect()
    }

    /// Checks that `from` is healthy and reaches at least `needed` healthy servers. `shortage` is the cause if it reaches fewer.
    pub fn reaches(
        self,
        from: NodeId,
        servers: impl IntoIterator<Item = NodeId>,
        needed: usize,
        shortage: &'static str,
    ) -> Result<(), Cause> {
        self.node(from)?;
        if self.reachable(from, servers).len() >= needed { Ok(()) } else { Err(Cause::Consequence(shortage)) }
    }

    /// Checks that each of these nodes is healthy or stopped, and that the healthy ones form groups with healthy links inside and
    /// none between them. Failure detectors can be misled by anything else: gray failures and partial partitions.
    pub fn fails_cleanly(self, nodes: &[NodeId]) -> Result<(), Cause> {
        let mut running = Vec::new();
        for &node in nodes {
            match self.node(node) {
                Ok(()) => running.push(node),
                Err(Cause::Down(_) | Cause::Removed(_) | Cause::Paused(_)) => {}
                Err(cause) => return Err(cause),
            }
        }

        for &a in &running {
            let touches = |&&b: &&NodeId| a == b || is_open(self.net, a, b) || is_open(self.net, b, a);
            self.mesh(&running.iter().filter(touches).copied().collect::<Vec<_>>())?;
        }
        Ok(())
    }
}
