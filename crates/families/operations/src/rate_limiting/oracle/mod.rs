//! Checks the admissions of all gateways together against the algorithm's promise.
//!
//! An admission counts when the store allows it, even if that message is then lost or delayed. A 200 that the store never allowed
//! counts when the gateway sends it.

mod answers;
mod comparison;
mod promise;
mod rejections;

use algorithms::bounded::{LastN, keep_last};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Map, Metrics, NodeId, Observer, Record, World};

use super::{Algorithm, Msg, Node, PENDING_MAX, Rule, STORE};
use answers::Answers;
pub(super) use comparison::Shadow;
use promise::Admission;
pub(super) use promise::Promise;
use rejections::Rejections;

pub(super) const RATE_BOUND: Property =
    Property::always("rate-bound", "Rate Bound", "All gateways together admit no more than the algorithm promises");
pub(super) const NO_FALSE_REJECTION: Property =
    Property::always("no-false-rejection", "No False Rejection", "A request gets 429 only if the quota is spent");
pub(super) const ANSWERED: Property =
    Property::eventually("answered", "Requests Answered", "While every node works, each request gets 200 or 429");
pub(super) const LIMITED: Property = Property::sometimes("limited", "Limit Reached", "A request is rejected with 429");

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [RATE_BOUND, ANSWERED, LIMITED, NO_FALSE_REJECTION];

/// The number of requests whose progress is remembered.
const REQUESTS_KEPT: usize = 4 * PENDING_MAX;

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct LimitMetrics {
    pub requests: u64,
    /// Requests that a gateway answered with 200.
    pub admitted: u64,
    /// Requests that a gateway answered with 429.
    pub rejected: u64,
    /// Requests that the client gave up on, or forgot in a crash.
    pub failed: u64,
    /// Requests that the client still waits for.
    pub waiting: u64,
    /// The most requests that the gateways answered with 200 in any period as long as a window.
    pub peak: u64,
}

#[derive(Clone, Copy, Debug, Default)]
struct Progress {
    is_allowed: bool,
    is_denied: bool,
    /// Whether a gateway has read that no quota is left. Some may be free again by the time it answers.
    found_no_quota: bool,
    is_answered: bool,
}

/// The fate of one request.
#[derive(Clone, Copy, Debug)]
pub(super) struct Decision {
    /// The time on the store's clock.
    pub time_us: u64,
    pub admitted: bool,
    pub breaks_promise: bool,
}

#[derive(Clone, Debug)]
pub(super) struct LimitOracle {
    board: Board,
    requests: Map<u64, Progress>,
    /// The newest request that is no longer remembered.
    forgotten: Option<u64>,
    answers: Answers,
    rejections: Rejections,
    /// The times of the gateways' 200s in the last window, on the store's clock.
    recent_us: LastN<u64, 65_536>,
    /// The most such 200s in one window since the algorithm or the limit last changed.
    pub peak_under_rule: u64,
    pub promise: Promise,
    /// The decision of the latest step, if it made one.
    pub decision: Option<Decision>,
    pub admitted_by: Map<NodeId, u64>,
    pub shadows: [Shadow; 4],
    pub metrics: LimitMetrics,
}

impl Observer<Node> for LimitOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.decision = None;
        if world.config().rule() != self.promise.rule {
            self.promise = Promise::new(world.config().rule());
            self.recent_us.clear();
            self.peak_under_rule = 0;
        }
        self.rejections.observe(at, world);
        for (message, msg) in record.sent(world).filter(|(id, _)| Some(id.from) == record.event.node() && id.copy == 0)
        {
            match *msg {
                Msg::Request(id) => self.answers.on_sent(at, id),
                Msg::Quota { id, remaining: 0 } => {
                    if let Some(progress) = self.progress(id) {
                        progress.found_no_quota = true;
                    }
                }
                Msg::Decision { id, admitted } => self.on_decision(at, id, admitted, world),
                Msg::Response { id, admitted } => self.on_response(at, message.from, id, admitted, world),
                _ => {}
            }
        }
        self.answers.check(&mut self.board, record, world);
    }
}

impl Oracle<Node> for LimitOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            RATE_BOUND => format!("{} requests admitted", self.metrics.admitted),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

impl LimitOracle {
    pub fn new(names: Names, rule: Rule) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            requests: Map::new(),
            forgotten: None,
            answers: Answers::default(),
            rejections: Rejections::new(rule),
            recent_us: LastN::new(),
            peak_under_rule: 0,
            promise: Promise::new(rule),
            decision: None,
            admitted_by: Map::new(),
            shadows: Shadow::of_each_algorithm(rule),
            metrics: LimitMetrics::default(),
        }
    }

    /// Returns a request's progress, unless it is too old to be remembered.
    fn progress(&mut self, id: u64) -> Option<&mut Progress> {
        self.forgotten = self.forgotten.max(keep_last(&mut self.requests, REQUESTS_KEPT));
        if Some(id) <= self.forgotten { None } else { Some(self.requests.entry(id).or_default()) }
    }

    fn on_decision(&mut self, at: At, id: u64, admitted: bool, world: &World<Node>) {
        if let Some(progress) = self.progress(id) {
            progress.is_allowed |= admitted;
            progress.is_denied |= !admitted;
        }
        self.rejections.on_decision(&mut self.board, at, STORE, admitted, world);
        self.decide(at, STORE, admitted, world);
    }

    fn on_response(&mut self, at: At, gateway: NodeId, id: u64, admitted: bool, world: &World<Node>) {
        let Some(progress) = self.progress(id) else { return };
        let is_decided = if admitted { progress.is_allowed } else { progress.is_denied };
        // The network can duplicate a request. Only its first answer enters the metrics.
        let is_first = !std::mem::replace(&mut progress.is_answered, true);
        if !is_decided {
            if admitted || !progress.found_no_quota {
                self.rejections.on_decision(&mut self.board, at, gateway, admitted, world);
            }
            self.decide(at, gateway, admitted, world);
        }
        if is_first && admitted {
            self.metrics.admitted += 1;
            self.update_peak(store_time_us(world));
            *self.admitted_by.entry(gateway).or_default() += 1;
        } else if is_first {
            self.metrics.rejected += 1;
            self.board.see(&LIMITED, at, |names| format!("{} answers a request with 429", names.of(gateway)));
        }
    }

    fn update_peak(&mut self, now_us: u64) {
        while self.recent_us.front().is_some_and(|&time_us| time_us + self.promise.rule.window_us <= now_us) {
            self.recent_us.pop_front();
        }
        self.recent_us.push(now_us);
        self.peak_under_rule = self.peak_under_rule.max(self.recent_us.len() as u64);
        self.metrics.peak = self.metrics.peak.max(self.peak_under_rule);
    }

    fn decide(&mut self, at: At, node: NodeId, admitted: bool, world: &World<Node>) {
        let time_us = store_time_us(world);
        for shadow in &mut self.shadows {
            shadow.on_request(time_us);
        }
        let breaks_promise = admitted && !self.promise.admit(Admission { time_us, step: at.step, node });
        self.decision = Some(Decision { time_us, admitted, breaks_promise });
        let Rule { algorithm, limit, window_us } = self.promise.rule;
        let recent = self.promise.last(window_us, time_us);
        if breaks_promise {
            self.board.violate_with(&RATE_BOUND, at, |names| {
                let excess = match algorithm {
                    Algorithm::TokenBucket => "that one shared bucket would have no token for",
                    Algorithm::FixedWindow => "although the current window is full",
                    Algorithm::SlidingLog => "although the sliding window is full",
                    Algorithm::SlidingCounter => "that takes the weighted count over the limit",
                };
                let (name, count, window_ms) = (names.of(node), recent.len(), window_us / 1_000);
                let earlier = recent.rev().skip(1).take(2);
                Reason::new(format!(
                    "{name} admits a request {excess}: {count} in the last {window_ms} ms, with a limit of {limit}"
                ))
                .blames([node])
                .involves(earlier.clone().map(|admission| admission.node).filter(|&other| other != node))
                .cites(earlier.map(|admission| admission.step))
            });
        }
    }
}

/// Returns the time on the store's clock, which defines the windows.
pub(super) fn store_time_us(world: &World<Node>) -> u64 {
    world.clock(STORE).monotonic_us(world.time_us())
}
