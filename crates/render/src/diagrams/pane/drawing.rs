//! The drawing of a block, as a list of keyed parts.

use std::collections::BTreeMap;

use view::geometry::Point;
use view::pane::Item;
use view::shapes::Anchor;

use super::item::{ITEM_GAP, draw_item, item_key, item_width};
use super::lines::dashes;
use super::plot::Plot;
use super::text::{LINE_HEIGHT, TextStyle, label, text, text_width};
use crate::shapes::figure::{Drawing, Figure, fill, stroke};
use crate::{Color, Rect};

/// The height of a flag's name, in pixels.
pub(super) const FLAG_HEIGHT: f64 = 15.0;

/// Pane data that can be drawn.
pub trait Draw {
    /// Lays it out for `width` pixels: text wraps and axes stretch. Content that does not fit widens the drawing.
    #[must_use]
    fn draw(&self, width: f64) -> BlockDrawing;
}

/// A block as figures. Lengths are pixels.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct BlockDrawing {
    /// Total width.
    pub width: f64,
    /// Total height.
    pub height: f64,
    /// Its parts, in the order in which they are drawn.
    pub parts: Vec<Part>,
    /// The time axis, if the user can seek along it.
    pub times: Option<TimeAxis>,
    /// The number of uses of each key.
    key_counts: BTreeMap<String, u32>,
}

/// A plot area whose horizontal axis is time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TimeAxis {
    /// Its left, top, right and bottom, in pixels.
    pub area: [f64; 4],
    /// The time at the left edge, in µs.
    pub from: u64,
    /// The time at the right edge, in µs.
    pub until: u64,
    /// The present moment, in µs.
    pub now: u64,
}

impl TimeAxis {
    /// Returns the time at `x` in µs, rounded to a millisecond and clamped to the axis.
    #[must_use]
    pub fn at(&self, x: f64) -> u64 {
        let [left, _, right, _] = self.area;
        let share = ((x - left) / (right - left)).clamp(0.0, 1.0);
        let at_ms = (self.from as f64 + (self.until - self.from) as f64 * share) / 1e3;
        (at_ms.round() as u64).saturating_mul(1_000).clamp(self.from, self.until)
    }
}

/// A part of a drawing.
#[derive(Clone, Debug, PartialEq)]
pub struct Part {
    /// A key that is unique in the drawing and stable across redraws.
    pub key: String,
    /// The item shown, or `None` for decorations such as axes.
    pub item: Option<Item>,
    /// The hit area. A zero width means there is none.
    pub area: Rect,
    drawing: Drawing,
}

impl Part {
    /// The figures, back to front.
    #[must_use]
    pub fn figures(&self) -> &[Figure] {
        &self.drawing.figures
    }

    /// Whether the part has a hit area.
    #[must_use]
    pub fn has_room(&self) -> bool {
        self.area.width > 0.0
    }
}

impl BlockDrawing {
    /// Adds a part and returns its drawing. A repeated key gets a numeric suffix.
    pub(super) fn part(&mut self, key: String, item: Option<Item>, area: Rect) -> &mut Drawing {
        let count = self.key_counts.entry(key.clone()).or_default();
        *count += 1;
        let key = if *count == 1 { key } else { format!("{key}~{count}") };
        &mut self.parts.push_mut(Part { key, item, area, drawing: Drawing::default() }).drawing
    }

    /// Adds a part without an item or a hit area.
    pub(super) fn decoration(&mut self, key: &str) -> &mut Drawing {
        self.part(key.to_owned(), None, Rect::default())
    }

    /// Adds a one-line caption, unless it is empty, and returns its height.
    pub(super) fn caption(&mut self, caption: &str) -> f64 {
        if caption.is_empty() {
            return 0.0;
        }
        label(self.decoration("caption"), Point::new(0.0, LINE_HEIGHT / 2.0), caption, Anchor::Start);
        LINE_HEIGHT
    }

    /// Grows the drawing to include this corner.
    pub(super) fn grow_to(&mut self, right: f64, bottom: f64) {
        (self.width, self.height) = (self.width.max(right), self.height.max(bottom));
    }

    /// Draws the playhead, if `now` is on the axis.
    pub(super) fn playhead(&mut self, now: Option<u64>, plot: &Plot) {
        let Plot { left, top, right, bottom, from, until } = *plot;
        let Some(now) = now.filter(|now| (from..=until).contains(now)) else { return };
        let x = plot.x(now);
        let out = self.decoration("now");
        out.line(&plot.vertical(x), stroke(Color::Ink, 1.5));
        out.circle(Point::new(x, bottom), 5.0, fill(Color::Ink).stroke(Color::Panel, 1.5));
        self.times = Some(TimeAxis { area: [left, top, right, bottom], from, until, now });
    }

    /// Draws a labeled, dashed vertical line for each flag, given from left to right.
    ///
    /// Each label has its own row. So that no line crosses a label, labels step down on the right of their lines,
    /// or step up on the left if the last one would not fit.
    pub(super) fn flags(&mut self, flags: &[(f64, String)], width: f64, top: f64, bottom: f64) {
        let room = |name: &str| text_width(name) + 6.0;
        let all_fit_after = flags.last().is_none_or(|(x, name)| x + room(name) <= width);
        let fits_before = |(x, name): &(f64, String)| !all_fit_after && *x >= room(name);
        let count_after = flags.iter().filter(|flag| !fits_before(flag)).count();
        let last = flags.len().saturating_sub(1);

        for (index, flag) in flags.iter().enumerate() {
            let before = fits_before(flag);
            let (x, name) = flag;
            let line = if before { (count_after + last - index).min(last) } else { index };
            let y = top - FLAG_HEIGHT * (last + 1 - line) as f64;
            let (beside, anchor) = if before { (x - 5.0, Anchor::End) } else { (x + 5.0, Anchor::Start) };
            let out = self.decoration(&format!("flag {name}"));
            out.segments(&dashes(Point::new(*x, y + 2.0), Point::new(*x, bottom)), stroke(Color::Ink, 1.5));
            text(out, Point::new(beside, y + FLAG_HEIGHT / 2.0), name, TextStyle::Halo, anchor, Color::Ink);
        }
    }

    /// Adds the items of a cell in a row that starts at `x` and is centered on `y`.
    pub(super) fn cell(&mut self, key: &str, items: &[Item], mut x: f64, y: f64) {
        for item in items {
            let area = Rect::new(x, y - LINE_HEIGHT / 2.0, item_width(item), LINE_HEIGHT);
            draw_item(self.part(format!("{key}/{}", item_key(item)), Some(item.clone()), area), item, Point::new(x, y));
            x += area.width + ITEM_GAP;
        }
    }
}
