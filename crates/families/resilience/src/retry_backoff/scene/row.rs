//! The scene in which clients contend for one row.

use algorithms::traffic::Jitter;
use lab::prelude::*;

use super::cards::{crowd_radius, service_pool};
use crate::retry_backoff::oracle::RetryOracle;
use crate::retry_backoff::writer::Writer;
use crate::retry_backoff::{Msg, Node, SERVICE};

/// With more clients than this, messages have no labels.
const LABELED_MAX: u32 = 8;

pub(super) fn scene(load: Headline, world: &World<Node>, oracle: &RetryOracle) -> Scene {
    let clients: Vec<_> = world.node_ids().filter(|&node| node != SERVICE).collect();
    let writers = clients.iter().filter_map(|&client| world.node(client)?.writer());
    let done = writers.filter(|writer| writer.done).count();
    let value = format!("{done}/{}", clients.len());
    Scene {
        cards: clients.iter().map(|&node| client(node, world)).chain([database(world, oracle)]).collect(),
        wires: clients.iter().map(|client| Wire::new(client.index(), SERVICE.index())).collect(),
        headlines: vec![load, Headline::count("Clients done", Vec::new()).showing(value)],
        controls: vec![Control::switch("jitter", "Jitter")],
        ..Scene::default()
    }
}

pub(super) fn callout(world: &World<Node>, oracle: &RetryOracle) -> Option<Finding> {
    let writers = || world.node_ids().filter(|&node| node != SERVICE).map(|client| world.node(client)?.writer());
    if writers().all(|writer| writer.is_some_and(|it| it.done)) {
        let text = format!("Updates: {}. Writes sent for them: {}.", oracle.counts.succeeded, oracle.counts.calls);
        return Some(Finding::at(SERVICE, "row-updated", "Every client has updated the row.", text));
    }

    let has_conflicts = writers().flatten().any(|writer| writer.conflicts > 0 && !writer.done);
    let (id, title, text) = if world.config().jitter == Jitter::None {
        let text = "Without jitter they back off for the same time, and collide again.";
        ("retries-collide", "Clients that collide retry together.", text)
    } else {
        let text = "Each client backs off for a random time, so fewer of them collide again.";
        ("retries-spread", "Jitter spreads the retries out.", text)
    };
    has_conflicts.then(|| Finding::at(SERVICE, id, title, text))
}

fn client(client: NodeId, world: &World<Node>) -> Card {
    let writer = world.node(client).and_then(Node::writer);
    let backoff_us = world.timers(client).next().map(|it| (it.set_us, it.due_us));
    let is_backing_off = backoff_us.is_some();
    let (state, label, color) = match writer {
        None => ("", None, None),
        Some(Writer { done: true, .. }) => ("done", Some("done"), hue(1)),
        Some(_) if is_backing_off => ("waiting", Some("waits"), hue(2)),
        Some(_) => ("trying", None, None),
    };
    let conflicts = writer.map_or_else(String::new, |writer| writer.conflicts.to_string());
    let crowd = crowd_radius(world);
    Card {
        rows: vec![running_row("Update", state).hue(color), running_row("Conflicts", conflicts)],
        status: is_backing_off.then(|| Status::new(StatusKind::Blocked, "Backoff")),
        hue: color,
        crowd,
        // In a crowd, timer arcs would overlap.
        timer_us: if crowd.is_some() { None } else { backoff_us },
        ..Card::new(client.index(), 0).role("client").small().label(label)
    }
}

fn database(world: &World<Node>, oracle: &RetryOracle) -> Card {
    let version = world.node(SERVICE).and_then(Node::server).map_or_else(String::new, |it| format!("v{}", it.version));
    let rows = vec![running_row("Row", version.clone()), running_row("Writes", oracle.counts.calls.to_string())];
    Card { rows, label: version, pools: vec![service_pool(world)], ..Card::new(SERVICE.index(), 1).role("row") }
}

pub(super) fn label(msg: &Msg, clients: u32) -> Option<MessageLabel> {
    if clients > LABELED_MAX {
        return None;
    }
    Some(match *msg {
        Msg::Read => MessageLabel::new("read"),
        Msg::Version(version) => MessageLabel::new(format!("v{version}")).leaves(Slot::Row(0)),
        Msg::Write(version) => MessageLabel::new(format!("write if v{version}")).lands(Slot::Row(0)),
        Msg::Written { done } => MessageLabel::new(if done { "ok" } else { "conflict" }),
        Msg::Call { .. } | Msg::Answer { .. } => return None,
    })
}
