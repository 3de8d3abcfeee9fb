//! The circuit breaker checks. They follow calls and results on the wire, and compare each state that the breaker reports with the
//! results before it and the calls after it.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use algorithms::traffic::breaker::State;
use algorithms::traffic::{Histogram, Outcome};
use check::{At, Board, Names, Oracle, Property, Verdict};
use sim::{Command, Event, Map, Named, NodeId, Observer, Record, Set, World};

use super::{CALLER, Call, CallId, Config, Msg, Node, Note, SERVERS, SERVICES};
use crate::wire::{self, Unanswered};

const TRIPS: Property = Property::always("trips", "Trips", "Enough failures in a row open the breaker");
const FAIL_FAST: Property = Property::always("fail-fast", "Fail Fast", "No call passes while the breaker is open");
const LIMITED_PROBES: Property = Property::always("limited-probes", "Limited Probes", "Few calls pass while half-open");
const GENERATIONS: Property = Property::always("generations", "Generations", "Late results do not count");
const ADMISSION: Property =
    Property::always("admission", "Admission", "A call is rejected only while the breaker is open or probing");
const RECOVERY: Property = Property::sometimes("recovery", "Recovery", "Probes succeed, and the breaker closes");

/// What is checked, in the order in which people read it.
const PROPERTIES: [Property; 6] = [TRIPS, FAIL_FAST, LIMITED_PROBES, GENERATIONS, ADMISSION, RECOVERY];

/// What is counted, as its metrics are called.
pub(super) const METRICS: [&str; 7] =
    ["total", "succeeded", "failed", "rejected", "transitions", "longest-wait-ms", "unanswered"];

/// So many transitions and ended calls are kept to be looked at.
const KEPT: usize = 64;

/// A breaker since its last transition.
#[derive(Clone, Debug)]
struct Since {
    state: State,
    /// By n1's clock, in µs.
    clock_us: u64,
    /// How many calls have passed since, which of them have not ended, and how the others have.
    passed: u32,
    in_flight: Set<CallId>,
    succeeded: u32,
    failed_in_a_row: u32,
}

impl Since {
    /// How all breakers begin.
    const START: [Self; SERVICES.len()] = [const { Self::new(State::Closed { failures: 0 }, 0) }; SERVICES.len()];

    const fn new(state: State, clock_us: u64) -> Self {
        Self { state, clock_us, passed: 0, in_flight: Set::new(), succeeded: 0, failed_in_a_row: 0 }
    }
}

#[derive(Clone, Debug)]
pub(super) struct BreakerOracle {
    board: Board,
    breakers: [Since; SERVICES.len()],
    /// The newest transitions: when, in µs, which breaker, and its state from then on.
    pub turns: VecDeque<(u64, usize, &'static str)>,
    /// How often a breaker went from one state to another.
    pub ways: Map<(&'static str, &'static str), u64>,
    /// The calls that have ended last, and how long their clients waited, in µs.
    pub ended: VecDeque<(Call, Outcome, u64)>,
    /// The first six of [`METRICS`].
    counts: [u64; 6],
    unanswered: Unanswered,
    /// How long clients waited, in µs.
    pub waited: Histogram,
}

impl BreakerOracle {
    pub fn new(names: Names) -> Self {
        let board = Board::new(&PROPERTIES, names);
        let (turns, ended) = (VecDeque::new(), VecDeque::new());
        Self {
            board,
            breakers: Since::START,
            turns,
            ways: Map::new(),
            ended,
            counts: [0; 6],
            unanswered: Unanswered::default(),
            waited: Histogram::new(),
        }
    }

    /// n1 makes a call through a breaker.
    fn passes(&mut self, at: At, service: NodeId, id: CallId, config: &Config) {
        let breaker = &mut self.breakers[config.circuit_of(service)];
        breaker.passed += 1;
        breaker.in_flight.insert(id);
        let (property, what) = match breaker.state {
            State::Open { .. } => (&FAIL_FAST, "is open"),
            State::HalfOpen { .. } if breaker.passed > config.probes => (&LIMITED_PROBES, "has no probe left"),
            _ => return,
        };
        self.board.violate(property, at, |names| {
            format!("{} makes call #{}, but its breaker for {} {what}", names.of(CALLER), id.number, names.of(service))
        });
    }

    /// A call through a breaker has ended.
    fn ends(&mut self, clock_us: u64, call: Call, outcome: Outcome, config: &Config) {
        let breaker = &mut self.breakers[config.circuit_of(call.service)];
        if breaker.in_flight.remove(&call.id) {
            let succeeded = outcome == Outcome::Succeeded;
            breaker.succeeded += u32::from(succeeded);
            breaker.failed_in_a_row = if succeeded { 0 } else { breaker.failed_in_a_row + 1 };
        }
        let metric = match outcome {
            Outcome::Succeeded => 1,
            Outcome::Failed | Outcome::TimedOut => 2,
            Outcome::Rejected | Outcome::Cancelled => 3,
        };
        let waited_us = clock_us - call.id.arrived_us;
        self.counts[0] += 1;
        self.counts[metric] += 1;
        self.counts[5] = self.counts[5].max(waited_us / 1_000);
        self.waited.record(waited_us);
        self.ended.push_back((call, outcome, waited_us));
        self.ended.drain(..self.ended.len().saturating_sub(KEPT));
    }

    /// A breaker has another state.
    fn turns(&mut self, at: At, clock_us: u64, service: NodeId, state: State, config: &Config) {
        let place = config.circuit_of(service);
        let before = std::mem::replace(&mut self.breakers[place], Since::new(state, clock_us));
        let is_due = match (before.state, state) {
            (State::Closed { .. }, State::Open { .. }) => before.failed_in_a_row >= config.failures,
            (State::HalfOpen { .. }, State::Open { .. }) => before.failed_in_a_row > 0,
            (State::HalfOpen { .. }, State::Closed { .. }) => before.succeeded >= config.probes,
            (_, State::HalfOpen { .. }) => clock_us >= before.clock_us + config.open_us,
            _ => false,
        };
        let said = |names: &Names| {
            let [who, whose] = [CALLER, service].map(|node| names.of(node));
            format!("{who}’s breaker for {whose} goes from {} to {}", before.state.name(), state.name())
        };
        if matches!(state, State::HalfOpen { .. }) && !is_due {
            self.board.violate(&FAIL_FAST, at, |names| said(names) + " too early");
        } else if !is_due {
            self.board.violate(&GENERATIONS, at, |names| said(names) + " because of an earlier call");
        } else if matches!(state, State::Closed { .. }) {
            self.board.see(&RECOVERY, at, said);
        }
        self.counts[4] += 1;
        *self.ways.entry((before.state.name(), state.name())).or_default() += 1;
        self.turns.push_back((at.time_us, place, state.name()));
        self.turns.drain(..self.turns.len().saturating_sub(KEPT));
    }

    /// Checks, at the end of the step in which a call has ended, that its breaker has done what the results so far call for.
    fn judge(&mut self, at: At, clock_us: u64, call: Call, outcome: Outcome, config: &Config) {
        let breaker = &self.breakers[config.circuit_of(call.service)];
        let (failures_max, may_reject) = match breaker.state {
            State::Closed { .. } => (config.failures, false),
            State::Open { .. } => (u32::MAX, clock_us < breaker.clock_us + config.open_us),
            State::HalfOpen { .. } => (1, breaker.passed >= config.probes && !breaker.in_flight.is_empty()),
        };
        let (failures, state) = (breaker.failed_in_a_row, breaker.state.name());
        let whose = |names: &Names| format!("{}’s breaker for {}", names.of(CALLER), names.of(call.service));
        if config.breaker && failures >= failures_max {
            self.board.violate(&TRIPS, at, |names| {
                format!("{} is still {state} after {failures} failures in a row", whose(names))
            });
        }
        if outcome == Outcome::Rejected && !may_reject {
            let for_ms = (clock_us - breaker.clock_us) / 1_000;
            self.board.violate(&ADMISSION, at, |names| {
                format!("{} rejects call #{}, though it has been {state} for {for_ms} ms", whose(names), call.id.number)
            });
        }
    }

    fn observe_caller(&mut self, record: &Record<Node>, world: &World<Node>, clock_us: u64) {
        let (at, config) = (At::of(record), world.config());
        // The outcome of a call is what its client is sent. A note only says which call that is.
        let answers = || {
            wire::sent_by(CALLER, record, world)
                .filter_map(|(_, msg)| if let Msg::Response(outcome) = msg { Some(*outcome) } else { None })
        };
        let mut outcomes = answers();
        for note in record.notes() {
            match *note {
                Note::Ended { call, .. } => {
                    if let Some(outcome) = outcomes.next() {
                        self.ends(clock_us, call, outcome, config);
                    }
                }
                Note::Transition { service, state } => self.turns(at, clock_us, service, state, config),
                Note::ModeSet(_) => {}
            }
        }
        // Within a step a breaker changes before n1 goes by it.
        for (service, msg) in wire::sent_by(CALLER, record, world) {
            if let Msg::Call { id, .. } = msg {
                self.passes(at, service, *id, config);
            }
        }
        let calls =
            record.notes().filter_map(|note| if let Note::Ended { call, .. } = note { Some(*call) } else { None });
        for (call, outcome) in calls.zip(answers()) {
            self.judge(at, clock_us, call, outcome, config);
        }
    }

    /// The numbers of [`METRICS`].
    pub fn metrics(&self) -> Vec<u64> {
        self.counts.into_iter().chain([self.unanswered.count()]).collect()
    }
}

impl Observer<Node> for BreakerOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.unanswered.observe(record, world, SERVERS, |_| 1);
        if matches!(record.event, Event::Command(Command::Crash(CALLER))) {
            self.breakers = Since::START;
            self.turns.extend((0..SERVICES.len()).map(|place| (at.time_us, place, "closed")));
            self.turns.drain(..self.turns.len().saturating_sub(KEPT));
        }
        let clock_us = world.clock(CALLER).monotonic_us(at.time_us);
        if record.event.node() == Some(CALLER) {
            self.observe_caller(record, world, clock_us);
        }
        // Calls that are still waiting count toward the longest wait.
        for circuit in world.node(CALLER).and_then(Node::caller).into_iter().flat_map(|caller| &caller.circuits) {
            if let Some(CallId { arrived_us, .. }) = circuit.in_flight.keys().next() {
                self.counts[5] = self.counts[5].max((clock_us - arrived_us) / 1_000);
            }
        }
    }
}

impl Oracle<Node> for BreakerOracle {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        self.board.verdicts(now_us, |property| match *property {
            FAIL_FAST => format!("{} of {} calls rejected", self.counts[3], self.counts[0]),
            GENERATIONS => format!("{} transitions checked", self.counts[4]),
            _ => String::new(),
        })
    }

    fn violated(&self) -> bool {
        self.board.violated()
    }

    fn suspension(&self, property: &Property) -> Option<&'static str> {
        self.board.suspension(property)
    }
}
