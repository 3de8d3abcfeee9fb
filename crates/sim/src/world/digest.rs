//! The digest: a rolling hash of what happened in each step.
//!
//! It covers times, kinds of event, nodes, message ids and [names](Named). It never reads a protocol's own types through
//! `Hash`, so a new field or a reordered enum changes no digest. Any change to the hashed words needs a new engine version.

use std::hash::Hasher;

use crate::command::Command;
use crate::disk::Write;
use crate::hash::{StableHasher, name_word, spread};
use crate::manual::Manual;
use crate::network::NodeId;
use crate::protocol::{Named, Protocol};

use super::World;
use super::record::{Event, Outcome, Record};

impl<P: Protocol> World<P> {
    /// Returns a 64-bit hash of all steps so far: their times, events and outcomes, with the names of messages, timers,
    /// operations, cells and notes.
    ///
    /// Idle time does not affect it. Parameters, payloads and state affect it only through the steps that they cause.
    /// To compare those too, use [`World::state_hash`].
    #[must_use]
    pub fn digest(&self) -> u64 {
        self.step_hasher.finish()
    }
}

/// Packs a kind and a value of up to 56 bits. Every step is hashed, so it takes as few words as possible.
const fn tagged(tag: u64, value: u64) -> u64 {
    (tag << 56) ^ value
}

#[cfg_attr(not(target_family = "wasm"), inline(always))]
pub(super) fn add_step<P: Protocol>(record: &Record<P>, hasher: &mut StableHasher) {
    // The step number follows from the earlier steps. The outcome count separates this step's data from the next.
    hasher.write_u64(record.time_us);
    hasher.write_u64(record.cause.unwrap_or(0) << 16 | (record.outcomes.len() as u64 & 0xffff));
    hasher.write_u64(event_word(&record.event));
    for outcome in &record.outcomes {
        hasher.write_u64(outcome_word(outcome));
    }
}

#[cfg_attr(not(target_family = "wasm"), inline(always))]
fn event_word<P: Protocol>(event: &Event<P>) -> u64 {
    match event {
        Event::Deliver { id, msg } => tagged(1, id.word()) ^ msg.digest_word(),
        Event::Vanish { id, msg } => tagged(2, id.word()) ^ msg.digest_word(),
        Event::Timer { node, timer } => tagged(3, node.0.into()) ^ timer.digest_word(),
        Event::Synced(node) => tagged(4, node.0.into()),
        Event::Boot(node) => tagged(5, node.0.into()),
        Event::Command(Command::Request { node, op }) => request_word(*node, op.digest_word()),
        Event::Command(command) => command_word(&command.without_op()),
    }
}

#[cfg_attr(not(target_family = "wasm"), inline(always))]
fn outcome_word<P: Protocol>(outcome: &Outcome<P>) -> u64 {
    match outcome {
        Outcome::Sent { id, due_us, .. } => tagged(1, id.word()) ^ spread(*due_us),
        Outcome::Lost { id, msg, .. } => tagged(2, id.word()) ^ msg.digest_word(),
        Outcome::Waiting => tagged(3, 0),
        Outcome::Wrote { write, due_us } => tagged(4, *due_us) ^ write_word(write),
        Outcome::WritesLost(count) => tagged(5, (*count).into()),
        Outcome::TimerSet { timer, due_us } => tagged(6, *due_us) ^ timer.digest_word(),
        Outcome::Replied { id, .. } => tagged(7, id.at_us) ^ spread(id.ordinal.into()),
        Outcome::Refused(_) => tagged(8, 0),
        Outcome::Noted(note) => tagged(9, 0) ^ note.digest_word(),
        Outcome::Missed(id) => tagged(10, id.word()),
    }
}

fn write_word<P: Protocol>(write: &Write<P>) -> u64 {
    match write {
        Write::Save(cell) => cell.digest_word(),
        Write::Append(_) => 0,
        Write::Truncate { from } => spread(tagged(1, *from)),
        Write::Discard { before } => spread(tagged(2, *before)),
    }
}

/// Begins the hash of a command with its name and its node.
fn command_hasher(command: &Command<()>) -> StableHasher {
    let mut hasher = StableHasher::new(name_word(command.name()));
    hasher.write_u64(command.node().map_or(u64::MAX, |node| node.0.into()));
    hasher
}

#[inline(never)]
fn request_word(node: NodeId, op_word: u64) -> u64 {
    let mut hasher = command_hasher(&Command::Request { node, op: () });
    hasher.write_u64(op_word);
    hasher.finish()
}

/// The name and targets of a command other than a request. Its amounts, such as a link's latency, show in the steps that follow.
#[inline(never)]
fn command_word(command: &Command<()>) -> u64 {
    let mut hasher = command_hasher(command);
    let mut add = |word: u64| hasher.write_u64(word);

    match command {
        Command::Cut { from, to, both }
        | Command::Heal { from, to, both }
        | Command::Link { from, to, both, .. }
        | Command::Hold { from, to, both }
        | Command::Release { from, to, both } => add(u64::from(from.0) << 33 | u64::from(to.0) << 1 | u64::from(*both)),
        Command::Partition(groups) => {
            for (group, members) in (0..).zip(groups) {
                members.iter().for_each(|&NodeId(node)| add(group << 32 | u64::from(node)));
            }
        }
        Command::Message { id, act } => add(id.word() ^ name_word(act.name())),
        Command::Set { key, value } => [key.word(), value.0, value.1].into_iter().for_each(add),
        Command::Manual(Manual::Fire { node, index }) => add(u64::from(node.0) << 32 | u64::from(*index)),
        _ => {}
    }
    hasher.finish()
}
