//! Finds the faults that keep two nodes from completing a round trip, and describes them for a caption.

use lab::prelude::*;
use sim::{Net, Presence};

/// The most nodes that one clause names.
const LISTED_MAX: usize = 3;

/// The fault that stops a node, if it has one.
pub(crate) fn node_fault(net: &Net, node: NodeId) -> Option<Cause> {
    if net.presence(node) != Presence::Present {
        Some(Cause::Removed(node))
    } else if !net.is_up(node) {
        Some(Cause::Down(node))
    } else {
        net.is_paused(node).then_some(Cause::Paused(node))
    }
}

/// The fault that keeps `from` from getting any reply from `to` within a timeout.
pub(crate) fn obstacle(net: &Net, from: NodeId, to: NodeId, timeout_us: u64) -> Option<Cause> {
    if let Some(fault) = node_fault(net, to).or_else(|| node_fault(net, from)) {
        return Some(fault);
    }
    if from == to {
        return None;
    }

    let profiles = [net.link_profile(from, to), net.link_profile(to, from)];
    if !net.link_up(from, to) || !net.link_up(to, from) {
        Some(Cause::Cut(from, to))
    } else if net.link_held(from, to) || net.link_held(to, from) {
        Some(Cause::Held(from, to))
    } else if profiles.iter().any(|profile| profile.loss_ppm >= 1_000_000) {
        Some(Cause::Lossy(from, to))
    } else {
        (profiles[0].latency_us.0 + profiles[1].latency_us.0 > timeout_us).then_some(Cause::SlowLink(from, to))
    }
}

/// Whether the link between two present nodes loses messages in either direction.
pub(crate) fn is_lossy(net: &Net, a: NodeId, b: NodeId) -> bool {
    a != b && (net.link_profile(a, b).loss_ppm > 0 || net.link_profile(b, a).loss_ppm > 0)
}

/// The node that a fault affects. For a link, it is the far end.
pub(crate) const fn affected_node(cause: Cause) -> Option<NodeId> {
    match cause {
        Cause::Down(node)
        | Cause::Removed(node)
        | Cause::Paused(node)
        | Cause::ClockDrifts(node)
        | Cause::DiskFull(node)
        | Cause::DiskSlow(node)
        | Cause::Far(node)
        | Cause::Cut(_, node)
        | Cause::Held(_, node)
        | Cause::Lossy(_, node)
        | Cause::SlowLink(_, node) => Some(node),
        Cause::Consequence(_) | Cause::Other(_) => None,
    }
}

/// Describes distinct faults as the start of a sentence: "n2 and n3 are down".
pub(crate) fn describe(causes: &[Cause], names: &Names) -> String {
    let nodes: Vec<NodeId> = causes.iter().copied().filter_map(affected_node).collect();
    let listed = if nodes.len() > LISTED_MAX { format!("{} nodes", nodes.len()) } else { names.list(&nodes) };
    let is_cut_from = |near| causes.iter().all(|cause| matches!(cause, Cause::Cut(from, _) if *from == near));

    let text = match *causes {
        [] => String::new(),
        [Cause::Cut(near, _), ..] if is_cut_from(near) => format!("{} gets no reply from {listed}", names.of(near)),
        [Cause::SlowLink(a, b)] => {
            format!("{}’s replies reach {} too late", names.of(b), names.of(a))
        }
        [only] => only.describe(names),
        _ if causes.iter().all(|cause| matches!(cause, Cause::Down(_))) => format!("{listed} are down"),
        [first, second] => format!("{}, and {}", first.describe(names), second.describe(names)),
        _ if causes.iter().all(|cause| matches!(cause, Cause::Cut(..))) => "Several links are cut".to_owned(),
        [first, ..] => format!("{}, and that is not the only fault", first.describe(names)),
    };
    // Node ids such as `n1` keep their case.
    text.strip_prefix("the ").map_or_else(|| text.clone(), |rest| format!("The {rest}"))
}
