//! Draws the coordinator, the participants and their messages on the stage.

use lab::prelude::*;

use super::LabProtocol;
use crate::commitment::words::{decision_name, tx_name};
use crate::commitment::{Account, COORDINATOR, CoordinatorLog, Msg};

pub(super) fn summarizer<P: LabProtocol>(world: &World<P>) -> impl Fn(NodeId, &mut view::Node) {
    move |id, shown| {
        shown.in_charge = world.node(id).map_or(id == COORDINATOR, P::is_coordinating);
        let Some(node) = world.node(id) else { return };
        if let Some(log) = node.log() {
            summarize_coordinator(node, log, shown);
        } else if let Some(account) = node.account() {
            summarize_participant(node, account, shown);
        }
    }
}

/// Shows the newest open transaction: its decision or its status.
fn summarize_coordinator(node: &impl LabProtocol, log: &CoordinatorLog, shown: &mut view::Node) {
    shown.role = "coordinator".into();
    let Some((&tx, open)) = log.records.open.last_key_value() else { return };
    shown.hue = hue(tx);
    shown.label = tx_name(tx);
    shown.remark = open.outcome.map(decision_name).or(node.status(tx)).map(|status| format!("T{tx}: {status}"));
}

/// Shows the balance, and the transaction that holds the lock.
fn summarize_participant(node: &impl LabProtocol, account: &Account, shown: &mut view::Node) {
    shown.role = "participant".into();
    shown.label = account.balance.to_string();
    if let Some(tx) = account.locked_by() {
        shown.contends = true;
        shown.hue = hue(tx);
        shown.remark = node.status(tx).map(|status| format!("{status} · T{tx}"));
    }
}

pub(super) const fn message_shape(msg: &Msg) -> MessageShape {
    match msg {
        Msg::Prepare { .. } | Msg::DecisionRequest { .. } | Msg::Elect { .. } | Msg::StateRequest { .. } => {
            MessageShape::Triangle
        }
        Msg::PreCommit { .. } | Msg::Heartbeat { .. } => MessageShape::Circle,
        Msg::Vote { yes: true, .. } | Msg::Decision { commit: true, .. } => MessageShape::Diamond,
        Msg::Vote { yes: false, .. } | Msg::Decision { commit: false, .. } => MessageShape::Square,
        Msg::Ack { .. } | Msg::InDoubtToo { .. } | Msg::PreCommitted { .. } | Msg::Recovered { .. } => {
            MessageShape::Ring
        }
    }
}
