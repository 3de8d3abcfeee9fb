//! Premises and deadlines for liveness checks. Each wait has its own deadline, which runs only while the nodes and links that
//! this wait depends on work.

use check::works::{Backlogs, Bounds};
use check::{At, Board, Names, Property, Reason};
use sim::{Command, Event, NodeId, Protocol, Record, Set, World};

/// Waits are checked at this interval, in µs, and after every command.
const CHECK_US: u64 = 50_000;
/// A request counts as waiting once it is this old, in µs.
pub(crate) const GRACE_US: u64 = 250_000;
/// A disk with more unsynced writes than this is working off a backlog.
const QUEUE_MAX: usize = 8;
/// No two places on the stage are further apart.
const DISTANCE_MAX: u64 = 1_000;

/// Decides when waits are checked, and follows the disks in between.
#[derive(Clone, Debug, Default)]
pub(crate) struct Watch {
    backlogs: Backlogs,
    next_us: u64,
}

impl Watch {
    /// Follows a step, and returns the cluster's health if a check is due or `forced`.
    pub fn observe<'a, P: Protocol>(
        &'a mut self,
        record: &Record<P>,
        world: &'a World<P>,
        forced: bool,
    ) -> Option<Health<'a, P>> {
        self.backlogs.observe(record, world);
        let disturbed = match record.event {
            Event::Boot(_) => return None,
            Event::Command(Command::Message { id, .. }) => Some((id.from, id.to)),
            Event::Command(_) => None,
            _ if forced || record.time_us >= self.next_us => None,
            _ => return None,
        };
        self.next_us = record.time_us + CHECK_US;
        let mut bounds = Bounds::configured(world);
        bounds.way_us += u64::from(world.distance_us()) * DISTANCE_MAX;
        Some(Health { world, bounds, backlogs: &self.backlogs, disturbed })
    }
}

/// Tests nodes and links after a step. An error is the reason for suspending a check.
pub(crate) struct Health<'a, P: Protocol> {
    pub world: &'a World<P>,
    /// The latency and disk settings of the run, unless the caller tightens them.
    pub bounds: Bounds,
    backlogs: &'a Backlogs,
    /// The link on which this step dropped, held or otherwise touched a message.
    disturbed: Option<(NodeId, NodeId)>,
}

impl<P: Protocol> Health<'_, P> {
    /// Whether a node is up and not paused.
    pub fn runs(&self, node: NodeId) -> bool {
        self.world.is_up(node) && !self.world.is_paused(node)
    }

    /// Tests a node that uses timers but no disk.
    pub fn process(&self, node: NodeId) -> Result<(), &'static str> {
        if self.runs(node) && self.world.clock(node).drift_ppm().unsigned_abs() <= self.bounds.drift_ppm {
            return Ok(());
        }
        self.bounds.node_fault(self.world, node).map_or(Ok(()), Err)
    }

    /// Tests a node that uses its disk but no timers.
    pub fn storage(&self, node: NodeId) -> Result<(), &'static str> {
        if let Some(fault) = (Bounds { drift_ppm: u32::MAX, ..self.bounds }).node_fault(self.world, node) {
            Err(fault)
        } else if self.backlogs.contains(node) || self.world.unsynced_writes(node) > QUEUE_MAX {
            Err("a disk that it depends on is working off a backlog")
        } else {
            Ok(())
        }
    }

    /// Tests a node that uses both.
    pub fn machine(&self, node: NodeId) -> Result<(), &'static str> {
        self.process(node).and(self.storage(node))
    }

    /// Tests both directions of a link.
    pub fn link(&self, a: NodeId, b: NodeId) -> Result<(), &'static str> {
        if a == b {
            return Ok(());
        }
        if self.disturbed == Some((a, b)) || self.disturbed == Some((b, a)) {
            return Err("a message that it depends on was dropped or delayed");
        }
        let fault = self.bounds.link_fault(self.world, a, b).or_else(|| self.bounds.link_fault(self.world, b, a));
        fault.map_or(Ok(()), Err)
    }

    /// The longest time for one message and the disk queue behind it, in µs.
    pub const fn hop_us(&self) -> u64 {
        self.bounds.way_us + QUEUE_MAX as u64 * self.bounds.sync_us
    }
}

/// A premise that holds: the nodes that a wait relies on, and the time that it may take.
#[derive(Clone, Debug)]
pub(crate) struct Premise {
    nodes: Set<NodeId>,
    /// So many of the nodes suffice. With `None`, any change to the nodes restarts the deadline.
    quorum: Option<usize>,
    bound_us: u64,
}

impl Premise {
    /// The deadline runs while `quorum` of these nodes have worked without interruption.
    pub const fn quorum_of(nodes: Set<NodeId>, quorum: usize, bound_us: u64) -> Self {
        Self { nodes, quorum: Some(quorum), bound_us }
    }

    /// The deadline runs while exactly these nodes work.
    pub const fn exactly(nodes: Set<NodeId>, bound_us: u64) -> Self {
        Self { nodes, quorum: None, bound_us }
    }
}

/// The premise of one wait, and since when it has held, in µs.
#[derive(Clone, Debug, Default)]
pub(crate) struct Deadline(Option<(Premise, u64)>);

impl Deadline {
    /// Returns the bound if it has passed. A running bound never shrinks: timers keep the settings under which they were set.
    fn overdue(&mut self, now_us: u64, premise: Premise) -> Option<u64> {
        if let Some((held, since_us)) = &mut self.0 {
            let continues = match premise.quorum {
                Some(quorum) => {
                    held.nodes.retain(|node| premise.nodes.contains(node));
                    held.nodes.len() >= quorum
                }
                None => held.nodes == premise.nodes,
            };
            if continues {
                held.bound_us = held.bound_us.max(premise.bound_us);
                return (now_us > *since_us + held.bound_us).then_some(held.bound_us);
            }
        }
        self.0 = Some((premise, now_us));
        None
    }
}

/// Sets the verdict of a property from all of its waits. `reason` gets the subject of an overdue wait and its bound in ms.
pub(crate) fn judge<'a, T: Copy>(
    board: &mut Board,
    property: &Property,
    at: At,
    waits: impl Iterator<Item = (T, &'a mut Deadline, Result<Premise, &'static str>)>,
    reason: impl Fn(&Names, T, u64) -> Reason,
) {
    board.meet(property);
    let mut suspended = None;
    for (subject, deadline, premise) in waits {
        match premise {
            Ok(premise) => {
                board.lack(property);
                if let Some(bound_us) = deadline.overdue(at.time_us, premise) {
                    board.miss_with(property, at, |names| reason(names, subject, bound_us / 1_000));
                }
            }
            Err(why) => {
                *deadline = Deadline::default();
                suspended = suspended.or(Some(why));
            }
        }
    }
    if let Some(why) = suspended {
        board.excuse(property, why);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nodes(ids: &[u32]) -> Set<NodeId> {
        ids.iter().copied().map(NodeId).collect()
    }

    #[test]
    fn a_deadline_restarts_only_when_no_quorum_has_worked_throughout() {
        let mut deadline = Deadline::default();
        let mut overdue = |now_us, ids: &[u32]| deadline.overdue(now_us, Premise::quorum_of(nodes(ids), 2, 10));
        assert_eq!([overdue(0, &[0, 1, 2]), overdue(10, &[0, 1]), overdue(11, &[0, 1, 2])], [None, None, Some(10)]);
        assert_eq!([overdue(12, &[1, 2]), overdue(22, &[1, 2]), overdue(23, &[1, 2])], [None, None, Some(10)]);
    }

    #[test]
    fn a_running_deadline_keeps_its_largest_bound() {
        let mut deadline = Deadline::default();
        let mut overdue = |now_us, bound_us| deadline.overdue(now_us, Premise::exactly(nodes(&[0]), bound_us));
        assert_eq!([overdue(0, 10), overdue(20, 50), overdue(50, 10), overdue(51, 10)], [None, None, None, Some(50)]);
    }
}
