//! The few lines that an explainer writes in place of the lookup field and the card of moved keys.

use view::geometry::Point;
use view::lens::ring::{Scheme, grouped};
use view::shapes::Anchor;

use super::{Model, keys, lookup};
use crate::layout::reveal::Part;
use crate::shapes::color::Color;
use crate::shapes::figure::Drawing;
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

const LARGE: Font = Font { size: 22.0, bold: true };
const PLAIN: Font = Font { size: 15.0, bold: false };
const STRONG: Font = Font { size: 15.0, bold: true };
/// The distance between lines, in font sizes.
const LEADING: f64 = 1.35;

pub struct Line {
    /// What the line tells, which identifies it while its text changes.
    topic: &'static str,
    pub text: String,
    font: Font,
    color: Color,
}

const fn line(topic: &'static str, text: String, font: Font) -> Line {
    Line { topic, text, font, color: Color::Ink }
}

/// The key that is looked up, its hash and its servers, as far as they are shown.
pub fn example(model: &Model<'_>) -> Vec<Line> {
    if !model.shows_example() {
        return Vec::new();
    }
    let key = model.ring.looked_up();
    let mut lines = vec![line("key", key.name.clone(), LARGE)];
    if model.reveal.shows(Part::Hash) {
        let hash = model.ring.scale.map_or(key.position, |scale| scale.position(key.position));
        lines.push(line("hash", format!("hash {}", grouped(hash as usize)), PLAIN));
    }

    let names: Vec<&str> = lookup::shown_replicas(model).into_iter().map(|server| model.name(server)).collect();
    let Some((owner, copies)) = names.split_first() else { return lines };
    if keys::is_unreachable(model, key) {
        lines.push(Line { color: Color::Fault, ..line("owner", "out of reach".to_owned(), STRONG) });
        return lines;
    }

    let servers = model.circle.membership.servers.len();
    let answer = match model.ring.scheme {
        Scheme::Modulo => format!("÷ {servers} leaves remainder {}", key.position as usize % servers),
        _ => format!("belongs to {owner}"),
    };
    lines.push(line("owner", answer, STRONG));
    if !copies.is_empty() {
        lines.push(line("copies", format!("copies on {}", copies.join(", ")), STRONG));
    }
    lines
}

/// The number of keys that have reached a new owner in the latest change, until more keys are added.
pub fn moves(Model { ring, tally, reveal, .. }: &Model<'_>) -> Vec<Line> {
    if !reveal.shows(Part::Moves) || !tally.has_moves(ring) || tally.is_outdated() {
        return Vec::new();
    }
    let moved = tally.keys.iter().filter(|key| key.has_moved()).count();
    let label = if tally.is_preview { "keys would move" } else { "keys moved" };
    vec![line("count", tally.fraction(moved), LARGE), line("unit", label.to_owned(), PLAIN)]
}

fn lines(model: &Model<'_>) -> Vec<Line> {
    let lines = example(model).into_iter().chain(moves(model));
    lines.map(|line| Line { text: model.stage.renames.reword(&line.text), ..line }).collect()
}

pub fn height(model: &Model<'_>) -> f64 {
    lines(model).iter().map(|line| LEADING * line.font.size).sum()
}

/// Writes the lines around a center. One that is wider than `width` gets the smallest font.
pub fn draw(model: &Model<'_>, center: Point, width: f64, taken: &mut Vec<Rect>) -> Drawing {
    let mut out = Drawing::default();
    let mut top = center.y - height(model) / 2.0;
    for Line { topic, text, mut font, color } in lines(model) {
        let pitch = LEADING * font.size;
        if font.width(&text) > width {
            font.size = Font::SMALL.size;
        }
        let rect = Rect::around(Point::new(center.x, top + pitch / 2.0), font.width(&text), pitch);
        out.scope(topic).text(rect.center(), &text, font, Anchor::Middle, color);
        taken.push(rect);
        top += pitch;
    }
    out
}
