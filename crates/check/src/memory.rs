//! Checks reads and writes of a shared memory for sequential and causal consistency.
//!
//! Both checks take a small, complete history. Written values must be unique, so that each read identifies its write.
//!
//! - *Sequential*: some total order of the operations explains every read and preserves each client's program order. It
//!   need not respect real time (Lamport, "How to make a multiprocessor computer that correctly executes multiprocess
//!   programs", 1979).
//! - *Causal*: no read returns a value that was overwritten in its causal past (Ahamad et al., "Causal memory", 1995;
//!   checked with the patterns of Bouajjani, Enea, Guerraoui, Hamza, "On verifying causal consistency", POPL 2017,
//!   table 2).
//!
//! ```
//! use check::memory::{Access, Operation, causal, sequential};
//! use sim::NodeId;
//! # extern crate netsplit_check as check;
//!
//! let (x, y) = (1, 2);
//! let op = |client, key, access| Operation { client: NodeId(client), key, access };
//! // Each client writes, and then misses the other's write.
//! let history = [
//!     op(1, x, Access::Write(1)),
//!     op(2, y, Access::Write(2)),
//!     op(1, y, Access::Read(None)),
//!     op(2, x, Access::Read(None)),
//! ];
//! assert_eq!((sequential(&history), causal(&history)), (Some(false), None));
//! ```

use std::collections::{BTreeMap, BTreeSet};

use sim::{Map, NodeId};

use crate::names::Names;
use crate::verdict::Property;

/// Sequential consistency, as checked by [`sequential`].
pub const SEQUENTIAL: Property = Property::always(
    "sequential-consistency",
    "Sequential Consistency",
    "Some order of all operations explains what clients read, and keeps the order of each client",
);

/// Causal consistency, as checked by [`causal`].
pub const CAUSAL: Property = Property::always(
    "causal-consistency",
    "Causal Consistency",
    "Whoever sees a write also sees whatever it builds on",
);

/// The maximum number of operations that [`causal`] accepts.
pub const OPERATIONS_MAX: usize = 64;
/// The number of states after which [`sequential`] gives up.
pub(crate) const STATES_MAX: usize = 10_000;

/// A read or a write of one key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// A write of a unique value.
    Write(i64),
    /// A read and its result, which is `None` for an empty key.
    Read(Option<i64>),
}

impl Access {
    /// Returns the value that a read returned, or `None` for a write or a read of an empty key.
    const fn value_read(self) -> Option<i64> {
        match self {
            Self::Read(value) => value,
            Self::Write(_) => None,
        }
    }
}

/// An operation in a history. Each client's operations must appear in program order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operation {
    /// The client that issued the operation.
    pub client: NodeId,
    /// The key.
    pub key: u64,
    /// The read or write, as the client observed it.
    pub access: Access,
}

/// Evidence that a history is not causally consistent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Witness {
    /// The index of the offending read.
    pub read: usize,
    /// The index of a write that the read missed, or `None` if the read returned a value that had not been written.
    pub hidden: Option<usize>,
}

impl Witness {
    /// Describes the violation, using `value` to format a key and its value.
    #[must_use]
    pub fn words(&self, history: &[Operation], names: &Names, value: impl Fn(u64, Option<i64>) -> String) -> String {
        let Operation { client, key, access } = history[self.read];
        let client = names.of(client);
        let read = value(key, access.value_read());

        match self.hidden.map(|hidden| history[hidden]) {
            Some(Operation { client: writer, access: Access::Write(newer), .. }) => {
                let writer = names.of(writer);
                let newer = value(key, Some(newer));
                format!("{client} reads {read}, but has seen something that came after {writer} had written {newer}")
            }
            _ => format!("{client} reads {read}, which nobody had written before"),
        }
    }
}

/// Returns whether the history is sequentially consistent, or `None` if the search exceeds its budget.
#[must_use]
pub fn sequential(history: &[Operation]) -> Option<bool> {
    let mut programs: Map<NodeId, Vec<Operation>> = Map::new();
    for operation in history {
        programs.entry(operation.client).or_default().push(*operation);
    }
    let programs: Vec<Vec<Operation>> = programs.into_values().collect();

    // A depth-first search. A state is each client's position in its program, and the contents of the memory.
    let mut visited = BTreeSet::new();
    let mut stack = vec![(vec![0; programs.len()], BTreeMap::new())];
    while let Some((mut cursors, memory)) = stack.pop() {
        // A read that matches the memory changes nothing, so it can run at once.
        for (cursor, operations) in cursors.iter_mut().zip(&programs) {
            while let Some(Operation { key, access: Access::Read(value), .. }) = operations.get(*cursor)
                && memory.get(key) == value.as_ref()
            {
                *cursor += 1;
            }
        }

        if cursors.iter().zip(&programs).all(|(cursor, operations)| *cursor == operations.len()) {
            return Some(true);
        }
        if visited.len() >= STATES_MAX {
            return None;
        }

        if visited.insert((cursors.clone(), memory.clone())) {
            for (client, operations) in programs.iter().enumerate() {
                if let Some(&Operation { key, access: Access::Write(value), .. }) = operations.get(cursors[client]) {
                    let mut next_cursors = cursors.clone();
                    let mut next_memory = memory.clone();
                    next_cursors[client] += 1;
                    next_memory.insert(key, value);
                    stack.push((next_cursors, next_memory));
                }
            }
        }
    }
    Some(false)
}

/// Returns a read that contradicts its causal past, or `None` if the history is causally consistent.
///
/// # Panics
///
/// If there are more than [`OPERATIONS_MAX`] operations.
#[must_use]
pub fn causal(history: &[Operation]) -> Option<Witness> {
    assert!(history.len() <= OPERATIONS_MAX, "expected at most {OPERATIONS_MAX} operations, found {}", history.len());
    let find_write = |key, value| {
        history.iter().position(|operation| operation.key == key && operation.access == Access::Write(value))
    };

    // The causal past of each operation, as a bit set. It starts with program order and the reads-from relation.
    let mut past = vec![0_u64; history.len()];
    for (index, operation) in history.iter().enumerate() {
        if let Some(previous) = history[..index].iter().rposition(|other| other.client == operation.client) {
            past[index] |= 1 << previous;
        }
        if let Some(value) = operation.access.value_read() {
            match find_write(operation.key, value) {
                Some(write) => past[index] |= 1 << write,
                None => return Some(Witness { read: index, hidden: None }),
            }
        }
    }

    // Take the transitive closure.
    for via in 0..history.len() {
        for index in 0..history.len() {
            if past[index] >> via & 1 == 1 {
                past[index] |= past[via];
            }
        }
    }
    let precedes = |first: usize, second: usize| past[second] >> first & 1 == 1;
    let reads = || history.iter().enumerate().filter(|(_, operation)| matches!(operation.access, Access::Read(_)));

    // A read in its own causal past lies on a cycle.
    if let Some((read, _)) = reads().find(|(read, _)| precedes(*read, *read)) {
        return Some(Witness { read, hidden: None });
    }

    // Look for a read whose value was overwritten in its causal past.
    reads().find_map(|(read, operation)| {
        let source = operation.access.value_read().and_then(|value| find_write(operation.key, value));
        let overwrite = (0..history.len()).find(|&other| {
            let writes_key = history[other].key == operation.key && matches!(history[other].access, Access::Write(_));
            writes_key && precedes(other, read) && source.is_none_or(|source| precedes(source, other))
        })?;
        Some(Witness { read, hidden: Some(overwrite) })
    })
}

#[cfg(test)]
mod tests {
    use sim::random::{Domain, Stream};

    use super::Access::{Read, Write};
    use super::*;

    const X: u64 = 1;
    const Y: u64 = 2;

    /// Builds a history from triples of client, key and access.
    fn history(operations: &[(u32, u64, Access)]) -> Vec<Operation> {
        operations.iter().map(|&(client, key, access)| Operation { client: NodeId(client), key, access }).collect()
    }

    /// Returns whether a history is sequentially consistent, and whether it is causally consistent.
    fn sequential_and_causal(operations: &[(u32, u64, Access)]) -> (bool, bool) {
        let history = history(operations);
        (sequential(&history).unwrap(), causal(&history).is_none())
    }

    #[test]
    fn a_stale_read_is_sequential_but_a_non_monotonic_read_is_not() {
        // Only each client's program order matters, not real time.
        assert_eq!(sequential_and_causal(&[(1, X, Write(1)), (2, X, Read(None)), (2, X, Read(Some(1)))]), (true, true));
        assert_eq!(
            sequential_and_causal(&[(1, X, Write(1)), (2, X, Read(Some(1))), (2, X, Read(None))]),
            (false, false)
        );
    }

    #[test]
    fn two_readers_may_see_two_writes_in_different_orders_and_still_be_causal() {
        // "Independent reads of independent writes".
        let writes = [(1, X, Write(1)), (2, Y, Write(2))];
        let reads = |first, second| [(3, X, Read(Some(1))), (3, Y, first), (4, Y, Read(Some(2))), (4, X, second)];

        assert_eq!(sequential_and_causal(&[&writes[..], &reads(Read(None), Read(None))].concat()), (false, true));
        assert_eq!(sequential_and_causal(&[&writes[..], &reads(Read(None), Read(Some(1)))].concat()), (true, true));
    }

    #[test]
    fn seeing_a_reply_without_its_post_is_not_causal() {
        let thread = [(1, X, Write(1)), (2, X, Read(Some(1))), (2, Y, Write(2)), (3, Y, Read(Some(2)))];
        assert_eq!(sequential_and_causal(&[&thread[..], &[(3, X, Read(Some(1)))]].concat()), (true, true));

        let violating = history(&[&thread[..], &[(3, X, Read(None))]].concat());
        let witness = causal(&violating).unwrap();
        assert_eq!(witness, Witness { read: 4, hidden: Some(0) });

        let value =
            |key, value: Option<i64>| value.map_or_else(|| format!("no k{key}"), |value| format!("k{key}={value}"));
        let reason = witness.words(&violating, &Names::servers(4), value);
        assert_eq!(reason, "n4 reads no k1, but has seen something that came after n2 had written k1=1");
    }

    #[test]
    fn reading_an_unwritten_or_causally_later_value_is_a_violation() {
        assert_eq!(causal(&history(&[(1, X, Read(Some(7)))])), Some(Witness { read: 0, hidden: None }));

        let cycle = [(1, X, Read(Some(1))), (1, Y, Write(2)), (2, Y, Read(Some(2))), (2, X, Write(1))];
        assert_eq!(sequential_and_causal(&cycle), (false, false));
    }

    /// The history of a single memory is sequentially consistent, and therefore causal. With one read changed, the
    /// history is often no longer sequentially consistent.
    #[test]
    fn histories_of_a_single_memory_are_accepted_and_many_altered_ones_rejected() {
        let mut rejected = 0;
        for seed in 0..300 {
            let mut stream = Stream::new(seed, Domain::Workload, 0);
            let mut memory = Map::new();
            let mut operations = Vec::new();
            for value in 0..14 {
                let client = stream.range(1, 3) as u32;
                let key = stream.range(1, 2);
                let access = if stream.range(0, 1) == 0 {
                    memory.insert(key, value);
                    Write(value)
                } else {
                    Read(memory.get(&key).copied())
                };
                operations.push((client, key, access));
            }
            assert_eq!(sequential_and_causal(&operations), (true, true), "{operations:?}");

            if let Some((_, _, last_read)) =
                operations.iter_mut().rev().find(|(_, _, access)| matches!(access, Read(Some(_))))
            {
                *last_read = Read(None);
                let (sequential, causal) = sequential_and_causal(&operations);
                assert!(causal || !sequential, "{operations:?}");
                rejected += u32::from(!sequential);
            }
        }

        assert!(rejected > 100, "{rejected}");
    }
}
