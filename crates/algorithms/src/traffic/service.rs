//! Service time distributions.

use crate::hashing::rendezvous::{LOG_BITS, minus_log2};

/// The natural logarithm of 2, as a fixed-point number with 40 fractional bits.
const LN_2: u128 = 762_123_384_786;

/// A distribution of service times around a given mean.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, sim::Param)]
pub enum Service {
    /// Every call takes exactly the mean.
    Constant,
    /// Exponential, the second M of M/M/1. It is memoryless: the time that a call has already run says nothing about
    /// the time that remains. One call in 100 takes more than 4.6 times the mean.
    #[default]
    Exponential,
    /// Pareto with shape 2. Half of the calls take less than 0.71 times the mean, one in 100 more than 5 times, and one
    /// in 10,000 more than 50 times. The ideal distribution has infinite variance, but here the longest call takes
    /// about 46,000 times the mean.
    HeavyTailed,
}

impl Service {
    /// Samples a service time, rounded to whole µs. Before rounding, the error is at most 10⁻⁹ of the mean, or 1 part
    /// in 40,000 for [`Service::HeavyTailed`].
    #[must_use]
    pub fn time_us(self, mean_us: u64, random: u32) -> u64 {
        // The uniform draw in (0, 1) is (random + ½) / 2³². `factor` is the multiple of the mean, with 32 fractional
        // bits.
        let factor = match self {
            Self::Constant => 1 << 32,
            Self::Exponential => {
                let bits = u64::from(random) << 32 | 1 << 31;
                (u128::from(minus_log2(bits)) * LN_2) >> (LOG_BITS + 8)
            }
            Self::HeavyTailed => {
                let root = ((u64::from(random) * 2 + 1) << 31).isqrt();
                u128::from((1 << 63) / root)
            }
        };
        u64::try_from((u128::from(mean_us) * factor + (1 << 31)) >> 32).unwrap_or(u64::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sampled_times_are_within_the_documented_error() {
        const MEAN_US: u64 = 1 << 40;
        for step in 0..100_000u32 {
            // Cover draws of every magnitude, near both 0 and 1.
            let random = step.wrapping_mul(0x9e37_79b9) >> (step % 32);
            for random in [random, !random] {
                // float-ok: only a comparison in a test
                let draw = (f64::from(random) + 0.5) / 2f64.powi(32);
                let mean = MEAN_US as f64; // float-ok: as above
                let time = |service: Service| service.time_us(MEAN_US, random) as f64 / mean; // float-ok: as above

                let exponential = -draw.ln();
                let heavy = 0.5 / draw.sqrt();
                assert!((time(Service::Exponential) - exponential).abs() < 1e-9, "{random}: {exponential}");
                assert!((time(Service::HeavyTailed) / heavy - 1.0).abs() < 1.0 / 40_000.0, "{random}: {heavy}");
            }
        }
    }

    #[test]
    fn times_are_rounded_and_do_not_overflow() {
        assert_eq!(Service::HeavyTailed.time_us(1, u32::MAX), 1, "just over 0.5 µs rounds up");
        for service in [Service::Constant, Service::Exponential, Service::HeavyTailed] {
            assert_eq!(service.time_us(0, 0), 0);
            assert_eq!(service.time_us(u64::MAX, 0), u64::MAX);
        }
    }
}
