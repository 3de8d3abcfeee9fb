//! Adds the steps in which the variant's bug acts to the outcomes of their lines.
//!
//! A line tells at most one: the step that has led to a violation, or else one of a kind that is new. A kind is no longer new if the
//! bug acted so in the previous line in which it acted at all. Thus a bug that acts at every heartbeat is told once.

use std::ops::RangeInclusive;

use session::{BugStep, Session};

use super::line_log::LineLog;
use crate::report::Outcome;

/// A long line is searched in parts of this many steps, until the bug has acted.
const PART_STEPS: u64 = 4_096;

/// Extends the outcomes of a story that has been played to its end.
pub fn tell(session: &Session, lines: &LineLog, outcomes: &mut [Outcome]) {
    if !session.has_bug() {
        return;
    }

    let mut decisive = session.violation().and_then(|violation| session.decisive_step(&violation));
    let mut told_kinds: Vec<&str> = Vec::new();
    for (number, steps) in lines.steps_by_line() {
        let Some(outcome) = outcomes.iter_mut().find(|it| it.line == number && !steps.is_empty()) else { continue };
        let found = first_bug_steps(session, &steps);
        let new = found.iter().filter(|it| !told_kinds.contains(&it.kind)).min_by_key(|it| !it.is_visible);

        // The decisive step may precede the first line, or lie in one without an outcome.
        let step = decisive.take_if(|step| *step <= *steps.end()).or(new.map(|it| it.step));
        if let Some(step) = step {
            add_sentence(outcome, session, step);
        }
        if !found.is_empty() {
            told_kinds = found.iter().map(|it| it.kind).collect();
        }
    }
}

fn first_bug_steps(session: &Session, steps: &RangeInclusive<u64>) -> Vec<BugStep> {
    let part = |first: u64| session.bug_steps(first..=(first + PART_STEPS - 1).min(*steps.end()));
    steps.clone().step_by(PART_STEPS as usize).map(part).find(|found| !found.is_empty()).unwrap_or_default()
}

fn add_sentence(outcome: &mut Outcome, session: &Session, step: u64) {
    let (Some(plain), Some(marked)) = (session.sentence(step), session.bug_sentence(step)) else { return };
    outcome.events.retain(|event| *event != plain.text);
    outcome.text = if outcome.text.contains(&plain.text) {
        outcome.text.replacen(&plain.text, &marked.text, 1)
    } else {
        format!("{}. {}", outcome.text, marked.text)
    };
}
