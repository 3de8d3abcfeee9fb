//! Lists the links that a story has slowed down or made lossy, for a still of the stage.

use lab::narration::commands::percent;
use render::layout::annotations::LinkFault;
use sim::{Command, LinkChange, Map, NodeId};

use crate::session::Session;

/// With more faults than this, their marks would hide the picture.
const FAULTS_MAX: usize = 4;

/// The faults at a session's present moment. The links between sites have labels of their own.
pub fn link_faults(session: &Session) -> Vec<LinkFault> {
    let core = session.core();
    let (commands, _) = core.course(core.position().branch, session.names());
    let mut changes: Map<(NodeId, NodeId), LinkChange> = Map::new();
    for stamped in commands.iter().take(session.applied()) {
        let Command::Link { from, to, change, .. } = stamped.command else { continue };
        let ends = (from.min(to), from.max(to));
        if change.resets() {
            changes.remove(&ends);
        } else {
            let known = changes.entry(ends).or_default();
            known.latency_us = change.latency_us.or(known.latency_us);
            known.loss_ppm = change.loss_ppm.or(known.loss_ppm);
        }
    }

    let mut faults = Vec::new();
    for (&(a, b), change) in changes.iter() {
        let latency = change.latency_us.map(|(low, high)| view::duration(u64::midpoint(low, high)));
        let loss = change.loss_ppm.filter(|&ppm| ppm > 0).map(|ppm| format!("{} % loss", percent(ppm.into())));
        let text = latency.into_iter().chain(loss).collect::<Vec<_>>().join(", ");
        if !text.is_empty() {
            faults.push(LinkFault { ends: [a, b].map(|node| session.names().of(node).to_owned()), text });
        }
    }
    if faults.len() > FAULTS_MAX || !session.sites().is_empty() { Vec::new() } else { faults }
}
