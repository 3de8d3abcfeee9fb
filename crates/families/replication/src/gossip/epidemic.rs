//! The epidemic: in each round, a node pushes its value to random peers, pulls theirs, or both (Demers et al., §1.3).

use sim::{Fx, NodeId, bug};

use super::rumor::PendingFeedback;
use super::{Cell, Config, GossipKind, Mode, Msg, Node, Note, StopRule, Timer, Value, draw};

/// A node's value, and whether it is a hot rumor, at one moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Snapshot {
    pub value: Value,
    pub hot: bool,
}

impl Node {
    pub fn schedule_round(fx: &mut Fx<'_, Self>) {
        let (low, high) = fx.config().gossip_us;
        let after_us = if fx.config().synchronous {
            // Rounds start at multiples of the interval, even after a restart.
            low.max(1) - fx.monotonic_us() % low.max(1)
        } else {
            fx.draw(draw::INTERVAL, low, high)
        };
        fx.set_timer(Timer::Gossip, after_us);
    }

    /// Runs one round: contacts `fanout` random peers.
    pub fn run_round(&mut self, fx: &mut Fx<'_, Self>) {
        let config = fx.config();
        let me = fx.me();
        let now_us = fx.monotonic_us();

        Self::schedule_round(fx);
        if config.synchronous {
            self.maybe_lose_interest(fx);
            self.round_start = Snapshot { value: self.value, hot: self.hot };
        }
        if bug!(fx, holds_lock_while_calling) && self.callee.is_some() {
            // Still blocked on the previous call.
            return;
        }

        // An occasional round of anti-entropy reaches the nodes that a rumor missed.
        let has_backup = config.stop_rule != StopRule::Off && config.anti_entropy_us > 0;
        let is_anti_entropy = has_backup && now_us >= self.last_anti_entropy_us.saturating_add(config.anti_entropy_us);
        if is_anti_entropy {
            self.last_anti_entropy_us = now_us;
        }

        let mut peers: Vec<NodeId> = fx.peers().filter(|&peer| config.linked(me, peer)).collect();
        for _ in 0..config.fanout.min(peers.len() as u32) {
            let index = fx.draw(draw::PEER, 0, peers.len() as u64 - 1) as usize;
            let kind = if is_anti_entropy { GossipKind::AntiEntropy } else { self.gossip_kind(config) };
            self.contact(peers.swap_remove(index), kind, fx);
        }
    }

    /// Returns the kind of a regular gossip message. Only an *infective* node, which still spreads its value, pushes.
    pub fn gossip_kind(&self, config: &Config) -> GossipKind {
        let is_infective = self.value.is_some() && (self.hot || config.stop_rule == StopRule::Off);
        match config.mode {
            Mode::Push if is_infective => GossipKind::Push,
            Mode::PushPull if is_infective => GossipKind::PushPull,
            Mode::Push => GossipKind::Members,
            Mode::Pull | Mode::PushPull => GossipKind::Pull,
        }
    }

    /// Sends one gossip message to a peer.
    pub fn contact(&mut self, peer: NodeId, kind: GossipKind, fx: &mut Fx<'_, Self>) {
        if kind == GossipKind::Members && !fx.config().swim {
            return;
        }

        fx.send(peer, Msg::Gossip { kind, value: self.value, members: self.members.table() });
        if kind.pushes() && !fx.config().feedback {
            // Without feedback, every push counts as redundant.
            self.on_feedback(false, fx);
        }
        if bug!(fx, holds_lock_while_calling) {
            // The node holds its lock until the reply, so two nodes that call each other deadlock.
            self.callee = Some(peer);
        }
    }

    /// Handles a peer's gossip message, which carries the value `theirs`.
    pub fn on_gossip(&mut self, from: NodeId, kind: GossipKind, theirs: Value, fx: &mut Fx<'_, Self>) {
        let config = fx.config();
        let Snapshot { value: ours, hot } = self.visible_state(config);

        if kind.pushes() {
            self.adopt_if_newer(theirs, fx);
        }

        if kind.pulls() && ours.is_some() && (hot || kind == GossipKind::AntiEntropy) {
            let is_news = supersedes(ours, theirs, config);
            if is_news {
                fx.send(from, Msg::News(ours));
            }
            self.on_feedback(is_news && config.feedback, fx);
        }

        let wants_feedback = kind.pushes() && config.feedback && config.stop_rule != StopRule::Off;
        if wants_feedback || bug!(fx, holds_lock_while_calling) {
            fx.send(from, Msg::Feedback { value: theirs, was_new: supersedes(theirs, ours, config) });
        }
    }

    /// Returns the value that peers can see now, and whether the node spreads it.
    ///
    /// In synchronous rounds, a value that arrives in one round becomes visible in the next.
    pub fn visible_state(&self, config: &Config) -> Snapshot {
        let state = if config.synchronous { self.round_start } else { Snapshot { value: self.value, hot: self.hot } };
        Snapshot { hot: state.hot || config.stop_rule == StopRule::Off, ..state }
    }

    /// Adopts a received value if it is newer.
    pub fn adopt_if_newer(&mut self, value: Value, fx: &mut Fx<'_, Self>) {
        if let Some(version) = value
            && supersedes(value, self.value, fx.config())
        {
            self.adopt(value, fx);
            fx.note(Note::Learned(version));
        }
    }

    /// Stores a value, and makes it a hot rumor.
    pub fn adopt(&mut self, value: Value, fx: &mut Fx<'_, Self>) {
        self.value = value;
        self.hot = true;
        self.redundant_contacts = 0;
        self.feedback = PendingFeedback::default();
        fx.save(Cell::Value(value));
    }
}

/// Whether `value` should replace `old`.
fn supersedes(value: Value, old: Value, config: &Config) -> bool {
    if bug!(config, blind_overwrite) {
        // Old gossip can erase a newer value.
        return value.is_some() && value != old;
    }
    value > old
}
