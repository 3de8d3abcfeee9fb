//! Draws a service on the stage.

use sim::{Named, NodeId, Protocol, World};
use view::stage::Pool;

use crate::services::Service;

/// Returns a service's label: its failure mode, or nothing while it is healthy.
pub fn mode_label(mode: Service) -> String {
    if mode == Service::Works { String::new() } else { mode.name().into() }
}

/// Returns a single unbounded pool with the calls that a service is working on: its timers for which `is_call` holds.
pub fn busy_pools<P: Protocol>(world: &World<P>, service: NodeId, is_call: impl Fn(P::Timer) -> bool) -> Vec<Pool> {
    let calls = world.timers(service).filter(|running| is_call(running.timer));
    vec![Pool { running: calls.count(), ..Pool::default() }]
}
