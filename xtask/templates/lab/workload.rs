//! The random traffic that keeps the replicas busy.

use sim::{Fx, NodeId};

use super::{Replica, Timer};

/// RNG stream ids.
const DRAW_PAUSE: u32 = 1;
const DRAW_PEER: u32 = 2;

pub(super) fn schedule_increment(fx: &mut Fx<'_, Replica>) {
    let mean_us = fx.config().increment_us;
    if mean_us > 0 {
        let after_us = fx.draw(DRAW_PAUSE, mean_us / 2, mean_us + mean_us / 2);
        fx.set_timer(Timer::Increment, after_us);
    }
}

/// Picks another node. The lab has at least two.
pub(super) fn random_peer(fx: &mut Fx<'_, Replica>) -> NodeId {
    let peers: Vec<NodeId> = fx.peers().collect();
    peers[fx.draw(DRAW_PEER, 0, peers.len() as u64 - 1) as usize]
}
