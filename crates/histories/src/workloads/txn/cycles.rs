//! Finds forbidden cycles: one per strongly connected component, for each class of cycles and each order.

use std::collections::{BTreeMap, VecDeque};

use super::graph::{Edge, Graph, Reason};
use super::isolation::{Cycles, Isolation, Order, forbids};
use super::parse::Transactions;
use super::{fan_out, witness};
use crate::Analysis;

/// The number of vertices per component from which a short cycle is sought.
const STARTS_MAX: usize = 8;

/// The part of the graph in which one class of cycles lives.
///
/// Each vertex has two *states*: `2 * vertex`, and `2 * vertex + 1` if it was entered by a read-write edge and the class
/// allows no two of those in a row.
struct View<'g, 'a> {
    graph: &'g Graph<'a>,
    cycles: Cycles,
    order: Order,
}

impl<'a> View<'_, 'a> {
    /// Returns the state that an edge leads to from `state`, if the view has that edge.
    fn follow(&self, state: usize, edge: &Edge<'_>) -> Option<usize> {
        let needs = match edge.reason {
            Reason::Relay(_) => return Some(2 * edge.to + state % 2),
            Reason::WriteRead(_) => Cycles::InformationFlow,
            reason if reason.is_read_write() && state % 2 == 1 => return None,
            reason if reason.is_read_write() => Cycles::Nonadjacent,
            _ => Cycles::Writes,
        };
        let is_marked = self.cycles == Cycles::Nonadjacent && edge.reason.is_read_write();
        (needs <= self.cycles && edge.reason.order() <= self.order).then_some(2 * edge.to + usize::from(is_marked))
    }

    /// Returns the strongly connected components with more than one state, each sorted (Tarjan's algorithm, without recursion).
    fn components(&self) -> Vec<Vec<usize>> {
        const UNVISITED: usize = 0;
        const DONE: usize = usize::MAX;
        let states = 2 * self.graph.edges.len();
        // A state's position on the stack, from 1, lowered to the lowest position that it reaches.
        let mut lowest = vec![UNVISITED; states];
        let (mut stack, mut path, mut components) = (Vec::new(), Vec::new(), Vec::new());
        for root in (0..states).step_by(2) {
            let mut entering = (lowest[root] == UNVISITED).then_some(root);
            loop {
                if let Some(state) = entering.take() {
                    stack.push(state);
                    lowest[state] = stack.len();
                    path.push((state, stack.len(), self.graph.edges[state / 2].iter()));
                }
                let Some((state, position, edges)) = path.last_mut() else { break };
                let (state, position) = (*state, *position);
                if let Some(next) = edges.find_map(|edge| self.follow(state, edge)) {
                    match lowest[next] {
                        UNVISITED => entering = Some(next),
                        reached => lowest[state] = lowest[state].min(reached),
                    }
                    continue;
                }
                path.pop();
                if lowest[state] == position {
                    for &member in &stack[position - 1..] {
                        lowest[member] = DONE;
                    }
                    if stack.len() > position {
                        let mut component = stack[position - 1..].to_vec();
                        component.sort_unstable();
                        components.push(component);
                    }
                    stack.truncate(position - 1);
                } else if let Some(&(parent, ..)) = path.last() {
                    lowest[parent] = lowest[parent].min(lowest[state]);
                }
            }
        }
        components
    }

    /// Returns the edges of a cycle through `start` with the fewest transactions. Instants and relays cost nothing.
    fn shortest_cycle(&self, start: usize, component: &[usize]) -> Vec<Edge<'a>> {
        let (mut reached_by, mut queue) = (BTreeMap::new(), VecDeque::from([start]));
        while !reached_by.contains_key(&start)
            && let Some(state) = queue.pop_front()
        {
            for edge in &self.graph.edges[state / 2] {
                let Some(next) = self.follow(state, edge) else { continue };
                if component.binary_search(&next).is_ok() && !reached_by.contains_key(&next) {
                    reached_by.insert(next, (state, *edge));
                    if edge.to < self.graph.is_committed.len() {
                        queue.push_back(next);
                    } else {
                        queue.push_front(next);
                    }
                }
            }
        }
        let (mut cycle, mut state) = (Vec::new(), start);
        while let Some((previous, edge)) = reached_by.remove(&state) {
            cycle.push(edge);
            state = previous;
        }
        cycle.reverse();
        fan_out::resolve(&mut cycle);
        cycle.retain(|edge| edge.to < self.graph.is_committed.len());
        simplify(cycle)
    }
}

/// Cuts a cycle that enters a transaction in both of its states down to the part after the read-write entry. That part begins
/// and ends with other edges, so it has no two read-write edges in a row either.
fn simplify(mut cycle: Vec<Edge<'_>>) -> Vec<Edge<'_>> {
    loop {
        let mut positions = BTreeMap::new();
        let repeat =
            cycle.iter().enumerate().find_map(|(second, edge)| Some((positions.insert(edge.to, second)?, second)));
        match repeat {
            None => return cycle,
            Some((first, second)) if cycle[first].reason.is_read_write() => cycle = cycle[first + 1..=second].to_vec(),
            Some((first, second)) => drop(cycle.drain(first + 1..=second)),
        }
    }
}

/// Reports the cycles that the levels forbid, the most fundamental class first.
pub(super) fn report(all: &Transactions<'_>, graph: &Graph<'_>, levels: &[Isolation], analysis: &mut Analysis) {
    if levels.iter().all(|level| View { graph, cycles: level.cycles, order: level.order }.components().is_empty()) {
        return;
    }
    for order in [Order::Data, Order::Process, Order::Realtime] {
        for cycles in [Cycles::Writes, Cycles::InformationFlow, Cycles::Nonadjacent, Cycles::All] {
            if forbids(levels, cycles, order) {
                report_view(all, &View { graph, cycles, order }, analysis);
            }
        }
    }
}

fn report_view(all: &Transactions<'_>, view: &View<'_, '_>, analysis: &mut Analysis) {
    // A view includes the cycles of the weaker ones, which are already counted.
    let known: Vec<String> = analysis.anomalies.iter().map(|anomaly| anomaly.kind.clone()).collect();
    for component in view.components() {
        let cycles = component.iter().take(STARTS_MAX).map(|&start| view.shortest_cycle(start, &component));
        let Some(cycle) = cycles.min_by_key(Vec::len) else { continue };
        let kind = witness::kind(&cycle);
        if !known.contains(&kind) {
            let line = cycle.iter().map(|edge| all.history[edge.to].line()).max().unwrap_or(0);
            analysis.report_steps(&kind, line, || witness::describe(all, &cycle));
        }
    }
}
