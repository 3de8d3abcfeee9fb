//! Retries and backoff, as a lab.

#[cfg(test)]
mod tests;

use algorithms::traffic::Outcome;
use lab::info::VariantKind;
use lab::prelude::*;
use view::pane::{Block, Chart, Column, Item, Row, Series, Table};
use view::stage::{Pool, Running, Waiting};

use super::oracle::{Ended, METRICS, PART_US, RetryOracle};
use super::{Bugs, Caller, Config, Msg, Node, Note, Op, SERVICE, Scenario, Timer};
use crate::common::{self, CALLS, FAILS, SLOW, WORKS};
use crate::services::Service;

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<RetryLab>(&INFO);

/// What stands in its panes.
pub static PANES: Panes = Panes::of::<RetryLab>(&INFO);

const LOAD: PaneInfo = PaneInfo { id: "load", title: "Load", heading: "What reaches n1" };

/// As [`Scenario`], [`Jitter`](algorithms::traffic::Jitter) and [`Place`](super::Place) have them.
const SCENARIOS: [(&str, &str); 2] = [("service", "Calls to a service"), ("row", "One update each of the same row")];
const JITTERS: [(&str, &str); 4] =
    [("none", "none"), ("full", "full"), ("equal", "equal"), ("decorrelated", "decorrelated")];
const PLACES: [(&str, &str); 3] =
    [("none", "none"), ("inside", "inside, for each try"), ("outside", "outside, for each call")];

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "retry-backoff",
    revision: 2,
    title: "Retries and backoff",
    aliases: &["retry", "backoff", "exponential-backoff"],
    family: "Resilience",
    summary: "Failed calls are tried again after longer and longer waits, within a deadline and a budget.",
    topics: &["jitter", "retry storm", "retry budget", "idempotent", "optimistic locking", "Polly", "resilience4j"],
    prompt: (
        "Make n1 fail.",
        "Clients call n3, n3 calls n2, and n2 calls n1. Each of them retries. See how much more n1 gets to do.",
    ),
    actions: &[action("Make n1 fail", || vec![cmd::request("n1", Op::Be(Service::Fails))])],
    hints: &[
        hint(Trigger::Note("failed"), "The budget is spent.", "Few calls are tried again now, and n1 is spared.")
            .with_actions(&[action("Let n1 recover", || vec![cmd::request("n1", Op::Be(Service::Works))])]),
        hint(Trigger::Given("works"), "{who} is back.", "The budget kept retries from piling up while it was failing.")
            .leads_to("twenty-seven-calls"),
    ],
    variants: &[
        correct(
            "Waits grow up to a cap and are spread; tries, a deadline and a budget end them; no payment is repeated.",
        ),
        VariantInfo {
            id: "no-jitter",
            title: "no jitter",
            summary: "Clients that fail at the same time come back at the same time, and fail together again.",
            kind: VariantKind::Cost,
            overrides: &[("jitter", Setting::number(0))],
        },
        bug(Bugs::UNCAPPED).with(&[("tries", Setting::number(8)), ("deadline-ms", Setting::number(60_000))]),
        bug(Bugs::INFINITE_RETRIES),
        bug(Bugs::RETRY_NON_IDEMPOTENT),
    ],
    params: &[
        choice("scenario", "What clients want", &SCENARIOS),
        params::number("clients", "Clients", 3, (1, 200), ""),
        params::number("layers", "Layers that retry", 3, (1, 3), ""),
        live(params::number("call-every-ms", "Interval of calls (0 = off)", 100, (0, 60_000), "ms")),
        params::number("tries", "Tries of a call", 3, (1, 100), ""),
        params::number("base-ms", "First wait (0 = 100 ms; row: 5 ms)", 0, (0, 60_000), "ms"),
        params::number("cap-ms", "Longest wait (0 = 1 s; row: 2 s)", 0, (0, 600_000), "ms"),
        choice("jitter", "Jitter", &JITTERS).by_default(1),
        params::number("timeout-ms", "Timeout of a try", 1_000, (1, 60_000), "ms"),
        params::number("deadline-ms", "Deadline of a call", 5_000, (1, 600_000), "ms"),
        params::number("budget-percent", "Retries for 100 calls", 20, (0, 1_000), ""),
        params::number("budget-reserve", "Retries in reserve", 10, (0, 100_000), ""),
        choice("breaker", "Circuit breaker", &PLACES),
        LATENCY.by_default_range(3, 17),
        DISTANCE,
    ],
    ops: &[
        op("call", "Request", "A client calls the service.").of_anybody(),
        op("pay", "Pay", "A client makes a payment, which must not be made twice.").of_anybody(),
        FAILS,
        SLOW,
        WORKS,
    ],
    metrics: &METRICS,
    speed: 0.2,
    showcase: Showcase {
        commands: || vec![cmd::request("n1", Op::Be(Service::Fails)).at_ms(300)],
        from_us: 200_000,
        until_us: 2_200_000,
        still_us: 900_000,
        speed: 0.2,
    },
    lenses: lab::lenses![LensKind::Pane(&LOAD), LensKind::Pane(&CALLS)],
    opening_lenses: &[LensKind::Pane(&LOAD), LensKind::Checks],
    ..LabInfo::BASE
};

/// So much time is shown, in µs.
const WINDOW_US: u64 = 6_000_000;

/// How long sweeps make faults, in µs.
const CHAOS_US: u64 = 8_000_000;

/// All but those that double messages.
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
const CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 700_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, _| Some(Command::Request { node: SERVICE, op: Op::Be(Service::any(stream)) }),
};

pub(super) struct RetryLab;

impl Lab for RetryLab {
    type Protocol = Node;
    type Oracle = RetryOracle;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let (servers, clients) = (config.servers(), config.clients);
        let names = check::Names::servers_and_clients(servers, clients);
        let mut setup = Setup {
            fault_model: FaultModel::of(&FAULTS, CHAOS_US, 4_000_000),
            planned_ops: vec![CHANGES],
            ..Setup::new(names.clone(), config, RetryOracle::new(names), places(servers, clients as usize))
        };
        setup.cluster.bell = true;
        setup
    }

    fn decorate_stage(world: &World<Node>, _: &Names, stage: &mut Stage) {
        let config = world.config();
        let crowd = (config.clients > CROWD).then_some((600 / config.clients).clamp(3, 14));
        for (id, node) in world.node_ids().zip(&mut stage.nodes) {
            let is_client = id.0 >= config.servers();
            node.small = is_client;
            node.crowd = crowd.filter(|_| is_client);
            match world.node(id) {
                Some(Node::Server(server)) => {
                    node.role = "service".into();
                    node.label = if server.so == Service::Works { "" } else { server.so.name() }.into();
                    if config.scenario == Scenario::Row {
                        (node.role, node.label) = ("row".into(), format!("v{}", server.version));
                    }
                    node.work.pools = common::at_work(world, id, |timer| matches!(timer, Timer::Serve(_)));
                }
                Some(Node::Caller(caller)) => {
                    node.role = if is_client { "client" } else { "caller" }.into();
                    node.label = caller.last.map_or("", |last| last.name()).into();
                    node.work.pools = vec![tries(world, id, caller)];
                }
                Some(Node::Writer(writer)) => {
                    node.role = "client".into();
                    let waits = world.timers(id).next().map(|running| (running.set_us, running.due_us));
                    (node.hue, node.label) = match (writer.done, waits) {
                        (true, _) => (hue(1), "done".into()),
                        (_, Some(_)) => (hue(2), "waits".into()),
                        _ => (None, String::new()),
                    };
                    // Arcs of a crowd would lie on each other.
                    node.timer_us = waits.filter(|_| crowd.is_none());
                }
                None => {}
            }
        }
        // Each calls only the one before it, and all clients the same one.
        let last = config.servers() as usize - 1;
        stage.links.retain(|link| link.a == last || (link.b <= last && link.b == link.a + 1));
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Call { attempt, .. } if attempt.2 > 1 => (MessageShape::Triangle, hue(2)),
            Msg::Call { .. } | Msg::Write(_) => (MessageShape::Triangle, None),
            Msg::Read => (MessageShape::Circle, None),
            Msg::Answer { outcome: Outcome::Succeeded, .. } | Msg::Version(_) | Msg::Written { done: true } => {
                (MessageShape::Diamond, None)
            }
            Msg::Answer { .. } | Msg::Written { .. } => (MessageShape::Square, None),
        }
    }

    /// Of the service how it `is` and the `version` of its row; of who calls it how many `calls` have not ended, and its
    /// `last` outcome; of a client that updates the row whether it is `done`, and after how many `conflicts`.
    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Server(server) => json!({"is": server.so.name(), "version": server.version}),
            Node::Caller(caller) => {
                json!({"calls": caller.calls.len(), "last": caller.last.map(|last| last.name())})
            }
            Node::Writer(writer) => json!({"done": writer.done, "conflicts": writer.conflicts}),
        }
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        let otherwise = |me: &str| match &record.event {
            Event::Boot(_) => format!("{me} starts"),
            Event::Deliver { id, msg } => format!("{me} hears from {}: {}", names.of(id.from), msg.name()),
            Event::Timer { timer: Timer::Retry(_), .. } => format!("{me} tries again"),
            Event::Timer { timer: Timer::TimeOut(_), .. } => format!("{me} gives up on a call"),
            Event::Timer { .. } => format!("{me} answers a call"),
            _ => format!("{me} cannot do that"),
        };
        let text = told(record, names, |note, me| Some(tell_note(note, me)), |me| (otherwise(me), Weight::Routine));
        Narration::new(text).counted(("message", "messages"))
    }

    fn metrics(oracle: &RetryOracle) -> Vec<u64> {
        oracle.metrics()
    }

    fn opening_us(world: &World<Node>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::Request)
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneAsk) -> Pane {
        if id != CALLS.id {
            let load = Block::Chart(load(look));
            let updates = look.world.config().scenario == Scenario::Row;
            return if updates { Pane::of([load]) } else { Pane::of([load, Block::Table(callers(look))]) };
        }
        let call = |&(intent, outcome, took_us): &Ended| (intent.id.1, intent.client, SERVICE, outcome, took_us);
        common::calls(look.oracle.ended.iter().rev().map(call), look.names)
    }
}

/// From how many clients on they are drawn as a crowd.
const CROWD: u32 = 8;

/// Clients on the left, the layers in a row behind them, the service last; or clients around what they call.
fn places(servers: u32, clients: usize) -> Vec<layout::Point> {
    if clients > CROWD as usize || servers == 1 && clients > 4 {
        // The layers stand in the middle.
        let middle = |place| layout::Point { x: 320 + (servers as i32 - 1) * 55 - place * 110, y: 300 };
        return (0..servers as i32).map(middle).chain(layout::circle(clients)).collect();
    }
    let server = |place| layout::Point { x: 560 - place * 155, y: 370 };
    let apart = 420 / clients as i32;
    let client = |place| layout::Point { x: 75, y: 370 - (clients as i32 - 1) * apart / 2 + place * apart };
    (0..servers as i32).map(server).chain((0..clients as i32).map(client)).collect()
}

/// The calls of a caller: those whose try is under way, and those that wait to be tried again.
fn tries(world: &World<Node>, node: NodeId, caller: &Caller) -> Pool {
    let mut pool = Pool::default();
    for timer in world.timers(node) {
        match timer.timer {
            Timer::TimeOut(id) if caller.calls.get(&id).is_some_and(|call| call.tries > 1) => {
                pool.running.push(Running { hue: hue(2), since_us: timer.set_us, due_us: timer.due_us });
            }
            Timer::TimeOut(_) => {
                pool.running.push(Running { hue: None, since_us: timer.set_us, due_us: timer.due_us });
            }
            Timer::Retry(_) => pool.waiting.push(Waiting { hue: hue(2), since_us: timer.set_us }),
            _ => {}
        }
    }
    pool
}

fn tell_note(note: &Note, me: &str) -> (String, Weight) {
    match note {
        Note::Wants(intent) if intent.pays => (format!("{me} makes payment #{}", intent.id.1), Weight::Routine),
        Note::Wants(intent) => (format!("{me} begins call #{}", intent.id.1), Weight::Routine),
        Note::Waits { tries, wait_us } => {
            (format!("Try {tries} of {me} has failed; it waits for {} ms", wait_us / 1_000), Weight::Event)
        }
        Note::Done { intent, .. } if intent.pays => (format!("{me} has made a payment"), Weight::Routine),
        Note::Done { .. } => (format!("{me} has done what was asked"), Weight::Routine),
        Note::Ended { outcome: Outcome::Succeeded, tries, .. } => {
            let weight = if *tries > 1 { Weight::Event } else { Weight::Routine };
            (format!("{me} succeeds on attempt {tries}"), weight)
        }
        Note::Ended { intent, outcome, tries } => {
            (format!("Call #{} of {me} {} on try {tries}", intent.id.1, outcome.name()), Weight::Milestone)
        }
        Note::Is(service) => common::tell_service(*service, me),
    }
}

/// What clients want, and what reaches the service, in each tenth of a second.
fn load(look: LabContext<'_, RetryLab>) -> Chart {
    let now_us = look.world.time_us();
    let series = |(what, name, ink): (usize, &str, Option<u32>)| {
        let mut line = Vec::new();
        // The part that has only begun would look like a drop.
        for &(part_us, counts) in look.oracle.load.iter().filter(|(part_us, _)| part_us + PART_US <= now_us) {
            // Where nothing came there is no part.
            let quiet_us = line.last().map_or(0, |&(before_us, _): &(u64, _)| before_us + PART_US);
            if quiet_us < part_us {
                line.extend([(quiet_us, Some(0)), (part_us - 1, Some(0))]);
            }
            line.push((part_us, Some(counts[what].into())));
        }
        Series { item: Item::new(name).hue(ink), line, band: Vec::new() }
    };
    Chart {
        caption: "Calls in each 100 ms".into(),
        from: now_us.saturating_sub(WINDOW_US),
        until: now_us.max(WINDOW_US),
        reach: (0, 4),
        series: [(0, "wanted", None), (1, "reach n1", hue(2))].map(series).into(),
        ..Chart::default()
    }
}

/// How much each caller retries.
fn callers(look: LabContext<'_, RetryLab>) -> Table {
    let row = |(&node, &(calls, retries)): (&NodeId, &(u64, u64))| {
        let cells = [calls, retries].map(|count| vec![Item::new(count.to_string())]);
        Row::new(Item::node(look.names.of(node)), cells.into())
    };
    Table {
        caption: "Who retries".into(),
        corner: "Caller".into(),
        columns: ["Calls", "Retries"].map(Column::of_numbers).into(),
        rows: look.oracle.sent.iter().map(row).collect(),
    }
}
