//! The vector clock of Fidge and Mattern, which stamps every event.
//!
//! A process increments its own entry at each event. At a receive, it first takes the maximum with the message's
//! vector, entry by entry. The Lamport and hybrid logical clocks are kept only for comparison.

use sim::{Fx, NodeId, bug};

use super::{EventKind, Note, Process};
use crate::stamp::{EventId, INCARNATION_STRIDE, Stamp};

/// The vector entry that all processes share in the single-counter bug.
pub const SHARED_ENTRY: NodeId = NodeId(INCARNATION_STRIDE - 1);

/// The last increase of a vector entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct EntryGrowth {
    /// The entry's highest count so far.
    count: u64,
    /// The number of the local event at which the entry reached `count`.
    at_event: u64,
}

impl Process {
    /// Records a local event or a send.
    pub(super) fn record_event(&mut self, kind: EventKind, fx: &mut Fx<'_, Self>) -> Stamp {
        let stamp = self.tick_clocks(fx);
        fx.note(Note::Happened { stamp: stamp.clone(), kind });
        stamp
    }

    /// Advances the clocks for a local event or a send, and returns the event's timestamps.
    pub(super) fn tick_clocks(&mut self, fx: &Fx<'_, Self>) -> Stamp {
        let own_entry = self.own_entry(fx);
        self.vector.tick(own_entry);

        self.wall_us = Self::read_wall_clock(fx);
        self.lamport.tick();
        self.hybrid.tick(self.wall_us);

        self.stamp_event(fx)
    }

    /// Records a receive: merges the message's vector, and then ticks.
    pub(super) fn record_receive(&mut self, sent: &Stamp, fx: &mut Fx<'_, Self>) -> Stamp {
        let own_entry = self.own_entry(fx);
        self.vector.receive(own_entry, &sent.vector);

        self.wall_us = Self::read_wall_clock(fx);
        self.lamport.receive(sent.lamport);
        self.hybrid.receive(sent.hybrid, self.wall_us);

        let stamp = self.stamp_event(fx);
        fx.note(Note::Happened { stamp: stamp.clone(), kind: EventKind::Received(sent.event) });
        stamp
    }

    /// Returns the vector entry in which this process counts its events.
    fn own_entry(&self, fx: &Fx<'_, Self>) -> NodeId {
        if bug!(fx, one_counter) {
            // One counter for all processes is a Lamport clock, which cannot detect concurrency.
            return SHARED_ENTRY;
        }
        self.me
    }

    /// Numbers a new event, and stamps it with the current clocks.
    fn stamp_event(&mut self, fx: &Fx<'_, Self>) -> Stamp {
        self.event_count += 1;
        self.prune_silent_entries(fx);

        Stamp {
            event: EventId { process: self.me, number: self.event_count },
            wall_us: self.wall_us,
            lamport: self.lamport,
            vector: self.vector.clone(),
            hybrid: self.hybrid.newest(),
        }
    }

    /// If pruning is on, drops the entries that have not grown for `prune_after` events. This saves space, but ordered
    /// events may then look concurrent.
    fn prune_silent_entries(&mut self, fx: &Fx<'_, Self>) {
        for (process, count) in self.vector.entries() {
            let growth =
                self.last_growth.entry(process).or_insert(EntryGrowth { count: 0, at_event: self.event_count });
            if count > growth.count {
                *growth = EntryGrowth { count, at_event: self.event_count };
            }
        }

        let prune_after = fx.config().prune_after;
        if prune_after == 0 {
            return;
        }
        let own_entry = self.own_entry(fx);
        for (&process, growth) in &self.last_growth {
            if process != own_entry && self.event_count - growth.at_event >= prune_after {
                self.vector.prune(process);
            }
        }
    }

    /// Reads the machine's wall clock, including its configured skew.
    pub(super) fn read_wall_clock(fx: &Fx<'_, Self>) -> u64 {
        fx.wall_us().saturating_add_signed(fx.config().offset_us(fx.me()))
    }
}
