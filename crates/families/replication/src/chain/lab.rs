//! Chain replication as a lab: the catalog entry, the setup and the stage.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::ChainClients;
use super::oracle::{ChainMetrics, ChainOracle};
use super::purposes::PURPOSES;
use super::scene::ChainScene;
use super::{Bugs, Config, Msg, Node, Op, Ret, Timer, View, panes, words};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<ChainLab>(&INFO);

/// The times for which the scene shows an event.
pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "chain",
    revision: 3,
    title: "Chain replication",
    listing: ListingInfo {
        family: "Replication",
        summary: "Writes enter at the head and commit at the tail, so reads from the tail are never stale. CRAQ lets every server answer them.",
        topics: &[
            "CRAQ",
            "head and tail",
            "strong consistency",
            "linearizable reads",
            "stale reads",
            "primary-backup",
            "failover",
            "fencing",
            "lease",
            "epoch",
            "configuration service",
            "van Renesse",
            "HyperDex",
            "FAWN",
            "Delta",
            "3FS",
        ],
        aliases: &["chain-replication", "craq"],
        alias_settings: &[("craq", &[("craq", "on")])],
    },
    variants: &[
        correct("A write commits when it reaches the tail, and reads return only committed versions."),
        bug(Bugs::READS_ANYWHERE).ignoring(&["craq"]),
        bug(Bugs::ACKS_AT_HEAD),
        bug(Bugs::NO_FENCING),
        bug(Bugs::UNSAVED_WRITES),
        bug(Bugs::LATE_VERSION_ANSWER).with(&[("craq", Setting::number(1)), ("clients", Setting::number(4))]),
    ],
    params: &[
        param(Config::NODES),
        param(Config::CLIENTS),
        param(Config::CRAQ),
        param(Config::REQUEST_EVERY_MS),
        param(Config::WRITE_PERCENT),
        param(Config::LEASE_MS),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[
        op("write", "Write", "A client sets x.")
            .says("write {0}")
            .with(&[ops::number("Value", 7, (-NUMBER_MAX, NUMBER_MAX))])
            .for_any_node(),
        op("read", "Read", "A client reads x.").for_any_node(),
    ],
    metrics: ChainMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "What if a server in the chain crashes?",
            "Writes enter at the head and commit at the tail. Until the ack returns, they are dirty.",
        ),
        actions: &[action("Crash Server D", || vec![cmd::crash("n4")])],
        hints: &[
            hint(
                Predicate::Given("crash"),
                "{who} is down. Watch the writes stall.",
                "The config service removes a silent server only after its lease has expired.",
            ),
            hint(
                Predicate::Note("new-chain"),
                "The config service cut out the dead server.",
                "No committed write was lost. Requests resume once everyone knows the new chain.",
            )
            .with_actions(&[action("Restart Server D", || vec![cmd::restart("n4")])
                .then_watch("Watch it catch up before it takes a place in the chain.")]),
            hint(
                Predicate::Note("joined"),
                "The server has rejoined as the tail.",
                "It copied the old tail first. Could the other servers share the reads?",
            )
            .with_actions(&[action("Turn on CRAQ", || vec![cmd::set(Config::CRAQ, true)])]),
            hint(
                Predicate::Given("craq"),
                "With CRAQ, every server answers reads.",
                "A clean server answers at once. A dirty one asks the tail which version is committed.",
            )
            .leads_to("last-and-never-late"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("latency-ms", "34..36"), ("write-percent", "60")],
        speed: 0.06,
        lenses: &[LensKind::Pane(&panes::VERSIONS), LensKind::Pane(&panes::EPOCHS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![
            LensKind::Pane(&panes::VERSIONS),
            LensKind::Pane(&panes::EPOCHS),
            LensKind::Pane(&HISTORY)
        ],
        ..Capabilities::DEFAULT
    },
};

/// With generated requests, the lab opens at this time, when the first writes are in the chain.
const OPENING_US: u64 = 475_000;
/// If the first request comes later, the lab opens this long before it.
const OPENING_LEAD_US: u64 = 5_000;

/// The time for which a sweep injects faults, and the quiet time after it.
const CHAOS_US: u64 = 4_000_000;
const CALM_US: u64 = 6_000_000;

/// The service, which is the last node, crashes and starts again.
const SERVICE_FAULTS: PlannedOps<Op> = PlannedOps {
    interval_us: 400_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream, nodes| {
        let service = NodeId(nodes.saturating_sub(1));
        Some(if stream.happens(300_000) { Command::Crash(service) } else { Command::Restart(service) })
    },
};

pub(super) struct ChainLab;

impl Lab for ChainLab {
    type Protocol = Node;
    type Oracle = ChainOracle;
    type Clients = ChainClients;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers_and_clients(config.servers, config.clients).and("cfg");
        let (oracle, layout) = (ChainOracle::new(names.clone(), &config), places(&config));
        let faults = FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US);
        Setup {
            fault_model: FaultModel { servers: config.servers, ..faults },
            planned_ops: vec![SERVICE_FAULTS],
            ..Setup::new(names, config, oracle, layout)
        }
    }

    fn uses_link(world: &World<Node>, link: LinkContext<'_>) -> bool {
        let (config, view) = (world.config(), newest_view(world));
        // Members talk to their neighbors, and other servers to the tail.
        let are_neighbors = |a: NodeId, b: NodeId| match (view.place(a), view.place(b)) {
            (Some(a), Some(b)) => a.abs_diff(b) == 1,
            (None, member) | (member, None) => member.is_some_and(|place| place + 1 == view.chain.len()),
        };
        let anywhere = config.craq || config.bugs.reads_anywhere;
        let is_used = match link.ids.map(|id| (id, (config.servers..=config.service().0).contains(&id.0))) {
            [(a, false), (b, false)] => are_neighbors(a, b),
            [(client, true), (server, false)] | [(server, false), (client, true)] => {
                client == config.service() || anywhere || [view.head(), view.tail()].contains(&Some(server))
            }
            [(_, true), (_, true)] => link.ids.contains(&config.service()),
        };
        // Clients ask the configuration service only when a request goes unanswered.
        let is_rare = link.a >= config.servers as usize && link.b == config.service().index();
        // A cut link stays, so that it can be healed.
        link.is_cut || is_used && (!is_rare || link.is_cut_or_busy())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Write { .. } | Msg::Read(_) | Msg::Copy(_) | Msg::WhichVersion { .. } | Msg::WhichView => {
                (MessageShape::Triangle, None)
            }
            Msg::Written { version, .. } | Msg::Value { version, .. } | Msg::Version { version, .. } => {
                (MessageShape::Diamond, hue(*version))
            }
            Msg::Refused(_) => (MessageShape::Square, None),
            Msg::Update { history, .. } => (MessageShape::Circle, hue(history.version())),
            Msg::Ack { version, .. } => (MessageShape::Ring, hue(*version)),
            Msg::Heartbeat { .. } => (MessageShape::Circle, None),
            Msg::View { .. } => (MessageShape::Ring, None),
        }
    }

    /// For a server: `epoch`, its newest `version` and the `value` of that, the version that is `clean`, and whether it has
    /// `joined` the chain. For a client: the `version` that it has written or read last, and how many requests are `waiting`.
    /// For the service: `epoch`, and the `chain` from head to tail.
    fn detail(node: &Node, names: &Names) -> Value {
        match node {
            Node::Server(server) => json!({
                "epoch": server.view.epoch,
                "version": server.history.version(),
                "value": server.history.newest().map(|write| write.value),
                "clean": server.history.clean_version(),
                "joined": server.joined,
            }),
            Node::Client(client) => json!({"version": client.version, "waiting": client.requests.waiting()}),
            Node::Service(service) => {
                let chain: Vec<&str> = service.view.chain.iter().map(|&node| names.of(node)).collect();
                json!({"epoch": service.view.epoch, "chain": chain})
            }
        }
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(ChainScene::new(&run.config()))
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        let first_us = before_first(world, OPENING_LEAD_US, |_, timer| timer == Timer::Request);
        if world.config().request_us > 0 { first_us.max(OPENING_US) } else { first_us }
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        match request.reply {
            Some(Ret::Refused) if matches!(request.state(), Some(Node::Client(_))) => {
                RequestOutcome::Refused(requests::QUEUE_FULL)
            }
            Some(Ret::Refused) => RequestOutcome::Refused(requests::NOT_A_CLIENT),
            _ => request.accepted(),
        }
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == HISTORY.id {
            history_pane::pane(&panes::transcript(look), look.world.time_us(), look.names)
        } else if id == panes::VERSIONS.id {
            panes::versions(look)
        } else {
            panes::epochs(look)
        }
    }

    fn transcript(look: LabContext<'_, Self>) -> Option<Transcript> {
        Some(panes::transcript(look))
    }
}

/// The positions that distances are measured between: the chain as an arch, the service above it, the clients below.
fn places(config: &Config) -> Vec<layout::Position> {
    let (last, clients) = (config.servers as i32 - 1, config.clients as i32);
    let server = |place: i32| {
        let aside = 2 * place - last;
        layout::Position { x: 80 + 480 * place / last, y: 222 + 118 * aside * aside / (last * last) }
    };
    let client = |place: i32| layout::Position { x: 320 + (2 * place - clients + 1) * 65, y: 510 };
    let places = (0..=last).map(server).chain((0..clients).map(client));
    places.chain([layout::Position { x: 320, y: 70 }]).collect()
}

/// The newest chain that any running node knows.
pub(super) fn newest_view(world: &World<Node>) -> View {
    let views = world.node_ids().filter_map(|id| match world.node(id)? {
        Node::Server(server) => Some(&server.view),
        Node::Client(client) => Some(&client.view),
        Node::Service(service) => Some(&service.view),
    });
    views.max_by_key(|view| view.epoch).cloned().unwrap_or_default()
}

/// Formats a version as `v7`, and version 0 as nothing.
pub(super) fn version(version: u64, names: &Names) -> String {
    if version == 0 { String::new() } else { names.version(version) }
}
