//! The strip below an exported picture, with the author's caption and any violation.

use view::geometry::{Point, Size};
use view::shapes::Anchor;

use crate::output::svg::portable_markup;
use crate::shapes::color::Color;
use crate::shapes::figure::Drawing;
use crate::shapes::text::Font;

const FONT: Font = Font { size: 19.0, bold: false };
const ALERT_FONT: Font = Font { size: 15.0, bold: true };
/// The space between two lines.
const LEADING: f64 = 7.0;
const MARGIN: f64 = 16.0;

/// Extends a standalone picture downward, and writes an alert and a caption there. Either may be empty.
#[must_use]
pub fn append(picture: &str, alert: &str, caption: &str) -> String {
    let Some(Size { width, height }) = size(picture) else { return picture.to_owned() };
    let mut text = Drawing::default();
    let mut bottom = height;
    for (paragraph, font, color) in [(alert, ALERT_FONT, Color::Fault), (caption, FONT, Color::Ink)] {
        for line in wrap(paragraph, font, width - 2.0 * MARGIN) {
            let line_height = font.size + LEADING;
            text.text(Point::new(width / 2.0, bottom + line_height / 2.0), &line, font, Anchor::Middle, color);
            bottom += line_height;
        }
    }
    if text.figures.is_empty() {
        return picture.to_owned();
    }

    let total = bottom + MARGIN;
    let resized = picture.replacen(&format!("0 0 {width} {height}\""), &format!("0 0 {width} {total}\""), 1);
    // The first two heights are those of the document and of its background.
    let resized = resized.replacen(&format!(" height=\"{height}\""), &format!(" height=\"{total}\""), 2);
    format!("{}{}\n</svg>\n", resized.trim_end().trim_end_matches("</svg>"), portable_markup(&text.figures))
}

fn size(picture: &str) -> Option<Size> {
    let (width, height) = picture.split_once("viewBox=\"0 0 ")?.1.split_once('"')?.0.split_once(' ')?;
    Some(Size::new(width.parse().ok()?, height.parse().ok()?))
}

/// Wraps at spaces, and within text that has none, such as Japanese.
fn wrap(text: &str, font: Font, room: f64) -> Vec<String> {
    let mut lines = Vec::new();
    for words in text.lines().flat_map(|paragraph| font.wrap(paragraph, room)) {
        let mut line = String::new();
        for character in words.chars() {
            if font.width(&format!("{line}{character}")) > room + 1.0 {
                lines.push(std::mem::take(&mut line));
            }
            line.push(character);
        }
        lines.push(line);
    }
    lines
}
