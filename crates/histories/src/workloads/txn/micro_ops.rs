//! The steps of a transaction in a compact form. As JSON values, they would be most of the memory of a long history.

use std::borrow::Cow;
use std::fmt;

use serde_json::Value;

use crate::op::{items, shorten};
use crate::{Event, Op};

/// The kind of object that transactions work on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Datatype {
    /// Lists, with `["append", key, element]` and `["r", key, list]`.
    List,
    /// Registers, with `["w", key, value]` and `["r", key, value]`.
    Register,
}

impl Datatype {
    /// Returns the name of the step that writes to it.
    pub(super) const fn verb(self) -> &'static str {
        match self {
            Self::List => "append",
            Self::Register => "w",
        }
    }
}

/// A JSON value in 16 bytes, where a [`Value`] takes 72.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Datum {
    Null,
    Integer(i64),
    Other(Box<Other>),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Other {
    List(Box<[Datum]>),
    Json(Box<str>),
}

impl Datum {
    pub fn new(value: &Value) -> Self {
        match (value, value.as_i64()) {
            (Value::Null, _) => Self::Null,
            (_, Some(integer)) => Self::Integer(integer),
            (Value::Array(items), _) => Self::Other(Box::new(Other::List(items.iter().map(Self::new).collect()))),
            _ => Self::Other(Box::new(Other::Json(value.to_string().into()))),
        }
    }

    /// Returns the items of a list, treating null as empty.
    pub fn items(&self) -> Option<&[Self]> {
        match self {
            Self::Null => Some(&[]),
            Self::Integer(_) => None,
            Self::Other(other) => match &**other {
                Other::List(items) => Some(items),
                Other::Json(_) => None,
            },
        }
    }
}

/// Formats items as a JSON array.
pub(super) fn array(items: &[impl fmt::Display]) -> String {
    format!("[{}]", items.iter().map(ToString::to_string).collect::<Vec<_>>().join(","))
}

impl fmt::Display for Datum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Null => f.write_str("null"),
            Self::Integer(integer) => integer.fmt(f),
            Self::Other(other) => match &**other {
                Other::List(items) => f.write_str(&array(items)),
                Other::Json(text) => f.write_str(text),
            },
        }
    }
}

/// Returns a datum as JSON, shortened to fit into a sentence.
pub(super) fn quote(datum: &Datum) -> String {
    shorten(datum.to_string())
}

/// A step as it is written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct MicroOp {
    /// The datatype that it writes to, or `None` for a read.
    pub(super) writes: Option<Datatype>,
    pub(super) key: Datum,
    pub(super) value: Datum,
}

impl MicroOp {
    fn parse(step: &Value) -> Option<Self> {
        let (f, key, value) = match items(step)? {
            [f, key, value] => (f, key, value),
            [f, key] => (f, key, &Value::Null),
            _ => return None,
        };
        Some(Self { writes: written_by(f)?, key: Datum::new(key), value: Datum::new(value) })
    }
}

impl fmt::Display for MicroOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[\"{}\",{},{}]", self.writes.map_or("r", Datatype::verb), self.key, self.value)
    }
}

/// Looks up the name of a step. The inner `None` is a read.
fn written_by(f: &Value) -> Option<Option<Datatype>> {
    const NAMES: [(&str, Option<Datatype>); 5] = [
        ("r", None),
        ("append", Some(Datatype::List)),
        ("w", Some(Datatype::Register)),
        ("read", None),
        ("write", Some(Datatype::Register)),
    ];
    let f = f.as_str()?.trim().trim_start_matches(':');
    NAMES.iter().find(|(name, _)| f.eq_ignore_ascii_case(name)).map(|&(_, datatype)| datatype)
}

/// Returns whether a value is a list of micro-operations, such as `[["r", 1, null], ["w", 2, 5]]`.
#[must_use]
pub fn is_transaction(value: &Value) -> bool {
    let is_step = |step: &Value| match items(step) {
        Some([f, _, _]) => written_by(f).is_some(),
        Some([f, _]) => written_by(f) == Some(None),
        _ => false,
    };
    value.as_array().is_some_and(|steps| !steps.is_empty() && steps.iter().all(is_step))
}

/// Returns whether a history's transactions append, or else only read and get lists.
pub(crate) fn has_lists(history: &[Op]) -> bool {
    let all_steps = || history.iter().filter_map(Op::steps);
    let is_list = |step: &MicroOp| step.value != Datum::Null && step.value.items().is_some();
    match all_steps().find_map(|steps| steps.iter().find_map(|step| step.writes)) {
        Some(datatype) => datatype == Datatype::List,
        None => all_steps().any(|steps| steps.iter().any(is_list)),
    }
}

impl Op {
    /// Returns the event that has a transaction's steps: its result, or else its invocation.
    pub(super) fn latest_steps(&self) -> &Event {
        self.result().unwrap_or(&self.call)
    }

    /// Returns the steps of a transaction, or `None` if its value has another form.
    pub(super) fn steps(&self) -> Option<Cow<'_, [MicroOp]>> {
        if let Some(steps) = &self.micro_ops {
            return Some(Cow::Borrowed(steps));
        }
        let values = self.latest_steps().value.as_array()?;
        let mut steps = Vec::with_capacity(values.len());
        for value in values {
            steps.push(MicroOp::parse(value)?);
        }
        Some(steps.into())
    }

    /// Shrinks a completed transaction to a fraction of its memory. Its events' values become null, and only the checkers of
    /// transactions can still read it.
    pub fn compact(&mut self) {
        let Some(steps) = self.steps() else { return };
        self.micro_ops = Some(steps.into_owned().into());
        self.call.value = Value::Null;
        if let Some(end) = &mut self.end {
            end.value = Value::Null;
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_datum_is_small_and_prints_as_its_json() {
        assert_eq!(size_of::<Datum>(), 16);
        let value = json!([null, -1, u64::MAX, 1.5, "a\"", [], [[true]], {"a": [1]}]);
        assert_eq!(Datum::new(&value).to_string(), value.to_string());
    }
}
