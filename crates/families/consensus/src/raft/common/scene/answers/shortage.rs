//! Explains why a server reaches no majority, and offers the repair.

use lab::prelude::*;
use sim::{DiskMode, Presence};

use super::super::{is_active, reach_count, reaches, reaches_quorum, running_servers};
use super::Cluster;
use crate::raft::Server;
use crate::raft::oracles::is_blocked;

/// The most servers that a clause lists by name.
const LISTED_MAX: usize = 3;

/// The reason that a member does not answer.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Obstacle {
    /// Its machine was removed or never added, but the configuration still names it.
    Missing,
    Down,
    Paused,
    DiskFull,
    CutOff,
}

/// Each obstacle with its singular and plural predicate.
const PREDICATES: [(Obstacle, &str, &str); 5] = [
    (Obstacle::Missing, "is missing but still counts", "are missing but still count"),
    (Obstacle::Down, "is down", "are down"),
    (Obstacle::Paused, "is paused", "are paused"),
    (Obstacle::DiskFull, "has a full disk", "have full disks"),
    (Obstacle::CutOff, "is out of reach", "are out of reach"),
];

impl<'a> Cluster<'a> {
    /// If no member reaches a majority, returns the one that comes closest. A leader has priority.
    pub(super) fn closest_without_majority(&self) -> Option<(NodeId, &'a Server)> {
        let world = self.world;
        let candidates = || {
            running_servers(world).filter(|(node, own)| {
                is_active(world, *node) && self.members.all().contains(node) && !own.members().is_empty()
            })
        };
        if self.leader.is_some() || candidates().any(|(node, _)| reaches_quorum(world, node)) {
            return None;
        }
        candidates().max_by_key(|&(node, own)| (self.scene.leader == Some(node), reach_count(world, node, own)))
    }

    /// Explains a title by the members that a server lacks, with a button that brings some of them back.
    pub(super) fn shortage(&self, title: String, node: NodeId, own: &Server) -> Explanation {
        let with = |obstacle| -> Vec<NodeId> {
            own.members().iter().copied().filter(|&peer| self.obstacle(node, peer) == Some(obstacle)).collect()
        };

        let mut clauses = Vec::new();
        for (obstacle, singular, plural) in PREDICATES {
            let peers = with(obstacle);
            match peers.len() {
                0 => {}
                1 => clauses.push(format!("{} {singular}", self.names.list(&peers))),
                2..=LISTED_MAX => clauses.push(format!("{} {plural}", self.names.list(&peers))),
                count => clauses.push(format!("{count} {plural}")),
            }
        }
        let reached = if own.log.members().is_joint() {
            "no majority of both the old and new members".to_owned()
        } else {
            format!("only {} of {} members", reach_count(self.world, node, own), own.members().len())
        };
        let mut explanation =
            Explanation::new(title, format!("{} has {reached}: {}.", self.name(node), clauses.join("; ")));

        if !own.log.members().quorum().is_met_by(|peer| self.world.presence(peer) != Presence::Removed) {
            explanation.text += " Only Undo can help.";
            return explanation;
        }

        // Prefer a repair that is enough by itself.
        let is_enough = |obstacle| {
            own.log.members().quorum().is_met_by(|peer| self.obstacle(node, peer).is_none_or(|other| other == obstacle))
        };
        let repairable = || PREDICATES[1..].iter().map(|(obstacle, ..)| *obstacle).filter(|&it| !with(it).is_empty());
        let Some(obstacle) = repairable().find(|&it| is_enough(it)).or_else(|| repairable().next()) else {
            return explanation;
        };
        let repair = |peer| match obstacle {
            Obstacle::Down => cmd::restart(peer),
            Obstacle::Paused => cmd::resume(peer),
            _ => cmd::disk(peer, DiskMode::Normal),
        };
        let label = match obstacle {
            Obstacle::Down => "Restart",
            Obstacle::Paused => "Resume",
            Obstacle::DiskFull => "Repair disks",
            Obstacle::Missing | Obstacle::CutOff => return explanation.offer("Heal", vec![cmd::heal_all()]),
        };
        explanation.offer(label, with(obstacle).into_iter().map(repair).collect())
    }

    pub(super) fn obstacle(&self, node: NodeId, peer: NodeId) -> Option<Obstacle> {
        let world = self.world;
        if reaches(world, node, peer) {
            return None;
        }

        Some(match stopped(world, peer) {
            Some(Cause::Down(_)) => Obstacle::Down,
            Some(Cause::Paused(_)) => Obstacle::Paused,
            Some(_) => Obstacle::Missing,
            None if is_blocked(world, peer) => Obstacle::DiskFull,
            None => Obstacle::CutOff,
        })
    }
}
