//! Charts: values over time as lines and bands, told apart by hue, by dash, and by a name at the end of each line.

use serde::Serialize;

use super::lanes::time;
use super::{Item, Point, sentence};

/// Values over time. A value is a whole number of the unit's smallest part that counts: with `decimals` 3 and the unit
/// `ms`, 1500 is 1.5 ms.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Chart {
    /// What it shows, in a few words.
    pub caption: String,
    /// The unit of its values, such as `ms` or `requests/s`.
    pub unit: String,
    /// How many decimals of the unit a value has.
    pub decimals: u8,
    /// How values are spread over the height.
    pub scale: Scale,
    /// Where the time that is shown begins, in µs.
    pub from: u64,
    /// Where it ends, in µs.
    pub until: u64,
    /// The present moment, where it is worth a line.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub now: Option<u64>,
    /// The lowest and the highest value that the axis shows at least. Zero is always on a linear one.
    pub reach: (i64, i64),
    /// The lines.
    pub series: Vec<Series>,
    /// Values to hold the others against.
    pub limits: Vec<Limit>,
    /// What happened, and where somebody may want to go.
    pub points: Vec<Point>,
}

/// How values are spread over the height of a chart.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Scale {
    /// Evenly.
    #[default]
    Linear,
    /// Each power of ten has the same height. What is not positive stands at the lower edge.
    Log,
}

/// A line and a band, in the order of time. `None` is a gap.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Series {
    /// Whose: its name stands at the end of the line. A faint one is thin, a strong one thick.
    pub item: Item,
    /// When, in µs, and what.
    pub line: Vec<(u64, Option<i64>)>,
    /// When, in µs, and between what.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub band: Vec<(u64, Option<(i64, i64)>)>,
}

/// A value to hold others against.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Limit {
    /// What it is; a limit without words is only a line.
    pub item: Item,
    /// The value.
    pub value: i64,
}

/// Round values between two ends, at most `most` and at least two of them, all multiples of one step: 1, 2 or 5 times a
/// power of ten.
#[must_use]
pub fn ticks(low: i64, high: i64, most: u32) -> Vec<i64> {
    let span = i128::from(high) - i128::from(low);
    let mut step: i128 = 1;
    let fits = |step: i128| span / step < i128::from(most.max(2));
    // 1, 2, 5, 10 and so on.
    let factors = [2, 5, 10];
    let (mut power, mut place) = (1i128, 0);
    while !fits(step) && power < i128::from(i64::MAX) {
        step = power * factors[place];
        place += 1;
        if place == factors.len() {
            (power, place) = (power * 10, 0);
        }
    }
    let first = i128::from(low).div_euclid(step) * step;
    let inside = |value: &i128| *value >= i128::from(low);
    let values = (0..).map(|count| first + count * step).take_while(|value| *value <= i128::from(high)).filter(inside);
    values.filter_map(|value| i64::try_from(value).ok()).take(most.max(2) as usize + 1).collect()
}

/// What of a series lies within the window, in pieces without a gap. Where a line crosses the edge of the window, it
/// begins or ends there.
fn pieces(
    spots: impl Iterator<Item = (u64, Option<(f64, f64)>)>,
    from: u64,
    until: u64,
) -> Vec<Vec<(u64, (f64, f64))>> {
    let (mut pieces, mut piece) = (Vec::new(), Vec::new());
    let mut before: Option<(u64, (f64, f64))> = None;
    for (at, value) in spots {
        let Some(value) = value else {
            pieces.push(std::mem::take(&mut piece));
            before = None;
            continue;
        };
        if let Some((known, was)) = before {
            if at < known {
                // Nothing goes back in time.
                continue;
            }
            for edge in [from, until] {
                if known < edge && edge < at {
                    let share = (edge - known) as f64 / (at - known) as f64;
                    piece.push((edge, (was.0 + (value.0 - was.0) * share, was.1 + (value.1 - was.1) * share)));
                }
            }
        }
        if (from..=until).contains(&at) {
            piece.push((at, value));
        }
        before = Some((at, value));
    }
    pieces.push(piece);
    pieces.retain(|piece| !piece.is_empty());
    pieces
}

/// Gapless segments of a series. Each sample is a time in µs with a low and a high value.
pub type Pieces = Vec<Vec<(u64, (f64, f64))>>;

/// How far a value is from the lowest to the highest one of an axis, from 0 to 1.
#[must_use]
pub fn axis_fraction(value: f64, low: f64, high: f64, scale: Scale) -> f64 {
    let spread = |value: f64| if scale == Scale::Log { value.max(1.0).log10() } else { value };
    (spread(value.clamp(low, high)) - spread(low)) / (spread(high) - spread(low))
}

/// A value in its unit, with no more decimals than it needs; `signed` ones say that they are positive.
#[must_use]
pub fn format_value(value: i64, decimals: u8, signed: bool) -> String {
    let digits = format!("{:0width$}", value.unsigned_abs(), width = usize::from(decimals) + 1);
    let (whole, part) = digits.split_at(digits.len() - usize::from(decimals));
    let part = part.trim_end_matches('0');
    let point = if part.is_empty() { "" } else { "." };
    let sign = match value {
        _ if value < 0 => "−",
        _ if value > 0 && signed => "+",
        _ => "",
    };
    format!("{sign}{whole}{point}{part}")
}

impl Chart {
    /// Returns each series' line and band, clipped to the time window.
    #[must_use]
    pub fn visible_pieces(&self) -> Vec<(Pieces, Pieces)> {
        let until = self.until.max(self.from);
        let line = |it: &Series| it.line.clone().into_iter().map(|(at, it)| (at, it.map(|it| (it as f64, it as f64))));
        let band = |it: &Series| {
            it.band.clone().into_iter().map(|(at, it)| (at, it.map(|(low, high)| (low as f64, high as f64))))
        };
        let seen = |it: &Series| (pieces(line(it), self.from, until), pieces(band(it), self.from, until));
        self.series.iter().map(seen).collect()
    }

    /// The lowest and the highest value that is shown.
    #[must_use]
    pub fn range(&self, seen: &[(Pieces, Pieces)]) -> (i64, i64) {
        let pieces = seen.iter().flat_map(|(line, band)| line.iter().chain(band)).flatten();
        // Conversions from floats stop at the ends of an integer.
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
        // Lines do not run along the edges, unless that is zero.
        let spare = (high / 16).saturating_sub(low / 16);
        let wider = |edge: i64, by: i64| if edge == 0 { 0 } else { edge.saturating_add(by) };
        (wider(low, spare.saturating_neg()), wider(high, spare))
    }

    pub(super) fn spoken(&self) -> String {
        let seen = self.visible_pieces();
        let signed = self.range(&seen).0 < 0;
        let told = |value: f64| format!("{} {}", format_value(value.round() as i64, self.decimals, signed), self.unit);
        let told = |value: f64| told(value).trim_end().to_owned();
        let mut sentences = vec![sentence(&self.caption)];
        for (series, (line, band)) in self.series.iter().zip(&seen) {
            let mut said = Vec::new();
            if let Some((at, (value, _))) = line.last().and_then(|piece| piece.last()) {
                said.push(format!("{} at {}", told(*value), time(*at)));
                let values = || line.iter().flatten().map(|(_, (value, _))| *value);
                let (low, high) = (values().fold(f64::INFINITY, f64::min), values().fold(f64::NEG_INFINITY, f64::max));
                if low < high {
                    said.push(format!("between {} and {} since {}", told(low), told(high), time(self.from)));
                }
            }
            if let Some((_, (low, high))) = band.last().and_then(|piece| piece.last()) {
                said.push(format!("band from {} to {}", told(*low), told(*high)));
            }
            let said = if said.is_empty() { "nothing".to_owned() } else { said.join(", ") };
            sentences.push(sentence(&format!("{}: {said}", series.item.spoken())));
        }
        for limit in self.limits.iter().filter(|limit| !limit.item.text.is_empty()) {
            sentences.push(sentence(&format!("{}: {}", limit.item.spoken(), told(limit.value as f64))));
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
    fn ticks_are_round_and_not_many() {
        assert_eq!(ticks(-60_000, 30_000, 6), [-60_000, -40_000, -20_000, 0, 20_000]);
        assert_eq!(ticks(-1_000, 1_000, 6), [-1_000, -500, 0, 500, 1_000]);
        assert_eq!(ticks(0, 10_000_000, 5), [0, 5_000_000, 10_000_000]);
        for (low, high) in [(0, 1), (-7, 13), (i64::MIN, i64::MAX), (-1, 999_999), (123, 456_789)] {
            for most in [2, 4, 7] {
                let ticks = ticks(low, high, most);
                assert!(ticks.len() <= most as usize + 1, "{low}..{high}: {ticks:?}");
                assert!(ticks.iter().all(|tick| (low..=high).contains(tick)), "{low}..{high}: {ticks:?}");
            }
        }
    }

    #[test]
    fn values_have_no_more_decimals_than_they_need() {
        let signed = [0, 7, 1_500, -60_000, 1_000_000].map(|value| format_value(value, 3, true));
        assert_eq!(signed, ["0", "+0.007", "+1.5", "−60", "+1000"]);
        assert_eq!((format_value(42, 0, false), format_value(-5, 1, false)), ("42".to_owned(), "−0.5".to_owned()));
        let _ = (format_value(i64::MIN, u8::MAX, true), format_value(i64::MAX, 0, true));
    }

    fn line(spots: &[(u64, Option<i64>)]) -> Pieces {
        pieces(spots.iter().map(|(at, it)| (*at, it.map(|it| (it as f64, it as f64)))), 10, 20)
    }

    #[test]
    fn a_line_enters_and_leaves_the_window_where_it_crosses_its_edges() {
        let at = |piece: &[(u64, (f64, f64))]| piece.iter().map(|(at, (it, _))| (*at, *it as i64)).collect::<Vec<_>>();
        let crossing = line(&[(0, Some(0)), (5, Some(50)), (15, Some(150)), (25, Some(50)), (30, Some(0))]);
        assert_eq!(crossing.iter().map(|piece| at(piece)).collect::<Vec<_>>(), [[(10, 100), (15, 150), (20, 100)]]);
        let through = line(&[(0, Some(0)), (40, Some(400))]);
        assert_eq!(at(&through[0]), [(10, 100), (20, 200)]);
        // A gap stays a gap, also across an edge, and what goes back in time is left out.
        assert_eq!(line(&[(0, Some(1)), (9, None), (12, Some(2)), (11, Some(9)), (13, None), (16, Some(3))]).len(), 2);
        assert!(line(&[]).is_empty() && line(&[(3, Some(1)), (4, None)]).is_empty());
        assert_eq!(at(&line(&[(10, Some(4))])[0]), [(10, 4)]);
    }

    #[test]
    fn the_axis_holds_what_is_seen_and_zero() {
        let spots = |spots: &[(u64, i64)]| spots.iter().map(|(at, it)| (*at, Some(*it))).collect();
        let mut chart = Chart { until: 10, reach: (-1_000, 1_000), ..Chart::default() };
        assert_eq!(chart.range(&chart.visible_pieces()), (-1_124, 1_124));
        chart.series = vec![Series { line: spots(&[(1, 60_000), (9, 25_000)]), ..Series::default() }];
        chart.series[0].band = vec![(9, Some((-35_000, 35_000)))];
        assert_eq!(chart.range(&chart.visible_pieces()), (-40_937, 65_937));
        // What was before the window is not seen.
        (chart.from, chart.series[0].line[0].0) = (5, 0);
        chart.series[0].line.insert(1, (4, None));
        assert_eq!(chart.range(&chart.visible_pieces()), (-39_374, 39_374));
        // From zero on, zero is the edge.
        let rates = Chart {
            until: 9,
            series: vec![Series { line: spots(&[(1, 320)]), ..Series::default() }],
            ..Chart::default()
        };
        assert_eq!(rates.range(&rates.visible_pieces()), (0, 340));
        assert_eq!(Chart::default().range(&[]), (0, 1));
        let log = Chart { scale: Scale::Log, ..rates };
        assert_eq!(log.range(&log.visible_pieces()), (32, 3_200));
    }
}
