//! Dynamo mode: a version vector on every value, and siblings where writes are concurrent (DeCandia et al., SOSP 2007,
//! §4.4).
//!
//! Clients coordinate their own writes, so a vector has one entry per client, and a key has at most one sibling per
//! client.

mod client;
mod replica;

use algorithms::client::Origin;
use algorithms::clocks::VectorClock;
use sim::Map;

pub(super) use client::DynamoClient;
pub(super) use replica::DynamoReplica;

/// One version of a key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Sibling {
    /// Counts this write and the writes that its client had seen.
    pub vector: VectorClock,
    pub writer: Origin,
    /// `None` is a tombstone.
    pub value: Option<i64>,
    /// The time on the writer's clock. Only last-write-wins looks at it.
    pub written_us: u64,
}

/// The siblings of each key, ordered by writer.
pub(super) type SiblingTable = Map<u64, Vec<Sibling>>;

/// Adds versions to a key's siblings. A new version replaces the siblings that its vector covers, and concurrent
/// versions are all kept.
pub(super) fn merge(siblings: &mut Vec<Sibling>, incoming: &[Sibling]) {
    for new in incoming {
        if !siblings.iter().any(|known| new.vector.at_most(&known.vector)) {
            siblings.retain(|known| !known.vector.at_most(&new.vector));
            siblings.insert(siblings.partition_point(|known| known.writer < new.writer), new.clone());
        }
    }
}
