//! Drags that change the latency of links. [`lab::commands::distance`] composes their commands.

use lab::InputError;
use lab::commands::distance::{Drag, Stretch};
use lab::narration::record::{PlainEvent, PlainRecord};
use serde_json::Value;
use sim::{Command, NodeId};
use view::Stage;
use view::layout::Position;
use view::narration::Weight;
use view::scene::NodeKind;

use super::Session;

/// The links of a cluster with more nodes than this come and go.
const STEADY_NODES_MAX: usize = 16;

/// The nodes whose distance from a node is worth showing: those on its side to which a link is drawn. Clients pick other servers
/// from one request to the next, so in a row of cards all links that they may use count too.
#[must_use]
pub fn measured_peers(stage: &Stage, node: usize) -> Vec<usize> {
    let has_cards = stage.scene.as_ref().is_some_and(|scene| scene.flow != view::scene::Flow::Mesh);
    let is_client = |index: usize| stage.nodes[index].identity.kind == NodeKind::Client;
    let is_measured = |peer: usize| {
        let ends = (node.min(peer), node.max(peer));
        let link = stage.links.iter().find(|link| (link.a, link.b) == ends);
        stage.nodes.len() > STEADY_NODES_MAX
            || link.is_some_and(|link| stage.shows_link(link) || has_cards && is_client(node) != is_client(peer))
    };
    stage.shown_nodes().filter(|&peer| peer != node && !stage.sides.separate(node, peer) && is_measured(peer)).collect()
}

impl Session {
    /// Whether a drag stretches the node's links. The setting `distance-us` and sites take precedence.
    #[must_use]
    pub fn has_drag_latency(&self) -> bool {
        self.run.drag_latency && self.distance_us() == 0 && self.run.settings.sites.is_empty()
    }

    /// Moves a node, and gives each of its links a stretch, as one step for [`Session::undo`]. `stretches` has one for each node
    /// on the stage, by its id. Without a position, the node returns to its default one.
    ///
    /// # Errors
    ///
    /// If there is no such node, or the run has no room for the commands.
    pub fn drag(&mut self, node: &str, to: Option<Position>, stretches: &[(&str, Stretch)]) -> Result<(), InputError> {
        let node = self.names.find(node)?;
        let to = to.unwrap_or_else(|| self.default_position(node));
        if to == self.position(node) {
            return Ok(());
        }

        let distances = self.core.distances();
        let stretch_to = |peer: NodeId| {
            let given = stretches.iter().find(|(id, _)| *id == self.names.of(peer));
            given.map_or_else(|| distances.stretch(node, peer), |&(_, stretch)| stretch)
        };
        let commands = distances.drag(self.core.net(), node, (to.x, to.y), &stretch_to);
        self.check_capacity(commands.len())?;
        commands.into_iter().try_for_each(|command| self.execute_alone(command))
    }

    /// Restores the distances that a command has overwritten, or that no longer follow the lab's settings. A run that is
    /// full goes without.
    pub(super) fn keep_distances(&mut self) -> Result<(), InputError> {
        if !self.has_drag_latency() {
            return Ok(());
        }

        // Each round settles all links of one node.
        for _ in 0..self.core.net().machine_count() {
            let net = self.core.net();
            let distances = self.core.distances();
            let Some(node) = distances.outdated_node(net) else { break };
            let commands = distances.drag(net, node, net.place(node), &|peer| distances.stretch(node, peer));
            if self.check_capacity(commands.len()).is_err() {
                break;
            }
            commands.into_iter().try_for_each(|command| self.execute_alone(command))?;
        }
        Ok(())
    }

    /// Whether a command resets a link that is only long or short, which [`Session::keep_distances`] would take back.
    pub(super) fn resets_only_distance(&self, command: &Command<Value>) -> bool {
        let &Command::Link { from, to, both, change } = command else { return false };
        let distances = self.core.distances();
        let has_own_change = distances.has_own_change(from, to) || both && distances.has_own_change(to, from);
        self.has_drag_latency() && change.resets() && distances.stretch(from, to) != Stretch::NONE && !has_own_change
    }

    /// The default positions of the nodes on the stage.
    #[must_use]
    pub fn default_positions(&self) -> Vec<Position> {
        self.core.net().node_ids().map(|node| self.default_position(node)).collect()
    }

    /// The id of the node that the latest move has dragged, if it was a drag.
    #[must_use]
    pub fn dragged_node(&self) -> Option<&str> {
        Some(self.names.of(self.core.distances().latest_drag()?.node))
    }

    /// The stretch of the link between two nodes.
    #[must_use]
    pub fn stretch(&self, a: &str, b: &str) -> Option<Stretch> {
        Some(self.core.distances().stretch(self.names.find(a).ok()?, self.names.find(b).ok()?))
    }

    /// The mean one-way latency that the link between two nodes has with a stretch, in µs.
    #[must_use]
    pub fn mean_latency_us(&self, a: &str, b: &str, stretch: Stretch) -> Option<u64> {
        Some(self.mean_between_us(self.names.find(a).ok()?, self.names.find(b).ok()?, stretch))
    }

    fn mean_between_us(&self, a: NodeId, b: NodeId, stretch: Stretch) -> u64 {
        let ranges = [(a, b), (b, a)].map(|link| self.core.distances().latency_us(self.core.net(), link, stretch));
        ranges.iter().map(|(low_us, high_us)| low_us + high_us).sum::<u64>() / 4
    }

    /// The direction of the latest drag, as words that follow the node's name. They are empty if its links changed both ways.
    pub(crate) fn drag_direction(&self) -> &'static str {
        // The counts include links that the lab never uses.
        let has_long_link = || self.dragged_links().iter().any(|&(_, stretch)| stretch > Stretch::NONE);
        match self.core.distances().latest_drag() {
            Some(Drag { node, .. }) if self.position(node) == self.default_position(node) => " back",
            Some(Drag { longer, shorter, .. }) if longer > 2 * shorter && has_long_link() => " away",
            Some(Drag { longer, shorter, .. }) if shorter > 2 * longer => " closer",
            _ => "",
        }
    }

    /// A sentence about the latencies that the latest move has led to, if it was a drag.
    pub(crate) fn describe_drag(&self) -> Option<String> {
        let node = self.core.distances().latest_drag().filter(|_| self.has_drag_latency())?.node;
        let links = self.dragged_links().into_iter();
        let means_us: Vec<u64> = links.map(|(peer, stretch)| self.mean_between_us(node, peer, stretch)).collect();

        let least = view::duration(*means_us.iter().min()?);
        let most = view::duration(*means_us.iter().max()?);
        let range = if least == most { most } else { format!("{least} to {most}") };
        Some(format!("Its messages now take {range}."))
    }

    /// The [measured peers](measured_peers) of the node that the latest move has dragged, each with the stretch of its link.
    fn dragged_links(&self) -> Vec<(NodeId, Stretch)> {
        let distances = self.core.distances();
        let ids: Vec<NodeId> = self.core.net().node_ids().collect();
        let Some(index) = distances.latest_drag().and_then(|drag| ids.binary_search(&drag.node).ok()) else {
            return Vec::new();
        };
        let peers = measured_peers(&self.stage_without_custom_names(), index).into_iter();
        peers.map(|peer| (ids[peer], distances.stretch(ids[index], ids[peer]))).collect()
    }

    /// Makes a command that only accompanies another one routine, so that the story has one line for a drag.
    pub(super) fn demote_implied(&self, record: &mut PlainRecord) {
        if !matches!(record.event, PlainEvent::Command(Command::Link { .. } | Command::Move { .. })) {
            return;
        }
        if let Ok(index) = self.command_steps().binary_search(&record.step)
            && self.core.command_roles().get(index).is_some_and(|role| role.is_implied())
        {
            record.narration.weight = Weight::Routine;
        }
    }

    /// The number of the latest commands that only accompany the one before them.
    pub(super) fn implied_count(&self) -> usize {
        let roles = self.core.command_roles();
        roles[..self.applied()].iter().rev().take_while(|role| role.is_implied()).count()
    }

    /// Drops the items that stand for implied commands from a list with one item for each of this branch's commands.
    pub(super) fn without_implied<T>(&self, items: impl IntoIterator<Item = T>) -> Vec<T> {
        let roles = self.core.command_roles();
        let with_roles = items.into_iter().zip(roles);
        with_roles.filter(|(_, role)| !role.is_implied()).map(|(item, _)| item).collect()
    }
}
