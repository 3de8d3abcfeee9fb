//! What a lock promises. Two clients may both *believe* that they hold it; only one of them may have time left on its lease.

mod group;

use algorithms::bounded::LastN;
use check::works::{Backlogs, Bounds};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, Metrics, NodeId, Observer, Outcome, Record, World, cell};

use super::{Cell, Config, DATABASE, FencingToken, Msg, Node, Note, Owner, PRIMARY, REPLICA, Timer, Topology};
use crate::deadlines::{BACKLOG, process_fault};
use crate::outages::Outages;

const FENCED: Property =
    Property::always("fenced-writes", "Fenced Writes", "The database applies no token lower than one it has seen");
pub(super) const EXCLUSION: Property =
    Property::always("mutual-exclusion", "Mutual Exclusion", "At most one client has an unexpired lease");
const MONOTONIC: Property =
    Property::always("monotonic-tokens", "Monotonic Tokens", "Each holder gets a larger token than the one before");
const VALIDITY: Property =
    Property::always("lease-validity", "Lease Validity", "No client starts new work on an expired lease");
pub(super) const HOLDER: Property = Property::eventually(
    "eventually-a-holder",
    "Deadlock Freedom",
    "Some client gets the lock, even if its holder dies",
);
pub(super) const ON_EVERY_MEMBER: Property = Property::always(
    "grant-on-every-member",
    "Grant on Every Member",
    "Any manager that can be elected has every grant",
);
const TWO: Property = Property::sometimes("two-holders", "Two Holders", "Two clients both believe they hold the lock");

/// A write is *stale* if the database has seen a higher token. It is *late* if a higher token has been granted that the
/// database has not seen yet: fencing cannot stop that one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Metrics)]
pub(super) struct LockMetrics {
    pub acquired: u64,
    pub renewals: u64,
    pub released: u64,
    pub expired: u64,
    pub timed_out: u64,
    pub writes: u64,
    pub stale_writes_rejected: u64,
    pub stale_writes_applied: u64,
    pub late_writes_applied: u64,
}

/// How many holds and stale writes are kept for the pane.
const KEPT: usize = 40;

/// A time during which a client believed that it held the lock.
#[derive(Clone, Copy, Debug)]
pub(super) struct Hold {
    pub client: NodeId,
    pub token: FencingToken,
    pub from_us: u64,
    /// When its lease runs out, in true time.
    pub expires_us: u64,
    pub until_us: Option<u64>,
    granted_step: u64,
    renewed_step: Option<u64>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct StaleWrite {
    pub client: NodeId,
    pub token: FencingToken,
    pub at_us: u64,
    pub applied: bool,
}

#[derive(Clone, Debug)]
pub(super) struct LockOracle {
    board: Board,
    backlogs: Backlogs,
    pub holds: Vec<Hold>,
    pub stale_writes: LastN<StaleWrite, KEPT>,
    pub metrics: LockMetrics,
    outages: Outages,
    /// The highest token applied.
    pub highest: FencingToken,
    /// The step of the first write with that token.
    highest_step: Option<u64>,
    /// The latest step in which a store freed the lock or took over from the primary.
    freed_step: Option<u64>,
    /// The highest token that has been on the database's disk.
    durable: FencingToken,
    /// The latest holder until its lease expires, so that several stores count that once.
    latest: Option<Owner>,
    /// Until when each client's slow clock, or each store's fast one, can explain an overlap of leases, in µs.
    drifted: Map<NodeId, u64>,
    /// Since when nobody has held the lock although somebody could.
    vacant_us: Option<u64>,
}

/// How long the lock may go without a holder.
pub(super) const fn bound_us(config: &Config) -> u64 {
    2 * config.ttl_us + 20 * config.retry_us + 1_000_000
}

impl LockOracle {
    pub fn new(names: Names, topology: Topology) -> Self {
        let mut properties = vec![FENCED, EXCLUSION, MONOTONIC, VALIDITY];
        if topology == Topology::Elected {
            properties.push(ON_EVERY_MEMBER);
        }
        properties.extend([HOLDER, TWO]);
        Self {
            board: Board::new(&properties, names),
            backlogs: Backlogs::default(),
            holds: Vec::new(),
            stale_writes: LastN::new(),
            metrics: LockMetrics::default(),
            outages: Outages::default(),
            highest: FencingToken::NONE,
            highest_step: None,
            freed_step: None,
            durable: FencingToken::NONE,
            latest: None,
            drifted: Map::new(),
            vacant_us: None,
        }
    }

    fn open(&self) -> impl DoubleEndedIterator<Item = Hold> {
        self.holds.iter().filter(|hold| hold.until_us.is_none()).copied()
    }

    /// Follows the clocks that drift beyond the allowance in the harmful direction. A lease that such a clock has timed is over
    /// one TTL after the drift ends. The database uses no clock.
    fn follow_clocks(&mut self, at: At, world: &World<Node>) {
        let config = world.config();
        for node in world.node_ids().filter(|&node| node != DATABASE) {
            let drift_ppm = i64::from(world.clock(node).drift_ppm());
            let harm_ppm = if config.stores().any(|store| store == node) { drift_ppm } else { -drift_ppm };
            if harm_ppm > config.covered_drift_ppm().into() {
                self.drifted.insert(node, u64::MAX);
            } else if let Some(until_us) = self.drifted.get_mut(&node) {
                *until_us = (at.time_us + config.ttl_us).min(*until_us);
            }
        }
    }

    /// Returns the clock drift that explains a conflict between two clients' leases, if there is any.
    fn drift_excuse(&self, now_us: u64, clients: [NodeId; 2], config: &Config) -> Option<&'static str> {
        let drifted = |node: NodeId| self.drifted.get(&node).is_some_and(|&until_us| now_us <= until_us);
        if clients.into_iter().any(drifted) {
            Some("a holder's clock ran slower than the skew allowance covers")
        } else if config.stores().any(drifted) {
            Some("a store's clock ran faster than the skew allowance covers")
        } else {
            None
        }
    }

    /// Reports a grant to `client` that conflicts with an earlier one, unless clock drift explains it.
    fn report_conflict(
        &mut self,
        property: &Property,
        at: At,
        client: NodeId,
        earlier: Hold,
        config: &Config,
        text: impl FnOnce(&Names) -> String,
    ) {
        let excuse = self.drift_excuse(at.time_us, [client, earlier.client], config);
        let reason = |names: &Names| {
            // Among several stores, the oracle cannot tell which one was wrong.
            Reason::new(text(names))
                .blames((config.store == Topology::Single).then_some(PRIMARY))
                .involves([client, earlier.client])
                .involves(config.stores())
                .cites([earlier.granted_step])
                .cites(self.freed_step.filter(|&step| step > earlier.granted_step))
        };
        match excuse {
            Some(why) => self.board.concede_with(property, at, why, reason),
            None => self.board.violate_with(property, at, reason),
        }
    }

    fn acquires(&mut self, at: At, client: NodeId, token: FencingToken, config: &Config) {
        self.metrics.acquired += 1;
        let believer = self.open().next_back();
        if let Some(other) = believer {
            self.board.see(&TWO, at, |names| {
                format!("{} and {} both believe they hold it", names.of(other.client), names.of(client))
            });
        }
        let rival = self.open().find(|hold| hold.expires_us > at.time_us);
        if let Some(rival) = rival {
            self.report_conflict(&EXCLUSION, at, client, rival, config, |names| {
                let (name, other) = (names.of(client), names.of(rival.client));
                let left_ms = (rival.expires_us - at.time_us) / 1_000;
                format!("{name} gets the lock while {other} has {left_ms} ms left on its lease")
            });
        } else if let Some(&last) = self.holds.last().filter(|last| last.token >= token) {
            self.report_conflict(&MONOTONIC, at, client, last, config, |names| {
                format!("{} gets token {token} after token {}", names.of(client), last.token)
            });
        }
        let oldest = self.holds.iter().position(|hold| hold.until_us.is_some());
        if let Some(oldest) = oldest.filter(|_| self.holds.len() >= KEPT) {
            self.holds.remove(oldest);
        }
        self.holds.push(Hold {
            client,
            token,
            from_us: at.time_us,
            expires_us: u64::MAX,
            until_us: None,
            granted_step: at.step,
            renewed_step: None,
        });
    }

    fn applies(&mut self, at: At, client: NodeId, token: FencingToken) {
        self.metrics.writes += 1;
        let highest = self.highest;
        if token < highest {
            self.metrics.stale_writes_applied += 1;
            self.stale_writes.push(StaleWrite { client, token, at_us: at.time_us, applied: true });
            self.board.violate_with(&FENCED, at, |names| {
                let hold_with = |token| self.holds.iter().rfind(|hold| hold.token == token);
                let (stale, successor) = (hold_with(token), hold_with(highest));
                let name = names.of(client);
                Reason::new(format!("db applies a write from {name} with token {token} after seeing token {highest}"))
                    .blames([DATABASE])
                    .involves([client])
                    .involves(successor.map(|hold| hold.client))
                    .cites(self.outages.after(client, stale.map_or(at.step, |hold| hold.granted_step)))
                    .cites(successor.map(|hold| hold.granted_step))
                    .cites(self.highest_step)
            });
        } else if self.holds.last().is_some_and(|latest| latest.token > token) {
            self.metrics.late_writes_applied += 1;
        }
        if token > highest {
            self.highest = token;
            self.highest_step = Some(at.step);
        }
    }

    /// A client has had its chance to check its lease.
    fn works(&mut self, at: At, client: NodeId) {
        let expired = self.open().find(|hold| hold.client == client && hold.expires_us <= at.time_us);
        if let Some(hold) = expired {
            self.board.violate_with(&VALIDITY, at, |names| {
                Reason::new(format!("{} keeps working on an expired lease", names.of(client)))
                    .blames([client])
                    .cites([hold.granted_step])
                    .cites(hold.renewed_step)
            });
        }
    }

    fn vacant(&mut self, at: At, bound_us: u64) {
        self.board.lack(&HOLDER);
        if at.time_us > *self.vacant_us.get_or_insert(at.time_us) + bound_us {
            self.board.miss_with(&HOLDER, at, |names| {
                let text = format!("nobody has been able to get the lock for {} ms", bound_us / 1_000);
                let Some(last) = self.holds.last() else { return Reason::new(text).involves([PRIMARY]) };
                Reason::new(format!("{text}; {} had it last", names.of(last.client)))
                    .involves([PRIMARY, last.client])
                    .cites([last.granted_step])
                    .cites(self.outages.after(last.client, last.granted_step))
            });
        }
    }

    /// A write is applied if the database writes to its disk on receiving it.
    fn follow_database(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        match record.event {
            Event::Deliver { id, msg: Msg::Write(token) } => {
                if writes_to_disk(record) {
                    self.applies(at, id.from, token);
                } else {
                    self.metrics.stale_writes_rejected += 1;
                    self.stale_writes.push(StaleWrite { client: id.from, token, at_us: at.time_us, applied: false });
                }
            }
            Event::Synced(DATABASE) | Event::Command(Command::Crash(DATABASE)) => {
                let on_disk = cell!(world.disk(DATABASE), Cell::Data).map_or(FencingToken::NONE, |data| data.written);
                self.durable = self.durable.max(on_disk);
                // A write that a crash undoes has not been applied.
                if !world.is_up(DATABASE) {
                    self.highest = self.durable;
                }
            }
            _ => {}
        }
    }

    /// Why a client cannot count on getting the lock: it or too many stores are faulty, or too slow for the TTL.
    fn obstacle(&self, world: &World<Node>, client: NodeId) -> Option<&'static str> {
        let config = world.config();
        // With a majority, one refusal starts the retry timer, and the other answers have to beat it.
        let retry_bound_us = if config.quorum() > 1 { config.retry_us / 3 } else { u64::MAX };
        let way_us = retry_bound_us.min(config.trusted_us() / 16);
        let bounds = Bounds { way_us, sync_us: way_us / 4, ..Bounds::GENEROUS };
        let link = |one, other| bounds.link_fault(world, one, other).or_else(|| bounds.link_fault(world, other, one));
        let store = |store| {
            let backlog = self.backlogs.contains(store).then_some(BACKLOG);
            bounds.node_fault(world, store).or(backlog).or_else(|| link(client, store))
        };
        if let Some(why) = process_fault(world, client) {
            Some(why)
        } else if config.store == Topology::Elected {
            self.group_obstacle(bounds, client, world)
        } else if config.store != Topology::Replicated {
            let spare = config.store_count() as usize - config.quorum();
            config.stores().filter_map(store).nth(spare)
        } else if world.node(REPLICA).and_then(Node::store).is_some_and(|store| store.lock.promoted) {
            store(REPLICA)
        } else {
            store(PRIMARY).or_else(|| store(REPLICA)).or_else(|| link(PRIMARY, REPLICA))
        }
    }

    /// Whether a step restarts the wait for a holder. Nothing that happens to the database does.
    fn disturbs(&self, event: &Event<Node>, world: &World<Node>) -> bool {
        match event {
            _ if event.node() == Some(DATABASE) => false,
            // A client that gets through but never hears back in time can keep taking the lock without knowing.
            Event::Deliver { id, msg: Msg::Acquire { .. } | Msg::Extend { .. } } => {
                self.obstacle(world, id.from).is_some()
            }
            Event::Command(
                Command::Cut { from, to, .. }
                | Command::Heal { from, to, .. }
                | Command::Link { from, to, .. }
                | Command::Hold { from, to, .. }
                | Command::Release { from, to, .. },
            ) => ![from, to].contains(&&DATABASE),
            event => matches!(event, Event::Command(_)),
        }
    }

    fn await_holder(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (at, config) = (At::of(record), world.config());
        if self.open().any(|hold| hold.expires_us > at.time_us) {
            self.vacant_us = None;
            return self.board.meet(&HOLDER);
        }
        let clients = world.node_ids().filter(|&id| config.is_client(id));
        // `None` is the least, so one client without an obstacle is enough.
        let obstacle = clients
            .map(|client| {
                if super::client::is_idle(world, client) {
                    Some("the client does not want the lock")
                } else {
                    self.obstacle(world, client)
                }
            })
            .min()
            .unwrap_or(Some("there is no client"));
        if obstacle.is_some() || self.disturbs(&record.event, world) {
            self.vacant_us = None;
        }
        match obstacle {
            Some(why) => self.board.excuse(&HOLDER, why),
            None => self.vacant(at, bound_us(config)),
        }
    }
}

fn writes_to_disk(record: &Record<Node>) -> bool {
    record.outcomes.iter().any(|outcome| matches!(outcome, Outcome::Wrote { .. }))
}

impl Observer<Node> for LockOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (at, config) = (At::of(record), world.config());
        self.board.observe(at);
        self.backlogs.observe(record, world);
        self.outages.observe(record);
        let released = matches!(record.event, Event::Deliver { msg: Msg::Release(_), .. }) && writes_to_disk(record);
        if released || record.notes().any(|note| matches!(note, Note::Expired(_) | Note::Promoted | Note::Elected(_))) {
            self.freed_step = Some(at.step);
        }
        for (node, note) in record.noted() {
            match *note {
                Note::Acquired(owner, token) => {
                    self.latest = Some(owner);
                    self.acquires(at, node, token, config);
                    if config.store == Topology::Elected {
                        self.check_members(at, node, token, world);
                    }
                }
                Note::Renewed => {
                    self.metrics.renewals += 1;
                    if let Some(hold) = self.holds.iter_mut().rfind(|hold| hold.client == node) {
                        hold.renewed_step = Some(at.step);
                    }
                }
                Note::Released => self.metrics.released += 1,
                Note::TimedOut => self.metrics.timed_out += 1,
                Note::Expired(owner) if self.latest == Some(owner) => {
                    self.latest = None;
                    self.metrics.expired += 1;
                }
                _ => {}
            }
        }
        self.follow_database(record, world);
        let client = |id| world.node(id).and_then(Node::client);
        for hold in self.holds.iter_mut().filter(|hold| hold.until_us.is_none()) {
            match client(hold.client).and_then(|client| client.lease) {
                Some(lease) if hold.expires_us > at.time_us => {
                    hold.expires_us = world.clock(hold.client).true_time_of(lease.until_us, at.time_us);
                }
                Some(_) => {}
                None => hold.until_us = Some(at.time_us),
            }
        }
        match (&record.event, record.event.node()) {
            (Event::Timer { timer: Timer::Work, .. }, Some(node)) => self.works(at, node),
            (Event::Command(Command::Clock { .. }), _) => self.follow_clocks(at, world),
            _ => {}
        }
        self.await_holder(record, world);
    }
}

impl Oracle<Node> for LockOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            FENCED => format!("writes checked: {}", self.metrics.writes),
            EXCLUSION | MONOTONIC | ON_EVERY_MEMBER => format!("grants checked: {}", self.metrics.acquired),
            HOLDER if self.vacant_us.is_some() => "waiting for the next holder".into(),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
mod tests;
