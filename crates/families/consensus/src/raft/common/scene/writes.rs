//! The fate of each server's newest write: pending, committed or overwritten.

use lab::prelude::*;
use lab::scene::{Mark, Row};

use crate::raft::{Entry, KvOp, Note, Payload, Server};

/// The time for which an overwritten write stays on the stage.
const OVERWRITTEN_US: u64 = 300_000;
/// The most characters of a write in a log cell or a tally.
pub(super) const SHORT_CHARS: usize = 5;

/// Remembers writes, because a truncated log no longer has them.
#[derive(Clone, Default)]
pub(super) struct WriteTracker {
    /// Each server's newest write, with its index.
    newest: sim::Map<NodeId, (u64, KvOp)>,
    /// The write that each server last dropped, with the time.
    overwritten: sim::Map<NodeId, (u64, KvOp)>,
}

impl WriteTracker {
    pub(super) fn observe(&mut self, node: NodeId, server: &Server, note: &Note, time_us: u64) {
        match *note {
            Note::Truncated { from, .. } => {
                if let Some((_, op)) = self.newest.remove(&node).filter(|(index, _)| *index >= from) {
                    self.overwritten.insert(node, (time_us, op));
                }
            }
            Note::Proposed { .. } | Note::Appended { .. } => {
                if let Some((entry, op)) = writes(server).next_back() {
                    self.newest.insert(node, (entry.index, op.clone()));
                }
            }
            _ => {}
        }
    }

    /// The write that a server has just dropped, if any.
    pub(super) fn overwritten(&self, node: NodeId, time_us: u64) -> Option<String> {
        let (at_us, op) = self.overwritten.get(&node)?;
        (time_us < at_us + OVERWRITTEN_US).then(|| short_text(op))
    }

    /// Describes a server's newest write, if it has one.
    pub(super) fn row(&self, node: NodeId, server: &Server, time_us: u64) -> Option<Row> {
        if let Some(write) = self.overwritten(node, time_us) {
            return Some(Row { mark: Mark::Wrong, ..Row::new("", format!("{write} overwritten")) });
        }
        let (entry, op) = writes(server).next_back()?;
        let state = if entry.index <= server.commit_index { "committed" } else { "pending" };
        Some(Row { mark: Mark::Running, ..Row::new("", format!("{} {state}", short_text(op))).hue(hue(entry.term)) })
    }
}

/// The entries of a server's log that carry a client's operation, oldest first.
pub(super) fn writes(server: &Server) -> impl DoubleEndedIterator<Item = (&Entry, &KvOp)> {
    server.log.entries().iter().filter_map(|entry| match &entry.payload {
        Payload::Command { op, .. } => Some((entry, op)),
        _ => None,
    })
}

/// Returns "x=7", or "write" if that would be too long.
pub(super) fn short_text(op: &KvOp) -> String {
    let text = op.to_string();
    if text.len() <= SHORT_CHARS && op.key().len() == 1 { text } else { "write".into() }
}
