//! An open-loop client: it sends requests at a set rate, whether or not earlier ones have been answered.

use sim::{Actor, Disk, Fx, Named, NodeId, Protocol, RequestId, Set};

use super::{DRAW_ARRIVAL, Embeds, Provides, Rpc, RpcId};
use crate::traffic::{Arrivals, Outcome, random};

/// The settings of a [`LoadGenerator`]. They are read for each request, so they can change during a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LoadConfig {
    /// The node that gets the requests.
    pub target: NodeId,
    /// The arrival process.
    pub arrivals: Arrivals,
    /// The mean time between this client's requests, in µs; 0 stops the load.
    pub interval_us: u64,
    /// The timeout for each request, in µs.
    pub timeout_us: u64,
}

/// The timers of a [`LoadGenerator`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
pub enum LoadTimer {
    /// The next request is due.
    NextRequest,
    /// A request has had no response in time.
    Timeout(RpcId),
}

/// The start and the end of each request. [`RequestStats`](super::RequestStats) counts them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
pub enum LoadNote {
    /// The client sent a request.
    Sent(RpcId),
    /// A request ended. The note is named after the outcome.
    #[named(outcome.name())]
    Ended {
        /// The request.
        id: RpcId,
        /// Its response, or [`Outcome::TimedOut`].
        outcome: Outcome,
    },
}

/// An open-loop client. Every request ends exactly once, with its first response or a timeout, unless the client
/// crashes. Any operation submitted to this node triggers one extra request, outside the schedule.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LoadGenerator {
    sent: u64,
    /// The number of arrivals scheduled so far. Extra requests do not count.
    arrivals: u64,
    pending: Set<RpcId>,
    last_outcome: Option<Outcome>,
}

impl LoadGenerator {
    /// Returns the number of requests that wait for a response.
    #[must_use]
    pub fn pending(&self) -> usize {
        self.pending.len()
    }

    /// Returns the outcome of the request that ended last.
    #[must_use]
    pub const fn last_outcome(&self) -> Option<Outcome> {
        self.last_outcome
    }

    /// Returns the value for [`Protocol::load_timer`], which restarts the load when the interval is raised from 0.
    #[must_use]
    pub fn load_timer<T: From<LoadTimer>>(config: LoadConfig) -> Option<(T, u64)> {
        (config.interval_us > 0).then(|| (LoadTimer::NextRequest.into(), config.interval_us))
    }
}

/// The protocols that a [`LoadGenerator`] can run in.
pub trait HasLoad:
    Protocol<Config: Provides<LoadConfig>, Msg: Embeds<Rpc>, Timer: Embeds<LoadTimer>, Note: Embeds<LoadNote>>
{
}

impl<P> HasLoad for P where
    P: Protocol<Config: Provides<LoadConfig>, Msg: Embeds<Rpc>, Timer: Embeds<LoadTimer>, Note: Embeds<LoadNote>>
{
}

impl<P: HasLoad> Actor<P> for LoadGenerator {
    fn boot(_: &Disk<P>, fx: &mut Fx<'_, P>) -> Self {
        let mut client = Self::default();
        client.schedule_next_request(fx);
        client
    }

    fn on_message(&mut self, _: NodeId, msg: P::Msg, fx: &mut Fx<'_, P>) {
        if let Some(&Rpc::Response(id, outcome)) = msg.embedded() {
            self.end_request(id, outcome, fx);
        }
    }

    fn on_timer(&mut self, timer: P::Timer, fx: &mut Fx<'_, P>) {
        match timer.embedded() {
            Some(LoadTimer::NextRequest) if settings(fx).interval_us > 0 => {
                self.send_request(fx);
                self.schedule_next_request(fx);
            }
            Some(&LoadTimer::Timeout(id)) => self.end_request(id, Outcome::TimedOut, fx),
            Some(LoadTimer::NextRequest) | None => {}
        }
    }

    fn on_request(&mut self, _: RequestId, _: P::Op, fx: &mut Fx<'_, P>) {
        self.send_request(fx);
    }
}

impl LoadGenerator {
    fn schedule_next_request<P: HasLoad>(&mut self, fx: &mut Fx<'_, P>) {
        let config = settings(fx);
        if config.interval_us > 0 {
            let gap_us = config.arrivals.gap_us(config.interval_us, self.arrivals, random(DRAW_ARRIVAL, fx));
            self.arrivals += 1;
            fx.set_timer(LoadTimer::NextRequest.into(), gap_us);
        }
    }

    fn send_request<P: HasLoad>(&mut self, fx: &mut Fx<'_, P>) {
        let config = settings(fx);
        self.sent += 1;
        let id = RpcId { client: fx.me(), incarnation: fx.incarnation(), number: self.sent };
        self.pending.insert(id);

        fx.send(config.target, Rpc::Request(id).into());
        fx.set_timer(LoadTimer::Timeout(id).into(), config.timeout_us);
        fx.note(LoadNote::Sent(id).into());
    }

    fn end_request<P: HasLoad>(&mut self, id: RpcId, outcome: Outcome, fx: &mut Fx<'_, P>) {
        // Late and duplicate responses are ignored.
        if self.pending.remove(&id) {
            self.last_outcome = Some(outcome);
            fx.cancel_timer(LoadTimer::Timeout(id).into());
            fx.note(LoadNote::Ended { id, outcome }.into());
        }
    }
}

fn settings<P: HasLoad>(fx: &Fx<'_, P>) -> LoadConfig {
    fx.config().settings(fx.me())
}
