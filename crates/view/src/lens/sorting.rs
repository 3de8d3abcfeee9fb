//! The latest events of a space-time diagram, sorted by one kind of clock.

use super::comparison::Clock;

/// All clocks, in the order in which their sortings are shown.
pub const CLOCKS: [Clock; 4] = [Clock::Wall, Clock::Lamport, Clock::Hybrid, Clock::Vector];

/// The order that one clock gives to a few events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sorting {
    /// The clock.
    pub clock: Clock,
    /// The events, earliest timestamp first.
    pub events: Vec<SortedEvent>,
    /// Whether the timestamps contradict happened-before.
    pub is_wrong: bool,
    /// The result in a few words.
    pub verdict: &'static str,
}

/// An event in a [`Sorting`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SortedEvent {
    /// The event's index in the diagram.
    pub event: u32,
    /// The number of events directly before this one in the list that are concurrent with it according to the clock.
    pub concurrent_with: usize,
}
