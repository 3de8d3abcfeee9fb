//! Linearizes a queue history in O(n log n), without a search, if no value is enqueued twice.
//!
//! Each value passes through the queue once, so a linearization is an order of the values and the
//! empty dequeues. It is built greedily from the front, with every operation as early as possible.
//! An empty dequeue goes next if it can. Otherwise the next value is the one whose dequeue starts
//! first, among those that can be enqueued now. Neither choice loses a solution: in any
//! linearization that item can be moved to the front without delaying an operation past its
//! completion.
//!
//! Dequeues with an unknown outcome take the values that no client received, earliest first. An
//! enqueue with an unknown outcome counts only if its value was received.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use sim::order::sorted_pairs;

use super::operation::Operation;

const NEVER: u32 = u32::MAX;

/// The interval in which an operation may take effect. `operation` is `None` for an initial value
/// and for a dequeue that never happens.
#[derive(Clone, Copy)]
struct Interval {
    start: u32,
    end: u32,
    operation: Option<usize>,
}

const NO_DEQUEUE: Interval = Interval { start: NEVER, end: NEVER, operation: None };

pub(super) struct Fifo<'a> {
    operations: &'a [Operation],
    /// The id of the value that each operation enqueues or receives.
    values: &'a [Option<u32>],
    initial: &'a [u32],
    /// The number of operations placed, across all attempts.
    pub(super) states: u64,
}

impl<'a> Fifo<'a> {
    /// Returns `None` if a value is enqueued twice. Value ids must be consecutive from 0.
    pub(super) fn new(operations: &'a [Operation], values: &'a [Option<u32>], initial: &'a [u32]) -> Option<Self> {
        let enqueues = operations.iter().zip(values).filter(|(operation, _)| operation.f == "enqueue");
        let mut enqueued = enqueues.filter_map(|(_, value)| value.as_ref()).chain(initial);
        let mut seen = vec![false; values.len() + initial.len()];
        let unique = enqueued.all(|&value| !std::mem::replace(&mut seen[value as usize], true));
        unique.then_some(Self { operations, values, initial, states: 0 })
    }

    /// Linearizes the history up to and including event `until`, if possible.
    pub(super) fn linearize(&mut self, until: u32) -> Option<Vec<usize>> {
        let (pairs, empties) = self.pair_up(until)?;
        // Items are numbered with the pairs first, then the empty dequeues.
        let ends = pairs.iter().map(|[enqueue, dequeue]| enqueue.end.min(dequeue.end));
        let deadlines = sorted_pairs(ends.chain(empties.iter().map(|empty| empty.end)).zip(0..));
        let mut waiting = sorted_pairs(pairs.iter().map(|[enqueue, _]| enqueue.start).zip(0..)).into_iter().peekable();
        let mut empties = empties.into_iter().zip(pairs.len()..).peekable();
        let (mut ready, mut done, mut placed) = (BinaryHeap::new(), vec![false; deadlines.len()], Vec::new());
        let (mut enqueued_at, mut dequeued_at) = (0, 0);
        for (deadline, urgent) in deadlines {
            while let Some((_, item)) = waiting.next_if(|&(start, _)| start <= deadline) {
                ready.push(Reverse((pairs[item as usize][1].start, item as usize)));
            }
            while !done[urgent as usize] {
                if let Some((empty, item)) = empties.next_if(|(empty, _)| empty.start.max(dequeued_at) <= deadline) {
                    dequeued_at = empty.start.max(dequeued_at);
                    (enqueued_at, done[item]) = (dequeued_at, true);
                    placed.push((dequeued_at, empty));
                    self.states += 1;
                    continue;
                }
                let Reverse((_, item)) = ready.pop()?;
                let [enqueue, dequeue] = pairs[item];
                enqueued_at = enqueue.start.max(enqueued_at);
                dequeued_at = dequeue.start.max(dequeued_at).max(enqueued_at);
                self.states += 2;
                if dequeued_at > dequeue.end {
                    return None;
                }
                done[item] = true;
                placed.extend([(enqueued_at, enqueue), (dequeued_at, dequeue)]);
            }
        }
        // After the last dequeue with a known outcome, those with an unknown outcome explain
        // nothing. Drop them.
        let dequeues = |it: &Interval| it.operation.is_some_and(|index| self.operations[index].f == "dequeue");
        for (_, idle) in placed.iter_mut().rev().filter(|(_, it)| dequeues(it)).take_while(|(_, it)| it.end == NEVER) {
            idle.operation = None;
        }
        let order = sorted_pairs(placed.iter().map(|&(at, _)| at).zip(0..));
        Some(order.into_iter().filter_map(|(_, place)| placed[place as usize].1.operation).collect())
    }

    /// Returns the enqueue and dequeue of each value, and the empty dequeues. Returns `None` if a
    /// value is received twice or was never enqueued.
    fn pair_up(&self, until: u32) -> Option<(Vec<[Interval; 2]>, Vec<Interval>)> {
        let mut by_value = vec![[None; 2]; self.values.len() + self.initial.len()];
        for (at, &value) in (0..).zip(self.initial) {
            by_value[value as usize][0] = Some(Interval { start: at, end: at, operation: None });
        }
        let (shift, mut empties, mut unknown) = (self.initial.len() as u32, Vec::new(), Vec::new());
        for (index, it) in
            self.operations.iter().enumerate().filter(|(_, it)| it.is_relevant() && it.call.order <= until)
        {
            let end = it.answer().filter(|end| end.order <= until).map_or(NEVER, |end| end.order + shift);
            let interval = Interval { start: it.call.order + shift, end, operation: Some(index) };
            match (it.f, self.values[index].map(|value| &mut by_value[value as usize])) {
                ("enqueue", Some([enqueue, _])) => *enqueue = Some(interval),
                _ if end == NEVER => unknown.push(interval),
                (_, None) => empties.push(interval),
                (_, Some([_, Some(_)])) => return None,
                (_, Some([_, dequeue])) => *dequeue = Some(interval),
            }
        }
        let (mut pairs, mut left) = (Vec::new(), Vec::new());
        for pair in by_value {
            match pair {
                [enqueue, Some(dequeue)] => pairs.push([enqueue?, dequeue]),
                [Some(enqueue), None] if enqueue.end != NEVER => left.push(enqueue),
                _ => {}
            }
        }
        let mut unknown = unknown.into_iter();
        for (_, place) in sorted_pairs(left.iter().map(|enqueue| enqueue.end).zip(0..)) {
            pairs.push([left[place as usize], unknown.next().unwrap_or(NO_DEQUEUE)]);
        }
        Some((pairs, empties))
    }
}
