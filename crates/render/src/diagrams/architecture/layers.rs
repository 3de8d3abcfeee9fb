//! The first phases of a Sugiyama layout: assigns cards to layers, gives long edges a lane in each layer that they pass, and
//! orders the layers for few crossings.

use super::graph::Graph;
use crate::diagrams::pane::graph::layout::{acyclic, layers};

/// The number of sweeps from one starting order.
const SWEEPS: usize = 6;
/// The most starting orders. A large graph gets fewer, so that they have about [`VERTICES_MAX`] vertices together.
const STARTS_MAX: usize = 12;
const VERTICES_MAX: usize = 600;

/// A graph whose edges join only adjacent layers. Its vertices are the cards, followed by the lanes.
pub struct Layers {
    /// The vertices of each layer, in order.
    pub rows: Vec<Vec<usize>>,
    pub layer_of: Vec<usize>,
    /// The vertices of each edge, by ascending layer. It is empty for an edge that is not layered.
    pub chains: Vec<Vec<usize>>,
    /// Each vertex's neighbors in the previous layer and in the next.
    pub neighbors: Vec<[Vec<usize>; 2]>,
}

impl Layers {
    pub fn of(graph: &Graph) -> Self {
        let layered: Vec<usize> = (0..graph.edges.len()).filter(|&edge| graph.edges[edge].is_layered()).collect();
        let ends: Vec<_> = layered.iter().map(|&edge| (graph.edges[edge].from, graph.edges[edge].to)).collect();
        let ends = acyclic(graph.cards.len(), &ends);
        let mut layer_of = layers(graph.cards.len(), &ends);
        let mut chains = vec![Vec::new(); graph.edges.len()];
        for (edge, (from, to)) in layered.into_iter().zip(ends) {
            let first_lane = layer_of.len();
            layer_of.extend(layer_of[from] + 1..layer_of[to]);
            chains[edge] = [from].into_iter().chain(first_lane..layer_of.len()).chain([to]).collect();
        }
        let mut neighbors = vec![[Vec::new(), Vec::new()]; layer_of.len()];
        for pair in chains.iter().flat_map(|chain| chain.windows(2)) {
            neighbors[pair[1]][0].push(pair[0]);
            neighbors[pair[0]][1].push(pair[1]);
        }
        let mut rows = vec![Vec::new(); layer_of.iter().max().map_or(1, |last| last + 1)];
        for (vertex, &layer) in layer_of.iter().enumerate() {
            rows[layer].push(vertex);
        }
        let mut layers = Self { rows, layer_of, chains, neighbors };
        layers.rows = layers.best_order();
        layers
    }

    /// Tries the order of the file and some fixed shuffles of it. The earliest result with the fewest crossings wins.
    fn best_order(&self) -> Vec<Vec<usize>> {
        let mut best = (usize::MAX, Vec::new());
        for start in 0..(VERTICES_MAX / self.layer_of.len().max(1)).clamp(1, STARTS_MAX) {
            let mut order = Order { neighbors: &self.neighbors, index_of: vec![0; self.layer_of.len()] };
            let mut rows = self.rows.clone();
            for row in &mut rows {
                row.sort_by_key(|vertex| (vertex + 1) * start * 37 % 101);
                order.record(row);
            }
            for sweep in 0..SWEEPS {
                let (side, count) = (sweep % 2, rows.len());
                for step in 1..count {
                    order.sort_by_barycenter(&mut rows[if side == 0 { step } else { count - 1 - step }], side);
                }
                for row in &mut rows {
                    order.swap_neighbors(row);
                }
                match rows.iter().map(|row| order.crossings_before(row)).sum() {
                    0 => return rows,
                    crossings if crossings < best.0 => best = (crossings, rows.clone()),
                    _ => {}
                }
            }
        }
        best.1
    }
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
        let crossings = |first, second| self.crossings(first, second, 0) + self.crossings(first, second, 1);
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
        pairs.map(|(first, second)| self.crossings(first, second, 0)).sum()
    }
}
