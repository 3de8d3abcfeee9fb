//! The answers to a reader's moves: who misses whose heartbeats, and what election comes of it.

mod findings;
mod history;
mod moves;
mod nodes;

use lab::prelude::*;

use super::Context;
use crate::classic_election::oracle::leader_of;
use crate::classic_election::{Algorithm, Config, Node};
pub(super) use history::History;
pub(super) use moves::name_move;

/// The present moment, with the questions that several answers ask of it.
#[derive(Clone, Copy)]
pub(super) struct Situation<'a> {
    history: &'a History,
    context: Context<'a>,
    world: &'a World<Node>,
    config: &'a Config,
    names: &'a Names,
}

impl<'a> Situation<'a> {
    pub fn new(history: &'a History, context: Context<'a>) -> Self {
        Self { history, context, world: context.world, config: context.world.config(), names: context.names }
    }

    fn running(self) -> impl Iterator<Item = NodeId> {
        self.config.members().filter(move |&node| is_running(self.world, node))
    }

    /// The nodes that take themselves for the leader, paused or not, lowest first.
    fn leaders(self) -> impl DoubleEndedIterator<Item = NodeId> {
        self.context.oracle.leaders.keys().copied()
    }

    fn leads(self, node: NodeId) -> bool {
        leader_of(self.world, node) == Some(node)
    }

    /// Whether a node's heartbeats would reach another.
    fn hears(self, node: NodeId, sender: NodeId) -> bool {
        is_running(self.world, sender) && passes(self.world, sender, node)
    }

    /// The only leader, if it is the highest running node and all others can hear it. They may not follow it yet.
    fn undisputed_leader(self) -> Option<NodeId> {
        let leader = self.leaders().next().filter(|_| self.leaders().count() == 1)?;
        let is_highest = self.running().last() == Some(leader);
        (is_highest && self.running().all(|node| self.hears(node, leader))).then_some(leader)
    }

    /// The rule by which a candidate wins.
    fn election_rule(self) -> &'static str {
        super::election_rule(self.config.algorithm)
    }

    /// The reason why a link between followers matters little.
    fn follower_link_rule(self) -> &'static str {
        if self.is_ring() {
            "That link carries no heartbeats, and the ring bypasses a silent neighbor."
        } else {
            "Only a leader's links to lower numbers carry heartbeats."
        }
    }

    /// The title for a move that does not decide who leads. After an election, the leader may be newer than the move.
    fn leader_stays(self, leader: NodeId) -> String {
        let name = self.names.of(leader);
        if self.history.election.is_none() {
            format!("{name} still leads.")
        } else {
            format!("{name} leads either way.")
        }
    }

    fn is_ring(self) -> bool {
        self.config.algorithm == Algorithm::Ring
    }
}
