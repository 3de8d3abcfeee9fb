//! Resolves each read to the writes that it saw, and reports the anomalies that need no cycle.

use std::collections::{BTreeMap, BTreeSet};

use super::isolation::{Cycles, Isolation, Order, forbids};
use super::micro_ops::{Datatype, Datum, quote};
use super::parse::{KeyId, Step, Transactions, TxnId, WriteId};
use crate::{Analysis, Outcome};

/// A read by a successful transaction.
pub(super) struct Read<'a> {
    pub txn: TxnId,
    pub key: KeyId,
    pub value: &'a Datum,
    /// The writes that it saw: a list's elements, or a register's value unless that is the initial one.
    pub seen: Vec<WriteId>,
    /// The transaction's last write to the key, if the read comes before its first.
    pub overwritten_by: Option<WriteId>,
}

impl Read<'_> {
    /// Returns the version that the read saw, without its own transaction's writes: the last write in it, or `None` for the
    /// initial version. The second value is the number of writes in that version.
    pub fn version(&self, all: &Transactions<'_>) -> (Option<WriteId>, usize) {
        let position = self.seen.iter().rposition(|&write| all.writes[write].txn != self.txn);
        (position.map(|position| self.seen[position]), position.map_or(0, |position| position + 1))
    }
}

/// One transaction's knowledge of one key.
#[derive(Default)]
struct KeyState {
    /// The previous read, as an index into all reads.
    read: Option<usize>,
    /// The transaction's writes since that read, or since it began.
    writes: Vec<WriteId>,
    has_written: bool,
}

struct Checker<'a, 'b> {
    all: &'b Transactions<'a>,
    levels: &'b [Isolation],
    analysis: &'b mut Analysis,
    reads: Vec<Read<'a>>,
}

/// Returns all reads whose values have a writer.
pub(super) fn check<'a>(all: &Transactions<'a>, levels: &[Isolation], analysis: &mut Analysis) -> Vec<Read<'a>> {
    let mut checker = Checker { all, levels, analysis, reads: Vec::new() };
    for txn in 0..all.steps.len() {
        checker.check_transaction(txn);
    }
    checker.check_lost_updates();
    checker.reads
}

impl<'a> Checker<'a, '_> {
    /// Reports a read as an anomaly if the levels forbid `cycles`. `problem` continues "… read V from key K".
    fn report(&mut self, kind: &str, cycles: Cycles, read: &Read<'_>, problem: impl FnOnce() -> String) {
        let (op, all) = (&self.all.history[read.txn], self.all);
        if forbids(self.levels, cycles, Order::Data) {
            let sentence =
                || format!("{} read {} from key {}, {}", op.name(), quote(read.value), all.key(read.key), problem());
            self.analysis.report(kind, op.line(), sentence);
        }
    }

    fn check_transaction(&mut self, txn: TxnId) {
        let (all, first_read) = (self.all, self.reads.len());
        let mut keys = BTreeMap::<KeyId, KeyState>::new();
        let (mut before_writing, mut last_write) = (Vec::new(), None);
        for step in &all.steps[txn] {
            match *step {
                Step::Write(write) => {
                    let state = keys.entry(all.writes[write].key).or_default();
                    state.writes.push(write);
                    state.has_written = true;
                    last_write = Some(write);
                }
                Step::Read(key, value) => {
                    let Some(read) = self.resolve(txn, key, value) else { continue };
                    let state = keys.entry(key).or_default();
                    self.check_writers(&read, last_write);
                    self.check_internal(&read, state);
                    before_writing.push(!state.has_written);
                    state.read = Some(self.reads.len());
                    state.writes.clear();
                    self.reads.push(read);
                }
            }
        }
        let mut final_writes = BTreeMap::new();
        for step in &all.steps[txn] {
            if let Step::Write(write) = *step {
                final_writes.insert(all.writes[write].key, write);
            }
        }
        for (read, is_before_writing) in self.reads[first_read..].iter_mut().zip(before_writing) {
            if is_before_writing {
                read.overwritten_by = final_writes.get(&read.key).copied();
            }
        }
    }

    /// Finds the writes that a read saw. Returns `None` after reporting a value that no writes can produce.
    fn resolve(&mut self, txn: TxnId, key: KeyId, value: &'a Datum) -> Option<Read<'a>> {
        let mut read = Read { txn, key, value, seen: Vec::new(), overwritten_by: None };
        let elements = match self.all.datatype {
            Datatype::Register if value == self.all.initial => &[],
            Datatype::Register => std::slice::from_ref(value),
            Datatype::List => value.items().unwrap_or_default(),
        };
        read.seen.reserve_exact(elements.len());
        let mut distinct = BTreeSet::new();
        for element in elements {
            let Some(write) = self.all.write_of(key, element) else {
                let is_zero_value = *self.all.initial == Datum::Null && matches!(quote(value).as_str(), "0" | "\"\"");
                let hint = if is_zero_value { "; an unset key must read as null" } else { "" };
                self.report("garbage-read", Cycles::Writes, &read, || {
                    format!("but nobody wrote {} there{hint}", quote(element))
                });
                return None;
            };
            if !distinct.insert(write) {
                self.report("duplicate-elements", Cycles::Writes, &read, || {
                    format!("which has {} twice", quote(element))
                });
                return None;
            }
            read.seen.push(write);
        }
        Some(read)
    }

    /// Checks for reads of aborted, intermediate and future writes. `last_write` is the reader's latest write to any key.
    fn check_writers(&mut self, read: &Read<'_>, last_write: Option<WriteId>) {
        let all = self.all;
        let value = |write: WriteId| quote(all.writes[write].value);
        if let Some(&write) = read.seen.iter().find(|&&write| all.writer(write).outcome == Outcome::Failed) {
            self.report("G1a", Cycles::InformationFlow, read, || {
                format!("but {} comes from {}, which failed: an aborted read", value(write), all.writer(write).name())
            });
        }
        if let (Some(write), _) = read.version(all)
            && !all.writes[write].is_last
        {
            self.report("G1b", Cycles::InformationFlow, read, || {
                format!(
                    "but {} wrote more to it after {}: an intermediate read",
                    all.writer(write).name(),
                    value(write)
                )
            });
        }
        // A transaction's writes are numbered in order.
        let is_future = |&&write: &&WriteId| all.writes[write].txn == read.txn && Some(write) > last_write;
        if let Some(&write) = read.seen.iter().find(is_future) {
            self.report("future-read", Cycles::InformationFlow, read, || {
                format!("before it wrote {} itself", value(write))
            });
        }
    }

    /// Checks that a read agrees with its own transaction's earlier reads and writes.
    fn check_internal(&mut self, read: &Read<'_>, state: &KeyState) {
        let all = self.all;
        let before = state.read.map(|index| &self.reads[index]);
        let is_consistent = match (all.datatype, before, state.writes.last()) {
            (Datatype::Register, _, Some(&write)) => read.seen == [write],
            (_, Some(before), _) => read.seen.strip_suffix(state.writes.as_slice()) == Some(&before.seen),
            (_, None, _) => read.seen.ends_with(&state.writes),
        };
        if !is_consistent {
            let earlier_read = before.map(|before| format!("read {}", quote(before.value)));
            let earlier_write = state.writes.last().map(|&write| format!("written {}", quote(all.writes[write].value)));
            let earlier: Vec<String> = [earlier_read, earlier_write].into_iter().flatten().collect();
            self.report("internal", Cycles::Nonadjacent, read, || {
                format!("although it had just {}", earlier.join(" and "))
            });
        }
    }

    /// Checks that no two transactions read the same version of a key and then both write it.
    fn check_lost_updates(&mut self) {
        let (all, reads) = (self.all, std::mem::take(&mut self.reads));
        let mut updaters = BTreeMap::new();
        for read in reads.iter().filter(|read| read.overwritten_by.is_some()) {
            let first = *updaters.entry((read.key, read.seen.last())).or_insert(read.txn);
            if first != read.txn {
                self.report("lost-update", Cycles::Nonadjacent, read, || {
                    format!("and so did {}, and then both wrote to it", all.history[first].name())
                });
            }
        }
        self.reads = reads;
    }
}
