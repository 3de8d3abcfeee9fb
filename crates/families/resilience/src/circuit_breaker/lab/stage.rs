//! The nodes' positions, and the roles, labels and work that a run's JSON state reports.

use algorithms::traffic::breaker::State;
use lab::prelude::*;
use view::stage::Pool;

use crate::circuit_breaker::oracle::breaker_state;
use crate::circuit_breaker::{CALLER, Caller, Circuit, Node, SERVERS, SERVICES, Timer};
use crate::common;

/// Places the caller in the middle, the services on its right and the clients on its left.
pub(super) fn positions(clients: u32) -> Vec<layout::Point> {
    let points = [(320, 370), (530, 260), (530, 480), (110, 230), (110, 370), (110, 510)];
    points.into_iter().take((SERVERS + clients) as usize).map(|(x, y)| layout::Point { x, y }).collect()
}

pub(super) fn summarizer(world: &World<Node>, names: &Names) -> impl Fn(NodeId, &mut view::Node) {
    let config = world.config();
    move |id, node| {
        node.small = id.0 >= SERVERS;
        match world.node(id) {
            Some(Node::Caller(caller)) => {
                node.role = "caller".into();
                if config.bugs.lock_held_during_call || caller.circuits.iter().any(|it| !it.waiting.is_empty()) {
                    node.work.pools = lock_queues(caller, names);
                }
            }
            Some(Node::Service(service)) => {
                node.role = "service".into();
                node.hue = hue(id.0.into());
                node.label = common::mode_label(*service);
                node.work.pools = common::busy_pools(world, id, |timer| matches!(timer, Timer::Serve { .. }));
                if let Some(State::Open { until_us }) = breaker_state(id, world) {
                    let due_us = world.clock(CALLER).true_time_of(until_us, world.time_us());
                    node.timer_us = Some((due_us.saturating_sub(config.open_us), due_us));
                }
            }
            Some(Node::Client(client)) => {
                node.role = "client".into();
                node.label = client.last_outcome.map_or("", |outcome| outcome.name()).into();
            }
            None => {}
        }
    }
}

/// Returns one queue per circuit, with the calls that wait for its lock.
fn lock_queues(caller: &Caller, names: &Names) -> Vec<Pool> {
    let queue = |(service, circuit): (NodeId, &Circuit)| Pool {
        name: names.of(service).to_owned(),
        waiting: circuit.waiting.len(),
        workers: Some(0),
        ..Pool::default()
    };
    SERVICES.into_iter().zip(caller.circuits.iter()).map(queue).collect()
}
