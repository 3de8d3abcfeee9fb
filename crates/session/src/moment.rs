//! A step viewed as an event of a process: where it happened, and which message it received from
//! which step.
//!
//! A process's events are its boots, deliveries, timers, disk syncs, requests, crashes, restarts,
//! pauses, and changes to its clock and disk. A message that reaches a crashed node is not an event
//! of any process.
//!
//! Happened-before follows the causes that the simulator records: a message comes from the step
//! that requested the send, even if the send had to wait for the disk.

use sim::{Command, LossReason, MessageId};
use view::lens::annotation::Annotation;
use view::lens::space_time::{Event, ProcessChange, Stamp};
use view::narration::Weight;

use lab::commands::write_message_id;
use lab::info::LabInfo;
use lab::input::names::Names;
use lab::narration::commands::Words;
use lab::narration::record::{PlainEvent, PlainOutcome, PlainRecord};
use lab::narration::{Narration, Topic};

/// A step, described in terms of processes and messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    /// The step number.
    pub step: u64,
    /// The simulated time, in µs.
    pub time_us: u64,
    /// The index of the process, or `None` if the step is not an event of any process.
    pub process: Option<u32>,
    /// A one-sentence description.
    pub text: String,
    /// A label of one or two words.
    pub label: String,
    /// The step's importance.
    pub weight: Weight,
    /// The topic under which the step is counted when many are folded together.
    pub topic: Topic,
    /// The step's effect on whether the process is up.
    pub process_change: ProcessChange,
    /// The step's clock readings.
    pub stamp: Stamp,
    /// The marks on the step's dot.
    pub annotation: Option<Box<Annotation>>,
    /// The name of its message or timer, `synced`, `clock`, or empty.
    pub kind: &'static str,
    /// The step that caused it.
    pub cause: Option<u64>,
    /// The step's separate events, if it has several.
    pub parts: Vec<Event>,
    /// The message received, and the step that sent it.
    pub received: Option<(MessageRef, u64)>,
    /// The messages sent.
    pub sent: Vec<MessageRef>,
    /// The messages lost. One that reached a crashed node comes with the step that sent it.
    pub lost: Vec<(MessageRef, Option<u64>)>,
}

impl Moment {
    /// Applies a scenario's wording to its texts. A label in Unicode isolates is the author's own text.
    #[must_use]
    pub(crate) fn reworded(mut self, renames: &view::Renames) -> Self {
        reword(renames, &mut self.text, &mut self.label, &mut self.stamp);
        for part in &mut self.parts {
            reword(renames, &mut part.text, &mut part.label, &mut part.stamp);
        }
        self
    }
}

fn reword(renames: &view::Renames, text: &mut String, label: &mut String, stamp: &mut Stamp) {
    renames.edit(text);
    match label.strip_prefix('\u{2068}').and_then(|label| label.strip_suffix('\u{2069}')) {
        Some(text) => *label = renames.reword(text),
        None => renames.edit(label),
    }
    for (name, _) in &mut stamp.vector {
        renames.edit(name);
    }
}

/// A message's identity and endpoints.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageRef {
    /// The message id, in the form that commands use.
    pub id: String,
    /// The message kind. Empty if only the id is known.
    pub kind: &'static str,
    /// The index of the sending process.
    pub sender: u32,
    /// The index of the receiving process.
    pub receiver: u32,
}

fn message_ref(id: MessageId, kind: &'static str, names: &Names) -> MessageRef {
    MessageRef { id: write_message_id(id, names), kind, sender: id.from.0, receiver: id.to.0 }
}

/// Converts a record to a moment. With `forgets`, a restarted process has no knowledge of its
/// earlier events.
pub(crate) fn moment(record: PlainRecord, names: &Names, info: &LabInfo, forgets: bool) -> Moment {
    let (mut received, mut sent, mut lost) = (None, Vec::new(), Vec::new());
    match (&record.event, record.cause) {
        (PlainEvent::Deliver(id, kind), Some(cause)) => received = Some((message_ref(*id, kind, names), cause)),
        (PlainEvent::Vanish(id, kind), cause) => lost.push((message_ref(*id, kind, names), cause)),
        _ => {}
    }
    for outcome in &record.outcomes {
        match outcome {
            PlainOutcome::Sent(id, _) => sent.push(message_ref(*id, "", names)),
            PlainOutcome::Lost(id, kind, why) => {
                // A message that the network drops immediately has no `Sent` outcome of its own.
                if matches!(why, LossReason::Cut | LossReason::Random) && record.node() == Some(id.from) {
                    sent.push(message_ref(*id, kind, names));
                }
                lost.push((message_ref(*id, kind, names), None));
            }
            _ => {}
        }
    }
    let process = match &record.event {
        // A message that reaches a crashed node is not an event of any process, and neither is a
        // layout change.
        PlainEvent::Vanish(..) | PlainEvent::Command(Command::Move { .. }) => None,
        _ => record.node().map(|node| node.0),
    };
    let process_change = match &record.event {
        PlainEvent::Boot(_) | PlainEvent::Command(Command::Restart(_)) if forgets => ProcessChange::Replaced,
        PlainEvent::Boot(_) | PlainEvent::Command(Command::Restart(_)) => ProcessChange::Up,
        PlainEvent::Command(Command::Crash(_) | Command::RemoveNode(_)) => ProcessChange::Down,
        _ => ProcessChange::Same,
    };
    let kind = match record.event {
        PlainEvent::Deliver(_, kind) | PlainEvent::Timer(_, kind) => kind,
        PlainEvent::Synced(_) => "synced",
        PlainEvent::Command(Command::Clock { .. }) => "clock",
        _ => "",
    };
    let is_refused = record.outcomes.iter().any(|outcome| matches!(outcome, PlainOutcome::Refused(_)));
    let label = match &record.event {
        PlainEvent::Command(Command::Request { op, .. }) if is_refused => {
            let op = info.ops.iter().find(|it| it.id == crate::operation::id_of(op));
            format!("{}: refused", op.map_or("Request", |it| it.title))
        }
        _ => label(&record, names, info),
    };
    let PlainRecord { step, time_us, wall_us, cause, narration, .. } = record;
    let Narration { statement, weight, topic, stamp, annotation, parts, .. } = narration;
    // The node has not seen a refused request, so the lab's marks do not apply.
    let annotation = if is_refused { None } else { annotation };
    let weight = if is_refused { weight.max(Weight::Event) } else { weight };
    let text = statement.text();
    let stamp = stamp.unwrap_or(Stamp { wall_us, ..Stamp::default() });
    let to_event = |part: Narration| {
        Some(Event {
            process: process?,
            step,
            time_us,
            text: part.statement.text(),
            label: part.label.unwrap_or_default(),
            weight: part.weight,
            annotation: part.annotation,
            topic,
            process_change,
            stamp: part.stamp.unwrap_or_else(|| stamp.clone()),
        })
    };
    let parts = parts.into_iter().filter_map(to_event).collect();
    Moment {
        step,
        time_us,
        process,
        text,
        label,
        weight,
        topic,
        process_change,
        stamp,
        annotation,
        kind,
        cause,
        parts,
        received,
        sent,
        lost,
    }
}

/// Returns a label of one or two words for a step.
fn label(record: &PlainRecord, names: &Names, info: &LabInfo) -> String {
    record.narration.label.clone().unwrap_or_else(|| match &record.event {
        PlainEvent::Boot(_) => "start".into(),
        PlainEvent::Deliver(_, kind) | PlainEvent::Vanish(_, kind) => (*kind).into(),
        PlainEvent::Timer(_, timer) => (*timer).into(),
        PlainEvent::Synced(_) => "on disk".into(),
        PlainEvent::Command(command @ Command::Clock { .. }) => {
            format!("clock {}", Words::of(command, None, names, info).done().1)
        }
        PlainEvent::Command(command) => Words::of(command, None, names, info).done().1,
    })
}
