//! The context for `Lab::uses_link`, which selects the links on the stage.

use sim::NodeId;
use view::Stage;

/// The link that [`Lab::uses_link`](super::Lab::uses_link) is asked about.
#[derive(Clone, Copy, Debug)]
pub struct LinkContext<'a> {
    /// The lower end's index on the stage.
    pub a: usize,
    /// The higher end's index on the stage.
    pub b: usize,
    /// The ids of both ends, lower first. Unlike indices, they stay the same when a machine is removed.
    pub ids: [NodeId; 2],
    /// Whether the link is cut in either direction.
    pub is_cut: bool,
    pub(crate) stage: &'a Stage,
}

impl LinkContext<'_> {
    /// Whether both ends are clients ([`view::Node::small`]).
    #[must_use]
    pub fn joins_clients(&self) -> bool {
        self.stage.nodes[self.a].small && self.stage.nodes[self.b].small
    }

    /// Whether the link is cut or carries a message, which is when a rarely used link matters.
    #[must_use]
    pub fn is_cut_or_busy(&self) -> bool {
        let directions = [(self.a, self.b), (self.b, self.a)];
        self.is_cut || self.stage.messages.iter().any(|message| directions.contains(&(message.from, message.to)))
    }
}

/// Removes the links that `is_used` rejects. `ids` lists the stage's nodes.
pub(crate) fn retain_used(stage: &mut Stage, ids: &[NodeId], is_used: &dyn Fn(LinkContext<'_>) -> bool) {
    let mut links = std::mem::take(&mut stage.links);
    links.retain(|link| {
        is_used(LinkContext { a: link.a, b: link.b, ids: [ids[link.a], ids[link.b]], is_cut: !link.up(), stage })
    });
    stage.links = links;
}
