//! The lab's catalog entry, setup and node details.

mod panes;
mod positions;
mod purposes;
pub mod ring;
mod scene;
#[cfg(test)]
mod tests;
mod words;

use std::any::Any;

use self::purposes::PURPOSES;
use super::Ret;
use crate::hash_ring::client_model::RingClients;
use crate::hash_ring::membership::View;
use crate::hash_ring::oracles::HashRingMetrics;
use crate::hash_ring::placement::Table;
use crate::hash_ring::{
    Bugs, Change, Config, HashRing, HashRingOracle, KEY_BYTES_MAX, Op, Server, Timer, VNODES_MAX, WEIGHT_MAX,
};
use lab::input::sites::KeyQuorum;
use lab::prelude::*;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<HashRingLab>(&INFO);

pub(super) const PACE: Pace = Pace::of(&INFO);

/// The lab's description, variants, parameters and operations.
static INFO: LabInfo = LabInfo {
    id: "hash-ring",
    revision: 2,
    title: "Consistent hashing",
    listing: ListingInfo {
        family: "Partitioning",
        summary: "Each key belongs to the next server clockwise on a hash ring, so adding or removing a server moves only a fraction of the keys.",
        topics: &["hash ring", "Dynamo", "Cassandra", "quorum", "sharding", "virtual nodes", "hinted handoff"],
        aliases: &["consistent-hashing", "dynamo-ring", "rendezvous-hashing"],
        alias_settings: &[("dynamo-ring", &[("rendezvous", "off")]), ("rendezvous-hashing", &[("rendezvous", "on")])],
    },
    variants: &[
        correct("No server deletes a key before its new replicas have confirmed it."),
        bug(Bugs::UNSORTED_RING),
        bug(Bugs::MODULO).ignoring(&["vnodes", "rendezvous"]),
        bug(Bugs::DROPS_BEFORE_CONFIRMED).with(&[("replicas", Setting::number(1))]),
        bug(Bugs::NEW_RING_AT_ONCE),
        cost(Flag {
            name: "no-virtual-nodes",
            title: "no virtual nodes",
            summary: "With one position per server, shares are uneven and one neighbor inherits all the load.",
        })
        .with(&[("vnodes", Setting::number(1))])
        .with_flaw(&["vnodes"]),
    ],
    params: &[
        param(Config::NODES),
        param(Config::CLIENTS),
        param(Config::REPLICAS),
        param(Config::WRITE_QUORUM),
        param(Config::READ_QUORUM),
        param(Config::VNODES),
        param(Config::HASH),
        param(Config::RENDEZVOUS),
        param(Config::KEYS),
        param(Config::SAMPLE_DATA),
        param(Config::WRITE_EVERY_MS),
        param(Config::RETRY_MS),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
        param(Config::CACHE),
        param(Config::FOLLOW_REQUESTS),
        param(Config::GIVE_UP),
        param(Config::DISTINCT_SITES),
        param(Config::CLIENT_EJECTION),
    ],
    ops: &[
        op("put", "Write", "Sets a key.")
            .says("write {0}={1}")
            .with(&[key("k1", KEY_BYTES_MAX), ops::number("Value", 1, (-NUMBER_MAX, NUMBER_MAX))])
            .for_any_node(),
        op("get", "Read", "Reads a key.").says("read {0}").with(&[key("k1", KEY_BYTES_MAX)]).for_any_node(),
        op("add-server", "Add a server", "A server joins the ring.").says("add {0}").with(&[node("Server", "n6")]),
        op("remove-server", "Remove a server", "A server leaves the ring.")
            .says("remove {0}")
            .with(&[node("Server", "n2")]),
        op("weight", "Change a weight", "A server gets more or fewer virtual nodes.")
            .says("give {0} the weight {1}")
            .with(&[node("Server", "n2"), ops::number("Weight", 3, (1, WEIGHT_MAX as i64))]),
        op("token", "Move a virtual node", "Moves one virtual node of a server to another position.")
            .says("move virtual node {1} of {0} to position {2}")
            .with(&[
                node("Server", "n2"),
                ops::number("Virtual node", 0, (0, VNODES_MAX as i64 * WEIGHT_MAX as i64 - 1)),
                ops::number("Position", 2_147_483_648, (0, u32::MAX as i64)),
            ]),
        op("virtual-nodes", "Virtual nodes", "Sets the number of virtual nodes per unit of weight.")
            .says("use {0 virtual node} per unit of weight")
            .with(&[ops::number("Virtual nodes", 16, (1, VNODES_MAX as i64))]),
        op("hash-names", "Hash by name", "Places the servers, from n1 on, by these names instead of their ids.")
            .says("place the servers by the names “{0}”")
            .with(&[ops::text("Names", "cache-a, cache-b", 4_000)]),
        op("force-remove", "Force a removal", "A server leaves without a handoff. Keys that it alone has are lost.")
            .says("remove {0} without a handoff")
            .with(&[node("Server", "n2")]),
        op(
            "add-at",
            "Add a server at positions",
            "A server joins at these positions: degrees, unless the ring has a size.",
        )
        .says("add {0} at {1}")
        .with(&[node("Server", "n6"), ops::text("Positions", "5", 200)]),
        op("move-to", "Move a server", "A server gets these positions: degrees, unless the ring has a size.")
            .says("move {0} to {1}")
            .with(&[node("Server", "n2"), ops::text("Positions", "1, 7", 200)]),
    ],
    metrics: HashRingMetrics::IDS,
    guide: GuideInfo {
        prompt: ("Which keys move when a server joins?", "Each key belongs to the next server clockwise."),
        actions: &[action("Add a server", add_server)],
        hints: &[
            hint(
                Predicate::Note("change-ended"),
                "A server joined, and only its keys moved.",
                "The shares are uneven. What if each server had many arcs, using virtual nodes?",
            )
            .allowing(&["virtual-nodes"])
            .with_actions(&[action("Use 32 each", || vec![change_ring(Change::Vnodes(32))])]),
            hint(
                Predicate::Given("virtual-nodes"),
                "Virtual nodes even out the shares.",
                "The more arcs a server has, the less chance matters. Now remove a server.",
            )
            .allowing(&["virtual-nodes", "remove-server"])
            .with_actions(&[action("Remove n2", || vec![change_ring(Change::Remove(N2))])]),
            hint(
                Predicate::Given("remove-server"),
                "Virtual nodes also spread the load.",
                "Each arc of a departing server goes to its own neighbor, so several servers take a part.",
            )
            .leads_to("one-server-leaves"),
        ],
        prompt_allows: &["add-node", "add-server"],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        // Each server has one position and each key has one copy, so keys are easy to count. The links are slow enough to watch.
        // A request for a key of a dead server fails before the next one is due, so the other keys are still served.
        settings: &[
            ("nodes", "4"),
            ("clients", "1"),
            ("replicas", "1"),
            ("vnodes", "1"),
            ("hash", "murmur3"),
            ("sample-data", "on"),
            ("latency-ms", "15..20"),
            ("retry-ms", "60"),
            ("give-up", "on"),
        ],
        names: CITIES,
        speed: 0.05,
        picture: Picture::Ring,
        lenses: &[LensKind::Pane(&panes::SHARES), LensKind::Pane(&panes::PLACEMENTS), LensKind::Checks],
    },
    scenario: ScenarioInfo {
        settings: &[
            ("nodes", "4"),
            ("clients", "1"),
            ("replicas", "1"),
            ("vnodes", "1"),
            ("hash", "murmur3"),
            ("sample-data", "on"),
            ("latency-ms", "15..20"),
            ("retry-ms", "100"),
            ("cache", "on"),
            ("follow-requests", "on"),
        ],
        speed: 0.05,
        infrastructure: &["a1"],
        traffic: &["write-every-ms"],
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities {
        lenses: &[
            LensKind::Pane(&panes::SHARES),
            LensKind::Pane(&panes::PLACEMENTS),
            LensKind::Checks,
            LensKind::Metrics,
            LensKind::Inspector,
            LensKind::SpaceTime,
            LensKind::Comparison,
            LensKind::Wire,
            LensKind::Code,
            LensKind::Story,
        ],
        positions: Some(&positions::POSITIONS),
        sites: Some(&SITES),
        ..Capabilities::DEFAULT
    },
};

static SITES: SiteInfo = SiteInfo {
    settings: &[("replicas", "3"), ("latency-ms", "1"), ("retry-ms", "120"), ("give-up", "on"), ("cache", "off")],
    probe_settings: &[("write-every-ms", "0"), ("give-up", "on")],
    probe_keys,
    quorums: |run, _, keys| key_quorums(&config_of(run), keys),
    open_probe: lab::runtime::erased::open_probe::<HashRingLab>,
    write: |key, value| json!({"put": [Config::key(key as u32 + 1), value]}),
    read: |key| json!({"get": Config::key(key as u32 + 1)}),
    has_leader: false,
    timeout_key: "retry-ms",
    limits: "The clients try one key for each placement of copies among 1,000 keys, and nobody replaces a lost server.",
};

/// The first of 1,000 keys with each owner, and with each placement of its copies in sites.
fn probe_keys(run: RunConfig<'_>) -> Vec<usize> {
    let config = config_of(run);
    let table = Table::new(&config, &View::initial(&config).current);
    let (mut owners, mut placements) = (sim::Set::new(), sim::Set::new());
    let is_new = |key: &usize| {
        let replicas = table.preference_list(&Config::key(*key as u32 + 1), config.replicas);
        let mut sites: Vec<usize> = replicas.iter().map(|&server| run.sites().site_of(server)).collect();
        sites.sort_unstable();
        owners.insert(replicas.first().copied()) | placements.insert(sites)
    };
    (0..1_000).filter(is_new).collect()
}

fn key_quorums(config: &Config, keys: &[usize]) -> Vec<KeyQuorum> {
    let table = Table::new(config, &View::initial(config).current);
    let quorum = |&key: &usize| KeyQuorum {
        members: table.preference_list(&Config::key(key as u32 + 1), config.replicas),
        noun: "copies of a key",
        // A write first reads the newest version.
        write_size: config.write_quorum.max(config.read_quorum) as usize,
        read_size: config.read_quorum as usize,
        read_obstacle: None,
    };
    keys.iter().map(quorum).collect()
}

/// The server that the hints remove.
const N2: NodeId = NodeId(1);

/// Starts a new machine and adds it to the ring.
fn add_server() -> Vec<cmd::LabCommand> {
    vec![cmd::with_next_node(cmd::add_node), cmd::with_next_node(|node| change_ring(Change::Add(node)))]
}

/// Asks the administrator to change the ring.
fn change_ring(change: Change) -> cmd::LabCommand {
    cmd::request("a1", Op::Change(change))
}

/// The time from the lab's opening to its first operation, in µs.
const OPENING_LEAD_US: u64 = 20_000;

/// The duration of a sweep's fault phase, in µs.
const CHAOS_US: u64 = 4_000_000;

/// The duration of the calm phase after the faults, in µs.
const CALM_US: u64 = 6_000_000;

/// Random membership changes, sent to the administrator, which is the last node.
const CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 250_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, nodes| {
        let server = NodeId(draw_below(stream, nodes));
        let change = match stream.range(0, 9) {
            0..=3 => Change::Remove(server),
            4..=6 => Change::Add(server),
            7 => Change::Weight(server, 1 + draw_below(stream, 4)),
            8 => Change::Token(server, draw_below(stream, 8), stream.bits() as u32),
            _ => Change::Vnodes(1 + draw_below(stream, 16)),
        };
        Some(Command::Request { node: NodeId(nodes.saturating_sub(1)), op: Op::Change(change) })
    },
};

/// Draws a number below `limit`, or 0 if the limit is 0.
fn draw_below(stream: &mut Stream, limit: u32) -> u32 {
    stream.range(0, u64::from(limit.max(1)) - 1) as u32
}

/// The run's configuration, with the replicas and quorums limited to what the servers can provide.
fn config_of(run: RunConfig<'_>) -> Config {
    let mut config = Config { bugs: run.bugs(), topology: run.sites().topology(), ..run.config() };
    if config.client_ejection {
        (config.replicas, config.cache) = (1, false);
    }
    positions::apply(run, &mut config);
    config.replicas = config.replicas.min(config.servers);
    config.write_quorum = config.write_quorum.min(config.replicas);
    config.read_quorum = config.read_quorum.min(config.replicas);
    config
}

/// The consistent hashing lab.
pub struct HashRingLab;

impl Lab for HashRingLab {
    type Protocol = HashRing;
    type Oracle = HashRingOracle;
    type Clients = RingClients;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = config_of(run);
        let Config { servers, clients, .. } = config;
        let names = check::Names::servers_and_clients(servers, clients).and("a1");
        let oracle = HashRingOracle::new(&config, names.clone());

        Setup {
            fault_model: FaultModel {
                servers,
                interval_us: 80_000,
                ..FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US)
            },
            planned_ops: vec![CHANGES],
            ..Setup::new(names, config, oracle, positions(servers as usize, clients as usize))
        }
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(scene::RingScene::new(&config_of(run)))
    }

    fn uses_link(world: &World<HashRing>, link: LinkContext<'_>) -> bool {
        // Clients do not talk to each other.
        !link.ids.iter().all(|&id| world.config().is_client(id))
    }

    lab::derived!(message_look, narrate, metrics);

    /// A node's state as JSON.
    ///
    /// - Server: `epoch`, `weight` (0 outside the ring), `map` (its values), `hints` and `ring`.
    /// - A server's `ring`: its `tokens`, its `share_ppm` (0 if the scheme has no ring), and the numbers of stored
    ///   `keys`, of those `owned` as first replica, and of those still `moving`.
    /// - Client: `session`, `number`, `epoch`, `current`, `waiting` and `answer`.
    /// - Administrator: `epoch`, `moving` (whether a handoff is in progress), `members` with their weights, `done` (the
    ///   servers that have finished their handoff) and `waiting` (the number of queued changes).
    fn detail(node: &HashRing, names: &Names) -> Value {
        match node {
            HashRing::Server(server) => server_detail(server, names),
            HashRing::Client(client) => json!({
                "session": client.requests.session(),
                "number": client.requests.number(),
                "epoch": client.view.epoch,
                "current": client.requests.current.as_ref().map(|job| words::key_op(&job.op)),
                "waiting": client.requests.waiting(),
                "answer": client.last_result.as_ref().map(|(op, value)| words::answer(op, *value)),
            }),
            HashRing::Admin(admin) => {
                let members = admin.view.next.as_ref().unwrap_or(&admin.view.current).weights.iter();
                let members = members.map(|(&node, &weight)| (names.of(node).to_owned(), Value::from(weight)));
                json!({
                    "epoch": admin.view.epoch,
                    "moving": admin.view.next.is_some(),
                    "members": members.collect::<Map<_, _>>(),
                    "done": admin.handed_off.iter().map(|&node| names.of(node)).collect::<Vec<_>>(),
                    "waiting": admin.queue.len(),
                })
            }
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        match context.oracle.stale_results() {
            0 => None,
            1 => Some("1 stale result".into()),
            count => Some(format!("{count} stale results")),
        }
    }

    fn query(question: &dyn Any, context: LabContext<'_, Self>) -> Option<Box<dyn Any>> {
        let ask = question.downcast_ref()?;
        Some(Box::new(ring::ring(context.world, context.oracle, context.names, ask)))
    }

    fn pane(id: &str, context: LabContext<'_, Self>, query: &PaneQuery) -> Pane {
        if id == panes::SHARES.id { panes::shares(context, query) } else { panes::placements(context, query) }
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, OPENING_LEAD_US, |_, timer| timer == Timer::Workload)
    }

    fn outcome(request: &RequestStep<'_, HashRing>) -> RequestOutcome {
        match request.reply {
            Some(Ret::Refused(reason)) => RequestOutcome::Refused(words::refusal(*reason)),
            Some(Ret::Forwarded) => {
                RequestOutcome::Unknown("it passed the change on to the administrator, which decides")
            }
            Some(Ret::TimedOut) => RequestOutcome::Unknown("no replica answered in time"),
            Some(Ret::Superseded) => RequestOutcome::Unknown("a forced removal took the change over"),
            _ => request.accepted(),
        }
    }
}

/// Places the servers on a circle, the clients in the corners, and the administrator on the right.
fn positions(servers: usize, clients: usize) -> Vec<layout::Position> {
    let corners = layout::corners(4);
    let crowded = layout::crowd_radius(servers).is_some();
    let mut positions = if crowded { layout::crowd(servers) } else { layout::circle(servers) };
    positions.extend(&corners[..clients.min(3)]);
    // Only sites have more clients, and their layout has no use for these positions.
    positions.resize(servers + clients, corners[3]);
    // A crowd of servers takes more room.
    positions.push(layout::Position { y: corners[3].y + if crowded { 70 } else { 100 }, ..corners[3] });
    positions
}

fn server_detail(server: &Server, names: &Names) -> Value {
    let table = server.rings.current();
    let index = table.nodes().iter().position(|&node| node == server.id);
    let (tokens, share_ppm) = match (table.ring(), index) {
        (Some(ring), Some(index)) => {
            let points = ring.points().iter().filter(|point| point.node as usize == index);
            let arc = ring.arcs(table.nodes().len())[index];
            (points.map(|point| point.token).collect(), (arc * 1_000_000) >> 32)
        }
        _ => (Vec::new(), 0),
    };

    let map: Map<String, Value> =
        server.state.keys.iter().map(|(key, stored)| (key.clone(), Value::from(stored.value))).collect();
    let hints: Vec<Value> =
        server.state.hints.keys().map(|(node, key)| json!({"for": names.of(*node), "key": key})).collect();

    json!({
        "epoch": server.view.epoch,
        "weight": server.view.current.weights.get(&server.id).copied().unwrap_or(0),
        "map": map,
        "hints": hints,
        "ring": {
            "tokens": tokens,
            "share_ppm": share_ppm,
            "keys": server.state.keys.len(),
            "owned": server.keys_owned(),
            "moving": server.keys_moving(),
        },
    })
}
