//! The idempotency lab: its catalog entry, hints, settings and fault model.

#[cfg(test)]
mod tests;

use lab::prelude::*;
use view::pane::Block;

use super::client::RETRY_FOR_US;
use super::client_model::Payers;
use super::oracle::{ChargeMetrics, ChargeOracle};
use super::panes::{self, KEYS, PAYMENTS};
use super::purposes::PURPOSES;
use super::scene::PaymentScene;
use super::words::payment_hue;
use super::{Bugs, CLIENTS, Config, Msg, Node, Op, SERVER, Timer, words};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry::of::<IdempotencyLab>(&INFO);

/// The times for which the scene shows an event.
pub(super) const PACE: Pace = Pace::of(&INFO);

pub(super) const LOSS: ParamInfo = live(params::number("loss-ppm", "Message loss", 100_000, (0, 1_000_000), "ppm"));

/// Has Alice pay while no receipt can reach her.
pub(super) fn drop_receipts() -> Vec<LabCommand> {
    vec![cmd::cut("n1", "c1").one_way(), cmd::request("c1", Op::Pay(50))]
}

static INFO: LabInfo = LabInfo {
    id: "idempotency",
    title: "Idempotency keys",
    listing: ListingInfo {
        family: "Transactions and coordination",
        summary: "The receipt is lost, so the client retries. A key lets the server recognize the retry and charge only once.",
        topics: &[
            "exactly once",
            "double charge",
            "retry",
            "deduplication",
            "unique constraint",
            "Stripe",
            "Idempotency-Key header",
            "TTL",
            "Helland",
        ],
        aliases: &["idempotency-key", "idempotency-keys", "idempotent-receiver"],
        alias_settings: &[("idempotency-key", &[("key", "on")]), ("idempotency-keys", &[("key", "on")])],
    },
    variants: &[
        correct("The key, the amount and the charge are committed together. A retry gets the stored receipt."),
        bug(Bugs::NO_KEY).ignoring(&["key", "key-ttl-ms"]),
        bug(Bugs::KEY_AFTER_CHARGE),
        bug(Bugs::KEY_IGNORES_PAYLOAD),
    ],
    params: &[
        param(Config::KEY),
        LOSS,
        param(Config::KEY_TTL_MS),
        param(Config::TIMEOUT_MS),
        param(Config::PAY_EVERY_MS),
        LATENCY.by_default_range(30, 40),
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[
        op("pay", "Pay", "A client pays with a fresh key, and retries for up to 30 seconds.")
            .says("pay {0 dollar}")
            .with(&[ops::number("Dollars", 50, (1, 999))])
            .for_any_node(),
        op("reuse-key", "Reuse the key", "A client makes a new payment, $10 larger, with the key of its last one.")
            .for_any_node(),
    ],
    metrics: ChargeMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Retry a payment, but charge only once.",
            "Alice and Bob retry until they get a receipt. What if only the receipt is lost?",
        ),
        actions: &[action("Drop Alice’s receipts", drop_receipts)],
        hints: &[
            hint(
                Predicate::Given("cut"),
                "The link is cut.",
                "A client with no receipt cannot tell whether it paid, so it retries. Watch the statement.",
            ),
            hint(
                Predicate::Note("replayed"),
                "The key made the retry safe.",
                "The server found the key in its table and charged nothing more. What if there is no key?",
            )
            .with_actions(&[action("Turn keys off", || vec![cmd::set(Config::KEY, false)])
                .then_watch("Alice is still retrying. Watch her card statement.")]),
            hint(
                Predicate::Note("no-key"),
                "Without a key, a retry is charged again.",
                "To the server, every retry now looks like a new purchase. See Alice’s card statement.",
            )
            .once(Predicate::figure_at_least(0, 1))
            .expecting_violation()
            .with_actions(&[action("Heal and use keys", || vec![cmd::set(Config::KEY, true), cmd::heal_all()])]),
            hint(
                Predicate::Given("heal-all"),
                "Receipts get through again.",
                "Keys prevent duplicates but do not undo them. Any extra charge stays on the card.",
            )
            .expecting_violation()
            .leads_to("charged-twice"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("loss-ppm", "0"), ("timeout-ms", "200"), ("pay-every-ms", "200")],
        speed: 0.05,
        lenses: &[LensKind::Pane(&PAYMENTS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&PAYMENTS), LensKind::Pane(&KEYS)],
        ..Capabilities::DEFAULT
    },
    ..LabInfo::BASE
};

/// The time during which sweeps inject faults, and the time that they wait afterward, in µs.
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
    type Clients = Payers;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers_and_clients(1, CLIENTS);
        let config = Config { bugs: run.bugs(), ..run.config() };
        let layout = [(440, 340), (160, 235), (160, 445)].map(|(x, y)| layout::Position { x, y }).into();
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

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        link.ids.contains(&SERVER)
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(PaymentScene::new())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Charge(charge) => (MessageShape::Triangle, payment_hue(charge.intent)),
            Msg::Receipt(intent, _) => (MessageShape::Diamond, payment_hue(*intent)),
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

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let number = context.oracle.metrics().double_charges;
        (number > 0).then(|| count(number as usize, "duplicate charge"))
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::NextPayment)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        let is_client = matches!(request.state(), Some(Node::Client(_)));
        request.unless_ignored(if is_client { "too many payments are open" } else { requests::NOT_A_CLIENT })
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        let table = if id == KEYS.id { panes::keys(look.world) } else { panes::payments(look.oracle, look.names) };
        Pane::of([Block::Table(table)])
    }
}
