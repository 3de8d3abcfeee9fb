//! The narration, and the labels and timestamps of the space-time diagram.

use algorithms::clocks::{Order, VectorClock};
use lab::prelude::*;
use sim::clock::since_start_us;
use view::lens::space_time;

use crate::clocks::{ComparedBy, EventKind, Msg, Note, Op, Process, Ret};
use crate::stamp::{EventId, Stamp, machine_of, restart_suffix};

/// Narrates a step.
pub fn narrate(record: &Record<Process>, names: &Names) -> Narration {
    describe(record, names)
        .counted(topic(record))
        .labelled(label(record))
        .stamped(step_stamp(record).map(|stamp| diagram_stamp(stamp, names)))
        .in_parts(receive_and_answer(record, names))
}

/// Narrates the two events of a step that answers a question at once.
fn receive_and_answer(record: &Record<Process>, names: &Names) -> Vec<Narration> {
    let Event::Deliver { id, msg: Msg::Question { .. } } = &record.event else { return Vec::new() };
    let asker = names.of(id.from);
    let part = |(stamp, kind): (&Stamp, EventKind)| {
        let (action, label) = match kind {
            EventKind::Received(_) => (format!("receives {asker}’s question"), "recv"),
            _ => (format!("answers {asker}"), "answer"),
        };
        event(action)
            .because(clocks_text(stamp, names))
            .labelled(Some(format!("{label} @{}", wall_ms(stamp.wall_us))))
            .stamped(Some(diagram_stamp(stamp, names)))
    };
    events(record).map(part).collect()
}

fn topic(record: &Record<Process>) -> Topic {
    match record.event {
        Event::Boot(_) => ("boot", "boots"),
        Event::Deliver { .. } => ("receipt", "receipts"),
        Event::Timer { .. } | Event::Command(_) | Event::Synced(_) | Event::Vanish { .. } => ("event", "events"),
    }
}

/// Returns a step's first event.
pub fn first_event(record: &Record<Process>) -> Option<(&Stamp, EventKind)> {
    events(record).next()
}

/// Returns a step's events, in order.
pub fn events(record: &Record<Process>) -> impl Iterator<Item = (&Stamp, EventKind)> {
    record.notes().filter_map(|note| match note {
        Note::Happened { stamp, kind } => Some((stamp, *kind)),
        Note::Compared { .. } | Note::Chatted { .. } => None,
    })
}

/// Returns the stamp that represents a step in the story and in traces.
///
/// A step that receives a question and answers it uses the answer's stamp. But if the receive failed to advance the
/// Lamport clock, the step uses the receive's stamp, because the answer's tick would hide the bug.
fn step_stamp(record: &Record<Process>) -> Option<&Stamp> {
    let (first, _) = first_event(record)?;
    match &record.event {
        Event::Deliver { msg, .. } if first.lamport <= msg.stamp().lamport => Some(first),
        _ => events(record).last().map(|(stamp, _)| stamp),
    }
}

/// Converts a wall-clock reading to whole milliseconds since the start of the run. A slow clock starts below zero.
pub const fn wall_ms(wall_us: u64) -> i64 {
    since_start_us(wall_us).div_euclid(1_000)
}

/// Returns the chat line that a step sends or receives.
fn chat_line(record: &Record<Process>) -> Option<&str> {
    if let Event::Deliver { msg: Msg::Chat { text, .. }, .. } = &record.event {
        return Some(text);
    }
    record.notes().find_map(|note| match note {
        Note::Chatted { text, .. } => Some(text.as_str()),
        _ => None,
    })
}

/// Returns the name that the user has given to a step's event.
fn given_name(record: &Record<Process>) -> Option<&str> {
    match &record.event {
        Event::Command(Command::Request {
            op: Op::Event(name) | Op::OneWay(_, name, _) | Op::Multicast(_, name, _),
            ..
        })
        | Event::Deliver { msg: Msg::OneWay { receive_name: name, .. }, .. } => Some(name),
        _ => None,
    }
}

/// Returns the text above a dot in the diagram: `ask @160`.
fn label(record: &Record<Process>) -> Option<String> {
    let (stamp, kind) = first_event(record)?;
    if let Some(name) = given_name(record) {
        // Unicode bidi isolates mark the user's text, so that node names inside it are not replaced.
        return Some(format!("\u{2068}{name}\u{2069}"));
    }
    if let Some(text) = chat_line(record) {
        return Some(if matches!(kind, EventKind::Sent(_)) { text } else { "reads it" }.to_owned());
    }

    let action = match kind {
        EventKind::Local => "local",
        EventKind::Sent(_) => "ask",
        EventKind::Received(_) if matches!(record.event, Event::Deliver { msg: Msg::Answer { .. }, .. }) => "recv",
        EventKind::Received(_) => "answer",
    };
    Some(format!("{action} @{}", wall_ms(stamp.wall_us)))
}

fn diagram_stamp(stamp: &Stamp, names: &Names) -> space_time::Stamp {
    space_time::Stamp {
        wall_us: Some(since_start_us(stamp.wall_us)),
        lamport: Some(stamp.lamport.0),
        vector: stamp.vector.entries().map(|(process, count)| (process_name(process, names), count)).collect(),
        hybrid: Some((since_start_us(stamp.hybrid.wall_us), stamp.hybrid.count)),
    }
}

/// Returns a process's name: its machine's name, with a prime after a restart, as in `n1′`.
pub fn process_name(process: NodeId, names: &Names) -> String {
    let node = machine_of(process);
    let name = if node.index() < names.len() { names.of(node) } else { "?" };
    format!("{name}{}", restart_suffix(process))
}

/// Formats an event id as `n1’s event 3`.
pub fn event_name(event: EventId, names: &Names) -> String {
    format!("{}’s event {}", process_name(event.process, names), event.number)
}

/// Converts a vector clock to a JSON object, keyed by process.
pub fn vector_json(clock: &VectorClock, names: &Names) -> Value {
    let entries = clock.entries().map(|(process, count)| (process_name(process, names), Value::from(count)));
    Value::Object(entries.collect::<Map<_, _>>())
}

/// Formats a vector clock as `{n1:2, n2:1}`.
fn vector_text(clock: &VectorClock, names: &Names) -> String {
    let entries: Vec<String> =
        clock.entries().map(|(process, count)| format!("{}:{count}", process_name(process, names))).collect();
    format!("{{{}}}", entries.join(", "))
}

/// Narrates a step's event with its clocks, and the last comparison that the process made, if any.
fn describe(record: &Record<Process>, names: &Names) -> Narration {
    // One sentence covers a receive and its immediate answer.
    let Some((stamp, kind)) = first_event(record) else { return describe_idle(record) };
    let action = describe_action(record, kind, names);
    let clocks = clocks_text(step_stamp(record).unwrap_or(stamp), names);

    let comparison = record.notes().filter(|note| matches!(note, Note::Compared { .. })).last();
    let Some(Note::Compared { first, second, order, by, is_answer }) = comparison else {
        return event(action).because(clocks);
    };
    let mut reason = format!("{clocks}. {}", comparison_text(first, second, *order, *by, names));

    // An answer that seems to precede its question is the lab's surprise, so it is a milestone.
    let mut weight = Weight::Event;
    if *is_answer && first.wall_us > second.wall_us {
        let early_us = first.wall_us - second.wall_us;
        let early_ms = format!("{}.{}", early_us / 1_000, early_us / 100 % 10);
        reason.push_str(&format!("; the wall clocks show the answer {early_ms} ms before its question"));
        weight = Weight::Milestone;
    }
    Narration::of(weight, action).because(reason)
}

/// Narrates a step without an event.
fn describe_idle(record: &Record<Process>) -> Narration {
    let is_send_to_self = |outcome: &_| matches!(outcome, Outcome::Replied { ret: Ret::SendToSelf, .. });
    match &record.event {
        Event::Boot(_) => routine("starts with all its clocks at zero"),
        _ if record.outcomes.iter().any(is_send_to_self) => routine("does not send messages to itself"),
        _ => routine("is down and does nothing"),
    }
}

/// Returns the verb phrase for a step's first event.
fn describe_action(record: &Record<Process>, kind: EventKind, names: &Names) -> String {
    match kind {
        EventKind::Local => "has a local event".to_owned(),
        EventKind::Sent(_)
            if let Event::Command(Command::Request { op: Op::Multicast(peers, ..), .. }) = &record.event =>
        {
            format!("sends a message to {}", peer_names(peers, names))
        }
        EventKind::Sent(peer) if given_name(record).is_some() => format!("sends a message to {}", names.of(peer)),
        EventKind::Sent(peer) => match chat_line(record) {
            Some(text) => format!("says “{text}” to {}", names.of(peer)),
            None => format!("asks {}", names.of(peer)),
        },
        EventKind::Received(sent) => {
            let from = process_name(sent.process, names);
            if let Some(text) = chat_line(record) {
                format!("reads {from}’s “{text}”")
            } else if given_name(record).is_some() {
                format!("receives {from}’s message")
            } else if matches!(record.event, Event::Deliver { msg: Msg::Answer { .. }, .. }) {
                format!("receives {from}’s answer")
            } else {
                format!("receives {from}’s question and answers")
            }
        }
    }
}

/// Lists the receivers of a multicast: `n2 and n3`.
pub fn peer_names(peers: &[NodeId], names: &Names) -> String {
    peers.iter().map(|&peer| names.of(peer)).collect::<Vec<_>>().join(" and ")
}

/// Describes a comparison: the timestamps that it used, and its result.
fn comparison_text(first: &Stamp, second: &Stamp, order: Order, by: ComparedBy, names: &Names) -> String {
    let timestamps = match by {
        ComparedBy::Vector => {
            format!("vectors {} and {}", vector_text(&first.vector, names), vector_text(&second.vector, names))
        }
        ComparedBy::Wall => format!("wall clocks {} and {}", wall_text(first), wall_text(second)),
    };
    let relation = match order {
        Order::Before => "comes before",
        Order::After => "comes after",
        Order::Equal => "is the same as",
        Order::Concurrent => "is concurrent with",
    };
    format!("By {timestamps}, {} {relation} {}", event_name(first.event, names), event_name(second.event, names))
}

/// Formats an event's wall-clock time as `160.0 ms`.
fn wall_text(stamp: &Stamp) -> String {
    let wall_us = since_start_us(stamp.wall_us);
    format!("{} ms", space_time::reading_ms(wall_us))
}

/// Formats an event's logical clocks as `Lamport 4, vector {n1:2, n2:1}`.
fn clocks_text(stamp: &Stamp, names: &Names) -> String {
    format!("Lamport {}, vector {}", stamp.lamport.0, vector_text(&stamp.vector, names))
}
