//! The server calls the services in parallel, retries while the deadline allows, and answers with the parts that it has.

use algorithms::traffic::breaker::Permit;
use algorithms::traffic::{Backoff, Breaker, Budget, Outcome, random};
use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, bug};

use super::{Answer, CallId, Msg, Node, Note, Op, PageId, RULES, SERVICES, Timer, service_index};

/// The retry budget: a percentage of the calls, plus a reserve.
const BUDGET_PERCENT: u32 = 10;
const BUDGET_RESERVE: u32 = 5;

/// RNG stream id.
const DRAW_WAIT: u32 = 1;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Server {
    /// The number of pages since it started.
    page_count: u64,
    /// The pages in progress. Each holds a thread.
    pub pages: Map<PageId, Page>,
    /// One per service.
    pub breakers: [Breaker; SERVICES.len()],
    budget: Budget,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Page {
    client: NodeId,
    due_us: Option<u64>,
    /// One per service.
    pub parts: [Part; SERVICES.len()],
}

/// The progress of one part of a page.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Part {
    /// Not requested yet.
    Pending,
    /// An attempt is in flight, or the server is backing off before the next one.
    Called {
        tries: u32,
        last_wait_us: u64,
        in_flight: bool,
        permit: Option<Permit>,
    },
    Received,
    Missing,
}

impl Part {
    pub const fn is_called(&self) -> bool {
        matches!(self, Self::Called { .. })
    }
}

impl Actor<Node> for Server {
    fn boot(_: &Disk<Node>, _: &mut Fx<'_, Node>) -> Self {
        let breakers = [const { Breaker::new(RULES) }; SERVICES.len()];
        Self { page_count: 0, pages: Map::new(), breakers, budget: Budget::new(BUDGET_PERCENT, BUDGET_RESERVE) }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Request => self.start_page(from, fx),
            Msg::Result { id: CallId { page, attempt }, outcome } => {
                let part = self.pages.get(&page).map(|page| &page.parts[service_index(from)]);
                // A result after the timeout is ignored.
                if matches!(part, Some(Part::Called { tries, in_flight: true, .. }) if *tries == attempt) {
                    self.end_attempt(page, from, outcome, fx);
                    self.advance(page, fx);
                }
            }
            Msg::Page { .. } | Msg::Call { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            Timer::Deadline(page) => {
                for service in SERVICES {
                    self.end_attempt(page, service, Outcome::TimedOut, fx);
                }
                self.finish_page(page, fx);
            }
            Timer::Timeout(page, service) => {
                self.end_attempt(page, service, Outcome::TimedOut, fx);
                self.advance(page, fx);
            }
            Timer::Retry(page, service) => {
                self.send_attempt(page, service, fx);
                self.advance(page, fx);
            }
            Timer::Request | Timer::Serve { .. } => {}
        }
    }

    fn on_request(&mut self, _: RequestId, _: Op, _: &mut Fx<'_, Node>) {}
}

impl Server {
    /// Gives a request a thread, or rejects it if none is free.
    fn start_page(&mut self, client: NodeId, fx: &mut Fx<'_, Node>) {
        let config = fx.config();
        if self.pages.len() >= config.threads as usize {
            return respond(None, client, Answer::NoThread, fx);
        }
        self.page_count += 1;
        let id = PageId { arrived_us: fx.monotonic_us(), number: self.page_count };
        let mut due_us = config.deadline.then_some(id.arrived_us + config.timeout_us);
        fx.note(Note::Begun { page: id, client, due_us });
        if bug!(fx, no_timeout) {
            // The thread waits as long as the slowest service takes.
            due_us = None;
        }
        if due_us.is_some() {
            fx.set_timer(Timer::Deadline(id), config.timeout_us);
        }
        self.pages.insert(id, Page { client, due_us, parts: [const { Part::Pending }; SERVICES.len()] });
        self.advance(id, fx);
    }

    /// Requests the pending parts of a page, and answers once no call remains.
    fn advance(&mut self, id: PageId, fx: &mut Fx<'_, Node>) {
        let config = fx.config();
        for (index, service) in SERVICES.into_iter().enumerate() {
            let waiting = self.pages.values().filter(|page| page.parts[index].is_called()).count();
            let Some(Page { parts, .. }) = self.pages.get_mut(&id) else { return };
            if bug!(fx, sequential) && parts.iter().any(Part::is_called) {
                // The next call waits for this one, so their latencies add up.
                return;
            }
            if parts[index] == Part::Pending && waiting >= config.bulkhead_limit() {
                // The bulkhead is full.
                parts[index] = Part::Missing;
            } else if parts[index] == Part::Pending {
                parts[index] = Part::Called { tries: 0, last_wait_us: 0, in_flight: false, permit: None };
                self.budget.deposit();
                self.send_attempt(id, service, fx);
            }
        }
        if self.pages.get(&id).is_some_and(|page| !page.parts.iter().any(Part::is_called)) {
            self.finish_page(id, fx);
        }
    }

    /// Calls a service if its breaker allows it.
    fn send_attempt(&mut self, id: PageId, service: NodeId, fx: &mut Fx<'_, Node>) {
        let (config, now_us, index) = (fx.config(), fx.monotonic_us(), service_index(service));
        let Some(Page { parts, due_us, .. }) = self.pages.get_mut(&id) else { return };
        let Part::Called { tries, in_flight, permit, .. } = &mut parts[index] else { return };
        if config.breaker {
            *permit = update_breaker(&mut self.breakers[index], service, fx, |breaker| breaker.admit(now_us));
            if permit.is_none() {
                parts[index] = Part::Missing;
                return;
            }
        }
        (*tries, *in_flight) = (*tries + 1, true);
        let call = CallId { page: id, attempt: *tries };
        fx.note(Note::Called { service, call });
        fx.send(service, Msg::Call { id: call, left_us: due_us.map(|due_us| due_us.saturating_sub(now_us)) });
        if due_us.is_none() && !bug!(fx, no_timeout) {
            fx.set_timer(Timer::Timeout(id, service), config.timeout_us);
        }
    }

    /// Records the outcome of an attempt, and schedules a retry if it failed and the limits allow one.
    fn end_attempt(&mut self, id: PageId, service: NodeId, outcome: Outcome, fx: &mut Fx<'_, Node>) {
        let (config, now_us, index) = (fx.config(), fx.monotonic_us(), service_index(service));
        let Some(Page { parts, due_us, .. }) = self.pages.get_mut(&id) else { return };
        let Part::Called { tries, last_wait_us, in_flight, permit } = &mut parts[index] else { return };
        if std::mem::take(in_flight) {
            fx.cancel_timer(Timer::Timeout(id, service));
            fx.note(Note::Ended { service, call: CallId { page: id, attempt: *tries }, outcome });
            if let Some(permit) = permit.take() {
                update_breaker(&mut self.breakers[index], service, fx, |breaker| {
                    breaker.record(permit, outcome, now_us)
                });
            }
        } else {
            fx.cancel_timer(Timer::Retry(id, service));
        }
        if outcome == Outcome::Succeeded {
            parts[index] = Part::Received;
            return;
        }
        let backoff = Backoff { tries: config.retries + 1, ..Backoff::default() };
        let wait_us = backoff.wait_us(*tries, *last_wait_us, random(DRAW_WAIT, fx));
        let in_time = |wait_us: &u64| due_us.is_none_or(|due_us| now_us + wait_us < due_us);
        match wait_us.filter(in_time) {
            Some(wait_us) if !config.budget || self.budget.withdraw() => {
                *last_wait_us = wait_us;
                fx.set_timer(Timer::Retry(id, service), wait_us);
            }
            _ => parts[index] = Part::Missing,
        }
    }

    /// Answers with the parts that have arrived, and frees the thread.
    fn finish_page(&mut self, id: PageId, fx: &mut Fx<'_, Node>) {
        let Some(Page { client, parts, .. }) = self.pages.remove(&id) else { return };
        fx.cancel_timer(Timer::Deadline(id));
        let complete = parts.iter().all(|part| *part == Part::Received);
        let answer = match (complete, fx.config().fallback) {
            (true, _) => Answer::Complete,
            (false, true) => Answer::Partial,
            (false, false) => Answer::Error,
        };
        respond(Some(id), client, answer, fx);
    }
}

fn respond(page: Option<PageId>, client: NodeId, answer: Answer, fx: &mut Fx<'_, Node>) {
    fx.send(client, Msg::Page { answer });
    fx.note(Note::Answered { page, client, answer });
}

/// Applies `update` to a breaker, and notes the transition if there is one.
fn update_breaker<R>(
    breaker: &mut Breaker,
    service: NodeId,
    fx: &mut Fx<'_, Node>,
    update: impl FnOnce(&mut Breaker) -> R,
) -> R {
    let before = breaker.transitions();
    let result = update(breaker);
    if breaker.transitions() != before {
        fx.note(Note::Transition { service, state: breaker.state() });
    }
    result
}
