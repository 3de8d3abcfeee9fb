//! The operations of a history.

use serde_json::Value;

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
    /// The line of the value.
    pub line: usize,
    /// The problem, in one sentence.
    pub problem: String,
}

impl Event {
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
pub(crate) fn items(value: &Value) -> Option<&[Value]> {
    if value.is_null() { Some(&[]) } else { value.as_array().map(Vec::as_slice) }
}

/// Returns a value as JSON, shortened to fit into a sentence.
#[must_use]
pub fn quote(value: &Value) -> String {
    let text = value.to_string();
    match text.char_indices().nth(QUOTED_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}
