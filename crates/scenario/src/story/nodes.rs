//! The ways in which a line refers to nodes and links.

/// The index of a member of the cast, which is also that of its node in the simulator.
pub type MemberId = usize;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Node {
    Named(MemberId),
    /// A node that has this role when the line plays.
    Role(String),
    /// The node that led before the present leader.
    OldLeader,
    /// The server that owns this key on a ring.
    Owner(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Nodes {
    List(Vec<Node>),
    /// The servers that the first line names.
    Servers,
    /// Clients and infrastructure too.
    Everyone,
    /// All nodes with this role.
    Role(String),
    /// A number of running nodes from the end of a group: `two followers`.
    Some(usize, Box<Self>),
}

impl Nodes {
    pub fn named(nodes: impl IntoIterator<Item = MemberId>) -> Self {
        Self::List(nodes.into_iter().map(Node::Named).collect())
    }

    /// Its nodes, if it names them all.
    pub fn ids(&self) -> Option<Vec<MemberId>> {
        let Self::List(nodes) = self else { return None };
        nodes.iter().map(Node::id).collect()
    }

    pub const fn is_single(&self) -> bool {
        matches!(self, Self::List(nodes) if nodes.len() == 1)
    }
}

impl Node {
    pub const fn id(&self) -> Option<MemberId> {
        if let Self::Named(node) = self { Some(*node) } else { None }
    }
}

impl From<Node> for Nodes {
    fn from(node: Node) -> Self {
        Self::List(vec![node])
    }
}

/// The links from some nodes to others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Links {
    pub from: Nodes,
    /// `None` means all other nodes.
    pub to: Option<Nodes>,
    pub is_one_way: bool,
}

impl Links {
    /// All links between some nodes and the rest.
    pub const fn around(from: Nodes) -> Self {
        Self { from, to: None, is_one_way: false }
    }

    pub const fn everywhere() -> Self {
        Self { from: Nodes::Everyone, to: Some(Nodes::Everyone), is_one_way: false }
    }
}
