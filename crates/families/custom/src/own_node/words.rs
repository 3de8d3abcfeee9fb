//! Narration: one sentence per step, and short forms of JSON for the stage.

use histories::{Completion, quote};
use lab::prelude::*;

use super::{Invocation, Node, Note, Role};
use crate::common::{clip, message_summary};

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    let narrate_note = |note: &Note| {
        Some(match note {
            Note::Invoked(invocation) => {
                event(format!("sends {} to {}", request(invocation), names.of(invocation.server)))
            }
            Note::Completed(invocation, completion, _) => narrate_completion(invocation, completion, names),
            Note::Sent(_) => return None,
            Note::Became(Role::Leader(term)) => milestone(format!("becomes leader of term {term}")),
            Note::Became(Role::Candidate(term)) => event(format!("starts an election for term {term}")),
            Note::Became(Role::Follower) => event("becomes a follower"),
            Note::Noted(text) => milestone(&**text),
            Note::Logged(text) => event(format!("logs “{text}”")),
            Note::Failed(error) => milestone("stops").because(error.to_string()),
        })
    };
    // An error outranks whatever the script said before it, and a reply outranks the client's next request.
    let outcome = record.notes().find(|note| matches!(note, Note::Failed(_) | Note::Completed(..)));
    outcome
        .and_then(narrate_note)
        .or_else(|| from_notes(record, narrate_note))
        .unwrap_or_else(|| narrate_event(record, names))
}

fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    let sent = record.notes().find_map(|note| if let Note::Sent(msg) = note { Some(msg.kind) } else { None });
    match (&record.event, sent) {
        (Event::Deliver { id, msg }, _) => {
            let reaction = sent.map(|kind| format!(" and sends {kind}")).unwrap_or_default();
            let action =
                format!("receives {} from {}{reaction}", message_summary(msg.kind, &msg.body, 40), names.of(id.from));
            routine(action).because(clip(&msg.body, 160)).counted(MESSAGES)
        }
        (Event::Timer { .. }, Some(kind)) => routine(format!("sends {kind} on a timer")).counted(("timer", "timers")),
        (Event::Timer { .. }, None) => routine("timer fires").possessive().counted(("timer", "timers")),
        (Event::Command(Command::Request { .. }), _) => routine("is still waiting for a reply"),
        _ => routine("starts"),
    }
}

fn narrate_completion(invocation: &Invocation, completion: &Completion, names: &Names) -> Narration {
    let (request, server) = (request(invocation), names.of(invocation.server));
    match completion {
        Completion::Ok(value) => match result(invocation, value) {
            Some(result) => event(format!("gets {} from {server} for its {request}", quote(result))),
            None => event(format!("gets {server}’s acknowledgment of its {request}")),
        },
        Completion::Error(body) => {
            let narration = event(format!("gets error {} for its {request}", body["code"]));
            match body["text"].as_str().filter(|text| !text.is_empty()) {
                Some(text) => narration.because(clip(text, 160)),
                None => narration,
            }
        }
        Completion::Malformed(problem) => milestone(format!("gets an invalid reply to its {request}")).because(problem),
        Completion::Timeout => event(format!("gives up on its {request}")).because("no reply came in time"),
    }
}

/// Returns a request in words: "write 4", "final read".
pub(super) fn request(Invocation { f, value, is_final, .. }: &Invocation) -> String {
    match *f {
        _ if *is_final => format!("final {f}"),
        "read" | "generate" => (*f).to_owned(),
        "write" => format!("write {}", value[1]),
        "cas" => format!("cas {} to {}", value[1][0], value[1][1]),
        _ => format!("{f} {}", quote(value)),
    }
}

/// Returns the part of a successful operation's value that the client did not know.
pub(super) fn result<'a>(invocation: &Invocation, value: &'a Value) -> Option<&'a Value> {
    match invocation.f {
        // A register's value is a pair with its key.
        "read" if invocation.value.is_array() => Some(&value[1]),
        "add" | "broadcast" | "write" | "cas" | "commit_offsets" => None,
        _ => Some(value),
    }
}
