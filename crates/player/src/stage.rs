//! Prepares a session's stage for display: the dragged node, emphasis and the layout.

use std::rc::Rc;
use std::sync::Arc;

use render::diagrams::ring::{self, RingArranger};
use render::draw::distance::DistanceMarks;
use render::interaction::emphasis::Emphasis;
use render::{Arranger, Glide, Layout, Spread, Viewport};
use session::Session;
use view::Stage;
use view::geometry::Point;
use view::layout::{HEIGHT, Position, WIDTH};
use view::lens::ring::{Query, Ring};

use crate::display::Selection;
use crate::distance;

/// The means by which a node is held.
#[derive(Clone, Copy)]
pub(crate) enum Grip {
    Pointer,
    Keys {
        /// The real time of the latest press.
        pressed_ms: f64,
    },
}

impl Grip {
    /// The distance from its home within which a node returns there, in stage units. One press of a key must get further.
    const fn home_reach(self) -> f64 {
        match self {
            Self::Pointer => 24.0,
            Self::Keys { .. } => 12.0,
        }
    }
}

/// A node that is being dragged.
pub(crate) struct DraggedNode {
    pub id: String,
    /// The position in the run's units.
    pub position: Position,
    pub grip: Grip,
}

/// The place on screen where one side is drawn. It outlives the runs that it shows.
pub(crate) struct Surface {
    pub viewport: Viewport,
    /// Whether the stage has the parts that exist only to be pressed.
    pub has_controls: bool,
    pub is_visible: bool,
    pub dragged: Option<DraggedNode>,
    /// The lengths of the links, while a drag stretches them.
    pub drag_spread: Option<Spread>,
    /// Whether the dragged node has moved since the stage was last shown.
    is_drag_pending: bool,
    pub selected: Option<Selection>,
    /// Set while the stage is shown as a ring.
    pub ring: Option<ring::Input>,
    pub held_peer: Option<ring::HeldPeer>,
    /// The viewing time for a glide, or `None` while nodes must jump to their places.
    glide_ms: Option<f64>,
    glide: Glide,
    arranger: Arranger,
    ring_arranger: RingArranger,
}

impl Default for Surface {
    fn default() -> Self {
        Self {
            // The stage measures itself before it is first painted.
            viewport: Viewport::new(WIDTH.into(), HEIGHT.into()),
            has_controls: true,
            is_visible: true,
            dragged: None,
            drag_spread: None,
            is_drag_pending: false,
            selected: None,
            ring: None,
            held_peer: None,
            glide_ms: None,
            glide: Glide::default(),
            arranger: Arranger::default(),
            ring_arranger: RingArranger::default(),
        }
    }
}

impl Surface {
    /// Decides whether nodes glide during an event.
    pub const fn begin_event(&mut self, may_glide: bool, now_ms: f64) {
        self.glide_ms = if may_glide && self.is_visible { Some(now_ms) } else { None };
    }

    /// See [`Glide::request`].
    pub const fn request_glide(&mut self) {
        self.glide.request();
    }

    /// See [`Arranger::opened`].
    pub fn open_stack(&mut self, ids: &[String]) {
        self.arranger.opened = ids.to_vec();
    }

    pub const fn is_gliding(&self) -> bool {
        self.glide.is_active()
    }

    /// Holds a node at a new position, which the next stage that is shown will have.
    pub fn hold(&mut self, node: DraggedNode) {
        self.dragged = Some(node);
        self.is_drag_pending = true;
    }

    pub const fn lags_behind_drag(&self) -> bool {
        self.is_drag_pending
    }

    /// Builds and lays out a session's stage. A moment that is only inspected, and not shown, has no `emphasis`.
    pub fn build(&mut self, session: &Session, emphasis: Option<&mut Emphasis>) -> (Stage, Option<Rc<Layout>>) {
        let (mut stage, viewport) = (session.revealed_stage(), self.viewport.for_reveal(session.reveal()));
        if !self.has_controls {
            session::picture::remove_controls(&mut stage);
        }
        self.arranger.held = self.place_dragged(&mut stage);
        self.arranger.selected = self.selected.as_ref().and_then(|it| it.node_on(&stage));
        self.arranger.held_peer = self.held_peer;
        let is_shown = emphasis.is_some();
        if let Some(emphasis) = emphasis {
            self.is_drag_pending = false;
            emphasis.observe(&stage);
            if let Some(scene) = &mut stage.scene {
                emphasis.apply(scene);
            }
        }
        let layout = self.arrange_ring(session, &mut stage).or_else(|| self.arranger.arrange(&mut stage, viewport));
        if let Some((held, layout)) = self.arranger.held.zip(layout.as_ref()) {
            let Position { x, y } = stage.nodes[held].position;
            let can_move = session.placed_server(&stage.nodes[held].id).is_some();
            let below = layout.site_at(Point::new(x.into(), y.into()));
            stage.sites.drop_target = below.filter(|_| can_move && below != stage.sites.of(held));
        }
        let now_ms = if self.dragged.is_some() { None } else { self.glide_ms };
        let layout = layout.map(|it| if is_shown { self.glide.follow(&mut stage, it, now_ms) } else { it });
        (stage, layout)
    }

    /// Measures the links of the stage that was just built, and returns the marks to show on it.
    pub fn measure(&mut self, session: &Session, stage: &Stage, layout: &Layout) -> Option<DistanceMarks> {
        self.drag_spread = None;
        if !session.has_drag_latency() || layout.custom.is_some() || stage.architecture().is_some() {
            return None;
        }

        let Some((node, dragged)) = self.arranger.held.zip(self.dragged.as_ref()) else {
            if self.is_gliding() || stage.nodes.iter().all(|node| !node.moved) {
                return None;
            }
            let latest = || stage.nodes.iter().position(|node| Some(&*node.id) == session.dragged_node());
            let node = self.arranger.selected.or_else(latest)?;
            return Some(distance::resting_marks(
                session,
                stage,
                &self.arranger.spread(&session.default_positions())?,
                node,
            ));
        };

        let mut spread = self.arranger.spread(&session.default_positions())?;
        if spread.displacement(node) < dragged.grip.home_reach() {
            spread.points[node] = spread.homes[node].center();
        }
        let mut marks = distance::held_marks(session, stage, &spread, node);
        // A drop on another side of a partition changes sides, and no latency.
        let Position { x, y } = stage.nodes[node].position;
        if layout.side_at(Point::new(x.into(), y.into())).is_some_and(|side| Some(side) != stage.sides.of(node)) {
            marks.latencies_us.clear();
        }
        self.drag_spread = Some(spread);
        Some(marks)
    }

    /// The ring that the stage shows, if it shows one.
    pub fn shown_ring(&self) -> Option<Arc<Ring>> {
        self.ring.as_ref().and(self.ring_arranger.ring())
    }

    /// Moves the dragged node to the pointer, and returns its index.
    fn place_dragged(&self, stage: &mut Stage) -> Option<usize> {
        let dragged = self.dragged.as_ref()?;
        let (index, node) = stage.nodes.iter_mut().enumerate().find(|(_, node)| node.id == dragged.id)?;
        (node.position, node.moved) = (dragged.position, true);
        Some(index)
    }

    fn arrange_ring(&mut self, session: &Session, stage: &mut Stage) -> Option<Rc<Layout>> {
        let input = self.ring.as_ref()?;
        let ring = session.ask(&Query { known: self.ring_arranger.ring(), key: Some(input.key.clone()) })?;
        Some(self.ring_arranger.arrange(stage, ring, input, session.reveal(), self.viewport))
    }
}
