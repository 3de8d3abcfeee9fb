//! Code with a program counter, above its values.

use view::geometry::Point;
use view::scene::Listing;
use view::shapes::Anchor;

use super::{Hotspot, Picture, SizeRange};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::marks;
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

const LINE_HEIGHT: f64 = 19.0;
const VALUE_HEIGHT: f64 = 25.0;
const STATUS_HEIGHT: f64 = 20.0;
const PADDING: f64 = 4.0;
/// The number of lines that are kept where there is little room.
const LINES_MIN: usize = 3;

fn height(listing: &Listing, lines: usize) -> f64 {
    lines as f64 * LINE_HEIGHT + listing.rows.len() as f64 * VALUE_HEIGHT + STATUS_HEIGHT + 2.0 * PADDING
}

pub fn size(listing: &Listing) -> SizeRange {
    let lines = listing.lines.len();
    let (width, width_min) = if lines == 0 { (140.0, 92.0) } else { (180.0, 126.0) };
    SizeRange { width, width_min, height: height(listing, lines), height_min: height(listing, lines.min(LINES_MIN)) }
}

pub struct ListingPicture<'a> {
    listing: &'a Listing,
    /// The box, without the status.
    frame: Rect,
    /// The number of lines in view.
    count: usize,
}

impl<'a> ListingPicture<'a> {
    pub fn new(listing: &'a Listing, body: Rect) -> Self {
        let count = (((body.height - height(listing, 0) + 0.5) / LINE_HEIGHT) as usize).min(listing.lines.len());
        Self { listing, frame: Rect { height: height(listing, count) - STATUS_HEIGHT, ..body }, count }
    }

    fn value_line(&self, row: usize) -> Rect {
        let top = self.frame.y + PADDING + self.count as f64 * LINE_HEIGHT + row as f64 * VALUE_HEIGHT;
        Rect::new(self.frame.x + 8.0, top + 1.0, self.frame.width - 14.0, VALUE_HEIGHT)
    }

    /// Draws the lines around the current one.
    fn code(&self, out: &mut Drawing) {
        let Self { listing: Listing { lines, current, hue, .. }, frame, .. } = *self;
        let first = current.unwrap_or(0).saturating_sub(self.count / 2).min(lines.len() - self.count);
        for (row, line) in lines[first..first + self.count].iter().enumerate() {
            let top = frame.y + PADDING + row as f64 * LINE_HEIGHT;
            let strip = Rect::new(frame.x + 1.0, top, frame.width - 2.0, LINE_HEIGHT);
            let y = strip.center().y;
            let is_current = *current == Some(first + row);
            if is_current {
                out.rect(strip, 0.0, fill(hue.map_or(Color::Chip, Color::Tint)));
                let left = Point::new(frame.x, y);
                out.line(&[left.moved(6.0, -4.5), left.moved(13.0, 0.0), left.moved(6.0, 4.5)], fill(Color::Ink));
            }

            let indent = 18.0 + 5.0 * (line.len() - line.trim_start().len()) as f64;
            let (font, ink) = if is_current { (Font::SMALL_BOLD, Color::Ink) } else { (Font::SMALL, Color::Mute) };
            let text = font.shorten(line.trim(), frame.width - indent - 4.0);
            out.scope(first + row).text(Point::new(frame.x + indent, y), &text, font, Anchor::Start, ink);
        }
    }
}

impl Picture for ListingPicture<'_> {
    fn draw(&self, out: &mut Drawing, _: &mut Vec<Hotspot>) {
        let frame = self.frame;
        if let Some(status) = &self.listing.status {
            let whole = Rect { height: frame.height + STATUS_HEIGHT, ..frame };
            out.rect(whole, 8.0, fill(marks::status_colors(status.kind).0).stroke(Color::Frame, 1.3));
            marks::status_text(out, status, Rect { y: frame.bottom(), height: STATUS_HEIGHT, ..frame });
        }
        let bottom_radius = if self.listing.status.is_some() { 0.0 } else { 8.0 };
        out.rect_with_radii(frame, 8.0, bottom_radius, fill(Color::Panel).stroke(Color::Frame, 1.3));
        self.code(out);

        for (index, row) in self.listing.rows.iter().enumerate() {
            let out = &mut out.scope(index);
            let line = self.value_line(index);
            if index == 0 && self.count > 0 {
                let divider = [frame.x + 1.0, frame.right() - 1.0].map(|x| Point::new(x, line.y));
                out.line(&divider, stroke(Color::Line, 1.0));
            }
            let y = line.center().y + 1.0;
            // A value gives up its icon before the row gives up its label.
            let chip_width = Font::BODY_BOLD.width(&row.value) + marks::CHIP_PADDING;
            let room = (line.width - Font::SMALL.width(&row.label) - 4.0).max(chip_width);
            let used = marks::value(out, row, Point::new(line.right(), y), Anchor::End, room.min(line.width));
            let label = Font::SMALL.whole_or_first_word(&row.label, line.width - used - 3.0).unwrap_or_default();
            out.text(Point::new(line.x, y), label, Font::SMALL, Anchor::Start, Color::Mute);
        }
    }

    fn locate(&self, row: usize, _: u64) -> Rect {
        if row >= self.listing.rows.len() {
            return self.frame;
        }
        let line = self.value_line(row);
        Rect { x: line.right() - 42.0, width: 42.0, y: line.y + 2.0, height: line.height - 3.0 }
    }
}
