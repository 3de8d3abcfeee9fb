//! Measures how far the links of a picture are from their usual lengths.

use view::geometry::Point;

use crate::shapes::rect::Rect;

/// The places of a picture's nodes, and those that they would have if none had been moved. All are in stage units.
#[derive(Clone, Debug, PartialEq)]
pub struct Spread {
    /// Each node's body at its default place.
    pub homes: Vec<Rect>,
    /// The point to which each node has been dragged, or else the center of its home. A node that has been dragged onto
    /// another one, or beyond the edge, is drawn at the nearest free place instead.
    pub points: Vec<Point>,
    /// The diagonal of the area that nodes stay within.
    pub diagonal: f64,
}

impl Spread {
    /// The distance between the points of two nodes.
    #[must_use]
    pub fn length(&self, a: usize, b: usize) -> f64 {
        self.points[a].distance(self.points[b])
    }

    /// The distance between their homes.
    #[must_use]
    pub fn usual_length(&self, a: usize, b: usize) -> f64 {
        self.homes[a].center().distance(self.homes[b].center())
    }

    /// The distance from a node's point to its home.
    #[must_use]
    pub fn displacement(&self, node: usize) -> f64 {
        self.points[node].distance(self.homes[node].center())
    }
}
