//! Annotates a space-time diagram.

use super::free_space::FreeSpace;
use super::note::{NotePainter, Outline};
use super::{cone, figures_within, veil};
use crate::layout::annotations::{Annotations, DiagramLayout, Overflow, Overlay, ProcessLine, Subject};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The distance from a highlighted box to the ring around it, in pixels.
const RING_MARGIN: f64 = 3.0;

pub fn draw(annotations: &Annotations, layout: &DiagramLayout<'_>) -> Overlay {
    let mut space = FreeSpace::new(layout.bounds);
    space.add_figures(layout.figures);
    for rect in layout.events.iter().map(|&(_, rect)| rect).chain(layout.lines.iter().map(|line| line.badge)) {
        space.add_obstacle(rect);
        space.owners.push(rect);
    }
    let mut painter =
        NotePainter { space, font: Font::BODY_BOLD, overflow: Overflow::Below, out: Drawing::default(), near_count: 0 };

    let mut shading = Drawing::default();
    for cone in &annotations.cones {
        cone::draw(cone, layout, &mut shading, &mut painter);
    }
    for note in &annotations.notes {
        if let Some(subject) = box_of(&note.subject, layout) {
            painter.draw(&note.text, Outline::Box(subject));
        }
    }
    Overlay {
        shading: shading.figures,
        spotlight: spotlight(annotations, layout),
        notes: painter.out.figures,
        ..Overlay::default()
    }
}

fn line_of<'a>(id: &str, layout: &'a DiagramLayout<'_>) -> Option<&'a ProcessLine<'a>> {
    layout.lines.iter().find(|line| line.id == Some(id))
}

/// The box of an event, or that of a process's name.
fn box_of(subject: &Subject, layout: &DiagramLayout<'_>) -> Option<Rect> {
    match subject {
        Subject::Node(id) => line_of(id, layout).map(|line| line.badge),
        Subject::Event(step) => layout.event_at(*step).map(|(_, rect)| rect),
        Subject::Link(..) | Subject::Key { .. } | Subject::Site(_) => None,
    }
}

fn spotlight(annotations: &Annotations, layout: &DiagramLayout<'_>) -> Vec<Figure> {
    let mut areas = Vec::new();
    let mut ringed = Vec::new();
    for subject in &annotations.highlights {
        for line in subject.nodes().into_iter().filter_map(|id| line_of(id, layout)) {
            areas.push(strip_of(line, layout));
            ringed.push(line.badge);
        }
        if let Subject::Event(step) = *subject {
            areas.extend(layout.event_at(step).map(|(_, rect)| rect));
            ringed.extend(layout.event_at(step).map(|(_, rect)| rect));
        }
    }

    let mut out = Drawing::default();
    if !areas.is_empty() {
        out = veil(layout.bounds);
        out.figures.extend(figures_within(layout.figures, &areas));
    }
    ringed.extend(annotations.cones.iter().filter_map(|cone| layout.event_at(cone.step)).map(|(_, rect)| rect));
    ringed.dedup();
    for rect in ringed {
        out.rect(rect.grown(RING_MARGIN), 9.0, stroke(Color::Accent, 2.4));
    }
    out.figures
}

/// The area of a process's line with its name and its events.
fn strip_of(line: &ProcessLine<'_>, layout: &DiagramLayout<'_>) -> Rect {
    let events = layout.events.iter().filter(|(event, _)| layout.process_of(*event) == line.process);
    let all = events.fold(line.badge, |all, (_, rect)| all.union(rect));
    if layout.is_upright {
        Rect { height: layout.bounds.bottom() - all.y, ..all }
    } else {
        Rect { width: layout.bounds.right() - all.x, ..all }
    }
}
