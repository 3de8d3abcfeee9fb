//! Short descriptions of operations and states. Nothing here affects a verdict.

use std::collections::{BTreeSet, VecDeque};

use serde_json::Value;

use super::Object;
use super::operation::{Operation, Outcome};
use crate::items;

/// The number of characters kept at each end of a long text.
const EDGE_CHARS: usize = 20;
/// The maximum number of items listed from a collection.
const LISTED_ITEMS_MAX: usize = 5;

/// Elides the middle of a long text.
fn elide(text: &str) -> String {
    match (text.char_indices().nth(EDGE_CHARS), text.char_indices().nth_back(EDGE_CHARS - 1)) {
        (Some((head, _)), Some((tail, _))) if head + 1 < tail => format!("{}…{}", &text[..head], &text[tail..]),
        _ => text.to_owned(),
    }
}

/// Describes operations. Its function makes a piece of the history's text safe to show inside a sentence.
#[derive(Clone, Copy)]
pub struct Describer(pub fn(&str) -> String);

impl Describer {
    pub(super) fn value(self, value: &Value) -> String {
        self.0(&elide(&value.to_string()))
    }

    pub(super) fn process(self, operation: &Operation) -> String {
        self.0(&elide(operation.process.trim_matches('"')))
    }

    /// Returns a short label, such as `write 2`, `read → 2` or `cas 1→2`.
    pub(super) fn label(self, operation: &Operation) -> String {
        let (f, payload) = (operation.f, self.value(operation.payload()));
        match f {
            "read" | "get" | "dequeue" if operation.answer().is_some() => format!("{f} → {payload}"),
            "read" | "get" | "dequeue" | "acquire" | "release" => f.to_owned(),
            "cas" => {
                let result = if operation.outcome == Outcome::Mismatch { ": false" } else { "" };
                format!("cas {}→{payload}{result}", self.value(&operation.call.value[0]))
            }
            _ => format!("{f} {payload}"),
        }
    }

    /// Formats an operation for use in a sentence, with its process and the line of its completion.
    pub(super) fn cite(self, operation: &Operation) -> String {
        let line = operation.end.as_ref().unwrap_or(&operation.call).line;
        format!("“{}” (process {}, line {line})", self.label(operation), self.process(operation))
    }

    fn list(self, items: impl ExactSizeIterator<Item = String>) -> String {
        let more = items.len().saturating_sub(LISTED_ITEMS_MAX);
        let listed = items.take(LISTED_ITEMS_MAX).map(|item| self.0(&elide(&item))).collect::<Vec<_>>().join(", ");
        if more == 0 { listed } else { format!("{listed} and {more} more") }
    }
}

/// The state of an object while a linearization is replayed on it.
pub(super) enum State {
    Value(Value),
    Mutex(bool),
    Queue(VecDeque<String>),
    Set(BTreeSet<String>),
}

impl State {
    pub(super) fn new(object: Object, init: &Value) -> Self {
        match object {
            Object::Register | Object::CasRegister | Object::Kv => Self::Value(init.clone()),
            Object::Mutex => Self::Mutex(init.as_bool().unwrap_or(false)),
            Object::Queue => Self::Queue(items(init).unwrap_or_default().iter().map(Value::to_string).collect()),
            Object::Set => Self::Set(members(init)),
        }
    }

    pub(super) fn apply(&mut self, operation: &Operation) {
        let payload = operation.payload();
        match (self, operation.f) {
            (Self::Value(held), "append") => match (held, payload) {
                (Value::String(text), Value::String(more)) => text.push_str(more),
                (Value::Array(list), _) => list.push(payload.clone()),
                (held, Value::String(_)) => *held = payload.clone(),
                (held, _) => *held = Value::Array(vec![payload.clone()]),
            },
            (Self::Value(held), "cas") if *held != operation.call.value[0] => {}
            (Self::Value(held), _) => *held = payload.clone(),
            (Self::Mutex(held), f) => *held = f == "acquire",
            (Self::Queue(queue), "enqueue") => queue.push_back(payload.to_string()),
            (Self::Queue(queue), _) => _ = queue.pop_front(),
            (Self::Set(set), "add") => _ = set.insert(payload.to_string()),
            (Self::Set(_), _) => {}
        }
    }

    pub(super) const fn noun(&self) -> &'static str {
        match self {
            Self::Value(_) => "value",
            Self::Mutex(_) => "mutex",
            Self::Queue(_) => "queue",
            Self::Set(_) => "set",
        }
    }

    pub(super) fn text(&self, describer: Describer) -> String {
        match self {
            Self::Value(Value::String(text)) => describer.0(&Value::String(elide(text)).to_string()),
            Self::Value(Value::Array(items)) => format!("[{}]", describer.list(items.iter().map(Value::to_string))),
            Self::Value(held) => describer.value(held),
            Self::Mutex(held) => if *held { "held" } else { "free" }.to_owned(),
            Self::Queue(queue) => format!("[{}]", describer.list(queue.iter().cloned())),
            Self::Set(set) => format!("{{{}}}", describer.list(set.iter().cloned())),
        }
    }
}

/// Returns the items of a list as a set of JSON texts.
pub(super) fn members(list: &Value) -> BTreeSet<String> {
    items(list).unwrap_or_default().iter().map(Value::to_string).collect()
}
