//! Rows and their changes.

use std::fmt;

use sim::Map;

/// A primary key. Keys are written a, b, … z, aa, ab, …
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Key(pub u32);

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 >= 26 {
            Self(self.0 / 26 - 1).fmt(f)?;
        }
        write!(f, "{}", char::from(b'a' + (self.0 % 26) as u8))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Kind {
    Insert,
    Update,
    Delete,
}

/// A change to one row, which is also the row's new version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Change {
    pub key: Key,
    pub kind: Kind,
    /// The row's value, which counts its writes.
    pub value: u32,
    /// The log sequence number, which follows commit order. The rows that the table starts with have 0.
    pub lsn: u64,
    /// The row's `updated_at` column, by the database's wall clock. It is 0 in a row from long before the run.
    pub timestamp_us: u64,
}

/// The latest version of each row. A deleted row stays as a tombstone, which queries do not see.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Table(Map<Key, Change>);

impl Table {
    /// Creates a table with this many rows.
    pub fn with_rows(count: u32) -> Self {
        let row = |key| (key, Change { key, kind: Kind::Insert, value: 1, lsn: 0, timestamp_us: 0 });
        Self((0..count).map(Key).map(row).collect())
    }

    pub fn apply(&mut self, change: Change) {
        self.0.insert(change.key, change);
    }

    /// Returns a row's latest version, which may be a tombstone.
    pub fn version(&self, key: Key) -> Option<&Change> {
        self.0.get(&key)
    }

    /// Returns a row's value, or `None` if there is no such row.
    pub fn value(&self, key: Key) -> Option<u32> {
        self.version(key).filter(|row| row.kind != Kind::Delete).map(|row| row.value)
    }

    /// Returns the latest versions in key order, with tombstones.
    pub fn versions(&self) -> impl Iterator<Item = &Change> {
        self.0.values()
    }

    /// Returns the rows that exist, in key order.
    pub fn rows(&self) -> impl Iterator<Item = &Change> {
        self.versions().filter(|row| row.kind != Kind::Delete)
    }
}
