//! The plot area and axes that charts, histograms and lanes share.

use view::geometry::Point;
use view::pane::{Scale, ticks};
use view::shapes::Anchor;

use super::text::{label, wrap_text};
use crate::Color;
use crate::shapes::figure::{Drawing, stroke};

/// The least width of a plot, in pixels.
pub(super) const WIDTH_MIN: f64 = 120.0;
/// Room after the end of the horizontal axis, in pixels.
pub(super) const RIGHT_MARGIN: f64 = 12.0;
/// Room for the labels of a time axis, in pixels.
pub(super) const TIME_AXIS_HEIGHT: f64 = 26.0;

/// The edges of a plot in pixels, and the times at its left and right.
#[derive(Clone, Copy)]
pub(super) struct Plot {
    pub left: f64,
    pub top: f64,
    pub right: f64,
    pub bottom: f64,
    pub from: u64,
    pub until: u64,
}

impl Plot {
    /// The position of a time, clamped to the plot.
    pub fn x(&self, at: u64) -> f64 {
        let elapsed = at.clamp(self.from, self.until) - self.from;
        self.left + elapsed as f64 / (self.until - self.from).max(1) as f64 * (self.right - self.left)
    }

    /// Round times that are about `pitch` pixels apart, or more.
    pub fn time_ticks(&self, pitch: f64) -> impl Iterator<Item = u64> {
        let count_max = ((self.right - self.left) / pitch).clamp(2.0, 12.0) as u32;
        let signed = |at: u64| i64::try_from(at).unwrap_or(i64::MAX);
        ticks(signed(self.from), signed(self.until), count_max).into_iter().map(i64::unsigned_abs)
    }

    pub const fn horizontal(&self, y: f64) -> [Point; 2] {
        [Point::new(self.left, y), Point::new(self.right, y)]
    }

    pub const fn vertical(&self, x: f64) -> [Point; 2] {
        [Point::new(x, self.top), Point::new(x, self.bottom)]
    }
}

/// The lines of a caption that is followed by its unit.
pub(super) fn caption_lines(caption: &str, unit: &str, width: f64) -> Vec<String> {
    let comma = if caption.is_empty() || unit.is_empty() { "" } else { ", " };
    wrap_text(&format!("{caption}{comma}{unit}"), width)
}

/// Draws a horizontal grid line with its value before it.
pub(super) fn grid_line(out: &mut Drawing, start: Point, right: f64, value: &str) {
    out.line(&[start, Point::new(right, start.y)], stroke(Color::Mute, 0.3));
    label(out, start.moved(-6.0, 0.0), value, Anchor::End);
}

/// Round values for an axis. Only a linear one is limited to `count_max`.
pub(super) fn value_ticks(scale: Scale, low: i64, high: i64, count_max: u32) -> Vec<i64> {
    if scale == Scale::Log { log_ticks(low, high) } else { ticks(low, high, count_max) }
}

/// Ticks for a log axis: powers of ten, plus their multiples by 2 and 5 if the range is narrow.
fn log_ticks(low: i64, high: i64) -> Vec<i64> {
    let powers = std::iter::successors(Some(1i64), |power| power.checked_mul(10));
    let is_narrow = high / low.max(1) < 1_000;
    let factors = if is_narrow { &[1, 2, 5][..] } else { &[1] };
    let values = powers.flat_map(|power| factors.iter().filter_map(move |factor| power.checked_mul(*factor)));
    values.filter(|value| (low..=high).contains(value)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_ticks_thin_out_over_a_wide_range() {
        assert_eq!(log_ticks(3, 400), [5, 10, 20, 50, 100, 200]);
        assert_eq!(log_ticks(1, 100_000), [1, 10, 100, 1_000, 10_000, 100_000]);
        assert_eq!(log_ticks(1, i64::MAX).len(), 19);
    }
}
