//! The leader tracks the in-sync replicas (ISR), advances the high watermarks and answers waiting requests.

use sim::{Fx, Map, NodeId, Set};

use super::broker::ends;
use super::messages::{Delivery, Leadership, Logs, Record};
use super::{Acks, Config, FETCH_MAX, Msg, Node};
use algorithms::log::{Offsets, Partition, Tail, offset_of};

#[derive(Clone, Debug, Default, Hash)]
struct Follower {
    /// The offsets up to which its disk matches the leader's logs.
    copied: Offsets,
    /// The leader's log ends when it last caught up. It catches up again by reaching them.
    target: Offsets,
    /// The time at which it falls out of sync, on the leader's clock.
    in_sync_until_us: u64,
    /// The number of its latest request.
    request: u64,
    /// The tails in that request, until it is answered.
    tails: Vec<(Partition, Tail<Record>)>,
}

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Leader {
    /// The offsets up to which all in-sync replicas have the logs on disk. Consumers read no further.
    pub high_watermarks: Offsets,
    /// The log ends on the leader's own disk.
    pub flushed: Offsets,
    /// The log ends in the write that is in progress.
    pub flushing: Offsets,
    /// The ISR that the controller has been asked for, until it decides.
    pub proposal: Option<Set<NodeId>>,
    followers: Map<NodeId, Follower>,
    /// The last sequence number of the producer's waiting batch, and the log ends after it.
    unacknowledged: Option<(u64, Offsets)>,
    /// Each consumer's waiting fetch: its number and positions.
    fetches: Map<NodeId, (u64, Offsets)>,
}

impl Leader {
    pub fn new(logs: &Logs, leadership: &Leadership, fx: &Fx<'_, Node>) -> Self {
        let deadline_us = fx.monotonic_us() + fx.config().session_timeout_us;
        let follower = |node| {
            let in_sync_until_us = if leadership.in_sync.contains(&node) { deadline_us } else { 0 };
            (node, Follower { target: ends(logs), in_sync_until_us, ..Follower::default() })
        };
        Self {
            followers: fx.config().brokers().filter(|&node| node != fx.me()).map(follower).collect(),
            ..Self::default()
        }
    }

    pub fn accepts_writes(&self, leadership: &Leadership, config: &Config) -> bool {
        leadership.in_sync.len() as u32 >= config.required_in_sync()
    }

    pub fn await_copies(&mut self, sequence: u64, ends: Offsets) {
        if self.unacknowledged.as_ref().is_none_or(|(waiting, _)| *waiting < sequence) {
            self.unacknowledged = Some((sequence, ends));
        }
    }

    pub fn on_fetch(&mut self, from: NodeId, request: u64, positions: Offsets) {
        if self.fetches.get(&from).is_none_or(|(waiting, _)| *waiting < request) {
            self.fetches.insert(from, (request, positions));
        }
    }

    pub fn on_replicate(
        &mut self,
        from: NodeId,
        request: u64,
        tails: Vec<(Partition, Tail<Record>)>,
        logs: &Logs,
        fx: &Fx<'_, Node>,
    ) {
        let Some(follower) = self.followers.get_mut(&from).filter(|it| it.request <= request) else { return };
        for (partition, tail) in &tails {
            if logs.get(partition).is_some_and(|log| log.extends(tail)) {
                follower.copied.insert(*partition, tail.end);
            }
        }
        if covers(&follower.copied, &follower.target) {
            follower.target = ends(logs);
            follower.in_sync_until_us = fx.monotonic_us() + fx.config().session_timeout_us;
        }
        (follower.request, follower.tails) = (request, tails);
    }

    /// Returns the ISR to ask the controller for, if a follower has fallen behind or caught up.
    pub fn propose_in_sync(&mut self, leadership: &Leadership, fx: &Fx<'_, Node>) -> Option<Set<NodeId>> {
        if self.proposal.is_none() {
            let keeps_up =
                |it: &Follower| fx.monotonic_us() < it.in_sync_until_us && covers(&it.copied, &self.high_watermarks);
            let in_sync = fx.config().brokers().filter(|node| self.followers.get(node).is_none_or(keeps_up)).collect();
            if in_sync != leadership.in_sync {
                self.proposal = Some(in_sync);
            }
        }
        self.proposal.clone()
    }

    /// Answers every waiting request that can be answered now.
    pub fn serve(&mut self, logs: &Logs, leadership: &Leadership, fx: &mut Fx<'_, Node>) {
        if leadership.in_sync.len() as u32 >= fx.config().in_sync_for_reads() {
            self.advance_high_watermarks(leadership);
        }
        self.acknowledge(fx);
        self.serve_followers(logs, fx);
        self.serve_consumers(logs, fx);
    }

    fn advance_high_watermarks(&mut self, leadership: &Leadership) {
        // A proposed member counts too, because the controller may already have accepted it.
        let counts =
            |node| leadership.in_sync.contains(node) || self.proposal.as_ref().is_some_and(|it| it.contains(node));
        for (&partition, &flushed) in self.flushed.iter() {
            let in_sync = self.followers.iter().filter(|(node, _)| counts(*node));
            let everywhere =
                in_sync.map(|(_, follower)| offset_of(&follower.copied, partition)).fold(flushed, u64::min);
            self.high_watermarks.insert(partition, everywhere);
        }
    }

    fn acknowledge(&mut self, fx: &mut Fx<'_, Node>) {
        let stored = match fx.config().acks {
            Acks::None => return,
            Acks::Leader => &self.flushed,
            Acks::All => &self.high_watermarks,
        };
        if let Some((sequence, _)) = self.unacknowledged.take_if(|(_, ends)| covers(stored, ends)) {
            fx.send(fx.config().producer(), Msg::Ack(sequence));
        }
    }

    fn serve_followers(&mut self, logs: &Logs, fx: &mut Fx<'_, Node>) {
        for node in fx.config().brokers() {
            let Some(follower) = self.followers.get_mut(&node) else { continue };
            let tails = follower.tails.iter();
            let deltas: Vec<_> = tails.filter_map(|(it, tail)| Some((*it, logs.get(it)?.delta(tail)?))).collect();
            if !deltas.is_empty() {
                follower.tails.clear();
                fx.send(node, Msg::Deltas { request: follower.request, deltas });
            }
        }
    }

    /// Reading removes nothing from the log, so every group can read every record.
    fn serve_consumers(&mut self, logs: &Logs, fx: &mut Fx<'_, Node>) {
        self.fetches.retain(|&consumer, (request, positions)| {
            let mut deliveries = Vec::new();
            for (&partition, &position) in positions.iter() {
                let Some(log) = logs.get(&partition) else { continue };
                let high_watermark = offset_of(&self.high_watermarks, partition);
                let records = log.read(position).take(FETCH_MAX).filter(|(offset, _)| *offset < high_watermark);
                deliveries.extend(records.map(|(offset, &record)| Delivery { partition, offset, record }));
            }
            let keeps_waiting = deliveries.is_empty();
            if !keeps_waiting {
                fx.send(consumer, Msg::Records { request: *request, deliveries });
            }
            keeps_waiting
        });
    }
}

/// Tests whether `offsets` have reached `target` in every partition.
fn covers(offsets: &Offsets, target: &Offsets) -> bool {
    target.iter().all(|(&partition, &offset)| offset_of(offsets, partition) >= offset)
}
