//! The shapes and paints that panes are drawn with.

use view::shapes::{Anchor, HUES};

/// A semantic color, resolved by the theme.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Paint {
    /// No paint.
    None,
    /// Text, outlines.
    Ink,
    /// Secondary text, timers, what is down.
    Mute,
    /// The ground that nodes are cut out of.
    Panel,
    /// The ground of the stage.
    Ground,
    /// Diagonal stripes: crashed.
    Hatch,
    /// A fault.
    Fault,
    /// Dark ink on a hue, in both themes.
    OnHue,
    /// The color of a term, ballot or shard; index below [`HUES`].
    Hue(u32),
}

impl Paint {
    /// The hue of a term; consecutive terms differ, and grey stands for none.
    #[must_use]
    pub const fn hue(of: Option<u32>) -> Self {
        match of {
            Some(number) => Self::Hue(number % HUES),
            None => Self::Mute,
        }
    }

    /// The name that themes use.
    #[must_use]
    pub fn name(self) -> &'static str {
        const NAMES: [&str; HUES as usize] = ["hue-0", "hue-1", "hue-2", "hue-3", "hue-4", "hue-5", "hue-6"];
        match self {
            Self::None => "none",
            Self::Ink => "ink",
            Self::Mute => "mute",
            Self::Panel => "panel",
            Self::Ground => "ground",
            Self::Hatch => "hatch",
            Self::Fault => "fault",
            Self::OnHue => "on-hue",
            Self::Hue(index) => NAMES[(index % HUES) as usize],
        }
    }
}

/// The style of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextStyle {
    /// Plain text.
    Label,
    /// Bold text.
    Badge,
    /// Text with a halo.
    Remark,
}

/// The largest radius at the corners of a [`Shape::Pill`].
pub const PILL_RADIUS: f64 = 14.0;

/// A drawing primitive, in pixels.
#[derive(Clone, Debug, PartialEq)]
pub enum Shape {
    /// A disk with an outline.
    Circle { x: f64, y: f64, r: f64, fill: Paint, stroke: Paint, width: f64, dashed: bool },
    /// A closed polygon with an outline.
    Polygon { points: Vec<(f64, f64)>, fill: Paint, stroke: Paint, width: f64 },
    /// Strokes between pairs of points.
    Strokes { lines: Vec<[(f64, f64); 2]>, stroke: Paint, width: f64 },
    /// A line through these points; a number other than 0 stands for a pattern of dashes ([`dash_array`]).
    Line { points: Vec<(f64, f64)>, stroke: Paint, width: f64, dash: usize },
    /// A translucent polygon ([`AREA_OPACITY`]).
    Area { points: Vec<(f64, f64)>, fill: Paint },
    /// A rectangle around a text, round at its ends where it holds one line; see [`PILL_RADIUS`].
    Pill { x: f64, y: f64, width: f64, height: f64, fill: Paint, stroke: Paint },
    /// One line of text; `y` is the baseline.
    Text { x: f64, y: f64, text: String, style: TextStyle, anchor: Anchor, fill: Paint },
}

/// The opacity of a [`Shape::Area`].
pub const AREA_OPACITY: f64 = 0.15;

/// Returns the `stroke-dasharray` of a numbered pattern. Pattern 0 is solid, and patterns repeat.
#[must_use]
pub const fn dash_array(number: usize) -> Option<&'static str> {
    const PATTERNS: [Option<&str>; 7] =
        [None, Some("12 3"), Some("5 3"), Some("2 3"), Some("10 3 2 3"), Some("7 3 2 3 2 3"), Some("2 6")];
    PATTERNS[number % PATTERNS.len()]
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn every_paint_has_a_color() {
        let plain = [Paint::Ink, Paint::Mute, Paint::Panel, Paint::Ground, Paint::Fault, Paint::OnHue];
        for paint in plain.into_iter().chain((0..HUES).map(Paint::Hue)) {
            assert!(view::Theme::Light.colours().any(|(name, _)| name == paint.name()), "{paint:?}");
        }
    }
}
