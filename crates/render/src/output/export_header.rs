//! The strip above an exported picture: its caption and its headlines. Its height does not depend on their text, so that all frames of
//! an animation have the same layout.

use view::geometry::Point;
use view::scene::{Callout, Headline};
use view::shapes::Anchor;

use crate::draw::{HEADLINE_HEIGHT, headline_text_width};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

pub const HEADLINE_PITCH: f64 = 192.0;
/// The height of the row of headlines above a figure's stage, in pixels.
pub const HEADLINES_HEIGHT: f64 = HEADLINE_HEIGHT + 4.0;
/// The least and the usual space between two headlines, in pixels.
const HEADLINE_GAP: f64 = 10.0;
const ROOMY_HEADLINE_GAP: f64 = 32.0;
/// The least width of a caption beside the headlines. A narrower caption also has smaller text.
const WIDE_CAPTION: f64 = 500.0;
const MARGIN: f64 = 14.0;
const TOP: f64 = 8.0;
const LINE_SPACING: f64 = 1.3;
/// The widths of the longest title and text that a callout may have, in font sizes.
const TITLE_EMS: f64 = 26.0;
const TEXT_EMS: f64 = 50.0;

/// Whether a picture has the scene's callout as its caption, and a halo around the callout's target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Caption {
    /// It has room for one, even while there is no callout.
    Shown,
    /// It is a thumbnail, or the page has the caption.
    Hidden,
}

impl Caption {
    /// The height that it and so many headlines add to a picture, in pixels.
    #[must_use]
    pub fn height(self, width: f64, headlines: usize) -> f64 {
        Header::new(width, headlines, self).height
    }
}

/// The places of a centered row of headlines above a stage of this width. One without a sparkline is as wide as its text.
pub fn headline_row(headlines: &[Headline], width: f64) -> impl Iterator<Item = Rect> {
    let count = headlines.len() as f64;
    let full_width = HEADLINE_PITCH.min(((width - HEADLINE_GAP) / count).floor()) - HEADLINE_GAP;
    let width_of = move |headline: &Headline| {
        if headline.history.is_empty() { headline_text_width(headline).ceil().min(full_width) } else { full_width }
    };
    let total: f64 = headlines.iter().map(width_of).sum();
    let gap = ((width - total) / (count + 1.0)).floor().clamp(HEADLINE_GAP, ROOMY_HEADLINE_GAP);

    let mut left = ((width - total - gap * (count - 1.0)) / 2.0).round();
    headlines.iter().map(move |headline| {
        let rect = Rect::new(left, -HEADLINES_HEIGHT, width_of(headline), HEADLINE_HEIGHT);
        left = rect.right() + gap;
        rect
    })
}

/// The layout of the strip, in pixels.
pub struct Header {
    pub height: f64,
    pub headlines_top: f64,
    pub headline_pitch: f64,
    caption_width: f64,
}

impl Header {
    pub fn new(width: f64, headlines: usize, caption: Caption) -> Self {
        let headline_pitch = HEADLINE_PITCH.min(((width - 8.0) / headlines.max(1) as f64).floor());
        let whole = (width - 2.0 * MARGIN).max(100.0);
        let beside = whole - headline_pitch * headlines as f64;
        let caption_width = if beside >= WIDE_CAPTION { beside } else { whole };

        let heights = paragraphs(caption_width).map(|(font, lines)| LINE_SPACING * font.size * lines as f64);
        let caption_height = if caption == Caption::Shown { (1.5 * TOP + heights[0] + heights[1]).ceil() } else { 0.0 };
        let headlines_top = TOP + if beside >= WIDE_CAPTION { 0.0 } else { caption_height };
        let headlines_bottom = if headlines == 0 { 0.0 } else { headlines_top + HEADLINE_HEIGHT + 2.0 };
        Self { height: caption_height.max(headlines_bottom), headlines_top, headline_pitch, caption_width }
    }

    pub fn caption(&self, callout: &Callout) -> Vec<Figure> {
        let mut out = Drawing::default();
        let mut top = TOP;
        let texts = [(&callout.title, Color::Ink), (&callout.text, Color::Mute)];
        for ((text, color), (font, lines_max)) in texts.into_iter().zip(paragraphs(self.caption_width)) {
            let mut lines = font.wrap(text, self.caption_width);
            // Custom names can make a text longer than the limit.
            if lines.len() > lines_max {
                let rest = lines.split_off(lines_max - 1).join(" ");
                lines.push(font.shorten(&rest, self.caption_width));
            }
            for line in lines {
                out.text(Point::new(MARGIN, top + LINE_SPACING * font.size / 2.0), &line, font, Anchor::Start, color);
                top += LINE_SPACING * font.size;
            }
        }
        out.figures
    }
}

/// The font and the number of lines of the title and of the text.
fn paragraphs(width: f64) -> [(Font, usize); 2] {
    let (title_size, text_size) = if width >= WIDE_CAPTION { (19.0, 14.0) } else { (16.0, 13.0) };
    let title = Font { size: title_size, bold: true };
    let text = Font { size: text_size, bold: false };
    [(title, TITLE_EMS), (text, TEXT_EMS)].map(|(font, ems)| (font, (ems * font.size / width).ceil() as usize))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headlines_are_centered_and_only_a_sparkline_takes_the_full_width() {
        let plain = Headline { label: "Quorum".into(), value: "2".to_owned(), ..Headline::default() };
        let with_sparkline = Headline { history: vec![1, 2], ..plain.clone() };
        let row: Vec<Rect> = headline_row(&[plain, with_sparkline], 800.0).collect();
        assert!(row[0].width < 80.0 && row[1].width == HEADLINE_PITCH - HEADLINE_GAP);
        assert_eq!(row[1].x - row[0].right(), ROOMY_HEADLINE_GAP);
        assert!((row[0].x - (800.0 - row[1].right())).abs() <= 1.0);
    }
}
