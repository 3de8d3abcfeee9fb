//! The checks for a group of lock managers with an elected leader.

use check::works::Bounds;
use check::{At, Reason};
use sim::{NodeId, World, cell};

use super::{LockOracle, ON_EVERY_MEMBER};
use crate::deadlines::BACKLOG;
use crate::distributed_lock::registry::Roster;
use crate::distributed_lock::{Cell, FencingToken, Node, REGISTRY};

impl LockOracle {
    /// Checks that any manager that the registry could elect has a grant on its disk.
    pub(super) fn check_members(&mut self, at: At, client: NodeId, token: FencingToken, world: &World<Node>) {
        let exists = |node| world.node_ids().any(|id| id == node);
        if !exists(REGISTRY) {
            return;
        }
        let roster = Roster::read(world.disk(REGISTRY), world.config());
        let stored = |member| cell!(world.disk(member), Cell::Lock).map_or(FencingToken::NONE, |lock| lock.token);
        if let Some(&member) = roster.in_sync.iter().find(|&&member| exists(member) && stored(member) < token) {
            self.board.violate_with(&ON_EVERY_MEMBER, at, |names| {
                let (name, member_name) = (names.of(client), names.of(member));
                Reason::new(format!("{name} gets token {token}, which the member {member_name} does not have"))
                    .blames([roster.view.leader])
                    .involves([client, member])
            });
        }
    }

    /// Returns why the group may not serve a client. A manager that the registry cannot hear is evicted, and is no obstacle.
    /// One that is only slow, or cut off from its peers, keeps its session and holds up every grant.
    pub(super) fn group_obstacle(&self, bounds: Bounds, client: NodeId, world: &World<Node>) -> Option<&'static str> {
        let is_heard = |&node: &NodeId| world.is_up(node) && !world.is_paused(node) && world.link_up(node, REGISTRY);
        let mut nodes: Vec<NodeId> = world.config().stores().filter(is_heard).collect();
        let link = |one, other| bounds.link_fault(world, one, other).or_else(|| bounds.link_fault(world, other, one));
        let client_fault = nodes.iter().find_map(|&manager| link(client, manager));

        nodes.push(REGISTRY);
        if let Some(why) = bounds.fault(world, &nodes).or(client_fault) {
            return Some(why);
        }
        if nodes.iter().any(|&node| self.backlogs.contains(node)) {
            return Some(BACKLOG);
        }
        let in_sync = &world.node(REGISTRY)?.registry()?.roster.in_sync;
        (!nodes.iter().any(|node| in_sync.contains(node))).then_some("no manager that has every grant is left")
    }
}
