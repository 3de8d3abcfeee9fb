//! The lab about leader election in Raft. The algorithm itself is in [`crate::raft`].
//!
//! Tolerates: crashes, pauses, partitions, clock drift, and lost, duplicated or delayed messages. An election needs a majority
//! of the servers. A partial partition needs `check-quorum` and `pre-vote`: without them, a half-connected server can keep
//! deposing leaders, or stay leader without a majority. Followers do not forward requests, so a client has to reach the leader.
//! Left out: Byzantine faults, and the loss of a disk, after which a server could vote twice in a term.

mod lab;

pub use lab::ENTRY;
