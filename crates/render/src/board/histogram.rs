//! A histogram whose columns can be pressed.

use view::geometry::Point;
use view::scene::{Column, Verdict};
use view::shapes::Anchor;

use super::{Hotspot, Picture, SizeRange, cell};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

pub const SIZE: SizeRange = SizeRange { width: 300.0, width_min: 240.0, height: 128.0, height_min: 84.0 };
/// The height of the labels below the columns.
const FOOT_HEIGHT: f64 = 22.0;
/// The height of the count above a column.
const COUNT_HEIGHT: f64 = 16.0;

pub struct HistogramPicture<'a> {
    columns: &'a [Column],
    body: Rect,
    pitch: f64,
}

impl<'a> HistogramPicture<'a> {
    pub fn new(columns: &'a [Column], body: Rect) -> Self {
        Self { columns, body, pitch: body.width / columns.len().max(1) as f64 }
    }

    fn bar(&self, index: usize) -> Rect {
        let most = self.columns.iter().map(|column| column.count).max().unwrap_or(0).max(1) as f64;
        let count = self.columns.get(index).map_or(0, |column| column.count) as f64;
        let height = ((self.body.height - FOOT_HEIGHT - COUNT_HEIGHT) * count / most).max(count.min(1.0) * 2.0);
        let (x, width) = (self.body.x + (index as f64 + 0.5) * self.pitch, (0.7 * self.pitch).min(60.0));
        Rect::new(x - width / 2.0, self.body.bottom() - FOOT_HEIGHT - height, width, height)
    }
}

/// A count with its thousands separated, or rounded to a unit if that does not fit into `room`.
fn count_text(count: u64, room: f64) -> String {
    let mut text = count.to_string();
    for at in (1..text.len()).rev().skip(2).step_by(3) {
        text.insert(at, ',');
    }
    let units = [(1_000_000_000, 'G'), (1_000_000, 'M'), (1_000, 'k')];
    match units.into_iter().find(|(unit, _)| count >= *unit) {
        Some((unit, letter)) if Font::SMALL.width(&text) > room => format!("{}{letter}", (count + unit / 2) / unit),
        _ => text,
    }
}

impl Picture for HistogramPicture<'_> {
    fn draw(&self, out: &mut Drawing, hotspots: &mut Vec<Hotspot>) {
        let base = self.body.bottom() - FOOT_HEIGHT;
        out.line(&[Point::new(self.body.x, base), Point::new(self.body.right(), base)], stroke(Color::Cut, 1.0));
        for (index, column) in self.columns.iter().enumerate() {
            let out = &mut out.scope(&column.label);
            let bar = self.bar(index);
            let (ground, edge) = match column.verdict {
                Verdict::Neutral => (Color::Tint(0), Color::Frame),
                Verdict::Good => (Color::OkGround, Color::Ok),
                Verdict::Bad => (Color::FaultGround, Color::Fault),
            };
            out.rect(bar, 2.0, fill(ground).stroke(edge, 1.0));

            let x = bar.center().x;
            let count = count_text(column.count, self.pitch - 2.0);
            let is_measured = column.count > 0 || column.verdict != Verdict::Neutral;
            if is_measured && Font::SMALL.width(&count) < self.pitch {
                out.text(Point::new(x, bar.y - 9.0), &count, Font::SMALL, Anchor::Middle, Color::Ink);
            }

            let y = base + 12.0;
            let width = Font::SMALL_BOLD.width(&column.label);
            let is_marked = column.verdict == Verdict::Good && width + 20.0 < self.pitch;
            let left = x - width / 2.0 - if is_marked { 10.0 } else { 0.0 };
            if is_marked {
                cell::verdict_mark(out, column.verdict, Point::new(left + width + 12.0, y));
            }
            let ink = if column.press.is_some() { Color::Accent } else { Color::Ink };
            if width < self.pitch {
                out.text(Point::new(left, y), &column.label, Font::SMALL_BOLD, Anchor::Start, ink);
            }
            if let Some(press) = &column.press {
                out.line(&[Point::new(left - 1.0, y + 8.0), Point::new(left + width + 1.0, y + 8.0)], stroke(ink, 1.0));
                hotspots.push(Hotspot::press(press, Rect { x: x - self.pitch / 2.0, width: self.pitch, ..self.body }));
            }
        }
    }

    fn locate(&self, _: usize, column: u64) -> Rect {
        let bar = self.bar((column as usize).min(self.columns.len().saturating_sub(1)));
        Rect { y: bar.y - COUNT_HEIGHT, height: bar.height + COUNT_HEIGHT, ..bar }
    }
}

#[cfg(test)]
mod tests {
    use super::count_text;

    #[test]
    fn counts_are_grouped_or_rounded() {
        assert_eq!([20, 1_458, 155_117_520].map(|it| count_text(it, 99.0)), ["20", "1,458", "155,117,520"]);
        assert_eq!([20, 30_780, 155_117_520].map(|it| count_text(it, 20.0)), ["20", "31k", "155M"]);
    }
}
