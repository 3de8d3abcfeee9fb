//! The cards of the clients, the gateway and the services.

use algorithms::traffic::Outcome;
use lab::prelude::*;
use lab::scene::*;

use super::cast::{self, PAYMENTS, service_hue};
use crate::circuit_breaker::oracle::Stats;
use crate::circuit_breaker::{CALLER, Config, Flaky, Node, Pattern, Timer};
use crate::services::Service;

const CLIENT_TIER: usize = 0;
const GATEWAY_TIER: usize = 1;
const SERVICE_TIER: usize = 2;

pub(super) fn client(client: NodeId, last: Option<Outcome>, outcomes: Vec<CallOutcome>) -> Card {
    let row = Row::new("Last call", last.map_or("", cast::outcome_text));
    Card { chars: 17, rows: vec![row], outcomes: Some(outcomes), ..Card::new(client.index(), CLIENT_TIER) }
}

pub(super) fn gateway(stats: &Stats, config: &Config) -> Card {
    let metrics = stats.metrics();
    let succeeded = match config.pattern {
        Pattern::Steady => metrics.succeeded.to_string(),
        Pattern::ThreeOfFive | Pattern::SeventyPercent => format!("{} of {}", metrics.succeeded, metrics.total),
    };
    let rows = vec![
        counter("Succeeded", succeeded),
        Row::new("Rejected", metrics.rejected.to_string()),
        Row::new("Failed", metrics.failed.to_string()),
    ];
    Card { chars: 17, rows, ..Card::new(CALLER.index(), GATEWAY_TIER) }
}

pub(super) fn service(service: NodeId, received: u64, world: &World<Node>) -> Card {
    let in_progress = world.timers(service).filter(|running| matches!(running.timer, Timer::Serve { .. })).count();
    let mode = world.node(service).and_then(Node::service);
    let trouble = mode.and_then(|&mode| trouble(service, mode, world.config()));
    Card {
        chars: 14,
        rows: vec![counter("Received", received), counter("In progress", in_progress)],
        status: trouble.map(|text| Status::new(StatusKind::Trouble, text)),
        ..Card::new(service.index(), SERVICE_TIER)
    }
}

/// Describes a service's failure mode, or the failures that the workload injects into it.
fn trouble(service: NodeId, mode: Service, config: &Config) -> Option<&'static str> {
    match (mode, config.pattern) {
        (Service::Fails, _) => Some("Failing"),
        (Service::Slow(_), _) if hangs(mode, config) => Some("Hanging"),
        (Service::Slow(_), _) => Some("Slow"),
        (Service::Works, Pattern::Steady) if service == PAYMENTS && config.flaky != Flaky::No => Some("Flaky (50 %)"),
        (Service::Works, _) if service == PAYMENTS && config.flaky != Flaky::No => Some("Flaky"),
        (Service::Works, Pattern::ThreeOfFive) if service == PAYMENTS => Some("Flaky (3 of 5)"),
        (Service::Works, Pattern::SeventyPercent) if service == PAYMENTS => Some("Flaky (70 %)"),
        (Service::Works, _) => None,
    }
}

/// Returns whether a service is too slow to answer any call before its timeout.
pub(super) const fn hangs(mode: Service, config: &Config) -> bool {
    mode.extra_delay_us() >= config.timeout_us
}

/// Returns the calls that wait for a breaker's lock. The variant that causes such a queue keeps room for it while it is empty.
pub(super) fn lock_queue(world: &World<Node>) -> Option<Shelf> {
    let mut waiting = super::circuits(world).flat_map(|circuit| &circuit.waiting).peekable();
    if waiting.peek().is_none() && !world.config().bugs.lock_held_during_call {
        return None;
    }
    let cells = waiting.by_ref().take(Shelf::CELLS_MAX);
    Some(Shelf {
        owner: CALLER.index(),
        kind: ShelfKind::Queue,
        cells: cells.map(|call| Cell { hue: service_hue(call.service), ..Cell::default() }).collect(),
        more: waiting.count() as u64,
        ..Shelf::default()
    })
}

/// Creates a row for a number that changes too often to be highlighted.
fn counter(label: &'static str, count: impl ToString) -> Row {
    Row { mark: Mark::Running, ..Row::new(label, count.to_string()) }
}
