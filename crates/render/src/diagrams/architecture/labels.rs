//! Makes an arrow of each call, and finds a place on it for its label.

use view::geometry::{Point, Size};
use view::scene::Flow;
use view::scene::architecture::Protection;

use super::graph::{Edge, Graph};
use super::place::Route;
use crate::draw::parallel;
use crate::layout::diagram::{Arrow, CLOCK_WIDTH, LINE_HEIGHT, Label, obstacle};
use crate::layout::plan::Plan;
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The distance of two opposite arrows from their common route.
const OPPOSITE_OFFSET: f64 = 5.0;
/// The penalty for each point of another arrow under a label, as a distance from its preferred place.
const COVER_COST: f64 = 60.0;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum LabelSize {
    /// A line for each protection.
    Full,
    /// The first protection, and the number of the others.
    Short,
    /// The first protection. Other arrows do not make way for it.
    Tiny,
}

/// A label around the origin.
fn label(protections: &[Protection], size: LabelSize) -> Label {
    let first = protections[0].limit.as_ref().unwrap_or(&protections[0].text);
    let lines = match size {
        LabelSize::Full => protections.iter().map(|protection| protection.text.clone()).collect(),
        LabelSize::Short if protections.len() > 1 => vec![format!("{first} +{}", protections.len() - 1)],
        LabelSize::Short | LabelSize::Tiny => vec![first.clone()],
    };
    let has_clock = size != LabelSize::Full && protections[0].limit.is_some();
    let width = lines.iter().map(|line| Font::SMALL.width(line)).fold(0.0, f64::max);
    let width = width + if has_clock { CLOCK_WIDTH + 8.0 } else { 12.0 };
    Label { rect: Rect::around(Point::new(0.0, 0.0), width, lines.len() as f64 * LINE_HEIGHT + 4.0), lines, has_clock }
}

/// The width and height to reserve for an edge's labels. Those of opposite calls lie on either side of it.
pub fn room(edge: &Edge, size: LabelSize, flow: Flow) -> Option<Size> {
    let rects = edge.calls.iter().filter_map(|call| Some(label(call.label.as_ref()?, size).rect));
    let Rect { width, height, .. } = rects.reduce(|a, b| a.union(&b))?;
    Some(match (edge.calls.len(), flow) {
        (1, _) => Size::new(width, height),
        (_, Flow::Down) => Size::new(2.0 * (width + OPPOSITE_OFFSET), height),
        _ => Size::new(width, 2.0 * (height + OPPOSITE_OFFSET)),
    })
}

/// Returns the arrows. A label that finds no room is shortened, and in the end left out.
pub fn arrows(graph: &Graph, plan: &Plan, routes: &[Route], size: LabelSize) -> Vec<Arrow> {
    let mut taken: Vec<Rect> = plan.seats.iter().map(obstacle).collect();
    let mut arrows = Vec::new();
    for (index, (edge, route)) in graph.edges.iter().zip(routes).enumerate() {
        let mut ends = graph.ends(edge);
        let mut points = route.points.clone();
        let preferred = route.label.unwrap_or(points[points.len() / 2]);
        for call in &edge.calls {
            let has_opposite = edge.calls.len() > 1;
            let line = if has_opposite { parallel(&points, OPPOSITE_OFFSET) } else { points.clone() };
            let center =
                |step: usize, rect| if has_opposite { beyond(points[step], line[step], rect) } else { line[step] };
            let head = Rect::around(line[line.len() - 1], 14.0, 14.0);
            let is_free =
                |rect: &Rect| plan.bounds.encloses(rect) && !taken.iter().chain([&head]).any(|it| it.intersects(rect));

            let mut sizes = [LabelSize::Full, LabelSize::Short, LabelSize::Tiny].into_iter().filter(|it| *it >= size);
            let label = sizes.find_map(|size| {
                let label = label(call.label.as_ref()?, size);
                let places = (0..line.len()).map(|step| label.rect.moved(center(step, label.rect))).filter(is_free);
                Some(Label { rect: clearest(places.collect(), preferred, routes, index)?, ..label })
            });

            taken.extend(label.iter().map(|label| label.rect.grown(1.0)));
            arrows.push(Arrow { call: call.index, ends, points: line, label });
            ends = (ends.1, ends.0);
            points.reverse();
        }
    }
    arrows
}

/// The center of a box that touches `point` on the side away from `origin`.
fn beyond(origin: Point, point: Point, rect: Rect) -> Point {
    let length = 2.0 * point.distance(origin).max(0.1);
    let away = point - origin;
    point.moved(away.x * rect.width / length, away.y * rect.height / length)
}

/// The place that is near `preferred` and covers little of the routes other than that of `edge`.
fn clearest(mut places: Vec<Rect>, preferred: Point, routes: &[Route], edge: usize) -> Option<Rect> {
    let distance = |rect: &Rect| preferred.distance(rect.center());
    places.sort_by_key(|rect| distance(rect) as u32);

    let (mut best, mut best_cost) = (None, f64::INFINITY);
    for rect in places {
        if distance(&rect) >= best_cost {
            break;
        }
        let others = routes[..edge].iter().chain(&routes[edge + 1..]).flat_map(|route| &route.points);
        let cost = distance(&rect) + COVER_COST * others.filter(|&&point| rect.contains(point)).count() as f64;
        if cost < best_cost {
            (best, best_cost) = (Some(rect), cost);
        }
    }
    best
}
