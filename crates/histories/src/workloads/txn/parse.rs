//! Numbers the keys and writes of all transactions, and finds the writer of every value.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::micro_ops::{Datatype, Datum, MicroOp, array, quote};
use crate::op::shorten;
use crate::{Event, Malformed, Op};

/// An index into the history.
pub(super) type TxnId = usize;
/// An index into [`Transactions::keys`].
pub(super) type KeyId = usize;
/// An index into [`Transactions::writes`].
pub(super) type WriteId = usize;

/// One written value or appended element.
pub(super) struct Write<'a> {
    pub txn: TxnId,
    pub key: KeyId,
    pub value: &'a Datum,
    /// Whether it is its transaction's last write to the key.
    pub is_last: bool,
}

/// One step of a transaction.
pub(super) enum Step<'a> {
    Write(WriteId),
    Read(KeyId, &'a Datum),
}

pub(super) struct Transactions<'a> {
    pub history: &'a [Op],
    pub datatype: Datatype,
    /// The value of a register before its first write.
    pub initial: &'a Datum,
    pub keys: Vec<&'a Datum>,
    pub writes: Vec<Write<'a>>,
    /// The steps of each transaction. Only successful ones have reads.
    pub steps: Vec<Vec<Step<'a>>>,
    key_ids: BTreeMap<&'a Datum, KeyId>,
    write_ids: BTreeMap<(KeyId, &'a Datum), WriteId>,
}

/// Returns the steps of a transaction, if they fit the datatype.
pub(super) fn micro_ops(op: &Op, datatype: Datatype) -> Result<Cow<'_, [MicroOp]>, Malformed> {
    let fits = |step: &MicroOp| match (step.writes, datatype) {
        (None, Datatype::List) => step.value.items().is_some(),
        (None, Datatype::Register) => true,
        (Some(written), _) => written == datatype && step.value != Datum::Null,
    };
    let found = match op.steps() {
        Some(steps) if steps.iter().all(fits) => return Ok(steps),
        Some(steps) => shorten(array(&steps)),
        None => crate::quote(&op.latest_steps().value),
    };
    let expected = match datatype {
        Datatype::List => "[\"append\", key, element] and [\"r\", key, list]",
        Datatype::Register => "[\"w\", key, value] and [\"r\", key, value]",
    };
    Err(Malformed::at(op.latest_steps().line, format!("value: must be a list of {expected}, not {found}")))
}

impl<'a> Transactions<'a> {
    /// Takes a history with the [`micro_ops`] of each transaction.
    pub fn parse(
        history: &'a [Op],
        micro_ops: &'a [Cow<'a, [MicroOp]>],
        datatype: Datatype,
        initial: &'a Datum,
    ) -> Result<Self, Malformed> {
        let (key_ids, write_ids) = (BTreeMap::new(), BTreeMap::new());
        let mut all = Self {
            history,
            datatype,
            initial,
            keys: Vec::new(),
            writes: Vec::new(),
            steps: Vec::new(),
            key_ids,
            write_ids,
        };
        for (txn, op) in history.iter().enumerate() {
            let event = op.latest_steps();
            let (mut steps, mut last_writes) =
                (Vec::with_capacity(micro_ops[txn].len()), BTreeMap::<KeyId, WriteId>::new());
            for MicroOp { writes, key, value } in micro_ops[txn].iter() {
                let key = all.key_id(key);
                if writes.is_some() {
                    let write = all.add_write(Write { txn, key, value, is_last: true }, event)?;
                    if let Some(earlier) = last_writes.insert(key, write) {
                        all.writes[earlier].is_last = false;
                    }
                    steps.push(Step::Write(write));
                } else if op.result().is_some() {
                    steps.push(Step::Read(key, value));
                }
            }
            all.steps.push(steps);
        }
        Ok(all)
    }

    fn key_id(&mut self, key: &'a Datum) -> KeyId {
        let id = *self.key_ids.entry(key).or_insert(self.keys.len());
        if id == self.keys.len() {
            self.keys.push(key);
        }
        id
    }

    fn add_write(&mut self, write: Write<'a>, event: &Event) -> Result<WriteId, Malformed> {
        if write.value == self.initial {
            let problem =
                format!("value: {} is also the initial value; values must be unique per key", quote(write.value));
            return Err(Malformed { line: event.line, problem });
        }
        let id = self.writes.len();
        if let Some(earlier) = self.write_ids.insert((write.key, write.value), id) {
            let (value, key, line) = (quote(write.value), self.key(write.key), self.writer(earlier).line());
            let problem =
                format!("value: {value} is also written to key {key} on line {line}; values must be unique per key");
            return Err(Malformed { line: event.line, problem });
        }
        self.writes.push(write);
        Ok(id)
    }

    /// Finds the write of a value to a key.
    pub fn write_of(&self, key: KeyId, value: &'a Datum) -> Option<WriteId> {
        self.write_ids.get(&(key, value)).copied()
    }

    pub fn writer(&self, write: WriteId) -> &'a Op {
        &self.history[self.writes[write].txn]
    }

    /// Returns a key as text.
    pub fn key(&self, key: KeyId) -> String {
        quote(self.keys[key])
    }
}
