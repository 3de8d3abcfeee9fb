//! The nodes and links of the mesh.

use lab::prelude::*;

use super::{Context, faulty};
use crate::pbft::bank::Digest;
use crate::pbft::words::{request_hue, request_text};
use crate::pbft::{Behavior, Client, Config, Node, Payee, Replica, Timer, View};

/// `newest_view` is the highest that any replica has entered.
pub(super) fn card(node: NodeId, newest_view: View, LabContext { world, oracle, .. }: Context<'_>) -> Card {
    let config = world.config();
    let card = Card { chars: 13, rows: vec![Row::default()], ..Card::new(node.index(), 0) };
    let replica = match world.node(node) {
        Some(Node::Replica(replica)) => replica,
        Some(Node::Client(client)) => return client_card(client, oracle.deceived.contains(&node), card),
        None if config.is_replica(node) => return Card { title: Some("Crashed"), ..card },
        None => return card.small(),
    };
    let (view, contends) = (replica.promises.view, replica.promises.is_changing_view());
    let (in_charge, is_traitor) = (replica.is_primary(node, config), replica.behavior != Behavior::Honest);
    let crown = Token { kind: TokenKind::Crown, label: format!("view {view}"), hue: None, valid: view == newest_view };
    Card {
        role: role(node, replica, config),
        title: Some(if in_charge { "Primary" } else { "Backup" }),
        label: if is_traitor { "traitor".into() } else { String::new() },
        remark: Some(format!("view {view}")),
        is_traitor,
        hue: request_hue(current_request(replica)),
        in_charge,
        contends,
        token: in_charge.then_some(crown),
        timer_us: world
            .timers(node)
            .find(|it| it.timer == Timer::ViewChange && !in_charge)
            .map(|it| (it.set_us, it.due_us)),
        tally: if is_traitor { None } else { tally(replica, config) },
        status: (contends && !is_traitor).then(|| Status::new(StatusKind::Blocked, "Changing view")),
        rows: vec![Row::new("", state_text(replica))],
        ..card
    }
}

pub(super) fn role(node: NodeId, replica: &Replica, config: &Config) -> &'static str {
    if replica.is_primary(node, config) { "primary" } else { "backup" }
}

/// Marks one faulty replica when there are too many, which also keeps the status from being green.
pub(super) fn warn_beyond_f(cards: &mut [Card], context: Context<'_>) {
    let Some(faulty) = faulty::beyond_f(context) else { return };
    let is_faulty = |card: &&mut Card| faulty.iter().any(|node| node.index() == card.node);
    if let Some(card) = cards.iter_mut().filter(is_faulty).max_by_key(|card| card.is_traitor) {
        card.status = Some(Status::new(StatusKind::Trouble, format!("One of {} faulty", faulty.len())));
    }
}

/// Marks a primary that can order no request, which keeps the status from being green until a payment is overdue.
///
/// A backup gets the mark if the primary has no card, or already shows a status.
pub(super) fn warn_lost_primary(cards: &mut [Card], primary: NodeId) {
    if let Some(card) = cards.iter_mut().find(|card| card.node == primary.index() && card.status.is_none()) {
        card.status = Some(Status::new(StatusKind::Trouble, "Cannot lead"));
    } else if let Some(card) = cards.iter_mut().find(|card| card.role == "backup" && card.status.is_none()) {
        card.status = Some(Status::new(StatusKind::Trouble, "View is stuck"));
    }
}

fn client_card(client: &Client, is_deceived: bool, card: Card) -> Card {
    let balance = client.accepted.map(|receipt| format!("${}", receipt.balance)).unwrap_or_default();
    Card {
        rows: vec![Row::new("Bob has", balance).mark_if(is_deceived, Mark::Wrong)],
        status: (client.unfinished > 0).then(|| Status::new(StatusKind::Blocked, "Waiting")),
        ..card.role("client").small()
    }
}

/// A traitor's behavior, or an honest replica's balances.
fn state_text(replica: &Replica) -> String {
    let balance = |payee| replica.bank.balances.get(&payee).copied().unwrap_or(0);
    match replica.behavior {
        Behavior::Honest if balance(Payee::Eve) == 0 => format!("Bob ${}", balance(Payee::Bob)),
        Behavior::Honest => format!("Bob ${}, Eve ${}", balance(Payee::Bob), balance(Payee::Eve)),
        Behavior::Silent => "stays silent".into(),
        Behavior::LiesToClients => "lies to clients".into(),
        Behavior::LiesToPeers => "lies to peers".into(),
        Behavior::LiesOnRequest => "has lied".into(),
    }
}

/// The request that a replica is about to execute, or else the last one that it did.
fn current_request(replica: &Replica) -> Digest {
    match replica.promises.accepted.get(&(replica.bank.seq + 1)) {
        Some(next) => next.digest(),
        None => *replica.history.get(&replica.bank.seq)?,
    }
}

/// The votes for the next request, in its current phase. A full tally of prepares stays until a peer's commit arrives.
fn tally(replica: &Replica, config: &Config) -> Option<Tally> {
    let next = *replica.promises.accepted.get(&(replica.bank.seq + 1))?;
    let (votes, noun) = match replica.votes.commits(&next) {
        commits @ 2.. if replica.promises.is_prepared(next.seq) => (commits, "commit"),
        _ => (replica.votes.prepares(next).votes(), "vote"),
    };
    let text = format!("{}: {}", request_text(next.digest()), count(votes, noun));
    Some(Tally { text, count: votes, needed: config.quorum(), of: config.nodes as usize })
}

/// Links all replicas, and each client to its primary. The link from a primary has the color of what the backup was told.
pub(super) fn wires(world: &World<Node>) -> Vec<Wire> {
    let config = world.config();
    let told = |backup, primary| {
        let replica = world.node(backup)?.replica()?;
        let follows = world.is_up(primary) && replica.is_primary(primary, config);
        if follows { request_hue(current_request(replica)) } else { None }
    };
    let mut wires = Vec::new();
    for a in world.node_ids() {
        if let Some(client) = world.node(a).and_then(Node::client) {
            wires.push(Wire::new(a.index(), config.primary(client.view).index()));
        }
        for b in config.replicas().filter(|&b| a < b) {
            wires.push(Wire { hue: told(a, b).or(told(b, a)), ..Wire::new(a.index(), b.index()) });
        }
    }
    wires
}
