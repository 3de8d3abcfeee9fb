//! The messages, timers and operations of a process.

use std::rc::Rc;

use algorithms::clocks::VectorClock;
use sim::{Map, Named, NodeId, Operation, Shared};

use super::{Post, PostId, Version};
use crate::stamp::{EventId, Stamp};

/// A message. Its `stamp` holds the timestamps of the send event.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Named, Shared)]
#[shared(stamp: &Stamp)]
pub enum Msg {
    /// A post, broadcast to all peers.
    Post { stamp: Stamp, post: Rc<Post> },
    /// A message that carries only its timestamps, and is forwarded along the remaining `path`.
    #[named("told")]
    Relay { stamp: Stamp, path: Vec<NodeId> },
    /// All siblings of a register after a write, broadcast to all peers.
    Write { stamp: Stamp, key: String, versions: Vec<Version> },
    /// A client's read of a register.
    Get { stamp: Stamp, key: String },
    /// The reply to a read: the register's values, and the causal context that covers them.
    #[named("got")]
    GetReply { stamp: Stamp, key: String, values: Vec<u64>, context: VectorClock },
    /// A client's write, with the causal context of its last read.
    Put { stamp: Stamp, key: String, value: u64, context: VectorClock },
    /// An anti-entropy request.
    #[named("have")]
    SyncRequest { stamp: Stamp, summary: Summary },
    /// An anti-entropy reply.
    CatchUp { stamp: Stamp, missed: MissedUpdates },
}

/// A summary of a process's state. A peer uses it to find the updates that the process has missed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Summary {
    /// The number of the newest delivered post of each author.
    pub delivered: VectorClock,
    /// The undelivered posts that are older than their author's newest delivered post.
    pub gaps: Vec<PostId>,
    /// The causal context of each register.
    pub contexts: Map<String, VectorClock>,
}

/// The updates that a process lacks, according to its [`Summary`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct MissedUpdates {
    /// For each author, the number up to which posts have expired and cannot be sent.
    pub expired: VectorClock,
    /// Posts, in the order in which the sender delivered them.
    pub posts: Vec<Rc<Post>>,
    /// Registers by key, each with all its siblings.
    pub registers: Vec<(String, Vec<Version>)>,
}

/// The size of a vector entry on the wire: a process id and a count.
const ENTRY_BYTES: usize = 12;

impl Msg {
    /// Estimates the size on the wire.
    pub fn wire_bytes(&self) -> u64 {
        let body = match self {
            Self::Post { post, .. } => post_bytes(post),
            Self::Relay { path, .. } => 4 * path.len(),
            Self::Write { versions, .. } => versions_bytes(versions),
            Self::Get { key, .. } => key.len(),
            Self::GetReply { values, context, .. } => 8 * values.len() + ENTRY_BYTES * context.len(),
            Self::Put { context, .. } => 8 + ENTRY_BYTES * context.len(),
            Self::SyncRequest { summary, .. } => {
                let contexts: usize = summary.contexts.values().map(|context| 24 + ENTRY_BYTES * context.len()).sum();
                ENTRY_BYTES * (summary.delivered.len() + summary.gaps.len()) + contexts
            }
            Self::CatchUp { missed, .. } => {
                let posts: usize = missed.posts.iter().map(|post| post_bytes(post)).sum();
                let registers: usize = missed.registers.iter().map(|(_, versions)| versions_bytes(versions)).sum();
                ENTRY_BYTES * missed.expired.len() + posts + registers
            }
        };

        (64 + ENTRY_BYTES * self.stamp().vector.len() + body) as u64
    }
}

fn post_bytes(post: &Post) -> usize {
    32 + ENTRY_BYTES * (post.depends_on.len() + post.vector.len())
}

fn versions_bytes(versions: &[Version]) -> usize {
    versions.iter().map(|version| 32 + ENTRY_BYTES * version.clock.past.len()).sum()
}

/// The timers of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
pub enum Timer {
    /// The next random event is due.
    #[named("act")]
    Workload,
    /// The next anti-entropy request is due.
    #[named("ask")]
    AntiEntropy,
    /// The process's line in the opening chat is due.
    Chat,
}

/// A user's request to a process.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Named, Operation)]
pub enum Op {
    /// A local event.
    Local,
    /// Broadcast a post with this text.
    Post(String),
    /// Reply to the newest post by another author.
    Reply(String),
    /// Send a message to the first node of a path. Each node forwards it to the next.
    Tell(Vec<NodeId>),
    /// Write a register at the local replica.
    Write(String, u64),
    /// Read a register as a client of another process.
    Get(NodeId, String),
    /// Write a register as a client of another process, with the context of the last read.
    Put(NodeId, String, u64),
}

/// The result of an [`Op`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    /// The operation ran as this event.
    Done(EventId),
    /// Refused: a process cannot send to itself.
    SendToSelf,
    /// Refused: the feed has no post by another author.
    NothingToReplyTo,
    /// Refused: the process has reached its limit on registers.
    TooManyRegisters,
}

/// Processes store nothing on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
pub enum Cell {}
