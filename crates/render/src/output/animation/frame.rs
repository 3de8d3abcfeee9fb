//! The figures of one moment of an animation.

use view::Stage;
use view::geometry::Point;
use view::scene::Headline;

use crate::diagrams::space_time::Sheet;
use crate::draw;
use crate::layout::Layout;
use crate::layout::annotations::Overlay;
use crate::output::export_header::headline_row;
use crate::shapes::bounds;
use crate::shapes::color::Color;
use crate::shapes::figure::Figure;
use crate::shapes::rect::Rect;

/// The figures of one moment. The stage's top left corner is the origin.
#[derive(Clone, Debug)]
pub struct Frame {
    resting: Layer,
    /// The timers and the messages, and the notes above them.
    moving: Layer,
    headlines: Vec<Layer>,
}

/// Figures that share a coordinate system.
#[derive(Clone, Debug)]
pub struct Layer {
    pub figures: Vec<Figure>,
    pub transform: Transform,
}

/// Converts a layer's units to pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Transform {
    pub origin: Point,
    pub scale: f64,
}

impl Transform {
    pub const IDENTITY: Self = Self { origin: Point::new(0.0, 0.0), scale: 1.0 };

    pub fn apply(self, rect: Rect) -> Rect {
        let Self { origin, scale } = self;
        Rect::new(origin.x + rect.x * scale, origin.y + rect.y * scale, rect.width * scale, rect.height * scale)
    }

    fn invert(self, rect: Rect) -> Rect {
        Self { origin: self.origin * (-1.0 / self.scale), scale: 1.0 / self.scale }.apply(rect)
    }
}

impl From<Sheet> for Frame {
    fn from(sheet: Sheet) -> Self {
        Self::new(sheet.figures)
    }
}

impl Frame {
    /// A frame of figures whose unit is the pixel.
    #[must_use]
    pub const fn new(figures: Vec<Figure>) -> Self {
        let transform = Transform::IDENTITY;
        Self {
            resting: Layer { figures, transform },
            moving: Layer { figures: Vec::new(), transform },
            headlines: Vec::new(),
        }
    }

    /// Draws a stage that is laid out, with its annotations.
    #[must_use]
    pub fn of_stage(stage: &Stage, layout: &Layout, overlay: Overlay, time_us: f64) -> Self {
        let resting = draw::resting_under(&overlay, stage, layout);
        let mut moving = draw::motion(stage, layout, time_us, false);
        moving.extend(overlay.notes);

        let transform = Transform { scale: layout.scale, ..Transform::IDENTITY };
        Self {
            resting: Layer { figures: resting, transform },
            moving: Layer { figures: moving, transform },
            headlines: Vec::new(),
        }
    }

    /// Takes the timers and messages of a later frame, and keeps the rest.
    pub fn update_motion(&mut self, later: Self) {
        self.moving = later.moving;
    }

    /// The layers from the bottom to the top.
    pub(crate) fn layers(&self) -> impl Iterator<Item = &Layer> {
        [&self.resting, &self.moving].into_iter().chain(&self.headlines)
    }

    /// Adds a centered row of headlines above a stage of this width.
    pub fn add_headlines(&mut self, headlines: &[Headline], width: f64) {
        for (headline, place) in headlines.iter().zip(headline_row(headlines, width)) {
            let origin = Point::new(place.x, place.y);
            let figures = draw::headline(headline, place.width);
            self.headlines.push(Layer { figures, transform: Transform { origin, scale: 1.0 } });
        }
    }

    /// Moves everything by a distance in pixels.
    pub(crate) fn shift(&mut self, by: Point) {
        for layer in [&mut self.resting, &mut self.moving].into_iter().chain(&mut self.headlines) {
            layer.transform.origin = layer.transform.origin + by;
        }
    }

    /// Makes the veil of a highlight cover this area, in pixels, and nothing else.
    pub(crate) fn fit_veil(&mut self, area: Rect) {
        let area = self.resting.transform.invert(area);
        for figure in &mut self.resting.figures {
            if let Figure::Path { fill: Color::Veil, d, .. } = figure {
                *d = format!("M{:.1} {:.1}h{:.1}v{:.1}H{0:.1}z", area.x, area.y, area.width, area.height);
            }
        }
    }

    /// Adds figures on top, whose unit is the pixel.
    pub(crate) fn overlay(&mut self, figures: Vec<Figure>) {
        self.headlines.push(Layer { figures, transform: Transform::IDENTITY });
    }

    /// The smallest rectangle around all figures, in pixels.
    #[must_use]
    pub fn bounds(&self) -> Option<Rect> {
        let of_layer = |layer: &Layer| Some(layer.transform.apply(bounds::bounding_box(&layer.figures)?));
        self.layers().filter_map(of_layer).reduce(|all, rect| all.union(&rect))
    }

    /// The first text that lies beyond the sides of a picture of this width, in pixels. Its height follows its content.
    #[must_use]
    pub fn clipped_text(&self, width: f64) -> Option<&str> {
        const FAR: f64 = 1e6;
        self.layers().find_map(|layer| {
            let Transform { origin, scale } = layer.transform;
            bounds::text_outside(&layer.figures, Rect::new(-origin.x / scale, -FAR, width / scale, 2.0 * FAR))
        })
    }

    /// The size of the smallest text, in pixels.
    #[must_use]
    pub fn smallest_text(&self) -> Option<f64> {
        let mut sizes = Vec::new();
        for layer in self.layers() {
            for figure in &layer.figures {
                if let Figure::Text { size, .. } = figure {
                    sizes.push(size * layer.transform.scale);
                }
            }
        }
        sizes.into_iter().reduce(f64::min)
    }
}
