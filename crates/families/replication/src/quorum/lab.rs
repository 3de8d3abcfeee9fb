//! The system as a lab: what can be set and asked, and how it looks.

use lab::history::{self, HISTORY};
use lab::prelude::*;

use super::oracle::{QuorumMetrics, QuorumOracle};
use super::{Bugs, Config, KEYS_MAX, Msg, Node, Op, Stored, Timer, panes, words};

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<QuorumLab>(&INFO);

/// What stands in its panes.
pub static PANES: Panes = Panes::of::<QuorumLab>(&INFO);

const ON: Setting = Setting::number(1);
const OFF: Setting = Setting::number(0);

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "quorum",
    title: "Quorums",
    aliases: &["leaderless-replication", "quorums"],
    family: "Replication",
    summary: "Any three of five replicas take a write, any three answer a read. They always meet, and yet that is not enough.",
    topics: &[
        "R + W > N",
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
    ],
    prompt: ("Crash two replicas.", "Three of five have to store a write, and three have to answer a read."),
    actions: &[action("Crash n4 and n5", || vec![cmd::crash("n4"), cmd::crash("n5")])],
    hints: &[
        hint(Trigger::Given("crash"), "Clients hardly notice.", "Three replicas are left. What the others miss is kept at n6 and n7.")
            .with_actions(&[action("Restart both", || vec![cmd::restart("n4"), cmd::restart("n5")])]),
        hint(Trigger::Given("restart"), "They catch up.", "Hints, reads and the other replicas bring them what they have missed.")
            .with_actions(&[action("Count spare servers, too", || vec![cmd::set(Config::SLOPPY, true)])]),
        hint(Trigger::Given("sloppy"),
            "Writes hardly ever stop now.",
            "n6 and n7 count as well. But whoever reads elsewhere may miss what they have.",
        )
        .leads_to("three-of-five"),
    ],
    variants: &[
        correct("A read writes back what it has found, and W replicas have it before anybody is told."),
        bug(Flag {
            name: "no-write-back",
            title: "no write-back",
            summary: "A read answers as soon as R replicas have. A write that got stuck halfway is read by one client, and not by the next.",
        })
        .with(&[("write-back", OFF), ("read-repair", OFF)]),
        bug(Bugs::COUNTS_EQUAL_VALUES).with(&[("anti-entropy", OFF)]),
        bug(Bugs::WALL_CLOCK_VERSIONS),
        bug(Bugs::FAILED_WRITE_REAPPEARS),
        bug(Bugs::RESTORE_FROM_OLD_REPLICA),
        cost(Flag {
            name: "w1-r1",
            title: "W = 1, R = 1",
            summary: "The first replica decides. That is fast and nearly always available, and reads may be old.",
        })
        .with(&[("r", ON), ("w", ON)]),
        cost(Flag {
            name: "sloppy",
            title: "sloppy quorum",
            summary: "Spare servers count for replicas that are silent. Writes go on behind a cut, and reads elsewhere miss them.",
        })
        .with(&[("sloppy", ON)]),
        cost(Bugs::WAITS_FOR_ALL),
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
        param(Config::SPARES),
        param(Config::CLIENTS),
        param(Config::KEYS),
        param(Config::REQUEST_EVERY_MS),
        param(Config::TIMEOUT_MS),
        LATENCY.by_default_range(2, 40),
        DISK_SYNC,
        params::DISTANCE,
    ],
    ops: &[
        op("write", "Write", "A client sets a key.").with(&[KEY, ops::number("Value", 7, (-NUMBER_MAX, NUMBER_MAX))]).for_any_node(),
        op("read", "Read", "A client reads a key.").with(&[KEY]).for_any_node(),
        op("delete", "Delete", "A client deletes a key, which leaves a tombstone.").with(&[KEY]).for_any_node(),
    ],
    metrics: QuorumMetrics::IDS,
    speed: 0.05,
    showcase: Showcase { from_us: 0, until_us: 1_500_000, still_us: 330_000, speed: 0.1, ..LabInfo::BASE.showcase },
    lenses: lab::lenses![LensKind::Pane(&panes::REPLICAS), LensKind::Pane(&HISTORY)],
    opening_lenses: &[LensKind::Pane(&panes::REPLICAS), LensKind::Pane(&HISTORY), LensKind::Checks],
    ..LabInfo::BASE
};

const KEY: ArgInfo = ops::number("Key", 1, (1, KEYS_MAX as i64));

/// How long sweeps make faults, in µs, and how long they wait after that.
const CHAOS_US: u64 = 4_000_000;
const CALM_US: u64 = 6_000_000;

pub(super) struct QuorumLab;

impl Lab for QuorumLab {
    type Protocol = Node;
    type Oracle = QuorumOracle;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers_and_clients(config.servers(), config.clients);
        let (oracle, layout) = (QuorumOracle::new(names.clone()), places(&config));
        Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US),
            ..Setup::new(names, config, oracle, layout)
        }
    }

    /// Linearizability needs strict, overlapping quorums and the write-back; Convergence needs anti-entropy.
    fn is_sound(run: RunConfig<'_>) -> bool {
        let config: Config = run.config();
        let overlap = config.read_quorum() + config.write_quorum() > config.n as usize;
        overlap && !config.sloppy && config.spreads(config.write_back) && config.anti_entropy
    }

    fn decorate_stage(world: &World<Node>, _: &Names, stage: &mut Stage) {
        let config = world.config();
        // Of a single key everybody shows what they have.
        let shows = |node: &mut view::Node, stored: Option<Stored>| {
            if let Some(Stored { version, value }) = stored.filter(|_| config.keys == 1) {
                node.label = value.map_or_else(|| "deleted".to_owned(), |value| value.to_string());
                node.hue = hue(version.counter);
            }
        };
        for (id, node) in world.node_ids().zip(&mut stage.nodes) {
            node.small = id.0 >= config.n;
            match world.node(id) {
                Some(Node::Replica(replica)) if id.0 < config.n => {
                    node.role = "replica".into();
                    node.label = format!("{} keys", replica.table.len());
                    shows(node, replica.table.get(&1).copied());
                }
                Some(Node::Replica(spare)) => {
                    node.role = "spare".into();
                    let count = spare.hints.len();
                    if count > 0 {
                        node.label = format!("{count} hint{}", if count == 1 { "" } else { "s" });
                    }
                }
                Some(Node::Client(client)) => {
                    node.role = "client".into();
                    match client.op() {
                        Some(Op::Write(_, value)) => node.label = format!("writes {value}"),
                        Some(Op::Read(_)) => node.label = "reads".into(),
                        Some(Op::Delete(_)) => node.label = "deletes".into(),
                        None => client.last.into_iter().for_each(|(_, stored)| shows(node, stored)),
                    }
                }
                None => {}
            }
        }
        // Clients do not talk to each other, and neither do spare servers.
        let kind = |place: usize| match place as u32 {
            place if place < config.n => 0,
            place if place < config.servers() => 1,
            _ => 2,
        };
        stage.links.retain(|link| kind(link.a) == 0 || kind(link.a) != kind(link.b));
        // Spare servers are out of sight until somebody needs them.
        hide_idle_links(stage, &|a, b| kind(a) == 1 || kind(b) == 1);
        // There are so many links that strong ones would hide the messages.
        stage.links.iter_mut().for_each(|link| link.quiet = true);
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        let of = |stored: &Stored| hue(stored.version.counter);
        match msg {
            Msg::Read { .. } | Msg::Restore => (MessageShape::Triangle, None),
            Msg::Answer { stored, .. } => (MessageShape::Diamond, stored.as_ref().and_then(of)),
            Msg::Store { stored, .. } | Msg::Hint { stored, .. } => (MessageShape::Circle, of(stored)),
            Msg::Ack { .. } => (MessageShape::Ring, None),
            Msg::Compare(_) | Msg::Keys { .. } | Msg::Copy(_) => (MessageShape::Square, None),
        }
    }

    /// Of a server its `values` by key (null for a tombstone) with their `versions`, and for whom it keeps how many `hints`; of a
    /// client what it does (`current`), and the `value` that it has read or written last.
    fn detail(node: &Node, names: &Names) -> Value {
        match node {
            Node::Replica(replica) => {
                let of = |what: fn(&Stored) -> Value| -> Map<String, Value> {
                    replica.table.iter().map(|(key, stored)| (format!("k{key}"), what(stored))).collect()
                };
                let hints = replica.hints.keys().map(|(replica, key)| format!("k{key} for {}", names.of(*replica)));
                json!({
                    "values": of(|stored| json!(stored.value)),
                    "versions": of(|stored| json!(stored.version.counter)),
                    "hints": hints.collect::<Vec<_>>(),
                })
            }
            Node::Client(client) => json!({
                "current": client.op().map(|op| op.name()),
                "value": client.last.map(|(_, stored)| words::value(stored.and_then(|stored| stored.value))),
            }),
        }
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        words::narrate(record, names).counted(("message", "messages"))
    }

    fn metrics(oracle: &QuorumOracle) -> Vec<u64> {
        oracle.metrics().values()
    }

    fn opening_us(world: &World<Node>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::Request)
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneAsk) -> Pane {
        if id == panes::REPLICAS.id {
            panes::replicas(look)
        } else {
            history::pane(&panes::transcript(look), look.world.time_us())
        }
    }

    fn transcript(look: LabContext<'_, Self>) -> Option<Transcript> {
        Some(panes::transcript(look))
    }
}

/// Replicas on a circle, clients at the left and spare servers at the right, both from the bottom up.
fn places(config: &Config) -> Vec<layout::Point> {
    let circle = layout::circle(config.n as usize).into_iter();
    let replicas =
        circle.map(|layout::Point { x, y }| layout::Point { x: 335 + (x - 320) * 4 / 5, y: 290 + (y - 300) * 4 / 5 });
    let column = |x: i32, count: u32| (0..count as i32).map(move |place| layout::Point { x, y: 525 - 95 * place });
    replicas.chain(column(595, config.spares)).chain(column(50, config.clients)).collect()
}

#[cfg(test)]
mod tests;
