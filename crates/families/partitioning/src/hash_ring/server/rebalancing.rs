//! Rebalancing: during a membership change, the old replicas hand off the moving keys to the new replicas.
//!
//! Keys are sent in order, one batch at a time per receiver. Progress is logged, so a handoff resumes after a crash.

use std::ops::Bound;

use sim::{Fx, NodeId, Set, bug};

use super::Server;
use crate::hash_ring::{Entry, HashRing, Msg, Note, Versioned};

/// The number of keys in a batch.
const BATCH_SIZE: usize = 4;

/// The progress of a handoff to one new replica.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Transfer {
    /// The last key that the receiver has acknowledged.
    acked_through: Option<String>,
    /// The batch that awaits an acknowledgment.
    in_flight: Option<SentBatch>,
    /// Whether the receiver has all its keys from this server.
    done: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct SentBatch {
    number: u64,
    last_key: String,
}

/// The event that makes a server start its handoff.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum HandOffStart {
    NewView,
    AfterRestart,
}

impl Server {
    /// Whether a change is in progress and this server is in the old ring, even if none of its keys move.
    pub(super) fn is_handing_off(&self) -> bool {
        self.view.next.is_some() && self.view.current.weights.contains_key(&self.id)
    }

    /// Starts a transfer to each member of the next ring, and skips the keys that the log shows as acknowledged.
    pub(super) fn start_handoff(&mut self, start: HandOffStart, fx: &mut Fx<'_, HashRing>) {
        let Some(next) = &self.view.next else { return };
        if !self.is_handing_off() {
            return;
        }

        for &to in next.weights.keys().filter(|&&to| to != self.id) {
            let progress = self.state.transferred.get(&to).filter(|(epoch, _)| *epoch == self.view.epoch);
            let acked_through = progress.map(|(_, key)| key.clone());
            self.transfers.insert(to, Transfer { acked_through, in_flight: None, done: false });
        }

        // One pass over the keys finds all receivers. In a large ring, a change affects only a few servers.
        let mut moving_keys = 0;
        let mut receivers = Set::new();
        for key in self.state.keys.keys() {
            let replicas = self.rings.replicas(key);
            if replicas.current.contains(&self.id) && replicas.is_moving() {
                moving_keys += 1;
                receivers.extend(replicas.next.iter().copied().filter(|&to| replicas.is_joining(to)));
            }
        }
        if start == HandOffStart::AfterRestart {
            fx.note(Note::HandOffResumed);
        } else if moving_keys > 0 {
            fx.note(Note::HandOffStarted { keys: moving_keys });
        }

        let members: Vec<NodeId> = self.transfers.keys().copied().collect();
        for to in members {
            if receivers.contains(&to) {
                self.send_batch(to, fx);
            } else if let Some(transfer) = self.transfers.get_mut(&to) {
                // An empty batch uses up a number too, as in `send_batch`.
                self.batch_number += 1;
                transfer.done = true;
            }
        }
        self.report_if_handed_off(fx);
    }

    /// Sends a new replica its next batch, or resends the unacknowledged one.
    pub(super) fn send_batch(&mut self, to: NodeId, fx: &mut Fx<'_, HashRing>) {
        let Some(transfer) = self.transfers.get(&to).filter(|transfer| !transfer.done) else { return };
        let keys = self.batch_keys(to, transfer);

        let Some(transfer) = self.transfers.get_mut(&to) else { return };
        // A resent batch keeps its number, so that a late acknowledgment still counts.
        if transfer.in_flight.is_none() {
            self.batch_number += 1;
            transfer.in_flight =
                keys.last().map(|(key, _)| SentBatch { number: self.batch_number, last_key: key.clone() });
        }
        if keys.is_empty() {
            transfer.done = true;
            return;
        }
        let Some(SentBatch { number, .. }) = transfer.in_flight else { return };

        if bug!(fx, drops_before_confirmed) {
            // The keys are deleted as soon as they are sent, so a lost batch loses them.
            fx.send(to, Msg::Batch { epoch: self.view.epoch, number, keys: keys.clone() });
            for (key, _) in keys {
                if !self.rings.replicas(&key).next.contains(&self.id) {
                    self.log(Entry::Drop(key), fx);
                }
            }
            return;
        }
        // The keys need not be on the local disk yet: the receiver acknowledges them only once they are on its own
        // disk.
        fx.send(to, Msg::Batch { epoch: self.view.epoch, number, keys });
    }

    /// Returns the keys of the batch in flight to `to`, or else those of its next batch.
    fn batch_keys(&self, to: NodeId, transfer: &Transfer) -> Vec<(String, Versioned)> {
        let start = transfer.acked_through.as_deref().map_or(Bound::Unbounded, Bound::Excluded);
        let remaining = self
            .state
            .keys
            .range::<str, _>((start, Bound::Unbounded))
            .filter(|(key, _)| {
                let replicas = self.rings.replicas(key);
                replicas.current.contains(&self.id) && replicas.is_joining(to)
            })
            .map(|(key, stored)| (key.clone(), *stored));

        match &transfer.in_flight {
            Some(batch) => remaining.take_while(|(key, _)| *key <= batch.last_key).collect(),
            None => remaining.take(BATCH_SIZE).collect(),
        }
    }

    /// Stores a batch, and acknowledges it once it is on disk.
    pub(super) fn on_batch(
        &mut self,
        from: NodeId,
        number: u64,
        keys: Vec<(String, Versioned)>,
        fx: &mut Fx<'_, HashRing>,
    ) {
        fx.note(Note::BatchStored { keys: keys.len() as u32, from });
        for (key, stored) in keys {
            self.store_if_newer(&key, stored, fx);
        }
        fx.send_durable(from, Msg::BatchAcked { epoch: self.view.epoch, number });
    }

    /// Logs the receiver's progress, and sends its next batch.
    pub(super) fn on_batch_acked(&mut self, from: NodeId, number: u64, fx: &mut Fx<'_, HashRing>) {
        let Some(transfer) = self.transfers.get_mut(&from) else { return };
        let Some(batch) = transfer.in_flight.take_if(|batch| batch.number == number) else { return };
        transfer.acked_through = Some(batch.last_key.clone());
        self.log(Entry::Transferred(from, self.view.epoch, batch.last_key), fx);

        self.send_batch(from, fx);
        if self.transfers.values().all(|transfer| transfer.done) {
            fx.note(Note::HandOffDone);
        }
        self.report_if_handed_off(fx);
    }

    /// Sends `Msg::HandedOver` to the administrator if all transfers are done.
    pub(super) fn report_if_handed_off(&self, fx: &mut Fx<'_, HashRing>) {
        if self.is_handing_off() && self.transfers.values().all(|transfer| transfer.done) {
            fx.send_durable(fx.config().admin(), Msg::HandedOver { epoch: self.view.epoch });
        }
    }

    /// Deletes the keys of which this server is no longer a replica. This is safe only once the ring is stable.
    pub(super) fn drop_moved_keys(&mut self, fx: &mut Fx<'_, HashRing>) {
        let moved: Vec<String> =
            self.state.keys.keys().filter(|key| !self.rings.replicas(key).contains(self.id)).cloned().collect();
        if !moved.is_empty() {
            fx.note(Note::Dropped { keys: moved.len() as u32 });
        }

        for key in moved {
            self.log(Entry::Drop(key), fx);
        }
    }

    /// The new replicas that have yet to acknowledge some of this server's keys.
    pub fn pending_receivers(&self) -> impl Iterator<Item = NodeId> {
        self.transfers.iter().filter(|(_, transfer)| !transfer.done).map(|(&to, _)| to)
    }

    /// Counts the keys that some new replica has yet to acknowledge.
    #[must_use]
    pub fn keys_moving(&self) -> u32 {
        if self.transfers.is_empty() {
            return 0;
        }

        let is_unacked = |key: &String| {
            let replicas = self.rings.replicas(key);
            replicas.current.contains(&self.id)
                && self.transfers.iter().any(|(&to, transfer)| {
                    !transfer.done
                        && replicas.is_joining(to)
                        && transfer.acked_through.as_ref().is_none_or(|acked| acked < key)
                })
        };
        self.state.keys.keys().filter(|key| is_unacked(key)).count() as u32
    }
}
