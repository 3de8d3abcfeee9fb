//! Defines the service mesh lab: its catalog entry, its setup, and how the page shows it.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::MeshClients;
use super::oracle::{MeshMetrics, MeshOracle};
use super::panes::{self, SIDECARS};
use super::purposes::PURPOSES;
use super::scene::MeshScene;
use super::{Bugs, CALLER, CONTROL_PLANE, Config, INSTANCES, Msg, Node, Note, Op, Reply, Timer, words};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<MeshLab>(&INFO);

/// The lab's display times.
pub(super) const PACE: Pace = Pace::of(&INFO);

/// Neither layer has a bug. The cost comes from their settings, which are each reasonable alone.
const RETRIES_TWICE: VariantInfo = VariantInfo {
    id: "retries-twice",
    title: "retries twice",
    summary: "Both the application and the mesh make three tries, so one request can become nine calls.",
    kind: VariantKind::Cost,
    overrides: &[("app-tries", Setting::number(3)), ("mesh-tries", Setting::number(3))],
    flaw: &["app-tries", "mesh-tries"],
    ignored: &[],
};

static INFO: LabInfo = LabInfo {
    id: "service-mesh",
    revision: 2,
    title: "Service mesh",
    listing: ListingInfo {
        family: "Operations",
        summary: "Sidecar proxies route and retry calls. A control plane configures them, but carries no traffic.",
        topics: &[
            "sidecar proxy",
            "control plane",
            "data plane",
            "outlier detection",
            "retry amplification",
            "traffic shifting",
            "static stability",
            "chaos engineering",
            "fault injection",
            "xDS",
            "Istio",
            "Envoy",
            "Linkerd",
        ],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Endpoints arrive before the routes that use them, and a sidecar keeps its last configuration."),
        bug(Bugs::ROUTE_BEFORE_ENDPOINTS),
        bug(Bugs::FAILS_CLOSED),
        RETRIES_TWICE,
    ],
    params: &[
        param(Config::MESH),
        param(Config::REQUEST_EVERY_MS),
        param(Config::PROXY_US),
        param(Config::APP_TRIES),
        param(Config::MESH_TRIES),
        param(Config::RETRY_BUDGET_PERCENT),
        param(Config::EJECT_AFTER),
        param(Config::EJECT_MS),
        param(Config::TIMEOUT_MS),
        LATENCY.by_default_range(2, 2),
        DISK_SYNC.by_default_range(0, 0),
        DISTANCE,
    ],
    ops: &[
        op("fails", "Fail", "An instance answers every call with an error.").fault().sent_to(&["n"]),
        op("works", "Recover", "An instance works again.").sent_to(&["n"]),
        op("request", "Request", "The caller sends one extra request.")
            .says("send a request")
            .for_any_node()
            .sent_to(&["c1"]),
        op("shift", "Shift traffic", "Sidecars that get the new route send this share to Instance 3; 0 drains it.")
            .says("shift {0}% of the traffic")
            .with(&[ops::number("Percent", 10, (0, 100))])
            .for_any_node()
            .sent_to(&["m1"]),
        op("even", "Split evenly", "Sidecars that get the new route send equal shares to all instances.")
            .says("split the traffic evenly")
            .for_any_node()
            .sent_to(&["m1"]),
    ],
    metrics: MeshMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "What if the control plane dies?",
            "It configures the sidecar proxies that every request passes through.",
        ),
        actions: &[action("Crash it", || vec![cmd::crash("m1")])
            .then_watch("Watch whether the calls between the sidecars go on.")],
        hints: &[
            hint(
                Predicate::Note("disconnected"),
                "Calls go on without the control plane.",
                "The sidecars use their last config. Can they also handle a bad instance alone?",
            )
            .with_actions(&[action("Break Instance 2", || vec![cmd::request("n2", Op::Fails)])
                .then_watch("Instance 2 now fails every call. Watch the caller’s sidecar count the errors.")]),
            hint(
                Predicate::Note("ejected"),
                "The sidecar ejected an instance.",
                "That is outlier detection. Now let the app and the mesh both retry in an outage.",
            )
            .within_ms(6_000)
            .with_actions(&[action("Retry in both", || {
                let mut commands = vec![
                    cmd::set(Config::APP_TRIES, 3),
                    cmd::set(Config::MESH_TRIES, 3),
                    cmd::set(Config::EJECT_AFTER, 0),
                    cmd::restart("m1"),
                ];
                commands.extend(INSTANCES.map(|instance| cmd::request(instance, Op::Fails)));
                commands
            })
            .then_watch("Every instance fails now. Count the calls that one request causes.")]),
            hint(
                Predicate::Note("amplified"),
                "Retries multiply.",
                "Three app tries with three mesh tries each make up to nine calls per request.",
            )
            .leads_to("sidecars"),
        ],
        purposes: PURPOSES,
        workload: Some(action("Send a request", || vec![cmd::request("c1", Op::Request)])),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[
            ("request-every-ms", "250"),
            ("eject-after", "3"),
            ("eject-ms", "8000"),
            ("latency-ms", "110..110"),
        ],
        speed: 0.3,
        lenses: &[LensKind::Pane(&SIDECARS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[
            ("request-every-ms", "250"),
            ("eject-after", "3"),
            ("eject-ms", "8000"),
            ("latency-ms", "110..110"),
        ],
        speed: 0.3,
        named: "n",
        traffic: &["request-every-ms"],
        needs_load: true,
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&SIDECARS)], ..Capabilities::DEFAULT },
};

/// The time for which a sweep injects faults.
const CHAOS_US: u64 = 5_000_000;
/// The time for which it continues without faults.
const CALM_US: u64 = 3_000_000;

/// In a sweep, instances fail and recover, and the operator changes the route and the outlier detection.
const RANDOM_OPS: PlannedOps<Op> = PlannedOps {
    interval_us: 200_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, _| {
        let instance = INSTANCES[stream.range(0, 2) as usize];
        let (node, op) = match stream.range(0, 7) {
            0 => (instance, Op::Fails),
            1 | 2 => (instance, Op::Works),
            3 => (CONTROL_PLANE, Op::Even),
            4 => (CONTROL_PLANE, Op::Shift(0)),
            5 => (CONTROL_PLANE, Op::Shift(10 * stream.range(1, 10))),
            6 => (CALLER, Op::Request),
            _ => {
                let failures = stream.range(0, 4);
                return Some(Command::Set { key: Config::EJECT_AFTER.into(), value: (failures, failures) });
            }
        };
        Some(Command::Request { node, op })
    },
};

/// The positions of the instances, the caller and the control plane.
const POSITIONS: [(i32, i32); 5] = [(320, 200), (320, 370), (320, 540), (100, 450), (540, 290)];

pub(super) struct MeshLab;

impl Lab for MeshLab {
    type Protocol = Node;
    type Oracle = MeshOracle;
    type Clients = MeshClients;

    lab::derived!(narrate, metrics_field);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let mut config = Config { bugs: run.bugs(), ..run.config() };
        config.initial_policy = config.policy();
        let names = check::Names::servers_and_clients(INSTANCES.len() as u32, 1).and("m1");
        let positions = POSITIONS.map(|(x, y)| layout::Position { x, y }).into();
        Setup {
            fault_model: FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, CALM_US),
            planned_ops: vec![RANDOM_OPS],
            ..Setup::new(names.clone(), config, MeshOracle::new(names), positions)
        }
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        // Instances do not talk to each other.
        link.ids.contains(&CALLER) || link.ids.contains(&CONTROL_PLANE)
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(MeshScene::new())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match *msg {
            Msg::Call(_) => (MessageShape::Triangle, None),
            Msg::Response(_, Reply::Ok) => (MessageShape::Diamond, None),
            Msg::Response(..) => (MessageShape::Square, None),
            Msg::Endpoints(endpoints) => (MessageShape::Triangle, hue(endpoints.version)),
            Msg::Route(route) => (MessageShape::Triangle, hue(route.version)),
            Msg::Heartbeat(_) | Msg::Ack { .. } => (MessageShape::Circle, None),
        }
    }

    fn detail(node: &Node, names: &Names) -> Value {
        let mut detail = match node {
            Node::Caller(caller) => {
                let ejected = INSTANCES.into_iter().filter(|&instance| caller.proxy.is_ejected(instance));
                json!({"pending": caller.pending, "ejected": ejected.map(|id| names.of(id)).collect::<Vec<_>>()})
            }
            Node::Instance(instance) => json!({"failing": instance.is_failing}),
            Node::ControlPlane(plane) => json!({"version": plane.route.version, "weights": plane.route.weights}),
        };
        if let Some(sidecar) = node.sidecar() {
            detail["version"] = sidecar.snapshot.version().into();
            detail["connected"] = sidecar.is_connected.into();
        }
        detail
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::NextRequest)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        request.unless_noted(|note| match note {
            Note::NoMesh => Some("the mesh is off"),
            Note::Ended { reply: Reply::Overloaded, .. } => Some("too many requests are in flight"),
            _ => None,
        })
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::sidecars(context)
    }
}
