//! The geometry of a stage whose scene has been laid out. Gestures and drawing both use it.

use crate::geometry::Spot;
use crate::layout::{HEIGHT, Point, WIDTH};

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
    pub size: (f64, f64),
    /// The stage point for the run position (0, 0).
    pub origin: Spot,
    /// The stage units per unit of run position, horizontally and vertically.
    pub stretch: (f64, f64),
    /// The route of each link: its pair of node indices, and evenly spaced points from the lower index to the higher.
    /// Sorted by pair. A link without a route is straight.
    pub routes: Vec<((usize, usize), Vec<Spot>)>,
    /// For each node, the node whose card and routes it uses. Empty unless the picture stacks replicas.
    pub stack_tops: Vec<usize>,
}

impl Default for Placement {
    fn default() -> Self {
        Self {
            size: (WIDTH.into(), HEIGHT.into()),
            origin: (0.0, 0.0),
            stretch: (1.0, 1.0),
            routes: Vec::new(),
            stack_tops: Vec::new(),
        }
    }
}

impl Placement {
    /// Converts a run position to a stage point.
    #[must_use]
    pub fn to_stage(&self, at: Point) -> Spot {
        (self.origin.0 + f64::from(at.x) * self.stretch.0, self.origin.1 + f64::from(at.y) * self.stretch.1)
    }

    /// Converts a stage point to a run position.
    #[must_use]
    pub fn to_run(&self, (x, y): Spot) -> Spot {
        ((x - self.origin.0) / self.stretch.0, (y - self.origin.1) / self.stretch.1)
    }

    /// Returns the route between two nodes, starting at the lower index.
    #[must_use]
    pub fn route(&self, a: usize, b: usize) -> Option<&[Spot]> {
        let [a, b] = [a, b].map(|node| self.stack_tops.get(node).copied().unwrap_or(node));
        let found = self.routes.binary_search_by_key(&(a.min(b), a.max(b)), |(pair, _)| *pair);
        found.ok().map(|index| &*self.routes[index].1)
    }
}
