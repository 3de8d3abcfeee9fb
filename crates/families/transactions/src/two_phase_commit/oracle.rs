//! What two-phase commit promises besides atomic commitment, and what it cannot: that nobody waits for ever.

use std::ops::Deref;

use check::{At, Names, Oracle, Property, Verdict};
use sim::{NodeId, Observer, Record, World};

use super::Node;
use crate::commitment::{
    ATOMIC_COMMITMENT, COMMIT_NEEDS_ALL, COORDINATOR, EXACT_BALANCES, LEARNED_FROM_PEER, Note, Recovery, STRICTNESS,
    TERMINATION, Tx, Witness, linked, teller,
};

/// Whoever has voted yes decides only as he is told.
const NEVER_ALONE: Property =
    Property::always("never-alone", "No Unilateral Decision", "Nobody decides alone after a yes");

/// Everybody has voted yes, the coordinator is gone, and nobody may move (Skeen 1981).
const BLOCKED: Property = Property::sometimes("blocked", "Blocking", "All voted yes, and nobody may move");

/// What is checked, in the order in which people read it.
const PROPERTIES: [Property; 8] = [
    ATOMIC_COMMITMENT,
    COMMIT_NEEDS_ALL,
    NEVER_ALONE,
    STRICTNESS,
    EXACT_BALANCES,
    TERMINATION,
    BLOCKED,
    LEARNED_FROM_PEER,
];

/// All oracles of two-phase commit.
#[derive(Clone, Debug)]
pub(crate) struct TwoPhaseOracle(Witness);

impl TwoPhaseOracle {
    /// The oracles, before the first step.
    pub fn new(names: Names) -> Self {
        Self(Witness::new(&PROPERTIES, names, Recovery::Coordinator))
    }

    /// A participant decides; `told` is who has told it that very outcome in this step.
    fn decided(&mut self, at: At, node: NodeId, (tx, commit): (Tx, bool), told: Option<NodeId>) {
        if told.is_none() && self.has_voted_yes(tx, node) {
            self.0.board.violate(&NEVER_ALONE, at, |names| {
                let what = if commit { "commits" } else { "aborts" };
                format!("{} has voted yes to T{tx} and {what} it, which nobody has told it", names.of(node))
            });
        }
    }

    /// A participant says that it is blocked; `gone` is whether the coordinator cannot be reached.
    fn blocked(&mut self, at: At, tx: Tx, gone: bool) {
        let Witness { said, board, .. } = &mut self.0;
        let Some(said) = said.get(&tx) else { return };
        let all_yes = said.parts.keys().all(|part| said.has_voted_yes(*part));
        if gone && all_yes && said.decided.is_empty() {
            board.see(&BLOCKED, at, |names| {
                let all = names.list(said.parts.keys());
                format!("{all} have voted yes to T{tx}, {} is gone, and nobody may move", names.of(COORDINATOR))
            });
        }
    }
}

impl Deref for TwoPhaseOracle {
    type Target = Witness;

    fn deref(&self) -> &Witness {
        &self.0
    }
}

impl Observer<Node> for TwoPhaseOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (at, decided) = (At::of(record), self.0.observe(record, world));
        let Some(node) = record.event.node() else { return };
        for outcome in decided {
            self.decided(at, node, outcome, teller(record, outcome));
        }
        for note in record.notes() {
            if let Note::Blocked { tx } = note {
                self.blocked(at, *tx, !linked(world, node, COORDINATOR));
            }
        }
    }
}

impl Oracle<Node> for TwoPhaseOracle {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        self.0.verdicts(now_us)
    }

    fn violated(&self) -> bool {
        self.board.violated()
    }

    fn suspension(&self, property: &Property) -> Option<&'static str> {
        self.board.suspension(property)
    }
}

#[cfg(test)]
mod traces {
    use check::Status;
    use check::testing::at;

    use super::*;
    use crate::commitment::{Msg, Parts};

    const N2: NodeId = NodeId(1);
    const N3: NodeId = NodeId(2);

    /// n1 has asked n2 and n3 about T1, and these have voted.
    fn voted(votes: &[(NodeId, bool)]) -> TwoPhaseOracle {
        let mut oracle = TwoPhaseOracle::new(Names::servers(3));
        let parts = Parts::from([(N2, -5), (N3, 5)]);
        oracle.0.hear(at(1), COORDINATOR, &Msg::Prepare { tx: 1, parts });
        votes.iter().for_each(|&(node, yes)| oracle.0.hear(at(2), node, &Msg::Vote { tx: 1, yes }));
        oracle
    }

    #[test]
    fn a_decision_of_ones_own_after_a_yes_is_rejected() {
        for (vote, told, status_then) in
            [(true, None, Status::Violated), (true, Some(N3), Status::Holds), (false, None, Status::Holds)]
        {
            let mut oracle = voted(&[(N2, vote)]);
            oracle.decided(at(3), N2, (1, false), told);
            assert_eq!(oracle.board.status(&NEVER_ALONE, 4), status_then);
        }
    }

    #[test]
    fn blocked_is_only_who_cannot_know() {
        let all = [(N2, true), (N3, true)];
        for (votes, gone, seen) in
            [(&all[..], true, Status::Met), (&all[..1], true, Status::Unseen), (&all[..], false, Status::Unseen)]
        {
            let mut oracle = voted(votes);
            oracle.blocked(at(3), 1, gone);
            assert_eq!(oracle.board.status(&BLOCKED, 4), seen);
        }
        let mut oracle = voted(&all);
        oracle.0.hear(at(3), COORDINATOR, &Msg::Decision { tx: 1, commit: true });
        oracle.blocked(at(4), 1, true);
        assert_eq!(oracle.board.status(&BLOCKED, 5), Status::Unseen, "somebody knows");
    }
}
