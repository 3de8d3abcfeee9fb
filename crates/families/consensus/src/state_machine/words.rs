//! Narrates the steps of the state machine lab.

use lab::prelude::*;

use super::{Msg, Node, Note, Timer};

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(*note, names))
        .unwrap_or_else(|| narrate_event(record, names))
        .counted(MESSAGES)
}

/// Narrates a step that has no note.
fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => match msg {
            Msg::Submit(_) => routine(format!("drops a duplicate command from {}", names.of(id.from))),
            Msg::Fetch(index) => routine(format!("asks the log for entries after index {index}")).by(names.of(id.from)),
            Msg::Entries { .. } => routine("skips entries that it has already applied"),
        },
        Event::Timer { timer: Timer::Poll, .. } => routine("polls the log in case it missed something"),
        Event::Timer { .. } => routine("is still waiting for its last command"),
        _ => routine("refuses the command").because("only a replica with room in its queue accepts commands"),
    }
}

fn narrate_note(note: Note, names: &Names) -> Option<Narration> {
    Some(match note {
        Note::Submitted(op) => event(format!("timestamps a {} command for the log", op.name())),
        Note::Appended(index, input) => {
            event(format!("appends {} from {} as entry {index}", input.op.name(), names.of(input.origin)))
        }
        Note::Applied { input, from, to, .. } if from == to => {
            let (op, state) = (input.op.name(), to.title());
            event(format!("applies {op} and stays in {state}")).plural(format!("apply {op} and stay in {state}"))
        }
        Note::Applied { input, from, to, .. } => event(format!("applies {}", input.op.name()))
            .plural(format!("apply {}", input.op.name()))
            .because(format!("{} → {}", from.title(), to.title())),
        Note::ReadClock { op, time_ms } => event(format!("applies {} and reads its own clock", op.name()))
            .plural(format!("apply {} and read their own clocks", op.name()))
            .because(format!("{time_ms} ms")),
        Note::Gap(index) => event(format!("is missing entry {index}, and fetches it before applying anything later"))
            .plural(format!("are missing entry {index}, and fetch it before applying anything later")),
        Note::Restored(index) => {
            milestone(format!("loads the snapshot at index {index} and applies the rest of the log"))
        }
        Note::Replayed(index) => milestone(format!("rebuilds its state by replaying the log up to entry {index}")),
        Note::Reached(..) => return None,
    })
}
