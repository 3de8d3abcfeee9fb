//! A step as a moment: at which process it took place, and which message it received from which step.
//!
//! What counts as an event of a process is whatever a machine does or has done to it: boots, deliveries, timers, disk
//! syncs, requests, crashes, restarts, pauses, and changes of its clock and disk. A message that reaches a machine
//! which is down is no event of anybody. Happened-before is built from what the simulator records as causes: a message
//! comes from the step that asked for it, also when it has had to wait for the disk.

use sim::{Command, LossReason, MessageId};
use view::lens::space_time::{Stamp, Standing};
use view::narration::Weight;

use lab::command::write_message_id;
use lab::command_text::Words;
use lab::info::LabInfo;
use lab::names::Names;
use lab::plain::{PlainEvent, PlainOutcome, PlainRecord, Telling, Topic};

/// A step, as far as processes and messages are concerned.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    /// Which step.
    pub step: u64,
    /// When, in simulated µs.
    pub time_us: u64,
    /// The process at which it took place, by number; none where it is no event of any process.
    pub process: Option<u32>,
    /// What happened, as a sentence.
    pub text: String,
    /// What happened, in a word or two.
    pub label: String,
    /// How much it matters.
    pub weight: Weight,
    /// What it is counted as where many are folded.
    pub topic: Topic,
    /// What it means for the process.
    pub standing: Standing,
    /// What clocks say of it.
    pub stamp: Stamp,
    /// The message that it received, and the step that sent it.
    pub received: Option<(Passed, u64)>,
    /// Messages that left.
    pub sent: Vec<Passed>,
    /// Messages that will never arrive; for those that reached a machine that is down, the step that sent them.
    pub lost: Vec<(Passed, Option<u64>)>,
}

/// A message, as it is told of.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Passed {
    /// Its id, as commands name it.
    pub id: String,
    /// Its kind; empty where only the id is known.
    pub kind: &'static str,
    /// The process that sent it, by number.
    pub sender: u32,
    /// The process that it is for, by number.
    pub receiver: u32,
}

fn passed(id: MessageId, kind: &'static str, names: &Names) -> Passed {
    Passed { id: write_message_id(id, names), kind, sender: id.from.0, receiver: id.to.0 }
}

/// A record as a moment. With `forgets`, whoever starts again knows nothing of what was there before.
pub(crate) fn moment(record: PlainRecord, names: &Names, info: &LabInfo, forgets: bool) -> Moment {
    let (mut received, mut sent, mut lost) = (None, Vec::new(), Vec::new());
    match (&record.event, record.cause) {
        (PlainEvent::Deliver(id, kind), Some(cause)) => received = Some((passed(*id, kind, names), cause)),
        (PlainEvent::Vanish(id, kind), cause) => lost.push((passed(*id, kind, names), cause)),
        _ => {}
    }
    for outcome in &record.outcomes {
        match outcome {
            PlainOutcome::Sent(id, _) => sent.push(passed(*id, "", names)),
            PlainOutcome::Lost(id, kind, why) => {
                // What the network loses at once has never left before.
                if matches!(why, LossReason::Cut | LossReason::Random) && record.node() == Some(id.from) {
                    sent.push(passed(*id, kind, names));
                }
                lost.push((passed(*id, kind, names), None));
            }
            _ => {}
        }
    }
    let process = match &record.event {
        // What reaches a machine that is down is an event of nobody.
        PlainEvent::Vanish(..) | PlainEvent::Command(Command::Move { .. }) => None,
        _ => record.node().map(|node| node.0),
    };
    let standing = match &record.event {
        PlainEvent::Boot(_) | PlainEvent::Command(Command::Restart(_)) if forgets => Standing::Anew,
        PlainEvent::Boot(_) | PlainEvent::Command(Command::Restart(_)) => Standing::Up,
        PlainEvent::Command(Command::Crash(_) | Command::RemoveNode(_)) => Standing::Down,
        _ => Standing::Same,
    };
    let label = label(&record, names, info);
    let PlainRecord { step, time_us, wall_us, telling, .. } = record;
    let Telling { text, weight, topic, stamp, .. } = telling;
    let stamp = stamp.unwrap_or(Stamp { wall_us, ..Stamp::default() });
    Moment { step, time_us, process, text, label, weight, topic, standing, stamp, received, sent, lost }
}

/// A step in a word or two.
fn label(record: &PlainRecord, names: &Names, info: &LabInfo) -> String {
    record.telling.label.clone().unwrap_or_else(|| match &record.event {
        PlainEvent::Boot(_) => "start".into(),
        PlainEvent::Deliver(_, kind) | PlainEvent::Vanish(_, kind) => (*kind).into(),
        PlainEvent::Timer(_, timer) => (*timer).into(),
        PlainEvent::Synced(_) => "on disk".into(),
        PlainEvent::Command(command) => Words::of(command, None, names, info).done().1,
    })
}
