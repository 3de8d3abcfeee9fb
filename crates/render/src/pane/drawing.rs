//! Drawings as lists of keyed parts, and the helpers that all blocks use to draw items.

use view::pane::{Item, Mark, Pattern};
use view::shapes::Anchor;

use super::shapes::{Paint, Shape, TextStyle};

/// The side of the square that a mark fills, in pixels.
pub const MARK_SIZE: f64 = 14.0;

/// The height of a line of text, in pixels.
pub(super) const LINE_HEIGHT: f64 = 24.0;

/// The height of a flag's name, in pixels.
pub(super) const FLAG_HEIGHT: f64 = 15.0;

/// Room between two items of one cell, in pixels.
const GAP: f64 = 10.0;

/// Horizontal padding of a text on a background, in pixels.
const PAD: f64 = 8.0;

/// The bar beside a number, in pixels: its width, its width where it is a long one, and its height.
const BAR: (f64, f64, f64) = (46.0, 110.0, 10.0);

/// Pane data that can be drawn.
pub trait Draw {
    /// Lays it out for `width` pixels: text wraps and axes stretch. Content that does not fit widens the drawing.
    #[must_use]
    fn draw(&self, width: f64) -> Drawing;
}

/// A block as shapes. Lengths are pixels.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Drawing {
    /// Total width.
    pub width: f64,
    /// Total height.
    pub height: f64,
    /// Its parts, in the order in which they are drawn.
    pub parts: Vec<Part>,
    /// The time axis, if the user can seek along it.
    pub times: Option<TimeAxis>,
    /// The number of uses of each key, sorted by key.
    key_counts: Vec<(String, u32)>,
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
    /// The shapes, back to front.
    pub shapes: Vec<Shape>,
    /// The hit area as left, top, width and height. A zero width means there is none.
    pub area: [f64; 4],
}

impl Part {
    /// Whether the part has a hit area.
    #[must_use]
    pub fn has_room(&self) -> bool {
        self.area[2] > 0.0
    }
}

impl Drawing {
    /// Adds a part. A repeated key gets a numeric suffix.
    pub(super) fn push(&mut self, key: String, item: Option<Item>, shapes: Vec<Shape>, area: [f64; 4]) {
        let at = self.key_counts.partition_point(|(known, _)| *known < key);
        if self.key_counts.get(at).is_none_or(|(known, _)| *known != key) {
            self.key_counts.insert(at, (key.clone(), 0));
        }
        let count = &mut self.key_counts[at].1;
        *count += 1;
        let key = if *count == 1 { key } else { format!("{key}~{count}") };
        self.parts.push(Part { key, item, shapes, area });
    }

    /// Adds a part without an item or a hit area.
    pub(super) fn decorate(&mut self, key: &str, shapes: Vec<Shape>) {
        self.push(key.to_owned(), None, shapes, [0.0; 4]);
    }

    /// Grows the drawing to include this corner.
    pub(super) fn grow_to(&mut self, right: f64, bottom: f64) {
        (self.width, self.height) = (self.width.max(right), self.height.max(bottom));
    }

    /// Draws the playhead, if `now` is on the axis.
    pub(super) fn playhead(&mut self, now: Option<u64>, (from, until): (u64, u64), area: [f64; 4]) {
        let Some(now) = now.filter(|now| (from..=until).contains(now)) else { return };
        let [left, top, right, bottom] = area;
        let x = left + (now - from) as f64 / (until - from).max(1) as f64 * (right - left);
        let line = Shape::Strokes { lines: vec![[(x, top), (x, bottom)]], stroke: Paint::Ink, width: 1.5 };
        let (fill, stroke) = (Paint::Ink, Paint::Panel);
        self.decorate(
            "now",
            vec![line, Shape::Circle { x, y: bottom, r: 5.0, fill, stroke, width: 1.5, dashed: false }],
        );
        self.times = Some(TimeAxis { area, from, until, now });
    }

    /// Draws a labeled, dashed vertical line for each flag, given from left to right.
    ///
    /// Each label has its own row. So that no line crosses a label, labels step down on the right of their lines,
    /// or step up on the left if the last one would not fit.
    pub(super) fn flags(&mut self, flags: &[(f64, String)], wide: f64, top: f64, bottom: f64) {
        let room = |name: &str| text_width(name, false) + 6.0;
        let right = flags.last().is_none_or(|(x, name)| x + room(name) <= wide);
        let fits_before = |(x, name): &(f64, String)| !right && *x >= room(name);
        let firsts = flags.iter().filter(|flag| !fits_before(flag)).count();
        let last = flags.len().saturating_sub(1);
        for (place, flag) in flags.iter().enumerate() {
            let (before, (x, name)) = (fits_before(flag), flag);
            let line = if before { (firsts + last - place).min(last) } else { place };
            let y = top - FLAG_HEIGHT * (last + 1 - line) as f64;
            let (beside, anchor) = if before { (x - 5.0, Anchor::End) } else { (x + 5.0, Anchor::Start) };
            let shapes = vec![
                Shape::Strokes { lines: dashes((*x, y + 2.0), (*x, bottom)), stroke: Paint::Ink, width: 1.5 },
                text(beside, y + FLAG_HEIGHT / 2.0, name, TextStyle::Remark, anchor, Paint::Ink),
            ];
            self.decorate(&format!("flag {name}"), shapes);
        }
    }

    /// Adds the items of a cell beside each other, from `x` on, in the line whose middle is at `y`.
    pub(super) fn cell(&mut self, key: &str, items: &[Item], mut x: f64, y: f64) {
        for item in items {
            let wide = item_width(item);
            self.push(
                format!("{key}/{}", item_key(item)),
                Some(item.clone()),
                item_shapes(item, x, y),
                [x, y - LINE_HEIGHT / 2.0, wide, LINE_HEIGHT],
            );
            x += wide + GAP;
        }
    }
}

/// Returns an item's key: its id, or else its text.
pub(super) fn item_key(item: &Item) -> String {
    item.id.as_ref().map_or_else(|| item.text.clone(), |id| format!("{id:?}"))
}

/// Estimates a text's width in pixels, generously because fonts differ.
pub(super) fn text_width(text: &str, bold: bool) -> f64 {
    text.chars().count() as f64 * if bold { 7.2 } else { 6.8 }
}

/// Shortens a text to `width` with an ellipsis, or to nothing if fewer than three characters fit.
pub(super) fn ellipsize(text: &str, width: f64) -> String {
    let room = (width / text_width("x", false)) as usize;
    match text.chars().count() {
        count if count <= room => text.to_owned(),
        _ if room < 3 => String::new(),
        _ => text.chars().take(room - 1).chain(['…']).collect(),
    }
}

/// Lines no wider than `width`, broken between words. A word that is wider stands alone.
pub(super) fn wrap_text(text: &str, width: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if text_width(line, false) + text_width(word, false) + 7.0 <= width => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

/// Whether an item has a background, and so needs padding.
fn has_background(item: &Item) -> bool {
    item.ink.hue.is_some() || matches!(item.ink.pattern, Pattern::Tentative | Pattern::Down | Pattern::Off)
}

fn is_bold(item: &Item) -> bool {
    matches!(item.ink.pattern, Pattern::Strong | Pattern::Fault)
}

/// The width of an item's bar, or zero without one.
fn bar_width(item: &Item) -> f64 {
    match (item.filled_ppm, item.due_ppm) {
        (None, _) => 0.0,
        (Some(_), None) => BAR.0,
        (Some(_), Some(_)) => BAR.1,
    }
}

/// The width of an item, including its bar, mark and padding.
pub(super) fn item_width(item: &Item) -> f64 {
    let mark = if item.ink.mark.is_some() { MARK_SIZE + 4.0 } else { 0.0 };
    let bar = if item.filled_ppm.is_some() { bar_width(item) + 6.0 } else { 0.0 };
    let pad = if has_background(item) { 2.0 * PAD } else { 0.0 };
    mark + bar + pad + text_width(&item.text, is_bold(item))
}

/// The width of a row of items, including the gaps.
pub(super) fn cell_width(items: &[Item]) -> f64 {
    items.iter().map(item_width).sum::<f64>() + GAP * items.len().saturating_sub(1) as f64
}

/// A line of text around `y`.
pub(super) fn text(x: f64, y: f64, text: &str, style: TextStyle, anchor: Anchor, fill: Paint) -> Shape {
    Shape::Text { x, y: y + 4.2, text: text.to_owned(), style, anchor, fill }
}

/// The color and style of an item's text.
pub(super) fn text_style(item: &Item) -> (Paint, TextStyle) {
    let fill = match (item.ink.pattern, item.ink.hue) {
        // The stripes have no hue.
        (Pattern::Down | Pattern::Off, _) | (Pattern::Plain | Pattern::Strong | Pattern::Tentative, None) => Paint::Ink,
        (Pattern::Faint, None) => Paint::Mute,
        (Pattern::Fault, None) => Paint::Fault,
        (_, Some(_)) => Paint::OnHue,
    };
    let style = match item.ink.pattern {
        Pattern::Strong | Pattern::Fault => TextStyle::Badge,
        // On stripes a text needs a halo.
        Pattern::Down | Pattern::Off => TextStyle::Remark,
        _ => TextStyle::Label,
    };
    (fill, style)
}

/// Draws an item's background and outline from its pattern and hue. `plain` is the default fill.
pub(super) fn background(item: &Item, [x, y, width, height]: [f64; 4], plain: Paint) -> Vec<Shape> {
    let pill = |fill, stroke| Shape::Pill { x, y, width, height, fill, stroke };
    let fill = item.ink.hue.map_or(plain, |hue| Paint::hue(Some(hue)));
    match item.ink.pattern {
        Pattern::Down | Pattern::Off => vec![pill(Paint::Hatch, Paint::Mute)],
        Pattern::Tentative => {
            let corners = [(x, y), (x + width, y), (x + width, y + height), (x, y + height)];
            let lines = (0..4).flat_map(|side| dashes(corners[side], corners[(side + 1) % 4])).collect();
            vec![
                Shape::Polygon { points: corners.to_vec(), fill, stroke: Paint::None, width: 0.0 },
                Shape::Strokes { lines, stroke: Paint::Ink, width: 1.5 },
            ]
        }
        Pattern::Faint => vec![pill(fill, Paint::Mute)],
        Pattern::Fault => {
            let points = vec![(x, y), (x + width, y), (x + width, y + height), (x, y + height)];
            vec![Shape::Polygon { points, fill, stroke: Paint::Fault, width: 2.5 }]
        }
        Pattern::Plain | Pattern::Strong => vec![pill(fill, Paint::Ink)],
    }
}

/// An item in a line of text whose middle is at `y`.
pub(super) fn item_shapes(item: &Item, mut x: f64, y: f64) -> Vec<Shape> {
    let mut shapes = Vec::new();
    if let Some(ppm) = item.filled_ppm {
        let (wide, high) = (bar_width(item), BAR.2);
        let pill = |width, fill, stroke| Shape::Pill { x, y: y - high / 2.0, width, height: high, fill, stroke };
        let share = f64::from(ppm.min(1_000_000)) / 1e6;
        shapes.push(pill(wide, Paint::Panel, Paint::None));
        if share > 0.0 {
            shapes.push(pill(
                (wide * share).max(high),
                match item.ink.hue {
                    Some(hue) => Paint::hue(Some(hue)),
                    // Its text is bold.
                    None if is_bold(item) => Paint::Fault,
                    None => Paint::Mute,
                },
                Paint::None,
            ));
        }
        shapes.push(pill(wide, Paint::None, Paint::Ink));
        if let Some(due_ppm) = item.due_ppm {
            let due = x + wide * f64::from(due_ppm.min(1_000_000)) / 1e6;
            let lines = [-8.0, -3.0, 2.0].map(|from| [(due, y + from), (due, y + from + 4.0)]).to_vec();
            shapes.push(Shape::Strokes { lines, stroke: Paint::Ink, width: 2.0 });
        }
        x += wide + 6.0;
    }
    let mark = item.ink.mark.map(|mark| (mark, MARK_SIZE + 4.0));
    let own = has_background(item);
    let width = text_width(&item.text, is_bold(item)) + mark.map_or(0.0, |(_, room)| room);
    // A bar has the hue already.
    let (fill, style) = if own && item.filled_ppm.is_none() {
        shapes.extend(background(item, [x, y - 10.0, width + 2.0 * PAD, 20.0], Paint::Panel));
        text_style(item)
    } else {
        let fill = match item.ink.pattern {
            Pattern::Faint => Paint::Mute,
            Pattern::Fault => Paint::Fault,
            _ => Paint::Ink,
        };
        (fill, text_style(item).1)
    };
    if own {
        x += PAD;
    }
    if let Some((mark, room)) = mark {
        shapes.extend(translate(mark_shapes(mark, fill), x, y - MARK_SIZE / 2.0));
        x += room;
    }
    if !item.text.is_empty() {
        shapes.push(text(x, y, &item.text, style, Anchor::Start, fill));
    }
    shapes
}

/// A mark in a square of [`MARK_SIZE`] whose upper left corner is the origin.
#[must_use]
pub fn mark_shapes(mark: Mark, paint: Paint) -> Vec<Shape> {
    let strokes = |lines| Shape::Strokes { lines, stroke: paint, width: 2.0 };
    match mark {
        Mark::Leads => {
            let points = vec![(1.0, 12.0), (0.0, 3.0), (4.0, 7.0), (7.0, 1.5), (10.0, 7.0), (14.0, 3.0), (13.0, 12.0)];
            vec![Shape::Polygon { points, fill: paint, stroke: Paint::None, width: 0.0 }]
        }
        Mark::Yes => vec![strokes(vec![[(2.0, 7.5), (5.5, 11.0)], [(5.5, 11.0), (12.0, 3.0)]])],
        Mark::No => vec![strokes(vec![[(3.0, 3.0), (11.0, 11.0)], [(11.0, 3.0), (3.0, 11.0)]])],
        Mark::Doubt => vec![text(7.0, 7.0, "?", TextStyle::Badge, Anchor::Middle, paint)],
        Mark::Waits => [2.5, 7.0, 11.5]
            .map(|x| Shape::Circle { x, y: 7.0, r: 1.4, fill: paint, stroke: Paint::None, width: 0.0, dashed: false })
            .to_vec(),
    }
}

/// Moves shapes by an offset.
pub(super) fn translate(shapes: Vec<Shape>, by_x: f64, by_y: f64) -> Vec<Shape> {
    let mut shapes = shapes;
    for shape in &mut shapes {
        match shape {
            Shape::Circle { x, y, .. } | Shape::Pill { x, y, .. } | Shape::Text { x, y, .. } => {
                (*x, *y) = (*x + by_x, *y + by_y);
            }
            Shape::Polygon { points, .. } | Shape::Line { points, .. } | Shape::Area { points, .. } => {
                points.iter_mut().for_each(|(x, y)| (*x, *y) = (*x + by_x, *y + by_y));
            }
            Shape::Strokes { lines, .. } => {
                lines.iter_mut().flatten().for_each(|(x, y)| (*x, *y) = (*x + by_x, *y + by_y));
            }
        }
    }
    shapes
}

/// A dashed line as strokes; never more than a hundred of them.
pub(super) fn dashes(from: (f64, f64), to: (f64, f64)) -> Vec<[(f64, f64); 2]> {
    let (dx, dy) = (to.0 - from.0, to.1 - from.1);
    let count = ((dx.hypot(dy) / 7.0) as usize).clamp(1, 100);
    let at = |share: f64| (from.0 + dx * share, from.1 + dy * share);
    (0..count).map(|dash| [at(dash as f64 / count as f64), at((dash as f64 + 0.6) / count as f64)]).collect()
}

/// A line with a head at its end, along these points.
pub(super) fn arrow(points: &[(f64, f64)], stroke: Paint, width: f64, dashed: bool) -> Vec<Shape> {
    let [.., before, tip] = points else { return Vec::new() };
    let angle = (tip.1 - before.1).atan2(tip.0 - before.0);
    let back = |turn: f64, far: f64| (tip.0 - far * (angle + turn).cos(), tip.1 - far * (angle + turn).sin());
    let head = vec![*tip, back(0.45, 10.0), back(-0.45, 10.0)];
    let mut lines: Vec<[(f64, f64); 2]> = points.windows(2).map(|pair| [pair[0], pair[1]]).collect();
    if let Some(last) = lines.last_mut() {
        // The line ends within the head, which would be blunt otherwise.
        last[1] = back(0.0, 6.0);
    }
    if dashed {
        lines = lines.into_iter().flat_map(|[from, to]| dashes(from, to)).collect();
    }
    vec![
        Shape::Strokes { lines, stroke, width },
        Shape::Polygon { points: head, fill: stroke, stroke: Paint::None, width: 0.0 },
    ]
}
