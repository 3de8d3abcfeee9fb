//! Defines the sharding lab: its catalog entry, its setup, and how the page shows it.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::ShardingClients;
use super::oracle::{ShardingMetrics, ShardingOracle};
use super::panes::{self, SHARDS};
use super::purposes::{PURPOSES, RESHARD};
use super::scene::ShardingScene;
use super::{Bugs, Config, KeyPattern, Msg, Node, Op, PER_MILLE, ROUTER, Reply, SHARDS_MAX, words};
use algorithms::shard_map::Strategy;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<ShardingLab>(&INFO);

/// The lab's display times.
pub(super) const PACE: Pace = Pace::of(&INFO);

const SHARD: ArgInfo = ops::number("Shard", 4, (1, SHARDS_MAX as i64));
const KEY: ArgInfo = ops::number("Key number", 7, (0, u32::MAX as i64));

/// The busiest shard gets little more than half of the recent writes, or fewer.
const WRITES_ARE_SPREAD: Predicate = Predicate::figure_at_most(0, 55);

static INFO: LabInfo = LabInfo {
    id: "sharding",
    revision: 2,
    title: "Sharding",
    listing: ListingInfo {
        family: "Partitioning",
        summary: "Spread keys over shards by range or by hash, find the hot shard, and move data while writes continue.",
        topics: &[
            "shard key",
            "hot shard",
            "hot spot",
            "resharding",
            "rebalancing",
            "range partitioning",
            "hash partitioning",
            "scatter-gather",
            "tail latency",
            "MongoDB",
            "Vitess",
            "Cassandra",
            "HBase",
            "Redis Cluster",
        ],
        aliases: &["shards"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("A move copies, catches up, switches ownership and then deletes. Only a key’s owner serves it."),
        bug(Bugs::READS_DURING_MOVE),
        VariantInfo {
            overrides: &[
                ("strategy", Setting::number(Strategy::KeyRange as u64)),
                ("key-pattern", Setting::number(KeyPattern::Timestamp as u64)),
            ],
            flaw: &["strategy"],
            ignored: &[],
            ..cost(Flag {
                name: "timestamp-key",
                title: "range-shards on a timestamp",
                summary: "Every new key sorts last, so the last shard takes every write.",
            })
        },
        VariantInfo {
            overrides: &[("strategy", Setting::number(Strategy::Modulo as u64)), ("shards", Setting::number(3))],
            flaw: &["strategy"],
            ignored: &[],
            ..cost(Flag {
                name: "modulo-resize",
                title: "reshards with modulo hashing",
                summary: "A key’s shard is its hash modulo the shard count, so going from 3 shards to 4 moves 75 % of the keys.",
            })
        },
    ],
    params: &[
        param(Config::SHARDS),
        param(Config::STRATEGY),
        param(Config::KEYS),
        param(Config::KEY_PATTERN),
        param(Config::WRITE_EVERY_MS),
        param(Config::READ_EVERY_MS),
        param(Config::SCAN_EVERY_MS),
        param(Config::SLOW_PERCENT),
        param(Config::SERVERS),
        param(Config::COPY_MS),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
        param(Config::STORAGE),
    ],
    ops: &[
        op("reshard", "Reshard", "The router changes the number of shards.")
            .says("reshard into {0 shard}")
            .with(&[ops::number("Shards", 5, (1, SHARDS_MAX as i64))])
            .sent_to(&["r1"]),
        op("split", "Split", "The router gives half of a shard’s widest range to a new shard.")
            .says("split shard {0}")
            .with(&[SHARD])
            .sent_to(&["r1"]),
        op("merge", "Merge", "The router gives a shard’s keys to its neighbor.")
            .says("merge shard {0} into its neighbor")
            .with(&[SHARD])
            .sent_to(&["r1"]),
        op(
            "move-boundary",
            "Move boundary",
            "The router moves a boundary to a position in thousandths of the key space.",
        )
        .says("move boundary {0} to position {1}")
        .with(&[ops::number("Boundary", 1, (1, 1_000)), ops::number("Position", 400, (1, PER_MILLE as i64 - 1))])
        .sent_to(&["r1"]),
        op("get", "Read", "The router reads a key.").says("read key {0}").with(&[KEY]).sent_to(&["r1"]),
        op("put", "Write", "The router writes a key.").says("write key {0}").with(&[KEY]).sent_to(&["r1"]),
        op("scan", "Range scan", "The router asks the shards that may hold a range of keys.")
            .says("scan {1 key}, starting at key {0}")
            .with(&[KEY, ops::number("Keys", 10, (1, 1_000_000))])
            .sent_to(&["r1"]),
    ],
    metrics: ShardingMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Too much data for one server? Split it.",
            "Each piece is a shard. It owns a range of keys, and gets their writes.",
        ),
        actions: &[RESHARD.then_watch("Four shards, S1 to S4, each get a range of the keys and a server of their own.")],
        hints: &[
            hint(
                Predicate::Given("reshard"),
                "The shards share the keys and the writes.",
                "The router sends each write to the shard that owns its key. What if keys only go up?",
            )
            .once(WRITES_ARE_SPREAD)
            .allowing(&["request"])
            .with_actions(&[action("Use timestamp keys", || {
                vec![
                    cmd::set(Config::STRATEGY, Strategy::KeyRange),
                    cmd::set(Config::KEY_PATTERN, KeyPattern::Timestamp),
                ]
            })
            .then_watch("Each new key is now larger than the last. Watch where the writes go.")]),
            hint(
                Predicate::Note("hot-shard"),
                "One shard takes every write: a hot shard.",
                "The newest key is always in the last range. A hash would scatter neighboring keys.",
            )
            .allowing(&["move-boundary"])
            .with_actions(&[action("Shard by hash", || vec![cmd::set(Config::STRATEGY, Strategy::HashRange)])
                .then_watch("A hash scrambles each key to pick its shard. Most keys have to move first.")]),
            hint(
                Predicate::Note("rehashed"),
                "Hash sharding spreads the writes again.",
                "The price: neighboring keys are scattered, so reading a range must ask every shard.",
            )
            .once(WRITES_ARE_SPREAD)
            .leads_to("sharding-explained"),
        ],
        prompt_allows: &["request"],
        purposes: PURPOSES,
        holds_back: &[("shards", "4"), ("write-every-ms", "60"), ("read-every-ms", "500")],
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[
            ("strategy", "key-range"),
            ("keys", "1000"),
            ("write-every-ms", "30"),
            ("read-every-ms", "0"),
            ("scan-every-ms", "0"),
            ("latency-ms", "60..66"),
            ("shards", "1"),
            ("copy-ms", "100"),
        ],
        names: &["Server 1", "Server 2", "Server 3", "Server 4", "Server 5", "Server 6", "Server 7", "Server 8"],
        speed: 0.3,
        lenses: &[LensKind::Pane(&SHARDS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[
            ("strategy", "key-range"),
            ("keys", "1000"),
            ("write-every-ms", "60"),
            ("read-every-ms", "500"),
            ("scan-every-ms", "0"),
            ("latency-ms", "85..95"),
        ],
        speed: 0.3,
        size: "servers",
        infrastructure: &["r1"],
        advice: "`reshard 3` spreads the keys over three shards",
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&SHARDS)], ..Capabilities::DEFAULT },
};

/// A sweep injects faults for `CHAOS_US`, and then runs for `CALM_US`, which is longer than the deadline of a move's step.
const CHAOS_US: u64 = 3_000_000;
const CALM_US: u64 = 4_000_000;

/// The moves of a sweep.
const MOVES: PlannedOps<Op> = PlannedOps {
    interval_us: 400_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |random, _| {
        let number = random.range(1, 5) as u32;
        let command = match random.range(0, 5) {
            0 => Op::Split(number),
            1 => Op::Merge(number),
            2 => Op::MoveBoundary(number, random.range(1, PER_MILLE - 1)),
            3 => {
                let strategy = random.range(0, Strategy::Tokens as u64);
                return Some(Command::Set { key: Config::STRATEGY.into(), value: (strategy, strategy) });
            }
            _ => Op::Reshard(random.range(1, 8) as u32),
        };
        Some(Command::Request { node: ROUTER, op: command })
    },
};

pub(super) struct ShardingLab;

impl Lab for ShardingLab {
    type Protocol = Node;
    type Oracle = ShardingOracle;
    type Clients = ShardingClients;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config: Config = run.config();
        let config = Config { bugs: run.bugs(), initial_strategy: config.strategy, ..config };
        let servers = config.server_ids().map(|id| format!("n{}", id.0));
        let names = check::Names::new(["r1".to_owned()].into_iter().chain(servers));
        let (oracle, positions) =
            (ShardingOracle::new(names.clone(), &config), layout::circle(config.servers as usize + 1));
        Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US),
            planned_ops: vec![MOVES],
            ..Setup::new(names, config, oracle, positions)
        }
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(ShardingScene::new())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        let shape = match msg {
            Msg::Request { .. } | Msg::Scan { .. } | Msg::Step { .. } | Msg::Rows { .. } => MessageShape::Triangle,
            Msg::Redirect { .. } => MessageShape::Square,
            _ => MessageShape::Diamond,
        };
        (shape, None)
    }

    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Router(router) => {
                let plan = &router.mover.plan;
                let step = plan.moves.front().map(|_| plan.step.name());
                let shards = plan.routing.map.shards().len();
                json!({"epoch": plan.routing.epoch, "shards": shards, "step": step, "hot": router.workload.is_hot()})
            }
            Node::Server(server) => {
                let mut detail = json!({"epoch": server.ownership.current.epoch, "keys": server.store.key_count()});
                if let Some(tree) = server.store.tree() {
                    detail["tables"] = tree.table_count().into();
                }
                detail
            }
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        match context.oracle.metrics().stale_reads {
            0 => None,
            1 => Some("1 stale read".into()),
            count => Some(format!("{count} stale reads")),
        }
    }

    fn opening_us(_: LabContext<'_, Self>) -> u64 {
        // By then the key space shows the first writes.
        1_500_000
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        match request.reply {
            Some(Reply::Refused(refusal)) => RequestOutcome::Refused(words::refusal_text(*refusal)),
            Some(Reply::TimedOut) => RequestOutcome::Unknown("a shard did not answer in time"),
            _ => request.accepted(),
        }
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::shards(context)
    }
}
