//! Bulkheads: the catalog entry, the setup and the stage.

#[cfg(test)]
mod tests;

use algorithms::traffic::Outcome;
use lab::prelude::*;

use super::client_model::BulkheadClients;
use super::oracle::{BulkheadMetrics, BulkheadOracle};
use super::panes::{self, POOLS, hue_of};
use super::purposes::PURPOSES;
use super::scene::BulkheadScene;
use super::{Bugs, CALLER, CLIENTS, Config, Msg, Node, Op, SERVERS, SERVICES, Timer, words};
use crate::common::{CALLS, FAILS, SLOW, WORKS};
use crate::services::Service;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<BulkheadLab>(&INFO);

/// The lab's display times.
pub(super) const PACE: Pace = Pace::of(&INFO);

/// The guide's delay is so long that a full pool stays full while its caption is read.
pub(super) const STALL: Op = Op::SetMode(Service::Slow(5_000));

static INFO: LabInfo = LabInfo {
    id: "bulkhead",
    title: "Bulkhead",
    listing: ListingInfo {
        family: "Resilience",
        summary: "Give each dependency its own thread pool, so that a slow one cannot take every thread.",
        topics: &[
            "thread pool",
            "queue",
            "isolation",
            "thread starvation",
            "load shedding",
            "cascading failure",
            "Hystrix",
            "resilience4j",
            "worker pool",
            "work queue",
        ],
        aliases: &["bulkheads"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Each dependency has its own threads and queue. A call leaves its pool when its client times out."),
        bug(Bugs::SHARED_POOL).ignoring(&["separate-pools"]),
        bug(Bugs::ZOMBIE_WORK),
    ],
    params: &[
        param(Config::SCENARIO),
        param(Config::CALL_EVERY_MS),
        param(Config::WORKERS),
        param(Config::QUEUE),
        param(Config::PATIENCE_MS),
        LATENCY.by_default_range(20, 30),
        DISTANCE,
        param(Config::SEPARATE_POOLS),
    ],
    ops: &[
        op("call", "Send a burst", "A client sends a burst of calls for one dependency.")
            .says("send {1 call} for {0}")
            .with(&[node("Service", "n3"), ops::number("Calls", 18, (1, 1_000))])
            .for_any_node(),
        SLOW,
        FAILS,
        WORKS,
    ],
    metrics: BulkheadMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Can slow shipping break payments?",
            "Each call to Payments or Shipping holds one of Checkout’s threads until it returns.",
        ),
        actions: &[action("Slow down Shipping", || {
            vec![cmd::request("n3", STALL), cmd::set(Config::SEPARATE_POOLS, false)]
        })
        .then_watch("Watch shipments fill the shared pool.")],
        hints: &[
            hint(
                Predicate::Note("rejected"),
                "Payments is healthy, but its calls fail too.",
                "Slow shipments hold all of the shared threads. Give each service its own pool.",
            )
            .once(Predicate::figure_at_least(0, 20))
            .within_ms(5_000)
            .with_actions(&[action("Split the pool", || vec![cmd::set(Config::SEPARATE_POOLS, true)])
                .then_watch("Shipping is still slow. Watch both pools.")]),
            hint(
                Predicate::Note("rejected"),
                "Shipping’s pool is full, but payments succeed.",
                "This is a bulkhead: separate pools keep one slow service from taking every thread.",
            )
            .once(Predicate::figure_at_most(0, 0))
            .within_ms(5_000)
            .leads_to("full-compartment"),
        ],
        purposes: PURPOSES,
        holds_back: &[("separate-pools", "on")],
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[
            ("latency-ms", "60..65"),
            ("call-every-ms", "60"),
            ("queue", "1"),
            ("separate-pools", "off"),
            ("patience-ms", "6000"),
        ],
        speed: 0.17,
        lenses: &[LensKind::Pane(&POOLS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&POOLS), LensKind::Pane(&CALLS)],
        ..Capabilities::DEFAULT
    },
    ..LabInfo::BASE
};

/// The time for which a sweep injects faults.
const CHAOS_US: u64 = 8_000_000;

/// Services fail, slow down, and recover.
const MODE_CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 700_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, _| {
        let node = SERVICES[stream.range(0, 1) as usize];
        Some(Command::Request { node, op: Op::SetMode(Service::random(stream)) })
    },
};

/// In a sweep, clients send bursts of calls.
const BATCHES: PlannedOps<Op> = PlannedOps {
    interval_us: 1_000_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream, _| {
        let node = NodeId(SERVERS + stream.range(0, u64::from(CLIENTS) - 1) as u32);
        let service = SERVICES[stream.range(0, 1) as usize];
        Some(Command::Request { node, op: Op::Call(service, stream.range(2, 20) as u32) })
    },
};

pub(super) struct BulkheadLab;

impl Lab for BulkheadLab {
    type Protocol = Node;
    type Oracle = BulkheadOracle;
    type Clients = BulkheadClients;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers_and_clients(SERVERS, CLIENTS);
        let config = Config { bugs: run.bugs(), ..run.config() };
        // Clients on the left, services on the right, and n1 between them, with room for three pools beside it.
        let layout = [(320, 370), (505, 250), (505, 490), (110, 230), (110, 370), (110, 510)];
        let layout = layout.map(|(x, y)| layout::Position { x, y }).into();
        Setup {
            fault_model: FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, 4_000_000),
            planned_ops: vec![MODE_CHANGES, BATCHES],
            ..Setup::new(names.clone(), config, BulkheadOracle::new(names), layout)
        }
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        // Everybody talks to n1 only.
        link.ids.contains(&CALLER)
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(BulkheadScene::default())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Request { kind, .. } => (MessageShape::Circle, hue_of(*kind)),
            Msg::Call(_) => (MessageShape::Triangle, None),
            Msg::Result { ok: true, .. } | Msg::Response(Outcome::Succeeded) => (MessageShape::Diamond, None),
            Msg::Result { .. } | Msg::Response(_) => (MessageShape::Square, None),
        }
    }

    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Caller(caller) => {
                let (mut busy, mut waiting) = (Map::new(), Map::new());
                for pooled in caller.calls.values() {
                    let counts = if pooled.started_us.is_some() { &mut busy } else { &mut waiting };
                    let count = counts.entry(pooled.call.kind.name()).or_insert_with(|| 0.into());
                    *count = (count.as_u64().unwrap_or(0) + 1).into();
                }
                json!({"busy": busy, "waiting": waiting})
            }
            Node::Service(service) => json!({"is": service.name()}),
            Node::Client(client) => json!({"last": client.last_outcome.map(|last| last.name())}),
        }
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::Request)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        request.unless_unanswered(match request.op {
            Op::SetMode(_) => "only a service that others call has a failure mode",
            Op::Call(..) => "only a client sends a burst, and only to a service that it uses",
        })
    }

    fn pane(id: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == CALLS.id { panes::calls(context) } else { panes::pools(context) }
    }
}
