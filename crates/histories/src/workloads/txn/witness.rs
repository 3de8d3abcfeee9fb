//! Names a dependency cycle and puts it into words.

use super::graph::{Edge, Reason};
use super::isolation::Order;
use super::micro_ops::{Datatype, quote};
use super::parse::{Transactions, WriteId};

/// The most edges of one cycle that a witness spells out.
const STEPS_MAX: usize = 12;

/// Returns Adya's name for a cycle, and its meaning.
fn class(cycle: &[Edge<'_>]) -> (&'static str, &'static str) {
    let is_read_write = |index: usize| cycle[index % cycle.len()].reason.is_read_write();
    match (0..cycle.len()).filter(|&index| is_read_write(index)).count() {
        0 if cycle.iter().any(|edge| matches!(edge.reason, Reason::WriteRead(_))) => {
            ("G1c", "circular information flow")
        }
        0 => ("G0", "a write cycle"),
        1 => ("G-single", "a read that misses an earlier write"),
        _ if (0..cycle.len()).any(|index| is_read_write(index) && is_read_write(index + 1)) => {
            ("G2-item", "an anti-dependency cycle, such as write skew")
        }
        _ => ("G-nonadjacent", "reads that see writes in different orders, as in a long fork"),
    }
}

/// Returns Elle's name for a cycle, such as `G-single-realtime`.
pub(super) fn kind(cycle: &[Edge<'_>]) -> String {
    let suffix = match cycle.iter().map(|edge| edge.reason.order()).max() {
        Some(Order::Realtime) => "-realtime",
        Some(Order::Process) => "-process",
        _ => "",
    };
    format!("{}{suffix}", class(cycle).0)
}

/// Returns a sentence and one step per edge. A transaction is named by the line of its completion.
pub(super) fn describe(all: &Transactions<'_>, cycle: &[Edge<'_>]) -> Vec<String> {
    let (length, meaning) = (cycle.len(), class(cycle).1);
    let mut witness = vec![format!("{length} transactions each have to come before the next, in a cycle: {meaning}")];
    let mut from = cycle.last().map_or(0, |edge| edge.to);
    for edge in cycle.iter().take(STEPS_MAX) {
        let [first, second] = [from, edge.to].map(|index| all.history[index].locator.at(all.history[index].line()));
        witness.push(format!("{first} before {second}: {}", explain(all, edge.reason, &first, &second)));
        from = edge.to;
    }
    if length > STEPS_MAX {
        witness.push(format!("and {} more", length - STEPS_MAX));
    }
    witness
}

fn explain(all: &Transactions<'_>, reason: Reason<'_>, first: &str, second: &str) -> String {
    let (verb, misses) = match all.datatype {
        Datatype::List => ("appended", "lacks"),
        Datatype::Register => ("wrote", "is older than"),
    };
    let value = |write: WriteId| quote(all.writes[write].value);
    let key = |write: WriteId| all.key(all.writes[write].key);
    match reason {
        Reason::WriteWrite(earlier, later) => {
            format!("{second} {verb} {} to key {} after the {} of {first}", value(later), key(later), value(earlier))
        }
        Reason::UnseenWrite(seen, unseen) => format!(
            "no read of key {} has the {} that {second} {verb}, so it can only follow the {} of {first}",
            key(unseen),
            value(unseen),
            value(seen),
        ),
        Reason::WriteRead(write) => {
            format!("{second} read the {} that {first} {verb} to key {}", value(write), key(write))
        }
        Reason::ReadWrite(read, write) | Reason::StaleRead(read, write) => format!(
            "{first} read {} from key {}, which {misses} the {} that {second} {verb}",
            quote(read),
            key(write),
            value(write),
        ),
        Reason::SeenInOrder { observers, writes, .. } => {
            let [earlier, later] = writes.map(|write| write as usize);
            let [before, after] = observers.map(|txn| all.history[txn as usize].name());
            format!(
                "key {} had the {} of {first} in {before}, and afterward the {} of {second} in {after}",
                key(later),
                value(earlier),
                value(later)
            )
        }
        Reason::Relay(_) => unreachable!("a cycle's relay edges are resolved"),
        Reason::Process => "one client ran them in this order".into(),
        Reason::Realtime => format!("{first} finished before {second} began"),
    }
}
