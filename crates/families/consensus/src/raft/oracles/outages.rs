//! Measures periods without a leader (Figure 16). This is a statistic, not a check.

/// The lengths of the first and the latest period without a leader. An ongoing period counts up to the last step.
#[derive(Clone, Debug, Default)]
pub(super) struct Outages {
    pub(super) first_us: u64,
    pub(super) latest_us: u64,
    /// The latest time at which there was a leader, or `None` until the first election is won.
    led_until_us: Option<u64>,
}

impl Outages {
    /// Accounts for the time since the previous step.
    pub(super) fn advance_to(&mut self, now_us: u64, had_leader: bool) {
        if had_leader {
            self.led_until_us = Some(now_us);
        } else if let Some(since_us) = self.led_until_us {
            self.latest_us = now_us - since_us;
        } else {
            self.first_us = now_us;
            self.latest_us = now_us;
        }
    }
}
