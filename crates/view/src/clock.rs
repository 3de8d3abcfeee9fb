//! The kinds of clock that can order events.

/// A kind of clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Clock {
    /// The machine's wall clock.
    Wall,
    /// A Lamport clock.
    Lamport,
    /// A vector clock.
    Vector,
    /// A hybrid logical clock.
    Hybrid,
}

impl Clock {
    /// The clock's name, as used in sentences.
    #[must_use]
    pub const fn title(self) -> &'static str {
        match self {
            Self::Wall => "wall",
            Self::Lamport => "Lamport",
            Self::Vector => "vector",
            Self::Hybrid => "hybrid",
        }
    }
}
