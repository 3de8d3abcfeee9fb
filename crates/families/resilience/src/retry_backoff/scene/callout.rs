//! Chooses the callout that explains the current situation.

use algorithms::traffic::Outcome;
use check::Property;
use lab::prelude::*;

use super::RetryScene;
use super::cards::retries_left;
use super::requests::Fanout;
use crate::retry_backoff::lab::PACE;
use crate::retry_backoff::oracle::{BUDGET, CAPPED, RetryOracle, TERMINATION};
use crate::retry_backoff::{Msg, Node, Note, SERVICE, Timer};
use crate::services::Service;

/// The latest time of each event that has a callout.
#[derive(Clone, Default)]
pub(super) struct News {
    shed_us: Option<u64>,
    repaired_us: Option<u64>,
    retried_us: Option<u64>,
    /// A caller that had an empty budget after a failure, and when.
    spent: Option<(NodeId, u64)>,
}

impl News {
    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let now_us = record.time_us;
        for note in record.notes() {
            match note {
                Note::Shed(_) => self.shed_us = Some(now_us),
                Note::ModeSet(Service::Works) => self.repaired_us = Some(now_us),
                Note::Waits { .. } => self.retried_us = Some(now_us),
                _ => {}
            }
        }
        let is_failure = match record.event {
            Event::Deliver { msg: Msg::Answer { outcome, .. }, .. } => outcome != Outcome::Succeeded,
            Event::Timer { timer: Timer::Timeout(_), .. } => true,
            _ => false,
        };
        // The caller nearest to the database wins, so that the callout does not jump around.
        if is_failure
            && !record.notes().any(|note| matches!(note, Note::Waits { .. }))
            && let Some(caller) = record.event.node()
            && retries_left(caller, 1, world) == Some(0)
            && self.spent.is_none_or(|(known, at_us)| caller <= known || now_us >= at_us + PACE.callout_us)
        {
            self.spent = Some((caller, now_us));
        }
    }
}

fn is_within(span_us: u64, event_us: Option<u64>, world: &World<Node>) -> bool {
    event_us.is_some_and(|event_us| world.time_us() < event_us + span_us)
}

pub(super) fn is_key_moment(model: &RetryScene, world: &World<Node>, oracle: &RetryOracle) -> bool {
    let is_overloaded = world.node(SERVICE).and_then(Node::server).is_some_and(|it| it.is_overloaded(world.config()));
    is_within(PACE.key_moment_us, model.requests.record_us, world)
        || is_within(PACE.key_moment_us, oracle.double_payment_us, world)
        || is_overloaded && is_within(PACE.key_moment_us, model.news.repaired_us, world)
}

pub(super) fn explain(
    model: &RetryScene,
    world: &World<Node>,
    oracle: &RetryOracle,
    window: Window,
) -> Option<Finding> {
    explain_double_payment(world, oracle)
        .or_else(|| explain_long_backoff(world, oracle))
        .or_else(|| explain_endless_retries(&model.news, world, oracle))
        .or_else(|| explain_low_capacity(world))
        .or_else(|| explain_overload(model, world, window))
        .or_else(|| explain_protection(&model.news, world, oracle))
        .or_else(|| explain_amplification(model.requests.peak()?))
}

fn explain_double_payment(world: &World<Node>, oracle: &RetryOracle) -> Option<Finding> {
    let text = if world.config().bugs.retry_non_idempotent {
        "A timeout does not mean that a call failed. Retrying it needs an idempotency key."
    } else {
        "The network duplicated a call. An idempotency key would have caught it."
    };
    is_within(PACE.callout_us, oracle.double_payment_us, world)
        .then(|| Finding::at(SERVICE, "double-payment", "A payment was made twice.", text))
}

/// Whether a limit was broken while it was in force.
fn has_broken(limit: &Property, oracle: &RetryOracle) -> bool {
    oracle.board.evidence(limit).is_some() && oracle.board.suspension(limit).is_none()
}

fn explain_long_backoff(world: &World<Node>, oracle: &RetryOracle) -> Option<Finding> {
    let config = world.config();
    // A slow clock also stretches a timer beyond the cap.
    if !has_broken(&CAPPED, oracle) {
        return None;
    }
    let oversleeps = |&node: &NodeId| {
        world.timers(node).any(|it| matches!(it.timer, Timer::Retry(_)) && it.due_us - it.set_us > config.cap_us())
    };
    let title = "This backoff has outgrown the cap.";
    let text = "If the database recovers now, the call will sleep on for no reason.";
    Some(Finding::at(world.node_ids().find(oversleeps)?, "backoff-over-cap", title, text))
}

fn explain_endless_retries(news: &News, world: &World<Node>, oracle: &RetryOracle) -> Option<Finding> {
    let broke_limit = [BUDGET, TERMINATION].iter().any(|limit| has_broken(limit, oracle));
    (broke_limit && is_within(PACE.callout_us, news.retried_us, world)).then(|| {
        let text = "No attempt limit, deadline or budget stops them. A timed-out payment is not retried.";
        Finding::at(SERVICE, "endless-retries", "Retries are ignoring their limits.", text)
    })
}

fn explain_low_capacity(world: &World<Node>) -> Option<Finding> {
    (world.config().is_too_slow() && world.is_up(SERVICE)).then(|| {
        let text = "Even a call that does not queue times out, so shedding cannot help. Add capacity.";
        Finding::at(SERVICE, "database-too-slow", "The database is too slow for the timeout.", text)
    })
}

fn explain_overload(model: &RetryScene, world: &World<Node>, window: Window) -> Option<Finding> {
    let (config, server) = (world.config(), world.node(SERVICE)?.server()?);
    if !server.is_overloaded(config) || config.shedding {
        return None;
    }
    let is_retrying = is_within(PACE.callout_us, model.news.retried_us, world);
    let (id, title, text) = if server.mode != Service::Works || world.is_paused(SERVICE) {
        let text = "They stay in the queue, so the database works for callers that have left.";
        ("queued-calls-expire", "Calls time out before their turn.", text)
    } else if !config.has_spare_capacity() {
        let text = "The queue cannot drain, even without retries. Shed load or add capacity.";
        ("no-spare-capacity", "Requests alone use up the capacity.", text)
    } else if model.exceeds_capacity(world, window) && is_retrying {
        let text = "Queued calls time out (red), and their retries refill the queue: a retry storm.";
        ("retry-storm", "The database is healthy, but overloaded.", text)
    } else {
        let text = "New calls will keep timing out until the queue is short again.";
        ("draining-backlog", "The database is working off its backlog.", text)
    };
    Some(Finding::at(SERVICE, id, title, text))
}

fn explain_protection(news: &News, world: &World<Node>, oracle: &RetryOracle) -> Option<Finding> {
    let config = world.config();
    if config.shedding && world.is_up(SERVICE) && is_within(PACE.callout_us, news.shed_us, world) {
        let text = "It rejects excess calls at once, so its queue stays short.";
        return Some(Finding::at(SERVICE, "load-shedding", "The database is shedding load.", text));
    }
    let (caller, spent_us) = news.spent?;
    let is_enforced = config.budget && !has_broken(&BUDGET, oracle);
    (is_enforced && world.is_up(caller) && is_within(PACE.callout_us, Some(spent_us), world)).then(|| {
        Finding::at(
            caller,
            "budget-spent",
            "This retry budget ran out.",
            format!("It now earns only {} retries per 100 calls. Other failures are final.", config.budget_percent),
        )
    })
}

fn explain_amplification(peak: &Fanout) -> Option<Finding> {
    let calls = peak.calls_at(SERVICE);
    if calls < 2 {
        return None;
    }
    let text = if peak.is_multiplied() {
        "Each layer retries calls that are already retries, so the attempts multiply."
    } else {
        "Every retry is one more call for the database."
    };
    Some(match peak.outcome {
        Some(Outcome::Failed) => {
            Finding::at(SERVICE, "amplified-failure", format!("One request became {calls} calls."), text)
        }
        Some(_) if peak.is_multiplied() => {
            Finding::at(SERVICE, "amplified", format!("One request caused {calls} calls."), text)
        }
        None if peak.is_multiplied() => {
            Finding::at(SERVICE, "retries-multiply", "Retries multiply at every layer.", text)
        }
        _ => Finding::at(SERVICE, "retried", "A call was retried.", text),
    })
}
