//! The dependencies of list-append transactions. The longest read of a key gives the order of its appends.
//!
//! If reads disagree and several are equally long, the first one gives the order.

use super::fan_out;
use super::graph::{Graph, Reason};
use super::isolation::{Cycles, Isolation, Order, forbids};
use super::micro_ops::quote;
use super::parse::{Transactions, WriteId};
use super::reads::Read;
use crate::Analysis;

/// Adds the write-write and read-write edges, and reports reads that disagree on the order of a list.
pub(super) fn add_dependencies<'a>(
    all: &Transactions<'a>,
    reads: &[Read<'a>],
    levels: &[Isolation],
    graph: &mut Graph<'a>,
    analysis: &mut Analysis,
) {
    let mut reads_by_key: Vec<Vec<&Read<'a>>> = vec![Vec::new(); all.keys.len()];
    for read in reads {
        reads_by_key[read.key].push(read);
    }
    let mut is_ordered = vec![false; all.writes.len()];
    for (reads, installed) in reads_by_key.iter().zip(graph.installed_writes(all)) {
        let Some(&longest) = reads.iter().rev().max_by_key(|read| read.seen.len()) else { continue };
        let (agreeing, diverging): (Vec<&Read<'a>>, Vec<_>) =
            reads.iter().partition(|read| longest.seen.starts_with(&read.seen));
        if let Some(other) = diverging.first()
            && forbids(levels, Cycles::InformationFlow, Order::Data)
        {
            report_incompatible(all, [other, longest], analysis);
        }
        for &write in diverging.iter().flat_map(|read| &read.seen).chain(&longest.seen) {
            is_ordered[write] = true;
        }
        // A committed append that no read saw comes after all that were seen.
        let unseen: Vec<WriteId> = installed.into_iter().filter(|&write| !is_ordered[write]).collect();
        link_writes(all, &longest.seen, &unseen, graph);
        link_reads(all, &agreeing, &longest.seen, &unseen, graph);
    }
}

fn link_writes(all: &Transactions<'_>, order: &[WriteId], unseen: &[WriteId], graph: &mut Graph<'_>) {
    let committed: Vec<WriteId> =
        order.iter().copied().filter(|&write| graph.is_committed[all.writes[write].txn]).collect();
    let txn = |write: WriteId| all.writes[write].txn;
    for pair in committed.windows(2) {
        graph.link(txn(pair[0]), txn(pair[1]), Reason::WriteWrite(pair[0], pair[1]));
    }
    if let Some(&last) = committed.last() {
        for &write in unseen {
            graph.link(txn(last), txn(write), Reason::UnseenWrite(last, write));
        }
    }
}

/// Links each read to the appends that came next.
fn link_reads<'a>(
    all: &Transactions<'a>,
    reads: &[&Read<'a>],
    order: &[WriteId],
    unseen: &[WriteId],
    graph: &mut Graph<'a>,
) {
    let mut latest = Vec::new();
    for &read in reads {
        let (version, length) = read.version(all);
        if version.is_some_and(|write| !all.writes[write].is_last) {
            // An intermediate read is an anomaly of its own.
            continue;
        }
        match order.get(length) {
            Some(&write) => graph.link(read.txn, all.writes[write].txn, Reason::ReadWrite(read.value, write)),
            None => latest.push(read),
        }
    }
    fan_out::link(all, &latest, unseen, graph);
}

fn report_incompatible(all: &Transactions<'_>, [first, second]: [&Read<'_>; 2], analysis: &mut Analysis) {
    let (first_op, second_op) = (&all.history[first.txn], &all.history[second.txn]);
    analysis.report("incompatible-order", first_op.line().max(second_op.line()), || {
        format!(
            "key {} is {} in {} and {} in {}, and neither is a prefix of the other",
            all.key(first.key),
            quote(first.value),
            first_op.name(),
            quote(second.value),
            second_op.name(),
        )
    });
}
