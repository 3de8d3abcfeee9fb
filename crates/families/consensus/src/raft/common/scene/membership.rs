//! Tracks which servers count toward the majority, and offers the buttons that change that.

use lab::prelude::*;
use sim::{Presence, Set};

use super::{RaftScene, is_active, reaches_quorum, running_servers, server};
use crate::raft::{Config, Entry, Members, Op, Payload, Raft};

pub(super) const ADD_TO_CLUSTER: &str = "Add to cluster";
pub(super) const REMOVE_FROM_CLUSTER: &str = "Remove from cluster";

/// *Add a server* starts no machine beyond this many servers, which is all that the stage has room for.
const SERVERS_MAX: usize = 9;

/// The committed configurations.
#[derive(Clone)]
pub(super) struct Membership {
    /// The latest one.
    pub committed: Members,
    /// Every server that has been in one.
    ever: Set<NodeId>,
}

impl Membership {
    pub fn new(config: &Config) -> Self {
        Self { committed: config.initial_members(), ever: config.initial_servers().collect() }
    }

    pub fn on_commit(&mut self, entry: &Entry) {
        if let Payload::Members(members) = &entry.payload {
            self.ever.extend(members.all());
            self.committed = members.clone();
        }
    }
}

/// A server's place in the cluster. A removed server never learns of its removal, so this is not its own view.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MemberState {
    Member,
    /// The leader has added it, and that change has not committed yet.
    Joining,
    /// The leader has removed it, and that change has not committed yet.
    Leaving,
    /// It gets the log, but does not count.
    Learner,
    Removed,
    /// It has never been a member.
    Spare,
}

impl MemberState {
    pub const fn is_outside(self) -> bool {
        matches!(self, Self::Removed | Self::Spare)
    }

    pub fn status(self) -> Option<Status> {
        let (kind, text) = match self {
            Self::Member => return None,
            Self::Joining => (StatusKind::Blocked, "Joining"),
            Self::Leaving => (StatusKind::Blocked, "Leaving"),
            Self::Learner => (StatusKind::Idle, "Learner"),
            Self::Removed => (StatusKind::Idle, "Removed"),
            Self::Spare => (StatusKind::Idle, "Non-member"),
        };
        Some(Status::new(kind, text))
    }
}

impl RaftScene {
    /// Returns the newest leader's configuration, or the committed one while there is no leader.
    pub(super) fn members<'a>(&'a self, world: &'a World<Raft>) -> &'a Members {
        let leader = self.leader.and_then(|leader| server(world, leader));
        leader.map_or(&self.membership.committed, |leader| leader.log.members())
    }

    pub(super) fn member_state(&self, node: NodeId, world: &World<Raft>) -> MemberState {
        // After a forced recovery, the former members still form a cluster of their own.
        let own = server(world, node).map(|server| server.log.members());
        if self.recovery.is_some() && own.is_some_and(|own| own.all().contains(&node)) {
            return MemberState::Member;
        }

        let members = self.members(world);
        let stays = members.new_members().unwrap_or(members.all()).contains(&node);
        match (self.membership.committed.all().contains(&node), stays) {
            (true, true) => MemberState::Member,
            (false, true) => MemberState::Joining,
            (true, false) => MemberState::Leaving,
            (false, false) if members.learners().contains(&node) => MemberState::Learner,
            (false, false) if self.membership.ever.contains(&node) => MemberState::Removed,
            (false, false) => MemberState::Spare,
        }
    }

    /// Returns the members that have no machine, because that was removed or never added.
    pub(super) fn missing_members<'a>(&'a self, world: &'a World<Raft>) -> impl Iterator<Item = NodeId> {
        self.members(world).all().iter().copied().filter(|&member| world.presence(member) != Presence::Present)
    }

    /// Returns a selected server's button. The leader also stands in for a member that is no longer on the stage.
    pub(super) fn membership_actions(&self, node: NodeId, world: &World<Raft>) -> Vec<SelectionAction> {
        let own = match self.member_state(node, world) {
            _ if world.config().is_client(node) => None,
            MemberState::Member | MemberState::Joining => Some((REMOVE_FROM_CLUSTER, Op::RemoveServer(node))),
            MemberState::Learner => Some(("Promote", Op::Promote(node))),
            MemberState::Leaving | MemberState::Removed | MemberState::Spare => {
                Some((ADD_TO_CLUSTER, Op::AddServer(node)))
            }
        };
        let missing = match self.missing_members(world).next() {
            Some(member) if self.leader == Some(node) => Some(("Remove missing member", Op::RemoveServer(member))),
            _ => None,
        };

        let action = |(label, op)| Some(SelectionAction { label, commands: vec![self.ask_leader(op, world)?] });
        // Sites have their own way to remove a server.
        let own = own.filter(|(label, _)| world.topology().is_empty() || *label != REMOVE_FROM_CLUSTER);
        own.into_iter().chain(missing).filter_map(action).chain(self.recovery_action(node, world)).collect()
    }

    /// Returns the button that forces a new cluster, for a survivor of a majority that has crashed.
    fn recovery_action(&self, node: NodeId, world: &World<Raft>) -> Option<SelectionAction> {
        let members = server(world, node).filter(|_| !world.topology().is_empty())?.log.members();
        let has_lost_majority = !members.all().is_empty() && !members.quorum().is_met_by(|member| world.is_up(member));
        has_lost_majority.then(|| SelectionAction {
            label: "Force a new cluster",
            commands: vec![cmd::request(node, Op::ForceNewCluster)],
        })
    }

    /// Returns the button that adds a server. It starts a machine, unless an earlier press has left a spare one.
    pub(super) fn add_server_action(&self, world: &World<Raft>) -> Option<SelectionAction> {
        let spare = running_servers(world).find(|&(node, _)| self.member_state(node, world) == MemberState::Spare);
        let node = spare.map_or(NodeId(world.machine_count() as u32), |(node, _)| node);

        let mut commands = vec![self.ask_leader(Op::AddServer(node), world)?];
        if spare.is_none() {
            if world.node_ids().filter(|&node| !world.config().is_client(node)).count() >= SERVERS_MAX {
                return None;
            }
            commands.insert(0, cmd::add_node(node));
        }
        Some(SelectionAction { label: "Add a server", commands })
    }

    /// Sends an operation to the newest leader. Without one, it goes to another server, whose refusal gets explained.
    pub(super) fn ask_leader(&self, op: Op, world: &World<Raft>) -> Option<LabCommand> {
        let active = running_servers(world).map(|(node, _)| node).filter(|&node| is_active(world, node));
        let node = active.max_by_key(|&node| (self.leader == Some(node), reaches_quorum(world, node)))?;
        Some(cmd::request(node, op))
    }
}
