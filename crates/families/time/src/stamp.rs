//! Process ids, event ids and timestamps, shared by the labs on logical clocks and vector clocks.

use algorithms::clocks::{Hybrid, LamportClock, VectorClock};
use sim::{Fx, NodeId, Protocol};

/// A process id is its machine's id, plus this stride for each restart of that machine.
pub const INCARNATION_STRIDE: u32 = 4_096;

/// Returns the id of the booting process.
///
/// A crash wipes the clocks, so each restart gets a new id. If two incarnations shared an entry in the vector clocks,
/// their events would be mixed up.
pub fn process_id<P: Protocol>(fx: &Fx<'_, P>) -> NodeId {
    NodeId(fx.me().0 % INCARNATION_STRIDE + fx.incarnation() * INCARNATION_STRIDE)
}

/// Returns the machine that a process runs on.
pub const fn machine_of(process: NodeId) -> NodeId {
    NodeId(process.0 % INCARNATION_STRIDE)
}

/// Returns the suffix of a process's name: a prime if its machine has restarted, as in `n1′`.
pub const fn restart_suffix(process: NodeId) -> &'static str {
    if process.0 >= INCARNATION_STRIDE { "′" } else { "" }
}

/// An event's unique id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EventId {
    pub process: NodeId,
    /// The event's position among the events of its process, from 1.
    pub number: u64,
}

impl EventId {
    /// Returns the machine on which the event happened.
    pub const fn machine(self) -> NodeId {
        machine_of(self.process)
    }
}

/// An event and its four timestamps.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Stamp {
    pub event: EventId,
    pub wall_us: u64,
    pub lamport: LamportClock,
    pub vector: VectorClock,
    pub hybrid: Hybrid,
}
