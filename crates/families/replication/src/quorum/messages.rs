//! The messages, timers, operations and results of the protocol.

use algorithms::client::Origin;
use sim::{Named, NodeId, Operation};

use super::Versioned;
use super::dynamo::{Sibling, SiblingTable};

/// A message between nodes. `origin` identifies a client's operation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
pub(super) enum Msg {
    // The query phase.
    /// Asks a server for its value of a key.
    Read { origin: Origin, key: u64 },
    /// The server's value, sent once it is on disk.
    Answer { origin: Origin, stored: Option<Versioned> },

    // The propagate phase.
    /// Asks a replica to store a value, unless it has a newer one.
    #[named(reason.name())]
    Store { reason: StoreReason, origin: Origin, key: u64, stored: Versioned },
    /// Asks a spare server to keep a value for a replica.
    Hint { replica: NodeId, origin: Origin, key: u64, stored: Versioned },
    /// Confirms that the value, or a newer one, is on disk.
    Ack { origin: Origin, key: u64 },

    // Anti-entropy between replicas.
    /// Some nodes of the sender's Merkle tree, each with its hash.
    Compare(Vec<(u32, u64)>),
    /// The sender's entries in the buckets that differ. The reply is also a `Keys` message, with empty `buckets` and
    /// only the entries that the first sender lacks.
    Keys { buckets: Vec<u32>, keys: Vec<(u64, Versioned)> },
    /// Asks for a copy of the receiver's table, after a restart.
    Restore,
    /// The sender's whole table.
    Copy(Vec<(u64, Versioned)>),

    // Dynamo mode.
    /// Versions for a replica to merge with its own.
    Put { reason: StoreReason, origin: Origin, key: u64, siblings: Vec<Sibling> },
    /// The answer to a read.
    Siblings { origin: Origin, siblings: Vec<Sibling> },
    /// A replica's whole table, for anti-entropy.
    Push(SiblingTable),

    // Latency measurement.
    /// Asks a replica for a reply. `sent_us` is the time on the client's clock.
    Ping { sent_us: u64 },
    /// The reply to a ping. Like an answer, it waits for the disk.
    Pong { sent_us: u64 },
}

/// The reason why a value is sent to a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
pub(super) enum StoreReason {
    /// A client writes the value.
    Write,
    /// A read found the value, and waits until W replicas have it.
    WriteBack,
    /// A read found that the replica is out of date.
    ReadRepair,
    /// A spare server kept the value as a hint.
    Handoff,
    /// Two replicas found that their data differs.
    AntiEntropy,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
pub(super) enum Timer {
    /// Starts a client's next generated operation.
    Request,
    /// Some replicas have not answered the client's operation with this number.
    #[named("silent")]
    Timeout(u64),
    /// A server delivers its hints and starts anti-entropy.
    Sync,
    /// Dynamo mode: a replica sends its table to the next peer.
    Push,
}

/// A client's operation on a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
pub(super) enum Op {
    Write(u64, i64),
    Read(u64),
    Delete(u64),
}

impl Op {
    pub const fn key(self) -> u64 {
        let (Self::Write(key, _) | Self::Read(key) | Self::Delete(key)) = self;
        key
    }

    pub const fn is_read(self) -> bool {
        matches!(self, Self::Read(_))
    }
}

/// The result of an [`Op`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Ret {
    /// W replicas have stored the write.
    Done,
    /// The value that a read found.
    Value(Option<i64>),
    /// The write did not reach W replicas in time. Only the bug `failed-write-reappears` reports this.
    Failed,
    /// The node is a server, or a client whose queue is full.
    Refused,
    /// Dynamo mode: the values of all siblings that a read found.
    Siblings(Vec<Option<i64>>),
}
