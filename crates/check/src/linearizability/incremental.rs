//! The online linearizability checker, which checks a history as it grows.

use std::fmt;
use std::rc::Rc;

use sim::Map;

use super::frontier::Frontier;
use super::replay::Violation;
use super::search::SearchOutcome;
use super::subhistory::Subhistory;
use super::{Judgement, Model, Witness};
use crate::operations::{History, OpId};
use crate::verdict::At;

/// The maximum number of searches of one key's whole history.
const SEARCHES_MAX: u32 = 64;

/// The search and memory budgets of an [`Incremental`] checker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum number of states explored per response, starting from the retained configurations.
    pub states_max: u64,
    /// The maximum number of configurations retained per key.
    pub configurations_max: u32,
    /// The maximum number of states in a search of a key's whole history. This search runs when all retained
    /// configurations fail, but some configurations were discarded earlier.
    pub search_states_max: u64,
    /// The minimum number of recent operations retained across all keys, for full searches and witnesses. Up to twice
    /// as many may be retained. By default, all are.
    pub operations_min: u32,
}

impl Default for Limits {
    /// Returns the default budgets. In the tests, five clients of a register need at most 256 configurations, unless
    /// abandoned operations may still take effect. A million states take about a third of a second in native code.
    fn default() -> Self {
        Self { states_max: 2_000, configurations_max: 256, search_states_max: 1_000_000, operations_min: u32::MAX }
    }
}

/// An online linearizability checker, which gives the verdict of [`check`](super::check) after every event.
///
/// - The cost of a response depends on the pending operations on its key, not on the length of the history. Each
///   *configuration* is a possible object state and the pending operations that have taken effect.
/// - A pending operation may or may not take effect. Call [`Incremental::give_up`] as soon as no response can arrive,
///   so that configurations that differ only in that operation are merged. Each key tracks its latest 64 abandoned
///   operations.
/// - Beyond [`Limits::configurations_max`], the configurations that linearized the fewest operations are kept. Any one
///   of them proves linearizability. If all of them fail, the key's whole history is searched within
///   [`Limits::search_states_max`], at most 64 times. If that is inconclusive, the key stays unknown *permanently*,
///   even after a quiescent period, because later responses depend on the lost states. [`check`](super::check) with a
///   larger budget may still decide it.
/// - Checking stops at the first violation, which is kept.
/// - An operation is discarded after at least [`Limits::operations_min`] later invocations. A full search must start at
///   a moment when the key had no pending operations, so it is impossible if the retained history has no such moment.
///
/// A clone shares the history and all keys that do not change afterwards.
///
/// # Examples
///
/// ```
/// # extern crate netsplit_check as check;
/// use check::models::{Register, RegisterOp, RegisterRet};
/// use check::{linearizability::Incremental, operations::OpId, testing::at};
///
/// let id = |at_us| OpId { at_us, node: sim::NodeId(0), ordinal: 0 };
/// let write = id(1_000);
/// let read = id(3_000);
/// let mut checker = Incremental::<Register>::default();
/// checker.invoke(write, at(1_000), RegisterOp::Write(7));
/// assert!(!checker.answer(write, at(2_000), RegisterRet::Written));
///
/// // A stale read: it starts after the write has completed, but misses it.
/// checker.invoke(read, at(3_000), RegisterOp::Read);
/// assert!(checker.answer(read, at(4_000), RegisterRet::Value(None)));
/// let (_, witness) = checker.violation().unwrap();
/// assert_eq!(witness.blamed, Some(write));
/// ```
pub struct Incremental<M: Model> {
    history: History<M::Op, M::Ret>,
    keys: Map<M::Key, Rc<Frontier<M>>>,
    limits: Limits,
    violation: Option<Rc<(M::Key, Witness)>>,
    unknown_keys: u32,
    explored: u64,
    searches: u64,
    /// The length of the history when the current epoch began. An epoch lasts [`Limits::operations_min`] invocations.
    epoch_start: u32,
}

impl<M: Model> Clone for Incremental<M> {
    fn clone(&self) -> Self {
        Self { history: self.history.clone(), keys: self.keys.clone(), violation: self.violation.clone(), ..*self }
    }
}

impl<M: Model> fmt::Debug for Incremental<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Incremental")
            .field("operations", &self.history.len())
            .field("keys", &self.keys.len())
            .field("violated", &self.violation.is_some())
            .field("unknown_keys", &self.unknown_keys)
            .field("explored", &self.explored)
            .finish_non_exhaustive()
    }
}

impl<M: Model> Default for Incremental<M> {
    fn default() -> Self {
        Self::new(Limits::default())
    }
}

impl<M: Model> Incremental<M> {
    /// Creates a checker with an empty history.
    #[must_use]
    pub fn new(limits: Limits) -> Self {
        Self {
            history: History::default(),
            keys: Map::new(),
            limits,
            violation: None,
            unknown_keys: 0,
            explored: 0,
            searches: 0,
            epoch_start: 0,
        }
    }

    /// Records an invocation.
    ///
    /// # Panics
    ///
    /// As [`History::invoke`].
    pub fn invoke(&mut self, id: OpId, at: At, op: M::Op) {
        if self.violation.is_none() {
            if self.history.len() - self.epoch_start >= self.limits.operations_min.max(1) {
                self.end_epoch();
            }

            let key = M::key(&op);
            let frontier = self.keys.entry(key.clone()).or_insert_with(|| Rc::new(Frontier::new(M::init(&key))));
            if !frontier.unknown {
                let frontier = Rc::make_mut(frontier);
                let explored_before = frontier.explored;
                frontier.invoke(self.history.len(), &op);
                self.explored += frontier.explored - explored_before;
            }
        }

        self.history.invoke(id, at, op);
    }

    /// Ends the current epoch, and discards the finished operations that were invoked before it began.
    fn end_epoch(&mut self) {
        let next_event = self.history.event_count();
        for frontier in self.keys.values_mut() {
            let frontier = Rc::make_mut(frontier);
            if self.epoch_start == 0 {
                frontier.end_first_epoch();
            } else {
                frontier.end_epoch(next_event);
            }
        }

        self.history.forget(self.epoch_start);
        self.epoch_start = self.history.len();
    }

    /// Records a response and returns whether this response reveals a violation.
    ///
    /// # Panics
    ///
    /// As [`History::answer`].
    pub fn answer(&mut self, id: OpId, at: At, ret: M::Ret) -> bool {
        let position = self.history.answer(id, at, ret.clone());
        let key = self.key_at(position);
        let Some(frontier) = self.keys.get_mut(&key).filter(|frontier| !frontier.unknown) else { return false };
        let frontier = Rc::make_mut(frontier);

        let explored_before = frontier.explored;
        let mut possible = frontier.respond(position, &ret, self.limits);
        let mut violated = false;
        if frontier.configurations.is_empty() {
            // The operations invoked before the checkpoint have finished, and its state includes their effects.
            let checkpoint = frontier.earliest_checkpoint();
            let positions: Vec<u32> = (self.history.numbered())
                .filter(|(_, operation)| {
                    checkpoint.as_ref().is_some_and(|checkpoint| operation.asked_event >= checkpoint.event)
                })
                .filter(|(_, operation)| M::key(&operation.op) == key)
                .map(|(position, _)| position)
                .collect();
            let subhistory = checkpoint.map(|checkpoint| Subhistory::<M> {
                history: &self.history,
                initial_state: checkpoint.state,
                positions: &positions,
            });

            // An empty frontier proves a violation only if it is exact. Otherwise a full search has to decide.
            violated = frontier.exact;
            if !frontier.exact {
                possible = None;
                self.searches += 1;
                frontier.searches += 1;
                let states_max = if frontier.searches > SEARCHES_MAX { 0 } else { self.limits.search_states_max };
                if let Some(subhistory) = &subhistory {
                    violated = frontier.search(subhistory, states_max) == SearchOutcome::Impossible;
                }
                if frontier.configurations.is_empty() && !violated {
                    frontier.unknown = true;
                    frontier.pending.clear();
                    self.unknown_keys += 1;
                }
            }

            if violated {
                let violation = Violation { position, possible };
                let witness = match &subhistory {
                    Some(subhistory) => subhistory.explain(violation),
                    None => Witness::without_context::<M>(&self.history, violation),
                };
                self.violation = Some(Rc::new((key.clone(), witness)));
            }
        } else {
            frontier.try_checkpoint(self.history.event_count());
        }

        self.explored += frontier.explored - explored_before;
        if violated {
            self.keys.clear();
        }
        violated
    }

    /// Abandons an operation that will get no response, because its client or server crashed.
    ///
    /// # Panics
    ///
    /// As [`History::give_up`].
    pub fn give_up(&mut self, id: OpId, at: At) {
        let position = self.history.give_up(id, at);
        let key = self.key_at(position);
        if let Some(frontier) = self.keys.get_mut(&key).filter(|frontier| !frontier.unknown) {
            Rc::make_mut(frontier).abandon(position);
        }
    }

    /// Stops checking the keys below `first`, for workloads that keep creating keys. Their state is discarded, so the
    /// caller must not invoke operations on them again.
    pub fn forget_keys_below(&mut self, first: &M::Key) {
        self.keys.retain(|key, _| key >= first);
    }

    /// Returns the recorded history.
    #[must_use]
    pub const fn history(&self) -> &History<M::Op, M::Ret> {
        &self.history
    }

    /// Returns the result for the history so far.
    #[must_use]
    pub fn judgement(&self) -> Judgement<M::Key> {
        match &self.violation {
            Some(violation) => Judgement::Violated { key: violation.0.clone(), witness: violation.1.clone() },
            None if self.unknown_keys > 0 => Judgement::Unknown { explored: self.explored },
            None => Judgement::Linearizable { explored: self.explored },
        }
    }

    /// Returns the first violation, with its key.
    #[must_use]
    pub fn violation(&self) -> Option<(&M::Key, &Witness)> {
        self.violation.as_deref().map(|(key, witness)| (key, witness))
    }

    /// Returns the number of keys that can no longer be checked.
    #[must_use]
    pub const fn unknown_keys(&self) -> u32 {
        self.unknown_keys
    }

    /// Returns the number of states explored, excluding the work to build witnesses.
    #[must_use]
    pub const fn explored(&self) -> u64 {
        self.explored
    }

    /// Returns the number of searches of a key's whole history.
    #[must_use]
    pub const fn searches(&self) -> u64 {
        self.searches
    }

    fn key_at(&self, position: u32) -> M::Key {
        M::key(&self.history.get(position).expect("the operation has just finished").op)
    }
}

#[cfg(test)]
mod tests {
    use sim::NodeId;

    use super::*;

    /// One register per key. An operation is a key and the value to write, or `None` to read.
    struct Registers;

    impl Model for Registers {
        type Op = (u32, Option<u32>);
        type Ret = u32;
        type State = u32;
        type Key = u32;

        fn key(op: &Self::Op) -> u32 {
            op.0
        }
        fn init(_key: &u32) -> u32 {
            0
        }
        fn step(state: &u32, op: &Self::Op) -> (u32, u32) {
            op.1.map_or((*state, *state), |value| (value, value))
        }
        fn op_words(op: &Self::Op) -> String {
            format!("{op:?}")
        }
        fn ret_words(ret: &u32) -> String {
            ret.to_string()
        }
    }

    fn write_key(checker: &mut Incremental<Registers>, number: u64, key: u32) {
        let at = At { step: number, time_us: number };
        let id = OpId { at_us: number, node: NodeId(0), ordinal: 0 };
        checker.invoke(id, at, (key, Some(7)));
        checker.answer(id, at, 7);
    }

    #[test]
    fn a_clone_shares_unchanged_keys() {
        let mut checker = Incremental::<Registers>::default();
        for number in 0..100 {
            write_key(&mut checker, number, number as u32);
        }

        let branch = checker.clone();
        write_key(&mut checker, 100, 42);

        let shared = |key: &u32| Rc::ptr_eq(&checker.keys[key], &branch.keys[key]);
        assert!((0..100).all(|key| shared(&key) == (key != 42)));
        assert_eq!((checker.history().len(), branch.history().len()), (101, 100));
    }

    #[test]
    fn a_quiescent_key_has_one_configuration() {
        let mut checker = Incremental::<Registers>::default();
        for number in 0..1000 {
            write_key(&mut checker, number, 0);
            assert_eq!((checker.keys[&0].configurations.len(), checker.keys[&0].pending.len()), (1, 0));
        }
        assert_eq!(checker.explored(), 1000);
    }
}
