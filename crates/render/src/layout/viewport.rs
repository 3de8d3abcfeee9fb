//! The room for a scene, and the scales at which it may be drawn there.

use view::geometry::Size;

use crate::layout::reveal::Reveal;

/// An explainer's picture is enlarged until the stage has about this many units.
const EXPLAINER_MIN: Size = Size::new(640.0, 320.0);
/// The smallest stage of a slide, in pixels: that of a 720p projector, below the words and beside a pane.
const SLIDE_MIN: Size = Size::new(880.0, 506.0);

/// The room for a scene, in CSS pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Viewport {
    pub width: f64,
    pub height: f64,
    /// The smallest scale with readable text.
    pub scale_min: f64,
    /// The preferred scale. The layout drops details that are not essential in order to reach it.
    pub scale_wanted: f64,
    /// The most that the scene is enlarged to fill it.
    pub scale_max: f64,
    /// Whether a scene may be taller, if its essential parts do not fit otherwise.
    pub scrolls: bool,
}

impl Viewport {
    /// A picture of a fixed size, in which the scene is enlarged by up to a quarter.
    #[must_use]
    pub const fn new(width: f64, height: f64) -> Self {
        Self { width, height, scale_min: 1.0, scale_wanted: 1.0, scale_max: 1.25, scrolls: false }
    }

    /// The stage of a figure in a document, both in its animation and once it is live.
    #[must_use]
    pub const fn figure(width: f64, height: f64) -> Self {
        Self { scrolls: true, ..Self::new(width, height) }
    }

    /// The stage of a page. Larger stages are seen from further away, so they get larger text.
    #[must_use]
    pub const fn page(width: f64, height: f64) -> Self {
        let (scale_wanted, scale_max) = match width {
            1_400.0.. => (1.25, 2.0),
            1_000.0.. => (1.1, 1.25),
            _ => (1.0, 1.25),
        };
        Self { scale_wanted, scale_max, scrolls: true, ..Self::new(width, height) }
    }

    /// The same room for a picture that may be partial. An explainer shows few things, so it draws them larger.
    #[must_use]
    pub const fn for_reveal(self, reveal: &Reveal) -> Self {
        if !reveal.is_partial() {
            return self;
        }
        let scale = (self.width / EXPLAINER_MIN.width).min(self.height / EXPLAINER_MIN.height);
        Self { scale_wanted: scale.max(self.scale_wanted), scale_max: scale.max(self.scale_max), ..self }
    }

    /// Its size at the smallest scale. The units are whole, so that rounding does not give two sizes of a slide different plans.
    pub(crate) fn size_in_units(self) -> Size {
        let units = |pixels: f64| (pixels.max(40.0) / self.scale_min).round();
        Size::new(units(self.width), units(self.height))
    }

    /// The stage of a slide. Slides of the same shape get the same picture, whatever their resolution.
    #[must_use]
    pub const fn slide(width: f64, height: f64) -> Self {
        let unit = (width / SLIDE_MIN.width).min(height / SLIDE_MIN.height).max(1.0);
        Self { width, height, scale_min: unit, scale_wanted: 1.25 * unit, scale_max: 1.5 * unit, scrolls: true }
    }
}
