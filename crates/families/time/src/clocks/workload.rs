//! The background load: each process has a local event or asks a random peer, at random intervals.

use sim::{Fx, NodeId};

use super::{EventKind, Process, Timer};

// RNG stream ids.
const DRAW_INTERVAL: u32 = 1;
const DRAW_KIND: u32 = 2;
const DRAW_PEER: u32 = 3;

impl Process {
    /// Runs a random event. One in three is local, and the others are questions.
    pub(super) fn on_workload_timer(&mut self, fx: &mut Fx<'_, Self>) {
        let peers: Vec<NodeId> = fx.peers().collect();
        if peers.is_empty() || fx.draw(DRAW_KIND, 1, 3) == 1 {
            self.record_event(EventKind::Local, fx);
        } else {
            let peer = peers[fx.draw(DRAW_PEER, 0, peers.len() as u64 - 1) as usize];
            self.send_question(peer, fx);
        }
        Self::schedule_random_event(fx);
    }

    /// Sets the timer for the next event, unless the load is off.
    pub(super) fn schedule_random_event(fx: &mut Fx<'_, Self>) {
        let interval_us = fx.config().event_interval_us;
        if interval_us > 0 {
            let after_us = fx.draw(DRAW_INTERVAL, interval_us / 2, interval_us + interval_us / 2);
            fx.set_timer(Timer::Workload, after_us.max(1));
        }
    }
}
