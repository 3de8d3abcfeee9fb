//! A clock face whose minute hand shows a skew.

use view::geometry::Point;

use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};

/// Draws a clock. The minute hand points up at a `skew` of 0, and almost sideways at ±1.
pub fn dial(out: &mut Drawing, Point { x, y }: Point, radius: f64, skew: f64, face: Color, ink: Color) {
    let (sin, cos) = (skew.clamp(-1.0, 1.0) * 1.4).sin_cos();
    out.circle(Point::new(x, y), radius, fill(Color::Panel));
    out.circle(Point::new(x, y), radius, fill(face).stroke(ink, 1.6));
    let minute_hand = Point::new(x + 0.68 * radius * sin, y - 0.68 * radius * cos);
    out.line(&[minute_hand, Point::new(x, y), Point::new(x + 0.4 * radius, y + 0.22 * radius)], stroke(ink, 1.6));
}
