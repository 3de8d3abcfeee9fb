//! Draws the cards beside the ring: the keys per server and the keys that moved.

use view::geometry::Point;
use view::lens::ring::{Scheme, grouped};
use view::shapes::Anchor;

use super::paths::merged;
use super::tally::Load;
use super::{Model, keys};
use crate::layout::reveal::Part;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// A smaller card than this has no frame and a small title.
const FRAMED_SIZE_MIN: f64 = 118.0;
/// The height of a line of small text.
const LINE_HEIGHT: f64 = 14.0;
/// If the dots of moved keys would be closer than this, a bar replaces them.
const DOT_PITCH_MIN: f64 = 6.0;

/// Draws a card's frame and the first of its titles that fits. Returns the room for its content.
fn draw_frame(out: &mut Drawing, model: &Model<'_>, card: Rect, titles: &[&str]) -> Rect {
    let (inner, font, title_height) = if card.height.min(card.width) >= FRAMED_SIZE_MIN {
        out.rect(card, 12.0, fill(Color::Panel).stroke(Color::Line, 1.0));
        (card.grown(if card.height < 170.0 { -10.0 } else { -16.0 }), Font::NAME, 24.0)
    } else {
        (Rect::around(card.center(), card.width - 8.0, card.height), Font::SMALL_BOLD, LINE_HEIGHT)
    };
    let mut titles = titles.iter().map(|title| model.stage.renames.reword_rest(title));
    if let Some(title) = titles.find(|title| font.width(title) <= inner.width) {
        out.text(Point::new(inner.x, inner.y + LINE_HEIGHT / 2.0), &title, font, Anchor::Start, Color::Ink);
    }
    Rect { y: inner.y + title_height, height: inner.height - title_height, ..inner }
}

/// The keys per server: a row for each server if there is room, and otherwise a column.
pub fn loads(model: &Model<'_>) -> Drawing {
    let mut out = Drawing::of("loads");
    let (Some(card), true) = (model.frame.loads, model.reveal.shows(Part::Bars)) else { return out };
    let title = if model.ring.count > 1 { "Keys owned per server" } else { "Keys per server" };
    let room = draw_frame(&mut out, model, card, &[title, "Keys owned"]);

    let loads = model.loads();
    // The number of keys at the end of the axis.
    let most = loads.iter().map(|it| (it.keys.max(it.keys_before) as f64).max(1.5 * it.fair)).fold(1.0, f64::max);
    let mut bars = Drawing::default();
    let mut fair_marks = Drawing::default();
    if (loads.len() + 1) as f64 * (LINE_HEIGHT + 1.0) <= room.height {
        load_rows(&mut bars, &mut fair_marks, model, &loads, most, room);
    } else {
        load_columns(&mut bars, &mut fair_marks, model, &loads, most, room);
    }
    out.figures.extend(merged(bars).into_iter().chain(merged(fair_marks)));
    out
}

fn name_color(model: &Model<'_>, load: &Load) -> Color {
    if model.is_unavailable(load.server) { Color::Fault } else { Color::Ink }
}

fn load_rows(out: &mut Drawing, fair_marks: &mut Drawing, model: &Model<'_>, loads: &[Load], most: f64, room: Rect) {
    let pitch = ((room.height - LINE_HEIGHT) / loads.len() as f64).min(44.0);
    let font = if pitch >= 22.0 { Font::NAME } else { Font::SMALL_BOLD };
    let name = |load: &Load| font.shorten_name(model.name(load.server), &model.stage.renames, room.width / 2.0);
    let left = room.x + loads.iter().map(|load| font.width(&name(load))).fold(0.0, f64::max) + 9.0;
    let unit = (room.right() - font.width(&grouped(model.ring.keys.len())) - 8.0 - left) / most;

    let mut fair_x = left;
    for (row, load) in loads.iter().enumerate() {
        let out = &mut out.scope(&model.ring.servers[load.server].name);
        let y = room.y + (row as f64 + 0.5) * pitch;
        let bar = |from: usize, to: usize| {
            Rect::new(left + unit * from as f64, y - 0.33 * pitch, unit * (to - from) as f64, 0.66 * pitch)
        };
        out.text(Point::new(room.x, y), &name(load), font, Anchor::Start, name_color(model, load));
        out.text(Point::new(room.right(), y), &grouped(load.keys), font, Anchor::End, Color::Ink);
        out.rect(bar(0, load.keys), 4.0, fill(keys::color(model.ring, Some(load.server))).stroke(Color::Frame, 1.0));

        if load.keys_before > load.keys {
            let lost = bar(load.keys, load.keys_before);
            let text = format!("−{}", grouped(load.keys_before - load.keys));
            out.rect(lost, 4.0, stroke(Color::Mute, 1.0).dashed_if(true));
            let width = Font::SMALL.width(&text) + 6.0;
            let is_on_mark = (left + unit * load.fair - lost.center().x).abs() < width / 2.0;
            if lost.height >= LINE_HEIGHT && width <= lost.width && !is_on_mark {
                out.text(lost.center(), &text, Font::SMALL, Anchor::Middle, Color::Mute);
            }
        }

        if load.fair > 0.0 {
            fair_x = left + unit * load.fair;
            let ends = [Point::new(fair_x, y - pitch / 2.0 + 2.0), Point::new(fair_x, y + pitch / 2.0 - 2.0)];
            fair_marks.line(&ends, stroke(Color::Ink, 1.3).dashed_if(true));
        }
    }

    let caption = Font::SMALL.shorten(&model.stage.renames.reword("fair share"), room.width);
    let reach = Font::SMALL.width(&caption) / 2.0;
    let x = fair_x.min(room.right() - reach).max(room.x + reach);
    out.text(
        Point::new(x, room.y + pitch * loads.len() as f64 + 9.0),
        &caption,
        Font::SMALL,
        Anchor::Middle,
        Color::Mute,
    );
}

/// The servers' names in the first form that fits a column and tells them apart: whole, their last words, or their first letters.
fn column_names(model: &Model<'_>, loads: &[Load], room: f64) -> Option<Vec<String>> {
    let forms: [fn(&str) -> String; 3] = [
        |name| name.to_owned(),
        |name| name.rsplit([' ', '-']).next().unwrap_or_default().to_owned(),
        |name| name.chars().take(3).collect(),
    ];
    forms.into_iter().find_map(|form| {
        let names: Vec<String> = loads.iter().map(|load| form(model.name(load.server))).collect();
        let is_clear =
            |(index, name): (usize, &String)| Font::SMALL.width(name) <= room && !names[..index].contains(name);
        names.iter().enumerate().all(is_clear).then_some(names)
    })
}

fn load_columns(out: &mut Drawing, fair_marks: &mut Drawing, model: &Model<'_>, loads: &[Load], most: f64, room: Rect) {
    let pitch = room.width / loads.len() as f64;
    let counts_fit = loads.iter().all(|load| Font::SMALL_BOLD.width(&grouped(load.keys)) + 1.0 <= pitch);
    let names = column_names(model, loads, pitch - 1.0).filter(|_| counts_fit);
    let is_labeled = names.is_some();
    let floor = room.bottom() - LINE_HEIGHT;
    let unit = (floor - room.y - if is_labeled { LINE_HEIGHT } else { 2.0 }) / most;

    for (column, load) in loads.iter().enumerate() {
        let out = &mut out.scope(&model.ring.servers[load.server].name);
        let x = room.x + (column as f64 + 0.5) * pitch;
        let height = unit * load.keys as f64;
        let bar = Rect::new(x - 0.38 * pitch, floor - height, 0.76 * pitch, height);
        out.rect(bar, 2.0, fill(keys::color(model.ring, Some(load.server))));
        let fair_y = floor - unit * load.fair;
        let ends = [Point::new(x - pitch / 2.0, fair_y), Point::new(x + pitch / 2.0, fair_y)];
        fair_marks.line(&ends, stroke(Color::Ink, 1.0).dashed_if(true));
        if let Some(names) = &names {
            let keys = grouped(load.keys);
            out.text(Point::new(x, floor + 8.0), &names[column], Font::SMALL, Anchor::Middle, name_color(model, load));
            out.text(Point::new(x, bar.y.min(fair_y) - 7.0), &keys, Font::SMALL_BOLD, Anchor::Middle, Color::Ink);
        }
    }

    if !is_labeled {
        let counts = || loads.iter().map(|load| load.keys);
        let [least, most] = [counts().min(), counts().max()].map(|keys| grouped(keys.unwrap_or(0)));
        let range = model.stage.renames.reword(&format!("{least} to {most} each"));
        out.text(Point::new(room.x, floor + 8.0), &range, Font::SMALL, Anchor::Start, Color::Mute);
    }
}

/// The keys that the latest change moved, above those that `hash mod N` would have moved.
pub fn moves(model: &Model<'_>) -> Drawing {
    const MODULO: [&str; 2] = ["hash mod N", "mod N"];
    let Model { ring, tally, .. } = model;
    let mut out = Drawing::of("moves");
    let Some(card) = model.frame.moves else { return out };
    let heading = tally.heading(ring, &model.stage.renames).map(|heading| model.stage.renames.reword(&heading));
    let short = if heading.is_some() && ring.next.is_none() { "Keys that moved" } else { "Keys that move" };
    let full = heading.as_deref().unwrap_or(short);
    let room =
        draw_frame(&mut out, model, card, &[full, &full.replacen("Keys that moved", "Moved", 1), short, "Moved keys"]);

    let upper = Rect { height: (room.height / 2.0).min(100.0), ..room };
    let names = match ring.scheme {
        Scheme::Clockwise | Scheme::Unsorted => ["Consistent hashing", "Ring"],
        Scheme::Rendezvous => ["Rendezvous hashing", "HRW"],
        Scheme::Modulo => MODULO,
    };
    let moved: Vec<_> = tally.keys.iter().map(|key| key.moves().then(|| keys::color(ring, key.after))).collect();
    move_row(&mut out, model, upper, names, heading.is_some().then_some(moved), Color::Ink);

    // Only a join or a leave has a counterpart under modulo hashing.
    let is_comparable = heading.is_none() || tally.by_modulo.is_some();
    if ring.scheme != Scheme::Modulo && is_comparable {
        let moved = tally.by_modulo.as_ref().map(|keys| keys.iter().map(|it| it.then_some(Color::Fault)).collect());
        move_row(&mut out, model, upper.moved(Point::new(0.0, upper.height)), MODULO, moved, Color::Fault);
    }
    out
}

/// Draws one scheme's count, and a dot for each key or else a bar. `moved` has the color of each key that moves, and is
/// `None` if there is nothing to count.
fn move_row(
    out: &mut Drawing,
    model: &Model<'_>,
    room: Rect,
    names: [&str; 2],
    moved: Option<Vec<Option<Color>>>,
    ink: Color,
) {
    let out = &mut out.scope(names);
    let (name_font, count_font, line_height) = if room.height >= 56.0 && room.width >= 170.0 {
        (Font { size: 14.0, bold: false }, Font { size: 17.0, bold: true }, 30.0)
    } else {
        (Font::SMALL, Font::SMALL_BOLD, (0.45 * room.height).clamp(LINE_HEIGHT + 1.0, 20.0))
    };
    let total = model.ring.keys.len();
    let count = moved.iter().flatten().flatten().count();
    let (count_text, ink) =
        if moved.is_some() { (model.tally.fraction(count), ink) } else { ("–".to_owned(), Color::Mute) };
    let fits = |name: &&str| name_font.width(name) + count_font.width(&count_text) + 4.0 <= room.width;
    let y = room.y + line_height / 2.0;
    let name = names.into_iter().find(fits).unwrap_or_default();
    out.text(Point::new(room.x, y), name, name_font, Anchor::Start, Color::Ink);
    out.text(Point::new(room.right(), y), &count_text, count_font, Anchor::End, ink);

    let room = Rect { y: room.y + line_height, height: room.height - line_height, ..room };
    let DotGrid { columns, pitch } = DotGrid::fit(total, room);
    if pitch < DOT_PITCH_MIN {
        let bar = Rect { height: (room.height - 2.0).clamp(2.0, 18.0), ..room };
        out.rect(bar, 3.0, fill(Color::Chip));
        return out.rect(Rect { width: bar.width * count as f64 / total as f64, ..bar }, 3.0, fill(ink));
    }

    let mut dots = Drawing::of(names);
    for index in 0..total {
        let (column, row) = ((index % columns) as f64, (index / columns) as f64);
        let color = moved.as_ref().and_then(|moved| moved[index]);
        let style = color.map_or(stroke(Color::Cut, 0.8), |color| fill(color).stroke(Color::Frame, 1.0));
        dots.circle(Point::new(room.x + (column + 0.5) * pitch, room.y + (row + 0.5) * pitch), 0.39 * pitch, style);
    }
    out.figures.extend(merged(dots));
}

struct DotGrid {
    columns: usize,
    pitch: f64,
}

impl DotGrid {
    /// Uses up to four rows, but only adds rows that make the dots clearly larger.
    fn fit(dots: usize, room: Rect) -> Self {
        let grid = |rows: usize| {
            let columns = dots.div_ceil(rows).max(1);
            Self { columns, pitch: (room.width / columns as f64).min(room.height / rows as f64).min(24.0) }
        };
        (2..=4).map(grid).fold(grid(1), |best, next| if next.pitch > 1.25 * best.pitch { next } else { best })
    }
}
