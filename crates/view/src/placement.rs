//! The geometry of a stage whose scene has been laid out. Gestures and drawing both use it.

use crate::geometry::{Point, Size};
use crate::layout::{HEIGHT, WIDTH};

/// The outline of a node in a laid-out scene, around its position.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Outline {
    /// A circle with this radius.
    Round(f64),
    /// A rectangle, given as half of its width and half of its height.
    Card(f64, f64),
}

/// The size of a laid-out stage, the routes of its links, and the mapping between stage points and run positions.
#[derive(Clone, Debug, PartialEq)]
pub struct Placement {
    /// The width and height, in stage units.
    pub size: Size,
    /// The stage point for the run position (0, 0).
    pub origin: Point,
    /// The stage units per unit of run position, horizontally and vertically.
    pub stretch: Size,
    /// The route of each link: its pair of node indices, and evenly spaced points from the lower index to the higher.
    /// Sorted by pair. A link without a route is straight.
    pub routes: Vec<((usize, usize), Vec<Point>)>,
    /// For each node, the node whose card and routes it uses. Empty unless the picture stacks replicas.
    pub stack_tops: Vec<usize>,
}

impl Default for Placement {
    fn default() -> Self {
        Self {
            size: Size::new(WIDTH.into(), HEIGHT.into()),
            origin: Point::new(0.0, 0.0),
            stretch: Size::new(1.0, 1.0),
            routes: Vec::new(),
            stack_tops: Vec::new(),
        }
    }
}

impl Placement {
    /// Converts a run position to a stage point.
    #[must_use]
    pub fn to_stage(&self, at: crate::layout::Position) -> Point {
        Point::new(
            self.origin.x + f64::from(at.x) * self.stretch.width,
            self.origin.y + f64::from(at.y) * self.stretch.height,
        )
    }

    /// Converts a stage point to a run position.
    #[must_use]
    pub fn to_run(&self, Point { x, y }: Point) -> Point {
        Point::new((x - self.origin.x) / self.stretch.width, (y - self.origin.y) / self.stretch.height)
    }

    /// Returns the route between two nodes, starting at the lower index.
    #[must_use]
    pub fn route(&self, a: usize, b: usize) -> Option<&[Point]> {
        let [a, b] = [a, b].map(|node| self.stack_tops.get(node).copied().unwrap_or(node));
        let found = self.routes.binary_search_by_key(&(a.min(b), a.max(b)), |(pair, _)| *pair);
        found.ok().map(|index| &*self.routes[index].1)
    }
}
