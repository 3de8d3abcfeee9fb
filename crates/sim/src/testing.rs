//! A harness for unit-testing a single node.
//!
//! Give a [`Bench`] a message, a timer or a request, and assert on the resulting [`Effects`]. It uses the same [`Fx`],
//! disk and randomness as a full run, without a network or other nodes.
//!
//! Durable messages and replies are returned immediately and marked as [`durable`](field@Sent::durable). Writes stay
//! unsynced until [`Bench::sync`].

use crate::disk::{Disk, Write};
use crate::map::Map;
use crate::network::NodeId;
use crate::protocol::{DrawCounters, Effect, Fx, Protocol, RequestId};
use crate::random::{Domain, Source};

/// The seed for a bench's random draws.
const SEED: u64 = 1;

/// What happens to unsynced writes in [`Bench::reboot`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unsynced {
    /// All of them survive.
    Kept,
    /// All of them are lost.
    Lost,
    /// All of them are lost, and an append in progress leaves a corrupt record at the end of the log.
    Torn,
}

/// A message that a node sends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sent<M> {
    /// The receiver.
    pub to: NodeId,
    /// The payload.
    pub msg: M,
    /// Whether it is held until all earlier writes are synced.
    pub durable: bool,
}

impl<M> Sent<M> {
    /// Creates a message that is sent immediately.
    pub const fn now(to: NodeId, msg: M) -> Self {
        Self { to, msg, durable: false }
    }

    /// Creates a message that is sent once all earlier writes are synced.
    pub const fn durable(to: NodeId, msg: M) -> Self {
        Self { to, msg, durable: true }
    }
}

/// The effects that a handler emitted, in order.
#[derive(Debug)]
pub struct Effects<P: Protocol>(pub Vec<Effect<P>>);

impl<P: Protocol> Effects<P> {
    /// Returns the sent messages.
    #[must_use]
    pub fn sent(&self) -> Vec<Sent<P::Msg>> {
        self.filter_map(|effect| match effect {
            Effect::Send { to, msg, durable } => Some(Sent { to: *to, msg: msg.clone(), durable: *durable }),
            _ => None,
        })
    }

    /// Returns the recipient of each sent message, in order.
    #[must_use]
    pub fn to(&self) -> Vec<NodeId> {
        self.sent().iter().map(|sent| sent.to).collect()
    }

    /// Returns the responses with their request ids.
    #[must_use]
    pub fn replies(&self) -> Vec<(RequestId, &P::Ret)> {
        self.filter_map(|effect| match effect {
            Effect::Reply { id, ret, .. } => Some((*id, ret)),
            _ => None,
        })
    }

    /// Returns the reported notes.
    #[must_use]
    pub fn notes(&self) -> Vec<&P::Note> {
        self.filter_map(|effect| match effect {
            Effect::Note(note) => Some(note),
            _ => None,
        })
    }

    /// Returns the disk writes.
    #[must_use]
    pub fn writes(&self) -> Vec<&Write<P>> {
        self.filter_map(|effect| match effect {
            Effect::Write(write) => Some(write),
            _ => None,
        })
    }

    /// Returns a timer's delay in µs, if the handler set it and did not cancel it afterward.
    #[must_use]
    pub fn timer(&self, wanted: P::Timer) -> Option<u64> {
        let last = self.0.iter().rev().find_map(|effect| match effect {
            Effect::SetTimer { timer, after_us } if *timer == wanted => Some(Some(*after_us)),
            Effect::CancelTimer(timer) if *timer == wanted => Some(None),
            _ => None,
        });
        last.flatten()
    }

    fn filter_map<'a, T>(&'a self, select: impl Fn(&'a Effect<P>) -> Option<T>) -> Vec<T> {
        self.0.iter().filter_map(select).collect()
    }
}

/// A test harness that runs one node with its disk, timers and clock.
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
/// use sim::NodeId;
/// use sim::testing::{Bench, Unsynced};
///
/// let (mut bench, _) = Bench::<Replica>::boot(NodeId(0), 3, ());
/// let (_, effects) = bench.request(Value(7));
/// assert_eq!(effects.to(), [NodeId(1), NodeId(2)]);
/// bench.sync();
///
/// // A crash loses the second write, which was never synced.
/// bench.message(NodeId(1), Value(8));
/// bench.reboot(Unsynced::Lost);
/// assert_eq!(bench.node().value, 7);
/// ```
#[doc(alias = "Harness")]
#[derive(Debug)]
pub struct Bench<P: Protocol> {
    me: NodeId,
    nodes: u32,
    /// The protocol's configuration, which may be changed between events.
    pub config: P::Config,
    node: Option<P>,
    disk: Disk<P>,
    /// The writes that are not durable yet, oldest first.
    unsynced: Vec<Write<P>>,
    /// The deadline of each running timer, in µs.
    timers: Map<P::Timer, u64>,
    counters: DrawCounters,
    incarnation: u32,
    now_us: u64,
    requests: u32,
}

impl<P: Protocol> Bench<P> {
    /// Boots node `me` of a world of `nodes`, with an empty disk, at time 0.
    pub fn boot(me: NodeId, nodes: u32, config: P::Config) -> (Self, Effects<P>) {
        let mut bench = Self {
            me,
            nodes,
            config,
            node: None,
            disk: Disk::default(),
            unsynced: Vec::new(),
            timers: Map::new(),
            counters: DrawCounters::new(),
            incarnation: 0,
            now_us: 0,
            requests: 0,
        };
        let effects = bench.start();
        (bench, effects)
    }

    /// Returns the node's state.
    pub fn node(&self) -> &P {
        self.node.as_ref().expect("the node has booted")
    }

    /// Returns the durable contents of the node's disk.
    pub const fn disk(&self) -> &Disk<P> {
        &self.disk
    }

    /// Returns the time on the node's clocks, in µs.
    pub const fn now_us(&self) -> u64 {
        self.now_us
    }

    /// Advances the clock by `us` without firing timers.
    pub const fn wait(&mut self, us: u64) {
        self.now_us += us;
    }

    /// Delivers a message and returns the handler's effects.
    pub fn message(&mut self, from: NodeId, msg: P::Msg) -> Effects<P> {
        self.handle(|node, fx| node.on_message(from, msg, fx))
    }

    /// Advances the clock to a timer's deadline and fires the timer. Syncs the disk first if
    /// [`Protocol::waits_for_disk`] is true for the timer.
    ///
    /// # Panics
    ///
    /// If the timer is not set.
    pub fn fire(&mut self, timer: P::Timer) -> Effects<P> {
        let due_us = self.timers.remove(&timer).unwrap_or_else(|| panic!("{timer:?} is not set"));
        self.now_us = self.now_us.max(due_us);
        if P::waits_for_disk(timer) {
            self.sync();
        }
        self.handle(|node, fx| node.on_timer(timer, fx))
    }

    /// Submits a client operation, and returns its request id and the handler's effects.
    pub fn request(&mut self, op: P::Op) -> (RequestId, Effects<P>) {
        let id = RequestId { at_us: self.now_us, node: self.me, ordinal: self.requests };
        self.requests += 1;
        (id, self.handle(|node, fx| node.on_request(id, op, fx)))
    }

    /// Makes all pending writes durable.
    pub fn sync(&mut self) {
        for write in self.unsynced.drain(..) {
            self.disk.apply(write);
        }
    }

    /// Crashes the node and boots it again from its disk.
    pub fn reboot(&mut self, unsynced: Unsynced) -> Effects<P> {
        match unsynced {
            Unsynced::Kept => self.sync(),
            Unsynced::Lost => {}
            Unsynced::Torn => self.disk.tear(self.unsynced.first()),
        }
        self.unsynced.clear();

        self.node = None;
        self.timers.clear();
        self.counters.clear();
        self.incarnation += 1;
        self.start()
    }

    fn start(&mut self) -> Effects<P> {
        let disk = self.disk.clone();
        let mut booted = None;
        let effects = self.with_fx(|_, fx| booted = Some(P::boot(&disk, fx)));
        self.node = booted;
        effects
    }

    fn handle(&mut self, handler: impl FnOnce(&mut P, &mut Fx<'_, P>)) -> Effects<P> {
        self.with_fx(|node, fx| handler(node.as_mut().expect("the node has booted"), fx))
    }

    /// Runs a handler, applies its timer and disk effects, and returns all of its effects.
    fn with_fx(&mut self, handler: impl FnOnce(&mut Option<P>, &mut Fx<'_, P>)) -> Effects<P> {
        let mut effects = Vec::new();
        let mut fx = Fx {
            me: self.me,
            incarnation: self.incarnation,
            nodes: self.nodes,
            source: Source::new(SEED, Domain::Node, &[u64::from(self.me.0), u64::from(self.incarnation)]),
            monotonic_us: self.now_us,
            wall_us: self.now_us.try_into().unwrap_or(i64::MAX),
            unsynced_writes: self.unsynced.len(),
            config: &self.config,
            counters: &mut self.counters,
            effects: &mut effects,
        };
        handler(&mut self.node, &mut fx);

        for effect in &effects {
            match effect {
                Effect::SetTimer { timer, after_us } => drop(self.timers.insert(*timer, self.now_us + after_us)),
                Effect::CancelTimer(timer) => drop(self.timers.remove(timer)),
                Effect::Write(write) => self.unsynced.push(write.clone()),
                Effect::Send { .. } | Effect::Reply { .. } | Effect::Note(_) => {}
            }
        }
        Effects(effects)
    }
}
