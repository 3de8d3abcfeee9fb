//! A retry budget: a client may retry only a fraction of its calls, so that retries do not keep a recovering service
//! down.
//!
//! The idea comes from Finagle's `RetryBudget`, whose deposits expire after a few seconds. Here the balance is capped
//! instead, which needs no clock.

/// A client's retry budget.
///
/// Over its lifetime it allows at most `reserve` retries, plus `percent` retries per hundred calls. The balance is
/// capped at the reserve, or at one deposit plus 0.99 retries if that is larger.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Budget {
    percent: u32,
    reserve: u32,
    /// The balance, in hundredths of a retry.
    balance: u64,
}

impl Budget {
    /// Creates a budget that starts with its full reserve.
    #[must_use]
    pub const fn new(percent: u32, reserve: u32) -> Self {
        Self { percent, reserve, balance: reserve as u64 * 100 }
    }

    /// Deposits `percent` hundredths of a retry. Call it on each call's first attempt.
    pub fn deposit(&mut self) {
        // Even without a reserve, the cap must let deposits add up to a whole retry.
        let cap = (u64::from(self.reserve) * 100).max(u64::from(self.percent) + 99);
        self.balance = (self.balance + u64::from(self.percent)).min(cap);
    }

    /// Withdraws one retry. Returns false if the budget is exhausted, in which case the call fails.
    #[must_use]
    pub fn withdraw(&mut self) -> bool {
        let Some(remaining) = self.balance.checked_sub(100) else { return false };
        self.balance = remaining;
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_budget_allows_its_percentage_however_small_its_reserve() {
        for (percent, reserve) in [(0, 0), (20, 0), (30, 0), (30, 1), (250, 0), (250, 1), (20, 10)] {
            let mut budget = Budget::new(percent, reserve);
            let mut retries = 0;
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
