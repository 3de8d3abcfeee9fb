//! Draws the same events in the order of each clock, as cards or as rows.

use view::geometry::Point;
use view::lens::comparison::Clock;
use view::lens::sorting::Sorting;
use view::lens::space_time::SpaceTime;
use view::scene::CallOutcome;
use view::shapes::Anchor;

use super::super::event_key;
use super::super::labels::{BUBBLE_PADDING, bubble, shorten, timestamp};
use super::{Panel, clock_name};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::marks;
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The height of the line that says that events are concurrent.
const NOTE_HEIGHT: f64 = 16.0;
/// The least height of an event on a card.
const PITCH_MIN: f64 = 22.0;
const VERDICT_WIDTH: f64 = 180.0;

pub fn spoken(diagram: &SpaceTime, sorting: &Sorting) -> String {
    let mut text = format!("{} order:", clock_name(sorting.clock));
    for it in &sorting.events {
        let note = if it.concurrent_with > 0 { " (concurrent with the previous)" } else { "" };
        let label = &diagram.events[it.event as usize].label;
        text += &format!(" {label} at {}{note};", timestamp(diagram, it.event, sorting.clock));
    }
    format!("{text} {}.", sorting.verdict)
}

pub fn draw(out: &mut Drawing, panel: &Panel, diagram: &SpaceTime, sortings: &[Sorting], shown: Clock) {
    if panel.has_cards() {
        let Rect { x, y, .. } = panel.inner();
        let title = "The latest messages, sorted by each clock";
        out.text(Point::new(x, y + 10.0), title, Font::NAME, Anchor::Start, Color::Ink);
    }
    for (index, sorting) in sortings.iter().enumerate() {
        let out = &mut out.scope(clock_name(sorting.clock));
        let slot = panel.slot(index);
        let is_shown = sorting.clock == shown && sortings.len() > 1;
        let (ground, edge) =
            if sorting.is_wrong { (Color::FaultGround, Color::Fault) } else { (Color::Panel, Color::Line) };
        let style = if is_shown { fill(ground).stroke(Color::Accent, 2.0) } else { fill(ground).stroke(edge, 1.2) };
        out.rect(slot, if panel.has_cards() { 11.0 } else { 7.0 }, style);
        if panel.has_cards() {
            card(out, slot.grown(-11.0), diagram, sorting, is_shown);
        } else {
            row(out, slot, diagram, sorting, panel);
        }
    }
}

fn card(out: &mut Drawing, area: Rect, diagram: &SpaceTime, sorting: &Sorting, is_shown: bool) {
    out.text(Point::new(area.x, area.y + 6.0), clock_name(sorting.clock), Font::NAME, Anchor::Start, Color::Ink);
    if is_shown {
        out.text(Point::new(area.right(), area.y + 6.0), "shown above", Font::SMALL_BOLD, Anchor::End, Color::Accent);
    }

    let room = area.height - 36.0;
    let count = sorting.events.len() as f64;
    let notes_height = sorting.events.iter().filter(|it| it.concurrent_with > 0).count() as f64 * NOTE_HEIGHT;
    let notes_fit = notes_height + count * PITCH_MIN <= room;
    let pitch = ((room - if notes_fit { notes_height } else { 0.0 }) / count).min(29.0);

    let mut y = area.y + 19.0 + pitch / 2.0;
    for (index, it) in sorting.events.iter().enumerate() {
        let out = &mut out.scope(event_key(diagram, it.event));
        let mut x = area.x;
        if it.concurrent_with > 0 && notes_fit {
            let note = match it.concurrent_with {
                2 if index == 2 => "concurrent with both:",
                3 => "concurrent with all three:",
                2 => "concurrent with the last two:",
                _ => "these two are concurrent",
            };
            out.text(Point::new(x, y + (NOTE_HEIGHT - pitch) / 2.0), note, Font::SMALL, Anchor::Start, Color::Mute);
            y += NOTE_HEIGHT;
        } else if it.concurrent_with > 0 {
            parallel_sign(out, Point::new(x + 3.0, y));
            x += 11.0;
        }

        let stamp = shorten(Font::SMALL_BOLD, &timestamp(diagram, it.event, sorting.clock), area.width / 2.0);
        out.text(Point::new(area.right(), y), &stamp, Font::SMALL_BOLD, Anchor::End, Color::Ink);
        let (width, height) = (area.right() - x - Font::SMALL_BOLD.width(&stamp) - 4.0, pitch - 4.0);
        event_bubble(out, diagram, it.event, Rect::new(x, y - height / 2.0, width, height), Font::BODY_BOLD);
        y += pitch;
    }

    let ink = verdict_icon(out, sorting, Point::new(area.x + 7.0, area.bottom() - 5.0));
    out.text(Point::new(area.x + 20.0, area.bottom() - 5.0), sorting.verdict, Font::SMALL_BOLD, Anchor::Start, ink);
}

fn row(out: &mut Drawing, area: Rect, diagram: &SpaceTime, sorting: &Sorting, panel: &Panel) {
    let y = area.center().y;
    let is_wide = panel.is_wide();
    let ink = verdict_icon(out, sorting, Point::new(area.x + 13.0, y));
    let name = Font::SMALL_BOLD.whole_or_first_word(clock_name(sorting.clock), if is_wide { 80.0 } else { 54.0 });
    out.text(Point::new(area.x + 25.0, y), name.unwrap_or_default(), Font::SMALL_BOLD, Anchor::Start, ink);
    if is_wide || sorting.events.is_empty() {
        out.text(Point::new(area.right() - 10.0, y), sorting.verdict, Font::SMALL_BOLD, Anchor::End, ink);
    }
    row_events(out, area, diagram, sorting, panel);
}

/// Draws a row's bubbles from left to right, shrunk to fit. Timestamps go below them in a stacked panel, or else beside them.
fn row_events(out: &mut Drawing, area: Rect, diagram: &SpaceTime, sorting: &Sorting, panel: &Panel) {
    let (mut x, right, gap) = if panel.is_wide() {
        (area.x + 100.0, area.right() - VERDICT_WIDTH, 22.0)
    } else {
        (area.x + 80.0, area.right() - 3.0, 10.0)
    };
    let y = if panel.is_stacked() { area.center().y - 6.5 } else { area.center().y };

    let stamp_width = |event: u32| Font::SMALL.width(&timestamp(diagram, event, sorting.clock)) + 5.0;
    let bubble_width = |event: u32| {
        let bubble = Font::SMALL_BOLD.width(&diagram.events[event as usize].label) + BUBBLE_PADDING;
        if panel.is_stacked() { bubble.max(stamp_width(event)) } else { bubble }
    };
    let room = right - x - gap * (sorting.events.len() as f64 - 1.0);
    let bubbles_width: f64 = sorting.events.iter().map(|it| bubble_width(it.event)).sum();
    let stamps_fit_beside = bubbles_width + sorting.events.iter().map(|it| stamp_width(it.event)).sum::<f64>() <= room;

    for (index, it) in sorting.events.iter().enumerate() {
        let out = &mut out.scope(event_key(diagram, it.event));
        let between = Point::new(x - gap / 2.0, y);
        if it.concurrent_with > 0 {
            parallel_sign(out, between);
        } else if index > 0 {
            order_arrow(out, between, gap);
        }

        let width = bubble_width(it.event) * (room / bubbles_width).min(1.0);
        event_bubble(out, diagram, it.event, Rect::new(x, y - 9.5, width, 19.0), Font::SMALL_BOLD);
        x += width;
        if panel.is_stacked() {
            let stamp = shorten(Font::SMALL, &timestamp(diagram, it.event, sorting.clock), width + gap - 2.0);
            out.text(Point::new(x - width / 2.0, y + 16.5), &stamp, Font::SMALL, Anchor::Middle, Color::Ink);
        } else if stamps_fit_beside {
            let stamp = timestamp(diagram, it.event, sorting.clock);
            out.text(Point::new(x + 5.0, y), &stamp, Font::SMALL, Anchor::Start, Color::Ink);
            x += stamp_width(it.event);
        }
        x += gap;
    }
}

/// Draws an event's bubble at the left of `room`.
fn event_bubble(out: &mut Drawing, diagram: &SpaceTime, event: u32, room: Rect, font: Font) {
    let event = &diagram.events[event as usize];
    let text = shorten(font, &event.label, room.width - 6.0);
    let width = (font.width(&text) + BUBBLE_PADDING).min(room.width);
    bubble(out, Rect { width, ..room }, &text, font, event.process);
}

/// Draws → in the gap between two ordered events.
fn order_arrow(out: &mut Drawing, Point { x, y }: Point, gap: f64) {
    let [tail, tip] = [-0.27, 0.27].map(|share| Point::new(x + gap * share, y));
    out.line(&[tail, tip, tip.moved(-2.5, -2.5), tip, tip.moved(-2.5, 2.5)], stroke(Color::Mute, 1.2));
}

/// Draws ∥, the sign for concurrent events.
fn parallel_sign(out: &mut Drawing, Point { x, y }: Point) {
    for x in [x - 1.7, x + 1.7] {
        out.line(&[Point::new(x, y - 6.0), Point::new(x, y + 6.0)], stroke(Color::Accent, 1.5));
    }
}

/// Draws the verdict's icon, and returns the color for its text.
fn verdict_icon(out: &mut Drawing, sorting: &Sorting, center: Point) -> Color {
    let (outcome, ink) = match (sorting.is_wrong, sorting.events.len()) {
        (true, _) => (CallOutcome::Failed, Color::Fault),
        (false, 0 | 1) => (CallOutcome::Waiting, Color::Mute),
        (false, _) => (CallOutcome::Ok, Color::Ink),
    };
    marks::outcome(out, outcome, center);
    ink
}
