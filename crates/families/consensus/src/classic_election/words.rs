//! Narration: one sentence for each step of an election.

use lab::prelude::*;

use super::{Msg, Node, Note, Timer};

const HEARTBEATS: Topic = ("heartbeat", "heartbeats");

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(*note, names)).unwrap_or_else(|| match record.event {
        Event::Deliver { id, msg } => narrate_delivery(names.of(id.from), msg),
        Event::Timer { timer: Timer::Heartbeat, .. } => routine("sends heartbeats").counted(HEARTBEATS),
        Event::Timer { timer: Timer::Ping, .. } => routine("pings its successor").counted(HEARTBEATS),
        Event::Timer { .. } => event("repeats its election"),
        Event::Command(Command::Request { .. }) => event("is asked for an election"),
        _ => routine("starts"),
    })
}

fn narrate_delivery(from: &str, msg: Msg) -> Narration {
    match msg {
        Msg::Election(_) => routine(format!("gets an election message from {from}")),
        Msg::Answer => routine(format!("ignores an answer from {from}")),
        Msg::Coordinator(_) => routine(format!("hears the election’s result from {from}")),
        Msg::Heartbeat(_) | Msg::Ping | Msg::Pong => routine(format!("hears that {from} is alive")).counted(HEARTBEATS),
    }
}

fn narrate_note(note: Note, names: &Names) -> Narration {
    match note {
        Note::BecameCandidate(_) => event("starts an election").plural("start elections"),
        Note::BecameLeader(_) => milestone("becomes the leader"),
        Note::SteppedDown => milestone("steps down"),
        Note::Follows(node) => {
            event(format!("follows {}", names.of(node))).plural(format!("follow {}", names.of(node)))
        }
        Note::Outranked(node) => routine("waits for the winner").because(format!("{} has answered", names.of(node))),
        Note::Forwarded(node) => event(format!("passes on {}", node.number)).plural(format!("pass on {}", node.number)),
        Note::Discarded(node) => event(format!("discards {}", node.number)).because("it has sent a higher number"),
        Note::NewSuccessor(node) => event(format!("takes {} as its successor in the ring", names.of(node))),
    }
}
