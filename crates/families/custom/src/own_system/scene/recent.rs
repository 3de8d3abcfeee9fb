//! The recent past of a machine and of the clients, for the stage.

use std::collections::VecDeque;

use algorithms::bounded::LastN;
use algorithms::traffic::Histogram;
use lab::prelude::*;

use crate::own_system::lab::PACE;
use crate::own_system::system::CallId;
use crate::own_system::{Answer, CallFailure, Note, Refusal};

/// The wait after which a call counts as hanging, in µs.
pub(super) const HANGING_US: u64 = 1_000_000;
/// The wait for a worker or a connection from which a machine counts as saturated, in µs.
pub(super) const QUEUED_US: u64 = 150_000;
/// The number of points in the latency's sparkline.
const POINTS: usize = 24;
const POINT_US: u64 = PACE.window_us / 4;
/// The longest gap between the failures of one streak, in µs.
const STREAK_GAP_US: u64 = 1_000_000;
/// The failures in a streak that are worth a callout.
const NOTABLE_FAILURES: u32 = 3;

/// A series of failures with short gaps.
#[derive(Clone, Copy)]
struct Streak {
    site: CallId,
    failure: CallFailure,
    count: u32,
    latest_us: u64,
}

#[derive(Clone)]
pub(super) struct Activity {
    /// 100 for each hit of a cache, and 0 for each miss.
    pub hits: Samples,
    /// The time of its latest retry.
    retried_us: Option<u64>,
    refusal: Option<(Refusal, u64)>,
    streaks: Vec<Streak>,
    pub outcomes: LastN<CallOutcome, 7>,
    /// Whether a fault has ended, and requests have been queued ever since.
    pub has_backlog_from_fault: bool,
}

impl Activity {
    pub fn new() -> Self {
        Self {
            hits: Samples::EMPTY,
            retried_us: None,
            refusal: None,
            streaks: Vec::new(),
            outcomes: LastN::default(),
            has_backlog_from_fault: false,
        }
    }

    pub fn observe(&mut self, note: Note, window: Window) {
        let now_us = window.now_us();
        match note {
            Note::Hit => self.hits.add(window, 100),
            Note::Miss => self.hits.add(window, 0),
            Note::Recovered | Note::Restored(_) => self.has_backlog_from_fault = true,
            Note::Retried(_) => self.retried_us = Some(now_us),
            Note::Refused(refusal) => self.refusal = Some((refusal, now_us)),
            Note::CallFailed(site, failure) => {
                self.streaks.retain(|streak| now_us - streak.latest_us <= STREAK_GAP_US);
                match self.streaks.iter_mut().find(|streak| (streak.site, streak.failure) == (site, failure)) {
                    Some(streak) => (streak.count, streak.latest_us) = (streak.count.saturating_add(1), now_us),
                    None => self.streaks.push(Streak { site, failure, count: 1, latest_us: now_us }),
                }
            }
            Note::Ended(_, answer) => {
                _ = self.outcomes.push(match answer {
                    Answer::Ok | Answer::Degraded => CallOutcome::Ok,
                    Answer::Error | Answer::Rejected => CallOutcome::Failed,
                    Answer::TimedOut => CallOutcome::TimedOut,
                })
            }
            _ => {}
        }
    }

    pub fn refusal(&self, now_us: u64) -> Option<Refusal> {
        self.refusal.filter(|&(_, at_us)| now_us - at_us <= PACE.callout_us).map(|(refusal, _)| refusal)
    }

    pub fn is_retrying(&self, now_us: u64) -> bool {
        self.retried_us.is_some_and(|at_us| now_us - at_us <= POINT_US)
    }

    /// The calls that keep failing in this way.
    pub fn failing(&self, failure: CallFailure, now_us: u64) -> Option<CallId> {
        let is_notable =
            |streak: &&Streak| streak.count >= NOTABLE_FAILURES && now_us - streak.latest_us <= STREAK_GAP_US;
        self.streaks.iter().filter(is_notable).find(|streak| streak.failure == failure).map(|streak| streak.site)
    }
}

/// The 99th percentile of the clients' latency over the window.
#[derive(Clone, Default)]
pub(super) struct TailLatency {
    /// The latencies of each point in the window, with the time of its first.
    points: VecDeque<(u64, Histogram)>,
    history_us: LastN<u64, POINTS>,
}

impl TailLatency {
    pub fn add(&mut self, latency_us: u64, window: Window) {
        let now_us = window.now_us();
        let is_current = |first_us: u64| window.contains(first_us) && first_us / POINT_US == now_us / POINT_US;
        if self.points.back().is_none_or(|(first_us, _)| !is_current(*first_us)) {
            if let Some(p99_us) = self.p99_us(window) {
                self.history_us.push(p99_us);
            }
            self.points.retain(|(first_us, _)| window.contains(*first_us));
            self.points.push_back((now_us, Histogram::new()));
        }
        if let Some((_, latencies_us)) = self.points.back_mut() {
            latencies_us.record(latency_us);
        }
    }

    pub fn p99_us(&self, window: Window) -> Option<u64> {
        self.within(window).quantile(990_000)
    }

    /// Also counts requests that are still waiting, by their ages.
    pub fn p99_with_us(&self, window: Window, ages_us: impl Iterator<Item = u64>) -> u64 {
        let mut all = self.within(window);
        for age_us in ages_us {
            all.record(age_us);
        }
        all.quantile(990_000).unwrap_or(0)
    }

    fn within(&self, window: Window) -> Histogram {
        let mut all = Histogram::new();
        for (_, latencies_us) in self.points.iter().filter(|(first_us, _)| window.contains(*first_us)) {
            all.merge(latencies_us);
        }
        all
    }

    pub fn history_us(&self) -> Vec<u64> {
        self.history_us.iter().copied().collect()
    }
}
