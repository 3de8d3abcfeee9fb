//! Append-only event streams with optimistic concurrency, snapshots and a global feed.
//!
//! All streams share one log. A record has a *version* in its stream and a *position* in the log, and both count
//! from 1. A writer appends with the version that it expects, and a projection follows the log by position. To bound
//! memory, the oldest records can be folded into an [`Archive`].

#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use sim::Map;

/// State that is derived from a stream of events. The default value is the state of an empty stream.
pub trait Aggregate: Clone + Default {
    /// The type of the stream's events.
    type Event: Clone;

    /// Applies the next event. An event is a fact, so this cannot fail.
    fn apply(&mut self, event: &Self::Event);
}

/// Identifies a stream.
pub type StreamId = u32;

/// The state of a stream at one version.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Snapshot<A> {
    /// The version of the last included event, or 0.
    pub version: u64,
    /// The fold of the events up to that version.
    pub state: A,
}

/// An event in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Record<A, E> {
    /// The event's position among the events of all streams.
    pub position: u64,
    /// The event's stream.
    pub stream: StreamId,
    /// The event's version within its stream.
    pub version: u64,
    /// The event.
    pub event: E,
    /// The stream's state after the event, if a snapshot was due.
    pub snapshot: Option<A>,
}

/// The error for an append to a stream that is not at the expected version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Conflict {
    /// The version that the writer had read.
    pub expected: u64,
    /// The stream's current version.
    pub actual: u64,
}

/// The result of reading a stream: a snapshot and the events after it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replay<A, E> {
    /// The starting point. Without a snapshot, it is the empty stream at version 0.
    pub snapshot: Snapshot<A>,
    /// The events after the snapshot, oldest first.
    pub events: Vec<E>,
    /// The version that the events lead to.
    pub version: u64,
}

impl<A: Aggregate<Event = E>, E> Replay<A, E> {
    /// Applies the events to the snapshot.
    #[must_use]
    pub fn fold(&self) -> Snapshot<A> {
        let mut state = self.snapshot.state.clone();
        for event in &self.events {
            state.apply(event);
        }
        Snapshot { version: self.version, state }
    }
}

/// The state of all streams at one position of the log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Archive<A> {
    /// The position of the last included record, or 0.
    pub position: u64,
    /// The streams that have events up to that position.
    pub streams: Map<StreamId, Snapshot<A>>,
}

impl<A: Aggregate> Archive<A> {
    /// Returns the state of one stream.
    #[must_use]
    pub fn stream(&self, stream: StreamId) -> Snapshot<A> {
        self.streams.get(&stream).cloned().unwrap_or_default()
    }

    /// Applies a record and moves to its position. The caller must pass each record once, in order.
    pub fn apply(&mut self, record: &Record<A, A::Event>) {
        let stream = self.streams.entry(record.stream).or_default();
        stream.state.apply(&record.event);
        stream.version = record.version;
        self.position = record.position;
    }
}

/// A part of the global feed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Batch<A, E> {
    /// The state to start over from, if the reader's next record has been archived.
    pub archive: Option<Archive<A>>,
    /// Consecutive records.
    pub records: Vec<Record<A, E>>,
    /// The position of the newest record in the log.
    pub head: u64,
}

/// The log of all streams.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Streams<A, E> {
    archive: Archive<A>,
    records: VecDeque<Record<A, E>>,
    /// The archive with all records applied.
    latest: Archive<A>,
}

impl<A: Aggregate<Event = E>, E: Clone> Streams<A, E> {
    /// Creates a log that continues after `archive`. The default archive gives an empty log.
    #[must_use]
    pub fn new(archive: Archive<A>) -> Self {
        Self { latest: archive.clone(), archive, records: VecDeque::new() }
    }

    /// Returns the position of the newest record, or 0.
    #[must_use]
    pub const fn head(&self) -> u64 {
        self.latest.position
    }

    /// Returns the version of a stream's newest event, or 0.
    #[must_use]
    pub fn version(&self, stream: StreamId) -> u64 {
        self.latest.stream(stream).version
    }

    /// Returns the fold of the records that are no longer kept.
    #[must_use]
    pub const fn archive(&self) -> &Archive<A> {
        &self.archive
    }

    /// Returns the retained records of one stream, oldest first.
    pub fn records(&self, stream: StreamId) -> impl DoubleEndedIterator<Item = &Record<A, E>> {
        self.records.iter().filter(move |record| record.stream == stream)
    }

    /// Builds the record that appends `event`, for [`Streams::commit`]. It has a snapshot if its version is a multiple
    /// of `snapshot_every` (0 = never).
    ///
    /// # Errors
    ///
    /// Returns a [`Conflict`] if `expected` is given and differs from the stream's version.
    pub fn prepare(
        &self,
        stream: StreamId,
        expected: Option<u64>,
        event: E,
        snapshot_every: u64,
    ) -> Result<Record<A, E>, Conflict> {
        let Snapshot { version: actual, mut state } = self.latest.stream(stream);
        if let Some(expected) = expected
            && expected != actual
        {
            return Err(Conflict { expected, actual });
        }

        state.apply(&event);
        let version = actual + 1;
        let snapshot = (version.checked_rem(snapshot_every) == Some(0)).then_some(state);
        Ok(Record { position: self.head() + 1, stream, version, event, snapshot })
    }

    /// Appends a record that was just prepared or was read back from disk. A record that is not at the next position is
    /// ignored.
    pub fn commit(&mut self, record: Record<A, E>) {
        if record.position == self.head() + 1 {
            self.latest.apply(&record);
            self.records.push_back(record);
        }
    }

    /// Reads a stream up to version `as_of`, or to its end, starting at the latest snapshot in that range. If `as_of`
    /// has already been archived, the result is the stream's state in the archive.
    #[must_use]
    pub fn load(&self, stream: StreamId, as_of: Option<u64>) -> Replay<A, E> {
        let mut snapshot = self.archive.stream(stream);
        let mut events = Vec::new();
        let mut version = snapshot.version;

        // Walk backward from `as_of` to the latest snapshot.
        for record in self.records(stream).rev().skip_while(|record| as_of.is_some_and(|last| record.version > last)) {
            version = version.max(record.version);
            if let Some(state) = &record.snapshot {
                snapshot = Snapshot { version: record.version, state: state.clone() };
                break;
            }
            events.push(record.event.clone());
        }

        events.reverse();
        Replay { snapshot, events, version }
    }

    /// Reads up to `limit` records of all streams after a position.
    #[must_use]
    pub fn feed(&self, after: u64, limit: usize) -> Batch<A, E> {
        let skipped = after.saturating_sub(self.archive.position).min(self.records.len() as u64) as usize;
        Batch {
            archive: (after < self.archive.position).then(|| self.archive.clone()),
            records: self.records.range(skipped..).take(limit).cloned().collect(),
            head: self.head(),
        }
    }

    /// Folds the records up to a position into the archive, and drops them.
    pub fn archive_until(&mut self, position: u64) {
        while self.archive.position < position
            && let Some(record) = self.records.pop_front()
        {
            self.archive.apply(&record);
        }
    }
}
