//! Finds the first response at which a recorded history stops being linearizable.

use sim::order::sorted_pairs;

use super::frontier::Frontier;
use super::search::{Search, SearchOutcome};
use super::subhistory::{Alteration, Subhistory};
use super::{Limits, Model};
use crate::operations::End;

/// The response that reveals a violation.
pub(super) struct Violation<R> {
    /// The operation's position in the history.
    pub(super) position: u32,
    /// All responses that would have been valid, if they are known.
    pub(super) possible: Option<Vec<R>>,
}

/// The result of [`Subhistory::replay`].
pub(super) enum ReplayOutcome<R> {
    Linearizable,
    /// The first response that conflicts with the events before it.
    Violated(Violation<R>),
    /// The budget ran out, or too many configurations were discarded to reach a verdict.
    Inconclusive,
}

impl<M: Model> Subhistory<'_, M> {
    /// Feeds the events to a new [`Frontier`] one by one. Returns the outcome and the number of states explored, which
    /// may slightly exceed `states_max`.
    pub(super) fn replay(&self, states_max: u64) -> (ReplayOutcome<M::Ret>, u64) {
        let mut events: Vec<(u32, u32)> = Vec::new();
        for &position in self.positions {
            let operation = self.operation(position);
            events.push((operation.asked_event, position));
            if let End::Answered { event, .. } | End::GivenUp { event, .. } = operation.end {
                events.push((event, position));
            }
        }

        let mut frontier = Frontier::<M>::new(self.initial_state.clone());
        for (event, position) in sorted_pairs(events) {
            if frontier.explored > states_max {
                return (ReplayOutcome::Inconclusive, frontier.explored);
            }

            let operation = self.operation(position);
            if operation.asked_event == event {
                frontier.invoke(position, &operation.op);
                continue;
            }

            match &operation.end {
                End::Answered { ret, .. } => {
                    let possible = frontier.respond(position, ret, Limits::default());
                    if frontier.configurations.is_empty() {
                        let outcome = if frontier.exact {
                            ReplayOutcome::Violated(Violation { position, possible })
                        } else {
                            ReplayOutcome::Inconclusive
                        };
                        return (outcome, frontier.explored);
                    }
                }
                End::GivenUp { .. } | End::Open => frontier.abandon(position),
            }
        }
        (ReplayOutcome::Linearizable, frontier.explored)
    }

    /// Finds the first response that a search within the budget rejects, by bisection. The history must contain a
    /// violation. This is the fallback when [`Subhistory::replay`] is inconclusive.
    pub(super) fn bisect(&self, states_max: u64) -> Violation<M::Ret> {
        let responses = sorted_pairs(self.responses());

        let (mut low, mut high) = (0, responses.len() - 1);
        while low < high {
            let middle = usize::midpoint(low, high);
            let (event, _) = responses[middle];
            let items = self.items(event, Alteration::None);
            if Search::run(&items, self, states_max, u32::MAX).outcome == SearchOutcome::Impossible {
                high = middle;
            } else {
                low = middle + 1;
            }
        }

        let (_, position) = responses[high];
        Violation { position, possible: None }
    }
}
