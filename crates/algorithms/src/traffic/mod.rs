//! Building blocks for request traffic: arrivals, service times, queues, worker pools, retries, circuit breakers and
//! load balancers. They are plain types that need no cluster.
//!
//! The caller passes in the time, in µs, and sets the timers. It also supplies the randomness: 32 uniformly distributed
//! bits per draw, such as those from [`random`]. All arithmetic uses integers, so results are the same on every
//! machine.
//!
//! Left out: rate limiters, adding servers to a running balancer, and breakers that open on a failure rate.

pub mod arrivals;
pub mod backoff;
pub mod balance;
pub mod breaker;
pub mod budget;
pub mod histogram;
pub mod pool;
pub mod queue;
pub mod service;
pub mod usage;

pub use arrivals::Arrivals;
pub use backoff::{Backoff, Jitter};
pub use balance::{Balancer, Policy};
pub use breaker::Breaker;
pub use budget::Budget;
pub use histogram::Histogram;
pub use pool::Pool;
pub use queue::{Call, Discipline, Queue};
pub use service::Service;
pub use usage::Usage;

use sim::{Fx, Named, Protocol};

/// The outcome of a call, as its caller sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
pub enum Outcome {
    /// The call got a successful response.
    Succeeded,
    /// The call got an error response.
    Failed,
    /// No response arrived in time.
    TimedOut,
    /// The caller stopped waiting for the response.
    Cancelled,
    /// The call was never started, because a queue was full or a circuit breaker was open.
    Rejected,
}

/// Draws the 32 random bits for one decision.
pub fn random<P: Protocol>(purpose: u32, fx: &mut Fx<'_, P>) -> u32 {
    fx.draw(purpose, 0, u64::from(u32::MAX)) as u32
}

/// Maps 32 random bits uniformly onto `low..=high`.
fn between(random: u32, low: u64, high: u64) -> u64 {
    low + (((u128::from(high - low) + 1) * u128::from(random)) >> 32) as u64
}
