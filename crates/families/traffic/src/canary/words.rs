//! Narrates the steps of the canary release lab.

use algorithms::traffic::Outcome;
use lab::prelude::*;

use super::{Node, Note, Timer};
use crate::serving::lab::narrate_delivery;

pub(super) const fn version(new: bool) -> &'static str {
    if new { "new" } else { "old" }
}

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names))
        .unwrap_or_else(|| narrate_event(record, names))
        .counted(MESSAGES)
}

/// Narrates a step that has no note.
fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => narrate_delivery(names.of(id.from), msg),
        Event::Timer { timer: Timer::Request, .. } => routine("sends a request"),
        Event::Timer { timer: Timer::Look, .. } => routine("checks the rollout"),
        Event::Timer { timer: Timer::Install, .. } => routine("finishes installing"),
        Event::Timer { .. } => routine("answers a call"),
        _ => routine("gets a command"),
    }
}

fn narrate_note(note: &Note, names: &Names) -> Narration {
    match *note {
        Note::Gets { user, new } => routine(format!("routes user {user} to the {} version", version(new))),
        Note::Ended { user, outcome: Outcome::Succeeded, .. } => routine(format!("answers user {user}")),
        Note::Ended { user, new, outcome } => {
            let result = if outcome == Outcome::TimedOut { "timed out" } else { "failed" };
            event(format!("returns an error to user {user}")).because(format!("the {} version {result}", version(new)))
        }
        Note::Set(share) => milestone(format!("sets the new version’s share to {share} %")),
        Note::Grows(share) => milestone(format!("advances the rollout to {share} % of users")),
        Note::RolledBack => milestone("rolls back").because("the new version’s error rate is too high"),
        Note::Installed { server, new } => event(format!("has installed the {} version", version(new)))
            .plural(format!("have installed the {} version", version(new)))
            .by(names.of(server)),
        Note::Released(release) => milestone(format!("starts releasing v{release}")),
    }
}
