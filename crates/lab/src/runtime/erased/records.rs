//! Conversion of typed records to narrated [`PlainRecord`]s.

use serde_json::Value;
use sim::hash::StableHasher;
use sim::{Command, Event, Named, Outcome, Protocol, Record, Write};

use crate::commands::ops;
use crate::definition::Lab;
use crate::info::LabInfo;
use crate::input::names::Names;
use crate::narration::commands;
use crate::narration::record::{PlainEvent, PlainOutcome, PlainRecord};
use crate::narration::{Narration, actor, routine};

/// Erases a record's types and adds its narration.
pub(super) fn plain<L: Lab>(record: &Record<L::Protocol>, names: &Names, info: &LabInfo) -> PlainRecord {
    let event = match &record.event {
        Event::Boot(node) => PlainEvent::Boot(*node),
        Event::Deliver { id, msg } => PlainEvent::Deliver(*id, msg.name()),
        Event::Vanish { id, msg } => PlainEvent::Vanish(*id, msg.name()),
        Event::Timer { node, timer } => PlainEvent::Timer(*node, timer.name()),
        Event::Synced(node) => PlainEvent::Synced(*node),
        Event::Command(command) => PlainEvent::Command(write_command::<L>(command, names)),
    };
    let outcomes: Vec<PlainOutcome> = record.outcomes.iter().map(outcome).collect();

    let has_node_acted = match &record.event {
        Event::Boot(_) | Event::Deliver { .. } | Event::Timer { .. } => true,
        Event::Command(command) => matches!(command, Command::Request { .. } | Command::Restart(_)),
        Event::Vanish { .. } | Event::Synced(_) => false,
    };
    let from_lab = if has_node_acted { L::narrate(record, names) } else { routine("") };
    let narration = match commands::common(&event, &outcomes, names, info) {
        // A restart reads the same everywhere, but keeps the lab's topic, label and clocks.
        Some(common) if has_node_acted => Narration {
            topic: from_lab.topic,
            label: from_lab.label,
            stamp: from_lab.stamp,
            annotation: from_lab.annotation,
            parts: from_lab.parts,
            ..common
        },
        Some(common) => common,
        None => from_lab,
    };
    let narration = narration.with_actor(actor(record, names));

    let notes_hash = record.notes().fold(None, |before: Option<u64>, note| Some(StableHasher::of(&(before, note))));
    let Record { step, time_us, cause, .. } = *record;
    let wall_us = record.wall_us.map(sim::clock::since_start_us);
    PlainRecord { step, time_us, wall_us, cause, event, outcomes, narration, notes_hash }
}

/// Converts a command's operation to JSON.
pub(super) fn write_command<L: Lab>(command: &Command<<L::Protocol as Protocol>::Op>, names: &Names) -> Command<Value> {
    let Ok(written) = command.clone().try_map_op(|op| Ok::<_, std::convert::Infallible>(ops::write(&op, names)));
    written
}

fn outcome<P: Protocol>(outcome: &Outcome<P>) -> PlainOutcome {
    match outcome {
        Outcome::Sent { id, due_us, .. } => PlainOutcome::Sent(*id, *due_us),
        Outcome::Lost { id, msg, why, .. } => PlainOutcome::Lost(*id, msg.name(), *why),
        Outcome::Missed(id) => PlainOutcome::Missed(*id),
        Outcome::Waiting => PlainOutcome::Waiting,
        Outcome::Wrote { write, due_us } => {
            let (write, cell) = match write {
                Write::Save(cell) => ("save", Some(cell.name())),
                Write::Append(_) => ("append", None),
                Write::Truncate { .. } => ("truncate", None),
                Write::Discard { .. } => ("discard", None),
            };
            PlainOutcome::Wrote(write, cell, (*due_us < u64::MAX).then_some(*due_us))
        }
        Outcome::WritesLost(count) => PlainOutcome::WritesLost((*count).into()),
        Outcome::TimerSet { timer, due_us } => PlainOutcome::TimerSet(timer.name(), *due_us),
        Outcome::Replied { id, .. } => PlainOutcome::Replied(*id),
        Outcome::Refused(id) => PlainOutcome::Refused(*id),
        Outcome::Noted(note) => PlainOutcome::Noted(note.name()),
    }
}
