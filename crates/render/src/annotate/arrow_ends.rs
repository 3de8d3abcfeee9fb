//! Spreads the ends of a still's arrows along the edges of their cards, so that no head lands on another arrow.

use view::geometry::Point;

use crate::shapes::rect::Rect;

/// The distance between two ends on one edge, where there is room.
const SPACING: f64 = 14.0;
/// The part of an edge at each corner that has no end.
const CORNER: f64 = 7.0;
/// An end that is farther from a card does not touch it.
const REACH: f64 = 8.0;
/// The number of points over which a line returns to its route.
const BEND_POINTS: usize = 48;

/// One end of a line.
#[derive(Clone, Copy)]
struct End {
    line: usize,
    is_tip: bool,
}

impl End {
    /// The index of the point that is so many points away from this end.
    const fn index(self, line: &[Point], away: usize) -> usize {
        if self.is_tip { line.len() - 1 - away } else { away }
    }
}

/// Moves the ends of the lines that touch a card.
pub fn spread(lines: &mut [Vec<Point>], card: Rect) {
    let [top_left, top_right, bottom_right, bottom_left] = card.corners();
    for edge in [[top_left, top_right], [bottom_left, bottom_right], [top_left, bottom_left], [top_right, bottom_right]]
    {
        spread_on_edge(lines, card, edge);
    }
}

fn spread_on_edge(lines: &mut [Vec<Point>], card: Rect, [from, to]: [Point; 2]) {
    let length = from.distance(to);
    let tangent = (to - from) * (1.0 / length);
    let along = |point: Point| (point.x - from.x) * tangent.x + (point.y - from.y) * tangent.y;
    let point_of = |end: End, away: usize| lines[end.line][end.index(&lines[end.line], away)];
    let touches = |end: &End| {
        let point = point_of(*end, 0);
        let position = along(point);
        (0.0..=length).contains(&position) && !card.contains(point) && point.distance(from + tangent * position) < REACH
    };
    let all = (0..lines.len()).flat_map(|line| [false, true].map(|is_tip| End { line, is_tip }));
    let mut ends: Vec<End> = all.filter(touches).collect();
    if ends.len() < 2 {
        return;
    }

    // Ends in the order in which their lines leave do not cross.
    let bend_of = |end: End| BEND_POINTS.min(lines[end.line].len() / 2);
    ends.sort_by(|&a, &b| {
        let away = bend_of(a).min(bend_of(b)) / 2;
        along(point_of(a, away)).total_cmp(&along(point_of(b, away)))
    });
    let mut positions: Vec<f64> = ends.iter().map(|&end| along(point_of(end, 0))).collect();
    let before = positions.clone();
    positions.sort_by(f64::total_cmp);
    push_apart(&mut positions, length);

    let bends: Vec<usize> = ends.iter().map(|&end| bend_of(end)).collect();
    for (index, end) in ends.into_iter().enumerate() {
        let line = &mut lines[end.line];
        for away in 0..bends[index] {
            let share = 1.0 - away as f64 / bends[index] as f64;
            let at = end.index(line, away);
            line[at] = line[at] + tangent * ((positions[index] - before[index]) * share * share * (3.0 - 2.0 * share));
        }
    }
}

/// Separates sorted positions on an edge of this length, around their present middle.
fn push_apart(positions: &mut [f64], length: f64) {
    let last = positions.len() - 1;
    let spacing = SPACING.min((length - 2.0 * CORNER).max(0.0) / last as f64);
    let sum_before: f64 = positions.iter().sum();
    for index in 1..=last {
        positions[index] = positions[index].max(positions[index - 1] + spacing);
    }

    let drift = (positions.iter().sum::<f64>() - sum_before) / positions.len() as f64;
    for (index, position) in positions.iter_mut().enumerate() {
        let least = CORNER + index as f64 * spacing;
        let most = length - CORNER - (last - index) as f64 * spacing;
        *position = (*position - drift).min(most).max(least);
    }
}

#[cfg(test)]
mod tests {
    use view::geometry::evenly_spaced;

    use super::*;

    const CARD: Rect = Rect::new(0.0, 0.0, 100.0, 60.0);

    fn line(from: (f64, f64), to: (f64, f64)) -> Vec<Point> {
        evenly_spaced(&[Point::new(from.0, from.1), Point::new(to.0, to.1)], 60)
    }

    #[test]
    fn a_head_and_a_tail_in_one_place_move_apart_without_crossing() {
        let mut lines = [line((103.0, 30.0), (300.0, -80.0)), line((300.0, 140.0), (103.0, 30.0))];
        spread(&mut lines, CARD);
        assert_eq!([lines[0][0], *lines[1].last().unwrap()], [Point::new(103.0, 23.0), Point::new(103.0, 37.0)]);
        assert_eq!(lines[1][0], Point::new(300.0, 140.0));
    }

    #[test]
    fn ends_that_are_apart_stay() {
        let before = [line((103.0, 15.0), (300.0, 15.0)), line((103.0, 45.0), (300.0, 45.0))];
        let mut lines = before.clone();
        spread(&mut lines, CARD);
        assert_eq!(lines, before);
    }
}
