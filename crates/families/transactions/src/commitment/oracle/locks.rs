//! The account locks that participants hold now, and the ones that they released recently.

use algorithms::bounded::LastN;
use check::At;
use sim::{Map, NodeId};

use super::Waiter;
use crate::commitment::Tx;

/// The number of released locks that are kept for the pane.
const RELEASED_MAX: usize = 96;

/// A lock on a participant's account, from its yes vote until its decision or crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Lock {
    pub node: NodeId,
    pub tx: Tx,
    pub acquired: At,
    /// `None` while the lock is held.
    pub released_us: Option<u64>,
    /// Whether the participant found the lock on its disk after a crash.
    pub recovered: bool,
}

impl Lock {
    pub const fn waiter(&self) -> Waiter {
        Waiter { tx: self.tx, node: self.node }
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Locks {
    held: Map<Waiter, Lock>,
    released: LastN<Lock, RELEASED_MAX>,
}

impl Locks {
    /// Returns the locks of the participants that are up.
    pub fn held(&self) -> impl Iterator<Item = Lock> {
        self.held.values().copied()
    }

    /// Returns the recently released locks, then the held ones.
    pub fn recent(&self) -> impl Iterator<Item = Lock> {
        self.released.iter().copied().chain(self.held())
    }

    pub fn get(&self, tx: Tx, node: NodeId) -> Option<&Lock> {
        self.held.get(&Waiter { tx, node })
    }

    pub(super) fn acquire(&mut self, lock: Lock) {
        self.held.entry(lock.waiter()).or_insert(lock);
    }

    /// Releases the matching locks, and returns whether there were any.
    pub(super) fn release(&mut self, now_us: u64, matches: impl Fn(Waiter) -> bool) -> bool {
        let held_before = self.held.len();
        for (_, lock) in self.held.extract_if(.., |&waiter, _| matches(waiter)) {
            self.released.push(Lock { released_us: Some(now_us), ..lock });
        }
        self.held.len() < held_before
    }
}
