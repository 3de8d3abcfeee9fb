//! The gossiped value, and the messages, timers, operations and disk cells of the protocol.

use sim::{Named, NodeId, Operation};

use super::swim::MemberList;

/// Identifies a write, and stands in for its data. The larger version is the newer one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Version {
    /// One more than the `number` of the value that the writer had before.
    pub number: u64,
    /// The writer, which breaks ties.
    pub by: NodeId,
    /// The writer's restart count, so that a version lost in a crash is never reused.
    pub boot: u32,
}

/// A node's value, or `None` until it has received one.
pub(super) type Value = Option<Version>;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
pub(super) enum Msg {
    /// A round's message: the sender's value, or only its version in a pull.
    #[named(kind.name())]
    Gossip { kind: GossipKind, value: Value, members: MemberList },
    /// The reply to a pull: a newer value.
    News(Value),
    /// The reply to a push: whether the value was new to the receiver.
    Feedback { value: Value, was_new: bool },
    /// A ping on behalf of `prober`, sent directly or through another member.
    Probe { prober: NodeId, members: MemberList },
    /// Asks the receiver to probe this node on the sender's behalf (SWIM's ping-req).
    ProbeRequest(NodeId),
    /// Confirms that `node` is alive.
    Ack { prober: NodeId, node: NodeId, members: MemberList },
}

/// The purpose of a gossip message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
pub(super) enum GossipKind {
    /// Offers the sender's value.
    Push,
    /// Asks for a newer value.
    Pull,
    /// Offers the sender's value, and asks for a newer one.
    PushPull,
    /// A push and a pull, even if both nodes have lost interest.
    AntiEntropy,
    /// Carries only the member list.
    Members,
}

impl GossipKind {
    pub const fn pushes(self) -> bool {
        matches!(self, Self::Push | Self::PushPull | Self::AntiEntropy)
    }

    pub const fn pulls(self) -> bool {
        matches!(self, Self::Pull | Self::PushPull | Self::AntiEntropy)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
pub(super) enum Timer {
    /// Starts a gossip round.
    Gossip,
    /// Starts a probe.
    Probe,
    /// Asks other members to probe the member that has not answered.
    #[named("indirect")]
    IndirectProbe,
    /// Declares this suspect dead.
    Suspicion(NodeId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
pub(super) enum Op {
    /// Writes a new value.
    Write,
    /// Contacts this peer now.
    Gossip(NodeId),
}

/// The durable cells.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
pub(super) enum Cell {
    Value(Value),
}
