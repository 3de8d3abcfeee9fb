//! The cards of the producer, the broker and the consumers.

use lab::prelude::*;

use crate::work_queue::lab::QueueLab;
use crate::work_queue::{BROKER, Node, PRODUCER, Source, Timer, oracle, words};
use algorithms::queue::Receipt;

const PRODUCER_TIER: usize = 0;
const BROKER_TIER: usize = 1;
const CONSUMER_TIER: usize = 2;

pub(super) fn producer(LabContext { world, oracle, .. }: LabContext<'_, QueueLab>, is_blocked: bool) -> Card {
    let held = world.node(PRODUCER).and_then(Node::producer).map(|producer| producer.outbox.count().to_string());
    let label = held.as_ref().map(|count| format!("{count} held"));
    Card {
        chars: 14,
        rows: vec![running_row("Unsent", held.unwrap_or_default()), running_row("Rejected", oracle.metrics.rejected)],
        status: is_blocked.then(|| Status::new(StatusKind::Blocked, "Blocked")),
        ..Card::new(PRODUCER.index(), PRODUCER_TIER).role("producer").label(label)
    }
}

pub(super) fn broker(world: &World<Node>) -> Card {
    let label = oracle::waiting(world).map(|count| format!("{count} waiting"));
    let role = if world.config().source == Source::Table { "database" } else { "broker" };
    Card::new(BROKER.index(), BROKER_TIER).role(role).label(label)
}

pub(super) fn consumer(node: NodeId, LabContext { world, oracle, .. }: LabContext<'_, QueueLab>) -> Card {
    let consumer = world.node(node).and_then(Node::consumer);
    let mut job = running_row("Done", words::jobs(oracle.done_by.get(&node).copied().unwrap_or(0)));
    if let Some(consumer) = consumer
        && let Some(current) = consumer.inbox.front()
    {
        let Receipt { id, attempt } = current.receipt;
        let label = match consumer.inbox.len() - 1 {
            0 if attempt > 1 => format!("Job {id}, try {attempt}"),
            0 => format!("Job {id}"),
            prefetched => format!("Job {id} +{prefetched}"),
        };
        let mark = if current.job.is_poison { Mark::Wrong } else { Mark::Running };
        job = Row { label: label.into(), value: format!("{} %", percent_done(node, world)), hue: hue(id), mark };
    } else if consumer.is_none()
        && let Some((_, id)) = oracle::leases(world).into_iter().find(|&(holder, _)| holder == node)
    {
        // The broker still believes that the crashed consumer has this job.
        job = Row { mark: Mark::Stale, ..Row::new("Job", id.to_string()) };
    } else if consumer.is_none()
        && let Some(loss) = oracle.last_loss
        && loss.culprit == node
    {
        job = Row { mark: Mark::Wrong, ..Row::new("Job", format!("{} lost", loss.id)) };
    }
    let slowdown = consumer.map_or(1, |consumer| consumer.slowdown);
    Card {
        chars: 18,
        rows: vec![job],
        status: (slowdown > 1).then(|| Status::new(StatusKind::Trouble, format!("Slow ×{slowdown}"))),
        ..Card::new(node.index(), CONSUMER_TIER)
            .role("consumer")
            .label(consumer.map(|it| format!("{} held", it.inbox.len())))
    }
}

/// The progress of a consumer's current job, rounded down to a tenth.
fn percent_done(node: NodeId, world: &World<Node>) -> u64 {
    let Some(work) = world.timers(node).find(|running| running.timer == Timer::Work) else { return 100 };
    let elapsed_us = world.time_us().min(work.due_us).saturating_sub(work.set_us);
    10 * (10 * elapsed_us).checked_div(work.due_us.saturating_sub(work.set_us)).unwrap_or(10)
}
