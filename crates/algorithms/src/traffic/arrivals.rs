//! Arrival processes: the times at which calls arrive.

use super::Service;

/// The number of calls in a burst.
pub const BURST: u64 = 10;

/// An arrival process. All variants have the same long-run rate.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, sim::Param)]
pub enum Arrivals {
    /// Calls arrive at fixed intervals.
    Constant,
    /// Calls arrive independently, as from many uncoordinated clients: a Poisson process.
    #[default]
    Poisson,
    /// [`BURST`] calls arrive at once, followed by a pause.
    Bursts,
}

impl Arrivals {
    /// Returns the time between the previous call and call `number`, in µs, for a mean interval of `mean_us`. Calls are
    /// numbered from 0, and the gap of call 0 is measured from the start.
    #[must_use]
    pub fn gap_us(self, mean_us: u64, number: u64, random: u32) -> u64 {
        match self {
            Self::Constant => mean_us,
            Self::Poisson => Service::Exponential.time_us(mean_us, random),
            Self::Bursts if number.is_multiple_of(BURST) => mean_us.saturating_mul(BURST),
            Self::Bursts => 0,
        }
    }
}

/// Like [`Arrivals::gap_us`], but for a recorded trace. `times_us` holds the arrival times in order. Returns `None`
/// after the last call.
#[must_use]
pub fn recorded_gap_us(times_us: &[u64], number: usize) -> Option<u64> {
    let time_us = times_us.get(number)?;
    let previous_us = number.checked_sub(1).map_or(0, |previous| times_us[previous]);
    Some(time_us.saturating_sub(previous_us))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bursts_arrive_at_once_and_keep_the_mean_rate() {
        let gaps = (0..2 * BURST).map(|number| Arrivals::Bursts.gap_us(7, number, 0));
        assert_eq!(gaps.clone().filter(|&gap_us| gap_us > 0).count(), 2);
        assert_eq!(gaps.sum::<u64>(), 7 * 2 * BURST);
    }

    #[test]
    fn recorded_gaps_reproduce_the_arrival_times() {
        let gaps = (0..).map_while(|number| recorded_gap_us(&[3, 3, 10], number));
        assert_eq!(gaps.collect::<Vec<_>>(), [3, 0, 7]);
        assert_eq!(recorded_gap_us(&[3, 3, 10], 9), None);
    }
}
