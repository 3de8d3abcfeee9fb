//! Defines the delivery guarantees lab: its catalog entry, its setup, and how the page shows it.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::DeliveryClients;
use super::oracle::{DeliveryMetrics, DeliveryOracle};
use super::panes::{self, EVENTS};
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::{DeliveryScene, WIRES};
use super::{Bugs, Config, CrashPoint, Guarantee, Msg, Node, Note, Op, Request, Response, SENDER, Timer, words};
use crate::client_model::describe_damage;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<DeliveryLab>(&INFO);

/// Sends an event under a guarantee, and crashes the first attempt at it and at every later event.
fn crash_under(guarantee: Guarantee, point: CrashPoint) -> Vec<LabCommand> {
    vec![
        cmd::set(Config::GUARANTEE, guarantee),
        cmd::set(Config::CRASH_AT, point),
        cmd::set(Config::CRASH_EVERY, 1),
        cmd::request("c1", Op::Send(1)),
    ]
}

pub(super) const PACE: Pace = Pace::of(&INFO);

pub(super) static INFO: LabInfo = LabInfo {
    id: "delivery-guarantees",
    revision: 2,
    title: "Delivery guarantees",
    listing: ListingInfo {
        family: "Messaging and events",
        summary: "Crash a worker between an effect and its acknowledgment, and see the effect get lost or doubled.",
        topics: &[
            "at-most-once",
            "at-least-once",
            "exactly-once processing",
            "deduplication",
            "idempotent consumer",
            "webhook",
            "visibility timeout",
            "redelivery",
            "head-of-line blocking",
            "Kafka",
            "RabbitMQ",
            "SQS",
        ],
        aliases: &["exactly-once", "webhooks"],
        alias_settings: &[("exactly-once", &[("guarantee", "deduplicated")])],
    },
    variants: &[
        correct("The receiver acknowledges after it enqueues, leases expire, and each guarantee keeps its promise."),
        bug(Bugs::ACK_BEFORE_ENQUEUE),
        bug(Bugs::DEQUEUE_BEFORE_WORK),
        bug(Bugs::LOST_PROCESSING_LEASE).ignoring(&["lease-ms"]),
        bug(Bugs::DEDUP_BY_RESULT),
    ],
    params: &[
        param(Config::GUARANTEE),
        param(Config::CRASH_AT),
        param(Config::CRASH_EVERY),
        param(Config::RESTART_MS),
        param(Config::LEASE_MS),
        param(Config::SHARDS),
        param(Config::WORK_MS),
        param(Config::FIRST_EVENT_MS),
        param(Config::SEND_EVERY_MS),
        param(Config::MAX_ATTEMPTS),
        param(Config::FAIL_PERCENT),
        param(Config::TIMEOUT_MS),
        LATENCY,
        DISK_SYNC.by_default_range(0, 0),
    ],
    ops: &[
        op("send", "Send events", "The sender posts this many events at once.")
            .says("send {0 event}")
            .with(&[ops::number("Events", 1, (1, 1_000))])
            .for_any_node()
            .sent_to(&["c1"]),
        op("urgent", "Send an urgent event", "The sender posts an event for the fast track, which has its own worker.")
            .for_any_node()
            .sent_to(&["c1"]),
        op("lookup", "Look up a result", "The sender asks for the result of a request id.")
            .says("look up the result of request {0}")
            .with(&[ops::number("Request id", 1, (1, 1_000_000_000))])
            .for_any_node()
            .sent_to(&["c1"]),
    ],
    metrics: DeliveryMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Each event should charge a card once.",
            "A worker charges the card, then acknowledges the event. What if it crashes in between?",
        ),
        actions: &[action("Crash after the charge", || crash_under(Guarantee::AtLeastOnce, CrashPoint::AfterEffect))
            .then_watch("The worker crashes after its next charge. Watch what becomes of that event.")],
        hints: &[
            hint(
                Predicate::Note("repeated"),
                "At least once can mean twice.",
                "The queue got no ack, so it delivered the event again. What if the worker acks first?",
            )
            .with_actions(&[action("Ack first, then crash", || {
                crash_under(Guarantee::AtMostOnce, CrashPoint::BeforeEffect)
            })
            .then_watch("The worker acks the next event, and crashes before the charge. Watch that event.")]),
            hint(
                Predicate::Note("dropped"),
                "At most once can mean never.",
                "No place for the ack is safe. So ack last, and let Payments recognize a repeat.",
            )
            .with_actions(&[action("Deduplicate, then crash", || {
                crash_under(Guarantee::Deduplicated, CrashPoint::AfterEffect)
            })
            .then_watch("The worker crashes after its next charge again. Watch Payments get the repeat.")]),
            hint(
                Predicate::Note("deduplicated"),
                "That is exactly-once processing.",
                "Delivery is still at least once, but the effect is idempotent. Try the other crash points.",
            )
            .leads_to("where-to-ack"),
        ],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[
            ("guarantee", "at-least-once"),
            ("crash-every", "1"),
            ("restart-ms", "500"),
            ("lease-ms", "1200"),
            ("send-every-ms", "3000"),
            ("latency-ms", "120..120"),
        ],
        speed: 0.4,
        lenses: &[LensKind::Pane(&EVENTS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&EVENTS)], ..Capabilities::DEFAULT },
};

/// A sweep injects faults for `CHAOS_US`, then heals everything and runs for `CALM_US` more.
const CHAOS_US: u64 = 4_000_000;
const CALM_US: u64 = 9_000_000;

/// In a sweep, the sender also posts bursts and urgent events.
const BURSTS: PlannedOps<Op> = PlannedOps {
    interval_us: 300_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |random, _| {
        let count = random.range(0, 3) as u32;
        Some(Command::Request { node: SENDER, op: if count == 0 { Op::Urgent } else { Op::Send(count) } })
    },
};

pub(super) struct DeliveryLab;

impl Lab for DeliveryLab {
    type Protocol = Node;
    type Oracle = DeliveryOracle;
    type Clients = DeliveryClients;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers_and_clients(SENDER.0, 1);
        let config = Config { bugs: run.bugs(), ..run.config() };
        let points = [(110, 480), (270, 480), (410, 370), (550, 260), (550, 480), (110, 260)];
        let positions = points.into_iter().map(|(x, y)| layout::Position { x, y }).collect();
        Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US),
            planned_ops: vec![BURSTS],
            ..Setup::new(names.clone(), config, DeliveryOracle::new(names), positions)
        }
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        let [a, b] = link.ids;
        WIRES.contains(&(a, b)) || WIRES.contains(&(b, a)) || link.is_cut_or_busy()
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(DeliveryScene::new())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match *msg {
            Msg::Post(event) | Msg::Enqueue(event) => (MessageShape::Triangle, hue(event.id)),
            Msg::Accepted(id) | Msg::Enqueued(id) => (MessageShape::Diamond, hue(id)),
            Msg::Request { request, .. } => match request {
                Request::Fetch => (MessageShape::Circle, None),
                Request::Dequeue(id)
                | Request::Apply { id, .. }
                | Request::Commit(id)
                | Request::Cancel(id)
                | Request::Store(id, _)
                | Request::Lookup(id) => (MessageShape::Triangle, hue(id)),
            },
            Msg::Response { response: Response::Job(job), .. } => (MessageShape::Triangle, hue(job.event.id)),
            Msg::Response { response: Response::Rejected | Response::Canceled, .. } => (MessageShape::Square, None),
            Msg::Response { .. } => (MessageShape::Diamond, None),
        }
    }

    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Receiver(receiver) => json!({"buffered": receiver.buffer.len()}),
            Node::Broker(broker) => json!({"queued": broker.queued.len()}),
            Node::Processor(processor) => {
                let jobs: Vec<_> = processor.workers.iter().map(|it| it.job.map(|job| job.event.id)).collect();
                json!({"jobs": jobs})
            }
            Node::Target(target) => json!({"newest": target.journal.newest}),
            Node::ResultStore(store) => json!({"newest": store.journal.newest}),
            Node::Sender(sender) => {
                let lookup = sender.lookup.map(|(id, status)| json!({"id": id, "result": status.map(|it| it.name())}));
                json!({"unacknowledged": sender.unacknowledged.len(), "lookup": lookup})
            }
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let DeliveryMetrics { duplicates, lost_results, .. } = context.oracle.metrics();
        describe_damage(&[(duplicates, "double charge"), (lost_results, "lost result")])
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, 50_000, |_, timer| timer == Timer::Send)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        // The protocol sends no replies.
        if request.record.notes().any(|note| matches!(note, Note::Throttled)) {
            RequestOutcome::Refused("not all of the events fit among the unacknowledged ones")
        } else {
            RequestOutcome::Accepted
        }
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::events(context)
    }
}
