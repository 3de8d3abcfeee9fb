//! Measures and draws the text of panes.

use view::geometry::Point;
use view::shapes::Anchor;

use crate::Color;
use crate::shapes::figure::{Drawing, Figure, StyleClass};

/// The height of a line of text, in pixels.
pub(super) const LINE_HEIGHT: f64 = 24.0;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum TextStyle {
    Plain,
    Bold,
    Halo,
}

/// Draws a line of text centered on `y`.
pub(super) fn text(out: &mut Drawing, at: Point, text: &str, style: TextStyle, anchor: Anchor, fill: Color) {
    let weight = if style == TextStyle::Bold { 600 } else { 400 };
    let class = (style == TextStyle::Halo).then_some(StyleClass::Halo);
    if !text.is_empty() {
        let Point { x, y } = at.moved(0.0, 4.2);
        let key = out.owner.shape();
        out.figures.push(Figure::Text { key, x, y, text: text.to_owned(), size: 12.0, weight, anchor, fill, class });
    }
}

/// Draws secondary text, such as a caption or an axis label.
pub(super) fn label(out: &mut Drawing, at: Point, content: &str, anchor: Anchor) {
    text(out, at, content, TextStyle::Plain, anchor, Color::Mute);
}

/// Estimates a text's width in pixels, generously because fonts differ.
pub(super) fn text_width(text: &str) -> f64 {
    text.chars().count() as f64 * 6.8
}

pub(super) fn bold_width(text: &str) -> f64 {
    text.chars().count() as f64 * 7.2
}

/// Shortens a text to `width` with an ellipsis, or to nothing if fewer than three characters fit.
pub(super) fn ellipsize(text: &str, width: f64) -> String {
    let room = (width / text_width("x")) as usize;
    match text.chars().count() {
        count if count <= room => text.to_owned(),
        _ if room < 3 => String::new(),
        _ => text.chars().take(room - 1).chain(['…']).collect(),
    }
}

/// Wraps a text to `width` at spaces. A longer word gets a line of its own.
pub(super) fn wrap_text(text: &str, width: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if text_width(line) + text_width(word) + 7.0 <= width => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}
