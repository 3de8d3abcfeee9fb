//! Anti-entropy, which repairs lost broadcasts.
//!
//! A broadcast is sent only once. So each process periodically sends a summary of its state to one peer, which replies
//! with the updates that the summary lacks. A restarted process asks all its peers.

use algorithms::clocks::VectorClock;
use sim::{Fx, NodeId};

use super::messages::{MissedUpdates, Summary};
use super::{EventKind, Msg, Note, Process, Timer};
use crate::stamp::Stamp;

/// An RNG stream id. The others are in `workload`.
const DRAW_SYNC_INTERVAL: u32 = 6;

impl Process {
    /// Sets the timer for the next request, unless anti-entropy is off.
    pub(super) fn schedule_anti_entropy(fx: &mut Fx<'_, Self>) {
        let interval_us = fx.config().sync_interval_us;
        if interval_us > 0 {
            let after_us = fx.draw(DRAW_SYNC_INTERVAL, interval_us / 2, interval_us + interval_us / 2);
            fx.set_timer(Timer::AntiEntropy, after_us.max(1));
        }
    }

    /// Asks the next peer in round-robin order, so that every peer is asked within a bounded time.
    pub(super) fn on_anti_entropy_timer(&mut self, fx: &mut Fx<'_, Self>) {
        let peers: Vec<NodeId> = fx.peers().collect();
        if !peers.is_empty() {
            let peer = peers[self.sync_rounds as usize % peers.len()];
            self.sync_rounds = self.sync_rounds.wrapping_add(1);
            self.request_sync(&[peer], fx);
        }
        Self::schedule_anti_entropy(fx);
    }

    /// Sends a summary of this process's state to the given peers.
    pub(super) fn request_sync(&mut self, peers: &[NodeId], fx: &mut Fx<'_, Self>) {
        let single_peer = if let [peer] = peers { Some(*peer) } else { None };
        let stamp = self.record_event(EventKind::RequestedSync(single_peer), fx);

        let summary = Summary {
            delivered: self.feed.delivered().clone(),
            gaps: self.feed.gaps(),
            contexts: self.registers.iter().map(|(key, register)| (key.clone(), register.context())).collect(),
        };
        for &peer in peers {
            fx.send(peer, Msg::SyncRequest { stamp: stamp.clone(), summary: summary.clone() });
        }
    }

    /// Replies with the updates that a peer has missed, if there are any.
    pub(super) fn on_sync_request(&self, peer: NodeId, stamp: Stamp, summary: &Summary, fx: &mut Fx<'_, Self>) {
        let missed = self.updates_missing_from(summary);
        let count = missed.posts.len() + missed.registers.len();
        if count > 0 || !missed.expired.is_empty() {
            fx.note(Note::SentCatchUp(peer, count as u32));
            fx.send(peer, Msg::CatchUp { stamp, missed });
        }
    }

    /// Collects the posts and registers that a peer's summary does not cover.
    fn updates_missing_from(&self, summary: &Summary) -> MissedUpdates {
        let Summary { delivered, gaps, contexts } = summary;
        let expired =
            VectorClock::of(self.feed.expired().entries().filter(|&(author, upto)| upto > delivered.get(author)));

        let mut posts = Vec::new();
        for post in self.feed.posts() {
            if post.id.number > delivered.get(post.id.author) || gaps.contains(&post.id) {
                posts.push(post.clone());
            }
        }

        let mut registers = Vec::new();
        for (key, register) in &self.registers {
            let unseen = contexts.get(key).map_or(register.siblings().len(), |context| register.count_unseen(context));
            if unseen > 0 {
                registers.push((key.clone(), register.siblings().to_vec()));
            }
        }

        MissedUpdates { expired, posts, registers }
    }

    /// Applies missed updates as if their broadcasts had just arrived.
    pub(super) fn on_catch_up(&mut self, missed: MissedUpdates, fx: &mut Fx<'_, Self>) {
        if self.feed.skip_expired(&missed.expired) {
            fx.note(Note::Skipped(missed.expired));
        }
        for post in &missed.posts {
            self.receive_post(post, fx);
        }
        for (key, versions) in &missed.registers {
            self.merge_versions(key, versions, fx);
        }
    }
}
