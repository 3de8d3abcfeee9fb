//! A simulated cluster that executes one event at a time.
//!
//! [`World`] holds the whole cluster, and [`Net`] holds the part that is independent of the protocol. Each step
//! produces a [`record`].

mod commands;
mod digest;
mod effects;
mod flights;
mod links;
mod lists;
mod machines;
mod manual;
mod net;
pub mod record;
mod step;
mod summaries;

use std::collections::VecDeque;
use std::fmt;
use std::hash::Hash;
use std::ops::Deref;

use crate::disk::{Disk, DiskDrive, DiskManners};
use crate::hash::StableHasher;
use crate::network::{InFlight, LinkProfile, NodeId};
use crate::params::ParamKey;
use crate::protocol::{Effect, Protocol, RequestId};
use crate::world::record::{Event, FlightSlot, Observer, Outcome};

pub use net::Net;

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

/// The simulator's state for a running timer.
#[derive(Clone, Debug)]
struct TimerSlot<T> {
    timer: T,
    /// The sequence number of the current deadline.
    sequence: u64,
    /// The sequence number of the timer's entry in the event queue.
    ///
    /// It differs from `sequence` if the timer was postponed. The old entry then stays, and is requeued when it reaches
    /// the front. A timeout that is reset again and again therefore does not add an entry each time.
    queued_sequence: u64,
    /// The time of the timer's entry in the event queue, in µs.
    queued_us: u64,
    /// The deadline on the node's monotonic clock, in µs.
    due_monotonic_us: u64,
    set_us: u64,
    /// The deadline in true time, in µs.
    due_us: u64,
    /// The step that set the timer.
    cause: u64,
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

/// The state of a node that depends on the protocol: its memory, timers, disk and deferred effects.
#[derive(Clone, Debug)]
struct Node<P: Protocol> {
    /// `None` while the machine is down.
    state: Option<P>,
    timers: Vec<TimerSlot<P::Timer>>,
    drive: DiskDrive<P>,
    deferred: VecDeque<Deferred<P>>,
}

impl<P: Protocol> Default for Node<P> {
    fn default() -> Self {
        Self { state: None, timers: Vec::new(), drive: DiskDrive::default(), deferred: VecDeque::new() }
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
        assert!((1..=NODES_MAX).contains(&cluster.nodes), "expected 1 to {NODES_MAX} nodes, found {}", cluster.nodes);

        let nodes = cluster.nodes;
        let mut world = Self {
            net: Net::new(seed, cluster).with_topology(P::topology(&config)),
            config,
            step_hasher: StableHasher::new(seed),
            nodes: (0..nodes).map(|_| Node::default()).collect(),
            messages: Vec::new(),
            effects: Scratch(Vec::new()),
            outcomes: Scratch(Vec::new()),
        };

        for node in (0..nodes).map(NodeId) {
            world.net.step += 1;
            for write in P::initial_writes(node, &world.config) {
                world.nodes[node.index()].drive.durable.apply(write.clone());
                world.outcomes.push(Outcome::Wrote { write, due_us: 0 });
            }
            world.boot(node);
            world.record_step_outlined(None, Event::Boot(node), observer);
        }
        world
    }

    /// Returns the protocol's configuration.
    #[must_use]
    pub const fn config(&self) -> &P::Config {
        &self.config
    }

    /// Returns a copy of this world that continues under another configuration.
    pub(crate) fn with_config(&self, config: P::Config) -> Self {
        let mut world = self.clone();
        world.config = config;
        world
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
        &self.nodes[node.index()].drive.durable
    }

    /// Returns a disk's mode, and its sync time range in µs if a command has overridden it.
    #[must_use]
    pub fn disk_mode(&self, node: NodeId) -> DiskManners {
        let drive = &self.nodes[node.index()].drive;
        (drive.mode, drive.sync_us)
    }

    /// Returns the number of a node's writes that are not yet durable.
    #[must_use]
    pub fn unsynced_writes(&self, node: NodeId) -> usize {
        self.nodes[node.index()].drive.pending()
    }

    /// Iterates over a node's running timers.
    pub fn timers(&self, node: NodeId) -> impl Iterator<Item = RunningTimer<P::Timer>> {
        self.nodes[node.index()].timers.iter().map(|slot| RunningTimer {
            timer: slot.timer,
            set_us: slot.set_us,
            due_us: slot.due_us,
        })
    }

    /// Returns all messages in flight, sorted by id.
    #[must_use]
    pub fn flights(&self) -> Vec<InFlight<'_, P::Msg>> {
        self.all_slots().into_iter().filter_map(|slot| self.flight_in(FlightSlot(slot))).collect()
    }

    /// Looks up a message that the last step sent.
    #[must_use]
    pub fn flight_in(&self, slot: FlightSlot) -> Option<InFlight<'_, P::Msg>> {
        let slot = slot.0 as usize;
        Some(InFlight::new(self.flights[slot].as_ref()?, self.messages[slot].as_ref()?))
    }
}
