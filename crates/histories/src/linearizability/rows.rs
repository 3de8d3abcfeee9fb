//! A verdict as JSON with one row per operation, for the history viewer.

use serde_json::{Value, json};

use super::describe::{Describer, State};
use super::explain::Explainer;
use super::objects::by_key;
use super::operation::{Operation, Outcome};
use super::{Evidence, History, STATES_MAX, Verdict};
use crate::Event;

impl History {
    /// Returns the JSON text of each key, the violated one first, with its operations ranked in a linearization.
    #[must_use]
    pub fn rows(&self, verdict: &Verdict, init: &Value, describer: Describer) -> Vec<String> {
        let mut explainer = Explainer::new(self.object, init, describer, STATES_MAX);
        let mut keys = by_key(&self.operations);
        let violated = verdict.evidence.as_ref().map(|evidence| evidence.key);
        if let Some(position) = violated {
            keys[..=position].rotate_right(1);
        }
        let event = verdict.evidence.as_ref().map_or(u32::MAX, |evidence| evidence.event);
        let mut parts = Vec::new();
        for (position, indices) in keys.iter().enumerate() {
            let operations = self.select(indices);
            let evidence = verdict.evidence.as_ref().filter(|_| position == 0);
            let order = match evidence {
                Some(evidence) => evidence.violation.order.clone(),
                None => verdict.report.linearizable.and_then(|_| explainer.order(&operations, event, None)),
            };
            parts.push(key_json(&operations, order.as_deref(), State::new(self.object, init), evidence, describer));
        }
        parts
    }
}

/// Serializes an object with one extra list field whose items are already JSON text. As `Value`s, a
/// long history would take ten times the memory.
#[must_use]
pub fn with_list(object: &Value, name: &str, items: &[String]) -> String {
    let object = object.to_string();
    format!("{},\"{name}\":[{}]}}", &object[..object.len() - 1], items.join(","))
}

/// Serializes one key: a row per operation, and the line of each event. A row's `from` and `until`
/// are indices into these events.
fn key_json(
    operations: &[Operation],
    order: Option<&[usize]>,
    mut state: State,
    evidence: Option<&Evidence>,
    describer: Describer,
) -> String {
    let events = operations.iter().flat_map(|it| std::iter::once(&it.call).chain(&it.end));
    let events = sim::order::sorted_pairs(events.map(|event| (event.order, event.line as u32)));
    let position = |event: &Event| events.partition_point(|&(order, _)| order < event.order);
    let row = |index: usize| {
        let it = &operations[index];
        let outcome = match it.outcome {
            Outcome::Ok | Outcome::Mismatch => "ok",
            Outcome::Failed => "failed",
            Outcome::Unknown | Outcome::Unseen => "unknown",
        };
        let mut row = json!({
            "process": describer.process(it), "label": describer.label(it), "outcome": outcome,
            "from": position(&it.call), "until": it.end.as_ref().map_or(events.len(), position),
            "lines": [it.call.line, it.end.as_ref().map(|end| end.line)],
        });
        match evidence {
            Some(evidence) if evidence.index == index => row["role"] = "unexplained".into(),
            Some(evidence) if evidence.violation.conflict == Some(index) => row["role"] = "conflict".into(),
            _ => {}
        }
        row
    };
    let (mut rows, mut now) = (vec![String::new(); operations.len()], 0);
    for (rank, &index) in (1_u32..).zip(order.unwrap_or_default()) {
        let (operation, mut row) = (&operations[index], row(index));
        state.apply(operation);
        row["rank"] = rank.into();
        row["state"] = state.text(describer).into();
        // Extend an operation that timed out to the point where it takes effect.
        now = position(&operation.call).max(now);
        if operation.end.as_ref().is_some_and(|end| position(end) <= now) {
            row["until"] = (now + 1).into();
        }
        rows[index] = row.to_string();
    }
    for (index, unordered) in rows.iter_mut().enumerate().filter(|(_, text)| text.is_empty()) {
        *unordered = row(index).to_string();
    }
    let key = operations.first().filter(|it| !it.key.is_null()).map(|it| describer.value(&it.key));
    let lines: Vec<u32> = events.iter().map(|&(_, line)| line).collect();
    with_list(&json!({"key": key, "ordered": order.map(<[usize]>::len), "lines": lines}), "rows", &rows)
}
