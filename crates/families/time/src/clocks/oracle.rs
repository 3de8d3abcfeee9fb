//! Checks every timestamp and comparison against the true happened-before relation.

use std::rc::Rc;

use algorithms::clocks::{Order, VectorClock};
use check::{At, Board, Names, Oracle, Property, Reason, span};
use sim::clock::WALL_AT_START_US;
use sim::{Event, Map, Metrics, NodeId, Observer, Record, Set, World};

use super::{ComparedBy, Config, EventKind, Note, Process};
use crate::stamp::{EventId, Stamp, restart_suffix};

/// a → b implies C(a) < C(b), for both the Lamport clock and the hybrid logical clock (Lamport 1978).
pub const CLOCK_CONDITION: Property = Property::always(
    "clock-condition",
    "Clock condition",
    "An effect has larger Lamport and hybrid timestamps than its cause",
);

/// a → b exactly when V(a) < V(b) (Fidge 1988; Mattern 1989).
pub const VECTOR_CHARACTERIZES: Property = Property::always(
    "vector-characterizes",
    "Strong clock condition",
    "Vector clocks match the happened-before relation exactly",
);

/// A hybrid timestamp's physical part l is the largest wall-clock reading in the event's causal history, including the
/// event itself. So physical ≤ l ≤ physical + maximum offset (Kulkarni et al. 2014).
pub const HYBRID_BOUNDS: Property = Property::always(
    "hybrid-bounds",
    "Bounded hybrid clock",
    "A hybrid clock shows the latest wall time it has seen, and stays near its own wall clock",
);

/// No comparison reverses the happened-before relation.
pub const NO_REVERSAL: Property =
    Property::always("no-reversal", "Causal order", "No process orders an effect before its cause");

/// A comparison by vector clocks gives the true relation.
pub const EXACT_VERDICTS: Property = Property::always(
    "exact-verdicts",
    "Exact comparisons",
    "Comparisons tell before, after, equal and concurrent apart",
);

/// A process compares two concurrent events.
pub const CONCURRENT_SEEN: Property =
    Property::sometimes("concurrent-events", "Concurrent events", "A process compares two concurrent events");

/// An effect has an earlier wall clock than its cause.
pub const WALL_REVERSED: Property =
    Property::sometimes("wall-clock-reversed", "Wall-clock reversal", "A wall clock shows an effect before its cause");

/// A hybrid clock is ahead of its wall clock, because it has received a later timestamp.
pub const HYBRID_CARRIED: Property = Property::sometimes(
    "hybrid-carried",
    "Hybrid clock runs ahead",
    "A message pushes a hybrid clock ahead of its wall clock",
);

/// The properties, in display order.
const PROPERTIES: [Property; 8] = [
    CLOCK_CONDITION,
    VECTOR_CHARACTERIZES,
    HYBRID_BOUNDS,
    NO_REVERSAL,
    EXACT_VERDICTS,
    CONCURRENT_SEEN,
    WALL_REVERSED,
    HYBRID_CARRIED,
];

/// The number of recent events that the oracle always keeps. Older events may be forgotten once they are out of use.
const KEPT_MAX: usize = 256;

/// The ground truth about an event.
#[derive(Clone, Debug)]
struct TrueEvent {
    /// The event's position among the events of all processes.
    serial: u64,
    step: u64,
    stamp: Stamp,
    /// The true causal history, including the event itself, as a count per process.
    history: VectorClock,
    /// The largest wall-clock reading in that history, in µs.
    wall_max_us: u64,
}

/// The metrics of the clocks lab.
#[derive(Clone, Copy, Debug, Default, Metrics)]
pub struct ClocksMetrics {
    /// Events at all processes.
    pub events: u64,
    /// Events that received a message.
    pub messages_received: u64,
    /// Comparisons of two events.
    pub verdicts: u64,
    /// Comparisons of concurrent events.
    pub concurrent_verdicts: u64,
    /// Effects with an earlier wall clock than their cause.
    pub wall_clock_reversals: u64,
}

/// The oracle of the logical clocks lab.
#[derive(Clone, Debug)]
pub struct ClocksOracle {
    board: Board,
    offset_max_us: u64,
    events: Map<EventId, Rc<TrueEvent>>,
    /// The latest event of each process.
    latest: Map<NodeId, Rc<TrueEvent>>,
    pub metrics: ClocksMetrics,
    /// The number of checks that were skipped because an event had been forgotten.
    unchecked: u64,
    /// Whether a wall clock has been further off than the hybrid clock assumes.
    offset_exceeded: bool,
}

fn event_name(event: EventId) -> String {
    let machine = check::template::node(&format!("n{}", event.machine().0 + 1));
    format!("event {} of {machine}{}", event.number, restart_suffix(event.process))
}

/// Builds a reason that blames the machine of `event`, and cites the events that it was compared with.
fn blame(event: EventId, others: &[&TrueEvent], text: String) -> Reason {
    Reason::new(text)
        .blames([event.machine()])
        .involves(others.iter().map(|other| other.stamp.event.machine()))
        .cites(others.iter().map(|other| other.step))
}

/// Returns the phrase that stands between two event names.
const fn relation(order: Order) -> &'static str {
    match order {
        Order::Before => "before",
        Order::After => "after",
        Order::Equal => "the same as",
        Order::Concurrent => "concurrent with",
    }
}

impl ClocksOracle {
    /// Creates the oracle for a configuration.
    pub fn new(config: &Config) -> Self {
        Self {
            board: Board::new(&PROPERTIES, Names::servers(0)),
            offset_max_us: config.offset_max_us,
            events: Map::new(),
            latest: Map::new(),
            metrics: ClocksMetrics::default(),
            unchecked: 0,
            offset_exceeded: false,
        }
    }

    /// Returns the true causal order of two events, if both are still known.
    pub fn order(&self, first: EventId, second: EventId) -> Option<Order> {
        Some(self.events.get(&first)?.history.compare(&self.events.get(&second)?.history))
    }

    /// Computes an event's true causal history, and checks the event's timestamps against it.
    fn on_event(&mut self, at: At, stamp: &Stamp, kind: EventKind) {
        self.metrics.events += 1;
        let process = stamp.event.process;

        // An event has at most two direct causes: the previous event of its process, and the send that it receives.
        let previous = self.latest.get(&process).cloned();
        let send = match kind {
            EventKind::Received(sent) => {
                self.metrics.messages_received += 1;
                self.events.get(&sent).cloned()
            }
            EventKind::Local | EventKind::Sent(_) => None,
        };
        let is_send_forgotten = matches!(kind, EventKind::Received(_)) && send.is_none();

        let mut history = VectorClock::EMPTY;
        let mut wall_max_us = stamp.wall_us;
        for cause in [previous, send].into_iter().flatten() {
            history.merge(&cause.history);
            wall_max_us = wall_max_us.max(cause.wall_max_us);
            self.check_clock_condition(at, &cause, stamp);
        }
        history.tick(process);
        if is_send_forgotten {
            self.unchecked += 1;
            // The forgotten send may have had a later wall clock, so trust the event's own hybrid timestamp.
            wall_max_us = wall_max_us.max(stamp.hybrid.wall_us);
        }

        if stamp.vector != history && self.board.evidence(&VECTOR_CHARACTERIZES).is_none() {
            self.check_vector(at, stamp, &history);
        }
        self.check_hybrid(at, stamp, wall_max_us);

        let serial = self.metrics.events;
        let event = Rc::new(TrueEvent { serial, step: at.step, stamp: stamp.clone(), history, wall_max_us });
        self.latest.insert(process, Rc::clone(&event));
        self.events.insert(stamp.event, event);
    }

    /// Checks the clock condition for a direct cause and its effect. For all other pairs it follows by transitivity.
    fn check_clock_condition(&mut self, at: At, predecessor: &TrueEvent, effect: &Stamp) {
        let cause = &predecessor.stamp;
        let (first, second) = (cause.event, effect.event);

        if cause.lamport >= effect.lamport {
            self.board.violate_with(&CLOCK_CONDITION, at, |_| {
                let text = format!(
                    "{} happened before {}, but its Lamport clock is {}, not less than {}",
                    event_name(first),
                    event_name(second),
                    cause.lamport.0,
                    effect.lamport.0
                );
                blame(second, &[predecessor], text)
            });
        } else if cause.hybrid >= effect.hybrid {
            self.board.violate_with(&CLOCK_CONDITION, at, |_| {
                let text = format!(
                    "{} happened before {}, but its hybrid clock is not less",
                    event_name(first),
                    event_name(second)
                );
                blame(second, &[predecessor], text)
            });
        }

        if cause.wall_us > effect.wall_us {
            self.metrics.wall_clock_reversals += 1;
            self.board.see(&WALL_REVERSED, at, |_| {
                let early = span(cause.wall_us - effect.wall_us);
                format!("{} follows {}, and its wall clock shows {early} less", event_name(second), event_name(first))
            });
        }
    }

    /// Reports a violation if the vector clocks misorder this event and any earlier event.
    fn check_vector(&mut self, at: At, stamp: &Stamp, history: &VectorClock) {
        for other in self.events.values() {
            let order = other.history.compare(history);
            let reported = other.stamp.vector.compare(&stamp.vector);
            if reported != order {
                self.board.violate_with(&VECTOR_CHARACTERIZES, at, |_| {
                    let (first, second) = (event_name(other.stamp.event), event_name(stamp.event));
                    let text = format!(
                        "{first} is {} {second}, and the vector clocks say {}",
                        relation(order),
                        reported.name()
                    );
                    blame(stamp.event, &[other], text)
                });
                return;
            }
        }
    }

    /// Checks that a hybrid timestamp shows the largest wall-clock reading in its history, and stays near its own wall
    /// clock.
    fn check_hybrid(&mut self, at: At, stamp: &Stamp, wall_max_us: u64) {
        // If each clock is within half the maximum offset of true time, any two differ by at most the maximum offset.
        self.offset_exceeded |= stamp.wall_us.abs_diff(at.time_us + WALL_AT_START_US) > self.offset_max_us / 2;

        let l_us = stamp.hybrid.wall_us;
        let wall_us = stamp.wall_us;
        let event = stamp.event;
        if l_us != wall_max_us {
            let shown = |us: u64| {
                let sign = if us < WALL_AT_START_US { "−" } else { "" };
                format!("{sign}{}", span(us.abs_diff(WALL_AT_START_US)))
            };
            self.board.violate_with(&HYBRID_BOUNDS, at, |_| {
                let text = format!(
                    "the hybrid clock of {} shows {}, and the largest wall clock that it knows of is {}",
                    event_name(event),
                    shown(l_us),
                    shown(wall_max_us)
                );
                blame(event, &[], text)
            });
        } else if l_us - wall_us > self.offset_max_us {
            let ahead = span(l_us - wall_us);
            let reason = |_: &Names| {
                blame(
                    event,
                    &[],
                    format!("the hybrid clock of {} is {ahead} ahead of its wall clock", event_name(event)),
                )
            };
            if self.offset_exceeded {
                self.board.concede_with(
                    &HYBRID_BOUNDS,
                    at,
                    "wall clocks differed by more than the assumed maximum",
                    reason,
                );
            } else {
                self.board.violate_with(&HYBRID_BOUNDS, at, reason);
            }
        }

        if l_us > wall_us {
            self.board.see(&HYBRID_CARRIED, at, |_| {
                format!("the hybrid clock of {} is {} ahead of its wall clock", event_name(event), span(l_us - wall_us))
            });
        }
    }

    /// Checks the order that `node` reported for two events.
    fn on_comparison(
        &mut self,
        at: At,
        node: NodeId,
        first: EventId,
        second: EventId,
        reported: Order,
        by: ComparedBy,
    ) {
        self.metrics.verdicts += 1;
        let (Some(a), Some(b)) = (self.events.get(&first), self.events.get(&second)) else {
            self.unchecked += 1;
            return;
        };

        let order = a.history.compare(&b.history);
        let blame_node = |text: String| {
            Reason::new(text).blames([node]).involves([first.machine(), second.machine()]).cites([a.step, b.step])
        };

        if order == Order::Concurrent {
            self.metrics.concurrent_verdicts += 1;
            self.board.see(&CONCURRENT_SEEN, at, |_| format!("{} and {}", event_name(first), event_name(second)));
        }

        if matches!((order, reported), (Order::Before, Order::After) | (Order::After, Order::Before)) {
            self.board.violate_with(&NO_REVERSAL, at, |_| {
                blame_node(format!(
                    "{} happened {} {}, but the process orders it {}",
                    event_name(first),
                    order.name(),
                    event_name(second),
                    reported.name()
                ))
            });
        } else if reported != order {
            let reason = |_: &Names| {
                blame_node(format!(
                    "{} is {} {}, but the comparison says {}",
                    event_name(first),
                    relation(order),
                    event_name(second),
                    reported.name()
                ))
            };
            match by {
                ComparedBy::Vector => self.board.violate_with(&EXACT_VERDICTS, at, reason),
                ComparedBy::Wall => {
                    self.board.concede_with(&EXACT_VERDICTS, at, "wall clocks cannot detect concurrency", reason)
                }
            }
        }
    }

    /// Forgets old events, unless a message in flight or a process still refers to them.
    fn forget(&mut self, world: &World<Process>) {
        if self.events.len() <= 2 * KEPT_MAX + world.flights().len() {
            return;
        }

        let mut needed: Set<EventId> = Set::new();
        for flight in world.flights() {
            needed.insert(flight.msg.stamp().event);
            needed.extend(flight.msg.question().map(|question| question.event));
        }
        for node in world.node_ids() {
            needed.extend(world.node(node).and_then(|process| process.newest.as_ref()).map(|stamp| stamp.event));
        }

        let cutoff = self.metrics.events.saturating_sub(KEPT_MAX as u64);
        self.events.retain(|id, event| event.serial > cutoff || needed.contains(id));
    }
}

impl Observer<Process> for ClocksOracle {
    fn observe(&mut self, record: &Record<Process>, world: &World<Process>) {
        let at = At::of(record);
        self.board.observe(at);

        // The first event of a delivery is the receive, even if the process reports another kind.
        let mut receive = match &record.event {
            Event::Deliver { msg, .. } => Some(EventKind::Received(msg.stamp().event)),
            _ => None,
        };
        for (node, note) in record.noted() {
            match note {
                Note::Happened { stamp, kind } => self.on_event(at, stamp, receive.take().unwrap_or(*kind)),
                Note::Compared { first, second, order, by, is_answer: _ } => {
                    self.on_comparison(at, node, first.event, second.event, *order, *by);
                }
                Note::Chatted { .. } => {}
            }
        }

        if self.events.len() > 2 * KEPT_MAX {
            self.forget(world);
        }
    }
}

impl Oracle<Process> for ClocksOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        let events = || format!("{} events checked", self.metrics.events);
        let compared = || match self.unchecked {
            0 => format!("{} verdicts checked", self.metrics.verdicts),
            unchecked => format!("{} verdicts checked, {unchecked} not known any more", self.metrics.verdicts),
        };

        match *property {
            CLOCK_CONDITION | VECTOR_CHARACTERIZES | HYBRID_BOUNDS => events(),
            NO_REVERSAL | EXACT_VERDICTS => compared(),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
mod tests;
