//! The history of each recent event, and the totals over all of them.

use std::collections::VecDeque;

use sim::Metrics;

use crate::delivery_guarantees::{Guarantee, Status, WINDOW, Webhook};

/// The sender can be one window ahead of the queue, and the queue one ahead of its oldest event.
const KEPT: usize = 2 * WINDOW as usize;

/// Everything that has happened to one event.
#[derive(Clone, Copy, Debug)]
pub struct History {
    pub event: Webhook,
    pub sent_us: u64,
    /// The step at which the sender recorded the acknowledgment.
    pub accepted: Option<u64>,
    /// The step at which the queue had it on disk.
    pub enqueued: Option<u64>,
    /// The step of its latest delivery or effect, or 0.
    pub last_step: u64,
    pub deliveries: u32,
    pub effects: u32,
    pub result: Option<Status>,
    pub dequeued: bool,
    /// Whether it is gone for good, without an effect or a result.
    pub lost: bool,
    /// Whether it has had its effect, but nobody is left to store the result.
    pub result_lost: bool,
    /// Whether it was in the queue when that was removed with its disk.
    pub destroyed: bool,
}

impl History {
    pub const fn new(event: Webhook, sent_us: u64) -> Self {
        Self {
            event,
            sent_us,
            accepted: None,
            enqueued: None,
            last_step: 0,
            deliveries: 0,
            effects: 0,
            result: None,
            dequeued: false,
            lost: false,
            result_lost: false,
            destroyed: false,
        }
    }

    pub const fn is_queued(&self) -> bool {
        self.enqueued.is_some() && !self.dequeued && !self.destroyed
    }

    /// Returns whether it is unfinished although neither the sender nor the queue will retry it.
    pub fn is_at_risk(&self) -> bool {
        let is_released = self.accepted.is_some() || self.dequeued;
        // Any other event that has had its effect stays owed, and misses its deadline.
        let can_vanish = self.effects == 0 || self.may_be_lost() || self.destroyed;
        is_released && !self.is_queued() && can_vanish && self.is_open()
    }

    /// Returns whether it has no result, and is not known to be beyond getting one.
    pub const fn is_open(&self) -> bool {
        self.result.is_none() && !self.lost && !self.result_lost
    }

    pub fn may_be_lost(&self) -> bool {
        self.event.guarantee == Guarantee::AtMostOnce
    }
}

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub struct DeliveryMetrics {
    pub sent: u64,
    pub accepted: u64,
    pub deliveries: u64,
    pub redeliveries: u64,
    pub effects: u64,
    /// Events with a stored result, including the permanent failures.
    pub results: u64,
    pub failures: u64,
    /// Effects beyond the first of their event.
    pub duplicates: u64,
    pub lost: u64,
    /// Events without a result: waiting, in progress or lost.
    pub unfinished: u64,
    /// From an event's creation to its stored result.
    pub mean_latency_ms: u64,
    /// Results that were never stored after their effect, or whose store was removed.
    pub lost_results: u64,
}

/// The histories of consecutive request ids.
#[derive(Clone, Debug, Default)]
pub struct Ledger(VecDeque<History>);

impl Ledger {
    /// Adds a new event. A sender that crashed before its write was synced uses the id again.
    pub fn create(&mut self, history: History) {
        while self.0.back().is_some_and(|last| last.event.id >= history.event.id) {
            self.0.pop_back();
        }
        if self.0.len() == KEPT {
            self.0.pop_front();
        }
        self.0.push_back(history);
    }

    pub fn get(&self, id: u64) -> Option<&History> {
        self.0.get(self.index(id)?)
    }

    pub fn get_mut(&mut self, id: u64) -> Option<&mut History> {
        let index = self.index(id)?;
        self.0.get_mut(index)
    }

    pub fn newest_first(&self) -> impl Iterator<Item = &History> {
        self.0.iter().rev()
    }

    fn index(&self, id: u64) -> Option<usize> {
        usize::try_from(id.checked_sub(self.0.front()?.event.id)?).ok()
    }
}
