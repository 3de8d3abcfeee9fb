//! A client: it asks the replicas itself, and decides when enough of them have answered.

use algorithms::bounded::keep_last;
use algorithms::client::{self, Origin};
use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, Set, bug};

use super::{Config, Msg, Node, Note, Op, Ret, Stored, Timer, Version, Why, draw, workload};

/// So many operations are remembered whose values are still on the way to some replicas.
const SPREADING_MAX: usize = 32;

/// What replicas have said of a key.
pub(super) type Answers = Map<NodeId, Option<Stored>>;

/// A value on its way to replicas.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Spreading {
    why: Why,
    key: u64,
    stored: Stored,
    to: Vec<NodeId>,
    /// Who has it on disk. A spare server has it as a hint.
    acked: Set<NodeId>,
}

impl Spreading {
    /// The number of acknowledgments that complete the operation.
    fn needed(&self, config: &Config) -> usize {
        if bug!(config, waits_for_all) {
            // One slow replica delays every write.
            return self.to.len();
        }
        config.write_quorum().min(self.to.len())
    }

    fn missing(&self) -> Vec<NodeId> {
        self.to.iter().copied().filter(|node| !self.acked.contains(node)).collect()
    }

    /// The number of acknowledgments that count toward W.
    fn counted(&self, config: &Config) -> usize {
        self.acked.iter().filter(|&&node| config.counts_for_quorum(node)).count()
    }
}

/// The round that a client's current operation is in.
#[derive(Clone, Copy, Debug)]
pub(super) enum Round {
    /// It asks for values, and this many servers have answered.
    Collecting { answers: usize },
    /// It stores a value, and has `acks` of the `needed` acknowledgments.
    Storing { stored: Stored, acks: usize, needed: usize },
}

/// What a client remembers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Client {
    pub requests: client::Client<Op>,
    /// The largest counter of a version that it has seen or used.
    counter: u64,
    /// Of the operation under way: whom it asks, and what they have said.
    asked: Vec<NodeId>,
    answers: Answers,
    /// By the numbers of their operations; that under way is among them once it knows its value.
    spreading: Map<u64, Spreading>,
    /// The last read, for those who answer late.
    read: Option<(Origin, u64, Stored)>,
    /// The last answer, for people.
    pub last: Option<(Op, Option<Stored>)>,
}

impl Client {
    /// Takes the next operation in line.
    pub(super) fn start(&mut self, fx: &mut Fx<'_, Node>) {
        let Some(origin) = self.requests.start() else { return };
        let Some(op) = self.op() else { return };
        fx.note(Note::Asked { origin, op });
        if bug!(fx, wall_clock_versions) && !matches!(op, Op::Read(_)) {
            // A slow clock gives a new write a lower version than an old one.
            return self.write(op, fx.wall_us(), fx);
        }
        self.answers.clear();
        self.asked = self.choose(fx.config().read_quorum(), &Set::new(), fx);
        self.ask(fx);
    }

    /// The operation under way.
    pub fn op(&self) -> Option<Op> {
        self.requests.current.as_ref().map(|job| job.op)
    }

    /// The progress of the operation under way.
    pub fn round(&self, config: &Config) -> Option<Round> {
        self.op()?;
        Some(match self.spreading.get(&self.requests.number()) {
            Some(spreading) => Round::Storing {
                stored: spreading.stored,
                acks: spreading.counted(config),
                needed: spreading.needed(config),
            },
            None => Round::Collecting { answers: self.answers.len() },
        })
    }

    /// The servers that the latest operation has asked for their values.
    pub fn asked(&self) -> &[NodeId] {
        &self.asked
    }

    /// The values that the latest operation has received.
    pub const fn answers(&self) -> &Answers {
        &self.answers
    }

    /// Chooses the replicas to contact for a quorum of `count`. `holders` are known to have the value already.
    fn choose(&self, count: usize, holders: &Set<NodeId>, fx: &mut Fx<'_, Node>) -> Vec<NodeId> {
        let config = fx.config();
        let mut replicas: Vec<NodeId> = config.replicas().collect();
        if config.spreads(config.nearest_first) && !bug!(fx, waits_for_all) {
            if fx.me() != config.first_client() {
                replicas.reverse();
            }
            // A replica that has just answered is a better bet than a nearer one that has not.
            replicas.sort_by_key(|replica| (!holders.contains(replica), !self.answers.contains_key(replica)));
            // A read through a chosen replica includes that one, and a write goes to all.
            replicas.sort_by_key(|replica| replica.0 + 1 != config.contact);
            if config.contact == 0 || matches!(self.op(), Some(Op::Read(_))) {
                replicas.truncate(count);
            }
        } else if !config.spread {
            // Exactly one quorum, drawn uniformly.
            let last = replicas.len() as u64 - 1;
            for place in 0..count {
                replicas.swap(place, fx.draw(draw::REPLICAS, place as u64, last) as usize);
            }
            replicas.truncate(count);
        }
        replicas
    }

    /// Asks those who have not said what they have.
    fn ask(&self, fx: &mut Fx<'_, Node>) {
        let (origin, Some(op)) = (self.requests.origin(), self.op()) else { return };
        for &to in self.asked.iter().filter(|to| !self.answers.contains_key(to)) {
            fx.send(to, Msg::Read { origin, key: op.key() });
        }
        fx.set_timer(Timer::Silent(origin.number), fx.config().timeout_us);
    }

    /// Goes on with the operation once enough have answered.
    fn collect(&mut self, fx: &mut Fx<'_, Node>) {
        let (config, origin) = (fx.config(), self.requests.origin());
        let Some(op) = self.op() else { return };
        if self.answers.len() < config.read_quorum().min(self.asked.len()) {
            return;
        }
        let mut newest = self.answers.values().copied().max().flatten();
        if bug!(fx, counts_equal_values) && matches!(op, Op::Read(_)) {
            // After partial writes, R replicas may never agree on a value.
            let Some(equal) = most_equal(&self.answers, config.read_quorum()) else { return };
            newest = equal;
        }
        self.counter = newest.map_or(0, |newest| newest.version.counter).max(self.counter);
        fx.note(Note::Collected { origin, from: self.answers.keys().copied().collect() });
        let (Op::Read(key), Some(newest)) = (op, newest) else {
            return match op {
                Op::Read(_) => self.finish(None, Set::new(), fx),
                _ => self.write(op, self.counter.saturating_add(1), fx),
            };
        };
        let has_it = |answer: &Option<Stored>| answer.is_some_and(|stored| stored.version == newest.version);
        let holders: Set<NodeId> = self.answers.iter().filter(|(_, it)| has_it(it)).map(|(id, _)| *id).collect();
        if config.spreads(config.write_back) && holders.len() < config.write_quorum() {
            return self.spread(Why::WriteBack, key, newest, holders, fx);
        }
        self.read = Some((origin, key, newest));
        for (&replica, answer) in &self.answers {
            self.repair(replica, *answer, fx);
        }
        self.finish(Some(newest), holders, fx);
    }

    /// Sends a replica what the last read has found, if that is newer than its answer.
    fn repair(&self, replica: NodeId, answer: Option<Stored>, fx: &mut Fx<'_, Node>) {
        if let Some((origin, key, stored)) = self.read
            && fx.config().spreads(fx.config().read_repair)
            && replica.0 < fx.config().n
            && answer.is_none_or(|answer| answer.version < stored.version)
        {
            fx.send(replica, Msg::Store { why: Why::ReadRepair, origin, key, stored });
        }
    }

    fn write(&mut self, op: Op, counter: u64, fx: &mut Fx<'_, Node>) {
        self.counter = counter;
        let value = if let Op::Write(_, value) = op { Some(value) } else { None };
        let stored = Stored { version: Version { counter, writer: self.requests.origin() }, value };
        self.spread(Why::Write, op.key(), stored, Set::new(), fx);
    }

    /// Has a value stored, for the operation under way.
    fn spread(&mut self, why: Why, key: u64, stored: Stored, acked: Set<NodeId>, fx: &mut Fx<'_, Node>) {
        let (number, to) = (self.requests.number(), self.choose(fx.config().write_quorum(), &acked, fx));
        self.spreading.insert(number, Spreading { why, key, stored, to, acked });
        keep_last(&mut self.spreading, SPREADING_MAX);
        self.send(number, fx);
    }

    fn send(&self, number: u64, fx: &mut Fx<'_, Node>) {
        let Some(spreading) = self.spreading.get(&number) else { return };
        let (origin, &Spreading { why, key, stored, .. }) = (self.name(number), spreading);
        for to in spreading.missing() {
            fx.send(to, Msg::Store { why, origin, key, stored });
        }
        fx.set_timer(Timer::Silent(number), fx.config().timeout_us);
    }

    /// The name of an operation of this session.
    const fn name(&self, number: u64) -> Origin {
        Origin { number, ..self.requests.origin() }
    }

    /// A server has what an operation spreads.
    fn acked(&mut self, origin: Origin, from: NodeId, fx: &mut Fx<'_, Node>) {
        let config = fx.config();
        if origin.session != self.requests.session() {
            return;
        }
        let Some(spreading) = self.spreading.get_mut(&origin.number) else { return };
        spreading.acked.insert(from);
        let (stored, by, all) = (spreading.stored, spreading.acked.clone(), spreading.missing().is_empty());
        let needed = spreading.needed(config);
        let counted = spreading.counted(config);
        if all {
            self.spreading.remove(&origin.number);
            fx.cancel_timer(Timer::Silent(origin.number));
        }
        if counted >= needed && self.requests.waits_for(origin) {
            self.finish(Some(stored), by, fx);
        }
    }

    /// The operation under way is done.
    fn finish(&mut self, stored: Option<Stored>, by: Set<NodeId>, fx: &mut Fx<'_, Node>) {
        let origin = self.requests.origin();
        let Some(client::Job { request, op, .. }) = self.requests.finish(origin) else { return };
        if !self.spreading.contains_key(&origin.number) {
            fx.cancel_timer(Timer::Silent(origin.number));
        }
        fx.note(Note::Answered { origin, op, stored, by });
        let value = stored.and_then(|stored| stored.value);
        let ret = if matches!(op, Op::Read(_)) { Ret::Value(value) } else { Ret::Done };
        if let Some(id) = request {
            fx.reply(id, ret);
        }
        self.last = Some((op, stored));
        self.dispatch(fx);
    }

    /// Starts the next operation after one has ended.
    fn dispatch(&mut self, fx: &mut Fx<'_, Node>) {
        workload::refill_queue(&mut self.requests, fx);
        self.start(fx);
    }

    /// Somebody has been silent for too long.
    fn ask_again(&mut self, number: u64, fx: &mut Fx<'_, Node>) {
        let (config, origin) = (fx.config(), self.name(number));
        let waits = self.requests.waits_for(origin);
        let Some(spreading) = self.spreading.get(&number) else {
            if waits {
                self.requests.retry();
                if config.sloppy {
                    self.asked = config.replicas().chain(config.spare_servers()).collect();
                } else if config.spread && self.asked.len() < config.n as usize {
                    self.asked = config.replicas().collect();
                }
                if bug!(fx, counts_equal_values) {
                    // Starts over, in the hope that the replicas agree by now.
                    self.answers.clear();
                }
                fx.note(Note::AskedAgain(self.asked.iter().filter(|to| !self.answers.contains_key(to)).count() as u32));
                self.ask(fx);
            }
            return;
        };
        let (missing, &Spreading { why, key, stored, .. }) = (spreading.missing(), spreading);
        if bug!(fx, failed_write_reappears) && waits && why == Why::Write {
            // Replicas that have stored the write keep it, so it has not really failed.
            self.spreading.remove(&number);
            let request = self.requests.finish(origin).and_then(|job| job.request);
            fx.note(Note::Failed { origin, key, version: stored.version });
            request.into_iter().for_each(|id| fx.reply(id, Ret::Failed));
            return self.dispatch(fx);
        }
        if config.spreads(config.hinted_handoff) {
            for (&replica, spare) in missing.iter().zip(config.spare_servers().cycle()) {
                fx.send(spare, Msg::Hint { replica, origin, key, stored });
            }
        }
        if waits {
            self.requests.retry();
            fx.note(Note::AskedAgain(missing.len() as u32));
            if config.spread
                && let Some(spreading) = self.spreading.get_mut(&number)
            {
                // If only the nearest quorum was tried, any replica will do now.
                spreading.to = config.replicas().collect();
            }
            self.send(number, fx);
        } else {
            self.spreading.remove(&number);
        }
    }
}

impl Actor<Node> for Client {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        workload::start(fx);
        Self {
            requests: client::Client::new(fx.me(), client::session(draw::SESSION, fx)),
            counter: 0,
            asked: Vec::new(),
            answers: Map::new(),
            spreading: Map::new(),
            read: None,
            last: None,
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Answer { origin, stored } if self.requests.waits_for(origin) => {
                let collects = !self.spreading.contains_key(&origin.number);
                self.answers.extend(collects.then_some((from, stored)));
                if collects {
                    self.collect(fx);
                }
            }
            Msg::Answer { origin, stored } if self.read.is_some_and(|(read, ..)| read == origin) => {
                self.repair(from, stored, fx);
            }
            Msg::Ack { origin, .. } => self.acked(origin, from, fx),
            // Answers to what is over, and what only servers handle.
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            Timer::Silent(number) => self.ask_again(number, fx),
            Timer::Request => {
                workload::on_request_timer(&mut self.requests, fx);
                self.start(fx);
            }
            Timer::Sync | Timer::Push => {}
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        if self.requests.submit(Some(id), op) {
            self.start(fx);
        } else {
            fx.reply(id, Ret::Refused);
        }
    }
}

/// The newest answer whose value at least `count` replicas share.
fn most_equal(answers: &Answers, count: usize) -> Option<Option<Stored>> {
    let value = |answer: &Option<Stored>| answer.and_then(|stored| stored.value);
    let equal = |one: &&Option<Stored>| answers.values().filter(|other| value(other) == value(one)).count() >= count;
    answers.values().filter(equal).max().copied()
}
