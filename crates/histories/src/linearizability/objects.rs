//! Translates the operations of each object type into a model that the checker can run.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use check::At;
use check::linearizability::{Decision, Model, decide, linearize};
use check::operations::{History, OpId};
use serde_json::Value;
use sim::NodeId;
use sim::order::sorted_pairs;

use super::fifo::Fifo;
use super::grow_set::GrowSet;
use super::models::{Kv, KvOp, Queue, RegisterOp, Registers};
use super::operation::{Operation, Outcome, before};
use super::{Object, Report};
use crate::keys::{self, Interner};
use crate::{InitError, OPERATIONS_MAX, items};

/// The result to search for, with its budget in states.
#[derive(Clone, Copy)]
pub(super) enum Goal {
    Verdict(u64),
    /// A linearization of operations that all have the same key.
    Order(u64),
}

/// The result of a search. Operations are given by index.
pub(super) struct Solution {
    pub(super) report: Report,
    pub(super) unexplained: Option<usize>,
    pub(super) order: Option<Vec<usize>>,
}

impl Solution {
    fn new(
        all: &[Operation],
        states: u64,
        complete: bool,
        unexplained: Option<usize>,
        order: Option<Vec<usize>>,
    ) -> Self {
        let linearizable = if unexplained.is_some() { Some(false) } else { complete.then_some(true) };
        let first_unexplained = unexplained.and_then(|index| all[index].answer()).map(|event| event.line);
        let report = Report { linearizable, operations: all.len(), states, first_unexplained, complete };
        Self { report, unexplained, order }
    }
}

/// Checks a whole history. Observing a value that was never written is a violation regardless of
/// the budget, so only the events before it are searched.
pub(super) fn verdict(
    operations: &[Operation],
    object: Object,
    init: &Value,
    states_max: u64,
) -> Result<Solution, InitError> {
    let Some((event, index)) = first_unwritten(operations, object, init) else {
        return solve_each_key(operations, object, init, states_max);
    };
    let Solution { report, unexplained, .. } = solve_each_key(&before(operations, event), object, init, states_max)?;
    Ok(Solution::new(operations, report.states, report.complete, unexplained.or(Some(index)), None))
}

/// Finds the first completion that observed a value that no earlier invocation can have stored.
/// Returns its event and its operation's index.
fn first_unwritten(operations: &[Operation], object: Object, init: &Value) -> Option<(u32, usize)> {
    let identity = |value: &Value| match object {
        Object::Kv => encode("put", value, false),
        _ => value.to_string().into_bytes(),
    };
    let initial = match object {
        Object::Mutex | Object::Set => return None,
        Object::Queue => [items(init)?, &[Value::Null]].concat(),
        _ => vec![init.clone()],
    };
    let mut first_values = BTreeSet::new();
    first_values.extend(initial.iter().map(identity));
    let (mut keys, mut appended, mut written) = (Interner::default(), BTreeSet::new(), BTreeMap::new());
    for operation in operations.iter().filter(|operation| operation.may_write()) {
        let key = keys.of(&operation.key);
        if operation.f == "append" {
            appended.insert(key);
        }
        written.entry((key, identity(operation.payload()))).or_insert(operation.call.order);
    }
    let unwritten = operations.iter().enumerate().filter_map(|(index, operation)| {
        let (seen, end) = (identity(operation.observed()?), operation.answer()?.order);
        let key = keys.of(&operation.key);
        let is_possible = appended.contains(&key)
            || first_values.contains(&seen)
            || written.get(&(key, seen)).is_some_and(|&invoked| invoked < end);
        (!is_possible).then_some((end, index))
    });
    unwritten.min()
}

/// Groups operation indices by key, with the keys in order of first appearance.
pub(super) fn by_key(operations: &[Operation]) -> Vec<Vec<usize>> {
    keys::group(&mut operations.iter().map(|operation| &operation.key))
}

/// Like [`solve`], for any number of keys. Queues and sets are solved one key at a time, each with
/// its share of the remaining budget.
fn solve_each_key(
    operations: &[Operation],
    object: Object,
    init: &Value,
    states_max: u64,
) -> Result<Solution, InitError> {
    if !matches!(object, Object::Queue | Object::Set) || operations.iter().all(|operation| operation.key.is_null()) {
        return solve(operations, object, init, Goal::Verdict(states_max));
    }
    let (parts, mut states, mut complete, mut violations) = (by_key(operations), 0, true, Vec::new());
    for (done, indices) in parts.iter().enumerate() {
        let part: Vec<Operation> = indices.iter().map(|&index| operations[index].clone()).collect();
        let share = states_max.saturating_sub(states) / (parts.len() - done) as u64;
        let found = solve(&part, object, init, Goal::Verdict(share))?;
        states += found.report.states;
        complete &= found.report.complete;
        violations.extend(found.unexplained.map(|index| indices[index]));
    }
    let first = violations.into_iter().min_by_key(|&index| operations[index].answer().map(|end| end.order));
    Ok(Solution::new(operations, states, complete, first, None))
}

/// Searches a history. A queue or set history must have a single key.
pub(super) fn solve(operations: &[Operation], object: Object, init: &Value, goal: Goal) -> Result<Solution, InitError> {
    match object {
        Object::Register | Object::CasRegister => Ok(register(operations, init, goal)),
        Object::Kv => Ok(kv(operations, init, goal)),
        Object::Mutex => mutex(operations, init, goal),
        Object::Queue => queue(operations, init, goal),
        Object::Set => set(operations, init, goal),
    }
}

/// Checks the relevant operations against model `M`.
///
/// `setup` runs first and establishes the initial state. `translate` returns an operation's
/// counterpart in the model, and the result that it must produce if the operation was answered.
fn check_model<M: Model>(
    operations: &[Operation],
    setup: Vec<(M::Op, M::Ret)>,
    mut translate: impl FnMut(&Operation) -> (M::Op, M::Ret),
    state_words: usize,
    goal: Goal,
) -> Solution {
    // Only the order of events matters.
    let at = At { step: 0, time_us: 0 };
    let id = |position: usize| OpId { at_us: position as u64, node: NodeId(0), ordinal: 0 };
    let (mut history, first) = (History::default(), setup.len());
    for (position, (op, ret)) in setup.into_iter().enumerate() {
        history.invoke(id(position), at, op);
        history.answer(id(position), at, ret);
    }
    let indices: Vec<usize> = (0..operations.len()).filter(|&index| operations[index].is_relevant()).collect();
    let kept: Vec<&Operation> = indices.iter().map(|&index| &operations[index]).collect();
    let events = (0..).zip(&kept).flat_map(|(index, operation)| {
        std::iter::once(&operation.call).chain(&operation.end).map(move |event| (event.order, index))
    });
    let mut rets = Vec::new();
    for (order, index) in sorted_pairs(events) {
        let (operation, id) = (kept[index as usize], id(first + index as usize));
        if order == operation.call.order {
            let (op, ret) = translate(operation);
            history.invoke(id, at, op);
            rets.push(ret);
        } else if operation.answer().is_some() {
            history.answer(id, at, rets[index as usize].clone());
        } else {
            history.give_up(id, at);
        }
    }
    let (decision, order) = match goal {
        Goal::Verdict(states_max) => (decide::<M>(&history, states_max, state_words as u64), None),
        Goal::Order(states_max) => {
            let (explored, order) = linearize::<M>(&history, states_max, state_words as u64);
            (Decision { explored, unexplained: None, complete: order.is_some() }, order)
        }
    };
    let index = |position: u32| Some(indices[(position as usize).checked_sub(first)?]);
    let order = order.map(|order| order.into_iter().filter_map(index).collect());
    Solution::new(operations, decision.explored, decision.complete, decision.unexplained.and_then(index), order)
}

fn register(operations: &[Operation], init: &Value, goal: Goal) -> Solution {
    let (mut keys, mut numbers) = (Interner::default(), Interner::default());
    for operation in operations {
        keys.of(&operation.key);
    }
    let mut number = |value: &Value| Some(numbers.of(value));
    let writes = number(init);
    let setup = (0..keys.count() as u32).map(|key| (RegisterOp { key, expects: None, writes }, true)).collect();
    let translate = |operation: &Operation| {
        let (expects, writes) = match operation.f {
            "read" => (operation.answer().and_then(|end| number(&end.value)), None),
            "write" => (None, number(&operation.call.value)),
            _ => (number(&operation.call.value[0]), number(&operation.call.value[1])),
        };
        (RegisterOp { key: keys.of(&operation.key), expects, writes }, operation.outcome == Outcome::Ok)
    };
    check_model::<Registers>(operations, setup, translate, 0, goal)
}

/// Models a mutex as a register with compare-and-set between 0 and 1.
fn mutex(operations: &[Operation], init: &Value, goal: Goal) -> Result<Solution, InitError> {
    if !init.is_null() && !init.is_boolean() {
        return Err(InitError("must be true (the mutex is held) or false".into()));
    }
    let mut keys = Interner::default();
    for operation in operations {
        keys.of(&operation.key);
    }
    let writes = Some(init.as_bool().map_or(0, u32::from));
    let setup = (0..keys.count() as u32).map(|key| (RegisterOp { key, expects: None, writes }, true)).collect();
    let translate = |operation: &Operation| {
        let held = u32::from(operation.f == "acquire");
        (RegisterOp { key: keys.of(&operation.key), expects: Some(1 - held), writes: Some(held) }, true)
    };
    Ok(check_model::<Registers>(operations, setup, translate, 0, goal))
}

fn initial_items(init: &Value) -> Result<&[Value], InitError> {
    let items = items(init).filter(|items| items.len() < OPERATIONS_MAX);
    items.ok_or_else(|| InitError("must be a list, such as [1,2]".into()))
}

fn queue(operations: &[Operation], init: &Value, goal: Goal) -> Result<Solution, InitError> {
    let mut numbers = Interner::default();
    let setup: Vec<_> = initial_items(init)?.iter().map(|item| (Some(numbers.of(item)), None)).collect();
    let (mut length, mut longest) = (setup.len(), setup.len());
    for operation in operations.iter().filter(|operation| operation.is_relevant()) {
        let took = operation.answer().is_some_and(|end| !end.value.is_null());
        length = if operation.f == "enqueue" { length + 1 } else { length.saturating_sub(usize::from(took)) };
        longest = longest.max(length);
    }
    let mut translate = |operation: &Operation| match (operation.f, &operation.call.value) {
        ("enqueue", value) => (Some(numbers.of(value)), None),
        _ => (None, operation.answer().filter(|end| !end.value.is_null()).map(|end| numbers.of(&end.value))),
    };
    let mut values = Vec::new();
    for operation in operations {
        let (enqueued, dequeued) = if operation.is_relevant() { translate(operation) } else { (None, None) };
        values.push(enqueued.or(dequeued));
    }
    let initial: Vec<u32> = setup.iter().filter_map(|(value, _)| *value).collect();
    let Some(mut fifo) = Fifo::new(operations, &values, &initial) else {
        return Ok(check_model::<Queue>(operations, setup, translate, longest, goal));
    };
    let order = fifo.linearize(u32::MAX);
    let unexplained = match (&order, goal) {
        (None, Goal::Verdict(_)) => first_unexplained(operations, &mut |until| fifo.linearize(until).is_some()),
        _ => None,
    };
    Ok(Solution::new(operations, fifo.states, order.is_some() || unexplained.is_some(), unexplained, order))
}

fn set(operations: &[Operation], init: &Value, goal: Goal) -> Result<Solution, InitError> {
    let mut numbers = Interner::default();
    for member in initial_items(init)? {
        numbers.of(member);
    }
    let initial = numbers.count();
    let mut members = Vec::with_capacity(operations.len());
    for operation in operations {
        let values = match operation.f {
            "add" => std::slice::from_ref(operation.payload()),
            _ => items(operation.payload()).unwrap_or_default(),
        };
        members.push(values.iter().map(|value| numbers.of(value)).collect());
    }
    let mut set = GrowSet { operations, members: &members, initial, values: numbers.count(), states: 0 };
    let order = set.linearize(u32::MAX);
    let unexplained = match (&order, goal) {
        (None, Goal::Verdict(_)) => first_unexplained(operations, &mut |until| set.linearize(until).is_some()),
        _ => None,
    };
    Ok(Solution::new(operations, set.states, order.is_some() || unexplained.is_some(), unexplained, order))
}

/// Finds, by binary search, the operation whose completion ends the shortest non-linearizable
/// prefix.
fn first_unexplained(operations: &[Operation], is_linearizable_until: &mut dyn FnMut(u32) -> bool) -> Option<usize> {
    let answers = sorted_pairs((0..).zip(operations).filter_map(|(index, it)| Some((it.answer()?.order, index))));
    let explained = answers.partition_point(|&(until, _)| is_linearizable_until(until));
    answers.get(explained).map(|&(_, index)| index as usize)
}

/// Encodes a value as bytes so that appending is concatenation. The delimiters are bytes that never
/// occur in UTF-8.
fn encode(f: &str, value: &Value, of_list: bool) -> Vec<u8> {
    let marked = |mark: u8, value: &Value| [&[mark], value.to_string().as_bytes(), &[mark]].concat();
    match value {
        _ if of_list && f == "append" => marked(0xfe, value),
        Value::Array(items) => items.iter().flat_map(|item| marked(0xfe, item)).collect(),
        Value::String(text) => text.clone().into_bytes(),
        Value::Null => Vec::new(),
        _ => marked(0xff, value),
    }
}

fn kv(operations: &[Operation], init: &Value, goal: Goal) -> Solution {
    let (mut keys, mut lists) = (Interner::default(), BTreeSet::new());
    let mut reads: Vec<BTreeSet<Vec<u8>>> = Vec::new();
    for operation in operations.iter().filter(|operation| operation.is_relevant()) {
        let (key, value) = (keys.of(&operation.key), operation.payload());
        reads.resize_with(keys.count(), BTreeSet::new);
        if operation.f == "get" {
            reads[key as usize].insert(encode("get", value, false));
        }
        if value.is_array() {
            lists.insert(key);
        }
    }
    let reads: Vec<Rc<[Vec<u8>]>> = reads.into_iter().map(|reads| reads.into_iter().collect()).collect();
    let op = |key: u32, f, bytes| (KvOp { key, f, bytes, reads: reads[key as usize].clone() }, true);
    let init: Rc<[u8]> = encode("put", init, false).into();
    let setup = (0..reads.len() as u32).map(|key| op(key, "put", init.clone())).collect();
    let translate = |operation: &Operation| {
        let (key, value) = (keys.of(&operation.key), operation.payload());
        op(key, operation.f, encode(operation.f, value, lists.contains(&key)).into())
    };
    check_model::<Kv>(operations, setup, translate, 0, goal)
}
