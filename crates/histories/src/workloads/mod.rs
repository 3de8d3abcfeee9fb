//! One module per workload, with its generator, the schema of its replies and its checker. This file dispatches to them.

mod bank;
mod counter;
mod echo;
mod kafka;
mod lin_kv;
mod set;
pub(crate) mod txn;
mod unique_ids;

use std::collections::BTreeMap;

use serde_json::Value;

use self::txn::{Datatype, Isolation};
use crate::{Analysis, Draw, Generator, InitError, Malformed, Mix, Model, Object, Op, Outcome, Request, Workload};

/// The result in a successful reply. Null passes for an empty list, because Go encodes a nil slice that way.
pub(crate) struct Schema {
    /// The field that holds the result.
    pub field: &'static str,
    /// The expected form, for an error message.
    pub shape: &'static str,
    /// Checks a result, given the request's value.
    pub fits: fn(&Value, &Value) -> bool,
}

impl Schema {
    const fn any(field: &'static str) -> Self {
        Self { field, shape: "present", fits: |_, _| true }
    }

    const fn integer(field: &'static str) -> Self {
        Self { field, shape: "an integer", fits: |result, _| result.is_i64() }
    }
}

impl Generator {
    /// Returns the next request of the load.
    pub fn next(&mut self, mix: &Mix, draw: Draw<'_>) -> Request {
        match mix.workload {
            Workload::Echo => echo::request(self, mix),
            Workload::UniqueIds => unique_ids::request(),
            Workload::Broadcast | Workload::GSet => set::request(self, mix, draw),
            Workload::GCounter | Workload::PnCounter => counter::request(mix.workload, draw),
            Workload::LinKv => lin_kv::request(self, mix, draw),
            Workload::Kafka => self.log_request(mix, draw),
            Workload::TxnRwRegister => txn::request(self, mix, Datatype::Register, draw),
            Workload::TxnListAppend => txn::request(self, mix, Datatype::List, draw),
        }
    }
}

impl Workload {
    /// Returns the schema of the reply to a request of type `f`, if that has a result.
    pub(crate) fn schema(self, f: &str) -> Option<Schema> {
        match self {
            Self::Echo => Some(echo::SCHEMA),
            Self::UniqueIds => Some(unique_ids::SCHEMA),
            Self::Broadcast | Self::GSet => set::schema(self, f),
            Self::GCounter | Self::PnCounter => counter::schema(f),
            Self::LinKv => lin_kv::schema(f),
            Self::Kafka => kafka::schema(f),
            Self::TxnRwRegister => Some(txn::schema(Datatype::Register)),
            Self::TxnListAppend => Some(txn::schema(Datatype::List)),
        }
    }

    /// Returns the model that its histories are checked against.
    #[must_use]
    pub const fn model(self) -> Model {
        Model::Checker(match self {
            Self::Echo => Checker::Echo,
            Self::UniqueIds => Checker::UniqueIds,
            Self::Broadcast => Checker::Broadcast,
            Self::GSet => Checker::EventualSet,
            Self::GCounter | Self::PnCounter => Checker::EventualCounter,
            Self::LinKv => return Model::Object(Object::CasRegister),
            Self::Kafka => Checker::Kafka,
            Self::TxnRwRegister => Checker::RwRegister,
            Self::TxnListAppend => Checker::ListAppend,
        })
    }
}

/// A check of a workload's own invariants, which needs no search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Checker {
    /// `add` and `read` of a number that starts at zero. Every read includes the acknowledged adds.
    Counter,
    /// Like [`Counter`](Self::Counter), but only final reads are checked.
    EventualCounter,
    /// `add` and `read` of an eventually consistent set. The last read decides.
    SetFull,
    /// Like [`SetFull`](Self::SetFull), but every final read has to be complete, and a read may repeat a member.
    EventualSet,
    /// Like [`EventualSet`](Self::EventualSet), with `broadcast` in place of `add`.
    Broadcast,
    /// `transfer`, and `read` of all balances.
    Bank,
    /// Transactions that append to lists and read them.
    ListAppend,
    /// Transactions that write and read registers.
    RwRegister,
    /// `echo` of any value.
    Echo,
    /// `generate`, which returns an id.
    UniqueIds,
    /// Append-only logs with committed offsets.
    Kafka,
}

/// The choices that affect a [`Checker`]'s verdict.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// For a bank, the total; null takes the most frequent one. For register transactions, every key's first value.
    pub init: Value,
    /// For a bank, whether accounts may be overdrawn.
    pub negative_balances: bool,
    /// For transactions, the isolation levels that must hold; none means strict serializability.
    pub isolation: Vec<Isolation>,
}

impl Checker {
    /// Returns the functions that its histories may have.
    #[must_use]
    pub const fn functions(self) -> &'static [&'static str] {
        match self {
            Self::Counter | Self::EventualCounter | Self::SetFull | Self::EventualSet => &["read", "add"],
            Self::Broadcast => &["read", "broadcast"],
            Self::Bank => &["read", "transfer"],
            Self::ListAppend | Self::RwRegister => &["txn", "read", "write", "append"],
            Self::Echo => &["echo"],
            Self::UniqueIds => &["generate"],
            Self::Kafka => &["send", "poll", "commit_offsets", "list_committed_offsets"],
        }
    }

    /// Returns whether its operations are transactions.
    #[must_use]
    pub const fn has_transactions(self) -> bool {
        matches!(self, Self::ListAppend | Self::RwRegister)
    }

    /// Returns the isolation levels that it checks under some options.
    #[must_use]
    pub fn isolation(self, options: &Options) -> &[Isolation] {
        match options.isolation.as_slice() {
            _ if !self.has_transactions() => &[],
            [] => &[Isolation::STRICT_SERIALIZABLE],
            levels => levels,
        }
    }

    /// Checks that an initial value is null, a register's value, or the integer total of a bank.
    pub fn check_init(self, init: &Value) -> Result<(), InitError> {
        match self {
            _ if init.is_null() => Ok(()),
            Self::RwRegister => Ok(()),
            Self::Bank if init.is_i64() => Ok(()),
            Self::Bank => Err(InitError("must be an integer, the sum of all balances".into())),
            Self::Counter | Self::EventualCounter if *init == 0 => Ok(()),
            _ => Err(InitError(format!("cannot be set for the model {}", Model::Checker(self).name()))),
        }
    }

    /// Checks a history, and adds the findings to `analysis`. An open operation counts as one with an unknown outcome.
    pub fn check(self, history: &[Op], options: &Options, analysis: &mut Analysis) -> Result<(), Malformed> {
        let levels = self.isolation(options);
        match self {
            Self::Counter => counter::bounded(history, analysis)?,
            Self::EventualCounter => counter::converged(history, analysis)?,
            Self::SetFull => set::check(history, true, analysis)?,
            Self::EventualSet | Self::Broadcast => set::check(history, false, analysis)?,
            Self::Bank => {
                let rules = bank::Rules { total: options.init.as_i64(), negative_balances: options.negative_balances };
                bank::check(history, rules, analysis)?;
            }
            Self::ListAppend => txn::check(history, Datatype::List, &Value::Null, levels, analysis)?,
            Self::RwRegister => txn::check(history, Datatype::Register, &options.init, levels, analysis)?,
            Self::Echo => echo::check(history, analysis),
            Self::UniqueIds => unique_ids::check(history, analysis),
            Self::Kafka => kafka::check(history, analysis)?,
        }
        require_final_reads(history, analysis);
        Ok(())
    }
}

/// Leaves the verdict open if a client's last attempt at a final read failed, because its node may not have converged.
pub(crate) fn require_final_reads(history: &[Op], analysis: &mut Analysis) {
    let mut last_attempts: BTreeMap<String, &Op> = BTreeMap::new();
    for read in history.iter().filter(|op| op.is_final && op.f == "read") {
        last_attempts.insert(read.process.clone(), read);
    }
    if let Some(read) = last_attempts.values().find(|read| read.outcome != Outcome::Ok) {
        analysis.inconclusive = Some(format!("{} did not succeed", read.name()));
    }
}
