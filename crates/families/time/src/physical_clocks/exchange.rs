//! The exchange of a time request and its reply, which Cristian, Berkeley and NTP share.
//!
//! ```text
//! requester   T1 \             / T4
//!                 \           /
//! responder        T2 ----- T3
//! ```
//!
//! The requester is a client in Cristian and NTP, and the coordinator in Berkeley.

use sim::{Fx, NodeId, bug};

use super::clock::difference_us;
use super::cristian::measure_cristian;
use super::discipline::Sample;
use super::messages::TimeReply;
use super::ntp::measure_ntp;
use super::{HardwareClock, Msg, Node, Note, SERVER, Scheme, Timer};

/// The timeout of a time request, in µs.
pub const TIMEOUT_US: u64 = 1_000_000;

/// The maximum number of requests that a node processes at once. Further requests are dropped.
const SERVING_MAX: usize = 64;

/// The four timestamps of an exchange, read from the requester's and the responder's hardware clocks.
#[derive(Clone, Copy, Debug)]
pub struct Timestamps {
    /// The request leaves the requester.
    pub t1_us: u64,
    /// The request arrives at the responder.
    pub t2_us: u64,
    /// The reply leaves the responder.
    pub t3_us: u64,
    /// The reply arrives at the requester.
    pub t4_us: u64,
}

/// The cause of a poll.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PollTrigger {
    /// The poll timer. The poll is skipped while requests are pending and have not timed out.
    Timer,
    /// A user's request. Pending requests are abandoned.
    User,
}

/// A request that awaits its reply.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingRequest {
    peer: NodeId,
    nonce: u64,
    /// The send time (T1).
    sent_us: u64,
    /// The counter at the send time, in µs.
    started_us: u64,
}

/// A request that is being processed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ServedRequest {
    /// Identifies the request's timer.
    seq: u64,
    requester: NodeId,
    nonce: u64,
    /// The arrival time (T2).
    received_us: u64,
}

/// The requester's side.
impl Node {
    /// Cristian and NTP: if a new poll may start, abandons any pending request and asks the server for the time.
    pub(super) fn poll_server(&mut self, trigger: PollTrigger, hardware: HardwareClock, fx: &mut Fx<'_, Self>) {
        if self.may_poll(trigger, hardware) {
            self.abandon_requests(fx);
            self.send_time_request(SERVER, hardware, fx);
        }
    }

    /// Whether a new poll may start. A user's poll always may. A periodic poll is skipped while the oldest pending
    /// request has not timed out.
    pub(super) fn may_poll(&self, trigger: PollTrigger, hardware: HardwareClock) -> bool {
        let oldest_us = self.pending.iter().map(|request| request.started_us).min();
        trigger == PollTrigger::User
            || oldest_us.is_none_or(|oldest_us| hardware.counter_us.saturating_sub(oldest_us) >= TIMEOUT_US)
    }

    /// Gives up on all pending requests.
    pub(super) fn abandon_requests(&mut self, fx: &mut Fx<'_, Self>) {
        for request in std::mem::take(&mut self.pending) {
            self.timeouts += 1;
            fx.note(Note::Unanswered(request.peer));
        }
    }

    /// Records T1, and sends a time request.
    pub(super) fn send_time_request(&mut self, peer: NodeId, hardware: HardwareClock, fx: &mut Fx<'_, Self>) {
        let nonce = Self::draw_nonce(fx);
        self.pending.push(PendingRequest { peer, nonce, sent_us: hardware.time_us(), started_us: hardware.counter_us });
        self.enqueue(peer, Msg::TimeRequest { nonce }, fx);
    }

    /// Records T4, and measures the responder's offset.
    pub(super) fn on_time_reply(
        &mut self,
        from: NodeId,
        reply: TimeReply,
        hardware: HardwareClock,
        fx: &mut Fx<'_, Self>,
    ) {
        // Ignore duplicate and late replies.
        let is_match = |request: &PendingRequest| request.peer == from && request.nonce == reply.nonce;
        let Some(index) = self.pending.iter().position(is_match) else { return };
        let request = self.pending.remove(index);

        let times = Timestamps {
            t1_us: request.sent_us,
            t2_us: reply.received_us,
            t3_us: reply.sent_us,
            t4_us: hardware.time_us(),
        };
        let mut measured = match fx.config().scheme {
            Scheme::Cristian => measure_cristian(times, fx.config()),
            Scheme::Berkeley | Scheme::Ntp | Scheme::Ptp => measure_ntp(times),
        };
        if bug!(fx, ignores_delay) {
            // The reading is used as if it had taken no time to arrive.
            measured.offset_us = difference_us(times.t3_us, times.t4_us);
        }

        let started_us = request.started_us;
        if self.round.is_some() {
            self.collect_reading(from, reply, measured, started_us, hardware, fx);
        } else {
            let sample = Sample { measured, server_correction: reply.correction, started_us, sync_nonce: None };
            self.apply_sample(sample, hardware, fx);
        }
    }
}

/// The responder's side.
impl Node {
    /// Records T2, and replies after the processing time.
    pub(super) fn on_time_request(&mut self, from: NodeId, nonce: u64, hardware: HardwareClock, fx: &mut Fx<'_, Self>) {
        if from == SERVER {
            self.remember_poll(nonce, hardware);
        }

        let seq = self.next_seq();
        let request = ServedRequest { seq, requester: from, nonce, received_us: hardware.time_us() };
        let processing_us = fx.config().processing_us;
        if processing_us == 0 {
            self.send_time_reply(request, hardware, fx);
        } else if self.serving.len() < SERVING_MAX {
            self.serving.push(request);
            fx.set_timer(Timer::Serve(seq), processing_us);
        }
    }

    /// Replies to a request whose processing time is over.
    pub(super) fn on_request_processed(&mut self, seq: u64, fx: &mut Fx<'_, Self>) {
        let hardware = self.read_clock(fx);
        if let Some(index) = self.serving.iter().position(|request| request.seq == seq) {
            let request = self.serving.remove(index);
            self.send_time_reply(request, hardware, fx);
        }
    }

    /// Records T3, and sends the reply.
    fn send_time_reply(&mut self, request: ServedRequest, hardware: HardwareClock, fx: &mut Fx<'_, Self>) {
        let reply = TimeReply {
            nonce: request.nonce,
            received_us: request.received_us,
            sent_us: hardware.time_us(),
            correction: self.correction(hardware),
        };
        self.enqueue(request.requester, Msg::TimeReply(reply), fx);
    }
}
