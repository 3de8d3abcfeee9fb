//! A participant: whoever has voted yes and loses its coordinator elects another one, or is elected.

use sim::{Actor, Disk, Fx, NodeId, RequestId, Set};

use super::Node;
use crate::commitment::{Account, COORDINATOR, Cell, Commitment, Msg, Note, Parts, Reason, Ret, Timer, Transfer, Tx};

/// A participant.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Participant {
    /// What is on its disk, or on its way there.
    pub account: Account,
    /// How it stands with the transaction that it is in doubt about: there is one at most, since its account is locked.
    pub doubt: Option<Doubt>,
}

/// How a participant in doubt stands.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Doubt {
    /// Which transaction.
    pub tx: Tx,
    /// Whether it knows that everybody has voted yes.
    pub pre_committed: bool,
    /// Whether it has crashed since it voted: then it only asks.
    pub recovered: bool,
    /// Who it thinks is in charge.
    leader: NodeId,
    /// What it has heard from the others, if that is itself.
    pub poll: Option<Poll>,
}

/// What a participant in the coordinator's place has heard.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Poll {
    /// Whose answers are missing.
    missing: Set<NodeId>,
    /// Who has answered.
    heard: Set<NodeId>,
    /// Whether anybody is pre-committed.
    any_pre_committed: bool,
    /// Whether anybody who has answered is not.
    any_uncertain: bool,
}

impl Doubt {
    const fn new(tx: Tx) -> Self {
        Self { tx, pre_committed: false, recovered: false, leader: COORDINATOR, poll: None }
    }

    /// What it says when it is asked how it stands.
    const fn state(&self) -> Msg {
        let tx = self.tx;
        if self.pre_committed { Msg::PreCommitted { tx } } else { Msg::InDoubtToo { tx } }
    }

    /// Waits for this one to end the transaction.
    fn follow(&mut self, leader: NodeId, fx: &mut Fx<'_, Node>) {
        (self.leader, self.poll) = (leader, None);
        fx.set_timer(Timer::Timeout(self.tx), fx.config().timeout_us);
    }

    fn pre_commit(&mut self, fx: &mut Fx<'_, Node>) {
        if !self.pre_committed {
            self.pre_committed = true;
            fx.save(Cell::PreCommitted(self.tx));
            fx.note(Note::PreCommitted { tx: self.tx });
        }
    }
}

impl Poll {
    /// Takes an answer. True with the last one.
    fn count(&mut self, from: NodeId, pre_committed: bool) -> bool {
        if !self.missing.remove(&from) {
            return false;
        }
        self.heard.insert(from);
        self.any_pre_committed |= pre_committed;
        self.any_uncertain |= !pre_committed;
        self.missing.is_empty()
    }
}

impl Actor<Node> for Participant {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let account = Account::recover(disk);
        let doubt = account.locked_by().map(|tx| {
            let pre_committed = disk.cell("pre-committed") == Some(&Cell::PreCommitted(tx));
            Doubt { pre_committed, recovered: true, ..Doubt::new(tx) }
        });
        let this = Self { account, doubt };
        if let Some(Doubt { tx, .. }) = this.doubt {
            fx.note(Note::InDoubt { tx });
            this.ask(tx, fx);
        }
        this
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let tx = msg.tx();
        let doubt = self.doubt.as_mut().filter(|doubt| doubt.tx == tx);
        match (msg, doubt) {
            (Msg::Prepare { parts, .. }, _) => self.on_prepare(tx, parts, fx),
            (Msg::Decision { commit, .. }, doubt) => {
                if doubt.is_some_and(|doubt| doubt.poll.is_some()) {
                    self.conclude(tx, commit, Reason::Told(from), fx);
                }
                self.account.on_decision(from, tx, commit, fx);
            }
            (Msg::DecisionRequest { .. } | Msg::Elect { .. } | Msg::StateRequest { .. }, None) => {
                self.account.on_decision_request(from, tx, fx)
            }
            // The coordinator asks only after it has crashed itself.
            (Msg::DecisionRequest { .. }, Some(Doubt { recovered: true, pre_committed, .. }))
                if from == COORDINATOR =>
            {
                fx.send(from, Msg::Recovered { tx, pre_committed: *pre_committed });
            }
            (_, Some(doubt)) if doubt.recovered => {}
            (Msg::Elect { .. }, Some(Doubt { poll: None, .. })) => self.take_over(tx, fx),
            (Msg::StateRequest { .. }, Some(doubt)) if from >= doubt.leader => {
                doubt.follow(from, fx);
                fx.send(from, doubt.state());
            }
            (Msg::PreCommit { .. }, Some(doubt)) if from >= doubt.leader => {
                doubt.follow(from, fx);
                doubt.pre_commit(fx);
                fx.send_durable(from, doubt.state());
            }
            (Msg::PreCommitted { .. }, Some(_)) => self.count(from, (tx, true), fx),
            (Msg::InDoubtToo { .. }, Some(_)) => self.count(from, (tx, false), fx),
            _ => {}
        }
        self.mind_lock();
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        let Timer::Timeout(tx) = timer else { return };
        match self.doubt.as_mut().filter(|doubt| doubt.tx == tx) {
            None => {}
            Some(doubt) if doubt.recovered => {
                fx.note(Note::Asked { tx });
                self.ask(tx, fx);
            }
            Some(Doubt { poll: Some(_), .. }) => self.go_on(tx, fx),
            Some(doubt) => {
                let next = self.account.prepared[&tx].keys().find(|&&node| node > doubt.leader);
                match next {
                    Some(&next) if next != fx.me() => {
                        doubt.follow(next, fx);
                        fx.send(next, Msg::Elect { tx });
                        fx.note(Note::Elected { tx, leader: next });
                    }
                    _ => self.take_over(tx, fx),
                }
            }
        }
        self.mind_lock();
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
                Some(holder) => self.account.decide(tx, false, Reason::Locked(holder), fx),
                _ if self.account.balance + change < 0 => {
                    self.account.decide(tx, false, Reason::Short(self.account.balance), fx);
                }
                _ => self.account.prepare(tx, parts, fx),
            }
        }
        self.account.send_vote(tx, fx);
    }

    /// Asks whoever may know an outcome.
    fn ask(&self, tx: Tx, fx: &mut Fx<'_, Node>) {
        fx.send(COORDINATOR, Msg::DecisionRequest { tx });
        self.account.peers(tx, fx.me()).into_iter().for_each(|node| fx.send(node, Msg::DecisionRequest { tx }));
        fx.set_timer(Timer::Timeout(tx), fx.config().timeout_us);
    }

    /// Takes the coordinator's place, and asks the others how they stand.
    fn take_over(&mut self, tx: Tx, fx: &mut Fx<'_, Node>) {
        let Some(doubt) = &mut self.doubt else { return };
        let others = self.account.peers(tx, fx.me());
        others.iter().for_each(|&node| fx.send(node, Msg::StateRequest { tx }));
        let missing = others.into_iter().collect();
        doubt.leader = fx.me();
        doubt.poll = Some(Poll { missing, any_pre_committed: doubt.pre_committed, ..Poll::default() });
        fx.set_timer(Timer::Timeout(tx), Node::reply_timeout_us(fx.config()));
        fx.note(Note::TookOver { tx });
    }

    /// Somebody says how it stands.
    fn count(&mut self, from: NodeId, (tx, pre_committed): (Tx, bool), fx: &mut Fx<'_, Node>) {
        if let Some(Doubt { poll: Some(poll), .. }) = &mut self.doubt
            && poll.count(from, pre_committed)
        {
            self.go_on(tx, fx);
        }
    }

    /// Everybody who runs has answered (BHG 7.5, TR3 and TR4; TR1 and TR2 are answers with an outcome).
    fn go_on(&mut self, tx: Tx, fx: &mut Fx<'_, Node>) {
        let Some(Doubt { poll: Some(poll), .. }) = &mut self.doubt else { return };
        let silent = poll.missing.iter().copied().collect();
        if !poll.any_pre_committed {
            self.conclude(tx, false, Reason::Uncertain(silent), fx);
        } else if !poll.any_uncertain {
            self.conclude(tx, true, Reason::PreCommitted(silent), fx);
        } else {
            poll.any_uncertain = false;
            poll.missing = std::mem::take(&mut poll.heard);
            poll.missing.iter().for_each(|&node| fx.send(node, Msg::PreCommit { tx }));
            fx.set_timer(Timer::Timeout(tx), Node::reply_timeout_us(fx.config()));
            fx.note(Note::PreCommits { tx });
        }
    }

    /// Decides in the coordinator's place, and tells everybody; the coordinator may be back.
    fn conclude(&mut self, tx: Tx, commit: bool, why: Reason, fx: &mut Fx<'_, Node>) {
        let others = self.account.peers(tx, fx.me());
        self.account.decide(tx, commit, why, fx);
        for node in [COORDINATOR].into_iter().chain(others) {
            fx.send_durable(node, Msg::Decision { tx, commit });
        }
    }

    /// It is in doubt about whatever its account is locked for.
    fn mind_lock(&mut self) {
        let locked = self.account.locked_by();
        if self.doubt.as_ref().map(|doubt| doubt.tx) != locked {
            self.doubt = locked.map(Doubt::new);
        }
    }
}
