//! From text to operations: each invocation is paired with its completion.

use std::collections::BTreeMap;

use serde_json::{Map, Value};

use super::entries::{self, fold, word};
use super::times::Times;
use super::{Format, Object, at_line};
use lab::error::InputError;
use lab::json;

/// The most operations of a history. The checker takes twice as many: each key may need one for its first value.
pub(super) const OPERATIONS_MAX: usize = check::operations::OPERATIONS_MAX as usize / 2;
/// The most processes that wait for a completion at once.
const OPEN_MAX: usize = 10_000;
/// Jepsen's fields besides those that the check reads.
const OTHER_FIELDS: [&str; 3] = ["index", "error", "node"];

/// An invocation or a completion.
#[derive(Clone)]
pub(super) struct Event {
    /// Its place among all events, from 1; a line of EDN may have several.
    pub(super) order: u32,
    pub(super) line: usize,
    pub(super) value: Value,
}

impl Event {
    /// The halves of a value that must look like `shape`.
    pub(super) fn pair(&self, shape: &str) -> Result<(&Value, &Value), InputError> {
        match self.value.as_array().map(Vec::as_slice) {
            Some([first, second]) => Ok((first, second)),
            _ => Err(at_line(self.line, format!("value: must be {shape}, not {}", self.value))),
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    Ok,
    /// A `cas` found another value.
    Mismatch,
    Failed,
    Unknown,
    /// Unknown, and of no consequence: nobody read what it wrote.
    Unseen,
}

#[derive(Clone)]
pub(super) struct Operation {
    pub(super) process: String,
    /// The key of the independent object that it uses; otherwise null.
    pub(super) key: Value,
    pub(super) f: &'static str,
    pub(super) call: Event,
    pub(super) end: Option<Event>,
    pub(super) outcome: Outcome,
}

impl Operation {
    /// The completion, if it says what happened.
    pub(super) fn answer(&self) -> Option<&Event> {
        self.end.as_ref().filter(|_| matches!(self.outcome, Outcome::Ok | Outcome::Mismatch))
    }

    /// Whether it can have changed or seen anything.
    pub(super) fn matters(&self) -> bool {
        self.answer().is_some() || (self.outcome == Outcome::Unknown && !matches!(self.f, "read" | "get"))
    }

    /// Whether its completion carries a result.
    pub(super) fn is_query(&self) -> bool {
        matches!(self.f, "read" | "get" | "dequeue")
    }

    /// The value that it writes or has received.
    pub(super) fn payload(&self) -> &Value {
        match self.f {
            "cas" => &self.call.value[1],
            _ if self.is_query() => self.answer().map_or(&Value::Null, |end| &end.value),
            _ => &self.call.value,
        }
    }

    /// The value that it found, if its completion says so.
    pub(super) fn observed(&self) -> Option<&Value> {
        match (self.f, self.outcome) {
            ("cas", Outcome::Ok) => Some(&self.call.value[0]),
            (_, Outcome::Ok) if self.is_query() => Some(self.payload()),
            _ => None,
        }
    }

    /// Whether it can have stored a value.
    pub(super) fn may_write(&self) -> bool {
        !self.is_query() && !matches!(self.outcome, Outcome::Failed | Outcome::Mismatch)
    }
}

/// A history as it is written, before a model gives it a meaning.
pub(super) struct Paired {
    /// In the order of their invocations.
    pub(super) operations: Vec<Operation>,
    /// Lines without an event of a client.
    pub(super) skipped_lines: usize,
    pub(super) warnings: Vec<String>,
}

#[derive(Default)]
struct Pairing {
    object: Option<Object>,
    operations: Vec<Operation>,
    /// Every client so far, with the operation that it waits for.
    clients: BTreeMap<String, Option<usize>>,
    waiting: usize,
    events: u32,
    skipped: usize,
    times: Times,
    /// Whether any result has the field `value`. Some serializers omit a null.
    has_results: bool,
    /// The complaint about the first result that has other fields instead.
    misnamed_result: Option<InputError>,
}

/// Removes a field, in whatever case its name is written.
fn take(entry: &mut Map<String, Value>, name: &str) -> Option<Value> {
    entry.swap_remove(name).or_else(|| {
        let written = entry.keys().find(|key| key.len() >= name.len() && fold(key) == name)?.clone();
        entry.swap_remove(&written)
    })
}

/// The fields that are left of an entry and are not Jepsen's.
fn unknown_fields(entry: &Map<String, Value>) -> Vec<&str> {
    entry.keys().map(String::as_str).filter(|name| !OTHER_FIELDS.contains(&fold(name).as_str())).collect()
}

fn missing_value(line: usize, entry: &Map<String, Value>) -> InputError {
    match unknown_fields(entry).join(", ").as_str() {
        "" => at_line(line, "value: is missing"),
        others => at_line(line, format!("value: is missing; is it under another name ({others})?")),
    }
}

/// The complaint about a function that `object`, or every model, lacks.
pub(super) fn unknown_function(line: usize, f: &Value, object: Option<Object>) -> InputError {
    let workload = match word(f).as_str() {
        "txn" => "transaction histories are not supported, and ",
        "transfer" => "bank histories are not supported, and ",
        "inc" | "incr" | "increment" | "dec" | "decr" | "decrement" => "counter histories are not supported, and ",
        _ => "",
    };
    let problem = match object {
        Some(object) => format!("this model has no {f}; it has {}", object.functions().join(", ")),
        None => format!("no model has {f}; they have {}", Object::FUNCTIONS.join(", ")),
    };
    at_line(line, format!("f: {workload}{problem}"))
}

impl Pairing {
    fn add(&mut self, line: usize, entry: Value) -> Result<(), InputError> {
        let refuse = |problem: String| Err(at_line(line, problem));
        let Value::Object(mut entry) = entry else {
            return refuse(format!("an operation has process, type, f and value; this is {}", json::kind_of(&entry)));
        };
        let mut field = |name: &str| take(&mut entry, name).ok_or_else(|| at_line(line, format!("{name}: is missing")));
        let process = field("process")?;
        if word(&process) == "nemesis" {
            self.skipped += 1;
            return Ok(());
        }
        if !process.is_number() && !process.is_string() {
            return refuse(format!("process: must be a number or a name, not {process}"));
        }
        let (is_named, process) = (process.is_string(), process.to_string());
        let (written_kind, written_f) = (field("type")?, field("f")?);
        let (kind, f) = (word(&written_kind), word(&written_f));
        let f = Object::FUNCTIONS.into_iter().find(|known| f == *known);
        // A fault injector logs `info` without ever invoking anything.
        if kind == "info" && !self.clients.contains_key(&process) && (is_named || f.is_none()) {
            self.skipped += 1;
            return Ok(());
        }
        let f = f.ok_or_else(|| unknown_function(line, &written_f, self.object))?;
        let [value, key, time] = ["value", "key", "time"].map(|name| take(&mut entry, name));
        match (kind.as_str(), f, &value) {
            ("invoke", "write" | "cas" | "put" | "append" | "enqueue" | "add", None) => {
                return Err(missing_value(line, &entry));
            }
            ("ok", "read" | "get" | "dequeue", Some(_)) => self.has_results = true,
            ("ok", "read" | "get" | "dequeue", None) if !unknown_fields(&entry).is_empty() => {
                self.misnamed_result.get_or_insert_with(|| missing_value(line, &entry));
            }
            _ => {}
        }
        let (mut value, mut key) = (value.unwrap_or_default(), key.unwrap_or_default());
        value.sort_all_objects();
        key.sort_all_objects();
        self.events += 1;
        let event = Event { order: self.events, line, value };
        let (index, outcome) = match kind.as_str() {
            "invoke" => (self.invoke(process, f, key, event)?, Outcome::Unknown),
            "ok" => (self.complete(&process, f, &key, event)?, Outcome::Ok),
            "fail" => (self.complete(&process, f, &key, event)?, Outcome::Failed),
            "info" => (self.complete(&process, f, &key, event)?, Outcome::Unknown),
            _ => return refuse(format!("type: must be invoke, ok, fail or info, not {written_kind}")),
        };
        self.operations[index].outcome = outcome;
        self.times.add(index, line, time.unwrap_or_default());
        Ok(())
    }

    /// Starts an operation, and returns its index.
    fn invoke(&mut self, process: String, f: &'static str, key: Value, call: Event) -> Result<usize, InputError> {
        let index = self.operations.len();
        let problem = if let Some(open) = self.clients.insert(process.clone(), Some(index)).flatten() {
            format!("process {process} still waits for its operation of line {}", self.operations[open].call.line)
        } else if index >= OPERATIONS_MAX {
            format!("there are more than {OPERATIONS_MAX} operations")
        } else if self.waiting >= OPEN_MAX {
            format!("more than {OPEN_MAX} processes wait at once")
        } else {
            self.waiting += 1;
            self.operations.push(Operation { process, key, f, call, end: None, outcome: Outcome::Unknown });
            return Ok(index);
        };
        Err(at_line(call.line, problem))
    }

    /// Ends the operation that a process waits for, and returns its index.
    fn complete(&mut self, process: &str, f: &str, key: &Value, end: Event) -> Result<usize, InputError> {
        let refuse = |problem: String| Err(at_line(end.line, problem));
        let Some(index) = self.clients.get_mut(process).and_then(Option::take) else {
            return refuse(format!("process {process} completes an operation that it has not invoked"));
        };
        let open = &mut self.operations[index];
        if open.f != f {
            return refuse(format!(
                "process {process} completes {f}, but invoked {} on line {}",
                open.f, open.call.line
            ));
        }
        if !key.is_null() && *key != open.key {
            return refuse(format!("the key is {key}, but {} was asked for", open.key));
        }
        self.waiting -= 1;
        open.end = Some(end);
        Ok(index)
    }
}

/// Pairs the events of a history. `object` only words the complaint about a function that no model has.
pub(super) fn pair(text: &str, format: Format, object: Option<Object>) -> Result<Paired, InputError> {
    let mut pairing = Pairing { object, ..Pairing::default() };
    let skipped = entries::read(text, format, &mut |line, entry| pairing.add(line, entry))?;
    if !pairing.has_results
        && let Some(error) = pairing.misnamed_result
    {
        return Err(error);
    }
    let mut warnings = Vec::new();
    warnings.extend(pairing.times.check()?);
    warnings.extend(skipped.first_repeat.map(|line| {
        format!("line {line}: from here on operations name no logger, and are skipped as the checker's report")
    }));
    Ok(Paired { operations: pairing.operations, skipped_lines: skipped.lines + pairing.skipped, warnings })
}

/// The items of a list; null is an empty one.
pub(super) fn items(value: &Value) -> Option<&[Value]> {
    if value.is_null() { Some(&[]) } else { value.as_array().map(Vec::as_slice) }
}

/// The history as it stood before an event. Indices stay the same.
pub(super) fn before(operations: &[Operation], event: u32) -> Vec<Operation> {
    let mut prefix = operations[..operations.partition_point(|it| it.call.order < event)].to_vec();
    for open in prefix.iter_mut().filter(|it| it.answer().is_some_and(|end| end.order >= event)) {
        (open.end, open.outcome) = (None, Outcome::Unknown);
    }
    prefix
}
