//! The checks. They keep their own ledger of the events on the store's disk, and compare the projection and the broker with it.

use algorithms::bounded::LastN;
use check::works::Backlogs;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, DiskMode, Event, Map, Metrics, NodeId, Observer, Outcome, Record, World};

use super::{ACCOUNTS, BROKER, Config, Msg, Node, Note, PROJECTION};
use crate::events::account::Change;
use crate::events::{self, ACCOUNT, Host, Reply, STORE, StoreMsg, StoreNote};

pub(super) const NO_OVERDRAFT: Property =
    Property::always("no-overdraft", "No overdraft", "No stream of events adds up to a negative balance");
pub(super) const STREAM_VERSIONS: Property =
    Property::always("stream-versions", "Stream versions", "Each stream is numbered 1, 2, 3, … without gaps");
pub(super) const PROJECTION_EQUALS_REPLAY: Property = Property::always(
    "projection-equals-replay",
    "Projection equals replay",
    "The projection's balances equal a replay of the log up to its position",
);
pub(super) const PUBLISHED: Property =
    Property::eventually("published", "Published", "Every event that is appended reaches the broker");
pub(super) const CONFLICT: Property =
    Property::sometimes("conflict", "Conflict", "An append is rejected because another one took its version");

const PROPERTIES: [Property; 5] = [NO_OVERDRAFT, STREAM_VERSIONS, PROJECTION_EQUALS_REPLAY, PUBLISHED, CONFLICT];

/// The number of recent positions at which the projection can be checked. It is more than the store keeps.
const POSITIONS_MAX: usize = 5_000;
/// The time allowed for a publication, apart from the network and the disk. It covers the relay's retry on a slow clock.
const PUBLISH_US: u64 = 2_000_000;
/// The disk writes that a publication may wait for: two rounds of eight.
const WRITES_AHEAD: u64 = 16;

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct BankMetrics {
    /// The account's balance, or 0 if it is negative.
    pub balance: u64,
    /// The amount by which the account is below 0.
    pub overdrawn: u64,
    /// The length of the account's stream.
    pub events: u64,
    pub accepted: u64,
    pub refused: u64,
    pub conflicts: u64,
    /// The number of events that the last command replayed.
    pub replayed_last: u64,
    /// The commands and reads that are still at a client.
    pub waiting: u64,
    /// The commands and reads that a client lost in a crash or had no room for.
    pub dropped: u64,
    /// The events of all accounts that have not reached the broker.
    pub unpublished: u64,
    /// The events that the store had when it was removed with its disk.
    pub lost: u64,
}

/// One account according to the disk.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Ledger {
    pub balance: i64,
    pub events: u64,
    /// The step that sent the account's latest event to disk.
    step: u64,
}

#[derive(Clone, Debug)]
pub(super) struct BankOracle {
    board: Board,
    pub ledgers: [Ledger; ACCOUNTS],
    /// The position of the newest durable event.
    pub head: u64,
    /// The balances after each recent position, ending at `head`.
    balances: LastN<[i64; ACCOUNTS], POSITIONS_MAX>,
    /// The positions that have not reached the broker, each with the step that appended it.
    pub unpublished: Map<u64, u64>,
    /// The position whose publication has a deadline.
    awaited: Option<u64>,
    backlogs: Backlogs,
    /// The number of jobs at each client.
    jobs: Map<NodeId, u64>,
    counts: BankMetrics,
}

impl BankOracle {
    pub fn new(names: Names, config: &Config) -> Self {
        let mut oracle = Self {
            board: Board::new(&PROPERTIES, names),
            ledgers: Default::default(),
            head: 0,
            balances: [[0; ACCOUNTS]].into_iter().collect(),
            unpublished: Map::new(),
            awaited: None,
            backlogs: Backlogs::default(),
            jobs: Map::new(),
            counts: BankMetrics::default(),
        };
        for entry in events::history(Node::settings(config)).records(ACCOUNT) {
            oracle.book(entry, 0);
        }
        oracle
    }

    pub fn metrics(&self) -> BankMetrics {
        let Ledger { balance, events, .. } = self.ledgers[ACCOUNT as usize];
        BankMetrics {
            balance: balance.max(0).unsigned_abs(),
            overdrawn: balance.min(0).unsigned_abs(),
            events,
            waiting: self.jobs.values().sum(),
            unpublished: self.unpublished.len() as u64,
            ..self.counts
        }
    }

    /// Returns the balances after a recent position.
    pub fn balances_at(&self, position: u64) -> Option<[i64; ACCOUNTS]> {
        let age = usize::try_from(self.head.checked_sub(position)?).ok()?;
        self.balances.iter().rev().nth(age).copied()
    }

    fn book(&mut self, entry: &events::Record, step: u64) -> Ledger {
        let ledger = &mut self.ledgers[entry.stream as usize];
        let amount = match entry.event.change {
            Change::Opened => 0,
            Change::Deposited(amount) => i64::from(amount),
            Change::Withdrawn(amount) => -i64::from(amount),
        };
        *ledger = Ledger { balance: ledger.balance + amount, events: ledger.events + 1, step };
        self.head += 1;
        self.balances.push(self.ledgers.map(|ledger| ledger.balance));
        self.ledgers[entry.stream as usize]
    }

    /// Checks an event that has just become durable. `step` wrote it.
    fn check_event(&mut self, entry: &events::Record, step: u64, at: At) {
        let previous_step = self.ledgers[entry.stream as usize].step;
        let Ledger { balance, events, .. } = self.book(entry, step);
        let (account, version) = (entry.stream + 1, entry.version);
        self.unpublished.insert(self.head, step);
        if balance < 0 {
            self.board.violate_with(&NO_OVERDRAFT, at, |_| {
                Reason::new(format!("version {version} overdraws account {account} by {}", -balance))
                    .blames(entry.event.command.map(|id| id.client))
                    .involves([STORE])
                    .cites([previous_step, step])
            });
        }
        if version != events {
            self.board.violate_with(&STREAM_VERSIONS, at, |_| {
                Reason::new(format!("event {events} of account {account} has version {version}"))
                    .blames([STORE])
                    .cites([previous_step, step])
            });
        }
    }

    fn check_projection(&mut self, at: At, world: &World<Node>) {
        let Some(Node::Projection(projection)) = world.node(PROJECTION) else { return };
        let position = projection.table.position;
        for (stream, replayed) in (0..).zip(self.balances_at(position).into_iter().flatten()) {
            let shown = projection.table.stream(stream).state.balance;
            if shown != replayed {
                self.board.violate_with(&PROJECTION_EQUALS_REPLAY, at, |_| {
                    let account = stream + 1;
                    let text = format!("account {account} is {shown} in the projection, but a replay gives {replayed}");
                    Reason::new(text).blames([PROJECTION]).involves([STORE])
                });
            }
        }
    }

    /// Gives the oldest unpublished event a deadline, which starts over after each fault or change of settings.
    fn check_published(&mut self, record: &Record<Node>, world: &World<Node>) {
        let oldest = self.unpublished.keys().next().copied();
        let is_disturbed =
            matches!(&record.event, Event::Command(command) if !matches!(command, Command::Request { .. }));
        let caught_up = self.backlogs.observe(record, world);
        if oldest == self.awaited && !is_disturbed && !caught_up {
            return;
        }
        self.awaited = oldest;
        self.board.meet(&PUBLISHED);
        if oldest.is_none() {
            return;
        }
        match publish_bound_us(world) {
            Some(_) if self.backlogs.contains(STORE) => self.board.excuse(&PUBLISHED, "a disk is catching up"),
            Some(bound_us) => {
                let (premise, missing) = ("the store can reach the broker", "an event is still unpublished");
                self.board.wait_for(&PUBLISHED, At::of(record), bound_us, premise, missing, [STORE, BROKER]);
            }
            None => self.board.excuse(&PUBLISHED, "the store cannot reach the broker"),
        }
    }

    fn on_store_removed(&mut self, at: At) {
        self.counts.lost = self.head;
        if self.head > 0 {
            self.board.concede_with(&PROJECTION_EQUALS_REPLAY, at, "the event store’s disk is gone", |_| {
                Reason::new(format!("the events up to number {} can no longer be replayed", self.head))
                    .involves([STORE])
            });
        }
    }

    fn count(&mut self, record: &Record<Node>, world: &World<Node>) {
        for note in record.notes() {
            match note {
                Note::Store(StoreNote::Retried(_)) => self.counts.conflicts += 1,
                Note::Store(StoreNote::Replayed { job, events, .. }) if job.command.is_some() => {
                    self.counts.replayed_last = *events;
                }
                Note::Store(StoreNote::Finished { reply, .. }) => match reply {
                    Reply::Accepted(_) => self.counts.accepted += 1,
                    Reply::Refused(_) => self.counts.refused += 1,
                    Reply::Dropped => self.counts.dropped += 1,
                    Reply::Read(_) => {}
                },
                _ => {}
            }
        }
        self.counts.dropped += record.outcomes.iter().filter(|it| matches!(it, Outcome::Refused(_))).count() as u64;
        let Some(node) = record.event.node() else { return };
        match world.node(node) {
            Some(Node::Client(client)) => _ = self.jobs.insert(node, client.handler.jobs.len() as u64),
            _ => self.counts.dropped += self.jobs.remove(&node).unwrap_or(0),
        }
    }
}

/// Returns the time that a publication may take, or `None` while a fault prevents it.
fn publish_bound_us(world: &World<Node>) -> Option<u64> {
    let net = world.net();
    let (mode, own_sync_us) = world.disk_mode(STORE);
    let sync_us = own_sync_us.map_or(0, |(_, high)| high).max(world.cluster().disk_sync_us.1 * sim::disk::SLOW_FACTOR);
    let mut bound_us = PUBLISH_US + WRITES_AHEAD * sync_us;
    for (from, to) in [(STORE, BROKER), (BROKER, STORE)] {
        let is_running = net.is_up(from) && !net.is_paused(from) && mode != DiskMode::Full;
        let profile = net.link_profile(from, to);
        let is_degraded = profile.loss_ppm > 0 || profile.bandwidth_bps > 0;
        if !is_running || !net.link_up(from, to) || net.link_held(from, to) || is_degraded {
            return None;
        }
        bound_us = bound_us.saturating_add(net.longest_way_us(from, to).saturating_mul(2));
    }
    Some(bound_us)
}

impl Observer<Node> for BankOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        let disk = world.disk(STORE);
        let known = (self.head - world.config().history).saturating_sub(disk.first()) as usize;
        for entry in disk.entries().get(known..).unwrap_or_default() {
            self.check_event(entry, record.cause.unwrap_or(at.step), at);
        }
        match &record.event {
            Event::Command(Command::RemoveNode(STORE)) => self.on_store_removed(at),
            Event::Deliver { msg: Msg::Publish(entries), .. } => {
                for entry in entries {
                    self.unpublished.remove(&entry.position);
                }
            }
            Event::Deliver { id, msg: Msg::Store(StoreMsg::Conflict(_)) } => {
                self.board.see(&CONFLICT, at, |names| format!("the store rejects an append of {}", names.of(id.to)));
            }
            _ => {}
        }
        if record.event.node() == Some(PROJECTION) {
            self.check_projection(at, world);
        }
        self.check_published(record, world);
        self.count(record, world);
    }
}

impl Oracle<Node> for BankOracle {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }

    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            NO_OVERDRAFT | STREAM_VERSIONS => format!("{} events checked", self.head),
            _ => String::new(),
        }
    }
}
