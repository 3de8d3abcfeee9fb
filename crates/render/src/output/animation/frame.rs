//! The figures of one moment of an animation.

use view::geometry::Point;
use view::scene::Headline;

use crate::diagrams::space_time::Sheet;
use crate::draw::{self, HEADLINE_HEIGHT};
use crate::output::export_header::HEADLINE_PITCH;
use crate::shapes::bounds;
use crate::shapes::figure::Figure;
use crate::shapes::rect::Rect;

/// The height of the row of headlines, which stands above the stage, in pixels.
pub const HEADLINES_HEIGHT: f64 = HEADLINE_HEIGHT + 4.0;
/// The space before the first headline, and after each one, in pixels.
const HEADLINE_GAP: f64 = 10.0;

/// The layers of one moment, from the bottom to the top. The stage's top left corner is the origin.
#[derive(Clone, Debug, Default)]
pub struct Frame {
    pub layers: Vec<Layer>,
}

/// Figures that share a coordinate system.
#[derive(Clone, Debug)]
pub struct Layer {
    pub figures: Vec<Figure>,
    pub(super) transform: Transform,
}

/// Converts a layer's units to pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Transform {
    pub origin: Point,
    pub scale: f64,
}

impl Transform {
    pub const IDENTITY: Self = Self { origin: Point::new(0.0, 0.0), scale: 1.0 };

    fn apply(self, rect: Rect) -> Rect {
        let Self { origin, scale } = self;
        Rect::new(origin.x + rect.x * scale, origin.y + rect.y * scale, rect.width * scale, rect.height * scale)
    }
}

impl From<Sheet> for Frame {
    fn from(sheet: Sheet) -> Self {
        Self::new(sheet.figures, 1.0)
    }
}

impl Frame {
    /// A frame of figures that have `scale` pixels per unit.
    #[must_use]
    pub fn new(figures: Vec<Figure>, scale: f64) -> Self {
        Self { layers: vec![Layer { figures, transform: Transform { scale, ..Transform::IDENTITY } }] }
    }

    /// Adds a centered row of headlines above a stage of this width.
    pub fn add_headlines(&mut self, headlines: &[Headline], width: f64) {
        let count = headlines.len() as f64;
        let pitch = HEADLINE_PITCH.min(((width - HEADLINE_GAP) / count).floor());
        let left = ((width + HEADLINE_GAP - pitch * count) / 2.0).round();

        for (index, headline) in headlines.iter().enumerate() {
            let origin = Point::new(left + pitch * index as f64, -HEADLINES_HEIGHT);
            let figures = draw::headline(headline, pitch - HEADLINE_GAP);
            self.layers.push(Layer { figures, transform: Transform { origin, scale: 1.0 } });
        }
    }

    /// The smallest rectangle around all figures, in pixels.
    #[must_use]
    pub fn bounds(&self) -> Option<Rect> {
        let of_layer = |layer: &Layer| Some(layer.transform.apply(bounds::bounding_box(&layer.figures)?));
        self.layers.iter().filter_map(of_layer).reduce(|all, rect| all.union(&rect))
    }

    /// The size of the smallest text, in pixels.
    #[must_use]
    pub fn smallest_text(&self) -> Option<f64> {
        let mut sizes = Vec::new();
        for layer in &self.layers {
            for figure in &layer.figures {
                if let Figure::Text { size, .. } = figure {
                    sizes.push(size * layer.transform.scale);
                }
            }
        }
        sizes.into_iter().reduce(f64::min)
    }
}
