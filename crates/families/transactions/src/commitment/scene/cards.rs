//! The parts that the cards of both protocols have.

use lab::prelude::*;
use sim::cell;

use super::{Context, TransferState, history};
use crate::commitment::lab::LabProtocol;
use crate::commitment::oracle::TxHistory;
use crate::commitment::words::{decision_name, tx_name};
use crate::commitment::{Account, BALANCE, COORDINATOR, Cell, Tx};

/// The coordinator's row on which votes land.
pub(crate) const VOTES: Slot = Slot::Row(1);

/// The card of the coordinator or a bank, without rows.
pub(crate) fn base_card<P: LabProtocol>(id: NodeId, tier: usize, world: &World<P>) -> Card {
    let mut card = Card::new(id.index(), tier).role(if id == COORDINATOR { "coordinator" } else { "participant" });
    card.in_charge = world.node(id).map_or(id == COORDINATOR, P::is_coordinating);
    let Some(node) = world.node(id) else { return card };
    if let Some((&tx, open)) = node.log().and_then(|log| log.records.open.last_key_value()) {
        (card.label, card.hue) = (tx_name(tx), hue(tx));
        card.remark = open.outcome.map(decision_name).or(node.status(tx)).map(|status| format!("T{tx}: {status}"));
    } else if let Some(account) = node.account() {
        card.label = account.balance.to_string();
        if let Some(tx) = account.locked_by() {
            (card.contends, card.hue) = (true, hue(tx));
            card.remark = node.status(tx).map(|status| format!("{status} · T{tx}"));
        }
    }
    card
}

/// Shows the coordinator's vote count, which a crash loses.
pub(crate) fn votes(transfer: &TransferState) -> Row {
    Row::new("Votes in", format!("{} of {} yes", transfer.yes_votes, transfer.parts.len()))
        .hue(hue(transfer.tx))
        .mark_if(transfer.votes_lost, Mark::Stale)
}

pub(crate) fn balance(account: Option<&Account>) -> Row {
    Row::new("Balance", dollars(account.map_or(BALANCE, |account| account.balance)))
}

/// Returns the transfer that a bank's card is about: the one that holds its lock, or else the one in focus.
pub(crate) fn shown_tx(bank: NodeId, account: Option<&Account>, in_focus: Option<&TransferState>) -> Option<Tx> {
    account.and_then(Account::locked_by).or(in_focus.filter(|it| it.parts.contains_key(&bank)).map(|it| it.tx))
}

/// Returns a bank's account: the one in memory or, while the bank is down, the one on disk.
pub(crate) fn account<P: LabProtocol>(bank: NodeId, world: &World<P>) -> Option<&Account> {
    world.node(bank).and_then(P::account).or_else(|| cell!(world.disk(bank), Cell::Account))
}

/// Shows a bank's progress through a transfer. An abort is wrong if another node has committed.
pub(crate) fn state<P: LabProtocol>(bank: NodeId, tx: Tx, context: Context<'_, P>) -> Row {
    let Some(account) = account(bank, context.world) else { return Row::new("State", "no vote yet") };
    let history = history(tx, context);
    let outcome = account.outcomes.get(&tx).copied();
    let text = match outcome {
        Some(true) => "committed",
        Some(false) if history.is_some_and(|history| history.vote(bank) == Some(false)) => "voted no",
        Some(false) => "aborted",
        None if account.is_in_doubt(tx) => "voted yes",
        None if account.is_new(tx) => "no vote yet",
        None => "done",
    };
    Row::new("State", text).mark_if(outcome == Some(false) && is_committed_anywhere(tx, context), Mark::Wrong)
}

pub(crate) fn is_committed_anywhere<P: LabProtocol>(tx: Tx, context: Context<'_, P>) -> bool {
    history(tx, context).is_some_and(TxHistory::is_committed_anywhere)
}

pub(crate) fn padlock(tx: Tx, is_locked: bool) -> Token {
    let label = if is_locked { format!("locked: T{tx}") } else { "not locked".to_owned() };
    Token { kind: TokenKind::Lock, label, hue: hue(tx), valid: is_locked }
}

pub(crate) fn dollars(amount: i64) -> String {
    let minus = if amount < 0 { "−" } else { "" };
    format!("{minus}${}", amount.unsigned_abs())
}
