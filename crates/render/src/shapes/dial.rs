//! A clock face whose minute hand shows a skew.

use view::geometry::Point;

use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};

/// Draws a clock. The minute hand points up at a `skew` of 0, and almost sideways at ±1.
#[track_caller]
pub fn dial(out: &mut Drawing, center: Point, radius: f64, skew: f64, face: Color, ink: Color) {
    out.circle(center, radius, fill(Color::Panel));
    out.circle(center, radius, fill(face).stroke(ink, 1.6));

    let (sin, cos) = (skew.clamp(-1.0, 1.0) * 1.4).sin_cos();
    let minute_hand = center.moved(0.68 * radius * sin, -0.68 * radius * cos);
    let hour_hand = center.moved(0.4 * radius, 0.22 * radius);
    out.line(&[minute_hand, center, hour_hand], stroke(ink, 1.6));
}
