//! The stage: each client with its card statement, and the server with its key table.

mod callouts;
mod tables;
#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::lab::{IdempotencyLab, LOSS};
use super::oracle::{ChargeOracle, PaymentHistory};
use super::words::{client_name, hue_of, key_name, payment_hue};
use super::{CLIENTS, End, Intent, Msg, Node, Note, SERVER, Timer};
use crate::idempotency::lab::PACE;
use callouts::{Incident, Notice};

type Context<'a> = LabContext<'a, IdempotencyLab>;

#[derive(Clone)]
pub(super) struct PaymentScene {
    notice: Option<Notice>,
    /// The oracle's count of double charges at the previous step.
    double_charges: u64,
    /// Double charges, and receipts without a charge.
    billing_errors: Level,
    /// Payments that are waiting, or were rejected or abandoned.
    unpaid: Level,
}

impl PaymentScene {
    pub fn new() -> Self {
        Self {
            notice: None,
            double_charges: 0,
            billing_errors: Level::new(PACE.window_us),
            unpaid: Level::new(PACE.window_us),
        }
    }

    /// Replaces the notice, unless a more important one is still showing.
    fn report(&mut self, incident: Incident, intent: Intent, at_us: u64) {
        if self.notice.is_none_or(|shown| !shown.is_recent(at_us) || shown.incident.rank() <= incident.rank()) {
            self.notice = Some(Notice { incident, intent, at_us });
        }
    }

    fn observe_note(&mut self, note: &Note, now_us: u64, oracle: &ChargeOracle) {
        match *note {
            Note::Replayed(charge) => self.report(Incident::Replayed, charge.intent, now_us),
            Note::Conflict(charge) => self.report(Incident::Conflict, charge.intent, now_us),
            Note::Mismatch(charge) => self.report(Incident::Mismatch, charge.intent, now_us),
            Note::Ended { intent, end: End::Paid, .. } => {
                if oracle.payment(intent).is_some_and(PaymentHistory::is_paid_without_charge) {
                    self.billing_errors.set(now_us, self.billing_errors.get() + 1);
                    self.report(Incident::NeverCharged, intent, now_us);
                }
            }
            Note::Ended { intent, end: End::GaveUp, .. } => self.report(Incident::GaveUp, intent, now_us),
            Note::Ended { .. } | Note::Tried(..) | Note::NoKey | Note::Charged(_) => {}
        }
    }

    fn headlines(&self, context: Context<'_>) -> Vec<Headline> {
        let now_us = context.world.time_us();
        vec![
            self.billing_errors.headline("Billing errors so far", now_us).warn_above(0),
            self.unpaid.headline("Unpaid so far", now_us).warn_above(context.ledger.totals().waiting),
        ]
    }
}

impl SceneModel<IdempotencyLab> for PaymentScene {
    fn observe(&mut self, record: &Record<Node>, context: Context<'_>) {
        let (oracle, now_us) = (context.oracle, record.time_us);
        let metrics = oracle.metrics();
        let totals = context.ledger.totals();
        self.unpaid.set(now_us, totals.waiting + totals.failed + totals.declined);
        for note in record.notes() {
            self.observe_note(note, now_us, oracle);
        }
        for outcome in &record.outcomes {
            match outcome {
                Outcome::Lost { msg: Msg::Receipt(intent, _), .. } => {
                    self.report(Incident::ReceiptLost, *intent, now_us);
                }
                Outcome::Lost { msg: Msg::Charge(charge), .. } => {
                    self.report(Incident::RequestLost, charge.intent, now_us);
                }
                _ => {}
            }
        }
        while self.double_charges < metrics.double_charges {
            self.double_charges += 1;
            self.billing_errors.set(now_us, self.billing_errors.get() + 1);
            if let Some((intent, cause)) = oracle.latest_double_charge {
                self.report(Incident::DoubleCharge(cause), intent, now_us);
            }
        }
    }

    fn identity(&self, node: NodeId, _: &Names) -> Identity {
        if node == SERVER {
            Identity::new("Server", NodeKind::Service)
        } else {
            Identity::new(client_name(node).unwrap_or_default(), NodeKind::Client)
        }
    }

    fn scene(&self, context: Context<'_>) -> Scene {
        let now_us = context.world.time_us();
        let notice = self.notice.filter(|notice| notice.is_recent(now_us));
        let clients = || context.world.node_ids().filter(|&node| node != SERVER);
        // With more clients, statements would push the key table off a phone. The cards still show the charges.
        let has_room = clients().count() <= CLIENTS as usize;
        let statements = clients().filter(|_| has_room).map(|client| tables::statement(client, context.oracle));
        Scene {
            flow: Flow::Right,
            cards: clients().map(|client| client_card(client, context)).chain([server_card(context)]).collect(),
            wires: clients().map(|client| Wire::new(client.index(), SERVER.index())).collect(),
            board: [tables::key_table(notice, context)].into_iter().chain(statements).collect(),
            headlines: self.headlines(context),
            controls: vec![
                Control::switch("key", "Idempotency keys"),
                Control::slider(LOSS.key, "Message loss", (0, 500_000), 50_000),
            ],
            key_moment: notice.is_some_and(|notice| notice.is_key_moment(context)),
            ..Scene::default()
        }
    }

    fn callout(&self, context: Context<'_>) -> Option<Finding> {
        callouts::callout(self.notice.filter(|notice| notice.is_recent(context.world.time_us())), context)
    }

    fn states(&self, node: NodeId, context: Context<'_>) -> States {
        let Some(payment) = current_payment(node, context.oracle) else { return States::new() };
        let is_trying = payment.end.is_none() && context.world.is_up(node) && !context.world.is_paused(node);
        state_tags(&[("retried", payment.tries > 1), ("retrying", payment.tries > 1 && is_trying)])
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        Some(match *msg {
            Msg::Charge(charge) => MessageLabel::new(match charge.key {
                Some(key) => format!("${}, key {}", charge.amount, key_name(key)),
                None => format!("${}, no key", charge.amount),
            })
            .leaves(Slot::Row(0)),
            Msg::Receipt(_, number) => MessageLabel::new(format!("receipt #{number}")),
            Msg::InProgress => MessageLabel::new("in progress"),
            Msg::Mismatch(_) => MessageLabel::new("key already used"),
        })
    }
}

/// Returns a client's newest open payment, or else its latest one.
fn current_payment(client: NodeId, oracle: &ChargeOracle) -> Option<&PaymentHistory> {
    let payments = || oracle.payments.iter().rev().filter(|payment| payment.intent.0 == client);
    payments().find(|payment| payment.end.is_none()).or_else(|| payments().next())
}

fn client_card(client: NodeId, context: Context<'_>) -> Card {
    let mut card = Card::new(client.index(), 0).role("client");
    if let Some(state) = context.world.node(client).and_then(Node::client) {
        let open = state.open.last_key_value();
        card.remark = Some(open.map_or("client".into(), |(_, it)| format!("pays ${}, try {}", it.amount, it.tries)));
        (card.small, card.hue) = (true, hue_of(client));
    }
    let Some(payment) = current_payment(client, context.oracle) else {
        return Card { rows: vec![Row::new("Payment", ""), Row::new("Charged", "")], ..card };
    };
    let charged = match payment.charges {
        0 => "$0".into(),
        count => format!("{count} × ${}", payment.amount),
    };
    let status = match payment.end {
        None if !context.world.is_up(client) || context.world.is_paused(client) => None,
        None if payment.tries > 1 => Some(Status::new(StatusKind::Blocked, format!("Retry {}", payment.tries - 1))),
        None => Some(Status::new(StatusKind::Blocked, "Waiting")),
        Some(End::Paid) => None,
        Some(End::Rejected) => Some(Status::new(StatusKind::Trouble, "Rejected")),
        Some(End::GaveUp) => Some(Status::new(StatusKind::Trouble, "Abandoned")),
    };
    let rows = vec![
        Row::new("Payment", format!("${}", payment.amount)).hue(payment_hue(payment.intent)),
        Row::new("Charged", charged).mark_if(payment.is_billed_wrongly(), Mark::Wrong),
    ];
    Card { rows, status, ..card }
}

fn server_card(context: Context<'_>) -> Card {
    let metrics = context.oracle.metrics();
    let unit = if metrics.charges == 1 { "charge" } else { "charges" };
    let rows = vec![
        Row::new("Ledger", format!("{} {unit}", metrics.charges)),
        Row::new("Replays", metrics.replayed.to_string()),
    ];
    let mut card = Card { rows, chars: 19, ..Card::new(SERVER.index(), 1).role("server") };
    if let Some(server) = context.world.node(SERVER).and_then(Node::server) {
        let is_charge = |timer| matches!(timer, Timer::Commit(id) if server.running.contains_key(&id));
        let running = context.world.timers(SERVER).filter(|it| is_charge(it.timer)).count();
        card.remark = Some(format!("server: {} charged", server.ledger.charges));
        card.pools = vec![Pool { running, ..Pool::default() }];
    }
    card
}
