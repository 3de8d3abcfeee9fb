//! Defines the tracing lab: its catalog entry, its setup, and how the page shows it.

#[cfg(test)]
mod tests;

use std::any::Any;

use lab::info::predicate::Constraint;
use lab::prelude::*;

use super::client_model::TracingClients;
use super::oracle::{TracingMetrics, TracingOracle, collector};
use super::panes::{self, LATENCIES, LOGS, otlp};
use super::purposes::PURPOSES;
use super::scene::{TracingScene, request_hue};
use super::{Bugs, CLIENT, COLLECTOR, Config, Msg, Node, Op, Sampling, Status, words};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<TracingLab>(&INFO);

/// The lab's display times.
pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "tracing",
    title: "Distributed tracing",
    listing: ListingInfo {
        family: "Operations",
        summary: "Spans follow a request through its services. Sampling decides which traces you get to see.",
        topics: &[
            "observability",
            "monitoring",
            "span",
            "trace context",
            "traceparent",
            "head sampling",
            "tail sampling",
            "correlation id",
            "logging",
            "histogram",
            "OpenTelemetry",
            "OTLP",
            "Jaeger",
            "Zipkin",
            "traced request",
        ],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Every call carries the trace context, one decision covers a whole trace, and histograms are merged."),
        bug(Bugs::DROPS_CONTEXT),
        bug(Bugs::EACH_DECIDES),
        bug(Bugs::AVERAGES_PERCENTILES),
    ],
    params: &[
        param(Config::SERVICES),
        param(Config::SAMPLING),
        param(Config::SAMPLE_PERCENT),
        param(Config::ERROR_PERCENT),
        param(Config::REQUESTS),
        param(Config::INTERVAL_MS),
        param(Config::WORK_MS),
        param(Config::TIMEOUT_MS),
        param(Config::DECISION_WAIT_MS),
        LATENCY,
        DISK_SYNC.by_default_range(0, 0),
        DISTANCE,
    ],
    ops: &[
        op("fail", "Fail requests", "Sends this many extra requests that fail in the last service, one per interval.")
            .says("send {0 request} that will fail")
            .fault()
            .with(&[ops::number("Requests", 1, (1, 1_000))])
            .for_any_node()
            .sent_to(&["c1"]),
        op("send", "Send requests", "Sends this many extra requests at once.")
            .says("send {0 request}")
            .with(&[ops::number("Requests", 5, (1, 100))])
            .for_any_node()
            .sent_to(&["c1"]),
    ],
    metrics: TracingMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Can you find a request that failed?",
            "Only some requests are traced. Make three fail, and look for their traces.",
        ),
        actions: &[action("Fail 3 requests", || fail_under(Sampling::Head))
            .then_watch("The next three requests fail. Watch for their traces.")],
        hints: &[
            hint(
                Predicate::Note("error-not-sampled"),
                "A failed request left no trace.",
                "Head sampling decides before the outcome is known. Let the collector decide afterward.",
            )
            .once(Predicate::Metric { metric: "errors", constraint: Constraint::Within(1, i64::MAX) })
            .with_actions(&[action("Retry with tail sampling", || fail_under(Sampling::Tail))
                .then_watch("Three more requests fail. The collector now sees each outcome before it decides.")]),
            hint(
                Predicate::Note("error-kept"),
                "Tail sampling kept the failed request.",
                "The price: every span now travels to the collector and waits in its memory.",
            )
            .leads_to("trace-sampling"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[
            ("services", "3"),
            ("sample-percent", "20"),
            ("error-percent", "0"),
            ("requests", "1000000"),
            ("interval-ms", "1200"),
            ("work-ms", "150"),
            ("timeout-ms", "3000"),
            ("decision-wait-ms", "5000"),
            ("latency-ms", "150..150"),
        ],
        speed: 0.5,
        lenses: &[LensKind::Pane(&LOGS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&LOGS), LensKind::Pane(&LATENCIES)],
        export: Some(ExportInfo { format: "otlp", title: "Traces (OTLP JSON)", file_name: "traces.otlp.json" }),
        ..Capabilities::DEFAULT
    },
    ..LabInfo::BASE
};

fn fail_under(sampling: Sampling) -> Vec<cmd::LabCommand> {
    vec![cmd::set(Config::SAMPLING, sampling), cmd::request("c1", Op::Fail(3))]
}

/// The time for which a sweep injects faults.
const CHAOS_US: u64 = 2_000_000;
/// The time for which it continues without faults.
const CALM_US: u64 = 1_500_000;

/// In a sweep, the client also sends bursts and failing requests.
const RANDOM_OPS: PlannedOps<Op> = PlannedOps {
    interval_us: 400_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, _| {
        let count = stream.range(1, 5);
        Some(Command::Request {
            node: CLIENT,
            op: if stream.range(0, 1) == 0 { Op::Send(count) } else { Op::Fail(count) },
        })
    },
};

pub(super) struct TracingLab;

impl Lab for TracingLab {
    type Protocol = Node;
    type Oracle = TracingOracle;
    type Clients = TracingClients;

    lab::derived!(narrate);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let services = (1..=config.services).map(|number| format!("n{number}"));
        let names = check::Names::new(["m1".into(), "c1".into()].into_iter().chain(services));
        let oracle = TracingOracle::new(names.clone(), config.services);
        let positions = positions(config.services);
        let mut setup = Setup::new(names, config, oracle, positions);
        setup.fault_model = FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US);
        setup.planned_ops = vec![RANDOM_OPS];
        setup
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        // Calls go only between neighbors in the chain.
        link.ids.contains(&COLLECTOR) || link.a + 1 == link.b || link.is_cut_or_busy()
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(TracingScene::new(run.config::<Config>().services))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match *msg {
            Msg::Call { request, .. } => (MessageShape::Triangle, request_hue(request.number)),
            Msg::Reply { request, status: Status::Ok } => (MessageShape::Diamond, request_hue(request)),
            Msg::Reply { .. } => (MessageShape::Square, None),
            Msg::Span(span) => (MessageShape::Triangle, request_hue(span.request)),
            Msg::Report(_) => (MessageShape::Circle, None),
        }
    }

    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Collector(collector) => {
                json!({"traces": collector.kept.len(), "buffered": collector.pending.len(), "p99_us": collector.p99_us})
            }
            Node::Client(client) => json!({"sent": client.progress.sent}),
            Node::Service(service) => json!({
                "open": service.open.len(),
                "traceparent": service.open.last_key_value().map(|(_, call)| format!("{:?}", call.span.context)),
                "calls": service.latencies.count(),
                "log_lines": service.log.len(),
            }),
        }
    }

    fn metrics(oracle: &TracingOracle, _: &ClientLedger, _: u64) -> Vec<u64> {
        oracle.all_metrics().values()
    }

    /// Opens after the fourth request, so that there are waterfalls to look at.
    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        (world.config().interval_us * 19 / 4).min(6_000_000)
    }

    fn pane(id: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == LOGS.id { panes::logs(context) } else { panes::latency(context) }
    }

    fn query(query: &dyn Any, LabContext { world, names, .. }: LabContext<'_, Self>) -> Option<Box<dyn Any>> {
        query.downcast_ref::<ExportInfo>()?;
        Some(Box::new(otlp::export(collector(world), world.config().services, names)))
    }
}

/// Places the client and the services in a row, and the collector below them.
fn positions(services: u32) -> Vec<layout::Position> {
    let row = (0..=services as i32).map(|index| (60 + index * 520 / services as i32, 250));
    [(320, 470)].into_iter().chain(row).map(|(x, y)| layout::Position { x, y }).collect()
}
