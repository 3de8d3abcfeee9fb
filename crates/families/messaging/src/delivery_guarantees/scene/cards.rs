//! The nodes' cards.

use lab::prelude::*;
use sim::DiskMode;

use crate::delivery_guarantees::oracle::DeliveryOracle;
use crate::delivery_guarantees::{Node, PROCESSOR, QUEUE, RECEIVER, RESULTS, SENDER, TARGET, Timer};

pub(super) fn all(oracle: &DeliveryOracle, world: &World<Node>) -> Vec<Card> {
    let metrics = oracle.metrics();
    let count = |label, count: u64| Row::new(label, count.to_string());
    let queued = world.node(QUEUE).and_then(Node::broker).map(|broker| broker.queued.len().to_string());
    let charges = match metrics.duplicates {
        0 => count("Charges", metrics.effects),
        extra => Row { mark: Mark::Wrong, ..Row::new("Charges", format!("{}+{extra}", metrics.effects - extra)) },
    };
    // The pipeline zigzags through the first two tiers, so that no two wires cross.
    vec![
        card(SENDER, 0, count("Sent", metrics.sent)).role("sender").small(),
        card(RECEIVER, 1, count("Accepted", metrics.accepted)).role("receiver"),
        card(QUEUE, 0, Row::new("Events", queued.unwrap_or_default())).role("queue"),
        processor(world),
        card(TARGET, 2, charges).role("target"),
        results(world),
    ]
}

fn card(node: NodeId, tier: usize, row: Row) -> Card {
    Card { rows: vec![row], chars: 21, ..Card::new(node.index(), tier) }
}

fn results(world: &World<Node>) -> Card {
    let is_full = world.is_up(RESULTS) && world.disk_mode(RESULTS).0 == DiskMode::Full;
    Card {
        status: is_full.then(|| Status::new(StatusKind::Trouble, "Cannot write")),
        ..card(RESULTS, 2, Row::new("Stored", world.disk(RESULTS).end().to_string())).role("result store")
    }
}

fn processor(world: &World<Node>) -> Card {
    let workers = world.node(PROCESSOR).and_then(Node::processor).into_iter().flat_map(|it| &it.workers);
    let jobs: Vec<u64> = workers.filter_map(|worker| Some(worker.job?.event.id)).collect();
    let is_restarting = world.timers(PROCESSOR).any(|running| matches!(running.timer, Timer::Restart(_)));
    let row = match jobs[..] {
        [] if is_restarting || !world.is_up(PROCESSOR) => Row::new("Job", ""),
        [] => Row::new("Job", "idle"),
        [id] => Row::new("Job", format!("event #{id}")).hue(hue(id)),
        _ => Row::new("Job", format!("{} events", jobs.len())),
    };
    Card {
        status: is_restarting.then(|| Status::new(StatusKind::Crashed, "Crashed")),
        ..card(PROCESSOR, 1, row).role("processor")
    }
}
