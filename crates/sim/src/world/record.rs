//! The record of each step, and the [`Observer`] trait that receives it.

use crate::command::Command;
use crate::disk::Write;
use crate::network::{LossReason, MessageId, NodeId};
use crate::protocol::{Protocol, RequestId};
use crate::world::World;

/// The event that triggered a step.
#[derive(Clone, Debug, Hash)]
pub enum Event<P: Protocol> {
    /// A node boots at time 0. Later boots are part of the command that causes them.
    Boot(NodeId),
    /// A message arrives and is handled.
    Deliver {
        /// The message id.
        id: MessageId,
        /// The payload.
        msg: P::Msg,
    },
    /// A message arrives at a machine that is down.
    Vanish {
        /// The message id.
        id: MessageId,
        /// The payload.
        msg: P::Msg,
    },
    /// A timer fires.
    Timer {
        /// The node that set the timer.
        node: NodeId,
        /// The timer id.
        timer: P::Timer,
    },
    /// The oldest unsynced write of a node is durable now.
    Synced(NodeId),
    /// A command is applied.
    Command(Command<P::Op>),
}

impl<P: Protocol> Event<P> {
    /// Returns the node at which the event occurred, or `None` for a command that targets no single node.
    #[must_use]
    pub const fn node(&self) -> Option<NodeId> {
        match self {
            Self::Boot(node) | Self::Synced(node) | Self::Timer { node, .. } => Some(*node),
            Self::Deliver { id, .. } | Self::Vanish { id, .. } => Some(id.to),
            Self::Command(command) => command.node(),
        }
    }
}

/// A handle to a message that was just sent, for [`World::flight_in`].
#[derive(Clone, Copy, Debug, Hash)]
pub struct FlightSlot(pub(crate) u32);

/// One result of a step.
#[derive(Clone, Debug, Hash)]
pub enum Outcome<P: Protocol> {
    /// A message was sent.
    Sent {
        /// The message id.
        id: MessageId,
        /// The scheduled arrival time, in µs.
        due_us: u64,
        /// A handle to the message, valid until the next step.
        slot: FlightSlot,
    },
    /// The command had no effect, because its message was not in flight.
    Missed(MessageId),
    /// A message will never arrive.
    Lost {
        /// The message id.
        id: MessageId,
        /// The payload.
        msg: P::Msg,
        /// The reason that the message was lost.
        why: LossReason,
        /// The fraction of the trip completed in parts per million, or `None` if the message was lost on sending.
        passed_ppm: Option<u32>,
    },
    /// A message, response or timer is waiting for a disk sync.
    Waiting,
    /// A write was issued and will be durable at `due_us`.
    Wrote {
        /// The write.
        write: Write<P>,
        /// The scheduled sync time in µs, or `u64::MAX` if the disk is full.
        due_us: u64,
    },
    /// Unsynced writes were lost in a crash.
    WritesLost(u32),
    /// A timer was set.
    TimerSet {
        /// The timer id.
        timer: P::Timer,
        /// The true time at which the timer fires, in µs.
        due_us: u64,
    },
    /// A client's operation was answered.
    Replied {
        /// The request id.
        id: RequestId,
        /// The response.
        ret: P::Ret,
    },
    /// A client request was refused, because the node was down or paused.
    Refused(RequestId),
    /// The node reported a note.
    Noted(P::Note),
}

/// One step of a run.
#[derive(Clone, Debug, Hash)]
pub struct Record<P: Protocol> {
    /// The step number, starting at 1.
    pub step: u64,
    /// Simulated time, in µs.
    pub time_us: u64,
    /// The wall clock of the event's node in µs since 1970, or `None` if the event has no node.
    pub wall_us: Option<u64>,
    /// The step that sent the message, set the timer or issued the write. Boots and commands have
    /// no cause inside the run.
    pub cause: Option<u64>,
    /// The event that triggered the step.
    pub event: Event<P>,
    /// The results of the step, in order.
    pub outcomes: Vec<Outcome<P>>,
}

impl<P: Protocol> Record<P> {
    /// Iterates over the notes reported in this step.
    pub fn notes(&self) -> impl Iterator<Item = &P::Note> {
        Notes(self.outcomes.iter())
    }

    /// Iterates over the notes reported in this step, each with its node.
    pub fn noted(&self) -> impl Iterator<Item = (NodeId, &P::Note)> {
        let node = self.event.node();
        let mut notes = self.notes();
        std::iter::from_fn(move || Some((node?, notes.next()?)))
    }

    /// Returns the first response to a client in this step, if any.
    pub fn reply(&self) -> Option<&P::Ret> {
        self.outcomes.iter().find_map(|outcome| match outcome {
            Outcome::Replied { ret, .. } => Some(ret),
            _ => None,
        })
    }

    /// Iterates over the messages sent in this step, including network duplicates and messages that were lost
    /// immediately.
    ///
    /// `world` must be the state just after this step.
    pub fn sent<'a>(&'a self, world: &'a World<P>) -> impl Iterator<Item = (MessageId, &'a P::Msg)> {
        self.outcomes.iter().filter_map(|outcome| match outcome {
            Outcome::Sent { id, slot, .. } => world.flight_in(*slot).map(|flight| (*id, flight.msg)),
            Outcome::Lost { id, msg, why: LossReason::Cut | LossReason::Random, .. }
                if self.event.node() == Some(id.from) =>
            {
                Some((*id, msg))
            }
            _ => None,
        })
    }
}

/// The notes among a step's outcomes. Labs use them in many places, and each use of a chain of adapters would be compiled anew.
struct Notes<'a, P: Protocol>(std::slice::Iter<'a, Outcome<P>>);

impl<'a, P: Protocol> Iterator for Notes<'a, P> {
    type Item = &'a P::Note;

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Outcome::Noted(note) = self.0.next()? {
                return Some(note);
            }
        }
    }
}

/// A hook that sees every step of a run, such as a tracer, an oracle or a metrics collector.
///
/// Observers are stored in keyframes, so they must be `Clone`.
///
/// # Examples
///
/// `Replica` is the example protocol from [`Protocol`].
///
/// ```
/// # extern crate netsplit_sim as sim;
/// # mod example {
/// #     use netsplit_sim as sim;
/// #     include!(concat!(env!("CARGO_MANIFEST_DIR"), "/src/example.rs.in"));
/// # }
/// # use example::{Replica, Value};
/// use sim::{ClusterConfig, Command, NodeId, Observer, Record, World};
///
/// #[derive(Clone)]
/// struct MessageCount(usize);
///
/// impl Observer<Replica> for MessageCount {
///     fn observe(&mut self, record: &Record<Replica>, world: &World<Replica>) {
///         self.0 += record.sent(world).count();
///     }
/// }
///
/// let mut count = MessageCount(0);
/// let mut world = World::new(1, (), ClusterConfig::of(3), &mut count);
/// world.command(&Command::Request { node: NodeId(0), op: Value(7) }, &mut count);
/// assert_eq!(count.0, 2);
/// ```
pub trait Observer<P: Protocol>: Clone {
    /// Observes a step, given its record and the resulting world.
    fn observe(&mut self, record: &Record<P>, world: &World<P>);

    /// Returns the total extra cost of the steps so far, in units of an ordinary step.
    ///
    /// The cost determines the spacing of keyframes and limits the work in each slice of playback. It does not affect
    /// the run.
    fn extra_work(&self) -> u64 {
        0
    }
}

/// An observer that does nothing.
impl<P: Protocol> Observer<P> for () {
    #[inline]
    fn observe(&mut self, _record: &Record<P>, _world: &World<P>) {}
}

/// Calls both observers in order.
impl<P: Protocol, A: Observer<P>, B: Observer<P>> Observer<P> for (A, B) {
    #[inline]
    fn observe(&mut self, record: &Record<P>, world: &World<P>) {
        self.0.observe(record, world);
        self.1.observe(record, world);
    }
}

/// Takes the record of each step from a world.
pub(crate) trait Sink<P: Protocol> {
    /// Takes a record, and returns a list of outcomes whose memory the next step can use.
    fn take(&mut self, record: Record<P>, world: &World<P>) -> Vec<Outcome<P>>;
}

/// Shows each record to an observer.
pub(crate) struct Observed<'a, O>(pub &'a mut O);

impl<P: Protocol, O: Observer<P>> Sink<P> for Observed<'_, O> {
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn take(&mut self, record: Record<P>, world: &World<P>) -> Vec<Outcome<P>> {
        self.0.observe(&record, world);
        record.outcomes
    }
}

/// Keeps the latest record.
impl<P: Protocol> Sink<P> for Record<P> {
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn take(&mut self, record: Self, _: &World<P>) -> Vec<Outcome<P>> {
        std::mem::replace(self, record).outcomes
    }
}
