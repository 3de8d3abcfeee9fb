//! The callout: lasting damage first, then the latest conflict, refusal or read.

use lab::prelude::*;

use super::stream::{event_after, rejected_after};
use super::{BankScene, client_name};
use crate::event_sourcing::lab::{BankLab, PACE};
use crate::event_sourcing::{BROKER, Node, PROJECTION, words};
use crate::events::{ACCOUNT, Reply, STORE, StoreNote};

/// Whether the projection disagrees with a replay up to its own position.
pub(super) fn has_drifted(LabContext { world, oracle, .. }: LabContext<'_, BankLab>) -> bool {
    let Some(Node::Projection(it)) = world.node(PROJECTION) else { return false };
    let mut replayed = (0..).zip(oracle.balances_at(it.table.position).into_iter().flatten());
    replayed.any(|(stream, balance)| it.table.stream(stream).state.balance != balance)
}

/// Whether the store has given up on an event that the broker never received.
pub(super) fn is_publication_lost(LabContext { world, oracle, .. }: LabContext<'_, BankLab>) -> bool {
    let Some(Node::Store(store)) = world.node(STORE) else { return false };
    oracle.unpublished.keys().next().is_some_and(|&position| position <= store.published)
}

pub(super) fn explain(model: &BankScene, has_gap: bool, context: LabContext<'_, BankLab>) -> Option<Callout> {
    let ledger = context.oracle.ledgers[ACCOUNT as usize];
    let newest = Target::Board(event_after(ledger.events.saturating_sub(1)));
    let (target, title, text) = if ledger.balance < 0 {
        (
            newest,
            "The same money was spent twice.",
            "Both withdrawals passed the check. Nothing noticed the stale read.",
        )
    } else if has_gap {
        (
            Target::Node(STORE.index()),
            "The stream has gaps.",
            "Other accounts used those versions. A lost event would look the same.",
        )
    } else if has_drifted(context) {
        (Target::Node(PROJECTION.index()), "The projection skipped an event.", "A balance stays wrong until a rebuild.")
    } else if is_publication_lost(context) {
        (Target::Node(BROKER.index()), "An event will never be published.", "The store crashed between its two writes.")
    } else {
        let (note, node, at_us) = model.story?;
        return if context.world.time_us() < at_us + PACE.callout_us { retell(note, node) } else { None };
    };
    Some(Callout::new(target, title, text))
}

fn retell(note: StoreNote, node: NodeId) -> Option<Callout> {
    Some(match note {
        StoreNote::Conflict { append, conflict } => Callout::new(
            Target::Board(rejected_after(conflict.expected)),
            format!("Two appends aimed at version {}.", conflict.expected + 1),
            format!("{} came second, so it must load and decide again.", client_name(append.id.client)),
        ),
        StoreNote::Finished { reply: Reply::Refused(why), .. } => Callout::new(
            Target::Node(node.index()),
            format!("Refused: {}.", words::refusal(why)),
            "A refused command appends nothing.",
        ),
        StoreNote::Finished { reply: Reply::Read(seen), .. } => Callout::new(
            Target::Board(event_after(seen.version.saturating_sub(1))),
            format!("At version {} the balance was {}.", seen.version, words::money(seen.state.balance)),
            "The client replayed the stream up to there.",
        ),
        _ => return None,
    })
}
