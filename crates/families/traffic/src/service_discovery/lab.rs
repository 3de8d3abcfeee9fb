//! The lab's definition: settings, hints and setup.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::DiscoveryClients;
use super::oracle::{DiscoveryMetrics, DiscoveryOracle};
use super::purposes::PURPOSES;
use super::scene::DiscoveryScene;
use super::words::{narrate_event, narrate_note};
use super::{Bugs, CLIENTS, Config, Node, Op, REGISTRY, Timer, panes};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<DiscoveryLab>(&INFO);

/// The lab's display times.
pub(super) const PACE: Pace = Pace::of(&INFO);

const LIST: PaneInfo = PaneInfo { id: "registry", title: "Registry", heading: "Instance states and heartbeats" };

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "service-discovery",
    revision: 2,
    title: "Service discovery",
    listing: ListingInfo {
        family: "Traffic",
        summary: "A crashed instance stays in the registry for up to 1.5 TTLs, until a sweep removes it. Until then, clients keep calling it.",
        topics: &[
            "service registry",
            "heartbeat",
            "lease",
            "TTL",
            "stale entry",
            "failure detector",
            "deregister",
            "graceful shutdown",
            "connection draining",
            "Eureka",
            "Consul",
            "etcd",
            "ZooKeeper",
            "Kubernetes endpoints",
        ],
        aliases: &["service-registry", "discovery"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("An entry is removed when its instance deregisters, or by the first sweep after its TTL expires."),
        bug(Bugs::NEVER_EXPIRES),
        bug(Bugs::DUPLICATE_REGISTRATION),
    ],
    params: &[
        param(Config::INSTANCES),
        param(Config::HEARTBEAT_MS),
        param(Config::EXPIRY_MS),
        param(Config::JITTER),
        param(Config::CRASH_EVERY_MS),
        param(Config::CACHE_MS),
        param(Config::REQUEST_EVERY_MS),
        LATENCY,
        DISTANCE,
    ],
    ops: &[
        op("stop", "Shut down gracefully", "An instance deregisters, drains its remaining calls, and exits."),
        op("call", "Call", "A client calls a random listed instance.")
            .says("send a request")
            .for_any_node()
            .one_at_a_time(),
    ],
    metrics: DiscoveryMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "How do clients find a server that is alive?",
            "They ask the registry. It lists each instance for as long as its heartbeats arrive.",
        ),
        actions: &[action("Crash Instance A", || vec![cmd::crash("n2")])],
        hints: &[
            hint(
                Predicate::Given("crash"),
                "Instance A sends no heartbeats.",
                "It stays listed until its time to live runs out.",
            ),
            hint(
                Predicate::Note("expired"),
                "The registry dropped Instance A.",
                "New lookups find only live ones. A planned shutdown need not wait for the TTL.",
            )
            .once(Predicate::figure_at_most(1, 0))
            .within_ms(8_000)
            .with_actions(&[action("Shut down Instance D", || vec![cmd::request("n5", Op::Stop)])
                .then_watch("It tells the registry before it stops.")]),
            hint(
                Predicate::Note("deregistered"),
                "Instance D has left the registry.",
                "It still answers calls, until each client has looked up a list without it.",
            ),
            hint(
                Predicate::Note("stopped"),
                "Instance D stopped, and no call to it failed.",
                "This is service discovery: clients look up the live instances in a registry.",
            )
            .once(Predicate::figure_at_most(0, 0))
            .leads_to("the-registry-lists-the-dead"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[
            ("crash-every-ms", "0"),
            ("latency-ms", "120..200"),
            ("heartbeat-ms", "700"),
            ("expiry-ms", "1000"),
        ],
        speed: 0.4,
        lenses: &[LensKind::Pane(&LIST), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&LIST)], ..Capabilities::DEFAULT },
};

/// The length of a sweep's fault phase, and of the calm after it, in µs.
const CHAOS_US: u64 = 15_000_000;
const CALM_US: u64 = 10_000_000;

/// Graceful shutdowns of random instances.
const STOPS: PlannedOps<Op> = PlannedOps {
    interval_us: 3_000_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream, nodes| {
        let last = u64::from(nodes.saturating_sub(CLIENTS + 1).max(1)) - 1;
        Some(Command::Request { node: Config::instance(stream.range(0, last) as usize), op: Op::Stop })
    },
};

/// Clients on the left, the registry above, and instances on the right: in columns of ten.
fn layout(instances: u32) -> Vec<layout::Position> {
    let point = |x: u32, y: u32| layout::Position { x: x as i32, y: y as i32 };
    let columns = instances.div_ceil(10);
    let rows = instances.div_ceil(columns);
    let apart = (360 / (rows - 1).max(1)).min(90);
    let (first, far) = if columns == 1 { (500, 0) } else { (370, 220 / (columns - 1)) };
    let place = |number: u32| point(first + number / rows * far, 385 + number % rows * apart - (rows - 1) * apart / 2);
    let clients = (0..CLIENTS).map(|number| point(90, 290 + 160 * number));
    [point(270, 130)].into_iter().chain((0..instances).map(place)).chain(clients).collect()
}

pub(super) struct DiscoveryLab;

impl Lab for DiscoveryLab {
    type Protocol = Node;
    type Oracle = DiscoveryOracle;
    type Clients = DiscoveryClients;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config: Config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers_and_clients(config.instances + 1, CLIENTS);
        let (oracle, layout) = (DiscoveryOracle::new(names.clone(), config.instances), layout(config.instances));
        Setup {
            fault_model: FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, CALM_US),
            planned_ops: vec![STOPS],
            ..Setup::new(names, config, oracle, layout)
        }
    }

    fn uses_link(world: &World<Node>, link: LinkContext<'_>) -> bool {
        // Instances do not talk to each other, and neither do clients.
        let is_instance = |place: usize| world.config().number_of(NodeId(place as u32)).is_some();
        link.ids.contains(&REGISTRY) || is_instance(link.a) != is_instance(link.b)
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(DiscoveryScene::new(&run.config()))
    }

    lab::derived!(message_look, metrics);

    /// The registry has `listed`. An instance has its phase in `is`, and whether it believes it is `registered`. A client
    /// has its cached `list` and its `last` outcome.
    fn detail(node: &Node, names: &Names) -> Value {
        let names = |list: &mut dyn Iterator<Item = &NodeId>| list.map(|&node| names.of(node)).collect::<Vec<_>>();
        match node {
            Node::Registry(registry) => json!({"listed": names(&mut registry.list.iter().map(|(listed, _)| listed))}),
            Node::Instance(instance) => json!({"is": instance.phase.name(), "registered": instance.registered}),
            Node::Client(client) => {
                json!({"list": names(&mut client.list.iter()), "last": client.last.map(|last| last.name())})
            }
        }
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        from_notes(record, |note| narrate_note(note, names))
            .unwrap_or_else(|| narrate_event(record, names))
            .counted(MESSAGES)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        match request.op {
            Op::Stop => request.unless_unanswered("only an instance that still takes calls can shut down"),
            Op::Call if request.reply.is_none() => RequestOutcome::Refused(requests::NOT_A_CLIENT),
            Op::Call => request.unless_ignored("it was still busy with its previous call"),
        }
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        if world.config().crash_us == 0 {
            // All instances have registered by then.
            return world.config().heartbeat_us * 3 / 4;
        }
        before_first(world, 400_000, |_, timer| timer == Timer::Crash)
    }

    fn pane(_: &str, look: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::registry(look)
    }
}
