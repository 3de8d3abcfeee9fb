//! The history of a test, as operations for the checkers and as text in Jepsen's JSON format.

use std::collections::BTreeMap;

use histories::errors::{KEY_DOES_NOT_EXIST, PRECONDITION_FAILED};
use histories::performance::Timings;
use histories::{Completion, Event, Locator, Op, Outcome, Workload};
use serde_json::{Value, json};

use crate::node::Invocation;
use crate::numbers;
use crate::settings::{Role, Test};

/// The load stops at this size, which leaves room for the final reads within the limits of `check-history`.
const BYTES_MAX: usize = 48 << 20;
/// The final reads stop at this size.
const FINAL_BYTES_MAX: usize = 62 << 20;

/// The outcomes of the operations with one function.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FunctionStats {
    /// The number that succeeded.
    pub ok: u64,
    /// The number that certainly had no effect, including reads that timed out.
    pub fail: u64,
    /// The number with an unknown outcome.
    pub info: u64,
    /// Among the failures, the number of `cas` requests that found another value or none.
    pub(crate) mismatched: u64,
}

/// Everything that the clients asked and were told.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// One JSON event per line.
    pub text: String,
    /// The operations in invocation order. An event's order is its line.
    pub ops: Vec<Op>,
    /// The outcomes by function.
    pub stats: BTreeMap<&'static str, FunctionStats>,
    /// The times of the operations and the partitions.
    pub timings: Timings,
    /// The operations with a malformed reply, each with the problem.
    pub(crate) malformed: Vec<(usize, String)>,
    /// The time of each line.
    times_us: Vec<u64>,
    /// Each client's open operation.
    open: BTreeMap<u32, usize>,
}

impl History {
    fn append(&mut self, time_us: u64, mut entry: Value) -> Event {
        self.times_us.push(time_us);
        entry["time"] = (time_us * 1_000).into();
        self.timings.add(&entry);
        self.text += &numbers::unwrap_text(&entry.to_string());
        self.text.push('\n');
        Event { order: self.times_us.len() as u32, line: self.times_us.len(), value: entry["value"].take() }
    }

    pub(crate) fn invoke(&mut self, test: &Test, client: u32, time_us: u64, invocation: &Invocation) {
        let &Invocation { f, ref value, is_final } = invocation;
        let (name, node) = (test.name(test.id(Role::Client(client))), test.name(test.server_of(client)));
        let mut entry = json!({"process": name, "node": node, "type": "invoke", "f": f, "value": value});
        if is_final {
            entry["final?"] = true.into();
        }
        let mut op = Op::invoked(format!("{name} at {node}"), f, self.append(time_us, entry), Locator::Line);
        op.is_final = is_final;
        self.open.insert(client, self.ops.len());
        self.ops.push(op);
    }

    pub(crate) fn complete(&mut self, test: &Test, client: u32, time_us: u64, completion: &Completion) {
        let Some(index) = self.open.remove(&client) else { return };
        let Op { f, ref call, .. } = self.ops[index];
        let (value, code, error) = match completion {
            Completion::Ok(value) => (value, None, None),
            Completion::Error(body) => {
                let text = body["text"].as_str().map(|text| format!(": {text}")).unwrap_or_default();
                (&call.value, body["code"].as_u64(), Some(format!("error {}{text}", body["code"])))
            }
            Completion::Malformed(problem) => {
                self.malformed.push((index, problem.clone()));
                (&call.value, None, Some("a malformed reply".to_owned()))
            }
            Completion::Timeout => {
                (&call.value, None, Some(format!("no reply within {} ms", test.timeout_us() / 1_000)))
            }
        };
        let (stats, outcome) = (self.stats.entry(f).or_default(), completion.outcome(f));
        let (kind, count) = match outcome {
            Outcome::Ok => ("ok", &mut stats.ok),
            Outcome::Failed => ("fail", &mut stats.fail),
            Outcome::Unknown => ("info", &mut stats.info),
        };
        *count += 1;
        stats.mismatched += u64::from(f == "cas" && matches!(code, Some(KEY_DOES_NOT_EXIST | PRECONDITION_FAILED)));
        let (name, node) = (test.name(test.id(Role::Client(client))), test.name(test.server_of(client)));
        let mut entry = json!({"process": name, "node": node, "type": kind, "f": f, "value": value});
        if let Some(error) = error {
            entry["error"] = error.as_str().into();
            self.ops[index].error = Some(error.into());
        }
        if self.ops[index].is_final {
            entry["final?"] = true.into();
        }
        let mut end = self.append(time_us, entry);
        if test.workload == Workload::LinKv {
            numbers::round_whole_doubles(&mut end.value);
        }
        (self.ops[index].end, self.ops[index].outcome) = (Some(end), outcome);
        if f == "txn" {
            self.ops[index].compact();
        }
    }

    pub(crate) fn add_fault(&mut self, time_us: u64, f: &str, value: &Value) {
        self.append(time_us, json!({"process": "nemesis", "type": "info", "f": f, "value": value}));
    }

    /// Returns the number of lines.
    pub(crate) fn lines(&self) -> usize {
        self.times_us.len()
    }

    /// Returns the time of a line, counted from 1.
    #[must_use]
    pub fn time_us(&self, line: usize) -> Option<u64> {
        self.times_us.get(line.checked_sub(1)?).copied()
    }

    /// Returns the time between two events.
    pub(crate) fn span_us(&self, from: u32, until: u32) -> u64 {
        self.times_us[until as usize - 1] - self.times_us[from as usize - 1]
    }

    pub(crate) fn has_open_operations(&self) -> bool {
        !self.open.is_empty()
    }

    pub(crate) fn has_room_for_final_reads(&self) -> bool {
        self.text.len() < FINAL_BYTES_MAX
    }

    pub(crate) fn is_full(&self) -> bool {
        self.text.len() >= BYTES_MAX
    }
}
