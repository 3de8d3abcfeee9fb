//! Histories of client invocations and responses.
//!
//! A [`History`] lists operations in invocation order. Each is *open* (pending) until it gets a response or is
//! abandoned. An open operation may take effect at any time after its invocation, or never (Herlihy, Wing:
//! "Linearizability: a correctness condition for concurrent objects", TOPLAS 1990, §2).
//!
//! Every keyframe holds a clone of the history, so cloning is cheap: operations are stored in shared, copy-on-write
//! chunks.
//!
//! Call [`History::forget`] to bound memory in a long run. Positions and event numbers remain valid.

use std::rc::Rc;

use sim::Map;

use crate::verdict::At;

/// Identifies an operation by its client or server (`node`), its invocation time and an ordinal. It must be unique
/// within a history.
pub use sim::RequestId as OpId;

/// The maximum number of operations that a history retains.
pub const OPERATIONS_MAX: u32 = 1_000_000;

/// The number of operations per chunk. A write to a shared chunk copies at most this many, and a clone copies one
/// pointer per chunk. The test `clones_share_chunks` measures both with 10,000 operations.
const CHUNK_LEN: usize = 64;

/// The completion status of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End<Ret> {
    /// The operation is pending.
    Open,
    /// The operation got a response.
    Answered {
        /// The step and time of the response.
        at: At,
        /// The event number. See [`Operation::asked_event`].
        event: u32,
        /// The response.
        ret: Ret,
    },
    /// The operation was abandoned because its client or server crashed. It may have taken effect, or may still do so.
    GivenUp {
        /// The step and time at which it was abandoned.
        at: At,
        /// The event number. See [`Operation::asked_event`].
        event: u32,
    },
}

/// One operation of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation<Op, Ret> {
    /// The operation id.
    pub id: OpId,
    /// The requested operation.
    pub op: Op,
    /// The step and time of the invocation.
    pub asked: At,
    /// The event number of the invocation.
    ///
    /// Invocations, responses and abandonments are numbered from 0. These numbers define precedence, even within one
    /// step.
    pub asked_event: u32,
    /// The completion status.
    pub end: End<Ret>,
}

impl<Op, Ret> Operation<Op, Ret> {
    /// Returns the event number and value of the response, if there is one.
    #[must_use]
    pub const fn answer(&self) -> Option<(u32, &Ret)> {
        match &self.end {
            End::Answered { event, ret, .. } => Some((*event, ret)),
            End::Open | End::GivenUp { .. } => None,
        }
    }
}

/// The client operations of a run, in invocation order.
///
/// # Examples
///
/// ```
/// # extern crate netsplit_check as check;
/// use check::linearizability::{self, Judgement};
/// use check::models::{Register, RegisterOp, RegisterRet};
/// use check::operations::{History, OpId};
/// use check::testing::at;
///
/// // A read may observe a write that is still pending.
/// let [write, read] = [0, 1].map(|id| OpId { at_us: 1_000, node: sim::NodeId(id), ordinal: 0 });
/// let mut history = History::default();
/// history.invoke(write, at(1_000), RegisterOp::Write(7));
/// history.invoke(read, at(1_000), RegisterOp::Read);
/// history.answer(read, at(2_000), RegisterRet::Value(Some(7)));
/// assert!(history.is_open(write));
///
/// let result = linearizability::check::<Register>(&history, 1_000);
/// assert!(matches!(result, Judgement::Linearizable { .. }));
/// ```
#[derive(Debug)]
pub struct History<Op, Ret> {
    /// The retained operations. Every chunk but the last is full.
    chunks: Vec<Rc<Vec<Operation<Op, Ret>>>>,
    /// The number of chunks that have been discarded from the front.
    discarded_chunks: u32,
    /// The operations that were still pending when their chunks were discarded, by position.
    stragglers: Map<u32, Operation<Op, Ret>>,
    /// The position of each pending operation.
    pending: Map<OpId, u32>,
    len: u32,
    abandoned: u32,
    events: u32,
    /// The step and time of the latest event.
    latest: At,
}

impl<Op: Clone, Ret: Clone> Clone for History<Op, Ret> {
    fn clone(&self) -> Self {
        Self {
            chunks: self.chunks.clone(),
            stragglers: self.stragglers.clone(),
            pending: self.pending.clone(),
            ..*self
        }
    }
}

// A derived `Default` would require `Op: Default` and `Ret: Default`.
impl<Op, Ret> Default for History<Op, Ret> {
    fn default() -> Self {
        Self {
            chunks: Vec::new(),
            discarded_chunks: 0,
            stragglers: Map::new(),
            pending: Map::new(),
            len: 0,
            abandoned: 0,
            events: 0,
            latest: At { step: 0, time_us: 0 },
        }
    }
}

impl<Op, Ret> History<Op, Ret> {
    /// Returns the number of operations invoked, including discarded ones.
    #[must_use]
    pub const fn len(&self) -> u32 {
        self.len
    }

    /// Returns whether no operation has been invoked.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Returns whether [`History::invoke`] would panic, because the history holds [`OPERATIONS_MAX`] operations or has
    /// run out of event numbers.
    #[must_use]
    pub const fn is_full(&self) -> bool {
        self.len - self.first() >= OPERATIONS_MAX || self.events > u32::MAX - 2 * OPERATIONS_MAX
    }

    /// Returns the position from which all operations are retained.
    #[must_use]
    pub const fn first(&self) -> u32 {
        self.discarded_chunks * CHUNK_LEN as u32
    }

    /// Discards finished operations before position `before`. It works in whole chunks, so some may remain.
    pub fn forget(&mut self, before: u32)
    where
        Op: Clone,
        Ret: Clone,
    {
        self.stragglers.retain(|_, operation| matches!(operation.end, End::Open));

        let chunk_count = (before.min(self.len) / CHUNK_LEN as u32).saturating_sub(self.discarded_chunks);
        for chunk in self.chunks.drain(..chunk_count as usize) {
            let positions = self.discarded_chunks * CHUNK_LEN as u32..;
            let pending = positions.zip(chunk.iter()).filter(|(_, operation)| matches!(operation.end, End::Open));
            self.stragglers.extend(pending.map(|(position, operation)| (position, operation.clone())));
            self.discarded_chunks += 1;
        }
    }

    /// Returns the number of pending operations.
    #[must_use]
    pub fn open_count(&self) -> u32 {
        self.pending.len() as u32
    }

    /// Returns the number of abandoned operations.
    #[must_use]
    pub const fn given_up_count(&self) -> u32 {
        self.abandoned
    }

    /// Returns the total number of invocations, responses and abandonments.
    #[must_use]
    pub const fn event_count(&self) -> u32 {
        self.events
    }

    /// Returns whether an operation is pending.
    #[must_use]
    pub fn is_open(&self, id: OpId) -> bool {
        self.pending.contains_key(&id)
    }

    /// Iterates over the ids of the pending operations, in ascending order.
    pub fn open(&self) -> impl Iterator<Item = OpId> {
        self.pending.keys().copied()
    }

    /// Returns the operation at a zero-based position in invocation order, if it is retained.
    #[must_use]
    pub fn get(&self, position: u32) -> Option<&Operation<Op, Ret>> {
        match position.checked_sub(self.first()) {
            Some(offset) => self.chunks.get(offset as usize / CHUNK_LEN)?.get(offset as usize % CHUNK_LEN),
            None => self.stragglers.get(&position),
        }
    }

    /// Iterates over the retained operations in invocation order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Operation<Op, Ret>> {
        self.stragglers.values().chain(self.chunks.iter().flat_map(|chunk| chunk.iter()))
    }

    /// Like [`History::iter`], but also yields each position.
    pub fn numbered(&self) -> impl Iterator<Item = (u32, &Operation<Op, Ret>)> {
        let positions = self.stragglers.keys().copied().chain(self.first()..);
        positions.zip(self.iter())
    }

    /// Returns the number of a new event at `at`.
    fn next_event(&mut self, at: At) -> u32 {
        assert!(
            at.step >= self.latest.step && at.time_us >= self.latest.time_us,
            "events must be recorded in order of time"
        );
        self.latest = at;
        self.events += 1;
        self.events - 1
    }

    /// Removes an operation from the pending ones, and returns its position.
    fn remove_pending(&mut self, id: OpId) -> u32 {
        self.pending.remove(&id).unwrap_or_else(|| panic!("{id:?} is not open"))
    }
}

impl<Op: Clone, Ret: Clone> History<Op, Ret> {
    /// Records an invocation and returns the operation's position.
    ///
    /// # Panics
    ///
    /// If an operation with this id is pending, if `at` precedes an earlier event, or if the history is full. In debug
    /// builds, also if a recent operation had this id.
    pub fn invoke(&mut self, id: OpId, at: At, op: Op) -> u32 {
        assert!(!self.is_full(), "a history holds at most {OPERATIONS_MAX} operations");
        debug_assert!(self.iter().rev().take(CHUNK_LEN).all(|known| known.id != id), "{id:?} was invoked before");

        let asked_event = self.next_event(at);
        let position = self.len;
        assert!(self.pending.insert(id, position).is_none(), "{id:?} is already open");

        let operation = Operation { id, op, asked: at, asked_event, end: End::Open };
        if (position as usize).is_multiple_of(CHUNK_LEN) {
            let mut chunk = Vec::with_capacity(CHUNK_LEN);
            chunk.push(operation);
            self.chunks.push(Rc::new(chunk));
        } else {
            let chunk = self.chunks.last_mut().expect("the last chunk is partly filled");
            Rc::make_mut(chunk).push(operation);
        }
        self.len += 1;
        position
    }

    /// Records a response and returns the operation's position.
    ///
    /// A buggy protocol may respond twice, so an oracle should check [`History::is_open`] first.
    ///
    /// # Panics
    ///
    /// If the operation is not pending, or if `at` precedes an earlier event.
    pub fn answer(&mut self, id: OpId, at: At, ret: Ret) -> u32 {
        let position = self.remove_pending(id);
        let event = self.next_event(at);
        self.operation_mut(position).end = End::Answered { at, event, ret };
        position
    }

    /// Abandons an operation that will get no response, and returns its position.
    ///
    /// # Panics
    ///
    /// If the operation is not pending, or if `at` precedes an earlier event.
    #[doc(alias = "abandon")]
    pub fn give_up(&mut self, id: OpId, at: At) -> u32 {
        let position = self.remove_pending(id);
        let event = self.next_event(at);
        self.abandoned += 1;
        self.operation_mut(position).end = End::GivenUp { at, event };
        position
    }

    fn operation_mut(&mut self, position: u32) -> &mut Operation<Op, Ret> {
        match position.checked_sub(self.first()) {
            Some(offset) => {
                &mut Rc::make_mut(&mut self.chunks[offset as usize / CHUNK_LEN])[offset as usize % CHUNK_LEN]
            }
            None => self.stragglers.get_mut(&position).expect("pending operations are never discarded"),
        }
    }
}

#[cfg(test)]
mod tests {
    use sim::NodeId;

    use super::*;

    fn id(number: u64) -> OpId {
        OpId { at_us: number, node: NodeId((number % 3) as u32), ordinal: 0 }
    }

    fn at(step: u64) -> At {
        At { step, time_us: 10 * step }
    }

    #[test]
    fn operations_are_kept_in_invocation_order_with_their_status() {
        let mut history = History::default();
        history.invoke(id(1), at(1), "a");
        history.invoke(id(2), at(1), "b");
        history.invoke(id(3), at(2), "c");
        history.answer(id(2), at(3), 7);
        history.give_up(id(1), at(3));

        assert_eq!((history.len(), history.open_count(), history.given_up_count()), (3, 1, 1));
        assert_eq!(history.iter().map(|operation| operation.op).collect::<Vec<_>>(), ["a", "b", "c"]);
        assert_eq!(history.get(1).unwrap().answer(), Some((3, &7)));
        assert_eq!(history.get(0).unwrap().end, End::GivenUp { at: at(3), event: 4 });
        assert!(history.is_open(id(3)) && !history.is_open(id(1)) && history.get(3).is_none());
    }

    #[test]
    fn a_clone_is_independent_of_the_original() {
        let mut history = History::default();
        for number in 0..200 {
            history.invoke(id(number), at(number), number);
        }

        let mut branch = history.clone();
        history.answer(id(3), at(300), "here");
        branch.answer(id(3), at(300), "there");
        branch.invoke(id(200), at(301), 200);

        assert_eq!(history.get(3).unwrap().answer(), Some((200, &"here")));
        assert_eq!(branch.get(3).unwrap().answer(), Some((200, &"there")));
        assert_eq!((history.len(), branch.len()), (200, 201));
    }

    #[test]
    fn discarding_keeps_positions_and_pending_operations() {
        let mut history = History::default();
        for number in 0..300 {
            history.invoke(id(number), at(number), number);
            if number != 7 {
                history.answer(id(number), at(number), "done");
            }
        }

        history.forget(200);
        assert_eq!((history.first(), history.len(), history.open_count()), (192, 300, 1));
        assert_eq!((history.get(6), history.get(7).unwrap().op, history.get(299).unwrap().op), (None, 7, 299));
        assert!(history.numbered().all(|(position, operation)| u64::from(position) == operation.op));
        assert_eq!(history.numbered().count(), 1 + 108);

        assert_eq!(history.answer(id(7), at(300), "late"), 7);
        assert_eq!(history.get(7).unwrap().answer(), Some((599, &"late")));

        history.forget(200);
        assert_eq!((history.get(7), history.iter().count()), (None, 108));

        history.forget(u32::MAX);
        assert_eq!((history.first(), history.get(299).unwrap().op), (256, 299));
    }

    #[test]
    fn clones_share_chunks() {
        // A run of 10,000 operations with 127 keyframes, which would hold 632,000 operations without sharing. At most
        // three chunks change between two keyframes, because ten clients have at most ten operations pending.
        let mut history = History::default();
        let mut keyframes = Vec::new();
        for number in 0..10_000_u64 {
            if number.is_multiple_of(79) {
                keyframes.push(history.clone());
            }
            history.invoke(id(number), at(number), number);
            if number >= 10 {
                history.answer(id(number - 10), at(number), ());
            }
        }
        assert_eq!(keyframes.len(), 127);

        let mut chunks = std::collections::BTreeSet::new();
        let mut operations = 0;
        for chunk in keyframes.iter().chain([&history]).flat_map(|keyframe| &keyframe.chunks) {
            if chunks.insert(Rc::as_ptr(chunk).addr()) {
                operations += chunk.len();
            }
        }

        assert!(operations < 20_000, "{operations} operations are kept");
        assert_eq!(history.chunks.len(), 157, "pointers that a clone copies");
    }

    #[test]
    #[should_panic(expected = "is not open")]
    fn a_response_without_an_invocation_panics() {
        History::<&str, u32>::default().answer(id(1), at(1), 7);
    }

    #[test]
    #[should_panic(expected = "is not open")]
    fn a_response_to_an_abandoned_operation_panics() {
        let mut history = History::default();
        history.invoke(id(1), at(1), "a");
        history.give_up(id(1), at(2));
        history.answer(id(1), at(3), 7);
    }

    #[test]
    #[should_panic(expected = "in order of time")]
    fn an_event_out_of_time_order_panics() {
        let mut history = History::<&str, u32>::default();
        history.invoke(id(1), at(2), "a");
        history.invoke(id(2), at(1), "b");
    }
}
