//! Lays out and draws a hash ring: servers at their positions, keys, a lookup, and the counts beside it.
//!
//! The result is a [`Layout`] with a [`CustomPicture`]. Its bottom layer has everything that grows with the number of virtual
//! nodes and keys, and does not change during a drag. An explainer shows only some parts, and may show stacks of keys in place of the ring.
//! A scenario may ask for an author's `figure` instead, which has the same band.

mod audit;
mod band;
mod cards;
mod code;
mod description;
mod figure;
mod frame;
mod keys;
mod lookup;
mod nodes;
pub(crate) mod overlay;
mod paths;
mod readout;
mod seats;
mod sides;
mod stacks;
mod tally;
#[cfg(test)]
mod tests;
mod transfers;

use std::any::Any;
use std::rc::Rc;
use std::sync::Arc;

use view::lens::ring::{Circle, Key, Ring};
use view::sides::Sides;
use view::{Condition, Stage};

use crate::LinkedCode;
use crate::layout::custom::{CustomPicture, KeyBox};
use crate::layout::regions::{ISLAND_MARGIN, Regions};
use crate::layout::reveal::{Part, Reveal};
use crate::layout::{Layout, Viewport};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure};
use crate::shapes::rect::Rect;
pub use audit::missing;
use band::Band;
pub use code::RingCode;
pub use figure::{FigureNames, figure};
pub use frame::Frame;
pub use keys::has_dots;
pub use overlay::{HeldPeer, Preview, overlay_frame};
use tally::{Load, Tally};

/// The name of the bottom layer.
pub const BASE_LAYER: &str = "ring-base";
/// The name of the layer with the lookup's path to its owner. Its first figure is the line.
pub const WALK_LAYER: &str = "ring-walk";
/// The names of the layers above the base, from the bottom up.
pub const LAYERS: [&str; 8] =
    ["ring-drag", WALK_LAYER, "ring-transfers", "ring-keys", "ring-names", "ring-hub", "ring-loads", "ring-moves"];

/// The user's input that is not part of the run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Input {
    /// The text in the lookup field.
    pub key: String,
    /// The virtual node that is being moved.
    pub held: Option<HeldToken>,
    /// The ring for the number of virtual nodes under the slider's thumb.
    pub trial: Option<Arc<Circle>>,
    /// The id of the selected node.
    pub selected: Option<String>,
}

/// A virtual node that is being moved.
#[derive(Clone, Debug, PartialEq)]
pub struct HeldToken {
    /// The name of its server.
    pub server: String,
    /// Its index among that server's virtual nodes.
    pub index: u32,
    /// The position at which it is held.
    pub position: u32,
}

/// The data that all parts of the picture are drawn from.
struct Model<'a> {
    frame: Frame,
    stage: &'a Stage,
    ring: &'a Ring,
    input: &'a Input,
    reveal: &'a Reveal,
    /// The ring that is shown, including any preview.
    circle: &'a Circle,
    tally: Tally,
    /// Each node's side of a partition. The largest side is 0.
    sides: Vec<usize>,
    /// Whether each server is unable to answer any client.
    silent_servers: Vec<bool>,
}

impl<'a> Model<'a> {
    fn new(
        frame: Frame,
        stage: &'a Stage,
        ring: &'a Ring,
        input: &'a Input,
        reveal: &'a Reveal,
        circle: &'a Circle,
    ) -> Self {
        let mut tally = Tally::new(ring, circle);
        if !reveal.shows(Part::Moves) {
            tally.forget_moves();
        }

        let silent_nodes = sides::silent_nodes(stage);
        let node_of = |name: &str| stage.nodes.iter().position(|node| node.id == name);
        let silent_servers =
            ring.servers.iter().map(|it| node_of(&it.name).is_none_or(|node| silent_nodes[node])).collect();
        Self { frame, stage, ring, input, reveal, circle, tally, sides: sides::ranks_by_size(stage), silent_servers }
    }

    fn is_hidden(&self, server: usize) -> bool {
        self.reveal.is_partial() && self.node_of(server).is_some_and(|node| self.stage.nodes[node].is_hidden)
    }

    /// Whether the keys and arcs of a server are marked as its own.
    fn shows_owner(&self, server: usize) -> bool {
        self.reveal.shows(Part::Owners) && !self.is_hidden(server)
    }

    /// Whether the key that is looked up is singled out.
    fn shows_example(&self) -> bool {
        self.reveal.shows(Part::Hash) || self.reveal.shows(Part::Lookup)
    }

    fn is_example(&self, key: &Key) -> bool {
        self.shows_example() && key.name == self.ring.looked_up().name
    }

    fn shows_key(&self, key: &Key) -> bool {
        self.reveal.shows(Part::Keys) || self.is_example(key)
    }

    fn key_color(&self, owner: Option<usize>) -> Color {
        if owner.is_none_or(|server| self.shows_owner(server)) { keys::color(self.ring, owner) } else { Color::Cut }
    }

    /// The loads of the servers that are shown.
    fn loads(&self) -> Vec<Load> {
        let mut loads = self.tally.loads(self.ring, self.circle);
        loads.retain(|load| !self.is_hidden(load.server));
        loads
    }

    /// The stage index of a server, unless its machine has been removed.
    fn node_of(&self, server: usize) -> Option<usize> {
        self.stage.nodes.iter().position(|node| node.id == self.ring.servers[server].name)
    }

    /// The ring without the preview, or else before the latest change.
    fn circle_before(&self) -> Option<&Circle> {
        if self.tally.is_preview { Some(self.ring.newest()) } else { Some(&self.ring.change.as_ref()?.before) }
    }

    fn key_box(&self, key: &Key, body: Rect) -> KeyBox {
        let holders = self.ring.holders(key).iter().filter_map(|&server| self.node_of(server)).collect();
        KeyBox { name: key.name.clone(), body, holders }
    }

    /// The custom name of a server, or else its id.
    fn name(&self, server: usize) -> &str {
        self.stage.renames.name(&self.ring.servers[server].name)
    }

    /// Whether a server is crashed or cut off.
    fn is_unavailable(&self, server: usize) -> bool {
        self.ring.servers[server].condition == Condition::Crashed
            || self.node_of(server).is_some_and(|node| self.sides[node] > 0)
    }
}

/// Everything that a layout depends on. Messages are not part of it.
#[derive(PartialEq)]
struct CacheKey {
    viewport: Viewport,
    input: Input,
    reveal: Reveal,
    ring: Arc<Ring>,
    nodes: Vec<(String, Condition)>,
    sides: Sides,
    silent: Vec<bool>,
}

/// Lays out rings, reusing its last result as far as it can.
#[derive(Default)]
pub struct RingArranger {
    layout: Option<(CacheKey, Rc<Layout>)>,
    base: Option<(Band, Arc<[Figure]>)>,
}

impl RingArranger {
    /// The ring of the latest layout.
    #[must_use]
    pub fn ring(&self) -> Option<Arc<Ring>> {
        self.layout.as_ref().map(|(key, _)| Arc::clone(&key.ring))
    }

    /// Lays out a stage as a ring, and moves its nodes to their places.
    pub fn arrange(
        &mut self,
        stage: &mut Stage,
        ring: Ring,
        input: &Input,
        reveal: &Reveal,
        viewport: Viewport,
    ) -> Rc<Layout> {
        let key = CacheKey {
            viewport,
            input: input.clone(),
            reveal: reveal.clone(),
            ring: Arc::new(ring),
            nodes: stage.nodes.iter().map(|node| (node.short_name().to_owned(), node.condition)).collect(),
            sides: stage.sides.clone(),
            silent: sides::silent_nodes(stage),
        };
        let layout = match self.layout.take() {
            Some((known, layout)) if known == key => layout,
            _ => Rc::new((RingCode::get().ring)(self, stage, &key)),
        };
        layout.place_custom(stage);
        self.layout = Some((key, Rc::clone(&layout)));
        layout
    }

    fn lay_out(&mut self, stage: &Stage, CacheKey { viewport, input, reveal, ring, .. }: &CacheKey) -> Layout {
        let compared = reveal.ring_baseline.as_ref().map(|baseline| baseline.apply(ring));
        let ring = compared.as_ref().unwrap_or(ring);
        let frame = Frame::new(*viewport, reveal);
        let resting = input.trial.as_ref().unwrap_or(ring.planned());
        let drag = |held: &HeldToken| resting.with_token(resting.member(&held.server)?, held.index, held.position);
        let dragged = input.held.as_ref().and_then(drag);
        let circle = dragged.as_ref().unwrap_or(resting);
        let model = Model::new(frame, stage, ring, input, reveal, circle);
        let mut layout =
            if reveal.shows(Part::Ring) { self.lay_out_ring(&model, resting) } else { stacks::lay_out(&model) };
        layout.plan.regions = Regions::islands(&layout.plan, &stage.sides);
        layout
    }

    /// `resting` is the shown ring without a drag.
    fn lay_out_ring(&mut self, model: &Model<'_>, resting: &Arc<Circle>) -> Layout {
        let frame = model.frame;
        let band = Band::new(model, resting);
        let drag = band.draw_drag(model);
        let base = match self.base.take() {
            Some((known, figures)) if known == band => figures,
            _ => band.draw().figures.into(),
        };
        self.base = Some((band, Arc::clone(&base)));

        // Only the usual picture explains how a key is hashed.
        let code = model.reveal.ring_figure.and_then(|it| (it.code as &dyn Any).downcast_ref::<figure::Code>());
        if let Some(code) = code.filter(|_| !model.reveal.shows(Part::Hash) && !model.circle.tokens.is_empty()) {
            return (code.lay_out)(model, base, drag);
        }

        let seats = seats::place(model);
        let bodies: Vec<Rect> = seats.iter().map(|seat| seat.body).collect();
        // Each part keeps clear of those before it.
        let mut taken: Vec<Rect> = model.stage.shown_nodes().map(|node| bodies[node]).collect();
        let hub = if model.reveal.is_partial() {
            readout::draw(model, frame.center, 1.3 * frame.radius, &mut taken)
        } else {
            lookup::draw_hub(model, &mut taken)
        };
        let dots = keys::place(model, &mut taken);
        let mut names = nodes::draw_captions(model, &seats, &mut taken);
        let is_island = |node: &usize| model.sides[*node] > 0;
        taken.extend((0..bodies.len()).filter(is_island).map(|node| bodies[node].grown(ISLAND_MARGIN)));
        let anchors: Vec<Rect> = seats.iter().map(|seat| seat.anchor(&frame)).collect();
        if frame.has_outer_lane {
            taken.extend(transfers::starts_and_ends(model, &anchors));
            // The mark of a crash or a pause juts out of its tile.
            taken.extend(model.stage.shown_nodes().map(|node| bodies[node].grown(6.0)));
        }
        keys::draw_names(&mut names, model, &dots, &mut taken);
        nodes::name_virtual_nodes(&mut names, model, &mut taken);
        let transfers = transfers::draw(model, &anchors, &mut taken);
        taken.extend([frame.loads, frame.moves].into_iter().flatten());

        let drawings: [Drawing; LAYERS.len()] = [
            drag,
            lookup::draw_walk(model, &anchors),
            transfers,
            keys::draw_dots(model, &dots),
            names,
            hub,
            cards::loads(model),
            cards::moves(model),
        ];
        let mut layers = vec![(BASE_LAYER, base)];
        layers.extend(LAYERS.into_iter().zip(drawings.map(|drawing| drawing.figures.into())));
        let picture = CustomPicture {
            omitted: Vec::new(),
            layers,
            description: description::describe(model),
            sprites: Vec::new(),
            nodes: seats.iter().enumerate().map(|(index, seat)| nodes::draw(model, index, seat).figures).collect(),
            keys: keys::boxes(model, &dots),
            spotlight: Vec::new(),
            taken,
        };
        Layout::of_custom(picture, frame.bounds, frame.scale, &bodies, seats::routes(&frame, &anchors))
    }
}
