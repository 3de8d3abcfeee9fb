//! The models that a history can be checked against, and their detection.

use crate::linearizability::{self, Object};
use crate::workloads::{require_final_reads, txn};
use crate::{Analysis, Checker, Malformed, Op, Options, Outcome, Workload};

/// The specification that a history is checked against.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Model {
    /// A linearizable object.
    Object(Object),
    /// A workload's own invariants.
    Checker(Checker),
}

impl Model {
    /// Every model, with its name. Each [`Workload`] is here under its own.
    pub const ALL: [(&str, Self); 21] = [
        ("register", Self::Object(Object::Register)),
        ("cas-register", Self::Object(Object::CasRegister)),
        ("kv", Self::Object(Object::Kv)),
        ("mutex", Self::Object(Object::Mutex)),
        ("queue", Self::Object(Object::Queue)),
        ("set", Self::Object(Object::Set)),
        ("counter", Self::Checker(Checker::Counter)),
        ("set-full", Self::Checker(Checker::SetFull)),
        ("bank", Self::Checker(Checker::Bank)),
        ("list-append", Self::Checker(Checker::ListAppend)),
        ("rw-register", Self::Checker(Checker::RwRegister)),
        ("echo", Workload::Echo.model()),
        ("unique-ids", Workload::UniqueIds.model()),
        ("broadcast", Workload::Broadcast.model()),
        ("g-set", Workload::GSet.model()),
        ("pn-counter", Workload::PnCounter.model()),
        ("g-counter", Workload::GCounter.model()),
        ("kafka", Workload::Kafka.model()),
        ("lin-kv", Workload::LinKv.model()),
        ("txn-rw-register", Workload::TxnRwRegister.model()),
        ("txn-list-append", Workload::TxnListAppend.model()),
    ];

    /// Returns the first name in [`ALL`](Self::ALL).
    #[must_use]
    pub fn name(self) -> &'static str {
        Self::ALL.iter().find(|&&(_, model)| model == self).map_or("", |(name, _)| name)
    }

    /// Returns the functions that its histories may have.
    #[must_use]
    pub const fn functions(self) -> &'static [&'static str] {
        match self {
            Self::Object(object) => object.functions(),
            Self::Checker(checker) => checker.functions(),
        }
    }

    /// Picks the model that fits a history's functions and values. A set or counter with final reads is taken to be
    /// eventually consistent.
    #[must_use]
    pub fn detect(history: &[Op]) -> Self {
        let has = |f: &str| history.iter().any(|op| op.f == f);
        let reads = || history.iter().filter(|op| op.f == "read");
        if has("txn") || reads().any(|read| txn::is_transaction(&read.call.value)) {
            return Self::Checker(if txn::has_lists(history) { Checker::ListAppend } else { Checker::RwRegister });
        }
        // No other model has the functions of these.
        for checker in [Checker::Bank, Checker::Broadcast, Checker::Echo, Checker::UniqueIds, Checker::Kafka] {
            if checker.functions().iter().any(|&f| f != "read" && has(f)) {
                return Self::Checker(checker);
            }
        }
        let returns_number = |read: &Op| {
            let is_keyed = read.call.value.is_array() && read.call.value[1].is_null();
            read.result().is_some_and(|end| end.value.is_number() || (is_keyed && end.value[1].is_number()))
        };
        let has_final_reads = reads().any(|read| read.is_final && read.key.is_null() && read.call.value.is_null());
        match (Object::detect(history), reads().any(returns_number), has_final_reads) {
            (Object::Set, true, true) => Self::Checker(Checker::EventualCounter),
            (Object::Set, true, false) => Self::Checker(Checker::Counter),
            (Object::Set, false, true) => Self::Checker(Checker::EventualSet),
            (object, ..) => Self::Object(object),
        }
    }

    /// If this model was detected and another reads the same histories, returns a warning that the verdict depends on that.
    #[must_use]
    pub const fn caveat(self, is_violated: bool) -> Option<&'static str> {
        Some(match (self, is_violated) {
            (Self::Object(Object::Set), true) => {
                "the model set was assumed, which allows no stale read; an eventually consistent set needs the model g-set"
            }
            (Self::Checker(Checker::Counter), true) => {
                "the model counter was assumed, which allows no stale read; an eventually consistent counter needs its \
                 last reads marked with \"final?\": true"
            }
            (Self::Checker(Checker::EventualSet), false) => {
                "there are final reads, so the others may be stale; the model set checks every read"
            }
            (Self::Checker(Checker::EventualCounter), false) => {
                "there are final reads, so only those are checked; the model counter checks every read"
            }
            _ => return None,
        })
    }
}

/// Checks the whole history of a test against its workload's model.
pub fn check_workload(
    workload: Workload,
    history: &[Op],
    options: &Options,
    analysis: &mut Analysis,
) -> Result<(), Malformed> {
    if history.iter().all(|op| op.outcome != Outcome::Ok) {
        analysis.inconclusive = Some("no operation succeeded".into());
        require_final_reads(history, analysis);
        return Ok(());
    }
    match workload.model() {
        Model::Object(object) => linearizability::analyze(history, object, analysis),
        Model::Checker(checker) => checker.check(history, options, analysis),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::history;

    #[test]
    fn every_workload_names_its_model() {
        for (name, workload) in Workload::ALL {
            assert!(Model::ALL.contains(&(name, workload.model())), "{name}");
        }
    }

    #[test]
    fn final_reads_make_a_set_or_counter_eventual() {
        for (text, name) in [
            ("0 done add 1; 0 invoke read; 0 ok read [1]", "set"),
            ("0 done add 1; 0 final read; 0 ok read [1]", "g-set"),
            ("0 done add 1; 0 invoke read; 0 ok read 1", "counter"),
            ("0 done add 1; 0 final read; 0 ok read 1", "pn-counter"),
            ("0 done write 1; 0 final read; 0 ok read 1", "register"),
        ] {
            assert_eq!(Model::detect(&history(text)).name(), name, "{text}");
        }
    }
}
