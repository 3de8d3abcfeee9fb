//! The [`Protocol`] trait, and the [`Fx`] context through which a protocol acts.

use std::fmt::{self, Debug};
use std::hash::Hash;

use crate::disk::{Disk, Storage, Write};
use crate::network::{LinkProfile, NodeId};
use crate::params::{ParamKey, Params};
use crate::random::{self, Source};

/// Plain data that can be cloned, hashed and printed.
pub trait Data: Clone + Hash + Debug + 'static {}
impl<T: Clone + Hash + Debug + 'static> Data for T {}

/// A value whose kind has a stable kebab-case name, such as `request-vote`. See [`macro@crate::Named`].
pub trait Named {
    /// Returns the name. URLs and tours refer to names, so they are part of the public contract.
    fn name(&self) -> &'static str;

    /// Returns what this value adds to the [digest](crate::World::digest): by default, its name.
    ///
    /// Override it if the name is only for display, and may differ between two runs with the same steps.
    #[inline]
    fn digest_word(&self) -> u64 {
        crate::hash::name_word(self.name())
    }

    /// Lists the names that values of this type can have, as far as they are known in advance. A name may occur twice.
    #[must_use]
    fn names() -> Vec<&'static str>
    where
        Self: Sized,
    {
        Vec::new()
    }
}

/// The name and description of a flag, such as one that enables a known bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Flag {
    /// Stable kebab-case identifier.
    pub name: &'static str,
    /// The display title.
    pub title: &'static str,
    /// A description of the flag's effect, in a sentence or two.
    pub summary: &'static str,
}

/// A set of flags that are off by default and have stable kebab-case names, such as a protocol's known bugs.
pub trait Flags: Default + PartialEq {
    /// Returns a set with only the named flag enabled, or `None` if the name is unknown.
    #[must_use]
    fn only(name: &str) -> Option<Self>;
}

/// Identifies a client request by time and node, so that removing a request does not renumber the rest of the run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct RequestId {
    /// Simulated time of the request, in µs.
    pub at_us: u64,
    /// The node that receives the request.
    pub node: NodeId,
    /// Counts requests to the same node at the same time, from 0.
    pub ordinal: u32,
}

/// The deterministic, sans-IO state machine of one node.
///
/// A world runs one protocol type. Roles such as client and server are variants of it: see [`Actor`](crate::Actor). The
/// value is the node's volatile memory, which a crash drops. Persist state with [`Fx::save`] and [`Fx::append`], and
/// recover it from the [`Disk`] passed to [`Protocol::boot`].
///
/// # Examples
///
/// ```
/// # extern crate netsplit_sim as sim;
#[doc = include_str!("example.rs.in")]
///
/// let mut world = sim::World::<Replica>::new(1, (), sim::ClusterConfig::of(3), &mut ());
/// world.command(&sim::Command::Request { node: NodeId(0), op: Value(7) }, &mut ());
/// while world.step(&mut ()) {}
/// assert_eq!(world.node(NodeId(2)).unwrap().value, 7);
/// ```
pub trait Protocol: Clone + Hash + Debug + 'static {
    /// The configuration shared by all nodes: parameters and bug flags.
    type Config: Data + Params;
    /// A message between nodes.
    type Msg: Data + Named;
    /// A timer id. Setting a timer that is already running reschedules it.
    type Timer: Data + Copy + Ord + Named;
    /// A client's operation.
    type Op: Data + Named;
    /// The response to an operation.
    type Ret: Data;
    /// A value in a named atomic cell of the disk; [`Named::name`] names the cell.
    type Cell: Data + Named;
    /// An entry in the disk's append-only log.
    type Entry: Data;
    /// An event that a node reports for oracles and traces, such as "became leader".
    type Note: Data + Named;

    /// Starts a node from its disk, on first boot and after each restart.
    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self;
    /// Handles a message from the node `from`.
    fn on_message(&mut self, from: NodeId, msg: Self::Msg, fx: &mut Fx<'_, Self>);
    /// Handles an expired timer.
    fn on_timer(&mut self, timer: Self::Timer, fx: &mut Fx<'_, Self>);
    /// Handles a client request. Pass `id` to [`Fx::reply`] to respond.
    fn on_request(&mut self, id: RequestId, op: Self::Op, fx: &mut Fx<'_, Self>);

    /// Returns the writes that are already on a node's disk when the run begins. Observers find them in the record of its boot.
    fn initial_writes(me: NodeId, config: &Self::Config) -> Vec<Write<Self>> {
        let _ = (me, config);
        Vec::new()
    }

    /// Applies a parameter change to the configuration or the default link profile during a run.
    ///
    /// A parameter's declaration says whether it may change during a run. Nodes see the change from their next event
    /// on, and links overridden by a command keep their settings. A single number is a range with equal ends. Keys
    /// handled by [`ClusterConfig::set`](crate::ClusterConfig::set) never reach this method.
    fn set(config: &mut Self::Config, link: &mut LinkProfile, key: ParamKey, value: (u64, u64)) {
        let _ = link;
        config.set(key, value);
    }

    /// Returns the variant name of this node's [`Actor`](crate::Actor), or an empty string if all nodes run the same
    /// code.
    fn actor(&self) -> &'static str {
        ""
    }

    /// Returns this node's load-generating timer and the timer's delay in µs, if the timer should be running under
    /// `config`.
    ///
    /// A node stops setting this timer while its load interval is 0. The simulator restarts the timer when a parameter
    /// changes, so that the load resumes.
    fn load_timer(&self, me: NodeId, config: &Self::Config) -> Option<(Self::Timer, u64)> {
        let _ = (me, config);
        None
    }

    /// Returns the sites in which the nodes stand. It is called once, when the world is created. By default there are none.
    fn topology(config: &Self::Config) -> crate::Topology {
        let _ = config;
        crate::Topology::default()
    }

    /// Returns a message's size in bytes, for links with limited bandwidth. The default is 64.
    #[must_use]
    fn size_bytes(msg: &Self::Msg) -> u64 {
        let _ = msg;
        64
    }

    /// Returns the size of a clone of this node, in bytes. Override it for large nodes, so that a
    /// [`Timeline`](crate::Timeline) keeps fewer keyframes.
    fn keyframe_bytes(&self) -> usize {
        0
    }

    /// Chooses where [`Fx::save`] stores a value. The default is a named cell.
    ///
    /// To use numbered files, map one variant of [`Protocol::Cell`] to [`Storage::File`] and one to
    /// [`Storage::DeleteFile`], and read them from [`Disk::files`]. Keep large contents in an `Rc`, because each
    /// keyframe copies the disk.
    #[must_use]
    fn storage(cell: &Self::Cell) -> Storage {
        let _ = cell;
        Storage::Cell
    }

    /// Returns the time in µs that a write takes on top of the sync time, such as its size times a cost per byte.
    #[must_use]
    fn transfer_us(write: &Write<Self>, config: &Self::Config) -> u64 {
        let _ = (write, config);
        0
    }

    /// Returns whether a timer starts only once the writes issued before [`Fx::set_timer`] are synced. With a delay of
    /// 0, such a timer is the completion callback of an fsync.
    #[must_use]
    fn waits_for_disk(timer: Self::Timer) -> bool {
        let _ = timer;
        false
    }
}

/// A side effect requested by a handler. Effects are applied in order, and are a protocol's only way to act.
#[derive(Debug)]
pub enum Effect<P: Protocol> {
    /// Sends a message.
    Send {
        /// The receiver.
        to: NodeId,
        /// The message.
        msg: P::Msg,
        /// Whether it is held until all earlier writes are synced.
        durable: bool,
    },
    /// Writes to this node's disk.
    Write(Write<P>),
    /// Starts or reschedules a timer.
    SetTimer {
        /// The timer id.
        timer: P::Timer,
        /// Delay on this node's own clock, in µs.
        after_us: u64,
    },
    /// Cancels a timer. Does nothing if it is not set.
    CancelTimer(P::Timer),
    /// Responds to a client request.
    Reply {
        /// The request id.
        id: RequestId,
        /// The response.
        ret: P::Ret,
        /// Whether it is held until all earlier writes are synced.
        durable: bool,
    },
    /// Reports an event to observers.
    Note(P::Note),
}

/// The number of random draws that a node has made for each purpose. Each incarnation starts from zero.
pub(crate) type DrawCounters = Vec<(u32, u64)>;

/// A handler's access to the simulator: configuration, clocks, randomness, network, disk and timers.
///
/// Effects are buffered, and applied in order after the handler returns.
///
/// | To | Call |
/// | --- | --- |
/// | send a message, or reply to an operation | `fx.send`, `fx.reply` |
/// | do so only after earlier writes are on disk | `fx.send_durable`, `fx.reply_durable` |
/// | write to disk, and read it at boot | `fx.save(Cell::Value(v))`, `cell!(disk, Cell::Value)`; `fx.append` for a log |
/// | keep numbered, write-once files | `fx.save`, with `Protocol::storage`; read `disk.files()` |
/// | continue once earlier writes are on disk | `fx.set_timer`, with `Protocol::waits_for_disk` |
/// | set or cancel a timer | `fx.set_timer`, `fx.cancel_timer` |
/// | read the time | `fx.monotonic_us`, `fx.wall_us` |
/// | draw a random number | `fx.draw(STREAM, low, high)` |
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
/// use sim::testing::{Bench, Sent};
/// use sim::{NodeId, protocol::Effect};
///
/// // The request handler calls `fx.send`, `fx.save` and `fx.reply_durable`.
/// let (mut bench, _) = Bench::<Replica>::boot(NodeId(0), 2, ());
/// let (_, effects) = bench.request(Value(7));
/// assert_eq!(effects.sent(), [Sent::now(NodeId(1), Value(7))]);
/// assert!(matches!(effects.0[1..], [Effect::Write(_), Effect::Reply { durable: true, .. }]));
/// ```
#[doc(alias = "Context")]
pub struct Fx<'a, P: Protocol> {
    pub(crate) me: NodeId,
    pub(crate) incarnation: u32,
    pub(crate) nodes: u32,
    pub(crate) source: Source,
    pub(crate) monotonic_us: u64,
    pub(crate) wall_us: i64,
    pub(crate) unsynced_writes: usize,
    pub(crate) config: &'a P::Config,
    pub(crate) counters: &'a mut DrawCounters,
    pub(crate) effects: &'a mut Vec<Effect<P>>,
}

impl<'a, P: Protocol> Fx<'a, P> {
    /// Returns this node's id.
    #[must_use]
    pub const fn me(&self) -> NodeId {
        self.me
    }

    /// Returns the number of times this node was started before.
    #[must_use]
    pub const fn incarnation(&self) -> u32 {
        self.incarnation
    }

    /// Returns the number of writes from earlier events that are not durable yet. Writes become durable in order.
    #[must_use]
    pub const fn unsynced_writes(&self) -> usize {
        self.unsynced_writes
    }

    /// Returns the number of node ids in the world, including nodes that were added or removed. Membership is up to the
    /// protocol.
    #[must_use]
    pub const fn nodes(&self) -> u32 {
        self.nodes
    }

    /// Iterates over all other node ids, in order.
    pub fn peers(&self) -> impl Iterator<Item = NodeId> + use<P> {
        let me = self.me;
        (0..self.nodes).map(NodeId).filter(move |&node| node != me)
    }

    /// Returns the shared configuration. The reference does not borrow `self`, so it can be held while emitting
    /// effects.
    #[must_use]
    pub const fn config(&self) -> &'a P::Config {
        self.config
    }

    /// Returns this node's monotonic clock, in µs. It drifts and never jumps.
    #[must_use]
    pub const fn monotonic_us(&self) -> u64 {
        self.monotonic_us
    }

    /// Returns this node's wall clock, in µs since 1970. It drifts, and a command can set its offset. A correct one reads
    /// [`WALL_AT_START_US`](crate::clock::WALL_AT_START_US) at the start of the run.
    #[must_use]
    pub const fn wall_us(&self) -> u64 {
        crate::clock::WALL_AT_START_US.saturating_add_signed(self.wall_us)
    }

    /// Like [`wall_us`](Self::wall_us), but counts from the start of the run, so it may be negative.
    #[must_use]
    pub const fn signed_wall_us(&self) -> i64 {
        self.wall_us
    }

    /// Draws a random number in `low..=high`. Each node has an independent stream for each `purpose`.
    ///
    /// # Panics
    ///
    /// If `low > high`, or the range spans more than 2³² values.
    pub fn draw(&mut self, purpose: u32, low: u64, high: u64) -> u64 {
        let position = match self.counters.iter().position(|&(other, _)| other == purpose) {
            Some(position) => position,
            None => {
                self.counters.push((purpose, 0));
                self.counters.len() - 1
            }
        };

        let count = &mut self.counters[position].1;
        *count += 1;
        random::in_range(self.source.draw(purpose, *count), low, high)
    }

    /// Sends a message without waiting for pending writes. A message to an unknown node id is silently discarded.
    pub fn send(&mut self, to: NodeId, msg: P::Msg) {
        self.effects.push(Effect::Send { to, msg, durable: false });
    }

    /// Sends a message once everything written so far is synced. A crash before the sync drops the message.
    pub fn send_durable(&mut self, to: NodeId, msg: P::Msg) {
        self.effects.push(Effect::Send { to, msg, durable: true });
    }

    /// Atomically replaces the disk cell with the same name as `cell`.
    pub fn save(&mut self, cell: P::Cell) {
        self.effects.push(Effect::Write(Write::Save(cell)));
    }

    /// Appends an entry to the log.
    pub fn append(&mut self, entry: P::Entry) {
        self.effects.push(Effect::Write(Write::Append(entry)));
    }

    /// Removes the log entries from position `from` onward.
    ///
    /// Positions count from the first entry ever appended, and [`Fx::discard`] does not change them.
    pub fn truncate(&mut self, from: u64) {
        self.effects.push(Effect::Write(Write::Truncate { from }));
    }

    /// Removes the log entries before position `before`.
    pub fn discard(&mut self, before: u64) {
        self.effects.push(Effect::Write(Write::Discard { before }));
    }

    /// Sets `timer` to fire after `after_us` on this node's clock, replacing any previous deadline.
    pub fn set_timer(&mut self, timer: P::Timer, after_us: u64) {
        self.effects.push(Effect::SetTimer { timer, after_us });
    }

    /// Cancels a timer. Does nothing if it is not set.
    pub fn cancel_timer(&mut self, timer: P::Timer) {
        self.effects.push(Effect::CancelTimer(timer));
    }

    /// Responds to a client request immediately.
    pub fn reply(&mut self, id: RequestId, ret: P::Ret) {
        self.effects.push(Effect::Reply { id, ret, durable: false });
    }

    /// Responds to a client request once all earlier writes are synced.
    pub fn reply_durable(&mut self, id: RequestId, ret: P::Ret) {
        self.effects.push(Effect::Reply { id, ret, durable: true });
    }

    /// Reports an event for oracles and traces, without affecting the cluster.
    pub fn note(&mut self, note: P::Note) {
        self.effects.push(Effect::Note(note));
    }
}

impl<P: Protocol> Debug for Fx<'_, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Fx").field("me", &self.me).field("monotonic_us", &self.monotonic_us).finish()
    }
}
