//! Chord, a distributed hash table: any node finds the owner of a key in O(log N) hops, and no node knows all the others.
//!
//! Nodes and keys share a circle of identifiers, and a key belongs to the first node at or after it. Successor lists keep the
//! ring whole (`maintenance.rs`), and finger tables make lookups short (`lookup.rs`).
//!
//! Sources: the pseudocode of Stoica and others' Chord (2001, and the journal version of 2003, which has the ring of ten nodes),
//! for lookups; Zave's Alloy model for "Reasoning about Identifier Spaces: How to Make Chord Correct", for join, stabilize,
//! rectify and the checks. Unlike in the journal version, lookups use the successor list only to get past dead nodes.
//!
//! It differs from Zave's model in three ways. A query is a request and a reply, not one atomic step. A list that loses an entry
//! stays short until the next reply, where the model pads it. A node that loses its whole list, which the model rules out, falls
//! back on a finger or its predecessor.
//!
//! With `rejoin`, a node takes another identifier. It leaves without notice, as if it had crashed, and joins like a new node.
//!
//! Tolerates: joins, duplicates and crashes, as long as fewer neighbors in a row fail than a successor list holds, and more nodes
//! than that stay up. A silent node is taken for dead, so a partition can split the ring for good. Left out: stored values and
//! their handoff, planned departures, virtual nodes, merging rings, and creating a new ring once all members are gone.

mod client_model;
mod directory;
mod identifiers;
mod lab;
mod lookup;
mod maintenance;
mod node;
mod oracle;
#[cfg(test)]
mod tests;
mod workload;

use sim::inspect::MessageKind;
use sim::{Flags, Message, Named, Operation, Params, RequestId};

use directory::{Claim, Directory};
use identifiers::{Id, IdSpace};
pub use lab::ENTRY;
use node::Node;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
struct Config {
    /// The size of the first ring. Any other machine has to join.
    #[param(title = "Nodes", default = 10, bounds = 2..=64)]
    nodes: u32,
    /// The papers' m.
    #[param(title = "Identifier bits (raised to fit the nodes)", default = 6, bounds = 3..=16)]
    bits: u32,
    /// The papers' r.
    #[param(title = "Successor list length", default = 3, bounds = 1..=6)]
    successors: u32,
    #[param(title = "Route by finger tables", default = true, live)]
    fingers: bool,
    #[param("stabilize-ms", title = "Stabilization interval", default = 400, bounds = 100..=10_000)]
    stabilize_us: u64,
    #[param("timeout-ms", title = "Reply timeout", default = 150, bounds = 10..=30_000)]
    timeout_us: u64,
    #[param("lookup-ms", title = "Lookup interval per node (0 = off)", default = 1_000, bounds = 0..=60_000, live)]
    lookup_us: u64,
    space: IdSpace,
    bugs: Bugs,
}

impl Config {
    /// The time after which a lookup fails. It allows for a walk past every machine, and for some dead ones.
    fn lookup_timeout_us(&self, machines: u32) -> u64 {
        u64::from(machines / 2 + self.bits + self.successors) * self.timeout_us
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Flags)]
struct Bugs {
    /// As in the original pseudocode, a new node learns only its successor. If that one crashes, the new node is stranded.
    #[title("joins with one successor")]
    joins_with_one_successor: bool,
    /// A node replaces its live successor with a closer one, without checking that the new one is alive.
    #[title("adopts a dead successor")]
    adopts_dead_successor: bool,
    /// A node accepts only a closer predecessor, and never checks whether the old one is alive.
    #[title("keeps a dead predecessor")]
    keeps_dead_predecessor: bool,
}

/// Identifies a query or a client's lookup among those of one node, across restarts.
type Serial = u64;

/// A search for the successor of a key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Lookup {
    key: Id,
    /// The key that the user has asked for, if it is too large for the ring. `key` is then its remainder.
    given_key: Option<Id>,
    purpose: Purpose,
    /// The nodes that it has visited. The first one gets the answer.
    path: Vec<Id>,
}

impl Lookup {
    /// The number of times that it was forwarded. It ends at the key's predecessor, which knows the owner.
    fn hops(&self) -> u64 {
        self.path.len() as u64 - 1
    }

    const fn is_requested(&self) -> bool {
        matches!(self.purpose, Purpose::Client { request: Some(_), .. })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Purpose {
    /// The application wants the owner. Background lookups have no request.
    Client { serial: Serial, request: Option<RequestId> },
    /// The answer becomes the finger with this index.
    Finger(u32),
    /// A new node is looking for its place.
    Join,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Msg {
    FindSuccessor {
        query: Serial,
        lookup: Lookup,
    },
    /// The key's predecessor answers with its successor list, which starts with the owner.
    Found {
        lookup: Lookup,
        successors: Vec<Id>,
    },
    GetNeighbors {
        query: Serial,
    },
    Neighbors {
        query: Serial,
        predecessor: Option<Id>,
        successors: Vec<Id>,
    },
    /// The sender takes the receiver for its successor.
    Notify,
    Ping {
        query: Serial,
    },
    /// The answer to `Ping`, and the receipt for `FindSuccessor`.
    Alive {
        query: Serial,
    },
    /// Any other message, from a sender that knows of nodes with chosen identifiers.
    #[named(msg.name())]
    WithAddresses {
        directory: Directory,
        msg: Box<Self>,
    },
}

impl Message for Msg {
    fn kind(&self) -> MessageKind {
        match self {
            Self::FindSuccessor { .. } => MessageKind::Request,
            Self::Found { .. } => MessageKind::Reply,
            Self::Neighbors { .. } | Self::Alive { .. } => MessageKind::Ack,
            Self::GetNeighbors { .. } | Self::Notify | Self::Ping { .. } => MessageKind::Data,
            Self::WithAddresses { msg, .. } => msg.kind(),
        }
    }

    fn hue(&self) -> Option<u64> {
        match self.content() {
            Self::FindSuccessor { lookup, .. } | Self::Found { lookup, .. } => Some(lookup.is_requested().into()),
            _ => None,
        }
    }
}

impl Msg {
    /// The message without its addresses.
    fn content(&self) -> &Self {
        if let Self::WithAddresses { msg, .. } = self { msg } else { self }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    /// A member stabilizes and fixes a finger. Any other node tries to join.
    Maintenance,
    QueryTimeout(Serial),
    LookupTimeout(Serial),
    Workload,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
enum Op {
    /// Finds the owner of a key, which is taken modulo the size of the circle.
    Lookup(u32),
    /// Leaves the ring and joins it with another identifier, which is taken modulo the size of the circle.
    Rejoin(u32),
}

/// Chord keeps no pointers on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
enum Cell {
    /// The identifier that the node has chosen.
    Identifier(Claim),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Note {
    LookupStarted(Lookup),
    /// A requested lookup goes on to another node.
    Forwarded {
        lookup: Lookup,
        to: Id,
    },
    /// The application gets its answer.
    #[named(if lookup.is_requested() { "found" } else { "background-found" })]
    Found {
        lookup: Lookup,
        owner: Id,
    },
    LookupFailed(Lookup),
    Joined {
        id: Id,
        successor: Id,
    },
    /// A closer successor is adopted.
    NewSuccessor(Id),
    /// A silent successor is replaced by the next one.
    SuccessorDropped {
        silent: Id,
        next: Id,
    },
    /// A closer predecessor is adopted.
    NewPredecessor(Id),
    /// A silent predecessor is replaced by this node.
    PredecessorReplaced(Id),
    FingerFixed {
        start: Id,
        node: Id,
    },
    /// The node gives up one identifier for another.
    Left {
        former: Id,
        id: Id,
    },
}
