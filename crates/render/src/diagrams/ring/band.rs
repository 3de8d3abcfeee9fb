//! Draws the band of arcs, and the two arcs that a drag changes on top of it.

use std::sync::Arc;

use view::lens::ring::{Circle, Piece, Token};

use super::frame::Frame;
use super::keys::Speck;
use super::paths::{merged, sector};
use super::tally::Tally;
use super::{Model, keys};
use crate::layout::reveal::Part;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};

/// With more pieces than this, the band is sampled in this many slices.
const SLICES: u32 = 1 << 11;
/// The average distance that virtual nodes need to get a mark each.
const TICK_PITCH_MIN: f64 = 7.0;

/// The colors of a member.
#[derive(PartialEq)]
struct MemberColors {
    arcs: Color,
    /// The color of the marks of its virtual nodes, unless it is hidden.
    ticks: Option<Color>,
}

impl MemberColors {
    fn new(model: &Model<'_>, server: Option<usize>, selected: Option<&String>) -> Self {
        let Some(server) = server else { return Self { arcs: Color::Wash(0), ticks: Some(Color::Hue(0)) } };
        let is_other = selected.is_some_and(|id| *id != model.ring.servers[server].name);
        let hue = model.ring.servers[server].hue;
        let arcs = if !model.shows_owner(server) {
            Color::Line
        } else if is_other || model.is_unavailable(server) {
            Color::Wash(hue)
        } else {
            Color::Tint(hue)
        };
        Self { arcs, ticks: (!model.is_hidden(server)).then_some(Color::Hue(hue)) }
    }
}

/// Everything that the bottom layer depends on.
#[derive(PartialEq)]
pub struct Band {
    frame: Frame,
    circle: Arc<Circle>,
    members: Vec<MemberColors>,
    /// The keys, if there are too many for dots.
    specks: Vec<Speck>,
    arcs_without_quorum: Vec<(u32, u32)>,
}

impl Band {
    /// The band of `circle`, which is the shown ring without a drag.
    pub fn new(model: &Model<'_>, circle: &Arc<Circle>) -> Self {
        let ring = model.ring;
        let mut specks = Vec::new();
        if !keys::has_dots(ring) && model.reveal.shows(Part::Keys) {
            let owners = Tally::new(ring, circle).keys;
            specks.extend(owners.iter().enumerate().map(|(index, owner)| Speck::new(model, index, owner.now)));
        }

        let selected =
            model.input.selected.as_ref().filter(|id| circle.membership.vnodes > 1 && circle.member(id).is_some());
        let members = ring.servers_of(circle).into_iter().map(|it| MemberColors::new(model, it, selected)).collect();
        Self {
            frame: model.frame,
            circle: Arc::clone(circle),
            members,
            specks,
            arcs_without_quorum: ring.arcs_without_quorum.clone(),
        }
    }

    pub fn draw(&self) -> Drawing {
        let mut out = Drawing::default();
        if self.circle.tokens.is_empty() {
            sector(&mut out, &self.frame, Piece { member: 0, from: 0, to: 0 }, fill(Color::Chip));
        }
        self.arcs(&mut out, &visible_pieces(&self.circle));

        let mut marks = Drawing::default();
        for &(from, to) in &self.arcs_without_quorum {
            let style = fill(Color::FaultGround).stroke(Color::Fault, 2.0).dashed_if(true);
            sector(&mut marks, &self.frame, Piece { member: 0, from, to }, style);
        }
        out.figures.extend(merged(marks));
        keys::draw_specks(&mut out, &self.frame, self.specks.len(), self.specks.iter().copied());
        out
    }

    /// Draws the arcs that the held virtual node leaves and takes, and the marks of the virtual nodes.
    pub fn draw_drag(&self, Model { frame, circle, input, .. }: &Model<'_>) -> Drawing {
        let mut out = Drawing::default();
        let held = input.held.as_ref().and_then(|held| Some((self.circle.token(&held.server, held.index)?, held)));
        if let Some((token, held)) = held {
            for piece in changed_pieces(circle, token, held.position) {
                sector(&mut out, frame, piece, fill(Color::Ground));
                self.arcs(&mut out, &[piece]);
            }
        }

        if circle.tokens.len() as f64 * TICK_PITCH_MIN <= std::f64::consts::TAU * frame.radius {
            let mut ticks = Drawing::default();
            for token in &circle.tokens {
                let Some(color) = self.members[token.member].ticks else { continue };
                let ends = [-1.0, 1.0].map(|side| frame.point(token.position, side * (frame.band / 2.0 + 1.0)));
                ticks.line(&ends, stroke(color, 3.0));
            }
            out.figures.extend(merged(ticks));
        }

        if let Some((_, held)) = held {
            out.circle(frame.point(held.position, 0.0), 9.0, fill(Color::Accent).stroke(Color::Panel, 2.5));
        }
        out
    }

    #[track_caller]
    fn arcs(&self, out: &mut Drawing, pieces: &[Piece]) {
        let mut arcs = Drawing::default();
        for piece in pieces {
            sector(&mut arcs, &self.frame, *piece, fill(self.members[piece.member].arcs));
        }
        // Two translucent coats are strong enough to tell thin arcs apart, and still lighter than the dots.
        let coat = merged(arcs);
        out.figures.extend(coat.iter().chain(&coat).cloned());
    }
}

/// The pieces of a ring, or a sample of them if they are too thin to see.
fn visible_pieces(circle: &Circle) -> Vec<Piece> {
    let pieces = circle.pieces();
    if pieces.len() <= SLICES as usize {
        return pieces;
    }
    let width = u32::MAX / SLICES + 1;
    let slice = |from: u32| Some(Piece { member: circle.owner(from + width / 2)?, from, to: from.wrapping_add(width) });
    (0..SLICES).filter_map(|index| slice(index * width)).collect()
}

/// The pieces to paint over the old band so that it shows `after`, in which `token` has moved to a position.
fn changed_pieces(after: &Circle, token: Token, to: u32) -> Vec<Piece> {
    [token.position, to].into_iter().filter_map(|position| after.piece_at(position)).collect()
}

#[cfg(test)]
mod tests {
    use view::lens::ring::Membership;

    use super::*;

    const fn scatter(number: u32) -> u32 {
        (number * number + 1).wrapping_mul(2_654_435_761)
    }

    fn circle(servers: u32, vnodes: u32) -> Circle {
        let token = |it: u32| Token { position: scatter(it), member: (it / vnodes) as usize, index: it % vnodes };
        let tokens = (0..servers * vnodes).map(token).collect();
        let servers = (0..servers).map(|number| (format!("n{number}"), 1)).collect();
        Circle::new(Membership { hash: "sha1", vnodes, servers, moved: Vec::new(), hashed_names: Vec::new() }, tokens)
    }

    #[test]
    fn the_changed_pieces_turn_the_old_band_into_the_new_one() {
        for before in [circle(1, 1), circle(2, 1), circle(5, 1), circle(4, 4)] {
            // Some targets are the positions of other virtual nodes.
            for (token, to) in before.tokens.iter().flat_map(|token| (0..40).map(|it| (*token, scatter(it)))) {
                let after = before.with_token(token.member, token.index, to).unwrap();
                let pieces = changed_pieces(&after, token, to);
                for position in (0..200).map(scatter) {
                    let covers = |it: &&Piece| u64::from(position.wrapping_sub(it.from).wrapping_sub(1)) < it.length();
                    let painted = pieces.iter().rfind(covers).map(|piece| piece.member);
                    assert_eq!(painted.or(before.owner(position)), after.owner(position), "{token:?} to {to}");
                }
            }
        }
    }

    #[test]
    fn twenty_thousand_virtual_nodes_are_sampled() {
        let pieces = visible_pieces(&circle(100, 200));
        assert_eq!(pieces.len(), SLICES as usize);
        assert_eq!(pieces.iter().map(Piece::length).sum::<u64>(), 1 << 32);
    }
}
