//! The ring as it really is, for the answers: its members, their neighbors and the faults between them.

use lab::prelude::*;

use super::scene::Context;
use crate::chord::identifiers::{between, successor_in};
use crate::chord::{Id, Node};
use crate::words::reachability::obstacle;

pub(super) struct RingState<'a> {
    pub context: Context<'a>,
    /// The nodes that are up and have joined, in order.
    pub members: Vec<Id>,
}

impl<'a> RingState<'a> {
    pub fn new(context: Context<'a>) -> Self {
        Self { context, members: context.oracle.members() }
    }

    /// The nodes of a sorted ring before and after an identifier.
    pub fn neighbors_in(ring: &[Id], id: Id) -> Option<(Id, Id)> {
        let before = ring.iter().rfind(|&&member| member < id).or(ring.last())?;
        Some((*before, successor_in(ring, id + 1)?))
    }

    pub const fn world(&self) -> &'a World<Node> {
        self.context.world
    }

    pub const fn names(&self) -> &'a Names {
        self.context.names
    }

    pub const fn size(&self) -> u32 {
        self.world().config().space.size
    }

    pub fn id(&self, machine: NodeId) -> Option<Id> {
        self.context.oracle.space().id(machine)
    }

    /// The machine of a member.
    pub fn machine(&self, id: Id) -> Option<NodeId> {
        let is_member = |node: &Node| node.id == id && node.is_member();
        self.world().node_ids().find(|&machine| self.world().node(machine).is_some_and(is_member))
    }

    /// Whether several machines have joined with one identifier.
    pub fn is_shared(&self, id: Id) -> bool {
        let nodes = self.world().node_ids().filter_map(|machine| self.world().node(machine));
        nodes.filter(|node| node.id == id && node.is_member()).count() > 1
    }

    /// Puts the halo on a member.
    pub fn about(&self, explanation: Explanation, id: Id) -> Explanation {
        match self.machine(id) {
            Some(machine) => explanation.at(machine),
            None => explanation,
        }
    }

    pub fn owner(&self, key: Id) -> Option<Id> {
        successor_in(&self.members, key)
    }

    /// The member before an identifier, whatever the pointers say.
    pub fn predecessor(&self, id: Id) -> Id {
        Self::neighbors_in(&self.members, id).map_or(id, |(before, _)| before)
    }

    /// The member after an identifier, whatever the pointers say.
    pub fn next_after(&self, id: Id) -> Id {
        Self::neighbors_in(&self.members, id).map_or(id, |(_, after)| after)
    }

    /// The node to which a member points.
    pub fn successor_of(&self, id: Id) -> Option<Id> {
        self.world().node(self.machine(id)?)?.successors.first().copied()
    }

    /// A crashed or removed node that would own a key in place of `owner`.
    pub fn stopped_between(&self, key: Id, owner: Id) -> Option<Id> {
        let machines = (0..self.world().machine_count() as u32).map(NodeId);
        let mut stopped = machines.filter(|&machine| self.world().node(machine).is_none()).filter_map(|it| self.id(it));
        stopped.find(|&id| key != owner && id != owner && (id == key || between(key, id, owner)))
    }

    pub fn obstacle(&self, from: NodeId, to: NodeId) -> Option<Cause> {
        obstacle(self.world().net(), from, to, self.world().config().timeout_us)
    }

    pub fn obstacle_between(&self, from: Id, to: Id) -> Option<Cause> {
        self.obstacle(self.machine(from)?, self.machine(to)?)
    }

    pub fn machine_pair_runs(&self, a: NodeId, b: NodeId) -> bool {
        [a, b].iter().all(|&machine| is_running(self.world().net(), machine))
    }

    pub fn is_lossy_between(&self, a: Id, b: Id) -> bool {
        self.machine(a).zip(self.machine(b)).is_some_and(|(a, b)| is_lossy_either_way(self.world().net(), a, b))
    }

    /// The member at which the stabilization of `id` stops: its successor names that one as closer, but it gets no reply.
    pub fn silent_closer_member(&self, id: Id) -> Option<Id> {
        let successor = self.successor_of(id)?;
        let closer = self.world().node(self.machine(successor)?)?.predecessor?;
        (between(id, closer, successor) && self.obstacle_between(id, closer).is_some()).then_some(closer)
    }

    /// The fault for which the nearest running member before `id` has dropped it.
    pub fn reason_for_skipping(&self, id: Id) -> Option<Cause> {
        let is_running = |member: &Id| self.machine(*member).is_some_and(|machine| !self.world().is_paused(machine));
        // A member that is cut off from all others has dropped everybody, which explains nothing.
        let has_peer = |member: &Id| {
            *member == id
                || self.members.iter().any(|&it| it != *member && self.obstacle_between(*member, it).is_none())
        };
        let running: Vec<Id> = self.members.iter().copied().filter(is_running).filter(has_peer).collect();
        let (before, _) = Self::neighbors_in(&running, id)?;
        let successor = self.successor_of(before)?;
        if between(before, id, successor) { self.obstacle_between(before, id) } else { None }
    }
}
