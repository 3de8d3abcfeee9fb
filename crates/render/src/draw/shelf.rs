//! Draws logs and queues.

use view::Stage;
use view::geometry::Point;
use view::scene::{Cell, CellState, Cursor, Scene, Shelf};
use view::shapes::Anchor;

use crate::layout::Layout;
use crate::layout::log_table::FLAG_HEIGHT;
use crate::layout::plan::{ShelfSeat, ShelfStyle};
use crate::layout::shelf_window::ShelfWindow;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::icons;
use crate::shapes::marks;
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

pub fn draw_all(out: &mut Drawing, stage: &Stage, scene: &Scene, layout: &Layout) {
    let mut heading = None;
    for card in &scene.cards {
        let shelf = scene.shelves.iter().find(|shelf| shelf.owner == card.node);
        let (Some(shelf), Some(seat)) = (shelf, &layout.plan.seats[card.node].shelf) else { continue };
        if seat.style == ShelfStyle::Queue {
            queue(out, shelf, seat);
            continue;
        }
        let window = ShelfWindow::new(scene, seat);
        if let ShelfStyle::Table { flags } = seat.style {
            if heading.is_none() {
                table_head(out, shelf, seat, &window, flags);
            }
            let room = seat.cells.x - seat.room.x;
            let label = &Font::SMALL_BOLD.shorten_name(stage.name(card.node), &stage.renames, room);
            out.text(
                Point::new(seat.room.x, seat.cells.center().y),
                label,
                Font::SMALL_BOLD,
                Anchor::Start,
                Color::Ink,
            );
        } else if heading != Some(shelf.label) {
            out.text(
                Point::new(seat.room.x + 1.0, seat.room.y + 7.0),
                shelf.label,
                Font::SMALL_BOLD,
                Anchor::Start,
                Color::Mute,
            );
        }
        heading = Some(shelf.label);
        log(out, shelf, seat, &window);
    }
}

/// The heading of a table of logs, a key to cursors that have no flags, and the positions in use.
fn table_head(out: &mut Drawing, shelf: &Shelf, seat: &ShelfSeat, window: &ShelfWindow, flags: bool) {
    let y = seat.room.y + 9.0;
    out.text(Point::new(seat.room.x, y), shelf.label, Font::SMALL_BOLD, Anchor::Start, Color::Mute);
    let mut x = seat.room.right();
    for (index, cursor) in shelf.cursors.iter().enumerate().filter(|_| !flags) {
        let left = x - Font::SMALL.width(cursor.label) - 8.0;
        if left > seat.room.x + Font::SMALL_BOLD.width(shelf.label) + 8.0 {
            out.text(Point::new(x, y), cursor.label, Font::SMALL, Anchor::End, Color::Mute);
            out.line(
                &[Point::new(left + 2.0, y - 6.0), Point::new(left + 2.0, y + 6.0)],
                stroke(Color::Ink, 2.5).dashed_if(index > 0),
            );
            x = left - 10.0;
        }
    }
    let last = (window.start + seat.count as u64).to_string();
    let every = if Font::SMALL.width(&last) + 3.0 > window.pitch { 2 } else { 1 };
    for position in
        (window.start..window.end.min(window.start + seat.count as u64)).filter(|position| position % every == 0)
    {
        let x = window.cell(position).center().x;
        out.text(Point::new(x, y + 19.0), &position.to_string(), Font::SMALL, Anchor::Middle, Color::Mute);
    }
}

fn log(out: &mut Drawing, shelf: &Shelf, seat: &ShelfSeat, window: &ShelfWindow) {
    out.rect(seat.cells, 4.0, stroke(Color::Line, 1.0));
    for (position, cell) in (shelf.first..).zip(&shelf.cells).filter(|(position, _)| *position >= window.start) {
        log_cell(out, cell, window.cell(position).grown(-1.0), seat.style == ShelfStyle::Beside);
    }
    if let Some(label) = shelf.gap.as_ref().filter(|_| shelf.end() < window.end) {
        let gap = window.span(shelf.end(), window.end).grown(-1.0);
        out.hatch(gap);
        // Among cells that hold terms, a bare number would read as one.
        let fitting = Font::SMALL_BOLD.whole_or_first_word(label, gap.width - 8.0);
        if let Some(label) = fitting.filter(|fitting| !shelf.is_terse || fitting == label) {
            out.rect(Rect::around(gap.center(), Font::SMALL_BOLD.width(label) + 6.0, 14.0), 3.0, fill(Color::Panel));
            out.text(gap.center(), label, Font::SMALL_BOLD, Anchor::Middle, Color::Ink);
        }
    }
    let has_flags = seat.style != ShelfStyle::Table { flags: false };
    let mut flags: Vec<Rect> = Vec::new();
    for (index, it) in shelf.cursors.iter().enumerate() {
        let x = window.x(it.before);
        let flag = has_flags.then(|| flag_box(it, x, seat.cells, index % 2 == 1, &flags)).flatten();
        let (top, bottom) = flag.map_or((seat.cells.y, seat.cells.bottom()), |flag| {
            (flag.y.min(seat.cells.y), flag.bottom().max(seat.cells.bottom()))
        });
        if let Some(flag) = flag {
            out.rect(flag, 2.5, fill(Color::Panel).stroke(it.hue.map_or(Color::Cut, Color::Hue), 1.3));
            out.text(flag.center(), it.label, Font::SMALL_BOLD, Anchor::Middle, Color::Ink);
            flags.push(flag);
        }
        out.line(
            &[Point::new(x, top), Point::new(x, bottom)],
            stroke(Color::Ink, 2.5).dashed_if(flag.is_none() && index > 0),
        );
    }
}

/// Places a cursor's flag to the left of its bar, or else to the right, clear of the `other` flags.
fn flag_box(cursor: &Cursor, x: f64, cells: Rect, above: bool, others: &[Rect]) -> Option<Rect> {
    let (width, height) = (Font::SMALL_BOLD.width(cursor.label) + 12.0, FLAG_HEIGHT - 3.0);
    let y = if above { cells.y - FLAG_HEIGHT } else { cells.bottom() + 3.0 };
    let is_free = |flag: &Rect| {
        flag.x >= cells.x - 0.5 && flag.right() <= cells.right() + 0.5 && !others.iter().any(|it| it.intersects(flag))
    };
    [x - width, x].into_iter().map(|left| Rect::new(left, y, width, height)).find(is_free)
}

/// Draws a cell. A warning sign goes above it if there is `headroom`, and otherwise into its corner.
fn log_cell(out: &mut Drawing, cell: &Cell, rect: Rect, headroom: bool) {
    let (style, ink) = marks::cell_style(cell.hue, cell.state);
    out.rect(rect, 4.0, style);
    out.text(
        rect.center(),
        &Font::SMALL_BOLD.shorten(&cell.text, rect.width + 1.0),
        Font::SMALL_BOLD,
        Anchor::Middle,
        ink,
    );
    if cell.state == CellState::Lost {
        out.line(
            &[Point::new(rect.x + 3.0, rect.bottom() - 3.0), Point::new(rect.right() - 3.0, rect.y + 3.0)],
            stroke(ink, 1.4),
        );
    } else if cell.state == CellState::AtRisk {
        let (center, size) = if headroom {
            (Point::new(rect.center().x, rect.y - 1.0), 13.0)
        } else {
            (Point::new(rect.right() - 4.0, rect.y + 3.0), 9.0)
        };
        out.solid_icon(icons::WARNING, center, size, Color::FaultGround);
        out.icon(icons::WARNING, center, size, ink);
    }
}

/// A queue grows away from its owner, to the left or upward.
fn queue(out: &mut Drawing, shelf: &Shelf, seat: &ShelfSeat) {
    let (cells, horizontal) = (seat.cells, seat.cells.width > seat.cells.height);
    out.rect(cells.grown(1.5), 4.0, fill(Color::Panel).stroke(Color::Line, 1.2));
    let pitch = if horizontal { cells.width } else { cells.height } / seat.count as f64;
    for (index, cell) in shelf.cells.iter().take(seat.count).enumerate() {
        let back = (index + 1) as f64 * pitch;
        let rect = if horizontal {
            Rect { x: cells.right() - back, width: pitch, ..cells }
        } else {
            Rect { y: cells.bottom() - back, height: pitch, ..cells }
        };
        let style = match cell.state {
            CellState::AtRisk | CellState::Lost => fill(Color::FaultGround).stroke(Color::Fault, 1.3),
            _ => fill(Color::Hue(cell.hue.unwrap_or(1))).stroke(Color::OnHue, 0.8),
        };
        out.rect(rect.grown(-1.0), 2.0, style);
    }
    let more = shelf.more + shelf.cells.len().saturating_sub(seat.count) as u64;
    if more > 0 {
        let text = if more < 1_000 { format!("+{more}") } else { format!("+{}k", more / 1_000) };
        let at = if horizontal {
            Point::new(cells.x, cells.y - 10.0)
        } else {
            Point::new(cells.right() + 4.0, cells.y + 6.0)
        };
        out.text(at, &text, Font::SMALL_BOLD, Anchor::Start, Color::Ink);
    }
}
