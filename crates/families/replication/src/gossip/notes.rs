//! The events that nodes report to the narration.

use sim::{Named, NodeId};

use super::{Value, Version};

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
pub(super) enum Note {
    /// The node booted with this value.
    Started(Value),
    /// The node wrote a new value.
    Wrote(Version),
    /// The node adopted a peer's value.
    Learned(Version),
    /// The node stopped spreading this value.
    LostInterest(Version),
    /// The node queued this peer's gossip request, because the node's own request is still unanswered.
    Defers(NodeId),
    /// The node now suspects this member.
    Suspects(NodeId),
    /// The node now lists this member as dead.
    Dead(NodeId),
    /// The node no longer lists this member as dead.
    Back(NodeId),
    /// The node refuted being suspected or dead, with this incarnation.
    Refutes(u32),
}
