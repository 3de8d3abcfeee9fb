//! Maelstrom's `unique-ids` workload: nodes generate globally unique ids.

use std::collections::BTreeMap;

use super::Schema;
use crate::op::successful;
use crate::{Analysis, Op, Request, quote};

pub(super) fn request() -> Request {
    Request::bare("generate")
}

pub(super) const SCHEMA: Schema = Schema::any("id");

/// Checks that no two calls of `generate` return the same id.
pub(super) fn check(history: &[Op], analysis: &mut Analysis) {
    let mut first_with: BTreeMap<String, &Op> = BTreeMap::new();
    for (op, result) in successful(history, "generate") {
        if let Some(earlier) = first_with.insert(result.value.to_string(), op) {
            analysis.report("duplicate-id", result.line.max(earlier.line()), || {
                format!("{} and {} both got the id {}", earlier.name(), op.name(), quote(&result.value))
            });
        }
    }
    analysis.count("distinct-ids", first_with.len());
}

#[cfg(test)]
mod tests {
    use crate::Checker;
    use crate::testing::judge;

    #[test]
    fn only_returned_ids_have_to_differ() {
        let unanswered = judge("0 done generate 1; 1 invoke generate; 1 info generate 1", Checker::UniqueIds);
        assert_eq!(unanswered.valid(), Some(true));
        assert_eq!(judge("0 done generate [1]; 1 done generate [1]", Checker::UniqueIds).kinds(), ["duplicate-id"]);
    }
}
