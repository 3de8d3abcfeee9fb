//! Draws a headline figure with its sparkline.

use view::geometry::Point;
use view::scene::Headline;
use view::shapes::Anchor;

use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, fill, stroke};
use crate::shapes::icons;
use crate::shapes::text::Font;

/// The height of a headline, in pixels.
pub const HEADLINE_HEIGHT: f64 = 50.0;
/// A sparkline's start moves in steps of this width, so that it does not follow every digit.
const SPARKLINE_STEP: f64 = 28.0;
const VALUE_FONT: Font = Font { size: 22.0, bold: true };
/// The width of the icon before a warning's label, with the space after it.
const ICON_WIDTH: f64 = 17.0;

/// The width that a headline takes without a sparkline.
pub fn headline_text_width(headline: &Headline) -> f64 {
    (ICON_WIDTH + Font::SMALL.width(&headline.label)).max(VALUE_FONT.width(&headline.value))
}

/// Draws a headline in a box of this width, with its top left corner at the origin.
#[must_use]
pub fn headline(headline: &Headline, width: f64) -> Vec<Figure> {
    let mut out = Drawing::of(&headline.label);
    let (ink, ground) = if headline.warning { (Color::Fault, Color::FaultGround) } else { (Color::Ink, Color::Chip) };
    let left = if headline.warning { ICON_WIDTH } else { 0.0 };
    if headline.warning {
        out.icon(icons::WARNING, Point::new(7.0, 10.0), 13.0, ink);
    }
    let label = Font::SMALL.shorten(&headline.label, width - left);
    out.text(Point::new(left, 10.0), &label, Font::SMALL, Anchor::Start, Color::Mute);

    let font = VALUE_FONT;
    if let Some(before) = headline.before.as_ref().filter(|before| **before != headline.value)
        && let Some(start) = draw_before(&mut out, before, width - font.width(&headline.value))
    {
        out.text(Point::new(start, 33.0), &headline.value, font, Anchor::Start, ink);
        return out.figures;
    }

    out.text(Point::new(0.0, 33.0), &font.shorten(&headline.value, width), font, Anchor::Start, ink);

    let start = ((font.width(&headline.value) + 8.0) / SPARKLINE_STEP).ceil().max(2.0) * SPARKLINE_STEP;
    let end = width - 4.0;
    if headline.history.len() >= 2 && end - start >= SPARKLINE_STEP {
        let (top, bottom) = (23.0, 43.0);
        let history = sparkline_values(headline);
        let most = history.iter().copied().max().unwrap_or(0).max(1) as f64;
        let pitch = (end - start) / (history.len() - 1) as f64;
        let point = |(index, value): (usize, &u64)| {
            Point::new(start + index as f64 * pitch, bottom - (bottom - top) * *value as f64 / most)
        };
        let points: Vec<_> = history.iter().enumerate().map(point).collect();
        out.line(&[&points[..], &[Point::new(end, bottom), Point::new(start, bottom)]].concat(), fill(ground));
        out.line(&points, stroke(ink, 1.4));
        out.circle(points[points.len() - 1], 2.5, fill(ink));
    }
    out.figures
}

/// The history, ending at the displayed value if that is a plain count. A lab may display a newer one than it has recorded.
fn sparkline_values(headline: &Headline) -> Vec<u64> {
    let mut values = headline.history.clone();
    if let (Some(last), Ok(count)) = (values.last_mut(), headline.value.parse()) {
        *last = count;
    }
    values
}

/// Draws an earlier value and an arrow, if they fit into a width. Returns where the present value starts.
fn draw_before(out: &mut Drawing, before: &str, width: f64) -> Option<f64> {
    let font = Font { size: 15.0, bold: false };
    let start = Point::new(0.0, 34.0);
    let tail = start.moved(font.width(before) + 5.0, 0.0);
    let tip = tail.moved(13.0, 0.0);
    let end = tip.x + 5.0;
    if end > width {
        return None;
    }

    out.text(start, before, font, Anchor::Start, Color::Mute);
    out.line(&[tail, tip], stroke(Color::Mute, 1.4));
    out.line(&[tip.moved(-4.0, -3.5), tip, tip.moved(-4.0, 3.5)], stroke(Color::Mute, 1.4));
    Some(end)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sparkline_ends_at_the_displayed_count() {
        assert_eq!(sparkline_values(&Headline::count("Items", vec![2, 5, 5]).showing("0")), [2, 5, 0]);
        assert_eq!(sparkline_values(&Headline::duration("Latency", vec![1_000, 5_000])), [1_000, 5_000]);
    }
}
