//! An overlay network: nodes on a circle of identifiers, the pointers between them, and the route of a lookup.

use serde::Serialize;

/// Nodes at fixed positions on a circle. Pointers and routes refer to nodes by those positions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Overlay {
    /// The number of positions, which run clockwise from the top.
    pub size: u32,
    /// The nodes that have a position.
    pub peers: Vec<Peer>,
    /// The name of a node's routing table: "Fingers".
    pub table_title: &'static str,
    /// The position of the default node, which shows its table and starts lookups while no node is selected.
    pub focus: Option<u32>,
    /// The latest lookup.
    pub route: Option<Route>,
    /// The id of the operation that looks up a position. The stage has an input field that sends this operation.
    #[serde(skip)]
    pub lookup_op: &'static str,
}

/// A node of an [`Overlay`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Peer {
    /// The node.
    pub node: usize,
    /// The node's position on the circle, which is also its label.
    pub position: u32,
    /// The position of the node's successor, as far as the node knows.
    pub successor: Option<u32>,
    /// The routing table, from the shortest offset to the longest.
    pub table: Vec<Shortcut>,
}

/// An entry of a routing table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Shortcut {
    /// The clockwise distance from the node to the start of the entry's interval: 2^i for Chord's finger i, from 0.
    pub offset: u32,
    /// The position of the node that the entry points to, if any.
    pub target: Option<u32>,
}

/// The route of a lookup so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Route {
    /// The position that is looked up.
    pub key: u32,
    /// The positions of the node that started the lookup and of each node that the lookup was sent to.
    pub path: Vec<u32>,
    /// The position of the key's owner, once the lookup has an answer.
    pub owner: Option<u32>,
}

impl Overlay {
    /// Returns the peer at a position.
    #[must_use]
    pub fn peer_at(&self, position: u32) -> Option<&Peer> {
        self.peers.iter().find(|peer| peer.position == position)
    }

    /// Returns the peer of the selected node, or else the one in focus.
    #[must_use]
    pub fn focused(&self, selected: Option<usize>) -> Option<&Peer> {
        self.peers.iter().find(|peer| Some(peer.node) == selected).or_else(|| self.peer_at(self.focus?))
    }

    /// Describes a node's routing table, unless it is empty.
    pub(super) fn spoken_table(&self, node: usize) -> Option<String> {
        let table = &self.peers.iter().find(|peer| peer.node == node)?.table;
        let targets: Vec<String> = table.iter().filter_map(|entry| Some(entry.target?.to_string())).collect();
        (!targets.is_empty()).then(|| format!("{}: {}", self.table_title, targets.join(" ")))
    }

    /// Describes the circle and the route.
    #[must_use]
    pub fn spoken(&self) -> String {
        let mut text = format!("A circle of {} identifiers.", self.size);
        if let Some(Route { key, path, owner }) = &self.route {
            let path: Vec<String> = path.iter().map(u32::to_string).collect();
            text += &format!(" The lookup of key {key} visits {}.", path.join(", "));
            text.extend(owner.map(|owner| format!(" The answer is {owner}.")));
        }
        text
    }
}
