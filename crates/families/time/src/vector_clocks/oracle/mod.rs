//! What must hold of vectors, feeds and registers, checked event by event against what really happened before what.
//!
//! The oracles keep vectors of their own, made of what processes were seen to receive and to show, and never look at
//! those that the processes attach.

mod convergence;
mod delivery;
mod registers;
mod vectors;

use check::{At, Board, Names, Oracle, Property, Verdict};
use sim::{Command, Event, Metrics, NodeId, Observer, Record, Set, World};

use super::{EventKind, Msg, Note, Process};
use crate::clocks::{EventId, Stamp, machine};
use algorithms::clocks::Order;

pub use convergence::CONVERGENCE;
use convergence::Convergence;
pub use delivery::{CAUSAL_DELIVERY, POST_WAITED};
use delivery::{Delivery, waits};
use registers::Registers;
pub use registers::{CONCURRENT_WRITES, NO_FALSE_SIBLING, NO_LOST_WRITE};
pub use vectors::VECTOR_CHARACTERIZES;
use vectors::Vectors;

/// Somebody has fetched what was lost.
pub const CAUGHT_UP: Property =
    Property::sometimes("caught-up", "Anti-Entropy", "A process fetches updates that it missed");

/// What is checked, in the order in which people read it.
const PROPERTIES: [Property; 8] = [
    VECTOR_CHARACTERIZES,
    CAUSAL_DELIVERY,
    NO_LOST_WRITE,
    NO_FALSE_SIBLING,
    CONVERGENCE,
    POST_WAITED,
    CONCURRENT_WRITES,
    CAUGHT_UP,
];

/// How many events, posts and writes are kept besides those that may still be needed.
const KEPT_MAX: usize = 256;

fn who(process: NodeId) -> String {
    let (machine, again) = machine(process);
    format!("n{}{}", machine.0 + 1, if again { "′" } else { "" })
}

/// The machine that a process runs on.
const fn host(process: NodeId) -> NodeId {
    machine(process).0
}

fn name(event: EventId) -> String {
    format!("event {} of {}", event.number, who(event.process))
}

/// How the first stands to the second, in the middle of a sentence.
const fn stands(order: Order) -> &'static str {
    match order {
        Order::Before => "before",
        Order::After => "after",
        Order::Equal => "the same as",
        Order::Concurrent => "concurrent with",
    }
}

/// The metrics of the vector clocks lab.
#[derive(Clone, Copy, Debug, Default, Metrics)]
pub struct FeedMetrics {
    /// Events at all processes.
    pub events: u64,
    /// Posts shown, counted at each process.
    pub posts_shown: u64,
    /// Posts that were held back before they were shown.
    pub posts_that_waited: u64,
    /// Writes of registers.
    pub writes: u64,
    /// Values that became siblings when they arrived.
    pub concurrent_writes: u64,
    /// Posts and values that anti-entropy supplied.
    pub fetched: u64,
    /// The most entries that a vector has had.
    pub vector_entries_max: u64,
}

/// All oracles of the feed.
#[derive(Clone, Debug)]
pub struct FeedOracle {
    board: Board,
    events: u64,
    fetched: u64,
    vectors: Vectors,
    delivery: Delivery,
    registers: Registers,
    convergence: Convergence,
}

impl Default for FeedOracle {
    fn default() -> Self {
        Self::new()
    }
}

impl FeedOracle {
    /// The oracles before the first event.
    #[must_use]
    pub fn new() -> Self {
        // Processes have names of their own, see `who`.
        let mut board = Board::new(&PROPERTIES, Names::servers(0));
        Self {
            events: 0,
            fetched: 0,
            vectors: Vectors::default(),
            delivery: Delivery::default(),
            registers: Registers::default(),
            convergence: Convergence::new(&mut board),
            board,
        }
    }

    /// The metrics so far.
    #[must_use]
    pub const fn metrics(&self) -> FeedMetrics {
        FeedMetrics {
            events: self.events,
            posts_shown: self.delivery.shown,
            posts_that_waited: self.delivery.waited,
            writes: self.registers.written,
            concurrent_writes: self.registers.concurrent,
            fetched: self.fetched,
            vector_entries_max: self.vectors.entries_max,
        }
    }

    /// Whether a safety property has been violated so far.
    pub(super) fn is_violated(&self, property: &Property) -> bool {
        self.board.evidence(property).is_some()
    }

    fn happened(&mut self, at: At, stamp: &Stamp, kind: &EventKind) {
        self.events += 1;
        self.vectors.happened(&mut self.board, at, self.events, stamp, kind);
        match kind {
            EventKind::Posted(post) => self.delivery.posted(at, self.events, stamp.event.process, post),
            EventKind::Wrote { key, value } => {
                self.registers.wrote(&mut self.board, at, self.events, (key, *value), stamp.event, None);
            }
            EventKind::Put { key, .. } => self.registers.puts(stamp.event, key),
            EventKind::Local
            | EventKind::Told(_)
            | EventKind::Get(..)
            | EventKind::Asked(_)
            | EventKind::Received(_) => {}
        }
    }

    /// What a message brings to a process, at this event of it.
    fn received(&mut self, at: At, here: EventId, record: &Record<Process>) {
        let Event::Deliver { msg, .. } = &record.event else { return };
        let (me, board) = (here.process, &mut self.board);
        let notes = |test: fn(&Note) -> bool| record.notes().any(test);
        match msg {
            Msg::Write { key, versions, .. } => {
                versions.iter().for_each(|version| self.registers.arrived(board, at, me, key, version.write));
            }
            Msg::CatchUp { registers, .. } => {
                let versions = registers.iter().flat_map(|(key, versions)| versions.iter().map(move |of| (key, of)));
                versions.for_each(|(key, version)| self.registers.arrived(board, at, me, key, version.write));
            }
            Msg::Get { key, .. } => self.registers.hands(here, key),
            Msg::Got { stamp, key, .. } if notes(|note| matches!(note, Note::Read(..))) => {
                self.registers.reads(me, key, stamp.event);
            }
            Msg::Put { stamp, key, value, .. } if !notes(|note| matches!(note, Note::Refused)) => {
                self.registers.wrote(board, at, self.events, (key, *value), here, Some(stamp.event));
            }
            Msg::Got { .. } | Msg::Put { .. } | Msg::Post { .. } | Msg::Told { .. } | Msg::Have { .. } => {}
        }
    }

    /// Whether this was asked for because it had been missed.
    fn fetch(&mut self, at: At, me: NodeId, record: &Record<Process>) {
        if let Event::Deliver { msg: Msg::CatchUp { stamp, .. }, .. } = &record.event {
            self.fetched += 1;
            self.board.see(&CAUGHT_UP, at, |_| format!("{} fetches from {}", who(me), who(stamp.event.process)));
        }
    }

    /// Forgets what nothing can refer to any more: old things that are not under way and that nobody has.
    fn forget(&mut self, world: &World<Process>) {
        let (mut events, mut posts, mut writes) = (Set::new(), Set::new(), Set::new());
        for flight in &world.flights() {
            events.insert(flight.msg.stamp().event);
            match &flight.msg {
                Msg::Post { post, .. } => drop(posts.insert(post.id)),
                Msg::Write { versions, .. } => writes.extend(versions.iter().map(|version| version.write)),
                Msg::CatchUp { posts: supplied, registers, .. } => {
                    posts.extend(supplied.iter().map(|post| post.id));
                    writes.extend(registers.iter().flat_map(|(_, versions)| versions).map(|version| version.write));
                }
                Msg::Told { .. } | Msg::Get { .. } | Msg::Got { .. } | Msg::Put { .. } | Msg::Have { .. } => {}
            }
        }
        for process in world.node_ids().filter_map(|id| world.node(id)) {
            let feed = &process.feed;
            posts.extend(feed.posts().iter().chain(feed.waiting()).map(|post| post.id));
            let siblings = process.registers.values().flat_map(|register| register.siblings());
            writes.extend(siblings.map(|version| version.write));
        }
        writes.extend(self.convergence.needed());
        let from = self.events.saturating_sub(KEPT_MAX as u64);
        self.vectors.forget(from, &events);
        self.delivery.forget(from, &posts);
        self.registers.forget(from, &writes, &events);
    }
}

impl Observer<Process> for FeedOracle {
    fn observe(&mut self, record: &Record<Process>, world: &World<Process>) {
        let at = At::of(record);
        self.board.observe(at);
        if let Event::Command(Command::Crash(node) | Command::RemoveNode(node)) = &record.event {
            // Its memory is gone, and what is there later is another process.
            let elsewhere = |process: NodeId| machine(process).0 != *node;
            self.vectors.retain(elsewhere);
            self.delivery.retain(elsewhere);
            self.registers.retain(elsewhere);
        }
        let promised = world.config().causal_delivery;
        if let Some(process) = record.event.node().and_then(|node| world.node(node)) {
            let me = process.me;
            for note in record.notes() {
                match note {
                    Note::Happened { stamp, kind } => {
                        self.happened(at, stamp, kind);
                        self.received(at, stamp.event, record);
                    }
                    Note::Shown { post, waited, .. } => {
                        self.fetch(at, me, record);
                        self.delivery.show(&mut self.board, at, me, post.id, *waited, promised);
                    }
                    Note::Waits { post, missing, .. } => waits(&mut self.board, at, me, post, *missing),
                    Note::Skipped(upto) => self.delivery.skip(me, upto),
                    Note::Took { .. } => self.fetch(at, me, record),
                    Note::Supplied(..)
                    | Note::PassedOn(_)
                    | Note::NoRoom(_)
                    | Note::Refused
                    | Note::Handed(..)
                    | Note::Read(..) => {}
                }
            }
            for key in touched(record) {
                self.registers.judge(&mut self.board, at, process, key);
            }
        }
        self.convergence.observe(&mut self.board, at, record, world, &self.registers, &self.delivery);
        if self.vectors.len() > 2 * KEPT_MAX && self.events.is_multiple_of(KEPT_MAX as u64) {
            self.forget(world);
        }
    }
}

/// The registers that a step may have changed.
fn touched(record: &Record<Process>) -> Vec<&str> {
    let mut keys: Vec<&str> = match &record.event {
        Event::Deliver { msg: Msg::Write { key, .. } | Msg::Put { key, .. }, .. } => vec![key],
        Event::Deliver { msg: Msg::CatchUp { registers, .. }, .. } => {
            registers.iter().map(|(key, _)| key.as_str()).collect()
        }
        _ => Vec::new(),
    };
    keys.extend(record.notes().filter_map(|note| match note {
        Note::Happened { kind: EventKind::Wrote { key, .. }, .. } => Some(key.as_str()),
        _ => None,
    }));
    keys
}

impl Oracle<Process> for FeedOracle {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        let Self { vectors, delivery, registers, .. } = self;
        let checked = |count: u64, what: &str, unknown: u64| match unknown {
            0 => format!("{count} {what} checked"),
            _ => format!("{count} {what} checked, {unknown} not known any more"),
        };
        self.board.verdicts(now_us, |property| match *property {
            VECTOR_CHARACTERIZES => checked(self.events, "events", vectors.unknown),
            CAUSAL_DELIVERY => checked(delivery.shown, "posts", delivery.unknown),
            NO_LOST_WRITE | NO_FALSE_SIBLING => checked(registers.written, "writes", registers.unknown),
            CONVERGENCE => self.convergence.basis(now_us),
            _ => String::new(),
        })
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
mod tests {
    use sim::ClusterConfig;

    use super::*;
    use crate::vector_clocks::{Bugs, Config, Version};
    use algorithms::clocks::{Dot, Dotted, Hybrid, LamportClock, VectorClock};

    pub(super) const A: NodeId = NodeId(0);
    pub(super) const B: NodeId = NodeId(1);
    pub(super) const C: NodeId = NodeId(2);

    pub(super) fn config() -> Config {
        Config {
            chat: false,
            causal_delivery: true,
            skew_us: 0,
            prune_after: 0,
            act_us: 0,
            ask_us: 100_000,
            bugs: Bugs::default(),
        }
    }

    pub(super) const fn at(step: u64) -> At {
        At { step, time_us: step }
    }

    pub(super) fn some_board() -> Board {
        FeedOracle::new().board
    }

    pub(super) const fn event(process: NodeId, number: u64) -> EventId {
        EventId { process, number }
    }

    pub(super) fn stamp(process: NodeId, number: u64, vector: &[(NodeId, u64)]) -> Stamp {
        Stamp {
            event: event(process, number),
            wall_us: 0,
            lamport: LamportClock(0),
            vector: VectorClock::of(vector.iter().copied()),
            hybrid: Hybrid::default(),
        }
    }

    /// A value, and the event that wrote it; it says that its writer had seen nothing, whatever that had.
    pub(super) fn version(process: NodeId, number: u64, value: u64) -> Version {
        let clock = Dotted { dot: Dot { node: process, number }, past: VectorClock::EMPTY };
        Version { write: event(process, number), clock, value, wall_us: 0 }
    }

    /// A process with these values of `x`, whatever anybody thinks of that.
    pub(super) fn holding(me: NodeId, versions: &[Version]) -> Process {
        let cluster = ClusterConfig::of(1);
        let mut process = World::<Process>::new(1, config(), cluster, &mut ()).node(A).cloned().expect("it is there");
        process.me = me;
        process.registers.entry("x".to_owned()).or_default().sync(versions, &config());
        process
    }
}
