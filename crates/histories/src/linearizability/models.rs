//! Sequential models with compact states, for long histories. Callers intern values as ids first.

use std::rc::Rc;

use check::linearizability::Model;

/// Registers keyed by id. An operation returns whether it found the value it expected.
pub(super) struct Registers;

/// A read sets only `expects`, a write only `writes`, and a compare-and-set both.
#[derive(Clone)]
pub(super) struct RegisterOp {
    pub(super) key: u32,
    pub(super) expects: Option<u32>,
    pub(super) writes: Option<u32>,
}

impl Model for Registers {
    type Op = RegisterOp;
    type Ret = bool;
    type State = u32;
    type Key = u32;

    fn key(op: &RegisterOp) -> u32 {
        op.key
    }

    /// Every register's history starts with a write.
    fn init(_: &u32) -> u32 {
        0
    }

    fn step(state: &u32, op: &RegisterOp) -> (u32, bool) {
        let found = op.expects.is_none_or(|value| value == *state);
        (op.writes.filter(|_| found).unwrap_or(*state), found)
    }

    fn reads_only(op: &RegisterOp) -> bool {
        op.writes.is_none()
    }

    fn op_words(op: &RegisterOp) -> String {
        if Self::reads_only(op) { "read" } else { "write" }.to_owned()
    }

    fn ret_words(_: &bool) -> String {
        String::new()
    }
}

/// A FIFO queue. `Some(value)` enqueues and `None` dequeues.
pub(super) struct Queue;

impl Model for Queue {
    type Op = Option<u32>;
    type Ret = Option<u32>;
    type State = Vec<u32>;
    type Key = ();

    fn key(_: &Self::Op) {}

    fn init((): &()) -> Vec<u32> {
        Vec::new()
    }

    fn step(state: &Vec<u32>, op: &Self::Op) -> (Vec<u32>, Self::Ret) {
        match *op {
            Some(value) => ([state.as_slice(), &[value]].concat(), None),
            None => (state.get(1..).unwrap_or_default().to_vec(), state.first().copied()),
        }
    }

    fn op_words(op: &Self::Op) -> String {
        if op.is_some() { "enqueue" } else { "dequeue" }.to_owned()
    }

    fn ret_words(_: &Self::Ret) -> String {
        String::new()
    }
}

/// A map from keys to byte strings.
///
/// A string matters only as a prefix of some value that was read, so the state is a [`Prefix`].
/// That has a fixed size, and all unobserved orders of appends collapse into one state.
pub(super) struct Kv;

#[derive(Clone)]
pub(super) struct KvOp {
    pub(super) key: u32,
    /// `get`, `put` or `append`.
    pub(super) f: &'static str,
    /// The bytes to write, or those that a `get` expects.
    pub(super) bytes: Rc<[u8]>,
    /// Every value read from this key, sorted.
    pub(super) reads: Rc<[Vec<u8>]>,
}

/// The first `length` bytes of the reads `from..to`. The default represents a string that is not a
/// prefix of any read.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) struct Prefix {
    from: usize,
    to: usize,
    length: usize,
}

impl Prefix {
    fn append(self, KvOp { bytes, reads, .. }: &KvOp) -> Self {
        let from = self.from + reads[self.from..self.to].partition_point(|read| read[self.length..] < bytes[..]);
        let to = from + reads[from..self.to].partition_point(|read| read[self.length..].starts_with(bytes));
        if from == to { Self::default() } else { Self { from, to, length: self.length + bytes.len() } }
    }
}

impl Model for Kv {
    type Op = KvOp;
    type Ret = bool;
    type State = Prefix;
    type Key = u32;

    fn key(op: &KvOp) -> u32 {
        op.key
    }

    /// Every key's history starts with a `put`.
    fn init(_: &u32) -> Prefix {
        Prefix::default()
    }

    fn step(state: &Prefix, op: &KvOp) -> (Prefix, bool) {
        match op.f {
            "put" => (Prefix { from: 0, to: op.reads.len(), length: 0 }.append(op), true),
            "append" => (state.append(op), true),
            _ => (*state, state.from < state.to && op.reads[state.from][..state.length] == op.bytes[..]),
        }
    }

    fn reads_only(op: &KvOp) -> bool {
        op.f == "get"
    }

    fn op_words(op: &KvOp) -> String {
        op.f.to_owned()
    }

    fn ret_words(_: &bool) -> String {
        String::new()
    }
}
