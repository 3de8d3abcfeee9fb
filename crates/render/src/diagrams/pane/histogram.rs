//! Draws histograms, with a flag for each percentile.

use view::geometry::Point;
use view::pane::{Histogram, Limit, format_value, ticks};
use view::shapes::Anchor;

use super::drawing::{BlockDrawing, Draw, FLAG_HEIGHT};
use super::plot::{RIGHT_MARGIN, WIDTH_MIN, caption_lines, grid_line, value_ticks};
use super::text::{LINE_HEIGHT, label, text_width};
use crate::Color;
use crate::shapes::figure::{fill, stroke};

/// The height of the highest bar, in pixels.
const PLOT_HEIGHT: f64 = 84.0;
/// Room for the labels of the axis, in pixels.
const AXIS_HEIGHT: f64 = 22.0;
/// The least width of a bar, in pixels.
const MIN_BAR_WIDTH: f64 = 7.0;

impl Draw for Histogram {
    fn draw(&self, width: f64) -> BlockDrawing {
        let mut drawing = BlockDrawing::default();
        let caption = caption_lines(&self.caption, &self.unit, width);
        let out = drawing.decoration("caption");
        for (index, line) in caption.iter().enumerate() {
            label(out, Point::new(0.0, LINE_HEIGHT * (index as f64 + 0.5)), line, Anchor::Start);
        }

        let top = LINE_HEIGHT * caption.len() as f64 + FLAG_HEIGHT * self.marks.len() as f64 + 4.0;
        let bottom = top + PLOT_HEIGHT;
        let width = width.max(WIDTH_MIN);
        let bars = self.bars(((width - 40.0) / MIN_BAR_WIDTH) as usize);
        let count_max = bars.counts.iter().copied().fold(1.0, f64::max);
        let left = text_width(&format!("{count_max:.0}")) + 10.0;
        let right = width - RIGHT_MARGIN;
        let x = |share: f64| left + share * (right - left);
        for count in ticks(0, count_max as i64, 3) {
            let y = bottom - count as f64 / count_max * PLOT_HEIGHT;
            let out = drawing.decoration(&format!("count {count}"));
            grid_line(out, Point::new(left, y), right, &count.to_string());
        }

        let step = (right - left) / bars.counts.len() as f64;
        let bar = |(index, count): (usize, &f64)| {
            let from = left + step * index as f64;
            let y = bottom - count / count_max * PLOT_HEIGHT;
            let until = from + step - (step / 4.0).min(1.0);
            [Point::new(from, bottom), Point::new(from, y), Point::new(until, y), Point::new(until, bottom)]
        };
        let points: Vec<Point> = bars.counts.iter().enumerate().flat_map(bar).collect();
        drawing.decoration("bars").polygons(&[points], fill(Color::Mute));

        let tick_values = value_ticks(self.scale, bars.low, bars.high, ((right - left) / 44.0).clamp(2.0, 12.0) as u32);
        let mut next_label_left = 0.0;
        for value in tick_values {
            let at = x(self.position(value, &bars));
            let content = format_value(value, self.decimals, false);
            let half = text_width(&content) / 2.0;
            let out = drawing.decoration(&format!("value {value}"));
            out.line(&[Point::new(at, bottom), Point::new(at, bottom + 4.0)], stroke(Color::Mute, 1.0));
            // Skip a label that would overlap the previous one.
            if at - half >= next_label_left {
                label(out, Point::new(at.min(width - half), bottom + 13.0), &content, Anchor::Middle);
                next_label_left = at + half + 5.0;
            }
        }

        let flag = |mark: &Limit| {
            (x(self.position(mark.value, &bars)), format!("{} {}", mark.item.text, self.value_label(mark.value)))
        };
        drawing.flags(&self.marks.iter().map(flag).collect::<Vec<_>>(), width, top, bottom);
        drawing.grow_to(width, bottom + AXIS_HEIGHT);
        drawing
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Figure;

    #[test]
    fn names_of_marks_stay_in_the_picture_and_apart() {
        let mark = |value| Limit { value, ..Limit::default() };
        for (width, values) in [(200.0, [990, 995, 1_000]), (280.0, [3, 500, 1_000]), (900.0, [1, 2, 1_000])] {
            let marks = values.map(mark).to_vec();
            let drawing = Histogram { marks, reach: (0, 1_000), ..Histogram::default() }.draw(width);
            let names = drawing.parts.iter().filter(|part| part.key.starts_with("flag")).map(|part| &part.figures()[1]);
            let mut lines: Vec<f64> = Vec::new();
            for name in names {
                let Figure::Text { x, y, text, anchor, .. } = name else { panic!("{name:?} is no name") };
                let wide = text_width(text);
                let left = if *anchor == Anchor::End { x - wide } else { *x };
                assert!(left >= 0.0 && left + wide <= drawing.width, "{text} at {x} of {width}");
                lines.push(*y);
            }
            lines.sort_by(f64::total_cmp);
            assert!(lines.len() == 3 && lines.windows(2).all(|pair| pair[1] - pair[0] >= 14.0), "{lines:?}");
        }
    }
}
