//! Fits operations to an object: separates keys from values, and rejects values of the wrong shape.

use std::collections::BTreeSet;

use serde_json::Value;

use super::Object;
use super::operation::{Operation, Outcome};
use crate::op::require_success;
use crate::{Malformed, Op, is_transaction, items, keys};

fn unknown_function(op: &Op, object: Object) -> Malformed {
    let hint = match op.f {
        "txn" => "transactions need the model list-append or rw-register, and ",
        "transfer" => "transfers need the model bank, and ",
        _ => "",
    };
    let (f, known) = (op.f, object.functions().join(", "));
    Malformed::at(op.call.line, format!("f: {hint}this model has no \"{f}\"; it has {known}"))
}

/// Separates each operation's key from its values, and checks that the values have the shape that
/// the model expects.
pub(super) fn fit(
    mut history: Vec<Op>,
    object: Object,
    warnings: &mut Vec<String>,
) -> Result<Vec<Operation>, Malformed> {
    if let Some(other) = history.iter().find(|op| !object.functions().contains(&op.f)) {
        return Err(unknown_function(other, object));
    }
    keys::separate(&mut history, object == Object::Kv)?;
    let mut operations: Vec<Operation> = history.into_iter().map(Operation::from).collect();
    let mut first_difference = None;
    for operation in &mut operations {
        if let Some(warning) = apply_completion(operation) {
            first_difference.get_or_insert(warning);
        }
        check_shape(operation, object)?;
    }
    warnings.extend(first_difference);
    require_success(operations.len(), operations.iter().any(|operation| operation.answer().is_some()))?;
    let has_result = |it: &Operation| it.answer().is_some() && (it.is_query() || it.f == "cas");
    if object != Object::Mutex && !operations.iter().any(has_result) {
        warnings.push("no operation returned a value, so any order of them is valid".into());
    }
    mark_unseen(&mut operations);
    Ok(operations)
}

/// Handles an `ok` whose value differs from its invocation's. Returns a warning unless it is a
/// plain acknowledgment or refusal.
fn apply_completion(operation: &mut Operation) -> Option<String> {
    let end = operation.end.as_ref()?;
    let (invoked, completed) = (&operation.call.value, &end.value);
    if operation.outcome != Outcome::Ok || operation.is_query() || invoked == completed {
        return None;
    }
    let (line, f) = (end.line, operation.f);
    match completed {
        Value::Null | Value::Bool(true) => None,
        Value::String(word) if word.trim().trim_start_matches(':').eq_ignore_ascii_case("ok") => None,
        Value::Bool(false) if !invoked.is_boolean() => {
            operation.outcome = if f == "cas" { Outcome::Mismatch } else { Outcome::Failed };
            None
        }
        // A mutex has no values, and Porcupine ignores the result of a `put` or `append`.
        _ if matches!(f, "acquire" | "release" | "put" | "append") => None,
        _ if f == "cas" && end.pair("").is_err() => {
            Some(format!("line {line}: the result of a cas is neither [from, to] nor a boolean; ok counts as a swap"))
        }
        _ => {
            operation.call.value = completed.clone();
            Some(format!(
                "line {line}: {f} completes with another value than it was invoked with; as in Knossos, that one counts"
            ))
        }
    }
}

fn check_shape(operation: &Operation, object: Object) -> Result<(), Malformed> {
    let call = &operation.call;
    match (operation.f, operation.answer()) {
        ("read", _) if is_transaction(&call.value) => Err(Malformed::at(
            call.line,
            "value: is a transaction; transactions need the model list-append or rw-register",
        )),
        ("read", Some(end)) if object == Object::Set && end.value.is_number() => Err(Malformed::at(
            end.line,
            "value: is a number, not a list of members; this looks like a counter history, so try the model counter",
        )),
        ("read", Some(end)) if object == Object::Set && items(&end.value).is_none() => {
            Err(Malformed::at(end.line, "value: must be a list of members"))
        }
        ("cas", _) if operation.is_relevant() => call.pair("[from, to]").map(drop),
        ("enqueue", _) if operation.is_relevant() && call.value.is_null() => {
            Err(Malformed::at(call.line, "value: cannot enqueue null, which stands for an empty queue"))
        }
        _ => Ok(()),
    }
}

/// Marks each `write` or `add` with an unknown outcome as unseen if its value was never read: it
/// explains nothing and only slows the search. This is unsound if there is a `cas`, which depends
/// on values without returning them.
fn mark_unseen(operations: &mut [Operation]) {
    if operations.iter().any(|operation| operation.f == "cas") {
        return;
    }
    let mut seen = BTreeSet::new();
    for end in operations.iter().filter(|operation| operation.f == "read").filter_map(Operation::answer) {
        seen.extend(items(&end.value).unwrap_or_default().iter().chain([&end.value]).map(Value::to_string));
    }
    for operation in operations.iter_mut().filter(|operation| matches!(operation.f, "write" | "add")) {
        if operation.outcome == Outcome::Unknown && !seen.contains(&operation.call.value.to_string()) {
            operation.outcome = Outcome::Unseen;
        }
    }
}
