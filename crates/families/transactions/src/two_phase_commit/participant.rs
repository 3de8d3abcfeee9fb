//! A participant that has voted yes holds its lock until it learns the decision, however long that takes.

use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, Set, bug};

use super::Node;
use crate::commitment::{Account, COORDINATOR, Msg, Note, Parts, Reason, Ret, Timer, Transfer, Tx};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Participant {
    pub account: Account,
    /// The peers that answered the latest decision request with "in doubt too".
    peers_in_doubt: Map<Tx, Set<NodeId>>,
    /// The transactions in which all participants are in doubt, so that only the coordinator can end them.
    pub blocked: Set<Tx>,
}

impl Actor<Node> for Participant {
    /// Recovery: a transaction that was prepared before the crash is still in doubt, and still holds the lock.
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let mut participant = Self { account: Account::recover(disk), peers_in_doubt: Map::new(), blocked: Set::new() };
        let in_doubt: Vec<Tx> = participant.account.prepared.keys().copied().collect();
        for tx in in_doubt {
            fx.note(Note::InDoubt { tx });
            participant.request_decision(tx, fx);
        }
        participant
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Prepare { tx, parts } => self.on_prepare(tx, parts, fx),
            Msg::Decision { tx, commit } => self.account.on_decision(from, tx, commit, fx),
            Msg::DecisionRequest { tx } if self.account.is_in_doubt(tx) => fx.send(from, Msg::InDoubtToo { tx }),
            Msg::DecisionRequest { tx } => self.account.on_decision_request(from, tx, fx),
            Msg::InDoubtToo { tx } => self.on_peer_in_doubt(from, tx, fx),
            _ => {}
        }
        self.forget_decided();
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        if let Timer::Timeout(tx) = timer
            && self.account.is_in_doubt(tx)
        {
            if bug!(fx, times_out_to_abort) {
                // The coordinator may have committed by now.
                self.account.decide(tx, false, Reason::Impatience, fx);
                self.forget_decided();
                return;
            }
            fx.note(Note::Asked { tx });
            self.request_decision(tx, fx);
        }
    }

    fn on_request(&mut self, id: RequestId, _: Transfer, fx: &mut Fx<'_, Node>) {
        fx.reply(id, Ret::NotTheCoordinator);
    }
}

impl Participant {
    /// Votes on a transaction. A duplicate prepare gets the same vote again.
    fn on_prepare(&mut self, tx: Tx, parts: Parts, fx: &mut Fx<'_, Node>) {
        let Some(&change) = parts.get(&fx.me()) else { return };
        if self.account.is_new(tx) {
            match self.account.locked_by() {
                Some(holder) if !bug!(fx, unlocks_early) => self.account.decide(tx, false, Reason::Locked(holder), fx),
                _ if self.account.balance + change < 0 => {
                    self.account.decide(tx, false, Reason::Short(self.account.balance), fx);
                }
                _ => self.account.prepare(tx, parts, fx),
            }
        }
        self.account.send_vote(tx, fx);
    }

    /// Cooperative termination (BHG 7.4): asks the coordinator and every peer for the decision, until one of them knows it.
    fn request_decision(&mut self, tx: Tx, fx: &mut Fx<'_, Node>) {
        self.peers_in_doubt.insert(tx, Set::new());
        fx.send(COORDINATOR, Msg::DecisionRequest { tx });
        for peer in self.account.peers(tx, fx.me()) {
            fx.send(peer, Msg::DecisionRequest { tx });
        }
        fx.set_timer(Timer::Timeout(tx), fx.config().timeout_us);
    }

    /// If every peer is in doubt too, no participant can decide: two-phase commit blocks.
    fn on_peer_in_doubt(&mut self, from: NodeId, tx: Tx, fx: &mut Fx<'_, Node>) {
        let peers: Set<NodeId> = self.account.peers(tx, fx.me()).into_iter().collect();
        let Some(in_doubt) = self.peers_in_doubt.get_mut(&tx) else { return };
        in_doubt.insert(from);
        if *in_doubt == peers && self.blocked.insert(tx) {
            fx.note(Note::Blocked { tx });
        }
    }

    fn forget_decided(&mut self) {
        self.peers_in_doubt.retain(|tx, _| self.account.is_in_doubt(*tx));
        self.blocked.retain(|tx| self.account.is_in_doubt(*tx));
    }
}
