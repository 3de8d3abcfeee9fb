//! Histories of other systems, as Jepsen records them: are they linearizable?
//!
//! An operation is an `invoke` and, later, a completion by the same process. After `ok` it took effect between the two.
//! After `fail` it never did, and is left out. After `info`, or without a completion, it may take effect at any later
//! time or never. Fault injectors are skipped. The order of the lines is the order of the events; `time` is only checked
//! against it.

mod edn;
mod entries;
mod explain;
mod fifo;
mod grow_set;
mod models;
mod numbers;
mod objects;
pub mod page;
mod read;
#[cfg(test)]
mod tests;
mod times;
mod verdict;
mod words;
mod workload;

use serde_json::Value;

pub use self::verdict::{History, Verdict};
use lab::error::InputError;
use lab::text::escape_controls;

/// The default budget, in states.
pub const STATES_MAX: u64 = 10_000_000;

/// The data type that a history is checked against. Values are any JSON. With a field `key`, or with values `[key, value]` as under
/// `jepsen.independent`, each key is an object of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Object {
    /// `read` and `write`; it starts as null.
    Register,
    /// The same, with `cas` of `[from, to]`.
    CasRegister,
    /// `get`, `put` and `append` of `[key, value]`. Appends build a string or a list; null counts as an empty one.
    Kv,
    /// `acquire` when it is free and `release` when it is held, by any process.
    Mutex,
    /// `enqueue` and `dequeue`, first in, first out; an empty queue returns null.
    Queue,
    /// `add`, and `read`, which returns each member once, in any order.
    Set,
}

impl Object {
    /// All of them, by name.
    pub const ALL: [(&str, Self); 6] = [
        ("register", Self::Register),
        ("cas-register", Self::CasRegister),
        ("kv", Self::Kv),
        ("mutex", Self::Mutex),
        ("queue", Self::Queue),
        ("set", Self::Set),
    ];

    const FUNCTIONS: [&str; 11] =
        ["read", "write", "cas", "get", "put", "append", "acquire", "release", "enqueue", "dequeue", "add"];

    const fn functions(self) -> &'static [&'static str] {
        match self {
            Self::Register => &["read", "write"],
            Self::CasRegister => &["read", "write", "cas"],
            Self::Kv => &["get", "put", "append"],
            Self::Mutex => &["acquire", "release"],
            Self::Queue => &["enqueue", "dequeue"],
            Self::Set => &["read", "add"],
        }
    }
}

/// How a history is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// `{"process":3,"type":"invoke","f":"write","value":5}`, one after the other or in one array.
    Jsonl,
    /// `{:process 3, :type :invoke, :f :write, :value 5}`, one after the other or in one vector.
    JepsenEdn,
    /// `INFO jepsen.util - 3 :invoke :write 5`, among other lines.
    JepsenLog,
    /// EDN with the key in a field of its own: `:key "x", :value "y"`.
    PorcupineKv,
}

impl Format {
    /// All of them, by name.
    pub const ALL: [(&str, Self); 4] = [
        ("jsonl", Self::Jsonl),
        ("jepsen-edn", Self::JepsenEdn),
        ("jepsen-log", Self::JepsenLog),
        ("porcupine-kv", Self::PorcupineKv),
    ];

    /// The format that a text appears to have.
    #[must_use]
    pub fn of(text: &str) -> Self {
        entries::detect(text)
    }
}

/// What a check found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Report {
    /// None when the budget ran out first.
    pub linearizable: Option<bool>,
    /// Invocations, however they ended.
    pub operations: usize,
    /// States explored.
    pub states: u64,
    /// The line, from 1, of the first completion that nothing explains.
    pub first_unexplained: Option<usize>,
    /// False when the budget ran out. A violation is certain even then, but there may be an earlier one.
    pub complete: bool,
}

/// Checks a history. `init` is the first value of a register or of every key, whether a mutex is held, or a list of
/// what is in a queue or set; null for an object that starts empty.
pub fn check(text: &str, format: Format, object: Object, init: &Value, states_max: u64) -> Result<Report, InputError> {
    let history = History::read(text, Some(format), Some(object))?;
    Ok(objects::verdict(&history.operations, object, init, states_max)?.report)
}

/// An initial value as somebody types it: JSON, `nil`, or a string without its quotes.
#[must_use]
pub fn initial(text: &str) -> Value {
    let text = if text == "nil" { "null" } else { text };
    let mut value = lab::json::parse(numbers::exact(text).as_bytes(), "").unwrap_or_else(|_| text.into());
    value.sort_all_objects();
    value
}

fn at_line(line: usize, problem: impl Into<String>) -> InputError {
    InputError::new(format!("line {line}"), escape_controls(&problem.into()))
}
