//! Draws the verdict on two events: their order, their vectors entry by entry, and what each clock makes of them.

use std::cmp::Ordering;

use view::geometry::Point;
use view::lens::comparison::{Accuracy, Clock, ClockVerdict, Comparison, Component};
use view::lens::space_time::{Relation, SpaceTime};
use view::scene::CallOutcome;
use view::shapes::Anchor;

use super::super::labels::{BUBBLE_PADDING, bubble, shorten};
use super::{Panel, clock_name};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::marks;
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The least width of a vector's entry.
const ENTRY_WIDTH: f64 = 42.0;
/// The height of the clocks' verdicts below the vectors.
const COLUMNS_HEIGHT: f64 = 38.0;

const fn title(relation: Relation) -> &'static str {
    match relation {
        Relation::Before => "1 happened before 2",
        Relation::After => "2 happened before 1",
        Relation::Equal => "The same event",
        Relation::Concurrent => "1 and 2 are concurrent",
    }
}

/// The rule by which the vectors give the verdict.
fn reason(comparison: &Comparison) -> &'static str {
    match (comparison.clocks.iter().find(|it| it.clock == Clock::Vector), comparison.relation) {
        (None, _) => "One has no timestamp.",
        (Some(vector), _) if vector.accuracy == Accuracy::Wrong => "The vectors get it wrong.",
        (_, Relation::Before) => "No entry of 1 is larger.",
        (_, Relation::After) => "No entry of 2 is larger.",
        (_, Relation::Equal) => "All entries are equal.",
        (_, Relation::Concurrent) => "Each has a larger entry.",
    }
}

pub fn spoken(comparison: &Comparison) -> String {
    let entries = comparison.components.iter().map(|it| format!(" {}: {} and {}.", it.process, it.first, it.second));
    format!("{}. {}{}", title(comparison.relation), reason(comparison), entries.collect::<String>())
}

pub fn draw(out: &mut Drawing, panel: &Panel, diagram: &SpaceTime, comparison: &Comparison) {
    out.rect(panel.inner(), 11.0, fill(Color::Panel).stroke(Color::Accent, 2.0));
    let area = panel.inner().grown(if panel.has_cards() { -18.0 } else { -8.0 });
    let mut left = Rect { width: if panel.is_wide() { area.width * 0.52 } else { area.width }, ..area };
    if panel.is_stacked() {
        left.height -= COLUMNS_HEIGHT;
        clock_columns(out, Rect { y: left.bottom(), height: COLUMNS_HEIGHT, ..area }, comparison);
    }

    let font = if panel.has_cards() { Font { size: 18.0, bold: true } } else { Font::NAME };
    let title = title(comparison.relation);
    out.text(Point::new(left.x, left.y + 7.0), title, font, Anchor::Start, Color::Ink);
    let indent = font.width(title) + 10.0;
    let reason = shorten(Font::BODY, reason(comparison), left.width - indent);
    out.text(Point::new(left.x + indent, left.y + 8.0), &reason, Font::BODY, Anchor::Start, Color::Mute);

    let below_title = Rect { y: left.y + font.size + 3.0, height: left.height - font.size - 3.0, ..left };
    vectors(out, below_title, diagram, comparison);
    if panel.is_wide() {
        let x = left.right() + 12.0;
        out.line(&[Point::new(x, area.y), Point::new(x, area.bottom())], stroke(Color::Line, 1.0));
        clock_rows(out, Rect { x: x + 14.0, width: area.right() - x - 14.0, ..area }, comparison);
    }
}

/// The entries that fit into `count` columns. Those that decide the verdict are kept.
fn entries(all: &[Component], count: usize) -> Vec<&Component> {
    let deciding =
        [Ordering::Less, Ordering::Greater].map(|order| all.iter().position(|it| it.first.cmp(&it.second) == order));
    let mut indices: Vec<usize> = (0..all.len()).collect();
    // Deciding entries sort first, and equal ones last.
    indices.sort_by_key(|&index| (!deciding.contains(&Some(index)), all[index].first == all[index].second));
    indices.truncate(count);
    all.iter().enumerate().filter(|(index, _)| indices.contains(index)).map(|(_, entry)| entry).collect()
}

/// Draws one vector above the other, with the larger of each two entries marked.
fn vectors(out: &mut Drawing, area: Rect, diagram: &SpaceTime, comparison: &Comparison) {
    let pitch = area.height / 4.0;
    let [names_y, first_y, signs_y, second_y] = [0.5, 1.5, 2.5, 3.5].map(|row| area.y + row * pitch);
    let (font, height) = if pitch > 26.0 { (Font::NAME, 27.0) } else { (Font::SMALL_BOLD, 19.0) };
    let labels_width = (area.width * 0.55).min(230.0);
    for (number, picked, y) in [("1", &comparison.first, first_y), ("2", &comparison.second, second_y)] {
        let out = &mut out.scope(number);
        out.circle(Point::new(area.x + 10.0, y), 9.5, fill(Color::Accent));
        out.text(Point::new(area.x + 10.0, y), number, Font::SMALL_BOLD, Anchor::Middle, Color::Panel);
        let text =
            shorten(font, &format!("{}: {}", picked.process, picked.label), labels_width - 28.0 - BUBBLE_PADDING);
        let process = diagram.events.get(picked.event as usize).map_or(0, |event| event.process);
        let rect = Rect::new(area.x + 26.0, y - height / 2.0, font.width(&text) + BUBBLE_PADDING, height);
        bubble(out, rect, &text, font, process);
    }

    let room = area.width - labels_width;
    let shown = entries(&comparison.components, (room / ENTRY_WIDTH) as usize);
    if shown.len() < comparison.components.len() {
        let text = format!("{} of {} entries", shown.len(), comparison.components.len());
        out.text(Point::new(area.x, names_y), &text, Font::SMALL, Anchor::Start, Color::Mute);
    }

    let width = (room / shown.len() as f64).min(80.0);
    for (index, entry) in shown.into_iter().enumerate() {
        let out = &mut out.scope(&entry.process);
        let x = area.x + labels_width + (index as f64 + 0.5) * width;
        let name = shorten(Font::SMALL, &entry.process, width - 2.0);
        out.text(Point::new(x, names_y), &name, Font::SMALL, Anchor::Middle, Color::Mute);
        for (count, other, y) in [(entry.first, entry.second, first_y), (entry.second, entry.first, second_y)] {
            let (ground, ink) = if count > other { (Color::Ink, Color::Panel) } else { (Color::Chip, Color::Ink) };
            let text = count.to_string();
            out.rect(Rect::around(Point::new(x, y), (font.width(&text) + 4.0).max(34.0), height), 6.0, fill(ground));
            out.text(Point::new(x, y), &text, font, Anchor::Middle, ink);
        }
        let sign = match entry.first.cmp(&entry.second) {
            Ordering::Less => "<",
            Ordering::Equal => "=",
            Ordering::Greater => ">",
        };
        out.text(Point::new(x, signs_y), sign, Font::NAME, Anchor::Middle, Color::Ink);
    }
}

fn clock_rows(out: &mut Drawing, area: Rect, comparison: &Comparison) {
    let pitch = area.height / 4.0;
    for (index, result) in comparison.clocks.iter().enumerate() {
        let out = &mut out.scope(clock_name(result.clock));
        let (x, y) = (area.x + 100.0, area.y + (index as f64 + 0.5) * pitch);
        let (outcome, ink, verdict) = grade(result, comparison.relation);
        marks::outcome(out, outcome, Point::new(area.x + 8.0, y));
        out.text(Point::new(area.x + 23.0, y), clock_name(result.clock), Font::BODY_BOLD, Anchor::Start, Color::Ink);
        let text = shorten(Font::BODY, &result.readings, area.right() - x - Font::BODY_BOLD.width(verdict) - 8.0);
        out.text(Point::new(x, y), &text, Font::BODY, Anchor::Start, Color::Ink);
        out.text(Point::new(area.right(), y), verdict, Font::BODY_BOLD, Anchor::End, ink);
    }
}

/// Draws each clock's name above its verdict.
fn clock_columns(out: &mut Drawing, area: Rect, comparison: &Comparison) {
    for (index, result) in comparison.clocks.iter().enumerate() {
        let out = &mut out.scope(clock_name(result.clock));
        let x = area.x + index as f64 * area.width / 4.0;
        let (outcome, ink, verdict) = grade(result, comparison.relation);
        marks::outcome(out, outcome, Point::new(x + 7.0, area.y + 15.0));
        let start = Point::new(x + 18.0, area.y + 15.0);
        out.text(start, clock_name(result.clock), Font::SMALL_BOLD, Anchor::Start, Color::Ink);
        out.text(Point::new(x, area.y + 32.0), verdict, Font::SMALL, Anchor::Start, ink);
    }
}

/// The icon, color and words of a clock's verdict.
fn grade(result: &ClockVerdict, relation: Relation) -> (CallOutcome, Color, &'static str) {
    match result.accuracy {
        // Concurrent events have no causal order to get wrong. The readings contradict real time.
        Accuracy::Wrong if result.clock == Clock::Wall && relation == Relation::Concurrent => {
            (CallOutcome::Failed, Color::Fault, "Clock skew")
        }
        Accuracy::Wrong => (CallOutcome::Failed, Color::Fault, "Wrong order"),
        Accuracy::Exact => (CallOutcome::Ok, Color::Ink, "Proves it"),
        Accuracy::Inconclusive => (CallOutcome::Waiting, Color::Mute, "No proof"),
    }
}
