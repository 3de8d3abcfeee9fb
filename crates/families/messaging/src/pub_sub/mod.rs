//! Publish and subscribe on a Kafka-style partitioned log.
//!
//! A producer (p1) appends messages to the partitions of a broker (n1). Every consumer group reads every message at its own
//! offsets, and the members of a group (c1, c2, …) share the partitions. Delivery is at least once: after a crash, the group
//! resumes at its committed offsets. With `replicas` above 1, followers copy the leader's log, and one more node, the controller,
//! tracks the in-sync replicas, elects leaders and coordinates the groups. With `max-poll-interval-ms`, a consumer that is too slow
//! with a batch leaves its group, although its heartbeats are on time. `basic` overrules the settings for partitions, groups, consumers,
//! commits, load and sessions with the smallest setup that shows fan-out.
//!
//! With `acks=all`, a leader with fewer than `min-in-sync` replicas in sync refuses a batch, and its messages count as `rejected`.
//! A rejected message can still be delivered, if it was appended before the replicas fell behind, or by a retry that was on its way.
//! With fewer acks such a leader takes the batch, but holds its high watermark, so consumers get nothing new until enough are in sync.
//!
//! Sources: Kreps, Narkhede and Rao, "Kafka: a Distributed Messaging System for Log Processing", 2011.
//!
//! Tolerates: crashes and pauses of any node, partitions, message loss, duplicates and delay, clock drift, and slow or full disks.
//! A producer that crashes loses its unacknowledged messages. Left out: a leader per partition (one broker leads them all), a
//! replicated controller, cooperative rebalancing, the rebalance timeout, retention by time, compaction and transactions. Unlike
//! Kafka, a broker syncs a message to disk before it counts its copy. Links keep messages in order only with acks=0, which relies on that.
//! Only a leader that the controller no longer hears is replaced, so one with a stuck disk or no link to the producer stops publishing.
//! The producer reports a refusal at once, but retries without limit while no leader answers. By default, Kafka's retries in both
//! cases until its delivery timeout.

mod broker;
mod client_model;
mod consumer;
mod controller;
mod coordinator;
mod lab;
mod leader;
mod messages;
mod oracle;
mod panes;
mod producer;
mod purposes;
mod scenario;
mod scene;
mod words;
mod workload;

use std::ops::Range;

use sim::{Actor, Disk, Flags, Fx, NodeId, Param, Params, Protocol, Variants, bug};

use algorithms::log::{Assignor, Partition, matches};
use broker::Broker;
use consumer::Consumer;
use controller::Controller;
use coordinator::Coordinator;
pub use lab::ENTRY;
use messages::{Cell, Msg, Note, Op, Timer};
use producer::Producer;
use workload::Spare;

/// The most records that one fetch returns from each partition.
const FETCH_MAX: usize = 4;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
struct Config {
    #[param(title = "Topics", default = 1, bounds = 1..=8)]
    topics: u32,
    #[param(title = "Partitions per topic", default = 3, bounds = 1..=16)]
    partitions: u32,
    #[param(title = "Consumer groups", default = 1, bounds = 1..=4)]
    groups: u32,
    #[param(title = "Consumers per group", default = 2, bounds = 1..=8)]
    consumers: u32,
    #[param(title = "Assignor")]
    assignor: Assignor,
    #[param(title = "Topics of the last group")]
    subscription: Subscription,
    #[param(title = "Messages per commit", default = 4, bounds = 1..=1_000, live)]
    commit_every: u32,
    #[param(title = "Durable subscriptions", default = true)]
    durable: bool,
    #[param("work-ms", title = "Work per message", default = 50, bounds = 0..=60_000, live)]
    work_us: u64,
    #[param("publish-every-ms", title = "Publish interval (0 = off)", default = 300, bounds = 0..=60_000, live)]
    publish_every_us: u64,
    #[param("session-timeout-ms", title = "Session timeout", default = 1_500, bounds = 300..=60_000)]
    session_timeout_us: u64,
    #[param(title = "Messages kept per partition", default = 10_000, bounds = 1..=20_000)]
    retention: u64,
    #[param(title = "Replicas", default = 1, bounds = 1..=5)]
    replicas: u32,
    #[param(title = "Acks", default = Acks::All)]
    acks: Acks,
    #[param(title = "Minimum in-sync replicas", default = 1, bounds = 1..=5)]
    min_in_sync: u32,
    #[param("max-poll-interval-ms", title = "Longest time between polls (0 = no limit)", default = 0, bounds = 0..=600_000)]
    max_poll_interval_us: u64,
    #[param(title = "Most messages per poll", default = 500, bounds = 1..=500, live)]
    max_poll_records: u32,
    /// See [`Config::with_basic_setup`].
    #[param(title = "Basic setup: one partition, two subscribers, no load", default = false)]
    basic: bool,
    bugs: Bugs,
}

/// The copies that a producer waits for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
enum Acks {
    #[choice("0", "0: none")]
    None,
    #[choice("1", "1: the leader")]
    Leader,
    #[default]
    #[choice("all", "All in sync")]
    All,
}

/// The last group's subscription. The others subscribe to all topics.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
enum Subscription {
    #[default]
    #[choice("All: t*")]
    All,
    #[choice("The first: t0")]
    First,
    #[choice("Odd ones: t[1357]")]
    Odd,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
struct Bugs {
    /// All subscribers use the same group id, so they compete for messages instead of each getting a copy.
    #[title("one channel for two subscribers")]
    one_channel_for_two: bool,
    /// A group that subscribes late, or comes back, starts at the end of the log and misses the backlog.
    #[title("starts at the newest message")]
    starts_at_newest: bool,
    /// A consumer commits messages as soon as it has fetched them. If it crashes before processing them, they are skipped.
    #[title("commits before the work")]
    commits_before_work: bool,
    /// The broker accepts heartbeats and commits from a zombie: a consumer from before the last rebalance.
    #[title("no generation check")]
    no_generation_check: bool,
    /// If no in-sync replica is available, the controller elects one that is behind. Acknowledged messages are lost.
    #[title("unclean leader election")]
    unclean_election: bool,
}

/// Node ids are in this order: the brokers, the controller if there are several, the producer, and the consumers by group.
impl Config {
    /// Replaces the settings that `basic` overrules. Heartbeats are rare then, so that little but the orders is in flight.
    fn with_basic_setup(self) -> Self {
        if !self.basic {
            return self;
        }
        Self {
            partitions: 1,
            groups: 2,
            consumers: 1,
            commit_every: 1,
            publish_every_us: 0,
            session_timeout_us: 6_000_000,
            ..self
        }
    }

    const fn is_replicated(&self) -> bool {
        self.replicas > 1
    }

    /// Returns the in-sync replicas without which no new message reaches a consumer, whatever `acks` is.
    fn in_sync_for_reads(&self) -> u32 {
        self.min_in_sync.min(self.replicas)
    }

    /// Returns the in-sync replicas that a write needs. Only a write with `acks=all` is refused for lack of them.
    fn required_in_sync(&self) -> u32 {
        if self.acks == Acks::All { self.in_sync_for_reads() } else { 1 }
    }

    fn brokers(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.replicas).map(NodeId)
    }

    /// Returns the node that coordinates the groups: the controller, or the only broker.
    const fn coordinator(&self) -> NodeId {
        NodeId(if self.is_replicated() { self.replicas } else { 0 })
    }

    const fn producer(&self) -> NodeId {
        NodeId(self.coordinator().0 + 1)
    }

    const fn consumer_ids(&self) -> Range<u32> {
        let first = self.producer().0 + 1;
        first..first + self.groups * self.consumers
    }

    /// Returns the subscriber, such as billing or search, that a consumer works for.
    const fn subscriber_of(&self, consumer: NodeId) -> usize {
        ((consumer.0 - self.consumer_ids().start) / self.consumers) as usize
    }

    fn consumers_of(&self, subscriber: usize) -> impl Iterator<Item = NodeId> + use<> {
        let first = self.consumer_ids().start + subscriber as u32 * self.consumers;
        (first..first + self.consumers).map(NodeId)
    }

    /// Returns the group that a subscriber's consumers join.
    const fn group_id(&self, subscriber: usize) -> usize {
        if bug!(self, one_channel_for_two) {
            // The members of a group share the messages.
            return 0;
        }
        subscriber
    }

    fn all_partitions(&self) -> impl Iterator<Item = Partition> + use<> {
        let count = self.partitions;
        (0..self.topics * count).map(move |number| Partition { topic: number / count, index: number % count })
    }

    /// Returns the partitions of the topics that match a group's subscription.
    fn subscribed(&self, group: usize) -> Vec<Partition> {
        let pattern: &[u8] = match self.subscription {
            Subscription::First if group as u32 + 1 == self.groups => b"t0",
            Subscription::Odd if group as u32 + 1 == self.groups => b"t[1357]",
            _ => b"t*",
        };
        self.all_partitions().filter(|partition| matches(pattern, &[b't', b'0' + partition.topic as u8])).collect()
    }

    /// Returns the time between heartbeats, and between retries of a request.
    const fn heartbeat_us(&self) -> u64 {
        self.session_timeout_us / 3
    }
}

/// Returns the number before a node's first request. Numbers keep growing across restarts.
fn first_number(fx: &Fx<'_, Node>) -> u64 {
    u64::from(fx.incarnation()) << 40
}

#[derive(Clone, Debug, Hash, Variants)]
enum Node {
    Broker(Box<Broker>),
    Controller(Box<Controller>),
    Producer(Producer),
    Consumer(Consumer),
    Spare(Spare),
}

impl Node {
    /// Returns the group coordinator, if it runs on this node.
    fn coordinator(&self) -> Option<&Coordinator> {
        match self {
            Self::Broker(broker) => broker.coordinator.as_ref(),
            Self::Controller(controller) => Some(&controller.coordinator),
            _ => None,
        }
    }
}

impl Protocol for Node {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = ();
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        let config = fx.config();
        match fx.me() {
            me if me.0 < config.replicas => Self::Broker(Actor::boot(disk, fx)),
            me if me == config.coordinator() => Self::Controller(Actor::boot(disk, fx)),
            me if me == config.producer() => Self::Producer(Actor::boot(disk, fx)),
            me if config.consumer_ids().contains(&me.0) => Self::Consumer(Actor::boot(disk, fx)),
            _ => Self::Spare(Spare),
        }
    }

    sim::actors!(Broker, Controller, Producer, Consumer, Spare);

    fn load_timer(&self, _: NodeId, config: &Config) -> Option<(Timer, u64)> {
        self.producer().and_then(|_| workload::load_timer(config))
    }

    fn waits_for_disk(timer: Timer) -> bool {
        matches!(timer, Timer::Flushed | Timer::GroupsSaved)
    }
}
