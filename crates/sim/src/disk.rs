//! A simulated disk with named atomic cells, numbered write-once files and one append-only log.
//!
//! Writes become durable in the order they were issued, each after a sync delay. A crash keeps all synced writes, and
//! the [`DiskMode`] decides what happens to the rest. This exposes protocols that acknowledge a write before it is
//! durable.
//!
//! A slow or full disk reports no error: writes take longer or never complete, which blocks any effects that wait for
//! them. Read errors and corruption of data at rest are not modeled.

use crate::map::Map;
use crate::protocol::{Named, Protocol};

/// The factor by which [`DiskMode::Slow`] multiplies the sync time.
pub const SLOW_FACTOR: u64 = 20;

/// A single write to a disk.
#[derive(Clone, Debug, Hash)]
pub enum Write<P: Protocol> {
    /// Replaces the cell with the same name as the value.
    Save(P::Cell),
    /// Appends an entry to the log.
    Append(P::Entry),
    /// Removes the log entries from a position onward.
    Truncate {
        /// The first position to remove.
        from: u64,
    },
    /// Removes the log entries before a position.
    Discard {
        /// The first position to keep.
        before: u64,
    },
}

/// The effect of saving a value; see [`Protocol::storage`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Storage {
    /// Replaces the cell with the same name as the value.
    Cell,
    /// Atomically creates the file with this number. An existing file is left unchanged.
    File(u64),
    /// Deletes the file with this number, if it exists.
    DeleteFile(u64),
}

/// The durable contents of a node's disk.
///
/// Log positions count from the first entry ever appended.
///
/// # Examples
///
/// `Replica` is the example protocol from [`Protocol`].
///
/// ```
/// # extern crate netsplit_sim as sim;
/// # mod example {
/// #     use netsplit_sim as sim;
/// #     include!(concat!(env!("CARGO_MANIFEST_DIR"), "/src/example.rs.in"));
/// # }
/// # use example::{Replica, Value};
/// use sim::{NodeId, testing::Bench};
///
/// let (mut bench, _) = Bench::<Replica>::boot(NodeId(0), 1, ());
/// bench.request(Value(7));
/// assert_eq!(bench.disk().cell("value"), None);
/// bench.sync();
/// assert_eq!(bench.disk().cell("value"), Some(&Value(7)));
/// ```
#[derive(Clone, Debug, Hash)]
pub struct Disk<P: Protocol> {
    cells: Vec<P::Cell>,
    files: Map<u64, P::Cell>,
    first: u64,
    entries: Vec<P::Entry>,
    /// The unreadable entries that were appended after a torn record, or `None` if the log has no torn record.
    unreadable: Option<Vec<P::Entry>>,
}

impl<P: Protocol> Default for Disk<P> {
    fn default() -> Self {
        Self { cells: Vec::new(), files: Map::new(), first: 0, entries: Vec::new(), unreadable: None }
    }
}

impl<P: Protocol> Disk<P> {
    /// Returns the value of the cell with this name. Prefer [`cell!`](crate::cell), whose names the compiler checks.
    #[must_use]
    pub fn cell(&self, name: &str) -> Option<&P::Cell> {
        self.cells.iter().find(|cell| cell.name() == name)
    }

    /// Returns all cells, ordered by name.
    #[must_use]
    pub fn cells(&self) -> &[P::Cell] {
        &self.cells
    }

    /// Returns the numbered files; see [`Protocol::storage`].
    #[must_use]
    pub const fn files(&self) -> &Map<u64, P::Cell> {
        &self.files
    }

    /// Returns the position of the first entry that is kept.
    #[must_use]
    pub const fn first(&self) -> u64 {
        self.first
    }

    /// Returns the readable log entries, starting at [`Disk::first`].
    #[must_use]
    pub fn entries(&self) -> &[P::Entry] {
        &self.entries
    }

    /// Returns the position after the last readable entry, which is also the position of a torn record.
    #[must_use]
    pub fn end(&self) -> u64 {
        self.first + self.entries.len() as u64
    }

    /// Returns whether a crash during a write left a corrupt record after the last entry.
    ///
    /// Entries appended after that record are unreadable at the next boot. On recovery, call
    /// [`Fx::truncate`](crate::Fx::truncate) with [`Disk::end`] before appending.
    #[must_use]
    pub const fn torn_tail(&self) -> bool {
        self.unreadable.is_some()
    }

    pub(crate) fn apply(&mut self, write: Write<P>) {
        match write {
            Write::Save(cell) => match P::storage(&cell) {
                Storage::Cell => match self.cells.binary_search_by(|existing| existing.name().cmp(cell.name())) {
                    Ok(position) => self.cells[position] = cell,
                    Err(position) => self.cells.insert(position, cell),
                },
                Storage::File(number) => _ = self.files.entry(number).or_insert(cell),
                Storage::DeleteFile(number) => _ = self.files.remove(&number),
            },
            Write::Append(entry) => self.unreadable.as_mut().unwrap_or(&mut self.entries).push(entry),
            Write::Truncate { from } => self.truncate(from),
            Write::Discard { before } => self.discard(before),
        }
    }

    /// Leaves a torn record at the end of the log, if the write that a crash has interrupted is an append.
    pub(crate) fn tear(&mut self, interrupted: Option<&Write<P>>) {
        if matches!(interrupted, Some(Write::Append(_))) && self.unreadable.is_none() {
            self.unreadable = Some(Vec::new());
        }
    }

    fn truncate(&mut self, from: u64) {
        let end = self.end();
        match &mut self.unreadable {
            // Truncating after a torn record leaves the record in place.
            Some(unreadable) if from > end => {
                let kept = (from - end).min(unreadable.len() as u64);
                unreadable.truncate(kept as usize);
            }
            _ => {
                self.unreadable = None;
                let kept = from.saturating_sub(self.first).min(self.entries.len() as u64);
                self.entries.truncate(kept as usize);
            }
        }
    }

    fn discard(&mut self, before: u64) {
        // Discarding a torn record makes the entries after it readable.
        if before > self.end()
            && let Some(unreadable) = self.unreadable.take()
        {
            self.entries.extend(unreadable);
        }

        let discarded = before.saturating_sub(self.first).min(self.entries.len() as u64);
        self.entries.drain(..discarded as usize);
        self.first += discarded;
    }
}

/// A disk's failure mode, which controls its speed and the unsynced writes that survive a crash.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum DiskMode {
    /// A crash keeps the synced writes and a random prefix of the rest.
    #[default]
    Normal,
    /// A crash loses all unsynced writes.
    LoseUnsynced,
    /// Like [`DiskMode::Normal`], but if the first lost write is an append, it leaves a corrupt record. See
    /// [`Disk::torn_tail`].
    Torn,
    /// Like [`DiskMode::Normal`], but new writes take [`SLOW_FACTOR`] times as long.
    Slow,
    /// No write becomes durable until the mode changes. Pending writes then run in order, each taking its full sync
    /// time. A crash keeps only the synced writes.
    Full,
}

/// A disk's mode, and its sync time range in µs if a command has overridden it.
#[doc(alias = "DiskSettings")]
pub type DiskManners = (DiskMode, Option<(u64, u64)>);
