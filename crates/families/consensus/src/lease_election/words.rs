//! Narration: one sentence for each step of the candidates, the registry and the database.

use lab::prelude::*;

use super::{Msg, Node, Note, Timer};

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(*note, names))
        .unwrap_or_else(|| narrate_event(record, names))
        .counted(MESSAGES)
}

/// Narrates a step without a note.
fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => narrate_delivery(names.of(id.from), actor(record, names), msg),
        Event::Timer { timer: Timer::Write(token), .. } => {
            routine(format!("sends a write it began with token {token}"))
        }
        Event::Timer { timer: Timer::Expiry, .. } => routine("checks for an expired session"),
        Event::Timer { .. } => routine("sends a keep-alive"),
        _ => routine("ignores the request").because("only a candidate can resign, and only an idle one can campaign"),
    }
}

fn narrate_delivery(from: &str, me: &str, msg: &Msg) -> Narration {
    match msg {
        Msg::KeepAlive { .. } => routine(format!("gets a keep-alive from {from}")),
        Msg::Renewed { place, .. } => {
            routine(format!("learns that its session with token {} was renewed", place.token))
        }
        Msg::SessionGone(_) => routine("learns that an old session is gone"),
        Msg::Resign(_) => routine(format!("asks {me} to close a session that is not in the queue")).by(from),
        Msg::WatchFired => routine("ignores a watch event").because("it has left the queue"),
        Msg::Write(_) => routine(format!("gets a write from {from}")),
        Msg::Rejected(token) => routine(format!("learns that token {token} is too old")),
    }
}

fn narrate_note(note: Note, names: &Names) -> Narration {
    let about = |action: &str, node, token: u64| format!("{action} {} with token {token}", names.of(node));
    match note {
        Note::Campaigning => event("opens a session and campaigns").plural("open sessions and campaign"),
        Note::Queued(node, token) => event(about("queues", node, token)),
        Note::Woken => event("gets a watch event and checks its place in the queue")
            .plural("get a watch event and check their places in the queue"),
        Note::Elected(token) => milestone(format!("is first in line and leads with token {token}")),
        Note::Working(token) => routine(format!("sends a write with token {token} and starts the next one")),
        Note::Resigned => milestone("resigns"),
        Note::SteppedDown => milestone("has lost its lease, steps down and campaigns again"),
        Note::SessionLost => {
            event("gives up on its session and opens a new one").plural("give up on their sessions and open new ones")
        }
        Note::Closed(node, token) => event(about("closes the session of", node, token)),
        Note::Expired(node, token) => milestone(about("expires the session of", node, token)),
        Note::Applied(node, token) => routine(about("applies a write from", node, token)),
        Note::Takeover(node, token) => event(about("applies the first write from", node, token)),
        Note::Overwritten(node, token) => milestone(about("applies a stale write from", node, token)),
        Note::Fenced(node, token) => milestone(about("rejects a stale write from", node, token)),
    }
}
