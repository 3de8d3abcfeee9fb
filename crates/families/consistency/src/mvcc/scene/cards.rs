//! The clients' cards: the rows as each transaction sees them, its locks and its state.

use lab::prelude::*;

use super::super::{self as mvcc, AbortReason, Node, ROWS};
use super::history::{ClientView, History, LastRead, TxState, TxView, database};
use super::{AUDITOR, DOCTORS, text};
use crate::mvcc::words::{has_own_rows, is_spare, row_text, tx_text};
use crate::mvcc::{CHECKING, Client, DATABASE, LIKES, SAVINGS, Table, Workload};

pub fn client(node: NodeId, history: &History, world: &World<Node>, names: &Names) -> Card {
    let view = history.clients.get(&node).copied().unwrap_or_default();
    let rows = if node < AUDITOR {
        shown_rows(node, history, names).iter().map(|&row| snapshot_row(row, view.latest, history, names)).collect()
    } else {
        vec![last_read_row(view, names)]
    };
    // Added clients stand on the other side, so that the snapshots keep their width.
    let tier = if node <= AUDITOR { 0 } else { 2 };
    let mut card = Card { rows, chars: 22, ..Card::new(node.index(), tier).role("client").small() };
    if let Some(client) = world.node(node).and_then(Node::client) {
        if client.tx > 0 {
            (card.label, card.hue) = (tx_text(client.tx, names), hue(client.tx));
        }
        card.remark = client.refused.then(|| "aborted, retrying".into());
    }
    let status = if world.is_up(node) { status(node, view, world, names) } else { None };
    Card { status, token: view.latest.and_then(|it| lock_token(it.tx, world, names)), ..card }
}

/// The rows on a client's card. A doctor's decision rests on the other doctor, so that row comes first and fits any card.
fn shown_rows(node: NodeId, history: &History, names: &Names) -> [Option<mvcc::Row>; 2] {
    let [first, second] = history.shown;
    if first.is_some_and(|row| DOCTORS.contains(&(node, row)) || is_spare(row, names)) {
        [second, first]
    } else {
        [first, second]
    }
}

/// The place of a row on a client's card.
pub fn slot(node: NodeId, row: mvcc::Row, history: &History, names: &Names) -> Option<Slot> {
    if node < AUDITOR {
        shown_rows(node, history, names).iter().position(|&shown| shown == Some(row)).map(Slot::Row)
    } else {
        Some(Slot::Row(0))
    }
}

/// A row as a transaction sees it. It is stale if a different value has been committed since.
fn snapshot_row(row: Option<mvcc::Row>, latest: Option<TxView>, history: &History, names: &Names) -> Row {
    let Some(row) = row.filter(|&row| !is_spare(row, names)) else { return Row::new("", "") };
    let Some(latest) = latest else { return Row::new(format!("Sees {}", row_text(row, names)), "") };
    let (seen, current) = (latest.rows[usize::from(row)], history.current(row));
    let is_discarded = seen.from == latest.tx && matches!(latest.state, TxState::Aborted(_));
    let is_stale = (seen.at < current.at || is_discarded) && seen.value != current.value;
    let label = if latest.has_snapshot { "Snapshot" } else { "Sees" };
    Row::new(label, text::named_value(row, seen.value, names)).hue(hue(seen.from)).mark_if(is_stale, Mark::Stale)
}

fn last_read_row(view: ClientView, names: &Names) -> Row {
    match view.last_read {
        Some(LastRead::Row(seen)) => {
            Row::new("Read", text::named_value(seen.row, seen.value, names)).hue(hue(seen.from))
        }
        Some(LastRead::Count(table, count)) => Row::new("Counted", text::count(table, count))
            .mark_if(table == mvcc::Table::Doctors && count == 0, Mark::Wrong),
        None => Row::new("Counted", ""),
    }
}

fn status(node: NodeId, view: ClientView, world: &World<Node>, names: &Names) -> Option<Status> {
    if let Some(waiter) = database(world).and_then(|database| database.locks.waiter_of(node)) {
        return Some(Status::new(StatusKind::Blocked, format!("Waiting for {}", row_text(waiter.row, names))));
    }
    let TxView { tx, state, .. } = view.latest?;
    let (kind, text) = match state {
        TxState::Open => (StatusKind::Idle, format!("Running {}", tx_text(tx, names))),
        TxState::Committed => (StatusKind::Idle, format!("Committed {}", tx_text(tx, names))),
        TxState::Aborted(AbortReason::Asked) => (StatusKind::Idle, format!("Aborted {}", tx_text(tx, names))),
        TxState::Aborted(_) => (StatusKind::Trouble, format!("Aborted {}", tx_text(tx, names))),
    };
    Some(Status::new(kind, text))
}

fn lock_token(tx: u64, world: &World<Node>, names: &Names) -> Option<Token> {
    let locks = &database(world)?.locks;
    let rows: Vec<mvcc::Row> = (0..).take(ROWS.len()).filter(|&row| locks.holder(row) == Some(tx)).collect();
    let label = match rows[..] {
        [] => return None,
        [row] => row_text(row, names),
        _ => format!("{} rows", rows.len()),
    };
    Some(Token { kind: TokenKind::Lock, label, hue: hue(tx), valid: true })
}

/// The database, labeled with the figure that the current workload is about.
pub fn database_card(world: &World<Node>, names: &Names) -> Card {
    let label = if has_own_rows(names) { None } else { database(world) }.map(|database| {
        let value = |row| database.newest(row).value;
        let count = |table: Table| table.rows().filter(|&row| value(row) > 0).count();
        match Client::workload(world.config(), world.time_us()) {
            Workload::All | Workload::Doctors => format!("{} on call", count(Table::Doctors)),
            Workload::Counter => format!("{} likes", value(LIKES)),
            Workload::Transfers => format!("{} €", value(SAVINGS) + value(CHECKING)),
            Workload::Orders => format!("{} orders", count(Table::Orders)),
        }
    });
    Card::new(DATABASE.index(), 1).role("database").label(label)
}
