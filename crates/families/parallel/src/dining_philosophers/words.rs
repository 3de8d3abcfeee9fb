//! Narration, and the philosophers' names.

use algorithms::threads::Instruction;
use lab::prelude::*;

use super::SEATS;
use crate::threads::{Note, Process, Step};

pub(super) const NAMES: [&str; 10] =
    ["Plato", "Kant", "Hume", "Arendt", "Laozi", "Locke", "Weil", "Zeno", "Mill", "Hegel"];

/// Returns an instruction as a verb phrase.
pub(super) fn action(instruction: Instruction) -> String {
    match instruction {
        Instruction::Acquire(SEATS) => "sits down".to_owned(),
        Instruction::Unlock(SEATS) => "leaves the table".to_owned(),
        Instruction::Lock(fork) | Instruction::TryLock(fork, _) | Instruction::Acquire(fork) => {
            format!("takes fork {fork}")
        }
        Instruction::Unlock(fork) => format!("puts down fork {fork}"),
        Instruction::Load(_) | Instruction::Add | Instruction::Store(_) | Instruction::AtomicAdd(_) => {
            "thinks".to_owned()
        }
    }
}

pub(super) fn outcome(step: Step) -> String {
    match step.instruction {
        Instruction::TryLock(fork, _) if step.failed => format!("finds fork {fork} taken"),
        instruction => action(instruction),
    }
}

pub(super) fn narrate(record: &Record<Process>, _: &Names) -> Narration {
    let narrate_note = |note: &Note| {
        let narration = match *note {
            Note::Ran { last, count: 1 } => event(format!("{} {}", NAMES[last.thread], outcome(last))),
            Note::Ran { last, count } => {
                event(format!("{} takes {count} steps, and last {}", NAMES[last.thread], outcome(last)))
            }
            Note::NotRunnable(philosopher) => event(format!("{} is waiting or has finished", NAMES[philosopher])),
            Note::NoSuchThread(number) => event(format!("There is no philosopher {number}")),
            Note::Deadlocked => {
                milestone("The philosophers deadlock").because("each holds one fork and waits for the next")
            }
            Note::Finished => milestone("Everyone has eaten"),
            Note::Overwrote(_) | Note::Stale(_) => return None,
        };
        Some(narration.no_subject())
    };
    from_notes(record, narrate_note).unwrap_or_else(|| match record.event {
        Event::Timer { .. } => routine("waits for you to step a philosopher"),
        _ => routine("starts the dinner"),
    })
}
