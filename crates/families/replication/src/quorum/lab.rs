//! The lab's description, settings and operations.

use lab::input::sites::KeyQuorum;
use lab::prelude::*;

use super::client_model::QuorumClients;
use super::oracle::{QuorumMetrics, QuorumOracle};
use super::purposes::PURPOSES;
use super::scene::{QuorumScene, READ_HUE, SiblingScene, version_hue, writer_hue};
use super::{Bugs, Config, KEYS_MAX, Msg, Node, Ret, Timer, Versioned, WorkloadMix, panes, words};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<QuorumLab>(&INFO);

/// How long callouts and key moments last in the scene.
pub(super) const PACE: Pace = Pace::of(&INFO);

const ON: Setting = Setting::number(1);
const OFF: Setting = Setting::number(0);

/// The lab's description, variants, parameters and operations.
const NO_WRITE_BACK: Flag = Flag {
    name: "no-write-back",
    title: "no write-back",
    summary: "A read returns as soon as R replicas have answered. One client can see a partial write that the next one misses.",
};

const W1_R1: Flag = Flag {
    name: "w1-r1",
    title: "W = 1, R = 1",
    summary: "One replica is enough for a read or a write. That is fast and highly available, but reads can be stale.",
};

const SLOPPY: Flag = Flag {
    name: "sloppy",
    title: "sloppy quorum",
    summary: "Spare servers stand in for unreachable replicas. Writes succeed during a partition, but reads can miss them. It needs spares.",
};

static INFO: LabInfo = LabInfo {
    id: "quorum",
    revision: 2,
    title: "Quorums",
    listing: ListingInfo {
        family: "Replication",
        summary: "Write to W of N replicas and read from R. If W + R > N, the two sets overlap, so a read finds the last write.",
        topics: &[
            "R + W > N",
            "linearizability",
            "tunable consistency",
            "Dynamo",
            "Cassandra",
            "ScyllaDB",
            "Riak",
            "Voldemort",
            "ABD",
            "atomic register",
            "consistency level",
            "read repair",
            "write-back",
            "hinted handoff",
            "sloppy quorum",
            "anti-entropy",
            "Merkle tree",
            "tombstone",
            "stale read",
            "PBS",
            "eventual consistency",
            "siblings",
        ],
        aliases: &["leaderless-replication", "quorums"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("A read returns the newest of R answers, after making sure that W replicas have stored it."),
        bug(NO_WRITE_BACK).with(&[("write-back", OFF), ("read-repair", OFF)]).with_flaw(&["write-back"]),
        bug(Bugs::COUNTS_EQUAL_VALUES).with(&[("anti-entropy", OFF)]),
        bug(Bugs::WALL_CLOCK_VERSIONS),
        bug(Bugs::FAILED_WRITE_REAPPEARS),
        bug(Bugs::RESTORE_FROM_OLD_REPLICA),
        cost(W1_R1).with(&[("r", Setting::number(1)), ("w", Setting::number(1))]).with_flaw(&["r", "w"]),
        cost(SLOPPY).with(&[("sloppy", ON)]).with_flaw(&["sloppy"]),
        cost(Bugs::WAITS_FOR_ALL),
        bug(Bugs::LAST_WRITE_WINS).with(&[("dynamo", ON)]),
    ],
    params: &[
        param(Config::N),
        param(Config::R),
        param(Config::W),
        param(Config::WRITE_BACK),
        param(Config::READ_REPAIR),
        param(Config::HINTED_HANDOFF),
        param(Config::ANTI_ENTROPY),
        param(Config::SLOPPY),
        param(Config::SPREAD),
        param(Config::NEAREST_FIRST),
        param(Config::SPARES),
        param(Config::CLIENTS),
        param(Config::KEYS),
        param(Config::WORKLOAD),
        param(Config::REQUEST_EVERY_MS),
        param(Config::TIMEOUT_MS),
        LATENCY.by_default_range(2, 40),
        DISK_SYNC,
        params::DISTANCE,
        param(Config::DYNAMO),
        param(Config::CONTACT),
        param(Config::PREFER_FASTEST),
        param(Config::HOLD_BACK_MS),
        param(Config::LOCAL_QUORUM),
        param(Config::TOMBSTONE_TTL_MS),
    ],
    ops: &[
        op("write", "Write", "A client sets a key.")
            .says("write {1} to key {0}")
            .with(&[KEY, ops::number("Value", 7, (-NUMBER_MAX, NUMBER_MAX))])
            .for_any_node(),
        op("read", "Read", "A client reads a key.").says("read key {0}").with(&[KEY]).for_any_node(),
        op("delete", "Delete", "A client deletes a key, which leaves a tombstone.")
            .says("delete key {0}")
            .with(&[KEY])
            .for_any_node(),
    ],
    metrics: QuorumMetrics::IDS,
    guide: GuideInfo {
        prompt: ("Shrink the quorums.", "A write goes to 3 of 5 replicas, and a read asks 3. Would 2 and 2 be enough?"),
        actions: &[action("Set W and R to 2", || vec![cmd::set(Config::W, 2), cmd::set(Config::R, 2)])],
        hints: &[
            hint(
                Predicate::Given("r"),
                "Reads can be stale unless W + R > N.",
                "Watch the reader. Then go back to 3 and 3, and crash the replica in the middle.",
            )
            .with_actions(&[action("Restore and crash", || {
                vec![cmd::set(Config::W, 3), cmd::set(Config::R, 3), cmd::crash("n3")]
            })])
            .expecting_violation(),
            hint(
                Predicate::Given("crash"),
                "With W = R = 3, any three replicas will do.",
                "After a timeout, a client turns to the others. How many crashes can it survive?",
            )
            .expecting_violation()
            .leads_to("three-of-five"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        // The pause lasts twenty seconds on screen.
        settings: &[
            ("nearest-first", "on"),
            ("spares", "0"),
            ("clients", "2"),
            ("workload", "turns"),
            ("request-every-ms", "200"),
            ("timeout-ms", "60"),
            ("latency-ms", "19..23"),
            ("prefer-fastest", "on"),
            ("hold-back-ms", "1200"),
        ],
        names: CITIES,
        speed: 0.06,
        lenses: &[LensKind::Pane(&panes::REPLICAS), LensKind::Pane(&HISTORY), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&panes::REPLICAS), LensKind::Pane(&HISTORY)],
        sites: Some(&SITES),
        ..Capabilities::DEFAULT
    },
};

static SITES: SiteInfo = SiteInfo {
    settings: &[
        ("latency-ms", "1"),
        ("nearest-first", "off"),
        ("workload", "mixed"),
        ("timeout-ms", "150"),
        ("request-every-ms", "200"),
    ],
    probe_settings: &[("request-every-ms", "0")],
    probe_keys: |_| vec![0],
    quorums: |run, client, keys| vec![key_quorum(&config_of(run).for_client(client)); keys.len()],
    open_probe: lab::runtime::erased::open_probe::<QuorumLab>,
    write: |_, value| json!({"write": [1, value]}),
    read: |_| json!({"read": 1}),
    has_leader: false,
    timeout_key: "timeout-ms",
    limits: "Every replica has every key, and clients talk to the replicas themselves.",
};

fn key_quorum(config: &Config) -> KeyQuorum {
    // Except in Dynamo mode, a write first reads the newest version.
    let query_size = if config.dynamo { 0 } else { config.read_quorum() };
    KeyQuorum {
        members: config.voters().collect(),
        noun: if config.quorum_site.is_some() { "local replicas" } else { "replicas" },
        write_size: config.write_quorum().max(query_size),
        read_size: config.read_quorum(),
        read_obstacle: None,
    }
}

const KEY: ArgInfo = ops::number("Key", 1, (1, KEYS_MAX as i64)).named(&words::KEY_NAMES);

/// The duration of a sweep's fault phase, in µs.
const CHAOS_US: u64 = 4_000_000;
/// The duration of the calm phase after the faults, in µs.
const CALM_US: u64 = 6_000_000;

/// The configuration of a run. Dynamo mode has no spares, and all its clients read and write.
fn config_of(run: RunConfig<'_>) -> Config {
    let mut config = Config { bugs: run.bugs(), topology: run.sites().topology(), ..run.config() };
    // Local quorums need sites, and writes that spread to the other sites. Dynamo mode has neither them nor expiry.
    config.local_quorum &= !config.topology.is_empty() && config.spread && !config.dynamo;
    if config.local_quorum {
        config.nearest_first = false;
    }
    if config.dynamo {
        config.tombstone_ttl_us = 0;
    }
    if config.dynamo { Config { spares: 0, spread: true, workload: WorkloadMix::Mixed, ..config } } else { config }
}

pub(super) struct QuorumLab;

impl Lab for QuorumLab {
    type Protocol = Node;
    type Oracle = QuorumOracle;
    type Clients = QuorumClients;

    lab::derived!(metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = config_of(run);
        let names = check::Names::servers_and_clients(config.servers(), config.clients);
        let oracle = QuorumOracle::new(names.clone(), config.dynamo);
        let layout = positions(&config);
        Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US),
            ..Setup::new(names, config, oracle, layout)
        }
    }

    /// Linearizability needs strict, overlapping quorums and the write-back; Dynamo mode does not promise it.
    /// Convergence needs anti-entropy, and tombstones that last.
    fn is_sound(run: RunConfig<'_>) -> bool {
        let config: Config = run.config();
        let is_local = config_of(run).local_quorum;
        let overlap = config.read_quorum() + config.write_quorum() > config.n as usize && !is_local;
        config.anti_entropy
            && config.tombstone_ttl_us == 0
            && (config.dynamo || (overlap && !config.sloppy && config.spread && config.write_back))
    }

    fn uses_link(world: &World<Node>, link: LinkContext<'_>) -> bool {
        let config = world.config();
        let is_replica = |index: usize| index < config.n as usize;
        let is_server = |index: usize| index < config.servers() as usize;

        // Clients do not talk to each other, and neither do spare servers.
        is_replica(link.a) || is_replica(link.b) || is_server(link.a) != is_server(link.b)
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        let config = config_of(run);
        if config.dynamo { Box::new(SiblingScene::new(config)) } else { Box::new(QuorumScene::new(config)) }
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        let hue = |stored: &Versioned| version_hue(stored.version);
        match msg {
            Msg::Read { .. } => (MessageShape::Triangle, READ_HUE),
            Msg::Restore | Msg::Ping { .. } => (MessageShape::Triangle, None),
            Msg::Answer { stored, .. } => (MessageShape::Diamond, stored.as_ref().and_then(hue)),
            Msg::Store { stored, .. } | Msg::Hint { stored, .. } => (MessageShape::Circle, hue(stored)),
            Msg::Ack { .. } | Msg::Pong { .. } => (MessageShape::Ring, None),
            Msg::Compare(_) | Msg::Keys { .. } | Msg::Copy(_) | Msg::Push(_) => (MessageShape::Circle, None),
            Msg::Put { siblings, .. } => (MessageShape::Circle, siblings.first().and_then(writer_hue)),
            Msg::Siblings { .. } => (MessageShape::Diamond, READ_HUE),
        }
    }

    /// A node's state as JSON. A server has its `values` by key (null for a tombstone), their `versions`, and its
    /// `hints`. A client has its `current` operation, and the `value` that it last read or wrote. Dynamo mode gives
    /// siblings as text.
    fn detail(node: &Node, names: &Names) -> Value {
        match node {
            Node::Replica(replica) => {
                let by_key = |field: fn(&Versioned) -> Value| -> Map<String, Value> {
                    replica.table.iter().map(|(key, stored)| (format!("k{key}"), field(stored))).collect()
                };
                let hints = replica.hints.keys().map(|(replica, key)| format!("k{key} for {}", names.of(*replica)));
                json!({
                    "values": by_key(|stored| json!(stored.value)),
                    "versions": by_key(|stored| json!(stored.version.number())),
                    "hints": hints.collect::<Vec<_>>(),
                })
            }
            Node::Client(client) => json!({
                "current": client.op().map(|op| op.name()),
                "value": client.last_result.map(|(_, stored)| words::value(stored.and_then(|stored| stored.value), names)),
            }),
            Node::DynamoReplica(replica) => {
                let values = replica
                    .table
                    .iter()
                    .map(|(key, siblings)| (format!("k{key}"), json!(words::values(siblings, names))));
                json!({ "siblings": values.collect::<Map<String, Value>>() })
            }
            Node::DynamoClient(client) => json!({
                "current": client.op().map(|op| op.name()),
                "value": client.last_result.as_ref().map(|(_, siblings)| words::values(siblings, names)),
            }),
        }
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        words::narrate(record, names).counted(MESSAGES)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        match request.reply {
            Some(Ret::Refused) if matches!(request.state(), Some(Node::Client(_) | Node::DynamoClient(_))) => {
                RequestOutcome::Refused(requests::QUEUE_FULL)
            }
            Some(Ret::Refused) => RequestOutcome::Refused(requests::NOT_A_CLIENT),
            Some(Ret::Failed) => RequestOutcome::Unknown("too few replicas answered in time"),
            _ => request.accepted(),
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let number = context.oracle.metrics().stale_reads;
        (number > 0).then(|| count(number as usize, "stale read"))
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        let config = world.config();
        if config.workload == WorkloadMix::Turns {
            // The second write is about to start, and the first write and read have left their quorums on the stage.
            return (2 * config.request_us).saturating_sub(2_000);
        }
        before_first(world, 10_000, |_, timer| timer == Timer::Request)
    }

    fn pane(id: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == panes::REPLICAS.id {
            panes::replicas(context)
        } else {
            history_pane::pane(&panes::transcript(context), context.world.time_us(), context.names)
        }
    }

    fn transcript(context: LabContext<'_, Self>) -> Option<Transcript> {
        Some(panes::transcript(context))
    }
}

/// Places the replicas on a circle, the clients on the left and the spare servers on the right, both from the bottom
/// up.
fn positions(config: &Config) -> Vec<layout::Position> {
    let circle = layout::circle(config.n as usize).into_iter();
    let replicas = circle
        .map(|layout::Position { x, y }| layout::Position { x: 335 + (x - 320) * 4 / 5, y: 290 + (y - 300) * 4 / 5 });
    let column = |x: i32, count: u32| (0..count as i32).map(move |row| layout::Position { x, y: 525 - 95 * row });
    replicas.chain(column(595, config.spares)).chain(column(50, config.clients)).collect()
}

#[cfg(test)]
mod dynamo_tests;
#[cfg(test)]
mod tests;
