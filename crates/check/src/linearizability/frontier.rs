//! Tracks the possible configurations of one key's object, breadth first (Lowe's just-in-time linearization).

use std::collections::VecDeque;

use sim::Map;

use super::configuration::{Configuration, ConfigurationSet};
use super::search::{Search, SearchOutcome};
use super::sets::with_member;
use super::subhistory::{Alteration, Item, Subhistory};
use super::{Limits, Model};

/// The maximum number of valid responses that a witness lists.
const POSSIBLE_MAX: usize = 4;
/// The maximum number of distinct responses that a configuration keeps for one pending read.
const READ_RESPONSES_MAX: usize = 32;
/// The maximum number of abandoned operations that are tracked per key because they may still take effect.
const ABANDONED_MAX: usize = 64;

/// An operation that may still take effect.
#[derive(Clone, Debug)]
pub(super) struct Pending<Op> {
    position: u32,
    op: Op,
    abandoned: bool,
}

/// A point at which a key had no pending operations and only one possible state.
#[derive(Clone, Debug)]
pub(super) struct Checkpoint<S> {
    /// All operations invoked before this event had finished.
    pub(super) event: u32,
    pub(super) state: S,
}

/// The checker's state for one key: the configurations that are consistent with its history so far.
pub(super) struct Frontier<M: Model> {
    /// Sorted by [`Configuration::linearized_count`]. Empty once no configuration is consistent with the responses.
    pub(super) configurations: Vec<Configuration<M::State, M::Ret>>,
    /// The operations that may still take effect, in invocation order.
    pub(super) pending: Vec<Pending<M::Op>>,
    /// Whether `configurations` subsumes all possible ones. Otherwise it is a subset: any member proves that the
    /// history is linearizable, but an empty list proves nothing.
    pub(super) exact: bool,
    /// Whether the key can no longer be checked.
    pub(super) unknown: bool,
    /// The number of states explored.
    pub(super) explored: u64,
    /// The number of searches of the key's whole history.
    pub(super) searches: u32,
    /// The starting point of a search of the whole history, or `None` if the retained history has no checkpoint before
    /// this epoch.
    checkpoint: Option<Checkpoint<M::State>>,
    /// The first checkpoint of the current epoch, which replaces `checkpoint` when earlier operations are discarded.
    next_checkpoint: Option<Checkpoint<M::State>>,
}

impl<M: Model> Clone for Frontier<M> {
    fn clone(&self) -> Self {
        Self {
            configurations: self.configurations.clone(),
            pending: self.pending.clone(),
            checkpoint: self.checkpoint.clone(),
            next_checkpoint: self.next_checkpoint.clone(),
            ..*self
        }
    }
}

impl<M: Model> Frontier<M> {
    pub(super) fn new(state: M::State) -> Self {
        let checkpoint = Some(Checkpoint { event: 0, state: state.clone() });
        Self {
            configurations: vec![Configuration::new(state)],
            pending: Vec::new(),
            exact: true,
            unknown: false,
            explored: 0,
            searches: 0,
            checkpoint,
            next_checkpoint: None,
        }
    }

    /// Records the epoch's first checkpoint, provided that no operation is pending and only one state is possible.
    pub(super) fn try_checkpoint(&mut self, next_event: u32) {
        if self.next_checkpoint.is_none()
            && self.exact
            && self.pending.is_empty()
            && let [only] = self.configurations.as_slice()
        {
            self.next_checkpoint = Some(Checkpoint { event: next_event, state: only.state.clone() });
        }
    }

    /// Returns the earliest checkpoint after which the key's history is fully retained.
    pub(super) fn earliest_checkpoint(&self) -> Option<Checkpoint<M::State>> {
        self.checkpoint.as_ref().or(self.next_checkpoint.as_ref()).cloned()
    }

    /// Ends the first epoch. No operations are discarded yet, so a search can still start from the initial state.
    pub(super) fn end_first_epoch(&mut self) {
        self.next_checkpoint = None;
    }

    /// Ends a later epoch. The operations invoked before it are about to be discarded, so the checkpoint moves forward.
    pub(super) fn end_epoch(&mut self, next_event: u32) {
        self.try_checkpoint(next_event);
        self.checkpoint = self.next_checkpoint.take();
    }

    /// Records an invocation.
    pub(super) fn invoke(&mut self, position: u32, op: &M::Op) {
        if M::reads_only(op) {
            for configuration in &mut self.configurations {
                self.explored += 1;
                configuration.reads.push((position, vec![M::step(&configuration.state, op).1]));
            }
        }
        self.pending.push(Pending { position, op: op.clone(), abandoned: false });
    }

    /// Records that an operation will get no response, and merges the configurations that become redundant.
    pub(super) fn abandon(&mut self, position: u32) {
        let Some(index) = self.pending.iter().position(|pending| pending.position == position) else { return };

        if M::reads_only(&self.pending[index].op) {
            self.pending.remove(index);
            for configuration in &mut self.configurations {
                configuration.reads.retain(|&(read, _)| read != position);
            }
        } else {
            self.pending[index].abandoned = true;
            for configuration in &mut self.configurations {
                let count_before = configuration.linearized.len();
                configuration.linearized.retain(|&(other, _)| other != position);
                if configuration.linearized.len() < count_before {
                    configuration.abandoned = with_member(&configuration.abandoned, position);
                }
            }
            self.prune_abandoned();
        }

        let configurations = std::mem::take(&mut self.configurations);
        self.set_configurations(configurations, usize::MAX);
    }

    /// Stops tracking the abandoned operations that have taken effect in every configuration, and the oldest ones
    /// beyond [`ABANDONED_MAX`]. Abandoned operations never expire otherwise, because they may take effect at any later
    /// time.
    fn prune_abandoned(&mut self) {
        let mut abandoned_count = self.pending.iter().filter(|pending| pending.abandoned).count();
        let mut index = 0;
        while index < self.pending.len() {
            let Pending { position, abandoned, .. } = self.pending[index];
            let settled = abandoned
                && self
                    .configurations
                    .iter()
                    .all(|configuration| configuration.abandoned.binary_search(&position).is_ok());
            let over_limit = abandoned && abandoned_count > ABANDONED_MAX;

            if settled || over_limit {
                self.exact &= settled;
                abandoned_count -= 1;
                self.pending.remove(index);
                for configuration in &mut self.configurations {
                    configuration.abandoned.retain(|&other| other != position);
                }
            } else {
                index += 1;
            }
        }
    }

    /// Drops subsumed configurations and keeps at most `limit` of the rest, preferring those with the fewest linearized
    /// operations.
    fn set_configurations(&mut self, configurations: Vec<Configuration<M::State, M::Ret>>, limit: usize) {
        let mut by_count: Map<usize, Vec<_>> = Map::new();
        for configuration in configurations {
            by_count.entry(configuration.linearized_count()).or_default().push(configuration);
        }

        let mut kept = ConfigurationSet::new();
        for configuration in by_count.into_values().flatten() {
            kept.insert(configuration);
        }

        self.exact &= kept.members.len() <= limit;
        self.configurations = kept.members;
        self.configurations.truncate(limit);
    }

    /// Records a response. Keeps the configurations that agree with it, linearizing pending operations as needed.
    ///
    /// If no configuration is left, returns all responses that would have been valid, provided that they are few and
    /// known.
    pub(super) fn respond(&mut self, position: u32, ret: &M::Ret, limits: Limits) -> Option<Vec<M::Ret>> {
        let Some(index) = self.pending.iter().position(|pending| pending.position == position) else {
            unreachable!("the operation is pending in the history");
        };
        let op = self.pending.remove(index).op;
        let reads_only = M::reads_only(&op);

        // Accept the configurations that already produced this response. Expand those that still could.
        let mut possible = Vec::new();
        let mut accepted = ConfigurationSet::new();
        let mut to_expand = ConfigurationSet::new();
        for mut configuration in std::mem::take(&mut self.configurations) {
            let linearized_index = configuration.linearized.iter().position(|&(other, _)| other == position);
            let read_index = configuration.reads.iter().position(|&(read, _)| read == position);
            let rets = match (linearized_index, read_index) {
                (Some(index), _) => vec![configuration.linearized.remove(index).1],
                (None, Some(index)) => configuration.reads.remove(index).1,
                (None, None) => Vec::new(),
            };

            let agrees = rets.iter().any(|expected| M::same(expected, ret));
            add_possible(&mut possible, rets);
            if agrees {
                accepted.insert(configuration);
            } else if linearized_index.is_none() {
                to_expand.insert(configuration);
            }
        }

        // A breadth-first search finds the configurations with the fewest linearized operations first. The budget
        // also bounds the length of the queue.
        let configurations_max = limits.configurations_max.max(1) as usize;
        let explored_max = self.explored.saturating_add(limits.states_max);
        let mut queue: VecDeque<(usize, u32)> = (0..to_expand.members.len()).map(|member| (member, 0)).collect();
        let mut current_depth = 0;
        while let Some((member, depth)) = queue.pop_front() {
            // Once there are enough configurations, do not search any deeper.
            if self.explored >= explored_max || (depth > current_depth && accepted.members.len() >= configurations_max)
            {
                self.exact = false;
                break;
            }
            current_depth = depth;

            // Linearize the responding operation now.
            if !reads_only {
                self.explored += 1;
                let (state, expected) = M::step(&to_expand.members[member].state, &op);
                let agrees = M::same(&expected, ret);
                add_possible(&mut possible, vec![expected]);
                if agrees {
                    let mut next = Configuration { state, ..to_expand.members[member].clone() };
                    self.update_reads(&mut next);
                    accepted.insert(next);
                }
            }

            // Or linearize another pending operation before it.
            for index in 0..self.pending.len() {
                let Some(next) = self.linearize(&to_expand.members[member], index) else { continue };
                if reads_only {
                    self.explored += 1;
                    let expected = M::step(&next.state, &op).1;
                    let agrees = M::same(&expected, ret);
                    add_possible(&mut possible, vec![expected]);
                    if agrees {
                        accepted.insert(next);
                        continue;
                    }
                }
                if let Some(member) = to_expand.insert(next) {
                    queue.push_back((member, depth + 1));
                }
            }
        }

        self.set_configurations(accepted.members, configurations_max);
        self.prune_abandoned();

        let can_list = self.exact && self.configurations.is_empty() && possible.len() <= POSSIBLE_MAX;
        can_list.then_some(possible)
    }

    /// Returns the configuration after linearizing `self.pending[index]`, or `None` if that operation is a read, is
    /// already linearized, or cannot make a difference.
    fn linearize(
        &mut self,
        from: &Configuration<M::State, M::Ret>,
        index: usize,
    ) -> Option<Configuration<M::State, M::Ret>> {
        let Pending { position, ref op, abandoned } = self.pending[index];
        let is_linearized = from.linearized.iter().any(|&(other, _)| other == position);
        if is_linearized || from.abandoned.binary_search(&position).is_ok() || M::reads_only(op) {
            return None;
        }

        self.explored += 1;
        let (state, expected) = M::step(&from.state, op);
        // An operation with neither a response nor an effect is unobservable.
        if abandoned && state == from.state {
            return None;
        }

        let mut next = Configuration { state, ..from.clone() };
        if abandoned {
            next.abandoned = with_member(&next.abandoned, position);
        } else {
            next.mark_linearized(position, expected);
        }
        self.update_reads(&mut next);
        Some(next)
    }

    /// Lets each pending read observe a configuration's new state.
    fn update_reads(&mut self, configuration: &mut Configuration<M::State, M::Ret>) {
        for (read, rets) in &mut configuration.reads {
            let Some(pending) = self.pending.iter().find(|pending| pending.position == *read) else { continue };
            self.explored += 1;
            let ret = M::step(&configuration.state, &pending.op).1;
            if rets.contains(&ret) {
                continue;
            }

            if rets.len() >= READ_RESPONSES_MAX {
                rets.remove(0);
                self.exact = false;
            }
            rets.push(ret);
        }
    }

    /// Searches the key's retained history for a linearization. If one is found, the frontier is rebuilt from it.
    pub(super) fn search(&mut self, subhistory: &Subhistory<'_, M>, states_max: u64) -> SearchOutcome {
        let items = subhistory.items(u32::MAX, Alteration::None);
        let result = Search::run(&items, subhistory, states_max, u32::MAX);
        self.explored += result.explored;
        if result.outcome == SearchOutcome::Linearized {
            self.restart(subhistory, &items, &result.order);
        }
        result.outcome
    }

    /// Rebuilds the frontier from one linearization of the history so far. There may be other linearizations, so the
    /// new frontier is not exact.
    fn restart(&mut self, subhistory: &Subhistory<'_, M>, items: &[Item<'_, M>], order: &[u32]) {
        let reads: Vec<(u32, u32)> = (self.pending.iter())
            .filter(|pending| M::reads_only(&pending.op))
            .map(|pending| (pending.position, subhistory.operation(pending.position).asked_event))
            .collect();
        let mut configuration = Configuration::new(subhistory.initial_state.clone());
        configuration.reads = reads.iter().map(|&(read, _)| (read, Vec::new())).collect();
        self.update_reads(&mut configuration);

        for &item in order {
            let Item { position, op, ret, response_event, .. } = items[item as usize];
            let (state, expected) = M::step(&configuration.state, op);
            self.explored += 1;
            configuration.state = state;

            if ret.is_none() {
                match self.pending.iter().find(|pending| pending.position == position) {
                    Some(pending) if pending.abandoned => {
                        configuration.abandoned = with_member(&configuration.abandoned, position);
                    }
                    Some(_) => configuration.mark_linearized(position, expected),
                    // The operation was pruned, so it cannot be linearized a second time.
                    None => {}
                }
            }

            // A read that was invoked after this response cannot return an earlier state.
            for ((_, invocation_event), (_, rets)) in reads.iter().zip(&mut configuration.reads) {
                if response_event < *invocation_event {
                    rets.clear();
                }
            }
            self.update_reads(&mut configuration);
        }

        self.exact = false;
        self.configurations = vec![configuration];
    }
}

/// Adds the new responses among `rets` to `possible`. The list stops growing one past [`POSSIBLE_MAX`], which marks it
/// as too long to report.
fn add_possible<R: Eq>(possible: &mut Vec<R>, rets: Vec<R>) {
    for ret in rets {
        if possible.len() <= POSSIBLE_MAX && !possible.contains(&ret) {
            possible.push(ret);
        }
    }
}
