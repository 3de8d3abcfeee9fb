//! Histograms: the number of values in each bucket, with percentiles marked.

use serde::Serialize;

use super::chart::{Scale, axis_fraction, format_value};
use super::{Limit, sentence, ticks};

/// A histogram. Values are fixed-point integers, as in a [chart](super::Chart).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Histogram {
    /// A short caption.
    pub caption: String,
    /// The unit of the values, such as `ms`.
    pub unit: String,
    /// The number of decimal places in a value.
    pub decimals: u8,
    /// The scale of the value axis.
    pub scale: Scale,
    /// The smallest range that the axis covers. A linear axis always includes zero.
    pub reach: (i64, i64),
    /// Each bucket's lower bound, exclusive upper bound and count. Buckets may have any widths: the bar width depends
    /// on the available room, and a bucket that straddles several bars is split among them.
    pub buckets: Vec<(i64, i64, u64)>,
    /// Percentiles or other values to mark with a line, in ascending order.
    pub marks: Vec<Limit>,
}

/// A histogram's buckets, resampled into equally wide bars.
pub struct Bars {
    /// The lower edge of the first bar.
    pub low: i64,
    /// The upper edge of the last bar.
    pub high: i64,
    /// The number of values in each bar.
    pub counts: Vec<f64>,
}

impl Histogram {
    /// Returns the position of a value on the axis, from 0 to 1.
    #[must_use]
    pub fn position(&self, value: i64, bars: &Bars) -> f64 {
        axis_fraction(value as f64, bars.low as f64, bars.high as f64, self.scale)
    }

    /// Resamples the buckets into about `bars_max` bars. On a linear axis the bars' edges are round numbers, which can
    /// add one bar.
    #[must_use]
    pub fn bars(&self, bars_max: usize) -> Bars {
        let marks = self.marks.iter().map(|mark| mark.value);
        let ends = marks.chain([self.reach.0, self.reach.1]).chain(self.buckets.iter().map(|bucket| bucket.0));
        let mut bars = Bars { low: 0, high: 1, counts: vec![0.0; bars_max.max(1)] };

        if self.scale == Scale::Log {
            let ends = ends.filter(|end| *end > 0);
            (bars.low, bars.high) = ends.fold((i64::MAX, 1), |(low, high), end| (low.min(end), high.max(end)));
            bars.low = bars.low.min(bars.high / 10).max(1);
            bars.high = bars.high.max(10);
        } else {
            let ends = ends.chain(self.buckets.iter().map(|bucket| bucket.1));
            (bars.low, bars.high) = ends.fold((0, 1), |(low, high), end| (low.min(end), high.max(end)));
            let step = match ticks(bars.low, bars.high, bars_max as u32)[..] {
                [first, second, ..] => second.saturating_sub(first).max(1),
                _ => 1,
            };
            let (low, high) = (bars.low.div_euclid(step), bars.high.saturating_add(step - 1).div_euclid(step));
            (bars.low, bars.high) = (low.saturating_mul(step), high.saturating_mul(step));
            bars.counts.resize(high.abs_diff(low).clamp(1, 1_000) as usize, 0.0);
        }

        let bar_count = bars.counts.len() as f64;
        for &(from, until, count) in &self.buckets {
            let (from, until) = (self.position(from, &bars) * bar_count, self.position(until, &bars) * bar_count);
            for bar in from as usize..=until as usize {
                let overlap = until.min(bar as f64 + 1.0) - from.max(bar as f64);
                let share = if until > from { overlap.max(0.0) / (until - from) } else { 1.0 };
                let last = bars.counts.len() - 1;
                bars.counts[bar.min(last)] += count as f64 * share;
            }
        }
        bars
    }

    /// Formats a value with its unit, rounded to two significant digits, which is the precision of the buckets.
    #[must_use]
    pub fn value_label(&self, value: i64) -> String {
        let magnitude = value.unsigned_abs().checked_ilog10().unwrap_or(0);
        let step = 10i64.pow(magnitude.saturating_sub(1));
        let rounded = value.saturating_add(step / 2) / step * step;
        format!("{} {}", format_value(rounded, self.decimals, false), self.unit).trim_end().to_owned()
    }

    pub(super) fn spoken(&self) -> String {
        // Use few bars, because a screen reader reads out all of them.
        let bars = self.bars(10);
        let (low, high) = (bars.low as f64, bars.high as f64);
        let edge = |index: usize| {
            let share = index as f64 / bars.counts.len() as f64;
            let linear = self.scale == Scale::Linear;
            self.value_label(if linear { low + (high - low) * share } else { low * (high / low).powf(share) } as i64)
        };

        let nonempty = bars.counts.iter().enumerate().filter(|(_, count)| **count >= 0.5);
        let phrases: Vec<String> =
            nonempty.map(|(index, count)| format!("{} to {}: {count:.0}", edge(index), edge(index + 1))).collect();
        let counts = if phrases.is_empty() { "nothing".to_owned() } else { phrases.join("; ") };

        let marks = self.marks.iter().map(|mark| format!("{}: {}", mark.item.spoken(), self.value_label(mark.value)));
        let texts = [self.caption.clone(), counts].into_iter().chain(marks);
        texts.map(|text| sentence(&text)).filter(|text| !text.is_empty()).collect::<Vec<_>>().join(" ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resampled_bars_keep_the_total_count_and_have_round_edges() {
        // The bucket widths of a histogram with a precision of 1 part in 32.
        let buckets: Vec<(i64, i64, u64)> = (32..64).map(|index| (index * 16, index * 16 + 16, 10)).collect();
        for scale in [Scale::Linear, Scale::Log] {
            let histogram = Histogram { scale, buckets: buckets.clone(), ..Histogram::default() };
            for bars_max in [1, 2, 9, 30, 200] {
                let bars = histogram.bars(bars_max);
                let sum: f64 = bars.counts.iter().sum();
                assert!((sum - 320.0).abs() < 1e-6, "{bars_max} bars sum to {sum}");
                assert!(
                    bars.counts.len() <= bars_max + 1,
                    "expected about {bars_max} bars, found {}",
                    bars.counts.len()
                );
            }
        }

        let histogram = Histogram { buckets, ..Histogram::default() };
        let bars = histogram.bars(30);
        assert_eq!((bars.low, bars.high, bars.counts.len()), (0, 1_050, 21), "each bar is 50 wide");
        // Uniform buckets give uniform bars, although a bucket and a bar differ in width.
        assert!(bars.counts[11..20].iter().all(|count| (count - 31.25).abs() < 1e-6), "{:?}", bars.counts);
    }
}
