//! Leader election with leases, as a lab.

use lab::prelude::*;

use super::client_model::ElectionClients;
use super::oracle::{ElectionMetrics, ElectionOracle, VACANT_TTLS};
use super::purposes::PURPOSES;
use super::scene::ElectionScene;
use super::{Bugs, Config, DRIFT_PPM_MAX, Msg, Node, Note, Op, panes, words};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry::of::<ElectionLab>(&INFO);

/// The times for which the scene shows an event.
pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "lease-election",
    revision: 2,
    title: "Leader election with leases",
    listing: ListingInfo {
        family: "Consensus and leadership",
        summary: "Servers line up at a registry, and the first one holds the lease. Then a paused leader wakes up and writes.",
        topics: &[
            "leader election",
            "lease",
            "session",
            "ephemeral node",
            "watch",
            "herd effect",
            "fencing token",
            "zombie leader",
            "stale write",
            "split brain",
            "GC pause",
            "ZooKeeper",
            "etcd",
            "Consul",
            "Chubby",
        ],
        aliases: &["zookeeper-election", "etcd-election"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("A leader steps down before its session can expire, and the database rejects old tokens."),
        bug(Bugs::NO_FENCING).ignoring(&["fencing"]),
        bug(Bugs::TRUSTS_LOCAL_CLOCK),
        bug(Bugs::IGNORES_SESSION_LOSS),
    ],
    params: &[
        param(Config::NODES),
        param(Config::TTL_MS),
        param(Config::FENCING),
        param(Config::WATCH_ALL),
        LATENCY.by_default_range(30, 50),
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[
        op("resign", "Resign", "A leader or candidate closes its session and leaves the queue."),
        op("campaign", "Campaign", "A node that has resigned opens a new session and joins the back of the queue."),
    ],
    metrics: ElectionMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Pause the leader.",
            "It has to keep renewing its lease. Freeze it, as a long garbage collection would.",
        ),
        actions: &[action("Pause the leader", || vec![cmd::pause(cmd::LEADER)])],
        hints: &[
            hint(
                Predicate::Given("pause"),
                "{who} is paused.",
                "Watch the countdown. When the lease expires, the registry wakes the next in line.",
            ),
            hint(
                Predicate::Note("takeover"),
                "{new} takes over.",
                "{old} has no idea. It still has token {old#}, and was just about to write.",
            )
            .with_actions(&[action("Wake the old leader", || vec![cmd::resume(cmd::OLD_LEADER)])]),
            hint(
                Predicate::Note("fenced"),
                "The stale write is rejected.",
                "The election could not stop it, but the fencing token did. Now try a planned handover.",
            )
            .with_actions(&[action("Let the leader resign", || vec![cmd::request(cmd::LEADER, Op::Resign)])]),
            hint(
                Predicate::Note("elected"),
                "{who} was next in line.",
                "When a leader resigns, nobody has to wait for its lease to expire.",
            )
            .leads_to("the-old-leader-wakes-up"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        // Messages are slow enough to read.
        settings: &[("latency-ms", "200..210")],
        speed: 0.33,
        lenses: &[LensKind::Pane(&panes::QUEUE), LensKind::Pane(&panes::LEADERS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&panes::QUEUE), LensKind::Pane(&panes::LEADERS)],
        roles: Some(&Roles {
            holder: "leader",
            holds: "",
            seeker: "candidate",
            seeks: "waits",
            number: "token",
            turning: "Election",
        }),
        ..Capabilities::DEFAULT
    },
};

pub(super) struct ElectionLab;

/// The usual faults are too short to outlast a session, so sweeps add open-ended ones, and let candidates come and go.
fn disturb(stream: &mut Stream, nodes: u32) -> Command<Op> {
    let registry = NodeId(nodes - 2);
    let node = NodeId(stream.range(0, u64::from(registry.0) - 1) as u32);
    match stream.range(0, 9) {
        0 => Command::Pause(node),
        1 | 2 => Command::Resume(node),
        3 => Command::Cut { from: node, to: registry, both: true },
        4 => Command::Heal { from: node, to: registry, both: true },
        5 => Command::Clock { node, offset_us: stream.range(0, 4_000_000) as i64 - 2_000_000, drift_ppm: 0 },
        6 => Command::Request { node, op: Op::Resign },
        _ => Command::Request { node, op: Op::Campaign },
    }
}

impl Lab for ElectionLab {
    type Protocol = Node;
    type Oracle = ElectionOracle;
    type Clients = ElectionClients;

    lab::derived!(narrate, metrics_field);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers(config.candidates).and("reg").and("db");
        let last = config.candidates as i32 - 1;
        let places = match config.candidates {
            // In a row, the link from the middle one would cross the words below it.
            3 => vec![(320, 140), (320, 310), (320, 490), (100, 310), (540, 310)],
            _ => (0..=last).map(|place| (100 + 440 * place / last, 310)).chain([(320, 130), (320, 490)]).collect(),
        };
        let layout = places.into_iter().map(|(x, y)| layout::Position { x, y }).collect();
        let (ttl_us, oracle) = (config.ttl_us, ElectionOracle::new(names.clone()));
        let chaos_us = 5 * ttl_us;
        Setup {
            fault_model: FaultModel {
                interval_us: ttl_us / 3,
                drift_ppm_max: DRIFT_PPM_MAX,
                ..FaultModel::of(&FaultKind::ALL, chaos_us, (VACANT_TTLS + 1) * ttl_us)
            },
            planned_ops: vec![PlannedOps {
                interval_us: ttl_us / 16,
                until_us: chaos_us,
                swarm: false,
                next: |stream, nodes| Some(disturb(stream, nodes)),
            }],
            ..Setup::new(names, config, oracle, layout)
        }
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        run.config::<Config>().fencing
    }

    fn uses_link(world: &World<Node>, link: LinkContext<'_>) -> bool {
        let [a, b] = link.ids;
        world.config().is_candidate(a) != world.config().is_candidate(b)
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(ElectionScene::new(&run.config()))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match *msg {
            Msg::KeepAlive { .. } => (MessageShape::Triangle, None),
            Msg::Renewed { place, .. } => (MessageShape::Ring, hue(place.token)),
            Msg::WatchFired => (MessageShape::Diamond, None),
            Msg::Write(token) => (MessageShape::Circle, hue(token)),
            Msg::SessionGone(_) | Msg::Resign(_) | Msg::Rejected(_) => (MessageShape::Square, None),
        }
    }

    /// For a candidate: its `token`, and whom it waits `behind`. For the registry: the `queue`. For the database: the `token` of
    /// its data, and the `highest` that it has seen.
    fn detail(node: &Node, names: &Names) -> Value {
        match node {
            Node::Candidate(candidate) => {
                let place = candidate.session.and_then(|session| session.place);
                let behind = place.and_then(|place| place.behind).map(|ahead| names.of(ahead));
                json!({"token": place.map(|place| place.token), "behind": behind})
            }
            Node::Registry(registry) => {
                json!({"queue": registry.queue.iter().map(|key| names.of(key.owner)).collect::<Vec<_>>()})
            }
            Node::Database(data) => json!({"token": data.written, "highest": data.highest}),
        }
    }

    fn role_change(note: &Note) -> Option<RoleChange> {
        match *note {
            Note::Elected(token) => Some(RoleChange::Holds(token)),
            Note::Resigned | Note::SteppedDown => Some(RoleChange::Ends),
            _ => None,
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let number = context.oracle.metrics.stale_writes_applied;
        (number > 0).then(|| count(number as usize, "stale write") + " applied")
    }

    /// Opens once there is a leader and its first write has arrived.
    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        let config = world.config();
        let way_us = world.longest_way_us(NodeId(0), config.registry());
        (3 * way_us + config.write_us() + 50_000).clamp(400_000, 2_000_000)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        match (request.reply, request.op) {
            (Some(false), Op::Campaign) => RequestOutcome::Refused("only a candidate without a session can campaign"),
            (Some(false), Op::Resign) => RequestOutcome::Refused("only a candidate with a session can resign"),
            _ => request.accepted(),
        }
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == panes::QUEUE.id { panes::queue(look) } else { panes::leaders(look) }
    }
}

#[cfg(test)]
mod tests;
