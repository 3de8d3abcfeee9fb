//! Computes where everything in a scene goes.
//!
//! There are three steps, and each is repeated only when its input changes: a [`Plan`] from the scene's [`Spec`] and the
//! viewport; the seats and routes, once dragged nodes are taken into account; and the callout's place.

pub(crate) mod board;
pub(crate) mod board_renderer;
pub(crate) mod callout;
pub(crate) mod custom;
pub(crate) mod detail;
pub(crate) mod groups;
pub(crate) mod log_table;
pub(crate) mod machine;
mod mesh;
pub(crate) mod plan;
pub(crate) mod routes;
mod search;
pub(crate) mod shelf_window;
pub(crate) mod spec;
mod tiers;

use std::rc::Rc;
use std::sync::Arc;

use view::geometry::Spot;
use view::layout::{HEIGHT, Point, WIDTH};
use view::placement::{Outline, Placement};
use view::scene::{Callout, Flow, Scene, Target};
use view::{Stage, shapes};

use crate::rect::Rect;
use callout::PlacedCallout;
use detail::Detail;
use plan::{Plan, Seat, ShelfStyle};
use routes::GateSeat;
use shelf_window::ShelfWindow;
use spec::Spec;

/// The room for a scene, in CSS pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Viewport {
    /// The width.
    pub width: f64,
    /// The height.
    pub height: f64,
    /// The most that the scene is enlarged to fill it.
    pub scale_max: f64,
}

impl Viewport {
    /// A viewport in which the scene is enlarged by up to a quarter.
    #[must_use]
    pub const fn new(width: f64, height: f64) -> Self {
        Self { width, height, scale_max: 1.25 }
    }
}

/// The places of a scene's parts.
#[derive(Clone, Debug, PartialEq)]
pub struct Layout {
    /// The pixels per stage unit. Below 1, text would be too small and is left out.
    pub scale: f64,
    /// The picture that replaces the scene's backdrop and nodes, if there is one.
    pub custom: Option<custom::CustomPicture>,
    pub(crate) plan: Plan,
    pub(crate) gates: Vec<GateSeat>,
    pub(crate) callout: Option<PlacedCallout>,
    placement: Arc<Placement>,
}

impl Layout {
    /// The rectangle of a node, including the room for its token and status.
    #[must_use]
    pub fn slot(&self, node: usize) -> Rect {
        self.plan.seats[node].slot()
    }

    /// Whether a node is drawn with all of its name and rows.
    #[must_use]
    pub fn shows_all(&self, node: usize, rows: usize) -> bool {
        matches!(self.plan.seats[node].detail, Detail::Full(most) if most >= rows)
    }

    /// Whether a part of the board has room.
    #[must_use]
    pub fn shows_part(&self, part: usize) -> bool {
        matches!(self.plan.board.get(part), Some(Some(_)))
    }

    /// The rectangles of everything that a label or callout must not cover, except groups.
    pub(crate) fn taken(&self) -> Vec<Rect> {
        let mut taken: Vec<Rect> = self.plan.seats.iter().flat_map(Seat::rooms).collect();
        taken.extend(self.custom.iter().flat_map(|custom| &custom.taken));
        taken.extend(self.gates.iter().flat_map(|gate| [gate.switch].into_iter().chain(gate.text)));
        taken.extend(self.plan.board.iter().flatten());
        taken
    }

    /// Seats the nodes that have a position of their own, and routes the links.
    fn new(mut plan: Plan, scale: f64, spec: &Spec, positions: &[Option<Point>]) -> Self {
        let stretch = (plan.map.width / f64::from(WIDTH), plan.map.height / f64::from(HEIGHT));
        let size = (plan.bounds.width, plan.bounds.height);
        let mut placement = Placement { size, origin: (plan.map.x, plan.map.y), stretch, routes: Vec::new() };
        for (seat, position) in plan.seats.iter_mut().zip(positions) {
            if let Some(position) = position {
                let (to, from) = (placement.to_stage(*position), seat.body.center());
                let old = seat.frame().map_or(seat.slot(), |frame| frame.union(&seat.slot()));
                let new = old.moved((to.0 - from.0, to.1 - from.1)).within(&plan.bounds);
                seat.shift((new.x - old.x, new.y - old.y));
            }
            // A node's position is a whole number.
            let (x, y) = seat.body.center();
            seat.shift((x.round() - x, y.round() - y));
        }
        for (rect, part) in plan.board.iter_mut().zip(&spec.board) {
            if let Some(owner) = part.owner {
                *rect = plan.seats[owner].annex;
            }
        }
        if plan.flow == Flow::Mesh {
            let below_band = Rect { y: plan.band_height, height: size.1 - plan.band_height, ..plan.bounds };
            mesh::size_badges(&mut plan.seats, below_band);
        }
        let gates = routes::gates(&plan, &spec.gates);
        placement.routes = routes::all(&plan, &gates);
        Self { scale, custom: None, plan, gates, callout: None, placement: Arc::new(placement) }
    }

    /// The rectangle that a callout points at.
    fn target_box(&self, stage: &Stage, scene: &Scene, callout: &Callout) -> Rect {
        match callout.target {
            Target::Node(node) => {
                let seat = &self.plan.seats[node];
                // The tail stops at a round node's token, so that it does not cross the label.
                if seat.badge_width > 0.0 && scene.card(node).is_some_and(|card| card.token.is_some()) {
                    seat.body.union(&Rect { y: seat.slot().y, ..seat.body })
                } else {
                    seat.body
                }
            }
            Target::Shelf(node) => match self.plan.seats[node].shelf {
                Some(shelf) if shelf.style == ShelfStyle::Queue => shelf.cells,
                Some(seat) => {
                    let end = scene.shelves.iter().find(|shelf| shelf.owner == node).map_or(0, |shelf| shelf.end());
                    let cell = ShelfWindow::new(scene, &seat).cell(end.saturating_sub(1));
                    // In a table, the tail stops above the positions.
                    if seat.style == ShelfStyle::Beside {
                        cell
                    } else {
                        cell.union(&Rect { y: seat.room.y.max(cell.y - 18.0), ..cell })
                    }
                }
                None => self.plan.seats[node].body,
            },
            Target::Board(place) => self.find_on_board(scene, place).unwrap_or_else(|| {
                let owner = scene.board.get(place.part).and_then(|part| part.owner);
                self.plan.seats.get(owner.unwrap_or(0)).map_or(self.plan.bounds, |seat| seat.body)
            }),
            Target::Link(a, b) => match self.gates.iter().find(|gate| gate.ends == (a, b) || gate.ends == (b, a)) {
                Some(gate) => gate.switch,
                None => Rect::around(shapes::on_way(stage, (a, b), 0.5), 24.0, 24.0),
            },
        }
    }

    fn place_callout(&self, stage: &Stage, scene: &Scene, callout: &Callout) -> Option<PlacedCallout> {
        let mut taken = self.taken();
        for group in groups::place(&self.plan, scene) {
            taken.extend(group.outlines.into_iter().chain([group.label]));
        }
        let mut links: Vec<Spot> = Vec::new();
        for wire in &scene.wires {
            links.extend((0..=12).map(|step| shapes::on_way(stage, (wire.from, wire.to), f64::from(step) / 12.0)));
        }
        let target = self.target_box(stage, scene, callout);
        taken.push(target);
        // The tail ends at the edge of a part of the board, so it needs room outside it.
        if let Target::Board(place) = callout.target {
            taken.extend(self.plan.board.get(place.part).copied().flatten().map(|part| part.grown(6.0)));
        }
        callout::place((&callout.title, &callout.text), target, self.plan.bounds, &taken, &links)
    }
}

/// Lays out stages, reusing its last result as far as it can.
#[derive(Default)]
pub struct Arranger {
    planned: Option<(Spec, Viewport, Plan, f64)>,
    positions: Vec<Option<Point>>,
    /// The callout and the groups' members for which the callout was placed.
    callout: Option<(Callout, Vec<Vec<usize>>)>,
    layout: Option<Rc<Layout>>,
}

impl Arranger {
    /// Lays out a stage that has the run's positions, or returns `None` if it has no scene.
    ///
    /// It moves the nodes to their stage points, and sets their outlines and the stage's placement.
    pub fn arrange(&mut self, stage: &mut Stage, viewport: Viewport) -> Option<Rc<Layout>> {
        let spec = Spec::of(stage, stage.scene.as_ref()?);
        if self.planned.as_ref().is_none_or(|(old, size, ..)| *old != spec || *size != viewport) {
            let (plan, scale) = search::best_plan(&spec, viewport);
            (self.planned, self.layout) = (Some((spec, viewport, plan, scale)), None);
        }
        let (spec, _, plan, scale) = self.planned.as_ref()?;
        let own_position = |node: &view::Node| (node.moved || plan.flow == Flow::Mesh).then_some(node.position);
        let positions: Vec<_> = stage.nodes.iter().map(own_position).collect();
        if self.layout.is_none() || positions != self.positions {
            self.layout = Some(Rc::new(Layout::new(plan.clone(), *scale, spec, &positions)));
            (self.positions, self.callout) = (positions, None);
        }
        let layout = self.layout.as_mut()?;
        for (node, seat) in stage.nodes.iter_mut().zip(&layout.plan.seats) {
            let (x, y) = seat.body.center();
            node.position = Point { x: x.round() as i32, y: y.round() as i32 };
            node.outline = Some(match seat.detail {
                Detail::Round | Detail::Dot => Outline::Round(seat.body.width / 2.0),
                _ => Outline::Card(seat.body.width / 2.0, seat.body.height / 2.0),
            });
        }
        stage.placement = Some(Arc::clone(&layout.placement));
        let scene = stage.scene.as_ref()?;
        let members = || scene.groups.iter().map(|group| group.members.clone()).collect();
        let callout = scene.callout.clone().map(|callout| (callout, members()));
        if callout != self.callout {
            let placed = scene.callout.as_ref().and_then(|callout| layout.place_callout(stage, scene, callout));
            (Rc::make_mut(layout).callout, self.callout) = (placed, callout);
        }
        // The end of a log moves. The callout stays, and its tail follows.
        let target = scene.callout.as_ref().map(|callout| layout.target_box(stage, scene, callout));
        if let Some(target) = target.filter(|&target| layout.callout.as_ref().is_some_and(|it| it.target != target))
            && let Some(placed) = &mut Rc::make_mut(layout).callout
        {
            placed.target = target;
        }
        Some(Rc::clone(layout))
    }
}
