//! Draws the effect that a drag will have when it is released.

use view::geometry::Point;
use view::shapes::Anchor;

use super::Viewport;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// A dashed line to the pointer, with a caption.
#[derive(Clone, Debug, PartialEq)]
pub struct Preview {
    /// The start of the line.
    pub from: Point,
    /// Its end.
    pub to: Point,
    /// The effect, or nothing if there would be none.
    pub text: String,
    /// Whether the effect is a fault.
    pub is_fault: bool,
}

impl Preview {
    /// Draws the preview, with its caption inside the viewport.
    #[must_use]
    pub fn draw(&self, viewport: &Viewport) -> Vec<Figure> {
        let mut out = Drawing::default();
        let color = if self.is_fault { Color::Fault } else { Color::Accent };
        out.line(&[self.from, self.to], stroke(color, 2.2).dashed_if(true));
        out.circle(self.to, 6.0, fill(Color::Panel).stroke(color, 2.2));
        if !self.text.is_empty() {
            let plate = Rect::around(self.to.moved(0.0, -28.0), Font::SMALL_BOLD.width(&self.text) + 16.0, 22.0)
                .within(&viewport.rect(viewport.along, viewport.across));
            out.rect(plate, 6.0, fill(color));
            out.text(plate.center(), &self.text, Font::SMALL_BOLD, Anchor::Middle, Color::Panel);
        }
        out.figures
    }
}
