//! Checks serializability by finding cycles in the dependency graph of transactions.
//!
//! The vertices are committed transactions. An edge orders T1 before T2 if T1 wrote a version that T2 overwrote
//! (write-write) or read (write-read), or if T1 read a version that T2 overwrote (read-write, or anti-dependency). A
//! cycle rules out any serial order, and its edge kinds classify the anomaly (Adya, "Weak consistency", 1999, chapter
//! 3; Kingsbury and Alvaro, "Elle", VLDB 2020).
//!
//! ```
//! use check::dependencies::{Anomaly, Dependencies, Read, Transaction, Version, Write};
//! # extern crate netsplit_check as check;
//!
//! let (x, y) = (1, 2);
//! // Write skew: each transaction reads the object that the other writes.
//! let tx = |tx, reads, writes| Transaction {
//!     tx,
//!     committed: true,
//!     reads: vec![Read { object: reads, version: Version::INITIAL, predicate: false }],
//!     writes: vec![Write { object: writes, place: tx, count: 1 }],
//! };
//! let mut dependencies = Dependencies::default();
//! assert!(dependencies.add(tx(1, x, y)).is_none());
//! let witness = dependencies.add(tx(2, y, x)).unwrap();
//! assert_eq!(witness.anomaly, Anomaly::G2Item);
//! ```
//!
//! Add transactions in the order they finish. Only the latest [`WINDOW`] are kept, which bounds memory but misses
//! cycles through older ones. A transaction's reads of its own writes are ignored.

use std::collections::VecDeque;
use std::rc::Rc;

use sim::Map;

/// The number of recent transactions that are checked against each other.
pub const WINDOW: usize = 128;

/// A version of an object, identified by the write that created it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Version {
    /// The writing transaction, or 0 for the initial version.
    pub tx: u64,
    /// The write's sequence number among the transaction's writes to this object, starting at 1.
    pub write: u32,
}

impl Version {
    /// The initial version of every object.
    pub const INITIAL: Self = Self { tx: 0, write: 0 };
}

/// A version that a transaction has read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Read {
    /// The object that was read.
    pub object: u64,
    /// The version that was observed.
    pub version: Version,
    /// Whether this is a predicate read, such as a count of matching rows.
    pub predicate: bool,
}

/// A transaction's final write to an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Write {
    /// The object.
    pub object: u64,
    /// The position in the object's version order. It is at least 1, and larger means later.
    pub place: u64,
    /// The number of times the transaction wrote the object. Only the last write is installed.
    pub count: u32,
}

/// A transaction that has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transaction {
    /// A unique, nonzero transaction id.
    pub tx: u64,
    /// Whether the transaction committed. Otherwise it aborted.
    pub committed: bool,
    /// The read set.
    pub reads: Vec<Read>,
    /// The write set.
    pub writes: Vec<Write>,
}

impl Transaction {
    /// Returns the transaction's final write to an object, if any.
    fn write(&self, object: u64) -> Option<&Write> {
        self.writes.iter().find(|write| write.object == object)
    }
}

/// The kind of dependency between two transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The later transaction overwrites a version that the earlier one wrote.
    WriteWrite,
    /// The later transaction reads a version that the earlier one wrote.
    WriteRead,
    /// The later transaction overwrites a version that the earlier one read.
    ReadWrite,
}

/// A dependency that orders one transaction before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Edge {
    /// The earlier transaction.
    pub from: u64,
    /// The later transaction.
    pub to: u64,
    /// The kind of dependency.
    pub kind: Kind,
    /// The object that both transactions access.
    pub object: u64,
    /// Whether the dependency comes from a predicate read.
    pub predicate: bool,
}

impl Edge {
    /// Describes the edge, using `name` to format objects: "T1 reads x before T2 writes it".
    #[doc(alias = "describe")]
    #[must_use]
    pub fn told(&self, name: &dyn Fn(u64) -> String) -> String {
        let Self { from, to, .. } = self;
        let object = name(self.object);
        match self.kind {
            Kind::WriteWrite => format!("T{from} writes {object} before T{to} does"),
            Kind::WriteRead => format!("T{to} reads {object} as T{from} has written it"),
            Kind::ReadWrite => format!("T{from} reads {object} before T{to} writes it"),
        }
    }
}

/// A serializability anomaly in Adya's classification.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Anomaly {
    /// Dirty write: a cycle of write-write edges.
    G0,
    /// Aborted read: a committed transaction read a version that an aborted one wrote.
    G1a,
    /// Intermediate read: a committed transaction read a version that its writer later overwrote.
    G1b,
    /// Circular information flow: a cycle without read-write edges.
    G1c,
    /// A cycle with one read-write edge, such as read skew or a lost update.
    GSingle,
    /// A cycle with several read-write edges, such as write skew.
    G2Item,
    /// A cycle with several read-write edges, at least one of them from a predicate read.
    G2,
}

impl Anomaly {
    /// Returns the name used in the literature, such as `G2-item`.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::G0 => "G0",
            Self::G1a => "G1a",
            Self::G1b => "G1b",
            Self::G1c => "G1c",
            Self::GSingle => "G-single",
            Self::G2Item => "G2-item",
            Self::G2 => "G2",
        }
    }
}

/// Evidence that a history is not serializable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Witness {
    /// The class of the anomaly.
    pub anomaly: Anomaly,
    /// The edges of the cycle, in order. For G1a and G1b, the single offending read.
    pub edges: Vec<Edge>,
}

impl Witness {
    /// Describes the anomaly, using `name` to format objects: "G2-item: T1 reads x before T2 writes it, and T2 reads y
    /// before T1 writes it".
    #[doc(alias = "describe")]
    #[must_use]
    pub fn told(&self, name: &dyn Fn(u64) -> String) -> String {
        let mut text = self.edges.iter().map(|edge| edge.told(name)).collect::<Vec<_>>().join(", and ");
        match self.anomaly {
            Anomaly::G1a => text.push_str(", and that is aborted"),
            Anomaly::G1b => text.push_str(" for the time being"),
            _ => {}
        }
        format!("{}: {text}", self.anomaly.name())
    }
}

/// An incremental serializability checker over recent transactions. See the [module documentation](self).
///
/// # Examples
///
/// ```
/// # extern crate netsplit_check as check;
/// use check::dependencies::{Anomaly, Dependencies, Read, Transaction, Version, Write};
///
/// // A lost update: both transactions read the initial version and overwrite it.
/// let increment = |tx| Transaction {
///     tx,
///     committed: true,
///     reads: vec![Read { object: 1, version: Version::INITIAL, predicate: false }],
///     writes: vec![Write { object: 1, place: tx, count: 1 }],
/// };
/// let mut dependencies = Dependencies::default();
/// assert!(dependencies.add(increment(1)).is_none());
/// assert_eq!(dependencies.add(increment(2)).unwrap().anomaly, Anomaly::GSingle);
/// ```
#[derive(Clone, Debug, Default)]
pub struct Dependencies {
    /// The latest transactions, in the order in which they finished.
    window: VecDeque<Rc<Transaction>>,
    /// The latest version of each object whose writer has left the window.
    evicted: Map<u64, EvictedVersion>,
    witness: Option<Witness>,
}

/// A committed version whose writer has left the window.
#[derive(Clone, Copy, Debug, Default)]
struct EvictedVersion {
    writer: u64,
    /// The position in the object's version order.
    place: u64,
}

/// A path in the breadth-first search for a cycle, stored as its last edge and a link to the rest.
#[derive(Clone, Copy)]
struct Path {
    edge: Edge,
    /// The index of the path without `edge`, or `None` if `edge` is the first.
    parent: Option<usize>,
    /// The number of read-write edges on the path.
    anti_dependencies: usize,
}

/// The classes of cycles, most severe first, each with its maximum number of read-write edges.
const CYCLE_CLASSES: [(Anomaly, usize); 4] =
    [(Anomaly::G0, 0), (Anomaly::G1c, 0), (Anomaly::GSingle, 1), (Anomaly::G2Item, usize::MAX)];

impl Dependencies {
    /// Adds a finished transaction, and returns a witness if it reveals the first anomaly.
    pub fn add(&mut self, transaction: Transaction) -> Option<&Witness> {
        let tx = transaction.tx;
        self.window.push_back(Rc::new(transaction));
        if self.window.len() > WINDOW {
            self.evict_oldest();
        }
        if self.witness.is_some() {
            return None;
        }

        self.witness = self.find_dirty_read(tx).or_else(|| self.find_cycle_anomaly(tx));
        self.witness.as_ref()
    }

    /// Returns the witness of the first anomaly, if any.
    #[must_use]
    pub const fn witness(&self) -> Option<&Witness> {
        self.witness.as_ref()
    }

    /// Iterates over the committed transactions in the window, oldest first.
    pub fn committed(&self) -> impl DoubleEndedIterator<Item = &Transaction> {
        self.window.iter().map(|tx| &**tx).filter(|tx| tx.committed)
    }

    /// Returns the outgoing edges of a committed transaction.
    #[must_use]
    pub fn edges(&self, from: u64) -> Vec<Edge> {
        let mut edges = Vec::new();
        let Some(tx) = self.committed().find(|tx| tx.tx == from) else { return edges };
        let mut add = |to: u64, kind, object, predicate| {
            if to != from {
                edges.push(Edge { from, to, kind, object, predicate });
            }
        };

        for write in &tx.writes {
            if let Some(next) = self.next_writer(write.object, write.place) {
                add(next, Kind::WriteWrite, write.object, false);
            }
        }

        for other in self.committed() {
            for read in other.reads.iter().filter(|read| read.version.tx == from) {
                add(other.tx, Kind::WriteRead, read.object, read.predicate);
            }
        }

        for read in &tx.reads {
            if let Some(next) = self.place_of(read).and_then(|place| self.next_writer(read.object, place)) {
                add(next, Kind::ReadWrite, read.object, read.predicate);
            }
        }
        edges
    }

    /// Returns the transaction that wrote the next version of an object after `place`.
    fn next_writer(&self, object: u64, place: u64) -> Option<u64> {
        let writes = self.committed().filter_map(|tx| Some((tx.write(object)?.place, tx.tx)));
        writes.filter(|(next, _)| *next > place).min().map(|(_, tx)| tx)
    }

    /// Looks up the version that `read` observed, and returns its position in the version order. Returns `None` if the
    /// position is not yet or no longer known.
    fn place_of(&self, read: &Read) -> Option<u64> {
        let writer = read.version.tx;
        if writer == Version::INITIAL.tx {
            return Some(0);
        }
        if let Some(write) = self.committed().find(|tx| tx.tx == writer).and_then(|tx| tx.write(read.object)) {
            return Some(write.place);
        }

        let evicted = self.evicted.get(&read.object)?;
        (evicted.writer == writer).then_some(evicted.place)
    }

    /// Removes the oldest transaction from the window, and remembers the versions that it installed.
    fn evict_oldest(&mut self) {
        let Some(oldest) = self.window.pop_front().filter(|oldest| oldest.committed) else { return };
        for write in &oldest.writes {
            let evicted = self.evicted.entry(write.object).or_default();
            if write.place > evicted.place {
                *evicted = EvictedVersion { writer: oldest.tx, place: write.place };
            }
        }
    }

    /// Finds an aborted read (G1a) or an intermediate read (G1b) in which `tx` is the reader or the writer.
    fn find_dirty_read(&self, tx: u64) -> Option<Witness> {
        let check_read = |reader: &Transaction, read: &Read| {
            let writer_id = read.version.tx;
            if writer_id == reader.tx || (tx != writer_id && tx != reader.tx) {
                return None;
            }

            let writer = self.window.iter().find(|other| other.tx == writer_id)?;
            let anomaly = match writer.write(read.object) {
                _ if !writer.committed => Anomaly::G1a,
                Some(write) if read.version.write < write.count => Anomaly::G1b,
                _ => return None,
            };

            let Read { object, predicate, .. } = *read;
            let edge = Edge { from: writer_id, to: reader.tx, kind: Kind::WriteRead, object, predicate };
            Some(Witness { anomaly, edges: vec![edge] })
        };
        self.committed().find_map(|reader| reader.reads.iter().find_map(|read| check_read(reader, read)))
    }

    /// Finds and classifies a cycle that adding `tx` has closed.
    fn find_cycle_anomaly(&self, tx: u64) -> Option<Witness> {
        // A transaction that read a write of `tx` before `tx` finished gets its read-write edges only now.
        let readers = self.committed().filter(|other| other.reads.iter().any(|read| read.version.tx == tx));
        let mut starts = std::iter::once(tx).chain(readers.map(|reader| reader.tx));

        // Cycles are rare, so look for any cycle first, with one unrestricted search per start. Classify it afterward.
        let start = starts.find(|&start| self.shortest_cycle(start, Anomaly::G2Item, usize::MAX).is_some())?;
        let (anomaly, edges) = CYCLE_CLASSES
            .iter()
            .find_map(|&(anomaly, limit)| Some((anomaly, self.shortest_cycle(start, anomaly, limit)?)))?;

        let has_predicate = edges.iter().any(|edge| edge.predicate && edge.kind == Kind::ReadWrite);
        let anomaly = if anomaly == Anomaly::G2Item && has_predicate { Anomaly::G2 } else { anomaly };
        Some(Witness { anomaly, edges })
    }

    /// Returns the shortest cycle through `start` with at most `anti_dependencies_max` read-write edges. For G0, it
    /// follows only write-write edges.
    fn shortest_cycle(&self, start: u64, anomaly: Anomaly, anti_dependencies_max: usize) -> Option<Vec<Edge>> {
        // The paths found so far, which are also the queue. `current` is the index of the one being extended.
        let mut paths: Vec<Path> = Vec::new();
        let mut current: Option<usize> = None;

        loop {
            let (tx, count_so_far) = match current {
                Some(index) => (paths[index].edge.to, paths[index].anti_dependencies),
                None => (start, 0),
            };
            for edge in self.edges(tx) {
                let count = count_so_far + usize::from(edge.kind == Kind::ReadWrite);
                let allowed = anomaly != Anomaly::G0 || edge.kind == Kind::WriteWrite;
                // Skip the edge if an earlier path reaches the same transaction with at most as many read-write edges,
                // or with any number if there is no limit.
                let redundant = paths.iter().any(|path| {
                    path.edge.to == edge.to && (path.anti_dependencies <= count || anti_dependencies_max > 1)
                });
                if allowed && count <= anti_dependencies_max && !redundant {
                    paths.push(Path { edge, parent: current, anti_dependencies: count });
                }
            }

            let next = current.map_or(0, |index| index + 1);
            current = Some(next);
            if paths.get(next)?.edge.to == start {
                let indices = std::iter::successors(current, |&index| paths[index].parent);
                let mut cycle: Vec<Edge> = indices.map(|index| paths[index].edge).collect();
                cycle.reverse();
                return Some(cycle);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const X: u64 = 1;
    const Y: u64 = 2;

    fn name(object: u64) -> String {
        if object == X { "x" } else { "y" }.to_owned()
    }

    fn read((object, tx): (u64, u64)) -> Read {
        Read { object, version: Version { tx, write: u32::from(tx > 0) }, predicate: false }
    }

    /// Builds a committed transaction. A read is an object and its writer; a write is an object and its version's
    /// position.
    fn tx(tx: u64, reads: &[(u64, u64)], writes: &[(u64, u64)]) -> Transaction {
        let write = |&(object, place): &(u64, u64)| Write { object, place, count: 1 };
        let reads = reads.iter().copied().map(read).collect();
        Transaction { tx, committed: true, reads, writes: writes.iter().map(write).collect() }
    }

    /// Returns the description of a history's anomaly, or an empty string if the history is serializable.
    fn find_anomaly<const N: usize>(history: [Transaction; N]) -> String {
        let mut dependencies = Dependencies::default();
        for transaction in history {
            dependencies.add(transaction);
        }
        dependencies.witness().map_or_else(String::new, |witness| witness.told(&name))
    }

    #[test]
    fn dirty_writes_are_rejected() {
        let history =
            |second| find_anomaly([tx(1, &[], &[(X, 1), (Y, second)]), tx(2, &[], &[(X, 2), (Y, 3 - second)])]);
        assert_eq!(history(2), "G0: T2 writes y before T1 does, and T1 writes x before T2 does");
        assert_eq!(history(1), "");
    }

    #[test]
    fn aborted_reads_are_rejected() {
        let history =
            |committed| find_anomaly([tx(2, &[(X, 1)], &[]), Transaction { committed, ..tx(1, &[], &[(X, 1)]) }]);
        assert_eq!(history(false), "G1a: T2 reads x as T1 has written it, and that is aborted");
        assert_eq!(history(true), "");
    }

    #[test]
    fn intermediate_reads_are_rejected() {
        let history = |count| {
            let mut writer = tx(1, &[], &[(X, 1)]);
            writer.writes[0].count = count;
            find_anomaly([writer, tx(2, &[(X, 1)], &[])])
        };
        assert_eq!(history(2), "G1b: T2 reads x as T1 has written it for the time being");
        assert_eq!(history(1), "");
    }

    #[test]
    fn circular_information_flow_is_rejected() {
        let history = |from| find_anomaly([tx(1, &[(Y, from)], &[(X, 1)]), tx(2, &[(X, 1)], &[(Y, 2)])]);
        assert_eq!(history(2), "G1c: T1 reads y as T2 has written it, and T2 reads x as T1 has written it");
        assert_eq!(history(0), "");
    }

    #[test]
    fn lost_updates_and_read_skew_are_rejected() {
        let lost_update = |from| find_anomaly([tx(1, &[(X, 0)], &[(X, 1)]), tx(2, &[(X, from)], &[(X, 2)])]);
        assert_eq!(lost_update(0), "G-single: T2 reads x before T1 writes it, and T1 writes x before T2 does");
        assert_eq!(lost_update(1), "");

        let read_skew = |from| find_anomaly([tx(1, &[], &[(X, 1), (Y, 1)]), tx(2, &[(X, 0), (Y, from)], &[])]);
        assert_eq!(read_skew(1), "G-single: T2 reads x before T1 writes it, and T2 reads y as T1 has written it");
        assert_eq!(read_skew(0), "");
    }

    #[test]
    fn write_skew_is_rejected() {
        let history = |predicate| {
            let mut second = tx(2, &[(Y, 0)], &[(X, 1)]);
            second.reads[0].predicate = predicate;
            find_anomaly([tx(1, &[(X, 0)], &[(Y, 1)]), second])
        };
        let skew = "T2 reads y before T1 writes it, and T1 reads x before T2 writes it";
        assert_eq!([history(false), history(true)], [format!("G2-item: {skew}"), format!("G2: {skew}")]);

        // If T2 reads T1's write instead, T2 simply follows T1.
        assert_eq!(find_anomaly([tx(1, &[(X, 0)], &[(Y, 1)]), tx(2, &[(Y, 1)], &[(X, 1)])]), "");
    }

    #[test]
    fn only_the_first_witness_is_kept_and_old_versions_stay_known() {
        let mut dependencies = Dependencies::default();
        assert!(dependencies.add(tx(1, &[], &[(X, 1)])).is_none());
        for other in 2..1_000 {
            assert!(dependencies.add(tx(other, &[(X, 1)], &[(Y, other)])).is_none());
        }
        assert_eq!(dependencies.committed().count(), WINDOW);

        assert!(dependencies.add(tx(1_000, &[(X, 1)], &[(X, 2)])).is_none());
        assert!(dependencies.add(tx(1_001, &[(X, 1)], &[(X, 3)])).is_some(), "a lost update, long after the first one");

        assert!(dependencies.add(tx(1_002, &[(X, 1)], &[(X, 4)])).is_none());
        assert_eq!(dependencies.witness().unwrap().edges[0].from, 1_001);
    }
}
