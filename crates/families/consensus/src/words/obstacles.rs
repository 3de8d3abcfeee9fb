//! Words the faults that stand between nodes, for the answers of Paxos, PBFT and the classic elections.

use lab::prelude::*;
use sim::ParamKey;

/// The most nodes that a clause names.
const LISTED_MAX: usize = 3;

/// The names of a few nodes, or the number of many.
pub fn list(nodes: &[NodeId], names: &Names) -> String {
    if nodes.len() > LISTED_MAX { format!("{} nodes", nodes.len()) } else { names.list(nodes) }
}

/// Words some faults as a clause that can begin a sentence: "n1 and n2 are down, and n3 – n4 is cut".
pub fn describe(causes: &[Cause], names: &Names) -> String {
    let mut clauses = Vec::new();
    let mut rest = causes.to_vec();
    while let Some(&first) = rest.first() {
        let (alike, others): (Vec<Cause>, Vec<Cause>) = rest.iter().partition(|cause| cause.brief() == first.brief());
        clauses.push(describe_alike(&alike, names));
        rest = others;
    }
    clauses.join(", and ")
}

/// Words a fault that may have been repaired since: "n1 was down".
pub fn describe_past(cause: Cause, names: &Names) -> String {
    format!("{} {}", subject(&[cause], names), predicates(cause).past)
}

fn describe_alike(causes: &[Cause], names: &Names) -> String {
    let Predicates { singular, plural, .. } = predicates(causes[0]);
    format!("{} {}", subject(causes, names), if causes.len() == 1 { singular } else { plural })
}

/// The forms of the words that follow a fault's nodes or links.
struct Predicates {
    singular: &'static str,
    plural: &'static str,
    past: &'static str,
}

const fn predicates(cause: Cause) -> Predicates {
    let (singular, plural, past) = match cause {
        Cause::Down(_) => ("is down", "are down", "was down"),
        Cause::Removed(_) => ("is gone", "are gone", "was gone"),
        Cause::Paused(_) => ("is paused", "are paused", "was paused"),
        Cause::DiskFull(_) => ("has a full disk", "have full disks", "had a full disk"),
        Cause::DiskSlow(_) => ("has a slow disk", "have slow disks", "had a slow disk"),
        Cause::Cut(..) => ("is cut", "are cut", "was cut"),
        Cause::Held(..) => ("is held", "are held", "was held"),
        Cause::Lossy(..) => ("loses messages", "lose messages", "lost messages"),
        Cause::SlowLink(..) => ("is too slow", "are too slow", "was too slow"),
        Cause::Far(_) => ("is far away", "are far away", "was far away"),
        Cause::ClockDrifts(_) | Cause::Consequence(_) | Cause::Other(_) => ("is faulty", "are faulty", "was faulty"),
    };
    Predicates { singular, plural, past }
}

fn subject(causes: &[Cause], names: &Names) -> String {
    let nodes: Vec<NodeId> = causes.iter().filter_map(|cause| cause.node()).collect();
    match *causes {
        _ if !nodes.is_empty() => list(&nodes, names),
        [Cause::Cut(a, b) | Cause::Held(a, b) | Cause::Lossy(a, b) | Cause::SlowLink(a, b)] => {
            format!("{} – {}", names.of(a), names.of(b))
        }
        _ => format!("{} links", causes.len()),
    }
}

/// The part of the cluster that a move has acted on.
#[derive(Clone, Copy)]
pub enum Touched<Op> {
    Request(NodeId, Op),
    /// The node has stopped, started, joined or left.
    Node(NodeId),
    Clock,
    Disk(NodeId),
    /// A node was dragged, which changes the latency of its links.
    Position(NodeId),
    Link(NodeId, NodeId),
    Message,
    Setting(ParamKey),
    /// Many links at once.
    Network,
}

impl<Op: Copy> Touched<Op> {
    pub fn by(made: UserMove<'_, Op>) -> Self {
        if let Some((node, &op)) = made.request() {
            return Self::Request(node, op);
        }
        if let Some(node) = made.dragged() {
            return Self::Position(node);
        }

        match made.only() {
            Some(Command::Clock { .. }) => Self::Clock,
            Some(&Command::Disk { node, .. }) => Self::Disk(node),
            Some(&Command::Set { key, .. }) => Self::Setting(key),
            Some(Command::Message { .. }) => Self::Message,
            Some(
                &(Command::Cut { from, to, .. }
                | Command::Heal { from, to, .. }
                | Command::Hold { from, to, .. }
                | Command::Release { from, to, .. }
                | Command::Link { from, to, .. }),
            ) => Self::Link(from, to),
            _ => made.commands().rev().find_map(Command::node).map_or(Self::Network, Self::Node),
        }
    }
}
