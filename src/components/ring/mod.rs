//! The hash ring on the stage: what is shown of it, and what somebody holds in their hand.

pub mod bar;
pub mod controls;
pub mod fields;
pub mod layer;
pub mod lookup;
mod pane_preview;

use std::sync::Arc;

use lab::command::{NamedCommand, NamedOp};
use leptos::prelude::*;
use render::reveal::{Part, Reveal};
use render::ring::Frame;
use view::Picture;
use view::geometry::Spot;
use view::lens::Ring;
use view::lens::ring::{Query, Token};

use crate::playground::{Event, Playground};
use crate::reactive::{Effect, Memo, RwSignal};

/// How near a pointer has to come to a virtual node, in units of the stage.
const TOKEN_REACH: f64 = 13.0;
/// How far an arrow key moves a virtual node.
const NUDGE: u32 = 1 << 25;

/// A virtual node that somebody has picked, and where they hold it.
#[derive(Clone, Debug, PartialEq)]
pub struct Hand {
    /// Whose it is.
    pub server: String,
    /// Which.
    pub index: u32,
    /// Where it was.
    pub from: u32,
    /// Where it is held.
    pub position: u32,
    /// Where the pointer took hold, as a position of the ring.
    grip: u32,
    /// Whether a pointer holds it; otherwise it is held by buttons and keys.
    pub gripped: bool,
}

impl Hand {
    /// The virtual node at its old position.
    fn token(&self, ring: &Ring) -> Option<Token> {
        ring.planned().token(&self.server, self.index)
    }

    /// Whether it would go elsewhere.
    pub const fn moved(&self) -> bool {
        self.position != self.from
    }
}

/// The ring of the page; copies share it.
#[derive(Clone, Copy)]
pub struct RingState {
    playground: Playground,
    /// The key that somebody looks up.
    pub asked: RwSignal<String>,
    /// The ring, if the lab has one.
    pub ring: Memo<Option<Arc<Ring>>>,
    /// Whether the stage shows it.
    pub shown: Memo<bool>,
    /// What somebody holds.
    pub hand: RwSignal<Option<Hand>>,
    /// A number of virtual nodes that somebody tries.
    pub trial: RwSignal<Option<u32>>,
    /// The geometry of the latest layout.
    frame: Memo<Frame>,
}

impl RingState {
    /// The ring of a playground.
    pub fn new(playground: Playground) -> Self {
        let asked = RwSignal::new(String::new());
        let ring = Memo::new(move |before: Option<&Option<Arc<Ring>>>| {
            playground.revision.track();
            let key = asked.get();
            let key = Some(key.trim().to_owned()).filter(|key| !key.is_empty());
            let ask = Query { known: before.cloned().flatten(), key };
            playground.read(|session| session.ask(&ask)).map(Arc::new)
        });
        let shown = Memo::new(move |_| playground.picture.get() == Picture::Ring && ring.with(Option::is_some));
        let (hand, trial) = (RwSignal::new(None::<Hand>), RwSignal::new(None));
        // What is held belongs to one ring.
        Effect::new(move |_| {
            let gone = ring.with(|ring| {
                hand.with_untracked(|hand: &Option<Hand>| {
                    hand.as_ref().is_some_and(|hand| ring.as_ref().is_none_or(|ring| hand.token(ring).is_none()))
                })
            });
            if gone {
                hand.set(None);
            }
        });
        Self {
            playground,
            asked,
            ring,
            shown,
            hand,
            trial,
            frame: Memo::new(move |_| Frame::new(playground.viewport(), &playground.reveal.get())),
        }
    }

    fn with<T>(self, look: impl FnOnce(&Ring) -> Option<T>) -> Option<T> {
        if !self.shown.get_untracked() {
            return None;
        }
        self.ring.with_untracked(|ring| ring.as_ref().and_then(|ring| look(ring)))
    }

    /// The virtual node at which a server is drawn, if it is drawn on the ring.
    fn first_token(self, id: &str) -> Option<Token> {
        if !self.playground.reveal.with_untracked(|reveal| reveal.shows(Part::Ring)) {
            return None;
        }
        self.with(|ring| ring.planned().token(id, 0))
    }

    /// Whether the picture is an explainer's, which has no lookup field and lets only whole servers move. Tracked.
    fn is_partial(self) -> bool {
        self.playground.reveal.with(Reveal::is_partial)
    }

    /// Grips a server by its first virtual node, where it is drawn. Returns false if it has none.
    pub fn hold_server(self, id: &str, spot: Spot) -> bool {
        self.first_token(id).is_some_and(|token| self.hold(token, spot))
    }

    /// Whether the ring is shown and a node cannot be dragged, because it has no virtual node.
    pub fn keeps_seat(self, id: &str) -> bool {
        self.shown.get_untracked() && self.first_token(id).is_none()
    }

    /// Takes hold of the virtual node near a spot; false where there is none.
    pub fn hold_token(self, spot: Spot) -> bool {
        let frame = self.frame.get_untracked();
        let (position, offset) = frame.locate(spot);
        if offset.abs() > frame.band / 2.0 + 4.0 || untrack(|| self.is_partial()) {
            return false;
        }
        let far = |token: &Token| {
            let at = frame.point(token.position, offset);
            (at.0 - spot.0).hypot(at.1 - spot.1)
        };
        let near = self.with(|ring| {
            let tokens = &ring.planned().tokens;
            let at = ring.planned().at(position)?;
            // The nearest one is next to the spot on one side or the other.
            let before = (at + tokens.len() - 1) % tokens.len();
            [tokens[before], tokens[at]].into_iter().min_by(|a, b| far(a).total_cmp(&far(b)))
        });
        near.is_some_and(|token| far(&token) <= TOKEN_REACH && self.hold(token, spot))
    }

    fn hold(self, token: Token, spot: Spot) -> bool {
        let server = self.with(|ring| Some(ring.planned().name(token.member).to_owned()));
        let Some(server) = server else { return false };
        let (from, grip) = (token.position, self.frame.get_untracked().locate(spot).0);
        self.hand.set(Some(Hand { server, index: token.index, from, position: from, grip, gripped: false }));
        true
    }

    /// A pointer holds it, or leaves it to buttons and keys.
    pub fn grip(self, gripped: bool) {
        self.hand.update(|hand| {
            if let Some(hand) = hand {
                hand.gripped = gripped;
            }
        });
    }

    /// The pointer moves what is held.
    pub fn drag(self, spot: Spot) {
        let at = self.frame.get_untracked().locate(spot).0;
        self.hand.update(|hand| {
            if let Some(hand) = hand {
                hand.position = hand.from.wrapping_add(at.wrapping_sub(hand.grip));
            }
        });
    }

    /// Keys or buttons move what is held.
    pub fn nudge(self, forth: bool) {
        let step = if forth { NUDGE } else { NUDGE.wrapping_neg() };
        self.hand.update(|hand| {
            if let Some(hand) = hand {
                hand.position = hand.position.wrapping_add(step);
            }
        });
    }

    /// What is held stays where it is now.
    pub fn let_go(self) {
        if let Some(hand) = self.hand.get_untracked() {
            self.hand.set(None);
            if hand.moved() {
                self.ask(
                    NamedOp::new("token").text(&hand.server).number(hand.index.into()).number(hand.position.into()),
                );
            }
        }
    }

    /// What is held goes back.
    pub fn cancel(self) {
        self.hand.set(None);
    }

    /// Takes hold of a virtual node by its place among the others.
    pub fn pick(self, place: usize) {
        if let Some(token) = self.with(|ring| ring.planned().tokens.get(place).copied()) {
            self.hold(token, self.frame.get_untracked().point(token.position, 0.0));
        }
    }

    /// The place of what is held among the virtual nodes, and how many there are.
    pub fn place(self) -> Option<(usize, usize)> {
        let hand = self.hand.get()?;
        self.ring.with(|ring| {
            let ring = ring.as_ref()?;
            let tokens = &ring.planned().tokens;
            let found = hand.token(ring)?;
            Some((tokens.iter().position(|token| *token == found)?, tokens.len()))
        })
    }

    /// A key on the badge of a server; says whether it was used.
    pub fn key(self, id: &str, key: &str) -> bool {
        let holds = |moved: bool| {
            self.hand
                .with_untracked(|hand| hand.as_ref().is_some_and(|hand| hand.server == id && (!moved || hand.moved())))
        };
        match key {
            "ArrowLeft" | "ArrowDown" | "ArrowRight" | "ArrowUp" => {
                let at = self.playground.stage.with_untracked(|stage| {
                    stage
                        .nodes
                        .iter()
                        .find(|node| node.id == id)
                        .map(|node| (node.position.x.into(), node.position.y.into()))
                });
                if self.keeps_seat(id) {
                    return true;
                }
                if !holds(false) && !at.is_some_and(|at| self.hold_server(id, at)) {
                    return false;
                }
                self.nudge(matches!(key, "ArrowRight" | "ArrowUp"));
            }
            "Enter" if holds(true) => self.let_go(),
            "Escape" if holds(false) => self.cancel(),
            _ => return false,
        }
        true
    }

    /// Asks the administrator for a change.
    pub fn ask(self, op: NamedOp) {
        let admin = self.ring.with_untracked(|ring| ring.as_ref().map(|ring| ring.admin.clone()));
        self.playground.send(Event::Execute(NamedCommand::Request { node: admin.unwrap_or_default(), op }));
    }
}

/// The ring, for components of a lab.
pub fn use_ring() -> RingState {
    expect_context::<RingState>()
}
