//! The fate of each server's newest write: pending, overwritten or retried.

use lab::prelude::*;

use crate::raft::common::PACE;
use crate::raft::common::words::short_op;
use crate::raft::{Entry, KvOp, Note, Origin, Payload, Server, Term};

/// The maximum length of a write's text in a log cell or a tally.
pub(super) const SHORT_CHARS: usize = 5;

/// Remembers writes, because a truncated log no longer has them.
#[derive(Clone, Default)]
pub(super) struct WriteTracker {
    /// Each server's newest write.
    newest: sim::Map<NodeId, Entry>,
    /// The write that each server last dropped, with the time.
    overwritten: sim::Map<NodeId, (u64, Entry)>,
}

impl WriteTracker {
    pub(super) fn observe(&mut self, node: NodeId, server: &Server, note: &Note, time_us: u64) {
        match *note {
            Note::Truncated { from, .. } => {
                if let Some(entry) = self.newest.remove(&node).filter(|entry| entry.index >= from) {
                    self.overwritten.insert(node, (time_us, entry));
                }
            }
            Note::Proposed { .. } | Note::Appended { .. } => {
                if let Some((entry, _)) = writes(server).next_back() {
                    self.newest.insert(node, entry.clone());
                }
            }
            _ => {}
        }
    }

    /// Returns the write that a server has just dropped, if any.
    pub(super) fn overwritten(&self, node: NodeId, time_us: u64, names: &Names) -> Option<String> {
        let (at_us, entry) = self.overwritten.get(&node)?;
        let (_, op) = request(entry)?;
        (time_us < at_us + PACE.callout_us).then(|| short_text(op, names))
    }

    /// Returns the write that a server dropped at exactly this time, if any.
    pub(super) fn overwritten_at(&self, node: NodeId, time_us: u64, names: &Names) -> Option<String> {
        self.overwritten.get(&node).filter(|(at_us, _)| *at_us == time_us)?;
        self.overwritten(node, time_us, names)
    }

    /// Whether this request was already appended before `term`, in an entry that was overwritten or is still a server's
    /// newest write.
    fn is_retry(&self, origin: Origin, term: Term) -> bool {
        self.lost().chain(self.newest.values()).any(|entry| is_earlier_copy(entry, origin, term))
    }

    /// Whether a server has dropped an entry with this request.
    pub(super) fn was_lost(&self, origin: Origin) -> bool {
        self.lost().any(|lost| is_earlier_copy(lost, origin, Term::MAX))
    }

    fn lost(&self) -> impl Iterator<Item = &Entry> {
        self.overwritten.values().map(|(_, entry)| entry)
    }

    /// Returns a write's display name. A retry is called "retry", so that it is not mistaken for the old leader's
    /// entry.
    pub(super) fn name(&self, entry: &Entry, op: &KvOp, names: &Names) -> String {
        let is_retry = request(entry).is_some_and(|(origin, _)| self.is_retry(origin, entry.term));
        if is_retry { "retry".into() } else { short_text(op, names) }
    }

    /// Describes the write that a server has just dropped, or else its pending write. The pending write is omitted if
    /// the scene shows the logs.
    pub(super) fn row(
        &self,
        node: NodeId,
        server: &Server,
        time_us: u64,
        shows_logs: bool,
        names: &Names,
    ) -> Option<Row> {
        if let Some(write) = self.overwritten(node, time_us, names) {
            return Some(Row { mark: Mark::Wrong, ..Row::new("", format!("{write} overwritten")) });
        }

        let (entry, op) = writes(server).next_back()?;
        if shows_logs || entry.index <= server.commit_index {
            return None;
        }
        Some(Row {
            mark: Mark::Running,
            ..Row::new("", format!("{} pending", self.name(entry, op, names))).hue(hue(entry.term))
        })
    }
}

fn is_earlier_copy(entry: &Entry, origin: Origin, term: Term) -> bool {
    entry.term < term && request(entry).is_some_and(|(other, _)| other == origin)
}

const fn request(entry: &Entry) -> Option<(Origin, &KvOp)> {
    match &entry.payload {
        Payload::Command { origin, op } => Some((*origin, op)),
        _ => None,
    }
}

/// Returns the entries in a server's log that carry a client's operation, oldest first.
pub(super) fn writes(server: &Server) -> impl DoubleEndedIterator<Item = (&Entry, &KvOp)> {
    server.log.entries().iter().filter_map(|entry| Some((entry, request(entry)?.1)))
}

/// Returns "x=7" for a cell of a log. If that would be too long, it returns only the value, or else "write".
pub(super) fn cell_text(op: &KvOp, names: &Names) -> String {
    let text = short_op(op, names);
    match op {
        _ if text.chars().count() <= SHORT_CHARS => text,
        KvOp::Put { value, .. } if is_authors(op, names) => names.datum(value),
        KvOp::Put { value, .. } if op.key().len() == 1 && value.to_string().len() <= SHORT_CHARS => value.to_string(),
        _ => "write".into(),
    }
}

/// Returns a write's text for a card or a sentence. The picture makes room for an author's key and value.
pub(super) fn short_text(op: &KvOp, names: &Names) -> String {
    if is_authors(op, names) { short_op(op, names) } else { cell_text(op, names) }
}

/// Whether a story has made this write.
pub(super) fn is_authors(op: &KvOp, names: &Names) -> bool {
    matches!(op, KvOp::Put { value, .. } if names.has_datum(&value.to_string()))
}
