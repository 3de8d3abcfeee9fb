//! The panes: the tries and charges of each payment, and the server's key table.

use lab::prelude::*;
use sim::cell;
use view::pane::{Column, Item, Mark, Pattern, Row, Table};

use super::oracle::{ChargeOracle, PaymentHistory};
use super::server::Stored;
use super::words::key_name;
use super::{Cell, End, Key, Node, SERVER};

pub(super) const PAYMENTS: PaneInfo = PaneInfo { id: "payments", title: "Payments", heading: "Tries and charges" };
pub(super) const KEYS: PaneInfo = PaneInfo { id: "key-table", title: "Key table", heading: "Keys on n1's disk" };

pub(super) fn hue_of(client: NodeId) -> Option<u32> {
    hue(client.0.into())
}

pub(super) fn payments(oracle: &ChargeOracle, names: &Names) -> Table {
    let wrong =
        |payment: &PaymentHistory| payment.charges > 1 || (payment.charges == 0 && payment.end == Some(End::Paid));
    let row = |(_, payment): (usize, &PaymentHistory)| {
        let (result, mark) = match payment.end {
            None => ("waiting", Mark::Waits),
            Some(End::Paid) => ("paid", Mark::Yes),
            Some(End::Rejected) => ("rejected", Mark::No),
            Some(End::GaveUp) => ("gave up", Mark::Doubt),
        };
        let charges = Item::new(payment.charges.to_string()).pattern(if wrong(payment) {
            Pattern::Fault
        } else {
            Pattern::Plain
        });
        let cells = [Item::new(payment.tries.to_string()), charges, Item::new(result).mark(Some(mark))];
        let head =
            Item::new(format!("{} ${}", names.of(payment.intent.0), payment.amount)).hue(hue_of(payment.intent.0));
        Row::new(head, cells.map(|item| vec![item]).into())
    };
    let shown = |(age, payment): &(usize, &PaymentHistory)| *age < 4 || payment.end.is_none() || wrong(payment);
    Table {
        caption: "The newest, and any that are open or went wrong".into(),
        corner: "Payment".into(),
        columns: vec![Column::of_numbers("Tries"), Column::of_numbers("Charges"), Column::of_words("Result")],
        rows: oracle.payments.iter().rev().enumerate().filter(shown).take(12).map(row).collect(),
    }
}

pub(super) fn keys(world: &World<Node>, names: &Names) -> Table {
    let now_us = world.clock(SERVER).monotonic_us(world.time_us());
    let row = |(key, stored): (&Key, &Stored)| {
        let left = match stored.expires_us.saturating_sub(now_us) {
            0 => "expired".into(),
            left_us => format!("in {} s", left_us.div_ceil(1_000_000)),
        };
        let cells = [format!("${}", stored.amount), format!("#{}", stored.receipt), left];
        Row::new(Item::new(key_name(*key, names)).hue(hue_of(key.0)), cells.map(|text| vec![Item::new(text)]).into())
    };
    let mut rows = Vec::new();
    if let Some(ledger) = cell!(world.disk(SERVER), Cell::Ledger) {
        for client in world.node_ids() {
            rows.extend(ledger.keys.iter().rev().filter(|(key, _)| key.0 == client).take(4).map(row));
        }
    }
    let columns = ["Amount", "Receipt", "Expires"].map(Column::of_numbers).into();
    Table { caption: "Each client's newest keys".into(), corner: "Key".into(), columns, rows }
}
