//! Defines the gossip lab: its catalog entry, its setup and its hints.

use lab::prelude::*;

use super::oracle::{GossipMetrics, GossipOracle};
use super::purposes::PURPOSES;
use super::scene::{GossipScene, RUMOR_SETTLED};
use super::swim::MemberState;
use super::words::{self, version_name};
use super::{Bugs, Config, GossipKind, Msg, Node, Op, StopRule, Timer, Topology, Version, panes};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<GossipLab>(&INFO);

/// How long callouts and key moments last in the scene.
pub(super) const PACE: Pace = Pace::of(&INFO);

/// The commands that the user may give at any step without leaving the guide.
const RUMORS_AND_CUTS: &[&str] = &["write", "cut", "partition", "heal", "heal-all"];

/// The scene has no callout while a rumor spreads, and reports the outcome once it has reached every node or died out.
const RUMOR_HAS_SETTLED: Predicate = Predicate::finding(RUMOR_SETTLED);

static INFO: LabInfo = LabInfo {
    id: "gossip",
    title: "Gossip protocols",
    listing: ListingInfo {
        family: "Replication",
        summary: "Each node tells a random peer, and a rumor spreads in a few rounds. Anti-entropy reaches the nodes it missed.",
        topics: &[
            "epidemic algorithms",
            "rumour mongering",
            "rumor mongering",
            "anti-entropy",
            "push-pull",
            "fan-out",
            "SWIM",
            "membership",
            "failure detector",
            "last writer wins",
            "eventual consistency",
            "Cassandra",
            "Consul",
            "Serf",
            "Redis Cluster",
            "Demers",
        ],
        aliases: &["epidemic", "swim"],
        alias_settings: &[("swim", &[("swim", "on")])],
    },
    variants: &[
        correct(
            "The newer version always wins, no node holds a lock during a call, and a suspected node can refute it.",
        ),
        VariantInfo {
            id: "rumour-without-anti-entropy",
            title: "rumors without anti-entropy",
            summary: "A node stops spreading a rumor once it tells a peer that already knows. That saves messages, but misses some nodes.",
            kind: lab::VariantKind::Cost,
            overrides: &[
                ("nodes", Setting::number(100)),
                ("rumour", Setting::number(StopRule::Coin as u64)),
                ("k", Setting::number(1)),
                ("anti-entropy-every-ms", Setting::number(0)),
            ],
            flaw: &["anti-entropy-every-ms"],
            ignored: &[],
        },
        bug(Bugs::BLIND_OVERWRITE),
        bug(Bugs::HOLDS_LOCK_WHILE_CALLING).with(&[("latency-ms", Setting { low: 300, high: 500 })]),
        bug(Bugs::NO_SUSPICION).with(&[("swim", Setting::number(1))]),
    ],
    params: &[
        param(Config::NODES),
        param(Config::TOPOLOGY),
        param(Config::MODE),
        param(Config::FANOUT),
        param(Config::GOSSIP_EVERY_MS),
        param(Config::SYNCHRONOUS),
        param(Config::RUMOUR),
        param(Config::K),
        param(Config::FEEDBACK),
        param(Config::ANTI_ENTROPY_EVERY_MS),
        param(Config::SWIM),
        param(Config::PROBE_EVERY_MS),
        LATENCY,
        DISTANCE,
        param(Config::QUIET_START),
    ],
    ops: &[
        op("write", "Start a rumor", "Writes a new value at this node."),
        op("gossip", "Gossip now", "Contacts a peer right away.")
            .says("gossip with {0}")
            .with(&[ops::node("Peer", "n2")]),
    ],
    metrics: GossipMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Gossip spreads news without a central server.",
            "Each round, every node that knows tells a random peer. Will all hear it?",
        ),
        actions: &[action("Start a rumor", || vec![cmd::request(cmd::NodeRef::SelectedOr("n4"), Op::Write)])
            .then_watch("Colored nodes have heard it. Each passes it on, until it meets a peer that already knew.")],
        hints: &[
            hint(
                Predicate::Given("write"),
                "The rumor has stopped spreading.",
                "Nodes go quiet once a peer already knew. That saves messages, but can leave some out.",
            )
            .once(RUMOR_HAS_SETTLED)
            .allowing(RUMORS_AND_CUTS)
            .with_actions(&[action("Tell 3 peers per round", || {
                // The setting triggers the next hint, so it comes last. Otherwise the old rumor would count as evidence.
                vec![cmd::request(cmd::TRIGGERING_NODE, Op::Write), cmd::set(Config::FANOUT, 3)]
            })
            .then_watch("A second rumor is out, in a new color. Each node now tells three peers per round.")]),
            hint(
                Predicate::Given("fanout"),
                "More peers per round spread a rumor faster.",
                "It can still miss a node. To repair that, nodes can regularly compare what they know.",
            )
            .once(RUMOR_HAS_SETTLED)
            .allowing(RUMORS_AND_CUTS)
            .with_actions(&[action("Compare regularly", || vec![cmd::set(Config::ANTI_ENTROPY_EVERY_MS, 2_000)])
                .then_watch("Each node now asks a random peer what it knows. Watch those that missed the rumor.")]),
            hint(
                Predicate::Given("anti-entropy-every-ms"),
                "Regular comparing fills the gaps: anti-entropy.",
                "Rumors are fast but can miss nodes. Anti-entropy never stops, so it reaches them all.",
            )
            .once(RUMOR_HAS_SETTLED)
            .allowing(RUMORS_AND_CUTS)
            .leads_to("the-newest-value-dies-out"),
        ],
        prompt_allows: RUMORS_AND_CUTS,
        purposes: PURPOSES,
        workload: Some(action("Start a rumor", || vec![cmd::request("n2", Op::Write)])),
        holds_back: &[("quiet-start", "off")],
    },
    opening: OpeningInfo {
        settings: &[
            ("nodes", "100"),
            ("rumour", "coin"),
            ("synchronous", "on"),
            ("gossip-every-ms", "400"),
            ("latency-ms", "174..192"),
            ("quiet-start", "on"),
        ],
        speed: 1.0,
        lenses: &[LensKind::Pane(&panes::SPREAD), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&panes::SPREAD), LensKind::Pane(&panes::NODES)],
        ..Capabilities::DEFAULT
    },
    ..LabInfo::BASE
};

/// The duration of a sweep's fault phase, in µs.
const CHAOS_US: u64 = 15_000_000;
/// The maximum duration of the calm phase after the faults, in µs.
const CALM_MAX_US: u64 = 1_000_000_000;

/// The writes of a sweep, at random nodes.
const WRITES: PlannedOps<Op> = PlannedOps {
    interval_us: 2_000_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream, nodes| {
        let node = NodeId(stream.range(0, u64::from(nodes.max(1)) - 1) as u32);
        Some(Command::Request { node, op: Op::Write })
    },
};

/// The smallest cluster that is drawn as a crowd: small circles without labels.
pub(super) const CROWD_MIN: u32 = 13;
/// The largest full mesh that is laid out on a circle. A larger mesh is laid out as a grid.
const CIRCLE_MAX: u32 = 32;

/// The horizontal and vertical distance between nodes of the grid, in stage units.
fn spacing(config: &Config) -> (u32, u32) {
    let columns = config.columns().max(2);
    let rows = config.nodes.div_ceil(columns).max(2);
    ((560 / (columns - 1)).min(250), (460 / (rows - 1)).min(250))
}

fn is_circle(config: &Config) -> bool {
    config.topology == Topology::Complete && config.nodes <= CIRCLE_MAX
}

fn positions(config: &Config) -> Vec<layout::Position> {
    if is_circle(config) {
        return layout::circle(config.nodes as usize);
    }

    let (across, down) = spacing(config);
    let columns = config.columns();
    let rows = config.nodes.div_ceil(columns);
    let left = 320 - (columns - 1) * across / 2;
    let top = 325 - (rows - 1) * down / 2;

    let position = |node| {
        let (column, row) = config.grid_position(NodeId(node));
        layout::Position { x: (left + column * across) as i32, y: (top + row * down) as i32 }
    };
    (0..config.nodes).map(position).collect()
}

/// The radius of a node in a crowd.
pub(super) fn radius(config: &Config) -> u32 {
    let (across, down) = spacing(config);
    (across.min(down) / 2 - 1).min(if is_circle(config) { 18 } else { 23 })
}

/// A value's hue. Values that circulate at the same time usually get different hues.
pub(super) fn version_hue(version: Version) -> Option<u32> {
    Some(((version.number % 7 * 3 + u64::from(version.by.0)) % u64::from(shapes::HUES)) as u32)
}

pub(super) struct GossipLab;

impl Lab for GossipLab {
    type Protocol = Node;
    type Oracle = GossipOracle;
    type Clients = NoClients;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config: Config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers(config.nodes);
        let oracle = GossipOracle::new(names.clone(), config.round_us());
        let layout = positions(&config);

        // Long enough for every liveness deadline to pass.
        let limits = config.cluster_limits(run.range_us(&LATENCY).1);
        let calm_us = if config.swim { limits.accuracy_us } else { limits.convergence_us };
        let calm_us = calm_us.saturating_add(1_000_000).min(CALM_MAX_US);

        Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, calm_us),
            planned_ops: vec![WRITES],
            ..Setup::new(names, config, oracle, layout)
        }
    }

    fn uses_link(world: &World<Node>, link: LinkContext<'_>) -> bool {
        world.config().linked(link.ids[0], link.ids[1])
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(GossipScene::new(&run.config()))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Gossip { kind: GossipKind::Pull, .. } => (MessageShape::Triangle, None),
            Msg::Gossip { kind: GossipKind::Members, .. } => (MessageShape::Circle, None),
            Msg::Gossip { value, .. } => (MessageShape::Circle, value.and_then(version_hue)),
            Msg::News(value) => (MessageShape::Diamond, value.and_then(version_hue)),
            Msg::Feedback { .. } | Msg::Ack { .. } => (MessageShape::Ring, None),
            Msg::Probe { .. } | Msg::ProbeRequest(_) => (MessageShape::Triangle, None),
        }
    }

    /// The node's `value` and its `number`, whether it is `interested` in spreading it, and the members it lists as
    /// `dead`.
    fn detail(node: &Node, names: &Names) -> Value {
        let dead = (0..node.members.table().len() as u32).map(NodeId);
        let dead = dead.filter(|&member| node.members.entry(member).state == MemberState::Dead);
        json!({
            "value": node.value.map(|version| version_name(version, names)),
            "number": node.value.map_or(0, |version| version.number),
            "interested": node.hot,
            "dead": dead.map(|member| names.of(member)).collect::<Vec<_>>(),
        })
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let number = context.oracle.metrics().outranked_writes;
        (number > 0).then(|| count(number as usize, "write") + " outranked by an earlier one")
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, 500_000, |node, timer| node == NodeId(0) && timer == Timer::Gossip)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        // The protocol sends no replies.
        match request.op {
            Op::Gossip(peer) if !request.world.config().linked(request.node, *peer) => {
                RequestOutcome::Refused("it is not a neighbor of that node")
            }
            Op::Gossip(_) if request.is_ignored() => {
                RequestOutcome::Refused("it was still busy with its previous call")
            }
            Op::Gossip(_) | Op::Write => RequestOutcome::Accepted,
        }
    }

    fn pane(id: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == panes::NODES.id { panes::nodes(context) } else { panes::spread(context) }
    }
}
