//! Draws each breaker as a gate, and remembers how it got into its state.

use algorithms::bounded::LastN;
use algorithms::traffic::Outcome;
use algorithms::traffic::breaker::State;
use lab::prelude::*;

use super::cast::service_index;
use crate::circuit_breaker::lab::PACE;
use crate::circuit_breaker::oracle::{Phase, breaker_state};
use crate::circuit_breaker::window::SlidingWindow;
use crate::circuit_breaker::{CALLER, CallId, Config, Msg, Node, Note, OpensOn, SERVICES, Timer};
use crate::services::Service;
use crate::wire;

/// The time that a rejected call takes to turn back at the gate.
const BOUNCE_US: u64 = 180_000;

/// A breaker's latest change of state.
#[derive(Clone, Copy)]
pub(super) struct Transition {
    pub from: Phase,
    pub to: Phase,
    pub time_us: u64,
    /// The service whose call caused it.
    pub service: NodeId,
    /// The number of calls that have passed since.
    pub calls: u32,
}

#[derive(Clone, Default)]
pub(super) struct Breakers {
    /// The latest transition of each circuit.
    transitions: [Option<Transition>; SERVICES.len()],
    /// The time of the latest rejected call to each service.
    rejected_us: [Option<u64>; SERVICES.len()],
    /// The latest calls that passed a half-open breaker.
    probes: LastN<CallId, 16>,
}

impl Breakers {
    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        if !world.is_up(CALLER) {
            *self = Self::default();
        }
        for note in record.notes() {
            match *note {
                Note::Transition { service, state } => {
                    let latest = &mut self.transitions[world.config().circuit_of(service)];
                    let from = latest.map_or(Phase::Closed, |previous| previous.to);
                    *latest = Some(Transition { from, to: state.into(), time_us: record.time_us, service, calls: 0 });
                }
                Note::Reset { service } => self.transitions[world.config().circuit_of(service)] = None,
                Note::Ended { call, outcome: Outcome::Rejected } => {
                    self.rejected_us[service_index(call.service)] = Some(record.time_us);
                }
                _ => {}
            }
        }
        for (service, msg) in wire::sent_by(CALLER, record, world) {
            if let Msg::Call { id, .. } = *msg
                && let Some(transition) = &mut self.transitions[world.config().circuit_of(service)]
            {
                transition.calls += 1;
                if transition.to == Phase::HalfOpen {
                    self.probes.push(id);
                }
            }
        }
    }

    pub fn transitions(&self) -> impl Iterator<Item = &Transition> {
        self.transitions.iter().flatten()
    }

    /// Returns the number of calls that have passed a service's breaker since it opened, if it is open.
    pub fn calls_while_open(&self, service: NodeId, config: &Config) -> Option<u32> {
        let latest = self.transitions[config.circuit_of(service)]?;
        (config.breaker && latest.to == Phase::Open).then_some(latest.calls)
    }

    pub fn is_probe(&self, call: CallId) -> bool {
        self.probes.contains(&call)
    }

    /// Returns the gate on the link to a service.
    pub fn gate(&self, service: NodeId, world: &World<Node>) -> Gate {
        let config = world.config();
        let (state, title, text) = match breaker_state(service, world) {
            None => (GateState::Open, "Breaker down", "the gateway is down".into()),
            Some(_) if !config.breaker => (GateState::Closed, "Breaker off", "every call passes".into()),
            Some(State::Closed { failures }) => {
                (GateState::Closed, "Breaker closed", progress(service, failures, world))
            }
            Some(State::Open { until_us }) => match countdown(until_us, world) {
                Some(text) => (GateState::Open, "Breaker open", text),
                None => (GateState::AwaitingProbe, "Breaker half-open", "next call is a probe".into()),
            },
            Some(State::HalfOpen { succeeded, .. }) => {
                (GateState::HalfOpen, "Breaker half-open", format!("{succeeded} of {} probes ok", config.probes))
            }
        };
        let rejected_us = if state == GateState::Closed { None } else { self.rejected_us[service_index(service)] };
        let bounce = rejected_us.map(|at_us| Bounce { label: "rejected".into(), at_us, lasts_us: BOUNCE_US });
        Gate { state, title: title.into(), text, bounce }
    }

    /// Returns whether a breaker is about to trip, or has just tripped or closed.
    pub fn is_switching(&self, world: &World<Node>) -> bool {
        let just_switched = |transition: &Transition| {
            let involves_closed = transition.from == Phase::Closed || transition.to == Phase::Closed;
            involves_closed && world.time_us() < transition.time_us + PACE.key_moment_us
        };
        world.config().breaker
            && (self.transitions().any(just_switched)
                || SERVICES.into_iter().any(|service| is_about_to_trip(service, world)))
    }
}

/// Returns the states of a service's breaker. After its open period, it is both open and half-open until a call probes it.
pub(super) fn states(service: NodeId, world: &World<Node>) -> States {
    match breaker_state(service, world) {
        None => States::new(),
        Some(_) if !world.config().breaker => vec!["closed"],
        Some(State::Closed { .. }) => vec!["closed"],
        Some(State::Open { until_us }) => {
            state_tags(&[("open", true), ("half-open", open_left_us(until_us, world) == 0)])
        }
        Some(State::HalfOpen { .. }) => vec!["half-open"],
    }
}

/// Returns the rest of an open period that ends at `until_us` on the gateway's clock.
fn open_left_us(until_us: u64, world: &World<Node>) -> u64 {
    let now_us = world.time_us();
    world.clock(CALLER).true_time_of(until_us, now_us).saturating_sub(now_us)
}

/// Returns the sliding window of a service's breaker, if it opens on the failure rate.
fn window(service: NodeId, world: &World<Node>) -> Option<&SlidingWindow> {
    let config = world.config();
    let circuit = &world.node(CALLER)?.caller()?.circuits[config.circuit_of(service)];
    (config.opens_on == OpensOn::FailureRate).then_some(&circuit.window)
}

/// Describes how near a closed breaker is to its threshold, after `failures` in a row.
fn progress(service: NodeId, failures: u32, world: &World<Node>) -> String {
    let config = world.config();
    let is_working = world.node(service).and_then(Node::service) == Some(&Service::Works);
    match window(service, world) {
        Some(window) => match window.failure_percent(config.window) {
            Some(percent) => format!("{percent} % failed"),
            None => format!("sampling: {} of {}", window.calls(), config.window),
        },
        None if failures == 0 && is_working => "calls pass".into(),
        None if failures >= config.failures => "opens on a failure".into(),
        None => format!("{failures} of {} failures", config.failures),
    }
}

/// Describes the rest of an open period that ends at `until_us` on the gateway's clock, if any is left.
fn countdown(until_us: u64, world: &World<Node>) -> Option<String> {
    match open_left_us(until_us, world).div_ceil(100_000) {
        0 => None,
        tenths @ ..100 => Some(format!("tries again in {}.{} s", tenths / 10, tenths % 10)),
        tenths => Some(format!("tries again in {} s", tenths.div_ceil(10))),
    }
}

/// Returns whether one more failure opens a service's breaker, and a timeout or an error is due.
fn is_about_to_trip(service: NodeId, world: &World<Node>) -> bool {
    let Some(State::Closed { failures }) = breaker_state(service, world) else { return false };
    let config = world.config();
    let is_one_short = match window(service, world).cloned() {
        Some(mut window) => {
            window.push(true, config.window);
            window.failure_percent(config.window).is_some_and(|percent| percent >= config.failure_percent)
        }
        None => failures + 1 >= config.failures,
    };
    if !is_one_short {
        return false;
    }
    let soon = world.time_us()..world.time_us() + PACE.key_moment_us;
    let times_out = world.timers(CALLER).any(|running| {
        matches!(running.timer, Timer::Timeout(callee, _) if callee == service) && soon.contains(&running.due_us)
    });
    let fails = world.flights().iter().any(|flight| {
        flight.id.from == service
            && matches!(flight.msg, Msg::Result { ok: false, .. })
            && soon.contains(&flight.due_us)
    });
    times_out || fails
}
