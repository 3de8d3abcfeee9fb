//! Zooming and panning of the stage.

use crate::geometry::{Point, Size};

/// The visible part of the stage. The default shows all of it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Zoom {
    /// The magnification, at least 1.
    pub scale: f64,
    /// The offset of the stage's top left corner, as fractions of the viewport's width and height. Never positive.
    pub corner: Point,
}

/// The highest magnification.
const SCALE_MAX: f64 = 8.0;

impl Default for Zoom {
    fn default() -> Self {
        Self { scale: 1.0, corner: Point::new(0.0, 0.0) }
    }
}

impl Zoom {
    /// Zooms in or out by a factor. The point at `spot` stays in place, as far as the stage's edges allow.
    pub fn scaled_by(self, factor: f64, spot: Point) -> Self {
        let scale = (self.scale * factor).clamp(1.0, SCALE_MAX);
        // Snap to the whole stage.
        let scale = if scale < 1.02 { 1.0 } else { scale };
        let corner = |corner: f64, spot: f64| spot - (spot - corner) * scale / self.scale;
        Self { scale, corner: Point::new(corner(self.corner.x, spot.x), corner(self.corner.y, spot.y)) }.moved(0.0, 0.0)
    }

    /// Centers an area and enlarges it as far as it fits, up to a factor of 2.5. `center` and `size` are fractions of
    /// the viewport's size.
    #[must_use]
    pub fn framing(center: Point, size: Size) -> Self {
        let scale = (1.0 / size.width.max(size.height)).clamp(1.0, 2.5);
        Self { scale, corner: Point::new(0.5 - center.x * scale, 0.5 - center.y * scale) }.moved(0.0, 0.0)
    }

    /// Pans by fractions of the viewport's size, as far as the stage's edges allow.
    pub fn moved(self, right: f64, down: f64) -> Self {
        let fit = |corner: f64| corner.clamp(1.0 - self.scale, 0.0);
        Self { corner: Point::new(fit(self.corner.x + right), fit(self.corner.y + down)), ..self }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zooming_keeps_the_point_under_the_pointer_in_place() {
        let zoom = Zoom::default().scaled_by(2.0, Point::new(0.25, 0.5));
        assert_eq!(zoom, Zoom { scale: 2.0, corner: Point::new(-0.25, -0.5) });
        assert_eq!(zoom.scaled_by(0.5, Point::new(0.9, 0.1)), Zoom::default());
        assert_eq!(zoom.moved(5.0, -5.0).corner, Point::new(0.0, -1.0), "panning stops at the edge");
        assert_eq!(zoom.scaled_by(100.0, Point::new(0.0, 0.0)).scale, SCALE_MAX);
    }
}
