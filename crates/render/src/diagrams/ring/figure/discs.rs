//! Places and draws the servers as discs: one at each position, and a faint one where the latest change has taken one away.

use std::f64::consts::TAU;

use view::geometry::Size;
use view::lens::ring::{Circle, Scale, Token};
use view::shapes::Anchor;

use super::labels::{Label, Labeler};
use crate::diagrams::ring::seats::{self, Seat};
use crate::diagrams::ring::{Model, nodes};
use crate::layout::regions::ISLAND_MARGIN;
use crate::layout::reveal::Part;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The size of a disc, and its least size on a crowded ring.
pub const DIAMETER: f64 = 32.0;
const DIAMETER_MIN: f64 = 12.0;
/// The room around a disc for a halo.
pub const HALO_ROOM: f64 = 7.0;
/// With more discs than this, each server is named once. With more servers, only the texts inside the discs are written.
const LABELED_MAX: usize = 32;

/// With more discs than this, neighbors are too close for a bow between them, and for a name each.
const SPACIOUS_MAX: usize = 16;

pub const fn is_crowded(discs: &[Disc]) -> bool {
    discs.len() > SPACIOUS_MAX
}

/// A place of a server on the ring.
pub struct Disc {
    /// The index in [`view::lens::ring::Ring::servers`].
    pub server: usize,
    pub token: u32,
    pub body: Rect,
    /// Whether the server is here now, and not only before the latest change.
    pub is_member: bool,
    /// The stage's node, if this disc is its body. A server's further discs are part of the backdrop.
    pub node: Option<usize>,
    /// The index among the server's virtual nodes.
    index: u32,
    texts: Texts,
    labels: Vec<(Label, Color)>,
}

/// The texts of a disc.
pub struct Texts {
    inside: Option<String>,
    pub beside: Option<String>,
}

/// A disc holds its position if that has a label, and otherwise its server's name. What does not fit goes beside it.
pub fn texts(name: &str, scale: Scale, position: u32, diameter: f64) -> Texts {
    let fits = |text: &str| diameter >= 18.0 && Font::SMALL_BOLD.width(text) <= diameter - 4.0;
    let (name, number) = (name.to_owned(), position.to_string());
    match scale {
        Scale::Sized(_) if fits(&number) => Texts { inside: Some(number), beside: Some(name) },
        Scale::Sized(_) => Texts { inside: None, beside: Some(format!("{name}: {number}")) },
        Scale::Degrees if fits(&name) => Texts { inside: Some(name), beside: None },
        Scale::Degrees => Texts { inside: None, beside: Some(name) },
    }
}

/// The virtual nodes that get a disc, each with its server: every first one, and all that were placed.
fn spots(model: &Model<'_>, circle: &Circle) -> Vec<(usize, Token)> {
    let servers = model.ring.servers_of(circle);
    let moved = &circle.membership.moved;
    let is_placed =
        |token: &Token| moved.iter().any(|&(member, index, _)| (member, index) == (token.member, token.index));
    let tokens = circle.tokens.iter().filter(|token| token.index == 0 || is_placed(token));
    tokens.filter_map(|token| Some((servers[token.member]?, *token))).collect()
}

/// Returns the discs, and the body of each of the stage's nodes. Nodes without a disc sit in the corners.
pub fn place(model: &Model<'_>) -> (Vec<Disc>, Vec<Rect>) {
    let Model { frame, stage, ring, circle, reveal, .. } = model;
    let present = spots(model, circle);
    let mut former = model.circle_before().map(|before| spots(model, before)).unwrap_or_default();
    former.retain(|(server, old)| {
        let has_left = present.iter().all(|(other, _)| other != server);
        let is_vacant = present.iter().all(|(_, token)| token.position != old.position);
        has_left || (is_vacant && reveal.shows(Part::Moves))
    });

    let count = present.len() + former.len();
    let diameter = (0.7 * TAU * frame.radius / count.max(1) as f64).clamp(DIAMETER_MIN, DIAMETER).floor();
    let scale = ring.scale.unwrap_or_default();
    let mut discs: Vec<Disc> = Vec::new();
    let mut taken = Vec::new();
    for (number, &(server, token)) in present.iter().chain(&former).enumerate() {
        let is_own = token.index == 0 && discs.iter().all(|disc| disc.server != server || disc.node.is_none());
        let node = model.node_of(server).filter(|_| is_own);
        if node.is_none() && model.is_hidden(server) {
            continue;
        }

        let body = seats::free_tile(frame, token.position, Size::new(diameter, diameter), &seats::LANES, &taken);
        taken.push(body);
        let mut texts = texts(model.name(server), scale, scale.position(token.position), diameter);
        if count > LABELED_MAX && (node.is_none() || circle.membership.servers.len() > LABELED_MAX) {
            texts.beside = None;
        }
        let is_member = number < present.len();
        let Token { position: token, index, .. } = token;
        discs.push(Disc { server, token, body, is_member, node, index, texts, labels: Vec::new() });
    }

    let mut bodies = vec![Rect::default(); stage.nodes.len()];
    let mut beside = Vec::new();
    for (node, body) in bodies.iter_mut().enumerate() {
        match discs.iter().find(|disc| disc.node == Some(node)) {
            Some(disc) => *body = disc.body,
            None => beside.push(node),
        }
    }
    // Clients keep their corners when a server leaves.
    beside.sort_by_key(|&node| !stage.nodes[node].small);
    for (&node, body) in beside.iter().zip(seats::corners(frame, beside.len(), 0.0).into_iter().cycle()) {
        bodies[node] = body;
    }

    discs.retain(|disc| !model.is_hidden(disc.server));
    (discs, bodies)
}

pub fn draw_node(model: &Model<'_>, discs: &[Disc], node: usize, body: Rect) -> Drawing {
    let Some(disc) = discs.iter().find(|disc| disc.node == Some(node)) else {
        return nodes::draw(model, node, &Seat { body, position: None });
    };
    let mut out = Drawing::of(&model.stage.nodes[node].id);
    disc.draw(&mut out, model);
    out
}

impl Disc {
    pub fn radius(&self) -> f64 {
        self.body.width / 2.0
    }

    /// The identity of its shapes.
    pub fn key<'a>(&self, model: &'a Model<'_>) -> (&'a str, u32, bool) {
        (&model.ring.servers[self.server].name, self.index, self.is_member || self.node.is_some())
    }

    /// Leaves out its name, unless it is its server's first disc. The others have that one's color.
    pub fn drop_repeated_name(&mut self) {
        self.texts.beside.take_if(|_| self.node.is_none());
    }

    /// Finds places for its name and its fault. The place that a server has moved away from needs no name.
    pub fn add_labels(&mut self, model: &Model<'_>, labeler: &mut Labeler) {
        let is_island = self.node.is_some_and(|node| model.sides[node] > 0);
        let reach = self.radius() + if is_island { ISLAND_MARGIN + 6.0 } else { HALO_ROOM };
        let name = self.texts.beside.clone().filter(|_| self.is_member || self.node.is_some());
        let name = name.map(|text| (text, if self.is_member { Color::Ink } else { Color::Mute }));
        let status = self.node.and_then(|node| nodes::status(model, node, Some(self.token)));
        for (text, color) in name.into_iter().chain(status) {
            self.labels.extend(labeler.place(&text, self.body, reach).map(|label| (label, color)));
        }
    }

    pub fn draw(&self, out: &mut Drawing, model: &Model<'_>) {
        let server = &model.ring.servers[self.server];
        let (style, ink) = if self.is_member || self.node.is_some() {
            nodes::colors(server.condition, Some(server.hue), self.is_member)
        } else {
            (fill(Color::Ground).stroke(Color::Hue(server.hue), 1.6).dashed_if(true), Color::Mute)
        };
        out.circle(self.body.center(), self.radius(), style);

        if let Some(text) = &self.texts.inside {
            let font = if Font::NAME.width(text) <= self.body.width - 8.0 { Font::NAME } else { Font::SMALL_BOLD };
            out.text(self.body.center(), text, font, Anchor::Middle, ink);
        }
        nodes::draw_condition(out, server.condition, self.body);
    }

    /// Draws all of it that is not its node: its labels, the line to its position if it has made way, and a further disc itself.
    pub fn draw_surroundings(&self, out: &mut Drawing, model: &Model<'_>) {
        let out = &mut out.scope(self.key(model));
        let (center, position) = (self.body.center(), model.frame.point(self.token, 0.0));
        if center.distance(position) > self.radius() {
            let edge = center.lerp(position, self.radius() / center.distance(position));
            out.line(&[edge, position], stroke(Color::Frame, 1.5));
        }

        if self.node.is_none() {
            self.draw(out, model);
        }
        for (number, (label, color)) in self.labels.iter().enumerate() {
            label.draw(&mut out.scope(number), *color);
        }
    }

    /// Draws a ring around it. `level` counts the rings that it already has.
    pub fn draw_halo(&self, out: &mut Drawing, level: usize, color: Color) {
        let radius = self.radius() + 4.5 + 4.0 * level as f64;
        out.circle(self.body.center(), radius, stroke(color, 2.4));
    }
}
