//! Sagas, as a lab.

#[cfg(test)]
mod tests;

use lab::prelude::*;
use view::pane::{Block, Column, Item, Lane, Lanes, Mark, Pattern, Row, Span, Table};

use super::oracle::{METRICS, SagaOracle, Seen};
use super::{
    BROKER, Bugs, Cell, Config, Msg, Node, Note, ORDERS, Op, Phase, Report, SERVICES, STEPS, Saga, Status, Timer,
};

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<SagaLab>(&INFO);

/// Its panes.
pub static PANES: Panes = Panes::of::<SagaLab>(&INFO);

const EFFECTS: PaneInfo = PaneInfo { id: "orders", title: "Orders", heading: "What each service has done" };
const LOG: PaneInfo = PaneInfo { id: "saga-log", title: "Saga log", heading: "What is on disk" };

const STYLES: [(&str, &str); 2] = [("orchestrated", "Orchestrated"), ("choreographed", "Choreographed")];
const ROUTES: [(&str, &str); 2] = [("charge-first", "Charge first"), ("reserve-first", "Reserve first")];
const FAILURES: [(&str, &str); 4] =
    [("none", "None"), ("payment", "Payment"), ("inventory", "Inventory"), ("shipping", "Shipping")];

/// For each step: what it acts on, what it does to that, and what its compensation does.
const VERBS: [[&str; 3]; 3] =
    [["card", "charged", "refunded"], ["stock", "reserved", "released"], ["shipment", "booked", "cancelled"]];

static INFO: LabInfo = LabInfo {
    id: "saga",
    title: "Sagas",
    aliases: &["sagas", "saga-pattern", "compensating-transaction"],
    family: "Transactions and coordination",
    summary: "One order, three services, no shared transaction. When a step fails, the earlier ones are compensated.",
    topics: &[
        "compensation",
        "orchestration",
        "choreography",
        "outbox",
        "microservices",
        "double refund",
        "Temporal",
        "Step Functions",
        "Garcia-Molina",
    ],
    prompt: ("Undo half an order.", "An order charges a card, reserves stock and ships. What if the last step fails?"),
    actions: &[action("Make shipping fail", || vec![cmd::request("n1", Op::FailingOrder(3))])],
    hints: &[
        hint(
            Trigger::Note("declined"),
            "A service declined the order.",
            "The earlier steps have already committed. Each one needs a compensation.",
        ),
        hint(
            Trigger::Note("aborted"),
            "Compensated in reverse order.",
            "The customer has the money back. Now try a step that never replies.",
        )
        .with_actions(&[action("Make a payment hang", || vec![cmd::request("n1", Op::HangingOrder)])]),
        hint(
            Trigger::Note("timed-out"),
            "The order timed out.",
            "n1 cannot tell whether the card was charged, so it asks for a refund anyway.",
        ),
        hint(
            Trigger::Note("compensated"),
            "The “failed” step had charged the card.",
            "A timeout means unknown. Compensate that step too.",
        )
        .leads_to("failed-but-charged"),
    ],
    variants: &[
        correct("Every step that may have run is compensated, and compensations are retried until they succeed."),
        bug(Bugs::NO_LOG),
        bug(Bugs::COMPENSATION_NOT_IDEMPOTENT),
        bug(Bugs::FAILED_MEANS_NOT_DONE),
        bug(Bugs::STOPS_AT_FIRST_FAILED_COMPENSATION),
        bug(Bugs::CANCELLED_CONTEXT),
    ],
    params: &[
        choice("style", "Style", &STYLES),
        choice("step-order", "Order of steps", &ROUTES),
        live(choice("fail-at", "Step that fails", &FAILURES)),
        params::number("sagas", "Automatic orders", 1, (0, 10_000), ""),
        params::number("timeout-ms", "Retry timeout", 200, (20, 10_000), "ms"),
        LATENCY.by_default_range(30, 40),
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[
        op("order", "Place order", "n1 starts a saga across payment, inventory and shipping."),
        op("failing-order", "Failing order", "An order that one step declines: 1 payment, 2 inventory, 3 shipping.")
            .with(&[ops::number("Step", 3, (1, 3))]),
        op("hanging-order", "Hanging payment", "An order whose payment goes through but never replies."),
    ],
    metrics: &METRICS,
    speed: 0.06,
    showcase: Showcase { from_us: 30_000, until_us: 350_000, still_us: 140_000, speed: 0.06, ..LabInfo::BASE.showcase },
    lenses: lab::lenses![LensKind::Pane(&EFFECTS), LensKind::Pane(&LOG)],
    opening_lenses: &[LensKind::Pane(&EFFECTS), LensKind::Checks],
    ..LabInfo::BASE
};

/// How long sweeps inject faults, and how long they wait after that, in µs.
const CHAOS_US: u64 = 3_000_000;
const CALM_US: u64 = 6_000_000;

const PLANNED: PlannedOps<Op> = PlannedOps {
    interval_us: 300_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, _| {
        let op = match stream.range(0, 6) as u32 {
            0 => Op::HangingOrder,
            step @ 1..=STEPS => Op::FailingOrder(step),
            _ => Op::Order,
        };
        Some(Command::Request { node: ORDERS, op })
    },
};

pub(super) struct SagaLab;

impl Lab for SagaLab {
    type Protocol = Node;
    type Oracle = SagaOracle;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers_and_clients(config.nodes(), 0);
        let places = [(110, 325), (400, 170), (490, 325), (400, 480), (290, 325)];
        let layout = places[..config.nodes() as usize].iter().map(|&(x, y)| layout::Point { x, y }).collect();
        let oracle = SagaOracle::new(names.clone(), config.route);
        Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US),
            planned_ops: vec![PLANNED],
            ..Setup::new(names, config, oracle, layout)
        }
    }

    fn decorate_stage(world: &World<Node>, _: &Names, stage: &mut Stage) {
        let config = world.config();
        // Services come first on the stage, but some may have been removed.
        let used = world.node_ids().filter(|id| id.0 < config.nodes()).count();
        for (id, node) in world.node_ids().zip(&mut stage.nodes).take(used) {
            let service = SERVICES[id.index()];
            let Some(Node { db, .. }) = world.node(id) else {
                node.remark = Some(service.into());
                continue;
            };
            let (count, what) = match id {
                ORDERS => (db.log.values().filter(|saga| saga.phase.is_open()).count() as i64, "open"),
                BROKER => (db.outbox.len() as i64, "queued"),
                _ => (db.net, ["paid", "held", "sent"][id.index() - 1]),
            };
            node.role = service.into();
            node.remark = Some(format!("{service}: {count} {what}"));
        }
        let hub = if config.has_broker() { BROKER } else { ORDERS };
        let hub = world.node_ids().position(|id| id == hub);
        stage.links.retain(|link| (Some(link.a) == hub || Some(link.b) == hub) && link.a.max(link.b) < used);
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        let (shape, order) = match *msg {
            Msg::Execute(order) => (MessageShape::Triangle, order),
            Msg::Compensate(order) => (MessageShape::Square, order),
            Msg::Reply(report) => (MessageShape::Diamond, report.order),
            Msg::Event(event) => (MessageShape::Circle, event.order),
            Msg::Ack(event) => (MessageShape::Ring, event.order),
        };
        (shape, hue(order.id))
    }

    /// The `phase` of the newest saga at n1, a service's `net` effects, and how many events are in the `outbox`.
    fn detail(Node { db, .. }: &Node, _: &Names) -> Value {
        let phase = db.log.last_key_value().map(|(_, saga)| saga.phase.name());
        json!({"phase": phase, "net": db.net, "outbox": db.outbox.len()})
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        let otherwise = |me: &str| match &record.event {
            Event::Boot(_) => format!("{me} starts"),
            Event::Deliver { msg: Msg::Reply(report) | Msg::Event(report), .. } => {
                format!("{me} receives “{}”", headline(*report))
            }
            Event::Deliver { msg: Msg::Ack(event), .. } => format!("{me} gets an ack for “{}”", headline(*event)),
            Event::Deliver { .. } => format!("{me} ignores a call for an order that ended long ago"),
            Event::Timer { timer: Timer::NextOrder, .. } => format!("{me} checks for new orders"),
            Event::Timer { timer: Timer::Timeout(id), .. } => format!("{me} has no reply for order {id} and retries"),
            Event::Timer { timer: Timer::Redeliver(event), .. } => format!("{me} resends “{}”", headline(*event)),
            _ => format!("{me} does not take orders: ask n1"),
        };
        let step = record.event.node().map_or(1, |node| node.0.clamp(1, STEPS));
        let verbs = VERBS[step as usize - 1];
        let text =
            told(record, names, |note, me| Some(tell_note(note, me, verbs)), |me| (otherwise(me), Weight::Routine));
        Narration::new(text).counted(OTHER)
    }

    fn metrics(oracle: &SagaOracle) -> Vec<u64> {
        oracle.metrics()
    }

    fn opening_us(world: &World<Node>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::NextOrder)
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneAsk) -> Pane {
        if id == LOG.id { log(look.world) } else { effects(look.oracle, look.world.time_us()) }
    }
}

fn order(id: u64) -> Item {
    Item::new(format!("#{id}")).hue(hue(id))
}

fn effects(oracle: &SagaOracle, now_us: u64) -> Pane {
    const WINDOW_US: u64 = 1_500_000;
    let steps = [1, 2, 3].map(|place| oracle.route.place(place) as usize - 1);
    let table = Table {
        caption: "Newest first".into(),
        corner: "Order".into(),
        columns: steps.map(|index| Column::of_words(["Payment", "Inventory", "Shipping"][index])).into(),
        rows: oracle.orders.iter().rev().take(6).map(|(id, seen)| row(*id, seen, steps)).collect(),
    };
    let Some((id, seen)) = oracle.orders.last_key_value() else { return Pane::of([Block::Table(table)]) };
    let lane = |index: usize| {
        let (from, until) = seen.times_us[index];
        let shown = seen.steps[index].executed > 0 && until.is_none_or(|until| until + WINDOW_US > now_us);
        let span = shown.then(|| Span { item: Item::new(VERBS[index][1]).hue(hue(*id)), from, until });
        Lane { head: Item::new(SERVICES[index + 1]), spans: span.into_iter().collect(), ..Lane::default() }
    };
    let lanes = Lanes::recent("Steps in effect for the newest order", now_us, WINDOW_US, steps.map(lane).into());
    Pane::of([Block::Table(table), Block::Lanes(lanes)])
}

fn row(id: u64, seen: &Seen, steps: [usize; 3]) -> Row {
    let cell = |index: usize| {
        let (work, [_, done, undone]) = (seen.steps[index], VERBS[index]);
        vec![match (work.status, work.compensated) {
            (None, _) => Item::new("not run").pattern(Pattern::Faint),
            (Some(Status::Declined), _) => Item::new("declined").pattern(Pattern::Strong),
            (Some(Status::Done), _) if seen.end == Some(Phase::Aborted) => Item::new(done).pattern(Pattern::Fault),
            (Some(Status::Done), _) => Item::new(done),
            (_, 0) => Item::new("blocked").pattern(Pattern::Faint),
            (_, 1) => Item::new(undone),
            (_, times) => Item::new(format!("{undone} ×{times}")).pattern(Pattern::Fault),
        }]
    };
    let (mark, state) = match seen.end {
        None => (Mark::Waits, "open"),
        Some(Phase::Completed) => (Mark::Yes, "completed"),
        Some(_) => (Mark::No, "aborted"),
    };
    Row::new(order(id).mark(Some(mark)).full(format!("order {id}, {state}")), steps.map(cell).into())
}

fn log(world: &World<Node>) -> Pane {
    let row = |saga: &Saga| {
        let state = match saga.phase {
            Phase::Running(step) | Phase::Compensating(step) if !world.config().has_broker() => {
                format!("{} {}", saga.phase.name(), SERVICES[step as usize])
            }
            phase => phase.name().into(),
        };
        let cause = if saga.timed_out { " after a timeout" } else { "" };
        Row::new(order(saga.order.id), vec![vec![Item::new(state + cause)]])
    };
    let rows =
        world.disk(ORDERS).cell("database").map(|Cell::Database(db)| db.log.values().rev().take(8).map(row).collect());
    let log = Table {
        caption: "After a crash, n1 resumes from here".into(),
        corner: "Order".into(),
        columns: vec![Column::of_words("Latest record")],
        rows: rows.unwrap_or_default(),
    };
    if world.config().has_broker() {
        Pane::of([log, outboxes(world)].map(Block::Table))
    } else {
        Pane::of([Block::Table(log)])
    }
}

fn outboxes(world: &World<Node>) -> Table {
    let row = |(id, service): (u32, &str)| {
        let outbox = world.disk(NodeId(id)).cell("database").map(|Cell::Database(db)| &db.outbox);
        let oldest = match outbox.and_then(|events| events.iter().next()) {
            Some(event) => Item::new(headline(*event)).hue(hue(event.order.id)),
            None => Item::new("empty").pattern(Pattern::Faint),
        };
        Row::new(Item::new(service), vec![vec![oldest]])
    };
    Table {
        caption: "Events are resent until they are acknowledged".into(),
        corner: "Outbox".into(),
        columns: vec![Column::of_words("First event")],
        rows: (0..).zip(SERVICES).map(row).collect(),
    }
}

fn headline(Report { order, step, status }: Report) -> String {
    match step {
        0 => format!("order {} placed", order.id),
        1..=STEPS => format!("order {}: {} {}", order.id, SERVICES[step as usize], status.name()),
        _ => format!("order {} cancelled", order.id),
    }
}

fn tell_note(note: &Note, me: &str, [thing, done, undone]: [&str; 3]) -> (String, Weight) {
    match note {
        Note::Started(id) => (format!("{me} starts the saga for order {id}"), Weight::Event),
        Note::Resumed(id) => (format!("{me} finds order {id} in its log and resumes it"), Weight::Milestone),
        Note::TimedOut(id) => (format!("{me} stops waiting: order {id} has timed out"), Weight::Milestone),
        Note::Completed(id) => (format!("{me} marks order {id} as completed"), Weight::Milestone),
        Note::Aborted(id) => (format!("{me} marks order {id} as aborted"), Weight::Milestone),
        Note::Busy => (format!("{me} turns an order away until older ones have ended"), Weight::Event),
        Note::Executed(id) => (format!("{me} has {done} the {thing} for order {id}"), Weight::Event),
        Note::Declined(id) => (format!("{me} declines order {id}"), Weight::Event),
        Note::Compensated(id) => (format!("{me} has {undone} the {thing} for order {id}"), Weight::Event),
        Note::Tombstoned(id) => {
            (format!("{me} has nothing to undo for order {id}, and blocks it in case it arrives late"), Weight::Event)
        }
        Note::Duplicate(id) => (format!("{me} has already handled order {id} and changes nothing"), Weight::Routine),
    }
}
