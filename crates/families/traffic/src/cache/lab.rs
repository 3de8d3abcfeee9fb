//! Defines the cache lab: its catalog entry, its setup, and how the page shows it.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::CacheClients;
use super::oracle::{CacheMetrics, CacheOracle};
use super::panes::{self, LOAD, VALUES};
use super::purposes::PURPOSES;
use super::scene::CacheScene;
use super::{Bugs, CACHE, Config, DATABASE, Msg, Node, Op, SERVERS, TtlStart, WritePolicy, words};
use crate::serving::CLIENTS;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<CacheLab>(&INFO);

/// The lab's display times.
pub(super) const PACE: Pace = Pace::of(&INFO);

/// The time that a hint allows for the database's queue to fill or drain.
const QUEUE_WAIT_MS: u64 = 6_000;
/// The time that the guide allows for the queue to drain. Entries that expire meanwhile keep adding to it.
const DRAIN_WAIT_MS: u64 = 60_000;

static INFO: LabInfo = LabInfo {
    id: "cache",
    revision: 2,
    title: "Caching",
    listing: ListingInfo {
        family: "Traffic",
        summary: "An entry expires and every client hits the database at once. See a cache stampede, a cache that never warms up, and the fix.",
        topics: &[
            "cache stampede",
            "thundering herd",
            "dogpile",
            "single-flight",
            "cache invalidation",
            "cache-aside",
            "write-through",
            "TTL",
            "ETag",
            "memcached",
            "Redis",
            "Varnish",
            "CDN",
            "cache miss",
            "hit rate",
            "request coalescing",
            "cold cache",
            "look-aside cache",
            "metastable failure",
        ],
        aliases: &["caching"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct(
            "A writer updates the database, then deletes the entry. The delete revokes the leases of slow readers.",
        ),
        bug(Bugs::INVALIDATE_BEFORE_COMMIT),
        bug(Bugs::STALE_REFILL),
        VariantInfo {
            id: "no-single-flight",
            title: "no single-flight",
            summary: "Every miss sends its own query, so a popular entry that expires causes a cache stampede.",
            kind: VariantKind::Cost,
            overrides: &[("single-flight", Setting::number(0))],
            flaw: &["single-flight"],
            ignored: &[],
        },
    ],
    params: &[
        param(Config::POLICY),
        param(Config::SINGLE_FLIGHT),
        param(Config::ETAG),
        param(Config::TTL_MS),
        param(Config::TTL_FROM),
        param(Config::LATE_FILL),
        param(Config::KEYS),
        param(Config::ARRIVALS_PER_S),
        param(Config::WRITE_EVERY_MS),
        param(Config::SERVICE_MS),
        param(Config::WORKERS),
        LATENCY,
        DISTANCE,
        param(Config::AUTOMATIC),
    ],
    ops: &[
        op("read", "Read", "A client reads a key, trying the cache first.")
            .says("read key {0}")
            .with(&[ops::number("Key", 1, (1, 100))])
            .for_any_node(),
        op("write", "Write", "A client writes a new version of a key.")
            .says("write key {0}")
            .with(&[ops::number("Key", 1, (1, 100))])
            .for_any_node(),
    ],
    metrics: CacheMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "How much work does a cache save?",
            "It answers repeated reads from memory. Each such hit spares the slow database a query.",
        ),
        actions: &[action("Crash the cache", || vec![cmd::crash("n1")])
            .then_watch("The cache is down, so every read goes to the database. Watch its queue.")],
        hints: &[
            hint(
                Predicate::Note("fetches"),
                "Without the cache, reads are slow.",
                "The database gets more than it can serve, so they queue. Bring the cache back.",
            )
            .once(Predicate::figure_at_least(1, 1_000_000))
            .within_ms(QUEUE_WAIT_MS)
            .with_actions(&[action("Restart the cache", || {
                vec![cmd::restart("n1"), cmd::set(Config::LATE_FILL, true)]
            })
            .then_watch("It starts empty. Each miss refills it, while the database works off its queue.")]),
            hint(
                Predicate::Note("filled"),
                "Reads hit the cache again, so the queue drains.",
                "Each miss queried the database, and cached the reply for next time.",
            )
            .once(Predicate::figure_at_least(0, 50))
            .within_ms(QUEUE_WAIT_MS),
            hint(
                Predicate::Note("got"),
                "The queue is gone, and reads are fast again.",
                "This is cache-aside: read from the cache, and query the database only on a miss.",
            )
            .once(Predicate::figure_at_most(1, 600_000))
            .within_ms(DRAIN_WAIT_MS)
            .leads_to("everybody-at-once"),
        ],
        purposes: PURPOSES,
        holds_back: &[("ttl-ms", "4000"), ("write-every-ms", "5000")],
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        // Nothing expires or changes until the reader acts.
        settings: &[
            ("single-flight", "off"),
            ("late-fill", "off"),
            ("ttl-from", "fill"),
            ("ttl-ms", "600000"),
            ("keys", "3"),
            ("arrivals-per-s", "25"),
            ("workers", "3"),
            ("latency-ms", "90..100"),
            ("write-every-ms", "0"),
        ],
        speed: 0.3,
        lenses: &[LensKind::Pane(&LOAD), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&LOAD), LensKind::Pane(&VALUES)],
        ..Capabilities::DEFAULT
    },
};

/// With the default settings, the first entry expires shortly after this time.
const OPENING_US: u64 = 2_000_000;
/// With the opening settings, the first fill arrives shortly after this time.
const FIRST_FILL_US: u64 = 450_000;
/// The lab does not skip ahead over a longer TTL.
const SKIPPED_TTL_MAX_US: u64 = 5_000_000;

/// The time for which a sweep injects faults.
const CHAOS_US: u64 = 8_000_000;

/// In a sweep, random clients write random keys.
const WRITES: PlannedOps<Op> = PlannedOps {
    interval_us: 200_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, _| {
        let node = NodeId(SERVERS + stream.range(0, u64::from(CLIENTS) - 1) as u32);
        Some(Command::Request { node, op: Op::Write(stream.range(1, 3)) })
    },
};

pub(super) struct CacheLab;

impl Lab for CacheLab {
    type Protocol = Node;
    type Oracle = CacheOracle;
    type Clients = CacheClients;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers_and_clients(SERVERS, CLIENTS);
        let config: Config = Config { bugs: run.bugs(), ..run.config() };
        let oracle = CacheOracle::new(names.clone(), &config);
        // Clients on the left, the cache above the database, and room for their queues on the right.
        let layout = [(300, 235), (300, 465), (75, 225), (75, 350), (75, 475)].map(|(x, y)| layout::Position { x, y });
        Setup {
            fault_model: FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, 3_000_000),
            planned_ops: vec![WRITES],
            ..Setup::new(names, config, oracle, layout.into())
        }
    }

    fn uses_link(world: &World<Node>, link: LinkContext<'_>) -> bool {
        // Clients do not talk to each other, and the cache talks to the database only in write-through.
        let (database, through) = (DATABASE.index(), world.config().policy == WritePolicy::WriteThrough);
        link.a <= database && (link.b > database || through && link.ids.contains(&CACHE))
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(CacheScene::new(&run.config()))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Get { .. } => (MessageShape::Circle, None),
            Msg::Hit { version, .. } => (MessageShape::Diamond, hue(*version)),
            Msg::Wait(_) | Msg::Release { .. } => (MessageShape::Ring, None),
            Msg::Miss { .. } => (MessageShape::Square, None),
            Msg::Read { .. } => (MessageShape::Triangle, None),
            Msg::Value { version, .. } | Msg::Fill { version, .. } => (MessageShape::Diamond, hue(*version)),
            Msg::Write { .. } | Msg::Delete { .. } => (MessageShape::Triangle, None),
            Msg::Written { .. } | Msg::Deleted(_) => (MessageShape::Ring, None),
        }
    }

    /// The cache reports its `versions` and the reads `waiting` there. The database reports the written `versions` and the tasks
    /// `waiting` in its queue. A client reports the `version` that it last read, and its reads `under_way`.
    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Cache(cache) => {
                let waiting: usize = cache.entries.iter().map(|entry| entry.waiting.len()).sum();
                let versions: Vec<u64> = cache.entries.iter().map(|entry| entry.version).collect();
                json!({"versions": versions, "waiting": waiting})
            }
            Node::Database(database) => {
                let versions = database.table.versions.iter().map(|(key, version)| (key.to_string(), json!(version)));
                json!({"versions": versions.collect::<Map<_, _>>(), "waiting": database.pool.queue().len()})
            }
            Node::Client(client) => {
                json!({"version": client.last.map(|(_, version)| version), "under_way": client.reads.len()})
            }
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        // A read that overlaps a write may return the old value until the delete arrives.
        let stale_us = context.oracle.stale_us;
        let is_harmful = stale_us > 2 * round_trip_us(context.world.cluster()) + context.world.config().service_us;
        is_harmful.then(|| format!("a read was {} out of date", lab::prelude::duration(stale_us)))
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        let config = world.config();
        match config.ttl_from {
            TtlStart::Miss => OPENING_US,
            TtlStart::Fill => FIRST_FILL_US + config.ttl_us.min(SKIPPED_TTL_MAX_US),
        }
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        request.unless_dropped(matches!(request.state(), Some(Node::Client(_))))
    }

    fn pane(id: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == VALUES.id { panes::values(context) } else { panes::load(context) }
    }
}
