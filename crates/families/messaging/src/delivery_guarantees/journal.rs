//! A node's durable facts about recent request ids.

use std::collections::VecDeque;

use sim::{Disk, Fx};

use super::{CallId, Node, Status, Timer, WINDOW, Webhook};

/// The most responses that wait for the disk. Half of it has room for a burst of a whole window.
pub(super) const UNANSWERED_MAX: u64 = 2 * WINDOW + 256;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Entry {
    pub id: u64,
    pub fact: Fact,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Fact {
    Created(Webhook),
    Accepted,
    Enqueued(Webhook),
    Dequeued,
    /// The effect, and the call that caused it.
    Applied(CallId),
    /// The effect and its result, in one atomic write.
    Committed,
    Stored(Status),
    /// The target refuses all further calls with this request id.
    Canceled,
}

/// The append-only file and its copy in memory. Entries are dropped once their id has left the [`WINDOW`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Journal {
    first_position: u64,
    pub entries: VecDeque<Entry>,
    /// The highest request id so far.
    pub newest: u64,
    /// The number of requests since the disk was last known to have caught up.
    unanswered: u64,
}

impl Journal {
    pub fn recover(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        if disk.torn_tail() {
            fx.truncate(disk.end());
        }
        let entries: VecDeque<Entry> = disk.entries().iter().copied().collect();
        let newest = entries.iter().map(|entry| entry.id).max().unwrap_or(0);
        Self { first_position: disk.first(), entries, newest, unanswered: 0 }
    }

    /// Returns whether there is room for another response. While the disk is stuck, requests are dropped and callers retry.
    pub fn admit(&mut self, fx: &mut Fx<'_, Node>) -> bool {
        if self.unanswered == UNANSWERED_MAX {
            return false;
        }
        self.unanswered += 1;
        if self.unanswered == UNANSWERED_MAX / 2 {
            fx.set_timer(Timer::Drained, 0);
        }
        true
    }

    pub const fn on_drained(&mut self) {
        self.unanswered = 0;
    }

    pub fn record(&mut self, id: u64, fact: Fact, fx: &mut Fx<'_, Node>) {
        self.newest = self.newest.max(id);
        self.entries.push_back(Entry { id, fact });
        fx.append(Entry { id, fact });

        let expired = self.entries.iter().take_while(|entry| self.is_expired(entry.id)).count();
        if expired > 0 {
            self.entries.drain(..expired);
            self.first_position += expired as u64;
            fx.discard(self.first_position);
        }
    }

    /// Returns whether a request id is too old to be remembered.
    pub const fn is_expired(&self, id: u64) -> bool {
        id + WINDOW <= self.newest
    }

    /// Returns the latest fact about a request id.
    pub fn latest(&self, id: u64) -> Option<Fact> {
        if id > self.newest {
            return None;
        }
        self.facts(id).next()
    }

    /// Returns the facts about a request id, newest first.
    pub fn facts(&self, id: u64) -> impl Iterator<Item = Fact> {
        self.entries.iter().rev().filter(move |entry| entry.id == id).map(|entry| entry.fact)
    }

    pub fn result(&self, id: u64) -> Option<Status> {
        match self.latest(id)? {
            Fact::Committed => Some(Status::Succeeded),
            Fact::Stored(status) => Some(status),
            _ => None,
        }
    }
}
