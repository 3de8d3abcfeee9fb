//! The checks. They replay the events on the store's disk, and compare each answer that a client gets with that replay.

mod commands;
mod queries;

use algorithms::bounded::LastN;
use check::works::{Backlogs, Bounds};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Metrics, NodeId, Observer, Record, World};

use super::{BALANCE, Config, Msg, Node, Note, Op, READ_MODELS, View};
use crate::events::account::Change;
use crate::events::{self, ACCOUNT, Host, STORE};
use commands::Commands;
use queries::{OpenQuery, Queries};

pub(super) const CONSISTENT_PREFIX: Property = Property::always(
    "consistent-prefix",
    "Consistent prefix",
    "Every answer equals a replay of the stream up to the answer's version",
);
pub(super) const READ_YOUR_WRITES: Property =
    Property::always("read-your-writes", "Read your writes", "A query shows the acknowledged write that it follows");
pub(super) const CATCHES_UP: Property =
    Property::eventually("catches-up", "Catches up", "Each read model applies every event that is appended");
pub(super) const LAG: Property =
    Property::sometimes("lag", "Lag", "A query reaches a read model before the write that it follows");

const PROPERTIES: [Property; 4] = [CONSISTENT_PREFIX, READ_YOUR_WRITES, CATCHES_UP, LAG];

/// The number of recent versions at which an answer can be checked. It is more than a read model can be behind its feed.
const VERSIONS_MAX: usize = 10_000;
/// The time allowed for catching up, apart from the projection delay and the network. It covers two polls and a rebuild.
pub(super) const CATCH_UP_US: u64 = 4_000_000;
/// The one-way trips that fetching the whole stream may take.
pub(super) const TRIPS: u64 = 24;

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct CqrsMetrics {
    /// The length of the stream.
    pub events: u64,
    pub queries: u64,
    pub answered: u64,
    /// The answers that lack the write that their query follows.
    pub stale: u64,
    /// Their share of all answers, in parts per million.
    pub stale_ppm: u64,
    /// The answers that match no replay.
    pub torn: u64,
    /// The mean time that a query spends at its read model, over all queries.
    pub mean_wait_us: u64,
    /// The mean time from query to answer at the client, over all queries.
    pub mean_latency_us: u64,
    /// The queries that have no answer yet.
    pub waiting: u64,
    /// The queries that a client lost in a crash or had no room for.
    pub dropped: u64,
    /// The number of events by which the slower read model is behind.
    pub lag: u64,
    /// The commands that are still at a client.
    pub waiting_commands: u64,
    /// The commands that a client lost in a crash or had no room for.
    pub dropped_commands: u64,
    /// The events that the store had when it was removed with its disk.
    pub lost: u64,
}

/// An event on the store's disk.
#[derive(Clone, Copy, Debug)]
pub(super) struct Entry {
    pub change: Change,
    pub author: Option<NodeId>,
    amount: i64,
    balance: i64,
}

/// An answer that a client got, and the verdict on it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Answer {
    pub client: NodeId,
    pub model: NodeId,
    pub view: View,
    pub needs: u64,
    pub wait_us: u64,
    /// The value that a replay gives, if the answer has another.
    pub expected: Option<i64>,
    pub at: At,
}

impl Answer {
    pub const fn is_stale(&self) -> bool {
        self.view.version < self.needs
    }
}

#[derive(Clone, Debug)]
pub(super) struct CqrsOracle {
    board: Board,
    /// The version of the newest durable event.
    pub head: u64,
    /// The recent events, ending at `head`.
    entries: LastN<Entry, VERSIONS_MAX>,
    pub queries: Queries,
    pub commands: Commands,
    backlogs: Backlogs,
    pub last_answer: Option<Answer>,
    /// The version that has a deadline.
    awaited: Option<u64>,
    /// The longest projection delay that was ever set.
    delay_max_us: u64,
    /// The latest step at which queries were set not to wait for their version.
    no_wait_step: Option<u64>,
    now_us: u64,
    counts: CqrsMetrics,
}

impl CqrsOracle {
    pub fn new(names: Names, config: &Config) -> Self {
        let mut oracle = Self {
            board: Board::new(&PROPERTIES, names),
            head: 0,
            entries: LastN::default(),
            queries: Queries::default(),
            commands: Commands::default(),
            backlogs: Backlogs::default(),
            last_answer: None,
            awaited: None,
            delay_max_us: 0,
            no_wait_step: None,
            now_us: 0,
            counts: CqrsMetrics::default(),
        };
        for record in events::history(Node::settings(config)).records(ACCOUNT) {
            oracle.book(record);
        }
        oracle
    }

    pub fn metrics(&self) -> CqrsMetrics {
        CqrsMetrics {
            events: self.head,
            queries: self.queries.sent,
            stale_ppm: self.counts.stale * 1_000_000 / self.counts.answered.max(1),
            mean_wait_us: self.queries.mean_wait_us(self.now_us),
            mean_latency_us: self.queries.mean_latency_us(self.now_us),
            waiting: self.queries.open.len() as u64,
            dropped: self.counts.dropped + self.queries.abandoned,
            waiting_commands: self.commands.waiting(),
            dropped_commands: self.commands.dropped,
            ..self.counts
        }
    }

    /// Returns the event with a recent version.
    pub fn entry(&self, version: u64) -> Option<Entry> {
        let age = usize::try_from(self.head.checked_sub(version)?).ok()?;
        self.entries.iter().rev().nth(age).copied()
    }

    /// Returns the value that a read model should have at a recent version.
    pub fn replay(&self, model: NodeId, version: u64) -> Option<i64> {
        if version == 0 {
            return Some(0);
        }
        self.entry(version).map(|it| if model == BALANCE { it.balance } else { it.amount })
    }

    fn book(&mut self, record: &events::Record) {
        let events::Event { change, command } = record.event;
        let amount = match change {
            Change::Opened => 0,
            Change::Deposited(amount) => i64::from(amount),
            Change::Withdrawn(amount) => -i64::from(amount),
        };
        let balance = self.entry(self.head).map_or(0, |it| it.balance) + amount;
        self.entries.push(Entry { change, author: command.map(|id| id.client), amount, balance });
        self.head += 1;
    }

    fn check_answer(&mut self, record: &Record<Node>, query: OpenQuery) {
        let Event::Deliver { id, msg: Msg::Answer { view, .. } } = record.event else { return };
        let (at, client, model, needs) = (At::of(record), id.to, id.from, query.needs);
        let View { version, value } = view;
        let expected = self.replay(model, version).filter(|&expected| expected != value);
        let answer = Answer { client, model, view, needs, wait_us: query.wait_us(record.time_us), expected, at };
        let blame = |text: String| {
            Reason::new(text).blames([model]).involves([client]).cites([query.step].into_iter().chain(record.cause))
        };
        if let Some(expected) = expected {
            self.counts.torn += 1;
            self.board.violate_with(&CONSISTENT_PREFIX, at, |names| {
                blame(format!("{} reads {value} at version {version}, but a replay gives {expected}", names.of(client)))
            });
        } else if version > self.head {
            self.board.violate_with(&CONSISTENT_PREFIX, at, |names| {
                blame(format!("{} reads version {version}, which is not on disk", names.of(client)))
            });
        }
        if answer.is_stale() {
            self.counts.stale += 1;
            let reason = |names: &Names| {
                blame(format!("{} wrote version {needs}, and then reads version {version}", names.of(client)))
            };
            if self.no_wait_step >= Some(query.step) {
                self.board.concede_with(&READ_YOUR_WRITES, at, "queries do not wait for their version", reason);
            } else {
                self.board.violate_with(&READ_YOUR_WRITES, at, reason);
            }
        }
        self.counts.answered += 1;
        self.last_answer = Some(answer);
    }

    fn on_store_removed(&mut self, at: At) {
        self.counts.lost = self.head;
        if self.head > 0 {
            self.board.concede_with(&CONSISTENT_PREFIX, at, "the event store’s disk is gone", |_| {
                Reason::new(format!("the events up to number {} can no longer be replayed", self.head))
                    .involves([STORE])
            });
        }
    }

    /// Gives the read models that work a deadline for the newest version. It starts over after a fault or a rebuild.
    fn check_catches_up(&mut self, record: &Record<Node>, world: &World<Node>) {
        let is_disturbed = match &record.event {
            Event::Command(Command::Request { op, .. }) => *op == Op::Rebuild,
            Event::Command(_) => true,
            _ => false,
        };
        self.delay_max_us = self.delay_max_us.max(world.config().project_after_us.1);
        self.backlogs.observe(record, world);
        if self.counts.lag > 0 && self.backlogs.contains(STORE) {
            self.awaited = None;
            return self.board.excuse(&CATCHES_UP, "the store’s disk is behind");
        }
        let bounds = Bounds::configured(world);
        let lacking = |version: u64| {
            let lacks =
                move |&model: &NodeId| version_of(model, world) < version && bounds.all_work(world, &[STORE, model]);
            READ_MODELS.into_iter().find(lacks)
        };
        if !is_disturbed && self.awaited.and_then(lacking).is_some() {
            return;
        }
        self.awaited = None;
        self.board.meet(&CATCHES_UP);
        if let Some(model) = lacking(self.head) {
            self.awaited = Some(self.head);
            let bound_us = CATCH_UP_US + 3 * self.delay_max_us + TRIPS * bounds.way_us;
            let (premise, missing) = ("the store can reach a read model", "the model still lacks an event");
            self.board.wait_for(&CATCHES_UP, At::of(record), bound_us, premise, missing, [STORE, model]);
        } else if self.counts.lag > 0 {
            self.board.excuse(&CATCHES_UP, "the store cannot reach a read model");
        }
    }
}

/// Returns a read model's version, which is 0 while it is down.
pub(super) fn version_of(model: NodeId, world: &World<Node>) -> u64 {
    world.node(model).and_then(Node::model).map_or(0, |it| it.view.version)
}

impl Observer<Node> for CqrsOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.now_us = record.time_us;
        if !world.config().wait_for_version {
            self.no_wait_step = Some(at.step);
        }
        let disk = world.disk(STORE);
        let known = (self.head - world.config().history).saturating_sub(disk.first()) as usize;
        for entry in disk.entries().get(known..).unwrap_or_default() {
            self.book(entry);
        }
        if let Event::Command(Command::RemoveNode(STORE)) = record.event {
            self.on_store_removed(at);
        }
        self.commands.observe(record, world);
        if let Some(query) = self.queries.observe(record, world) {
            self.check_answer(record, query);
        }
        if let Event::Deliver { id, msg: Msg::Query { needs, .. } } = record.event
            && version_of(id.to, world) < needs
        {
            self.board.see(&LAG, at, |names| format!("{} is asked for version {needs} too early", names.of(id.to)));
        }
        self.counts.dropped += record.notes().filter(|note| **note == Note::QueryDropped).count() as u64;
        let [balance, statement] = READ_MODELS.map(|model| version_of(model, world));
        self.counts.lag = self.head.saturating_sub(balance.min(statement));
        self.check_catches_up(record, world);
    }
}

impl Oracle<Node> for CqrsOracle {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }

    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            CONSISTENT_PREFIX | READ_YOUR_WRITES => format!("{} answers checked", self.counts.answered),
            _ => String::new(),
        }
    }
}
