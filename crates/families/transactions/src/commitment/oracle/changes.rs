//! Compares two versions of an account to find out what its participant did in between.

use sim::NodeId;

use crate::commitment::{Account, Tx};

/// A decision in a participant's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LoggedDecision {
    pub tx: Tx,
    pub commit: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Changes {
    /// The newly prepared transactions.
    pub prepared: Vec<Tx>,
    /// New and reversed decisions.
    pub decided: Vec<LoggedDecision>,
    /// The earlier balance plus the effect of the new commits.
    pub expected_balance: i64,
}

impl Changes {
    pub fn between(before: &Account, after: &Account, owner: NodeId) -> Self {
        let prepared = after.prepared.keys().copied().filter(|&tx| !before.is_in_doubt(tx)).collect();
        let decided = new_decisions(before, after);
        let commits = decided.iter().filter(|decision| decision.commit);
        let moved: i64 = commits.filter_map(|decision| before.prepared.get(&decision.tx)?.get(&owner)).sum();
        Self { prepared, decided, expected_balance: before.balance + moved }
    }
}

fn new_decisions(before: &Account, after: &Account) -> Vec<LoggedDecision> {
    let mut decided = Vec::new();
    // Both maps are sorted, so one pass finds the differences.
    let mut known = before.outcomes.iter().peekable();
    for (&tx, &commit) in &after.outcomes {
        while known.next_if(|&(&known_tx, _)| known_tx < tx).is_some() {}
        if known.peek() != Some(&(&tx, &commit)) {
            decided.push(LoggedDecision { tx, commit });
        }
    }
    // The decision on a very old transaction is forgotten in the same write. Only the balance shows which it was.
    for &tx in before.prepared.keys() {
        if !after.is_in_doubt(tx) && !after.outcomes.contains_key(&tx) {
            decided.push(LoggedDecision { tx, commit: after.balance != before.balance });
        }
    }
    decided
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::commitment::Parts;

    const N2: NodeId = NodeId(1);

    fn account(balance: i64, prepared: &[Tx], outcomes: &[(Tx, bool)]) -> Account {
        let prepared = prepared.iter().map(|&tx| (tx, Parts::from([(N2, -5)]))).collect();
        Account { balance, prepared, outcomes: outcomes.iter().copied().collect(), forgotten: 0 }
    }

    #[test]
    fn finds_new_locks_and_new_or_reversed_decisions() {
        let before = account(100, &[4], &[(1, true), (2, true), (3, true)]);
        let after = account(95, &[6], &[(2, true), (3, false), (4, true), (5, false)]);
        let decided = [(3, false), (4, true), (5, false)].map(|(tx, commit)| LoggedDecision { tx, commit }).into();
        assert_eq!(Changes::between(&before, &after, N2), Changes { prepared: vec![6], decided, expected_balance: 95 });
    }

    #[test]
    fn the_balance_reveals_a_decision_that_is_forgotten_at_once() {
        for (balance, commit) in [(95, true), (100, false)] {
            let changes = Changes::between(&account(100, &[1], &[]), &account(balance, &[], &[]), N2);
            assert_eq!(changes.decided, [LoggedDecision { tx: 1, commit }]);
            assert_eq!(changes.expected_balance, balance);
        }
    }
}
