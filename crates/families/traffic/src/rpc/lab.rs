//! Defines the RPC lab: its catalog entry, its setup, and how the page shows it.

#[cfg(test)]
mod scene_tests;
#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::RpcClients;
use super::oracle::{RpcMetrics, RpcOracle};
use super::panes::{self, CALLS};
use super::purposes::PURPOSES;
use super::scene::RpcScene;
use super::{Bugs, CLIENTS, Config, Node, Op, SERVER, Timer, words};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<RpcLab>(&INFO);

/// The lab's display times.
pub(super) const PACE: Pace = Pace::of(&INFO);

/// The share of messages lost on links that no command has changed.
const LOSS: ParamInfo = live(params::number(super::LOSS_KEY, "Message loss", 100_000, (0, 1_000_000), "ppm"));

static INFO: LabInfo = LabInfo {
    id: "rpc",
    revision: 2,
    title: "Remote procedure calls",
    listing: ListingInfo {
        family: "Traffic",
        summary: "A lost request and a lost reply look the same to the caller, so a retry may run the call twice.",
        topics: &[
            "at most once",
            "at least once",
            "exactly once",
            "timeout",
            "retry",
            "duplicate request cache",
            "lost reply",
            "graceful shutdown",
            "back-pressure",
            "streaming",
            "gRPC",
            "Thrift",
            "Sun RPC",
            "HTTP services",
            "delivery guarantees",
            "message queue",
        ],
        aliases: &["remote-procedure-call"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("In at-most-once mode, a duplicate call gets the saved reply, even after a restart."),
        bug(Bugs::NO_TIMEOUT).ignoring(&["timeout-ms"]),
        bug(Bugs::RETRY_WITHOUT_DEDUP).ignoring(&["mode"]),
        bug(Bugs::ERROR_SWALLOWED),
        bug(Bugs::CACHE_LOST_ON_RESTART),
    ],
    params: &[
        param(Config::MODE),
        LOSS,
        param(Config::TIMEOUT_MS),
        param(Config::CALL_EVERY_MS),
        param(Config::WINDOW),
        LATENCY.by_default_range(20, 30),
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[
        op("add", "Add", "A client asks the server to add two numbers.")
            .says("ask for the sum of {0} and {1}")
            .with(&[ops::number("a", 2, (0, 1_000_000)), ops::number("b", 3, (0, 1_000_000))])
            .for_any_node()
            .one_at_a_time(),
        op("stream", "Stream", "A client pulls a stream of items from the server.")
            .says("stream {0 item}")
            .with(&[ops::number("Items", 40, (1, 1_000))])
            .for_any_node(),
        op("shut-down", "Shut down", "The server refuses new calls, finishes the ones in progress, and stops."),
    ],
    metrics: RpcMetrics::IDS,
    guide: GuideInfo {
        prompt: ("What if a call gets no reply?", "Drop Alice's requests and the replies to Bob. Did their calls run?"),
        actions: &[action("Drop their messages", || {
            vec![cmd::cut("c1", "n1").one_way(), cmd::cut("n1", "c2").one_way()]
        })],
        hints: &[
            hint(
                Predicate::Given("cut"),
                "A cut link drops messages silently.",
                "Compare what each caller sees with what the server has really executed.",
            ),
            hint(
                Predicate::Note("timed-out"),
                "A timeout leaves the outcome unknown.",
                "A caller cannot tell whether its call ran. Can a server fail calls without leaving doubt?",
            )
            .with_actions(&[action("Heal and shut down", || vec![cmd::heal_all(), cmd::request("n1", Op::ShutDown)])]),
            hint(
                Predicate::Note("stopped"),
                "The server finished its calls, then stopped.",
                "For two seconds it refuses new ones. A refused first attempt is safe to retry.",
            )
            .leads_to("was-it-executed"),
        ],
        purposes: PURPOSES,
        workload: Some(action("Make a call", || vec![cmd::request("c1", Op::Add(2, 3))])),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("loss-ppm", "0"), ("latency-ms", "70..80")],
        speed: 0.1,
        lenses: &[LensKind::Pane(&CALLS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[("loss-ppm", "0"), ("latency-ms", "70..80")],
        speed: 0.1,
        traffic: &["call-every-ms"],
        needs_load: true,
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&CALLS)], ..Capabilities::DEFAULT },
};

/// The time for which a sweep injects faults, and the time for which it then continues without them.
const CHAOS_US: u64 = 5_000_000;
const CALM_US: u64 = 3_000_000;

/// In a sweep, the server shuts down and clients start streams at random.
const PLANNED: PlannedOps<Op> = PlannedOps {
    interval_us: 1_000_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream, _| {
        let client = stream.range(0, u64::from(CLIENTS)) as u32;
        let op = if client == 0 { Op::ShutDown } else { Op::Stream(stream.range(1, 60)) };
        Some(Command::Request { node: NodeId(client), op })
    },
};

pub(super) struct RpcLab;

impl Lab for RpcLab {
    type Protocol = Node;
    type Oracle = RpcOracle;
    type Clients = RpcClients;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers_and_clients(1, CLIENTS);
        let config = Config { bugs: run.bugs(), ..run.config() };
        let layout = [(430, 345), (170, 205), (170, 345), (170, 485)].map(|(x, y)| layout::Position { x, y }).into();
        let mut setup = Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US),
            planned_ops: vec![PLANNED],
            ..Setup::new(names.clone(), config, RpcOracle::new(names), layout)
        };
        setup.cluster.link.loss_ppm = run.count(&LOSS);
        setup
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        // Clients talk only to the server.
        link.ids.contains(&SERVER)
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(RpcScene::new())
    }

    lab::derived!(message_look, narrate, metrics);

    /// The server reports its phase (`is`) and its `executed` and `running` calls. A client reports whether it `waits`,
    /// the `outcome` of its last call, and the value `returned`.
    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Server(server) => {
                json!({"is": server.phase.name(), "executed": server.ledger.executed, "running": server.running.len()})
            }
            Node::Client(client) => json!({
                "waits": client.call.is_some(),
                "outcome": client.last.map(|(_, outcome, _)| outcome.name()),
                "returned": client.last.and_then(|(_, _, sum)| sum),
            }),
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        match context.oracle.metrics().executed_twice {
            0 => None,
            1 => Some("1 call executed twice".into()),
            count => Some(format!("{count} calls executed twice")),
        }
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::Request)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        let is_client = matches!(request.state(), Some(Node::Client(_)));
        match request.op {
            Op::ShutDown => request.unless_unanswered("only a server that still takes calls can shut down"),
            _ if !is_client => RequestOutcome::Refused(requests::NOT_A_CLIENT),
            Op::Add(..) => request.unless_ignored("it was still busy with its previous call"),
            Op::Stream(_) => request.unless_unanswered("it already has a stream open"),
        }
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::calls(context.oracle, context.names)
    }
}
