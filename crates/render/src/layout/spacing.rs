//! The free space between the parts of a scene.

/// Distances in stage units.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Spacing {
    /// The least space between neighbors in a tier.
    pub neighbors: f64,
    /// The least space between two rows of cards.
    pub rows: f64,
    /// The space that is added between the edge of a side's box and its nodes.
    pub inset: f64,
}

impl Spacing {
    /// A window has a fixed size, and has to show all of a lab.
    pub const TIGHT: Self = Self { neighbors: 6.0, rows: 14.0, inset: 0.0 };
    /// A still can grow.
    pub const ROOMY: Self = Self { neighbors: 20.0, rows: 44.0, inset: 9.0 };
}

impl Default for Spacing {
    fn default() -> Self {
        Self::TIGHT
    }
}
