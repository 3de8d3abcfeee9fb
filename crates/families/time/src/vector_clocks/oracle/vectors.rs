//! Checks the event vectors against the true happened-before relation.

use std::rc::Rc;

use algorithms::clocks::{Order, VectorClock};
use check::{At, Board, Property, Reason};
use sim::{Map, NodeId, Set};

use super::process_name;
use crate::stamp::{EventId, Stamp, machine_of};
use crate::vector_clocks::EventKind;

/// a → b exactly when V(a) < V(b) (Fidge 1988; Mattern 1989).
pub const VECTOR_CHARACTERIZES: Property = Property::always(
    "vector-characterizes",
    "Strong Clock Condition",
    "Vector clocks say exactly what happened before what",
);

/// The ground truth about an event.
#[derive(Clone, Debug)]
struct TrueEvent {
    /// The event's position among the events of all processes.
    serial: u64,
    step: u64,
    stamp: Stamp,
    /// The true causal history, including the event itself, as a count per process.
    history: VectorClock,
}

/// The check of the strong clock condition.
#[derive(Clone, Debug, Default)]
pub(super) struct VectorCheck {
    /// The events that are recent or still in use.
    events: Map<EventId, Rc<TrueEvent>>,
    /// The latest event of each process.
    latest: Map<NodeId, Rc<TrueEvent>>,
    /// The largest number of entries in any vector so far.
    pub(super) entries_max: u64,
    /// The number of receives whose send event had been forgotten.
    pub(super) unchecked: u64,
}

impl VectorCheck {
    /// Returns the number of remembered events.
    pub(super) fn len(&self) -> usize {
        self.events.len()
    }

    /// Computes an event's true causal history, and checks the event's vector against it.
    pub(super) fn on_event(&mut self, board: &mut Board, at: At, serial: u64, stamp: &Stamp, kind: &EventKind) {
        self.entries_max = self.entries_max.max(stamp.vector.len() as u64);

        let process = stamp.event.process;
        let mut history = self.latest.get(&process).map_or(VectorClock::EMPTY, |previous| previous.history.clone());
        if let EventKind::Received(sent) = kind {
            match self.events.get(sent) {
                Some(send) => history.merge(&send.history),
                None => self.unchecked += 1,
            }
        }
        history.tick(process);

        if stamp.vector != history && board.evidence(&VECTOR_CHARACTERIZES).is_none() {
            self.check(board, at, stamp, &history);
        }

        let event = Rc::new(TrueEvent { serial, step: at.step, stamp: stamp.clone(), history });
        self.latest.insert(process, event.clone());
        self.events.insert(stamp.event, event);
    }

    /// Reports a violation if the vector clocks misorder this event and any earlier event.
    fn check(&self, board: &mut Board, at: At, stamp: &Stamp, history: &VectorClock) {
        for other in self.events.values() {
            let order = other.history.compare(history);
            let reported = other.stamp.vector.compare(&stamp.vector);
            if reported == order {
                continue;
            }

            board.violate_with(&VECTOR_CHARACTERIZES, at, |_| {
                let (first, second) = (event_name(other.stamp.event), event_name(stamp.event));
                let text =
                    format!("{first} is {} {second}, and the vector clocks say {}", relation(order), reported.name());
                Reason::new(text)
                    .blames([stamp.event.machine()])
                    .involves([other.stamp.event.machine()])
                    .cites([other.step])
            });
            return;
        }
    }

    /// Drops the processes of a machine that has crashed or left.
    pub(super) fn remove_machine(&mut self, machine: NodeId) {
        self.latest.retain(|&process, _| machine_of(process) != machine);
    }

    /// Forgets the events up to the serial number `cutoff`, except those that are `needed`.
    pub(super) fn forget(&mut self, cutoff: u64, needed: &Set<EventId>) {
        self.events.retain(|id, event| event.serial > cutoff || needed.contains(id));
    }
}

fn event_name(event: EventId) -> String {
    format!("event {} of {}", event.number, process_name(event.process))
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

#[cfg(test)]
mod tests {
    use super::super::FeedOracle;
    use super::super::tests::{A, B, at, event, stamp};
    use super::*;

    /// Returns an oracle after a correct trace: A1 sends, B1 receives, and A2 is local.
    fn after_correct_trace() -> FeedOracle {
        let mut oracle = FeedOracle::new();
        oracle.on_event(at(1), &stamp(A, 1, &[(A, 1)]), &EventKind::Sent(B));
        oracle.on_event(at(2), &stamp(B, 1, &[(A, 1), (B, 1)]), &EventKind::Received(event(A, 1)));
        oracle.on_event(at(3), &stamp(A, 2, &[(A, 2)]), &EventKind::Local);
        assert!(!oracle.board.violated());
        oracle
    }

    #[test]
    fn a_vector_that_omits_or_invents_a_cause_is_rejected() {
        for (vector, expected) in [
            (&[(B, 2)][..], "event 1 of n1 is before event 2 of n2, and the vector clocks say concurrent"),
            (&[(A, 1), (B, 1)], "event 1 of n2 is before event 2 of n2, and the vector clocks say equal"),
            (&[(A, 2), (B, 2)], "event 2 of n1 is concurrent with event 2 of n2, and the vector clocks say before"),
        ] {
            let mut oracle = after_correct_trace();
            oracle.on_event(at(4), &stamp(B, 2, vector), &EventKind::Local);
            assert_eq!(oracle.board.evidence(&VECTOR_CHARACTERIZES).unwrap().reason, expected);
        }
    }
}
