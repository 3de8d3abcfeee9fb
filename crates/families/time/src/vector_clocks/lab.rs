//! The lab definition: settings, operations, guide and fault model.

#[cfg(test)]
mod tests;

use std::rc::Rc;

use lab::prelude::*;

use super::client_model::FeedClients;
use super::config::{PATH_MAX, TEXT_CHARS_MAX, VALUE_MAX};
use super::oracle::{FeedMetrics, FeedOracle};
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::FeedScene;
use super::words::{describe, diagram_stamp, label, process_name, topic, vector_json};
use super::{Bugs, Config, Msg, Op, Post, Process, Ret, Timer};
use crate::common::{ALL_CLOCKS, People};
use sim::clock::since_start_us;

const NODES: ParamInfo = params::number("nodes", "Processes", 3, (2, 8), "");

const KEY: ArgInfo = text("Key", "account", TEXT_CHARS_MAX);
const VALUE: ArgInfo = ops::number("Value", 120, (0, VALUE_MAX as i64));

const POST: OpInfo = op("post", "Post", "The process broadcasts a post to every feed.")
    .says("post “{0}”")
    .with(&[text("Text", "photo", TEXT_CHARS_MAX)]);
const REPLY: OpInfo = op("reply", "Reply", "The process replies to the newest post by another author.")
    .says("reply “{0}”")
    .with(&[text("Text", "nice", TEXT_CHARS_MAX)]);
const TELL: OpInfo =
    op("tell", "Send along a path", "The process sends a message to the first node, which forwards it to the next.")
        .says("send a message along the path through {0}")
        .with(&[nodes("Path", &["n2", "n3"], PATH_MAX)]);
const WRITE: OpInfo =
    op("write", "Write", "The process writes a replicated register.").says("write {0}={1}").with(&[KEY, VALUE]);
const GET: OpInfo =
    op("get", "Remote read", "The process reads a register at another node, as its client, and keeps the context.")
        .says("read {1} from {0}")
        .with(&[node("Server", "n1"), KEY]);
const PUT: OpInfo = op(
    "put",
    "Remote write",
    "The process writes a register at another node, as its client, with the context of its last read.",
)
.says("write {1}={2} to {0}")
.with(&[node("Server", "n1"), KEY, VALUE]);
const LOCAL: OpInfo =
    op("local", "Local event", "An event at the process, without a message.").says("record a local event");

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<VectorClocksLab>(&INFO);

pub(super) const PACE: Pace = Pace::of(&INFO);

/// The lab's description, settings and guide.
static INFO: LabInfo = LabInfo {
    id: "vector-clocks",
    revision: 4,
    title: "Vector clocks",
    listing: ListingInfo {
        family: "Time and order",
        summary: "One counter per process tells whether two events are ordered or concurrent, so conflicts are caught and replies follow their posts.",
        topics: &[
            "causality",
            "happened-before",
            "causal delivery",
            "concurrent writes",
            "dotted version vectors",
            "siblings",
            "conflicts",
            "Dynamo",
            "Riak",
            "anti-entropy",
        ],
        aliases: &["version-vectors", "causal-broadcast"],
        alias_settings: &[("causal-broadcast", &[("causal-delivery", "on")])],
    },
    variants: &[
        correct("One entry per process, causal delivery, and dotted version vectors for registers."),
        bug(Bugs::NO_CAUSAL_DELIVERY).ignoring(&["causal-delivery"]),
        bug(Bugs::LAST_WRITER_WINS),
        bug(Bugs::NO_DOTS),
        bug(Bugs::IGNORES_CONTEXTS),
        bug(Bugs::PRUNES_SILENT).with(&[("prune-after", Setting::number(4))]).with_flaw(&["prune-after"]),
        bug(Bugs::ONE_COUNTER).ignoring(&["prune-after"]),
    ],
    params: &[
        NODES,
        param(Config::CAUSAL_DELIVERY),
        param(Config::SKEW_MS),
        param(Config::PRUNE_AFTER),
        param(Config::ACT_EVERY_MS),
        param(Config::ASK_EVERY_MS),
        LATENCY.by_default_range(5, 60),
        DISTANCE,
        param(Config::CHAT),
        ALL_CLOCKS,
    ],
    ops: &[POST, REPLY, TELL, WRITE, GET, PUT, LOCAL],
    metrics: FeedMetrics::IDS,
    guide: GuideInfo {
        prompt: ("Two writes at once: which one wins?", "Click two dots to compare their vectors."),
        actions: &[action("Write at the same time", || {
            let write = |node: &'static str, value| cmd::request(node, Op::Write("balance".into(), value));
            vec![cmd::set(Config::ACT_EVERY_MS, 0), write("n1", 120), write("n2", 70)]
        })],
        hints: &[
            hint(
                Predicate::Note("kept-siblings"),
                "Neither wins: {who} keeps both values.",
                "Their vectors show that neither write saw the other.",
            )
            .with_actions(&[action("Let Alice post a photo", || {
                vec![
                    cmd::hold("n1", "n3").one_way(),
                    // Otherwise anti-entropy would fetch the photo from n2 while the user reads.
                    cmd::hold("n3", "n2").one_way(),
                    cmd::request("n1", Op::Post("photo".into())),
                ]
            })]),
            hint(
                Predicate::Note("shown"),
                "{who} shows the post.",
                "What if a reply reaches Carol before the post does?",
            )
            .with_actions(&[action("Let Bob reply", || {
                vec![cmd::set(Config::CAUSAL_DELIVERY, true), cmd::request("n2", Op::Reply("nice".into()))]
            })]),
            hint(
                Predicate::Note("waits"),
                "{who} holds the reply back.",
                "The reply's vector counts a post that {who} has not shown, so it waits in a buffer.",
            )
            .with_actions(&[action("Deliver the photo", || {
                vec![cmd::release("n1", "n3").one_way(), cmd::release("n3", "n2").one_way()]
            })]),
            hint(
                Predicate::Note("shown-late"),
                "{who} shows the photo, then the reply.",
                "This is causal delivery: no post appears before the posts that its author had seen.",
            )
            .leads_to("photo-and-comment"),
        ],
        prompt_allows: &["clock"],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[
            ("chat", "on"),
            ("act-every-ms", "0"),
            ("ask-every-ms", "0"),
            ("skew-ms", "0"),
            ("latency-ms", "100"),
            ("all-clocks", "off"),
        ],
        speed: 0.1,
        picture: Picture::SpaceTime,
        lenses: &[LensKind::Comparison, LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[
            ("chat", "off"),
            ("act-every-ms", "0"),
            ("ask-every-ms", "0"),
            ("skew-ms", "0"),
            ("latency-ms", "100"),
        ],
        speed: 0.1,
        traffic: &["act-every-ms"],
        store: Some(Store::new("write", "", &[])),
        advice: "For `A broadcasts m1`, begin with `broadcast` and `set order = causal`",
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Comparison],
        forgets_on_restart: true,
        ..Capabilities::DEFAULT
    },
};

/// The time from the opening to the first event, in µs.
const OPENING_LEAD_US: u64 = 10_000;

/// The time at which a run with a chat opens, in µs.
const AFTER_CHAT_US: u64 = 600_000;

/// The duration of a sweep's fault phase, in µs.
const CHAOS_US: u64 = 4_000_000;

/// Random operations for sweeps.
const SWEEP_REQUESTS: PlannedOps<Op> = PlannedOps {
    interval_us: 150_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream: &mut Stream, nodes| {
        let node = |stream: &mut Stream| NodeId((stream.range(0, 1_000_000) % u64::from(nodes.max(1))) as u32);
        let me = node(stream);
        let peer = node(stream);

        let account = || "account".to_owned();
        let op = match stream.range(0, 8) {
            0 | 1 => Op::Post("news".to_owned()),
            2 => Op::Reply("why?".to_owned()),
            3 => Op::Write(account(), stream.range(0, 99)),
            4 if peer != me => Op::Tell(vec![peer]),
            5 | 6 if peer != me => Op::Get(peer, account()),
            7 if peer != me => Op::Put(peer, account(), stream.range(0, 99)),
            _ => Op::Local,
        };
        Some(Command::Request { node: me, op })
    },
};

/// Switches causal delivery on and off at random during a sweep.
const SWEEP_SWITCHES: PlannedOps<Op> = PlannedOps {
    interval_us: 400_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream: &mut Stream, _| {
        let on = stream.range(0, 1);
        Some(Command::Set { key: Config::CAUSAL_DELIVERY.into(), value: (on, on) })
    },
};

/// The vector clocks lab.
pub struct VectorClocksLab;

impl Lab for VectorClocksLab {
    type Protocol = Process;
    type Oracle = FeedOracle;
    type Clients = FeedClients;

    lab::derived!(metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let nodes = run.count(&NODES);
        let config = Config { bugs: run.bugs(), ..run.config() };
        // Long enough for every process to ask each of its peers twice.
        let calm_us = 4 * u64::from(nodes) * config.sync_interval_us + 32 * run.range_us(&LATENCY).1 + 2_000_000;
        let oracle = FeedOracle::new();
        Setup {
            fault_model: FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, calm_us),
            planned_ops: vec![SWEEP_REQUESTS, SWEEP_SWITCHES],
            ..Setup::new(check::Names::servers(nodes), config, oracle, layout::circle(nodes as usize))
        }
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(FeedScene::new(People::new(run, &NODES)))
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        run.config::<Config>().prune_after == 0
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        let shape = match msg {
            Msg::Post { .. } => MessageShape::Triangle,
            Msg::Write { .. } | Msg::Put { .. } => MessageShape::Square,
            Msg::Relay { .. } => MessageShape::Diamond,
            Msg::Get { .. } | Msg::SyncRequest { .. } => MessageShape::Circle,
            Msg::GetReply { .. } | Msg::CatchUp { .. } => MessageShape::Ring,
        };
        (shape, Some(msg.stamp().event.machine().0 % shapes::HUES))
    }

    /// Returns a process's state as JSON.
    ///
    /// - `process`: its name. `n1′` is a restarted process on n1's machine.
    /// - `events`: the number of its events.
    /// - `vector`, `lamport`, `wall_us`: the timestamps of its latest event.
    /// - `feed`, `waiting`: the delivered and the held-back posts, oldest first.
    /// - `shown`: the number of the newest delivered post of each author.
    /// - `registers`: the values of each register.
    /// - `contexts`: the context of its last remote read of each register.
    fn detail(process: &Process, names: &Names) -> Value {
        let lines = |posts: &[Rc<Post>]| posts.iter().map(|post| post_line(post, names)).collect::<Vec<_>>();
        let registers = process.registers.iter().map(|(key, register)| (key.clone(), Value::from(register.values())));
        let contexts = process.contexts.iter().map(|(key, context)| (key.clone(), vector_json(context, names)));

        json!({
            "process": process_name(process.me, names),
            "events": process.event_count,
            "vector": vector_json(&process.vector, names),
            "lamport": process.lamport.0,
            "wall_us": since_start_us(process.wall_us),
            "feed": lines(process.feed.posts()),
            "waiting": lines(process.feed.held_back()),
            "shown": vector_json(process.feed.delivered(), names),
            "registers": registers.collect::<Map<_, _>>(),
            "contexts": contexts.collect::<Map<_, _>>(),
        })
    }

    fn narrate(record: &Record<Process>, names: &Names) -> Narration {
        describe(record, names)
            .counted(topic(record))
            .labelled(label(record, names))
            .stamped(diagram_stamp(record, names))
    }

    fn outcome(request: &RequestStep<'_, Process>) -> RequestOutcome {
        match request.reply {
            Some(Ret::SendToSelf) => RequestOutcome::Refused("a process cannot send to itself"),
            Some(Ret::NothingToReplyTo) => RequestOutcome::Refused("it has seen no post by another author"),
            Some(Ret::TooManyRegisters) => RequestOutcome::Refused("it has no room for another register"),
            _ => request.accepted(),
        }
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        if world.config().chat {
            return AFTER_CHAT_US;
        }
        before_first(world, OPENING_LEAD_US, |_, timer| timer == Timer::Workload)
    }
}

/// Formats a post as `n2: “nice” on “photo”`.
fn post_line(post: &Post, names: &Names) -> String {
    let author = process_name(post.id.author, names);
    match &post.parent {
        None => format!("{author}: “{}”", post.text),
        Some(parent) => format!("{author}: “{}” on “{}”", post.text, parent.text),
    }
}
