//! The operations of a history.

use serde_json::Value;

use crate::workloads::txn::MicroOp;

/// The maximum number of operations in a history. It is half the limit of the linearizability search, because each key may
/// need an extra operation for its initial value.
pub const OPERATIONS_MAX: usize = check::operations::OPERATIONS_MAX as usize / 2;
/// The maximum number of characters that a witness quotes from one value.
const QUOTED_MAX: usize = 80;

/// An invocation or a completion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// The position among all events, in real-time order.
    pub order: u32,
    /// The line in the history's file, from 1.
    pub line: usize,
    /// The argument or the result.
    pub value: Value,
}

/// The way an operation ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    /// It took effect between its invocation and its completion.
    Ok,
    /// It never took effect.
    Failed,
    /// It may take effect at any time after its invocation, or never.
    Unknown,
}

/// One request of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Op {
    /// The client. It has one operation open at a time.
    pub process: String,
    /// The function, such as `read`.
    pub f: &'static str,
    /// The key of the independent object that it uses, or null.
    pub key: Value,
    /// The invocation.
    pub call: Event,
    /// The completion, if there is one.
    pub end: Option<Event>,
    /// The way it ended.
    pub outcome: Outcome,
    /// Whether it was invoked after all faults had healed and the system had time to converge.
    pub is_final: bool,
    /// The meaning of its events' `line`.
    pub locator: Locator,
    /// The reason why it did not succeed, if that is known.
    pub error: Option<Box<str>>,
    /// After [`compact`](Self::compact), the steps of a transaction.
    pub(crate) micro_ops: Option<Box<[MicroOp]>>,
}

/// The way in which a witness refers to an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Locator {
    /// By its line in a file.
    Line,
    /// By its step in a simulation.
    Step,
}

impl Locator {
    /// Returns "line 8" or "step 8".
    pub(crate) fn at(self, number: usize) -> String {
        format!("{} {number}", if self == Self::Line { "line" } else { "step" })
    }
}

impl Op {
    /// Creates an operation that has been invoked and is still open.
    #[must_use]
    pub const fn invoked(process: String, f: &'static str, call: Event, locator: Locator) -> Self {
        Self {
            process,
            f,
            key: Value::Null,
            call,
            end: None,
            outcome: Outcome::Unknown,
            is_final: false,
            locator,
            error: None,
            micro_ops: None,
        }
    }

    /// Returns the completion of a successful operation.
    #[must_use]
    pub fn result(&self) -> Option<&Event> {
        if self.outcome == Outcome::Ok { self.end.as_ref() } else { None }
    }

    /// Returns the line of the completion, or else of the invocation.
    #[must_use]
    pub fn line(&self) -> usize {
        self.end.as_ref().unwrap_or(&self.call).line
    }

    /// Names the operation in a witness: "the read on line 8 (process 2)".
    #[must_use]
    pub fn name(&self) -> String {
        let adjective = if self.is_final { "final " } else { "" };
        match self.locator {
            Locator::Line => format!("the {adjective}{} on line {} (process {})", self.f, self.line(), self.process),
            Locator::Step => format!("{}'s {adjective}{} in step {}", self.process, self.f, self.line()),
        }
    }
}

/// Returns the successful operations of one function, each with its completion.
pub(crate) fn successful<'a>(history: &'a [Op], f: &'a str) -> impl Iterator<Item = (&'a Op, &'a Event)> {
    history.iter().filter(move |op| op.f == f).filter_map(|op| Some((op, op.result()?)))
}

/// A value that does not have the shape that its workload needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Malformed {
    /// The line of the value, or 0 if the problem is with the whole history.
    pub line: usize,
    /// The problem, in one sentence.
    pub problem: String,
}

impl Malformed {
    pub(crate) fn at(line: usize, problem: impl Into<String>) -> Self {
        Self { line, problem: problem.into() }
    }
}

/// The reason why an initial value does not fit a model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InitError(pub String);

/// Refuses a history in which no operation succeeded.
pub(crate) fn require_success(operations: usize, has_success: bool) -> Result<(), Malformed> {
    if has_success {
        return Ok(());
    }
    Err(Malformed::at(
        0,
        format!("there are no operations to check: none of the {operations} invoked completed with ok"),
    ))
}

impl Event {
    /// Splits a two-element value. `shape` describes the expected form in the error.
    pub(crate) fn pair(&self, shape: &str) -> Result<(&Value, &Value), Malformed> {
        match self.value.as_array().map(Vec::as_slice) {
            Some([first, second]) => Ok((first, second)),
            _ => Err(self.malformed(shape)),
        }
    }

    pub(crate) fn malformed(&self, expected: &str) -> Malformed {
        Malformed { line: self.line, problem: format!("value: must be {expected}, not {}", quote(&self.value)) }
    }

    pub(crate) fn integer(&self) -> Result<i128, Malformed> {
        integer(&self.value).ok_or_else(|| self.malformed("an integer of at most 64 bits"))
    }
}

pub(crate) fn integer(value: &Value) -> Option<i128> {
    value.as_i64().map(i128::from).or_else(|| value.as_u64().map(i128::from))
}

/// Returns the items of a list, treating null as empty.
#[must_use]
pub fn items(value: &Value) -> Option<&[Value]> {
    if value.is_null() { Some(&[]) } else { value.as_array().map(Vec::as_slice) }
}

/// Returns a value as JSON, shortened to fit into a sentence.
#[must_use]
pub fn quote(value: &Value) -> String {
    shorten(value.to_string())
}

pub(crate) fn shorten(text: String) -> String {
    match text.char_indices().nth(QUOTED_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}
