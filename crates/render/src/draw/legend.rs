//! The key to a scene's small marks.

use view::geometry::Point;
use view::scene::{CallOutcome, Card, Status, StatusKind};
use view::{Message, Node, Renames};

use super::flight::Kind;
use super::motion::dot;
use super::{peer, round};
use crate::layout::detail::Detail;
use crate::layout::plan::Seat;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, stroke};
use crate::shapes::marks;
use crate::shapes::rect::Rect;

/// A state of a round node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeSign {
    /// It leads.
    InCharge,
    /// It is a candidate.
    Contending,
    /// Its timer is running.
    Timer,
    /// It is down.
    Crashed,
}

/// Draws a round node in this state, within 28 units of the origin. A node with a role has a look of its own.
#[must_use]
pub fn node_sign(sign: NodeSign, has_role: bool) -> Vec<Figure> {
    const RADIUS: f64 = 19.0;
    let (in_charge, contends) = (sign == NodeSign::InCharge, sign == NodeSign::Contending);
    let node = Node { hue: Some(0), in_charge, contends, ..Node::default() };
    let status = (sign == NodeSign::Crashed).then(|| Status::new(StatusKind::Crashed, ""));
    let seat = Seat::new(0, Detail::Round, Rect::default().grown(RADIUS));
    drawn(|out| {
        let card = Card { status, ..Card::new(0, 0) };
        if has_role {
            peer::draw(out, &node, &node.id, &Renames::default(), &card, &seat);
        } else {
            round::draw(out, &node, &node.id, &Renames::default(), &card, &seat);
        }
        if sign == NodeSign::Timer {
            out.arc(Point::new(0.0, 0.0), RADIUS + round::TIMER_GAP, 0.66, stroke(Color::Mute, 3.5));
        }
    })
}

/// Draws a message's mark around the origin, as the stage does when it has no label.
#[must_use]
pub fn message_sign(message: &Message) -> Vec<Figure> {
    drawn(|out| dot(out, Kind::of(message.shape), message.hue, Point::new(0.0, 0.0)))
}

/// Returns the marks of unlabeled messages, each drawn around the origin, with their meanings.
#[must_use]
pub fn message_legend() -> Vec<(Vec<Figure>, &'static str)> {
    let kinds = [
        (Kind::Request, "a request"),
        (Kind::Reply, "a reply"),
        (Kind::Refusal, "a refusal"),
        (Kind::Lost, "a lost message"),
    ];
    kinds.map(|(kind, meaning)| (drawn(|out| dot(out, kind, Some(0), Point::new(0.0, 0.0))), meaning)).into()
}

/// Returns the marks of a card's latest calls, each drawn around the origin, with their meanings.
#[must_use]
pub fn outcome_legend() -> Vec<(Vec<Figure>, &'static str)> {
    let outcomes = [
        (CallOutcome::Ok, "succeeded"),
        (CallOutcome::Failed, "failed"),
        (CallOutcome::TimedOut, "timed out"),
        (CallOutcome::Waiting, "still waiting"),
    ];
    outcomes.map(|(outcome, meaning)| (drawn(|out| marks::outcome(out, outcome, Point::new(0.0, 0.0))), meaning)).into()
}

fn drawn(draw: impl FnOnce(&mut Drawing)) -> Vec<Figure> {
    let mut out = Drawing::default();
    draw(&mut out);
    out.figures
}
