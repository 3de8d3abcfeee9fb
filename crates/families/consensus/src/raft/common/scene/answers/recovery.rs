//! The findings after a forced recovery: the writes that it has lost, and the split brain if the old majority returns.

use lab::prelude::*;

use super::super::{reaches_quorum, running_servers};
use super::Cluster;
use crate::raft::Note;

/// The latest forced recovery.
#[derive(Clone, Copy)]
pub(in super::super) struct Recovery {
    survivor: NodeId,
    /// The number of committed entries that it lacked.
    lost_entries: u64,
}

impl Recovery {
    /// Recognizes a forced recovery. `committed` is the highest index that was committed before it.
    pub fn of(node: NodeId, note: &Note, committed: u64, world: &World<crate::raft::Raft>) -> Option<Self> {
        let log = &world.node(node)?.server().filter(|_| *note == Note::ForcedNewCluster)?.log;
        Some(Self { survivor: node, lost_entries: committed.saturating_sub(log.members_index() - 1) })
    }
}

impl Cluster<'_> {
    /// Holds while leaders of the old and of the new cluster can both commit.
    pub(super) fn split_brain(&self) -> Option<Finding> {
        self.scene.recovery?;
        let leaders = || {
            running_servers(self.world).filter(|&(node, server)| server.is_leader() && reaches_quorum(self.world, node))
        };
        let (new, own) = leaders().find(|(_, server)| !server.log.members().excluded().is_empty())?;
        let (old, _) = leaders().find(|(node, _)| own.log.members().excluded().contains(node))?;

        let title = format!("Split brain: {} and {} both commit writes.", self.name(old), self.name(new));
        let text = "The old majority was never told of the new cluster. Wipe its servers before they return.";
        Some(Finding::new("split-brain", Rank::Safety, Explanation::new(title, text).at(old)))
    }

    /// Says what a forced recovery has cost.
    pub(super) fn explain_recovery(&self) -> Option<Explanation> {
        let Recovery { survivor, lost_entries } = self.scene.recovery?;
        let text = match lost_entries {
            0 => "It had every committed entry, so none is lost. The former members must not return.".to_owned(),
            1 => "One committed entry is lost, because only the other servers had it.".to_owned(),
            lost => format!("{lost} committed entries are lost, because only the other servers had them."),
        };
        Some(Explanation::new(format!("{} started a new cluster of one.", self.name(survivor)), text).at(survivor))
    }
}
