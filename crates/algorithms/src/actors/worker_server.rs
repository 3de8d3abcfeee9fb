//! A server with a fixed number of workers and a bounded FIFO queue.

use sim::{Actor, Disk, Fx, Named, NodeId, Protocol, RequestId};

use super::{DRAW_SERVICE, Embeds, Provides, Rpc, RpcId};
use crate::traffic::{Call, Discipline, Outcome, Pool, Service, random};

/// The settings of a [`WorkerServer`]. `workers` and `queue_limit` are read at boot, the others for each request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServerConfig {
    /// The number of requests that the server handles concurrently.
    pub workers: u32,
    /// The maximum number of requests that wait for a worker.
    pub queue_limit: u32,
    /// The distribution of service times.
    pub service: Service,
    /// The mean service time, in µs.
    pub service_us: u64,
}

/// The timers of a [`WorkerServer`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
pub enum ServerTimer {
    /// A worker has finished the job with this number.
    Done(u64),
}

/// A request at a [`WorkerServer`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Job {
    /// The arrival's sequence number. A duplicate of a request is a separate job.
    pub number: u64,
    /// The request.
    pub request: RpcId,
    /// The sender, which gets the response: the client or a proxy.
    pub from: NodeId,
    /// The arrival time on the server's monotonic clock, in µs.
    pub arrived_us: u64,
}

/// Serves requests in order of arrival, and rejects them at once when the queue is full. A crash loses all its jobs.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct WorkerServer {
    pool: Pool<Job>,
    arrivals: u64,
}

impl WorkerServer {
    /// Returns the running and the queued jobs.
    #[must_use]
    pub const fn pool(&self) -> &Pool<Job> {
        &self.pool
    }

    fn dispatch<P>(&mut self, fx: &mut Fx<'_, P>)
    where
        P: Protocol<Config: Provides<ServerConfig>, Timer: Embeds<ServerTimer>>,
    {
        let config = fx.config().settings(fx.me());
        while let Some(job) = self.pool.start() {
            let service_us = config.service.time_us(config.service_us, random(DRAW_SERVICE, fx));
            fx.set_timer(ServerTimer::Done(job.id.number).into(), service_us);
        }
    }
}

impl<P> Actor<P> for WorkerServer
where
    P: Protocol<Config: Provides<ServerConfig>, Msg: Embeds<Rpc>, Timer: Embeds<ServerTimer>>,
{
    fn boot(_: &Disk<P>, fx: &mut Fx<'_, P>) -> Self {
        let ServerConfig { workers, queue_limit, .. } = fx.config().settings(fx.me());
        Self { pool: Pool::new(workers as usize, Discipline::Fifo, queue_limit as usize), arrivals: 0 }
    }

    fn on_message(&mut self, from: NodeId, msg: P::Msg, fx: &mut Fx<'_, P>) {
        let Some(&Rpc::Request(request)) = msg.embedded() else { return };

        self.arrivals += 1;
        let job = Job { number: self.arrivals, request, from, arrived_us: fx.monotonic_us() };
        if self.pool.submit(Call::new(job)) {
            self.dispatch(fx);
        } else {
            fx.send(from, Rpc::Response(request, Outcome::Rejected).into());
        }
    }

    fn on_timer(&mut self, timer: P::Timer, fx: &mut Fx<'_, P>) {
        let Some(&ServerTimer::Done(number)) = timer.embedded() else { return };
        let Some(job) = self.pool.running().iter().map(|call| call.id).find(|job| job.number == number) else { return };

        self.pool.end(&job);
        fx.send(job.from, Rpc::Response(job.request, Outcome::Succeeded).into());
        self.dispatch(fx);
    }

    fn on_request(&mut self, _: RequestId, _: P::Op, _: &mut Fx<'_, P>) {}
}
