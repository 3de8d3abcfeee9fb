//! Checks that queues drain, and suspends the check under overload.

use check::works::Bounds;
use check::{At, Property, Reason};
use sim::{Event, Record, World};

use super::BalanceOracle;
use crate::load_balancing::{BALANCER, Config, Health, Msg, Node, TIMEOUT_US};
use crate::serving::sent;

pub(in crate::load_balancing) const QUEUES: Property =
    Property::eventually("queues-drain", "Queues Drain", "Servers keep up with their requests, and long queues drain");

/// A backlog of this many requests is long, and so is one that takes longer than the timeout.
const LONG_BACKLOG: u64 = 50;
const PPM: u64 = 1_000_000;
/// At utilization ρ, a queue's trend outweighs chance by five standard deviations after this many service times / (1 − ρ)².
const SERVICES_PER_PERIOD: u64 = 100;

/// Returns a server's current speed, in millionths of the normal speed.
fn speed_ppm(number: usize, world: &World<Node>) -> u64 {
    let slowdown = match world.node(Config::server(number)).and_then(Node::server).map(|server| server.health) {
        Some(Health::Slow(times)) => times.max(1),
        _ => 1,
    };
    u64::from(world.config().speed(number)) * PPM / slowdown
}

/// Returns a fault of the balancer, a server or a link between them.
fn fault(world: &World<Node>) -> Option<&'static str> {
    (0..world.config().servers as usize).map(Config::server).find_map(|node| {
        match world.node(node).and_then(Node::server).map(|server| server.health) {
            Some(Health::Slow(_) | Health::Fails) => Some("a server is slow or failing"),
            _ => Bounds::configured(world).fault(world, &[BALANCER, node]),
        }
    })
}

impl BalanceOracle {
    /// Counts the calls that a server gets and answers in a step. An idle server must have answered all of them.
    pub(super) fn count_backlog(&mut self, record: &Record<Node>, world: &World<Node>, number: usize) {
        let node = Config::server(number);
        let Some(server) = world.node(node).and_then(Node::server) else { return };
        let received = u64::from(matches!(record.event, Event::Deliver { msg: Msg::Call(_), .. }));
        let answered = sent(record, world).filter(|(_, msg)| matches!(msg, Msg::Result { .. })).count() as u64;
        let seen = &mut self.servers[number];
        seen.backlog = (seen.backlog + received).saturating_sub(answered);
        if seen.backlog > 0 && server.station.pool.running().is_empty() {
            self.board.miss_with(&QUEUES, At::of(record), |names| {
                Reason::new(format!("{} is idle, but has not answered every request", names.of(node)))
                    .blames([node])
                    .cites([seen.call_step])
            });
        }
    }

    /// Compares the load with the capacity of the servers in rotation.
    pub(super) fn check_queues(&mut self, record: &Record<Node>, world: &World<Node>) {
        let config = world.config();
        let fails_open = self.fails_open(config);
        let serving = || (0..self.servers.len()).filter(|&number| fails_open || self.servers[number].up);
        let load_ppm = config.arrivals_per_s * config.service_us;
        let capacity_ppm: u64 = serving().map(|number| speed_ppm(number, world)).sum();
        let weights: u64 = serving().map(|number| u64::from(config.weight(number))).sum();
        let gets_too_much = |number| load_ppm * u64::from(config.weight(number)) >= speed_ppm(number, world) * weights;
        let is_long = |number: usize| {
            let backlog = self.servers[number].backlog;
            backlog >= LONG_BACKLOG || backlog * config.service_us * PPM > TIMEOUT_US * speed_ppm(number, world)
        };
        let long: Vec<usize> = (0..self.servers.len()).filter(|&number| is_long(number)).collect();
        let excuse = if capacity_ppm > 0 && load_ppm >= capacity_ppm {
            Some("requests arrive faster than the servers can handle them")
        } else if !config.policy.compares_load() && serving().any(gets_too_much) {
            Some("the policy ignores load, and sends one server more than it can handle")
        } else if long.is_empty() {
            None
        } else {
            fault(world)
        };
        let restarts = excuse.is_some() || matches!(record.event, Event::Command(_));
        for (number, seen) in self.servers.iter_mut().enumerate() {
            if restarts || !long.contains(&number) {
                seen.draining = None;
            }
        }
        match excuse {
            Some(why) => return self.board.excuse(&QUEUES, why),
            None if long.is_empty() => self.board.meet(&QUEUES),
            None => self.board.lack(&QUEUES),
        }
        for number in long {
            let utilization_ppm = if !fails_open && !self.servers[number].up {
                0
            } else if config.policy.compares_load() {
                load_ppm * PPM / capacity_ppm
            } else {
                load_ppm * u64::from(config.weight(number)) * PPM / (speed_ppm(number, world) * weights)
            };
            self.check_draining(At::of(record), number, PPM - utilization_ppm, world);
        }
    }

    /// A long backlog has to shrink at a quarter of the rate that the server's spare capacity allows.
    fn check_draining(&mut self, at: At, number: usize, spare_ppm: u64, world: &World<Node>) {
        let (node, service_us) = (Config::server(number), world.config().service_us);
        let seen = &mut self.servers[number];
        let backlog = seen.backlog;
        let (start, before) = *seen.draining.get_or_insert((at, backlog));
        let period_us = (SERVICES_PER_PERIOD * service_us * PPM / spare_ppm).saturating_mul(PPM) / spare_ppm;
        let elapsed_us = at.time_us - start.time_us;
        if elapsed_us < period_us.max(TIMEOUT_US) {
            return;
        }
        seen.draining = Some((at, backlog));
        if backlog + elapsed_us / service_us * spare_ppm / PPM / 4 > before {
            self.board.miss_with(&QUEUES, at, |names| {
                let (who, seconds) = (names.of(node), elapsed_us / 1_000_000);
                let text =
                    format!("the load fits, but the backlog of {who} went from {before} to {backlog} in {seconds} s");
                Reason::new(text).involves([BALANCER, node]).cites([start.step])
            });
        }
    }
}
