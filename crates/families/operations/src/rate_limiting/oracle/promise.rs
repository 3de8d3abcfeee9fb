//! The bound that each algorithm promises, stated over the times of all admissions. It shares no code with the limiters.

use std::collections::vec_deque;

use algorithms::bounded::LastN;
use sim::NodeId;

use crate::rate_limiting::{Algorithm, Rule};

/// The number of admissions kept. Three windows of the highest limit on every gateway fit.
const KEPT: usize = 8_192;

#[derive(Clone, Copy, Debug)]
pub struct Admission {
    /// The time on the store's clock.
    pub time_us: u64,
    pub step: u64,
    /// The node that decided.
    pub node: NodeId,
}

#[derive(Clone, Debug)]
pub struct Promise {
    pub rule: Rule,
    /// The admissions of the last three windows, oldest first.
    admissions: LastN<Admission, KEPT>,
    /// The theoretical arrival time of the generic cell rate algorithm (GCRA), times the limit. It is the moment at which
    /// traffic at exactly the allowed rate would have caught up with the admissions.
    caught_up: u64,
}

impl Promise {
    pub const fn new(rule: Rule) -> Self {
        Self { rule, admissions: LastN::new(), caught_up: 0 }
    }

    /// Records an admission, and returns whether it is within the bound.
    pub fn admit(&mut self, admission: Admission) -> bool {
        let (Rule { limit, window_us, .. }, now_us) = (self.rule, admission.time_us);
        while self.admissions.front().is_some_and(|oldest| oldest.time_us + 3 * window_us < now_us) {
            self.admissions.pop_front();
        }
        let is_within_bound = self.has_room(now_us);
        self.admissions.push(admission);
        self.caught_up = self.caught_up.max(now_us * limit) + window_us;
        is_within_bound
    }

    /// Returns whether one more admission would be within the bound.
    pub fn has_room(&self, now_us: u64) -> bool {
        let Rule { algorithm, limit, window_us } = self.rule;
        let start_us = now_us - now_us % window_us;
        match algorithm {
            // No period has more than a full bucket plus the refills during it.
            Algorithm::TokenBucket => self.caught_up.max(now_us * limit) + window_us <= (now_us + window_us) * limit,
            Algorithm::FixedWindow => self.count(start_us, u64::MAX) < limit,
            Algorithm::SlidingLog => self.count_last(window_us, now_us) < limit,
            Algorithm::SlidingCounter => {
                let previous = self.count(start_us.saturating_sub(window_us), start_us);
                let in_view_us = start_us + window_us - now_us;
                previous * in_view_us + (self.count(start_us, u64::MAX) + 1) * window_us <= limit * window_us
            }
        }
    }

    /// Counts the admissions from one time up to, but not including, another.
    pub fn count(&self, from_us: u64, until_us: u64) -> u64 {
        (self.position(until_us) - self.position(from_us)) as u64
    }

    /// Counts the admissions that are less than `period_us` old.
    pub fn count_last(&self, period_us: u64, now_us: u64) -> u64 {
        self.last(period_us, now_us).len() as u64
    }

    /// Returns the admissions that are less than `period_us` old, oldest first.
    pub fn last(&self, period_us: u64, now_us: u64) -> vec_deque::Iter<'_, Admission> {
        self.admissions.range(self.position((now_us + 1).saturating_sub(period_us))..)
    }

    fn position(&self, time_us: u64) -> usize {
        self.admissions.partition_point(|admission| admission.time_us < time_us)
    }
}
