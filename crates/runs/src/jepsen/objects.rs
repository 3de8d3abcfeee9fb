//! What operations mean for each kind of object, in the terms of a model that the checker can run.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use check::At;
use check::linearizability::{Model, decide};
use check::models::{Register, RegisterOp, RegisterRet};
use check::operations::{History, OpId};
use serde_json::Value;
use sim::NodeId;
use sim::order::sorted_pairs;

use super::models::{Kv, KvOp, Queue, Set, SetOp};
use super::read::{OPERATIONS_MAX, Operation, Outcome};
use super::{Report, at_line};
use crate::error::InputError;

/// Numbers for values, in order of appearance.
#[derive(Default)]
struct Numbers(BTreeMap<String, u32>);

impl Numbers {
    fn of(&mut self, value: &Value) -> u32 {
        let next = self.0.len() as u32;
        *self.0.entry(value.to_string()).or_insert(next)
    }
}

/// A `write` or `add` that may have happened, and whose value nobody read, explains nothing and only slows the search
/// down. That does not hold beside a `cas`, which depends on values without returning them.
pub(super) fn drop_unseen(operations: &mut [Operation]) {
    if operations.iter().any(|operation| operation.f == "cas") {
        return;
    }
    let mut seen = BTreeSet::new();
    for end in operations.iter().filter(|operation| operation.f == "read").filter_map(Operation::answer) {
        seen.extend(items(&end.value).unwrap_or_default().iter().chain([&end.value]).map(Value::to_string));
    }
    for operation in operations.iter_mut().filter(|operation| matches!(operation.f, "write" | "add")) {
        if operation.outcome == Outcome::Unknown && !seen.contains(&operation.call.value.to_string()) {
            operation.outcome = Outcome::Failed;
        }
    }
}

/// Checks the operations that matter. `setup` runs before them and makes the initial state; `meaning` gives an operation's
/// counterpart in the model and the answer that it must get if it was answered.
fn judge<M: Model>(
    operations: &[Operation],
    setup: Vec<(M::Op, M::Ret)>,
    mut meaning: impl FnMut(&Operation) -> Result<(M::Op, M::Ret), InputError>,
    state_words: usize,
    states_max: u64,
) -> Result<Report, InputError> {
    // Only the order of events counts.
    let at = At { step: 0, time_us: 0 };
    let id = |position: usize| OpId { at_us: position as u64, node: NodeId(0), ordinal: 0 };
    let (mut history, first) = (History::default(), setup.len());
    for (position, (op, ret)) in setup.into_iter().enumerate() {
        history.invoke(id(position), at, op);
        history.answer(id(position), at, ret);
    }
    let kept: Vec<&Operation> = operations.iter().filter(|operation| operation.matters()).collect();
    let events = (0..).zip(&kept).flat_map(|(index, operation)| {
        std::iter::once(&operation.call).chain(&operation.end).map(move |event| (event.order, index))
    });
    let mut rets = Vec::new();
    for (order, index) in sorted_pairs(events) {
        let (operation, id) = (kept[index as usize], id(first + index as usize));
        if order == operation.call.order {
            let (op, ret) = meaning(operation)?;
            history.invoke(id, at, op);
            rets.push(ret);
        } else if operation.answer().is_some() {
            history.answer(id, at, rets[index as usize].clone());
        } else {
            history.give_up(id, at);
        }
    }
    let decision = decide::<M>(&history, states_max, state_words as u64);
    let unexplained = decision.unexplained.and_then(|position| kept[position as usize - first].answer());
    Ok(Report {
        linearizable: if unexplained.is_some() { Some(false) } else { decision.complete.then_some(true) },
        operations: operations.len(),
        states: decision.explored,
        first_unexplained: unexplained.map(|event| event.line),
        complete: decision.complete,
    })
}

pub(super) fn register(operations: &[Operation], init: &Value, states_max: u64) -> Result<Report, InputError> {
    let mut numbers = Numbers::default();
    let mut number = |value: &Value| i64::from(numbers.of(value));
    let setup = vec![(RegisterOp::Write(number(init)), RegisterRet::Written)];
    let meaning = |operation: &Operation| match operation.f {
        "read" => Ok((RegisterOp::Read, RegisterRet::Value(operation.answer().map(|end| number(&end.value))))),
        "write" => Ok((RegisterOp::Write(number(&operation.call.value)), RegisterRet::Written)),
        _ => {
            let (from, to) = operation.call.pair("[from, to]")?;
            let swapped = RegisterRet::Set(operation.outcome == Outcome::Ok);
            Ok((RegisterOp::CompareAndSet(Some(number(from)), number(to)), swapped))
        }
    };
    judge::<Register>(operations, setup, meaning, 0, states_max)
}

/// A mutex is a register that is swapped between 0 and 1.
pub(super) fn mutex(operations: &[Operation], init: &Value, states_max: u64) -> Result<Report, InputError> {
    if !init.is_null() && !init.is_boolean() {
        return Err(InputError::new("init", "must be true (the mutex is held) or false"));
    }
    let setup = vec![(RegisterOp::Write(i64::from(init.as_bool().unwrap_or(false))), RegisterRet::Written)];
    let meaning = |operation: &Operation| {
        let held = i64::from(operation.f == "acquire");
        Ok((RegisterOp::CompareAndSet(Some(1 - held), held), RegisterRet::Set(true)))
    };
    judge::<Register>(operations, setup, meaning, 0, states_max)
}

/// The items of a list; null is an empty one.
fn items(value: &Value) -> Option<&[Value]> {
    if value.is_null() { Some(&[]) } else { value.as_array().map(Vec::as_slice) }
}

fn first_items(init: &Value) -> Result<&[Value], InputError> {
    let items = items(init).filter(|items| items.len() < OPERATIONS_MAX);
    items.ok_or_else(|| InputError::new("init", "must be a list, such as [1,2]"))
}

pub(super) fn queue(operations: &[Operation], init: &Value, states_max: u64) -> Result<Report, InputError> {
    let mut numbers = Numbers::default();
    let setup: Vec<_> = first_items(init)?.iter().map(|item| (Some(numbers.of(item)), None)).collect();
    let (mut length, mut longest) = (setup.len(), setup.len());
    for operation in operations.iter().filter(|operation| operation.matters()) {
        let took = operation.answer().is_some_and(|end| !end.value.is_null());
        length = if operation.f == "enqueue" { length + 1 } else { length.saturating_sub(usize::from(took)) };
        longest = longest.max(length);
    }
    let meaning = |operation: &Operation| match (operation.f, &operation.call.value) {
        ("enqueue", Value::Null) => Err(at_line(operation.call.line, "value: null stands for an empty queue")),
        ("enqueue", value) => Ok((Some(numbers.of(value)), None)),
        _ => Ok((None, operation.answer().filter(|end| !end.value.is_null()).map(|end| numbers.of(&end.value)))),
    };
    judge::<Queue>(operations, setup, meaning, longest, states_max)
}

pub(super) fn set(operations: &[Operation], init: &Value, states_max: u64) -> Result<Report, InputError> {
    let mut numbers = Numbers::default();
    let setup = first_items(init)?.iter().map(|item| (SetOp::Add(numbers.of(item)), true)).collect();
    // What is added gets the low numbers, because it needs a bit in every state.
    for add in operations.iter().filter(|operation| operation.f == "add") {
        numbers.of(&add.call.value);
    }
    let words = numbers.0.len() / 32;
    let meaning = |operation: &Operation| match operation.answer().filter(|_| operation.f == "read") {
        None => Ok((SetOp::Add(numbers.of(&operation.call.value)), true)),
        Some(end) => {
            let members = items(&end.value).ok_or_else(|| at_line(end.line, "value: must be a list of members"))?;
            let mut members: Vec<u32> = members.iter().map(|member| numbers.of(member)).collect();
            members.sort_unstable();
            Ok((SetOp::Read(members.into()), true))
        }
    };
    judge::<Set>(operations, setup, meaning, words, states_max)
}

/// The key of an operation, and what it writes or has read.
fn keyed(operation: &Operation) -> Result<(&Value, &Value), InputError> {
    let event = operation.answer().filter(|_| operation.f == "get").unwrap_or(&operation.call);
    let (key, value) = event.pair("[key, value]")?;
    match operation.call.value.get(0) {
        Some(asked) if asked != key => Err(at_line(event.line, format!("the key is {key}, but {asked} was asked for"))),
        _ => Ok((key, value)),
    }
}

/// A value as bytes, such that appending is concatenation. The marks are bytes that UTF-8 does not use.
fn bytes(f: &str, value: &Value, of_list: bool) -> Vec<u8> {
    let marked = |mark: u8, value: &Value| [&[mark], value.to_string().as_bytes(), &[mark]].concat();
    match value {
        _ if of_list && f == "append" => marked(0xfe, value),
        Value::Array(items) => items.iter().flat_map(|item| marked(0xfe, item)).collect(),
        Value::String(text) => text.clone().into_bytes(),
        Value::Null => Vec::new(),
        _ => marked(0xff, value),
    }
}

pub(super) fn kv(operations: &[Operation], init: &Value, states_max: u64) -> Result<Report, InputError> {
    let (mut keys, mut lists) = (Numbers::default(), BTreeSet::new());
    let mut reads: Vec<BTreeSet<Vec<u8>>> = Vec::new();
    for operation in operations.iter().filter(|operation| operation.matters()) {
        let (key, value) = keyed(operation)?;
        let key = keys.of(key);
        reads.resize_with(keys.0.len(), BTreeSet::new);
        if operation.f == "get" {
            reads[key as usize].insert(bytes("get", value, false));
        }
        if value.is_array() {
            lists.insert(key);
        }
    }
    let reads: Vec<Rc<[Vec<u8>]>> = reads.into_iter().map(|reads| reads.into_iter().collect()).collect();
    let op = |key: u32, f, bytes| (KvOp { key, f, bytes, reads: reads[key as usize].clone() }, true);
    let init: Rc<[u8]> = bytes("put", init, false).into();
    let setup = (0..reads.len() as u32).map(|key| op(key, "put", init.clone())).collect();
    let meaning = |operation: &Operation| {
        let (key, value) = keyed(operation)?;
        let key = keys.of(key);
        Ok(op(key, operation.f, bytes(operation.f, value, lists.contains(&key)).into()))
    };
    judge::<Kv>(operations, setup, meaning, 0, states_max)
}
