//! Builds the stage of a session's current moment.
//!
//! An explainer sets a `Reveal` on the session. Pictures and exports use `Session::revealed_stage`; the run, its checks
//! and `getState()` ignore it.

use lab::commands::write_message_id;
use lab::input::names::Names;
use lab::runtime::erased::InFlightMessage;
use render::layout::reveal::Reveal;
use sim::NodeId;
use view::scene::{Flow, NodeKind, Scene, Status, StatusKind};
use view::sides::Sides;
use view::stage::{Condition, Link, Loss, Message, Node, Stage};

use super::Session;

/// Above this many links, the stage hides the idle ones, which would obscure everything else.
const LINKS_SHOWN_MAX: usize = 500;

/// Whether a stage has its links and the sides that follow from them. In a large cluster, they take most of its time.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Links {
    Listed,
    Omitted,
}

impl Session {
    /// The nodes and parts that pictures of this session show.
    #[must_use]
    pub const fn reveal(&self) -> &Reveal {
        &self.reveal
    }

    /// Limits pictures to some nodes and parts, and puts a scenario's words into all texts.
    pub fn set_reveal(&mut self, reveal: Reveal) {
        self.reveal = reveal;
        self.update_names();
    }

    /// Builds the stage for drawing, without the parts that an explainer hides.
    #[must_use]
    pub fn revealed_stage(&self) -> Stage {
        let mut stage = self.stage();
        self.reveal.apply(&mut stage);
        stage
    }

    /// Like [`Self::revealed_stage`], for a caller that reads only the nodes and their cards.
    pub(crate) fn revealed_nodes(&self) -> Stage {
        let mut stage = self.worded_stage(Links::Omitted);
        self.reveal.apply(&mut stage);
        stage
    }

    /// Builds the whole stage.
    #[must_use]
    pub fn stage(&self) -> Stage {
        self.worded_stage(Links::Listed)
    }

    fn worded_stage(&self, links: Links) -> Stage {
        let mut stage = self.stage_with(&self.scene_names, links);
        self.reword_stage(&mut stage);
        if let Some(scene) = &mut stage.scene
            && (self.renames.has_wording() || self.reveal.versions.is_some() || self.reveal.annotations.still.is_some())
        {
            render::board::make_room(scene);
        }
        stage
    }

    pub(super) fn stage_without_custom_names(&self) -> Stage {
        self.stage_with(&self.names, Links::Listed)
    }

    /// Builds the stage with these names in its texts.
    fn stage_with(&self, names: &Names, links: Links) -> Stage {
        let net = self.core.net();
        let time_us = net.time_us();
        let node = |id: NodeId| Node {
            id: self.names.of(id).to_owned(),
            position: self.position(id),
            moved: self.position(id) != self.default_position(id),
            condition: self.condition(id),
            identity: self.core.identity(id, &self.names),
            ..Node::default()
        };
        // Stage indices are contiguous, while node ids can have gaps.
        let shown: Vec<NodeId> = net.node_ids().collect();
        let both = |from: NodeId, to: NodeId| Some((shown.binary_search(&from).ok()?, shown.binary_search(&to).ok()?));
        let linked = if links == Links::Listed { &shown[..] } else { &[] };
        let pairs = (0..linked.len()).flat_map(|a| (a + 1..linked.len()).map(move |b| (a, b)));
        let mut stage = Stage {
            time_us,
            nodes: net.node_ids().map(node).collect(),
            links: pairs
                .map(|(a, b)| Link {
                    a,
                    b,
                    forward: net.link_up(shown[a], shown[b]),
                    backward: net.link_up(shown[b], shown[a]),
                    held: net.link_held_by_command(shown[a], shown[b]) || net.link_held_by_command(shown[b], shown[a]),
                })
                .collect(),
            messages: self
                .core
                .in_flight(Some(names))
                .into_iter()
                .filter_map(|InFlightMessage { flight, kind, shape, hue, label }| {
                    // A message waiting at a paused process may come from a machine that has since been removed.
                    let (from, to) = both(flight.id.from, flight.id.to)?;
                    Some(Message {
                        id: write_message_id(flight.id, &self.names),
                        from,
                        to,
                        kind: kind.to_owned(),
                        shape,
                        hue,
                        sent_us: flight.sent_us,
                        latency_us: flight.latency_us,
                        due_us: flight.due_us,
                        label,
                        held_at_ppm: flight.held().then(|| flight.progress_ppm(time_us)),
                    })
                })
                .collect(),
            losses: self
                .core
                .losses(names)
                .into_iter()
                .filter(|lost| lost.look.end_us() > time_us)
                .filter_map(|lost| both(lost.from, lost.to).map(|(from, to)| Loss { from, to, ..lost.look }))
                .collect(),
            ..Stage::default()
        };
        if !stage.links.iter().all(Link::up) {
            let is_client: Vec<bool> = stage.nodes.iter().map(|node| node.identity.kind == NodeKind::Client).collect();
            stage.sides = Sides::new(&is_client, &|from, to| net.link_up(shown[from], shown[to]));
        }
        if stage.links.len() > LINKS_SHOWN_MAX {
            // In a large cluster, show only links that are held, carry a message, or are cut within a side.
            let link = |a: usize, b: usize| a.min(b) * shown.len() + a.max(b);
            let mut busy = vec![false; shown.len() * shown.len()];
            stage.messages.iter().for_each(|message| busy[link(message.from, message.to)] = true);
            let is_cut = |known: &Link| !known.up() && !stage.sides.separate(known.a, known.b);
            stage.links.retain(|known| is_cut(known) || known.held || busy[link(known.a, known.b)]);
        }
        self.core.complete_stage(names, &mut stage);
        let versions = self.reveal.versions.as_ref().and_then(|query| self.core.answer(query, names));
        if let Some(scene) = versions.and_then(|answer| answer.downcast::<Scene>().ok()) {
            stage.set_scene(*scene, &shown.iter().map(|node| node.index()).collect::<Vec<_>>());
            for node in &mut stage.nodes {
                node.identity.kind = NodeKind::Database;
            }
        }
        for node in &mut stage.nodes {
            // A pause or crash takes precedence over the lab's own remark.
            node.remark = match node.condition {
                Condition::Up => node.remark.take(),
                Condition::Paused => Some("paused".into()),
                Condition::Crashed if self.forgets() => Some("crashed · forgotten".into()),
                Condition::Crashed => Some("crashed · disk kept".into()),
            };
        }
        if !self.sites().is_empty() {
            self.add_sites(&mut stage, &shown);
        }
        if net.is_manual() {
            self.mark_waiting(&mut stage);
        }
        if let Some(scene) = &mut stage.scene {
            mark_conditions(scene, &stage.nodes);
            scene.controls.retain(|control| !self.run.ignores_setting(control.key));
            // With distance as latency, the picture must show the real distances. In a still, they matter only after a move.
            let is_plain_still = self.reveal.annotations.still.is_some() && !stage.nodes.iter().any(|node| node.moved);
            if net.distance_us() > 0 && !is_plain_still {
                (scene.flow, scene.to_scale) = (Flow::Mesh, true);
            }
        }
        stage
    }

    fn condition(&self, node: NodeId) -> Condition {
        let net = self.core.net();
        match (net.is_up(node), net.is_paused(node)) {
            (false, _) => Condition::Crashed,
            (true, true) => Condition::Paused,
            (true, false) => Condition::Up,
        }
    }
}

/// Gives crashed and paused nodes the matching status, unless the lab has worded one of that kind itself.
fn mark_conditions(scene: &mut Scene, nodes: &[Node]) {
    for card in &mut scene.cards {
        let (kind, text) = match nodes[card.node].condition {
            Condition::Up => continue,
            Condition::Paused => (StatusKind::Paused, "Paused"),
            Condition::Crashed => (StatusKind::Crashed, "Crashed"),
        };
        if card.status.as_ref().is_none_or(|status| status.kind != kind) {
            card.status = Some(Status::new(kind, text));
        }
    }
}
