//! Decides what runs next: a boot, a command or the event at the front of the queue.
//!
//! A command applies before the other events of its instant, unless it says how many of them come first. The page
//! stamps each command with that number, so a replay applies it in the same place.

use crate::command::Stamped;
use crate::network::NodeId;
use crate::queue::{Entry, EntryKind};

use super::Net;

/// The next step of a run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Due {
    Command,
    /// The event at the front of the queue, at this time in µs.
    Event(u64),
}

impl Due {
    /// Chooses between the next command and the event at `event_us`. Returns `None` if neither is due by `horizon_us`.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn of<Op>(
        net: &Net,
        command: Option<&Stamped<Op>>,
        event_us: Option<u64>,
        horizon_us: u64,
    ) -> Option<Self> {
        if let Some(&Stamped { at_us, after, .. }) = command {
            let is_first = match event_us {
                Some(event_us) => at_us < event_us || (at_us == event_us && net.events_at(at_us) >= after),
                None => true,
            };
            if is_first {
                return if at_us <= horizon_us { Some(Self::Command) } else { None };
            }
        }

        match event_us {
            Some(event_us) if event_us <= horizon_us => Some(Self::Event(event_us)),
            _ => None,
        }
    }
}

impl Net {
    /// Returns the initial node that boots in the next step, or `None` once all have booted.
    #[inline]
    pub(crate) const fn next_boot(&self) -> Option<NodeId> {
        if self.step < self.cluster.nodes as u64 { Some(NodeId(self.step as u32)) } else { None }
    }

    /// See [`World::next_event_us`](super::World::next_event_us).
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(super) fn next_event_us(&mut self) -> Option<u64> {
        loop {
            let entry = *self.queue.peek()?;
            if self.is_live(entry) {
                // An event that waited for a paused process is overdue, and runs now.
                return Some(entry.time_us.max(self.time_us));
            }
            self.skip_entry();
        }
    }

    /// Calls [`Self::next_event_us`] out of line, for callers other than the event loop.
    #[inline(never)]
    pub(super) fn next_event_us_outlined(&mut self) -> Option<u64> {
        self.next_event_us()
    }

    /// See [`World::idle_until`](super::World::idle_until).
    pub(super) fn idle_until(&mut self, time_us: u64) {
        assert!(time_us >= self.time_us, "time cannot run backward");
        self.idle |= time_us > self.time_us;
        assert!(self.next_event_us().is_none_or(|next_us| next_us > time_us), "an event would be skipped");
        self.time_us = time_us;
    }

    /// Returns whether a queue entry is current and its event can run.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn is_live(&self, entry: Entry) -> bool {
        match entry.kind {
            EntryKind::Arrival(slot) => match &self.flights[slot as usize] {
                Some(flight) => flight.sequence == entry.sequence && !self.machines[flight.id.to.index()].paused,
                None => false,
            },
            EntryKind::Timer(node) => self.is_timer_live(node, entry.sequence),
            // The disk keeps syncing while the process is paused.
            EntryKind::Sync(node) => self.machines[node.index()].sync_sequence == entry.sequence,
        }
    }

    fn is_timer_live(&self, node: NodeId, sequence: u64) -> bool {
        let machine = &self.machines[node.index()];
        !machine.paused && machine.timers.iter().any(|slot| slot.sequence == sequence)
    }

    /// Pops an entry that is not live.
    ///
    /// A stale entry is discarded, an entry for a paused process moves to its backlog, and the entry of a postponed
    /// timer is requeued at the new deadline.
    #[inline(never)]
    fn skip_entry(&mut self) {
        let entry = self.queue.pop();
        match entry.kind {
            EntryKind::Arrival(slot) => {
                if let Some(flight) = &self.flights[slot as usize]
                    && flight.sequence == entry.sequence
                {
                    self.machines[flight.id.to.index()].backlog.push(entry);
                }
            }
            EntryKind::Timer(node) => {
                let machine = &mut self.machines[node.index()];
                let queued = machine.timers.iter_mut().find(|slot| slot.queued_sequence == entry.sequence);
                match queued {
                    Some(slot) if slot.sequence == entry.sequence => machine.backlog.push(entry),
                    Some(slot) => slot.enqueue(node, &mut self.queue),
                    None => {}
                }
            }
            EntryKind::Sync(_) => {}
        }
    }
}
