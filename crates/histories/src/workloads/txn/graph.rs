//! The dependency graph.
//!
//! Its vertices are the transactions, then one *instant* per successful completion. The instants form a chain, so real-time
//! order takes three edges per transaction instead of one per pair. After them come the *relays* of
//! [`fan_out`](super::fan_out).

use std::collections::BTreeMap;

use super::isolation::Order;
use super::micro_ops::Datum;
use super::parse::{Transactions, TxnId, WriteId};
use super::reads::Read;
use crate::Outcome;

/// The reason why one vertex comes before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reason<'a> {
    /// The second write replaced or followed the first.
    WriteWrite(WriteId, WriteId),
    /// No read saw the second append, so it follows the first, which is the last one seen.
    UnseenWrite(WriteId, WriteId),
    /// The later transaction saw this write.
    WriteRead(WriteId),
    /// The earlier transaction read this value, which is older than this write.
    ReadWrite(&'a Datum, WriteId),
    /// The same, where the value's writer finished before this write's transaction began.
    StaleRead(&'a Datum, WriteId),
    /// From a relay, this continues a read-write edge toward the write.
    Relay(WriteId),
    /// Two transactions in this order saw these two versions of a register. The ids have 32 bits to keep edges small.
    SeenInOrder {
        order: Order,
        observers: [u32; 2],
        writes: [u32; 2],
    },
    Process,
    Realtime,
}

impl Reason<'_> {
    /// Returns the weakest order under which the edge holds.
    pub const fn order(self) -> Order {
        match self {
            Self::Process => Order::Process,
            Self::Realtime | Self::StaleRead(..) => Order::Realtime,
            Self::SeenInOrder { order, .. } => order,
            _ => Order::Data,
        }
    }

    pub const fn is_read_write(self) -> bool {
        matches!(self, Self::ReadWrite(..) | Self::StaleRead(..))
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Edge<'a> {
    pub to: usize,
    pub reason: Reason<'a>,
}

pub(super) struct Graph<'a> {
    /// The outgoing edges of each vertex.
    pub edges: Vec<Vec<Edge<'a>>>,
    /// For each transaction, whether it succeeded, or has an unknown outcome but was seen.
    pub is_committed: Vec<bool>,
}

impl<'a> Graph<'a> {
    /// Builds the graph with its write-read, process and real-time edges.
    pub fn new(all: &Transactions<'a>, reads: &[Read<'a>]) -> Self {
        let mut is_committed: Vec<bool> = all.history.iter().map(|op| op.outcome == Outcome::Ok).collect();
        for &write in reads.iter().flat_map(|read| &read.seen) {
            is_committed[all.writes[write].txn] = all.writer(write).outcome != Outcome::Failed;
        }
        let mut graph = Self { edges: vec![Vec::new(); all.history.len()], is_committed };
        for read in reads {
            if let (Some(write), _) = read.version(all) {
                graph.link(all.writes[write].txn, read.txn, Reason::WriteRead(write));
            }
        }
        graph.add_process_order(all);
        graph.add_realtime_order(all);
        graph
    }

    /// Adds an edge between two different committed transactions.
    pub fn link(&mut self, from: TxnId, to: TxnId, reason: Reason<'a>) {
        if from != to && self.is_committed[from] && self.is_committed[to] {
            self.edges[from].push(Edge { to, reason });
        }
    }

    fn add_process_order(&mut self, all: &Transactions<'_>) {
        let mut latest = BTreeMap::new();
        for (txn, op) in all.history.iter().enumerate() {
            if let Some(&previous) = latest.get(&op.process) {
                self.link(previous, txn, Reason::Process);
            }
            // A transaction with an unknown outcome may commit after its client has moved on.
            if op.outcome == Outcome::Ok {
                latest.insert(&op.process, txn);
            }
        }
    }

    fn add_realtime_order(&mut self, all: &Transactions<'_>) {
        let completion = |(txn, op): (TxnId, &crate::Op)| Some((op.result()?.order, txn));
        let mut completions: Vec<(u32, TxnId)> = all.history.iter().enumerate().filter_map(completion).collect();
        completions.sort_unstable();
        let (first_instant, edge) = (self.edges.len(), |to| Edge { to, reason: Reason::Realtime });
        for (index, &(_, txn)) in completions.iter().enumerate() {
            let instant = first_instant + index;
            self.edges.push(Vec::new());
            self.edges[txn].push(edge(instant));
            if index > 0 {
                self.edges[instant - 1].push(edge(instant));
            }
        }
        for (txn, op) in all.history.iter().enumerate() {
            let completed = completions.partition_point(|&(order, _)| order < op.call.order);
            if completed > 0 && self.is_committed[txn] {
                self.edges[first_instant + completed - 1].push(edge(txn));
            }
        }
    }

    /// Returns the number of edges that come from reads and writes.
    pub fn dependencies(&self) -> usize {
        self.edges
            .iter()
            .flatten()
            .filter(|edge| !matches!(edge.reason, Reason::Process | Reason::Realtime | Reason::Relay(_)))
            .count()
    }

    /// Returns each key's committed final writes, with the earliest to complete first.
    pub fn installed_writes(&self, all: &Transactions<'_>) -> Vec<Vec<WriteId>> {
        let mut by_key = vec![Vec::new(); all.keys.len()];
        for (id, write) in all.writes.iter().enumerate() {
            if write.is_last && self.is_committed[write.txn] {
                by_key[write.key].push(id);
            }
        }
        for writes in &mut by_key {
            writes.sort_by_key(|&write| all.writer(write).result().map_or(u32::MAX, |result| result.order));
        }
        by_key
    }
}
