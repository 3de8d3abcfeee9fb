//! Explains a selected node: what it waits for, why, and what would help.

use lab::prelude::*;

use super::super::membership::{ADD_TO_CLUSTER, MemberState};
use super::super::{is_active, reach_count, reaches, reaches_quorum, server};
use super::Cluster;
use crate::raft::{Client, Op, Origin, Raft, Role, Server};

impl Cluster<'_> {
    /// Explains a running node. Crashed and paused ones have a common explanation.
    pub(in super::super) fn explain_node(&self, node: NodeId) -> Option<Explanation> {
        let state = self.world.node(node).filter(|_| !self.world.is_paused(node))?;
        Some(match state {
            Raft::Client(client) => self.explain_client(node, client),
            Raft::Server(_) if !is_active(self.world, node) => {
                let text = "It may not vote, acknowledge or replicate until its write is on disk.";
                Explanation::new(format!("{} waits for its full disk.", self.name(node)), text)
                    .offer("Repair disk", vec![cmd::disk(node, sim::DiskMode::Normal)])
            }
            Raft::Server(own) if own.is_leader() => self.explain_leader(node, own),
            Raft::Server(own) => self.outsider(node).unwrap_or_else(|| self.explain_member(node, own)),
        })
    }

    fn explain_client(&self, node: NodeId, client: &Client) -> Explanation {
        if let Some((_, op)) = &client.current {
            let origin = Origin::Session { client: node, session: client.session, number: client.number };
            return self.wait(node, op, Some(origin)).1;
        }

        let text = match self.leader {
            Some((leader, _)) if reaches(self.world, node, leader) => {
                format!("The leader, {}, is within reach.", self.name(leader))
            }
            Some((leader, _)) if passes(self.world, node, leader) => {
                format!("A new one could reach the leader, {}, but would get no answer.", self.name(leader))
            }
            Some((leader, _)) => {
                format!("A new one would wait, because the leader, {}, is out of reach.", self.name(leader))
            }
            None => "A new one would wait until a leader has a majority.".to_owned(),
        };
        Explanation::new(format!("{} has no open request.", self.name(node)), text)
    }

    fn explain_leader(&self, node: NodeId, own: &Server) -> Explanation {
        let name = self.name(node);
        if self.scene.is_deposed(own) {
            return self.old_leader(node, own).offer("Heal", vec![cmd::heal_all()]);
        }
        if !reaches_quorum(self.world, node) {
            return self.shortage(format!("{name} waits for a majority, and cannot commit."), node, own);
        }

        let reached = reach_count(self.world, node, own);
        let title = format!("{name} leads term {}.", own.current_term);
        let text = format!("It reaches {reached} of {} members. {}", own.members().len(), self.margin_text(reached));
        self.lost_logs().unwrap_or_else(|| self.with_missing_members(Explanation::new(title, text)))
    }

    /// Adds the members that have no machine to an explanation, with the button that removes one.
    pub(super) fn with_missing_members(&self, explanation: Explanation) -> Explanation {
        let Some(missing) = self.missing_members() else { return explanation };
        Explanation {
            text: format!("{} {}", explanation.text, missing.title),
            next_step: missing.next_step,
            ..explanation
        }
    }

    /// Explains a server that does not count toward the majority.
    pub(super) fn outsider(&self, node: NodeId) -> Option<Explanation> {
        let (state, text) = match self.scene.member_state(node, self.world) {
            MemberState::Spare => {
                ("is running, but is not a member", "A machine counts only once a leader has added it.")
            }
            MemberState::Removed => {
                ("is no longer a member", "A removed server gets no heartbeats, and its vote does not count.")
            }
            MemberState::Learner => {
                let title = format!("{} is a learner.", self.name(node));
                let text = "It gets the log, but neither votes nor counts toward the majority.";
                return Some(Explanation::new(title, text).at(node));
            }
            MemberState::Member | MemberState::Joining | MemberState::Leaving => return None,
        };
        let add = self.scene.ask_leader(Op::AddServer(node), self.world);
        Some(
            Explanation::new(format!("{} {state}.", self.name(node)), text)
                .offer(ADD_TO_CLUSTER, add.into_iter().collect()),
        )
    }

    fn explain_member(&self, node: NodeId, own: &Server) -> Explanation {
        let world = self.world;
        let name = self.name(node);
        if let Role::Follower { leader: Some(leader) } = own.role
            && let Some(leading) = server(world, leader).filter(|leading| leading.is_leader())
            && self.hears(node, leader)
        {
            let title = format!("{name} follows {}", self.name(leader));
            if !reaches_quorum(world, leader) {
                return self.shortage(format!("{title}, which cannot commit."), leader, leading);
            }
            let text = if reaches(world, leader, node) {
                format!("It asks for votes if it gets no heartbeat for {}.", self.timeout_text())
            } else {
                "Its replies do not get through, so they do not count toward a commit.".to_owned()
            };
            return Explanation::new(format!("{title} in term {}.", own.current_term), text);
        }

        match (self.leader, &own.role) {
            _ if own.members().is_empty() => {
                Explanation::new(format!("{name} waits for the leader's log."), "Until then, it knows no other member.")
            }
            (Some((leader, leading)), _) if !self.hears(node, leader) => {
                self.unreached_follower(node, own, leader, leading).1
            }
            _ if !reaches_quorum(world, node) => {
                self.shortage(format!("{name} waits for a majority to elect a leader."), node, own)
            }
            (_, Role::Follower { .. }) => {
                Explanation::new(format!("{name} waits to hear from a leader."), self.election_text())
            }
            _ => Explanation::new(format!("{name} waits for votes."), self.election_text()),
        }
    }
}
