//! State machine replication: the catalog entry, the setup and the stage.

use lab::prelude::*;

use super::client_model::MachineClients;
use super::oracle::{MachineMetrics, MachineOracle, stall_us};
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::{MachineScene, command_hue};
use super::{Bugs, Config, Msg, Node, Op, Replica, State, Timer, panes, words};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<MachineLab>(&INFO);

/// The times for which the scene shows an event.
pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "state-machine",
    revision: 2,
    title: "Replicated state machine",
    listing: ListingInfo {
        family: "Consensus and leadership",
        summary: "Replicas that apply the same commands in the same order reach the same state. One call to now() makes them diverge.",
        topics: &[
            "determinism",
            "nondeterminism",
            "total order",
            "atomic broadcast",
            "replay",
            "snapshot",
            "replica divergence",
            "active replication",
            "statement-based replication",
            "Temporal",
            "Schneider",
            "event sourcing",
            "CQRS",
        ],
        aliases: &["state-machine-replication", "replicated-state-machine", "smr"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Replicas apply commands in log order, and take the time from the command."),
        bug(Bugs::READS_THE_CLOCK).ignoring(&["local-clock"]),
        bug(Bugs::OWN_ORDER),
    ],
    params: &[
        param(Config::NODES),
        param(Config::LOCAL_CLOCK),
        param(Config::COMMAND_EVERY_MS),
        LATENCY.by_default_range(40, 100),
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[
        op("start", "Send start", "Moves the job from INIT or STOPPED to STARTED."),
        op("stop", "Send stop", "Moves the job from STARTED to STOPPED, and adds up how long it ran."),
        op("ping", "Send ping", "A no-op: it goes into the log and changes nothing."),
    ],
    metrics: MachineMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Can identical replicas diverge?",
            "Each one runs the commands from a shared log. What if its code calls now()?",
        ),
        actions: &[action("Call now()", || vec![cmd::set(Config::LOCAL_CLOCK, true)])],
        hints: &[
            hint(
                Predicate::Note("read-clock"),
                "The clock is an input outside the log.",
                "Compare the times that the replicas store. Would replaying the log repair one?",
            )
            .once(Predicate::figure_at_least(0, 1))
            .expecting_violation()
            .with_actions(&[action("Restart Replica B", || vec![cmd::crash("n2"), cmd::restart("n2")])]),
            hint(
                Predicate::Note("replayed"),
                "Replay needs deterministic code too.",
                "With now(), each replay gives a new state. The fix: use the timestamp in the command.",
            )
            .expecting_violation()
            .leads_to("one-clock-read"),
        ],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("command-every-ms", "400")],
        speed: 0.1,
        lenses: &[LensKind::Pane(&panes::MACHINES), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[("command-every-ms", "400")],
        speed: 0.1,
        named: "n",
        traffic: &["command-every-ms"],
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&panes::MACHINES), LensKind::Pane(&panes::COMMANDS)],
        ..Capabilities::DEFAULT
    },
};

const CHAOS_US: u64 = 4_000_000;

/// Any command at any replica, often enough to race and to fill the log.
const COMMANDS: PlannedOps<Op> = PlannedOps {
    interval_us: 60_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, nodes| {
        let node = NodeId(stream.range(0, u64::from(nodes) - 2) as u32);
        Some(Command::Request { node, op: [Op::Start, Op::Stop, Op::Ping][stream.range(0, 2) as usize] })
    },
};

pub(super) struct MachineLab;

impl Lab for MachineLab {
    type Protocol = Node;
    type Oracle = MachineOracle;
    type Clients = MachineClients;

    lab::derived!(narrate, metrics_field);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers(config.replicas).and("log");
        let replicas: &[(i32, i32)] = match config.replicas {
            2 => &[(190, 420), (450, 420)],
            3 => &[(130, 370), (320, 460), (510, 370)],
            _ => &[(110, 310), (220, 460), (420, 460), (530, 310)],
        };
        let layout = replicas.iter().chain(&[(320, 170)]).map(|&(x, y)| layout::Position { x, y }).collect();
        let oracle = MachineOracle::new(names.clone());
        let calm_us = 2 * stall_us(run.range_us(&LATENCY).1, run.range_us(&DISK_SYNC).1, config.replicas.into());
        Setup {
            fault_model: FaultModel { interval_us: 300_000, ..FaultModel::of(&FaultKind::ALL, CHAOS_US, calm_us) },
            planned_ops: vec![COMMANDS],
            ..Setup::new(names, config, oracle, layout)
        }
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        !run.config::<Config>().local_clock
    }

    fn uses_link(world: &World<Node>, link: LinkContext<'_>) -> bool {
        link.ids.contains(&world.config().log())
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(MachineScene::new(run.config::<Config>().log()))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Submit(input) => (MessageShape::Triangle, command_hue(input.op)),
            Msg::Fetch(_) => (MessageShape::Ring, None),
            Msg::Entries { snapshot: Some(_), .. } => (MessageShape::Diamond, None),
            Msg::Entries { entries, .. } => (MessageShape::Circle, entries.last().and_then(|it| command_hue(it.op))),
        }
    }

    /// For a replica: its `index` in the log, its machine's `state`, `since_ms` and `ran_ms`, and how many of its commands are
    /// `pending`. For the log: its last `index`, and that of its `snapshot`.
    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Replica(Replica { index, machine, pending, .. }) => json!({
                "index": index,
                "state": machine.state.title(),
                "since_ms": machine.since_ms,
                "ran_ms": machine.ran_ms,
                "pending": pending.len(),
            }),
            Node::Log(log) => json!({"index": log.last_index(), "snapshot": log.snapshot.index}),
        }
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, 20_000, |_, timer| timer == Timer::Workload)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        match (request.reply, request.state()) {
            (Some(false), Some(Node::Replica(_))) => RequestOutcome::Refused(requests::QUEUE_FULL),
            (Some(false), _) => RequestOutcome::Refused("only a replica takes commands"),
            _ => request.accepted(),
        }
    }

    fn pane(id: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == panes::MACHINES.id { panes::machines(context) } else { panes::commands(context) }
    }
}

/// The hue of each node. Replicas with the same state share one, and INIT is gray.
pub(super) fn machine_hues(world: &World<Node>) -> Vec<Option<u32>> {
    let state = |id| {
        let machine = world.node(id)?.replica()?.machine;
        (machine.state != State::Init).then(|| machine.describe())
    };
    hues(&world.node_ids().map(state).collect::<Vec<_>>())
}

#[cfg(test)]
mod tests;
