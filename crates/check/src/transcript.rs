//! What the clients of a store asked and were told, without the store's types: whoever draws or judges it is compiled once,
//! and needs to know no store.

use sim::NodeId;

use crate::clients::ClientHistory;
use crate::linearizability::Model;
use crate::names::Names;
use crate::operations::{End, Operation};
use crate::sessions::{MONOTONIC_READS, READ_YOUR_WRITES};
use crate::verdict::{At, Evidence, Property};

/// A transcript has at most so many operations, the latest.
pub const CALLS_MAX: usize = 256;

/// What was written to a key, or read from it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Datum {
    /// The key.
    pub key: u64,
    /// None for a key that is empty, or deleted.
    pub value: Option<i64>,
    /// Its place among the writes of the key, 0 before the first; none where the store does not say.
    pub version: Option<u64>,
}

/// An operation of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// Whose it is.
    pub client: NodeId,
    /// Whether it writes; otherwise it reads.
    pub writes: bool,
    /// The key that it writes, or all that it has read at one moment.
    pub data: Vec<Datum>,
    /// When it was asked for.
    pub asked: At,
    /// When it was answered or given up.
    pub ended: Option<At>,
    /// Whether it was answered. A write that was not may take effect at any time, or never.
    pub answered: bool,
    /// What people read: `read x: 7`.
    pub words: String,
}

/// Why a guarantee does not hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Witness {
    /// In words.
    pub reason: String,
    /// When it shows, in µs.
    pub time_us: u64,
    /// The places of the calls that show it, as far as the transcript has them. The last one contradicts the others.
    pub calls: Vec<usize>,
}

/// The history of a store's clients, each of which does one thing at a time.
#[derive(Clone, Debug)]
pub struct Transcript {
    /// What people call the nodes.
    pub names: Names,
    /// In the order in which they were asked for.
    pub calls: Vec<Call>,
    /// Whether it reaches back to the beginning, with one session for each client. Only then can it be judged.
    pub whole: bool,
    /// What the store's own checks have found.
    pub witness: Option<Witness>,
}

impl Transcript {
    /// The latest operations of a history, and why that is not linearizable. `datum` says what one wrote or read.
    pub fn of<M: Model, T: Ord + Copy>(
        clients: &ClientHistory<M, T>,
        names: &Names,
        datum: impl Fn(&Operation<M::Op, M::Ret>) -> Datum,
    ) -> Self {
        let (history, found) = (clients.history(), clients.witness());
        let first = history.len().saturating_sub(CALLS_MAX as u32);
        let (mut calls, mut lit) = (Vec::new(), Vec::new());
        for operation in (first..history.len()).filter_map(|position| history.get(position)) {
            let (ended, told) = match &operation.end {
                End::Open => (None, String::new()),
                End::Answered { at, ret, .. } => (Some(*at), M::ret_words(ret)),
                End::GivenUp { at, .. } => (Some(*at), "no answer".to_owned()),
            };
            match found {
                Some(found) if found.answer == operation.id => lit.push(calls.len()),
                Some(found) if found.blamed == Some(operation.id) => lit.insert(0, calls.len()),
                _ => {}
            }
            let words = M::op_words(&operation.op);
            calls.push(Call {
                client: operation.id.node,
                writes: !M::reads_only(&operation.op),
                data: vec![datum(operation)],
                asked: operation.asked,
                ended,
                answered: operation.answer().is_some(),
                words: if told.is_empty() { words } else { format!("{words}: {told}") },
            });
        }
        let witness =
            found.map(|found| Witness { reason: found.reason.clone(), time_us: found.at.time_us, calls: lit });
        Self { names: names.clone(), whole: calls.len() == history.len() as usize, calls, witness }
    }

    /// What an oracle has found, with the calls that it is about: the one that was answered then, and for each of its keys the
    /// latest one before that had a newer version. Where a guarantee is about several clients, the writes that it saw are among them.
    #[must_use]
    pub fn locate(&self, guarantee: &Property, evidence: &Evidence) -> Witness {
        let mut calls = Vec::new();
        if let Some(place) = self.calls.iter().position(|call| call.ended.is_some_and(|at| at.step == evidence.step)) {
            let (last, reads) = (&self.calls[place], guarantee.id == MONOTONIC_READS.id);
            let own = reads || guarantee.id == READ_YOUR_WRITES.id;
            for got in &last.data {
                let bears = |had: &Datum| had.key == got.key && (had.version > got.version || !own && had == got);
                calls.extend(self.calls[..place].iter().rposition(|call| {
                    call.writes != reads && (!own || call.client == last.client) && call.data.iter().any(bears)
                }));
            }
            calls.push(place);
        }
        Witness { reason: evidence.reason.clone(), time_us: evidence.time_us, calls }
    }
}
