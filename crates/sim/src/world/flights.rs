//! Messages in flight. Each occupies a reusable slot: [`Net`] stores its metadata, and the world stores its payload.

use crate::network::{Flight, MessageId, NodeId};
use crate::queue::EntryKind;

use super::Net;
use super::record::FlightSlot;

/// Message lookups.
impl Net {
    /// Iterates over the messages on a link, each with its slot.
    pub(super) fn flights_on_link(&self, from: NodeId, to: NodeId) -> impl Iterator<Item = (&Flight, u32)> {
        let mut slot = self.links[self.link_index(from, to)].first_slot;
        std::iter::from_fn(move || {
            let flight = self.flights.get(slot as usize)?.as_ref().expect("a listed slot holds a message");
            let item = (flight, slot);
            slot = self.lists.next(slot);
            Some(item)
        })
    }

    /// Returns the slots of the messages on a link, sorted by message id.
    pub(super) fn slots_on_link(&self, from: NodeId, to: NodeId) -> Vec<u32> {
        sorted_by_id(self.flights_on_link(from, to).map(|(flight, slot)| (flight.id, slot)).collect())
    }

    /// Returns the slots of all messages in flight, sorted by message id.
    pub(super) fn all_slots(&self) -> Vec<u32> {
        let slots = (0u32..).zip(&self.flights).filter_map(|(slot, flight)| Some((flight.as_ref()?.id, slot)));
        sorted_by_id(slots.collect())
    }

    /// Returns all messages in flight, sorted by id. [`World::flight_in`](super::World::flight_in) has their payloads.
    #[must_use]
    pub fn flight_slots(&self) -> Vec<(FlightSlot, &Flight)> {
        let slots = self.all_slots().into_iter();
        slots.filter_map(|slot| Some((FlightSlot(slot), self.flights[slot as usize].as_ref()?))).collect()
    }

    /// Returns a message's slot, or `None` if the message is not in flight.
    pub(super) fn slot_of(&self, id: MessageId) -> Option<u32> {
        if !self.has_link(id.from, id.to) {
            return None;
        }
        self.flights_on_link(id.from, id.to).find(|(flight, _)| flight.id == id).map(|(_, slot)| slot)
    }

    /// Returns the fraction of its trip that a message has completed, in parts per million.
    pub(super) fn progress_ppm(&self, slot: u32) -> Option<u32> {
        self.flights[slot as usize].as_ref().map(|flight| flight.progress_ppm(self.time_us))
    }

    #[inline]
    pub(super) fn flight_mut(&mut self, slot: u32) -> &mut Flight {
        self.flights[slot as usize].as_mut().expect("a live slot holds a message")
    }
}

/// Changes to messages.
impl Net {
    /// Puts a message in flight and returns its slot. Its arrival is scheduled unless it has to wait.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(super) fn add_flight(&mut self, id: MessageId, cause: u64, due_us: u64) -> u32 {
        let slot = self.free_slots.pop().unwrap_or_else(|| self.add_slot());
        let now_us = self.time_us;
        let index = self.link_index(id.from, id.to);
        let link = &mut self.links[index];
        let latency_us = due_us - now_us;
        let held_by_link = link.held;
        let waits = held_by_link || self.manual;
        let sequence = if waits { 0 } else { self.queue.next_sequence() };

        self.lists.push_front(&mut link.first_slot, slot);
        self.flights[slot as usize] = Some(Flight {
            id,
            cause,
            sent_us: now_us,
            latency_us,
            due_us,
            held_by_link,
            held_individually: false,
            remaining_us: latency_us,
            sequence,
        });

        if !waits {
            self.queue.push(due_us, sequence, EntryKind::Arrival(slot));
        }
        slot
    }

    #[cold]
    fn add_slot(&mut self) -> u32 {
        self.lists.add_slot();
        self.flights.push(None);
        (self.flights.len() - 1) as u32
    }

    /// Frees a message's slot, and returns the message's id and the step that sent it.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(super) fn remove_flight(&mut self, slot: u32) -> (MessageId, u64) {
        self.free_slots.push(slot);
        let Flight { id, cause, .. } = self.flights[slot as usize].take().expect("a live slot holds a message");

        let index = self.link_index(id.from, id.to);
        self.lists.remove(&mut self.links[index].first_slot, slot);
        (id, cause)
    }

    /// Applies `change` to a message's hold flags, then freezes the message or reschedules its arrival accordingly.
    pub(super) fn update_hold(&mut self, slot: u32, change: impl FnOnce(&mut Flight)) {
        let now_us = self.time_us;
        let flight = self.flight_mut(slot);
        let was_held = flight.held();
        change(flight);
        if flight.held() == was_held {
            return;
        }

        if flight.held() {
            flight.remaining_us = flight.due_us.saturating_sub(now_us);
            flight.sequence = 0;
        } else {
            flight.due_us = now_us.saturating_add(flight.remaining_us);
            if !self.manual {
                self.reschedule(slot);
            }
        }
    }

    /// Schedules a message to arrive now, even if it is held.
    pub(super) fn deliver_now(&mut self, slot: u32) {
        let now_us = self.time_us;
        let flight = self.flight_mut(slot);
        flight.held_by_link = false;
        flight.held_individually = false;
        flight.due_us = now_us;
        self.reschedule(slot);
    }

    /// Gives a message a new queue entry, which makes its previous one stale.
    pub(super) fn reschedule(&mut self, slot: u32) {
        let sequence = self.queue.next_sequence();
        let flight = self.flight_mut(slot);
        flight.sequence = sequence;
        let due_us = flight.due_us;
        self.queue.push(due_us, sequence, EntryKind::Arrival(slot));
    }

    /// Allocates the id of a duplicate that a command makes.
    pub(super) fn next_copy_id(&mut self, id: MessageId) -> MessageId {
        // Copy 1 is reserved for duplication by the network.
        let copy = self.last_copy.entry((id.from, id.to, id.number)).or_insert(1);
        *copy += 1;
        MessageId { copy: *copy, ..id }
    }
}

/// Returns the slots, sorted by the ids of their messages.
fn sorted_by_id(mut slots: Vec<(MessageId, u32)>) -> Vec<u32> {
    slots.sort_unstable();
    slots.into_iter().map(|(_, slot)| slot).collect()
}
