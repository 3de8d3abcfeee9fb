//! Links many reads to many writes of unknown order, with a linear number of edges.
//!
//! Each write gets two *relay* vertices. One leads to it and all writes before it in the list, the other to it and all after
//! it. So two edges take a reader to every write but its own.

use super::graph::{Edge, Graph, Reason};
use super::parse::{Transactions, WriteId};
use super::reads::Read;

/// The most writes that are linked without relays.
const DIRECT_MAX: usize = 16;

/// Puts each read before all `writes`, which belong to different committed transactions.
pub(super) fn link<'a>(all: &Transactions<'a>, reads: &[&Read<'a>], writes: &[WriteId], graph: &mut Graph<'a>) {
    let txn = |write: WriteId| all.writes[write].txn;
    if writes.len() <= DIRECT_MAX || reads.len() <= 1 {
        for read in reads {
            for &write in writes {
                graph.link(read.txn, txn(write), Reason::ReadWrite(read.value, write));
            }
        }
        return;
    }
    let mut writes = writes.to_vec();
    writes.sort_unstable();
    let prefixes = add_chain(all, writes.iter().copied(), graph);
    let suffixes = add_chain(all, writes.iter().rev().copied(), graph);
    for read in reads {
        let before = writes.partition_point(|&write| txn(write) < read.txn);
        let after = writes.len() - writes.partition_point(|&write| txn(write) <= read.txn);
        for (chain, count) in [(prefixes, before), (suffixes, after)] {
            if count > 0 {
                // `resolve` fills in the write at which a cycle leaves the chain.
                let reason = Reason::ReadWrite(read.value, writes[0]);
                graph.edges[read.txn].push(Edge { to: chain + count - 1, reason });
            }
        }
    }
}

/// Adds a relay per write, which leads to that write and to the previous relay. Returns the first relay.
fn add_chain(all: &Transactions<'_>, writes: impl Iterator<Item = WriteId>, graph: &mut Graph<'_>) -> usize {
    let first = graph.edges.len();
    for write in writes {
        let reason = Reason::Relay(write);
        let mut edges = vec![Edge { to: all.writes[write].txn, reason }];
        if graph.edges.len() > first {
            edges.push(Edge { to: graph.edges.len() - 1, reason });
        }
        graph.edges.push(edges);
    }
    first
}

/// Turns each relay edge of a cycle into the read-write edge that it continues.
pub(super) fn resolve(cycle: &mut [Edge<'_>]) {
    // Two laps, because the cycle may begin inside a chain.
    for step in 0..2 * cycle.len() {
        let (previous, next) = (step % cycle.len(), (step + 1) % cycle.len());
        if let (Reason::ReadWrite(value, _), Reason::Relay(write)) = (cycle[previous].reason, cycle[next].reason) {
            cycle[next].reason = Reason::ReadWrite(value, write);
        }
    }
}
