//! Logical clocks as plain types: Lamport, vector, hybrid logical and matrix clocks, and dotted version vectors.
//!
//! An event a *happened before* b (a → b) if a precedes b in the same process, if a sends a message that b receives, or
//! by transitivity (Leslie Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", CACM 21(7),
//! 1978). Two distinct events are *concurrent* if neither happened before the other.
//!
//! A clock is *consistent* with causality if a → b implies C(a) < C(b). All clocks here are. It *characterizes*
//! causality if the converse holds too, as it does for vector clocks (Colin Fidge, "Timestamps in Message-Passing
//! Systems That Preserve the Partial Ordering", 1988; Friedemann Mattern, "Virtual Time and Global States of
//! Distributed Systems", 1989).
//!
//! A totally ordered clock cannot characterize causality. C(a) < C(b) only rules out b → a, so most concurrent pairs go
//! undetected. The exception is two distinct events with equal timestamps, which must be concurrent.
//!
//! The update rules are the usual ones:
//!
//! - On a local event, tick.
//! - On a send, tick and attach the new value to the message.
//! - On a receive, merge by taking the maximum, and then tick.
//!
//! Left out: interval tree clocks, plausible clocks, and compression of vectors on the wire.

mod causal;
mod dotted;
mod execution;
mod hybrid;
mod lamport;
mod matrix;
mod vector;

pub use causal::{Broadcast, CausalBuffer, Full};
pub use dotted::{Dot, Dotted, sync, update};
pub use execution::Execution;
pub use hybrid::{Hybrid, HybridClock};
pub use lamport::LamportClock;
pub use matrix::MatrixClock;
pub use vector::VectorClock;

/// The result of comparing two events or their timestamps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Order {
    /// The first precedes the second.
    Before,
    /// The second precedes the first.
    After,
    /// Both are the same. This must not be treated as `Before`, or a value would be replaced by its own copy.
    Equal,
    /// Neither precedes the other.
    Concurrent,
}

impl Order {
    /// Derives the order from whether `first ≤ second` and whether `second ≤ first`.
    #[must_use]
    pub const fn of(first_at_most: bool, second_at_most: bool) -> Self {
        match (first_at_most, second_at_most) {
            (true, true) => Self::Equal,
            (true, false) => Self::Before,
            (false, true) => Self::After,
            (false, false) => Self::Concurrent,
        }
    }

    /// Compares two totally ordered values. The result is never [`Order::Concurrent`].
    #[must_use]
    pub fn total<T: Ord>(first: &T, second: &T) -> Self {
        Self::of(first <= second, second <= first)
    }

    /// Returns the order with the operands swapped.
    #[must_use]
    pub const fn reversed(self) -> Self {
        match self {
            Self::Before => Self::After,
            Self::After => Self::Before,
            Self::Equal => Self::Equal,
            Self::Concurrent => Self::Concurrent,
        }
    }

    /// Returns the order's name in lowercase.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Before => "before",
            Self::After => "after",
            Self::Equal => "equal",
            Self::Concurrent => "concurrent",
        }
    }
}
