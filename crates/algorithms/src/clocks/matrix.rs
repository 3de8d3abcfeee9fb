//! Matrix clocks: each process tracks the latest vector clock that it knows of every process.
//!
//! Gene Wuu, Arthur Bernstein, "Efficient Solutions to the Replicated Log and Dictionary Problems", PODC 1984. Once
//! every process is known to have seen an event, the event can be garbage collected.

use sim::{Map, NodeId};

use super::VectorClock;

/// The matrix clock of one process: one row for each process that it has heard of, including itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct MatrixClock {
    rows: Map<NodeId, VectorClock>,
}

impl MatrixClock {
    /// Returns the latest known vector clock of `node`. A process's own row is its ordinary vector clock.
    #[must_use]
    pub fn row(&self, node: NodeId) -> VectorClock {
        self.rows.get(&node).cloned().unwrap_or_default()
    }

    /// Records a local or send event at `me`. A send attaches the updated matrix to its message.
    pub fn tick(&mut self, me: NodeId) {
        self.rows.entry(me).or_default().tick(me);
    }

    /// Records that `me` received a message from `from`. Merges the matrices row by row, merges the sender's row into
    /// the row of `me`, and then ticks.
    pub fn receive(&mut self, me: NodeId, from: NodeId, attached: &Self) {
        for (&node, row) in &attached.rows {
            self.rows.entry(node).or_default().merge(row);
        }
        let sender_row = attached.row(from);
        self.rows.entry(me).or_default().receive(me, &sender_row);
    }

    /// Returns the number of events of `node` that every process in `processes` is known to have seen.
    #[must_use]
    pub fn known_to_all(&self, node: NodeId, processes: impl IntoIterator<Item = NodeId>) -> u64 {
        processes.into_iter().map(|other| self.rows.get(&other).map_or(0, |row| row.get(node))).min().unwrap_or(0)
    }
}
