//! A circuit breaker, as a lab.

#[cfg(test)]
mod tests;

use algorithms::traffic::Outcome;
use algorithms::traffic::breaker::State;
use lab::prelude::*;
use view::pane::{Block, Edge, Graph, Item, Lane, Lanes, Layout, Node as Spot, Pattern, Span, time};
use view::stage::{Pool, Waiting};

use super::oracle::{BreakerOracle, METRICS};
use super::{Bugs, CALLER, CLIENTS, Call, Circuit, Config, Msg, Node, Note, Op, SERVERS, SERVICES, Timer};
use crate::common::{self, CALLS, FAILS, SLOW, WORKS};
use crate::services::Service;

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<BreakerLab>(&INFO);

/// What stands in its panes.
pub static PANES: Panes = Panes::of::<BreakerLab>(&INFO);

const BREAKERS: PaneInfo = PaneInfo { id: "breakers", title: "Breakers", heading: "Circuit breakers" };

/// As [`Pattern`](super::Pattern) has them.
const PATTERNS: [(&str, &str); 3] =
    [("steady", "Steady"), ("three-of-five", "20, in turn 3 fail, 2 succeed"), ("seventy-percent", "20, 70 % fail")];

const RECOVER: Action = action("Let n2 recover", || vec![cmd::request("n2", Op::SetMode(Service::Works))]);

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "circuit-breaker",
    title: "Circuit breaker",
    aliases: &["breaker"],
    family: "Resilience",
    summary: "After three failures in a row calls to a service are rejected at once, until a few probes have succeeded.",
    topics: &["cascading failure", "fail fast", "half-open", "timeout", "Hystrix", "resilience4j", "Polly"],
    prompt: (
        "Make n2 fail.",
        "n1 calls it for its clients. After three failures in a row it stops, and rejects their requests at once.",
    ),
    actions: &[
        action("Make n2 fail", || vec![cmd::request("n2", Op::SetMode(Service::Fails))]),
        action("Make n2 slow", || vec![cmd::request("n2", Op::SetMode(Service::Slow(2_000)))]),
    ],
    hints: &[
        hint(Trigger::Note("open"), "The breaker is open.", "{who} rejects calls at once. n2 is left alone.")
            .with_actions(&[RECOVER]),
        hint(Trigger::Note("half-open"), "Half-open.", "Two calls may pass as probes. One that fails opens it again.")
            .with_actions(&[RECOVER]),
        hint(Trigger::Note("closed"), "Closed again.", "Both probes have succeeded, so all calls pass.")
            .leads_to("one-of-twenty"),
    ],
    variants: &[
        correct("Only results of calls from the present state count, and only so many probes pass."),
        bug(Bugs::LATE_RESULT_COUNTS),
        bug(Bugs::LIMITS_BY_SUCCESSES),
        cost(Bugs::LOCK_HELD_DURING_CALL),
        cost(Bugs::SHARED_BREAKER),
    ],
    params: &[
        switch("breaker", "Circuit breaker", true),
        choice("pattern", "Calls", &PATTERNS),
        live(params::number("call-every-ms", "Interval of steady calls", 100, (10, 60_000), "ms")),
        params::number("failures", "Failures in a row that open it", 3, (1, 100), ""),
        params::number("open-ms", "Time open", 5_000, (1, 600_000), "ms"),
        params::number("probes", "Probes that close it", 2, (1, 100), ""),
        params::number("timeout-ms", "Timeout of a call", 500, (1, 60_000), "ms"),
        LATENCY.by_default_range(20, 30),
        DISTANCE,
    ],
    opens_with: &[("open-ms", "2000")],
    ops: &[
        op("call", "Request", "A client wants something from a service.").with(&[node("Service", "n2")]).of_anybody(),
        FAILS,
        SLOW,
        WORKS,
    ],
    metrics: &METRICS,
    speed: 0.2,
    showcase: Showcase {
        commands: || vec![cmd::request("n2", Op::SetMode(Service::Fails)).at_ms(400)],
        from_us: 200_000,
        until_us: 2_600_000,
        still_us: 1_650_000,
        speed: 0.25,
    },
    lenses: lab::lenses![LensKind::Pane(&BREAKERS), LensKind::Pane(&CALLS)],
    opening_lenses: &[LensKind::Pane(&BREAKERS), LensKind::Pane(&CALLS), LensKind::Checks],
    ..LabInfo::BASE
};

/// So much time is shown, in µs.
const WINDOW_US: u64 = 8_000_000;

/// How long sweeps make faults, in µs.
const CHAOS_US: u64 = 12_000_000;

/// Services fail, slow down, and recover.
const CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 700_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, _| {
        let node = SERVICES[stream.range(0, 1) as usize];
        Some(Command::Request { node, op: Op::SetMode(Service::any(stream)) })
    },
};

pub(super) struct BreakerLab;

impl Lab for BreakerLab {
    type Protocol = Node;
    type Oracle = BreakerOracle;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers_and_clients(SERVERS, CLIENTS);
        let config = Config { bugs: run.bugs(), ..run.config() };
        // Clients on the left, services on the right, and n1 between them.
        let layout = [(320, 370), (530, 260), (530, 480), (110, 230), (110, 370), (110, 510)];
        let layout = layout.map(|(x, y)| layout::Point { x, y }).into();
        Setup {
            fault_model: FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, 8_000_000),
            planned_ops: vec![CHANGES],
            ..Setup::new(names.clone(), config, BreakerOracle::new(names), layout)
        }
    }

    fn decorate_stage(world: &World<Node>, names: &Names, stage: &mut Stage) {
        let (caller, config) = (world.node(CALLER).and_then(Node::caller), world.config());
        for (id, node) in world.node_ids().zip(&mut stage.nodes) {
            node.small = id.0 >= SERVERS;
            match world.node(id) {
                Some(Node::Caller(caller)) => {
                    node.role = "caller".into();
                    // Only a lock that is held makes anybody wait.
                    if config.bugs.lock_held_during_call {
                        let since_us = |call: &Call| world.clock(CALLER).true_time_of(call.id.arrived_us, 0);
                        let wait = |call: &Call| Waiting { hue: hue(call.service.0.into()), since_us: since_us(call) };
                        let queue = |(service, circuit): (_, &Circuit)| Pool {
                            name: names.of(service).to_owned(),
                            waiting: circuit.waiting.iter().map(wait).collect(),
                            workers: Some(0),
                            ..Pool::default()
                        };
                        node.work.pools = SERVICES.into_iter().zip(&caller.circuits).map(queue).collect();
                    }
                }
                Some(Node::Service(service)) => {
                    (node.role, node.hue) = ("service".into(), hue(id.0.into()));
                    node.label = if *service == Service::Works { "" } else { service.name() }.into();
                    node.work.pools = common::at_work(world, id, |timer| matches!(timer, Timer::Serve { .. }));
                    let Some(caller) = caller.filter(|_| config.breaker) else { continue };
                    let state = caller.circuits[config.circuit_of(id)].breaker.state();
                    node.remark = Some(match state {
                        State::Closed { failures } if failures > 0 => format!("breaker closed, {failures} failed"),
                        State::HalfOpen { succeeded, .. } => format!("breaker half-open, {succeeded} succeeded"),
                        _ => format!("breaker {}", state.name()),
                    });
                    if let State::Open { until_us } = state {
                        let due_us = world.clock(CALLER).true_time_of(until_us, world.time_us());
                        node.timer_us = Some((due_us.saturating_sub(config.open_us), due_us));
                    }
                }
                Some(Node::Client(client)) => {
                    (node.role, node.label) =
                        ("client".into(), client.last_outcome.map_or("", |last| last.name()).into());
                }
                None => {}
            }
        }
        // Everybody talks to n1 only.
        stage.links.retain(|link| link.a == CALLER.index());
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Request(service) => (MessageShape::Circle, hue(service.0.into())),
            Msg::Call { .. } => (MessageShape::Triangle, None),
            Msg::Result { ok: true, .. } | Msg::Response(Outcome::Succeeded) => (MessageShape::Diamond, None),
            Msg::Result { .. } | Msg::Response(_) => (MessageShape::Square, None),
        }
    }

    /// Of n1 the state of each `breaker`, by its service; of a service how it `is`; of a client its `last` outcome.
    fn detail(node: &Node, names: &Names) -> Value {
        match node {
            Node::Caller(caller) => {
                let state =
                    |(&id, circuit): (&_, &Circuit)| (names.of(id).to_owned(), circuit.breaker.state().name().into());
                json!({"breaker": SERVICES.iter().zip(&caller.circuits).map(state).collect::<Map<_, _>>()})
            }
            Node::Service(service) => json!({"is": service.name()}),
            Node::Client(client) => json!({"last": client.last_outcome.map(|last| last.name())}),
        }
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        let otherwise = |me: &str| match &record.event {
            Event::Boot(_) => format!("{me} starts"),
            Event::Deliver { id, msg } => format!("{me} hears from {}: {}", names.of(id.from), msg.name()),
            Event::Timer { timer: Timer::Request, .. } => format!("{me} sends a request"),
            Event::Timer { .. } => format!("{me} answers a call"),
            _ => format!("{me} cannot do that"),
        };
        let text =
            told(record, names, |note, me| Some(tell_note(note, me, names)), |me| (otherwise(me), Weight::Routine));
        Narration::new(text).counted(("message", "messages"))
    }

    fn metrics(oracle: &BreakerOracle) -> Vec<u64> {
        oracle.metrics()
    }

    fn opening_us(world: &World<Node>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::Request)
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneAsk) -> Pane {
        if id != CALLS.id {
            return breakers(look);
        }
        let ended = look.oracle.ended.iter().rev();
        let call = |&(call, outcome, waited_us): &(Call, _, _)| {
            (call.id.number, call.client, call.service, outcome, waited_us)
        };
        let mut pane = common::calls(ended.map(call), look.names);
        pane.blocks.insert(0, Block::Histogram(latencies("How long clients waited", &look.oracle.waited)));
        pane
    }
}

fn tell_note(note: &Note, me: &str, names: &Names) -> (String, Weight) {
    match note {
        Note::Ended { call, outcome } => {
            let [client, service] = [call.client, call.service].map(|node| names.of(node));
            let text = format!("{me} answers {client}: call #{} to {service} {}", call.id.number, outcome.name());
            let failed = matches!(outcome, Outcome::Failed | Outcome::TimedOut);
            (text, if failed { Weight::Event } else { Weight::Routine })
        }
        Note::Transition { service, state } => {
            let what = match state {
                State::Closed { .. } => "closes: calls pass again",
                State::Open { .. } => "opens: calls are rejected at once",
                State::HalfOpen { .. } => "is half-open: this call passes as a probe",
            };
            (format!("{me}’s breaker for {} {what}", names.of(*service)), Weight::Milestone)
        }
        Note::ModeSet(service) => common::tell_service(*service, me),
    }
}

/// The states of a breaker: which breaker is in which, and how often they went from one to another.
fn states(look: LabContext<'_, BreakerLab>) -> Graph {
    let LabContext { world, oracle, names } = look;
    let (config, now_us) = (world.config(), world.time_us());
    let caller = world.node(CALLER).and_then(Node::caller);
    let state_of = |service: &NodeId| Some(caller?.circuits[config.circuit_of(*service)].breaker.state());
    let left_us = |service: NodeId| match state_of(&service)? {
        State::Open { until_us } => Some(world.clock(CALLER).true_time_of(until_us, now_us) - now_us),
        _ => None,
    };
    let node = |(state, title, at): (&str, &str, (i32, i32))| {
        let here = SERVICES.iter().filter(|service| state_of(service).is_some_and(|it| it.name() == state));
        let holds: Vec<Item> = here.map(|id| Item::node(names.of(*id)).hue(hue(id.0.into()))).collect();
        let pattern = if holds.is_empty() { Pattern::Faint } else { Pattern::Strong };
        let soonest = SERVICES.into_iter().filter_map(left_us).min();
        let remark = soonest.map_or_else(Item::default, |left_us| Item::left(left_us, config.open_us));
        let remark = (state == "open").then_some(remark);
        Spot { item: Item::new(title).pattern(pattern), holds: Some(holds), remark, at: Some(at) }
    };
    let places = [("closed", "Closed", (0, 0)), ("open", "Open", (162, 0)), ("half-open", "Half-open", (81, 124))];
    let place = |state| places.iter().position(|(known, ..)| *known == state).unwrap_or_default();
    let several = |count, one: &str, more: &str| if count == 1 { one.to_owned() } else { format!("{count} {more}") };
    let ways = [
        ("closed", "open", several(config.failures, "a failure", "failures in a row")),
        ("open", "half-open", time(config.open_us) + " are over"),
        ("half-open", "open", "a failure".into()),
        ("half-open", "closed", several(config.probes, "a success", "successes")),
        ("open", "closed", "a late success".into()),
    ];
    let edge = |(from, to, cause): (&'static str, &'static str, String)| {
        let count = oracle.ways.get(&(from, to)).copied().unwrap_or_default();
        let wrong = (from, to) == ("open", "closed");
        let pattern = if wrong { Pattern::Fault } else { Pattern::Plain };
        let item = Item::new(cause).pattern(pattern);
        (count > 0 || !wrong).then(|| Edge { from: place(from), to: place(to), item, count: Some(count) })
    };
    let edges = ways.into_iter().filter_map(edge).collect();
    let nodes = places.into_iter().map(node).collect();
    Graph { caption: String::new(), layout: Layout::Given, nodes, edges, cycle: Vec::new() }
}

fn breakers(look: LabContext<'_, BreakerLab>) -> Pane {
    let LabContext { world, oracle, names } = look;
    let lane = |service: NodeId| {
        let span = |state, from| {
            let pattern = match state {
                "open" => Pattern::Off,
                "half-open" => Pattern::Tentative,
                _ => Pattern::Plain,
            };
            Span { item: Item::new(state).pattern(pattern), from, until: None }
        };
        let mut spans = vec![span("closed", 0)];
        for &(at_us, _, state) in oracle.turns.iter().filter(|turn| turn.1 == world.config().circuit_of(service)) {
            spans.last_mut().into_iter().for_each(|last| last.until = Some(at_us));
            spans.push(span(state, at_us));
        }
        spans.retain(|span| span.until.is_none_or(|until| until + WINDOW_US > world.time_us()));
        Lane { head: Item::node(names.of(service)), spans, ..Lane::default() }
    };
    let lanes = SERVICES.into_iter().map(lane).collect();
    let lanes = Lanes::recent("Calls pass while it is closed", world.time_us(), WINDOW_US, lanes);
    Pane::of([Block::Graph(states(look)), Block::Lanes(lanes)])
}
