//! The reason for a violation: a sentence for the reader, and the nodes and steps behind it as data.

use sim::NodeId;
use sim::world::NODES_MAX;

/// The nodes and steps that a violation concerns. Each list is ascending and has no duplicates.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Citations {
    /// The nodes that caused the violation. Empty when the oracle cannot tell.
    pub at_fault: Vec<NodeId>,
    /// The other nodes that took part, such as the client that got the invalid response.
    pub involved: Vec<NodeId>,
    /// The steps that the violation depends on: the crash, the send, the earlier vote.
    pub steps: Vec<u64>,
}

impl Citations {
    /// Returns the nodes at fault, then the other nodes involved.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> {
        self.at_fault.iter().chain(&self.involved).copied()
    }
}

/// The explanation of a violation. Tools read the [`Citations`]; the text is only displayed.
///
/// ```
/// # extern crate netsplit_check as check;
/// use check::Reason;
/// use sim::NodeId;
///
/// let [voter, first, second] = [0, 1, 2].map(NodeId);
/// let reason = Reason::new("n1 votes twice").blames([voter]).involves([first, second]).cites([8]);
/// assert_eq!(reason.citations().at_fault, [voter]);
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
#[must_use]
pub struct Reason {
    pub(crate) text: String,
    pub(crate) citations: Citations,
}

impl Reason {
    /// Creates a reason without citations.
    pub fn new(text: impl Into<String>) -> Self {
        Self { text: text.into(), citations: Citations::default() }
    }

    /// Adds nodes that are at fault. A node that is both blamed and involved counts as at fault.
    pub fn blames(mut self, nodes: impl IntoIterator<Item = NodeId>) -> Self {
        for node in nodes {
            self.citations.involved.retain(|&other| other != node);
            insert_sorted(&mut self.citations.at_fault, node);
        }
        self
    }

    /// Adds nodes that took part without being at fault.
    pub fn involves(mut self, nodes: impl IntoIterator<Item = NodeId>) -> Self {
        for node in nodes {
            if !self.citations.at_fault.contains(&node) {
                insert_sorted(&mut self.citations.involved, node);
            }
        }
        self
    }

    /// Adds steps that the violation depends on. The violating step is implied. Steps count from 1, so 0 is ignored.
    pub fn cites(mut self, steps: impl IntoIterator<Item = u64>) -> Self {
        for step in steps {
            if step > 0 {
                insert_sorted(&mut self.citations.steps, step);
            }
        }
        self
    }

    /// Returns the explanation.
    #[must_use]
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the nodes and steps.
    #[must_use]
    pub const fn citations(&self) -> &Citations {
        &self.citations
    }
}

/// Inserts an item into a sorted list, unless it is already present.
fn insert_sorted<T: Ord>(sorted: &mut Vec<T>, item: T) {
    if let Err(index) = sorted.binary_search(&item) {
        sorted.insert(index, item);
    }
}

/// A bit set of nodes, so that a deadline can remember its nodes without allocating.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct NodeBits([u64; NODES_MAX.div_ceil(64) as usize]);

impl NodeBits {
    pub(crate) fn of(nodes: impl IntoIterator<Item = NodeId>) -> Self {
        let mut bits = Self::default();
        for node in nodes {
            if let Some(word) = bits.0.get_mut(node.index() / 64) {
                *word |= 1 << (node.0 % 64);
            }
        }
        bits
    }

    pub(crate) fn iter(self) -> impl Iterator<Item = NodeId> {
        (0..NODES_MAX).map(NodeId).filter(move |node| self.0[node.index() / 64] & (1 << (node.0 % 64)) != 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blame_wins_over_involvement_and_lists_are_sorted() {
        let [a, b, c] = [0, 1, 2].map(NodeId);
        let reason = Reason::new("").involves([c, a, b]).blames([b, b]).involves([b]).cites([9, 0, 4, 9]);
        assert_eq!(reason.citations, Citations { at_fault: vec![b], involved: vec![a, c], steps: vec![4, 9] });
    }

    #[test]
    fn node_bits_hold_every_possible_node() {
        let nodes = [0, 63, 64, NODES_MAX - 1].map(NodeId);
        assert_eq!(NodeBits::of(nodes).iter().collect::<Vec<_>>(), nodes);
    }
}
