//! The layout of an architecture diagram as drawing needs it, and the interface to the code that computes it.

use std::borrow::Cow;
use std::rc::Rc;

use view::Stage;
use view::geometry::Point;
use view::placement::Placement;
use view::scene::architecture::Component;

use super::plan::{Plan, Seat};
use super::{Layout, Viewport};
use crate::shapes::rect::Rect;

/// The distance by which the second card of a stack shows above and to the right of the first.
pub const STACK_OFFSET: f64 = 5.0;
/// The height of a label's line, and the width of its clock.
pub const LINE_HEIGHT: f64 = 15.0;
pub const CLOCK_WIDTH: f64 = 14.0;

/// The target of a [`view::scene::architecture::LayoutHandle`].
pub struct NewArranger(pub fn() -> Box<dyn DiagramArranger>);

pub trait DiagramArranger {
    /// Stacks the stage's replicas, merges their links, and lays it out.
    fn arrange(&mut self, stage: &mut Stage, viewport: Viewport, options: Options<'_>) -> Rc<Layout>;
}

/// The public fields of an [`Arranger`](crate::Arranger).
#[derive(Clone, Copy)]
pub struct Options<'a> {
    pub held: Option<usize>,
    pub opened: &'a [String],
    pub may_grow: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Diagram {
    pub arrows: Vec<Arrow>,
    /// The cut links that still join some of their stacks' replicas.
    pub partly_cut: Vec<(usize, usize)>,
    /// Whether the system is too large for values on its cards, or for text at its full size.
    pub is_overview: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// The index of its call in the architecture.
    pub call: usize,
    /// The caller's node and the callee's.
    pub ends: (usize, usize),
    pub points: Vec<Point>,
    pub label: Option<Label>,
}

impl Arrow {
    /// Whether it runs between two nodes, in either direction.
    pub fn joins(&self, a: usize, b: usize) -> bool {
        self.ends == (a, b) || self.ends == (b, a)
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Label {
    pub rect: Rect,
    pub lines: Vec<String>,
    pub has_clock: bool,
}

/// The title of a node's card: "Shop × 2" for a stack, or "Shop × 2–6" with autoscaling.
pub fn card_title(stage: &Stage, node: usize) -> Cow<'_, str> {
    match stage.stack(node) {
        Some(Component { name, nodes, min_replicas: Some(min), .. }) => {
            format!("{name} × {min}–{}", nodes.len()).into()
        }
        Some(Component { name, nodes, .. }) => format!("{name} × {}", nodes.len()).into(),
        None => stage.name(node).into(),
    }
}

/// A card with the room for its status.
pub fn obstacle(seat: &Seat) -> Rect {
    Rect { height: seat.body.height + seat.detail.status_height(), ..seat.body }
}

impl Layout {
    pub(crate) fn of_diagram(diagram: Diagram, plan: Plan, scale: f64, placement: Placement) -> Self {
        Self { diagram: Some(diagram), ..Self::bare(plan, scale, placement) }
    }

    /// Whether it is the overview of a large system, which readers zoom into.
    #[must_use]
    pub fn is_overview(&self) -> bool {
        self.diagram.as_ref().is_some_and(|diagram| diagram.is_overview)
    }

    /// The arrows of an architecture diagram.
    pub(crate) fn arrows(&self) -> &[Arrow] {
        self.diagram.as_ref().map_or(&[], |diagram| &diagram.arrows)
    }

    /// The boxes of the arrows' labels on a link, in either direction.
    pub fn label_boxes(&self, a: usize, b: usize) -> impl Iterator<Item = Rect> {
        let arrows = self.arrows().iter().filter(move |arrow| arrow.joins(a, b));
        arrows.filter_map(|arrow| Some(arrow.label.as_ref()?.rect))
    }
}
