//! The lab: its settings, operations and hints.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::CqrsClients;
use super::oracle::{CqrsMetrics, CqrsOracle};
use super::panes::{self, MODELS};
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::CqrsScene;
use super::{Bugs, Config, Msg, Node, Op, READ_MODELS, Ret, SERVERS, words};
use crate::client_model::describe_damage;
use crate::events::Reply;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<CqrsLab>(&INFO);

const AMOUNT: &[ArgInfo] = &[ops::number("Amount", 100, (1, 1_000_000))];

pub(super) const PACE: Pace = Pace::of(&INFO);

/// The bugs are in queries that are meant to wait, which they do not in the opening scene.
const WAITING: &[(&str, Setting)] = &[("wait-for-version", Setting::number(1))];

static INFO: LabInfo = LabInfo {
    id: "cqrs",
    revision: 2,
    title: "CQRS",
    listing: ListingInfo {
        family: "Messaging and events",
        summary: "Write to a stream, read from models that lag behind it, and trade stale reads for latency.",
        topics: &[
            "command query responsibility segregation",
            "read model",
            "projection lag",
            "materialized view",
            "read your writes",
            "eventual consistency",
            "Kafka",
            "EventStoreDB",
        ],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("A query waits until its read model has the version that it needs, and each update is atomic."),
        bug(Bugs::SHARED_MAP).with(WAITING),
        bug(Bugs::NO_VERSION_WAIT).ignoring(&["wait-for-version"]).with(WAITING),
    ],
    params: &[
        param(Config::CLIENTS),
        param(Config::WRITE_EVERY_MS),
        param(Config::PROJECT_AFTER_MS),
        param(Config::READ_AFTER_MS),
        param(Config::HISTORY),
        param(Config::WAIT_FOR_VERSION),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[
        op("deposit", "Deposit", "A client deposits money, and then queries the balance.")
            .says("deposit {0}")
            .with(AMOUNT)
            .for_any_node()
            .sent_to(&["c"]),
        op("withdraw", "Withdraw", "A client withdraws money, and then queries the balance.")
            .says("withdraw {0}")
            .with(AMOUNT)
            .for_any_node()
            .sent_to(&["c"]),
        op("query", "Query", "A client reads the balance, including its latest write.")
            .says("query the balance")
            .for_any_node()
            .sent_to(&["c"]),
        op("open", "Open", "A client opens the account, if it starts without events.")
            .says("open the account")
            .for_any_node()
            .sent_to(&["c"]),
        op("rebuild", "Rebuild", "A read model is emptied, and replays the stream.")
            .says("rebuild the read model")
            .sent_to(&["n2", "n3"]),
    ],
    metrics: CqrsMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "CQRS keeps reads fast and apart from writes.",
            "Command query responsibility segregation: queries read ready-made views.",
        ),
        actions: &[action("Deposit 100", || vec![cmd::request("c1", Op::Deposit(100))])
            .then_watch("The command (blue) writes to the store. The query (green) reads a ready-made total.")],
        hints: &[
            hint(
                Predicate::Note("answered-early"),
                "The query was fast, but got the old balance.",
                "That is the price: views apply each event a little later. It is eventual consistency.",
            )
            .once(Predicate::figure_at_least(0, 1))
            .with_actions(&[action("Make the next query wait", || {
                vec![cmd::set(Config::WAIT_FOR_VERSION, true), cmd::request("c1", Op::Deposit(100))]
            })
            .then_watch("The client deposits again. This time, the view holds the query until it has caught up.")]),
            hint(
                Predicate::Note("released"),
                "This query waited until the view caught up.",
                "The answer is right, but slower. A view is only a copy, so you can even throw it away.",
            )
            .with_actions(&[action("Rebuild the balance", || vec![cmd::request("n2", Op::Rebuild)])
                .then_watch("The balance view starts from 0, and reads all events again.")]),
            hint(
                Predicate::Note("rebuilt"),
                "The view was rebuilt from the store’s events.",
                "This is CQRS: one model takes the writes, and each kind of read gets its own fast view.",
            )
            .leads_to("cqrs"),
        ],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[
            ("clients", "1"),
            ("write-every-ms", "0"),
            ("project-after-ms", "700..900"),
            ("latency-ms", "100..100"),
            ("wait-for-version", "off"),
        ],
        speed: 0.2,
        lenses: &[LensKind::Pane(&MODELS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[
            ("clients", "1"),
            ("write-every-ms", "0"),
            ("project-after-ms", "700..900"),
            ("latency-ms", "100..100"),
            ("wait-for-version", "off"),
        ],
        speed: 0.2,
        traffic: &["write-every-ms"],
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&MODELS)], ..Capabilities::DEFAULT },
};

/// A sweep injects faults for `CHAOS_US`, then heals everything and runs for `CALM_US` more: past the deadline for catching up.
const CHAOS_US: u64 = 4_000_000;
const CALM_US: u64 = 6_500_000;

const RANDOM_OPS: PlannedOps<Op> = PlannedOps {
    interval_us: 100_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |random, nodes| {
        let client = NodeId(random.range(SERVERS.into(), u64::from(nodes) - 1) as u32);
        let (node, op) = match random.range(0, 19) {
            0 => (READ_MODELS[random.range(0, 1) as usize], Op::Rebuild),
            1 => (client, Op::Open),
            2..=7 => (client, Op::Query),
            8..=13 => (client, Op::Deposit(100)),
            _ => (client, Op::Withdraw(70)),
        };
        Some(Command::Request { node, op })
    },
};

pub(super) struct CqrsLab;

impl Lab for CqrsLab {
    type Protocol = Node;
    type Oracle = CqrsOracle;
    type Clients = CqrsClients;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers_and_clients(SERVERS, config.clients);
        let oracle = CqrsOracle::new(names.clone(), &config);
        let points = [(320, 370), (530, 200), (530, 540), (110, 300), (110, 440), (110, 160), (110, 580)];
        let positions =
            points.into_iter().take((SERVERS + config.clients) as usize).map(|(x, y)| layout::Position { x, y });
        Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US),
            planned_ops: vec![RANDOM_OPS],
            ..Setup::new(names, config, oracle, positions.collect())
        }
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        run.config::<Config>().wait_for_version
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        !link.joins_clients()
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(CqrsScene::new())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Store(msg) => lab::definition::delegates::message_look(msg),
            Msg::Events { .. } => (MessageShape::Circle, None),
            Msg::Query { .. } => (MessageShape::Triangle, None),
            Msg::Answer { .. } => (MessageShape::Diamond, None),
        }
    }

    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Store(it) => json!({"version": it.store.log.head()}),
            Node::Model(it) => json!({"version": it.view.version, "value": it.view.value, "waiting": it.parked.len()}),
            Node::Client(it) => {
                json!({"written": it.written, "waiting": it.unanswered.len(), "read": it.last_answer.map(|it| it.value)})
            }
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let CqrsMetrics { stale, torn, .. } = context.oracle.metrics();
        describe_damage(&[(stale, "stale read"), (torn, "torn read")])
    }

    /// Opens once the read models have caught up with the history.
    fn opening_us(_: LabContext<'_, Self>) -> u64 {
        300_000
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        match request.reply {
            Some(Ret::Command(Reply::Refused(refusal))) => RequestOutcome::Refused(refusal.reason()),
            Some(Ret::Dropped | Ret::Command(Reply::Dropped)) => RequestOutcome::Refused(requests::QUEUE_FULL),
            _ => request.accepted(),
        }
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::models(context)
    }
}
