//! How long no server was leader (Figure 16 of the paper): a statistic, not a check.

/// The first and the latest time without a leader. One that is not over counts up to the last step.
#[derive(Clone, Debug, Default)]
pub(super) struct Outages {
    pub(super) first_us: u64,
    pub(super) latest_us: u64,
    /// The last step before which there was a leader; none until there has been one.
    led_until_us: Option<u64>,
}

impl Outages {
    /// Accounts for the time up to a step, during which there was a leader or not.
    pub(super) fn pass(&mut self, now_us: u64, led: bool) {
        match self.led_until_us {
            _ if led => self.led_until_us = Some(now_us),
            Some(since_us) => self.latest_us = now_us - since_us,
            None => (self.first_us, self.latest_us) = (now_us, now_us),
        }
    }
}
