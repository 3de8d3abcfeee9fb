//! The dependencies of read-write register transactions.
//!
//! A read does not reveal the order of a register's versions, so that is inferred in three ways:
//!
//! - The initial value comes before every write.
//! - A transaction's write comes after the version that it read.
//! - Under real-time order, a write comes after any write that finished before it began.

use std::collections::BTreeMap;

use super::fan_out;
use super::graph::{Graph, Reason};
use super::parse::{Transactions, WriteId};
use super::reads::Read;

/// The writes to one key, indexed for the question "which of those invoked after this event finished first?".
struct LaterWrites {
    /// Each write's invocation, ascending, and the first to finish among it and those after it.
    by_invocation: Vec<(u32, WriteId)>,
}

impl LaterWrites {
    /// Takes the writes in the order of their completion.
    fn new(all: &Transactions<'_>, writes: &[WriteId]) -> Self {
        let mut by_invocation: Vec<(u32, WriteId)> = Vec::new();
        for &write in writes {
            // A write that began earlier and finished later than another is never the answer.
            let invoked = all.writer(write).call.order;
            if by_invocation.last().is_none_or(|&(latest, _)| latest < invoked) {
                by_invocation.push((invoked, write));
            }
        }
        Self { by_invocation }
    }

    fn first_after(&self, order: u32) -> Option<WriteId> {
        let position = self.by_invocation.partition_point(|&(invoked, _)| invoked < order);
        self.by_invocation.get(position).map(|&(_, write)| write)
    }
}

/// Adds the write-write and read-write edges.
pub(super) fn add_dependencies<'a>(all: &Transactions<'a>, reads: &[Read<'a>], graph: &mut Graph<'a>) {
    let installed = graph.installed_writes(all);
    let later: Vec<LaterWrites> = installed.iter().map(|writes| LaterWrites::new(all, writes)).collect();
    let mut successors = BTreeMap::<WriteId, Vec<WriteId>>::new();
    for read in reads {
        if let (Some(&version), Some(write)) = (read.seen.first(), read.overwritten_by) {
            let writes = successors.entry(version).or_default();
            if writes.last() == Some(&write) {
                continue;
            }
            writes.push(write);
            if all.writes[version].is_last {
                graph.link(all.writes[version].txn, read.txn, Reason::WriteWrite(version, write));
            }
        }
    }
    let mut readers = BTreeMap::<_, Vec<&Read<'a>>>::new();
    for read in reads {
        let version = read.seen.first().copied();
        // Reading one's own write says nothing about others, and an intermediate read is an anomaly of its own.
        if version.is_some_and(|write| all.writes[write].txn == read.txn || !all.writes[write].is_last) {
            continue;
        }
        readers.entry((read.key, version)).or_default().push(read);
    }
    for (&(key, version), reads) in &readers {
        if let Some(newer) = version.map_or(Some(&installed[key]), |version| successors.get(&version)) {
            fan_out::link(all, reads, newer, graph);
        }
        if let Some(written) = version.and_then(|version| all.writer(version).result())
            && let Some(write) = later[key].first_after(written.order)
        {
            for read in reads {
                graph.link(read.txn, all.writes[write].txn, Reason::StaleRead(read.value, write));
            }
        }
    }
}
