//! Checks the four session guarantees on the versions of keys that clients read and write (Terry, Demers, Petersen,
//! Spreitzer, Theimer, Welch, "Session Guarantees for Weakly Consistent Replicated Data", PDIS 1994).
//!
//! An oracle reports the version that each write created and each read returned. A key's versions must be ordered and
//! unique per write. A read may be a snapshot of several keys at one replica. Only such a read can reveal that a write
//! is visible without a write that it depends on.
//!
//! ```
//! use check::sessions::{GUARANTEES, MONOTONIC_READS, Sessions};
//! use check::{At, Board, Names};
//! use sim::NodeId;
//! # extern crate netsplit_check as check;
//!
//! let at = At { step: 1, time_us: 10 };
//! let c1 = NodeId(3);
//! let mut board = Board::new(&GUARANTEES, Names::servers_and_clients(3, 1));
//! let mut sessions = Sessions::<&str, u64>::default();
//! assert!(sessions.read(at, c1, &[("x", 7)]).is_empty());
//! for broken in sessions.read(at, c1, &[("x", 6)]) {
//!     board.violate_with(&broken.guarantee, at, |names| broken.reason(names, |key, version| format!("{key}{version}")));
//! }
//! assert_eq!(board.evidence(&MONOTONIC_READS).unwrap().reason, "c1 reads x6, but has read x7 at 0 ms");
//! assert_eq!(board.citations(&MONOTONIC_READS, 10).unwrap().involved, [c1]);
//! ```
//!
//! To bound memory, the checker keeps each session's [`KEYS`] most recently used keys, and the latest [`WRITES`] writes
//! with their dependencies. Older data is ignored, which can hide a violation but never causes a false alarm.

use std::collections::VecDeque;
use std::rc::Rc;

use sim::{Command, Event, Map, NodeId, Protocol, Record};

use crate::names::Names;
use crate::reason::Reason;
use crate::verdict::{At, Property};

/// A read reflects the earlier writes of its session (§3.1).
pub const READ_YOUR_WRITES: Property =
    Property::always("read-your-writes", "Read Your Writes", "A client sees whatever it has written itself");

/// A read reflects every write that earlier reads of its session reflected (§3.2).
pub const MONOTONIC_READS: Property = Property::always(
    "monotonic-reads",
    "Monotonic Reads",
    "What a client has seen once it sees in later reads as well",
);

/// Every replica applies a write after the writes that its session had read (§3.3).
pub const WRITES_FOLLOW_READS: Property = Property::always(
    "writes-follow-reads",
    "Writes Follow Reads",
    "Whoever sees a write also sees what its client had read before it",
);

/// Every replica applies a write after the earlier writes of its session (§3.4).
pub const MONOTONIC_WRITES: Property = Property::always(
    "monotonic-writes",
    "Monotonic Writes",
    "Whoever sees a write also sees what its client had written before it",
);

/// All four guarantees, in the order of the paper.
pub const GUARANTEES: [Property; 4] = [READ_YOUR_WRITES, MONOTONIC_READS, WRITES_FOLLOW_READS, MONOTONIC_WRITES];

/// The number of keys tracked per session.
pub const KEYS: usize = 32;
/// The number of recent writes whose dependencies are tracked.
pub const WRITES: usize = 32;

/// An earlier read or write of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Access<V> {
    version: V,
    at: At,
}

/// The newest versions that a client has written and read, by key.
#[derive(Clone, Debug)]
struct Session<K, V> {
    written: Map<K, Access<V>>,
    read: Map<K, Access<V>>,
}

/// A write, with a snapshot of its session just before it.
#[derive(Clone, Debug)]
struct Write<K, V> {
    client: NodeId,
    key: K,
    version: V,
    session_before: Rc<Session<K, V>>,
}

/// An incremental checker for the four session guarantees. See the [module documentation](self).
///
/// # Examples
///
/// ```
/// # extern crate netsplit_check as check;
/// use check::sessions::{READ_YOUR_WRITES, Sessions};
/// use check::testing::at;
///
/// let client = sim::NodeId(0);
/// let mut sessions = Sessions::default();
/// assert!(sessions.write(at(1_000), client, "x", 2).is_empty());
/// let violations = sessions.read(at(2_000), client, &[("x", 1)]);
/// assert_eq!(violations[0].guarantee, READ_YOUR_WRITES);
/// ```
#[derive(Clone, Debug)]
pub struct Sessions<K, V> {
    sessions_by_client: Map<NodeId, Rc<Session<K, V>>>,
    writes: VecDeque<Write<K, V>>,
}

/// A violation of a session guarantee, with its evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Broken<K, V> {
    /// The violated guarantee.
    pub guarantee: Property,
    client: NodeId,
    /// Whether the violating operation is a write. Otherwise it is a read.
    is_write: bool,
    key: K,
    /// The version that the violating operation wrote or read.
    version: V,
    /// The earlier access that this version contradicts.
    earlier: Access<V>,
    /// The client, key and version of a write that was observed without its dependency, if that is the violation.
    dependent_write: Option<(NodeId, K, V)>,
}

impl<K, V> Default for Sessions<K, V> {
    fn default() -> Self {
        Self { sessions_by_client: Map::new(), writes: VecDeque::new() }
    }
}

impl<K: Ord + Clone, V: Ord + Copy> Sessions<K, V> {
    /// Records a completed write that created `version` of `key`, and returns any violations.
    pub fn write(&mut self, at: At, client: NodeId, key: K, version: V) -> Vec<Broken<K, V>> {
        let session_before = Rc::clone(self.session(client));

        let mut violations = Vec::new();
        for (guarantee, accesses) in
            [(MONOTONIC_WRITES, &session_before.written), (WRITES_FOLLOW_READS, &session_before.read)]
        {
            if let Some(&earlier) = accesses.get(&key)
                && version <= earlier.version
            {
                let key = key.clone();
                violations.push(Broken {
                    guarantee,
                    client,
                    is_write: true,
                    key,
                    version,
                    earlier,
                    dependent_write: None,
                });
            }
        }

        self.writes.push_back(Write { client, key: key.clone(), version, session_before });
        record_access(&mut Rc::make_mut(self.session(client)).written, key, Access { version, at });
        self.writes.drain(..self.writes.len().saturating_sub(WRITES));
        violations
    }

    /// Records a snapshot read from one replica, and returns any violations.
    ///
    /// Omit an empty key, or give it a version below all others.
    pub fn read(&mut self, at: At, client: NodeId, seen: &[(K, V)]) -> Vec<Broken<K, V>> {
        let mut violations = Vec::new();
        let mut compare = |guarantee, accesses: &Map<K, Access<V>>, dependent_write: Option<&Write<K, V>>| {
            for (key, version) in seen {
                if let Some(&earlier) = accesses.get(key)
                    && *version < earlier.version
                {
                    violations.push(Broken {
                        guarantee,
                        client,
                        is_write: false,
                        key: key.clone(),
                        version: *version,
                        earlier,
                        dependent_write: dependent_write.map(|write| (write.client, write.key.clone(), write.version)),
                    });
                }
            }
        };

        // The snapshot must include the dependencies of every write that it includes.
        for write in &self.writes {
            if seen.iter().any(|(key, version)| *key == write.key && *version == write.version) {
                compare(WRITES_FOLLOW_READS, &write.session_before.read, Some(write));
                compare(MONOTONIC_WRITES, &write.session_before.written, Some(write));
            }
        }

        // The snapshot must not be older than the session's own writes and reads.
        let session = self.session(client);
        compare(READ_YOUR_WRITES, &session.written, None);
        compare(MONOTONIC_READS, &session.read, None);

        let read = &mut Rc::make_mut(session).read;
        for (key, version) in seen {
            if read.get(key).is_none_or(|earlier| earlier.version <= *version) {
                record_access(read, key.clone(), Access { version: *version, at });
            }
        }
        violations
    }

    /// Ends the session of a client that crashes or is removed in this step. Its later operations start a new session.
    pub fn observe<P: Protocol>(&mut self, record: &Record<P>) {
        if let Event::Command(Command::Crash(node) | Command::RemoveNode(node)) = record.event {
            self.sessions_by_client.remove(&node);
        }
    }

    fn session(&mut self, client: NodeId) -> &mut Rc<Session<K, V>> {
        self.sessions_by_client
            .entry(client)
            .or_insert_with(|| Rc::new(Session { written: Map::new(), read: Map::new() }))
    }
}

/// Records the latest access to a key, and evicts the least recently used key if there are more than [`KEYS`].
fn record_access<K: Ord + Clone, V: Copy>(accesses: &mut Map<K, Access<V>>, key: K, access: Access<V>) {
    accesses.insert(key, access);
    if accesses.len() > KEYS {
        let oldest = accesses.iter().min_by_key(|(_, access)| access.at.time_us).map(|(key, _)| key.clone());
        if let Some(key) = oldest {
            accesses.remove(&key);
        }
    }
}

impl<K, V: Copy> Broken<K, V> {
    /// Like [`Broken::words`], but also cites the clients involved and the step of the earlier read or write.
    pub fn reason(&self, names: &Names, name: impl Fn(&K, V) -> String) -> Reason {
        let writer = self.dependent_write.as_ref().map(|(writer, ..)| *writer);
        Reason::new(self.words(names, name)).involves([self.client]).involves(writer).cites([self.earlier.at.step])
    }

    /// Describes the violation, using `name` to format a version of a key: "version 3 of x".
    #[must_use]
    pub fn words(&self, names: &Names, name: impl Fn(&K, V) -> String) -> String {
        let verb = if self.is_write { "writes" } else { "reads" };
        let follows_read = [MONOTONIC_READS, WRITES_FOLLOW_READS].contains(&self.guarantee);
        let earlier_verb = if follows_read { "read" } else { "written" };
        let client = names.of(self.client);
        let value = name(&self.key, self.version);
        let earlier = name(&self.key, self.earlier.version);

        match &self.dependent_write {
            None => {
                let earlier_ms = self.earlier.at.time_us / 1_000;
                format!("{client} {verb} {value}, but has {earlier_verb} {earlier} at {earlier_ms} ms")
            }
            Some((writer, key, version)) => {
                let writer = names.of(*writer);
                let write = name(key, *version);
                format!(
                    "{client} reads {write} and {value}, but {writer} had {earlier_verb} {earlier} before it wrote {write}"
                )
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::at;

    const C1: NodeId = NodeId(0);
    const C2: NodeId = NodeId(1);
    const C3: NodeId = NodeId(2);

    /// A client operation: a write of one version of a key, or a snapshot read of several.
    #[derive(Clone, Copy)]
    enum Op<'a> {
        Write(NodeId, &'a str, u64),
        Read(NodeId, &'a [(&'a str, u64)]),
    }
    use Op::{Read, Write};

    /// Runs one operation per millisecond, and returns the guarantee id and description of each violation.
    fn violations(ops: &[Op<'_>]) -> Vec<(&'static str, String)> {
        let mut sessions = Sessions::default();
        let names = Names::servers_and_clients(0, 3);
        let found = (1..).zip(ops).flat_map(|(ms, op)| match *op {
            Write(client, key, version) => sessions.write(at(1_000 * ms), client, key, version),
            Read(client, seen) => sessions.read(at(1_000 * ms), client, seen),
        });

        let words = |broken: Broken<&str, u64>| broken.words(&names, |key, version| format!("{key}{version}"));
        found.map(|broken| (broken.guarantee.id, words(broken))).collect()
    }

    #[test]
    fn a_reason_cites_both_clients_and_the_write_that_is_missing() {
        let mut sessions = Sessions::<&str, u64>::default();
        sessions.write(at(3_000), C1, "x", 5);
        sessions.write(at(4_000), C1, "y", 1);

        let found = sessions.read(at(9_000), C2, &[("x", 4), ("y", 1)]);
        let citations = found[0].reason(&Names::servers(2), |_, _| String::new()).citations;
        assert_eq!((citations.involved, citations.steps), (vec![C1, C2], vec![3]));
    }

    #[test]
    fn a_client_that_misses_its_own_write_violates_read_your_writes() {
        let found = violations(&[Write(C1, "x", 2), Read(C1, &[("x", 1)])]);
        assert_eq!(found, [("read-your-writes", "c1 reads x1, but has written x2 at 1 ms".to_owned())]);

        // Another client may miss the write, and the writer may read a newer version.
        assert!(
            violations(&[Write(C1, "x", 2), Read(C2, &[("x", 1)]), Read(C1, &[("x", 3)]), Read(C1, &[("y", 0)])])
                .is_empty()
        );
    }

    #[test]
    fn reading_an_older_version_violates_monotonic_reads() {
        let found = violations(&[Read(C1, &[("x", 2)]), Read(C1, &[("x", 1)]), Read(C1, &[("x", 2)])]);
        assert_eq!(found, [("monotonic-reads", "c1 reads x1, but has read x2 at 1 ms".to_owned())]);
        assert!(violations(&[Read(C1, &[("x", 2)]), Read(C2, &[("x", 1)]), Read(C1, &[("x", 2)])]).is_empty());
    }

    #[test]
    fn a_reply_without_its_post_violates_writes_follow_reads() {
        let thread = [Write(C1, "post", 1), Read(C2, &[("post", 1)]), Write(C2, "reply", 1)];
        let read = |seen| violations(&thread.iter().copied().chain([Read(C3, seen)]).collect::<Vec<_>>());

        let reason = "c3 reads reply1 and post0, but c2 had read post1 before it wrote reply1";
        assert_eq!(read(&[("post", 0), ("reply", 1)]), [("writes-follow-reads", reason.to_owned())]);
        for snapshot in [&[("post", 1), ("reply", 1)][..], &[("post", 0), ("reply", 0)], &[("reply", 1)]] {
            assert!(read(snapshot).is_empty(), "{snapshot:?}");
        }

        // A write must also be ordered after the versions that its client has read.
        let found = violations(&[Read(C1, &[("x", 5)]), Write(C1, "x", 4)]);
        assert_eq!(found, [("writes-follow-reads", "c1 writes x4, but has read x5 at 1 ms".to_owned())]);
    }

    #[test]
    fn reordering_the_writes_of_a_client_violates_monotonic_writes() {
        let found = violations(&[Write(C1, "x", 5), Write(C1, "x", 5)]);
        assert_eq!(found, [("monotonic-writes", "c1 writes x5, but has written x5 at 1 ms".to_owned())]);

        let found = violations(&[Write(C1, "x", 5), Write(C1, "y", 1), Read(C2, &[("x", 4), ("y", 1)])]);
        let reason = "c2 reads y1 and x4, but c1 had written x5 before it wrote y1";
        assert_eq!(found, [("monotonic-writes", reason.to_owned())]);

        assert!(
            violations(&[Write(C1, "x", 5), Write(C2, "x", 4), Write(C2, "y", 1), Read(C3, &[("x", 4), ("y", 1)])])
                .is_empty()
        );
    }

    #[test]
    fn memory_is_bounded_and_evicted_keys_cause_no_violation() {
        let mut sessions = Sessions::default();
        for key in 0..1_000u64 {
            assert!(sessions.write(at(1_000 * key), C1, key, 2).is_empty());
            assert!(sessions.read(at(1_000 * key), C1, &[(key, 2)]).is_empty());
        }

        let session = &sessions.sessions_by_client[&C1];
        assert_eq!((session.written.len(), session.read.len(), sessions.writes.len()), (KEYS, KEYS, WRITES));
        assert!(sessions.read(at(2_000_000), C1, &[(0, 1)]).is_empty());
        assert_eq!(sessions.read(at(2_000_000), C1, &[(999, 1)]).len(), 2);
    }
}
