//! The recent past of a machine and of the clients, for the stage.

use std::collections::VecDeque;

use algorithms::bounded::LastN;
use algorithms::traffic::Histogram;
use lab::scene::Events;
use view::scene::CallOutcome;

use crate::own_system::system::CallId;
use crate::own_system::{Answer, CallFailure, Note, Refusal};

/// The time that a figure covers, and for which a failure stays on the stage, in µs.
pub(super) const WINDOW_US: u64 = 1_000_000;
/// The number of points in the latency's sparkline.
const POINTS: usize = 24;
const POINT_US: u64 = WINDOW_US / 4;
/// The failures in a row, each within the window of the previous one, that are worth a callout.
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
    pub hits: Events,
    /// The time of its latest retry.
    retried_us: Option<u64>,
    refusal: Option<(Refusal, u64)>,
    streaks: Vec<Streak>,
    pub outcomes: LastN<CallOutcome, 7>,
}

impl Activity {
    pub fn new() -> Self {
        Self {
            hits: Events::new(WINDOW_US),
            retried_us: None,
            refusal: None,
            streaks: Vec::new(),
            outcomes: LastN::default(),
        }
    }

    pub fn observe(&mut self, note: Note, now_us: u64) {
        match note {
            Note::Hit => self.hits.add(now_us, 100),
            Note::Miss => self.hits.add(now_us, 0),
            Note::Retried(_) => self.retried_us = Some(now_us),
            Note::Refused(refusal) => self.refusal = Some((refusal, now_us)),
            Note::CallFailed(site, failure) => {
                self.streaks.retain(|streak| now_us - streak.latest_us <= WINDOW_US);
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
        self.refusal.filter(|&(_, at_us)| now_us - at_us <= WINDOW_US).map(|(refusal, _)| refusal)
    }

    pub fn is_retrying(&self, now_us: u64) -> bool {
        self.retried_us.is_some_and(|at_us| now_us - at_us <= POINT_US)
    }

    /// The calls that keep failing in this way.
    pub fn failing(&self, failure: CallFailure, now_us: u64) -> Option<CallId> {
        let is_notable = |streak: &&Streak| streak.count >= NOTABLE_FAILURES && now_us - streak.latest_us <= WINDOW_US;
        self.streaks.iter().filter(is_notable).find(|streak| streak.failure == failure).map(|streak| streak.site)
    }
}

/// The 99th percentile of the clients' latency over the window.
#[derive(Clone, Default)]
pub(super) struct TailLatency {
    /// The latencies of each point in the window, by its number.
    points: VecDeque<(u64, Histogram)>,
    history_us: LastN<u64, POINTS>,
}

impl TailLatency {
    pub fn add(&mut self, latency_us: u64, now_us: u64) {
        let number = now_us / POINT_US;
        if self.points.back().is_none_or(|(latest, _)| *latest != number) {
            if let Some(p99_us) = self.p99_us(now_us) {
                self.history_us.push(p99_us);
            }
            self.points.retain(|(older, _)| is_in_window(*older, now_us));
            self.points.push_back((number, Histogram::new()));
        }
        if let Some((_, latencies_us)) = self.points.back_mut() {
            latencies_us.record(latency_us);
        }
    }

    pub fn p99_us(&self, now_us: u64) -> Option<u64> {
        let mut all = Histogram::new();
        for (_, latencies_us) in self.points.iter().filter(|(number, _)| is_in_window(*number, now_us)) {
            all.merge(latencies_us);
        }
        all.quantile(990_000)
    }

    pub fn history_us(&self) -> Vec<u64> {
        self.history_us.iter().copied().collect()
    }
}

const fn is_in_window(number: u64, now_us: u64) -> bool {
    number + WINDOW_US / POINT_US >= now_us / POINT_US
}
