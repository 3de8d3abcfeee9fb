//! The events worth a callout, and their text. The text is in the past tense, so it stays true while it is shown.

use std::cmp::Ordering;

use lab::prelude::*;

use crate::clocks::lab::words::wall_ms;
use crate::stamp::Stamp;

/// The timestamps of an event that a callout quotes.
#[derive(Clone, Copy)]
pub struct Reading {
    node: NodeId,
    wall_ms: i64,
    lamport: u64,
}

impl Reading {
    /// Takes the timestamps from a stamp.
    pub const fn of(stamp: &Stamp) -> Self {
        Self { node: stamp.event.machine(), wall_ms: wall_ms(stamp.wall_us), lamport: stamp.lamport.0 }
    }
}

/// An observation about the clocks.
#[derive(Clone, Copy)]
pub enum Incident {
    /// The wall clocks agree with a message's direction.
    InOrder { sent: Reading, received: Reading },
    /// The wall clocks put a receive before its send.
    Reversed { sent: Reading, received: Reading },
    /// A person has replied to a question.
    Replied { question: Reading, reply: Reading },
    /// Neither of two events happened before the other.
    Concurrent(Reading, Reading),
    /// A wall clock has caught up with its hybrid clock.
    CaughtUp(Reading),
    /// A receive's Lamport timestamp is no larger than that of its cause.
    NotAdvanced { cause: u64, received: Reading },
    /// A receive overwrote entries of the vector clock.
    ForgotHistory(Reading),
    /// A process ordered an effect before its cause.
    EffectFirst { node: NodeId, cause: Reading, effect: Reading },
    /// A process ordered an event before itself.
    Duplicate(NodeId),
    /// A process wrongly reported two events as concurrent.
    FalseConflict(NodeId),
}

impl Incident {
    const BUG_RANK: u8 = 3;

    /// Returns the incident's priority. A callout gives way sooner to an incident of higher priority.
    pub const fn rank(&self) -> u8 {
        match self {
            Self::InOrder { .. } => 0,
            Self::Concurrent(..) | Self::CaughtUp(_) => 1,
            Self::Reversed { .. } | Self::Replied { .. } => 2,
            Self::NotAdvanced { .. }
            | Self::ForgotHistory(_)
            | Self::EffectFirst { .. }
            | Self::Duplicate(_)
            | Self::FalseConflict(_) => Self::BUG_RANK,
        }
    }

    /// Whether only a bug variant can cause this incident.
    pub const fn is_bug(&self) -> bool {
        self.rank() == Self::BUG_RANK
    }

    /// Builds the callout. `shows_lamport` says whether the diagram has Lamport timestamps beside its dots.
    pub fn finding(&self, names: &Names, shows_lamport: bool) -> Finding {
        let message = |sent: Reading, received: Reading| {
            let (from, to) = (names.of(sent.node), names.of(received.node));
            format!("{from} sent @{}, {to} received @{}.", sent.wall_ms, received.wall_ms)
        };

        match *self {
            Self::InOrder { sent, received } => {
                let text = format!("{} Only skew larger than the delay flips the order.", message(sent, received));
                Finding::at(received.node, "in-order", "The wall clocks got this one right.", text)
            }
            Self::Reversed { sent, received } => {
                let text = format!(
                    "{} Lamport clocks had it right: {} < {}.",
                    message(sent, received),
                    sent.lamport,
                    received.lamport
                );
                Finding::at(received.node, "reversed", "By wall clock, received before it was sent.", text)
            }
            Self::Replied { question, reply } => reply_callout(question, reply, names, shows_lamport),
            Self::Concurrent(first, second) => {
                let text = format!(
                    "No chain of messages links {} @{} (Lamport {}) and {} @{} (Lamport {}).",
                    names.of(first.node),
                    first.wall_ms,
                    first.lamport,
                    names.of(second.node),
                    second.wall_ms,
                    second.lamport
                );
                Finding::at(second.node, "concurrent", "Two concurrent events.", text)
            }
            Self::CaughtUp(event) => {
                let text = format!(
                    "A message had pushed {}’s hybrid clock ahead. Both read {} ms at its local event.",
                    names.of(event.node),
                    event.wall_ms
                );
                Finding::at(event.node, "caught-up", "A wall clock caught up with its hybrid clock.", text)
            }
            Self::NotAdvanced { cause, received } => {
                let text = format!(
                    "{}’s receive got timestamp {}, and its cause had {cause}. An effect needs a larger one.",
                    names.of(received.node),
                    received.lamport
                );
                Finding::at(received.node, "not-advanced", "The Lamport clock did not advance.", text)
            }
            Self::ForgotHistory(event) => {
                let text = format!(
                    "{} overwrote its vector clock @{}, so it lost track of earlier causes.",
                    names.of(event.node),
                    event.wall_ms
                );
                Finding::at(event.node, "history-forgotten", "A process forgot its own history.", text)
            }
            Self::EffectFirst { node, cause, effect } => {
                let text = format!(
                    "{} trusted the wall clocks and put {}’s event @{} before its cause, {}’s @{}.",
                    names.of(node),
                    names.of(effect.node),
                    effect.wall_ms,
                    names.of(cause.node),
                    cause.wall_ms
                );
                Finding::at(node, "effect-first", "An effect was ordered before its cause.", text)
            }
            Self::Duplicate(node) => {
                let text = format!(
                    "{} got the same message twice, and read the equal vector clocks as “before”.",
                    names.of(node)
                );
                Finding::at(node, "duplicate", "A duplicate passed for a new event.", text)
            }
            Self::FalseConflict(node) => {
                let text = format!(
                    "{} called a late message concurrent, although its vector clock shows it is not.",
                    names.of(node)
                );
                Finding::at(node, "false-conflict", "A false conflict.", text)
            }
        }
    }
}

fn reply_callout(question: Reading, reply: Reading, names: &Names, shows_lamport: bool) -> Finding {
    let asker = names.of(question.node);
    let replier = names.of(reply.node);
    let (id, order, clock, verdict) = match reply.wall_ms.cmp(&question.wall_ms) {
        Ordering::Less => ("reply-first", "sorts before", "slower clock", "Only by wall clock"),
        Ordering::Equal => ("reply-tied", "ties with", "slower clock", "Only by wall clock"),
        Ordering::Greater => ("reply-last", "sorts after", "clock", "That holds on both clocks"),
    };

    let text = if shows_lamport {
        format!(
            "{verdict}. Lamport clocks count events: the question is {}, the reply {}.",
            question.lamport, reply.lamport
        )
    } else {
        format!(
            "{asker} asked at {} ms, and {replier}’s {clock} stamped the reply {} ms.",
            question.wall_ms, reply.wall_ms
        )
    };
    Finding::at(reply.node, id, format!("{replier}’s reply {order} the question."), text).about(reply.node)
}
