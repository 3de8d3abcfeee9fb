//! The headlines: latency and unanswered requests, as the clients see them.

use lab::prelude::*;

use crate::capacity::Node;
use crate::capacity::lab::PACE;
use crate::serving::Requests;

/// The mean time beyond which the clients' figures are a warning, in service times.
const SLOW_SERVICE_TIMES: u64 = 8;

#[derive(Clone)]
pub(super) struct ClientView {
    unanswered: Level,
    /// The latest time at which a request was sent that has been answered.
    answered_sent_us: u64,
}

impl ClientView {
    pub fn new() -> Self {
        Self { unanswered: Level::new(PACE.window_us), answered_sent_us: 0 }
    }

    pub fn observe(&mut self, record: &Record<Node>, requests: &Requests, ledger: &ClientLedger) {
        for done in ledger.completions().iter().filter(|done| done.service == Service::Served) {
            self.answered_sent_us = self.answered_sent_us.max(record.time_us - done.latency_us);
        }
        self.unanswered.set(record.time_us, requests.unanswered());
    }

    pub fn headlines(&self, requests: &Requests, world: &World<Node>, ledger: &ClientLedger) -> Vec<Headline> {
        let (now_us, config) = (world.time_us(), world.config());
        let (latencies, window) = (&ledger.recent().latencies_us, ledger.window(now_us));
        let mut history = latencies.means(window);
        let mut count = latencies.within(window).count;
        let mut total_us = count * history.pop().unwrap_or(0);
        // A waiting request counts with its age. Once much later ones have been answered, it is taken for lost and counts
        // only as unanswered, so that a recovery shows.
        let age_max_us = now_us.saturating_sub(self.answered_sent_us) + window.length_us();
        for age_us in requests.ages_us().filter(|&age_us| age_us <= age_max_us) {
            (count, total_us) = (count + 1, total_us + age_us);
        }
        let mean_us = total_us / count.max(1);
        history.push(mean_us);
        let slow_us = SLOW_SERVICE_TIMES * config.service_us;
        let latency = Headline::duration("Recent client latency", history).warn_above(slow_us);
        // Little's law turns the time into a number of requests. The margin keeps short bursts below it.
        let unanswered_max = 20 + slow_us * config.arrivals_per_s / 1_000_000;
        vec![
            if count == 0 { latency.showing("–") } else { latency },
            self.unanswered.headline("Unanswered so far", now_us).warn_if(ledger.totals().waiting > unanswered_max),
        ]
    }
}
