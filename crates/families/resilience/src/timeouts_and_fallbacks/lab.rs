//! Timeouts and fallbacks, as a lab.

#[cfg(test)]
mod tests;

use algorithms::traffic::Outcome;
use algorithms::traffic::breaker::State;
use lab::info::VariantKind;
use lab::prelude::*;
use view::pane::{Block, Chart, Column, Item, Lane, Lanes, Limit, Pattern, Point, Row, Series, Span, Table};
use view::stage::{Pool, Running, Waiting};

use super::oracle::{METRICS, PART_US, PagesOracle, Stretch, Trace};
use super::{Answer, Bugs, CLIENTS, Config, Msg, Node, Note, Op, SERVER, SERVERS, SERVICES, Timer};
use crate::common::{self, FAILS, SLOW, WORKS};
use crate::services::Service;

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<PagesLab>(&INFO);

/// What stands in its panes.
pub static PANES: Panes = Panes::of::<PagesLab>(&INFO);

const TRACE: PaneInfo = PaneInfo { id: "trace", title: "Trace", heading: "Where the time of a page goes" };
const THREADS: PaneInfo = PaneInfo { id: "threads", title: "Threads", heading: "Threads and pages" };

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "timeouts-and-fallbacks",
    title: "Timeouts and fallbacks",
    aliases: &["timeout", "timeouts", "fallback", "fallbacks", "deadline"],
    family: "Resilience",
    summary: "A page that needs three services is answered in time, with fallbacks for whatever is late.",
    topics: &[
        "deadline propagation",
        "thread exhaustion",
        "cascading failure",
        "metastable failure",
        "retry storm",
        "graceful degradation",
        "tracing",
        "gRPC",
    ],
    prompt: ("Slow n4 down.", "n1 needs n2, n3 and n4 for each page, and has eight threads. See what becomes of them."),
    actions: &[action("Slow n4 down", || vec![cmd::request("n4", Op::Be(Service::Slow(5_000)))])],
    hints: &[
        hint(
            Trigger::Note("partial"),
            "A page without n4.",
            "It has a fallback for that part, so nobody waits for long.",
        ),
        hint(
            Trigger::Note("open"),
            "n1 does not ask n4 any more.",
            "Its breaker is open. Pages are as fast as before.",
        )
        .with_actions(&[action("Let n4 recover", || vec![cmd::request("n4", Op::Be(Service::Works))])]),
        hint(Trigger::Note("closed"), "Complete again.", "Two probes have succeeded, and n1 asks n4 as before.")
            .leads_to("more-threads-fall-later"),
    ],
    variants: &[
        correct(
            "All parts are asked for at once, with one deadline that services know too; what is late has a fallback.",
        ),
        bug(Bugs::NO_TIMEOUT).with(&[("bulkhead", Setting::number(0))]),
        VariantInfo {
            id: "retry-storm",
            title: "nothing limits retries",
            summary: "What times out is tried again, so services get more to do the later they are. Once that has begun it does not end.",
            kind: VariantKind::Bug,
            overrides: &[
                ("queue", Setting::number(11)),
                ("timeout-ms", Setting::number(600)),
                ("deadline", Setting::number(0)),
                ("budget", Setting::number(0)),
                ("breaker", Setting::number(0)),
                ("bulkhead", Setting::number(0)),
            ],
        },
        cost(Bugs::SEQUENTIAL),
    ],
    params: &[
        live(params::number("threads", "Threads of n1", 8, (1, 200), "")),
        params::number("page-every-ms", "Interval of pages (0 = off)", 200, (0, 60_000), "ms"),
        params::number("service-ms", "Service time of a call", 100, (1, 60_000), "ms"),
        params::number("queue", "Queue of a service", 100, (0, 1_000), ""),
        params::number("timeout-ms", "Timeout", 2_000, (1, 600_000), "ms"),
        live(switch("deadline", "One deadline for a page", true)),
        live(params::number("retries", "Retries of a call", 3, (0, 100), "")),
        live(switch("budget", "Retry budget", true)),
        live(switch("breaker", "Circuit breakers", true)),
        live(switch("bulkhead", "Bulkheads", true)),
        live(switch("fallback", "Fallbacks", true)),
        LATENCY.by_default_range(20, 30),
        DISTANCE,
    ],
    ops: &[op("page", "Request a page", "A client asks n1 for a page.").of_anybody(), SLOW, FAILS, WORKS],
    metrics: &METRICS,
    speed: 0.2,
    showcase: Showcase {
        commands: || vec![cmd::request("n4", Op::Be(Service::Slow(5_000))).at_ms(300)],
        from_us: 200_000,
        until_us: 3_200_000,
        still_us: 1_400_000,
        speed: 0.3,
    },
    lenses: lab::lenses![LensKind::Pane(&TRACE), LensKind::Pane(&THREADS)],
    opening_lenses: &[LensKind::Pane(&TRACE), LensKind::Pane(&THREADS), LensKind::Checks],
    ..LabInfo::BASE
};

/// So much time is shown, in µs.
const WINDOW_US: u64 = 10_000_000;

/// How long sweeps make faults, in µs, and how long everything works after that.
const CHAOS_US: u64 = 8_000_000;
const CALM_US: u64 = 14_000_000;

/// Services fail, slow down, and recover in the end.
const CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 700_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, _| {
        let node = SERVICES[stream.range(0, 2) as usize];
        Some(Command::Request { node, op: Op::Be(Service::any(stream)) })
    },
};

pub(super) struct PagesLab;

impl Lab for PagesLab {
    type Protocol = Node;
    type Oracle = PagesOracle;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers_and_clients(SERVERS, CLIENTS);
        let config = Config { bugs: run.bugs(), ..run.config() };
        // Clients on the left, services on the right with room for their queues, and n1 between them with its threads above.
        let layout = [(265, 365), (440, 215), (440, 365), (440, 515), (85, 245), (85, 365), (85, 485)];
        let layout = layout.map(|(x, y)| layout::Point { x, y }).into();
        Setup {
            fault_model: FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, CALM_US),
            planned_ops: vec![CHANGES],
            ..Setup::new(names.clone(), config, PagesOracle::new(names), layout)
        }
    }

    /// Something has to limit retries, or a retry storm need not end. Few enough threads are such a limit too.
    fn is_sound(run: RunConfig<'_>) -> bool {
        let config: Config = run.config();
        let calls = config.share().min(config.threads as usize) as u64;
        let are_few = calls * config.service_us * 3 / 2 <= config.timeout_us;
        config.deadline || config.budget || config.breaker || config.retries == 0 || are_few
    }

    fn decorate_stage(world: &World<Node>, _: &Names, stage: &mut Stage) {
        let (server, config) = (world.node(SERVER).and_then(Node::server), world.config());
        for (id, node) in world.node_ids().zip(&mut stage.nodes) {
            node.small = id.0 >= SERVERS;
            match world.node(id) {
                Some(Node::Server(server)) => {
                    node.role = "page server".into();
                    let clock = world.clock(id);
                    let running = server.pages.iter().map(|(page, held)| {
                        let since_us = clock.true_time_of(page.0, 0);
                        // What n1 waits for, where that is one service.
                        let mut waits = held.parts.iter().zip(SERVICES).filter(|(part, _)| part.is_called());
                        let only = waits.next().filter(|_| waits.next().is_none());
                        let hue = only.and_then(|(_, service)| hue(service.0.into()));
                        Running { hue, since_us, due_us: since_us + config.timeout_us }
                    });
                    let workers = Some(config.threads);
                    node.work.pools =
                        vec![Pool { workers, running: running.collect(), room: Some(0), ..Pool::default() }];
                }
                Some(Node::Station(station)) => {
                    (node.role, node.hue) = ("service".into(), hue(id.0.into()));
                    node.label = if station.so == Service::Works { "" } else { station.so.name() }.into();
                    // As old as the page that it is for.
                    let wait = |job: &algorithms::traffic::Call<super::Visit>| Waiting {
                        hue: None,
                        since_us: world.clock(SERVER).true_time_of(job.id.1.0.0, 0),
                    };
                    let mut pools = common::at_work(world, id, |timer| matches!(timer, Timer::Serve { .. }));
                    for pool in &mut pools {
                        (pool.workers, pool.room) = (Some(1), Some(config.queue));
                        pool.waiting = station.pool.queue().iter().map(wait).collect();
                    }
                    node.work.pools = pools;
                    let Some(server) = server.filter(|_| config.breaker) else { continue };
                    let state = server.breakers[super::place_of(id)].state();
                    let is_closed = matches!(state, State::Closed { .. });
                    node.remark = (!is_closed).then(|| format!("breaker {}", state.name()));
                }
                Some(Node::Client(client)) => {
                    (node.role, node.label) = ("client".into(), client.0.map_or("", |last| last.name()).into());
                }
                None => {}
            }
        }
        // Everybody talks to n1 only.
        stage.links.retain(|link| link.a == SERVER.index());
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Request => (MessageShape::Circle, None),
            Msg::Call { id, .. } => (MessageShape::Triangle, if id.1 > 1 { hue(6) } else { None }),
            Msg::Result { outcome: Outcome::Succeeded, .. } | Msg::Page { answer: Answer::Complete } => {
                (MessageShape::Diamond, None)
            }
            Msg::Result { .. } | Msg::Page { .. } => (MessageShape::Square, None),
        }
    }

    /// Of n1 how many threads are `busy`, and the state of each `breaker`, by its service; of a service how it `is`, and how
    /// many calls are `there`; of a client its `last` answer.
    fn detail(node: &Node, names: &Names) -> Value {
        match node {
            Node::Server(server) => {
                let state = |(id, breaker): (NodeId, &algorithms::traffic::Breaker)| {
                    (names.of(id).to_owned(), breaker.state().name().into())
                };
                let breakers = SERVICES.into_iter().zip(&server.breakers).map(state);
                json!({"busy": server.pages.len(), "breaker": breakers.collect::<Map<_, _>>()})
            }
            Node::Station(station) => json!({"is": station.so.name(), "there": station.pool.len()}),
            Node::Client(client) => json!({"last": client.0.map(|last| last.name())}),
        }
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        let otherwise = |me: &str| match &record.event {
            Event::Boot(_) => format!("{me} starts"),
            Event::Deliver { id, msg } => format!("{me} hears from {}: {}", names.of(id.from), msg.name()),
            Event::Timer { timer: Timer::Request, .. } => format!("{me} asks for a page"),
            Event::Timer { .. } => format!("{me} goes on"),
            _ => format!("{me} cannot do that"),
        };
        let text = told(record, names, |note, me| tell_note(note, me, names), |me| (otherwise(me), Weight::Routine));
        Narration::new(text).counted(("message", "messages"))
    }

    fn metrics(oracle: &PagesOracle) -> Vec<u64> {
        oracle.metrics()
    }

    fn opening_us(world: &World<Node>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::Request)
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneAsk) -> Pane {
        if id == THREADS.id {
            return Pane::of([Block::Chart(threads(look)), Block::Chart(pages(look)), Block::Table(calls(look))]);
        }
        match &look.oracle.trace {
            Some(trace) => Pane::of([Block::Lanes(waterfall(trace, look))]),
            None => Pane::of([Block::text([Item::new("No page yet.")])]),
        }
    }
}

fn tell_note(note: &Note, me: &str, names: &Names) -> Option<(String, Weight)> {
    Some(match note {
        Note::Begun { page, client, .. } => {
            (format!("A thread of {me} begins page #{} for {}", page.1, names.of(*client)), Weight::Routine)
        }
        Note::Called { service, call } if call.1 > 1 => {
            (format!("{me} calls {} again for page #{}", names.of(*service), call.0.1), Weight::Event)
        }
        Note::Called { service, call } => {
            (format!("{me} calls {} for page #{}", names.of(*service), call.0.1), Weight::Routine)
        }
        Note::Ended { outcome: Outcome::Succeeded, .. } => return None,
        Note::Ended { service, call, outcome } => {
            let text = format!("{me}’s call to {} for page #{} {}", names.of(*service), call.0.1, outcome.name());
            (text, Weight::Event)
        }
        Note::Answered { client, answer, .. } => {
            let client = names.of(*client);
            match answer {
                Answer::Complete => (format!("{me} has a page for {client}"), Weight::Routine),
                Answer::Partial => (format!("{me} has a page with fallbacks for {client}"), Weight::Event),
                Answer::Error => (format!("{me} has no page for {client}: a part is missing"), Weight::Event),
                Answer::NoThread => (format!("All threads of {me} are busy: {client} gets an error"), Weight::Event),
            }
        }
        Note::Turned { service, state } => {
            let what = match state {
                State::Closed { .. } => "closes: calls pass again",
                State::Open { .. } => "opens: pages do without",
                State::HalfOpen { .. } => "is half-open: this call passes as a probe",
            };
            (format!("{me}’s breaker for {} {what}", names.of(*service)), Weight::Milestone)
        }
        Note::Serves(call) => (format!("{me} begins its part of page #{}", call.0.1), Weight::Routine),
        Note::Served { call, outcome: Outcome::Cancelled } => {
            (format!("{me} drops its part of page #{}: there is no time left", call.0.1), Weight::Event)
        }
        Note::Served { call, .. } => (format!("{me} is done with its part of page #{}", call.0.1), Weight::Routine),
        Note::Is(service) => common::tell_service(*service, me),
    })
}

/// The trace of a page: its calls, and below each what its service did with them.
fn waterfall(trace: &Trace, look: LabContext<'_, PagesLab>) -> Lanes {
    let (now_us, names) = (look.world.time_us(), look.names);
    let since = |us: u64| us - trace.from_us;
    // What goes on ends at the present moment, with a dashed outline.
    let span = |text: &str, pattern: Pattern, from_us: u64, until_us: Option<u64>| {
        let pattern = if until_us.is_none() { Pattern::Tentative } else { pattern };
        Span {
            item: Item::new(text).pattern(pattern),
            from: since(from_us),
            until: Some(since(until_us.unwrap_or(now_us))),
        }
    };
    let (answer, until_us) = (trace.until.map_or("", |(_, answer)| answer.name()), trace.until.map(|(us, _)| us));
    let head = Item::new(format!("page #{}", trace.page.1));
    let mut lanes =
        vec![Lane { head, spans: vec![span(answer, Pattern::Strong, trace.from_us, until_us)], ..Lane::default() }];
    let mut last_us = until_us.unwrap_or(now_us);
    for service in SERVICES {
        let (mut calls, mut work) = (Vec::new(), Vec::new());
        for call in trace.calls.iter().filter(|call| call.service == service) {
            let (text, pattern) = match call.until {
                None | Some((_, Outcome::Succeeded)) => ("", Pattern::Plain),
                Some((_, outcome)) => (outcome.name(), Pattern::Off),
            };
            calls.push(span(text, pattern, call.from_us, call.until.map(|(us, _)| us)));
        }
        for done in trace.work.iter().filter(|done| done.service == service) {
            let until_us = done.until.map(|(us, _)| us);
            let end_us = until_us.unwrap_or(now_us);
            last_us = last_us.max(end_us);
            let begun_us = done.served_us.unwrap_or(end_us);
            if begun_us > done.from_us {
                work.push(span("waits", Pattern::Faint, done.from_us, Some(begun_us)));
            }
            // Whether n1 had given up on it before.
            let given_up = |call: &Stretch| {
                (call.service, call.call) == (service, done.call) && call.until.is_some_and(|(us, _)| us < end_us)
            };
            let nobody = trace.calls.iter().any(given_up);
            let (text, pattern) = if nobody { ("for nobody", Pattern::Off) } else { ("works", Pattern::Plain) };
            work.extend(done.served_us.map(|from_us| span(text, pattern, from_us, until_us)));
        }
        lanes.push(Lane { head: Item::node(names.of(service)), depth: 1, spans: calls, ..Lane::default() });
        lanes.push(Lane { head: Item::new("its work"), depth: 2, spans: work, ..Lane::default() });
    }
    // The scale grows in steps, so that it stands still for most of the time.
    let scales = [250, 500, 1_000, 2_500, 5_000, 10_000, 20_000, 50_000].map(|ms| ms * 1_000);
    let until = scales.into_iter().find(|&scale| scale >= since(last_us)).unwrap_or(since(last_us));
    let config = look.world.config();
    let due = Point { item: Item::new("deadline"), at: config.timeout_us };
    Lanes {
        caption: format!("One page of {} in each second", names.of(SERVER)),
        until,
        marks: Some(due).filter(|due| config.deadline && due.at <= until).into_iter().collect(),
        lanes,
        ..Lanes::default()
    }
}

/// A chart of the last seconds.
fn chart(caption: &str, look: LabContext<'_, PagesLab>, series: Vec<Series>) -> Chart {
    let now_us = look.world.time_us();
    let from = now_us.saturating_sub(WINDOW_US);
    Chart { caption: caption.into(), from, until: from + WINDOW_US, now: Some(now_us), series, ..Chart::default() }
}

fn threads(look: LabContext<'_, PagesLab>) -> Chart {
    let busy = look.oracle.parts.iter().map(|part| (part.from_us, Some(part.busy.into())));
    let busy = Series { item: Item::new("busy"), line: busy.collect(), band: Vec::new() };
    let threads = i64::from(look.world.config().threads);
    let limits = vec![Limit { item: Item::new("threads"), value: threads }];
    Chart { limits, reach: (0, threads), ..chart("Threads of n1", look, vec![busy]) }
}

fn pages(look: LabContext<'_, PagesLab>) -> Chart {
    let now_us = look.world.time_us();
    let series = |(name, answers): (&str, &[Answer])| {
        // The part that has only begun would look like a drop.
        let parts = look.oracle.parts.iter().filter(|part| part.from_us + PART_US <= now_us);
        let count =
            |part: &super::oracle::Part| answers.iter().map(|&answer| i64::from(part.answers[answer as usize])).sum();
        Series {
            item: Item::new(name),
            line: parts.map(|part| (part.from_us, Some(count(part)))).collect(),
            band: Vec::new(),
        }
    };
    let series = [
        ("complete", &[Answer::Complete][..]),
        ("with fallbacks", &[Answer::Partial]),
        ("errors", &[Answer::Error, Answer::NoThread]),
    ]
    .map(series);
    Chart { reach: (0, 4), ..chart("Pages in each half second", look, series.into()) }
}

fn calls(look: LabContext<'_, PagesLab>) -> Table {
    let row = |(service, counts): (NodeId, &[u64; 3])| {
        let cells = counts.map(|count| vec![Item::new(count.to_string())]);
        Row::new(Item::node(look.names.of(service)), cells.into())
    };
    Table {
        caption: "What services get".into(),
        corner: "Service".into(),
        columns: ["Calls", "Retries", "For nobody"].map(Column::of_numbers).into(),
        rows: SERVICES.into_iter().zip(&look.oracle.calls).map(row).collect(),
    }
}
