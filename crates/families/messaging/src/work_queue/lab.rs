//! Defines the work queue lab: its catalog entry, its setup, and how the page shows it.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::QueueClients;
use super::oracle::{QueueMetrics, QueueOracle};
use super::panes::{self, CONSUMERS};
use super::producer::Phase;
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::QueueScene;
use super::{BROKER, Bugs, Config, FIRST_CONSUMER, Msg, Node, Op, PRODUCER, Source, Timer, words};
use crate::client_model::describe_damage;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<QueueLab>(&INFO);

pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "work-queue",
    revision: 2,
    title: "Work queue",
    listing: ListingInfo {
        family: "Messaging and events",
        summary: "Consumers share a queue of jobs. Leases bring back unfinished work, and a full buffer pushes back.",
        topics: &[
            "message queue",
            "task queue",
            "competing consumers",
            "acknowledgment",
            "visibility timeout",
            "prefetch",
            "poison message",
            "dead-letter queue",
            "DLQ",
            "backpressure",
            "RabbitMQ",
            "SQS",
            "Celery",
            "jobs table",
            "SKIP LOCKED",
        ],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Consumers acknowledge after the work. The buffer, the prefetch and the deliveries all have limits."),
        bug(Bugs::AUTO_ACK),
        bug(Bugs::REQUEUES_FOREVER).ignoring(&["max-deliveries"]),
        cost(Bugs::GREEDY_PREFETCH).ignoring(&["prefetch"]),
        cost(Bugs::UNBOUNDED_BUFFER).ignoring(&["buffer"]),
        bug(Bugs::CLAIMS_WITHOUT_TRANSACTION).with(&[("source", Setting::number(Source::Table as u64))]),
    ],
    params: &[
        param(Config::CONSUMERS),
        param(Config::BUFFER),
        param(Config::WHEN_FULL),
        param(Config::PREFETCH),
        param(Config::WORK_MS),
        param(Config::ACK_TIMEOUT_MS),
        param(Config::FAIL_PERCENT),
        param(Config::MAX_DELIVERIES),
        param(Config::PUBLISH_EVERY_MS),
        LATENCY,
        DISK_SYNC.by_default_range(0, 0),
        DISTANCE,
        param(Config::SOURCE),
        param(Config::POLL_EVERY_MS),
    ],
    ops: &[
        op("publish", "Publish", "The producer publishes this many jobs at once.")
            .says("publish {0 job}")
            .with(&[ops::number("Jobs", 10, (1, 10_000))])
            .for_any_node()
            .sent_to(&["p1"]),
        op("poison", "Poison", "The producer publishes a job that always fails.")
            .says("publish a poison job")
            .fault()
            .for_any_node()
            .sent_to(&["p1"]),
        op("slow", "Slow down", "A consumer takes this many times as long for each job.")
            .says("slow down by a factor of {0}")
            .fault_unless(1)
            .with(&[ops::number("Times", 10, (1, 1_000))])
            .for_any_node()
            .sent_to(&["c"]),
    ],
    metrics: QueueMetrics::IDS,
    guide: GuideInfo {
        prompt: ("How do several machines share jobs?", "A queue holds each job until a consumer is free."),
        actions: &[action("Publish 8 jobs", || vec![cmd::request("p1", Op::Publish(8))])
            .then_watch("Each consumer takes one job. The other jobs wait in the queue.")],
        hints: &[
            hint(
                Predicate::Note("processed"),
                "Each job goes to one free consumer.",
                "A job stays in the queue until its consumer confirms it with an ack. What if one dies?",
            )
            .allowing(&["publish"])
            .with_actions(&[action("Crash one, and publish", || {
                vec![cmd::crash("c1"), cmd::request("p1", Op::Publish(3))]
            })
            .then_watch("Watch the dead consumer’s job. The bar under it is the time left for its ack.")]),
            hint(
                Predicate::Note("lease-expired"),
                "The job went back, for another consumer.",
                "The broker keeps each job until its ack comes. But what if a job can never succeed?",
            )
            .with_actions(&[action("Send a poison job", || vec![cmd::request("p1", Op::Poison)])
                .then_watch("This job fails on every try. Watch it come back until the queue gives up.")]),
            hint(
                Predicate::Note("dead-lettered"),
                "The queue gave up on the failing job.",
                "It is set aside as a dead letter. And what if jobs come faster than they get done?",
            )
            .within_ms(10_000)
            .with_actions(&[action("Publish 20 jobs", || vec![cmd::request("p1", Op::Publish(20))])]),
            hint(
                Predicate::Note("blocked"),
                "A full queue makes the producer wait.",
                "That is backpressure. A work queue shares jobs, retries them, and absorbs bursts.",
            )
            .leads_to("competing-consumers"),
        ],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        holds_back: &[("publish-every-ms", "500")],
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[
            ("buffer", "5"),
            ("work-ms", "500"),
            ("ack-timeout-ms", "1000"),
            ("max-deliveries", "2"),
            ("publish-every-ms", "0"),
            ("latency-ms", "120..120"),
        ],
        speed: 0.3,
        lenses: &[LensKind::Pane(&CONSUMERS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&CONSUMERS)], ..Capabilities::DEFAULT },
};

/// The time for which a sweep injects faults.
const CHAOS_US: u64 = 4_000_000;
/// The time for which it continues without faults.
const CALM_US: u64 = 4_000_000;

/// In a sweep, the producer sends bursts and poison, and consumers change their pace.
const RANDOM_OPS: PlannedOps<Op> = PlannedOps {
    interval_us: 300_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, nodes| {
        let consumer = NodeId(stream.range(FIRST_CONSUMER.0.into(), u64::from(nodes) - 1) as u32);
        let (node, op) = match stream.range(0, 3) {
            0 => (consumer, Op::Slow(stream.range(1, 10))),
            1 => (PRODUCER, Op::Poison),
            _ => (PRODUCER, Op::Publish(stream.range(1, 20))),
        };
        Some(Command::Request { node, op })
    },
};

pub(super) struct QueueLab;

impl Lab for QueueLab {
    type Protocol = Node;
    type Oracle = QueueOracle;
    type Clients = QueueClients;

    lab::derived!(narrate, metrics_field);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let consumers = (1..=config.consumers).map(|number| format!("c{number}"));
        let names = check::Names::new(["n1".into(), "p1".into()].into_iter().chain(consumers));
        let oracle = QueueOracle::new(names.clone(), config.source, !config.bugs.unbounded_buffer);
        let positions = positions(config.consumers);
        let mut setup = Setup::new(names, config, oracle, positions);
        setup.fault_model = FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US);
        setup.planned_ops = vec![RANDOM_OPS];
        setup
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        // The producer and the consumers talk only to the broker.
        link.ids.contains(&BROKER)
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        let config: Config = run.config();
        Box::new(QueueScene::new(config.source))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match *msg {
            Msg::Publish(batch) => (MessageShape::Triangle, hue(batch.first)),
            Msg::Deliver(delivery) | Msg::Claimed { delivery: Some(delivery), .. } => {
                (MessageShape::Triangle, hue(delivery.receipt.id))
            }
            Msg::Ack(id) => (MessageShape::Diamond, hue(id)),
            Msg::Nack(_) => (MessageShape::Square, None),
            Msg::Confirm { admission, .. } if admission.rejected > 0 => (MessageShape::Square, None),
            Msg::Confirm { .. } => (MessageShape::Diamond, None),
            Msg::Selected { id: Some(id), .. } | Msg::Update { id, .. } => (MessageShape::Circle, hue(id)),
            Msg::Ping
            | Msg::Subscribe { .. }
            | Msg::Claim(_)
            | Msg::Claimed { .. }
            | Msg::Select(_)
            | Msg::Selected { .. } => (MessageShape::Circle, None),
        }
    }

    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Broker(broker) => json!({
                "waiting": broker.queue.waiting().len(),
                "leased": broker.queue.leases().len(),
                "dead_letters": broker.queue.dead_total(),
                "consumers": broker.subscribers.len(),
            }),
            Node::Table(table) => json!({"created": table.waiting(), "processing": table.claims().count()}),
            Node::Producer(producer) => {
                json!({"held": producer.outbox.count(), "blocked": producer.phase == Phase::Blocked})
            }
            Node::Consumer(consumer) => json!({
                "job": consumer.inbox.front().map(|delivery| delivery.receipt.id),
                "held": consumer.inbox.len(),
                "processed": consumer.processed,
                "slow": consumer.slowdown,
            }),
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        describe_damage(&[(context.oracle.metrics.duplicates, "repeated job")])
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::Publish)
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::consumers(context)
    }
}

/// Places the broker in the middle, the producer on its left and the consumers on its right.
fn positions(consumers: u32) -> Vec<layout::Position> {
    let count = consumers as i32;
    let column = (0..count).map(|index| (530, 370 + (2 * index + 1 - count) * 40));
    [(320, 370), (110, 370)].into_iter().chain(column).map(|(x, y)| layout::Position { x, y }).collect()
}
