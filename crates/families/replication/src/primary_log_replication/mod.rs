//! Primary log replication: append, replicate, commit, apply, compact.
//!
//! The primary appends each post to its log and replicates it. An entry is *committed* once a majority has it on disk; only
//! then is it acknowledged and shown. A failover promotes the most up-to-date server of a majority. Any two majorities
//! overlap, so that server has every committed entry. The feed is a *snapshot* of the committed entries, which lets the log
//! drop its oldest ones; a replica that needs those gets the snapshot instead.
//!
//! The protocol is that of [`single_leader`](crate::single_leader), with a majority as the commit rule. A monitor picks the
//! primary here; in Raft the servers elect it themselves.
//!
//! Tolerates: crashes, pauses, partitions, torn and slow disks, and lost, duplicated or delayed messages. Commits need a
//! majority, and there is no failover while the monitor is down. The monitor replaces only a silent primary: one that still
//! answers it, but has a full disk or is cut off from its replicas or clients, blocks writes until that is repaired. Left out:
//! leases and quorum reads (a replaced primary can serve stale reads), in-sync replica sets, falling back to asynchronous
//! replication, a server that restarts as a primary (a restart always makes it a replica), and replacing a server that is gone for good.

mod lab;
mod purposes;
mod scenario;

pub use lab::ENTRY;
