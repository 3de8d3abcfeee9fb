//! The difference between two versions of an account, which is how oracles learn what a participant has done.

use sim::NodeId;

use super::{Account, Tx};

/// The difference between an account and its earlier version.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Changes {
    /// The transactions that it is newly locked for.
    pub prepared: Vec<Tx>,
    /// New outcomes, and reversed ones.
    pub decided: Vec<(Tx, bool)>,
    /// The balance that follows from the earlier one and the new commits.
    pub balance_due: i64,
}

impl Changes {
    pub fn between(before: &Account, after: &Account, owner: NodeId) -> Self {
        // Both maps are sorted, so one pass finds what is new.
        let mut known = before.outcomes.iter().peekable();
        let mut decided = Vec::new();
        for outcome in after.outcomes.iter() {
            while known.next_if(|old| old.0 < outcome.0).is_some() {}
            if known.peek() != Some(&outcome) {
                decided.push((*outcome.0, *outcome.1));
            }
        }
        // The outcome of a very old transaction is forgotten as it is written. Only the balance shows which it was.
        let is_forgotten = |tx: &&Tx| !after.is_in_doubt(**tx) && !after.outcomes.contains_key(*tx);
        decided.extend(before.prepared.keys().filter(is_forgotten).map(|&tx| (tx, after.balance != before.balance)));
        let committed = decided.iter().filter(|(_, commit)| *commit);
        let moved: i64 = committed.filter_map(|(tx, _)| before.prepared.get(tx)?.get(&owner)).sum();
        let prepared = after.prepared.keys().copied().filter(|&tx| !before.is_in_doubt(tx)).collect();
        Self { prepared, decided, balance_due: before.balance + moved }
    }
}

#[cfg(test)]
mod tests {
    use sim::Map;

    use super::super::Parts;
    use super::*;

    const N2: NodeId = NodeId(1);

    fn account(balance: i64, prepared: &[Tx], outcomes: &[(Tx, bool)]) -> Account {
        let prepared: Map<Tx, Parts> = prepared.iter().map(|&tx| (tx, Parts::from([(N2, -5)]))).collect();
        Account { balance, prepared, outcomes: outcomes.iter().copied().collect(), forgotten: 0 }
    }

    #[test]
    fn new_locks_and_new_or_reversed_outcomes_are_found() {
        let before = account(100, &[4], &[(1, true), (2, true), (3, true)]);
        let after = account(95, &[6], &[(2, true), (3, false), (4, true), (5, false)]);
        let decided = vec![(3, false), (4, true), (5, false)];
        assert_eq!(Changes::between(&before, &after, N2), Changes { prepared: vec![6], decided, balance_due: 95 });
    }

    #[test]
    fn the_balance_shows_an_outcome_that_is_forgotten_at_once() {
        for (balance, commit) in [(95, true), (100, false)] {
            let changes = Changes::between(&account(100, &[1], &[]), &account(balance, &[], &[]), N2);
            assert_eq!((changes.decided, changes.balance_due), (vec![(1, commit)], balance));
        }
    }
}
