//! Check-quorum (diss. §6.2): a leader that has lost its majority steps down, so that clients look elsewhere.

use sim::Fx;

use super::{Role, Server};
use crate::raft::{Raft, StepDownReason};

impl Server {
    /// Steps down unless a majority has replied since the last check, one election timeout ago.
    pub(super) fn check_quorum(&mut self, fx: &mut Fx<'_, Raft>) {
        let Some(leader) = self.leader_state() else { return };
        let is_active =
            |node| node == fx.me() || leader.progress.get(&node).is_some_and(|progress| progress.recently_active);
        if !self.quorum(fx).is_met_by(is_active) {
            self.step_down(self.current_term, StepDownReason::QuorumLost, fx);
            return;
        }

        if let Role::Leader(leader) = &mut self.role {
            for progress in leader.progress.values_mut() {
                progress.recently_active = false;
            }
        }
        self.reset_election_timer(fx);
    }
}
