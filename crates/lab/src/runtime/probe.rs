//! A run of a user's system that only moves forward, for the search for single faults.
//!
//! It has the same steps and digests as a session. It keeps no keyframes, scene or ledger, so it is faster and its memory stays small.

use std::ops::Range;

use serde_json::Value;
use sim::Stamped;
use view::lens::system::System;

use crate::input::error::InputError;
use crate::runtime::state::End;

/// A question for [`Lab::query`](crate::definition::Lab::query). The answer is a `Box<dyn Probe>` of the same run, at time 0 and without commands.
#[derive(Clone, Copy, Debug)]
pub struct OpenProbe;

/// A run that only moves forward.
pub trait Probe {
    /// Replaces the commands. Those that have been applied must stay the same.
    fn set_commands(&mut self, commands: &[Stamped<Value>]) -> Result<(), InputError>;
    /// Executes everything before a time, so that a command can still be added at that time.
    fn run_before(&mut self, time_us: u64);
    /// Returns the present point of the run.
    fn end(&self) -> End;
    /// Returns the first step from the first command on at which a user's objective was missed. Without commands, any step counts.
    fn first_miss(&self) -> Option<End>;

    fn system(&self) -> System;
    fn objectives(&self) -> Vec<Objective>;
    /// Whether the caches have had time to fill, and autoscaling to act.
    fn is_warm(&self) -> bool;
    fn sample(&self) -> Sample;
    /// Returns the results so far of the requests that a component started in a period, in whole seconds. Only clients start any.
    fn requests(&self, component: usize, period_s: Range<usize>) -> Requests;
}

/// An objective of a client or a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Objective {
    pub name: &'static str,
    /// The index of the component that it is about.
    pub component: usize,
    /// Whether it stands in for the success objective of a client that has none.
    pub is_assumed: bool,
    /// The length of the sliding window.
    pub window_us: u64,
    /// The time after which a request that is still open counts as bad.
    pub patience_us: u64,
    /// The allowed share of bad results.
    pub allowed_ppm: u64,
}

/// An objective's results since the start of the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    pub judged: u64,
    pub bad: u64,
    /// The time at which the latest bad result failed or became too late.
    pub latest_bad_us: Option<u64>,
    /// The end of the latest missed window, and its bad results.
    pub latest_miss: Option<(u64, u64)>,
}

/// The figures of one moment.
#[derive(Clone, Debug, Default)]
pub struct Sample {
    /// By component.
    pub loads: Vec<Load>,
    /// By objective.
    pub totals: Vec<Totals>,
}

/// The totals of a component's replicas, and the work that they hold.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Load {
    pub received: u64,
    /// The requests that were answered and not refused, or the messages that a queue has delivered.
    pub processed: u64,
    /// For a queue, these are its deliveries.
    pub succeeded: u64,
    /// The open requests, and a queue's messages.
    pub held: u64,
    /// Those that wait for a worker or in a connection pool, and a queue's messages.
    pub queued: u64,
    /// The calls that wait in a connection pool.
    pub pooled: u64,
    /// The messages that a queue is delivering.
    pub deliveries: u64,
    /// The open requests that are far older than a healthy one gets.
    pub overdue: u64,
    /// The places under a limit that overdue work takes: workers, bounded queues and bulkheads.
    pub clogged: u64,
    /// The start of the oldest open request.
    pub oldest_us: Option<u64>,
    /// Whether a replica holds more than half of the requests that the simulator allows.
    pub is_near_limit: bool,
}

/// The results of some requests of a client.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Requests {
    pub sent: u64,
    /// Those that have not succeeded within their deadline.
    pub failed: u64,
    /// The successes that took longer than the client's latency objective.
    pub slow: u64,
    /// The successes that lack the result of an optional call.
    pub degraded: u64,
}
