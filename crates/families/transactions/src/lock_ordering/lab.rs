//! Lock ordering, as a lab.

use lab::prelude::*;

use super::oracle::{BankMetrics, BankOracle, progress_us};
use super::{ACCOUNTS, Bugs, Config, DATABASE, Msg, Node, Op, Strategy, Timer, name, panes, words};

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<BankLab>(&INFO);

/// What stands in its panes.
pub static PANES: Panes = Panes::of::<BankLab>(&INFO);

static INFO: LabInfo = LabInfo {
    id: "lock-ordering",
    title: "Lock ordering",
    aliases: &["deadlock", "deadlock-detection"],
    family: "Transactions and coordination",
    summary: "Two transfers in opposite directions wait for each other forever. Sorting two names fixes it.",
    topics: &[
        "wait-for graph",
        "circular wait",
        "lock wait timeout",
        "deadlock victim",
        "two-phase locking",
        "dining philosophers",
        "Coffman conditions",
        "PostgreSQL",
        "InnoDB",
    ],
    prompt: (
        "Cause a deadlock.",
        "c1 moves money from A to B, c2 from B to A. Both lock A first. What if each starts with its payer?",
    ),
    actions: &[action("Lock the payer first", || vec![cmd::set(Config::STRATEGY, Strategy::None)])],
    hints: &[
        hint(
            Trigger::Given("strategy"),
            "The rule is gone.",
            "Each transfer now locks its payer first. Wait for two to start together.",
        ),
        hint(
            Trigger::Note("deadlocked"),
            "Deadlock.",
            "Each has the lock that the other needs. Nothing has crashed, and nothing moves.",
        )
        .with_actions(&[action("Detect deadlocks", || vec![cmd::set(Config::STRATEGY, Strategy::Detect)])])
        .expecting_violation(),
        hint(
            Trigger::Note("victim"),
            "One has to lose.",
            "The database aborts a victim, which starts over. The next pair will deadlock too.",
        )
        .with_actions(&[action("Sort the locks", || vec![cmd::set(Config::STRATEGY, Strategy::Ordered)])])
        .expecting_violation(),
        hint(
            Trigger::Given("strategy"),
            "A before B, always.",
            "Whoever waits for A holds nothing yet, so no cycle can form.",
        )
        .expecting_violation()
        .leads_to("sort-two-names"),
    ],
    variants: &[
        correct("Every transfer locks its accounts in alphabetical order, each of them once."),
        bug(Bugs::NO_ORDER),
        bug(Bugs::SELF_TRANSFER),
    ],
    params: &[
        param(Config::STRATEGY),
        param(Config::CLIENTS),
        param(Config::TRANSFER_EVERY_MS),
        param(Config::WORK_MS),
        param(Config::TIMEOUT_MS),
        param(Config::DETECT_MS),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[op("transfer", "Transfer", "A client locks both accounts and moves the money, if the payer has enough.")
        .with(&[text("from", "A", 1), text("to", "B", 1), ops::number("amount", 10, (1, 100))])
        .for_any_node()],
    metrics: BankMetrics::IDS,
    speed: 0.3,
    showcase: Showcase {
        commands: || vec![cmd::set(Config::STRATEGY, Strategy::Detect).at_ms(100)],
        from_us: 300_000,
        until_us: 1_800_000,
        still_us: 800_000,
        speed: 0.2,
    },
    lenses: lab::lenses![LensKind::Pane(&panes::WAIT_FOR), LensKind::Pane(&panes::LOCKS)],
    opening_lenses: &[LensKind::Pane(&panes::WAIT_FOR), LensKind::Pane(&panes::LOCKS)],
    ..LabInfo::BASE
};

/// How long sweeps make faults, in µs.
const CHAOS_US: u64 = 5_000_000;

pub(super) struct BankLab;

/// Any client moves money between any accounts, which may be the same.
fn any_transfer(stream: &mut Stream, clients: u32) -> Command<Op> {
    let [client, from, to] = [(); 3].map(|()| stream.range(0, u64::from(clients) - 1) as u8);
    Command::Request { node: NodeId(1 + u32::from(client)), op: Op::Transfer(name(from).into(), name(to).into(), 25) }
}

impl Lab for BankLab {
    type Protocol = Node;
    type Oracle = BankOracle;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let places: &[(i32, i32)] = match config.clients {
            2 => &[(320, 210), (150, 390), (490, 390)],
            3 => &[(320, 210), (130, 350), (320, 440), (510, 350)],
            _ => &[(320, 200), (115, 280), (210, 430), (430, 430), (525, 280)],
        };
        let layout = places.iter().map(|&(x, y)| layout::Point { x, y }).collect();
        let names = check::Names::servers_and_clients(1, config.clients);
        let (oracle, calm_us) = (
            BankOracle::new(names.clone(), config.clients as usize),
            progress_us(&config, config.clients.into()) + 1_000_000,
        );
        Setup {
            fault_model: FaultModel { interval_us: 300_000, ..FaultModel::of(&FaultKind::ALL, CHAOS_US, calm_us) },
            planned_ops: vec![PlannedOps {
                interval_us: 300_000,
                until_us: CHAOS_US,
                swarm: true,
                next: |stream, nodes| Some(any_transfer(stream, nodes - 1)),
            }],
            ..Setup::new(names, config, oracle, layout)
        }
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        let config = run.config::<Config>();
        match config.strategy {
            Strategy::None => false,
            // A shorter timeout also aborts transfers that only wait behind working ones, and their retries can livelock.
            Strategy::Timeout => config.timeout_us >= u64::from(config.clients) * config.work_us,
            Strategy::Detect | Strategy::Ordered => true,
        }
    }

    fn decorate_stage(world: &World<Node>, _: &Names, stage: &mut Stage) {
        let locks = world.node(DATABASE).and_then(Node::database).map(|database| &database.locks);
        for (id, node) in world.node_ids().zip(&mut stage.nodes) {
            node.small = id != DATABASE;
            node.role = if node.small { "client" } else { "database" }.into();
            node.remark = world.node(id).map(|state| {
                let Some(client) = state.client() else { return "database".into() };
                let Some(transfer) = client.transfers.first() else { return "client, idle".into() };
                let held: Vec<_> = locks.iter().flat_map(|locks| locks.held(id)).map(name).collect();
                let needs = locks.and_then(|locks| locks.blocker(id)).map(|(account, _)| name(account));
                let what = format!("{} to {}", name(transfer.from), name(transfer.to));
                match (held.join(" and ").as_str(), needs) {
                    ("", None) => what,
                    ("", Some(needs)) => format!("{what}: needs {needs}"),
                    (held, None) => format!("{what}: has {held}"),
                    (held, Some(needs)) => format!("has {held}, needs {needs}"),
                }
            });
        }
        stage.links.retain(|link| link.a.min(link.b) == DATABASE.index());
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        let shape = match msg {
            Msg::Lock { .. } => MessageShape::Triangle,
            Msg::Granted { .. } | Msg::Committed { .. } => MessageShape::Ring,
            Msg::Commit { .. } => MessageShape::Circle,
            Msg::Aborted { .. } => MessageShape::Square,
        };
        (shape, None)
    }

    /// Of the database the `balances` and the holders of `locks`, by account; of a client how many transfers are `pending`.
    fn detail(node: &Node, names: &Names) -> Value {
        match node {
            Node::Client(client) => json!({"pending": client.transfers.len()}),
            Node::Database(database) => {
                let balances =
                    ACCOUNTS.iter().zip(&database.ledger.balances).map(|(&it, &sum)| (it.to_owned(), sum.into()));
                let locks =
                    database.locks.holders.iter().map(|(&it, &holder)| (name(it).to_owned(), names.of(holder).into()));
                json!({"balances": Value::Object(balances.collect()), "locks": Value::Object(locks.collect())})
            }
        }
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        words::narrate(record, names)
    }

    fn metrics(oracle: &BankOracle) -> Vec<u64> {
        oracle.metrics().values()
    }

    fn opening_us(world: &World<Node>) -> u64 {
        before_first(world, 100_000, |_, timer| timer == Timer::Transfer)
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneAsk) -> Pane {
        if id == panes::LOCKS.id { panes::locks(look) } else { panes::wait_for(look) }
    }
}

#[cfg(test)]
mod tests;
