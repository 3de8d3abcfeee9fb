//! Commands that inject requests and faults into a running cluster.

use crate::disk::DiskMode;
use crate::manual::Manual;
use crate::network::{LinkChange, MessageId, NodeId};
use crate::params::ParamKey;

/// An external input to a cluster: a client request, a fault or a repair.
///
/// A redundant command, such as crashing a node that is already down, is a no-op.
///
/// # Examples
///
/// `Replica` is the example protocol from [`Protocol`](crate::Protocol).
///
/// ```
/// # extern crate netsplit_sim as sim;
/// # mod example {
/// #     use netsplit_sim as sim;
/// #     include!(concat!(env!("CARGO_MANIFEST_DIR"), "/src/example.rs.in"));
/// # }
/// # use example::{Replica, Value};
/// use sim::{ClusterConfig, Command, NodeId, World};
///
/// let [a, b, c] = [0, 1, 2].map(NodeId);
/// let mut world = World::<Replica>::new(1, (), ClusterConfig::of(3), &mut ());
/// world.command(&Command::Partition(vec![vec![a, b], vec![c]]), &mut ());
/// world.command(&Command::Request { node: a, op: Value(7) }, &mut ());
/// while world.step(&mut ()) {}
/// assert_eq!([a, b, c].map(|id| world.node(id).unwrap().value), [7, 7, 0]);
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Command<Op> {
    /// Submits a client operation to a node. The request is refused if the node is down or paused.
    Request {
        /// The node that receives the request.
        node: NodeId,
        /// The operation.
        op: Op,
    },
    /// Crashes a node, which loses its memory and keeps its disk.
    Crash(NodeId),
    /// Boots a crashed node from its disk.
    Restart(NodeId),
    /// Suspends a process. It keeps its memory, and incoming messages are queued.
    Pause(NodeId),
    /// Resumes a paused process, which then handles its queued events.
    Resume(NodeId),
    /// Cuts a link and drops the messages in flight on it.
    Cut {
        /// The sending end.
        from: NodeId,
        /// The receiving end.
        to: NodeId,
        /// Whether the command also applies to the reverse direction.
        both: bool,
    },
    /// Heals a link.
    Heal {
        /// The sending end.
        from: NodeId,
        /// The receiving end.
        to: NodeId,
        /// Whether the command also applies to the reverse direction.
        both: bool,
    },
    /// Cuts every link between different groups; nodes that are not named keep all links.
    Partition(Vec<Vec<NodeId>>),
    /// Heals every link.
    HealAll,
    /// Changes a link's profile. Messages already in flight keep their arrival times.
    Link {
        /// The sending end.
        from: NodeId,
        /// The receiving end.
        to: NodeId,
        /// Whether the command also applies to the reverse direction.
        both: bool,
        /// The settings to change.
        change: LinkChange,
    },
    /// Freezes a link: messages stop where they are.
    Hold {
        /// The sending end.
        from: NodeId,
        /// The receiving end.
        to: NodeId,
        /// Whether the command also applies to the reverse direction.
        both: bool,
    },
    /// Releases a held link, so that its messages continue.
    Release {
        /// The sending end.
        from: NodeId,
        /// The receiving end.
        to: NodeId,
        /// Whether the command also applies to the reverse direction.
        both: bool,
    },
    /// Acts on one message. Does nothing if the message is not in flight.
    Message {
        /// The message id.
        id: MessageId,
        /// The action to apply.
        act: MessageAct,
    },
    /// Sets a node's clock.
    Clock {
        /// The node.
        node: NodeId,
        /// Wall clock minus monotonic clock, in µs.
        offset_us: i64,
        /// The drift relative to true time, in parts per million.
        drift_ppm: i32,
    },
    /// Sets a disk's failure mode and sync time.
    Disk {
        /// The node.
        node: NodeId,
        /// The new failure mode.
        mode: DiskMode,
        /// The time to sync a write, as an inclusive range in µs. `None` uses the cluster's default, multiplied by
        /// [`SLOW_FACTOR`](crate::disk::SLOW_FACTOR) for a slow disk.
        sync_us: Option<(u64, u64)>,
    },
    /// Adds and boots a node with an empty disk and links to all other nodes.
    ///
    /// Membership is up to the protocol. Ids may have gaps, so a node's id does not depend on which others are added.
    /// Does nothing if the id has ever been used.
    AddNode(NodeId),
    /// Permanently removes a node, along with its disk, its links and the messages on them.
    RemoveNode(NodeId),
    /// Changes a parameter of the cluster ([`ClusterConfig::set`](crate::ClusterConfig::set)) or the protocol
    /// ([`Protocol::set`](crate::Protocol::set)) during a run. Unknown keys are ignored.
    Set {
        /// The parameter to change.
        key: ParamKey,
        /// The new value as an inclusive range. A single number has equal ends.
        value: (u64, u64),
    },
    /// Sets a node's position, which affects latency if [`LinkProfile::distance_us`](crate::LinkProfile::distance_us)
    /// is nonzero.
    Move {
        /// The node.
        node: NodeId,
        /// The horizontal coordinate, increasing to the right.
        x: i32,
        /// The vertical coordinate, increasing downward.
        y: i32,
    },
    /// Starts or stops manual delivery, or fires a timer during it.
    Manual(Manual),
}

/// An action on a single message in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum MessageAct {
    /// Drops the message.
    Drop,
    /// Freezes the message in place.
    Hold,
    /// Lets a held message continue.
    Release,
    /// Sends an independent copy of the message.
    Duplicate,
    /// Delivers the message immediately.
    Deliver,
}

impl MessageAct {
    /// Returns the action's name in run files and digests.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Drop => "drop",
            Self::Hold => "hold",
            Self::Release => "release",
            Self::Duplicate => "duplicate",
            Self::Deliver => "deliver",
        }
    }
}

/// A command scheduled for a point in simulated time.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Stamped<Op> {
    /// Simulated time, in µs.
    pub at_us: u64,
    /// The number of events at `at_us` that run before the command.
    pub after: u32,
    /// The command.
    pub command: Command<Op>,
}

impl<Op> Stamped<Op> {
    /// Schedules a command at `at_us`, before all events at that instant.
    #[must_use]
    pub const fn at(at_us: u64, command: Command<Op>) -> Self {
        Self { at_us, after: 0, command }
    }

    /// Copies the command with its time, and converts the operation of a request with `map`.
    #[must_use]
    pub fn map_op<Other>(&self, map: &dyn Fn(&Op) -> Other) -> Stamped<Other> {
        Stamped { at_us: self.at_us, after: self.after, command: self.command.map_op(map) }
    }
}

impl<Op> Command<Op> {
    /// Returns the command's name in run files and digests.
    #[must_use]
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Request { .. } => "request",
            Self::Crash(_) => "crash",
            Self::Restart(_) => "restart",
            Self::Pause(_) => "pause",
            Self::Resume(_) => "resume",
            Self::Cut { .. } => "cut",
            Self::Heal { .. } => "heal",
            Self::Partition(_) => "partition",
            Self::HealAll => "heal-all",
            Self::Link { .. } => "link",
            Self::Hold { .. } => "hold",
            Self::Release { .. } => "release",
            Self::Message { .. } => "message",
            Self::Clock { .. } => "clock",
            Self::Disk { .. } => "disk",
            Self::AddNode(_) => "add-node",
            Self::RemoveNode(_) => "remove-node",
            Self::Set { .. } => "set",
            Self::Manual(Manual::Start) => "by-hand",
            Self::Manual(Manual::Stop) => "automatic",
            Self::Manual(Manual::Fire { .. }) => "fire",
            Self::Move { .. } => "move",
        }
    }

    /// Restricts the command to the nodes for which `keep` returns `true`.
    ///
    /// A partition drops the other nodes from its groups. For any other command, returns `false` if the command refers
    /// to a node that `keep` rejects.
    pub fn keep_nodes(&mut self, keep: &dyn Fn(NodeId) -> bool) -> bool {
        match self {
            Self::Partition(groups) => {
                for group in groups {
                    keep_nodes(group, keep);
                }
                true
            }
            Self::HealAll | Self::Set { .. } | Self::Manual(_) => true,
            Self::Request { node, .. }
            | Self::Crash(node)
            | Self::Restart(node)
            | Self::Pause(node)
            | Self::Resume(node)
            | Self::Clock { node, .. }
            | Self::Disk { node, .. }
            | Self::AddNode(node)
            | Self::RemoveNode(node)
            | Self::Move { node, .. } => keep(*node),
            Self::Cut { from, to, .. }
            | Self::Heal { from, to, .. }
            | Self::Link { from, to, .. }
            | Self::Hold { from, to, .. }
            | Self::Release { from, to, .. } => keep(*from) && keep(*to),
            Self::Message { id, .. } => keep(id.from) && keep(id.to),
        }
    }

    /// Returns the target node, or `None` for a command on links, messages or the whole cluster.
    #[must_use]
    pub const fn node(&self) -> Option<NodeId> {
        match self {
            Self::Request { node, .. }
            | Self::Crash(node)
            | Self::Restart(node)
            | Self::Pause(node)
            | Self::Resume(node)
            | Self::Clock { node, .. }
            | Self::Disk { node, .. }
            | Self::AddNode(node)
            | Self::RemoveNode(node)
            | Self::Move { node, .. } => Some(*node),
            Self::Cut { .. }
            | Self::Heal { .. }
            | Self::Partition(_)
            | Self::HealAll
            | Self::Link { .. }
            | Self::Hold { .. }
            | Self::Release { .. }
            | Self::Message { .. }
            | Self::Set { .. }
            | Self::Manual(_) => None,
        }
    }

    /// Copies the command without the operation of a request, for code that is the same for all protocols.
    #[must_use]
    pub fn without_op(&self) -> Command<()> {
        self.map_op(&|_| ())
    }

    /// Copies the command, and converts the operation of a request with `map`.
    #[must_use]
    #[inline(never)]
    pub fn map_op<Other>(&self, map: &dyn Fn(&Op) -> Other) -> Command<Other> {
        match *self {
            Self::Request { node, ref op } => Command::Request { node, op: map(op) },
            Self::Crash(node) => Command::Crash(node),
            Self::Restart(node) => Command::Restart(node),
            Self::Pause(node) => Command::Pause(node),
            Self::Resume(node) => Command::Resume(node),
            Self::Cut { from, to, both } => Command::Cut { from, to, both },
            Self::Heal { from, to, both } => Command::Heal { from, to, both },
            Self::Partition(ref groups) => Command::Partition(copy_groups(groups)),
            Self::HealAll => Command::HealAll,
            Self::Link { from, to, both, change } => Command::Link { from, to, both, change },
            Self::Hold { from, to, both } => Command::Hold { from, to, both },
            Self::Release { from, to, both } => Command::Release { from, to, both },
            Self::Message { id, act } => Command::Message { id, act },
            Self::Clock { node, offset_us, drift_ppm } => Command::Clock { node, offset_us, drift_ppm },
            Self::Disk { node, mode, sync_us } => Command::Disk { node, mode, sync_us },
            Self::AddNode(node) => Command::AddNode(node),
            Self::RemoveNode(node) => Command::RemoveNode(node),
            Self::Set { key, value } => Command::Set { key, value },
            Self::Manual(manual) => Command::Manual(manual),
            Self::Move { node, x, y } => Command::Move { node, x, y },
        }
    }

    /// Converts the operation of a request with `map`, and leaves other commands unchanged.
    pub fn try_map_op<Other, E>(self, map: impl FnOnce(Op) -> Result<Other, E>) -> Result<Command<Other>, E> {
        match self {
            Self::Request { node, op } => Ok(Command::Request { node, op: map(op)? }),
            other => Ok(other.map_op(&|_| unreachable!("only a request has an operation"))),
        }
    }
}

/// This function is neither generic nor inlined, so all labs share one copy.
#[inline(never)]
fn copy_groups(groups: &[Vec<NodeId>]) -> Vec<Vec<NodeId>> {
    groups.to_vec()
}

/// Removes from `group` the nodes that `keep` rejects. This function is neither generic nor inlined, so all labs share
/// one copy.
#[inline(never)]
fn keep_nodes(group: &mut Vec<NodeId>, keep: &dyn Fn(NodeId) -> bool) {
    group.retain(|&node| keep(node));
}
