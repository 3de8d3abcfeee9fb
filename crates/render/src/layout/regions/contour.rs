//! Traces the outline of the area where a function is positive, by marching squares.

use view::geometry::Spot;

use crate::rect::Rect;

/// The distance between samples.
const PITCH: f64 = 7.0;

/// Evenly spaced points that cover a rectangle, with a margin.
pub struct Grid {
    origin: Spot,
    columns: usize,
    rows: usize,
}

impl Grid {
    pub fn around(area: Rect) -> Self {
        let count = |length: f64| (length / PITCH) as usize + 6;
        let origin = (area.x - 2.0 * PITCH, area.y - 2.0 * PITCH);
        Self { origin, columns: count(area.width), rows: count(area.height) }
    }

    pub fn points(&self) -> impl Iterator<Item = Spot> {
        (0..self.columns * self.rows).map(|index| self.point(index))
    }

    fn point(&self, index: usize) -> Spot {
        (self.origin.0 + (index % self.columns) as f64 * PITCH, self.origin.1 + (index / self.columns) as f64 * PITCH)
    }

    /// Returns the closed outlines of the positive area, given a value for each point. The outermost points must be negative.
    /// A hole winds the other way, so the outlines can be filled as one path.
    pub fn outlines(&self, values: &[f64]) -> Vec<Vec<Spot>> {
        // Edge 2i leads right from point i, and edge 2i + 1 leads down.
        let mut next_edge: Vec<Option<usize>> = vec![None; 2 * values.len()];
        for cell in (0..values.len() - self.columns).filter(|cell| (cell + 1) % self.columns != 0) {
            let below = cell + self.columns;
            let corners = [cell, cell + 1, below + 1, below];
            let edges = [2 * cell, 2 * cell + 3, 2 * below, 2 * cell + 1];
            let inside = |corner: usize| values[corners[corner % 4]] > 0.0;
            for exit in (0..4).filter(|&corner| inside(corner) && !inside(corner + 1)) {
                next_edge[edges[exit]] =
                    (exit + 1..exit + 4).find(|&corner| inside(corner + 1)).map(|it| edges[it % 4]);
            }
        }
        let mut outlines = Vec::new();
        for start in 0..next_edge.len() {
            let (mut outline, mut edge) = (Vec::new(), start);
            while let Some(next) = next_edge[edge].take() {
                outline.push(self.zero_on(edge, values));
                edge = next;
            }
            if !outline.is_empty() {
                outlines.push(outline);
            }
        }
        outlines
    }

    fn zero_on(&self, edge: usize, values: &[f64]) -> Spot {
        let (from, to) = (edge / 2, edge / 2 + if edge.is_multiple_of(2) { 1 } else { self.columns });
        view::shapes::along(&[self.point(from), self.point(to)], values[from] / (values[from] - values[to]))
    }
}

/// Drops the points of an outline that lie on a straight line between their neighbors.
pub fn simplified(outline: &[Spot]) -> Vec<Spot> {
    let mut kept = vec![outline[0]];
    for pair in outline[1..].windows(2) {
        if view::geometry::distance_to_segment(pair[0], [kept[kept.len() - 1], pair[1]]) > 0.05 {
            kept.push(pair[0]);
        }
    }
    kept.extend(outline.last());
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ring_has_two_outlines_that_wind_in_opposite_directions() {
        let grid = Grid::around(Rect::around((0.0, 0.0), 200.0, 200.0));
        let values: Vec<f64> = grid.points().map(|(x, y)| 20.0 - (x.hypot(y) - 70.0).abs()).collect();
        let signed_radius = |outline: Vec<Spot>| {
            let edges = outline.iter().zip(outline.iter().cycle().skip(1));
            let area: f64 = edges.map(|(a, b)| (a.0 * b.1 - b.0 * a.1) / 2.0).sum();
            (area.abs() / std::f64::consts::PI).sqrt().copysign(area).round() as i32
        };
        assert_eq!(grid.outlines(&values).into_iter().map(signed_radius).collect::<Vec<_>>(), [90, -50]);
    }
}
