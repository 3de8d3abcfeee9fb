//! A retry budget: a client may try again only for some of its calls, so that retries do not keep a service down that
//! is about to recover.
//!
//! The idea is that of `RetryBudget` in Finagle. There deposits expire after some seconds; here there is a limit to
//! them, which needs no clock.

/// A client's retry budget. Over its life it allows at most `reserve` retries, and `percent` more for every
/// hundred calls. It saves up no more than its reserve, or, if that is smaller, than one deposit and a fraction of a retry.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Budget {
    percent: u32,
    reserve: u32,
    /// Hundredths of a retry.
    balance: u64,
}

impl Budget {
    /// A budget that has its whole reserve.
    #[must_use]
    pub const fn new(percent: u32, reserve: u32) -> Self {
        Self { percent, reserve, balance: reserve as u64 * 100 }
    }

    /// Puts in what a call brings when it is tried for the first time.
    pub fn deposit(&mut self) {
        // Even without a reserve, deposits have to add up to whole retries.
        let most = (u64::from(self.reserve) * 100).max(u64::from(self.percent) + 99);
        self.balance = (self.balance + u64::from(self.percent)).min(most);
    }

    /// Takes out one retry; false if there is none left, and the call has failed.
    #[must_use]
    pub fn withdraw(&mut self) -> bool {
        let left = self.balance.checked_sub(100);
        self.balance = left.unwrap_or(self.balance);
        left.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_budget_allows_its_percentage_however_small_its_reserve() {
        for (percent, reserve) in [(0, 0), (20, 0), (30, 0), (30, 1), (250, 0), (250, 1), (20, 10)] {
            let (mut budget, mut retries) = (Budget::new(percent, reserve), 0);
            while budget.withdraw() {
                retries += 1;
            }
            assert_eq!(retries, reserve);
            for _ in 0..100 {
                budget.deposit();
                while budget.withdraw() {
                    retries += 1;
                }
            }
            assert_eq!(retries, reserve + percent, "{percent} percent, {reserve} in reserve");
        }
    }
}
