//! A generic client: it runs one operation at a time within a session, and retries the operation until it is answered.
//!
//! These are plain types from which a protocol builds its client role. They send no messages and set no timers on their
//! own, because only the protocol knows its messages, its servers and its timeouts. They handle the parts that are easy
//! to get wrong:
//!
//! - A late response to an old operation is never mistaken for a response to the current one.
//! - An operation keeps the same id across all its attempts.
//! - The queue of waiting operations is bounded.
//! - Each request is answered once.
//!
//! ```
//! # extern crate netsplit_algorithms as algorithms;
//! use algorithms::client::Client;
//! use sim::NodeId;
//!
//! // In `boot`. A real client draws its session id with `session(PURPOSE, fx)`.
//! let mut client = Client::<&str>::new(NodeId(3), 77);
//!
//! // In `on_request`, or when the workload's timer fires.
//! client.submit(None, "put x");
//!
//! // Start the next queued operation. The protocol then emits a note, sends the request and sets a timer.
//! let origin = client.start().unwrap();
//!
//! // In `on_timer`: send the request again, perhaps to another server.
//! client.retry();
//! assert_eq!(client.current.as_ref().unwrap().attempts, 2);
//!
//! // A response arrives. The protocol emits a note, replies and starts the next operation.
//! let job = client.finish(origin).unwrap();
//! # assert_eq!(job.op, "put x");
//!
//! // The response to the other attempt is ignored.
//! assert!(client.finish(origin).is_none());
//! ```
//!
//! A [`Workload`] decides when a client generates operations of its own. Checking the responses is the oracle's job:
//! see `check::clients`. To answer a retry without executing the operation twice, a service keeps the newest [`Origin`]
//! of each session together with its response (Ongaro's dissertation, §6.3).

use std::collections::VecDeque;

use sim::{Fx, NodeId, Protocol, RequestId};

/// The maximum number of queued operations per client.
const QUEUE_MAX: usize = 64;

/// The unique id of a client's operation. It stays unique across the client's restarts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Origin {
    /// The client.
    pub client: NodeId,
    /// The session id, drawn at random at each boot.
    pub session: u64,
    /// The operation's sequence number within the session, from 1.
    pub number: u64,
}

/// An operation in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Job<Op> {
    /// The external request to reply to, or `None` if the client generated the operation itself.
    pub request: Option<RequestId>,
    /// The operation.
    pub op: Op,
    /// The number of attempts so far, including the first.
    pub attempts: u32,
}

impl<Op> Job<Op> {
    /// Returns the server for the current attempt, in round-robin order, or `None` if there are no servers.
    #[must_use]
    pub fn turn(&self, servers: &[NodeId]) -> Option<NodeId> {
        let index = (self.attempts.wrapping_sub(1) as usize).checked_rem(servers.len())?;
        Some(servers[index])
    }
}

/// A client's session, its operation in progress and its queue of waiting operations.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client<Op> {
    me: NodeId,
    session: u64,
    number: u64,
    /// The operation in progress, if any.
    pub current: Option<Job<Op>>,
    queue: VecDeque<(Option<RequestId>, Op)>,
}

impl<Op> Client<Op> {
    /// Creates an idle client with a new session.
    #[must_use]
    pub const fn new(me: NodeId, session: u64) -> Self {
        Self { me, session, number: 0, current: None, queue: VecDeque::new() }
    }

    /// Returns the session id.
    #[must_use]
    pub const fn session(&self) -> u64 {
        self.session
    }

    /// Returns the number of operations started in this session.
    #[must_use]
    pub const fn number(&self) -> u64 {
        self.number
    }

    /// Returns the number of queued operations.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.queue.len()
    }

    /// Returns the id of the most recently started operation.
    #[must_use]
    pub const fn origin(&self) -> Origin {
        Origin { client: self.me, session: self.session, number: self.number }
    }

    /// Returns whether `origin` identifies the operation in progress.
    #[must_use]
    pub fn waits_for(&self, origin: Origin) -> bool {
        self.current.is_some() && origin == self.origin()
    }

    /// Queues an operation. Returns false if the queue is full.
    #[must_use]
    pub fn submit(&mut self, request: Option<RequestId>, op: Op) -> bool {
        let has_room = self.queue.len() < QUEUE_MAX;
        if has_room {
            self.queue.push_back((request, op));
        }
        has_room
    }

    /// Starts the next queued operation and returns its id. Returns `None` if an operation is already in progress or
    /// the queue is empty.
    pub fn start(&mut self) -> Option<Origin> {
        if self.current.is_some() {
            return None;
        }

        let (request, op) = self.queue.pop_front()?;
        self.number += 1;
        self.current = Some(Job { request, op, attempts: 1 });
        Some(self.origin())
    }

    /// Counts another attempt at the operation in progress, and returns the operation.
    pub fn retry(&mut self) -> Option<&Job<Op>> {
        let job = self.current.as_mut()?;
        job.attempts = job.attempts.saturating_add(1);
        Some(job)
    }

    /// Ends and returns the operation in progress if its id is `origin`.
    pub fn finish(&mut self, origin: Origin) -> Option<Job<Op>> {
        if self.waits_for(origin) { self.current.take() } else { None }
    }
}

/// Draws a session id from the RNG stream `purpose`. Call it when a client boots.
pub fn session<P: Protocol>(purpose: u32, fx: &mut Fx<'_, P>) -> u64 {
    fx.draw(purpose, 1, u64::from(u32::MAX))
}

/// The schedule on which a client generates operations. Each interval is drawn between 0.5 and 1.5 times the mean. A
/// mean of 0 turns the workload off.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Workload {
    /// A closed loop: a tick is skipped while an operation is in progress, so a slow service gets less load.
    Closed {
        /// The mean time between ticks, in µs.
        every_us: u64,
    },
    /// An open loop: operations arrive whether or not earlier ones were answered, so a slow service builds a backlog.
    Open {
        /// The mean time between ticks, in µs.
        every_us: u64,
    },
}

impl Workload {
    /// Sets the timer for the next tick, drawing the interval from the RNG stream `purpose`. Call this at boot and
    /// whenever the timer fires.
    pub fn arm<P: Protocol>(self, timer: P::Timer, purpose: u32, fx: &mut Fx<'_, P>) {
        let (Self::Closed { every_us } | Self::Open { every_us }) = self;
        if every_us > 0 {
            let after_us = fx.draw(purpose, every_us / 2, every_us + every_us / 2);
            fx.set_timer(timer, after_us);
        }
    }

    /// Returns whether the client should submit an operation on this tick.
    #[must_use]
    pub const fn asks<Op>(self, client: &Client<Op>) -> bool {
        match self {
            Self::Closed { .. } => client.current.is_none(),
            Self::Open { .. } => true,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn client() -> Client<u32> {
        Client::new(NodeId(2), 9)
    }

    #[test]
    fn operations_run_one_at_a_time_in_submission_order() {
        let mut client = client();
        assert!((0..3).all(|op| client.submit(None, op)));

        let mut done = Vec::new();
        while let Some(origin) = client.start() {
            assert_eq!(client.start(), None, "only one operation runs at a time");
            done.push((origin.number, client.finish(origin).unwrap().op));
        }

        assert_eq!(done, [(1, 0), (2, 1), (3, 2)]);
    }

    #[test]
    fn a_response_to_another_operation_is_ignored() {
        let mut client = client();
        assert!(client.submit(None, 1) && client.submit(None, 2));

        let first = client.start().unwrap();
        assert!(client.finish(Origin { session: 8, ..first }).is_none());
        assert!(client.finish(Origin { client: NodeId(1), ..first }).is_none());

        client.finish(first).unwrap();
        assert!(!client.waits_for(first), "no operation is in progress");

        let second = client.start().unwrap();
        assert!(client.finish(first).is_none() && client.finish(second).is_some());
    }

    #[test]
    fn a_full_queue_rejects_operations() {
        let mut client = client();
        assert_eq!((0..1_000).filter(|&op| client.submit(None, op)).count(), QUEUE_MAX);
        assert_eq!(client.waiting(), QUEUE_MAX);
    }

    #[test]
    fn retries_rotate_through_the_servers() {
        let mut client = client();
        assert!(client.submit(None, 1));
        client.start();

        let servers = [NodeId(4), NodeId(7), NodeId(1)];
        let mut targets = vec![client.current.as_ref().unwrap().turn(&servers)];
        targets.extend((0..3).map(|_| client.retry().unwrap().turn(&servers)));

        assert_eq!(targets, [4, 7, 1, 4].map(|node| Some(NodeId(node))));
        assert_eq!(client.retry().unwrap().turn(&[]), None);
    }

    #[test]
    fn a_closed_workload_waits_for_answers_and_an_open_one_does_not() {
        let mut client = client();
        let closed = Workload::Closed { every_us: 1 };
        let open = Workload::Open { every_us: 1 };
        assert!(closed.asks(&client) && open.asks(&client));

        assert!(client.submit(None, 1));
        client.start();
        assert!(!closed.asks(&client) && open.asks(&client));
    }
}
