//! Draws the cut links of a worksheet, as barriers between the lines.
//!
//! A worksheet has no time scale. A barrier starts after the cards of all earlier events, and ends before those of all later ones.

use std::collections::BTreeMap;

use view::geometry::Point;
use view::lens::space_time::Outage;
use view::shapes::Anchor;

use super::super::Painter;
use super::grid::{Grid, MARGIN};
use crate::diagrams::space_time::Plot;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The least length of a barrier, in ems. An outage that is over and has no such room is left out.
const LENGTH_MIN_EM: f64 = 2.0;

impl Painter<'_> {
    /// Draws the barriers, and returns their labels, which go above the arrows. `cards` has the boxes of the events so far.
    pub(super) fn draw_outages(&mut self, grid: &Grid, cards: &BTreeMap<u32, Rect>) -> Vec<Figure> {
        // In these coordinates, time runs to the right.
        let flip = |point: Point| if grid.is_upright { Point::new(point.y, point.x) } else { point };
        let lanes: Vec<f64> = grid.badges.values().map(|badge| flip(badge.center()).y).collect();
        if lanes.len() < self.plot.diagram.processes.len() {
            return Vec::new();
        }
        let plot = Plot { lanes: &lanes, ..self.plot };
        let bounds = Rect::new(0.0, 0.0, grid.size.width, grid.size.height);
        let mut taken: Vec<Rect> = cards.values().chain(grid.badges.values()).copied().collect();

        let mut labels = Drawing::default();
        for outage in plot.diagram.outages.iter().rev() {
            let Some([from, until]) = self.extent(outage, grid, cards) else { continue };
            let barriers = plot.barriers(outage);
            for (index, &across) in barriers.iter().enumerate() {
                let ends = [from, until].map(|along| flip(Point::new(along, across)));
                self.out.scope((outage.from_us, index)).line(&ends, stroke(Color::Fault, 2.0).dashed_if(true));
            }

            let text = plot.describe_outage(outage);
            let font = Font::SMALL_BOLD;
            let centers = barriers.iter().flat_map(|&across| {
                [0.5, 0.9, 0.1].map(|share| flip(Point::new(from + share * (until - from), across)))
            });
            let mut boxes = centers.map(|it| Rect::around(it, font.width(&text) + 12.0, 18.0).within(&bounds));
            if let Some(rect) = boxes.find(|rect| rect.is_clear_of(&taken)) {
                taken.push(rect);
                let out = &mut labels.scope(outage.from_us);
                out.rect(rect, 5.0, fill(Color::FaultGround).stroke(Color::Fault, 1.0));
                out.text(rect.center(), &text, font, Anchor::Middle, Color::Fault);
            }
        }
        labels.figures
    }

    /// The start and the end of an outage's barriers along the time axis, if they have room.
    fn extent(&self, outage: &Outage, grid: &Grid, cards: &BTreeMap<u32, Rect>) -> Option<[f64; 2]> {
        let ends = |rect: &Rect| if grid.is_upright { [rect.y, rect.bottom()] } else { [rect.x, rect.right()] };
        let mut from = grid.badges.values().map(|badge| ends(badge)[1]).fold(0.0, f64::max);
        let mut until = if grid.is_upright { grid.size.height } else { grid.size.width } - MARGIN;
        let mut last_end: Option<f64> = None;
        for (&event, card) in cards {
            let time_us = self.plot.event(event).time_us;
            let [start, end] = ends(card);
            if time_us < outage.from_us {
                from = from.max(end);
            } else if outage.until_us.is_some_and(|until_us| time_us >= until_us) {
                until = until.min(start);
            } else {
                last_end = Some(last_end.map_or(end, |last| last.max(end)));
            }
        }

        let length_min = LENGTH_MIN_EM * grid.em;
        if outage.until_us.is_none() {
            return Some([from.min(until - length_min), until]);
        }
        // One that is over ends with its last event, and has no place without one.
        let until = until.min(last_end?);
        (until - from >= length_min).then_some([from, until])
    }
}
