//! The outcomes on the clients' cards, taken from the client ledger.

use algorithms::bounded::keep_last;
use lab::prelude::*;
use sim::Map;

/// The number of outcomes that a card shows.
const SHOWN: usize = 7;

/// Each client's latest finished requests, by their ids in the ledger.
#[derive(Clone, Default)]
pub struct RecentOutcomes(Map<NodeId, Map<u64, CallOutcome>>);

impl RecentOutcomes {
    /// Records the requests that ended in a step. A failure is a timeout, unless the step delivered an error to that client.
    pub fn observe(&mut self, ledger: &ClientLedger, error_to: Option<NodeId>) {
        for done in ledger.completions() {
            let outcome = match done.service {
                Service::Served | Service::Degraded => CallOutcome::Ok,
                Service::Failed if error_to == Some(done.flow.client) => CallOutcome::Failed,
                Service::Declined | Service::Aborted => CallOutcome::Failed,
                Service::Failed => CallOutcome::TimedOut,
            };
            let outcomes = self.0.entry(done.flow.client).or_default();
            outcomes.insert(done.id, outcome);
            keep_last(outcomes, SHOWN);
        }
    }

    /// Returns the outcomes of a client's latest requests, finished or not, oldest first.
    pub fn of(&self, client: NodeId, ledger: &ClientLedger) -> Vec<CallOutcome> {
        let mut outcomes = self.0.get(&client).cloned().unwrap_or_default();
        outcomes.extend(ledger.waiting(client).map(|(id, ..)| (id, CallOutcome::Waiting)));
        keep_last(&mut outcomes, SHOWN);
        outcomes.into_values().collect()
    }
}
