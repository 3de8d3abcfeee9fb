//! Charts: values over time as lines and bands, distinguished by hue, dash pattern and a name at the end of each line.

use serde::Serialize;

use super::lanes::time;
use super::{Item, Point, sentence};

/// A time series chart. Values are fixed-point integers: with `decimals` 3 and the unit `ms`, 1500 is 1.5 ms.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Chart {
    /// A short caption.
    pub caption: String,
    /// The unit of the values, such as `ms` or `requests/s`.
    pub unit: String,
    /// The number of decimal places in a value.
    pub decimals: u8,
    /// The scale of the vertical axis.
    pub scale: Scale,
    /// The start of the time window, in µs.
    pub from: u64,
    /// The end of the time window, in µs.
    pub until: u64,
    /// The current time, if it should be marked with a line.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub now: Option<u64>,
    /// The smallest range that the vertical axis covers. A linear axis always includes zero.
    pub reach: (i64, i64),
    /// The lines.
    pub series: Vec<Series>,
    /// Reference lines.
    pub limits: Vec<Limit>,
    /// Events to mark on the time axis, which the user may want to jump to.
    pub points: Vec<Point>,
}

/// The scale of a value axis.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Scale {
    /// Linear.
    #[default]
    Linear,
    /// Logarithmic. Values that are not positive are drawn at the lower edge.
    Log,
}

/// A line and a band, each in time order. `None` is a gap.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Series {
    /// The name at the end of the line, and the style. A faint line is thin, and a strong one thick.
    pub item: Item,
    /// The line's samples: a time in µs and a value.
    pub line: Vec<(u64, Option<i64>)>,
    /// The band's samples: a time in µs with a low and a high value.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub band: Vec<(u64, Option<(i64, i64)>)>,
}

/// A reference line, such as a threshold.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Limit {
    /// The label. A limit without text is only a line.
    pub item: Item,
    /// The value.
    pub value: i64,
}

/// Returns round axis ticks between `low` and `high`. All are multiples of one step, which is 1, 2 or 5 times a power
/// of ten. The step is the smallest that gives at most `count_max` ticks; a `count_max` below 2 counts as 2.
#[must_use]
pub fn ticks(low: i64, high: i64, count_max: u32) -> Vec<i64> {
    let count_max = count_max.max(2);
    let span = i128::from(high) - i128::from(low);
    let fits = |step: i128| span / step < i128::from(count_max);

    // Try the steps 1, 2, 5, 10, 20 and so on.
    let factors = [2, 5, 10];
    let mut step: i128 = 1;
    let mut power: i128 = 1;
    let mut index = 0;
    while !fits(step) && power < i128::from(i64::MAX) {
        step = power * factors[index];
        index += 1;
        if index == factors.len() {
            power *= 10;
            index = 0;
        }
    }

    let first = i128::from(low).div_euclid(step) * step;
    let inside = |value: &i128| *value >= i128::from(low);
    let values = (0..).map(|count| first + count * step).take_while(|value| *value <= i128::from(high)).filter(inside);
    values.filter_map(|value| i64::try_from(value).ok()).take(count_max as usize + 1).collect()
}

/// Clips samples to a time window, and splits them at gaps. A line that crosses an edge of the window gets an
/// interpolated sample there.
fn clip(samples: impl Iterator<Item = (u64, Option<(f64, f64)>)>, from: u64, until: u64) -> Pieces {
    let mut pieces = Vec::new();
    let mut piece = Vec::new();
    let mut previous: Option<(u64, (f64, f64))> = None;

    for (at, value) in samples {
        let Some(value) = value else {
            pieces.push(std::mem::take(&mut piece));
            previous = None;
            continue;
        };

        if let Some((previous_at, (low, high))) = previous {
            if at < previous_at {
                // Skip samples that are out of order.
                continue;
            }
            for edge in [from, until] {
                if previous_at < edge && edge < at {
                    let share = (edge - previous_at) as f64 / (at - previous_at) as f64;
                    piece.push((edge, (low + (value.0 - low) * share, high + (value.1 - high) * share)));
                }
            }
        }

        if (from..=until).contains(&at) {
            piece.push((at, value));
        }
        previous = Some((at, value));
    }

    pieces.push(piece);
    pieces.retain(|piece| !piece.is_empty());
    pieces
}

/// Gapless segments of a series. Each sample is a time in µs with a low and a high value.
pub type Pieces = Vec<Vec<(u64, (f64, f64))>>;

/// Returns the position of a value on an axis from `low` to `high`, as a fraction from 0 to 1.
#[must_use]
pub fn axis_fraction(value: f64, low: f64, high: f64, scale: Scale) -> f64 {
    let scaled = |value: f64| if scale == Scale::Log { value.max(1.0).log10() } else { value };
    (scaled(value.clamp(low, high)) - scaled(low)) / (scaled(high) - scaled(low))
}

/// Formats a fixed-point value without trailing zeros. With `signed`, a positive value gets a plus sign.
#[must_use]
pub fn format_value(value: i64, decimals: u8, signed: bool) -> String {
    let digits = format!("{:0width$}", value.unsigned_abs(), width = usize::from(decimals) + 1);
    let (whole, fraction) = digits.split_at(digits.len() - usize::from(decimals));
    let fraction = fraction.trim_end_matches('0');
    let point = if fraction.is_empty() { "" } else { "." };

    let sign = match value {
        _ if value < 0 => "−",
        _ if value > 0 && signed => "+",
        _ => "",
    };
    format!("{sign}{whole}{point}{fraction}")
}

impl Chart {
    /// Returns each series' line and band, clipped to the time window.
    #[must_use]
    pub fn visible_pieces(&self) -> Vec<(Pieces, Pieces)> {
        let until = self.until.max(self.from);
        let clip_series = |series: &Series| {
            let line = series.line.iter().map(|&(at, value)| (at, value.map(|value| (value as f64, value as f64))));
            let band = series.band.iter().map(|&(at, range)| (at, range.map(|(low, high)| (low as f64, high as f64))));
            (clip(line, self.from, until), clip(band, self.from, until))
        };
        self.series.iter().map(clip_series).collect()
    }

    /// Returns the range of the vertical axis, given the result of [`Chart::visible_pieces`].
    #[must_use]
    pub fn range(&self, visible: &[(Pieces, Pieces)]) -> (i64, i64) {
        let pieces = visible.iter().flat_map(|(line, band)| line.iter().chain(band)).flatten();
        // Casts from floats saturate.
        let values = pieces.flat_map(|(_, (low, high))| [low.floor() as i64, high.ceil() as i64]);
        let values = values.chain(self.limits.iter().map(|limit| limit.value)).chain([self.reach.0, self.reach.1]);
        let unit = 10i64.checked_pow(self.decimals.into()).unwrap_or(i64::MAX);

        if self.scale == Scale::Log {
            let positive = values.filter(|value| *value > 0);
            let (low, high) = positive.fold((i64::MAX, 1), |(low, high), value| (low.min(value), high.max(value)));
            return if low < high {
                (low - low / 5, high.saturating_add(high / 4))
            } else {
                ((high / 10).max(1), high.saturating_mul(10))
            };
        }

        let (low, high) = values.fold((0, 0), |(low, high), value| (low.min(value), high.max(value)));
        let high = if low == high { unit } else { high };

        // Add a margin so that lines do not run along an edge, unless that edge is zero.
        let margin = (high / 16).saturating_sub(low / 16);
        let widen = |edge: i64, by: i64| if edge == 0 { 0 } else { edge.saturating_add(by) };
        (widen(low, margin.saturating_neg()), widen(high, margin))
    }

    pub(super) fn spoken(&self) -> String {
        let visible = self.visible_pieces();
        let signed = self.range(&visible).0 < 0;
        let with_unit = |value: f64| {
            let number = format_value(value.round() as i64, self.decimals, signed);
            format!("{number} {}", self.unit).trim_end().to_owned()
        };

        let mut sentences = vec![sentence(&self.caption)];
        for (series, (line, band)) in self.series.iter().zip(&visible) {
            let mut phrases = Vec::new();
            if let Some((at, (value, _))) = line.last().and_then(|piece| piece.last()) {
                phrases.push(format!("{} at {}", with_unit(*value), time(*at)));
                let values = || line.iter().flatten().map(|(_, (value, _))| *value);
                let (low, high) = (values().fold(f64::INFINITY, f64::min), values().fold(f64::NEG_INFINITY, f64::max));
                if low < high {
                    phrases.push(format!(
                        "between {} and {} since {}",
                        with_unit(low),
                        with_unit(high),
                        time(self.from)
                    ));
                }
            }
            if let Some((_, (low, high))) = band.last().and_then(|piece| piece.last()) {
                phrases.push(format!("band from {} to {}", with_unit(*low), with_unit(*high)));
            }

            let summary = if phrases.is_empty() { "nothing".to_owned() } else { phrases.join(", ") };
            sentences.push(sentence(&format!("{}: {summary}", series.item.spoken())));
        }

        for limit in self.limits.iter().filter(|limit| !limit.item.text.is_empty()) {
            sentences.push(sentence(&format!("{}: {}", limit.item.spoken(), with_unit(limit.value as f64))));
        }
        let points = self.points.iter().map(|point| format!("{} at {}", point.item.spoken(), time(point.at)));
        sentences.extend(points.map(|point| sentence(&point)));

        sentences.retain(|sentence| !sentence.is_empty());
        sentences.join(" ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ticks_are_round_and_limited_in_number() {
        assert_eq!(ticks(-60_000, 30_000, 6), [-60_000, -40_000, -20_000, 0, 20_000]);
        assert_eq!(ticks(-1_000, 1_000, 6), [-1_000, -500, 0, 500, 1_000]);
        assert_eq!(ticks(0, 10_000_000, 5), [0, 5_000_000, 10_000_000]);

        for (low, high) in [(0, 1), (-7, 13), (i64::MIN, i64::MAX), (-1, 999_999), (123, 456_789)] {
            for count_max in [2, 4, 7] {
                let ticks = ticks(low, high, count_max);
                assert!(ticks.len() <= count_max as usize + 1, "{low}..{high}: {ticks:?}");
                assert!(ticks.iter().all(|tick| (low..=high).contains(tick)), "{low}..{high}: {ticks:?}");
            }
        }
    }

    #[test]
    fn values_are_formatted_without_trailing_zeros() {
        let signed = [0, 7, 1_500, -60_000, 1_000_000].map(|value| format_value(value, 3, true));
        assert_eq!(signed, ["0", "+0.007", "+1.5", "−60", "+1000"]);
        assert_eq!((format_value(42, 0, false), format_value(-5, 1, false)), ("42".to_owned(), "−0.5".to_owned()));

        // Extreme values must not panic.
        let _ = (format_value(i64::MIN, u8::MAX, true), format_value(i64::MAX, 0, true));
    }

    fn clipped_line(samples: &[(u64, Option<i64>)]) -> Pieces {
        clip(samples.iter().map(|&(at, value)| (at, value.map(|value| (value as f64, value as f64)))), 10, 20)
    }

    #[test]
    fn a_line_enters_and_leaves_the_window_where_it_crosses_its_edges() {
        let samples =
            |piece: &[(u64, (f64, f64))]| piece.iter().map(|(at, (value, _))| (*at, *value as i64)).collect::<Vec<_>>();

        let crossing = clipped_line(&[(0, Some(0)), (5, Some(50)), (15, Some(150)), (25, Some(50)), (30, Some(0))]);
        assert_eq!(
            crossing.iter().map(|piece| samples(piece)).collect::<Vec<_>>(),
            [[(10, 100), (15, 150), (20, 100)]]
        );

        let through = clipped_line(&[(0, Some(0)), (40, Some(400))]);
        assert_eq!(samples(&through[0]), [(10, 100), (20, 200)]);

        // A gap is kept, even across an edge, and samples that are out of order are dropped.
        assert_eq!(
            clipped_line(&[(0, Some(1)), (9, None), (12, Some(2)), (11, Some(9)), (13, None), (16, Some(3))]).len(),
            2
        );
        assert!(clipped_line(&[]).is_empty() && clipped_line(&[(3, Some(1)), (4, None)]).is_empty());
        assert_eq!(samples(&clipped_line(&[(10, Some(4))])[0]), [(10, 4)]);
    }

    #[test]
    fn the_axis_covers_the_visible_values_and_zero() {
        let line = |samples: &[(u64, i64)]| samples.iter().map(|(at, value)| (*at, Some(*value))).collect();
        let mut chart = Chart { until: 10, reach: (-1_000, 1_000), ..Chart::default() };
        assert_eq!(chart.range(&chart.visible_pieces()), (-1_124, 1_124));

        chart.series = vec![Series { line: line(&[(1, 60_000), (9, 25_000)]), ..Series::default() }];
        chart.series[0].band = vec![(9, Some((-35_000, 35_000)))];
        assert_eq!(chart.range(&chart.visible_pieces()), (-40_937, 65_937));

        // Samples before the window do not count.
        chart.from = 5;
        chart.series[0].line[0].0 = 0;
        chart.series[0].line.insert(1, (4, None));
        assert_eq!(chart.range(&chart.visible_pieces()), (-39_374, 39_374));

        // Without negative values, the axis starts at zero.
        let rates = Chart {
            until: 9,
            series: vec![Series { line: line(&[(1, 320)]), ..Series::default() }],
            ..Chart::default()
        };
        assert_eq!(rates.range(&rates.visible_pieces()), (0, 340));
        assert_eq!(Chart::default().range(&[]), (0, 1));

        let log = Chart { scale: Scale::Log, ..rates };
        assert_eq!(log.range(&log.visible_pieces()), (32, 3_200));
    }
}
