//! The explanation of a conflict and of its outcome.

use lab::prelude::*;

use super::super::oracle::LeadersOracle;
use super::super::words::city;
use super::super::{Leader, Policy, State, Version};
use super::clipped;

/// The longest title that a callout quotes.
const QUOTE_CHARS: usize = 14;

/// An event that the servers' state no longer shows.
#[derive(Clone, Debug)]
pub(super) enum Notice {
    /// A write at this server replaced its siblings.
    Resolved(NodeId),
    /// This server dropped a write.
    Lost { node: NodeId, lost: Box<Version>, kept: Box<Version> },
}

fn quoted(text: &str) -> String {
    format!("“{}”", clipped(text, QUOTE_CHARS))
}

/// Whether each state has a write that the other has not heard of.
pub(super) fn are_concurrent(one: &State, other: &State) -> bool {
    let has_news = |from: &State, to: &State| from.versions.iter().any(|version| !version.clock.dot.is_in(&to.heard));
    has_news(one, other) && has_news(other, one)
}

fn loss(world: &World<Leader>, node: NodeId, lost: &Version, kept: &Version) -> Finding {
    let (loser, winner) = (quoted(&lost.text), quoted(&kept.text));
    if world.config().bugs.counter_called_vector_clock {
        let text = format!("{winner} never saw {loser}, but one number cannot show that.");
        Finding::at(node, "conflict-hidden", "The counter hid a conflict.", text)
    } else if lost.has_seen(kept) {
        let text = format!("{loser} was written after {winner}, but got an older timestamp.");
        Finding::at(node, "lost-to-skew", "The later write lost to a faster clock.", text)
    } else {
        let how = if lost.stamp.time_us == kept.stamp.time_us { "a tie by server id" } else { "on timestamp" };
        let text = format!("{winner} won {how}. The author of {loser} gets no error.");
        Finding::at(node, "lost-update", "Last write wins lost an update.", text)
    }
}

fn siblings(node: NodeId, state: &State, policy: Policy) -> Finding {
    let (id, title, text) = match policy {
        Policy::Keep => (
            "siblings-kept",
            "Write conflict: no title wins.",
            "The authors had not seen each other’s edits, so their titles are kept as siblings.",
        ),
        Policy::Concatenate => (
            "concatenated",
            "The siblings are concatenated.",
            "Readers get one text, but shared words repeat and deleted words stay.",
        ),
        Policy::MergeWords if state.title(policy).is_empty() => {
            ("merged-to-nothing", "The merge left no words.", "Each word was deleted by one of the authors.")
        }
        Policy::MergeWords => (
            "merged",
            "Concurrent edits were merged.",
            "Added words stay and deleted words go. Nobody had to pick a winner.",
        ),
        Policy::LastWriteWins => (
            "old-siblings",
            "These siblings predate last write wins.",
            "The next write or replication here keeps only one title.",
        ),
    };
    Finding::at(node, id, title, text)
}

/// Explains the most serious thing on the stage.
pub(super) fn callout(
    world: &World<Leader>,
    oracle: &LeadersOracle,
    notice: Option<&Notice>,
    names: &Names,
) -> Option<Finding> {
    let policy = world.config().policy();
    let servers = || world.node_ids().filter_map(|node| Some((node, &world.node(node)?.state)));
    if policy == Policy::MergeWords {
        for (node, state) in servers() {
            let Some(fault) = oracle.edits.fault(&state.versions, &state.title(policy)) else { continue };
            let (author, word) = (city(fault.author, names), quoted(&fault.word));
            return Some(if fault.was_deleted {
                let text = format!("{author} deleted {word}, but the merge took it from another sibling.");
                Finding::at(node, "word-came-back", "A deleted word came back.", text)
            } else {
                let text = format!("{author} added {word}, and nobody deleted it.");
                Finding::at(node, "word-lost", "The merge lost a word.", text)
            });
        }
    }

    if let Some(Notice::Lost { node, lost, kept }) = notice {
        return Some(loss(world, *node, lost, kept));
    }

    // Siblings that some server has replaced are on their way out.
    let is_current = |version: &Version| servers().flat_map(|(_, it)| &it.versions).all(|it| !it.has_seen(version));
    if let Some((node, state)) = servers().find(|(_, it)| it.versions.len() > 1 && it.versions.iter().all(is_current)) {
        return Some(siblings(node, state, policy));
    }
    for (node, state) in servers() {
        if let Some((other, _)) = servers().find(|(_, other)| are_concurrent(state, other)) {
            let text = format!(
                "{} and {} each have a write that the other has not seen.",
                city(node, names),
                city(other, names)
            );
            return Some(Finding::at(node, "concurrent", "Two writes are concurrent.", text));
        }
    }
    if let Some(Notice::Resolved(node)) = notice
        && world.is_up(*node)
    {
        let text = "Its author had seen them, so this is not a lost update.";
        return Some(Finding::at(*node, "resolved", "A new write replaced the siblings.", text));
    }

    if policy != Policy::LastWriteWins {
        return None;
    }
    // Cards show timestamps in whole milliseconds.
    let future_us = sim::clock::WALL_AT_START_US + world.time_us() + 1_000;
    let is_in_future = |version: &Version| version.stamp.time_us >= future_us;
    let (node, _) = servers().find(|(_, state)| state.versions.iter().any(is_in_future))?;
    let text = "It came from a server whose clock was ahead.";
    Some(Finding::at(node, "future-timestamp", "This timestamp is in the future.", text))
}
