//! The guide's text for a recording, and one sentence per step.

use lab::prelude::*;
use view::seconds;

use super::{Call, Message, Node, Note, Phase, Recording};
use crate::common::clip;

const REASON_CHARS_MAX: usize = 160;
const VALUE_CHARS_MAX: usize = 80;

/// Returns the verdict, and what to do next.
pub(super) fn prompt(recording: &Recording) -> (&'static str, String) {
    let is_instant = recording.messages.iter().all(|message| message.sent_us == message.ended_us);
    let advice = if is_instant {
        "It had no latency, so step through it to see each message."
    } else {
        "Play it, step through it, or drag the timeline."
    };
    match (recording.anomalies.first(), &recording.inconclusive) {
        (Some(first), _) => {
            ("This test failed.", format!("The first anomaly is at {}. {advice}", seconds(first.time_us)))
        }
        (None, Some(why)) => ("The verdict of this test is unknown.", format!("The reason: {why}.")),
        (None, None) => ("This test passed.", format!("This is its recording. {advice}")),
    }
}

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    let narrate_note = |note: &Note| match note {
        Note::Called(item) => Some(narrate_call(item.call(), names)),
        Note::Logged(item) => {
            let text = clip(&item.recording.stderr[item.index].text, REASON_CHARS_MAX);
            Some(
                routine("prints to stderr")
                    .because(text)
                    .labelled(Some("stderr".into()))
                    .counted(("log line", "log lines")),
            )
        }
        Note::Reported(_) | Note::Sent(_) => None,
    };
    let sent = record.notes().find_map(|note| if let Note::Sent(item) = note { Some(item.message()) } else { None });
    let completion =
        record.notes().find(|note| matches!(note, Note::Called(item) if item.call().phase != Phase::Invoked));
    if let Some(narration) = completion.and_then(narrate_note).or_else(|| from_notes(record, narrate_note)) {
        return narration;
    }
    match (&record.event, sent) {
        (Event::Deliver { msg, .. }, _) => {
            let message = msg.item.message();
            let reaction = sent.map(|sent| format!(" and sends {}", sent.kind)).unwrap_or_default();
            routine(format!("receives {} from {}{reaction}", message.kind, names.of(message.from)))
                .because(clip(&message.body, REASON_CHARS_MAX))
                .counted(MESSAGES)
        }
        (_, Some(sent)) => narrate_send(sent, record.time_us, names),
        (Event::Timer { .. }, None) => routine("ends the test"),
        _ => routine("starts"),
    }
}

fn narrate_send(message: &Message, now_us: u64, names: &Names) -> Narration {
    let (kind, to) = (message.kind, names.of(message.to));
    let action = if now_us > message.sent_us + 1 {
        format!("sent {kind} to {to} at {}, and a later message has overtaken it", seconds(message.sent_us))
    } else {
        format!("sends {kind} to {to}")
    };
    routine(action)
        .because(clip(&message.body, REASON_CHARS_MAX))
        .labelled(Some(kind.into()))
        .counted(("send", "sends"))
}

fn narrate_call(Call { server, phase, f, text, .. }: &Call, names: &Names) -> Narration {
    let (server, text) = (names.of(*server), clip(text, VALUE_CHARS_MAX));
    let narration = match phase {
        Phase::Invoked if text.is_empty() => {
            return event(format!("sends {f} to {server}")).labelled(Some((*f).into()));
        }
        Phase::Invoked => return event(format!("sends {f} {text} to {server}")).labelled(Some((*f).into())),
        Phase::Ok => event(format!("completes its {f} at {server}")),
        Phase::Failed => event(format!("{f} at {server} fails")).possessive(),
        Phase::Unknown => event(format!("{f} at {server} has an unknown outcome")).possessive(),
    };
    if text.is_empty() { narration } else { narration.because(text) }
}
