//! The timing of a node's disk: when each write is synced, and how many writes survive a crash.
//!
//! The writes themselves belong to the [`World`](super::World), which queues them in the same order.

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};

use crate::disk::{DiskManners, DiskMode, SLOW_FACTOR};
use crate::network::NodeId;
use crate::queue::EntryKind;
use crate::random::{self, Domain};

use super::Net;

/// A write that is not synced yet.
#[derive(Clone, Copy, Debug)]
struct PendingWrite {
    /// The time that the write takes once it has started, in µs.
    duration_us: u64,
    /// The time at which the write becomes durable in µs, or `u64::MAX` while the disk is full.
    due_us: u64,
    /// The sequence number of the queue entry for its sync.
    sequence: u64,
    /// The step that issued the write.
    cause: u64,
}

/// A disk's settings and its unsynced writes.
#[derive(Clone, Debug, Default)]
pub(super) struct Drive {
    pub(super) mode: DiskMode,
    /// The sync time range in µs, if a command has overridden the cluster's default.
    sync_us: Option<(u64, u64)>,
    /// Writes that were issued and are not synced yet, oldest first.
    pending: VecDeque<PendingWrite>,
    /// The number of writes issued so far. Writes are numbered from 1.
    issued: u64,
    /// The number of writes that were synced, or lost in a crash.
    synced: u64,
}

impl Hash for Drive {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self { mode, sync_us, pending, issued, synced } = self;
        (mode, sync_us, issued, synced).hash(state);
        for PendingWrite { duration_us, due_us, sequence: _, cause } in pending {
            (duration_us, due_us, cause).hash(state);
        }
    }
}

impl Drive {
    /// Returns the number of the newest write, or `None` if all are synced. A durable effect waits for this write.
    pub(super) const fn last_unsynced(&self) -> Option<u64> {
        if self.issued == self.synced { None } else { Some(self.issued) }
    }

    /// Returns the number of the last write that is no longer pending.
    pub(super) const fn last_synced(&self) -> u64 {
        self.synced
    }

    pub(super) fn bytes_estimate(&self) -> usize {
        self.pending.len() * size_of::<PendingWrite>()
    }
}

impl Net {
    /// Returns a disk's mode, and its sync time range in µs if a command has overridden it.
    #[must_use]
    pub fn disk_mode(&self, node: NodeId) -> DiskManners {
        let drive = &self.machines[node.index()].drive;
        (drive.mode, drive.sync_us)
    }

    /// Returns the number of a node's writes that are not yet durable.
    #[must_use]
    #[inline]
    pub fn unsynced_writes(&self, node: NodeId) -> usize {
        self.machines[node.index()].drive.pending.len()
    }

    /// Issues a write, and returns the time at which it will be durable. `transfer_us` is the extra time for its size.
    pub(super) fn issue_write(&mut self, node: NodeId, transfer_us: u64) -> u64 {
        let drive = &mut self.machines[node.index()].drive;
        drive.issued += 1;

        let factor = if drive.mode == DiskMode::Slow { SLOW_FACTOR } else { 1 };
        let usual_us = self.cluster.disk_sync_us;
        let (low, high) = drive.sync_us.unwrap_or((usual_us.0 * factor, usual_us.1 * factor));
        let sync_us = if low == high {
            low
        } else {
            let bits = random::keyed(self.seed, Domain::DiskSync, &[u64::from(node.0), drive.issued]);
            random::in_range(bits, low, high)
        };
        let duration_us = sync_us.saturating_add(transfer_us.saturating_mul(factor));

        // The disk handles one write at a time, so this one starts when the previous one finishes.
        let start_us = drive.pending.back().map_or(self.time_us, |last| last.due_us);
        let due_us = if drive.mode == DiskMode::Full { u64::MAX } else { start_us.saturating_add(duration_us) };
        let sequence = self.queue.next_sequence();
        drive.pending.push_back(PendingWrite { duration_us, due_us, sequence, cause: self.step });

        self.schedule_sync(node);
        due_us
    }

    /// Completes the oldest write, and returns the step that issued it.
    pub(super) fn sync_write(&mut self, node: NodeId) -> u64 {
        let drive = &mut self.machines[node.index()].drive;
        let oldest = drive.pending.pop_front().expect("a sync needs a pending write");
        drive.synced += 1;
        self.schedule_sync(node);
        oldest.cause
    }

    /// Sets the failure mode and sync time. Entering or leaving [`DiskMode::Full`] reschedules the pending writes.
    pub(super) fn set_disk_mode(&mut self, node: NodeId, (mode, sync_us): DiskManners) {
        let drive = &mut self.machines[node.index()].drive;
        let is_full = mode == DiskMode::Full;
        let was_full = drive.mode == DiskMode::Full;
        drive.mode = mode;
        drive.sync_us = sync_us;

        if is_full != was_full {
            let mut start_us = self.time_us;
            for write in &mut drive.pending {
                write.due_us = if is_full { u64::MAX } else { start_us.saturating_add(write.duration_us) };
                start_us = write.due_us;
            }
        }
        self.schedule_sync(node);
    }

    /// Ends the pending writes of a node that crashes, and returns how many of the oldest reach the disk.
    pub(super) fn interrupt_writes(&mut self, node: NodeId) -> usize {
        let machine = &mut self.machines[node.index()];
        let drive = &mut machine.drive;
        let pending = drive.pending.len() as u64;
        drive.pending.clear();
        drive.synced = drive.issued;

        match drive.mode {
            DiskMode::LoseUnsynced | DiskMode::Full => 0,
            DiskMode::Normal | DiskMode::Torn | DiskMode::Slow => {
                let key = [u64::from(node.0), u64::from(machine.incarnation)];
                random::in_range(random::keyed(self.seed, Domain::DiskCrash, &key), 0, pending) as usize
            }
        }
    }

    /// Schedules the sync of the write in progress, if any. Other sync entries of this node become stale.
    fn schedule_sync(&mut self, node: NodeId) {
        let machine = &mut self.machines[node.index()];
        match machine.drive.pending.front() {
            Some(oldest) if machine.drive.mode != DiskMode::Full => {
                if oldest.sequence != machine.sync_sequence {
                    machine.sync_sequence = oldest.sequence;
                    self.queue.push(oldest.due_us, oldest.sequence, EntryKind::Sync(node));
                }
            }
            _ => machine.sync_sequence = 0,
        }
    }
}
