//! Moves the keys in use on as operations accumulate, which keeps each key's history short.

use histories::Workload;

use crate::history::History;
use crate::settings::Test;

/// The number of `lin-kv` operations per key. It bounds the cost of the linearizability search.
const REGISTER_OPS: u64 = 100;
/// The number of operations that one with an unknown outcome counts as, because it costs the search far more.
const REGISTER_UNKNOWN_WEIGHT: u64 = 10;

/// Returns the lowest key in use after a history. It follows the operations and not the clock, so that those of slow nodes still
/// meet on the same keys.
pub(crate) fn first_key(test: &Test, history: &History) -> u64 {
    let operations = history.ops.len() as u64;
    match test.workload {
        Workload::LinKv => {
            let unknown: u64 = history.stats.values().map(|stats| stats.info).sum();
            (operations + (REGISTER_UNKNOWN_WEIGHT - 1) * unknown) / REGISTER_OPS
        }
        // Half of the operations are sends.
        Workload::Kafka => operations / (2 * test.writes_per_key).max(1),
        // A transaction has (1 + length) / 2 steps on average, and half of them write.
        Workload::TxnRwRegister | Workload::TxnListAppend => {
            operations / (4 * test.writes_per_key).div_ceil(1 + test.txn_length_max).max(1)
        }
        _ => 0,
    }
}
