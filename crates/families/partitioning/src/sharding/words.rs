//! Narration: one sentence per step, and the names that the stage shares with it.

use lab::prelude::*;

use super::workload::{HOT_STREAK, Load};
use super::{Access, Msg, Node, Note, Refusal, Step, Timer};
use algorithms::shard_map::{Shard, ShardKey};

pub(super) fn shard_name(shard: Shard) -> String {
    format!("S{}", shard + 1)
}

pub(super) const fn step_name(step: Step) -> &'static str {
    match step {
        Step::Copy => "copy",
        Step::CatchUp => "catch up",
        Step::Delete => "delete",
    }
}

pub(super) const fn refusal_text(refusal: Refusal) -> &'static str {
    match refusal {
        Refusal::NotRouter => "only the router, r1, takes operations",
        Refusal::TooManyMoves => "too many moves are queued",
        Refusal::TooManyShards => "there are 100 shards already",
        Refusal::NoRanges => "modulo hashing has no ranges to change",
        Refusal::CannotSplit => "that shard does not exist or is too small to split",
        Refusal::CannotMerge => "that shard does not exist or has no neighbor",
        Refusal::BadBoundary => "that boundary does not exist or would reach its neighbor",
        Refusal::NoSuchKey => "that key does not exist",
    }
}

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |&note| narrate_note(note, names)).unwrap_or_else(|| match &record.event {
        Event::Deliver { id, msg } => narrate_message(msg, names.of(id.from), names),
        Event::Timer { timer, .. } => routine(timer_action(*timer)),
        Event::Boot(_) => routine("starts"),
        _ => routine("takes a request"),
    })
}

fn narrate_note(note: Note, names: &Names) -> Narration {
    match note {
        Note::Planned(epoch) => milestone(format!("plans a move to epoch {epoch}")),
        Note::Released => event("stops serving the keys that leave").because("it sends their latest writes"),
        Note::TookOver(from) => event(format!("takes over keys from {}", names.of(from))),
        Note::Switched { epoch, .. } => milestone(format!("switches to the map of epoch {epoch}")),
        Note::Deleted(0) => routine("has nothing to delete"),
        Note::Deleted(rows) => event(format!("deletes {} that moved", quantity(rows, "key"))),
        Note::Moved(epoch) => event(format!("completes the move to epoch {epoch}")),
        Note::HotShard(shard) => milestone(format!("sends {HOT_STREAK} writes in a row to {}", shard_name(shard))),
        Note::TimedOut(key) => event(format!("gives up on {}", key.name())).because("no owner has answered"),
        Note::Flushed => routine("flushes its memtable to a new table"),
        Note::Compacted => routine("compacts its tables into one"),
        Note::Merged(rows) => routine(format!("merges the replies into {}", quantity(rows, "row"))),
        Note::Refused(refusal) => milestone("refuses the operation").because(refusal_text(refusal)),
    }
}

fn narrate_message(msg: &Msg, from: &str, names: &Names) -> Narration {
    match msg {
        Msg::Request { access: Access::Get, key, .. } => routine(format!("gets a read of {}", key.name())),
        Msg::Request { key, .. } => routine(format!("gets a write to {}", key.name())),
        Msg::Response { .. } => routine(format!("gets a response from {from}")),
        Msg::Redirect { owner, .. } => event(format!("is redirected from {from} to {}", names.of(*owner))),
        Msg::Scan { shards, .. } => routine(format!("scans {}", quantity(shards.len(), "shard"))),
        Msg::Scanned { .. } => routine(format!("gets scan results from {from}")),
        Msg::Step { step, .. } => routine(format!("is told to {}", step_name(*step))),
        Msg::StepDone { .. } => routine(format!("hears that {from} has finished a step")),
        Msg::Rows { rows, .. } => event(format!("receives {} from {from}", quantity(rows.len(), "key"))),
        Msg::RowsStored { .. } => routine(format!("hears that {from} has stored its keys")),
    }
}

const fn timer_action(timer: Timer) -> &'static str {
    match timer {
        Timer::Configure => "reads its settings",
        Timer::Load(Load::Write) => "routes a write",
        Timer::Load(Load::Read) => "routes a read",
        Timer::Load(Load::Scan) => "scans all shards",
        Timer::Retry(_) => "retries a request",
        Timer::ScanTimeout(_) => "gives up on a scan",
        Timer::Rescan(_) => "repeats a scan",
        Timer::Step => "checks on the move",
        Timer::Copied => "sends a copy of the keys that leave",
        Timer::SlowScan(..) => "finishes a slow scan",
        Timer::Synced => "has synced its disk",
    }
}
