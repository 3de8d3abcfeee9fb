//! Narration, and tasks and responses as text.

use lab::prelude::*;

use super::process::Process;
use super::{Cause, Note, Outcome};

pub(super) fn name(task: usize) -> String {
    format!("Task {}", task + 1)
}

pub(super) const fn state(outcome: Option<Outcome>) -> &'static str {
    match outcome {
        None => "running",
        Some(Outcome::Succeeded) => "done",
        Some(Outcome::Failed) => "failed",
        Some(Outcome::Stopped) => "stopped",
        Some(Outcome::TooLate) => "too late",
    }
}

/// A response, in at most 14 characters.
pub(super) fn response(failure: Option<Cause>) -> String {
    match failure {
        None => "success".to_owned(),
        Some(Cause::Deadline) => "timed out".to_owned(),
        Some(Cause::Caller) => "canceled".to_owned(),
        Some(Cause::Error(task)) => format!("task {} failed", task + 1),
    }
}

pub(super) fn narrate(record: &Record<Process>, _: &Names) -> Narration {
    let narrate_note = |note: &Note| {
        let narration = match *note {
            Note::Ended(task, Outcome::Succeeded) => event(format!("{} succeeds", name(task))),
            Note::Ended(task, Outcome::Failed) => milestone(format!("{} fails", name(task))),
            Note::Ended(task, Outcome::Stopped) => event(format!("{} sees the cancellation and stops", name(task))),
            Note::Ended(task, Outcome::TooLate) => event(format!("{} finishes too late", name(task))),
            Note::Canceled(cause) => milestone("The context is canceled").because(match cause {
                Cause::Deadline => "the deadline has passed",
                Cause::Error(_) => "a task has failed",
                Cause::Caller => "the caller has given up",
            }),
            Note::Answered(failure) => milestone(format!("The request is answered: {}", response(failure))),
            Note::Rerun => milestone("A new request starts"),
            Note::WillFail(task) => event(format!("{} will fail at the end of its work", name(task))),
            Note::Slowed(task) => event(format!("{} will take longer", name(task))),
            Note::NotRunning(number) => event(format!("Task {number} is not running")),
        };
        Some(narration.no_subject())
    };
    from_notes(record, narrate_note).unwrap_or_else(|| routine("runs its tasks"))
}
