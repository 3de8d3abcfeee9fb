//! Transactional isolation, judged from list-append and read-write register histories.
//!
//! The method is Elle's (Kingsbury and Alvaro, VLDB 2020), and the anomalies are Adya's ("Weak consistency", 1999). Every
//! written value is unique for its key, so a read reveals its writer. From that follow dependencies between transactions, and
//! a cycle of them is an anomaly. The check is sound but not complete: dependencies that no read reveals are missed.

#[cfg(test)]
mod brute_force;
mod cycles;
mod fan_out;
mod graph;
mod isolation;
mod lists;
mod micro_ops;
mod observed_order;
mod parse;
mod reads;
mod registers;
#[cfg(test)]
mod tests;
mod witness;

use serde_json::{Value, json};

pub use self::isolation::Isolation;
use self::isolation::{Cycles, Order, forbids};
use self::micro_ops::Datum;
pub use self::micro_ops::is_transaction;
pub(crate) use self::micro_ops::{Datatype, MicroOp, has_lists};
use self::parse::Transactions;
use super::Schema;
use crate::{Analysis, Draw, Generator, Malformed, Mix, Op, Request, items};

pub(super) fn request(generator: &mut Generator, mix: &Mix, datatype: Datatype, draw: Draw<'_>) -> Request {
    let first = generator.first_key;
    let steps = 0..draw(1, mix.txn_length_max);
    let step = |_| match (draw(0, 1), first + draw(0, mix.key_count - 1)) {
        (0, key) => json!(["r", key, null]),
        (_, key) => json!([datatype.verb(), key, generator.unique_value(mix)]),
    };
    Request::with("txn", "txn", steps.map(step).collect::<Value>())
}

pub(super) fn schema(datatype: Datatype) -> Schema {
    let fits: fn(&Value, &Value) -> bool = match datatype {
        Datatype::List => |completed, requested| completes(completed, requested, Datatype::List),
        Datatype::Register => |completed, requested| completes(completed, requested, Datatype::Register),
    };
    Schema { field: "txn", shape: "the requested transaction with its reads filled in", fits }
}

/// Returns whether `completed` is the transaction `requested` with its reads filled in.
fn completes(completed: &Value, requested: &Value, datatype: Datatype) -> bool {
    let (Some(completed), Some(requested)) = (completed.as_array(), requested.as_array()) else { return false };
    let step_fits = |(done, asked): (&Value, &Value)| match done.as_array().map(Vec::as_slice) {
        Some([f, key, value]) if f == "r" => {
            *f == asked[0] && *key == asked[1] && (datatype == Datatype::Register || items(value).is_some())
        }
        _ => done == asked,
    };
    completed.len() == requested.len() && completed.iter().zip(requested).all(step_fits)
}

/// Checks a history in which every operation is a transaction, such as `[["r", 1, null], ["append", 2, 5]]`. It reports the
/// anomalies that any of `levels` forbids. Registers start as `initial`; for lists that must be null.
pub(super) fn check(
    history: &[Op],
    datatype: Datatype,
    initial: &Value,
    levels: &[Isolation],
    analysis: &mut Analysis,
) -> Result<(), Malformed> {
    let (initial, mut micro_ops) = (Datum::new(initial), Vec::with_capacity(history.len()));
    for op in history {
        micro_ops.push(parse::micro_ops(op, datatype)?);
    }
    let transactions = Transactions::parse(history, &micro_ops, datatype, &initial)?;
    let reads = reads::check(&transactions, levels, analysis);
    let mut graph = graph::Graph::new(&transactions, &reads);
    match datatype {
        Datatype::List => lists::add_dependencies(&transactions, &reads, levels, &mut graph, analysis),
        Datatype::Register => registers::add_dependencies(&transactions, &reads, &mut graph),
    }
    cycles::report(&transactions, &graph, levels, analysis);
    // These edges come last, because they would report each stale read again as a write cycle, with a less direct witness.
    if datatype == Datatype::Register
        && analysis.anomalies.is_empty()
        && forbids(levels, Cycles::Writes, Order::Process)
    {
        for order in [Order::Process, Order::Realtime] {
            if forbids(levels, Cycles::Writes, order) {
                observed_order::add_dependencies(&transactions, &reads, order, &mut graph);
            }
        }
        cycles::report(&transactions, &graph, levels, analysis);
    }
    let committed = history.iter().filter(|op| op.result().is_some()).count();
    analysis.count("committed", committed);
    analysis.count("dependencies", graph.dependencies());
    if graph.dependencies() == 0 {
        analysis.inconclusive = Some("no transaction depends on another".into());
    }
    Ok(())
}
