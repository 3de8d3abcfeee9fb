//! An operation on a linearizable object.

use serde_json::Value;

use crate::{Event, Op};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    Ok,
    /// A `cas` found a different value.
    Mismatch,
    Failed,
    Unknown,
    /// Unknown but irrelevant, because the value it wrote was never read.
    Unseen,
}

#[derive(Clone)]
pub(super) struct Operation {
    pub(super) process: String,
    /// The key of the independent object that it uses, or null.
    pub(super) key: Value,
    pub(super) f: &'static str,
    pub(super) call: Event,
    pub(super) end: Option<Event>,
    pub(super) outcome: Outcome,
}

impl From<Op> for Operation {
    fn from(Op { process, key, f, call, end, outcome, .. }: Op) -> Self {
        let outcome = match outcome {
            crate::Outcome::Ok => Outcome::Ok,
            crate::Outcome::Failed => Outcome::Failed,
            crate::Outcome::Unknown => Outcome::Unknown,
        };
        Self { process, key, f, call, end, outcome }
    }
}

impl Operation {
    /// Returns the completion if it reports a definite result.
    pub(super) fn answer(&self) -> Option<&Event> {
        self.end.as_ref().filter(|_| matches!(self.outcome, Outcome::Ok | Outcome::Mismatch))
    }

    /// Returns whether the operation can have changed or observed anything.
    pub(super) fn is_relevant(&self) -> bool {
        self.answer().is_some() || (self.outcome == Outcome::Unknown && !matches!(self.f, "read" | "get"))
    }

    /// Returns whether the operation's completion carries a result.
    pub(super) fn is_query(&self) -> bool {
        matches!(self.f, "read" | "get" | "dequeue")
    }

    /// Returns the value that the operation writes or received.
    pub(super) fn payload(&self) -> &Value {
        match self.f {
            "cas" => &self.call.value[1],
            _ if self.is_query() => self.answer().map_or(&Value::Null, |end| &end.value),
            _ => &self.call.value,
        }
    }

    /// Returns the value that the operation observed, if its completion reveals one.
    pub(super) fn observed(&self) -> Option<&Value> {
        match (self.f, self.outcome) {
            ("cas", Outcome::Ok) => Some(&self.call.value[0]),
            (_, Outcome::Ok) if self.is_query() => Some(self.payload()),
            _ => None,
        }
    }

    /// Returns whether the operation can have stored a value.
    pub(super) fn may_write(&self) -> bool {
        !self.is_query() && !matches!(self.outcome, Outcome::Failed | Outcome::Mismatch)
    }
}

/// Returns the history as it stood before `event`. Indices are preserved.
pub(super) fn before(operations: &[Operation], event: u32) -> Vec<Operation> {
    let mut prefix = operations[..operations.partition_point(|it| it.call.order < event)].to_vec();
    for open in prefix.iter_mut().filter(|it| it.answer().is_some_and(|end| end.order >= event)) {
        (open.end, open.outcome) = (None, Outcome::Unknown);
    }
    prefix
}
