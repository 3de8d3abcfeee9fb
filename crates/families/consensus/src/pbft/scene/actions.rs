//! The traitor's buttons for a selected replica or message.

use lab::prelude::*;
use sim::{MessageAct, MessageId};

use crate::pbft::messages::Phase;
use crate::pbft::{Behavior, Msg, Node, Op, Payee, Replica};

const BETRAYALS: [(Behavior, &str, Op); 3] = [
    (Behavior::LiesToPeers, "Lie to peers", Op::LieToPeers),
    (Behavior::LiesToClients, "Lie to clients", Op::LieToClients),
    (Behavior::Silent, "Stay silent", Op::StaySilent),
];

fn running_replica(node: NodeId, world: &World<Node>) -> Option<&Replica> {
    if world.is_paused(node) { None } else { world.node(node)?.replica() }
}

/// The button of the current betrayal ends it.
pub(super) fn of_node(node: NodeId, world: &World<Node>) -> Vec<SelectionAction> {
    let Some(replica) = running_replica(node, world) else { return Vec::new() };
    let button = |(behavior, label, op)| {
        let (label, op) = if behavior == replica.behavior { ("Be honest", Op::BeHonest) } else { (label, op) };
        SelectionAction { label, commands: vec![cmd::request(node, op)] }
    };
    BETRAYALS.map(button).into()
}

/// Nobody can change a signed message on its way. So it is dropped, and its sender signs a lie in its place.
pub(super) fn of_message(id: MessageId, world: &World<Node>) -> Option<SelectionAction> {
    const PAY_EVE: &str = "Change to “Pay Eve”";
    let sender = running_replica(id.from, world)?;
    let view = sender.promises.view;
    let (label, op) = match world.flights().iter().find(|flight| flight.id == id)?.msg {
        Msg::PrePrepare(it) if it.view == view && it.digest()?.payee == Payee::Bob => {
            (PAY_EVE, Op::FakePrePrepare(id.to, it.seq))
        }
        Msg::Vote { vote } if vote.view == view && vote.digest?.payee == Payee::Bob => match vote.phase {
            Phase::Prepare => (PAY_EVE, Op::FakePrepare(id.to, vote.seq)),
            Phase::Commit => (PAY_EVE, Op::FakeCommit(id.to, vote.seq)),
        },
        Msg::Reply(reply) if sender.bank.receipts.get(&id.to) == Some(&reply.receipt) => {
            let client = (1..=world.config().clients).find(|&number| world.config().client(number) == id.to)?;
            ("Change to “$0”", Op::FakeReply(client))
        }
        _ => return None,
    };
    let drop = Command::<Op>::Message { id, act: MessageAct::Drop };
    Some(SelectionAction { label, commands: vec![drop.into(), cmd::request(id.from, op)] })
}
