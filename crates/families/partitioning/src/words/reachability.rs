//! Finds the faults that keep two nodes from completing a round trip, and describes them for a caption.

use lab::prelude::*;
use sim::Net;

/// The most nodes that one clause names.
const LISTED_MAX: usize = 3;

/// The fault that keeps `from` from getting any reply from `to` within a timeout.
pub(crate) fn obstacle(net: &Net, from: NodeId, to: NodeId, timeout_us: u64) -> Option<Cause> {
    if let Some(fault) = stopped(net, to).or_else(|| stopped(net, from)) {
        return Some(fault);
    }
    if from == to {
        return None;
    }

    // The kind of fault decides which one is named, whatever its direction.
    match [severed(net, from, to), severed(net, to, from)] {
        [Some(Cause::Cut(..)), _] | [_, Some(Cause::Cut(..))] => Some(Cause::Cut(from, to)),
        [Some(Cause::Held(..)), _] | [_, Some(Cause::Held(..))] => Some(Cause::Held(from, to)),
        [Some(_), _] | [_, Some(_)] => Some(Cause::Lossy(from, to)),
        [None, None] => {
            let trip_us = net.link_profile(from, to).latency_us.0 + net.link_profile(to, from).latency_us.0;
            (trip_us > timeout_us).then_some(Cause::SlowLink(from, to))
        }
    }
}

/// The node that a fault affects. For a link, it is the far end.
pub(crate) const fn affected_node(cause: Cause) -> Option<NodeId> {
    match cause {
        Cause::Cut(_, node) | Cause::Held(_, node) | Cause::Lossy(_, node) | Cause::SlowLink(_, node) => Some(node),
        _ => cause.node(),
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
