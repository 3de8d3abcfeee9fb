//! Graph layout algorithms: circle, tree and layered.

use view::geometry::Point;

/// The height of a node that holds nothing, in pixels.
pub(super) const NODE_HEIGHT: f64 = 28.0;
/// Between the middles of two layers, in pixels.
pub(super) const LAYER_PITCH: f64 = 74.0;
/// Room between two nodes beside each other, in pixels.
const NODE_GAP: f64 = 26.0;
/// The number of sweeps for ordering nodes, and for positioning them.
const ROUNDS: u32 = 6;
/// If edges need more bends than this, all are drawn straight.
const BENDS_MAX: usize = 2_000;

/// Nodes on a circle, the first one at the top; so large that neighbors stand clear of each other.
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

/// Parents above the middle of their children. A node that several point at hangs below the first.
pub(super) fn tree(widths: &[f64], edges: &[(usize, usize)]) -> Vec<Point> {
    let count = widths.len();
    let mut children = vec![Vec::new(); count];
    let mut has_parent = vec![false; count];
    for &(from, to) in edges.iter().filter(|(from, to)| from != to) {
        children[from].push(to);
        has_parent[to] = true;
    }
    let mut spots = vec![None; count];
    let mut seen = vec![false; count];
    let mut right = 0.0;
    // Roots first; what lies on cycles has none and comes last.
    let roots = (0..count).filter(|&node| !has_parent[node]).chain(0..count);
    for root in roots {
        // A node comes up twice: on the way down, and once its children have their places.
        let mut open = vec![(root, 0u32, false)];
        while let Some((node, depth, done)) = open.pop() {
            if done {
                let below: Vec<f64> = children[node]
                    .iter()
                    .filter_map(|&child: &usize| spots[child].filter(|&(_, y)| y > f64::from(depth)).map(|(x, _)| x))
                    .collect();
                let x = match (below.first(), below.last()) {
                    (Some(first), Some(last)) => (first + last) / 2.0,
                    _ => {
                        let x = right + widths[node] / 2.0;
                        right += widths[node] + NODE_GAP;
                        x
                    }
                };
                spots[node] = Some((x, f64::from(depth)));
            } else if !std::mem::replace(&mut seen[node], true) {
                open.push((node, depth, true));
                open.extend(
                    children[node].iter().rev().filter(|&&child| !seen[child]).map(|&child| (child, depth + 1, false)),
                );
            }
        }
    }
    spots
        .into_iter()
        .map(|spot| spot.map_or(Point::new(0.0, 0.0), |(x, depth)| Point::new(x, depth * LAYER_PITCH)))
        .collect()
}

/// Sugiyama layout: breaks cycles, assigns layers, adds dummy nodes to long edges, and orders each layer by
/// barycenter. Returns the node positions and each edge's bends.
pub(super) fn layered(widths: &[f64], edges: &[(usize, usize)]) -> (Vec<Point>, Vec<Vec<Point>>) {
    let count = widths.len();
    let down: Vec<(usize, usize)> = acyclic(count, edges);
    let layer = layers(count, &down);
    // The real nodes, followed by a dummy node for each layer that an edge crosses.
    let mut of_layer = layer.clone();
    let mut wide = widths.to_vec();
    let mut chains: Vec<Vec<usize>> = Vec::with_capacity(down.len());
    let passed: usize = down.iter().map(|&(from, to)| layer[to].saturating_sub(layer[from] + 1)).sum();
    for &(from, to) in &down {
        let between = if passed > BENDS_MAX { 0..0 } else { layer[from] + 1..layer[to] };
        let mut chain = vec![from];
        for layer in between {
            chain.push(of_layer.len());
            of_layer.push(layer);
            wide.push(8.0);
        }
        chain.push(to);
        chains.push(chain);
    }
    let mut neighbors = vec![(Vec::new(), Vec::new()); of_layer.len()];
    for pair in chains.iter().flat_map(|chain| chain.windows(2)).filter(|pair| pair[0] != pair[1]) {
        neighbors[pair[0]].1.push(pair[1]);
        neighbors[pair[1]].0.push(pair[0]);
    }
    let depth = of_layer.iter().copied().max().map_or(0, |deepest| deepest + 1);
    let mut rows = vec![Vec::new(); depth];
    for (node, &layer) in of_layer.iter().enumerate() {
        rows[layer].push(node);
    }
    let mut place = vec![0.0; of_layer.len()];
    let number = |rows: &[Vec<usize>], place: &mut Vec<f64>| {
        for (at, node) in rows.iter().flat_map(|row| row.iter().enumerate()) {
            place[*node] = at as f64;
        }
    };
    number(&rows, &mut place);
    let mean = |of: &[usize], place: &[f64], or: f64| {
        if of.is_empty() { or } else { of.iter().map(|&node| place[node]).sum::<f64>() / of.len() as f64 }
    };
    // Down and up in turn: each node goes where its neighbors in the layer before are.
    for round in 0..ROUNDS {
        let order: Vec<usize> = if round % 2 == 0 { (0..depth).collect() } else { (0..depth).rev().collect() };
        for at in order {
            let pull = |node: usize| {
                let (above, below) = &neighbors[node];
                mean(if round % 2 == 0 { above } else { below }, &place, place[node])
            };
            rows[at].sort_by(|&a, &b| pull(a).total_cmp(&pull(b)));
            number(&rows, &mut place);
        }
    }
    // In this order, as near to the neighbors as there is room.
    let apart = |a: usize, b: usize| (wide[a] + wide[b]) / 2.0 + NODE_GAP;
    let mut x = vec![0.0; of_layer.len()];
    for row in &rows {
        for pair in row.windows(2) {
            x[pair[1]] = x[pair[0]] + apart(pair[0], pair[1]);
        }
        let middle = row.last().map_or(0.0, |&last| x[last] / 2.0);
        row.iter().for_each(|&node| x[node] -= middle);
    }
    for round in 0..ROUNDS {
        let order: Vec<usize> = if round % 2 == 0 { (0..depth).collect() } else { (0..depth).rev().collect() };
        for at in order {
            let wanted: Vec<f64> = rows[at]
                .iter()
                .map(|&node| {
                    let (above, below) = &neighbors[node];
                    mean(if round % 2 == 0 { above } else { below }, &x, x[node])
                })
                .collect();
            for (index, &node) in rows[at].iter().enumerate() {
                let least =
                    index.checked_sub(1).map(|before| rows[at][before]).map(|before| x[before] + apart(before, node));
                x[node] = least.map_or(wanted[index], |least| wanted[index].max(least));
            }
            // All were pushed to the right; back by what that is on average.
            let shift = rows[at].iter().zip(&wanted).map(|(&node, wanted)| wanted - x[node]).sum::<f64>();
            let shift = shift / rows[at].len().max(1) as f64;
            rows[at].iter().for_each(|&node| x[node] += shift);
        }
    }
    let spot = |node: usize| Point::new(x[node], of_layer[node] as f64 * LAYER_PITCH);
    let bends = chains.iter().zip(edges).zip(&down).map(|((chain, edge), turned)| {
        let mut bends: Vec<Point> = chain[1..chain.len() - 1].iter().map(|&node| spot(node)).collect();
        if edge != turned {
            bends.reverse();
        }
        bends
    });
    let bends = bends.collect();
    ((0..count).map(spot).collect(), bends)
}

/// Breaks cycles by reversing the back edges of a depth-first search.
pub(crate) fn acyclic(count: usize, edges: &[(usize, usize)]) -> Vec<(usize, usize)> {
    #[derive(Clone, Copy, PartialEq)]
    enum State {
        New,
        Open,
        Done,
    }
    let mut out = vec![Vec::new(); count];
    for (edge, &(from, _)) in edges.iter().enumerate() {
        out[from].push(edge);
    }
    let (mut state, mut down) = (vec![State::New; count], edges.to_vec());
    for root in 0..count {
        if state[root] != State::New {
            continue;
        }
        state[root] = State::Open;
        let mut path = vec![(root, 0)];
        while let Some((node, next)) = path.last_mut() {
            let Some(&edge) = out[*node].get(*next) else {
                state[*node] = State::Done;
                path.pop();
                continue;
            };
            *next += 1;
            let to = edges[edge].1;
            match state[to] {
                State::Open => down[edge] = (to, edges[edge].0),
                State::New => {
                    state[to] = State::Open;
                    path.push((to, 0));
                }
                State::Done => {}
            }
        }
    }
    down
}

/// The layer of each node: one below the lowest of those that point at it.
pub(crate) fn layers(count: usize, down: &[(usize, usize)]) -> Vec<usize> {
    let (mut layer, mut in_degree) = (vec![0; count], vec![0u32; count]);
    let mut below = vec![Vec::new(); count];
    for &(from, to) in down.iter().filter(|(from, to)| from != to) {
        below[from].push(to);
        in_degree[to] += 1;
    }
    let mut ready: Vec<usize> = (0..count).filter(|&node| in_degree[node] == 0).collect();
    while let Some(node) = ready.pop() {
        for &to in &below[node] {
            layer[to] = layer[to].max(layer[node] + 1);
            in_degree[to] -= 1;
            if in_degree[to] == 0 {
                ready.push(to);
            }
        }
    }
    layer
}

#[cfg(test)]
pub(super) mod tests {

    use super::*;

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
    fn turning_edges_round_leaves_no_cycle_and_layers_point_down() {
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
        assert_eq!(acyclic(3, &[(0, 1), (1, 2), (0, 2)]), [(0, 1), (1, 2), (0, 2)], "what has no cycle stays");
    }

    #[test]
    fn nodes_never_cover_each_other() {
        let widths: Vec<f64> = (0..7).map(|number| 40.0 + 15.0 * f64::from(number % 3)).collect();
        for edges in random_graphs() {
            for spots in [layered(&widths, &edges).0, circle(&widths)] {
                for a in 0..7 {
                    for b in 0..a {
                        let (dx, dy) = ((spots[a].x - spots[b].x).abs(), (spots[a].y - spots[b].y).abs());
                        let apart = dy >= NODE_HEIGHT || dx + 0.001 >= (widths[a] + widths[b]) / 2.0;
                        assert!(apart, "{edges:?}: {a} at {:?} and {b} at {:?}", spots[a], spots[b]);
                    }
                }
            }
        }
    }

    #[test]
    fn a_parent_stands_above_the_middle_of_its_children() {
        let spots = tree(&[40.0; 5], &[(0, 1), (0, 2), (1, 3), (1, 4)]);
        assert_eq!((spots[1].x, spots[0].x), ((spots[3].x + spots[4].x) / 2.0, (spots[1].x + spots[2].x) / 2.0));
        let depth: Vec<f64> = spots.iter().map(|spot| spot.y / LAYER_PITCH).collect();
        assert_eq!(depth, [0.0, 1.0, 1.0, 2.0, 2.0]);
        // What is no tree is drawn all the same.
        for edges in random_graphs() {
            assert!(tree(&[40.0; 7], &edges).iter().all(|Point { x, y }| x.is_finite() && y.is_finite()));
        }
    }
}
