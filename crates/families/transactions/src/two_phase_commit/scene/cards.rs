//! The cards of the coordinator and the banks. Each keeps the same rows for the whole run, so that nothing moves.

use lab::prelude::*;

use super::{Context, Node};
use crate::commitment::oracle::{Lock, Waiter};
use crate::commitment::scene::cards::{
    account, balance, base_card, dollars, is_committed_anywhere, padlock, shown_tx, state, votes,
};
use crate::commitment::scene::{BANK_TIER, COORDINATOR_TIER, TransferState, Transfers, states};
use crate::commitment::words::decision_name;
use crate::commitment::{Account, COORDINATOR, Tx};

/// The rows of a bank on which messages land.
pub(super) const PENDING: Slot = Slot::Row(1);
pub(super) const STATE: Slot = Slot::Row(2);

/// Shows the decision, the votes and the phase of the transfer in focus. The decision comes first, because a small card
/// keeps only its first row.
pub(super) fn coordinator(transfers: &Transfers, context: Context<'_>) -> Card {
    let mut rows = vec![Row::new("Decision", ""), Row::new("Votes in", "")];
    if let Some(transfer) = transfers.in_focus() {
        rows[0] = match transfer.decision {
            Some(commit) => Row::new("Decision", decision_name(commit))
                .hue(hue(transfer.tx))
                .mark_if(!commit && is_committed_anywhere(transfer.tx, context), Mark::Wrong),
            None if context.world.is_up(COORDINATOR) => Row::new("Decision", "not yet"),
            None => Row::new("Decision", "none on disk"),
        };
        rows[1] = votes(transfer);
    }
    Card {
        rows,
        chars: 20,
        status: transfers.in_focus().and_then(|transfer| phase(transfer, context.world)),
        ..base_card(COORDINATOR, COORDINATOR_TIER, context.world)
    }
}

/// Names the coordinator's phase in a transfer, or the result. A crash or a pause has a status of its own.
fn phase(transfer: &TransferState, world: &World<Node>) -> Option<Status> {
    if !world.is_up(COORDINATOR) || world.is_paused(COORDINATOR) {
        return None;
    }

    let (kind, text) = match transfer.decision {
        _ if stalled_on(world).is_some() => (StatusKind::Paused, "Stalled"),
        None => (StatusKind::Idle, "Voting: phase 1"),
        Some(true) if transfer.ended => (StatusKind::Done, "Committed"),
        Some(true) => (StatusKind::Idle, "Committing: phase 2"),
        Some(false) if transfer.ended => (StatusKind::Idle, "Aborted"),
        Some(false) => (StatusKind::Idle, "Aborting: phase 2"),
    };
    Some(Status::new(kind, text))
}

/// Shows a bank's money, its lock, and how far it has got with the transfer that concerns it.
pub(super) fn bank(bank: NodeId, in_focus: Option<&TransferState>, context: Context<'_>) -> Card {
    let account = account(bank, context.world);
    let prepared_tx = account.and_then(Account::locked_by);
    let tx = shown_tx(bank, account, in_focus);
    Card {
        rows: vec![
            balance(account),
            pending(bank, account),
            tx.map_or_else(|| Row::new("State", ""), |tx| state(bank, tx, context)),
        ],
        token: prepared_tx.map(|tx| padlock(tx, account.is_some_and(is_locked))),
        status: prepared_tx.and_then(|tx| wait_status(Waiter { tx, node: bank }, context)),
        ..base_card(bank, BANK_TIER, context.world)
    }
}

pub(super) fn node_states(node: NodeId, in_focus: Option<&TransferState>, context: Context<'_>) -> States {
    if node == COORDINATOR {
        return states::coordinator(in_focus, false);
    }
    let account = account(node, context.world);
    let wait = account.and_then(Account::locked_by).and_then(|tx| long_wait(Waiter { tx, node }, context));
    let own = state_tags(&[("locked", account.is_some_and(is_locked)), ("overdue", wait.is_some())]);
    [states::bank(node, in_focus, false, context), own].concat()
}

/// Returns the transaction at which the lab's breakpoint holds the coordinator.
pub(super) fn stalled_on(world: &World<Node>) -> Option<Tx> {
    world.node(COORDINATOR)?.coordinator()?.stalled_on()
}

/// An account that has let a second transfer in is not locked.
pub(super) fn is_locked(account: &Account) -> bool {
    account.prepared.len() == 1
}

/// Returns whether a bank has waited for a decision for longer than its timeout.
pub(super) fn is_overdue(lock: &Lock, context: Context<'_>) -> bool {
    context.world.time_us() - lock.acquired.time_us >= context.world.config().timeout_us
}

/// Shows the change that the bank has promised to make. A second promise at the same time is a bug.
fn pending(bank: NodeId, account: Option<&Account>) -> Row {
    let Some(account) = account.filter(|account| !account.prepared.is_empty()) else { return Row::new("Pending", "") };
    let change: i64 = account.prepared.values().filter_map(|parts| parts.get(&bank)).sum();
    let text = if change > 0 { format!("+${change}") } else { dollars(change) };
    Row::new("Pending", text).hue(account.locked_by().and_then(hue)).mark_if(account.prepared.len() > 1, Mark::Wrong)
}

fn wait_status(waiter: Waiter, context: Context<'_>) -> Option<Status> {
    let (word, since_us) = long_wait(waiter, context)?;
    let text = format!("{word} for {}", duration(context.world.time_us() - since_us));
    Some(Status::new(StatusKind::Blocked, text))
}

/// A bank in doubt is *blocked* if it can reach no node that could tell it the decision. Otherwise it is only waiting. Returns that
/// word and the start of the wait, unless the wait is routine.
fn long_wait(waiter: Waiter, context: Context<'_>) -> Option<(&'static str, u64)> {
    let (world, oracle) = (context.world, &context.oracle.shared);
    if world.is_paused(waiter.node) {
        return None;
    }
    let lock = oracle.locks.get(waiter.tx, waiter.node)?;
    match oracle.blocking.since_us(waiter) {
        Some(since_us) => Some(("Blocked", since_us)),
        None if is_overdue(lock, context) || stalled_on(world) == Some(waiter.tx) => {
            Some(("Waiting", lock.acquired.time_us))
        }
        None => None,
    }
}
