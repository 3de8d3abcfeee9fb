//! The bully and ring elections, as a lab.

use lab::input::identifiers::{IDENTIFIER_MAX, IdentifierInfo, Numbering};
use lab::input::params::Settings;
use lab::prelude::*;

use super::client_model::Followers;
use super::oracle::{ElectionMetrics, ElectionOracle, bounds, recovery_us};
use super::purposes::PURPOSES;
use super::scene::ElectionScene;
use super::{Algorithm, Bugs, Config, Node, Note, Numbers, Op, Order, panes, words};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry::of::<ElectionLab>(&INFO);

pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "classic-election",
    title: "Bully and ring elections",
    listing: ListingInfo {
        family: "Consensus and leadership",
        summary: "The highest number leads. Nobody counts votes, so each side of a partition obeys its own leader.",
        topics: &[
            "bully algorithm",
            "Garcia-Molina",
            "Chang and Roberts",
            "coordinator",
            "leader election",
            "split brain",
        ],
        aliases: &["bully", "chang-roberts", "ring-election"],
        alias_settings: &[
            ("bully", &[("algorithm", "bully")]),
            ("chang-roberts", &[("algorithm", "ring")]),
            ("ring-election", &[("algorithm", "ring")]),
        ],
    },
    variants: &[
        correct("The highest running node leads, as long as silence means a crash."),
        bug(Bugs::IGNORES_ANSWERS),
        bug(Bugs::NEVER_STEPS_DOWN),
        bug(Bugs::FORWARDS_EVERY_NUMBER).with(&[("algorithm", Setting::number(Algorithm::Ring as u64))]),
    ],
    params: &[
        param(Config::ALGORITHM),
        param(Config::NODES),
        param(Config::ORDER),
        param(Config::TIMEOUT_MS),
        LATENCY.by_default_range(25, 35),
        params::IN_ORDER.by_default(1),
        param(Config::ASK_LEADER),
    ],
    ops: &[op("elect", "Start an election", "The node acts as if the leader’s heartbeats had stopped.")],
    metrics: ElectionMetrics::IDS,
    guide: GuideInfo {
        prompt: ("Bully or ring, the highest number leads.", "Draw a line to split the network. Who leads?"),
        actions: &[action("Partition", || vec![cmd::partition_around(cmd::LEADER, minority_with)])],
        hints: &[
            hint(
                Predicate::CutOff,
                "{who} is cut off from the majority.",
                "Silence starts an election. Bully asks every higher node; Ring asks the next one.",
            )
            .allowing(&["cut"]),
            hint(
                Predicate::InCharge(2),
                "Each side has a leader.",
                "Silence looks like a crash, and nobody counts a majority.",
            )
            .allowing(&["heal"])
            .with_actions(&[action("Heal", || vec![cmd::heal_all()])]),
            hint(
                Predicate::InCharge(1),
                "The higher number wins.",
                "But nothing undoes what the two leaders did meanwhile. Now try the other algorithm.",
            )
            .leads_to("bully-explained"),
        ],
        prompt_allows: &["cut", "partition"],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        speed: 0.1,
        lenses: &[LensKind::Pane(&panes::LEADERS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        speed: 0.1,
        phrases: &[Phrase::new("start election|call election|time out|notice", "elect")],
        events: &[("step down|steps down|stepped down", "stepped-down")],
        states: &[("coordinator", "leader")],
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&panes::LEADERS)],
        roles: Some(&Roles {
            holder: "leader",
            holds: "",
            seeker: "candidate",
            seeks: "campaigns",
            number: "number",
            turning: "Election",
        }),
        identifiers: Some(&IdentifierInfo {
            title: "The nodes’ numbers, in the order of the ring",
            limited_by: None,
            numbering,
        }),
        ..Capabilities::DEFAULT
    },
    ..LabInfo::BASE
};

fn config_of(run: RunConfig<'_>) -> Config {
    let config = Config { bugs: run.bugs(), ..run.config() };
    Config { numbers: Numbers::new(run.identifiers(), config.nodes), ..config }
}

fn numbering(settings: &Settings) -> Numbering {
    let config = config_of(RunConfig::new(&INFO, &INFO.variants[0], settings));
    Numbering { by_node: config.numbers.by_node, max: IDENTIFIER_MAX }
}

/// Places the nodes so that messages travel clockwise.
fn ring_layout(config: &Config) -> Vec<layout::Position> {
    let mut circle = layout::circle(config.nodes as usize);
    if config.order == Order::Descending {
        circle.reverse();
    }
    config.members().map(|node| circle[config.numbers.place(node)]).collect()
}

/// Returns the largest minority of `leader` and the nodes just below it.
fn minority_with(leader: NodeId, names: &Names) -> Vec<NodeId> {
    (0..=leader.0).rev().take((names.len() - 1) / 2).map(NodeId).collect()
}

/// The usual crashes are mostly too short for an election, so sweeps add lasting ones among the higher nodes.
fn disturb(stream: &mut Stream, nodes: u32) -> Command<Op> {
    let last = u64::from(nodes) - 1;
    match stream.range(0, 3) {
        0 => Command::Crash(NodeId(nodes - 1)),
        1 => Command::Crash(NodeId(stream.range(last / 2 + 1, last) as u32)),
        _ => Command::Request { node: NodeId(stream.range(0, last) as u32), op: Op::Elect },
    }
}

pub(super) struct ElectionLab;

impl Lab for ElectionLab {
    type Protocol = Node;
    type Oracle = ElectionOracle;
    type Clients = Followers;

    lab::derived!(detail, message_look, narrate, metrics_field);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = config_of(run);
        let names = check::Names::servers(config.nodes);
        let layout = ring_layout(&config);
        let (timeout_us, oracle) = (config.timeout_us, ElectionOracle::new(names.clone()));
        let chaos_us = 12 * timeout_us;
        Setup {
            // Faults are sparse, so that many elections happen while One Leader is promised.
            fault_model: FaultModel {
                interval_us: 4 * timeout_us,
                ..FaultModel::of(&FaultKind::NO_DISKS, chaos_us, 2 * recovery_us(&config))
            },
            planned_ops: vec![PlannedOps {
                interval_us: timeout_us / 3,
                until_us: chaos_us,
                swarm: true,
                next: |stream, nodes| Some(disturb(stream, nodes)),
            }],
            ..Setup::new(names, config, oracle, layout)
        }
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        run.range_us(&LATENCY).1 <= bounds(&run.config()).way_us
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(ElectionScene::new(config_of(run).numbers))
    }

    fn role_change(note: &Note) -> Option<RoleChange> {
        match *note {
            Note::BecameLeader(node) => Some(RoleChange::Holds(node.number)),
            Note::BecameCandidate(node) => Some(RoleChange::Seeks(node.number)),
            Note::SteppedDown | Note::Follows(_) => Some(RoleChange::Ends),
            _ => None,
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let leaders = context.oracle.leaders.len();
        (leaders > 1).then(|| format!("{leaders} leaders at once"))
    }

    /// Opens with the first heartbeats on their way.
    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        world.config().round_trip_us() + 10_000
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        if request.world.config().is_member(request.node) {
            request.unless_ignored("it is already in an election")
        } else {
            request.unless_ignored("it was added later, so it has no number and takes no part")
        }
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::leaders(context)
    }
}

#[cfg(test)]
mod tests;
