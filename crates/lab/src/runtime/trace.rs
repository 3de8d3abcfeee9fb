//! The JSON form of a step, which `netsplit trace --format jsonl` prints one per line.
//!
//! | field | meaning |
//! | --- | --- |
//! | `step`, `time_us` | the step number and its time |
//! | `cause` | the step that sent the message, set the timer or issued the write; null for boots and commands |
//! | `what` | `boot`, `deliver`, `vanish` (it reached a machine that is down), `timer`, `synced` or `command` |
//! | `node` | the node at which it ran; null for commands on links |
//! | `message`, `kind` | the message's id and kind; `deliver` and `vanish` only |
//! | `timer` | the timer's name; `timer` only |
//! | `command` | the command, as in a run, without its time; `command` only |
//! | `outcomes` | its effects, in order; each an object with `what` |
//!
//! Outcomes are `sent` (`message`, `due_us`), `lost` (`message`, `kind`, `why`: `cut`, `random`,
//! `receiver-down`, `dropped`), `missed` (`message`: the command's target, which is not in flight),
//! `waiting` (a message or reply waits for the disk), `wrote` (`write`:
//! `save`, `append`, `truncate`, `discard`; `cell`; `due_us`, null while the disk is full), `writes-lost`
//! (`count`), `timer-set` (`timer`, `due_us`), `replied` and `refused` (`node`, `at_us`, `ordinal`: which
//! request) and `noted` (`note`: the note's name).

use serde_json::{Value, json};
use sim::LossReason;

use crate::commands::{self, write_message_id};
use crate::info::LabInfo;
use crate::input::names::Names;
use crate::narration::record::{PlainEvent, PlainOutcome, PlainRecord};

/// Serializes a record.
pub fn event(record: &PlainRecord, names: &Names, info: &LabInfo) -> Value {
    let what = match &record.event {
        PlainEvent::Boot(_) => "boot",
        PlainEvent::Deliver(..) => "deliver",
        PlainEvent::Vanish(..) => "vanish",
        PlainEvent::Timer(..) => "timer",
        PlainEvent::Synced(_) => "synced",
        PlainEvent::Command(_) => "command",
    };
    let node = record.node().map(|node| names.of(node));
    let mut value =
        json!({"step": record.step, "time_us": record.time_us, "cause": record.cause, "what": what, "node": node});

    match &record.event {
        PlainEvent::Boot(_) | PlainEvent::Synced(_) => {}
        PlainEvent::Deliver(id, kind) | PlainEvent::Vanish(id, kind) => {
            value["message"] = write_message_id(*id, names).into();
            value["kind"] = (*kind).into();
        }
        PlainEvent::Timer(_, timer) => value["timer"] = (*timer).into(),
        PlainEvent::Command(what) => {
            value["command"] = commands::write_command(what, names, info.schema(), Value::clone)
        }
    }
    value["outcomes"] = record.outcomes.iter().map(|outcome| self::outcome(outcome, names)).collect();
    value
}

fn outcome(outcome: &PlainOutcome, names: &Names) -> Value {
    match outcome {
        PlainOutcome::Sent(id, due_us) => {
            json!({"what": "sent", "message": write_message_id(*id, names), "due_us": due_us})
        }
        PlainOutcome::Lost(id, kind, why) => {
            let why = match why {
                LossReason::Cut => "cut",
                LossReason::Random => "random",
                LossReason::ReceiverDown => "receiver-down",
                LossReason::Dropped => "dropped",
            };
            json!({"what": "lost", "message": write_message_id(*id, names), "kind": kind, "why": why})
        }
        PlainOutcome::Missed(id) => json!({"what": "missed", "message": write_message_id(*id, names)}),
        PlainOutcome::Waiting => json!({"what": "waiting"}),
        PlainOutcome::Wrote(write, cell, due_us) => {
            json!({"what": "wrote", "write": write, "cell": cell, "due_us": due_us})
        }
        PlainOutcome::WritesLost(count) => json!({"what": "writes-lost", "count": count}),
        PlainOutcome::TimerSet(timer, due_us) => json!({"what": "timer-set", "timer": timer, "due_us": due_us}),
        PlainOutcome::Replied(id) => {
            json!({"what": "replied", "node": names.of(id.node), "at_us": id.at_us, "ordinal": id.ordinal})
        }
        PlainOutcome::Refused(id) => {
            json!({"what": "refused", "node": names.of(id.node), "at_us": id.at_us, "ordinal": id.ordinal})
        }
        PlainOutcome::Noted(note) => json!({"what": "noted", "note": note}),
    }
}
