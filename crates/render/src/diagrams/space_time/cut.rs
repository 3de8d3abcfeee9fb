//! Draws a cut across the lines of a conversation, and moves it.

use view::geometry::Point;
use view::global_state::{Cut, CutPoint};
use view::lens::space_time::Message;

use super::labels::Labeler;
use super::{CutSum, Plot, Route, Viewport};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The side of a handle, in pixels.
const HANDLE_SIZE: f64 = 16.0;

impl Plot<'_> {
    /// The place where the cut meets each line, which may be out of view.
    fn cut_spots(&self, viewport: &Viewport) -> Vec<Option<Point>> {
        let Some(cut) = self.cut else { return Vec::new() };
        if !self.is_annotated(viewport) {
            return Vec::new();
        }
        let moment = |point: CutPoint| match self.diagram.events_of(point.step).next() {
            Some(event) => self.moment(event),
            None => self.scale.moment(point.time_us as f64),
        };
        let lines = cut.points.iter().zip(self.lanes);
        lines.map(|(&point, &lane)| Some(Point::new(viewport.place(moment(point?)), lane))).collect()
    }

    /// The handle on each line, once the cut crosses all of them. One that has scrolled out of view waits at the edge.
    #[must_use]
    pub fn cut_handles(&self, viewport: &Viewport) -> Vec<Point> {
        let handles = self.cut_spots(viewport).into_iter().map(|spot| Some(clamp_to_view(viewport, spot?)));
        handles.collect::<Option<_>>().unwrap_or_default()
    }

    /// The cut with one handle, or all of them, moved by a distance in pixels.
    #[must_use]
    pub fn dragged_cut(&self, viewport: &Viewport, process: Option<usize>, pixels: f64) -> Option<Cut> {
        let mut cut = Cut { recorded: None, ..self.cut?.clone() };
        for (index, spot) in self.cut_spots(viewport).into_iter().enumerate() {
            let handle = clamp_to_view(viewport, spot?);
            let is_dragged = process.is_none_or(|process| process == index);
            if is_dragged || Some(handle) != spot {
                let x = clamp_to_view(viewport, if is_dragged { handle.moved(pixels, 0.0) } else { handle }).x;
                cut.points[index] =
                    Some(CutPoint::after(self.scale.time_us(viewport.moment(x).min(self.now.moment)) as u64));
            }
        }
        Some(cut)
    }

    /// The cut with one handle moved past the next or previous booking of its process, if there is one.
    #[must_use]
    pub fn stepped_cut(&self, viewport: &Viewport, process: usize, is_forward: bool) -> Option<Cut> {
        let mut cut = self.dragged_cut(viewport, Some(process), 0.0)?;
        let at_us = (*cut.points.get(process)?)?.time_us;
        let events = self.index.lines.get(process)?.iter().map(|&event| self.event(event));
        let bookings = events.filter(|event| event.annotation.as_ref().is_some_and(|it| it.booking.is_some()));
        let mut times_us: Vec<u64> = [0].into_iter().chain(bookings.map(|event| event.time_us)).collect();
        times_us.dedup();

        let gap = times_us.partition_point(|&time_us| time_us <= at_us) - 1;
        let gap = if is_forward { gap + 1 } else { gap.checked_sub(1)? };
        let from = self.scale.moment(*times_us.get(gap)? as f64);
        let until = times_us.get(gap + 1).map_or(self.now.moment, |&time_us| self.scale.moment(time_us as f64));
        cut.points[process] = Some(CutPoint::after(self.scale.time_us(f64::midpoint(from, until)) as u64));
        Some(cut)
    }

    pub(super) fn draw_cut(
        &self,
        out: &mut Drawing,
        viewport: &Viewport,
        routes: &[(&Message, Route)],
        labeler: &mut Labeler<'_>,
    ) {
        let (Some(cut), spots) = (self.cut, self.cut_spots(viewport)) else { return };
        let near_view = |spot: &Point| Point::new(spot.x.clamp(-viewport.along, 2.0 * viewport.along), spot.y);
        let mut line: Vec<Point> = spots.iter().flatten().map(near_view).collect();
        let (Some(&top_end), Some(&bottom_end)) = (line.first(), line.last()) else { return };
        let sum = CutSum::new(self.diagram, cut);
        self.draw_crossings(out, &sum, routes, labeler);

        let overhang = (self.gap(viewport) * 0.35).min(30.0);
        line.insert(0, top_end.moved(0.0, -overhang));
        line.push(bottom_end.moved(0.0, overhang));
        out.line(&line, stroke(Color::Accent, 2.5).dashed_if(true));

        for ((process, spot), balance) in (0..).zip(spots).zip(sum.state.balances) {
            let Some(spot) = spot else { continue };
            let out = &mut out.scope(self.name(process));
            let handle = clamp_to_view(viewport, spot);
            let ground = if handle == spot { Color::Accent } else { Color::Panel };
            out.rect(Rect::around(handle, HANDLE_SIZE, HANDLE_SIZE), 3.0, fill(ground).stroke(Color::Accent, 2.0));
            if handle == spot
                && let Some(balance) = balance
            {
                let places = [-18.0, 18.0].map(|dy| [handle.moved(24.0, dy), handle.moved(-24.0, dy)]);
                labeler.note(out.owner, &format!("${balance}"), Color::Accent, places.as_flattened());
            }
        }
    }

    fn draw_crossings(&self, out: &mut Drawing, sum: &CutSum, routes: &[(&Message, Route)], labeler: &mut Labeler<'_>) {
        for (message, Route { from, until, .. }) in routes {
            let Some(crossing) = sum.crossings.iter().find(|it| Some(it.send) == message.from) else { continue };
            let (text, color) =
                if crossing.is_from_future { ("from the future", Color::Fault) } else { ("in flight", Color::Ok) };
            let along = |share: f64| from.lerp(*until, share);
            let length = until.distance(*from);
            if length > 2.0 * HANDLE_SIZE {
                let out = &mut out.scope(&message.id);
                out.line(&[along(10.0 / length), along(1.0 - HANDLE_SIZE / length)], stroke(color, 3.5));
                let text = self.diagram.renames.reword(text);
                // A label would hide most of a short arrow.
                let width = Font::SMALL_BOLD.width(&text);
                let places = if length < 2.0 * width {
                    [0.5, -0.5].map(|side| along(0.5).moved(side * (width + 44.0), 0.0)).to_vec()
                } else {
                    [0.35, 0.65, 0.5].map(along).to_vec()
                };
                labeler.note(out.owner, &text, color, &places);
            }
        }
    }
}

fn clamp_to_view(viewport: &Viewport, Point { x, y }: Point) -> Point {
    Point::new(x.max(viewport.head()).min(viewport.along - HANDLE_SIZE), y)
}
