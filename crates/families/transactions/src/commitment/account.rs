//! A participant's durable state, and the steps that two-phase and three-phase commit share.

use algorithms::bounded::keep_last;
use sim::{Disk, Fx, Map, NodeId, cell};

use super::{BALANCE, COORDINATOR, Cell, Commitment, Msg, Note, Parts, Reason, Timer, Tx};

/// The number of decisions that a participant remembers.
const OUTCOMES_MAX: usize = 64;

/// A balance and the participant's transaction log. The account is locked from a yes vote until the decision.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Account {
    pub balance: i64,
    /// The transactions in doubt: it voted yes and does not know the decision.
    pub prepared: Map<Tx, Parts>,
    /// The latest decisions; true for commit.
    pub outcomes: Map<Tx, bool>,
    /// Decisions up to this transaction are forgotten. A peer that needs one has to ask the coordinator.
    pub forgotten: Tx,
}

impl Default for Account {
    fn default() -> Self {
        Self { balance: BALANCE, prepared: Map::new(), outcomes: Map::new(), forgotten: 0 }
    }
}

impl Account {
    /// Reads the account from disk.
    pub fn recover<P: Commitment>(disk: &Disk<P>) -> Self {
        cell!(disk, Cell::Account).cloned().unwrap_or_default()
    }

    /// Returns the transaction that holds the lock.
    pub fn locked_by(&self) -> Option<Tx> {
        self.prepared.keys().next().copied()
    }

    pub fn is_in_doubt(&self, tx: Tx) -> bool {
        self.prepared.contains_key(&tx)
    }

    fn has_decided(&self, tx: Tx) -> bool {
        !self.is_in_doubt(tx) && (self.outcomes.contains_key(&tx) || tx <= self.forgotten)
    }

    /// Returns whether it has neither voted on a transaction nor decided it.
    pub fn is_new(&self, tx: Tx) -> bool {
        !self.is_in_doubt(tx) && !self.has_decided(tx)
    }

    /// Returns the other participants of a transaction in doubt.
    pub fn peers(&self, tx: Tx, me: NodeId) -> Vec<NodeId> {
        let participants = self.prepared.get(&tx).into_iter().flat_map(Map::keys);
        participants.copied().filter(|&node| node != me).collect()
    }

    /// Takes the lock and logs the promise to commit. From here on the participant cannot abort on its own.
    pub fn prepare<P: Commitment>(&mut self, tx: Tx, parts: Parts, fx: &mut Fx<'_, P>) {
        self.prepared.insert(tx, parts);
        fx.save(Cell::Account(self.clone()));
        fx.set_timer(Timer::Timeout(tx), fx.config().timeout_us);
        fx.note(Note::Prepared { tx });
    }

    /// Sends the vote once it is on disk: yes if prepared, no if aborted.
    pub fn send_vote<P: Commitment>(&self, tx: Tx, fx: &mut Fx<'_, P>) {
        if self.is_in_doubt(tx) {
            fx.send_durable(COORDINATOR, Msg::Vote { tx, yes: true });
        } else if self.outcomes.get(&tx) == Some(&false) {
            fx.send_durable(COORDINATOR, Msg::Vote { tx, yes: false });
        }
    }

    /// Applies a decision, and acknowledges it if it came from the coordinator.
    pub fn on_decision<P: Commitment>(&mut self, from: NodeId, tx: Tx, commit: bool, fx: &mut Fx<'_, P>) {
        // An abort can overtake its prepare.
        if self.is_in_doubt(tx) || (self.is_new(tx) && !commit) {
            self.decide(tx, commit, Reason::Told(from), fx);
        }
        if from == COORDINATOR && self.has_decided(tx) {
            let commit = self.outcomes.get(&tx).copied().unwrap_or(commit);
            fx.send_durable(from, Msg::Ack { tx, commit });
        }
    }

    /// Tells a node in doubt the decision. A participant that has not voted yet aborts, which unblocks that node.
    pub fn on_decision_request<P: Commitment>(&mut self, from: NodeId, tx: Tx, fx: &mut Fx<'_, P>) {
        if self.is_new(tx) {
            self.decide(tx, false, Reason::NotVoted(from), fx);
        }
        if let Some(&commit) = self.outcomes.get(&tx) {
            fx.send_durable(from, Msg::Decision { tx, commit });
        }
    }

    /// Commits or aborts, logs the decision, and releases the lock.
    pub fn decide<P: Commitment>(&mut self, tx: Tx, commit: bool, why: Reason, fx: &mut Fx<'_, P>) {
        if let Some(parts) = self.prepared.remove(&tx)
            && commit
        {
            self.balance += parts.get(&fx.me()).copied().unwrap_or(0);
        }
        self.outcomes.insert(tx, commit);
        if let Some(dropped) = keep_last(&mut self.outcomes, OUTCOMES_MAX) {
            self.forgotten = self.forgotten.max(dropped);
        }
        fx.save(Cell::Account(self.clone()));
        fx.cancel_timer(Timer::Timeout(tx));
        fx.note(Note::Decided { tx, commit, why });
    }
}
