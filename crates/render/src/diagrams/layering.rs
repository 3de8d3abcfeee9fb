//! The first phases of a Sugiyama layout, for architectures and for graphs in panes: cycle removal and layer assignment.

/// The sides of a vertex, as indices into its [`Layers::neighbors`].
pub const PREVIOUS: usize = 0;
pub const NEXT: usize = 1;

/// A graph in layers. Its vertices are the nodes, followed by a lane (dummy vertex) for each layer that a long edge passes.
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
    /// Layers `count` nodes. If the edges need more than `lanes_max` lanes, none gets any.
    pub fn new(count: usize, edges: &[(usize, usize)], lanes_max: usize) -> Self {
        let dag_edges = acyclic(count, edges);
        let mut layer_of = layers(count, &dag_edges);
        let lanes: usize = dag_edges.iter().map(|&(from, to)| layer_of[to].saturating_sub(layer_of[from] + 1)).sum();
        let mut chains: Vec<Vec<usize>> = Vec::new();
        for (from, to) in dag_edges {
            let first_lane = layer_of.len();
            if lanes <= lanes_max {
                layer_of.extend(layer_of[from] + 1..layer_of[to]);
            }
            chains.push([from].into_iter().chain(first_lane..layer_of.len()).chain([to]).collect());
        }

        let mut neighbors = vec![[Vec::new(), Vec::new()]; layer_of.len()];
        for pair in chains.iter().flat_map(|chain| chain.windows(2)).filter(|pair| pair[0] != pair[1]) {
            neighbors[pair[1]][PREVIOUS].push(pair[0]);
            neighbors[pair[0]][NEXT].push(pair[1]);
        }

        let mut rows = vec![Vec::new(); layer_of.iter().max().map_or(1, |last| last + 1)];
        for (vertex, &layer) in layer_of.iter().enumerate() {
            rows[layer].push(vertex);
        }
        Self { rows, layer_of, chains, neighbors }
    }
}

/// Breaks cycles by reversing the back edges of a depth-first search.
pub fn acyclic(count: usize, edges: &[(usize, usize)]) -> Vec<(usize, usize)> {
    #[derive(Clone, Copy, PartialEq)]
    enum State {
        New,
        Open,
        Done,
    }
    let mut out_edges = vec![Vec::new(); count];
    for (edge, &(from, _)) in edges.iter().enumerate() {
        out_edges[from].push(edge);
    }

    let mut state = vec![State::New; count];
    let mut dag_edges = edges.to_vec();
    for root in 0..count {
        if state[root] != State::New {
            continue;
        }
        state[root] = State::Open;
        let mut path = vec![(root, 0)];
        while let Some((node, next)) = path.last_mut() {
            let Some(&edge) = out_edges[*node].get(*next) else {
                state[*node] = State::Done;
                path.pop();
                continue;
            };
            *next += 1;
            let to = edges[edge].1;
            match state[to] {
                State::Open => dag_edges[edge] = (to, edges[edge].0),
                State::New => {
                    state[to] = State::Open;
                    path.push((to, 0));
                }
                State::Done => {}
            }
        }
    }
    dag_edges
}

/// Longest-path layering: each node is one layer after its deepest predecessor.
pub fn layers(count: usize, dag_edges: &[(usize, usize)]) -> Vec<usize> {
    let mut layer = vec![0; count];
    let mut in_degree = vec![0u32; count];
    let mut successors = vec![Vec::new(); count];
    for &(from, to) in dag_edges.iter().filter(|(from, to)| from != to) {
        successors[from].push(to);
        in_degree[to] += 1;
    }

    let mut ready: Vec<usize> = (0..count).filter(|&node| in_degree[node] == 0).collect();
    while let Some(node) = ready.pop() {
        for &to in &successors[node] {
            layer[to] = layer[to].max(layer[node] + 1);
            in_degree[to] -= 1;
            if in_degree[to] == 0 {
                ready.push(to);
            }
        }
    }
    layer
}
