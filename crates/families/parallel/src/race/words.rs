//! Narration, and the threads' code as text.

use algorithms::threads::Instruction;
use lab::prelude::*;

use super::{Guard, Settings};
use crate::threads::{Note, Process, Step};

/// Returns an instruction as a line of code.
pub(super) fn line(instruction: Instruction, settings: &Settings, is_sharded: bool) -> &'static str {
    let bugs = settings.bugs;
    let is_semaphore = !bugs.read_lock_for_write && (bugs.two_permits || settings.guard == Guard::Semaphore);
    match instruction {
        Instruction::Load(_) if is_sharded => "r = mine",
        Instruction::Store(_) if is_sharded => "mine = r",
        Instruction::Load(_) => "r = counter",
        Instruction::Add => "r = r + 1",
        Instruction::Store(_) => "counter = r",
        Instruction::AtomicAdd(_) => "atomic_add(1)",
        Instruction::Lock(_) if bugs.lock_per_thread => "lock(own)",
        Instruction::Unlock(_) if bugs.lock_per_thread => "unlock(own)",
        Instruction::Lock(_) if settings.guard == Guard::RwLock => "write_lock()",
        Instruction::Lock(_) | Instruction::TryLock(..) => "lock()",
        Instruction::Acquire(_) if is_semaphore => "acquire()",
        Instruction::Unlock(_) if is_semaphore => "release()",
        Instruction::Acquire(_) => "read_lock()",
        Instruction::Unlock(_) => "unlock()",
    }
}

pub(super) fn action(Step { instruction, value, .. }: Step) -> String {
    match instruction {
        Instruction::Load(_) => format!("loads {value}"),
        Instruction::Add => format!("adds 1 and has {value}"),
        Instruction::Store(_) => format!("stores {value}"),
        Instruction::AtomicAdd(_) => format!("atomically counts to {value}"),
        Instruction::Lock(_) | Instruction::TryLock(..) | Instruction::Acquire(_) => {
            "enters the critical section".into()
        }
        Instruction::Unlock(_) => "leaves the critical section".into(),
    }
}

pub(super) fn narrate(record: &Record<Process>, _: &Names) -> Narration {
    let narrate_note = |note: &Note| {
        let narration = match *note {
            Note::Ran { last, count: 1 } => event(format!("Thread {} {}", last.thread + 1, action(last))),
            Note::Ran { last, count } => {
                event(format!("Thread {} runs {count} instructions, and last {}", last.thread + 1, action(last)))
            }
            Note::Overwrote(Step { thread, value, replaced, .. }) => {
                milestone(format!("Thread {} stores {value} over {replaced}", thread + 1))
                    .because("it loaded the counter before another thread changed it")
            }
            Note::NotRunnable(thread) => event(format!("Thread {} is blocked or has finished", thread + 1)),
            Note::NoSuchThread(number) => event(format!("There is no thread {number}")),
            Note::Finished => milestone("All threads have finished"),
            Note::Stale(_) | Note::Deadlocked => return None,
        };
        Some(narration.no_subject())
    };
    from_notes(record, narrate_note).unwrap_or_else(|| match record.event {
        Event::Timer { .. } => routine("waits for you to step a thread"),
        _ => routine("starts its threads"),
    })
}
