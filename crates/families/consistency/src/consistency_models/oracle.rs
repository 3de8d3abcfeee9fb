//! Checks the clients' reads and writes against each consistency model.
//!
//! Each store is judged by its own promise. A guarantee that it breaks without promising it is conceded: the anomaly is shown,
//! and is no violation.

mod evidence;
mod requests;

use algorithms::client::Origin;
use algorithms::clocks::VectorClock;
use check::clients::{ClientHistory, LINEARIZABILITY};
use check::convergence::{Deliveries, EVENTUAL_DELIVERY, Group, Reach};
use check::linearizability::Model;
use check::memory::{Access, CAUSAL, OPERATIONS_MAX, Operation, SEQUENTIAL, causal, sequential};
use check::sessions::{Broken, MONOTONIC_READS, MONOTONIC_WRITES, READ_YOUR_WRITES, Sessions, WRITES_FOLLOW_READS};
use check::{At, Board, Evidence, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, Metrics, NodeId, Observer, Record, World};

use super::client::RETRY_US;
use super::words::sentence;
use super::{Msg, Node, Note, PEOPLE, Store, Stored, Thread, Timer, key, lacks_question};
use requests::Requests;

const COMPLETE: Property =
    Property::sometimes("complete-thread", "Complete Thread", "A client sees all three messages of a thread");

const TERMINATION: Property = Property::eventually(
    "termination",
    "Termination",
    "While a client, the replicas and their links work, each of its requests is answered",
);

pub(super) const REPLICAS: [NodeId; PEOPLE as usize] = [NodeId(0), NodeId(1), NodeId(2)];

/// Time for a few retries, on top of what the settings add to a deadline, in µs.
const RETRIES_US: u64 = 1_000_000;

/// The guarantees, strongest first.
pub(super) const PROPERTIES: [Property; 8] = [
    LINEARIZABILITY,
    SEQUENTIAL,
    CAUSAL,
    READ_YOUR_WRITES,
    MONOTONIC_READS,
    WRITES_FOLLOW_READS,
    MONOTONIC_WRITES,
    EVENTUAL_DELIVERY,
];

impl Store {
    /// Whether it promises the guarantee at this index of [`PROPERTIES`].
    pub(super) const fn promises(self, place: usize) -> bool {
        match self {
            Self::Strong => true,
            Self::Sequential => place >= 1,
            Self::Causal => place >= 2,
            Self::Eventual => place == PROPERTIES.len() - 1,
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Metrics)]
pub(super) struct TalkMetrics {
    pub writes: u64,
    pub reads: u64,
    pub replies_without_comment: u64,
    pub write_us_mean: u64,
    pub read_us_mean: u64,
    pub failed: u64,
    pub waiting: u64,
}

/// The number of threads whose operations are kept.
const THREADS: usize = 6;

/// Linearizability is checked for this many threads before the newest. Each thread brings new keys, so older ones must go.
const LINEARIZED_THREADS: u64 = 64;

/// A message that is written once or more often.
#[derive(Clone, Copy, Debug)]
pub(super) struct Messages;

impl Model for Messages {
    type Op = (u64, Access);
    /// The value that was read; none for a write.
    type Ret = Option<Option<i64>>;
    type State = Option<i64>;
    type Key = u64;

    fn key((key, _): &Self::Op) -> u64 {
        *key
    }

    fn init(_: &u64) -> Option<i64> {
        None
    }

    fn step(state: &Option<i64>, (_, access): &Self::Op) -> (Option<i64>, Self::Ret) {
        match *access {
            Access::Write(value) => (Some(value), None),
            Access::Read(_) => (*state, Some(*state)),
        }
    }

    fn reads_only((_, access): &Self::Op) -> bool {
        matches!(access, Access::Read(_))
    }

    fn op_words((key, access): &Self::Op) -> String {
        match *access {
            Access::Write(value) => format!("a write of {}", message(*key, Some(value))),
            Access::Read(_) => format!("a read of {}", title(*key)),
        }
    }

    fn ret_words(ret: &Self::Ret) -> String {
        match ret {
            None => String::new(),
            Some(None) => "nothing".to_owned(),
            Some(Some(value)) => version(*value),
        }
    }
}

/// A message as the stage shows it.
fn title(key: u64) -> String {
    format!("“{}”", sentence(key))
}

/// The name of a version. An edit has a higher number than the version that it replaces.
pub(super) fn version(value: i64) -> String {
    format!("v{}", value / i64::from(PEOPLE))
}

/// Describes a version of a message, or its absence.
fn message(key: u64, value: Option<i64>) -> String {
    format!("{} of {}", value.map_or_else(|| "nothing".to_owned(), version), title(key))
}

/// The operations on a thread, and each client's latest view of it.
#[derive(Clone, Debug, Default)]
struct Talk {
    operations: Vec<Operation>,
    /// The step of each operation.
    steps: Vec<u64>,
    last: Map<NodeId, Thread>,
}

#[derive(Clone, Debug)]
pub(super) struct TalkOracle {
    board: Board,
    /// The store in use.
    store: Store,
    /// The newest thread that a client has asked about, and for each store the newest one while it was in use. An anomaly is
    /// attributed to the weakest store that may have touched its thread.
    newest: u64,
    used_until: [Option<u64>; Store::ALL.len()],
    /// The store that first broke each of [`PROPERTIES`].
    pub broken_by: [Option<Store>; PROPERTIES.len()],
    pub clients: ClientHistory<Messages, (Origin, u64)>,
    /// Operations on keys below this one are left out of `clients`.
    first_key: u64,
    sessions: Sessions<u64, Option<Stored>>,
    deliveries: Deliveries<VectorClock>,
    threads: Map<u64, Talk>,
    /// Threads before this one are not judged as a whole: somebody has left in between.
    judged_from: u64,
    reach: Reach,
    /// Since when each client, the replicas and the links between them work, in µs; or why they do not.
    works: Map<NodeId, Result<u64, &'static str>>,
    /// The longest replication delay that is set or still running, in µs.
    copy_us: u64,
    requests: Requests,
    /// The replica whose answer a client receives in the current step. It is blamed for an anomaly in that answer.
    responder: Option<NodeId>,
    replies_without_comment: u64,
}

impl TalkOracle {
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&[&PROPERTIES[..], &[COMPLETE, TERMINATION]].concat(), names),
            store: Store::Strong,
            newest: 0,
            used_until: [None; Store::ALL.len()],
            broken_by: [None; PROPERTIES.len()],
            clients: ClientHistory::default(),
            first_key: 0,
            sessions: Sessions::default(),
            deliveries: Deliveries::default(),
            threads: Map::new(),
            judged_from: 0,
            reach: Reach::default(),
            works: Map::new(),
            copy_us: 0,
            requests: Requests::default(),
            responder: None,
            replies_without_comment: 0,
        }
    }

    pub fn metrics(&self) -> TalkMetrics {
        let requests = &self.requests;
        TalkMetrics {
            writes: requests.answered(true),
            reads: requests.answered(false),
            replies_without_comment: self.replies_without_comment,
            write_us_mean: requests.mean_us(true),
            read_us_mean: requests.mean_us(false),
            failed: requests.failed(),
            waiting: requests.waiting(),
        }
    }

    /// The evidence against a guarantee, if it is broken.
    pub fn broken(&self, property: &Property) -> Option<&Evidence> {
        self.board.evidence(property)
    }

    /// The weakest store that may have touched a thread.
    fn store_of(&self, thread: u64) -> Store {
        let touched = |store: &Store| self.used_until[*store as usize].is_some_and(|until| thread <= until);
        Store::ALL.into_iter().filter(touched).fold(self.store, Store::max)
    }

    /// A guarantee does not hold in a thread. That is a violation only where it is promised.
    fn breaks(&mut self, property: &Property, thread: u64, at: At, reason: impl FnOnce(&Names) -> Reason) {
        let responder = self.responder;
        let reason = |names: &Names| reason(names).blames(responder);
        let place = PROPERTIES.iter().position(|other| other == property).unwrap_or(0);
        let store = self.store_of(thread);
        // A switch sends clients to other replicas, which may lag behind what they have seen.
        let spans_switch = self.used_until.iter().flatten().any(|&until| thread <= until);
        if store.promises(place) && !spans_switch {
            if self.board.suspension(property).is_some() {
                self.broken_by[place] = None;
            }
            self.board.violate_with(property, at, reason);
        } else {
            let why = match store {
                _ if store.promises(place) => "the store was switched during this thread",
                Store::Strong | Store::Sequential => "the sequential store allows this",
                Store::Causal => "the causal store allows this",
                Store::Eventual => "the eventual store allows this",
            };
            self.board.concede_with(property, at, why, reason);
        }
        self.broken_by[place].get_or_insert(store);
    }

    fn talk(&mut self, thread: u64) -> &mut Talk {
        while self.threads.len() >= THREADS && !self.threads.contains_key(&thread) {
            let gone = self.threads.pop_first();
            self.judged_from = gone.map_or(0, |(gone, _)| gone + 1).max(self.judged_from);
        }
        self.threads.entry(thread).or_default()
    }

    /// Adds operations of a client to a thread, and judges that.
    fn add(&mut self, at: At, client: NodeId, thread: u64, accesses: &[(u64, Access)]) {
        if thread < self.judged_from {
            return;
        }
        let talk = self.talk(thread);
        if talk.operations.len() + accesses.len() > OPERATIONS_MAX {
            return;
        }
        talk.operations.extend(accesses.iter().map(|&(key, access)| Operation { client, key, access }));
        talk.steps.resize(talk.operations.len(), at.step);
        let (is_sequential, witness) = (sequential(&talk.operations) != Some(false), causal(&talk.operations));
        if is_sequential && witness.is_none() {
            return;
        }
        let talk = talk.clone();
        if !is_sequential {
            self.breaks(&SEQUENTIAL, thread, at, |names| talk.not_sequential(client, names));
        }
        if let Some(witness) = witness {
            self.breaks(&CAUSAL, thread, at, |names| talk.not_causal(witness, names));
        }
    }

    fn report_sessions(&mut self, at: At, thread: u64, broken: Vec<Broken<u64, Option<Stored>>>) {
        // Causal consistency includes all of these. What breaks with it is shown as broken, and is no second violation.
        let included = self.store_of(thread) == Store::Causal
            && self.broken(&CAUSAL).is_some_and(|evidence| evidence.step == at.step);
        for broken in broken {
            let reason =
                |names: &Names| broken.reason(names, |key, stored| message(*key, stored.map(|stored| stored.value)));
            if included {
                self.board.concede_with(&broken.guarantee, at, "causal consistency is already broken", reason);
            } else {
                self.breaks(&broken.guarantee, thread, at, reason);
            }
        }
    }

    fn invoke(&mut self, at: At, client: NodeId, (origin, key): (Origin, u64), access: Access) {
        self.newest = self.newest.max(key / u64::from(PEOPLE));
        let first_key = key.saturating_sub(LINEARIZED_THREADS * u64::from(PEOPLE));
        if first_key > self.first_key {
            self.first_key = first_key;
            self.clients.forget_keys_below(&first_key);
        }
        if key >= self.first_key {
            self.clients.invoke(at, client, (origin, key), (key, access));
        }
    }

    fn answer(&mut self, at: At, name: (Origin, u64), ret: Option<Option<i64>>) {
        if let Some(reason) = self.clients.check_answer(at, name, ret) {
            self.breaks(&LINEARIZABILITY, name.1 / u64::from(PEOPLE), at, |names| {
                evidence::not_linearizable(name.0.client, name.1, &reason, names)
            });
        }
    }

    fn noted(&mut self, at: At, client: NodeId, note: &Note) {
        match *note {
            Note::Writes { origin, key, value } => {
                self.requests.start(at, client, true);
                self.invoke(at, client, (origin, key), Access::Write(value));
                self.add(at, client, key / u64::from(PEOPLE), &[(key, Access::Write(value))]);
            }
            Note::Wrote { origin, key, stored } => {
                self.requests.end(at, client, true);
                self.answer(at, (origin, key), None);
                let broken = self.sessions.write(at, client, key, Some(stored));
                self.report_sessions(at, key / u64::from(PEOPLE), broken);
            }
            Note::Reads { origin, thread } => {
                self.requests.start(at, client, false);
                for key in (0..PEOPLE).map(|author| key(thread, author)) {
                    self.invoke(at, client, (origin, key), Access::Read(None));
                }
            }
            Note::Saw { origin, thread, seen } => self.saw(at, client, origin, thread, seen),
            // An earlier attempt of a write may have reached another replica.
            Note::Expired { origin, thread } => {
                self.requests.end(at, client, false);
                (0..PEOPLE).for_each(|author| self.clients.give_up(at, (origin, key(thread, author))));
            }
            Note::Waits => {}
        }
    }

    fn saw(&mut self, at: At, client: NodeId, origin: Origin, thread: u64, seen: Thread) {
        self.requests.end(at, client, true);
        self.replies_without_comment += u64::from(lacks_question(&seen));
        let keys: Vec<(u64, Option<Stored>)> = (0..PEOPLE).map(|author| key(thread, author)).zip(seen).collect();
        for (key, stored) in &keys {
            self.answer(at, (origin, *key), Some(stored.map(|stored| stored.value)));
        }
        if seen.iter().all(Option::is_some) {
            self.board.see(&COMPLETE, at, |names| format!("{} sees thread {thread}", names.of(client)));
        }
        let broken = self.sessions.read(at, client, &keys);
        // A client that sees the same again has learned nothing.
        if self.talk(thread).last.insert(client, seen) != Some(seen) {
            let value = |stored: &Option<Stored>| stored.map(|stored| stored.value);
            let reads = keys.iter().map(|(key, stored)| (*key, Access::Read(value(stored))));
            // All at one moment: whatever is there is there when something else is not.
            let (missing, there): (Vec<_>, Vec<_>) = reads.partition(|(_, access)| *access == Access::Read(None));
            self.add(at, client, thread, &[there, missing].concat());
        }
        self.report_sessions(at, thread, broken);
    }

    /// Machines, links or settings have changed. Replicas send only their own writes, and a write can depend on those of any other
    /// one, so delivery depends on all of them.
    fn turn(&mut self, at: At, world: &World<Node>) {
        let fault = self.reach.fault(world, &REPLICAS);
        let members = if fault.is_none() { REPLICAS.into() } else { Vec::new() };
        self.deliveries.regroup(&mut self.board, Group { members, fault });
        let timers =
            REPLICAS.iter().flat_map(|&node| world.timers(node)).filter(|running| running.timer == Timer::Copy);
        self.copy_us =
            timers.map(|running| running.due_us.saturating_sub(at.time_us)).fold(world.config().copy_us, u64::max);
        let works = |client: NodeId| {
            let own = || REPLICAS.iter().find_map(|&replica| self.reach.fault(world, &[client, replica]));
            (client, fault.or_else(own).map_or(Ok(at.time_us), Err))
        };
        self.works = world.node_ids().filter(|node| node.0 >= PEOPLE).map(works).collect();
    }

    /// The deadline for a write to reach all replicas, in µs.
    const fn delivery_us(&self) -> u64 {
        RETRIES_US + 2 * (self.copy_us + self.reach.hop_us())
    }

    /// A request may have to wait until earlier writes have been delivered, and then for its own delivery.
    fn check_termination(&mut self, at: At) {
        let (bound_us, mut excuse) = (2 * self.delivery_us() + 2 * self.reach.hop_us(), None);
        for (client, start) in self.requests.open() {
            match self.works.get(&client) {
                Some(&Ok(since_us)) if at.time_us > since_us.max(start.time_us) + bound_us => {
                    self.board.miss_with(&TERMINATION, at, |names| {
                        let (who, bound_ms) = (names.of(client), bound_us / 1_000);
                        Reason::new(format!("{who} has had no answer for {bound_ms} ms, although everything works"))
                            .involves([client])
                            .involves(REPLICAS)
                            .cites([start.step])
                    });
                }
                // A request that is answered at its first attempt was not held up.
                Some(&Err(why)) if at.time_us >= start.time_us + RETRY_US => excuse = Some(why),
                _ => {}
            }
        }
        match excuse {
            Some(why) => self.board.excuse(&TERMINATION, why),
            None => self.board.meet(&TERMINATION),
        }
    }
}

impl Observer<Node> for TalkOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        if self.store != world.config().store && self.requests.has_any() {
            self.used_until[self.store as usize] = Some(self.newest);
        }
        self.store = world.config().store;
        self.board.observe(at);
        self.clients.observe(record);
        self.sessions.observe(record);
        if let Event::Command(Command::Crash(node) | Command::RemoveNode(node)) = record.event
            && node.0 >= PEOPLE
        {
            self.judged_from = self.judged_from.max(self.newest + 1);
        }
        let turns = self.reach.observe(record, world);
        if turns {
            self.turn(at, world);
        }
        self.responder = match record.event {
            Event::Deliver { id, msg: Msg::Seen { .. } | Msg::Written { .. } } => Some(id.from),
            _ => None,
        };
        for (node, note) in record.noted() {
            self.noted(at, node, note);
        }
        self.requests.observe(record, world);
        if turns || record.event.node().is_some_and(|node| node.0 >= PEOPLE) {
            self.check_termination(at);
        }
        if turns || record.event.node().is_some_and(|node| node.0 < PEOPLE) {
            let servers = self.deliveries.members().iter().filter_map(|&id| world.node(id)?.server());
            let applied: Vec<VectorClock> = servers.map(|server| server.applied().clone()).collect();
            let bound_us = self.delivery_us();
            self.deliveries.look(&mut self.board, at, bound_us, &applied);
        }
    }
}

impl Oracle<Node> for TalkOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            LINEARIZABILITY => self.clients.basis(),
            EVENTUAL_DELIVERY => format!("within {} ms", self.deliveries.longest_us() / 1_000),
            TERMINATION => format!("{} waiting", self.requests.waiting()),
            _ => format!("{} reads", self.requests.answered(false)),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
impl TalkOracle {
    /// Whether a client waits for the answer to a read.
    pub fn is_reading(&self, client: NodeId) -> bool {
        self.requests.is_reading(client)
    }
}
