//! Defines the pub-sub lab: its catalog entry, its setup and its hints.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::PubSubClients;
use super::oracle::{EVERY_GROUP_GETS_ALL, PubSubMetrics, PubSubOracle};
use super::panes::{self, OFFSETS};
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::{PubSubScene, fan_out};
use super::workload::CUSTOMERS;
use super::{Acks, Bugs, Config, Node, Note, Op, words};
use crate::client_model::describe_damage;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<PubSubLab>(&INFO);

pub(super) const PACE: Pace = Pace::of(&INFO);

pub(super) fn publish_order() -> LabCommand {
    cmd::request("p1", Op::Publish(CUSTOMERS[0].into(), 1))
}

/// It matters only with one partition, and one consumer per group.
pub(super) const SHOW_OFFSETS: ParamInfo = live(display_option("offsets", "Show offsets", true));

pub(super) static INFO: LabInfo = LabInfo {
    id: "pub-sub",
    revision: 4,
    title: "Publish and subscribe",
    listing: ListingInfo {
        family: "Messaging and events",
        summary: "Publish a message once, and every subscriber gets a copy. A partitioned log keeps it for those that are down.",
        topics: &[
            "Kafka",
            "Kinesis",
            "Pulsar",
            "consumer group",
            "consumer lag",
            "offset",
            "partition",
            "rebalance",
            "replay",
            "at-least-once",
            "in-sync replicas",
            "ISR",
            "acks",
            "unclean leader election",
            "max.poll.interval.ms",
        ],
        aliases: &["pubsub"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Each group has its own offsets, commits after the work, and fences old generations."),
        bug(Bugs::ONE_CHANNEL_FOR_TWO).with(&[("groups", Setting::number(2))]),
        bug(Bugs::STARTS_AT_NEWEST).ignoring(&["durable"]),
        bug(Bugs::COMMITS_BEFORE_WORK),
        bug(Bugs::NO_GENERATION_CHECK),
        bug(Bugs::UNCLEAN_ELECTION).with(&[
            ("replicas", Setting::number(2)),
            ("partitions", Setting::number(1)),
            ("consumers", Setting::number(1)),
            ("session-timeout-ms", Setting::number(600)),
        ]),
    ],
    params: &[
        param(Config::TOPICS),
        param(Config::PARTITIONS),
        param(Config::GROUPS),
        param(Config::CONSUMERS),
        param(Config::ASSIGNOR),
        param(Config::SUBSCRIPTION),
        param(Config::COMMIT_EVERY),
        param(Config::DURABLE),
        param(Config::WORK_MS),
        param(Config::PUBLISH_EVERY_MS),
        param(Config::SESSION_TIMEOUT_MS),
        param(Config::RETENTION),
        param(Config::REPLICAS),
        param(Config::ACKS),
        param(Config::MIN_IN_SYNC),
        param(Config::MAX_POLL_INTERVAL_MS),
        param(Config::MAX_POLL_RECORDS),
        SHOW_OFFSETS,
        param(Config::BASIC),
        LATENCY,
        DISK_SYNC,
    ],
    ops: &[
        op("publish", "Publish", "The producer publishes messages with one key to t0.")
            .says("publish {1 message} with the key “{0}”")
            .with(&[key("finn", 256), ops::number("Messages", 5, (1, 1_000))])
            .for_any_node()
            .sent_to(&["p1"]),
        op("leave", "Leave", "A consumer commits its offsets and leaves its group.").for_any_node().sent_to(&["c"]),
        op("join", "Join", "A consumer joins its group again.").for_any_node().sent_to(&["c"]),
        op("rewind", "Rewind", "The coordinator moves a group's committed offset back, to replay messages.")
            .says("rewind consumer group {0} to offset {2} of partition {1}")
            .with(&[
                ops::number("Group", 1, (1, 4)).at_most("groups"),
                text("Partition", "t0p0", 5),
                ops::number("Offset", 0, (0, NUMBER_MAX)),
            ])
            .sent_to(&["n"]),
    ],
    metrics: PubSubMetrics::IDS,
    guide: GuideInfo {
        prompt: ("How can one message reach many services?", "The shop publishes to a topic, and services subscribe."),
        actions: &[action("Publish an order", || vec![publish_order()])
            .then_watch("The shop sends one message. Watch what the broker does with it.")],
        hints: &[
            hint(
                Predicate::Note("processed"),
                "Every subscriber gets its own copy.",
                "The shop sends each order once, and need not know who gets it. What if one is down?",
            )
            .allowing(&["publish"])
            .with_actions(&[action("Crash one, and publish", || vec![cmd::crash("c1"), publish_order()])]),
            hint(
                Predicate::Given("crash"),
                "Billing is down, but nobody waits for it.",
                "The topic keeps the orders that a subscriber misses. Bring it back.",
            )
            .allowing(&["publish"])
            .with_actions(&[action("Restart it", || vec![cmd::restart("c1")])
                .then_watch("It subscribes again. Watch which orders it gets.")]),
            hint(
                Predicate::Note("assigned"),
                "Billing catches up from where it stopped.",
                "The broker remembers how far each subscriber has read. A subscriber can also start over.",
            )
            .allowing(&["publish", "offsets"])
            .with_actions(&[action("Replay from the start", || {
                vec![cmd::request("n1", Op::Rewind(1, "t0p0".into(), 0))]
            })]),
            hint(
                Predicate::Note("rewound"),
                "Reading deletes nothing, so Billing can reread.",
                "This is publish and subscribe: one message, and a copy for each subscriber at its pace.",
            )
            .allowing(&["publish", "offsets"])
            .leads_to("offsets-and-groups"),
        ],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        holds_back: &[("basic", "off"), ("offsets", "on")],
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("commit-every", "6"), ("latency-ms", "90..100"), ("basic", "on"), ("offsets", "off")],
        speed: 0.4,
        lenses: &[LensKind::Pane(&OFFSETS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&OFFSETS)],
        background_work: Some((EVERY_GROUP_GETS_ALL, "A subscriber is missing orders")),
        ..Capabilities::DEFAULT
    },
};

/// The time for which a sweep injects faults.
const CHAOS_US: u64 = 5_000_000;
/// The time for which it continues without faults, which exceeds the default deadline for delivery.
const CALM_US: u64 = 11_000_000;

/// In a sweep, consumers come and go, bursts arrive and offsets are rewound. Nodes ignore operations that are not theirs.
const RANDOM_OPS: PlannedOps<Op> = PlannedOps {
    interval_us: 150_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |random, nodes| {
        let node = NodeId(random.range(0, u64::from(nodes) - 1) as u32);
        let op = match random.range(0, 6) {
            0 | 1 => Op::Leave,
            2..=4 => Op::Join,
            5 => Op::Publish(CUSTOMERS[random.range(0, 5) as usize].into(), random.range(1, 10) as u32),
            _ => Op::Rewind(1, "t0p0".into(), random.range(0, 4)),
        };
        Some(Command::Request { node, op })
    },
};

pub(super) struct PubSubLab;

impl Lab for PubSubLab {
    type Protocol = Node;
    type Oracle = PubSubOracle;
    type Clients = PubSubClients;

    lab::derived!(message_look, narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() }.with_basic_setup();
        let servers = (1..=config.producer().0).map(|number| format!("n{number}"));
        let consumers = (1..=config.groups * config.consumers).map(|number| format!("c{number}"));
        let names = check::Names::new(servers.chain(["p1".to_owned()]).chain(consumers));
        let (oracle, positions) = (PubSubOracle::new(names.clone(), &config), layout::circle(names.first().count()));
        let mut setup = Setup::<Self>::new(names, config, oracle, positions);
        setup.fault_model = FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US);
        setup.planned_ops = vec![RANDOM_OPS];
        // Without acks, several batches are in flight at once, and only the TCP connection keeps them in order.
        setup.cluster.in_order = setup.config.acks == Acks::None;
        setup
    }

    /// Weaker acknowledgments give up durability.
    fn is_sound(run: RunConfig<'_>) -> bool {
        let config: Config = run.config();
        config.acks == Acks::All || (config.acks == Acks::Leader && !config.is_replicated())
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(PubSubScene::new(run))
    }

    fn detail(node: &Node, names: &Names) -> Value {
        let mut detail = match node {
            Node::Broker(broker) => {
                let ends: Map<_, _> = broker.logs.iter().map(|(it, log)| (it.to_string(), log.end().into())).collect();
                json!({"ends": ends, "epoch": broker.leadership.epoch})
            }
            Node::Controller(controller) => {
                let in_sync: Vec<_> = controller.leadership.in_sync.iter().map(|&node| names.of(node)).collect();
                let leader = (!controller.is_offline).then(|| names.of(controller.leadership.leader));
                json!({"leader": leader, "in-sync": in_sync})
            }
            Node::Producer(producer) => json!({"waiting": producer.waiting()}),
            Node::Consumer(consumer) => {
                let assigned: Vec<_> = consumer.positions.keys().map(ToString::to_string).collect();
                json!({"assigned": assigned, "generation": consumer.generation, "state": consumer.state.name()})
            }
            Node::Spare(_) => json!({}),
        };
        if let Some(coordinator) = node.coordinator() {
            detail["generations"] = coordinator.groups.iter().map(|group| group.generation()).collect();
        }
        detail
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let PubSubMetrics { skipped, redelivered, .. } = context.oracle.metrics();
        let repeated = redelivered - context.oracle.replayed;
        describe_damage(&[(skipped, "skipped message"), (repeated, "repeated message")])
    }

    /// Opens once the partitions have a few messages each, or without offsets, once the consumers have subscribed.
    fn opening_us(LabContext { world, display, .. }: LabContext<'_, Self>) -> u64 {
        if fan_out::is_shown(world.config(), display) {
            return (4 * world.cluster().link.latency_us.1).min(4_500_000);
        }
        (15 * world.config().publish_every_us).min(4_500_000)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        request.unless_noted(|note| match note {
            Note::Ignored(reason) => Some(*reason),
            Note::Published { rejected: 1.., .. } => Some("not all of the records fit into its buffer"),
            _ => None,
        })
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::offsets(context.oracle, context.world.config(), context.names)
    }
}
