//! Retries and backoff: the catalog entry, the setup and the stage.

#[cfg(test)]
mod tests;

use algorithms::traffic::{Jitter, Outcome};
use lab::prelude::*;

use super::client_model::RetryClients;
use super::oracle::{RetryMetrics, RetryOracle};
use super::panes::{self, LOAD};
use super::purposes::PURPOSES;
use super::scene::{REQUEST_ROWS, RetryScene};
use super::{Bugs, Config, Msg, Node, Op, SERVICE, Timer, words};
use crate::common::{CALLS, FAILS, SLOW, WORKS};
use crate::services::Service;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<RetryLab>(&INFO);

/// The lab's display times.
pub(super) const PACE: Pace = Pace::of(&INFO);

/// The load and capacity that the page opens with: the healthy database is busy half of the time.
const INTERVAL_MS: u64 = 400;
const CAPACITY: u64 = 5;

/// The wait before the first retry, without and with backoff.
const INSTANT_MS: u64 = 1;
const BACKOFF_MS: u64 = 100;
/// Five instant attempts end within this outage, and five with backoff outlast it.
const OUTAGE_MS: u64 = 1_000;
const TRIES: u64 = 5;

/// Breaks the database for a moment, and sends a request for each row of the timeline.
pub(super) fn brief_outage() -> Vec<cmd::LabCommand> {
    let mut commands =
        vec![cmd::request("n1", Op::SetMode(Service::Fails)), cmd::request("n1", Op::RecoverAfter(OUTAGE_MS))];
    commands.extend((0..REQUEST_ROWS).map(|_| cmd::request("c1", Op::Call)));
    commands
}

/// Tries a retry policy against a brief outage. Without background load, the timeline then holds still.
fn try_policy(base_ms: u64, jitter: Jitter) -> Vec<cmd::LabCommand> {
    let mut commands = brief_outage();
    commands.extend([
        cmd::set(Config::BASE_MS, base_ms),
        cmd::set(Config::JITTER, jitter),
        cmd::set(Config::TRIES, TRIES),
        cmd::set(Config::INNER_RETRIES, false),
        cmd::set(Config::CALL_EVERY_MS, 0),
        cmd::set(Config::CAPACITY, 0),
        cmd::set(SHOW_TIMELINE, true),
    ]);
    commands
}

/// Replaces the tree of calls with a timeline.
pub(super) const SHOW_TIMELINE: ParamInfo = live(display_option("timeline", "Draw the attempts over time", false));

static INFO: LabInfo = LabInfo {
    id: "retry-backoff",
    revision: 3,
    title: "Retries and backoff",
    listing: ListingInfo {
        family: "Resilience",
        summary: "Retries multiply load and can prolong an outage. Tame them with jitter, budgets and load shedding.",
        topics: &[
            "exponential backoff",
            "jitter",
            "retry storm",
            "retry budget",
            "retry amplification",
            "metastable failure",
            "load shedding",
            "idempotent",
            "optimistic locking",
            "Polly",
            "resilience4j",
            "thundering herd",
            "growing delays",
        ],
        aliases: &["retry", "backoff", "exponential-backoff"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Capped exponential backoff with jitter, limited by attempts, a deadline and a retry budget."),
        VariantInfo {
            id: "no-jitter",
            title: "no jitter",
            summary: "Clients that fail together retry together, and collide again.",
            kind: VariantKind::Cost,
            overrides: &[("jitter", Setting::number(0))],
            flaw: &["jitter"],
            ignored: &[],
        },
        bug(Bugs::UNCAPPED)
            .ignoring(&["cap-ms"])
            .with(&[("tries", Setting::number(8)), ("deadline-ms", Setting::number(60_000))]),
        bug(Bugs::INFINITE_RETRIES).ignoring(&["tries", "deadline-ms", "budget", "budget-percent", "budget-reserve"]),
        bug(Bugs::RETRY_NON_IDEMPOTENT),
        VariantInfo {
            id: "unprotected",
            title: "no overload protection",
            summary: "With no retry budget and no load shedding, a retry storm outlasts the fault that started it.",
            kind: VariantKind::Bug,
            overrides: &[
                ("clients", Setting::number(1)),
                ("call-every-ms", Setting::number(INTERVAL_MS)),
                ("capacity", Setting::number(CAPACITY)),
                ("budget", Setting::number(0)),
            ],
            flaw: &["clients", "call-every-ms", "capacity", "budget"],
            ignored: &[],
        },
    ],
    params: &[
        param(Config::SCENARIO),
        param(Config::CLIENTS),
        param(Config::LAYERS),
        param(Config::CALL_EVERY_MS),
        param(Config::TRIES),
        param(Config::BASE_MS),
        param(Config::CAP_MS),
        param(Config::JITTER),
        param(Config::TIMEOUT_MS),
        param(Config::DEADLINE_MS),
        param(Config::BUDGET),
        param(Config::BUDGET_PERCENT),
        param(Config::BUDGET_RESERVE),
        param(Config::BREAKER),
        param(Config::CAPACITY),
        param(Config::SHEDDING),
        LATENCY.by_default_range(3, 17),
        DISTANCE,
        param(Config::INNER_RETRIES),
        SHOW_TIMELINE,
    ],
    ops: &[
        op("call", "Request", "A client sends a request that is safe to repeat.").says("send a request").for_any_node(),
        op("pay", "Pay", "A client makes a payment, which must not be made twice.").for_any_node(),
        FAILS,
        SLOW,
        WORKS,
        op("recover-after", "Recover later", "The database recovers by itself after this long.")
            .says("plan to recover in {0} ms")
            .with(&[ops::number("Time in ms", 1_000, (1, 60_000))])
            .sent_to(&["n1"]),
    ],
    metrics: RetryMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "When should a failed call be retried?",
            "Many faults are brief, so a client tries again. But how soon?",
        ),
        actions: &[action("Fail for 1 second", || try_policy(INSTANT_MS, Jitter::None))
            .then_watch("Five requests get five tries each.")],
        hints: &[
            hint(
                Predicate::Note("failed"),
                "Instant retries all failed.",
                "They hit the database while it was still down. Wait longer before each try.",
            )
            .with_actions(&[action("Add backoff", || try_policy(BACKOFF_MS, Jitter::None))
                .then_watch("The same outage, but each wait doubles.")]),
            hint(
                Predicate::Note("succeeded"),
                "Backoff outlasted the outage.",
                "But the retries line up, and hit the database in waves. Make the waits random.",
            )
            .with_actions(&[action("Add jitter", || try_policy(BACKOFF_MS, Jitter::Equal))
                .then_watch("The same outage, with partly random waits.")]),
            hint(
                Predicate::Note("succeeded"),
                "The retries no longer arrive together.",
                "This is exponential backoff with jitter: double each wait, and randomize it.",
            )
            .leads_to("twenty-seven-calls"),
        ],
        purposes: PURPOSES,
        holds_back: &[
            ("layers", "3"),
            ("timeline", "off"),
            ("base-ms", "10"),
            ("jitter", "full"),
            ("capacity", "5"),
            ("budget", "off"),
            ("budget-reserve", "10"),
        ],
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[
            ("clients", "1"),
            ("call-every-ms", "400"),
            ("capacity", "0"),
            ("budget", "on"),
            ("base-ms", "1"),
            ("latency-ms", "28..32"),
            ("layers", "1"),
            ("timeline", "on"),
            ("jitter", "none"),
            ("budget-reserve", "1000"),
        ],
        speed: 0.4,
        lenses: &[LensKind::Pane(&LOAD), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&LOAD), LensKind::Pane(&CALLS)],
        ..Capabilities::DEFAULT
    },
};

/// How long a sweep injects faults.
const CHAOS_US: u64 = 8_000_000;

/// No duplicates: a duplicated payment is made twice.
const FAULTS: [FaultKind; 9] = [
    FaultKind::Crash,
    FaultKind::Cut,
    FaultKind::Partition,
    FaultKind::Pause,
    FaultKind::ClockDrift,
    FaultKind::ClockOffset,
    FaultKind::LatencySpike,
    FaultKind::Hold,
    FaultKind::DropMessage,
];

/// The service fails, slows down, and recovers.
const MODE_CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 700_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, _| Some(Command::Request { node: SERVICE, op: Op::SetMode(Service::random(stream)) }),
};

/// Repairs of the service. They go on after the last change of its mode, which would otherwise stay to the end.
const REPAIRS: PlannedOps<Op> = PlannedOps {
    interval_us: 500_000,
    until_us: CHAOS_US + 3_000_000,
    swarm: false,
    next: |_, _| Some(Command::Request { node: SERVICE, op: Op::SetMode(Service::Works) }),
};

pub(super) struct RetryLab;

impl Lab for RetryLab {
    type Protocol = Node;
    type Oracle = RetryOracle;
    type Clients = RetryClients;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let (servers, clients) = (config.servers(), config.clients);
        let names = check::Names::servers_and_clients(servers, clients);
        // An overload that sustains itself shows only several timeouts after its trigger has been repaired.
        let (calm_us, planned_ops) = match config.capacity {
            0 => (4_000_000, vec![MODE_CHANGES]),
            _ => (6_000_000 + 12 * config.timeout_us, vec![MODE_CHANGES, REPAIRS]),
        };
        let mut setup = Setup {
            fault_model: FaultModel::of(&FAULTS, CHAOS_US, calm_us),
            planned_ops,
            ..Setup::new(names.clone(), config, RetryOracle::new(names), positions(servers, clients as usize))
        };
        setup.cluster.bell = true;
        setup
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        let config: Config = run.config();
        config.budget && (config.capacity == 0 || config.shedding)
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(RetryScene::new(&run.config()))
    }

    fn uses_link(world: &World<Node>, link: LinkContext<'_>) -> bool {
        // Clients call the outermost layer, and each layer calls the next.
        let last = world.config().servers() as usize - 1;
        link.a == last || (link.b <= last && link.b == link.a + 1)
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Call { attempt, .. } if attempt.number > 1 => (MessageShape::Triangle, hue(2)),
            Msg::Call { .. } | Msg::Write(_) => (MessageShape::Triangle, None),
            Msg::Read => (MessageShape::Circle, None),
            Msg::Answer { outcome: Outcome::Succeeded, .. } | Msg::Version(_) | Msg::Written { done: true } => {
                (MessageShape::Diamond, None)
            }
            Msg::Answer { .. } | Msg::Written { .. } => (MessageShape::Square, None),
        }
    }

    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Server(server) => json!({"is": server.mode.name(), "version": server.version}),
            Node::Caller(caller) => {
                json!({"calls": caller.calls.len(), "last": caller.last_outcome.map(|last| last.name())})
            }
            Node::Writer(writer) => json!({"done": writer.done, "conflicts": writer.conflicts}),
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        match context.oracle.double_payments {
            0 => None,
            1 => Some("1 duplicate payment".into()),
            count => Some(format!("{count} duplicate payments")),
        }
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::Request)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        request.unless_unanswered(match request.op {
            Op::SetMode(_) | Op::RecoverAfter(_) => "only the service at the end of the chain has a failure mode",
            _ => requests::NOT_A_CLIENT,
        })
    }

    fn pane(id: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == CALLS.id { panes::calls(context) } else { panes::load(context) }
    }
}

/// More clients than this are drawn as a crowd.
pub(super) const CROWD: u32 = 8;

/// Clients on the left, the layers in a row behind them, the service last; or clients around what they call.
fn positions(servers: u32, clients: usize) -> Vec<layout::Position> {
    if clients > CROWD as usize || servers == 1 && clients > 4 {
        // The layers stand in the middle.
        let middle = |place| layout::Position { x: 320 + (servers as i32 - 1) * 55 - place * 110, y: 300 };
        return (0..servers as i32).map(middle).chain(layout::circle(clients)).collect();
    }
    let server = |place| layout::Position { x: 560 - place * 155, y: 370 };
    let apart = 420 / clients as i32;
    let client = |place| layout::Position { x: 75, y: 370 - (clients as i32 - 1) * apart / 2 + place * apart };
    (0..servers as i32).map(server).chain((0..clients as i32).map(client)).collect()
}
