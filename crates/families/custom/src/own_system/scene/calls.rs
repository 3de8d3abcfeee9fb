//! The arrows of the picture: one for all calls from one component to another.

use std::sync::Arc;

use lab::prelude::*;
use view::scene::architecture::{self, CallHealth, Protection};

use super::MachineView;
use crate::own_system::Config;
use crate::own_system::system::{Call, Component, Kind, System};

/// An arrow is failing from one failure in this many attempts.
const FAILING_ONE_IN: u64 = 10;

#[derive(Clone)]
pub(super) struct Arrow {
    /// The indices of the caller and the callee.
    pub ends: (usize, usize),
    protections: Arc<[Protection]>,
    /// 0 for each attempt, and 1 for each failure.
    events: Samples,
}

impl Arrow {
    /// The arrows of a system, sorted by their ends.
    pub fn all(system: &System) -> Vec<Self> {
        let mut arrows = Vec::new();
        for caller in &system.components {
            for callee in caller.callees() {
                let protections = shared_protections(caller, &system.components[callee]).into();
                arrows.push(Self { ends: (caller.index, callee), protections, events: Samples::EMPTY });
            }
        }
        arrows.sort_by_key(|arrow| arrow.ends);
        arrows
    }

    pub fn add_attempt(&mut self, window: Window) {
        self.events.add(window, 0);
    }

    pub fn add_failure(&mut self, window: Window) {
        self.events.add(window, 1);
    }

    /// `callers` are the running replicas of its caller.
    pub fn describe(&self, callers: &[MachineView<'_>], config: &Config, window: Window) -> architecture::Call {
        let ((from, to), events) = (self.ends, self.events.within(window));
        let (attempts, failures) = (events.count - events.sum, events.sum);
        let health = if failures > 0 && FAILING_ONE_IN * failures >= attempts {
            CallHealth::Failing
        } else if callers.iter().any(|caller| has_hanging_call(caller, to)) {
            CallHealth::Slow
        } else {
            CallHealth::Ok
        };
        let rate = self.events.rate(window).unwrap_or(0) * attempts / events.count.max(1);
        architecture::Call { from, to, protections: self.protections(config), rate, health }
    }

    /// The protections of the system's description, and a limit that a setting has added to all of its calls.
    fn protections(&self, config: &Config) -> Arc<[Protection]> {
        let caller = &config.system.components[self.ends.0];
        let calls = caller.calls.iter().filter(|call| call.callee == self.ends.1);
        match calls.map(|call| config.service_limit_of(caller, call)).min().flatten() {
            Some(limit) => self.protections.iter().cloned().chain([bulkhead(caller, limit)]).collect(),
            None => Arc::clone(&self.protections),
        }
    }
}

fn has_hanging_call(view: &MachineView<'_>, callee: usize) -> bool {
    view.calls_to(callee) > 0
        && view.hanging_calls().any(|call| view.component.calls[usize::from(call.site)].callee == callee)
}

/// The protections that all calls to a callee have, and a remark if some have more.
fn shared_protections(caller: &Component, callee: &Component) -> Vec<Protection> {
    let each: Vec<_> =
        caller.calls.iter().filter(|call| call.callee == callee.index).map(|call| protections(caller, call)).collect();
    let mut shared = each[0].clone();
    shared.retain(|protection| each.iter().all(|other| other.contains(protection)));
    if each.iter().any(|other| *other != shared) {
        shared.push(plain("varies by call"));
    }
    shared.extend(callee.health.map(|_| plain("health checks")));
    shared
}

fn plain(text: impl Into<String>) -> Protection {
    Protection { text: text.into(), limit: None }
}

/// Each replica has a limit of its own, and the card shows their total.
fn bulkhead(caller: &Component, limit: u32) -> Protection {
    plain(if caller.replicas > 1 { format!("{limit} per replica") } else { format!("{limit} at once") })
}

fn time_limit(name: &str, limit_us: u64) -> Protection {
    Protection { text: format!("{} {name}", duration(limit_us)), limit: Some(duration(limit_us)) }
}

fn protections(caller: &Component, call: &Call) -> Vec<Protection> {
    // Every queue has its `redeliver` as a timeout, so that is not worth a label.
    let timeout_us = call.timeout_us.filter(|&limit_us| caller.kind != Kind::Queue || limit_us != caller.redeliver_us);
    let retries = match call.backoff.tries {
        0 | 1 => None,
        2 => Some(plain("1 retry")),
        tries => Some(plain(format!("{} retries", tries - 1))),
    };
    let all = [
        call.deadline_us.map(|limit_us| time_limit("deadline", limit_us)),
        timeout_us.map(|limit_us| time_limit("timeout", limit_us)),
        retries,
        call.breaker.is_some().then(|| plain("breaker")),
        call.limit.map(|limit| bulkhead(caller, limit)),
        call.hedge_us.is_some().then(|| plain("hedged")),
        call.optional.then(|| plain("optional")),
    ];
    all.into_iter().flatten().collect()
}
