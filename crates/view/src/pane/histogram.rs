//! Histograms: how many values fell into each bucket, along an axis of values, with percentiles marked.

use serde::Serialize;

use super::chart::{Scale, axis_fraction, format_value};
use super::{Limit, sentence, ticks};

/// How many values fell into each bucket. Values are whole numbers as in a [chart](super::Chart).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Histogram {
    /// What it counts, in a few words.
    pub caption: String,
    /// The unit of the values, such as `ms`.
    pub unit: String,
    /// How many decimals of the unit a value has.
    pub decimals: u8,
    /// How values are spread along the axis.
    pub scale: Scale,
    /// The lowest and the highest value that the axis shows at least. Zero is always on a linear one.
    pub reach: (i64, i64),
    /// For each bucket its lowest value, that of the next one, and how many values are in it. Buckets may be of any widths: bars
    /// are as wide as there is room, and share what lies across their edges.
    pub buckets: Vec<(i64, i64, u64)>,
    /// Percentiles, or whatever else is worth a line, from the lowest to the highest.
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
    /// How far along the axis a value is, from 0 to 1.
    #[must_use]
    pub fn position(&self, value: i64, bars: &Bars) -> f64 {
        axis_fraction(value as f64, bars.low as f64, bars.high as f64, self.scale)
    }

    /// At most `most` bars. On a linear axis their edges are round.
    #[must_use]
    pub fn bars(&self, most: usize) -> Bars {
        let marks = self.marks.iter().map(|mark| mark.value);
        let ends = marks.chain([self.reach.0, self.reach.1]).chain(self.buckets.iter().map(|bucket| bucket.0));
        let mut bars = Bars { low: 0, high: 1, counts: vec![0.0; most.max(1)] };
        if self.scale == Scale::Log {
            let ends = ends.filter(|end| *end > 0);
            (bars.low, bars.high) = ends.fold((i64::MAX, 1), |(low, high), end| (low.min(end), high.max(end)));
            bars.low = bars.low.min(bars.high / 10).max(1);
            bars.high = bars.high.max(10);
        } else {
            let ends = ends.chain(self.buckets.iter().map(|bucket| bucket.1));
            (bars.low, bars.high) = ends.fold((0, 1), |(low, high), end| (low.min(end), high.max(end)));
            let step = match ticks(bars.low, bars.high, most as u32)[..] {
                [first, second, ..] => second.saturating_sub(first).max(1),
                _ => 1,
            };
            let (low, high) = (bars.low.div_euclid(step), bars.high.saturating_add(step - 1).div_euclid(step));
            (bars.low, bars.high) = (low.saturating_mul(step), high.saturating_mul(step));
            bars.counts.resize(high.abs_diff(low).clamp(1, 1_000) as usize, 0.0);
        }
        let all = bars.counts.len() as f64;
        for &(from, until, count) in &self.buckets {
            let (from, until) = (self.position(from, &bars) * all, self.position(until, &bars) * all);
            for bar in from as usize..=until as usize {
                let inside = until.min(bar as f64 + 1.0) - from.max(bar as f64);
                let part = if until > from { inside.max(0.0) / (until - from) } else { 1.0 };
                let last = bars.counts.len() - 1;
                bars.counts[bar.min(last)] += count as f64 * part;
            }
        }
        bars
    }

    /// A value with its unit, to two digits: buckets know no more.
    #[must_use]
    pub fn value_label(&self, value: i64) -> String {
        let digits = value.unsigned_abs().checked_ilog10().unwrap_or(0);
        let part = 10i64.pow(digits.saturating_sub(1));
        format!("{} {}", format_value(value.saturating_add(part / 2) / part * part, self.decimals, false), self.unit)
            .trim_end()
            .to_owned()
    }

    pub(super) fn spoken(&self) -> String {
        // In few bars: somebody has to listen to all of them.
        let bars = self.bars(10);
        let (low, high) = (bars.low as f64, bars.high as f64);
        let edge = |place: usize| {
            let share = place as f64 / bars.counts.len() as f64;
            let linear = self.scale == Scale::Linear;
            self.value_label(if linear { low + (high - low) * share } else { low * (high / low).powf(share) } as i64)
        };
        let full = bars.counts.iter().enumerate().filter(|(_, count)| **count >= 0.5);
        let full = full.map(|(place, count)| format!("{} to {}: {count:.0}", edge(place), edge(place + 1)));
        let full = full.collect::<Vec<_>>().join("; ");
        let full = if full.is_empty() { "nothing".to_owned() } else { full };
        let marks = self.marks.iter().map(|mark| format!("{}: {}", mark.item.spoken(), self.value_label(mark.value)));
        let said = [self.caption.clone(), full].into_iter().chain(marks);
        said.map(|said| sentence(&said)).filter(|said| !said.is_empty()).collect::<Vec<_>>().join(" ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bars_count_what_buckets_do_and_have_round_edges() {
        // As wide as those of a histogram that is exact to 1 part in 32.
        let buckets: Vec<(i64, i64, u64)> = (32..64).map(|place| (place * 16, place * 16 + 16, 10)).collect();
        for scale in [Scale::Linear, Scale::Log] {
            let histogram = Histogram { scale, buckets: buckets.clone(), ..Histogram::default() };
            for most in [1, 2, 9, 30, 200] {
                let bars = histogram.bars(most);
                let sum: f64 = bars.counts.iter().sum();
                assert!((sum - 320.0).abs() < 1e-6, "{most} bars have {sum}");
                assert!(bars.counts.len() <= most + 1, "{} bars, not {most}", bars.counts.len());
            }
        }
        let histogram = Histogram { buckets, ..Histogram::default() };
        let bars = histogram.bars(30);
        assert_eq!((bars.low, bars.high, bars.counts.len()), (0, 1_050, 21), "each is 50 wide");
        // Between two full ones none is half empty, though buckets and bars have other widths.
        assert!(bars.counts[11..20].iter().all(|count| (count - 31.25).abs() < 1e-6), "{:?}", bars.counts);
    }
}
