//! Explains a verdict, one key at a time: a linearization up to the violation, and why it cannot be
//! extended.
//!
//! A reason is either a plain fact about the history or a small change to it for which a
//! linearization was found. Running out of budget can therefore make a reason vaguer, but never
//! wrong.

use serde_json::Value;

use super::Object;
use super::describe::{Describer, State, members};
use super::objects::{Goal, solve};
use super::operation::{Operation, Outcome, before};
use crate::items;

/// The budget for finding the displayed linearization: a base number of states, plus a number per
/// operation.
const ORDER_BUDGET: (u64, u64) = (1_000_000, 256);
/// The same budget for probing a modified history.
const PROBE_BUDGET: (u64, u64) = (20_000, 32);
/// The number of recent completions to try as the other side of a conflict.
const CONFLICT_CANDIDATES_MAX: usize = 8;

/// A sentence, and the index of the other operation that it cites.
type Reason = (String, Option<usize>);

/// The evidence for a violation. Indices refer to the operations of its key.
pub(super) struct Violation {
    pub(super) why: String,
    /// The other operation that `why` cites.
    pub(super) conflict: Option<usize>,
    /// The longest partial linearization, if the budget sufficed.
    pub(super) order: Option<Vec<usize>>,
    pub(super) suggested_init: Option<Value>,
}

pub(super) struct Explainer<'a> {
    object: Object,
    init: &'a Value,
    describer: Describer,
    states_left: u64,
}

/// Returns a copy of the history in which one operation is invoked just before the earlier `event`.
fn invoked_before(operations: &[Operation], index: usize, event: u32) -> Vec<Operation> {
    let mut changed = operations.to_vec();
    for later in changed.iter_mut().flat_map(|it| std::iter::once(&mut it.call).chain(&mut it.end)) {
        later.order += u32::from(later.order >= event);
    }
    let mut moved = changed.remove(index);
    moved.call.order = event;
    changed.insert(changed.partition_point(|it| it.call.order < event), moved);
    changed
}

impl<'a> Explainer<'a> {
    pub(super) const fn new(object: Object, init: &'a Value, describer: Describer, states_max: u64) -> Self {
        Self { object, init, describer, states_left: states_max }
    }

    /// Explains why the operation at `index` is a violation. All `operations` must have the same
    /// key.
    pub(super) fn violation(&mut self, operations: &[Operation], index: usize) -> Violation {
        let operation = &operations[index];
        let event = operation.answer().map_or(u32::MAX, |end| end.order);
        let order = self.order(operations, event, Some(index));
        let on = if operation.key.is_null() {
            String::new()
        } else {
            format!(" on key {}", self.describer.value(&operation.key))
        };
        let mut sentences =
            vec![format!("No order of the operations{on} explains {}.", self.describer.cite(operation))];
        let (reason, conflict) = self.reason(operations, index, event).unzip();
        sentences.extend(reason);
        match &order {
            Some(order) if order.contains(&index) => sentences.push(
                "The longest partial linearization explains the earlier results only by giving it a different result."
                    .to_owned(),
            ),
            Some(order) => {
                let mut state = State::new(self.object, self.init);
                order.iter().for_each(|&index| state.apply(&operations[index]));
                let (noun, text) = (state.noun(), state.text(self.describer));
                sentences.push(format!("After the longest partial linearization, the {noun} is {text}."));
            }
            None => {}
        }
        sentences.extend(self.convention(operation).map(str::to_owned));
        let suggested_init = self.suggested_init(operations, operation, event);
        Violation { why: sentences.join(" "), conflict: conflict.flatten(), order, suggested_init }
    }

    /// Describes a convention of other tools that would judge this register read differently.
    fn convention(&self, operation: &Operation) -> Option<&'static str> {
        if operation.f != "read" || self.object == Object::Set {
            return None;
        }
        match items(operation.payload())? {
            [] if operation.payload().is_null() => Some(
                "Knossos accepts a read of nil in any state; here it means that the register is empty. \
                 Record a read without a result as fail or info.",
            ),
            [_, _] if operation.key.is_null() => {
                Some("If the values are [key, value] of independent registers, invoke each read with [key, nil].")
            }
            _ => None,
        }
    }

    /// If no initial value was given, suggests one that explains everything up to `event`.
    fn suggested_init(&mut self, operations: &[Operation], operation: &Operation, event: u32) -> Option<Value> {
        let init = match self.object {
            _ if !self.init.is_null() => return None,
            Object::Queue | Object::Set => return None,
            Object::Mutex => Value::Bool(true),
            _ => operation.observed()?.clone(),
        };
        // A stale read of a value that the history writes earlier has nothing to do with the
        // initial value.
        let wrote_it = |it: &Operation| it.may_write() && it.call.order < event && *it.payload() == init;
        if operations.iter().any(wrote_it) {
            return None;
        }
        let mut probe = Explainer::new(self.object, &init, self.describer, self.states_left);
        let fits = probe.search(&before(operations, event + 1), PROBE_BUDGET).is_some();
        self.states_left = probe.states_left;
        fits.then_some(init)
    }

    fn search(&mut self, operations: &[Operation], (base, each): (u64, u64)) -> Option<Vec<usize>> {
        let budget = self.states_left.min(base + each * operations.len() as u64);
        let found = solve(operations, self.object, self.init, Goal::Order(budget)).ok()?;
        self.states_left = self.states_left.saturating_sub(found.report.states);
        found.order
    }

    /// Finds a linearization of every completion before `event`, preferably without the unexplained
    /// operation.
    pub(super) fn order(
        &mut self,
        operations: &[Operation],
        event: u32,
        unexplained: Option<usize>,
    ) -> Option<Vec<usize>> {
        let mut prefix = before(operations, event);
        let order = self.search(&prefix, ORDER_BUDGET)?;
        let Some(used) = unexplained.filter(|index| order.contains(index)) else { return Some(order) };
        prefix[used].outcome = Outcome::Failed;
        self.search(&prefix, PROBE_BUDGET).or(Some(order))
    }

    /// Finds a reason why the operation at `index`, which completes at `event`, cannot be
    /// linearized.
    fn reason(&mut self, operations: &[Operation], index: usize, event: u32) -> Option<Reason> {
        let mut prefix = before(operations, event + 1);
        if let Some(reason) = self.unwritten_value(&prefix, index).or_else(|| self.lost_or_duplicated(&prefix, index)) {
            return Some(reason);
        }
        let answers = (0..).zip(&prefix).filter_map(|(other, it)| Some((it.answer()?.order, other)));
        let answers = sim::order::sorted_pairs(answers.filter(|&(end, _)| end < event));
        let call = &operations[index].call;
        // An earlier start only allows more orders, so binary search works.
        let fitting = answers.partition_point(|&(end, _)| {
            end < call.order && self.search(&invoked_before(&prefix, index, end), PROBE_BUDGET).is_some()
        });
        if let Some(&(_, other)) = answers[..fitting].last() {
            let (cited, line) = (self.describer.cite(&prefix[other as usize]), call.line);
            let why = format!(
                "It would fit if it had started before {cited} completed, but it started later, on line {line}."
            );
            return Some((why, Some(other as usize)));
        }
        let other =
            answers.iter().rev().take(CONFLICT_CANDIDATES_MAX).map(|&(_, other)| other as usize).find(|&other| {
                let outcome = std::mem::replace(&mut prefix[other].outcome, Outcome::Unknown);
                let fits = self.search(&prefix, PROBE_BUDGET).is_some();
                prefix[other].outcome = outcome;
                fits
            })?;
        Some((
            format!(
                "It conflicts with {}: either result is possible, but not both.",
                self.describer.cite(&prefix[other])
            ),
            Some(other),
        ))
    }

    /// Reports an operation that observed a value that nothing can have written.
    fn unwritten_value(&self, prefix: &[Operation], index: usize) -> Option<Reason> {
        let (operation, one) = (&prefix[index], std::slice::from_ref);
        let (seen, mut written) = match (self.object, operation.f) {
            (Object::Set, "read") => (items(operation.payload())?, members(self.init)),
            (_, "dequeue") if !operation.payload().is_null() => (one(operation.payload()), members(self.init)),
            (_, "read" | "cas") if operation.observed()? != self.init => {
                (one(operation.observed()?), members(&Value::Null))
            }
            _ => return None,
        };
        let writes = |it: &Operation| !it.is_query() && it.call.order != operation.call.order;
        written.extend(prefix.iter().filter(|it| writes(it) && it.may_write()).map(|it| it.payload().to_string()));
        let stray = seen.iter().find(|seen| !written.contains(seen.to_string().as_str()))?;
        let attempt = prefix.iter().rposition(|it| writes(it) && it.payload() == stray);
        let more = match attempt {
            Some(other) => format!(": {} failed", self.describer.cite(&prefix[other])),
            None => ", and it was not there initially".to_owned(),
        };
        Some((format!("Nothing had written {} by then{more}.", self.describer.value(stray)), attempt))
    }

    /// Reports a set that lacks an acknowledged member, or a queue that returns a value twice.
    fn lost_or_duplicated(&self, prefix: &[Operation], index: usize) -> Option<Reason> {
        let (operation, seen) = (&prefix[index], prefix[index].payload());
        if self.object == Object::Set {
            let seen = members(seen);
            let earlier =
                |it: &Operation| it.f == "add" && it.answer().is_some_and(|end| end.order < operation.call.order);
            let other =
                prefix.iter().position(|it| earlier(it) && !seen.contains(it.payload().to_string().as_str()))?;
            let (lost, cited) = (self.describer.value(prefix[other].payload()), self.describer.cite(&prefix[other]));
            return Some((
                format!("{lost} is missing, although {cited} completed before the read started."),
                Some(other),
            ));
        }
        let others = |f: &'static str| {
            (0..prefix.len()).filter(move |&at| at != index && prefix[at].f == f && prefix[at].payload() == seen)
        };
        let other = others("dequeue").next()?;
        let once = others("enqueue").count() == 1 && !items(self.init)?.contains(seen);
        let why = format!(
            "{} was enqueued once, and {} had already taken it.",
            self.describer.value(seen),
            self.describer.cite(&prefix[other])
        );
        (once && !seen.is_null()).then_some((why, Some(other)))
    }
}
