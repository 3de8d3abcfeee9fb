//! Exponential backoff with jitter: the delay before a retry.
//!
//! The jitter strategies come from Marc Brooker, "Exponential Backoff And Jitter", AWS Architecture Blog, 2015.

use super::between;

/// A strategy for randomizing delays, so that clients that failed together do not retry together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, sim::Param)]
pub enum Jitter {
    /// No jitter: exactly the backoff delay.
    None,
    /// Uniform between 0 and the backoff delay.
    #[default]
    Full,
    /// Uniform between half and all of the backoff delay.
    Equal,
    /// Uniform between the base delay and three times the previous delay, regardless of the number of attempts.
    Decorrelated,
}

/// A retry policy: the number of attempts and the delays between them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Backoff {
    /// The maximum number of attempts, including the first.
    pub tries: u32,
    /// The delay before the first retry, in µs.
    pub base_us: u64,
    /// The maximum delay, in µs.
    pub cap_us: u64,
    /// The factor by which the delay grows with each attempt.
    pub factor: u64,
    /// The jitter strategy.
    pub jitter: Jitter,
}

impl Default for Backoff {
    fn default() -> Self {
        Self { tries: 3, base_us: 100_000, cap_us: 1_000_000, factor: 2, jitter: Jitter::default() }
    }
}

impl Backoff {
    /// Returns the delay before the next attempt, in µs, after `attempts` attempts. Returns `None` if no attempts are
    /// left. `previous_us` is the previous delay, or 0 if there was none.
    #[must_use]
    pub fn wait_us(&self, attempts: u32, previous_us: u64, random: u32) -> Option<u64> {
        if attempts >= self.tries {
            return None;
        }

        let growth = self.factor.saturating_pow(attempts.saturating_sub(1));
        let wait_us = self.base_us.saturating_mul(growth).min(self.cap_us);
        let (low_us, high_us) = match self.jitter {
            Jitter::None => (wait_us, wait_us),
            Jitter::Full => (0, wait_us),
            Jitter::Equal => (wait_us / 2, wait_us),
            Jitter::Decorrelated => (self.base_us, previous_us.max(self.base_us).saturating_mul(3)),
        };
        Some(between(random, low_us, high_us).min(self.cap_us))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the shortest and the longest delay after each attempt, in ms, if every earlier delay was the longest.
    fn delay_ranges_ms(jitter: Jitter) -> Vec<(u64, u64)> {
        let backoff = Backoff { tries: 7, jitter, ..Backoff::default() };
        let mut longest_us = 0;
        let mut next = |attempts| {
            let shortest_us = backoff.wait_us(attempts, longest_us, 0)?;
            longest_us = backoff.wait_us(attempts, longest_us, u32::MAX)?;
            Some((shortest_us / 1_000, longest_us / 1_000))
        };
        (1..).map_while(&mut next).collect()
    }

    #[test]
    fn jitter_ranges_match_the_published_formulas() {
        let plain_ms = [100, 200, 400, 800, 1_000, 1_000];
        assert_eq!(delay_ranges_ms(Jitter::None), plain_ms.map(|delay| (delay, delay)));
        assert_eq!(delay_ranges_ms(Jitter::Full), plain_ms.map(|delay| (0, delay)));
        assert_eq!(delay_ranges_ms(Jitter::Equal), plain_ms.map(|delay| (delay / 2, delay)));
        assert_eq!(
            delay_ranges_ms(Jitter::Decorrelated),
            [300, 900, 1_000, 1_000, 1_000, 1_000].map(|delay| (100, delay))
        );
    }

    #[test]
    fn the_default_policy_allows_three_attempts() {
        let backoff = Backoff { jitter: Jitter::None, ..Backoff::default() };
        assert_eq!([1, 2, 3].map(|tries| backoff.wait_us(tries, 0, 7)), [Some(100_000), Some(200_000), None]);
    }

    #[test]
    fn delays_do_not_overflow() {
        for jitter in [Jitter::None, Jitter::Full, Jitter::Equal, Jitter::Decorrelated] {
            let backoff = Backoff { tries: u32::MAX, base_us: 5, cap_us: u64::MAX, factor: 10, jitter };
            assert!(backoff.wait_us(u32::MAX - 1, u64::MAX, u32::MAX) > Some(u64::MAX / 2));
        }
    }
}
