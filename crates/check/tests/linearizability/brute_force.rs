//! A reference checker that tries every order of a short history.

use std::collections::BTreeMap;

use netsplit_check::operations::{History, Operation};

use crate::store::{Op, Ret, key, step};

/// Tries every permutation of every subset of the operations that includes all completed ones.
pub fn brute_force(history: &History<Op, Ret>) -> bool {
    let operations: Vec<_> = history.iter().collect();
    assert!(operations.len() <= 7, "the history is too long for brute force");

    (0..1_u32 << operations.len()).any(|selection| {
        let chosen = |index: usize| selection >> index & 1 == 1;
        let complete = (0..operations.len()).all(|index| chosen(index) || operations[index].answer().is_none());
        let order: Vec<usize> = (0..operations.len()).filter(|&index| chosen(index)).collect();
        complete && any_permutation(order, 0, &|order| is_valid_order(order.iter().map(|&index| operations[index])))
    })
}

/// Returns whether `accept` holds for any permutation of `order` that keeps its first `from` items in place.
fn any_permutation(mut order: Vec<usize>, from: usize, accept: &impl Fn(&[usize]) -> bool) -> bool {
    if from == order.len() {
        return accept(&order);
    }
    (from..order.len()).any(|index| {
        order.swap(from, index);
        let found = any_permutation(order.clone(), from + 1, accept);
        order.swap(from, index);
        found
    })
}

/// Returns whether running the operations in this order reproduces their responses and respects real-time order.
pub fn is_valid_order<'a>(order: impl Iterator<Item = &'a Operation<Op, Ret>>) -> bool {
    let order: Vec<_> = order.collect();
    let mut store = BTreeMap::new();
    order.iter().enumerate().all(|(index, operation)| {
        let value = store.entry(key(operation.op)).or_insert(0);
        let (next, ret) = step(*value, operation.op);
        *value = next;

        let precedes = |later: &&Operation<Op, Ret>| {
            later.answer().is_some_and(|(response_event, _)| response_event < operation.asked_event)
        };
        operation.answer().is_none_or(|(_, observed)| *observed == ret) && !order[index + 1..].iter().any(precedes)
    })
}
