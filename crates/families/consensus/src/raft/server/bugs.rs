//! Code that only the bug variants run. None of it is part of Raft.

use sim::{Fx, NodeId, Set};

use super::{Role, Server};
use crate::raft::quorum::Quorum;
use crate::raft::{Raft, Timer, draw, majority};

impl Server {
    /// `timeout_drawn_once`: restarts the election timer with the timeout that was drawn at boot.
    pub(super) fn reuse_first_timeout(&mut self, fx: &mut Fx<'_, Raft>) {
        let (min_us, max_us) = fx.config().election_timeout_us;
        let timeout_us = *self.first_timeout_us.get_or_insert_with(|| fx.draw(draw::ELECTION_TIMEOUT, min_us, max_us));
        fx.set_timer(Timer::Election, timeout_us);
    }

    /// `votes_once_ever`: becomes a candidate without its own vote, which it has already given to another server.
    pub(super) fn become_candidate_without_votes(&mut self) {
        self.role = Role::Candidate { votes: Set::new() };
    }

    /// `wins_by_waiting`: turns a candidate into a leader, however few votes it has.
    pub(super) fn lead_without_majority(&mut self, fx: &mut Fx<'_, Raft>) {
        if let Role::Candidate { votes } = &self.role {
            self.become_leader(votes.len() as u32, fx);
        }
    }

    /// `majority_of_reachable`: treats every initial server as if it had just been heard from.
    pub(super) fn mark_all_reachable(&mut self, fx: &Fx<'_, Raft>) {
        let now_us = fx.monotonic_us();
        self.last_contact_us = fx.config().initial_servers().map(|node| (node, now_us)).collect();
    }

    /// `majority_of_reachable`: returns a quorum that counts only this server and those heard from recently.
    pub(super) fn quorum_of_reachable(&self, fx: &Fx<'_, Raft>) -> Quorum<'_> {
        let (_, max_timeout_us) = fx.config().election_timeout_us;
        let window_us = 2 * max_timeout_us;
        let is_reachable = |node: &NodeId| {
            self.last_contact_us.get(node).is_some_and(|contact_us| fx.monotonic_us() < contact_us + window_us)
        };

        self.log.members().quorum_with(|voters| {
            let reachable_peers = voters.iter().filter(|&node| *node != fx.me() && is_reachable(node)).count();
            majority(reachable_peers as u32 + 1)
        })
    }
}
