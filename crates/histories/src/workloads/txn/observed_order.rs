//! Orders a register's versions by the transactions that saw them.
//!
//! Under session or real-time order, a transaction never reads a version older than one that an earlier transaction read or
//! wrote. Elle calls these inferences sequential and linearizable keys.

use std::collections::BTreeMap;

use super::graph::{Graph, Reason};
use super::isolation::Order;
use super::parse::{Transactions, TxnId, WriteId};
use super::reads::Read;

/// Adds a write-write edge to each version that was read, from the version that was last seen before under `order`.
pub(super) fn add_dependencies(all: &Transactions<'_>, reads: &[Read<'_>], order: Order, graph: &mut Graph<'_>) {
    let scope = |txn: TxnId, write: WriteId| {
        (all.writes[write].key, (order == Order::Process).then_some(&all.history[txn].process))
    };
    let external_reads = reads.iter().filter_map(|read| Some((read.txn, read.version(all).0?)));
    let writes = all.writes.iter().enumerate().map(|(id, write)| (write.txn, id));
    // The version that each transaction left behind, by its position in the order. Its write replaces its read.
    let mut seen = BTreeMap::new();
    for (txn, write) in external_reads.clone().chain(writes) {
        if let Some(result) = all.history[txn].result()
            && all.writes[write].is_last
        {
            let end = if order == Order::Process { txn } else { result.order as usize };
            seen.insert((scope(txn, write), end), (txn, write));
        }
    }
    for (reader, later) in external_reads {
        let start = if order == Order::Process { reader } else { all.history[reader].call.order as usize };
        let scope = scope(reader, later);
        if let Some((_, &(observer, earlier))) = seen.range((scope, 0)..(scope, start)).next_back() {
            let (observers, writes) = ([observer as u32, reader as u32], [earlier as u32, later as u32]);
            graph.link(
                all.writes[earlier].txn,
                all.writes[later].txn,
                Reason::SeenInOrder { order, observers, writes },
            );
        }
    }
}
