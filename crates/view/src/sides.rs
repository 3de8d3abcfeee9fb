//! The sides of a network partition, derived from the state of the links.

/// The groups of nodes that cannot exchange messages with each other. There are none, or at least two.
///
/// Servers are on the same side if a message can pass between them in either direction, directly or through other
/// servers. So a one-way cut or a partial partition creates no sides. Clients relay nothing: a client that reaches
/// several sides belongs to none of them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sides {
    /// Each node's side, by its position in the stage.
    of_node: Vec<Option<usize>>,
    count: usize,
}

impl Sides {
    /// Finds the sides. `is_client` has an entry for each node, and `link_up(from, to)` returns whether messages pass
    /// in that direction.
    #[must_use]
    pub fn new(is_client: &[bool], link_up: &dyn Fn(usize, usize) -> bool) -> Self {
        let linked = |a, b| link_up(a, b) || link_up(b, a);
        let (clients, servers): (Vec<usize>, Vec<usize>) = (0..is_client.len()).partition(|&node| is_client[node]);

        let mut sides = Self { of_node: vec![None; is_client.len()], count: 0 };
        sides.add_components(servers.clone(), &linked);

        let mut stranded = Vec::new();
        for client in clients {
            let mut reached = servers.iter().filter(|&&server| linked(client, server)).map(|&server| sides.of(server));
            match reached.next() {
                None => stranded.push(client),
                Some(side) if reached.all(|other| other == side) => sides.of_node[client] = side,
                Some(_) => {}
            }
        }
        sides.add_components(stranded, &linked);

        if sides.count < 2 { Self::default() } else { sides }
    }

    /// Adds a side for each connected component of these nodes.
    fn add_components(&mut self, mut unassigned: Vec<usize>, linked: &dyn Fn(usize, usize) -> bool) {
        while !unassigned.is_empty() {
            let mut frontier = vec![unassigned.remove(0)];
            while let Some(node) = frontier.pop() {
                self.of_node[node] = Some(self.count);
                frontier.extend(unassigned.extract_if(.., |other| linked(node, *other)));
            }
            self.count += 1;
        }
    }

    /// The number of sides.
    #[must_use]
    pub const fn count(&self) -> usize {
        self.count
    }

    /// Returns a node's side, or `None` if there is no partition or the node reaches several sides.
    #[must_use]
    pub fn of(&self, node: usize) -> Option<usize> {
        self.of_node.get(node).copied().flatten()
    }

    /// Returns the nodes on a side.
    pub fn members(&self, side: usize) -> impl Iterator<Item = usize> {
        (0..self.of_node.len()).filter(move |&node| self.of_node[node] == Some(side))
    }

    /// Returns the clients that reach more than one side.
    pub fn bridges(&self) -> impl Iterator<Item = usize> {
        (0..self.of_node.len()).filter(|&node| self.of_node[node].is_none())
    }

    /// Whether two nodes are on different sides.
    #[must_use]
    pub fn separate(&self, a: usize, b: usize) -> bool {
        matches!((self.of(a), self.of(b)), (Some(a), Some(b)) if a != b)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The sides of four servers and a client (node 4), given the directions that are cut.
    fn sides(is_cut: impl Fn(usize, usize) -> bool) -> Vec<Vec<usize>> {
        let sides = Sides::new(&[false, false, false, false, true], &|from, to| !is_cut(from, to));
        (0..sides.count()).map(|side| sides.members(side).collect()).collect()
    }

    fn between(left: &'static [usize], right: &'static [usize]) -> impl Fn(usize, usize) -> bool {
        move |a, b| left.contains(&a) && right.contains(&b) || left.contains(&b) && right.contains(&a)
    }

    #[test]
    fn a_complete_partition_has_sides() {
        assert_eq!(sides(between(&[0, 2], &[1, 3, 4])), [vec![0, 2], vec![1, 3, 4]]);
        assert_eq!(sides(between(&[4], &[0, 1, 2, 3])), [vec![0, 1, 2, 3], vec![4]]);
        assert_eq!(sides(|_, _| true).len(), 5);
    }

    #[test]
    fn a_client_that_reaches_both_sides_is_on_neither() {
        assert_eq!(sides(between(&[0], &[1, 2, 3])), [vec![0], vec![1, 2, 3]]);
    }

    #[test]
    fn one_way_cuts_and_partial_partitions_have_no_sides() {
        assert!(sides(|_, _| false).is_empty());
        assert!(sides(|from, _| from == 0).is_empty());
        assert!(sides(between(&[0], &[2, 3, 4])).is_empty(), "node 1 reaches everyone");
    }
}
