//! The state of a load generator.

use algorithms::traffic::{Arrivals, random};
use sim::{Fx, Protocol};

use super::DRAW_ARRIVAL;

/// The number of clients that share the load.
pub(crate) const CLIENTS: u32 = 3;

/// One client's arrival process.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Source {
    /// The number of gaps drawn so far.
    gaps: u64,
    /// The remainder of rounding to µs. It carries over, so that high rates stay exact.
    rest_ns: u64,
}

impl Source {
    /// Returns the time until the next request, given the total rate of all clients. With constant arrivals the clients take
    /// turns, and `turn` is this client's, from 1.
    pub fn gap_us<P: Protocol>(&mut self, arrivals: Arrivals, per_s: u64, turn: u32, fx: &mut Fx<'_, P>) -> u64 {
        let every_ns = 1_000_000_000 / per_s.max(1);
        let gap_ns = match (arrivals, self.gaps) {
            (Arrivals::Constant, 0) => every_ns * u64::from(turn),
            _ => arrivals.gap_us(every_ns * u64::from(CLIENTS), self.gaps, random(DRAW_ARRIVAL, fx)),
        };
        self.gaps += 1;
        let gap_ns = gap_ns.saturating_add(self.rest_ns);
        self.rest_ns = gap_ns % 1_000;
        gap_ns / 1_000
    }
}

/// An open-loop client. `answered` includes errors.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Client {
    pub source: Source,
    pub sent: u64,
    pub answered: u64,
}
