//! Narrates a step's record.

use sim::Command;

use crate::info::LabInfo;
use crate::input::names::Names;
use crate::narration::commands;
use crate::narration::record::{PlainEvent, PlainOutcome, PlainRecord};
use crate::narration::{Narration, routine};
use crate::runtime::typed::{AnyEvent, AnyLab, AnyOutcome, AnyRecord, RecordHead};

/// Turns a record into plain data, and adds its narration.
pub(super) fn plain(record: &dyn AnyRecord, lab: &dyn AnyLab, names: &Names, info: &LabInfo) -> PlainRecord {
    let event = match record.event() {
        AnyEvent::Boot(node) => PlainEvent::Boot(node),
        AnyEvent::Deliver(id, msg) => PlainEvent::Deliver(id, msg.kind()),
        AnyEvent::Vanish(id, msg) => PlainEvent::Vanish(id, msg.kind()),
        AnyEvent::Timer(node, timer) => PlainEvent::Timer(node, timer),
        AnyEvent::Synced(node) => PlainEvent::Synced(node),
        AnyEvent::Command(command) => {
            PlainEvent::Command(command.map_op(&|()| record.op().expect("a request has an operation").to_json(names)))
        }
    };
    let outcomes: Vec<PlainOutcome> = record.outcomes().map(plain_outcome).collect();

    let has_node_acted = match &event {
        PlainEvent::Boot(_) | PlainEvent::Deliver(..) | PlainEvent::Timer(..) => true,
        PlainEvent::Command(command) => matches!(command, Command::Request { .. } | Command::Restart(_)),
        PlainEvent::Vanish(..) | PlainEvent::Synced(_) => false,
    };
    let from_lab = if has_node_acted { lab.narrate(record, names) } else { routine("") };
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

    let RecordHead { step, time_us, wall_us, cause, node } = record.head();
    let narration = narration.with_actor(node.map_or("", |node| names.of(node)));
    let wall_us = wall_us.map(sim::clock::since_start_us);
    PlainRecord { step, time_us, wall_us, cause, event, outcomes, narration, notes_hash: record.notes_hash() }
}

fn plain_outcome(outcome: AnyOutcome<'_>) -> PlainOutcome {
    match outcome {
        AnyOutcome::Sent { id, due_us, .. } => PlainOutcome::Sent(id, due_us),
        AnyOutcome::Lost { id, msg, why, .. } => PlainOutcome::Lost(id, msg.kind(), why),
        AnyOutcome::Noted { name, .. } => PlainOutcome::Noted(name),
        AnyOutcome::Other(plain) => plain,
    }
}
