//! The projection of a history onto one key, which is the unit that the checkers work on.

use std::collections::BTreeMap;

use sim::order::sorted_pairs;

use super::Model;
use crate::operations::{History, Operation};

/// The operations on one key, or a suffix of them.
pub(super) struct Subhistory<'a, M: Model> {
    pub(super) history: &'a History<M::Op, M::Ret>,
    /// The state before the first of these operations.
    pub(super) initial_state: M::State,
    /// The operations' positions in the history, ascending.
    pub(super) positions: &'a [u32],
}

/// An operation, reduced to the data that the depth-first search needs.
pub(super) struct Item<'a, M: Model> {
    pub(super) position: u32,
    pub(super) op: &'a M::Op,
    /// The response, or `None` while the operation is pending.
    pub(super) ret: Option<&'a M::Ret>,
    pub(super) invocation_event: u32,
    /// `u32::MAX` while the operation is pending.
    pub(super) response_event: u32,
}

/// A hypothetical change to a history, used to find the cause of a violation.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Alteration {
    None,
    /// The operation at this position got no response.
    Pending(u32),
    /// The operation at `position` was invoked right after `event`.
    InvokedAfter {
        position: u32,
        event: u32,
    },
}

/// Groups the positions of a history's operations by key.
pub(super) fn positions_by_key<M: Model>(history: &History<M::Op, M::Ret>) -> BTreeMap<M::Key, Vec<u32>> {
    let mut keys: BTreeMap<M::Key, Vec<u32>> = BTreeMap::new();
    for (position, operation) in history.numbered() {
        keys.entry(M::key(&operation.op)).or_default().push(position);
    }
    keys
}

impl<'a, M: Model> Subhistory<'a, M> {
    pub(super) fn operation(&self, position: u32) -> &'a Operation<M::Op, M::Ret> {
        self.history.get(position).expect("positions come from this history")
    }

    /// Iterates over the completed operations, as pairs of the response's event number and the position.
    pub(super) fn responses(&self) -> impl Iterator<Item = (u32, u32)> {
        self.positions.iter().filter_map(|&position| Some((self.operation(position).answer()?.0, position)))
    }

    /// Returns the prefix that ends with `last_event`, in invocation order. An operation whose response comes later
    /// is pending in that prefix.
    pub(super) fn items(&self, last_event: u32, alteration: Alteration) -> Vec<Item<'a, M>> {
        let positions =
            self.positions.iter().take_while(|&&position| self.operation(position).asked_event <= last_event);
        let invocations = sorted_pairs(positions.map(|&position| match alteration {
            Alteration::InvokedAfter { position: moved, event } if moved == position => (event, position),
            _ => (self.operation(position).asked_event, position),
        }));

        let item = |(invocation_event, position): (u32, u32)| {
            let operation = self.operation(position);
            let response = operation
                .answer()
                .filter(|&(event, _)| event <= last_event && alteration != Alteration::Pending(position));
            Item {
                position,
                op: &operation.op,
                ret: response.map(|(_, ret)| ret),
                invocation_event,
                response_event: response.map_or(u32::MAX, |(event, _)| event),
            }
        };
        invocations.into_iter().map(item).collect()
    }
}
