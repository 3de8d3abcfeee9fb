//! Narration, and the names of keys on screen.

use lab::prelude::*;

use super::functions::Key;
use super::{Msg, Node, Note, Timer};

/// Common English words that stand for w1 to w60.
const WORDS: &str = "the of and to a in is it you that he was for on are with as I his they be at one have this from or had by \
    hot but some what we can out all were your when up use word how said an each she do time if will way many then them like so \
    her long";
/// The people that stand for e1 to e8.
const ENTITIES: &str = "Ada Bob Cy Dee Eve Fay Gus Hal";

fn nth(list: &'static str, number: u8) -> &'static str {
    list.split(' ').nth(usize::from(number) - 1).unwrap_or_default()
}

/// A key as people read it: "the", or "Ada–Bob".
pub(super) fn key_text(key: &Key) -> String {
    match *key {
        Key::Word(word) => nth(WORDS, word).to_owned(),
        Key::Typed(ref word) => word.to_string(),
        Key::Edge(a, b) => format!("{}–{}", nth(ENTITIES, a), nth(ENTITIES, b)),
    }
}

/// A key of the corpus in at most four characters.
pub(super) fn short_key_text(key: &Key) -> String {
    match *key {
        Key::Word(_) | Key::Typed(_) => key_text(key),
        Key::Edge(a, b) => format!("{}–{}", &nth(ENTITIES, a)[..1], &nth(ENTITIES, b)[..1]),
    }
}

/// A number below a million, with a thousands separator.
pub(super) fn grouped(number: u64) -> String {
    if number < 1_000 { number.to_string() } else { format!("{},{:03}", number / 1_000, number % 1_000) }
}

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    let narrate_note = |note: &Note| match *note {
        Note::Submitted => milestone("starts a job"),
        Note::Started(attempt) if attempt.is_backup => event(format!("starts a backup of {}", attempt.task)),
        Note::Started(attempt) => event(format!("starts {}", attempt.task)),
        Note::Shuffled(pairs) => event(format!("has all {} pairs of its partition", grouped(pairs))),
        Note::Committed(task) => event(format!("commits {task}")),
        Note::BackupWon(task) => milestone(format!("commits the backup of {task}")).because("it finished first"),
        Note::MapsDone(pairs) => milestone(format!("starts the shuffle of {} pairs", grouped(pairs))),
        Note::Combined(pairs) => event(format!("has only {} pairs to shuffle", grouped(pairs))),
        Note::Skewed(task) => milestone(format!("waits for {task}")).because("it has most of the pairs"),
        Note::DeclaredDead { worker, maps: 0 } => milestone(format!("declares {} dead", names.of(worker))),
        Note::DeclaredDead { worker, maps } => {
            milestone(format!("declares {} dead, and loses {maps} of the finished maps", names.of(worker)))
        }
        Note::Stalled { worker, task } => {
            milestone(format!("stops waiting for {task} on {}", names.of(worker))).because("it makes no progress")
        }
        Note::Finished => milestone("finishes the job"),
    };
    from_notes(record, narrate_note).unwrap_or_else(|| {
        routine(match &record.event {
            Event::Deliver { msg, .. } => match msg {
                Msg::Assign { .. } => "ignores an old assignment",
                Msg::Stop(_) => "learns that an attempt is over",
                Msg::Heartbeat { .. } => "receives a heartbeat",
                Msg::Done { .. } => "ignores a repeated or late report",
                Msg::Fetch { .. } => "looks up map output for a reducer",
                Msg::Pairs { .. } => "receives map output",
                Msg::Submit => "receives a job",
            },
            Event::Timer { timer, .. } => match timer {
                Timer::Schedule | Timer::Silence(_) => "looks for tasks for idle workers",
                Timer::Heartbeat => "sends a heartbeat",
                Timer::Computed => "finishes its task",
                Timer::Synced => "reports that its map output is on disk",
                Timer::Refetch => "asks again for map output",
            },
            Event::Boot(_) => "starts",
            _ => "passes the job on to the coordinator",
        })
    })
}
