//! Narration: one sentence per step.

use lab::prelude::*;

use crate::chord::{Id, Lookup, Msg, Node, Note, Op, Timer};

const LOOKUPS: Topic = ("lookup step", "lookup steps");
const MAINTENANCE: Topic = ("maintenance step", "maintenance steps");

/// The name of the node with an identifier.
pub(super) fn node_name(id: impl std::fmt::Display, names: &Names) -> String {
    names.custom_for(format_args!("Node {id}"))
}

pub(super) fn list<'a>(ids: impl IntoIterator<Item = &'a Id>) -> String {
    ids.into_iter().map(Id::to_string).collect::<Vec<_>>().join(", ")
}

pub(super) fn hops(lookup: &Lookup) -> String {
    match lookup.hops() {
        1 => "1 hop".to_owned(),
        count => format!("{count} hops"),
    }
}

/// A number that the user has given, with its position if that differs: "100, which is 36 on this ring". It must end its clause.
pub(super) fn with_position(given: Id, position: Id) -> String {
    if given == position { given.to_string() } else { format!("{given}, which is {position} on this ring") }
}

/// The key of a lookup, [with its position](with_position).
pub(super) fn key_of(lookup: &Lookup) -> String {
    with_position(lookup.given_key.unwrap_or(lookup.key), lookup.key)
}

/// The keys after `from`, up to and including `to`: "keys 39–42".
pub(super) fn key_range(from: Id, to: Id, size: u32) -> String {
    match (from + 1) % size {
        _ if from == to => "all keys".to_owned(),
        first if first == to => format!("key {to}"),
        first => format!("keys {first}–{to}"),
    }
}

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, &record.event, names)).unwrap_or_else(|| match &record.event {
        Event::Deliver { msg, .. } => narrate_message(msg),
        Event::Timer { timer: Timer::Maintenance, .. } => routine("starts a round of maintenance").counted(MAINTENANCE),
        Event::Timer { timer: Timer::Workload, .. } => routine("skips a lookup").counted(LOOKUPS),
        Event::Timer { .. } => routine("gets no reply in time").counted(MAINTENANCE),
        Event::Command(Command::Request { op: Op::Rejoin(_), .. }) => {
            event("cannot move").because("it is not running a node")
        }
        Event::Command(Command::Request { .. }) => event("refuses a lookup").because("it has not joined the ring"),
        _ => routine("starts"),
    })
}

fn narrate_note(note: &Note, trigger: &Event<Node>, names: &Names) -> Narration {
    match note {
        Note::LookupStarted(lookup) => routine(format!("looks up key {}", key_of(lookup))).counted(LOOKUPS),
        Note::Forwarded { lookup, to } => event(format!("asks {} for key {}", node_name(to, names), key_of(lookup))),
        Note::Found { lookup, owner } => {
            let action =
                format!("is told after {} that {} owns key {}", hops(lookup), node_name(owner, names), key_of(lookup));
            if lookup.is_requested() { milestone(action) } else { routine(action).counted(LOOKUPS) }
        }
        Note::LookupFailed(lookup) => event(format!("gives up on key {}", key_of(lookup))).because(match trigger {
            Event::Timer { timer: Timer::LookupTimeout(_), .. } => "no answer came in time",
            Event::Command(Command::Request { op: Op::Rejoin(_), .. }) => "it leaves its place on the ring",
            _ => "too many lookups are unanswered",
        }),
        Note::Joined { id, successor } => milestone(format!("joins at {id}, before {}", node_name(successor, names))),
        Note::Left { former, id } => milestone(format!("leaves identifier {former}, to join at {id}")),
        Note::NewSuccessor(id) => {
            event(format!("takes {} as its successor", node_name(id, names))).because("it is closer")
        }
        Note::SuccessorDropped { silent, next } => event(format!("takes {} as its successor", node_name(next, names)))
            .because(format!("{} did not answer", node_name(silent, names))),
        Note::NewPredecessor(id) => event(format!("takes {} as its predecessor", node_name(id, names))),
        Note::PredecessorReplaced(id) => {
            event(format!("takes {} as its predecessor", node_name(id, names))).because("the old one did not answer")
        }
        Note::FingerFixed { start, node } => {
            routine(format!("points its finger for {start} at {}", node_name(node, names))).counted(MAINTENANCE)
        }
    }
}

fn narrate_message(msg: &Msg) -> Narration {
    match msg {
        Msg::FindSuccessor { lookup, .. } => routine(format!("is asked for key {}", key_of(lookup))).counted(LOOKUPS),
        Msg::Found { lookup, .. } => routine(format!("gets an answer for key {}", key_of(lookup))).counted(LOOKUPS),
        Msg::GetNeighbors { .. } => routine("is asked for its neighbors").counted(MAINTENANCE),
        Msg::Neighbors { .. } => routine("gets a successor list").counted(MAINTENANCE),
        Msg::Notify => routine("hears from a node before it").counted(MAINTENANCE),
        Msg::Ping { .. } => routine("is asked whether it is alive").counted(MAINTENANCE),
        Msg::WithAddresses { msg, .. } => narrate_message(msg),
        Msg::Alive { .. } => routine("gets an acknowledgment").counted(LOOKUPS),
    }
}
