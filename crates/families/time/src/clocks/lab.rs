//! The logical clocks lab: the same events stamped by wall, Lamport, vector and hybrid logical clocks.

mod scene;
mod words;

use lab::prelude::*;

use super::Ret;
use super::purposes::{PURPOSES, WORKLOAD};
use crate::clocks::{Bugs, ClocksMetrics, ClocksOracle, Config, Msg, Op, Process};
use crate::common::{ALL_CLOCKS, People};
use scene::ClocksScene;
use sim::clock::since_start_us;
use words::{event_name, process_name, vector_json};

const N2: NodeId = NodeId(1);

/// The maximum length of an event's name, in characters.
const NAME_CHARS_MAX: usize = 120;
/// The most receivers of a multicast: all other processes.
const RECEIVERS_MAX: usize = 7;

const NODES: ParamInfo = params::number("nodes", "Processes", 3, (2, 8), "");

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<ClocksLab>(&INFO);

pub(super) const PACE: Pace = Pace::of(&INFO);

/// The sender, receiver and text of the messages with which the guide's buttons move on to the next kind of clock.
const GUIDE_MESSAGES: [(NodeId, NodeId, &str); 2] = [(NodeId(0), N2, "Coffee?"), (NodeId(0), N2, "On my way")];

fn guide_message(step: usize) -> lab::commands::builders::LabCommand {
    let (sender, receiver, text) = GUIDE_MESSAGES[step];
    cmd::request(sender, Op::Say(receiver, text.into()))
}

/// The lab's description, settings and guide.
pub(super) static INFO: LabInfo = LabInfo {
    id: "clocks",
    revision: 3,
    title: "Logical clocks",
    listing: ListingInfo {
        family: "Time and order",
        summary: "Clock skew can put an answer before its question. See what Lamport, vector and hybrid logical clocks do instead.",
        topics: &[
            "causality",
            "happened before",
            "Lamport timestamp",
            "HLC",
            "CockroachDB",
            "clock skew",
            "wall clock",
        ],
        aliases: &["logical-clocks", "lamport-clocks", "hybrid-logical-clocks"],
        alias_settings: &[("hybrid-logical-clocks", &[("all-clocks", "on")])],
    },
    variants: &[
        correct("Every event ticks the clocks, a receive takes the maximum first, and vector clocks decide the order."),
        bug(Bugs::NO_TICK_ON_RECEIVE),
        bug(Bugs::MERGE_WITHOUT_MAX),
        bug(Bugs::WALL_CLOCK_ORDER),
        bug(Bugs::EQUAL_IS_BEFORE),
        bug(Bugs::CONCURRENT_UNLESS_BEFORE),
    ],
    params: &[
        NODES,
        param(Config::SKEW_MS),
        param(Config::MAX_OFFSET_MS),
        param(Config::ACT_EVERY_MS),
        LATENCY.by_default_range(5, 60),
        DISTANCE,
        param(Config::CHAT),
        param(Config::LAG_MS),
        param(Config::SYNCHRONIZED),
        ALL_CLOCKS,
    ],
    ops: &[
        op("local", "Local event", "The process does some work without sending a message.")
            .says("record a local event"),
        op("send", "Send a question", "The process asks another process, which answers.")
            .says("send a question to {0}")
            .with(&[node("To", "n2")]),
        op("say", "Say something", "The process sends a chat message. A question gets a reply.")
            .says("say “{1}” to {0}")
            .with(&[node("To", "n2"), text("Text", "Ready?", 14)]),
        op("event", "Named event", "The process has a local event with a name.")
            .says("record the event “{0}”")
            .with(&[text("Name", "a", NAME_CHARS_MAX)]),
        op("one-way", "One-way message", "The process sends a message that gets no answer.")
            .says("send “{1}” to {0}, where it arrives as “{2}”")
            .with(&[
                node("To", "n2"),
                text("Send event", "b", NAME_CHARS_MAX),
                text("Receive event", "c", NAME_CHARS_MAX),
            ]),
        op(
            "multicast",
            "Multicast",
            "The process sends one message to several others, as one event. Put | between the names of the receipts.",
        )
        .says("send “{1}” to {0}, where it arrives as “{2}”")
        .with(&[
            lab::commands::ops::nodes("To", &["n2"], RECEIVERS_MAX),
            text("Send event", "b", NAME_CHARS_MAX),
            text("Receive events", "c", RECEIVERS_MAX * (NAME_CHARS_MAX + 1)),
        ]),
    ],
    metrics: ClocksMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Can you sort a chat by its timestamps?",
            "Drag a clock to skew it, or drag between lines to send a message.",
        ),
        actions: &[action("Use Lamport clocks", || vec![guide_message(0)])],
        hints: &[
            hint(
                lab::info::hints::PRESSED,
                "Lamport clocks put causes first.",
                "They count events instead of reading the time, so a slow clock cannot fool them.",
            )
            .allowing(&["clock", "say"])
            .with_actions(&[action("Let both talk at once", || {
                vec![guide_message(1), cmd::request("n2", Op::Say(NodeId(0), "I’m late".into()))]
            })]),
            hint(
                lab::info::hints::PRESSED,
                "Could one have caused the other?",
                "Only vector clocks can always tell. Click two dots to compare them.",
            )
            .allowing(&["clock", "say"])
            .leads_to("the-answer-came-first"),
        ],
        prompt_allows: &["clock", "say"],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[
            ("chat", "on"),
            ("act-every-ms", "0"),
            ("skew-ms", "0"),
            ("lag-ms", "90"),
            ("latency-ms", "40"),
            ("all-clocks", "off"),
        ],
        speed: 0.05,
        picture: Picture::SpaceTime,
        lenses: &[LensKind::Comparison, LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[("chat", "off"), ("act-every-ms", "0"), ("skew-ms", "0"), ("lag-ms", "0"), ("latency-ms", "40")],
        speed: 0.05,
        traffic: &["act-every-ms"],
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Comparison],
        forgets_on_restart: true,
        ..Capabilities::DEFAULT
    },
};

/// The time at which a run with a chat or background load opens, in µs. By then the wall clocks have misordered a
/// message.
const OPENING_US: u64 = 450_000;

/// The duration of a sweep's fault phase, in µs.
const CHAOS_US: u64 = 4_000_000;
/// The duration of the calm phase after the faults, in µs.
const CALM_US: u64 = 1_000_000;

/// The random requests of a sweep.
const SWEEP_REQUESTS: PlannedOps<Op> = PlannedOps {
    interval_us: 150_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream, nodes| {
        let pick = |bits: u64| NodeId((bits % u64::from(nodes.max(1))) as u32);
        let node = pick(stream.range(0, 1_000_000));
        let peer = pick(stream.range(0, 1_000_000));
        let op = if node == peer { Op::Local } else { Op::Send(peer) };
        Some(Command::Request { node, op })
    },
};

/// The logical clocks lab.
pub struct ClocksLab;

impl Lab for ClocksLab {
    type Protocol = Process;
    type Oracle = ClocksOracle;
    type Clients = NoClients;

    lab::derived!(narrate, metrics_field);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let nodes = run.count(&NODES);
        let config = Config { bugs: run.bugs(), ..run.config() };
        let oracle = ClocksOracle::new(&config);
        Setup {
            fault_model: FaultModel {
                // Together with the initial skew, this stays within the assumed maximum offset.
                drift_ppm_max: 10_000,
                offset_us_max: 50_000,
                ..FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, CALM_US)
            },
            planned_ops: vec![SWEEP_REQUESTS],
            ..Setup::new(check::Names::servers(nodes), config, oracle, layout::circle(nodes as usize))
        }
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(ClocksScene::new(People::new(run, &NODES)))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        let shape = match msg {
            Msg::Question { .. } | Msg::OneWay { .. } | Msg::Chat { .. } => MessageShape::Triangle,
            Msg::Answer { .. } => MessageShape::Diamond,
        };
        (shape, Some(msg.stamp().event.machine().0 % shapes::HUES))
    }

    /// Returns a process's state as JSON.
    ///
    /// - `process`: its name. `n1′` is a restarted process on n1's machine.
    /// - `events`: the number of its events.
    /// - `wall_us`, `lamport`, `vector`, `hybrid`: the timestamps of its latest event.
    /// - `newest`: the newest send event that it has received.
    /// - `conflicts`: the number of messages that were concurrent with `newest`.
    fn detail(process: &Process, names: &Names) -> Value {
        let hybrid = process.hybrid.newest();
        let newest = process.newest.as_ref().map(|stamp| event_name(stamp.event, names));
        json!({
            "process": process_name(process.me, names),
            "events": process.event_count,
            "wall_us": since_start_us(process.wall_us),
            "lamport": process.lamport.0,
            "vector": vector_json(&process.vector, names),
            "hybrid": {"wall_us": since_start_us(hybrid.wall_us), "count": hybrid.count},
            "newest": newest,
            "conflicts": process.conflicts,
        })
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        if world.config().event_interval_us > 0 || world.config().chat { OPENING_US } else { 0 }
    }

    fn outcome(request: &RequestStep<'_, Process>) -> RequestOutcome {
        match request.reply {
            Some(Ret::SendToSelf) => RequestOutcome::Refused("a process cannot send to itself"),
            _ => request.accepted(),
        }
    }
}

#[cfg(test)]
mod reworded;
#[cfg(test)]
mod tests;
