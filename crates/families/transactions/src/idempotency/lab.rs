//! Idempotency keys, as a lab.

#[cfg(test)]
mod tests;

use lab::prelude::*;
use view::pane::{Block, Column, Item, Mark, Pattern, Row, Table};
use view::stage::{Pool, Running};

use super::oracle::{ChargeOracle, METRICS, Seen};
use super::{
    Bugs, CLIENTS, Charge, Config, End, Key, Ledger, Msg, Node, Note, Op, RETRY_FOR_US, SERVER, Stored, Timer,
};

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<IdempotencyLab>(&INFO);

/// Its panes.
pub static PANES: Panes = Panes::of::<IdempotencyLab>(&INFO);

const PAYMENTS: PaneInfo = PaneInfo { id: "payments", title: "Payments", heading: "Tries and charges" };
const KEYS: PaneInfo = PaneInfo { id: "key-table", title: "Key table", heading: "Keys on n1's disk" };

const LOSS: ParamInfo = live(params::number("loss-ppm", "Message loss", 100_000, (0, 1_000_000), "ppm"));

static INFO: LabInfo = LabInfo {
    id: "idempotency",
    title: "Idempotency keys",
    aliases: &["idempotency-key", "idempotency-keys", "idempotent-receiver"],
    family: "Transactions and coordination",
    summary: "The receipt is lost, so the client retries. A key lets the server recognize the retry and charge only once.",
    topics: &["double charge", "retry", "deduplication", "exactly once", "unique constraint", "Stripe", "Helland"],
    prompt: (
        "Retry, but pay once.",
        "Clients retry a payment until they get a receipt. What if only the receipt is lost?",
    ),
    actions: &[action("Lose c1's receipts", || vec![cmd::cut("n1", "c1").one_way(), cmd::request("c1", Op::Pay(50))])],
    hints: &[
        hint(
            Trigger::Given("cut"),
            "No receipt gets through.",
            "The client cannot tell whether it has paid, so it retries with the same key.",
        ),
        hint(
            Trigger::Note("replayed"),
            "n1 recognized the key.",
            "It resent the stored receipt. The tries go up, but there is only one charge.",
        )
        .with_actions(&[action("Turn keys off", || vec![cmd::set_text("key", "off")])]),
        hint(
            Trigger::Note("no-key"),
            "Now every retry is a new charge.",
            "Without a key, n1 cannot tell a retry from a second purchase.",
        )
        .expecting_violation()
        .with_actions(&[action("Heal, and use keys", || vec![cmd::set_text("key", "on"), cmd::heal_all()])]),
        hint(
            Trigger::Given("heal-all"),
            "Receipts get through again.",
            "The client sees one payment. Any extra charges are still on the card.",
        )
        .expecting_violation()
        .leads_to("charged-twice"),
    ],
    variants: &[
        correct("The key, the amount and the charge are committed together. A retry gets the stored receipt."),
        bug(Bugs::NO_KEY),
        bug(Bugs::KEY_AFTER_CHARGE),
        bug(Bugs::KEY_IGNORES_PAYLOAD),
    ],
    params: &[
        live(switch("key", "Idempotency keys", true)),
        LOSS,
        params::number("key-ttl-ms", "Keys expire after", 60_000, (1, 120_000), "ms"),
        params::number("timeout-ms", "Retry timeout", 250, (10, 10_000), "ms"),
        params::number("pay-every-ms", "Payment interval (0 = off)", 400, (0, 60_000), "ms"),
        LATENCY.by_default_range(30, 40),
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[
        op("pay", "Pay", "A client pays with a fresh key, and retries for up to 30 seconds.")
            .with(&[ops::number("Dollars", 50, (1, 999))])
            .of_anybody(),
        op("reuse-key", "Reuse the key", "A client makes a new payment, $10 larger, with the key of its last one.")
            .of_anybody(),
    ],
    metrics: &METRICS,
    speed: 0.12,
    showcase: Showcase {
        from_us: 380_000,
        until_us: 2_300_000,
        still_us: 420_000,
        speed: 0.2,
        ..LabInfo::BASE.showcase
    },
    lenses: lab::lenses![LensKind::Pane(&PAYMENTS), LensKind::Pane(&KEYS)],
    opening_lenses: &[LensKind::Pane(&PAYMENTS), LensKind::Checks],
    ..LabInfo::BASE
};

/// How long sweeps inject faults, and how long they wait after that, in µs.
const CHAOS_US: u64 = 5_000_000;
const CALM_US: u64 = 2_000_000;

const PLANNED: PlannedOps<Op> = PlannedOps {
    interval_us: 500_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream, _| {
        let node = NodeId(stream.range(1, CLIENTS.into()) as u32);
        Some(Command::Request { node, op: if stream.range(0, 2) == 0 { Op::ReuseKey } else { Op::Pay(50) } })
    },
};

pub(super) struct IdempotencyLab;

impl Lab for IdempotencyLab {
    type Protocol = Node;
    type Oracle = ChargeOracle;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers_and_clients(1, CLIENTS);
        let config = Config { bugs: run.bugs(), ..run.config() };
        let layout = [(440, 340), (160, 235), (160, 445)].map(|(x, y)| layout::Point { x, y }).into();
        let mut setup = Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US),
            planned_ops: vec![PLANNED],
            ..Setup::new(names.clone(), config, ChargeOracle::new(names), layout)
        };
        setup.cluster.link.loss_ppm = run.count(&LOSS);
        setup
    }

    /// Keys have to be on, and to outlive a client's retries.
    fn is_sound(run: RunConfig<'_>) -> bool {
        let config: Config = run.config();
        config.key && config.ttl_us > RETRY_FOR_US
    }

    fn decorate_stage(world: &World<Node>, _: &Names, stage: &mut Stage) {
        for (id, node) in world.node_ids().zip(&mut stage.nodes) {
            match world.node(id) {
                Some(Node::Server(server)) => {
                    node.role = "server".into();
                    node.remark = Some(format!("server: {} charged", server.ledger.charges));
                    let running = world.timers(id).filter_map(|timer| {
                        let Timer::Commit(transaction) = timer.timer else { return None };
                        let (charge, _) = server.running.get(&transaction)?;
                        Some(Running { hue: hue_of(charge.intent.0), since_us: timer.set_us, due_us: timer.due_us })
                    });
                    node.work.pools = vec![Pool { running: running.collect(), ..Pool::default() }];
                }
                Some(Node::Client(client)) => {
                    (node.role, node.small, node.hue) = ("client".into(), true, hue_of(id));
                    node.remark = Some(match client.open.last_key_value() {
                        Some((_, payment)) => format!("pays ${}, try {}", payment.amount, payment.tries),
                        None => "client".into(),
                    });
                }
                None => {}
            }
        }
        stage.links.retain(|link| link.a == SERVER.index());
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Charge(charge) => (MessageShape::Triangle, hue_of(charge.intent.0)),
            Msg::Receipt(intent, _) => (MessageShape::Diamond, hue_of(intent.0)),
            Msg::InProgress => (MessageShape::Ring, None),
            Msg::Mismatch(_) => (MessageShape::Square, None),
        }
    }

    /// The server's `charges` and `keys`; a client's `intents`, and how many of them are `open`.
    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Server(server) => json!({"charges": server.ledger.charges, "keys": server.ledger.keys.len()}),
            Node::Client(client) => json!({"intents": client.intents, "open": client.open.len()}),
        }
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        let otherwise = |me: &str| match &record.event {
            Event::Boot(_) => format!("{me} starts"),
            Event::Deliver { id, msg: Msg::Charge(charge) } => {
                format!("{me} takes ${} from {} as a new payment", charge.amount, names.of(id.from))
            }
            Event::Deliver { msg: Msg::InProgress, .. } => format!("{me} hears that its payment is still in progress"),
            Event::Deliver { .. } => format!("{me} ignores a reply it no longer needs"),
            Event::Timer { timer: Timer::Commit(_), .. } => format!("{me} stores the key, after the charge"),
            event if event.node() == Some(SERVER) => format!("{me} is the server: ask a client to pay"),
            _ => format!("{me} is still waiting for an earlier payment"),
        };
        let text =
            told(record, names, |note, me| Some(tell_note(note, me, names)), |me| (otherwise(me), Weight::Routine));
        Narration::new(text).counted(OTHER)
    }

    fn metrics(oracle: &ChargeOracle) -> Vec<u64> {
        oracle.metrics()
    }

    fn opening_us(world: &World<Node>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::NextPayment)
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneAsk) -> Pane {
        let table = if id == KEYS.id { keys(look.world, look.names) } else { payments(look.oracle, look.names) };
        Pane::of([Block::Table(table)])
    }
}

fn hue_of(client: NodeId) -> Option<u32> {
    hue(client.0.into())
}

fn key_name((client, number): Key, names: &Names) -> String {
    format!("{}-{number}", names.of(client))
}

fn payments(oracle: &ChargeOracle, names: &Names) -> Table {
    let wrong = |seen: &Seen| seen.charges > 1 || (seen.charges == 0 && seen.end == Some(End::Paid));
    let row = |(_, seen): (usize, &Seen)| {
        let (told, mark) = match seen.end {
            None => ("waiting", Mark::Waits),
            Some(End::Paid) => ("paid", Mark::Yes),
            Some(End::Rejected) => ("rejected", Mark::No),
            Some(End::GaveUp) => ("gave up", Mark::Doubt),
        };
        let charges =
            Item::new(seen.charges.to_string()).pattern(if wrong(seen) { Pattern::Fault } else { Pattern::Plain });
        let cells = [Item::new(seen.tries.to_string()), charges, Item::new(told).mark(Some(mark))];
        let head = Item::new(format!("{} ${}", names.of(seen.intent.0), seen.amount)).hue(hue_of(seen.intent.0));
        Row::new(head, cells.map(|item| vec![item]).into())
    };
    let shown = |(age, seen): &(usize, &Seen)| *age < 4 || seen.end.is_none() || wrong(seen);
    Table {
        caption: "The newest, and any that are open or went wrong".into(),
        corner: "Payment".into(),
        columns: vec![Column::of_numbers("Tries"), Column::of_numbers("Charges"), Column::of_words("Result")],
        rows: oracle.payments.iter().rev().enumerate().filter(shown).take(12).map(row).collect(),
    }
}

fn keys(world: &World<Node>, names: &Names) -> Table {
    let now_us = world.clock(SERVER).monotonic_us(world.time_us());
    let row = |(key, stored): (&Key, &Stored)| {
        let left = match stored.expires_us.saturating_sub(now_us) {
            0 => "expired".into(),
            left_us => format!("in {} s", left_us.div_ceil(1_000_000)),
        };
        let cells = [format!("${}", stored.amount), format!("#{}", stored.receipt), left];
        Row::new(Item::new(key_name(*key, names)).hue(hue_of(key.0)), cells.map(|text| vec![Item::new(text)]).into())
    };
    let mut rows = Vec::new();
    if let Some(ledger) = Ledger::on(world.disk(SERVER)) {
        for client in world.node_ids() {
            rows.extend(ledger.keys.iter().rev().filter(|(key, _)| key.0 == client).take(4).map(row));
        }
    }
    let columns = ["Amount", "Receipt", "Expires"].map(Column::of_numbers).into();
    Table { caption: "Each client's newest keys".into(), corner: "Key".into(), columns, rows }
}

fn tell_note(note: &Note, me: &str, names: &Names) -> (String, Weight) {
    let key =
        |charge: &Charge| charge.key.map_or_else(|| "no key".into(), |key| format!("key {}", key_name(key, names)));
    let text = match note {
        Note::Tried(charge, 1) => format!("{me} asks to pay ${} with {}", charge.amount, key(charge)),
        Note::Tried(charge, _) => format!("{me} has no receipt and retries ${} with {}", charge.amount, key(charge)),
        Note::Charged(charge) => format!("{me} charges {} ${}", names.of(charge.intent.0), charge.amount),
        Note::NoKey => format!("{me} gets a request without a key and takes it as a new payment"),
        Note::Replayed(charge) => format!("{me} recognizes {} and resends the stored receipt", key(charge)),
        Note::Conflict(charge) => format!("{me} is already working on {} and replies “in progress”", key(charge)),
        Note::Mismatch(charge) => format!("{me} rejects {}: it was used for a different amount", key(charge)),
        Note::Ended { amount, end: End::Paid, .. } => format!("{me} gets a receipt and marks ${amount} as paid"),
        Note::Ended { amount, end: End::Rejected, .. } => format!("{me} learns that its ${amount} was rejected"),
        Note::Ended { amount, .. } => format!("{me} gives up, not knowing whether it has paid ${amount}"),
    };
    let routine = matches!(note, Note::Tried(_, 1) | Note::Ended { end: End::Paid, .. });
    (text, if routine { Weight::Routine } else { Weight::Event })
}
