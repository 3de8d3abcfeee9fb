//! The sequential specification that the tests check against: a key-value store of integers.

use netsplit_check::linearizability::Model;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Op {
    Get(char),
    Put(char, u32),
    /// Adds to the value and returns the sum.
    Add(char, u32),
    /// Compare-and-set: writes the second number if the value equals the first. Returns 1 on success and 0 otherwise.
    Cas(char, u32, u32),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    Done,
    Number(u32),
}

pub fn step(state: u32, op: Op) -> (u32, Ret) {
    match op {
        Op::Get(_) => (state, Ret::Number(state)),
        Op::Put(_, value) => (value, Ret::Done),
        Op::Add(_, amount) => (state.wrapping_add(amount), Ret::Number(state.wrapping_add(amount))),
        Op::Cas(_, old, new) if state == old => (new, Ret::Number(1)),
        Op::Cas(..) => (state, Ret::Number(0)),
    }
}

pub fn key(op: Op) -> char {
    match op {
        Op::Get(key) | Op::Put(key, _) | Op::Add(key, _) | Op::Cas(key, ..) => key,
    }
}

/// The store's model. With `DECLARE_READS`, it tells the checker which operations are read-only.
pub struct KvStore<const DECLARE_READS: bool>;

impl<const DECLARE_READS: bool> Model for KvStore<DECLARE_READS> {
    type Op = Op;
    type Ret = Ret;
    type State = u32;
    type Key = char;

    fn key(op: &Op) -> char {
        key(*op)
    }

    fn init(_key: &char) -> u32 {
        0
    }

    fn step(state: &u32, op: &Op) -> (u32, Ret) {
        step(*state, *op)
    }

    fn reads_only(op: &Op) -> bool {
        DECLARE_READS && matches!(op, Op::Get(_))
    }

    fn op_words(op: &Op) -> String {
        match op {
            Op::Get(key) => format!("get {key}"),
            Op::Put(key, value) => format!("put {key}={value}"),
            Op::Add(key, amount) => format!("add {key}+{amount}"),
            Op::Cas(key, old, new) => format!("cas {key}:{old}->{new}"),
        }
    }

    fn ret_words(ret: &Ret) -> String {
        match ret {
            Ret::Done => String::new(),
            Ret::Number(number) => number.to_string(),
        }
    }
}

pub type Kv = KvStore<true>;
