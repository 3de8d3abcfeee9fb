//! Graph layout algorithms: circle, tree and layered.

use view::geometry::Point;

use crate::diagrams::layering::{Layers, NEXT, PREVIOUS};

/// The height of a node that holds nothing, in pixels.
pub(super) const NODE_HEIGHT: f64 = 28.0;
/// The distance between the centers of two layers, in pixels.
pub(super) const LAYER_PITCH: f64 = 74.0;
/// The gap between neighboring nodes, in pixels.
const NODE_GAP: f64 = 26.0;
/// The room for an edge that passes through a layer, in pixels.
const LANE_WIDTH: f64 = 8.0;
/// The number of sweeps for ordering nodes, and for positioning them.
const ROUNDS: usize = 6;
/// If edges need more bends than this, all are drawn straight.
const BENDS_MAX: usize = 2_000;

/// Places nodes on a circle, starting at the top. The circle is large enough that they do not overlap.
pub(super) fn circle(widths: &[f64]) -> Vec<Point> {
    let count = widths.len() as f64;
    let widest = widths.iter().copied().fold(0.0, f64::max);
    let radius = if widths.len() < 2 { 0.0 } else { (count * (widest + NODE_GAP) / std::f64::consts::TAU).max(64.0) };
    let at = |place: usize| {
        let angle = std::f64::consts::TAU * place as f64 / count - std::f64::consts::FRAC_PI_2;
        Point::new(radius * angle.cos(), radius * angle.sin())
    };
    (0..widths.len()).map(at).collect()
}

/// Centers each parent above its children. A node with several parents goes below the first.
pub(super) fn tree(widths: &[f64], edges: &[(usize, usize)]) -> Vec<Point> {
    let count = widths.len();
    let mut children: Vec<Vec<usize>> = vec![Vec::new(); count];
    let mut has_parent = vec![false; count];
    for &(from, to) in edges.iter().filter(|(from, to)| from != to) {
        children[from].push(to);
        has_parent[to] = true;
    }

    let mut centers: Vec<Option<Point>> = vec![None; count];
    let mut seen = vec![false; count];
    let mut next_leaf_left = 0.0;
    // Roots first; nodes on a cycle have no root and come last.
    let roots = (0..count).filter(|&node| !has_parent[node]).chain(0..count);
    for root in roots {
        // Post-order traversal: a node is popped once to push its children, and again to be placed.
        let mut stack = vec![(root, 0u32, false)];
        while let Some((node, depth, are_children_placed)) = stack.pop() {
            if are_children_placed {
                let y = f64::from(depth) * LAYER_PITCH;
                let placed = children[node].iter().filter_map(|&child| centers[child]);
                let below: Vec<f64> = placed.filter(|child| child.y > y).map(|child| child.x).collect();
                let x = match (below.first(), below.last()) {
                    (Some(first), Some(last)) => (first + last) / 2.0,
                    _ => {
                        let x = next_leaf_left + widths[node] / 2.0;
                        next_leaf_left += widths[node] + NODE_GAP;
                        x
                    }
                };
                centers[node] = Some(Point::new(x, y));
            } else if !std::mem::replace(&mut seen[node], true) {
                stack.push((node, depth, true));
                stack.extend(
                    children[node].iter().rev().filter(|&&child| !seen[child]).map(|&child| (child, depth + 1, false)),
                );
            }
        }
    }
    centers.into_iter().map(Option::unwrap_or_default).collect()
}

/// Sugiyama layout. Returns the node positions and each edge's bends.
pub(super) fn layered(widths: &[f64], edges: &[(usize, usize)]) -> (Vec<Point>, Vec<Vec<Point>>) {
    let mut layers = Layers::new(widths.len(), edges, BENDS_MAX);
    order_rows(&mut layers);
    let x = align_rows(&layers, widths);

    let center = |vertex: usize| Point::new(x[vertex], layers.layer_of[vertex] as f64 * LAYER_PITCH);
    let mut bends = Vec::new();
    for (chain, &(from, _)) in layers.chains.iter().zip(edges) {
        let lanes = chain[1..chain.len() - 1].iter().copied().map(center);
        bends.push(if chain[0] == from { lanes.collect() } else { lanes.rev().collect() });
    }
    ((0..widths.len()).map(center).collect(), bends)
}

/// Visits the layers downward and upward in turn. Each comes with the side in [`Layers::neighbors`] that was visited before it.
fn sweeps(count: usize) -> impl Iterator<Item = (usize, usize)> {
    let down = (0..count).map(|layer| (layer, PREVIOUS));
    let up = (0..count).rev().map(|layer| (layer, NEXT));
    down.chain(up).cycle().take(ROUNDS * count)
}

/// The mean position of some vertices, if there are any.
fn barycenter(vertices: &[usize], positions: &[f64]) -> Option<f64> {
    let sum: f64 = vertices.iter().map(|&vertex| positions[vertex]).sum();
    (!vertices.is_empty()).then(|| sum / vertices.len() as f64)
}

/// Sorts each layer by barycenter, to reduce crossings.
fn order_rows(Layers { rows, neighbors, .. }: &mut Layers) {
    let mut ranks = vec![0.0; neighbors.len()];
    for (layer, side) in sweeps(rows.len()) {
        for (rank, &vertex) in rows.iter().flat_map(|row| row.iter().enumerate()) {
            ranks[vertex] = rank as f64;
        }
        let wanted = |vertex: usize| barycenter(&neighbors[vertex][side], &ranks).unwrap_or(ranks[vertex]);
        rows[layer].sort_by(|&a, &b| wanted(a).total_cmp(&wanted(b)));
    }
}

/// The x of each vertex: as near to its neighbors as the order of its layer allows.
fn align_rows(Layers { rows, neighbors, .. }: &Layers, widths: &[f64]) -> Vec<f64> {
    let width = |vertex: usize| widths.get(vertex).copied().unwrap_or(LANE_WIDTH);
    let pitch = |pair: &[usize]| (width(pair[0]) + width(pair[1])) / 2.0 + NODE_GAP;
    let mut x = vec![0.0; neighbors.len()];
    for row in rows {
        for pair in row.windows(2) {
            x[pair[1]] = x[pair[0]] + pitch(pair);
        }
        let middle = row.last().map_or(0.0, |&last| x[last] / 2.0);
        for &vertex in row {
            x[vertex] -= middle;
        }
    }

    for (layer, side) in sweeps(rows.len()) {
        let row = &rows[layer];
        let wanted: Vec<f64> = row.iter().map(|&it| barycenter(&neighbors[it][side], &x).unwrap_or(x[it])).collect();
        for (index, &vertex) in row.iter().enumerate() {
            let least = if index == 0 { f64::MIN } else { x[row[index - 1]] + pitch(&row[index - 1..=index]) };
            x[vertex] = wanted[index].max(least);
        }

        // Overlaps pushed vertices to the right, so the row moves back by the average push.
        let shift: f64 = row.iter().zip(&wanted).map(|(&vertex, wanted)| wanted - x[vertex]).sum();
        for &vertex in row {
            x[vertex] += shift / row.len() as f64;
        }
    }
    x
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use crate::diagrams::layering::{acyclic, layers};

    /// Pseudorandom graphs of seven nodes and up to twelve edges.
    pub fn random_graphs() -> impl Iterator<Item = Vec<(usize, usize)>> {
        (0..400u64).map(|seed| {
            let mut state = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1;
            let mut draw = move |below: u64| {
                state ^= state << 13;
                state ^= state >> 7;
                state ^= state << 17;
                (state % below) as usize
            };
            (0..1 + draw(12)).map(|_| (draw(7), draw(7))).collect()
        })
    }

    #[test]
    fn after_back_edges_are_reversed_every_edge_points_to_a_later_layer() {
        let mut turned = 0;
        for edges in random_graphs() {
            let down = acyclic(7, &edges);
            let layer = layers(7, &down);
            for (before, after) in edges.iter().zip(&down).filter(|(before, _)| before.0 != before.1) {
                assert!(before == after || *before == (after.1, after.0));
                assert!(layer[after.0] < layer[after.1], "{edges:?}: {after:?} does not point down");
                turned += u32::from(before != after);
            }
        }
        assert!(turned > 100, "{turned} edges were turned");
        assert_eq!(acyclic(3, &[(0, 1), (1, 2), (0, 2)]), [(0, 1), (1, 2), (0, 2)], "an acyclic graph is unchanged");
    }

    #[test]
    fn nodes_never_cover_each_other() {
        let widths: Vec<f64> = (0..7).map(|number| 40.0 + 15.0 * f64::from(number % 3)).collect();
        for edges in random_graphs() {
            for centers in [layered(&widths, &edges).0, circle(&widths)] {
                for a in 0..7 {
                    for b in 0..a {
                        let (dx, dy) = ((centers[a].x - centers[b].x).abs(), (centers[a].y - centers[b].y).abs());
                        let apart = dy >= NODE_HEIGHT || dx + 0.001 >= (widths[a] + widths[b]) / 2.0;
                        assert!(apart, "{edges:?}: {a} at {:?} and {b} at {:?}", centers[a], centers[b]);
                    }
                }
            }
        }
    }

    #[test]
    fn a_parent_is_centered_above_its_children() {
        let centers = tree(&[40.0; 5], &[(0, 1), (0, 2), (1, 3), (1, 4)]);
        assert_eq!(
            (centers[1].x, centers[0].x),
            ((centers[3].x + centers[4].x) / 2.0, (centers[1].x + centers[2].x) / 2.0)
        );
        let depth: Vec<f64> = centers.iter().map(|center| center.y / LAYER_PITCH).collect();
        assert_eq!(depth, [0.0, 1.0, 1.0, 2.0, 2.0]);
        // A graph that is not a tree still gets a layout.
        for edges in random_graphs() {
            assert!(tree(&[40.0; 7], &edges).iter().all(|Point { x, y }| x.is_finite() && y.is_finite()));
        }
    }
}
