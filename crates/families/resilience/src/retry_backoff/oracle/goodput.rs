//! Follows the share of requests that succeed at the clients. Load shedding keeps the queue short even if none does.

use algorithms::traffic::Outcome;
use check::{At, Reason};
use sim::{Event, Record, World};

use crate::retry_backoff::{BreakerPosition, Config, Msg, Node, Note, SERVICE};

/// A period is judged once this many requests have ended in it.
const REQUESTS_PER_PERIOD_MIN: u64 = 10;

/// Clients are failing while at most one in this many requests succeeds.
const REQUESTS_PER_SUCCESS: u64 = 4;

#[derive(Clone, Debug, Default)]
pub(super) struct Goodput {
    /// One bit for each of the last eight requests, set if it failed.
    recent_failures: u8,
    period: Option<Period>,
    /// The length of the queue at the end of the previous period, if the clients were failing in that.
    queued_before: Option<u64>,
}

#[derive(Clone, Copy, Debug)]
struct Period {
    start: At,
    ended: u64,
    succeeded: u64,
}

impl Goodput {
    /// Returns whether a request ends in this step. It succeeds only if the step delivers a success to its client.
    pub fn observe(&mut self, record: &Record<Node>, config: &Config) -> bool {
        let Some(Note::Ended { outcome, .. }) = record.notes().find(|note| matches!(note, Note::Ended { .. })) else {
            return false;
        };
        let succeeded =
            matches!(record.event, Event::Deliver { msg: Msg::Answer { outcome: Outcome::Succeeded, .. }, .. });
        self.recent_failures = self.recent_failures << 1 | u8::from(!succeeded);
        // A circuit breaker stays open for a while after the overload, by design.
        if *outcome != Outcome::Rejected || config.breaker == BreakerPosition::None {
            let period = self.period.get_or_insert(Period { start: At::of(record), ended: 0, succeeded: 0 });
            period.ended += 1;
            period.succeeded += u64::from(succeeded);
        }
        true
    }

    pub fn is_failing(&self) -> bool {
        u64::from(self.recent_failures.count_zeros()) * REQUESTS_PER_SUCCESS <= u64::from(u8::BITS)
    }

    /// Starts the measurement over.
    pub fn restart(&mut self) {
        (self.period, self.queued_before) = (None, None);
    }

    /// Ends the period if it is due. Returns a violation after two failing periods, unless the queue is shrinking.
    pub fn judge(&mut self, period_us: u64, queued: u64, world: &World<Node>) -> Option<Reason> {
        let is_due =
            |it: &mut Period| it.ended >= REQUESTS_PER_PERIOD_MIN && world.time_us() >= it.start.time_us + period_us;
        let Period { start, ended, succeeded } = self.period.take_if(is_due)?;
        if succeeded * REQUESTS_PER_SUCCESS > ended {
            self.queued_before = None;
            return None;
        }
        if queued < self.queued_before.replace(queued)? {
            return None;
        }
        let text = format!("nothing is broken and the load fits, but only {succeeded} of {ended} requests succeed");
        Some(Reason::new(text).involves([SERVICE]).cites([start.step]))
    }
}
