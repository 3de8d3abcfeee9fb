//! A comparison of two events in a space-time diagram: their order according to each clock.

use super::space_time::Relation;
pub use crate::clock::Clock;

/// The order of two events according to each clock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// The event that the user picked first.
    pub first: ComparedEvent,
    /// The event that the user picked second.
    pub second: ComparedEvent,
    /// The true causal relation of the first event to the second.
    pub relation: Relation,
    /// The verdict of each available clock.
    pub clocks: Vec<ClockVerdict>,
    /// Both events' vector timestamps, one entry per process. Empty without vector clocks.
    pub components: Vec<Component>,
    /// A sentence that explains the relation.
    pub sentence: String,
    /// A causal path from the earlier event to the later one. Empty for concurrent events.
    pub chain: Vec<u32>,
}

/// One of the two compared events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ComparedEvent {
    /// The event's index in the diagram.
    pub event: u32,
    /// The name of the event's process.
    pub process: String,
    /// A label of one or two words.
    pub label: String,
}

/// One clock's verdict on the order of two events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClockVerdict {
    /// The clock.
    pub clock: Clock,
    /// Both readings, such as `3 < 5` or `[2 0] ∥ [0 1]`.
    pub readings: String,
    /// The order that the readings imply for the first event, such as "before, by 10 ms".
    pub verdict: String,
    /// The accuracy of the verdict.
    pub accuracy: Accuracy,
    /// A short reason for the accuracy rating.
    pub why: String,
}

/// The accuracy of a clock's verdict, measured against the true causal order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Accuracy {
    /// The verdict is correct and complete.
    Exact,
    /// The verdict is not wrong, but does not determine the order.
    Inconclusive,
    /// The verdict is wrong.
    Wrong,
}

/// One process's entries in the two vector timestamps.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Component {
    /// The process.
    pub process: String,
    /// The number of this process's events that the first event knows of.
    pub first: u64,
    /// The number of this process's events that the second event knows of.
    pub second: u64,
}
