//! A replica: applies writes, replicates them with vector clocks, and serves reads from its own copy.

use std::rc::Rc;

use algorithms::client::Origin;
use algorithms::clocks::{Broadcast, CausalBuffer, VectorClock};
use algorithms::crdt::Stamp;
use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, bug, cell};

use super::{Cell, Msg, Node, Note, Op, PEOPLE, PRIMARY, Store, Stored, Thread, Timer, Write, key};

/// The number of threads that a replica keeps.
const THREADS_MAX: u64 = 16;
/// The limit on writes that have not reached every replica. At the limit, new ones are ignored.
const LOG_MAX: usize = 256;
/// The limit on writes that wait for their dependencies.
const WAITING_MAX: u32 = 64;
/// The timeout before unacknowledged writes are sent again, in µs.
const RESEND_US: u64 = 150_000;

/// A replica's durable state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct State {
    pub table: Map<u64, Stored>,
    /// Each client's latest applied write and its result, to deduplicate retries.
    done: Map<NodeId, (Origin, Stored)>,
    pub buffer: CausalBuffer<Write>,
    /// Its own writes that another replica may lack.
    log: Vec<Rc<Broadcast<Write>>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Server {
    pub state: Box<State>,
    /// The writes that each other replica has acknowledged.
    has: Map<NodeId, VectorClock>,
    /// Whether the replication timer is running.
    copies: bool,
    /// Writes whose clients wait until all replicas have them.
    unanswered: Vec<Write>,
}

impl Server {
    /// The writes that it has delivered in causal order.
    pub const fn applied(&self) -> &VectorClock {
        self.state.buffer.delivered()
    }

    /// Whether another replica is so far behind that this one accepts no writes.
    pub fn is_log_full(&self) -> bool {
        self.state.log.len() >= LOG_MAX
    }

    /// Whether any write waits for its dependencies.
    pub fn has_undelivered(&self) -> bool {
        self.state.buffer.waiting() > 0
    }

    /// The newest thread of which it has a message.
    pub fn newest(&self) -> u64 {
        self.state.table.last_key_value().map_or(0, |(key, _)| key / u64::from(PEOPLE))
    }

    pub fn thread(&self, thread: u64) -> Thread {
        [0, 1, 2].map(|author| self.state.table.get(&key(thread, author)).copied())
    }

    /// Whether it has yet to show a message of a thread that it would keep.
    pub fn lacks(&self, key: u64) -> bool {
        !self.state.table.contains_key(&key) && key >= self.first_key()
    }

    /// The first key of the oldest thread that it keeps.
    fn first_key(&self) -> u64 {
        key((self.newest() + 1).saturating_sub(THREADS_MAX), 0)
    }

    fn expired(&self, origin: Origin, fx: &mut Fx<'_, Node>) {
        fx.send_durable(origin.client, Msg::Expired { origin, newest: self.newest() });
    }

    fn save(&self, fx: &mut Fx<'_, Node>) {
        fx.save(Cell::State(self.state.clone()));
    }

    fn write(&mut self, origin: Origin, key: u64, value: i64, fx: &mut Fx<'_, Node>) {
        let (store, me) = (fx.config().store, fx.me());
        if let Some(&(_, stored)) = self.state.done.get(&origin.client).filter(|(done, _)| *done >= origin) {
            if bug!(fx, one_by_one_is_strong) && self.unanswered.iter().any(|write| write.origin == origin) {
                // The write has not reached every replica yet.
                return;
            }
            // A retry: the answer was lost. On the sequential store, only the replica near the client repeats it.
            if store != Store::Sequential || near(origin.client) == me {
                fx.send_durable(origin.client, Msg::Written { origin, stored });
            }
            return;
        }
        if self.is_log_full() || store.has_order() && me != PRIMARY {
            return;
        }
        if key < self.first_key() {
            return self.expired(origin, fx);
        }
        let latest = self.state.table.values().map(|stored| stored.stamp.time_us).max().unwrap_or(0);
        let write = Write { key, stored: Stored { stamp: Stamp { time_us: latest + 1, node: me }, value }, origin };
        let sent = self.state.buffer.broadcast(me, write);
        self.state.log.push(Rc::new(sent));
        self.apply(&write);
        self.save(fx);
        Self::acknowledge_nearby(&write, fx);
        if bug!(fx, one_by_one_is_strong) {
            // Delays the answer until all replicas have the write, but shows it to readers already.
            self.unanswered.push(write);
        } else if store != Store::Sequential {
            fx.send_durable(origin.client, Msg::Written { origin, stored: write.stored });
        }
        self.schedule_copy(fx.config().copy_us, fx);
    }

    /// Makes a write visible. The last writer wins.
    fn apply(&mut self, write: &Write) {
        let Write { key, stored, origin } = *write;
        let known = self.state.table.entry(key).or_insert(stored);
        *known = stored.max(*known);
        let first_key = self.first_key();
        self.state.table.retain(|key, _| *key >= first_key);
        let done = self.state.done.entry(origin.client).or_insert((origin, stored));
        *done = (*done).max((origin, stored));
    }

    /// On the sequential store, the replica near a client acknowledges its write. This has to follow the save, so that the answer
    /// waits for the disk.
    fn acknowledge_nearby(&Write { stored, origin, .. }: &Write, fx: &mut Fx<'_, Node>) {
        if fx.config().store == Store::Sequential && near(origin.client) == fx.me() {
            fx.send_durable(origin.client, Msg::Written { origin, stored });
        }
    }

    /// The writes that another replica has not acknowledged.
    fn missing(&self, other: NodeId) -> Vec<Rc<Broadcast<Write>>> {
        let has = |from| self.has.get(&other).map_or(0, |has| has.get(from));
        self.state.log.iter().filter(|write| write.number() > has(write.from)).cloned().collect()
    }

    fn others(fx: &Fx<'_, Node>) -> Vec<NodeId> {
        (0..PEOPLE).map(NodeId).filter(|&other| other != fx.me()).collect()
    }

    fn schedule_copy(&mut self, after_us: u64, fx: &mut Fx<'_, Node>) {
        if !self.copies && !self.state.log.is_empty() {
            fx.set_timer(Timer::Copy, after_us);
            self.copies = true;
        }
    }

    fn copy(&mut self, fx: &mut Fx<'_, Node>) {
        self.copies = false;
        for other in Self::others(fx) {
            let missing = self.missing(other);
            if !missing.is_empty() {
                fx.send_durable(other, Msg::Copy(missing));
                if bug!(fx, one_by_one_is_strong) {
                    // Copies to one replica at a time.
                    break;
                }
            }
        }
        self.schedule_copy(RESEND_US, fx);
    }

    fn receive(&mut self, writes: &[Rc<Broadcast<Write>>], fx: &mut Fx<'_, Node>) {
        // The eventual store shows a write on arrival. The others wait for the writes that it depends on.
        let is_eventual = fx.config().store == Store::Eventual;
        let (before, waited) = (self.applied().clone(), self.state.buffer.waiting());
        let mut delivered = Vec::new();
        for write in writes.iter().filter(|write| write.number() > before.get(write.from)) {
            if is_eventual {
                self.apply(&write.body);
            }
            if bug!(fx, reply_before_comment) && !is_eventual {
                // Shows the write on arrival, perhaps before a write that it depends on.
                self.apply(&write.body);
            }
            for ready in self.state.buffer.receive(Broadcast::clone(write)).unwrap_or_default() {
                self.apply(&ready.body);
                delivered.push(ready.body);
            }
        }
        if !is_eventual && self.state.buffer.waiting() > waited && !bug!(fx, reply_before_comment) {
            fx.note(Note::Waits);
        }
        if *self.applied() != before || self.state.buffer.waiting() != waited {
            self.save(fx);
        }
        for write in &delivered {
            Self::acknowledge_nearby(write, fx);
        }
    }

    /// Records which writes another replica has, and drops from the log those that all replicas have.
    fn on_ack(&mut self, from: NodeId, has: VectorClock, fx: &mut Fx<'_, Node>) {
        self.has.insert(from, has);
        let others = Self::others(fx);
        let everywhere = |write: &Rc<Broadcast<Write>>| {
            others.iter().all(|other| self.has.get(other).is_some_and(|has| write.number() <= has.get(write.from)))
        };
        let stays: Vec<_> = self.state.log.iter().filter(|write| !everywhere(write)).cloned().collect();
        self.state.log = stays;
        if bug!(fx, one_by_one_is_strong) {
            // Acknowledges the writes that every replica has, and copies the rest to the next replica.
            let log = &self.state.log;
            for write in self.unanswered.extract_if(.., |write| !log.iter().any(|it| it.body.origin == write.origin)) {
                fx.send_durable(write.origin.client, Msg::Written { origin: write.origin, stored: write.stored });
            }
            if !self.state.log.is_empty() {
                self.copy(fx);
            }
        }
    }
}

/// The replica near a client.
pub(super) const fn near(client: NodeId) -> NodeId {
    NodeId(client.0 % PEOPLE)
}

impl Actor<Node> for Server {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let state = cell!(disk, Cell::State).cloned().unwrap_or_else(|| {
            let buffer = CausalBuffer::new(WAITING_MAX);
            Box::new(State { table: Map::new(), done: Map::new(), buffer, log: Vec::new() })
        });
        let mut server = Self { state, has: Map::new(), copies: false, unanswered: Vec::new() };
        server.schedule_copy(RESEND_US, fx);
        server
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Write { origin, key, value } => self.write(origin, key, value, fx),
            Msg::Read { origin, thread } if key(thread, 0) < self.first_key() => self.expired(origin, fx),
            // The response waits for the disk, so that a crash cannot undo what a client has read.
            Msg::Read { origin, thread } => {
                fx.send_durable(from, Msg::Seen { origin, seen: self.thread(thread), newest: self.newest() });
            }
            Msg::Copy(writes) => {
                self.receive(&writes, fx);
                fx.send_durable(from, Msg::Has(self.applied().clone()));
            }
            Msg::Has(has) => self.on_ack(from, has, fx),
            Msg::Written { .. } | Msg::Seen { .. } | Msg::Expired { .. } => {}
        }
    }

    fn on_timer(&mut self, _: Timer, fx: &mut Fx<'_, Node>) {
        self.copy(fx);
    }

    fn on_request(&mut self, _: RequestId, _: Op, _: &mut Fx<'_, Node>) {}
}
