//! The limits on a script. They are part of the run, so a script stops at the same step on every machine.

/// The fuel for a script's top level, and for each byte that it reads from its disk after a restart.
pub(super) const BOOT_FUEL: u64 = 1_000_000;
pub(super) const BOOT_FUEL_PER_BYTE: u64 = 40;
/// The most fuel for one event.
pub(super) const EVENT_FUEL: u64 = 5_000_000;
/// The fuel for one call of the function given to `node.show`.
pub(super) const SHOW_FUEL: u32 = 200_000;
pub(super) const SHOW_BYTES_MAX: usize = 16 << 10;

pub(super) const MESSAGE_BYTES_MAX: usize = 64 << 10;
pub(super) const TIMERS_MAX: usize = 1_000;
/// The size of a node's disk. An entry takes `ENTRY_BYTES` beside its JSON.
pub(super) const DISK_BYTES_MAX: usize = 1 << 20;
pub(super) const ENTRY_BYTES: usize = 16;
/// The size of a service's keys and values.
pub(super) const SERVICE_BYTES_MAX: u64 = 512 << 10;

/// Returns the memory of each node. A cluster has at most 50 MiB.
pub(super) fn heap_bytes(servers: u32) -> u32 {
    ((50 << 20) / servers).min(16 << 20)
}

/// A token bucket over a node's own clock.
#[derive(Clone, Copy, Debug)]
pub(super) struct Bucket {
    pub level: u64,
    pub burst: u64,
    pub per_second: u64,
}

impl Bucket {
    const fn full(burst: u64, per_second: u64) -> Self {
        Self { level: burst, burst, per_second }
    }

    /// Returns false if it does not have that much.
    pub const fn take(&mut self, amount: u64) -> bool {
        let has_enough = amount <= self.level;
        self.level = self.level.saturating_sub(amount);
        has_enough
    }
}

/// The resources that a node may still use.
#[derive(Clone, Debug)]
pub(super) struct Budget {
    pub fuel: Bucket,
    pub messages: Bucket,
    /// The bytes of all effects.
    pub bytes: Bucket,
    refilled_ms: u64,
}

impl Budget {
    pub fn new(servers: u32, now_us: u64) -> Self {
        Self {
            fuel: Bucket { level: EVENT_FUEL, burst: 10 * EVENT_FUEL, per_second: 20_000_000 },
            messages: Bucket::full(5_000 / u64::from(servers.max(5)), 2_000),
            bytes: Bucket::full(1 << 20, (12 << 20) / u64::from(servers.max(3))),
            refilled_ms: now_us / 1_000,
        }
    }

    pub fn refill(&mut self, now_us: u64) {
        let elapsed_ms = now_us / 1_000 - self.refilled_ms;
        self.refilled_ms += elapsed_ms;
        if elapsed_ms == 0 {
            return;
        }
        // A node that was paused gets its whole backlog at once, so for this instant it may exceed a burst.
        for (bucket, backlog_s_max) in [(&mut self.fuel, 120), (&mut self.messages, 10), (&mut self.bytes, 0)] {
            let gain = elapsed_ms * bucket.per_second / 1_000;
            bucket.level = bucket.burst.min(bucket.level + gain).max(gain.min(backlog_s_max * bucket.per_second));
        }
    }
}
