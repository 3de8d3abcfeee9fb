//! Measures and draws an event's speech bubble and its timestamp.

use std::hash::Hash;

use view::geometry::Point;
use view::lens::comparison::Clock;
use view::shapes::Anchor;

use super::Painter;
use crate::diagrams::space_time::event_key;
use crate::diagrams::space_time::labels::{bubble, shorten, timestamp};
use crate::shapes::color::Color;
use crate::shapes::figure::{Style, fill};
use crate::shapes::rect::Rect;

/// The height of a bubble or a timestamp, in ems.
pub const HEIGHT_EM: f64 = 1.7;

/// A timestamp, or one entry of a vector.
pub struct Cell {
    text: String,
    ground: Color,
    width: f64,
}

/// The process that an entry of a vector counts.
pub struct Column {
    pub name: String,
    pub ground: Color,
}

impl Painter<'_> {
    pub(super) fn bubble_width(&self, event: u32) -> f64 {
        (self.font().width(&self.plot.event(event).label) + self.em).min(12.0 * self.em)
    }

    #[track_caller]
    pub(super) fn draw_bubble(&mut self, event: u32, rect: Rect) {
        let key = event_key(self.plot.diagram, event);
        let event = self.plot.event(event);
        let font = self.font();
        bubble(&mut self.out.scope(key), rect, &shorten(font, &event.label, rect.width - 4.0), font, event.process);
    }

    /// The shown processes, and then those in these events' vectors that have no line, such as restarted ones.
    pub(super) fn columns(&self, events: &[u32]) -> Vec<Column> {
        let names = &self.plot.diagram.processes;
        let column = |process: u32| Column { name: names[process as usize].clone(), ground: Color::Tint(process) };
        let mut columns: Vec<Column> = self.shown_processes().into_iter().map(column).collect();
        for (name, _) in events.iter().flat_map(|&event| &self.plot.event(event).stamp.vector) {
            if !names.contains(name) && columns.iter().all(|column| column.name != *name) {
                columns.push(Column { name: name.clone(), ground: Color::Chip });
            }
        }
        columns
    }

    pub(super) fn vector_entry(&self, event: u32, column: &Column) -> u64 {
        self.plot.event(event).stamp.vector.iter().filter(|it| it.0 == column.name).map(|it| it.1).sum()
    }

    /// An event's timestamp by the clock that is shown. A receipt goes without its wall-clock time, which affects nothing.
    pub(super) fn stamp(&self, event: u32) -> Vec<Cell> {
        match self.reveal.clock() {
            None => Vec::new(),
            Some(_) if self.plot.event(event).stamp.vector.is_empty() => Vec::new(),
            Some(Clock::Wall) if !self.is_authored(event) => Vec::new(),
            Some(Clock::Vector) => {
                let cell = |column: &Column| {
                    let count = self.vector_entry(event, column);
                    // A process without a line has no color that would tell whose entry this is.
                    let has_line = self.plot.diagram.processes.contains(&column.name);
                    let text = if has_line { count.to_string() } else { format!("{}:{count}", column.name) };
                    Cell { width: (0.45 + 0.65 * text.chars().count() as f64) * self.em, text, ground: column.ground }
                };
                self.columns(&[event]).iter().map(cell).collect()
            }
            Some(clock) => {
                let text = timestamp(self.plot.diagram, event, clock);
                let width = (self.font().width(&text) + 0.6 * self.em).max(HEIGHT_EM * self.em);
                vec![Cell { text, ground: Color::Panel, width }]
            }
        }
    }

    pub(super) fn stamp_box(&self, cells: &[Cell], center: Point) -> Rect {
        Rect::around(center, cells.iter().map(|cell| cell.width).sum(), HEIGHT_EM * self.em)
    }

    pub(super) fn draw_stamp(&mut self, key: impl Hash, cells: &[Cell], rect: Rect, frame: Style) {
        self.out.scope(&key).rect(rect, 3.0, fill(Color::Panel));
        self.draw_cells(&key, cells, rect);
        self.out.scope(&key).rect(rect, 3.0, frame);
    }

    pub(super) fn draw_cells(&mut self, key: impl Hash, cells: &[Cell], rect: Rect) {
        let font = self.font();
        let mut x = rect.x;
        for cell in cells {
            let area = Rect { x, width: cell.width, ..rect };
            // The color of an entry stands for its process.
            let out = &mut self.out.scope((&key, cell.ground.name()));
            out.rect(area.grown(-0.5), 2.0, fill(cell.ground));
            out.text(area.center(), &cell.text, font, Anchor::Middle, Color::Ink);
            x = area.right();
        }
    }

    /// An event's timestamp as one text: `1,2,0`.
    pub(super) fn stamp_text(&self, event: u32) -> String {
        self.stamp(event).into_iter().map(|cell| cell.text).collect::<Vec<_>>().join(",")
    }

    /// The same in parentheses, to follow the event's words.
    pub(super) fn spoken_stamp(&self, event: u32) -> String {
        let text = self.stamp_text(event);
        if text.is_empty() { text } else { format!(" ({text})") }
    }
}
