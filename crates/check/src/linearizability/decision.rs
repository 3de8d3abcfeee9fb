//! Checks an arbitrary history under one budget for all keys, and finds its earliest violation.

use sim::order::sorted_pairs;

use super::Model;
use super::replay::ReplayOutcome;
use super::search::{Search, SearchOutcome};
use super::subhistory::{Alteration, Subhistory, positions_by_key};
use crate::operations::History;

/// The budget of a search in the first round, in states per operation. Each round quadruples it.
const FIRST_STATES_PER_OPERATION: u64 = 64;
/// A state costs one extra unit of budget per this many words of state and concurrent operations, so that the budget
/// also bounds time and memory.
const WORDS_PER_BUDGET_UNIT: u64 = 32;
/// The highest concurrency at which the breadth-first replay is worth trying.
const REPLAY_CONCURRENCY_MAX: u64 = 128;

/// The result of [`decide`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Decision {
    /// The number of states explored.
    pub explored: u64,
    /// The position of an operation such that the history up to its response is not linearizable.
    pub unexplained: Option<u32>,
    /// Whether the history is known to be linearizable before the response of `unexplained`, or to its end if
    /// `unexplained` is `None`. If `false`, the budget ran out or the start of the history was discarded.
    pub complete: bool,
}

/// The progress of the check on one key.
struct KeyProgress<'a, M: Model> {
    subhistory: Subhistory<'a, M>,
    /// The event number and position of each response before the earliest known violation, in order.
    responses: Vec<(u32, u32)>,
    /// The length of the prefix of `responses` that is known to be linearizable.
    verified: usize,
    /// Whether this key has a known violation. If so, the earliest one is found by bisection.
    violated: bool,
    /// The maximum number of operations that are pending at once.
    concurrency: u64,
}

impl<'a, M: Model> KeyProgress<'a, M> {
    fn new(subhistory: Subhistory<'a, M>) -> Self {
        let responses = sorted_pairs(subhistory.responses());

        // The operations pending at each invocation: the invocations so far minus the responses so far.
        let pending_counts = subhistory.positions.iter().enumerate().map(|(index, &position)| {
            index + 1 - responses.partition_point(|&(event, _)| event < subhistory.operation(position).asked_event)
        });
        let concurrency = pending_counts.max().unwrap_or(0) as u64;

        Self { subhistory, responses, verified: 0, violated: false, concurrency }
    }

    /// Returns the units of budget that one state costs.
    fn state_cost(&self, state_words: u64) -> u64 {
        1 + (state_words + self.concurrency) / WORDS_PER_BUDGET_UNIT
    }

    /// Drops the responses from `event` on, and returns whether any of the rest are unverified.
    fn has_work_before(&mut self, event: u32) -> bool {
        self.responses.truncate(self.responses.partition_point(|&(response_event, _)| response_event < event));
        self.verified < self.responses.len()
    }

    /// Tries to verify more responses. Returns the number of states explored and, if it finds a violation, the event
    /// number and position of that response.
    fn advance(&mut self, states_max: u64) -> (u64, Option<(u32, u32)>) {
        let last = self.responses.len() - 1;
        let target = if self.violated { usize::midpoint(self.verified, last) } else { last };
        let (target_event, _) = self.responses[target];
        let items = self.subhistory.items(target_event, Alteration::None);
        let result = Search::run(&items, &self.subhistory, states_max, u32::MAX);

        let mut explored = result.explored;
        let mut violating = None;
        match result.outcome {
            SearchOutcome::Linearized => self.verified = target + 1,
            SearchOutcome::Impossible => violating = Some(self.responses[target]),
            SearchOutcome::Exhausted if self.concurrency > REPLAY_CONCURRENCY_MAX => {}
            SearchOutcome::Exhausted => {
                let (outcome, replay_states) = self.subhistory.replay(states_max / 4);
                explored += replay_states;
                match outcome {
                    ReplayOutcome::Linearizable => self.verified = last + 1,
                    ReplayOutcome::Violated(violation) => {
                        self.verified =
                            self.responses.iter().take_while(|&&(_, position)| position != violation.position).count();
                        violating = self.responses.get(self.verified).copied();
                    }
                    ReplayOutcome::Inconclusive => {}
                }
            }
        }

        self.violated |= violating.is_some();
        (explored, violating)
    }
}

/// Checks a whole history within about `states_max` states, none of which is larger than `state_words` 32-bit words.
///
/// Keys take turns with a growing allowance, so a hard key does not hide an obvious violation on another. Once there is
/// a violation, only the events before it are searched.
#[must_use]
pub fn decide<M: Model>(history: &History<M::Op, M::Ret>, states_max: u64, state_words: u64) -> Decision {
    let mut decision = Decision { explored: 0, unexplained: None, complete: false };
    if history.first() > 0 {
        return decision;
    }

    let keys = positions_by_key::<M>(history);
    let subhistories =
        keys.iter().map(|(key, positions)| Subhistory::<M> { history, initial_state: M::init(key), positions });
    let mut undecided: Vec<_> = subhistories.map(KeyProgress::new).collect();

    let mut budget = states_max;
    let mut states_per_operation = FIRST_STATES_PER_OPERATION;
    let mut violation_event = u32::MAX;
    while budget > 0 && !undecided.is_empty() {
        for key in &mut undecided {
            let state_cost = key.state_cost(state_words);
            let allowance = states_per_operation.saturating_mul(key.subhistory.positions.len() as u64);
            while budget > 0 && key.has_work_before(violation_event) {
                let verified_before = key.verified;
                let (explored, violating) = key.advance(allowance.min(budget.div_ceil(state_cost)));
                decision.explored += explored;
                budget = budget.saturating_sub(explored.max(1).saturating_mul(state_cost));

                if let Some((event, position)) = violating {
                    violation_event = event;
                    decision.unexplained = Some(position);
                } else if key.verified == verified_before {
                    break;
                }
            }
        }

        undecided.retain_mut(|key| key.has_work_before(violation_event));
        states_per_operation = states_per_operation.saturating_mul(4);
    }
    Decision { complete: undecided.is_empty(), ..decision }
}

/// Searches a history of one key for a linearization, with a budget as in [`decide`]. Returns the number of states
/// explored and, if a linearization was found, the positions of its operations in order.
#[must_use]
pub fn linearize<M: Model>(
    history: &History<M::Op, M::Ret>,
    states_max: u64,
    state_words: u64,
) -> (u64, Option<Vec<u32>>) {
    let positions: Vec<u32> = history.numbered().map(|(position, _)| position).collect();
    let Some(first) = history.get(0) else { return (0, positions.is_empty().then(Vec::new)) };
    let initial_state = M::init(&M::key(&first.op));
    let key = KeyProgress::new(Subhistory::<M> { history, initial_state, positions: &positions });

    let items = key.subhistory.items(u32::MAX, Alteration::None);
    let result = Search::run(&items, &key.subhistory, states_max / key.state_cost(state_words), u32::MAX);
    let order = result.order.iter().map(|&item| items[item as usize].position);
    (result.explored, (result.outcome == SearchOutcome::Linearized).then(|| order.collect()))
}
