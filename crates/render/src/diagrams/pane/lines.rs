//! Draws dashed lines, arrows, and the lines and markers of series.

use view::geometry::Point;
use view::pane::Pattern;

use crate::shapes::figure::{Drawing, StyleClass, fill, stroke};
use crate::{Color, Rect};

/// The dash patterns that tell series apart without color.
const SERIES_DASHES: [&[f64]; 7] =
    [&[], &[12.0, 3.0], &[5.0, 3.0], &[2.0, 3.0], &[10.0, 3.0, 2.0, 3.0], &[7.0, 3.0, 2.0, 3.0, 2.0, 3.0], &[2.0, 6.0]];

/// Draws the line of the series with this index, with an ink outline for contrast.
pub(super) fn series_line(out: &mut Drawing, points: &[Point], color: Color, index: usize, width: f64) {
    if color != Color::Ink {
        out.line(points, stroke(Color::Ink, width * 1.6 + 0.4).class(StyleClass::Line));
    }
    out.line(points, stroke(color, width).dashed(SERIES_DASHES[index % SERIES_DASHES.len()]).class(StyleClass::Line));
}

pub(super) fn diamond(out: &mut Drawing, center: Point, color: Color) {
    let corners = [(0.0, -6.0), (6.0, 0.0), (0.0, 6.0), (-6.0, 0.0)].map(|(dx, dy)| center.moved(dx, dy));
    out.polygons(&[corners.into()], fill(color).stroke(Color::Ink, 1.5));
}

/// Divides a line into a whole number of dashes, at most a hundred.
pub(super) fn dashes(from: Point, to: Point) -> Vec<[Point; 2]> {
    let count = ((to.distance(from) / 7.0) as usize).clamp(1, 100);
    let at = |dashes: f64| from.lerp(to, dashes / count as f64);
    (0..count).map(|dash| [at(dash as f64), at(dash as f64 + 0.6)]).collect()
}

/// Draws a filled rectangle with a dashed outline.
pub(super) fn dashed_box(out: &mut Drawing, area: Rect, color: Color) {
    let corners = area.corners();
    let outline: Vec<_> = (0..4).flat_map(|side| dashes(corners[side], corners[(side + 1) % 4])).collect();
    out.polygons(&[corners.into()], fill(color));
    out.segments(&outline, stroke(Color::Ink, 1.5));
}

/// Draws a line through the points, with a head at the last one. A tentative one is dashed.
pub(super) fn arrow(out: &mut Drawing, points: &[Point], color: Color, width: f64, pattern: Pattern) {
    let [.., before, tip] = points else { return };
    let angle = (tip.y - before.y).atan2(tip.x - before.x);
    let back = |turn: f64, distance: f64| *tip - Point::new((angle + turn).cos(), (angle + turn).sin()) * distance;
    let head = vec![*tip, back(0.45, 10.0), back(-0.45, 10.0)];

    let mut lines: Vec<[Point; 2]> = points.windows(2).map(|pair| [pair[0], pair[1]]).collect();
    if let Some(last) = lines.last_mut() {
        // The line ends within the head, which would be blunt otherwise.
        last[1] = back(0.0, 6.0);
    }
    if pattern == Pattern::Tentative {
        lines = lines.into_iter().flat_map(|[from, to]| dashes(from, to)).collect();
    }
    out.segments(&lines, stroke(color, width));
    out.polygons(&[head], fill(color));
}
