//! Vector clocks against what really happened before what.

use std::rc::Rc;

use check::{Board, Property, Reason};
use sim::{Map, NodeId, Set};

use super::{At, host, name, stands};
use crate::clocks::{EventId, Stamp};
use crate::vector_clocks::EventKind;
use algorithms::clocks::VectorClock;

/// a → b exactly when V(a) < V(b) (Fidge 1988; Mattern 1989).
pub const VECTOR_CHARACTERIZES: Property = Property::always(
    "vector-characterizes",
    "Strong Clock Condition",
    "Vector clocks say exactly what happened before what",
);

/// What is known of an event.
#[derive(Clone, Debug)]
struct Known {
    serial: u64,
    step: u64,
    stamp: Stamp,
    /// What really happened before it, in events of each process, itself counted.
    truth: VectorClock,
}

/// All events, as far as anything can still refer to them.
#[derive(Clone, Debug, Default)]
pub(super) struct Vectors {
    known: Map<EventId, Rc<Known>>,
    newest: Map<NodeId, Rc<Known>>,
    pub(super) entries_max: u64,
    pub(super) unknown: u64,
}

impl Vectors {
    pub(super) fn len(&self) -> usize {
        self.known.len()
    }

    /// An event, by its number among all.
    pub(super) fn happened(&mut self, board: &mut Board, at: At, serial: u64, stamp: &Stamp, kind: &EventKind) {
        self.entries_max = self.entries_max.max(stamp.vector.len() as u64);
        let me = stamp.event.process;
        let mut truth = self.newest.get(&me).map_or(VectorClock::EMPTY, |known| known.truth.clone());
        if let EventKind::Received(sent) = kind {
            match self.known.get(sent) {
                Some(source) => truth.merge(&source.truth),
                None => self.unknown += 1,
            }
        }
        truth.tick(me);
        if stamp.vector != truth && board.evidence(&VECTOR_CHARACTERIZES).is_none() {
            self.judge(board, at, stamp, &truth);
        }
        let known = Rc::new(Known { serial, step: at.step, stamp: stamp.clone(), truth });
        self.newest.insert(me, known.clone());
        self.known.insert(stamp.event, known);
    }

    /// A vector that is not what it should be: is there an event that it stands wrongly to?
    fn judge(&self, board: &mut Board, at: At, stamp: &Stamp, truth: &VectorClock) {
        for other in self.known.values() {
            let order = other.truth.compare(truth);
            let said = other.stamp.vector.compare(&stamp.vector);
            if said != order {
                board.violate_with(&VECTOR_CHARACTERIZES, at, |_| {
                    let (first, second) = (name(other.stamp.event), name(stamp.event));
                    let text =
                        format!("{first} is {} {second}, and the vector clocks say {}", stands(order), said.name());
                    Reason::new(text)
                        .blames([host(stamp.event.process)])
                        .involves([host(other.stamp.event.process)])
                        .cites([other.step])
                });
                return;
            }
        }
    }

    /// These processes are no more.
    pub(super) fn retain(&mut self, stays: impl Fn(NodeId) -> bool) {
        self.newest.retain(|&process, _| stays(process));
    }

    pub(super) fn forget(&mut self, from: u64, needed: &Set<EventId>) {
        self.known.retain(|event, known| known.serial > from || needed.contains(event));
    }
}

#[cfg(test)]
mod tests {
    use super::super::FeedOracle;
    use super::super::tests::{A, B, at, event, stamp};
    use super::*;

    /// A1 sends to B; B2 receives; A3 is local: as it should be.
    fn good() -> FeedOracle {
        let mut oracle = FeedOracle::new();
        oracle.happened(at(1), &stamp(A, 1, &[(A, 1)]), &EventKind::Told(B));
        oracle.happened(at(2), &stamp(B, 1, &[(A, 1), (B, 1)]), &EventKind::Received(event(A, 1)));
        oracle.happened(at(3), &stamp(A, 2, &[(A, 2)]), &EventKind::Local);
        assert!(!oracle.board.violated());
        oracle
    }

    #[test]
    fn a_vector_that_forgets_or_invents_is_rejected() {
        for (vector, wanted) in [
            (&[(B, 2)][..], "event 1 of n1 is before event 2 of n2, and the vector clocks say concurrent"),
            (&[(A, 1), (B, 1)], "event 1 of n2 is before event 2 of n2, and the vector clocks say equal"),
            (&[(A, 2), (B, 2)], "event 2 of n1 is concurrent with event 2 of n2, and the vector clocks say before"),
        ] {
            let mut oracle = good();
            oracle.happened(at(4), &stamp(B, 2, vector), &EventKind::Local);
            assert_eq!(oracle.board.evidence(&VECTOR_CHARACTERIZES).unwrap().reason, wanted);
        }
    }
}
