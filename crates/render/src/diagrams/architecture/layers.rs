//! Puts an architecture's cards into layers, and orders each for few crossings.

use super::graph::Graph;
use crate::diagrams::layering::{Layers, NEXT, PREVIOUS};

/// The number of sweeps from one starting order.
const SWEEPS: usize = 6;
/// The most starting orders. A large graph gets fewer, so that they have about [`VERTICES_MAX`] vertices together.
const STARTS_MAX: usize = 12;
const VERTICES_MAX: usize = 600;

pub fn ordered_layers(graph: &Graph) -> Layers {
    let ends: Vec<_> = graph.edges.iter().filter(|edge| edge.is_layered()).map(|edge| (edge.from, edge.to)).collect();
    let mut layers = Layers::new(graph.cards.len(), &ends, usize::MAX);
    for (index, _) in graph.edges.iter().enumerate().filter(|(_, edge)| !edge.is_layered()) {
        layers.chains.insert(index, Vec::new());
    }
    layers.rows = best_order(&layers);
    layers
}

/// Tries the order of the file and some fixed shuffles of it. The earliest result with the fewest crossings wins.
fn best_order(layers: &Layers) -> Vec<Vec<usize>> {
    let (mut best, mut fewest) = (Vec::new(), usize::MAX);
    for start in 0..(VERTICES_MAX / layers.layer_of.len().max(1)).clamp(1, STARTS_MAX) {
        let mut order = Order { neighbors: &layers.neighbors, index_of: vec![0; layers.layer_of.len()] };
        let mut rows = layers.rows.clone();
        for row in &mut rows {
            // A cheap hash shuffles the row. The first start leaves it as it is.
            row.sort_by_key(|vertex| (vertex + 1) * start * 37 % 101);
            order.record(row);
        }

        for sweep in 0..SWEEPS {
            let side = sweep % 2;
            let count = rows.len();
            for step in 1..count {
                order.sort_by_barycenter(&mut rows[if side == PREVIOUS { step } else { count - 1 - step }], side);
            }
            for row in &mut rows {
                order.swap_neighbors(row);
            }
            match rows.iter().map(|row| order.crossings_before(row)).sum() {
                0 => return rows,
                crossings if crossings < fewest => (best, fewest) = (rows.clone(), crossings),
                _ => {}
            }
        }
    }
    best
}

/// The position of each vertex within its layer.
struct Order<'a> {
    neighbors: &'a [[Vec<usize>; 2]],
    index_of: Vec<usize>,
}

impl Order<'_> {
    fn record(&mut self, row: &[usize]) {
        for (index, &vertex) in row.iter().enumerate() {
            self.index_of[vertex] = index;
        }
    }

    /// Sorts by the mean position of the neighbors on one side. A vertex without any keeps its position.
    fn sort_by_barycenter(&mut self, row: &mut [usize], side: usize) {
        let neighbors = |vertex: usize| &self.neighbors[vertex][side];
        let mut linked: Vec<usize> = row.iter().copied().filter(|&vertex| !neighbors(vertex).is_empty()).collect();
        linked.sort_by_key(|&it| {
            neighbors(it).iter().map(|&other| 64 * self.index_of[other]).sum::<usize>() / neighbors(it).len()
        });
        for (slot, vertex) in row.iter_mut().filter(|vertex| !neighbors(**vertex).is_empty()).zip(linked) {
            *slot = vertex;
        }
        self.record(row);
    }

    /// Swaps adjacent vertices wherever that removes crossings.
    fn swap_neighbors(&mut self, row: &mut [usize]) {
        let crossings = |first, second| self.crossings(first, second, PREVIOUS) + self.crossings(first, second, NEXT);
        for index in (1..row.len()).chain((1..row.len()).rev()) {
            if crossings(row[index], row[index - 1]) < crossings(row[index - 1], row[index]) {
                row.swap(index - 1, index);
            }
        }
        self.record(row);
    }

    /// The crossings between the edges on one side of two vertices that stand in this order.
    fn crossings(&self, first: usize, second: usize, side: usize) -> usize {
        let crossed =
            |&a: &usize| self.neighbors[second][side].iter().filter(|&&b| self.index_of[b] < self.index_of[a]).count();
        self.neighbors[first][side].iter().map(crossed).sum()
    }

    fn crossings_before(&self, row: &[usize]) -> usize {
        let pairs = (0..row.len()).flat_map(|second| (0..second).map(move |first| (row[first], row[second])));
        pairs.map(|(first, second)| self.crossings(first, second, PREVIOUS)).sum()
    }
}
