//! The log of one partition, stored in segments.

use std::hash::{Hash, Hasher};
use std::rc::Rc;

/// The number of records in a full segment.
const SEGMENT_LEN: u64 = 64;

/// An append-only sequence in which each record keeps its offset. Clones share their segments, so snapshots are cheap.
#[derive(Clone, Debug)]
pub struct Log<T> {
    start: u64,
    end: u64,
    /// Each segment begins at a multiple of [`SEGMENT_LEN`]. The first contains `start`.
    segments: Vec<Rc<Vec<T>>>,
}

/// The end of a follower's log. Records must be unique, so that equal tails imply equal logs.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Tail<T> {
    /// The offset after the last record.
    pub end: u64,
    last: Option<T>,
}

/// The change that makes a follower's log equal to its leader's.
#[derive(Clone, Debug, Hash)]
pub enum Delta<T> {
    /// The follower has a prefix of the leader's log, and lacks these records.
    Append(Vec<T>),
    /// The follower has diverged, or is behind the leader's retention.
    Replace(Log<T>),
}

impl<T> Default for Log<T> {
    fn default() -> Self {
        Self { start: 0, end: 0, segments: Vec::new() }
    }
}

/// Hashes only the bounds and the last record, so that the cost does not grow with the log.
impl<T: Hash> Hash for Log<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.start, self.end, self.last()).hash(state);
    }
}

impl<T> Log<T> {
    /// Returns the offset of the oldest retained record.
    pub const fn start(&self) -> u64 {
        self.start
    }

    /// Returns the offset that the next record will get.
    pub const fn end(&self) -> u64 {
        self.end
    }

    /// Returns the record at an offset, if it is retained.
    pub fn get(&self, offset: u64) -> Option<&T> {
        if !(self.start..self.end).contains(&offset) {
            return None;
        }
        self.segments[(offset / SEGMENT_LEN - self.start / SEGMENT_LEN) as usize].get((offset % SEGMENT_LEN) as usize)
    }

    /// Returns the newest record.
    pub fn last(&self) -> Option<&T> {
        self.get(self.end.checked_sub(1)?)
    }

    /// Iterates over the retained records from an offset on, each with its offset.
    pub fn read(&self, from: u64) -> impl Iterator<Item = (u64, &T)> {
        (from.max(self.start)..self.end).filter_map(|offset| Some((offset, self.get(offset)?)))
    }

    /// Deletes all but the newest `count` records.
    pub fn retain_last(&mut self, count: u64) {
        let start = self.end.saturating_sub(count).max(self.start);
        self.segments.drain(..(start / SEGMENT_LEN - self.start / SEGMENT_LEN) as usize);
        self.start = start;
    }
}

impl<T: Clone + PartialEq> Log<T> {
    /// Appends a record at [`Log::end`].
    pub fn append(&mut self, record: T) {
        match self.segments.last_mut() {
            Some(segment) if (segment.len() as u64) < SEGMENT_LEN => Rc::make_mut(segment).push(record),
            _ => self.segments.push(Rc::new(vec![record])),
        }
        self.end += 1;
    }

    /// Returns the tail that a follower reports to its leader.
    pub fn tail(&self) -> Tail<T> {
        Tail { end: self.end, last: self.last().cloned() }
    }

    /// Returns whether the follower's log, which ends in `tail`, is known to be a prefix of this log.
    pub fn extends(&self, tail: &Tail<T>) -> bool {
        match &tail.last {
            Some(last) => self.get(tail.end - 1) == Some(last),
            None => tail.end == 0 && self.start == 0,
        }
    }

    /// Returns the change for a follower whose log ends in `tail`, or `None` if the follower is up to date.
    pub fn delta(&self, tail: &Tail<T>) -> Option<Delta<T>> {
        if !self.extends(tail) {
            Some(Delta::Replace(self.clone()))
        } else if tail.end < self.end {
            Some(Delta::Append(self.read(tail.end).map(|(_, record)| record.clone()).collect()))
        } else {
            None
        }
    }

    /// Applies the leader's [`Log::delta`] for this log's tail.
    pub fn apply(&mut self, delta: Delta<T>) {
        match delta {
            Delta::Append(records) => {
                for record in records {
                    self.append(record);
                }
            }
            Delta::Replace(log) => *self = log,
        }
    }
}
