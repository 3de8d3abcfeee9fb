//! Timeouts and fallbacks: the catalog entry, the setup and the stage.

#[cfg(test)]
mod tests;

use algorithms::traffic::Outcome;
use lab::prelude::*;

use super::client_model::PagesClients;
use super::oracle::{PagesMetrics, PagesOracle};
use super::panes::{self, THREADS, TRACE};
use super::purposes::PURPOSES;
use super::scene::PagesScene;
use super::{Answer, Bugs, CLIENTS, Config, Msg, Node, Op, SERVER, SERVERS, SERVICES, Timer, words};
use crate::common::{FAILS, SLOW, WORKS};
use crate::services::Service;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<PagesLab>(&INFO);

/// The lab's display times.
pub(super) const PACE: Pace = Pace::of(&INFO);

/// A delay that is longer than the default timeout.
pub(super) const SLOW_REVIEWS: Service = Service::Slow(3_000);
const RETRY_STORM: &str = "retry-storm";

static INFO: LabInfo = LabInfo {
    id: "timeouts-and-fallbacks",
    title: "Timeouts and fallbacks",
    listing: ListingInfo {
        family: "Resilience",
        summary: "One slow service can exhaust a thread pool. Deadlines, bulkheads and fallbacks keep the site up.",
        topics: &[
            "deadline propagation",
            "thread exhaustion",
            "thread pool",
            "cascading failure",
            "metastable failure",
            "retry storm",
            "graceful degradation",
            "gRPC",
            "cancellation",
        ],
        aliases: &["timeout", "timeouts", "fallback", "fallbacks", "deadline"],
        alias_settings: &[
            ("fallback", &[("fallback", "on")]),
            ("fallbacks", &[("fallback", "on")]),
            ("deadline", &[("deadline", "on")]),
        ],
    },
    variants: &[
        correct("The server calls the services in parallel, and every wait ends with a timeout or a deadline."),
        bug(Bugs::NO_TIMEOUT).with(&[("bulkhead", Setting::number(0))]),
        VariantInfo {
            id: RETRY_STORM,
            title: "retry storm",
            summary: "The server retries each timeout with no budget, so a backlog outlives the slowdown that caused it.",
            kind: VariantKind::Bug,
            overrides: &[
                ("queue", Setting::number(11)),
                ("timeout-ms", Setting::number(600)),
                ("deadline", Setting::number(0)),
                ("budget", Setting::number(0)),
                ("breaker", Setting::number(0)),
                ("bulkhead", Setting::number(0)),
            ],
            flaw: &["deadline", "budget", "breaker", "bulkhead"],
            ignored: &[],
        },
        cost(Bugs::SEQUENTIAL),
    ],
    params: &[
        param(Config::THREADS),
        param(Config::PAGE_EVERY_MS),
        param(Config::SERVICE_MS),
        param(Config::QUEUE),
        param(Config::TIMEOUT_MS),
        param(Config::DEADLINE),
        param(Config::RETRIES),
        param(Config::BUDGET),
        param(Config::BREAKER),
        param(Config::BULKHEAD),
        param(Config::FALLBACK),
        LATENCY.by_default_range(20, 30),
        DISTANCE,
    ],
    ops: &[
        op("page", "Request a page", "A shopper requests a page from the web server.").for_any_node(),
        SLOW,
        FAILS,
        WORKS,
    ],
    metrics: PagesMetrics::IDS,
    guide: GuideInfo {
        prompt: ("What if one service gets slow?", "A timeout ends the wait for it. A fallback fills the gap."),
        actions: &[action("Slow down Reviews", || {
            vec![
                cmd::request("n4", Op::SetMode(SLOW_REVIEWS)),
                cmd::set(Config::DEADLINE, true),
                cmd::set(Config::FALLBACK, true),
            ]
        })
        .then_watch("Each page holds a thread while it waits for Reviews. Watch the waits time out.")],
        hints: &[
            hint(
                Predicate::Note("partial"),
                "A timeout ends the wait. A fallback fills in.",
                "At its deadline, a page goes out without reviews. What if it kept retrying instead?",
            )
            .with_actions(&[action("Keep retrying", || {
                vec![cmd::set(Config::DEADLINE, false), cmd::set(Config::BUDGET, false)]
            })
            .then_watch("New pages have no deadline. Watch them use up the threads.")]),
            hint(
                Predicate::Note("no-thread"),
                "That is thread pool exhaustion.",
                "A bulkhead caps the threads that wait for one service. Other pages get the fallback.",
            )
            .with_actions(&[action("Add a bulkhead", || vec![cmd::set(Config::BULKHEAD, true)])
                .then_watch("The pages that already wait still hold their threads. Watch what new shoppers get.")]),
            hint(
                Predicate::Note("partial"),
                "A partial page beats an error.",
                "Next, a deadline bounds each page’s wait, and a breaker stops calls that keep failing.",
            )
            .once(Predicate::figure_at_most(0, 50))
            .with_actions(&[action("Turn both on", || {
                vec![cmd::set(Config::DEADLINE, true), cmd::set(Config::BUDGET, true), cmd::set(Config::BREAKER, true)]
            })
            .then_watch("New calls to Reviews now fail at the deadline. Watch its breaker count the failures.")]),
            hint(
                Predicate::Note("open"),
                "The circuit breaker has opened.",
                "New pages skip the failing service. Every two seconds, the breaker probes it.",
            )
            .within_ms(6_000)
            .with_actions(&[action("Repair Reviews", || vec![cmd::request("n4", Op::SetMode(Service::Works))])
                .then_watch("Reviews must first work off its queue. Watch the breaker’s probes.")]),
            hint(
                Predicate::Note("closed"),
                "The breaker closed by itself.",
                "Its probes succeeded. Would more threads have done the job too?",
            )
            .within_ms(20_000)
            .leads_to("more-threads-fall-later"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        // The timeout is short enough to free each thread before the pool is full.
        settings: &[
            ("deadline", "on"),
            ("bulkhead", "off"),
            ("breaker", "off"),
            ("fallback", "on"),
            ("latency-ms", "160..170"),
            ("timeout-ms", "800"),
        ],
        speed: 0.25,
        lenses: &[LensKind::Pane(&TRACE), LensKind::Pane(&THREADS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&TRACE), LensKind::Pane(&THREADS)],
        ..Capabilities::DEFAULT
    },
    ..LabInfo::BASE
};

/// How long a sweep injects faults, and how long it continues without them.
const CHAOS_US: u64 = 8_000_000;
const CALM_US: u64 = 14_000_000;

/// Services fail, slow down, and recover in the end.
const MODE_CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 700_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, _| {
        let node = SERVICES[stream.range(0, 2) as usize];
        Some(Command::Request { node, op: Op::SetMode(Service::random(stream)) })
    },
};

pub(super) struct PagesLab;

impl Lab for PagesLab {
    type Protocol = Node;
    type Oracle = PagesOracle;
    type Clients = PagesClients;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers_and_clients(SERVERS, CLIENTS);
        let config = Config { bugs: run.bugs(), ..run.config() };
        // Clients on the left, services on the right with room for their queues, and the server between them with its threads above.
        let layout = [(265, 365), (440, 215), (440, 365), (440, 515), (85, 245), (85, 365), (85, 485)];
        let layout = layout.map(|(x, y)| layout::Position { x, y }).into();
        Setup {
            fault_model: FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, CALM_US),
            planned_ops: vec![MODE_CHANGES],
            ..Setup::new(names.clone(), config, PagesOracle::new(names), layout)
        }
    }

    /// Something has to limit retries, or a retry storm need not end. Few enough threads are such a limit too.
    fn is_sound(run: RunConfig<'_>) -> bool {
        let config: Config = run.config();
        let calls = config.bulkhead_limit().min(config.threads as usize) as u64;
        let are_few = calls * config.service_us * 3 / 2 <= config.timeout_us;
        config.deadline || config.budget || config.breaker || config.retries == 0 || are_few
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        // Every node talks only to the server.
        link.ids.contains(&SERVER)
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(PagesScene::new(run.variant.id == RETRY_STORM))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Request => (MessageShape::Circle, None),
            Msg::Call { id, .. } => (MessageShape::Triangle, if id.attempt > 1 { hue(6) } else { None }),
            Msg::Result { outcome: Outcome::Succeeded, .. }
            | Msg::Page { answer: Answer::Complete | Answer::Partial } => (MessageShape::Diamond, None),
            Msg::Result { .. } | Msg::Page { .. } => (MessageShape::Square, None),
        }
    }

    fn detail(node: &Node, names: &Names) -> Value {
        match node {
            Node::Server(server) => {
                let state = |(id, breaker): (NodeId, &algorithms::traffic::Breaker)| {
                    (names.of(id).to_owned(), breaker.state().name().into())
                };
                let breakers = SERVICES.into_iter().zip(&server.breakers).map(state);
                json!({"busy": server.pages.len(), "breaker": breakers.collect::<Map<_, _>>()})
            }
            Node::Backend(backend) => json!({"is": backend.mode.name(), "there": backend.pool.len()}),
            Node::Client(client) => json!({"last": client.last_answer.map(|last| last.name())}),
        }
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::Request)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        request.unless_unanswered(match request.op {
            Op::SetMode(_) => "only a service that others call has a failure mode",
            Op::Page => requests::NOT_A_CLIENT,
        })
    }

    fn pane(id: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == THREADS.id { panes::threads(context) } else { panes::trace(context) }
    }
}
