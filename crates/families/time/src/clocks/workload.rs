//! The background load: each process has a local event or asks a random peer, at random intervals.

use sim::{Fx, NodeId};

use super::{EventKind, Process, Timer};

/// RNG stream ids.
const DRAW_PAUSE: u32 = 1;
const DRAW_KIND: u32 = 2;
const DRAW_PEER: u32 = 3;

impl Process {
    /// Has a random event. One in three is local.
    pub(super) fn on_workload_timer(&mut self, fx: &mut Fx<'_, Self>) {
        let peers: Vec<NodeId> = fx.peers().collect();
        if peers.is_empty() || fx.draw(DRAW_KIND, 1, 3) == 1 {
            self.record_event(EventKind::Local, None, fx);
        } else {
            let peer = peers[fx.draw(DRAW_PEER, 0, peers.len() as u64 - 1) as usize];
            self.ask(peer, fx);
        }
        Self::schedule_next_action(fx);
    }

    /// Sets the timer for the next event, unless the load is off.
    pub(super) fn schedule_next_action(fx: &mut Fx<'_, Self>) {
        let act_us = fx.config().act_us;
        if act_us > 0 {
            let after_us = fx.draw(DRAW_PAUSE, act_us / 2, act_us + act_us / 2);
            fx.set_timer(Timer::Act, after_us.max(1));
        }
    }
}
