//! The cards of all nodes.

use lab::prelude::*;

use crate::service_mesh::oracle::{is_failing, latest_route, sidecar};
use crate::service_mesh::panes::version_text;
use crate::service_mesh::{CALLER, CONTROL_PLANE, INSTANCES, Node, Route, Timer};

const CALLER_TIER: usize = 0;
const INSTANCE_TIER: usize = 1;
const CONTROL_TIER: usize = 2;

pub(super) fn control_plane(world: &World<Node>) -> Card {
    let card = Card::new(CONTROL_PLANE.index(), CONTROL_TIER).role("control-plane");
    if !world.config().mesh {
        return Card { status: Some(Status::new(StatusKind::Idle, "Unused")), ..card };
    }
    let version = latest_route(world).version;
    Card {
        rows: vec![Row::new("Config", version_text(version)).hue(hue(version))],
        label: version_text(version),
        ..card
    }
}

pub(super) fn caller(world: &World<Node>, outcomes: Vec<CallOutcome>) -> Card {
    Card {
        rows: vec![sidecar_row(CALLER, world)],
        outcomes: Some(outcomes),
        ..Card::new(CALLER.index(), CALLER_TIER).role("caller").label(sidecar_label(CALLER, world))
    }
}

pub(super) fn instance(node: NodeId, world: &World<Node>) -> Card {
    let card = Card::new(node.index(), INSTANCE_TIER).role("instance").label(sidecar_label(node, world));
    if !INSTANCES.contains(&node) {
        return Card { status: Some(Status::new(StatusKind::Idle, "Unrouted")), ..card };
    }
    Card { rows: vec![sidecar_row(node, world)], status: instance_status(node, world), ..card }
}

/// Shows the version of a sidecar's route, in that version's hue.
fn sidecar_row(node: NodeId, world: &World<Node>) -> Row {
    match sidecar(world, node).map(|sidecar| sidecar.snapshot.route_version()) {
        _ if !world.config().mesh => Row::new("Sidecar", "no proxy"),
        None => Row::new("Sidecar", ""),
        Some(0) => Row { mark: Mark::Wrong, ..Row::new("Sidecar", "no config") },
        Some(version @ ..10) => Row::new("Sidecar", format!("config v{version}")).hue(hue(version)),
        Some(version) => Row::new("Sidecar", version_text(version)).hue(hue(version)),
    }
}

/// Puts an instance's sidecar on the wire in front of it. One without a configuration refuses all calls.
pub(super) fn sidecar_gate(instance: NodeId, world: &World<Node>) -> Option<Gate> {
    let (state, text) = match sidecar(world, instance).map(|sidecar| sidecar.snapshot.route_version()) {
        None => (GateState::Open, "down"),
        Some(0) => (GateState::Open, "refuses calls"),
        Some(_) => (GateState::Closed, "passes calls on"),
    };
    world.config().mesh.then(|| Gate { state, title: "Sidecar proxy".into(), text: text.into(), bounce: None })
}

/// Shows an instance's health, and how the caller's sidecar treats it.
fn instance_status(instance: NodeId, world: &World<Node>) -> Option<Status> {
    let trouble = |text: String| Some(Status::new(StatusKind::Trouble, text));
    if let Some(left_us) = ejection_left_us(instance, world) {
        return trouble(format!("Ejected for {} s", left_us.div_ceil(1_000_000)));
    }
    if let Some(caller) = world.node(CALLER).and_then(Node::caller)
        && let Some(route) = caller.sidecar.snapshot.route
    {
        if route.weights[instance.index()] == 0 {
            // A fault that only the route hides would seem new once the caller is gone.
            if is_failing(world, instance) {
                return trouble("Failing, drained".into());
            }
            return Some(Status::new(StatusKind::Idle, "Drained"));
        }
        if !caller.sidecar.snapshot.endpoints.known[instance.index()] {
            return trouble("Unknown endpoint".into());
        }
        if let Some(failures) = caller.proxy.failures(instance)
            && (1..route.policy.eject_after).contains(&failures)
            && is_failing(world, instance)
        {
            return trouble(format!("Failing {failures} of {}", route.policy.eject_after));
        }
    }
    if is_failing(world, instance) {
        return trouble("Failing".into());
    }
    let is_weighted = sidecar(world, CALLER)?.snapshot.route?.weights != Route::EVEN_WEIGHTS;
    is_weighted.then(|| Status::new(StatusKind::Idle, format!("{}% of calls", traffic_percent(instance, world))))
}

/// Returns the share of the calls that the caller routes to an instance now.
pub(super) fn traffic_percent(instance: NodeId, world: &World<Node>) -> u32 {
    let Some(caller) = world.node(CALLER).and_then(Node::caller) else { return 0 };
    let Some(route) = caller.sidecar.snapshot.route else { return 0 };
    let weights = INSTANCES.map(|it| if caller.proxy.is_ejected(it) { 0 } else { route.weights[it.index()] });
    let total = weights.iter().sum::<u32>().max(1);
    (100 * weights[instance.index()] + total / 2) / total
}

/// Returns the time until an instance returns, if it is ejected.
pub(super) fn ejection_left_us(instance: NodeId, world: &World<Node>) -> Option<u64> {
    if !world.node(CALLER)?.caller()?.proxy.is_ejected(instance) {
        return None;
    }
    let timer = world.timers(CALLER).find(|running| running.timer == Timer::Readmit(instance));
    Some(timer.map_or(0, |running| running.due_us.saturating_sub(world.time_us())))
}

fn sidecar_label(node: NodeId, world: &World<Node>) -> Option<String> {
    let version = sidecar(world, node)?.snapshot.version();
    world.config().mesh.then(|| version_text(version))
}
