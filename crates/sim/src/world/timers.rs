//! The deadlines of running timers.
//!
//! [`Net`] knows a timer by its position among the timers of its node. The [`World`](super::World) keeps the protocol's
//! timer ids in the same order.

use crate::network::NodeId;
use crate::queue::{EntryKind, Queue};

use super::{Net, RunningTimer};

/// The [`TimerSlot::queued_us`] of a timer that waits for [manual delivery](crate::manual).
const NOT_QUEUED: u64 = u64::MAX;

/// The simulator's state for a running timer.
#[derive(Clone, Copy, Debug)]
pub(super) struct TimerSlot {
    /// The sequence number of the current deadline.
    pub(super) sequence: u64,
    /// The sequence number of the timer's entry in the event queue.
    ///
    /// It differs from `sequence` if the timer was postponed. The old entry then stays, and is requeued when it reaches
    /// the front. A timeout that is reset again and again therefore does not add an entry each time.
    pub(super) queued_sequence: u64,
    /// The time of the timer's entry in the event queue, in µs.
    pub(super) queued_us: u64,
    /// The deadline on the node's monotonic clock, in µs.
    due_monotonic_us: u64,
    set_us: u64,
    /// The deadline in true time, in µs.
    pub(super) due_us: u64,
    /// The step that set the timer.
    pub(super) cause: u64,
}

impl TimerSlot {
    /// Makes the timer's queue entry stale.
    pub(super) fn hold(&mut self, queue: &mut Queue) {
        self.sequence = queue.next_sequence();
        self.queued_sequence = self.sequence;
        self.queued_us = NOT_QUEUED;
    }

    /// Queues the timer at its deadline.
    pub(super) fn enqueue(&mut self, node: NodeId, queue: &mut Queue) {
        self.queued_sequence = self.sequence;
        self.queued_us = self.due_us;
        queue.push(self.due_us, self.sequence, EntryKind::Timer(node));
    }

    /// Whether the timer has no delay. It only continues the step that set it, or reports a sync, so it never waits.
    pub(super) const fn is_immediate(&self) -> bool {
        self.due_us == self.set_us
    }

    pub(super) const fn is_held(&self) -> bool {
        self.queued_us == NOT_QUEUED
    }
}

/// The position that a timer has after it was set.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Placement {
    Unchanged,
    /// It is now the last of its node, and has left any earlier position.
    Last,
}

impl Net {
    /// Returns the number of a node's running timers.
    #[must_use]
    pub fn timer_count(&self, node: NodeId) -> usize {
        self.machines[node.index()].timers.len()
    }

    /// Returns a node's timer at a position below [`Net::timer_count`]. [`World::timer_id`](super::World::timer_id) has its id.
    #[must_use]
    pub fn timer_at(&self, node: NodeId, position: usize) -> RunningTimer<usize> {
        let TimerSlot { set_us, due_us, .. } = self.machines[node.index()].timers[position];
        RunningTimer { timer: position, set_us, due_us }
    }

    /// Starts a timer, or reschedules the one at `position`. Returns its deadline in true time, and its new position.
    pub(super) fn set_timer(&mut self, node: NodeId, position: Option<usize>, after_us: u64) -> (u64, Placement) {
        let sequence = self.queue.next_sequence();
        let now_us = self.time_us;
        let machine = &mut self.machines[node.index()];
        let due_monotonic_us = machine.clock.monotonic_us(now_us).saturating_add(after_us);
        let due_us = machine.clock.true_time_of(due_monotonic_us, now_us);

        let mut new_slot = TimerSlot {
            sequence,
            queued_sequence: sequence,
            queued_us: due_us,
            due_monotonic_us,
            set_us: now_us,
            due_us,
            cause: self.step,
        };

        let timers = &mut machine.timers;
        if self.manual && !new_slot.is_immediate() {
            new_slot.hold(&mut self.queue);
            if let Some(position) = position {
                timers.remove(position);
            }
            timers.push(new_slot);
            return (due_us, Placement::Last);
        }

        let Some(position) = position else {
            timers.push(new_slot);
            self.queue.push(due_us, sequence, EntryKind::Timer(node));
            return (due_us, Placement::Last);
        };

        let slot = &mut timers[position];
        if slot.queued_us <= due_us {
            // The existing queue entry is due no later than the new deadline, so it can stay. It is requeued when it
            // reaches the front.
            *slot = TimerSlot { queued_sequence: slot.queued_sequence, queued_us: slot.queued_us, ..new_slot };
        } else {
            *slot = new_slot;
            self.queue.push(due_us, sequence, EntryKind::Timer(node));
        }
        (due_us, Placement::Unchanged)
    }

    /// Removes a timer, and moves the later ones up.
    pub(super) fn cancel_timer(&mut self, node: NodeId, position: usize) {
        self.machines[node.index()].timers.remove(position);
    }

    /// Removes the timer of a queue entry, and moves the last one into its place. Returns that position, and the step that
    /// set the timer.
    pub(super) fn expire_timer(&mut self, node: NodeId, sequence: u64) -> (usize, u64) {
        let timers = &mut self.machines[node.index()].timers;
        let position = timers.iter().position(|slot| slot.sequence == sequence).expect("a live entry has its timer");
        (position, timers.swap_remove(position).cause)
    }

    pub(super) fn adjust_clock(&mut self, node: NodeId, offset_us: i64, drift_ppm: i32) {
        let now_us = self.time_us;
        let machine = &mut self.machines[node.index()];
        let drift_unchanged = machine.clock.drift_ppm() == drift_ppm;
        machine.clock.adjust(now_us, offset_us, drift_ppm);
        if drift_unchanged {
            return;
        }

        // Timers run on the node's clock, so a new drift moves their deadlines in true time.
        for slot in &mut machine.timers {
            slot.due_us = machine.clock.true_time_of(slot.due_monotonic_us, now_us);
            if self.manual && slot.is_held() {
                continue;
            }
            slot.sequence = self.queue.next_sequence();
            slot.enqueue(node, &mut self.queue);
        }
    }
}
