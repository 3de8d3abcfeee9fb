//! Remembers how each replica has caught up, because the notes of read repair and anti-entropy have the same name.

use lab::prelude::*;
use sim::Set;

use crate::quorum::{Node, Note, StoreReason};

#[derive(Clone, Debug, Default)]
pub(super) struct Repairs(Set<(NodeId, StoreReason)>);

impl Repairs {
    pub fn observe(&mut self, record: &Record<Node>) {
        for (node, note) in record.noted() {
            if let Note::CaughtUp { reason, .. } = note {
                self.0.insert((node, *reason));
            }
        }
    }

    pub fn states(&self, node: NodeId) -> States {
        let has_caught_up = |reason| self.0.contains(&(node, reason));
        state_tags(&[
            // A write-back is a repair for which the read waits.
            ("read-repaired", has_caught_up(StoreReason::ReadRepair) || has_caught_up(StoreReason::WriteBack)),
            ("synchronized", has_caught_up(StoreReason::AntiEntropy)),
        ])
    }
}
