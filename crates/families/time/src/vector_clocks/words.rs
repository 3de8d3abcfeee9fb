//! Narration, and the labels and stamps of events on the space-time diagram.

use algorithms::clocks::{Order, VectorClock};
use lab::prelude::*;
use sim::clock::since_start_us;
use view::lens::space_time;

use super::timestamps::SHARED_ENTRY;
use super::{EventKind, Msg, Note, Post, PostId, Process, RegisterUpdate, Ret, Timer, Version};
use crate::stamp::{Stamp, machine_of, restart_suffix};

/// Returns the noun, singular and plural, under which the Story lens counts a step.
pub(super) fn topic(record: &Record<Process>) -> Topic {
    match record.event {
        Event::Boot(_) => ("boot", "boots"),
        Event::Deliver { msg: Msg::SyncRequest { .. }, .. } | Event::Timer { timer: Timer::AntiEntropy, .. } => {
            ("anti-entropy message", "anti-entropy messages")
        }
        Event::Deliver { .. } => ("receipt", "receipts"),
        Event::Timer { .. } | Event::Command(_) | Event::Synced(_) | Event::Vanish { .. } => ("event", "events"),
    }
}

/// Returns the text above an event's dot in the diagram.
pub(super) fn label(record: &Record<Process>, names: &Names) -> Option<String> {
    let kind = step_event(record)?.1;
    Some(match kind {
        EventKind::Local => "local".to_owned(),
        EventKind::Posted(post) => post.text.clone(),
        EventKind::Sent(peer) => format!("send to {}", names.of(*peer)),
        EventKind::Wrote { value, .. } if register_update(record).is_some_and(|update| !update.is_kept) => {
            format!("{} is lost", names.datum(value))
        }
        EventKind::Wrote { key, value } => format!("{key} = {}", names.datum(value)),
        // The diagram's arrow shows which server a get or a put goes to.
        EventKind::Get(_, key) => format!("read {key}"),
        EventKind::Put { key, value, .. } => format!("{key} = {}", names.datum(value)),
        EventKind::RequestedSync(Some(peer)) => format!("sync with {}", names.of(*peer)),
        EventKind::RequestedSync(None) => "sync with all".to_owned(),
        EventKind::Received(_) => receive_label(record, names),
    })
}

/// Returns the timestamps of a step's event, for the diagram.
pub(super) fn diagram_stamp(record: &Record<Process>, names: &Names) -> Option<space_time::Stamp> {
    let stamp = step_event(record)?.0;
    Some(space_time::Stamp {
        wall_us: Some(since_start_us(stamp.wall_us)),
        lamport: Some(stamp.lamport.0),
        vector: stamp.vector.entries().map(|(process, count)| (process_name(process, names), count)).collect(),
        hybrid: Some((since_start_us(stamp.hybrid.wall_us), stamp.hybrid.count)),
    })
}

/// Returns a process's name: its machine's name, with a prime (′) after a restart.
pub(super) fn process_name(process: NodeId, names: &Names) -> String {
    if process == SHARED_ENTRY {
        return "all".to_owned();
    }
    let node = machine_of(process);
    let name = if node.index() < names.len() { names.of(node) } else { "?" };
    format!("{name}{}", restart_suffix(process))
}

fn post_name(post: PostId, names: &Names) -> String {
    format!("{}’s post {}", process_name(post.author, names), post.number)
}

/// Converts a vector clock to a JSON object, keyed by process.
pub(super) fn vector_json(clock: &VectorClock, names: &Names) -> Value {
    let mut entries: Map<String, Value> = Map::new();
    for (process, count) in clock.entries() {
        entries.insert(process_name(process, names), Value::from(count));
    }
    Value::Object(entries)
}

/// Formats a vector clock as `{n1:2, n2:1}`.
fn vector_text(clock: &VectorClock, names: &Names) -> String {
    let entries: Vec<String> =
        clock.entries().map(|(process, count)| format!("{}:{count}", process_name(process, names))).collect();
    format!("{{{}}}", entries.join(", "))
}

/// Formats a vector as `[2 1 0]`, if it has entries only for the original processes of the first four machines.
/// Any other vector is summarized by its number of entries, unless it has just one.
pub(super) fn compact_vector(clock: &VectorClock, names: &Names) -> String {
    let columns = names.len().min(4);
    let fits = clock.entries().all(|(process, _)| process.index() < columns);
    if !fits {
        let count = clock.len();
        return if count == 1 { vector_text(clock, names) } else { format!("{count} entries") };
    }

    let entries: Vec<String> = (0..columns as u32).map(|node| clock.get(NodeId(node)).to_string()).collect();
    format!("[{}]", entries.join(" "))
}

/// Returns a step's event. A step has at most one.
fn step_event(record: &Record<Process>) -> Option<(&Stamp, &EventKind)> {
    record.notes().find_map(|note| match note {
        Note::Happened { stamp, kind } => Some((stamp, kind)),
        _ => None,
    })
}

/// Returns a step's first update of a register.
fn register_update(record: &Record<Process>) -> Option<&RegisterUpdate> {
    record.notes().find_map(|note| match note {
        Note::Updated { update, .. } => Some(update),
        _ => None,
    })
}

/// Formats values as `120 and 80`, or `nothing`.
pub(super) fn value_list(values: &[u64], names: &Names) -> String {
    if values.is_empty() {
        return "nothing".to_owned();
    }
    values.iter().map(|value| names.datum(value)).collect::<Vec<_>>().join(" and ")
}

/// Formats the values of versions as a list.
pub(super) fn version_list(versions: &[Version], names: &Names) -> String {
    value_list(&versions.iter().map(|version| version.value).collect::<Vec<_>>(), names)
}

/// Formats each version's dot and context: `120 is n1’s write 2 and had seen {n1:1}`.
fn dots_text(versions: &[Version], names: &Names) -> String {
    let context = |Version { value, clock, .. }: &Version| {
        let writer = process_name(clock.dot.node, names);
        let past = vector_text(&clock.past, names);
        format!("{} is {writer}’s write {} and had seen {past}", names.datum(value), clock.dot.number)
    };
    versions.iter().map(context).collect::<Vec<_>>().join("; ")
}

/// Formats the versions' wall-clock times, losers first: `380.0 ms against 460.0 ms`.
fn wall_times_text(lost: &[Version], won: &[Version]) -> String {
    let stamp = |Version { wall_us, .. }: &Version| {
        let wall_us = since_start_us(*wall_us);
        format!("{} ms", space_time::reading_ms(wall_us))
    };
    lost.iter().chain(won).map(stamp).collect::<Vec<_>>().join(" against ")
}

/// Returns a short label for a receive.
fn receive_label(record: &Record<Process>, names: &Names) -> String {
    let Event::Deliver { id, msg } = &record.event else { return String::new() };

    match msg {
        Msg::Post { post, .. } => post_label(record, post),
        Msg::Relay { .. } => {
            let next = record.notes().find_map(|note| match note {
                Note::Forwarded(next) => Some(*next),
                _ => None,
            });
            next.map_or_else(|| "receive".to_owned(), |next| format!("forward to {}", names.of(next)))
        }
        Msg::Write { versions, .. } => match register_update(record) {
            None => format!("{} again", version_list(versions, names)),
            Some(update) => update_label(update, names),
        },
        Msg::Get { key, .. } => format!("serve {key}"),
        Msg::GetReply { values, .. } => format!("read {}", value_list(values, names)),
        Msg::Put { value, .. } => match register_update(record) {
            None => format!("{} is refused", names.datum(value)),
            Some(update) => update_label(update, names),
        },
        Msg::SyncRequest { .. } => format!("sync from {}", names.of(id.from)),
        Msg::CatchUp { .. } => "catch up".to_owned(),
    }
}

/// Returns a short label for the receive of a post.
fn post_label(record: &Record<Process>, post: &Post) -> String {
    let delivered: Vec<&str> = record
        .notes()
        .filter_map(|note| match note {
            Note::Delivered { post, .. } => Some(post.text.as_str()),
            _ => None,
        })
        .collect();
    let is_held_back = record.notes().any(|note| matches!(note, Note::HeldBack { .. }));
    let is_early = record.notes().any(|note| matches!(note, Note::Delivered { missing: Some(_), .. }));

    match &delivered[..] {
        [] if is_held_back => format!("{} waits", post.text),
        [] => format!("{} again", post.text),
        [only] if is_early => format!("show {only}"),
        // The arrow already says which post it is.
        [_] => "show it".to_owned(),
        [first, second] => format!("show {first}, {second}"),
        [first, rest @ ..] => format!("show {first} and {} more", rest.len()),
    }
}

/// Returns a short label for the update of a register.
fn update_label(update: &RegisterUpdate, names: &Names) -> String {
    match &update.values[..] {
        _ if !update.is_kept => format!("drop {}", version_list(&update.incoming, names)),
        [value] => format!("store {}", names.datum(value)),
        [first, second] => format!("keep {first} and {second}"),
        values => format!("keep {} values", values.len()),
    }
}

/// A sentence that grows clause by clause. Text goes to `action` until the first call of `explain`, and to `reason`
/// from then on.
struct Clauses {
    action: String,
    reason: Option<String>,
    weight: Weight,
}

impl Clauses {
    const fn new(weight: Weight, action: String) -> Self {
        Self { action, reason: None, weight }
    }

    fn push(&mut self, text: &str) {
        self.reason.as_mut().unwrap_or(&mut self.action).push_str(text);
    }

    /// Appends an explanation, which follows a colon.
    fn explain(&mut self, text: &str) {
        match &mut self.reason {
            Some(reason) => reason.extend([": ", text]),
            None => self.reason = Some(text.to_owned()),
        }
    }

    /// Ends the sentence with the event's vector clock.
    fn finish(mut self, clock: &str) -> Narration {
        self.explain(clock);
        Narration::of(self.weight, self.action).because(self.reason.unwrap_or_default())
    }
}

/// Narrates a step's event and its effects. Each sentence ends in its event's vector clock, so the Story lens never
/// groups sentences, and they need no plural form.
pub(super) fn describe(record: &Record<Process>, names: &Names) -> Narration {
    let Some((stamp, kind)) = step_event(record) else { return describe_idle(record) };
    let clause = |action: String| Clauses::new(Weight::Event, action);

    let mut clauses = match kind {
        EventKind::Local => clause("has a local event".to_owned()),
        EventKind::Posted(post) => match &post.parent {
            None => clause(format!("posts “{}”", post.text)),
            Some(parent) => {
                let author = process_name(parent.id.author, names);
                clause(format!("replies to {author}’s “{}” with “{}”", parent.text, post.text))
            }
        },
        EventKind::Sent(peer) => clause(format!("sends a message to {}", names.of(*peer))),
        EventKind::Wrote { key, value } => clause(format!("writes {key} = {}", names.datum(value))),
        EventKind::Get(server, key) => clause(format!("reads {key} at {}, as its client", names.of(*server))),
        EventKind::Put { server, key, value, context } => {
            let server = names.of(*server);
            let context = vector_text(context, names);
            clause(format!("writes {key} = {} at {server}, having seen the writes {context}", names.datum(value)))
        }
        EventKind::RequestedSync(Some(peer)) => {
            Clauses::new(Weight::Routine, format!("asks {} for missed updates", names.of(*peer)))
        }
        EventKind::RequestedSync(None) => {
            let action = "restarts as a new process, and asks the others for their state";
            Clauses::new(Weight::Milestone, action.to_owned())
        }
        EventKind::Received(sent) => describe_receive(record, &process_name(sent.process, names), names),
    };

    for note in record.notes() {
        add_effect(&mut clauses, note, record, names);
    }
    clauses.finish(&clock_text(stamp, kind, record, names))
}

/// Formats an event's vector clock. A version vector counts only writes, so a step that changes a register names the
/// kind of each vector.
fn clock_text(stamp: &Stamp, kind: &EventKind, record: &Record<Process>, names: &Names) -> String {
    let clock = vector_text(&stamp.vector, names);
    let update = record.notes().find_map(|note| match note {
        Note::Updated { update, .. } => Some(update),
        _ => None,
    });
    let Some(update) = update else { return clock };

    match (kind, &update.incoming[..]) {
        (EventKind::Wrote { .. }, [version]) => {
            format!("version vector {}, event clock {clock}", vector_text(&version.clock.ceiling(), names))
        }
        _ => format!("event clock {clock}"),
    }
}

/// Narrates a step without an event.
fn describe_idle(record: &Record<Process>) -> Narration {
    let ret = record.outcomes.iter().find_map(|outcome| match outcome {
        Outcome::Replied { ret, .. } => Some(*ret),
        _ => None,
    });

    routine(match (&record.event, ret) {
        (Event::Boot(_), _) => "starts with an empty feed and an empty vector",
        (_, Some(Ret::SendToSelf)) => "does not send to itself",
        (_, Some(Ret::NothingToReplyTo)) => "has nothing to reply to",
        (_, Some(Ret::TooManyRegisters)) => "has no room for another register",
        (Event::Timer { .. }, _) => "has nothing to do",
        _ => "is down and does nothing",
    })
}

/// Describes a receive, without its effects.
fn describe_receive(record: &Record<Process>, from: &str, names: &Names) -> Clauses {
    let clause = |action: String| Clauses::new(Weight::Event, action);
    let Event::Deliver { msg, .. } = &record.event else { return clause("receives something".to_owned()) };
    let has_news = record.notes().any(|note| {
        matches!(
            note,
            Note::Delivered { .. }
                | Note::HeldBack { .. }
                | Note::QueueFull(_)
                | Note::Updated { .. }
                | Note::Skipped(_)
        )
    });
    let again = if has_news { "" } else { ", which it already had" };

    match msg {
        Msg::Post { post, .. } => clause(format!("receives “{}”{again}", post.text)),
        Msg::Relay { .. } => clause(format!("receives {from}’s message")),
        Msg::Write { key, versions, .. } => {
            clause(format!("receives {from}’s {key} = {}{again}", version_list(versions, names)))
        }
        Msg::Get { key, .. } => clause(format!("answers {from}’s read of {key}")),
        Msg::GetReply { key, values, .. } => Clauses {
            reason: Some(format!("{key} = {}", value_list(values, names))),
            ..clause(format!("reads at {from}"))
        },
        Msg::Put { key, value, .. } => {
            clause(format!("receives {key} = {} from its client {from}", names.datum(value)))
        }
        Msg::SyncRequest { .. } if record.notes().any(|note| matches!(note, Note::SentCatchUp(..))) => {
            clause(format!("receives {from}’s sync request"))
        }
        Msg::SyncRequest { .. } => {
            Clauses::new(Weight::Routine, format!("receives {from}’s sync request and has nothing new to send"))
        }
        Msg::CatchUp { .. } => clause(format!("catches up with {from}{again}")),
    }
}

/// Appends one effect of the event. A surprising effect makes the step a milestone.
fn add_effect(clauses: &mut Clauses, note: &Note, record: &Record<Process>, names: &Names) {
    match note {
        Note::Happened { .. } => {}
        Note::Forwarded(next) => clauses.push(&format!(" and forwards it to {}", names.of(*next))),
        Note::Delivered { post, missing, was_held_back, previous } => {
            let is_in_message = matches!(&record.event, Event::Deliver { msg: Msg::Post { post: received, .. }, .. } if received.id == post.id);
            if is_in_message {
                clauses.push(" and shows it");
            } else {
                clauses.push(&format!("; it shows “{}”", post.text));
            }

            if *was_held_back {
                clauses.push(", which was held back");
                clauses.weight = Weight::Milestone;
            }
            if let Some(missing) = *missing {
                let dependency = missing_parent(post, missing)
                    .unwrap_or_else(|| format!("{}, which it depends on", post_name(missing, names)));
                clauses.push(&format!(" before {dependency}"));
                clauses.weight = Weight::Milestone;
            }
            if let Some((other, Order::Concurrent)) = previous {
                clauses.push(&format!(", concurrent with {}’s “{}”", process_name(other.id.author, names), other.text));
            }
        }
        Note::HeldBack { post, missing, delivered } => {
            let missing = missing_parent(post, *missing).unwrap_or_else(|| post_name(*missing, names));
            let depends = vector_text(&post.depends_on, names);
            let shown = vector_text(delivered, names);
            clauses.push(&format!("; it waits for {missing} (it depends on the posts {depends}; shown here: {shown})"));
            clauses.weight = Weight::Milestone;
        }
        Note::QueueFull(_) => {
            clauses.push("; it would have to wait, but the buffer is full");
            clauses.weight = Weight::Milestone;
        }
        Note::Skipped(_) => clauses.push("; it skips old posts that its peer no longer keeps"),
        Note::Updated { key, update } => {
            if matches!(&record.event, Event::Deliver { msg: Msg::CatchUp { .. }, .. }) {
                clauses.push(&format!("; {key} = {}", version_list(&update.incoming, names)));
            }
            add_register_change(clauses, update, names);
        }
        Note::Refused => {
            clauses.push("; it refuses");
            clauses.explain("too many registers, or too many values that its client has not seen");
            clauses.weight = Weight::Milestone;
        }
        Note::ServedRead(values, context) => {
            clauses.explain(&format!("{}, with the context {}", value_list(values, names), vector_text(context, names)))
        }
        Note::Read(_, context) => clauses.push(&format!(", and keeps the context {}", vector_text(context, names))),
        Note::SentCatchUp(to, count) => {
            let items = if *count == 1 { "1 item".to_owned() } else { format!("{count} items") };
            clauses.push(&format!(", and sends {} {items} that it missed", names.of(*to)));
        }
    }
}

/// Describes the `missing` dependency of a post, if it is the post's parent.
fn missing_parent(post: &Post, missing: PostId) -> Option<String> {
    let parent = post.parent.as_ref().filter(|parent| parent.id == missing)?;
    Some(format!("“{}”, which it answers", parent.text))
}

/// Appends what happened to incoming versions: they were dropped, kept as siblings, or replaced older versions.
fn add_register_change(clauses: &mut Clauses, update: &RegisterUpdate, names: &Names) {
    if !update.is_kept {
        let later = wall_times_text(&update.incoming, &update.siblings);
        clauses.push("; it is dropped");
        clauses.explain(&format!("{} has the later timestamp ({later})", value_list(&update.values, names)));
        clauses.weight = Weight::Milestone;
    } else if update.values.len() > 1 {
        let concurrency = if update.values.len() == 2 { "neither had seen the other" } else { "none had seen another" };
        clauses.push(&format!("; it keeps {}", value_list(&update.values, names)));
        clauses.explain(&format!("{concurrency} ({})", dots_text(&update.siblings, names)));
        clauses.weight = Weight::Milestone;
    } else if !update.replaced.is_empty() {
        clauses.push(&format!(" in place of {}", version_list(&update.replaced, names)));
    }
}
