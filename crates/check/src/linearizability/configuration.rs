//! The configurations of just-in-time linearization, and a set of them that prunes by subsumption.

use std::hash::Hash;

use sim::Map;

use super::sets::{COMPARISONS_MAX, fingerprint, is_subset};

/// A possible state of a key's object, with the pending operations that have taken effect. Operations are identified
/// by their positions in the history.
#[derive(Clone, Debug)]
pub(super) struct Configuration<S, R> {
    pub(super) state: S,
    /// The pending operations that have been linearized, ascending, each with the response that it must return.
    pub(super) linearized: Vec<(u32, R)>,
    /// The abandoned operations that have been linearized, ascending.
    pub(super) abandoned: Vec<u32>,
    /// The pending reads, each with the responses that it could return so far. A read needs no linearization point of
    /// its own: it may return any state that the object had while the read was pending.
    pub(super) reads: Vec<(u32, Vec<R>)>,
}

impl<S: Eq, R: Eq> Configuration<S, R> {
    pub(super) const fn new(state: S) -> Self {
        Self { state, linearized: Vec::new(), abandoned: Vec::new(), reads: Vec::new() }
    }

    /// Returns the number of operations that were linearized ahead of their own responses.
    pub(super) fn linearized_count(&self) -> usize {
        self.linearized.len() + self.abandoned.len()
    }

    /// Records that a pending operation has taken effect and must return `ret`.
    pub(super) fn mark_linearized(&mut self, position: u32, ret: R) {
        let index = self.linearized.partition_point(|&(other, _)| other < position);
        self.linearized.insert(index, (position, ret));
    }

    /// Returns whether this configuration allows every future that `other` allows.
    fn subsumes(&self, other: &Self) -> bool {
        self.state == other.state
            && self.linearized == other.linearized
            && is_subset(&self.abandoned, &other.abandoned)
            && self.reads.len() == other.reads.len()
            && self.reads.iter().zip(&other.reads).all(|((read, rets), (other_read, other_rets))| {
                read == other_read && rets.len() >= other_rets.len() && other_rets.iter().all(|ret| rets.contains(ret))
            })
    }
}

/// A set of configurations that rejects a new one if an earlier one subsumes it.
pub(super) struct ConfigurationSet<S, R> {
    pub(super) members: Vec<Configuration<S, R>>,
    /// Indices into `members`, by the fingerprint of `state` and `linearized`.
    buckets: Map<u128, Vec<u32>>,
}

impl<S: Eq + Hash, R: Eq + Hash> ConfigurationSet<S, R> {
    pub(super) const fn new() -> Self {
        Self { members: Vec::new(), buckets: Map::new() }
    }

    /// Adds a configuration and returns its index, or returns `None` if it is subsumed.
    pub(super) fn insert(&mut self, configuration: Configuration<S, R>) -> Option<usize> {
        let bucket = self.buckets.entry(fingerprint(&(&configuration.state, &configuration.linearized))).or_default();
        if bucket.iter().take(COMPARISONS_MAX).any(|&index| self.members[index as usize].subsumes(&configuration)) {
            return None;
        }

        let index = self.members.len();
        bucket.push(index as u32);
        self.members.push(configuration);
        Some(index)
    }
}
