//! The lab: its settings, operations and hints.

mod answers;
mod panes;
mod purposes;
mod reasons;
mod ring_state;
mod scene;
#[cfg(test)]
mod tests;
mod words;

use std::any::Any;

use lab::info::scenario::OwnerOf;
use lab::input::identifiers::{IdentifierInfo, Numbering};
use lab::input::params::Settings;
use lab::prelude::*;

use self::purposes::{LOOK_UP, PURPOSES};
use super::client_model::ChordClients;
use super::oracle::{ChordMetrics, ChordOracle, timely_bounds};
use super::{Bugs, Config, IdSpace, Node, Op};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry::of::<ChordLab>(&INFO);

/// Peers are far apart.
const PEER_LATENCY: ParamInfo = ParamInfo { default: Setting { low: 40, high: 50 }, ..LATENCY };

/// Whether dragging a node on the stage requests `rejoin`.
const DRAGGABLE: ParamInfo = display_option("draggable", "A drag changes a node’s identifier", false);

static INFO: LabInfo = LabInfo {
    id: "chord",
    title: "Chord",
    listing: ListingInfo {
        family: "Partitioning",
        summary: "In this distributed hash table each node knows only a few others, yet finds any key in a logarithmic number of hops.",
        topics: &["finger table", "peer-to-peer", "P2P", "overlay network", "successor list", "stabilization", "churn"],
        aliases: &["dht", "distributed-hash-table"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Zave's version: a node copies whole successor lists, and only from nodes that have just answered."),
        bug(Bugs::JOINS_WITH_ONE_SUCCESSOR),
        bug(Bugs::ADOPTS_DEAD_SUCCESSOR),
        bug(Bugs::KEEPS_DEAD_PREDECESSOR),
    ],
    params: &[
        param(Config::NODES),
        param(Config::BITS),
        param(Config::SUCCESSORS),
        param(Config::FINGERS),
        param(Config::STABILIZE_MS),
        param(Config::TIMEOUT_MS),
        param(Config::LOOKUP_MS),
        PEER_LATENCY,
        DRAGGABLE,
    ],
    ops: &[
        op("lookup", "Look up", "Finds the owner of a key, modulo the size of the ring.")
            .says("look up key {0}")
            .with(&[ops::number("Key", 54, (0, 65_535))]),
        op("rejoin", "Move", "Leaves the ring, and joins it with another identifier.")
            .says("move to identifier {0}")
            .with(&[ops::number("Identifier", 30, (0, 65_535))]),
    ],
    metrics: ChordMetrics::IDS,
    guide: GuideInfo {
        prompt: ("No node knows the whole ring. Who owns key 54?", "A key belongs to the next node clockwise."),
        actions: &[LOOK_UP],
        hints: &[
            hint(
                Predicate::Note("found"),
                "Fingers at least halve the distance with each hop.",
                "On the opening ring, key 54 belongs to Node 56. How does a new node get in?",
            )
            .allowing(&["lookup", "add-node"])
            .with_actions(&[action("Add a server", || vec![cmd::with_next_node(cmd::add_node)])
                .then_watch("It looks up its own identifier to find its place.")]),
            hint(
                Predicate::Note("new-successor"),
                "{who} found the new node by stabilizing.",
                "Each node keeps asking its successor who comes before it. Now split the network.",
            )
            .allowing(&["lookup"])
            .with_actions(&[action("Split the network", || vec![cmd::partition_around("n1", every_other_node)])]),
            hint(
                Predicate::Note("predecessor-replaced"),
                "Each side takes the other for dead.",
                "Wait until each has closed a ring of its own. Will healing merge them?",
            )
            .allowing(&["lookup"])
            .with_actions(&[action("Heal the network", || vec![cmd::heal_all()])]),
            hint(
                Predicate::Given("heal-all"),
                "Rings that have forgotten each other never merge.",
                "Only after a short split can a leftover pointer still pull them together.",
            )
            .once(Predicate::finding("separate-rings"))
            .allowing(&["lookup"])
            .leads_to("chord-explained"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("draggable", "on")],
        speed: 0.1,
        lenses: &[LensKind::Pane(&panes::POINTERS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        speed: 0.1,
        traffic: &["lookup-ms"],
        nouns: "key",
        phrases: &[Phrase::new("look-up|find|locate|get", "lookup")],
        events: &[
            ("join|joins|joined", "joined"),
            ("answer|answers", "found"),
            ("repair|repairs", "predecessor-replaced"),
            ("stabilization|stabilisation", "new-successor|predecessor-replaced"),
        ],
        round_us: 400_000,
        states: &[("joining", "starting")],
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&panes::POINTERS)],
        identifiers: Some(&IdentifierInfo {
            title: "The nodes’ identifiers, then those of added nodes",
            limited_by: Some(Config::BITS.key),
            numbering,
        }),
        forgets_on_restart: true,
        ..Capabilities::DEFAULT
    },
    ..LabInfo::BASE
};

/// Identifiers are hashes, so the sides of a real partition are interleaved on the ring.
fn every_other_node(_: NodeId, names: &Names) -> Vec<NodeId> {
    (0..names.len() as u32).step_by(2).map(NodeId).collect()
}

/// A sweep injects faults for `CHAOS_US`, then restarts every node and runs for `CALM_US` more. A restart is a join.
const CHAOS_US: u64 = 3_000_000;
const CALM_US: u64 = 4_000_000;
const TOLERATED: [FaultKind; 3] = [FaultKind::Crash, FaultKind::DuplicateMessage, FaultKind::ClockDrift];

const RANDOM_LOOKUPS: PlannedOps<Op> = PlannedOps {
    interval_us: 100_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |random, nodes| {
        let node = NodeId(random.range(0, u64::from(nodes) - 1) as u32);
        Some(Command::Request { node, op: Op::Lookup(random.range(0, 65_535) as u32) })
    },
};

/// Adds a machine in some runs. The interval is so long that no run adds it twice.
const NEW_MACHINE: PlannedOps<Op> = PlannedOps {
    interval_us: 4 * CHAOS_US,
    until_us: CHAOS_US,
    swarm: false,
    next: |_, nodes| Some(Command::AddNode(NodeId(nodes))),
};

/// The run's configuration, with enough identifiers for the nodes, and lists that are shorter than the first ring.
fn config_of(run: RunConfig<'_>) -> Config {
    let mut config = Config { bugs: run.bugs(), ..run.config() };
    config.bits = config.bits.max(config.nodes.next_power_of_two().ilog2());
    config.successors = config.successors.min(config.nodes - 1);
    let space = IdSpace::new(config.bits, config.nodes).with_chosen(run.identifiers(), config.nodes);
    Config { space, ..config }
}

fn numbering(settings: &Settings) -> Numbering {
    let space = config_of(RunConfig::new(&INFO, &INFO.variants[0], settings)).space;
    Numbering { by_node: space.first(u32::MAX).to_vec(), max: space.size - 1 }
}

pub(super) struct ChordLab;

impl Lab for ChordLab {
    type Protocol = Node;
    type Oracle = ChordOracle;
    type Clients = ChordClients;

    lab::derived!(detail, message_look, narrate, metrics_field);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = config_of(run);
        let (names, places) = (check::Names::servers(config.nodes), layout::circle(config.nodes as usize));
        let oracle = ChordOracle::new(&config, names.clone());
        Setup {
            fault_model: FaultModel { interval_us: 200_000, ..FaultModel::of(&TOLERATED, CHAOS_US, CALM_US) },
            planned_ops: vec![RANDOM_LOOKUPS, NEW_MACHINE],
            ..Setup::new(names, config, oracle, places)
        }
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        run.range_us(&PEER_LATENCY).1 <= timely_bounds(&run.config()).way_us
    }

    fn uses_link(world: &World<Node>, link: LinkContext<'_>) -> bool {
        let space = &world.config().space;
        let successor =
            |machine| world.node(machine).and_then(|node| node.directory.address(*node.successors.first()?, space));
        let [a, b] = link.ids;
        link.is_cut
            || world.link_held_by_command(a, b)
            || world.link_held_by_command(b, a)
            || successor(a) == Some(b)
            || successor(b) == Some(a)
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(scene::ChordScene::new(config_of(run).space))
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        match (request.reply, request.op) {
            (Some(None), Op::Rejoin(_)) => RequestOutcome::Refused("the ring has no identifier left for it"),
            (Some(None), _) if request.is_ignored() => RequestOutcome::Refused("it has not joined the ring yet"),
            (Some(None), _) if request.is_first => RequestOutcome::Refused("too many lookups are in progress"),
            (Some(None), _) => RequestOutcome::Unknown("the lookup did not reach the key’s owner"),
            _ => request.accepted(),
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let rings = context.oracle.rings.len();
        (rings > 1).then(|| format!("{rings} separate rings"))
    }

    fn opening_us(_: LabContext<'_, Self>) -> u64 {
        // The background lookups are in full swing by then.
        2_000_000
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::pointers(context)
    }

    fn query(question: &dyn Any, context: LabContext<'_, Self>) -> Option<Box<dyn Any>> {
        if let Some(NumbersOf::Fingers(node)) = question.downcast_ref() {
            let known = context.world.node(*node)?.fingers.iter().map(|finger| finger.map(u64::from));
            return Some(Box::new(known.collect::<Option<Vec<u64>>>()?));
        }
        let OwnerOf(key) = question.downcast_ref()?;
        Some(Box::new(owner_of(*key, context.world)?))
    }
}

/// The first member at or after a key, among those that are up. A paused member keeps its keys.
fn owner_of(key: u64, world: &World<Node>) -> Option<NodeId> {
    let space = &world.config().space;
    let key = (key % u64::from(space.size)) as u32;
    let members =
        world.node_ids().filter_map(|machine| Some((machine, world.node(machine).filter(|it| it.is_member())?)));
    members.min_by_key(|(_, node)| space.distance(key, node.id)).map(|(machine, _)| machine)
}
