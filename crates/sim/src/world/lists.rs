//! The messages on each link, as doubly linked lists of slots. Each link stores the head of its list.
//!
//! A branch on whether a message has neighbors would be unpredictable. So [`NO_SLOT`] maps to a sentinel element, and
//! the ends of a list are updated like its middle, without a branch.

use std::hint::select_unpredictable;

use crate::network::NO_SLOT;

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Neighbors {
    previous: u32,
    next: u32,
}

/// The neighbors of the sentinel, followed by the neighbors of each slot.
#[derive(Clone, Debug)]
pub(super) struct SlotLists(Vec<Neighbors>);

/// Maps [`NO_SLOT`] to 0, the sentinel, and slot `n` to `n + 1`.
#[inline]
const fn index(slot: u32) -> usize {
    slot.wrapping_sub(NO_SLOT) as usize
}

impl SlotLists {
    pub(super) fn new() -> Self {
        Self(vec![Neighbors::default()])
    }

    pub(super) fn add_slot(&mut self) {
        self.0.push(Neighbors::default());
    }

    #[inline]
    pub(super) fn push_front(&mut self, head: &mut u32, slot: u32) {
        let neighbors = &mut self.0[..];
        let next = std::mem::replace(head, slot);
        neighbors[index(slot)] = Neighbors { previous: NO_SLOT, next };
        neighbors[index(next)].previous = slot;
    }

    #[inline]
    pub(super) fn remove(&mut self, head: &mut u32, slot: u32) {
        let neighbors = &mut self.0[..];
        let Neighbors { previous, next } = neighbors[index(slot)];
        neighbors[index(next)].previous = previous;
        neighbors[index(previous)].next = next;
        *head = select_unpredictable(previous == NO_SLOT, next, *head);
    }

    /// Returns the next slot in the same list, or [`NO_SLOT`] at its end.
    pub(super) fn next(&self, slot: u32) -> u32 {
        self.0[index(slot)].next
    }
}
