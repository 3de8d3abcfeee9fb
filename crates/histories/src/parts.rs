//! Fits a history from another system to a [`Checker`], and checks each of its independent keys.

use serde_json::Value;

use crate::op::require_success;
use crate::{Analysis, Checker, Malformed, Op, Options, keys};

/// The operations of each independent key.
pub struct Parts {
    checker: Checker,
    parts: Vec<Vec<Op>>,
}

/// Wraps the result of a set's read of `[key, null]` as `[key, members]`, if the client left out the key.
fn restore_key(read: &mut Op) {
    if let ("read", Some([key, Value::Null]), Some(end)) =
        (read.f, read.call.value.as_array().map(Vec::as_slice), &mut read.end)
        && end.value.is_array()
        && !matches!(end.pair(""), Ok((_, Value::Array(_) | Value::Null)))
    {
        end.value = vec![key.clone(), end.value.take()].into();
    }
}

fn split(history: Vec<Op>) -> Vec<Vec<Op>> {
    let groups = keys::group(&mut history.iter().map(|op| &op.key));
    if groups.len() == 1 {
        return vec![history];
    }
    let (mut parts, mut part_of) = (Vec::new(), vec![0; history.len()]);
    for (part, indices) in groups.into_iter().enumerate() {
        parts.push(Vec::with_capacity(indices.len()));
        for index in indices {
            part_of[index] = part;
        }
    }
    for (op, part) in history.into_iter().zip(part_of) {
        parts[part].push(op);
    }
    parts
}

impl Parts {
    /// Splits a history by key. Fails if it has a function that the checker lacks, or no successful operation.
    pub fn new(mut history: Vec<Op>, checker: Checker) -> Result<Self, Malformed> {
        if let Some(other) = history.iter().find(|op| !checker.functions().contains(&op.f)) {
            let problem = format!("f: this model has no \"{}\"; it has {}", other.f, checker.functions().join(", "));
            return Err(Malformed::at(other.call.line, problem));
        }
        require_success(history.len(), history.iter().any(|op| op.result().is_some()))?;
        let has_final_phase =
            matches!(checker, Checker::EventualCounter | Checker::EventualSet | Checker::Broadcast | Checker::Kafka);
        for op in &mut history {
            op.is_final &= has_final_phase;
            if checker == Checker::SetFull {
                restore_key(op);
            } else if checker.has_transactions() {
                op.f = "transaction";
            }
        }
        if matches!(checker, Checker::Counter | Checker::SetFull | Checker::Bank) {
            keys::separate(&mut history, false)?;
        }
        Ok(Self { checker, parts: split(history) })
    }

    /// Returns the checker.
    #[must_use]
    pub const fn checker(&self) -> Checker {
        self.checker
    }

    /// Returns the number of operations.
    #[must_use]
    pub fn operations(&self) -> usize {
        self.parts.iter().map(Vec::len).sum()
    }

    /// Checks every part, and adds the findings to `analysis`.
    pub fn check(&self, options: &Options, analysis: &mut Analysis) -> Result<(), Malformed> {
        let (mut inconclusive, mut is_conclusive) = (None, false);
        for part in &self.parts {
            self.checker.check(part, options, analysis)?;
            match analysis.inconclusive.take() {
                Some(reason) => inconclusive = Some(reason),
                None => is_conclusive = true,
            }
        }
        // A key that was opened just before the end of a test is often never read. That is no excuse in a final phase.
        let has_final_phase = self.parts.iter().flatten().any(|op| op.is_final);
        analysis.inconclusive = if is_conclusive && !has_final_phase { None } else { inconclusive };
        analysis.warnings.dedup();
        Ok(())
    }
}
