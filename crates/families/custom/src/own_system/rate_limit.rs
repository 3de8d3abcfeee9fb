//! A token bucket, kept as the time at which it is full again (the generic cell rate algorithm).

/// The bucket holds the tokens of this much time, in ns, and at least one.
const BURST_NS: u64 = 1_000_000_000;

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct RateLimiter {
    full_ns: u64,
}

impl RateLimiter {
    /// Takes a token, if there is one.
    pub fn admit(&mut self, per_second: u32, now_us: u64) -> bool {
        let now_ns = now_us.saturating_mul(1_000);
        let full_ns = self.full_ns.max(now_ns).saturating_add(1_000_000_000 / u64::from(per_second));
        let has_token = full_ns - now_ns <= BURST_NS;
        if has_token {
            self.full_ns = full_ns;
        }
        has_token
    }
}
