//! Building blocks that need no cluster: clocks, key placement, traffic, CRDTs, queues, logs, storage structures and
//! single-machine runtimes. They are plain types that a protocol keeps in its state.

pub mod actors;
pub mod bounded;
pub mod channels;
pub mod client;
pub mod clocks;
pub mod crdt;
pub mod hashing;
pub mod log;
pub mod lsm;
pub mod physical_clocks;
pub mod queue;
pub mod schedule;
pub mod shard_map;
pub mod streams;
pub mod threads;
pub mod traffic;
