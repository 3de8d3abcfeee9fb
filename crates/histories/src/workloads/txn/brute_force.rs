//! Compares the checker with a search of all executions, on small random histories.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use sim::random::{Domain, Stream};

use super::Datatype;
use super::isolation::{Cycles, Isolation, Order};
use crate::{Analysis, Event, Locator, Op, Outcome};

/// The number of histories of each datatype.
const HISTORIES: u64 = 5_000;

/// The values written to each key, in order.
type State = BTreeMap<u64, Vec<Value>>;

/// Returns a transaction with its reads filled in from a snapshot.
fn execute(steps: &Value, snapshot: &State, datatype: Datatype) -> Value {
    let (mut steps, mut view) = (steps.clone(), snapshot.clone());
    for step in steps.as_array_mut().unwrap() {
        let list = view.entry(step[1].as_u64().unwrap()).or_default();
        match (step[0] == "r", datatype) {
            (false, _) => list.push(step[2].clone()),
            (true, Datatype::List) => step[2] = list.clone().into(),
            (true, Datatype::Register) => step[2] = list.last().cloned().unwrap_or_default(),
        }
    }
    steps
}

fn writes(op: &Op) -> impl Iterator<Item = (u64, &Value)> {
    let steps = op.call.value.as_array().unwrap().iter();
    steps.filter(|step| step[0] != "r").map(|step| (step[1].as_u64().unwrap(), &step[2]))
}

fn commit(state: &State, op: &Op) -> State {
    let mut state = state.clone();
    for (key, value) in writes(op) {
        state.entry(key).or_default().push(value.clone());
    }
    state
}

/// Runs three to six transactions of three clients on two keys. Some read an old state, some commit although they report a
/// failure, some are lost although they report success, and some have an unknown outcome.
fn random_history(seed: u64, datatype: Datatype) -> Vec<Op> {
    let mut random = Stream::new(seed, Domain::Faults, 0);
    let (count, mut states) = (random.range(3, 6) as usize, vec![State::new()]);
    let (mut ops, mut open) = (Vec::<Op>::new(), BTreeMap::new());
    let mut order = 0;
    while ops.len() < count || !open.is_empty() {
        order += 1;
        let (client, event) = (random.range(0, 2), |value| Event { order, line: order as usize, value });
        if let Some(index) = open.remove(&client) {
            let op: &mut Op = &mut ops[index];
            let latest = states.len() - 1;
            let snapshot = if random.range(0, 2) == 0 { random.range(0, latest as u64) as usize } else { latest };
            op.end = Some(event(execute(&op.call.value, &states[snapshot], datatype)));
            let takes_effect;
            (op.outcome, takes_effect) = match random.range(0, 39) {
                0 => (Outcome::Failed, true),
                1 | 2 => (Outcome::Failed, false),
                3 | 4 => (Outcome::Unknown, true),
                5 | 6 => (Outcome::Unknown, false),
                7 => (Outcome::Ok, false),
                _ => (Outcome::Ok, true),
            };
            if takes_effect {
                states.push(commit(&states[latest], op));
            }
        } else if ops.len() < count {
            let steps = (0..random.range(1, 3)).map(|step| match (random.range(0, 1), random.range(0, 1)) {
                (0, key) => json!(["r", key, null]),
                (_, key) => json!([datatype.verb(), key, u64::from(order) * 10 + step]),
            });
            open.insert(client, ops.len());
            ops.push(Op::invoked(client.to_string(), "txn", event(steps.collect()), Locator::Line));
        }
    }
    ops
}

/// Tries every commit order and, under snapshot isolation, every snapshot for each transaction.
struct Search<'a> {
    ops: &'a [Op],
    datatype: Datatype,
    level: Isolation,
    committed: Vec<usize>,
    /// The state before each commit, and the latest one.
    states: Vec<State>,
}

impl Search<'_> {
    fn must_see(&self, later: &Op, earlier: &Op) -> bool {
        let is_before = earlier.result().is_some_and(|end| end.order < later.call.order);
        match self.level.order {
            Order::Data => false,
            Order::Process => is_before && earlier.process == later.process,
            Order::Realtime => is_before,
        }
    }

    /// Returns whether a transaction can commit next, having seen the first `snapshot` commits.
    fn can_commit(&self, op: &Op, snapshot: usize) -> bool {
        let (seen, concurrent) = self.committed.split_at(snapshot);
        let conflicts = |&other: &usize| writes(&self.ops[other]).any(|(key, _)| writes(op).any(|(own, _)| own == key));
        (0..self.ops.len()).all(|other| !self.must_see(op, &self.ops[other]) || seen.contains(&other))
            && !concurrent.iter().any(conflicts)
            && op.result().is_none_or(|end| end.value == execute(&op.call.value, &self.states[snapshot], self.datatype))
    }

    fn succeeds(&mut self) -> bool {
        let (ops, latest) = (self.ops, self.committed.len());
        let left: Vec<usize> = (0..ops.len())
            .filter(|txn| ops[*txn].outcome != Outcome::Failed && !self.committed.contains(txn))
            .collect();
        if left.iter().all(|&txn| ops[txn].outcome == Outcome::Unknown) {
            return true;
        }
        let oldest = if self.level.cycles == Cycles::All { latest } else { 0 };
        for txn in left {
            if (oldest..=latest).any(|snapshot| self.can_commit(&ops[txn], snapshot)) {
                self.states.push(commit(&self.states[latest], &ops[txn]));
                self.committed.push(txn);
                if self.succeeds() {
                    return true;
                }
                self.states.pop();
                self.committed.pop();
            }
        }
        false
    }
}

/// Asserts that there is no false alarm at any level, and that each level misses at most the given number of violations.
fn compare(datatype: Datatype, missed_max: [u64; 6]) {
    let levels =
        Isolation::ALL.into_iter().filter(|&(name, level)| level.cycles >= Cycles::Nonadjacent && level.name() == name);
    let histories: Vec<Vec<Op>> = (0..HISTORIES).map(|seed| random_history(seed, datatype)).collect();
    let mut all_missed = Vec::new();
    for (name, level) in levels {
        let (mut invalid, mut missed) = (0, 0);
        for ops in &histories {
            let is_valid =
                Search { ops, datatype, level, committed: Vec::new(), states: vec![State::new()] }.succeeds();
            let mut analysis = Analysis::default();
            super::check(ops, datatype, &Value::Null, &[level], &mut analysis).unwrap();
            let anomalies = analysis.anomalies;
            assert!(!is_valid || anomalies.is_empty(), "a false alarm at {name}: {anomalies:#?}\n{ops:#?}");
            invalid += u64::from(!is_valid);
            missed += u64::from(!is_valid && anomalies.is_empty());
        }
        println!("{datatype:?}, {name}: {invalid} of {HISTORIES} invalid, {missed} missed");
        assert!((HISTORIES / 50..HISTORIES / 2).contains(&invalid));
        all_missed.push(missed);
    }
    assert!(all_missed.iter().zip(missed_max).all(|(&missed, max)| missed <= max), "{all_missed:?}");
}

#[test]
fn lists_agree_with_brute_force() {
    compare(Datatype::List, [19, 16, 8, 0, 0, 0]);
}

#[test]
fn registers_agree_with_brute_force() {
    compare(Datatype::Register, [34, 29, 20, 29, 34, 12]);
}
