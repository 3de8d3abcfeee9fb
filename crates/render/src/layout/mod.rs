//! Computes where everything in a scene goes.
//!
//! A *seat* is the place of something, usually a node. A *shelf* is a node's log or queue, and its *annex* is the part of the board
//! that hangs below it. A *share* is a fraction from 0 to 1, and a *pitch* is the distance from one item of a row to the next.
//!
//! `arranger` runs these steps, and repeats each only when its input changes:
//!
//! 1. `spec` reduces a scene to the facts that decide its layout.
//! 2. `search` finds the `plan` that shows the most in a `viewport`. It sets room aside for the `board` and the `log_table`, and
//!    seats the nodes with `tiers`, `mesh`, `peers`, `sites` or `machine`. `placed` moves them to an author's places.
//!    `detail` and `essentials` rate the result.
//! 3. `nudge` moves dragged nodes to free places, and `routes` bends the links around them. That gives a [`Layout`].
//! 4. `regions` divides the stage for a partition. If nodes have to move for it, steps 2 and 3 run again.
//!
//! A still has its own `spacing`, and ends with a `compaction`. Before these steps, `reveal` removes what an explainer hides. An author's `annotations` change none of them. After them, `glide` animates between layouts, and `groups`,
//! `waiting`, `shelf_window` and `gesture_hint` place what changes during a run. `custom` and `diagram` hold the layouts that
//! [`diagrams`](crate::diagrams) computes, and `time_axis` lays out the timeline.

pub mod annotations;
pub(crate) mod arranger;
pub(crate) mod board;
pub(crate) mod board_items;
mod compaction;
pub(crate) mod custom;
pub(crate) mod detail;
pub(crate) mod diagram;
pub(crate) mod essentials;
pub mod gesture_hint;
mod glide;
pub(crate) mod groups;
pub(crate) mod lane;
pub(crate) mod log_table;
pub(crate) mod machine;
mod mesh;
mod mesh_routes;
pub(crate) mod nudge;
mod peers;
mod placed;
pub(crate) mod plan;
mod queue;
pub(crate) mod regions;
pub mod reveal;
pub mod ring_baseline;
pub(crate) mod routes;
mod search;
pub(crate) mod shelf_window;
pub(crate) mod sites;
mod spacing;
pub(crate) mod spec;
mod spread;
mod tiers;
pub mod time_axis;
mod viewport;
pub mod waiting;
mod word_room;

use std::sync::Arc;

use view::geometry::Point;
use view::layout::{Place, Position};
use view::placement::{Outline, Placement};
use view::scene::{Flow, Scene, Target};
use view::{Stage, shapes};

use crate::shapes::rect::Rect;
pub use glide::Glide;
use nudge::Wish;
pub use plan::{LinkSeat, SiteSeat};
use plan::{Plan, Seat};
use regions::headings::Heading;
use routes::GateSeat;
use shelf_window::ShelfWindow;
use spec::Spec;
pub use spread::Spread;
pub use viewport::Viewport;

/// The places of a scene's parts.
#[derive(Clone, Debug, PartialEq)]
pub struct Layout {
    /// The pixels per stage unit. Below 1, text would be too small and is left out, except in an architecture.
    pub scale: f64,
    /// The picture that replaces the scene's backdrop and nodes, if there is one.
    pub custom: Option<custom::CustomPicture>,
    pub(crate) diagram: Option<diagram::Diagram>,
    pub(crate) plan: Plan,
    pub(crate) gates: Vec<GateSeat>,
    pub(crate) headings: Vec<Heading>,
    /// The node that is being dragged, if a part of the board hangs from it.
    pub(crate) carrier: Option<usize>,
    placement: Arc<Placement>,
}

impl Layout {
    /// The rectangle of a node, including the room for its token and status.
    #[must_use]
    pub fn slot(&self, node: usize) -> Rect {
        self.plan.seats[node].slot()
    }

    /// The height of the status below a node's card. It is 0 while the card has none.
    #[must_use]
    pub fn status_height(&self, scene: &Scene, node: usize) -> f64 {
        let has_status = scene.card(node).is_some_and(|card| card.status.is_some());
        self.plan.seats.get(node).filter(|_| has_status).map_or(0.0, |seat| seat.detail.status_height())
    }

    /// Whether a part of the board has room.
    #[must_use]
    pub fn shows_part(&self, part: usize) -> bool {
        matches!(self.plan.board.get(part), Some(Some(_)))
    }

    /// The top left corner of the part of the board that the dragged node carries, if there is one.
    #[must_use]
    pub fn carried_origin(&self) -> Option<Point> {
        self.plan.seats[self.carrier?].annex.map(|annex| Point::new(annex.x, annex.y))
    }

    /// The height of the picture, in pixels. It may exceed that of a viewport that scrolls.
    #[must_use]
    pub fn height_px(&self) -> f64 {
        self.plan.bounds.height * self.scale
    }

    /// The number of the board's parts, the shelves and the cards' rows that have room for their text.
    #[must_use]
    pub fn content_count(&self, scene: &Scene) -> usize {
        if self.scale < 1.0 && !self.is_overview() {
            return 0;
        }
        let seats = &self.plan.seats;
        let rows = scene.cards.iter().filter_map(|card| Some(seats.get(card.node)?.detail.rows(card.rows.len())));
        let shelves = seats.iter().filter(|seat| seat.shelf.is_some());
        1 + self.plan.board.iter().flatten().count() + shelves.count() + rows.sum::<usize>()
    }

    /// Whether its nodes, keys and parts have the same places as those of another layout.
    #[must_use]
    pub fn has_seats_of(&self, other: &Self) -> bool {
        self.scale == other.scale && self.plan.regions == other.plan.regions && self.taken() == other.taken()
    }

    /// The rectangle around a node and the data that hangs from it.
    #[must_use]
    pub fn extent(&self, node: usize) -> Rect {
        self.plan.seats[node].rooms().fold(self.slot(node), |all, room| all.union(&room))
    }

    /// The side of the partition that a point is on, if any.
    #[must_use]
    pub fn side_at(&self, point: Point) -> Option<usize> {
        self.plan.regions.as_ref()?.side_at(point)
    }

    /// The places of the sites. There are none in a picture without boxes.
    #[must_use]
    pub fn sites(&self) -> &[SiteSeat] {
        &self.plan.sites
    }

    /// The places of the links between them, in the order of [`view::sites::Sites::links`].
    #[must_use]
    pub fn site_links(&self) -> &[LinkSeat] {
        &self.plan.site_links
    }

    /// The site whose box has a point.
    #[must_use]
    pub fn site_at(&self, point: Point) -> Option<usize> {
        self.plan.sites.iter().position(|site| site.rect.contains(point))
    }

    /// Two nodes that have no room beside each other at an author's places, if there are such.
    #[must_use]
    pub const fn overlap(&self) -> Option<(usize, usize)> {
        self.plan.overlap
    }

    /// The place that an author would give a node to put it at a position of the run.
    #[must_use]
    pub fn place_at(&self, position: Position) -> Place {
        placed::place_at(&self.plan, self.placement.to_stage(position))
    }

    /// The free place that is nearest to a node, within a side's region if that has room.
    #[must_use]
    pub fn free_spot(&self, node: usize, side: Option<usize>) -> Option<Point> {
        let others = self.plan.seats.iter().enumerate().filter(|(other, _)| *other != node);
        let taken: Vec<Rect> = others.map(|(_, seat)| nudge::footprint(seat)).collect();
        let nearest = |accepts: &dyn Fn(Rect) -> bool| {
            nudge::nearest_free(&self.plan.seats[node], self.plan.seat_area(), &taken, accepts)
        };
        let on_side =
            self.plan.regions.as_ref().zip(side).and_then(|(regions, side)| nearest(&|it| regions.holds(side, it)));
        on_side.or_else(|| nearest(&|_| true))
    }

    /// Moves the stage's nodes to their seats, and sets their outlines and the stage's placement.
    pub(crate) fn place_nodes(&self, stage: &mut Stage) {
        for (node, seat) in stage.nodes.iter_mut().zip(&self.plan.seats) {
            let Point { x, y } = seat.body.center();
            node.position = Position { x: x.round() as i32, y: y.round() as i32 };
            node.outline = Some(if seat.detail.has_corners() {
                Outline::Card(seat.body.width / 2.0, seat.body.height / 2.0)
            } else {
                Outline::Round(seat.body.width / 2.0)
            });
        }
        stage.placement = Some(Arc::clone(&self.placement));
    }

    /// The rectangles of everything that a label or a menu must not cover, except groups.
    pub fn taken(&self) -> Vec<Rect> {
        let mut taken: Vec<Rect> = self.plan.seats.iter().flat_map(Seat::rooms).collect();
        taken.extend(self.custom.iter().flat_map(|custom| &custom.taken));
        taken.extend(self.gates.iter().flat_map(|gate| [gate.switch].into_iter().chain(gate.text)));
        taken.extend(self.plan.board.iter().flatten());
        taken.extend(self.plan.sites.iter().map(SiteSeat::title));
        taken.extend(self.plan.site_links.iter().map(|link| link.label));
        taken
    }

    /// A layout with nothing but a plan and its routes.
    fn bare(plan: Plan, scale: f64, placement: Placement) -> Self {
        let placement = Arc::new(placement);
        Self {
            scale,
            custom: None,
            diagram: None,
            plan,
            gates: Vec::new(),
            headings: Vec::new(),
            carrier: None,
            placement,
        }
    }

    /// Seats the nodes that have a position of their own, and routes the links. Links whose ends are where they were in
    /// the `previous` layout keep their routes.
    fn new(mut plan: Plan, scale: f64, spec: &Spec, wishes: &[Wish], previous: Option<&Self>) -> Self {
        nudge::seat_all(&mut plan, wishes);
        for seat in &mut plan.seats {
            // A node's position is a whole number.
            let Point { x, y } = seat.body.center();
            seat.shift(Point::new(x.round() - x, y.round() - y));
        }
        for (rect, part) in plan.board.iter_mut().zip(&spec.board) {
            if let Some(owner) = part.owner {
                *rect = plan.seats[owner].annex;
            }
        }

        if !plan.sites.is_empty() {
            // Each note is below its node already.
        } else if plan.has_roles {
            peers::place_notes(&mut plan.seats, plan.nodes_area.grown(-2.0));
        } else if plan.flow == Flow::Mesh {
            mesh::size_badges(&mut plan.seats, plan.bounds);
            // In a still, a few nodes with another look would seem to be in another state.
            if spec.still_arrows.is_some()
                && spec.seated_nodes().any(|it| plan.seats[it.node].badge_width < mesh::STILL_BADGE_WIDTH_MIN)
            {
                plan.seats.iter_mut().for_each(|seat| seat.badge_width = 0.0);
            }
        }

        let gates = routes::gates(&plan, &spec.gates);
        let known_route = |a: usize, b: usize| {
            // In a still, no label travels along a link.
            if spec.still_arrows.is_some() && routes::are_neighbors(&plan, a, b) {
                return Some(&[][..]);
            }
            let previous = previous.filter(|previous| previous.gates == gates)?;
            let stays = |node: usize| previous.plan.seats.get(node).is_some_and(|it| it.body == plan.seats[node].body);
            (stays(a) && stays(b)).then(|| previous.placement.route(a, b).unwrap_or_default())
        };
        let routes = routes::all_reusing(&plan, &gates, &known_route);
        let placement = Placement { routes, ..plan.placement() };

        let held = wishes.iter().position(|wish| matches!(wish, Wish::Held(_)));
        let carrier = held.filter(|&node| plan.seats[node].annex.is_some());
        Self { gates, carrier, ..Self::bare(plan, scale, placement) }
    }

    /// The rectangle of a target. A shelf or a part of the board that is not shown is represented by its owner.
    #[must_use]
    pub fn target_box(&self, stage: &Stage, scene: &Scene, target: Target) -> Rect {
        match target {
            Target::Node(node) => self.plan.seats[node].body,
            Target::Shelf(node) if let Some(lane) = self.plan.seats[node].lane() => {
                let shelf = scene.shelves.iter().find(|shelf| shelf.owner == node);
                shelf.and_then(|shelf| lane.filled_by(shelf)).unwrap_or_else(|| lane.span(0.0, 1.0))
            }
            Target::Shelf(node) => match self.plan.seats[node].shelf {
                Some(seat) => {
                    let end = scene.shelves.iter().find(|shelf| shelf.owner == node).map_or(0, |shelf| shelf.end());
                    ShelfWindow::new(scene, &seat).cell(end.saturating_sub(1))
                }
                None => self.plan.seats[node].body,
            },
            Target::Board(place) => self.find_on_board(scene, place).unwrap_or_else(|| {
                let owner = scene.board.get(place.part).and_then(|part| part.owner);
                self.plan.seats.get(owner.unwrap_or(0)).map_or(self.plan.bounds, |seat| seat.body)
            }),
            Target::Link(a, b) => match self.gates.iter().find(|gate| gate.joins(a, b)) {
                Some(gate) => gate.switch,
                None => Rect::around(shapes::point_on_link(stage, (a, b), 0.5), 24.0, 24.0),
            },
        }
    }
}
