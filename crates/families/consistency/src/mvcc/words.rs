//! Narration: one sentence for each step.

use lab::prelude::*;

use super::{AbortReason, Msg, Node, Note, Ret, Seen, Timer, row_name};

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(note, names))
        .unwrap_or_else(|| narrate_event(record, names))
        .counted(MESSAGES)
}

fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { msg: Msg::Answer { tx, ret, .. }, .. } => match ret {
            Ret::Began(_) => routine(format!("learns that T{tx} has begun")),
            Ret::Value(value) => routine(format!("receives the result {value}")),
            Ret::Committed => routine("learns that its transaction committed"),
            Ret::Aborted(_) | Ret::Unknown => routine("learns that its transaction was aborted"),
        },
        Event::Deliver { id, msg } => {
            routine(format!("receives a statement from {}", names.of(id.from))).because(msg.name())
        }
        Event::Timer { timer: Timer::Turn, .. } => routine("is due for its next transaction"),
        Event::Timer { timer: Timer::Again, .. } => routine("retries"),
        Event::Timer { timer: Timer::Idle(client), .. } => routine(format!("finds {} idle", names.of(*client))),
        _ => routine("receives a request"),
    }
}

fn narrate_note(note: &Note, names: &Names) -> Narration {
    match note {
        Note::Began { tx, client } => routine(format!("begins T{tx}")).by(names.of(*client)),
        Note::Read { tx, table: Some(table), seen } => {
            let count = seen.iter().filter(|seen| seen.value > 0).count();
            routine(format!("T{tx} counts {}", table.name())).no_subject().because(count.to_string())
        }
        Note::Read { tx, table: None, seen } => {
            // A read without a table is of exactly one row.
            let Seen { row, value, .. } = seen[0];
            routine(format!("T{tx} reads {}", row_name(row))).no_subject().because(value.to_string())
        }
        Note::Wrote { tx, row, value } => {
            routine(format!("T{tx} writes {}", row_name(*row))).no_subject().because(value.to_string())
        }
        Note::Locked { tx, row } => routine(format!("T{tx} locks {}", row_name(*row))).no_subject(),
        Note::LockWait { tx, row, holder } => event(format!("T{tx} waits for the lock on {}", row_name(*row)))
            .no_subject()
            .because(format!("T{holder} holds it")),
        Note::Committed { tx, .. } => event(format!("T{tx} commits")).no_subject(),
        Note::Aborted { tx, why } => event(format!("T{tx} is aborted")).no_subject().because(abort_reason(*why)),
        Note::NobodyOnCall => milestone("finds nobody on call"),
    }
}

fn abort_reason(reason: AbortReason) -> String {
    match reason {
        AbortReason::Asked => "its client rolled back".into(),
        AbortReason::Overwritten(row) => format!("another transaction changed {} after its snapshot", row_name(row)),
        AbortReason::Dangerous(other) => format!("T{other} changed a row that it had read"),
        AbortReason::TooLong => "it ran for too long".into(),
        AbortReason::Gone => "its client began a new transaction".into(),
        AbortReason::Deadlock(row) => format!("waiting for {} would be a deadlock", row_name(row)),
    }
}
