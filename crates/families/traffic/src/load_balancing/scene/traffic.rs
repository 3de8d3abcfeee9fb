//! Figures about the latest requests: response times, errors, lost sessions, and each server's request rate.

use lab::prelude::*;
use lab::scene::*;

use crate::load_balancing::lab::BalanceLab;
use crate::load_balancing::oracle::{BalanceOracle, Loss};
use crate::load_balancing::{Config, Node, Note, Sessions};

/// The period that the figures cover.
const WINDOW_US: u64 = 1_000_000;
/// Sessions are lost in bursts, so their figure covers a longer period.
const SESSIONS_WINDOW_US: u64 = 5_000_000;
/// A request counts as stuck once it has waited for this many service times, and then for `STUCK_SHOWN_US`.
const STUCK_SERVICE_TIMES: u64 = 50;
const STUCK_SHOWN_US: u64 = 5_000_000;

#[derive(Clone)]
pub(super) struct Traffic {
    /// The oracle's count after the previous step.
    sessions_lost: u64,
    response_times_us: Events,
    /// 100 for each request that failed, and 0 for each that succeeded.
    errors: Events,
    lost_sessions: Events,
    /// The requests that each server gets.
    picks: Vec<Events>,
}

impl Traffic {
    pub fn new(servers: usize) -> Self {
        let (response_times_us, errors) = (Events::new(WINDOW_US), Events::new(WINDOW_US));
        let (lost_sessions, picks) = (Events::new(SESSIONS_WINDOW_US), vec![Events::new(WINDOW_US); servers]);
        Self { sessions_lost: 0, response_times_us, errors, lost_sessions, picks }
    }

    pub fn observe(
        &mut self,
        record: &Record<Node>,
        LabContext { world, oracle, ledger, .. }: LabContext<'_, BalanceLab>,
    ) {
        if matches!(record.event, Event::Command(Command::Set { .. })) {
            self.response_times_us.clear();
            self.errors.clear();
        }
        for note in record.notes() {
            if let Note::Picked(server) = *note
                && let Some(number) = world.config().number_of(server)
            {
                self.picks[number].add(record.time_us, 1);
            }
        }
        for _ in self.sessions_lost..oracle.sessions.lost {
            self.lost_sessions.add(record.time_us, 1);
        }
        self.sessions_lost = oracle.sessions.lost;
        for done in ledger.completions() {
            self.response_times_us.add(record.time_us, done.latency_us);
            self.errors.add(record.time_us, if done.service == Service::Failed { 100 } else { 0 });
        }
    }

    /// Returns the number of requests per second that a server gets.
    pub fn rate(&self, number: usize, now_us: u64) -> u64 {
        self.picks[number].rates(now_us).pop().unwrap_or(0)
    }

    /// Returns the cause of the last lost session, while the headline still counts it.
    pub fn recent_loss(&self, oracle: &BalanceOracle, now_us: u64) -> Option<Loss> {
        if self.lost_sessions.counts(now_us).pop()? > 0 { oracle.sessions.last_loss } else { None }
    }

    pub fn headlines(&self, oracle: &BalanceOracle, config: &Config, now_us: u64) -> [Headline; 2] {
        let errors = self.failures(oracle, config, now_us);
        if config.sessions == Sessions::Off {
            return [self.response_time(oracle, now_us), errors];
        }
        [Headline::count("Sessions lost in 5 s", self.lost_sessions.counts(now_us)).warn_above(0), errors]
    }

    /// Shows the share of requests that failed or are stuck. Clients have no timeout, so an overload alone causes no errors.
    fn failures(&self, oracle: &BalanceOracle, config: &Config, now_us: u64) -> Headline {
        let stuck_us = (STUCK_SERVICE_TIMES * config.service_us).max(WINDOW_US);
        let is_stuck = |age_us: &u64| (stuck_us..stuck_us + STUCK_SHOWN_US).contains(age_us);
        let stuck = oracle.requests.ages_us().filter(is_stuck).count() as u64;
        let ended = self.errors.counts(now_us).pop().unwrap_or(0);
        let mut history = self.errors.means(now_us);
        let total = history.pop().unwrap_or(0) * ended + 100 * stuck;
        history.push(total.div_ceil((ended + stuck).max(1)));
        let headline = Headline::percent("Failed or stuck", history).warn_above(0);
        if ended + stuck == 0 { headline.showing("–") } else { headline }
    }

    /// Shows the mean response time. Requests that are still waiting count with their age, but can only raise the mean:
    /// an age is a lower bound.
    fn response_time(&self, oracle: &BalanceOracle, now_us: u64) -> Headline {
        let mut history = self.response_times_us.means(now_us);
        let mut count = self.response_times_us.counts(now_us).pop().unwrap_or(0);
        let ended_mean_us = history.pop().unwrap_or(0);
        let mut total_us = ended_mean_us * count;
        for age_us in oracle.requests.ages_us() {
            count += 1;
            total_us += age_us;
        }
        let mean_us = ended_mean_us.max(total_us / count.max(1));
        history.push(mean_us);
        Headline::duration("Mean response time", history)
    }
}
