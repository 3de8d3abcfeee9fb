//! Comparing events by their timestamps: a happened before b exactly when V(a) < V(b) (Fidge 1988; Mattern 1989).

use algorithms::clocks::Order;
use sim::{Fx, bug};

use super::{ComparedBy, Note, Process};
use crate::stamp::Stamp;

/// The two events of a comparison.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Pair {
    /// The newest known event, and the send event of an incoming message.
    NewestAndIncoming,
    /// The send events of a question and of its answer.
    QuestionAndAnswer,
}

impl Process {
    /// Compares an incoming message's send event with `self.newest`, and keeps the newer of the two.
    pub(super) fn track_newest(&mut self, incoming: &Stamp, fx: &mut Fx<'_, Self>) {
        let Some(newest) = &self.newest else {
            self.newest = Some(incoming.clone());
            return;
        };

        match Self::compare(newest, incoming, Pair::NewestAndIncoming, fx) {
            Order::Before => self.newest = Some(incoming.clone()),
            Order::After | Order::Equal => {}
            Order::Concurrent => {
                // Neither event is newer. Count a conflict, and keep the one that arrived last.
                self.conflicts += 1;
                self.newest = Some(incoming.clone());
            }
        }
    }

    /// Compares two events by their vector clocks, and reports the result.
    pub(super) fn compare(first: &Stamp, second: &Stamp, pair: Pair, fx: &mut Fx<'_, Self>) -> Order {
        let mut order = first.vector.compare(&second.vector);
        let mut by = ComparedBy::Vector;
        if bug!(fx, wall_clock_order) {
            // Skewed wall clocks can put an effect before its cause.
            order = Order::total(&first.wall_us, &second.wall_us);
            by = ComparedBy::Wall;
        }
        if bug!(fx, equal_is_before) && order == Order::Equal {
            // A duplicate counts as a newer event.
            order = Order::Before;
        }
        if bug!(fx, concurrent_unless_before) && order != Order::Before {
            // A later event looks like a conflict.
            order = Order::Concurrent;
        }

        let is_answer = pair == Pair::QuestionAndAnswer;
        fx.note(Note::Compared { first: first.clone(), second: second.clone(), order, by, is_answer });
        order
    }
}
