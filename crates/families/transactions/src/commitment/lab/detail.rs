//! A node's state as JSON, for the inspector, scripts and tours.

use lab::prelude::*;

use crate::commitment::words::{decision_name, describe_parts, tx_name};
use crate::commitment::{Account, CoordinatorLog};

/// The `newest` transaction number and the `open` transactions. Each has its changes (`does`), its `outcome` (null until it is
/// decided), and the participants whose vote or acknowledgement is `missing`.
pub(super) fn coordinator(log: &CoordinatorLog, names: &Names) -> Value {
    let mut open = Map::new();
    for (&tx, record) in &log.records.open {
        let missing: Vec<&str> = log.missing.get(&tx).into_iter().flatten().map(|&node| names.of(node)).collect();
        let changes = describe_parts(&record.parts, names);
        let outcome = record.outcome.map(decision_name);
        open.insert(tx_name(tx), json!({"does": changes, "outcome": outcome, "missing": missing}));
    }
    json!({"newest": log.records.newest, "open": open})
}

/// The `balance`, the `prepared` transactions, and the `outcomes` that the participant remembers.
pub(super) fn participant(account: &Account) -> Value {
    let prepared: Vec<String> = account.prepared.keys().copied().map(tx_name).collect();
    let outcomes: Map<String, Value> =
        account.outcomes.iter().map(|(&tx, &commit)| (tx_name(tx), decision_name(commit).into())).collect();
    json!({"balance": account.balance, "prepared": prepared, "outcomes": outcomes})
}
