//! Reads the servers' disks, which the checks and the stage can see even while a server is down.

use sim::{NodeId, World, cell};

use crate::quorum::dynamo::Sibling;
use crate::quorum::{Cell, Node, Version};

/// Returns the version of a key on a replica's disk.
pub(super) fn version_on_disk(world: &World<Node>, replica: NodeId, key: u64) -> Option<Version> {
    cell!(world.disk(replica), Cell::Table)?.get(&key).map(|stored| stored.version)
}

/// Returns the target replicas of the hints on a server's disk that hold this version of a key, or a newer one.
pub(super) fn hinted_for(world: &World<Node>, server: NodeId, key: u64, version: Version) -> Vec<NodeId> {
    let Some(hints) = cell!(world.disk(server), Cell::Hints) else { return Vec::new() };
    let covering = hints.iter().filter(|((_, hinted), stored)| *hinted == key && stored.version >= version);
    covering.map(|((replica, _), _)| *replica).collect()
}

/// Returns the siblings of a key on a replica's disk, in Dynamo mode.
pub(in crate::quorum) fn siblings_on_disk(world: &World<Node>, replica: NodeId, key: u64) -> &[Sibling] {
    cell!(world.disk(replica), Cell::Siblings).and_then(|table| table.get(&key)).map_or(&[], Vec::as_slice)
}
