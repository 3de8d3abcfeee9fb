//! Independent keys: a history may cover many objects, which are checked one by one.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::{Event, Malformed, Op, Outcome, items};

/// Interns values as ids, in order of first appearance.
#[derive(Default)]
pub(crate) struct Interner(BTreeMap<String, u32>);

impl Interner {
    pub(crate) fn count(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn of(&mut self, value: &Value) -> u32 {
        let next = self.0.len() as u32;
        *self.0.entry(value.to_string()).or_insert(next)
    }
}

/// Groups the positions of equal keys, with the keys in order of first appearance.
pub(crate) fn group(keys: &mut dyn Iterator<Item = &Value>) -> Vec<Vec<usize>> {
    let (mut ids, mut groups) = (Interner::default(), Vec::<Vec<usize>>::new());
    for (index, key) in keys.enumerate() {
        let id = ids.of(key) as usize;
        groups.resize_with(ids.count(), Vec::new);
        groups[id].push(index);
    }
    groups
}

/// Detects whether values are wrapped as `[key, value]`, as in `jepsen.independent`. Either the
/// operations without an argument are invoked with `[key, null]`, or every `cas` has the form
/// `[key, [from, to]]`.
fn is_independent(operations: &[Op]) -> bool {
    let all = |functions: &[&str], is_wrapped: fn(&[Value]) -> bool| {
        let mut chosen = operations.iter().filter(|it| functions.contains(&it.f)).peekable();
        chosen.peek().is_some() && chosen.all(|it| items(&it.call.value).is_some_and(is_wrapped))
    };
    let keyed_cas =
        |value: &[Value]| matches!(value, [Value::Number(_) | Value::String(_), Value::Array(swap)] if swap.len() == 2);
    all(&["read", "dequeue", "acquire", "release"], |value| matches!(value, [_, Value::Null]))
        || (all(&["cas"], keyed_cas) && operations.iter().all(|it| it.f == "read" || it.call.pair("").is_ok()))
}

/// Moves each key from the values into [`Op::key`], if the values have keys or `is_always_keyed`.
pub(crate) fn separate(operations: &mut [Op], is_always_keyed: bool) -> Result<(), Malformed> {
    if !is_always_keyed {
        if let Some(keyed) = operations.iter().find(|it| !it.key.is_null()) {
            let problem = format!("key: is missing, but the operation on line {} has one", keyed.call.line);
            return operations
                .iter()
                .find(|it| it.key.is_null())
                .map_or(Ok(()), |it| Err(Malformed::at(it.call.line, problem)));
        }
        if !is_independent(operations) {
            return Ok(());
        }
    }
    operations.iter_mut().filter(|it| it.key.is_null()).try_for_each(split_key)
}

/// Moves the key out of an operation's `[key, value]` values.
fn split_key(operation: &mut Op) -> Result<(), Malformed> {
    let split = |event: &Event| event.pair("[key, value]").map(|(key, value)| (key.clone(), value.clone()));
    let is_query = matches!(operation.f, "read" | "get" | "dequeue");
    let call = &mut operation.call;
    match split(call) {
        Ok(halves) => (operation.key, call.value) = halves,
        // A query may give only its key, or give the key only in its result.
        Err(_) if is_query => operation.key = call.value.get(0).cloned().unwrap_or_default(),
        Err(error) if operation.outcome != Outcome::Failed => return Err(error),
        Err(_) => {}
    }
    let (Outcome::Ok, Some(end)) = (operation.outcome, &mut operation.end) else { return Ok(()) };
    match split(end) {
        Ok((key, value)) if key == operation.key || operation.key.is_null() => {
            (operation.key, end.value) = (key, value)
        }
        Ok((key, _)) => {
            return Err(Malformed::at(end.line, format!("the key is {key}, but {} was asked for", operation.key)));
        }
        Err(error) if is_query => return Err(error),
        Err(_) => {}
    }
    Ok(())
}
