//! Sets and counters on the stage: the acknowledged values that each node lacks, and the way in which one was lost.

use lab::prelude::*;
use view::seconds;

use super::super::lab::ScriptLab;
use super::super::oracle::{Add, Fate};
use super::super::server::Server;
use super::super::{Config, LOAD_US, Node, Workload};

const STATUS_CHARS: usize = 20;
/// A value that has not spread after this long is pointed out.
const STUCK_US: u64 = 400_000;
/// Finding a rollback takes a read of a clone in each step, so only the start of a run is watched. Searches stay within it.
const WATCHED_STEPS: u64 = 1_000;

const fn is_counter(config: &Config) -> bool {
    matches!(config.workload, Workload::GCounter | Workload::PnCounter)
}

/// Returns the set or the total that a read would get now. It is null in other workloads.
fn value_of<'a>(server: &'a Server, config: &Config) -> &'a Value {
    match config.workload {
        Workload::Broadcast => &server.readable()["messages"],
        Workload::GSet | Workload::GCounter | Workload::PnCounter => &server.readable()["value"],
        _ => &Value::Null,
    }
}

/// Names what a node lacks: "Lacks values 7, 9", or "Off by -3" in a counter.
pub(super) fn status(server: &Server, LabContext { world, oracle, .. }: LabContext<'_, ScriptLab>) -> Option<Status> {
    let (config, trail) = (world.config(), &oracle.trail);
    let value = value_of(server, config);
    let text = if is_counter(config) {
        let error = value.as_i64()?.saturating_sub(trail.acknowledged().map(|add| add.value).sum());
        // An add without an acknowledgment may or may not count.
        let open = || trail.adds.iter().filter(|add| add.acknowledged_us.is_none()).map(|add| add.value);
        let possible = open().filter(|&delta| delta < 0).sum()..=open().filter(|&delta| delta > 0).sum();
        (!possible.contains(&error)).then(|| format!("Off by {}", error.clamp(-999_999, 999_999)))?
    } else {
        let missing: Vec<String> = trail.missing_from(value).iter().map(|add| add.value.to_string()).collect();
        let noun = if missing.len() == 1 { "value" } else { "values" };
        match format!("Lacks {noun} {}", missing.join(", ")) {
            _ if missing.is_empty() => return None,
            text if text.len() <= STATUS_CHARS => text,
            _ => format!("Lacks {} {noun}", missing.len()),
        }
    };
    Some(Status::new(if oracle.has_diverged(config) { StatusKind::Trouble } else { StatusKind::Blocked }, text))
}

/// A message from a peer that has taken a node's total back to where it was before a client's add.
#[derive(Clone, Copy)]
struct Rollback {
    node: NodeId,
    peer: NodeId,
    kind: &'static str,
    delta: i64,
    time_us: u64,
}

/// Watches the totals of a counter for the first [`Rollback`].
#[derive(Clone, Default)]
pub(super) struct Rollbacks {
    totals: sim::Map<NodeId, i64>,
    /// The delta of a client's latest add, by the node and its total before that.
    adds: sim::Map<(NodeId, i64), i64>,
    first: Option<Rollback>,
}

impl Rollbacks {
    pub fn observe(&mut self, record: &Record<Node>, LabContext { world, oracle, .. }: LabContext<'_, ScriptLab>) {
        let config = world.config();
        if !is_counter(config) || self.first.is_some() || record.step > WATCHED_STEPS {
            return;
        }
        let Event::Deliver { id, msg } = &record.event else { return };
        let Some(total) = world.node(id.to).and_then(Node::server).and_then(|it| value_of(it, config).as_i64()) else {
            return;
        };
        let before = self.totals.insert(id.to, total).unwrap_or(0);
        let change = total.saturating_sub(before);
        if change == 0 {
            return;
        }
        if config.is_client(id.from) {
            self.adds.insert((id.to, before), change);
            return;
        }
        // The message may also bring the news of an opposite add at another node.
        let has_opposite = oracle.trail.adds.iter().any(|add| add.server != id.to && add.value == change);
        if let Some(&delta) = self.adds.get(&(id.to, total))
            && !has_opposite
        {
            self.first = Some(Rollback { node: id.to, peer: id.from, kind: msg.kind, delta, time_us: record.time_us });
        }
    }
}

pub(super) fn callout(context: LabContext<'_, ScriptLab>, rollbacks: &Rollbacks) -> Option<Finding> {
    let LabContext { world, oracle, names, .. } = context;
    let (config, now_us) = (world.config(), world.time_us());
    if let Some((add, reader)) = &oracle.trail.first_loss {
        let title = format!("{} is missing from {}’s final read.", add.value, names.of(*reader));
        let mishap = add.mishap().filter(|_| add.server != *reader).map(|it| format!(", {it}")).unwrap_or_default();
        let text = format!("{} acknowledged it{mishap}.", names.of(add.server));
        return Some(Finding::at(add.server, "value-missing", title, text));
    }
    if oracle.has_converged(config) {
        let text = "The final reads of this round have every acknowledged write.";
        return Some(Finding::at(Target::Node(0), "converged", "The nodes have converged.", text));
    }
    if let Some(Rollback { node, peer, kind, delta, time_us }) = rollbacks.first {
        let is_wrong = || world.node(node).and_then(Node::server).and_then(|it| status(it, context)).is_some();
        // It may only look like one, so it is pointed out only if the total stays wrong in a healthy cluster.
        let is_settled = now_us % config.round_us() >= LOAD_US + STUCK_US
            && oracle.health.is_ok_and(|since_us| since_us + STUCK_US <= now_us);
        if is_settled && is_wrong() {
            let title = format!("{} has lost an add of {delta}.", names.of(node));
            let text = format!(
                "At {}, {}’s {kind} took its total back to where it was before.",
                seconds(time_us),
                names.of(peer)
            );
            return Some(Finding::at(node, "add-lost", title, text));
        }
    }
    oracle.trail.unforwarded().find_map(|add| stuck(add, context))
}

/// Points out an acknowledged element that its node has not passed on, if some node lacks it.
fn stuck(add: &Add, LabContext { world, oracle, names, .. }: LabContext<'_, ScriptLab>) -> Option<Finding> {
    let is_overdue = world.time_us() >= add.acknowledged_us? + STUCK_US;
    let (value, server) = (add.value, names.of(add.server));
    let (id, title, text) = match (add.fate, add.crash_step.is_some()) {
        (_, true) if !world.is_up(add.server) => (
            "crashed-before-forwarding",
            format!("{server} crashed before passing on {value}."),
            "It has acknowledged the value, so it must send it after its restart.",
        ),
        (_, true) if is_overdue => (
            "value-stuck",
            format!("{value} is stuck on {server}."),
            "It acknowledged the value, crashed, and has not passed it on since.",
        ),
        (Fate::Kept, false) if is_overdue => (
            "value-stuck",
            format!("{value} is stuck on {server}."),
            "It acknowledged the value, but has not sent it to any node.",
        ),
        _ => return None,
    };
    let lacks_it = |node: NodeId| {
        let read = world.node(node).and_then(Node::server).map(|it| value_of(it, world.config()));
        read.is_some_and(|read| oracle.trail.missing_from(read).iter().any(|missing| missing.value == value))
    };
    let is_lacked = world.node_ids().any(|node| node != add.server && lacks_it(node));
    is_lacked.then(|| Finding::at(add.server, id, title, text))
}
