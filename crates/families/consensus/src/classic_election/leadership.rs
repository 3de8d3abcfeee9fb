//! The part that both elections share: a leader sends heartbeats, and its followers time out without them.

use sim::inspect::Detail;
use sim::{Fx, Inspect, NodeId, bug};

use super::{Msg, Node, Note, Timer};

/// The RNG stream id of the failure timeouts.
const TIMEOUTS: u32 = 0;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Leadership {
    pub leader: Option<NodeId>,
    /// The time at which this node accepted that leader, on its monotonic clock.
    since_us: u64,
}

impl Leadership {
    pub fn leads(&self, fx: &Fx<'_, Node>) -> bool {
        self.leader == Some(fx.me())
    }

    /// Accepts a leader, which may be this node.
    pub fn accept(&mut self, leader: NodeId, fx: &mut Fx<'_, Node>) {
        if self.leader != Some(leader) {
            self.forget(fx);
            (self.leader, self.since_us) = (Some(leader), fx.monotonic_us());
            if self.leads(fx) {
                fx.note(Note::BecameLeader(fx.config().numbered(leader)));
                fx.set_timer(Timer::Heartbeat, fx.config().round_trip_us());
            } else {
                fx.note(Note::Follows(leader));
            }
        }
        if !self.leads(fx) {
            // Timeouts vary, so that any node may be the first to notice a crash.
            let timeout_us = fx.config().timeout_us;
            let after_us = fx.draw(TIMEOUTS, timeout_us, timeout_us * 3 / 2);
            fx.set_timer(Timer::LeaderSilent, after_us);
        }
    }

    /// Stops leading or following.
    pub fn forget(&mut self, fx: &mut Fx<'_, Node>) {
        if self.leads(fx) {
            fx.note(Note::SteppedDown);
        }
        self.leader = None;
        fx.cancel_timer(Timer::Heartbeat);
        fx.cancel_timer(Timer::LeaderSilent);
    }

    pub fn send_heartbeats(fx: &mut Fx<'_, Node>) {
        for lower in (0..fx.me().0).map(NodeId) {
            fx.send(lower, Msg::Heartbeat(fx.me()));
        }
        fx.set_timer(Timer::Heartbeat, fx.config().round_trip_us());
    }

    /// Of two leaders, the higher one wins. That ends a split brain once the network heals.
    pub fn on_heartbeat(&mut self, sender: NodeId, fx: &mut Fx<'_, Node>) {
        let Some(leader) = self.leader else { return };
        if bug!(fx, never_steps_down) && self.leads(fx) {
            // Nobody misses a heartbeat, so no election will ever settle it.
            return;
        }
        // Just after an election, it may be the last heartbeat of a leader that has crashed.
        let is_fresh = fx.monotonic_us() >= self.since_us + fx.config().round_trip_us();
        if sender == leader || (sender > leader && is_fresh) {
            self.accept(sender, fx);
        }
    }
}

impl Inspect for Leadership {
    fn inspect(&self) -> Detail {
        Inspect::inspect(&self.leader)
    }
}
