//! The callout: a failure if there is one, then the latest membership change, then the state of the ring.

use check::{Oracle, Property};
use lab::prelude::*;

use super::answers::stalled_handoff;
use super::{Context, Rebalance, RingScene, words};
use crate::hash_ring::{ACKNOWLEDGED_WRITES, Change, DISTINCT_REPLICAS, EVERY_KEY_HAS_AN_OWNER};

/// How long the callout about a finished change lasts, in µs.
const HOLD_US: u64 = 600_000;

/// The title and text for each violation that clients notice.
const FAILURES: [(Property, &str, &str); 3] = [
    (
        ACKNOWLEDGED_WRITES,
        "An acknowledged write went missing.",
        "A client was told that it was stored, but a later request did not find it.",
    ),
    (
        EVERY_KEY_HAS_AN_OWNER,
        "A key had no owner.",
        "The lookup ran past the last virtual node and did not wrap around.",
    ),
    (DISTINCT_REPLICAS, "A key had too few replicas.", "It could survive fewer failures than the settings promise."),
];

fn callout_at(node: NodeId, title: impl Into<String>, text: impl Into<String>) -> Callout {
    Callout::new(Target::Node(node.index()), title, text)
}

impl RingScene {
    pub(super) fn callout(&self, context: Context<'_>) -> Option<Callout> {
        let Context { world, oracle, names, .. } = context;
        let config = world.config();
        let now_us = world.time_us();
        // The administrator's machine can be removed, and a callout needs a target that exists.
        let anchor = world.node_ids().find(|&id| id == config.admin()).or_else(|| world.node_ids().next())?;

        let board = oracle.board()?;
        let is_violated = |property| board.status(property, now_us) == check::Status::Violated;
        if let Some(&(_, title, text)) = FAILURES.iter().find(|(property, ..)| is_violated(property)) {
            return Some(callout_at(anchor, title, text));
        }
        // At time 0, nodes have yet to boot.
        if now_us > 0
            && let Some(finding) = self.lost_keys(context).or_else(|| stalled_handoff(context))
        {
            let Explanation { title, text, subject, .. } = finding.explanation;
            return Some(Callout::new(subject.unwrap_or(super::target(anchor)), title, text));
        }

        if let Some(rebalance) = self.rebalance.as_ref().filter(|it| !matches!(it.change, Change::HashNames(_))) {
            let subject = match rebalance.change {
                Change::Add(server) | Change::Remove(server) if world.node_ids().any(|id| id == server) => server,
                _ => anchor,
            };
            let is_recent = now_us < self.epoch_us + HOLD_US;
            if self.is_moving() {
                let text = format!("The owner changes for {}.", moved_fraction(rebalance));
                return Some(callout_at(subject, change_title(&rebalance.change, names), text));
            }
            if is_recent && self.has_change_ended() {
                return Some(finished_callout(subject, rebalance, names));
            }
        }

        if now_us > 0
            && let Some(&down) = self.members.iter().find(|&&id| world.node(id).is_none())
        {
            let target = world.node_ids().find(|&id| id == down).unwrap_or(anchor);
            let title = format!("{} is down but still on the ring.", names.of(down));
            let text = if config.cache {
                "Its keys move once the admin evicts it."
            } else {
                "A crash moves no keys. Only a membership change does."
            };
            return Some(callout_at(target, title, text));
        }

        if now_us > 0 && world.node(config.admin()).is_none() {
            return Some(callout_at(
                anchor,
                "The admin is down.",
                "Reads and writes go on, but the ring cannot change.",
            ));
        }

        self.imbalance(names)
    }

    fn imbalance(&self, names: &Names) -> Option<Callout> {
        let busiest = self.busiest?;
        (self.has_arcs() && busiest.is_overloaded()).then(|| {
            let title = format!("{} owns {}% of the ring.", names.of(busiest.node), busiest.percent);
            let text =
                format!("Its fair share is {}%. A server’s load follows the size of its arcs.", busiest.fair_percent);
            callout_at(busiest.node, title, text)
        })
    }
}

/// Formats the keys that get a new owner: `5 of 24 keys`.
fn moved_fraction(rebalance: &Rebalance) -> String {
    format!("{} of {}", rebalance.moved, words::count(rebalance.keys, "key"))
}

fn change_title(change: &Change, names: &Names) -> String {
    match *change {
        Change::Add(server) => format!("{} is joining.", names.of(server)),
        Change::Remove(server) | Change::ForceRemove(server) => format!("{} is leaving.", names.of(server)),
        Change::Weight(server, weight) => format!("{} gets weight {weight}.", names.of(server)),
        // A server is drawn at its first virtual node.
        Change::Token(server, 0, _) => format!("{} moves along the ring.", names.of(server)),
        Change::Token(server, ..) => format!("A virtual node of {} moves.", names.of(server)),
        Change::HashNames(_) => "The servers are placed by name.".into(),
        Change::Vnodes(_) => "The number of virtual nodes changes.".into(),
    }
}

/// Describes the result of a completed change.
fn finished_callout(anchor: NodeId, rebalance: &Rebalance, names: &Names) -> Callout {
    let Some(&receiver) = rebalance.receivers.first() else {
        return callout_at(
            anchor,
            "No key moved to a new owner.",
            "The change affected only hashes that no key in use has.",
        );
    };

    let keys = moved_fraction(rebalance);
    if rebalance.needless > 0 {
        let text = format!("{keys} changed owner, {} of them between servers that did not change.", rebalance.needless);
        return callout_at(anchor, "Keys moved that could have stayed.", text);
    }

    let title = match rebalance.change {
        Change::Remove(server) => format!("Only {}’s keys changed owner.", names.of(server)),
        Change::Add(server) => format!("Only {} took over keys.", names.of(server)),
        _ => "The new ring is in effect.".into(),
    };
    let text = match rebalance.receivers.len() {
        1 => format!("{keys} moved, all to {}.", names.of(receiver)),
        receivers => format!("{keys} moved, spread over {receivers} servers."),
    };
    callout_at(anchor, title, text)
}
