//! A process that runs a job of tasks on its workers. The labs `amdahl`, `work-stealing` and `assembly` each supply the tasks.
//!
//! A job starts at time 0, and again after a crash, on request, or when a setting that it depends on changes.

pub mod client_model;
pub mod common;
pub mod oracle;

use algorithms::schedule::{Assignment, Event, Scheduler};
use sim::inspect::MessageKind;
use sim::{Fx, Message, Named, NodeId, Protocol};

pub const PROCESS: NodeId = NodeId(0);

/// RNG stream id. The labs use those from 10 on.
const DRAW_VICTIM: u32 = 1;

/// The process sends no messages and writes nothing to its disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
pub enum Unused {}

impl Message for Unused {
    fn kind(&self) -> MessageKind {
        match *self {}
    }

    fn hue(&self) -> Option<u64> {
        match *self {}
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
pub enum Timer {
    /// The job starts.
    Start,
    /// The next task ends.
    TaskEnd,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
pub enum Note {
    /// A job started on this many workers.
    Started(u32),
    /// A worker took a task from its own deque or the shared queue, or stole it.
    #[named(if assignment.victim.is_some() { "stole" } else { "took" })]
    Took {
        assignment: Assignment,
    },
    Finished(Assignment),
    /// This many tasks were dropped from the queues.
    Stopped(u32),
    /// The first worker became slow.
    Slowed,
    /// The job's last task ended.
    Done,
}

/// Ends the tasks that are due, starts the next ones and waits for them. Returns the tasks that ended.
pub fn advance<P: Protocol<Timer = Timer, Note = Note>>(
    scheduler: &mut Scheduler,
    fx: &mut Fx<'_, P>,
) -> Vec<Assignment> {
    let (now_us, mut finished) = (fx.monotonic_us(), Vec::new());
    for event in scheduler.advance(now_us, |victims| fx.draw(DRAW_VICTIM, 0, victims as u64 - 1) as usize) {
        match event {
            Event::Taken(assignment) => fx.note(Note::Took { assignment }),
            Event::Finished(assignment) => {
                fx.note(Note::Finished(assignment));
                finished.push(assignment);
            }
        }
    }
    match scheduler.next_end_us() {
        Some(end_us) => fx.set_timer(Timer::TaskEnd, end_us - now_us),
        None => fx.cancel_timer(Timer::TaskEnd),
    }
    if scheduler.is_done() {
        fx.note(Note::Done);
    }
    finished
}
