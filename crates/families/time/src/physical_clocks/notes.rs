//! The notes that a node emits for the oracle and the narration.

use algorithms::physical_clocks::Measured;
use sim::{Named, NodeId};

/// A node's report of a measurement, a correction or a fault.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
pub enum Note {
    /// The node measured the offset of a peer's hardware clock.
    Measured {
        peer: NodeId,
        measured: Measured,
        /// The duration of the exchange by the local clock, in µs.
        elapsed_us: u64,
        /// PTP: the nonce of the sync. `elapsed_us` counts from the sync's arrival, not from its departure.
        sync_nonce: Option<u64>,
        /// The software clock's lag behind the peer's, according to this sample alone, in µs.
        behind_us: i64,
        /// Whether the filter selected this sample.
        is_selected: bool,
    },
    /// The node started to slew its clock by this many µs.
    Slewing(i64),
    /// The node stepped its clock by this many µs.
    Stepped(i64),
    /// A request to this peer timed out or was abandoned.
    Unanswered(NodeId),
    /// The hardware clock was set by this many µs, which invalidates all samples.
    ClockSet(i64),
}
