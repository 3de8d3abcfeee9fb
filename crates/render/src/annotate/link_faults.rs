//! Draws the cut, slow and lossy links of a still, each with a label.

use view::Stage;

use super::arrow_paths::{Cover, PITCH, Paths, index_of, smoothed};
use super::line_labels::{LINE_COST, LabelSpace, LabeledLine, MISLEADING_COST};
use crate::draw;
use crate::layout::Layout;
use crate::layout::annotations::LinkFault;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, stroke};
use crate::shapes::rect::Rect;

const AMBER_HUE: u32 = 1;

/// A fault between two nodes that are drawn, and that no partition separates.
pub struct ShownFault<'a> {
    fault: &'a LinkFault,
    /// The lower index is first.
    pub ends: (usize, usize),
}

pub fn shown<'a>(faults: &'a [LinkFault], stage: &Stage) -> Vec<ShownFault<'a>> {
    let show = |fault: &'a LinkFault| {
        let (a, b) = (index_of(stage, &fault.ends[0])?, index_of(stage, &fault.ends[1])?);
        (!stage.sides.separate(a, b)).then_some(ShownFault { fault, ends: (a.min(b), a.max(b)) })
    };
    faults.iter().filter_map(show).collect()
}

impl ShownFault<'_> {
    /// The part of its path that no node covers, if there is any.
    pub fn line(&self, paths: &Paths, covers: &[Cover<'_>], stage: &Stage) -> Option<FaultLine> {
        let mut points = paths.between(self.ends.0, self.ends.1);
        points.retain(|&point| !stage.shown_nodes().any(|node| covers[node].contains(point)));
        let LinkFault { text, is_cut, .. } = self.fault;
        let rows = vec![(text.clone(), if *is_cut { Color::Fault } else { Color::Ink })];
        (points.len() >= 2).then_some(FaultLine {
            ends: self.ends,
            is_cut: *is_cut,
            line: LabeledLine { points, rows },
        })
    }
}

pub struct FaultLine {
    pub ends: (usize, usize),
    is_cut: bool,
    pub line: LabeledLine,
}

/// Draws the lines of faults that have no arrow.
pub fn draw_lines(out: &mut Drawing, faults: &[&FaultLine], stage: &Stage, layout: &Layout) {
    if faults.is_empty() {
        return;
    }
    let texts: Vec<Rect> = draw::resting(stage, layout).iter().filter_map(Figure::text_box).collect();
    for fault in faults {
        fault.draw(&mut out.scope(fault.ends), &texts);
    }
}

impl FaultLine {
    pub fn joins(&self, (a, b): (usize, usize)) -> bool {
        self.ends == (a.min(b), a.max(b))
    }

    /// The line is interrupted where it passes behind a node or one of the `texts`.
    fn draw(&self, out: &mut Drawing, texts: &[Rect]) {
        let style = if self.is_cut { stroke(Color::Fault, 1.8).dotted() } else { stroke(Color::Hue(AMBER_HUE), 2.6) };
        let mut points = self.line.points.clone();
        points.retain(|&point| texts.iter().all(|text| !text.grown(2.0).contains(point)));
        for stretch in points.chunk_by(|from, to| from.distance(*to) < 2.0 * PITCH).filter(|it| it.len() > 1) {
            out.line(&smoothed(stretch), style);
        }
    }

    /// A cut whose label has no room gets the mark of the live stage. `arrows` are the lines that the label could be taken for.
    /// Returns whether the label is clear.
    pub fn draw_label(&self, out: &mut Drawing, space: &mut LabelSpace, arrows: &[&LabeledLine]) -> bool {
        let ground = if self.is_cut { Color::FaultGround } else { Color::WaitGround };
        let place_of = |line: &LabeledLine| {
            // On another arrow, the label would say that its link is cut.
            let is_on_arrow = |rect: &Rect| arrows.iter().flat_map(|it| &it.points).any(|&it| rect.contains(it));
            space.place(line, arrows).filter(|(rect, _)| !self.is_cut || !is_on_arrow(rect))
        };
        let wrapped = self.line.wrapped();
        let mut line = &self.line;
        let mut place = place_of(line);
        if let Some(narrow @ (_, cost)) = place_of(&wrapped)
            && place.is_none_or(|(_, wide_cost)| cost + LINE_COST / 2.0 < wide_cost)
        {
            (line, place) = (&wrapped, Some(narrow));
        }

        match place {
            Some((rect, _)) => space.draw(out, line, rect, ground),
            None if self.is_cut => draw::cut_slashes(out, &self.line.points, 0.5, 1.0),
            None => {}
        }
        place.is_some_and(|(_, cost)| cost < MISLEADING_COST)
    }
}
