//! Chain replication as a lab: what can be set and asked, how it looks, and what is said of it.

#[cfg(test)]
mod tests;

use lab::history::{self, HISTORY};
use lab::prelude::*;

use super::oracle::{ChainMetrics, ChainOracle};
use super::server::Server;
use super::{Bugs, Config, Msg, Node, Note, Op, Timer, View, panes};

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<ChainLab>(&INFO);

/// What stands in its panes.
pub static PANES: Panes = Panes::of::<ChainLab>(&INFO);

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "chain",
    revision: 2,
    title: "Chain replication",
    aliases: &["chain-replication", "craq"],
    family: "Replication",
    summary: "Writes enter at the head and are done at the tail. The tail alone answers reads, and is never stale.",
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
    prompt: (
        "Crash the tail.",
        "n4 is the last to get each write, and alone answers reads. See who does when it is gone.",
    ),
    actions: &[action("Crash n4", || vec![cmd::crash("n4")])],
    hints: &[
        hint(
            Trigger::Given("crash"),
            "A gap in the chain.",
            "cfg closes it once that server’s lease is over. Until then, writes wait.",
        ),
        hint(
            Trigger::Note("new-chain"),
            "The gap is closed.",
            "Nothing that was done is lost: each server has all that those behind it have.",
        )
        .with_actions(&[action("Restart n4", || vec![cmd::restart("n4")])]),
        hint(
            Trigger::Note("joined"),
            "{who} is the tail now.",
            "It has copied the tail before it, and joined behind it. Can the others answer reads, too?",
        )
        .with_actions(&[action("Read anywhere", || vec![cmd::set(Config::CRAQ, true)])]),
        hint(
            Trigger::Given("craq"),
            "All servers answer reads.",
            "Where a write is not known to be done, a server asks the tail which version counts.",
        )
        .leads_to("last-and-never-late"),
    ],
    variants: &[
        correct("A write is done when the tail has it, and reads are answered by what is done there."),
        bug(Bugs::READS_ANYWHERE),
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
            .with(&[ops::number("Value", 7, (-NUMBER_MAX, NUMBER_MAX))])
            .for_any_node(),
        op("read", "Read", "A client reads x.").for_any_node(),
    ],
    metrics: ChainMetrics::IDS,
    speed: 0.05,
    showcase: Showcase {
        commands: || vec![cmd::crash("n4").at_ms(700), cmd::restart("n4").at_ms(1_400)],
        from_us: 560_000,
        until_us: 2_100_000,
        still_us: 600_000,
        speed: 0.15,
    },
    lenses: lab::lenses![LensKind::Pane(&panes::VERSIONS), LensKind::Pane(&panes::EPOCHS), LensKind::Pane(&HISTORY)],
    opening_lenses: &[LensKind::Pane(&panes::VERSIONS), LensKind::Pane(&panes::EPOCHS), LensKind::Checks],
    ..LabInfo::BASE
};

/// How long before the first request the lab opens, in µs.
const OPENING_LEAD_US: u64 = 5_000;

/// How long sweeps make faults, in µs, and how long they wait after that.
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

    fn decorate_stage(world: &World<Node>, _: &Names, stage: &mut Stage) {
        let config = world.config();
        for (id, node) in world.node_ids().zip(&mut stage.nodes) {
            match world.node(id) {
                Some(Node::Server(server)) => {
                    let may_answer = server.may_answer(world.clock(id).monotonic_us(world.time_us()));
                    decorate_server(server, id, may_answer || server.joined && config.bugs.no_fencing, node);
                }
                Some(Node::Client(client)) => {
                    node.role = "client".into();
                    node.label = version(client.version);
                }
                Some(Node::Service(service)) => {
                    node.role = "configuration service".into();
                    node.label = format!("epoch {}", service.view.epoch);
                }
                None => {}
            }
            node.small = (config.servers..=config.service().0).contains(&id.0);
        }
        // Servers talk to their neighbours, and who is outside to the tail. A link that is cut stays, so that it can be healed.
        let (view, ids) = (newest_view(world), world.node_ids().collect::<Vec<_>>());
        let neighbours = |a: NodeId, b: NodeId| match (view.place(a), view.place(b)) {
            (Some(a), Some(b)) => a.abs_diff(b) == 1,
            (None, member) | (member, None) => member.is_some_and(|place| place + 1 == view.chain.len()),
        };
        let anywhere = config.craq || config.bugs.reads_anywhere;
        stage.links.retain_mut(|link| {
            let [a, b] = [link.a, link.b].map(|end| (ids[end], stage.nodes[end].small));
            link.quiet = a.1 || b.1 || view.place(a.0).is_none() || view.place(b.0).is_none();
            let drawn = match (a, b) {
                ((a, false), (b, false)) => neighbours(a, b),
                ((client, true), (server, false)) | ((server, false), (client, true)) => {
                    client == config.service() || anywhere || [view.head(), view.tail()].contains(&Some(server))
                }
                ((a, true), (b, true)) => a == config.service() || b == config.service(),
            };
            drawn || !link.up()
        });
        // Clients ask the configuration service only when a request goes unanswered.
        let (servers, service) = (config.servers as usize, config.service().index());
        hide_idle_links(stage, &|a, b| a >= servers && b == service);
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

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        from_notes(record, |note| narrate_note(note, actor(record, names), names))
            .unwrap_or_else(|| narrate_event(record, names))
            .counted(("message", "messages"))
    }

    fn metrics(oracle: &ChainOracle) -> Vec<u64> {
        oracle.metrics().values()
    }

    fn opening_us(world: &World<Node>) -> u64 {
        before_first(world, OPENING_LEAD_US, |_, timer| timer == Timer::Request)
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneAsk) -> Pane {
        if id == HISTORY.id {
            history::pane(&panes::transcript(look), look.world.time_us())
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

/// The chain as an arch, so that whoever is passed over is in nobody's way; the service within, and clients below.
fn places(config: &Config) -> Vec<layout::Point> {
    let (last, clients) = (config.servers as i32 - 1, config.clients as i32);
    let server = |place: i32| {
        let aside = 2 * place - last;
        layout::Point { x: 80 + 480 * place / last, y: 222 + 118 * aside * aside / (last * last) }
    };
    let client = |place: i32| layout::Point { x: 320 + (2 * place - clients + 1) * 65, y: 510 };
    let places = (0..=last).map(server).chain((0..clients).map(client));
    places.chain([layout::Point { x: 320, y: 70 }]).collect()
}

/// The chain as it was decided last, as far as anybody knows who runs.
pub(super) fn newest_view(world: &World<Node>) -> View {
    let views = world.node_ids().filter_map(|id| match world.node(id)? {
        Node::Server(server) => Some(&server.view),
        Node::Client(client) => Some(&client.view),
        Node::Service(service) => Some(&service.view),
    });
    views.max_by_key(|view| view.epoch).cloned().unwrap_or_default()
}

/// What people call a version.
pub(super) fn version(version: u64) -> String {
    if version == 0 { String::new() } else { format!("v{version}") }
}

/// Its colour is its newest version, and its ring is dashed while that is dirty.
fn decorate_server(server: &Server, me: NodeId, answers: bool, node: &mut view::Node) {
    let (view, newest) = (&server.view, server.history.version());
    (node.label, node.hue) = (version(newest), hue(newest));
    node.contends = !server.history.dirty.is_empty();
    let (head, tail) = (view.head() == Some(me), view.tail() == Some(me));
    let role = match (head, tail) {
        (true, true) => "head and tail",
        (true, false) => "head",
        (false, true) => "tail",
        (false, false) if view.place(me).is_some() => "middle",
        (false, false) => "outside",
    };
    node.role = role.into();
    node.badge = (head || tail).then(|| role.to_owned());
    node.in_charge = tail && answers;
    node.remark = match view.epoch {
        0 => None,
        _ if !server.joined => Some("not in the chain".into()),
        _ if !answers => Some("lease is over".into()),
        _ => None,
    };
}

fn narrate_note(note: &Note, me: &str, names: &Names) -> Narration {
    match note {
        Note::Asked { op: Op::Write(value), .. } => {
            event(format!("writes x={value}")).plural(format!("write x={value}"))
        }
        Note::Asked { op: Op::Read, .. } => routine("reads x"),
        Note::Wrote { version, .. } => routine("is told that its write is done").because(format!("version {version}")),
        Note::Got { version: 0, .. } => routine("has read that x is empty"),
        Note::Got { version, value, .. } => {
            routine(format!("has read x={}, version {version}", value.unwrap_or_default()))
        }
        Note::Stored(version) => routine(format!("has version {version}, and hands it on")),
        Note::Committed(version) => {
            event(format!("{me}, the tail, has version {version}")).no_subject().because("it is done")
        }
        Note::AskedTail => event("has a dirty version, and asks the tail which one counts")
            .plural("have a dirty version, and ask the tail which one counts"),
        Note::BecameHead => milestone("is the head now"),
        Note::BecameTail => milestone("is the tail now, and whatever it has is done"),
        Note::Removed => {
            event("learns that it is not in the chain any more").plural("learn that they are not in the chain any more")
        }
        Note::Copied => event("has copied the tail, and may join").plural("have copied the tail, and may join"),
        Note::Joined => milestone("has joined the chain as its tail"),
        Note::NewChain(View { epoch, chain }) => {
            let chain: Vec<&str> = chain.iter().map(|&node| names.of(node)).collect();
            milestone(format!("starts epoch {epoch}")).because(format!("the chain is {}", chain.join(" → ")))
        }
    }
}

/// Narrates a step that has no note.
fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => narrate_delivery(msg, names.of(id.from), names.of(id.to)),
        Event::Timer { timer: Timer::Heartbeat, .. } => routine("sends a heartbeat"),
        Event::Timer { timer: Timer::Check, .. } => routine("finds nobody to remove"),
        Event::Timer { timer: Timer::Retry, .. } => routine("asks again"),
        Event::Timer { timer: Timer::Request, .. } => routine("still waits for an answer"),
        Event::Command(Command::Request { .. }) => routine("cannot do that now"),
        _ => routine("").no_subject(),
    }
}

fn narrate_delivery(msg: &Msg, from: &str, me: &str) -> Narration {
    match msg {
        Msg::Write { .. } => routine(format!("has had this write of {from} before, or is not the head")),
        Msg::Written { .. } | Msg::Value { .. } => routine("has had this answer before"),
        Msg::Read(_) => routine(format!("reads x at {me}")).by(from),
        Msg::Refused(_) => routine(format!("does not answer {me}, which asks for the chain")).by(from),
        Msg::Update { .. } => routine(format!("hears nothing new from {from}")),
        Msg::Ack { version, .. } => routine(format!("hears from {from} that version {version} is done")),
        Msg::Copy(_) => routine(format!("asks {me} for a copy")).by(from),
        Msg::WhichVersion { .. } => routine(format!("asks {me} which version counts")).by(from),
        Msg::Version { version, .. } => routine(format!("tells {me} that version {version} counts")).by(from),
        Msg::Heartbeat { .. } => routine(format!("hears that {from} runs")),
        Msg::WhichView => routine(format!("asks {me} for the chain")).by(from),
        Msg::View { asked_us: 0, view } => routine(format!("hears of epoch {}", view.epoch)),
        Msg::View { .. } => routine(format!("renews the lease of {me}")).by(from),
    }
}
