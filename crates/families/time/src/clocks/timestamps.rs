//! The rules by which a process advances its Lamport, vector and hybrid logical clocks.

use sim::{Fx, bug};

use super::{EventKind, Note, Process};
use crate::stamp::{EventId, Stamp};

impl Process {
    /// Records a local event or a send. Every clock ticks.
    pub(super) fn record_event(&mut self, kind: EventKind, fx: &mut Fx<'_, Self>) -> Stamp {
        self.wall_us = Self::read_wall_clock(fx);

        // Lamport (rule IR1): increment the counter.
        self.lamport.tick();
        // Fidge and Mattern: increment the process's own entry.
        self.vector.tick(self.me);
        // Hybrid logical clock: catch up with the wall clock, or else increment the logical part.
        self.hybrid.tick(self.wall_us);

        self.stamp_event(kind, fx)
    }

    /// Records a receive. Every clock takes the maximum with the message's timestamp, and then ticks.
    pub(super) fn record_receive(&mut self, sent: &Stamp, fx: &mut Fx<'_, Self>) {
        self.wall_us = Self::read_wall_clock(fx);
        if bug!(fx, merge_without_max) {
            // The process forgets everything that the sender did not know.
            self.lamport = sent.lamport;
            self.vector = sent.vector.clone();
        }

        // Lamport (rule IR2): the maximum of the two counters.
        self.lamport = self.lamport.max(sent.lamport);
        // Fidge and Mattern: the maximum of the two vectors, entry by entry.
        self.vector.merge(&sent.vector);
        // Hybrid logical clock: the maximum of both timestamps and the wall clock. This call also ticks.
        self.hybrid.receive(sent.hybrid, self.wall_us);

        // The receive is an event of its own, so it must come after the send.
        if !bug!(fx, no_tick_on_receive) {
            self.lamport.tick();
            self.vector.tick(self.me);
        }

        self.stamp_event(EventKind::Received(sent.event), fx);
    }

    /// Numbers a new event, stamps it with the current clocks, and reports it.
    fn stamp_event(&mut self, kind: EventKind, fx: &mut Fx<'_, Self>) -> Stamp {
        self.event_count += 1;
        let stamp = Stamp {
            event: EventId { process: self.me, number: self.event_count },
            wall_us: self.wall_us,
            lamport: self.lamport,
            vector: self.vector.clone(),
            hybrid: self.hybrid.newest(),
        };
        fx.note(Note::Happened { stamp: stamp.clone(), kind });
        stamp
    }

    /// Reads the machine's wall clock, including its configured skew.
    pub(super) fn read_wall_clock(fx: &Fx<'_, Self>) -> u64 {
        fx.wall_us().saturating_add_signed(fx.config().offset_us(fx.me()))
    }
}
