//! Causal delivery: a broadcast is buffered until all its causal predecessors have been delivered.
//!
//! Kenneth Birman, André Schiper, Pat Stephenson, "Lightweight Causal and Atomic Group Multicast", TOCS 9(3), 1991:
//! the CBCAST rule. The vectors count broadcasts, not events.

use sim::NodeId;

use super::VectorClock;

/// A broadcast message with its vector timestamp.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Broadcast<T> {
    /// The sender.
    pub from: NodeId,
    /// The number of broadcasts that the sender had delivered from each process. The sender's own entry includes this
    /// broadcast.
    pub clock: VectorClock,
    /// The payload.
    pub body: T,
}

/// The error for a broadcast that must wait when the buffer is full.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Full;

/// One process's delivery state: the number of broadcasts that it has delivered, and the broadcasts that must still
/// wait.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct CausalBuffer<T> {
    delivered: VectorClock,
    waiting: Vec<Broadcast<T>>,
    capacity: u32,
}

impl<T> CausalBuffer<T> {
    /// Creates an empty buffer that holds at most `capacity` waiting broadcasts.
    #[must_use]
    pub const fn new(capacity: u32) -> Self {
        Self { delivered: VectorClock::EMPTY, waiting: Vec::new(), capacity }
    }

    /// Creates a broadcast from `me`. It counts as delivered locally at once.
    pub fn broadcast(&mut self, me: NodeId, body: T) -> Broadcast<T> {
        self.delivered.tick(me);
        Broadcast { from: me, clock: self.delivered.clone(), body }
    }

    /// Accepts a broadcast, and returns all broadcasts that can now be delivered, in causal order. A duplicate of a
    /// delivered or waiting broadcast is ignored.
    ///
    /// # Errors
    ///
    /// Returns [`Full`] and changes nothing if the broadcast must wait and the buffer is full.
    pub fn receive(&mut self, arrived: Broadcast<T>) -> Result<Vec<Broadcast<T>>, Full> {
        let is_duplicate = |other: &Broadcast<T>| other.from == arrived.from && other.number() == arrived.number();
        if arrived.number() <= self.delivered.get(arrived.from) || self.waiting.iter().any(is_duplicate) {
            return Ok(Vec::new());
        }
        if !self.is_deliverable(&arrived) && self.waiting.len() >= self.capacity as usize {
            return Err(Full);
        }
        self.waiting.push(arrived);

        let mut deliverable = Vec::new();
        while let Some(index) = self.waiting.iter().position(|waiting| self.is_deliverable(waiting)) {
            let next = self.waiting.remove(index);
            self.delivered.merge(&VectorClock::of([(next.from, next.number())]));
            deliverable.push(next);
        }
        Ok(deliverable)
    }

    /// Returns the number of broadcasts delivered from each process.
    #[must_use]
    pub const fn delivered(&self) -> &VectorClock {
        &self.delivered
    }

    /// Returns the number of waiting broadcasts.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// The CBCAST rule: the broadcast is the next one from its sender, and everything else that the sender had
    /// delivered has been delivered here.
    fn is_deliverable(&self, broadcast: &Broadcast<T>) -> bool {
        broadcast.clock.entries().all(|(node, count)| {
            let delivered = self.delivered.get(node);
            if node == broadcast.from { count == delivered.saturating_add(1) } else { count <= delivered }
        })
    }
}

impl<T> Broadcast<T> {
    /// Returns the broadcast's sequence number at its sender, from 1.
    #[must_use]
    pub fn number(&self) -> u64 {
        self.clock.get(self.from)
    }
}
