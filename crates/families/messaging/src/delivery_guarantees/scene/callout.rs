//! Explains the state of an event that has had a crash, a redelivery or a loss.

use lab::prelude::*;

use super::lamps::{DEQUEUED, EFFECT, STORED, is_stuck};
use crate::delivery_guarantees::oracle::History;
use crate::delivery_guarantees::{CrashPoint, Guarantee, Node, Status, words};

/// Returns the callout for the event in a row of the table. `was_skipped` says whether the target has recognized a repeat.
pub(super) fn explain(
    history: &History,
    crash: Option<CrashPoint>,
    was_skipped: bool,
    row: usize,
    world: &World<Node>,
) -> Option<Callout> {
    let (id, config) = (history.event.id, world.config());
    let at =
        |column, title: String, text: &str| Some(Callout::new(Target::Board(Place::new(0, row, column)), title, text));
    if history.effects > 1 {
        let times = if history.effects == 2 { "twice".into() } else { format!("{} times", history.effects) };
        let text = if config.bugs.dedup_by_result {
            "The retry found no stored result, so it charged the card again."
        } else {
            "The queue got no ack in time, so it delivered the event again."
        };
        return at(EFFECT, format!("Event {id} was charged {times}."), text);
    }
    if history.lost {
        let text = if history.dequeued {
            "It was dequeued before the charge, so nobody will retry it."
        } else if history.destroyed {
            "The queue’s disk had the only copy."
        } else {
            "The receiver accepted it, but it never reached the queue."
        };
        return at(EFFECT, format!("Event {id} is lost."), text);
    }
    if is_stuck(id, world) {
        return at(
            DEQUEUED,
            format!("Event {id} is stuck."),
            "No worker has it, but the queue never reclaims its lease.",
        );
    }
    if history.result == Some(Status::Failed) {
        return at(
            STORED,
            format!("Event {id} failed for good."),
            "It has no attempts left, and the card was not charged.",
        );
    }
    if history.deliveries > 1 {
        // Until the retry has reached the target, its outcome is open.
        if !(history.dequeued || was_skipped) || history.effects == 0 {
            return at(
                EFFECT,
                format!("Event {id} was delivered again."),
                "The worker cannot tell if the card was charged.",
            );
        }
        let text = match history.event.guarantee {
            _ if !was_skipped => "Only one attempt got as far as the charge.",
            Guarantee::Transactional => "The transaction found a result, so it changed nothing.",
            _ => "Payments knew the request id, and skipped the repeat.",
        };
        return at(EFFECT, format!("Event {id} was retried, but charged once."), text);
    }
    let title = format!("The worker crashed {}.", words::gap(crash?));
    match history.result {
        None if history.dequeued && history.effects == 0 => None,
        None if history.dequeued => at(STORED, title, "The card was charged, but no result will be stored."),
        Some(_) if history.dequeued => at(STORED, title, "The event was already done and dequeued."),
        _ if config.bugs.lost_processing_lease => at(DEQUEUED, title, "The queue has no ack, and the event is leased."),
        _ => at(DEQUEUED, title, "The queue has no ack. It redelivers after the lease expires."),
    }
}
