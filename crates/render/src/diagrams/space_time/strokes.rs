//! The pieces that the paths of a diagram are made of.

use std::fmt::Write as _;

use view::geometry::Point;

use super::ink::Class;
use super::viewport::Viewport;

/// A shorter arrow than this has no head, in pixels.
const HEADED_MIN: f64 = 16.0;

/// Appends SVG commands that take one point each.
fn trace(path: &mut String, commands: &[(char, Point)]) {
    for (command, Point { x, y }) in commands {
        let _ = write!(path, "{command}{x:.1} {y:.1}");
    }
}

pub(super) fn line(path: &mut String, from: Point, to: Point) {
    trace(path, &[('M', from), ('L', to)]);
}

/// The unit vector of an arrow, unless it is too short for a head.
fn heading(from: Point, to: Point) -> Option<Point> {
    let length = to.distance(from);
    (length >= HEADED_MIN).then(|| Point::new((to.x - from.x) / length, (to.y - from.y) / length))
}

/// A line with a head whose tip touches the dot at `to`.
pub(super) fn arrow(path: &mut String, from: Point, to: Point) {
    let Some(heading) = heading(from, to) else { return line(path, from, to) };
    let tip = to - heading * 7.0;
    let base = tip - heading * 9.0;
    let wing = Point::new(-heading.y, heading.x) * 4.2;
    trace(path, &[('M', from), ('L', base), ('M', tip), ('L', base + wing), ('L', base - wing)]);
    path.push('z');
}

/// A line with a small head, for a faint message or one among many.
pub(super) fn fine_arrow(path: &mut String, from: Point, to: Point) {
    let Some(heading) = heading(from, to) else { return line(path, from, to) };
    let tip = to - heading * 4.0;
    let base = tip - heading * 6.0;
    let wing = Point::new(-heading.y, heading.x) * 2.4;
    trace(path, &[('M', from), ('L', tip), ('L', base + wing), ('L', base - wing), ('L', tip)]);
}

pub(super) fn cross(path: &mut String, Point { x, y }: Point, r: f64) {
    let d = 2.0 * r;
    let _ = write!(path, "M{:.1} {:.1}l{d:.1} {d:.1}m0 -{d:.1}l-{d:.1} {d:.1}", x - r, y - r);
}

pub(super) fn ring(path: &mut String, Point { x, y }: Point, r: f64) {
    let d = 2.0 * r;
    let _ = write!(path, "M{:.1} {y:.1}a{r:.1} {r:.1} 0 1 0 {d:.1} 0a{r:.1} {r:.1} 0 1 0-{d:.1} 0z", x - r);
}

pub(super) fn dot(path: &mut String, class: Class, spot: Point, size: f64) {
    let Point { x, y } = spot;
    match class {
        Class::Concurrent => {
            let r = 6.5 * size;
            let _ = write!(path, "M{:.1} {y:.1}l{r:.1}-{r:.1} {r:.1} {r:.1}-{r:.1} {r:.1}z", x - r);
        }
        Class::Down => cross(path, spot, 6.0 * size),
        Class::Routine => ring(path, spot, 3.2 * size),
        Class::ToCome => ring(path, spot, 3.6 * size),
        Class::Major => ring(path, spot, 7.5 * size),
        Class::Focus => ring(path, spot, 8.5),
        Class::Picked => ring(path, spot, 10.5),
        _ => ring(path, spot, 5.6 * size),
    }
}

pub(super) fn capsule(path: &mut String, viewport: &Viewport, from: f64, until: f64, lane: f64, r: f64) {
    let until = until.max(from + 0.1);
    let (near, far) = (lane - r, lane + r);
    let d = 2.0 * r;
    let arc = format_args!("a{r:.1} {r:.1} 0 1 1");
    let _ = if viewport.upright {
        write!(path, "M{near:.1} {from:.1}{arc} {d:.1} 0L{far:.1} {until:.1}{arc}-{d:.1} 0z")
    } else {
        write!(path, "M{from:.1} {near:.1}L{until:.1} {near:.1}{arc} 0 {d:.1}L{from:.1} {far:.1}{arc} 0-{d:.1}z")
    };
}
