//! A node: its state, and its handlers for messages, timers and requests.
//!
//! The scheme can change during a run, so every node has the state of all four schemes.

use algorithms::physical_clocks::{Filter, Slewed};
use sim::{Disk, Fx, LinkProfile, NodeId, ParamKey, Params, Protocol, RequestId};

use super::berkeley::{ClientReading, LastPoll};
use super::config::{TOWARDS_MS, towards_server};
use super::discipline::SelectedSample;
use super::exchange::{PendingRequest, PollTrigger, ServedRequest};
use super::outbox::QueuedMessage;
use super::ptp::PtpExchange;
use super::{Cell, Config, Msg, Note, Op, Ret, Scheme, Timer};

// RNG stream ids.
const DRAW_PHASE: u32 = 1;
const DRAW_NONCE: u32 = 2;
pub const DRAW_QUEUEING: u32 = 3;

/// The state of the time server or of a client. All of it is lost in a crash.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Node {
    pub me: NodeId,
    /// The hardware clock's base at the last reading. A change means that the clock was set.
    pub base_us: i64,
    /// The correction that turns the hardware clock into the software clock.
    pub clock: Slewed,
    /// NTP: the last eight samples.
    pub filter: Filter,
    /// The sample that the clock was last corrected by, if any.
    pub selected: Option<SelectedSample>,
    /// The time requests that await a reply.
    pub pending: Vec<PendingRequest>,
    /// Berkeley, at the coordinator: the readings of the current round, if one is open.
    pub round: Option<Vec<ClientReading>>,
    /// Berkeley, at a client: the request whose correction is still to come.
    pub last_poll: Option<LastPoll>,
    /// PTP, at a client: the current exchange.
    pub ptp: PtpExchange,
    /// The time requests that are being processed.
    pub serving: Vec<ServedRequest>,
    /// The messages that wait in the operating system.
    pub outbox: Vec<QueuedMessage>,
    /// The last sequence number of a served request or queued message.
    last_seq: u64,
    /// The number of requests that timed out or were abandoned.
    pub timeouts: u64,
}

impl Protocol for Node {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(_: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        let config = fx.config();
        let me = fx.me();

        // A random phase keeps the nodes from polling at the same moment.
        let phase_us = fx.draw(DRAW_PHASE, 1, config.poll_us.max(1));
        fx.set_timer(Timer::Poll, phase_us);

        Self {
            me,
            base_us: config.hardware_clock(me, fx.monotonic_us(), fx.signed_wall_us()).base_us,
            clock: Slewed::default(),
            filter: Filter::default(),
            selected: None,
            pending: Vec::new(),
            round: None,
            last_poll: None,
            ptp: PtpExchange::default(),
            serving: Vec::new(),
            outbox: Vec::new(),
            last_seq: 0,
            timeouts: 0,
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Self>) {
        let hardware = self.read_clock(fx);
        match msg {
            Msg::TimeRequest { nonce } => self.on_time_request(from, nonce, hardware, fx),
            Msg::TimeReply(reply) => self.on_time_reply(from, reply, hardware, fx),
            Msg::Adjust(adjustment) => self.on_adjust(adjustment, hardware, fx),
            Msg::Sync { nonce } => self.on_sync(nonce, hardware, fx),
            Msg::FollowUp { nonce, sync_sent_us, correction } => self.on_follow_up(nonce, sync_sent_us, correction, fx),
            Msg::DelayRequest { nonce } => self.on_delay_request(from, nonce, hardware, fx),
            Msg::DelayResponse { nonce, received_us } => self.on_delay_response(nonce, received_us, hardware, fx),
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Self>) {
        match timer {
            Timer::Poll => {
                fx.set_timer(Timer::Poll, fx.config().poll_us.max(1));
                self.poll(PollTrigger::Timer, fx);
            }
            Timer::Serve(seq) => self.on_request_processed(seq, fx),
            Timer::Transmit(seq) => self.on_transmit_timer(seq, fx),
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        let ret = match op {
            Op::Poll => self.poll(PollTrigger::User, fx),
        };
        fx.reply(id, ret);
    }

    fn set(config: &mut Config, link: &mut LinkProfile, key: ParamKey, value: (u64, u64)) {
        if key == TOWARDS_MS {
            link.towards = towards_server(value.0 * 1_000);
        } else {
            config.set(key, value);
        }
    }
}

impl Node {
    /// Starts an exchange, if that is this node's job in the current scheme.
    fn poll(&mut self, trigger: PollTrigger, fx: &mut Fx<'_, Self>) -> Ret {
        let hardware = self.read_clock(fx);
        let scheme = fx.config().scheme;
        if !scheme.is_poller(self.me) {
            return Ret::NotPoller;
        }

        match scheme {
            Scheme::Cristian | Scheme::Ntp => self.poll_server(trigger, hardware, fx),
            Scheme::Berkeley => self.start_round(trigger, hardware, fx),
            Scheme::Ptp => self.send_syncs(fx),
        }
        Ret::Polled
    }

    /// Returns a random id for an exchange.
    pub(super) fn draw_nonce(fx: &mut Fx<'_, Self>) -> u64 {
        fx.draw(DRAW_NONCE, 1, u64::from(u32::MAX))
    }

    /// Returns a new sequence number, which identifies a timer.
    pub(super) const fn next_seq(&mut self) -> u64 {
        self.last_seq += 1;
        self.last_seq
    }
}
