//! The checks of an aggregator. They go by messages: the requests and parts that reach n1, and the pages that it sends.
//! A page's message says only whether it is complete; the list of its missing parts is in n1's note.

use algorithms::bounded::LastN;
use check::{At, Board, Names, Oracle, Property, Reason, Verdict};
use sim::{Command, Event, Map, Metrics, NodeId, Observer, Record, Set, World};

use super::{GATEWAY, Msg, Node, Note, Outcome, SERVERS, Timer, service_of};
use crate::serving::{RequestKey, Requests, quantiles, sent};

const AGGREGATION: Property =
    Property::always("aggregation", "Aggregation", "A page has all of its parts that have come back, and no others");
const DEADLINE: Property =
    Property::always("deadline", "Deadline", "No page waits at the running gateway for longer than the timeout");
const PARTIAL: Property = Property::sometimes("partial-answer", "Partial Answer", "A page comes without a late part");

/// What is checked, in the order in which people read it.
const PROPERTIES: [Property; 3] = [AGGREGATION, DEADLINE, PARTIAL];

#[derive(Clone, Copy, Debug, Default, PartialEq, Metrics)]
pub(super) struct GatewayMetrics {
    pub pages: u64,
    pub complete: u64,
    pub partial: u64,
    pub failed: u64,
    pub slow_ppm: u64,
    pub p50_ms: u64,
    pub p99_ms: u64,
    pub unanswered: u64,
}

/// A page that takes longer is slow, in µs.
pub(super) const SLOW_US: u64 = 200_000;
/// So many pages are remembered.
const KEPT: usize = 12;
/// Room for the rounding of a drifting clock, in µs.
const ROUNDING_US: u64 = 1_000;

/// A part that has reached the gateway.
#[derive(Clone, Copy, Debug)]
pub(super) struct Part {
    /// The time since the page's request.
    pub after_us: u64,
    step: u64,
}

/// A page, from the request on.
#[derive(Clone, Debug)]
pub(super) struct Trace {
    page: u64,
    request: RequestKey,
    client: NodeId,
    /// The step that delivered the request.
    came: At,
    /// When it came, and when it has to be answered, by n1's clock, in µs.
    clock_us: u64,
    due_us: u64,
    pub parts: Vec<Option<Part>>,
    /// After how long it was answered, and how.
    pub ended: Option<(u64, Outcome)>,
}

impl Trace {
    /// Blames the gateway for this page, and cites its request.
    fn reason(&self, text: String) -> Reason {
        Reason::new(text).blames([GATEWAY]).involves([self.client]).cites([self.came.step])
    }
}

#[derive(Clone, Debug)]
pub(super) struct GatewayOracle {
    board: Board,
    /// The pages that n1 is at, by their numbers.
    open: Map<u64, Trace>,
    /// The pages that were answered last.
    pub recent: LastN<Trace, KEPT>,
    /// No open page is due before this, by n1's clock, in µs.
    next_due_us: u64,
    pub requests: Requests<Outcome>,
    /// Counts the pages that have reached their clients.
    counts: GatewayMetrics,
    /// How many of those were slow.
    slow: u64,
}

impl GatewayOracle {
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            open: Map::new(),
            recent: LastN::new(),
            next_due_us: u64::MAX,
            requests: Requests::new(NodeId(SERVERS)),
            counts: GatewayMetrics::default(),
            slow: 0,
        }
    }

    /// A part has come back, maybe too late.
    fn comes(&mut self, at: At, page: u64, part: u32) {
        let late = self.recent.iter_mut().find(|trace| trace.page == page);
        if let Some(trace) = self.open.get_mut(&page).or(late) {
            trace.parts[part as usize].get_or_insert(Part { after_us: at.time_us - trace.came.time_us, step: at.step });
        }
    }

    /// n1 sends the page that a step is about, if it sends any.
    fn answers(&mut self, page: u64, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        let Some((id, &Msg::Page { outcome })) = sent(record, world).next() else { return };
        let Some(mut trace) = self.open.remove(&page) else { return };
        self.requests.reply(trace.request, id, outcome);
        let none = Set::new();
        let missing = match record.notes().next() {
            Some(Note::Answered { missing, .. }) if outcome != Outcome::Complete => missing,
            _ => &none,
        };
        let wrong = (0_u32..).zip(&trace.parts).find(|(part, back)| back.is_some() == missing.contains(part));
        if let Some((part, back)) = wrong {
            let how = if back.is_some() { "without" } else { "with" };
            let it = if back.is_some() { "has come back" } else { "has not" };
            self.board.violate_with(&AGGREGATION, at, |names| {
                trace
                    .reason(format!("{} sends a page {how} part {}, which {it}", names.of(GATEWAY), part + 1))
                    .involves([service_of(part)])
                    .cites(back.map(|part| part.step))
            });
        }
        let back = trace.parts.iter().flatten().count();
        let count = trace.parts.len() - back;
        if outcome == Outcome::Partial {
            self.board
                .see(&PARTIAL, at, |names| format!("{} sends a page without {count} of its parts", names.of(GATEWAY)));
        } else if outcome == Outcome::Failed && back > 0 {
            let said = |names: &Names| {
                let last_part = trace.parts.iter().flatten().map(|part| part.step).max();
                trace
                    .reason(format!("{} throws away {back} parts that have come back", names.of(GATEWAY)))
                    .cites(last_part)
            };
            if count == 0 {
                self.board.violate_with(&AGGREGATION, at, said);
            } else {
                self.board.concede_with(
                    &AGGREGATION,
                    at,
                    "the gateway sends an error in place of an incomplete page",
                    said,
                );
            }
        }
        trace.ended = Some((at.time_us - trace.came.time_us, outcome));
        self.recent.push(trace);
    }

    /// Reports the open pages that are overdue, and forgets them.
    fn check_deadlines(&mut self, at: At, clock_us: u64) {
        for (_, trace) in self.open.extract_if(.., |_, trace| clock_us > trace.due_us) {
            let waited_ms = (clock_us - trace.clock_us) / 1_000;
            self.board.violate_with(&DEADLINE, at, |names| {
                let gateway = names.of(GATEWAY);
                trace.reason(format!("{gateway} has not answered a request after {waited_ms} ms, which is too late"))
            });
        }
        self.next_due_us = self.open.values().map(|trace| trace.due_us).min().unwrap_or(u64::MAX);
    }

    /// The share of requests that took more than [`SLOW_US`] at their clients, in ppm. A lost request is slow, and an open one
    /// counts once it is.
    pub fn slow_ppm(&self) -> u64 {
        let overdue = self.requests.lost() + self.requests.ages_us().filter(|&age_us| age_us > SLOW_US).count() as u64;
        (self.slow + overdue) * 1_000_000 / (self.counts.pages + overdue).max(1)
    }

    pub fn metrics(&self) -> GatewayMetrics {
        let [p50_ms, _, p99_ms] = quantiles(&self.requests.latencies()).map(|time_us| time_us / 1_000);
        GatewayMetrics {
            slow_ppm: self.slow_ppm(),
            p50_ms,
            p99_ms,
            unanswered: self.requests.unanswered(),
            ..self.counts
        }
    }
}

impl Observer<Node> for GatewayOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        if let Some(answer) = self.requests.observe(record, world) {
            self.counts.pages += 1;
            match answer.tag {
                Outcome::Complete => self.counts.complete += 1,
                Outcome::Partial => self.counts.partial += 1,
                Outcome::Failed => self.counts.failed += 1,
            }
            self.slow += u64::from(answer.took_us > SLOW_US);
        }
        let clock_us = world.clock(GATEWAY).monotonic_us(at.time_us);
        match record.event {
            Event::Command(_) if !world.is_up(GATEWAY) => self.open.clear(),
            // Timers that ran out during a pause fire when it ends.
            Event::Command(Command::Resume(GATEWAY)) => {
                self.open.values_mut().for_each(|trace| trace.due_us = trace.due_us.max(clock_us + ROUNDING_US));
            }
            _ => {}
        }
        if clock_us > self.next_due_us && !world.is_paused(GATEWAY) {
            self.check_deadlines(at, clock_us);
        }
        match record.event {
            Event::Deliver { id, msg: Msg::Request } => {
                let Some((_, &Msg::Call { page, .. })) = sent(record, world).next() else { return };
                let (config, request) = (world.config(), RequestKey::delivered(record, id));
                let (parts, due_us) = (vec![None; config.parts as usize], clock_us + config.timeout_us + ROUNDING_US);
                self.open.insert(
                    page,
                    Trace { page, request, client: id.from, came: at, clock_us, due_us, parts, ended: None },
                );
                self.next_due_us = self.next_due_us.min(due_us);
            }
            Event::Deliver { msg: Msg::Part { page, part }, .. } => {
                self.comes(at, page, part);
                self.answers(page, record, world);
            }
            Event::Timer { timer: Timer::TimeOut(page), .. } => self.answers(page, record, world),
            _ => {}
        }
    }
}

impl Oracle<Node> for GatewayOracle {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        self.board.verdicts(now_us, |property| match *property {
            AGGREGATION => format!("{} pages checked", self.counts.pages),
            _ => String::new(),
        })
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}
