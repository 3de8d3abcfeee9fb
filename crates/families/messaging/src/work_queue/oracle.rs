//! Follows every accepted job until it is done or dead, and checks that some node still has it until then.

mod abandoned;
mod publish_times;
mod table;

use check::works::{Backlogs, Bounds};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, Metrics, NodeId, Observer, Outcome, Record, Set, World, Write};

use super::{
    Admission, BROKER, Broker, Cell, Delivery, FIRST_CONSUMER, Msg, Node, Note, PRODUCER, RETRY_US, Source, Table,
};
use crate::client_model::QUEUED_WRITES;
use abandoned::Abandoned;
use publish_times::PublishTimes;
pub(super) use table::DoubleClaim;
use table::TableHistory;

pub(super) const NO_LOSS: Property =
    Property::always("no-loss", "No Loss", "An accepted job is kept until it is done or dead-lettered");
pub(super) const BOUNDED_BUFFER: Property =
    Property::always("bounded-buffer", "Bounded Buffer", "The queue accepts no job that does not fit");
pub(super) const SETTLED: Property =
    Property::eventually("settled", "Settled", "Every job is acknowledged or dead-lettered");
pub(super) const REDELIVERY: Property = Property::sometimes("redelivery", "Redelivery", "A job is delivered again");
pub(super) const EXCLUSIVE_CLAIM: Property =
    Property::always("exclusive-claim", "Exclusive Claim", "No row is claimed while a consumer has its lease");

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [NO_LOSS, BOUNDED_BUFFER, SETTLED, REDELIVERY];
const TABLE_PROPERTIES: [Property; 5] = [NO_LOSS, EXCLUSIVE_CLAIM, BOUNDED_BUFFER, SETTLED, REDELIVERY];

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct QueueMetrics {
    pub published: u64,
    pub accepted: u64,
    pub rejected: u64,
    pub deliveries: u64,
    /// Jobs that were done, each counted once.
    pub processed: u64,
    pub duplicates: u64,
    pub dead_letters: u64,
    pub lost: u64,
    /// Published jobs that are not yet done, dead, rejected or lost.
    pub unfinished: u64,
    pub most_waiting: u64,
    /// The longest time that a job has been unfinished, including its wait at the producer and the jobs that still wait.
    pub max_latency_ms: u64,
    /// The time from a publish into an idle system until no job was unfinished, or 0 while some are.
    pub done_at_ms: u64,
    /// Polls of the table that found no row.
    pub empty_scans: u64,
}

/// An accepted job that is neither done nor dead.
#[derive(Clone, Copy, Debug)]
struct OpenJob {
    published_us: u64,
    /// The step of its last delivery, or else of its acceptance.
    step: u64,
    /// Deliveries since the broker started.
    deliveries: u32,
    consumer: Option<NodeId>,
}

/// A lost job, and the node that had it last.
#[derive(Clone, Copy, Debug)]
pub(super) struct Loss {
    pub id: u64,
    pub culprit: NodeId,
    pub time_us: u64,
}

#[derive(Clone, Debug)]
pub(super) struct QueueOracle {
    board: Board,
    claims_bounded_buffer: bool,
    open: Map<u64, OpenJob>,
    abandoned: Abandoned,
    publish_times: PublishTimes,
    backlogs: Backlogs,
    table: TableHistory,
    /// The id of the first job that the broker has not decided on.
    undecided: u64,
    /// Jobs that used up their leases while a slow disk was still syncing their acceptance.
    dead_early: Set<u64>,
    /// The broker's backlog after its previous step.
    backlog: usize,
    busy_since_us: u64,
    longest_lease_us: u64,
    /// The reason why no progress can be expected.
    fault: Option<&'static str>,
    pub metrics: QueueMetrics,
    /// The number of successful attempts by each consumer.
    pub done_by: Map<NodeId, u64>,
    pub last_loss: Option<Loss>,
    pub last_double_claim: Option<DoubleClaim>,
    /// The jobs that were rejected, dead-lettered or lost in the latest step.
    pub given_up: Vec<u64>,
}

impl Observer<Node> for QueueOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.given_up.clear();
        if let Some(published_us) = self.oldest_unfinished_us() {
            self.metrics.max_latency_ms = self.metrics.max_latency_ms.max((at.time_us - published_us) / 1_000);
        }
        match record.event.node() {
            Some(BROKER) => self.observe_broker(at, record, world),
            Some(PRODUCER) => self.observe_producer(at, world),
            Some(consumer) => self.observe_consumer(at, consumer, record, world),
            None => {}
        }
        if let Event::Command(Command::Crash(_) | Command::Restart(_) | Command::RemoveNode(_)) = record.event {
            for id in self.open.keys().copied().collect::<Vec<_>>() {
                self.check_kept(at, id, world);
            }
        }
        self.abandoned.prune(self.undecided, world);
        self.count_unfinished(at);
        self.check_progress(at, record, world);
    }
}

impl Oracle<Node> for QueueOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            NO_LOSS => format!("{} jobs accepted", self.metrics.accepted),
            BOUNDED_BUFFER => format!("at most {} waiting", self.metrics.most_waiting),
            EXCLUSIVE_CLAIM => format!("{} claims", self.metrics.deliveries),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

impl QueueOracle {
    pub fn new(names: Names, source: Source, claims_bounded_buffer: bool) -> Self {
        let properties: &[Property] = if source == Source::Table { &TABLE_PROPERTIES } else { &PROPERTIES };
        Self {
            board: Board::new(properties, names),
            claims_bounded_buffer,
            open: Map::new(),
            abandoned: Abandoned::default(),
            publish_times: PublishTimes::default(),
            backlogs: Backlogs::default(),
            table: TableHistory::default(),
            undecided: Admission::NONE.end(),
            dead_early: Set::new(),
            backlog: 0,
            busy_since_us: 0,
            longest_lease_us: 0,
            fault: None,
            metrics: QueueMetrics::default(),
            done_by: Map::new(),
            last_loss: None,
            last_double_claim: None,
            given_up: Vec::new(),
        }
    }

    /// Returns the time at which the oldest unfinished job was published.
    fn oldest_unfinished_us(&self) -> Option<u64> {
        match self.open.first_key_value() {
            Some((_, job)) => Some(job.published_us),
            None if self.undecided <= self.metrics.published => self.publish_times.time_us(self.undecided),
            None => None,
        }
    }

    fn observe_producer(&mut self, at: At, world: &World<Node>) {
        if let Some(producer) = world.node(PRODUCER).and_then(Node::producer) {
            let next = self.metrics.published + 1;
            if producer.outbox.end > next {
                self.publish_times.record(next, at.time_us);
            }
            self.metrics.published = producer.outbox.end - 1;
        }
    }

    fn observe_consumer(&mut self, at: At, consumer: NodeId, record: &Record<Node>, world: &World<Node>) {
        // The work has no other effect in this model, so the note is the effect.
        for note in record.notes() {
            match *note {
                Note::Processed(id) => {
                    *self.done_by.entry(consumer).or_default() += 1;
                    let was_abandoned = self.abandoned.remove(id);
                    if self.open.remove(&id).is_some() || was_abandoned {
                        self.metrics.processed += 1;
                    } else {
                        self.metrics.duplicates += 1;
                    }
                }
                Note::Failed(receipt) => self.check_kept(at, receipt.id, world),
                _ => {}
            }
        }
    }

    fn observe_broker(&mut self, at: At, record: &Record<Node>, world: &World<Node>) {
        // A job is accepted once the decision is on disk or on the wire, whichever comes first.
        for cell in world.disk(BROKER).cells() {
            if let Cell::Admission(admission) = *cell {
                self.on_admission(at, admission);
            }
        }
        for (id, msg) in record.sent(world).filter(|(id, _)| id.from == BROKER && id.copy == 0) {
            match *msg {
                Msg::Confirm { admission, .. } => self.on_admission(at, admission),
                Msg::Deliver(delivery) => self.on_delivery(at, id.to, delivery, world),
                _ => {}
            }
        }
        if world.config().source == Source::Table {
            self.observe_table(at, record, world);
        }
        for outcome in &record.outcomes {
            match outcome {
                Outcome::Wrote { write: Write::Save(Cell::DeadLetters(kept, total)), .. } => {
                    self.metrics.dead_letters = *total;
                    if let Some(dead) = kept.back() {
                        self.on_dead_letter(dead.id);
                    }
                }
                Outcome::Wrote { write: Write::Save(Cell::Delete(id)), .. } => {
                    self.check_kept(at, *id, world);
                    self.board.meet(&SETTLED);
                }
                _ => {}
            }
        }
        match world.node(BROKER) {
            Some(Node::Broker(broker)) => self.check_buffer(at, broker.queue.backlog(), record, world),
            Some(Node::Table(table)) => self.check_buffer(at, table.backlog(), record, world),
            _ => {
                self.open.values_mut().for_each(|job| job.deliveries = 0);
                self.dead_early.clear();
            }
        }
    }

    fn on_dead_letter(&mut self, id: u64) {
        self.given_up.push(id);
        if self.open.remove(&id).is_some() || id >= self.undecided {
            self.abandoned.insert(id);
        }
        if id >= self.undecided {
            self.dead_early.insert(id);
        }
    }

    fn on_admission(&mut self, at: At, admission: Admission) {
        if admission.end() > self.undecided {
            self.undecided = admission.end();
            self.metrics.accepted += admission.accepted;
            self.metrics.rejected += admission.rejected;
            self.given_up.extend(admission.first + admission.accepted..admission.end());
            for id in (admission.first..admission.first + admission.accepted).filter(|id| !self.dead_early.remove(id)) {
                let published_us = self.publish_times.time_us(id).unwrap_or(at.time_us);
                self.open.insert(id, OpenJob { published_us, step: at.step, deliveries: 0, consumer: None });
            }
            self.publish_times.forget_before(self.undecided);
        }
    }

    fn on_delivery(&mut self, at: At, consumer: NodeId, delivery: Delivery, world: &World<Node>) {
        self.metrics.deliveries += 1;
        let (id, config) = (delivery.receipt.id, world.config());
        if delivery.receipt.attempt > 1 {
            self.board.see(&REDELIVERY, at, |names| format!("job {id} goes out again, to {}", names.of(consumer)));
        }
        let Some(job) = self.open.get_mut(&id) else { return };
        let before = *job;
        *job = OpenJob { step: at.step, deliveries: before.deliveries + 1, consumer: Some(consumer), ..before };
        // A job that cannot succeed settles only through the delivery limit.
        if (delivery.job.is_poison || config.fail_percent == 100) && before.deliveries >= config.max_deliveries {
            self.board.miss_with(&SETTLED, at, |names| {
                let (broker, count) = (names.of(BROKER), before.deliveries);
                Reason::new(format!("job {id} can never succeed, yet {broker} sends it again after {count} deliveries"))
                    .blames([BROKER])
                    .involves([consumer])
                    .cites([before.step])
            });
        }
    }

    /// Checks that the broker or a consumer still has a job, if it is open.
    fn check_kept(&mut self, at: At, id: u64, world: &World<Node>) {
        let Some(&job) = self.open.get(&id) else { return };
        let is_gone = !world.node_ids().any(|node| node == BROKER);
        if is_queued(id, world)
            || world.node_ids().filter_map(|node| world.node(node)?.consumer()).any(|it| it.holds(id))
        {
            return;
        }
        self.open.remove(&id);
        self.abandoned.insert(id);
        self.metrics.lost += 1;
        self.given_up.push(id);
        let culprit = if is_gone { BROKER } else { job.consumer.unwrap_or(BROKER) };
        self.last_loss = Some(Loss { id, culprit, time_us: at.time_us });
        let reason = |names: &Names| {
            Reason::new(format!("job {id} is not done, and neither {} nor a consumer has it", names.of(BROKER)))
                .blames([culprit])
                .cites([job.step])
        };
        if is_gone {
            self.board.concede_with(&NO_LOSS, at, "the queue’s disk is gone", reason);
        } else {
            self.board.violate_with(&NO_LOSS, at, reason);
        }
    }

    /// Judges only the growth of the backlog. A restart returns the leased jobs to it, and those do not count.
    fn check_buffer(&mut self, at: At, backlog: usize, record: &Record<Node>, world: &World<Node>) {
        let has_grown = backlog > std::mem::replace(&mut self.backlog, backlog);
        if !has_grown || !matches!(record.event, Event::Deliver { .. }) {
            return;
        }
        self.metrics.most_waiting = self.metrics.most_waiting.max(backlog as u64);
        let buffer = world.config().waiting_max();
        if backlog > buffer as usize {
            let reason = |names: &Names| {
                Reason::new(format!("{} has {backlog} jobs waiting in a buffer of {buffer}", names.of(BROKER)))
                    .blames([BROKER])
                    .cites(record.cause)
            };
            if self.claims_bounded_buffer {
                self.board.violate_with(&BOUNDED_BUFFER, at, reason);
            } else {
                self.board.concede_with(&BOUNDED_BUFFER, at, "this variant has no limit", reason);
            }
        }
    }

    fn count_unfinished(&mut self, at: At) {
        let metrics = &mut self.metrics;
        let unfinished = (metrics.published + 1).saturating_sub(self.undecided) + self.open.len() as u64;
        if metrics.unfinished == 0 && unfinished > 0 {
            (self.busy_since_us, metrics.done_at_ms) = (at.time_us, 0);
        } else if metrics.unfinished > 0 && unfinished == 0 {
            metrics.done_at_ms = (at.time_us - self.busy_since_us) / 1_000;
        }
        metrics.unfinished = unfinished;
    }

    /// Requires the broker to settle some job in the time that one job needs to use up all its leases.
    fn check_progress(&mut self, at: At, record: &Record<Node>, world: &World<Node>) {
        let (config, bounds) = (world.config(), Bounds::configured(world));
        self.longest_lease_us = self.longest_lease_us.max(config.ack_timeout_us);
        if matches!(record.event, Event::Command(ref command) if !matches!(command, Command::Request { .. })) {
            let reaches = |node| node >= FIRST_CONSUMER && bounds.all_work(world, &[BROKER, node]);
            self.fault = (!world.node_ids().any(reaches)).then_some("the queue has no working consumer");
            // The deadline starts over under the new conditions.
            self.board.meet(&SETTLED);
        }
        self.backlogs.observe(record, world);
        if matches!(record.event, Event::Synced(BROKER)) && broker(world).is_some_and(|it| it.lease_guard.is_syncing())
        {
            // The leases wait for the disk, which is making progress.
            self.board.meet(&SETTLED);
        }
        // A row also waits for the next poll, and its claim for the disk.
        let is_table = config.source == Source::Table;
        let poll_us = if is_table {
            self.table.silence_us(record, world) + 2 * bounds.way_us + QUEUED_WRITES * bounds.sync_us
        } else {
            0
        };
        if broker(world).is_some_and(|it| it.queue.is_empty()) || table(world).is_some_and(|it| it.open.is_empty()) {
            self.board.meet(&SETTLED);
        } else if let Some(fault) = self.fault {
            self.board.excuse(&SETTLED, fault);
        } else if self.backlogs.contains(BROKER) || (is_table && world.unsynced_writes(BROKER) as u64 > QUEUED_WRITES) {
            self.board.excuse(&SETTLED, "a disk is catching up");
        } else {
            // An attempt takes a ping and a lease. The factor allows for a slow clock.
            let attempt_us = (RETRY_US + 2 * bounds.way_us + self.longest_lease_us + poll_us) * 5 / 4;
            let bound_us = attempt_us * (u64::from(config.max_deliveries) + 1) + bounds.sync_us;
            self.board.wait_for(&SETTLED, at, bound_us, "a consumer has been working", "no job has settled", [BROKER]);
        }
    }
}

/// Returns the table, if the jobs are in one and its database is up.
pub(super) fn table(world: &World<Node>) -> Option<&Table> {
    world.node(BROKER).and_then(Node::table)
}

/// Returns whether the broker or the table still has a job, waiting or leased.
pub(super) fn is_queued(id: u64, world: &World<Node>) -> bool {
    match world.node(BROKER) {
        Some(Node::Broker(broker)) => broker.queue.contains(id),
        Some(Node::Table(table)) => table.open.contains_key(&id),
        _ => world.presence(BROKER) == sim::Presence::Present && world.disk(BROKER).files().contains_key(&id),
    }
}

/// Returns the consumer and the job of each lease in force.
pub(super) fn leases(world: &World<Node>) -> Vec<(NodeId, u64)> {
    match world.node(BROKER) {
        Some(Node::Broker(it)) => it.queue.leases().iter().map(|lease| (lease.holder, lease.entry.id)).collect(),
        Some(Node::Table(it)) => it.claims().map(|(receipt, claim)| (claim.consumer, receipt.id)).collect(),
        _ => Vec::new(),
    }
}

/// Counts the jobs that wait for a consumer, unless the broker or the database is down.
pub(super) fn waiting(world: &World<Node>) -> Option<usize> {
    broker(world).map(|broker| broker.queue.waiting().len()).or_else(|| table(world).map(Table::waiting))
}

/// Returns the broker, unless it is down.
pub(super) fn broker(world: &World<Node>) -> Option<&Broker> {
    world.node(BROKER).and_then(Node::broker)
}
