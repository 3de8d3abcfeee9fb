//! Measures and draws an item: its bar, background, mark and text.

use view::geometry::Point;
use view::pane::{Item, Mark, Pattern};
use view::shapes::Anchor;

use super::lines::dashed_box;
use super::text::{TextStyle, bold_width, text, text_width};
use crate::shapes::figure::{Drawing, Figure, Style, fill, stroke};
use crate::{Color, Rect};

/// The side of the square that a mark fills, in pixels.
pub(super) const MARK_SIZE: f64 = 14.0;
/// The width of a mark with the space after it.
pub(super) const MARK_ADVANCE: f64 = MARK_SIZE + 4.0;
/// The least width and height of a pointer target, in pixels.
pub(super) const TARGET_SIZE: f64 = 24.0;
/// The largest corner radius of an item's background, in pixels.
pub(super) const PILL_RADIUS: f64 = 14.0;
/// The gap between two items of one cell, in pixels.
pub(super) const ITEM_GAP: f64 = 10.0;
/// Horizontal padding of a text on a background, in pixels.
const PAD: f64 = 8.0;
const BAR_WIDTH: f64 = 46.0;
/// The width of a bar with a target line.
const LONG_BAR_WIDTH: f64 = 110.0;
const BAR_HEIGHT: f64 = 10.0;

/// Returns an item's key: its id, or else its text.
pub(super) fn item_key(item: &Item) -> String {
    item.id.as_ref().map_or_else(|| item.text.clone(), |id| format!("{id:?}"))
}

/// Whether an item has a background, and so needs padding.
fn has_background(item: &Item) -> bool {
    item.style.hue.is_some() || matches!(item.style.pattern, Pattern::Tentative | Pattern::Down | Pattern::Off)
}

fn is_bold(item: &Item) -> bool {
    matches!(item.style.pattern, Pattern::Strong | Pattern::Fault)
}

/// The width of an item's bar, or zero without one.
fn bar_width(item: &Item) -> f64 {
    match (item.filled_ppm, item.due_ppm) {
        (None, _) => 0.0,
        (Some(_), None) => BAR_WIDTH,
        (Some(_), Some(_)) => LONG_BAR_WIDTH,
    }
}

/// The width of an item, including its bar, mark and padding.
pub(super) fn item_width(item: &Item) -> f64 {
    let mark = if item.style.mark.is_some() { MARK_ADVANCE } else { 0.0 };
    let bar = if item.filled_ppm.is_some() { bar_width(item) + 6.0 } else { 0.0 };
    let pad = if has_background(item) { 2.0 * PAD } else { 0.0 };
    mark + bar + pad + if is_bold(item) { bold_width(&item.text) } else { text_width(&item.text) }
}

/// The width of a row of items, including the gaps.
pub(super) fn cell_width(items: &[Item]) -> f64 {
    items.iter().map(item_width).sum::<f64>() + ITEM_GAP * items.len().saturating_sub(1) as f64
}

/// The color and style of an item's text.
pub(super) fn text_style(item: &Item) -> (Color, TextStyle) {
    let color = match (item.style.pattern, item.style.hue) {
        // The stripes have no hue.
        (Pattern::Down | Pattern::Off, _) | (Pattern::Plain | Pattern::Strong | Pattern::Tentative, None) => Color::Ink,
        (Pattern::Faint, None) => Color::Mute,
        (Pattern::Fault, None) => Color::Fault,
        (_, Some(_)) => Color::OnHue,
    };
    let style = match item.style.pattern {
        Pattern::Strong | Pattern::Fault => TextStyle::Bold,
        // On stripes a text needs a halo.
        Pattern::Down | Pattern::Off => TextStyle::Halo,
        _ => TextStyle::Plain,
    };
    (color, style)
}

/// Draws an item's background and outline from its pattern and hue.
pub(super) fn background(out: &mut Drawing, item: &Item, area: Rect) {
    match item.style.pattern {
        Pattern::Tentative => dashed_box(out, area, item.style.hue.map_or(Color::Panel, Color::Hue)),
        Pattern::Fault => out.polygons(&[area.corners().into()], background_style(item)),
        _ => out.rect(area, PILL_RADIUS, background_style(item)),
    }
}

/// The fill and solid outline of an item's background.
pub(super) fn background_style(item: &Item) -> Style {
    let hue = fill(item.style.hue.map_or(Color::Panel, Color::Hue));
    match item.style.pattern {
        Pattern::Down | Pattern::Off => fill(Color::Hatch).stroke(Color::Mute, 1.5),
        Pattern::Faint => hue.stroke(Color::Mute, 1.5),
        Pattern::Fault => hue.stroke(Color::Fault, 2.5),
        Pattern::Plain | Pattern::Strong | Pattern::Tentative => hue.stroke(Color::Ink, 1.5),
    }
}

/// Draws an item that starts at `x` and is centered on `y`.
pub(super) fn draw_item(out: &mut Drawing, item: &Item, Point { mut x, y }: Point) {
    let (mut color, style) = text_style(item);
    if let Some(filled_ppm) = item.filled_ppm {
        draw_bar(out, item, filled_ppm, Point::new(x, y));
        x += bar_width(item) + 6.0;
        // The bar has the hue, so the text has no background.
        color = match item.style.pattern {
            Pattern::Faint => Color::Mute,
            Pattern::Fault => Color::Fault,
            _ => Color::Ink,
        };
    } else if has_background(item) {
        background(out, item, Rect::new(x, y - 10.0, item_width(item), 20.0));
    }

    if has_background(item) {
        x += PAD;
    }
    if let Some(mark) = item.style.mark {
        draw_mark(out, mark, Point::new(x, y), color);
        x += MARK_ADVANCE;
    }
    text(out, Point::new(x, y), &item.text, style, Anchor::Start, color);
}

fn draw_bar(out: &mut Drawing, item: &Item, filled_ppm: u32, Point { x, y }: Point) {
    let bar = Rect::new(x, y - BAR_HEIGHT / 2.0, bar_width(item), BAR_HEIGHT);
    let length = |ppm: u32| bar.width * f64::from(ppm.min(1_000_000)) / 1e6;
    out.rect(bar, PILL_RADIUS, fill(Color::Panel));
    if filled_ppm > 0 {
        let color = item.style.hue.map_or(if is_bold(item) { Color::Fault } else { Color::Mute }, Color::Hue);
        out.rect(Rect { width: length(filled_ppm).max(BAR_HEIGHT), ..bar }, PILL_RADIUS, fill(color));
    }
    out.rect(bar, PILL_RADIUS, stroke(Color::Ink, 1.5));
    if let Some(due_ppm) = item.due_ppm {
        let x = x + length(due_ppm);
        out.line(&[Point::new(x, y - 8.0), Point::new(x, y + 6.0)], stroke(Color::Ink, 2.0).dashed(&[4.0, 1.0]));
    }
}

/// Returns a mark in a square of 14 pixels whose top left corner is the origin.
#[must_use]
pub fn mark_figures(mark: Mark) -> Vec<Figure> {
    let mut out = Drawing::default();
    draw_mark(&mut out, mark, Point::new(0.0, MARK_SIZE / 2.0), Color::Ink);
    out.figures
}

/// Draws a mark that starts at `x` and is centered on `y`.
pub(super) fn draw_mark(out: &mut Drawing, mark: Mark, Point { x, y }: Point, color: Color) {
    let at = |dx: f64, dy: f64| Point::new(x + dx, y - MARK_SIZE / 2.0 + dy);
    let line = stroke(color, 2.0);
    match mark {
        Mark::Leads => {
            let crown = [(1.0, 12.0), (0.0, 3.0), (4.0, 7.0), (7.0, 1.5), (10.0, 7.0), (14.0, 3.0), (13.0, 12.0)];
            out.polygons(&[crown.map(|(dx, dy)| at(dx, dy)).into()], fill(color));
        }
        Mark::Yes => out.segments(&[[at(2.0, 7.5), at(5.5, 11.0)], [at(5.5, 11.0), at(12.0, 3.0)]], line),
        Mark::No => out.segments(&[[at(3.0, 3.0), at(11.0, 11.0)], [at(11.0, 3.0), at(3.0, 11.0)]], line),
        Mark::Doubt => text(out, at(7.0, 7.0), "?", TextStyle::Bold, Anchor::Middle, color),
        Mark::Waits => {
            for dx in [2.5, 7.0, 11.5] {
                out.circle(at(dx, 7.0), 1.4, fill(color));
            }
        }
    }
}
