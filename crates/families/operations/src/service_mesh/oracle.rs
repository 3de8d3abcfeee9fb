//! Follows each request from the application's side, and compares every sidecar's configuration with the control plane's.

use check::works::{Backlogs, Bounds};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, Metrics, NodeId, Observer, Record, World};

use super::control_plane::stored_route;
use super::sidecar::Sidecar;
use super::{
    CALLER, CONTROL_PLANE, Call, DATA_PLANE, HEARTBEAT_US, INSTANCES, Msg, Node, Note, Reply, Request, Route,
    SERVICE_US,
};

pub(super) const NO_BLACK_HOLE: Property =
    Property::always("no-black-hole", "No Black Hole", "No sidecar drops a call for lack of a route or an endpoint");
pub(super) const CONFIG_CONVERGES: Property =
    Property::eventually("config-converges", "Config Convergence", "Every sidecar gets the latest configuration");
pub(super) const STEADY_STATE: Property = Property::eventually(
    "steady-state",
    "Steady State",
    "Requests succeed once the instances and their links work, with or without the control plane",
);
pub(super) const EJECTION: Property = Property::sometimes("ejection", "Ejection", "A failing instance is ejected");

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [NO_BLACK_HOLE, CONFIG_CONVERGES, STEADY_STATE, EJECTION];

/// The time after a fault or a change from which new requests have to succeed.
const SETTLE_US: u64 = 500_000;
/// The consecutive successes that count as a steady state while a fault lasts.
const STEADY_STREAK: u64 = 6;

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct MeshMetrics {
    pub requests: u64,
    pub succeeded: u64,
    /// Requests that failed after all their tries.
    pub failed: u64,
    pub pending: u64,
    /// Requests that were pending when the caller crashed.
    pub abandoned: u64,
    /// Calls to instances.
    pub calls: u64,
    pub most_calls_per_request: u64,
    /// The mean over all requests that succeeded or failed.
    pub mean_response_us: u64,
    /// Calls that a sidecar dropped for lack of a route or an endpoint.
    pub black_holed: u64,
    pub ejections: u64,
    pub config_version: u64,
    /// Running sidecars that lack the latest version.
    pub stale_sidecars: u64,
}

#[derive(Clone, Copy, Debug)]
struct Pending {
    started: At,
    calls: u64,
}

#[derive(Clone, Debug)]
pub(super) struct MeshOracle {
    board: Board,
    backlogs: Backlogs,
    pending: Map<Request, Pending>,
    total_response_us: u64,
    /// The successes since the last failure.
    streak: u64,
    last_command_us: u64,
    last_ejection_us: u64,
    /// For each node of the data plane, the step at which it last got a route or lost the control plane.
    config_steps: [Option<u64>; 4],
    pub metrics: MeshMetrics,
    /// The number of calls sent to each instance.
    pub calls_to: [u64; 3],
    /// The number of calls that the last request to end has caused.
    pub last_request_calls: u64,
}

impl Observer<Node> for MeshOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.backlogs.observe(record, world);
        if matches!(record.event, Event::Command(_)) && !is_extra_request(record) {
            self.last_command_us = at.time_us;
            // The deadline starts over under the new conditions.
            self.board.meet(&CONFIG_CONVERGES);
        }
        if let Event::Deliver { id, msg: Msg::Route(_) } = record.event {
            self.config_steps[id.to.index()] = Some(at.step);
        }
        if !world.is_up(CALLER) {
            self.metrics.abandoned += self.pending.len() as u64;
            self.pending.clear();
        }
        self.count_calls(record, world);
        // The application and its sidecar share a machine, so notes stand for the messages between them.
        for (node, note) in record.noted() {
            self.on_note(at, node, *note, world);
        }
        self.metrics.pending = self.pending.len() as u64;
        self.check_convergence(at, world);
    }
}

impl Oracle<Node> for MeshOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        let metrics = self.metrics;
        match *property {
            NO_BLACK_HOLE => format!("{} calls routed", metrics.calls),
            CONFIG_CONVERGES => format!("version {}", metrics.config_version),
            STEADY_STATE => format!("{} of {} requests failed", metrics.failed, metrics.requests),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

impl MeshOracle {
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            backlogs: Backlogs::default(),
            pending: Map::new(),
            total_response_us: 0,
            streak: 0,
            last_command_us: 0,
            last_ejection_us: 0,
            config_steps: [None; 4],
            metrics: MeshMetrics::default(),
            calls_to: [0; 3],
            last_request_calls: 0,
        }
    }

    fn count_calls(&mut self, record: &Record<Node>, world: &World<Node>) {
        for (instance, call) in calls_sent(record, world) {
            self.metrics.calls += 1;
            self.calls_to[instance.index()] += 1;
            if let Some(pending) = self.pending.get_mut(&call.request) {
                pending.calls += 1;
                self.metrics.most_calls_per_request = self.metrics.most_calls_per_request.max(pending.calls);
            }
        }
    }

    fn on_note(&mut self, at: At, node: NodeId, note: Note, world: &World<Node>) {
        match note {
            Note::Started(request) => {
                self.metrics.requests += 1;
                self.pending.insert(request, Pending { started: at, calls: 0 });
            }
            Note::Ended { call, reply } => self.on_ended(at, call.request, reply, world),
            Note::Dropped(call, reply) => {
                self.metrics.black_holed += 1;
                let cause = self.config_steps[node.index()];
                self.board.violate_with(&NO_BLACK_HOLE, at, |names| {
                    let lack = match reply {
                        Reply::NoEndpoint(instance) => format!("a route to {} but no endpoint", names.of(instance)),
                        _ => "no route".into(),
                    };
                    let text = format!("{} drops request {}: it has {lack}", names.of(node), call.request.number);
                    Reason::new(text).blames([node]).involves([CONTROL_PLANE]).cites(cause)
                });
            }
            Note::Disconnected => self.config_steps[node.index()] = Some(at.step),
            Note::Ejected(instance) => {
                self.metrics.ejections += 1;
                self.last_ejection_us = at.time_us;
                self.board.see(&EJECTION, at, |names| format!("{} ejects {}", names.of(node), names.of(instance)));
            }
            _ => {}
        }
    }

    fn on_ended(&mut self, at: At, request: Request, reply: Reply, world: &World<Node>) {
        let Some(Pending { started, calls }) = self.pending.remove(&request) else { return };
        self.last_request_calls = calls;
        if reply == Reply::Ok {
            self.metrics.succeeded += 1;
            self.streak += 1;
            if self.streak >= STEADY_STREAK || data_plane_fault(world).is_none() {
                self.board.meet(&STEADY_STATE);
            }
        } else {
            self.metrics.failed += 1;
            self.streak = 0;
            self.judge_failure(at, request, started, reply, world);
        }
        self.total_response_us += at.time_us - started.time_us;
        self.metrics.mean_response_us = self.total_response_us / (self.metrics.succeeded + self.metrics.failed);
    }

    /// Requires a failure to have a cause in the data plane: a fault that lasts, or the aftermath of one.
    fn judge_failure(&mut self, at: At, request: Request, started: At, reply: Reply, world: &World<Node>) {
        // The factor allows for a slow clock.
        let readmitted_us = self.last_ejection_us.max(self.last_command_us) + 2 * world.config().eject_us;
        if let Some(fault) = data_plane_fault(world) {
            self.board.excuse(&STEADY_STATE, fault);
        } else if reply == Reply::Overloaded {
            self.board.excuse(&STEADY_STATE, "the caller has too many requests in flight");
        } else if reply == Reply::AllEjected && at.time_us <= readmitted_us {
            self.board.excuse(&STEADY_STATE, "every instance is ejected");
        } else if started.time_us < self.last_command_us + SETTLE_US {
            self.board.lack(&STEADY_STATE);
        } else {
            self.board.miss_with(&STEADY_STATE, at, |_| {
                Reason::new(format!("request {} fails, although every instance works", request.number))
                    .involves([CALLER])
                    .cites([started.step])
            });
        }
    }

    /// Requires each sidecar that can reach the control plane to catch up within a heartbeat and a rollout.
    fn check_convergence(&mut self, at: At, world: &World<Node>) {
        let latest = latest_route(world);
        let wanted = Route { policy: world.config().policy(), ..latest };
        let is_stale = |&node: &NodeId| {
            sidecar(world, node)
                .is_some_and(|it| it.snapshot.route != Some(wanted) || it.snapshot.endpoints != wanted.endpoints())
        };
        let stale = || DATA_PLANE.into_iter().filter(is_stale);
        self.metrics.config_version = latest.version;
        self.metrics.stale_sidecars = stale().count() as u64;
        let Some(first) = stale().next() else { return self.board.meet(&CONFIG_CONVERGES) };

        let bounds = Bounds::configured(world);
        let fault = |node| {
            let is_draining = self.backlogs.contains(CONTROL_PLANE) || self.backlogs.contains(node);
            bounds.fault(world, &[CONTROL_PLANE, node]).or(is_draining.then_some("a disk is still catching up"))
        };
        let reachable = || stale().filter(|&node| fault(node).is_none());
        match fault(first) {
            Some(fault) if reachable().next().is_none() => self.board.excuse(&CONFIG_CONVERGES, fault),
            _ => {
                // A heartbeat, an ack, endpoints, an ack and a route, with room for a slow clock and queued writes.
                let bound_us = 2 * (HEARTBEAT_US + 5 * (bounds.way_us + bounds.sync_us));
                let premise = "the control plane has been reachable";
                self.board.wait_for(&CONFIG_CONVERGES, at, bound_us, premise, "a sidecar is still stale", reachable());
            }
        }
    }
}

fn is_extra_request(record: &Record<Node>) -> bool {
    matches!(record.event, Event::Command(Command::Request { node: CALLER, .. }))
}

/// Returns the reason why requests may fail. The control plane is never one.
pub(super) fn data_plane_fault(world: &World<Node>) -> Option<&'static str> {
    let bounds = Bounds::configured(world);
    INSTANCES.into_iter().find_map(|instance| {
        if is_failing(world, instance) {
            return Some("an instance is failing");
        }
        bounds
            .fault(world, &[CALLER, instance])
            .or_else(|| is_timeout_too_short(world, instance).then_some("the timeout is too short for a call"))
    })
}

/// Returns whether a call to a healthy instance can time out.
pub(super) fn is_timeout_too_short(world: &World<Node>, instance: NodeId) -> bool {
    let network_us = world.longest_way_us(CALLER, instance) + world.longest_way_us(instance, CALLER);
    let call_us = network_us + world.config().sidecar_us() + SERVICE_US;
    // The factor allows for clock drift at both ends.
    call_us * 5 / 4 >= world.config().timeout_us
}

/// Returns the calls that the caller sent in a step, with their instances.
pub(super) fn calls_sent<'a>(
    record: &'a Record<Node>,
    world: &'a World<Node>,
) -> impl Iterator<Item = (NodeId, Call)> + 'a {
    let is_own_step = matches!(record.event, Event::Deliver { .. } | Event::Timer { .. });
    record.sent(world).filter_map(move |(id, msg)| match *msg {
        Msg::Call(call) if is_own_step && id.copy == 0 => Some((id.to, call)),
        _ => None,
    })
}

/// Returns the control plane's latest version, from its disk if it is down.
pub(super) fn latest_route(world: &World<Node>) -> Route {
    match world.node(CONTROL_PLANE).and_then(Node::control_plane) {
        Some(plane) => plane.route,
        None => stored_route(world.disk(CONTROL_PLANE), world.config()),
    }
}

/// Returns a node's sidecar, unless the node is down.
pub(super) fn sidecar(world: &World<Node>, node: NodeId) -> Option<&Sidecar> {
    world.node(node)?.sidecar()
}

pub(super) fn is_failing(world: &World<Node>, node: NodeId) -> bool {
    world.node(node).and_then(Node::instance).is_some_and(|instance| instance.is_failing)
}
