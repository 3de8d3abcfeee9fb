//! A simulated cluster that executes one event at a time.
//!
//! [`World`] holds the whole cluster, and [`Net`] holds the part that is independent of the protocol. Each step
//! produces a [`record`].

mod commands;
mod digest;
mod drive;
mod effects;
mod flights;
mod links;
mod lists;
mod machines;
mod manual;
mod net;
pub mod record;
mod schedule;
mod step;
mod summaries;
mod timers;

use std::collections::VecDeque;
use std::fmt;
use std::hash::Hash;
use std::ops::Deref;

use crate::disk::{Disk, Write};
use crate::hash::StableHasher;
use crate::network::{InFlight, LinkProfile, NodeId};
use crate::params::ParamKey;
use crate::protocol::{Effect, Protocol, RequestId};
use crate::world::record::{Event, FlightSlot, Observed, Observer, Outcome, Sink};

pub use net::{Net, NodeIds};
pub(crate) use schedule::Due;

/// The maximum cluster size, which keeps per-link state small enough for keyframes.
pub const NODES_MAX: u32 = 512;

/// The initial configuration of a cluster's nodes, network and disks.
///
/// # Examples
///
/// ```
/// # extern crate netsplit_sim as sim;
/// use sim::{ClusterConfig, LinkProfile, ParamKey};
///
/// let link = LinkProfile { loss_ppm: 10_000, ..LinkProfile::default() }; // 1 % loss
/// let mut cluster = ClusterConfig { link, ..ClusterConfig::of(5) };
/// assert!(cluster.set(ParamKey::LATENCY_MS, (5, 15)));
/// assert_eq!(cluster.link.latency_us, (5_000, 15_000));
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterConfig {
    /// The number of nodes, from 1 to [`NODES_MAX`].
    pub nodes: u32,
    /// The profile of every link that no command has changed.
    pub link: LinkProfile,
    /// Whether latency is approximately normal instead of uniform, centered in its range with a standard deviation of
    /// one seventh of the width. Latency set by a command is always uniform.
    pub bell: bool,
    /// Whether each directed link delivers in FIFO order, like a connection, by delaying messages that would overtake.
    /// Messages that a command individually holds, drops or delivers are exempt.
    pub in_order: bool,
    /// The time to sync one write, uniform in this inclusive range, in µs.
    pub disk_sync_us: (u64, u64),
    /// The initial position of each node by id, including nodes that may be added later. Unlisted nodes are at the
    /// origin. See [`LinkProfile::distance_us`].
    pub positions: Vec<(i32, i32)>,
}

impl ClusterConfig {
    /// Creates a configuration of `nodes` nodes with zero network and disk latency.
    #[must_use]
    pub fn of(nodes: u32) -> Self {
        let link = LinkProfile::default();
        Self { nodes, link, bell: false, in_order: false, disk_sync_us: (0, 0), positions: Vec::new() }
    }

    /// Sets one of the simulator's built-in parameters, or returns `false` for any other key. A single number is a
    /// range with equal ends.
    pub fn set(&mut self, key: ParamKey, (low, high): (u64, u64)) -> bool {
        let range_us = (low.saturating_mul(1_000), high.saturating_mul(1_000));
        match key {
            ParamKey::LATENCY_MS => self.link.latency_us = range_us,
            ParamKey::DISK_SYNC_MS => self.disk_sync_us = range_us,
            ParamKey::DISTANCE_US => self.link.distance_us = u32::try_from(low).unwrap_or(u32::MAX),
            ParamKey::IN_ORDER => self.in_order = low > 0,
            _ => return false,
        }
        true
    }
}

/// Whether a machine is in the world.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Presence {
    /// The node has not been added.
    Absent,
    /// The node exists, and may be up or down.
    Present,
    /// The node was permanently removed.
    Removed,
}

/// A timer that is running on a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RunningTimer<T> {
    /// The timer id.
    pub timer: T,
    /// The true time at which the timer was set, in µs.
    pub set_us: u64,
    /// The true time at which the timer fires, in µs.
    pub due_us: u64,
}

/// A message, reply or timer that takes effect only once all earlier writes are synced.
#[derive(Clone, Debug, Hash)]
enum DurableEffect<P: Protocol> {
    Message { to: NodeId, msg: P::Msg },
    Reply { id: RequestId, ret: P::Ret },
    Timer { timer: P::Timer, after_us: u64 },
}

/// A [`DurableEffect`] that is waiting for the disk.
#[derive(Clone, Debug)]
struct Deferred<P: Protocol> {
    /// The number of the write that must be synced first.
    write_number: u64,
    /// The step that emitted the effect.
    cause: u64,
    effect: DurableEffect<P>,
}

/// The state of a node that depends on the protocol: its memory, timer ids, disk and deferred effects.
#[derive(Clone, Debug)]
struct Node<P: Protocol> {
    /// `None` while the machine is down.
    state: Option<P>,
    /// The ids of the running timers, in the order of the machine's deadlines.
    timers: Vec<P::Timer>,
    disk: Disk<P>,
    /// The writes that are not durable yet, in the order of the machine's pending syncs.
    unsynced: Fifo<Write<P>>,
    deferred: Fifo<Deferred<P>>,
}

impl<P: Protocol> Default for Node<P> {
    fn default() -> Self {
        Self {
            state: None,
            timers: Vec::new(),
            disk: Disk::default(),
            unsynced: Fifo(VecDeque::new()),
            deferred: Fifo(VecDeque::new()),
        }
    }
}

impl<P: Protocol> Node<P> {
    /// Moves the oldest unsynced write to the disk.
    #[inline(never)]
    fn store_oldest_write(&mut self) {
        self.disk.apply(self.unsynced.0.pop_front().expect("a sync needs a pending write"));
    }

    /// Returns the position of a timer, if it is running.
    fn timer_position(&self, timer: P::Timer) -> Option<usize> {
        self.timers.iter().position(|&running| running == timer)
    }
}

/// A queue that is usually empty. It is cloned item by item, which compiles to far less code than `VecDeque::clone`.
#[derive(Debug)]
struct Fifo<T>(VecDeque<T>);

impl<T: Clone> Clone for Fifo<T> {
    fn clone(&self) -> Self {
        let mut copy = VecDeque::new();
        for item in &self.0 {
            copy.push_back(item.clone());
        }
        Self(copy)
    }
}

/// A buffer that steps reuse, so that they do not allocate. It is empty between steps, and not part of the state.
struct Scratch<T>(Vec<T>);

impl<T> Clone for Scratch<T> {
    fn clone(&self) -> Self {
        Self(Vec::new())
    }
}

impl<T> fmt::Debug for Scratch<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Scratch")
    }
}

impl<T> Scratch<T> {
    #[inline]
    fn push(&mut self, item: T) {
        self.0.push(item);
    }

    fn take(&mut self) -> Vec<T> {
        std::mem::take(&mut self.0)
    }

    fn restore(&mut self, mut items: Vec<T>) {
        items.clear();
        self.0 = items;
    }
}

/// The complete state of a simulated cluster at one moment.
///
/// Dereferences to [`Net`] for queries that are independent of the protocol.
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
/// use sim::{ClusterConfig, Command, NodeId, World};
///
/// let run = |seed| {
///     let mut cluster = ClusterConfig::of(3);
///     cluster.link.latency_us = (5_000, 15_000);
///     let mut world = World::<Replica>::new(seed, (), cluster, &mut ());
///     world.command(&Command::Request { node: NodeId(0), op: Value(7) }, &mut ());
///     while world.step(&mut ()) {}
///     world
/// };
/// assert_eq!(run(1).digest(), run(1).digest());
/// assert_ne!(run(1).time_us(), run(2).time_us());
/// ```
#[derive(Clone, Debug)]
pub struct World<P: Protocol> {
    net: Net,
    config: P::Config,
    /// A rolling hash of all steps so far.
    step_hasher: StableHasher,
    nodes: Vec<Node<P>>,
    /// The payloads of the messages in flight, indexed by slot.
    messages: Vec<Option<P::Msg>>,
    effects: Scratch<Effect<P>>,
    outcomes: Scratch<Outcome<P>>,
}

impl<P: Protocol> Deref for World<P> {
    type Target = Net;

    #[inline]
    fn deref(&self) -> &Net {
        &self.net
    }
}

impl<P: Protocol> World<P> {
    /// Creates a cluster at time 0 and boots its n nodes, as steps 1 to n.
    ///
    /// # Panics
    ///
    /// If `cluster.nodes` is 0 or above [`NODES_MAX`]. Labs validate their parameters first.
    pub fn new(seed: u64, config: P::Config, cluster: ClusterConfig, observer: &mut impl Observer<P>) -> Self {
        let mut world = Self::before_boot(seed, config, cluster);
        while let Some(node) = world.net.next_boot() {
            world.first_boot(node, &mut Observed(observer));
        }
        world
    }

    /// Creates a cluster whose nodes have yet to boot.
    pub(crate) fn before_boot(seed: u64, config: P::Config, cluster: ClusterConfig) -> Self {
        let mut world = Self {
            net: Net::new(seed, cluster, P::topology(&config)),
            config,
            step_hasher: StableHasher::new(seed),
            nodes: Vec::new(),
            messages: Vec::new(),
            effects: Scratch(Vec::new()),
            outcomes: Scratch(Vec::new()),
        };
        world.add_missing_nodes();
        world
    }

    /// Gives each new machine its protocol state.
    fn add_missing_nodes(&mut self) {
        while self.nodes.len() < self.net.machine_count() {
            self.nodes.push(Node::default());
        }
    }

    /// Boots one of the initial nodes, as a step of its own.
    #[cold]
    fn first_boot(&mut self, node: NodeId, sink: &mut impl Sink<P>) {
        self.net.step += 1;
        for write in &P::initial_writes(node, &self.config) {
            self.nodes[node.index()].disk.apply(write.clone());
            self.outcomes.push(Outcome::Wrote { write: write.clone(), due_us: 0 });
        }
        self.boot(node);
        self.record_step_outlined(None, Event::Boot(node), sink);
    }

    /// Returns the protocol's configuration.
    #[must_use]
    pub const fn config(&self) -> &P::Config {
        &self.config
    }

    /// Continues under another world's configuration.
    pub(crate) fn take_config(&mut self, other: &Self) {
        self.config = other.config.clone();
    }

    /// Returns the state that is independent of the protocol.
    #[must_use]
    pub const fn net(&self) -> &Net {
        &self.net
    }

    /// Returns a node's state, or `None` if it is down or not in the world.
    #[must_use]
    pub fn node(&self, node: NodeId) -> Option<&P> {
        self.nodes.get(node.index())?.state.as_ref()
    }

    /// Returns the durable contents of the node's disk.
    #[must_use]
    pub fn disk(&self, node: NodeId) -> &Disk<P> {
        &self.nodes[node.index()].disk
    }

    /// Iterates over a node's running timers.
    pub fn timers(&self, node: NodeId) -> impl Iterator<Item = RunningTimer<P::Timer>> {
        let mut positions = 0..self.timer_count(node);
        std::iter::from_fn(move || Some(self.running_timer(node, positions.next()?)))
    }

    /// Returns the id of a node's timer at a [position](Net::timer_at).
    #[must_use]
    pub fn timer_id(&self, node: NodeId, position: usize) -> P::Timer {
        self.nodes[node.index()].timers[position]
    }

    fn running_timer(&self, node: NodeId, position: usize) -> RunningTimer<P::Timer> {
        let RunningTimer { set_us, due_us, .. } = self.timer_at(node, position);
        RunningTimer { timer: self.timer_id(node, position), set_us, due_us }
    }

    /// Returns all messages in flight, sorted by id.
    #[must_use]
    pub fn flights(&self) -> Vec<InFlight<'_, P::Msg>> {
        let mut flights = Vec::new();
        for &(slot, flight) in &self.net.flight_slots() {
            let msg = self.messages[slot.0 as usize].as_ref().expect("a message in flight has a payload");
            flights.push(InFlight::new(flight, msg));
        }
        flights
    }

    /// Looks up a message that the last step sent.
    #[must_use]
    pub fn flight_in(&self, slot: FlightSlot) -> Option<InFlight<'_, P::Msg>> {
        let slot = slot.0 as usize;
        Some(InFlight::new(self.flights[slot].as_ref()?, self.messages[slot].as_ref()?))
    }
}
