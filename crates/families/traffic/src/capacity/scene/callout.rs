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
    dropped_us: Option<u64>,
    /// The last time that a request had to wait although a worker was idle.
    stranded_us: Option<u64>,
    /// Whether the queue has not been empty since an overload.
    has_backlog: bool,
    /// The utilization at the previous step.
    load_ppm: Option<u64>,
    /// Whether the load was raised, and the queue has not filled its shelf since.
    was_raised: bool,
    /// The time at which it then did.
    filled_us: Option<u64>,
}

impl Symptoms {
    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        if record.event.node() != Some(SERVER) && !matches!(record.event, Event::Command(_)) {
            return;
        }
        let (load_ppm, waiting, now) = (theory::load_ppm(world.config()), waiting(world), Some(record.time_us));
        if record.notes().any(|note| *note == Note::Rejected) {
            self.dropped_us = now;
        }
        if waiting > 0 && stations(world).iter().any(|station| station.pool.is_empty()) {
            self.stranded_us = now;
        }
        self.has_backlog = waiting > 0 && (self.has_backlog || load_ppm > FULL_PPM);
        self.was_raised |= self.load_ppm.replace(load_ppm).is_some_and(|before| before < load_ppm);
        if self.was_raised && waiting >= Shelf::CELLS_MAX {
            (self.was_raised, self.filled_us) = (false, now);
        }
    }

    pub fn is_key_moment(&self, world: &World<Node>) -> bool {
        self.filled_us.is_some_and(|at_us| world.time_us() < at_us + PACE.key_moment_us)
    }

    pub fn explain(&self, sample: Sample, world: &World<Node>) -> Option<Callout> {
        let (server, queue) = (Target::Node(SERVER.index()), Target::Shelf(SERVER.index()));
        let load_ppm = theory::load_ppm(world.config());
        let is_recent = |at_us: Option<u64>| at_us.is_some_and(|at_us| world.time_us() < at_us + PACE.callout_us);
        let (target, title, text) = if !world.is_up(SERVER) {
            (server, "The only server is down.", "Its queue is lost, and no other machine can take the requests.")
        } else if world.is_paused(SERVER) {
            (server, "The server is paused.", "Clients do not slow down, so their requests pile up until it resumes.")
        } else if sample.is_underreported() {
            (server, "The reported latency is too low.", "The server times only the work, and leaves out the queue.")
        } else if is_recent(self.dropped_us) {
            (queue, "The queue hit its limit.", "The server dropped requests, and those will never be answered.")
        } else if (1..=CLIENTS).any(|client| !is_sending(world, NodeId(client))) {
            (server, "Part of the load is missing.", "A client is stopped or cut off, so the dot overstates the load.")
        } else if (1..=CLIENTS).any(|client| !world.net().link_up(SERVER, NodeId(client))) {
            (server, "Responses are being lost.", "The server does the work, but its link to a client is cut.")
        } else if load_ppm > FULL_PPM {
            (queue, "Overload: more work than capacity.", "Requests arrive faster than they leave, so the queue grows.")
        } else if load_ppm == FULL_PPM {
            (queue, "No headroom is left.", "At 100 % utilization, the server has no spare time to work off a burst.")
        } else if self.has_backlog {
            (queue, "The backlog outlasts the overload.", "Only spare capacity drains it. New requests wait behind it.")
        } else if is_recent(self.stranded_us) {
            (queue, "Separate queues waste capacity.", "A worker can sit idle while requests wait for another one.")
        } else {
            return steep_curve(world);
        };
        Some(Callout::new(target, title, text))
    }
}

/// Whether a client is running and can reach the server.
fn is_sending(world: &World<Node>, client: NodeId) -> bool {
    world.is_up(client) && !world.is_paused(client) && world.net().link_up(client, SERVER)
}

fn steep_curve(world: &World<Node>) -> Option<Callout> {
    let config = world.config();
    let wait_us = theory::wait_us(config)?;
    if wait_us < STEEP_SERVICE_TIMES * config.service_us {
        return None;
    }
    let percent = theory::load_ppm(config) / 10_000;
    let mean = duration(config.service_us + wait_us);
    let text = format!("At {percent} %, theory gives {mean} in the long run. A few seconds can be far from that.");
    Some(Callout::new(Target::Board(Place::new(0, 0, 0)), "A little more load, much more latency.", text))
}
