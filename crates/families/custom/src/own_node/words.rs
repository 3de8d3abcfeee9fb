//! Narration: one sentence per step, and short forms of JSON for the stage.

use histories::{Completion, quote};
use lab::prelude::*;

use super::{Invocation, Node, Note, Role};

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    let narrate_note = |note: &Note| {
        Some(match note {
            Note::Invoked(invocation) => {
                event(format!("sends {} to {}", request(invocation), names.of(invocation.server)))
            }
            Note::Completed(invocation, completion, _) => narrate_completion(invocation, completion),
            Note::Sent(_) => return None,
            Note::Became(Role::Leader(term)) => milestone(format!("becomes leader of term {term}")),
            Note::Became(Role::Candidate(term)) => event(format!("starts an election for term {term}")),
            Note::Became(Role::Follower) => event("becomes a follower"),
            Note::Noted(text) => milestone(&**text),
            Note::Logged(text) => event(format!("logs “{text}”")),
            Note::Failed(error) => milestone("stops").because(error.to_string()),
        })
    };
    // An error outranks whatever the script said before it.
    let failure = record.notes().find(|note| matches!(note, Note::Failed(_))).and_then(narrate_note);
    failure.or_else(|| from_notes(record, narrate_note)).unwrap_or_else(|| narrate_event(record, names))
}

fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    let sent = record.notes().find_map(|note| if let Note::Sent(msg) = note { Some(msg.kind) } else { None });
    match (&record.event, sent) {
        (Event::Deliver { id, msg }, _) => {
            let reaction = sent.map(|kind| format!(" and sends {kind}")).unwrap_or_default();
            let action = format!("receives {} from {}{reaction}", msg.kind, names.of(id.from));
            routine(action).because(clip(&msg.body, 160)).counted(("message", "messages"))
        }
        (Event::Timer { .. }, Some(kind)) => routine(format!("sends {kind} on a timer")).counted(("timer", "timers")),
        (Event::Timer { .. }, None) => routine("timer fires").possessive().counted(("timer", "timers")),
        (Event::Command(Command::Request { .. }), _) => routine("is still waiting for a reply"),
        _ => routine("starts"),
    }
}

fn narrate_completion(invocation: &Invocation, completion: &Completion) -> Narration {
    let request = request(invocation);
    match completion {
        Completion::Ok(value) => match result(invocation, value) {
            Some(result) => event(format!("gets {} for its {request}", quote(result))),
            None => event(format!("completes its {request}")),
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

/// Returns a value in at most `chars` characters. A long list or object is given by its size.
pub(super) fn brief(value: &Value, chars: usize) -> String {
    let text = match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    let count = value.as_array().map(Vec::len).or_else(|| value.as_object().map(Map::len));
    match count.filter(|_| text.len() > chars) {
        Some(1) => clip("1 item", chars),
        Some(count) => clip(&format!("{count} items"), chars),
        None => clip(&text, chars),
    }
}

/// Cuts a text to one line of at most `chars` characters.
pub(super) fn clip(text: &str, chars: usize) -> String {
    let is_long = text.chars().nth(chars).is_some();
    let plain = text.chars().map(|character| if character.is_control() { ' ' } else { character });
    plain.take(chars - usize::from(is_long)).chain(is_long.then_some('…')).collect()
}
