//! The messages, timers and operations of a node.

use sim::{Named, Operation};

use super::Correction;

/// A message. Timestamps are readings of hardware clocks, in µs. A `nonce` matches the messages of one exchange.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
pub enum Msg {
    /// Cristian, Berkeley and NTP: a request for the time.
    TimeRequest { nonce: u64 },
    /// Cristian, Berkeley and NTP: the reply to a time request.
    TimeReply(TimeReply),
    /// Berkeley: the coordinator's correction for a client.
    Adjust(Adjustment),
    /// PTP: the start of an exchange. The client timestamps its arrival.
    Sync { nonce: u64 },
    /// PTP: the time at which the sync really left, and the master's correction.
    FollowUp { nonce: u64, sync_sent_us: u64, correction: Correction },
    /// PTP: the client's request to measure the path to the master.
    DelayRequest { nonce: u64 },
    /// PTP: the time at which the delay request arrived.
    DelayResponse { nonce: u64, received_us: u64 },
}

/// The reply to a time request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct TimeReply {
    pub nonce: u64,
    /// The request's arrival time (T2).
    pub received_us: u64,
    /// The reply's send time (T3).
    pub sent_us: u64,
    /// The sender's correction.
    pub correction: Correction,
}

/// The result of a Berkeley round for one client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Adjustment {
    /// The nonce of the round's time request.
    pub nonce: u64,
    /// The client's new total correction, in µs.
    pub target_us: i64,
    /// The round trip of the time request, in µs.
    pub delay_us: u64,
    /// The amount that the coordinator has left to slew, in µs.
    pub server_slew_us: u64,
}

/// The timers of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
pub enum Timer {
    /// The next poll is due.
    Poll,
    /// The request with this sequence number has been processed.
    Serve(u64),
    /// The queued message with this sequence number leaves the operating system.
    #[named("leave")]
    Transmit(u64),
}

/// A user's request to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
pub enum Op {
    /// Poll now.
    Poll,
}

/// The result of an [`Op`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Ret {
    /// The node has started an exchange.
    Polled,
    /// In the current scheme, other nodes start the exchanges.
    NotPoller,
}

/// Nodes store nothing on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
pub enum Cell {}
