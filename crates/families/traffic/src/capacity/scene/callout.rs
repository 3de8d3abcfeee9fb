//! The callout, which explains why requests are slow or unanswered, and the key moment.

use lab::prelude::*;

use super::curve::Sample;
use super::{FULL_PPM, stations, waiting};
use crate::capacity::lab::{PACE, theory};
use crate::capacity::{Node, Note, SERVER};
use crate::serving::CLIENTS;

/// The mean queue time from which the curve counts as steep, in service times.
const STEEP_SERVICE_TIMES: u64 = 3;

/// Recent events that the world does not remember.
#[derive(Clone, Default)]
pub(super) struct Symptoms {
    /// The last time that a full queue dropped a request.
    dropped: LastSeen,
    /// The last time that a request had to wait although a worker was idle.
    stranded: LastSeen,
    /// Whether the queue has not been empty since an overload.
    has_backlog: bool,
    /// The utilization at the previous step.
    load_ppm: Option<u64>,
    /// Whether the load was raised, and the queue has not filled its shelf since.
    was_raised: bool,
    /// The time at which it then did.
    filled: LastSeen,
}

impl Symptoms {
    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        if record.event.node() != Some(SERVER) && !matches!(record.event, Event::Command(_)) {
            return;
        }
        let load_ppm = theory::load_ppm(world.config());
        let waiting = waiting(world);
        if record.notes().any(|note| *note == Note::Rejected) {
            self.dropped.mark(record.time_us);
        }
        if waiting > 0 && stations(world).iter().any(|station| station.pool.is_empty()) {
            self.stranded.mark(record.time_us);
        }
        self.has_backlog = waiting > 0 && (self.has_backlog || load_ppm > FULL_PPM);
        self.was_raised |= self.load_ppm.replace(load_ppm).is_some_and(|before| before < load_ppm);
        if self.was_raised && waiting >= Shelf::CELLS_MAX {
            self.was_raised = false;
            self.filled.mark(record.time_us);
        }
    }

    pub fn is_key_moment(&self, world: &World<Node>) -> bool {
        self.filled.is_within(PACE.key_moment_us, world.time_us())
    }

    pub fn explain(&self, sample: Sample, world: &World<Node>) -> Option<Finding> {
        let queue = Target::Shelf(SERVER.index());
        let load_ppm = theory::load_ppm(world.config());
        let is_recent = |seen: LastSeen| seen.is_within(PACE.callout_us, world.time_us());
        Some(if !world.is_up(SERVER) {
            let text = "Its queue is lost, and no other machine can take the requests.";
            Finding::at(SERVER, "server-down", "The only server is down.", text)
        } else if world.is_paused(SERVER) {
            let text = "Clients do not slow down, so their requests pile up until it resumes.";
            Finding::at(SERVER, "server-paused", "The server is paused.", text)
        } else if sample.is_underreported() {
            let text = "The server times only the work, and leaves out the queue.";
            Finding::at(SERVER, "latency-underreported", "The reported latency is too low.", text)
        } else if is_recent(self.dropped) {
            let text = "The server dropped requests, and those will never be answered.";
            Finding::at(queue, "queue-full", "The queue hit its limit.", text)
        } else if (1..=CLIENTS).any(|client| !is_sending(world, NodeId(client))) {
            let text = "A client is stopped or cut off, so the dot overstates the load.";
            Finding::at(SERVER, "load-missing", "Part of the load is missing.", text)
        } else if (1..=CLIENTS).any(|client| !world.net().link_up(SERVER, NodeId(client))) {
            let text = "The server does the work, but its link to a client is cut.";
            Finding::at(SERVER, "responses-lost", "Responses are being lost.", text)
        } else if load_ppm > FULL_PPM {
            let text = "Requests arrive faster than they leave, so the queue grows.";
            Finding::at(queue, "overload", "Overload: more work than capacity.", text)
        } else if load_ppm == FULL_PPM {
            let text = "At 100 % utilization, the server has no spare time to work off a burst.";
            Finding::at(queue, "no-headroom", "No headroom is left.", text)
        } else if self.has_backlog {
            let text = "Only spare capacity drains it. New requests wait behind it.";
            Finding::at(queue, "backlog", "The backlog outlasts the overload.", text)
        } else if is_recent(self.stranded) {
            let text = "A worker can sit idle while requests wait for another one.";
            Finding::at(queue, "stranded-requests", "Separate queues waste capacity.", text)
        } else {
            return steep_curve(world);
        })
    }
}

/// Whether a client is running and can reach the server.
fn is_sending(world: &World<Node>, client: NodeId) -> bool {
    world.is_up(client) && !world.is_paused(client) && world.net().link_up(client, SERVER)
}

fn steep_curve(world: &World<Node>) -> Option<Finding> {
    let config = world.config();
    let wait_us = theory::wait_us(config)?;
    if wait_us < STEEP_SERVICE_TIMES * config.service_us {
        return None;
    }
    let percent = theory::load_ppm(config) / 10_000;
    let mean = duration(config.service_us + wait_us);
    let text = format!("At {percent} %, theory gives {mean} in the long run. A few seconds can be far from that.");
    Some(Finding::at(Target::Board(Place::new(0, 0, 0)), "steep-curve", "A little more load, much more latency.", text))
}
