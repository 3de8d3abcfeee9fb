//! A load balancer, as a lab.

#[cfg(test)]
mod tests;

use algorithms::traffic::{Arrivals, Outcome, Service};
use lab::prelude::*;
use view::pane::{Block, Column, Fact, Facts, Group, Item, Mark, Pattern, Row, Table};

use super::oracle::{BalanceMetrics, BalanceOracle};
use super::{BALANCER, Bugs, Config, HEALTHY_US, Health, Msg, Node, Note, Op, Strategy, Timer, USERS};
use crate::serving::{CLIENTS, lab as serving, mean_us, quantiles};

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<BalanceLab>(&INFO);

/// What stands in its panes.
pub static PANES: Panes = Panes::of::<BalanceLab>(&INFO);

const TIMES: PaneInfo = PaneInfo { id: "response-times", title: "Response times", heading: "Response times" };
const SERVERS: PaneInfo = PaneInfo { id: "servers", title: "Servers", heading: "What servers have got" };

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "load-balancing",
    title: "Load balancing",
    aliases: &["load-balancer"],
    family: "Traffic",
    summary: "Servers chosen at random idle beside long queues. The shorter one of two random queues ends that.",
    topics: &[
        "power of two choices",
        "round robin",
        "least connections",
        "health check",
        "sticky sessions",
        "tail latency",
        "nginx",
        "HAProxy",
        "Envoy",
    ],
    prompt: (
        "Some wait, others idle.",
        "n1 picks a server at random for each request. Let it look at two, and take the shorter queue.",
    ),
    actions: &[action("Look at two", || vec![cmd::set(Config::POLICY, Strategy::P2c)])],
    hints: &[
        hint(Trigger::Given("policy"), "One more look.", "The long queues drain, and soon hardly anybody waits.")
            .with_actions(&[action("Make n3 fail", || vec![cmd::request("n3", Op::Be(Health::Fails))])]),
        hint(Trigger::Note("down"), "It has failed a health check.", "{who} gives it no calls until it works again.")
            .with_actions(&[action("Let n3 recover", || vec![cmd::request("n3", Op::Be(Health::Works))])]),
        hint(Trigger::Note("up"), "It is back.", "It has passed a health check, and gets calls again.")
            .leads_to("one-more-look"),
    ],
    variants: &[
        correct("Only servers that pass a real health check get calls, as many as their weights say."),
        bug(Bugs::SHALLOW_CHECK).with(&[("policy", Setting::number(Strategy::LeastConnections as u64))]),
        bug(Bugs::IGNORES_WEIGHTS)
            .with(&[("policy", Setting::number(Strategy::Weighted as u64)), ("unequal", Setting::number(1))]),
    ],
    params: &[
        param(Config::POLICY),
        param(Config::SERVERS),
        param(Config::ARRIVALS_PER_S),
        param(Config::SERVICE_MS),
        param(Config::ARRIVALS),
        param(Config::SERVICE),
        param(Config::UNEQUAL),
        param(Config::COUNTS_EVERY_MS),
        LATENCY.by_default(0),
        DISTANCE,
    ],
    opens_with: &[("latency-ms", "10..15")],
    ops: &[
        op("call", "Request", "A client sends a request for a user.")
            .with(&[ops::number("User", 1, (1, USERS as i64))])
            .for_any_node(),
        op("fails", "Fail", "A server answers every call with an error, at once."),
        op("slow", "Slow down", "A server needs so many times as long.").with(&[ops::number("Times", 4, (2, 100))]),
        op("works", "Recover", "A server works again."),
    ],
    metrics: BalanceMetrics::IDS,
    speed: 0.1,
    showcase: Showcase {
        commands: || vec![cmd::set(LATENCY, 10..=15).at_ms(0), cmd::set(Config::POLICY, Strategy::P2c).at_ms(20_700)],
        from_us: 20_200_000,
        until_us: 22_500_000,
        still_us: 20_400_000,
        speed: 0.2,
    },
    lenses: lab::lenses![LensKind::Pane(&TIMES), LensKind::Pane(&SERVERS)],
    opening_lenses: &[LensKind::Pane(&TIMES), LensKind::Pane(&SERVERS), LensKind::Checks],
    revision: 2,
    ..LabInfo::BASE
};

/// Where it opens, in µs: queues need some time to grow.
const OPENING_US: u64 = 20_400_000;

/// How long sweeps make faults, in µs.
const CHAOS_US: u64 = 12_000_000;

/// Servers fail, slow down, and recover.
const CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 1_500_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, _| {
        let ways = [Health::Works, Health::Fails, Health::Slow(stream.range(2, 10))];
        Some(Command::Request {
            node: Config::server(stream.range(0, 2) as usize),
            op: Op::Be(ways[stream.range(0, 2) as usize]),
        })
    },
};

/// With more servers than this there is no room for queues.
const ROOMY: u32 = 20;

/// Clients on the left, n1 beside them, and servers on the right, with room for their queues.
fn layout(servers: u32) -> Vec<layout::Point> {
    let point = |x: u32, y: u32| layout::Point { x: x as i32, y: y as i32 };
    let columns = servers.div_ceil(10);
    let rows = servers.div_ceil(columns);
    let (apart, far) = ((430 / (rows - 1).max(1)).min(76), 280 / (columns - 1).max(1));
    let (first, far) = if servers <= ROOMY { (360, 150) } else { (330, far) };
    let place = |number: u32| point(first + number / rows * far, 345 + number % rows * apart - (rows - 1) * apart / 2);
    let clients = (0..CLIENTS).map(|number| point(60, 225 + 120 * number));
    [point(190, 345)].into_iter().chain((0..servers).map(place)).chain(clients).collect()
}

pub(super) struct BalanceLab;

impl Lab for BalanceLab {
    type Protocol = Node;
    type Oracle = BalanceOracle;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config: Config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers_and_clients(config.servers + 1, CLIENTS);
        let (oracle, layout) = (BalanceOracle::new(names.clone(), &config), layout(config.servers));
        Setup {
            fault_model: FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, 2 * HEALTHY_US),
            planned_ops: vec![CHANGES],
            ..Setup::new(names, config, oracle, layout)
        }
    }

    fn decorate_stage(world: &World<Node>, _: &Names, stage: &mut Stage) {
        let config = world.config();
        let up = |number: usize| {
            let dispatcher = world.node(BALANCER).and_then(Node::dispatcher);
            dispatcher.is_none_or(|dispatcher| dispatcher.balancer.servers()[number].up)
        };
        for (id, node) in world.node_ids().zip(&mut stage.nodes) {
            node.small = id != BALANCER;
            match world.node(id) {
                Some(Node::Dispatcher(_)) => node.role = "balancer".into(),
                Some(Node::Server(server)) => {
                    (node.role, node.hue) = ("server".into(), hue(id.0.into()));
                    node.crowd = (config.servers > 10).then_some(if config.servers > ROOMY { 10 } else { 16 });
                    let number = id.index() - 1;
                    node.remark = match (up(number), server.is) {
                        (false, _) => Some("down".into()),
                        (true, Health::Works) => None,
                        (true, Health::Fails) => Some("fails".into()),
                        (true, Health::Slow(times)) => Some(format!("{times} × slower")),
                    };
                    let served = |timer| matches!(timer, Timer::Serve(_));
                    if config.servers <= ROOMY {
                        node.work.pools = vec![serving::pool(world, id, (&server.station, 1), node.hue, served)];
                    }
                }
                Some(Node::Client(_)) => node.role = "client".into(),
                None => {}
            }
        }
        // Everybody talks to n1 only.
        stage.links.retain(|link| link.a == BALANCER.index());
    }

    fn busy_ppm(look: LabContext<'_, Self>, node: NodeId) -> Option<u32> {
        let number = look.world.config().number_of(node)?;
        Some(look.oracle.servers[number].usage.ppm(1, look.world.time_us()))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Request(_) | Msg::Call(_) => (MessageShape::Circle, None),
            Msg::Response { outcome: Outcome::Succeeded } | Msg::Result { outcome: Outcome::Succeeded, .. } => {
                (MessageShape::Diamond, None)
            }
            Msg::Response { .. } | Msg::Result { .. } => (MessageShape::Square, None),
            Msg::Check(_) | Msg::Health { .. } => (MessageShape::Triangle, None),
        }
    }

    /// Of n1 how many calls are `under_way`, and which servers are `up`; of a server how it `is`, and how many calls
    /// are `waiting`; of a client how many requests it has `sent`, and how many were `answered`.
    fn detail(node: &Node, names: &Names) -> Value {
        match node {
            Node::Dispatcher(dispatcher) => {
                let up = dispatcher.balancer.servers().iter().enumerate().filter(|(_, server)| server.up);
                let up: Vec<_> = up.map(|(number, _)| names.of(Config::server(number))).collect();
                json!({"under_way": dispatcher.under_way.len(), "up": up})
            }
            Node::Server(server) => json!({"is": server.is.name(), "waiting": server.station.pool.queue().len()}),
            Node::Client(client) => json!({"sent": client.sent, "answered": client.answered}),
        }
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        from_notes(record, |note| narrate_note(note, names))
            .unwrap_or_else(|| narrate_event(record, names))
            .counted(("message", "messages"))
    }

    fn metrics(oracle: &BalanceOracle) -> Vec<u64> {
        oracle.metrics().values()
    }

    fn opening_us(_: &World<Node>) -> u64 {
        OPENING_US
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneAsk) -> Pane {
        if id == SERVERS.id { servers(look) } else { times(look) }
    }
}

/// Narrates a step that has no note.
fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => serving::narrate_delivery(names.of(id.from), msg),
        Event::Timer { timer: Timer::Request, .. } => routine("sends a request"),
        Event::Timer { timer: Timer::Check, .. } => routine("asks all servers how they are"),
        Event::Timer { timer: Timer::Look, .. } => routine("learns how many calls each server has"),
        _ => routine("cannot do that"),
    }
}

fn narrate_note(note: &Note, names: &Names) -> Narration {
    match note {
        Note::Picked(server) => routine(format!("gives the request to {}", names.of(*server))),
        Note::Ended { outcome } => event("answers a request").because(outcome.name()),
        Note::Down(server) => milestone(format!("gives {} no calls any more", names.of(*server))),
        Note::Up(server) => milestone(format!("gives {} calls again", names.of(*server))),
        Note::Served(took_us) => routine(format!("answers after {} ms", took_us / 1_000)),
        Note::Is(Health::Slow(times)) => event(format!("needs {times} times as long from now on"))
            .plural(format!("need {times} times as long from now on")),
        Note::Is(Health::Works) => event("works from now on").plural("work from now on"),
        Note::Is(Health::Fails) => event("fails from now on").plural("fail from now on"),
    }
}

/// What theory says of the mean response time, in µs, where it has a formula: M/M/1 for a random server, and for two
/// looks the limit of many servers (Mitzenmacher 2001).
fn theory_us(config: &Config) -> Option<u64> {
    const ONE: u128 = 1 << 40;
    let capacity = u128::from(config.servers) * 1_000_000;
    let load = u128::from(config.arrivals_per_s) * u128::from(config.service_us) * ONE / capacity;
    let plain = (config.arrivals, config.service) == (Arrivals::Poisson, Service::Exponential)
        && !config.unequal
        && config.counts_us == 0;
    if load >= ONE || !plain {
        return None;
    }
    let services = match config.policy {
        Strategy::Random => ONE * ONE / (ONE - load),
        // The sum of load^(2^i − 2) for i from 1: each power is the square of the one before times load².
        Strategy::P2c => {
            let next = |power: &u128| Some(power * power / ONE * load / ONE * load / ONE).filter(|next| *next > 0);
            std::iter::successors(Some(ONE), next).sum()
        }
        _ => return None,
    };
    Some(((u128::from(config.service_us) * services + ONE / 2) / ONE) as u64)
}

fn ms(time_us: u64) -> Item {
    Item::new(format!("{} ms", time_us / 1_000))
}

fn times(look: LabContext<'_, BalanceLab>) -> Pane {
    let LabContext { world, oracle, .. } = look;
    let (requests, now_us) = (&oracle.requests, world.time_us());
    let latencies = requests.latencies();
    let [p50, p95, p99] = quantiles(&latencies);
    let mut facts = vec![Fact::new("Mean", ms(mean_us(&latencies)))];
    facts.extend(
        theory_us(world.config()).map(|theory_us| Fact::new("In theory: many servers, no network", ms(theory_us))),
    );
    facts.extend([("p50", p50), ("p95", p95), ("p99", p99)].map(|(name, time_us)| Fact::new(name, ms(time_us))));
    facts.push(Fact::new("Errors", Item::new((oracle.rejected + oracle.failed).to_string())));
    let all = Group { title: format!("All {} requests", latencies.count()), facts };
    let groups = vec![serving::recent(&requests.times, requests.ages_us(), now_us), all];
    Pane::of([serving::percentiles(&requests.times, now_us), Block::Facts(Facts { groups })])
}

fn servers(look: LabContext<'_, BalanceLab>) -> Pane {
    let LabContext { world, oracle, names } = look;
    let row = |(number, seen): (usize, &super::oracle::Seen)| {
        let id = Config::server(number);
        let server = world.node(id).and_then(Node::server);
        let waiting = server.map_or(0, |server| server.station.pool.queue().len());
        let busy_ppm = seen.usage.ppm(1, world.time_us());
        let head = Item::node(names.of(id)).hue(hue(id.0.into()));
        let head = if seen.up { head } else { head.pattern(Pattern::Faint).mark(Some(Mark::No)) };
        let busy = Item::new(format!("{} %", busy_ppm / 10_000)).filled(busy_ppm);
        let cells = [Item::new(seen.calls.to_string()), Item::new(waiting.to_string()), busy];
        Row::new(head, cells.map(|item| vec![item]).into())
    };
    let table = Table {
        caption: "Busy in the last two seconds".into(),
        corner: "Server".into(),
        columns: ["Calls", "Waiting", "Busy"].map(Column::of_numbers).into(),
        rows: oracle.servers.iter().enumerate().map(row).collect(),
    };
    Pane::of([Block::Table(table)])
}
