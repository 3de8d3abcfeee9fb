//! The outcome and latency of every request of the load generators, for oracles and metrics.

use sim::{Command, Event, Map, Protocol, Record};

use super::{Embeds, LoadNote, RpcId};
use crate::traffic::{Histogram, Outcome};

/// Counts requests as their clients see them. `sent` always equals the ended requests plus the waiting ones.
#[derive(Clone, Debug, Default)]
pub struct RequestStats {
    sent: u64,
    /// The send time of each waiting request, in µs of simulated time.
    waiting: Map<RpcId, u64>,
    outcomes: Map<Outcome, u64>,
    latencies_us: Histogram,
}

impl RequestStats {
    /// Records a step. The requests of a client that crashes or is removed end as [`Outcome::Cancelled`].
    pub fn observe<P: Protocol<Note: Embeds<LoadNote>>>(&mut self, record: &Record<P>) {
        if let Event::Command(Command::Crash(client) | Command::RemoveNode(client)) = record.event {
            let abandoned: Vec<RpcId> = self.waiting.keys().copied().filter(|id| id.client == client).collect();
            for id in abandoned {
                self.end(id, Outcome::Cancelled, record.time_us);
            }
        }

        for note in record.notes().filter_map(Embeds::embedded) {
            match *note {
                LoadNote::Sent(id) => {
                    self.sent += 1;
                    self.waiting.insert(id, record.time_us);
                }
                LoadNote::Ended { id, outcome } => self.end(id, outcome, record.time_us),
            }
        }
    }

    fn end(&mut self, id: RpcId, outcome: Outcome, now_us: u64) {
        if let Some(sent_us) = self.waiting.remove(&id) {
            *self.outcomes.entry(outcome).or_default() += 1;
            self.latencies_us.record(now_us - sent_us);
        }
    }

    /// Returns the number of requests sent.
    #[must_use]
    pub const fn sent(&self) -> u64 {
        self.sent
    }

    /// Returns the number of requests that ended with this outcome.
    #[must_use]
    pub fn count(&self, outcome: Outcome) -> u64 {
        self.outcomes.get(&outcome).copied().unwrap_or(0)
    }

    /// Returns the number of requests that have not ended.
    #[must_use]
    pub fn waiting(&self) -> u64 {
        self.waiting.len() as u64
    }

    /// Returns the latency of every request, in µs. Failed requests count, and waiting ones count with their age.
    #[must_use]
    pub fn latencies_us(&self, now_us: u64) -> Histogram {
        let mut latencies = self.latencies_us.clone();
        for sent_us in self.waiting.values() {
            latencies.record(now_us.saturating_sub(*sent_us));
        }
        latencies
    }
}
