//! The coordinator: with the last yes it tells everybody to pre-commit, and commits once whoever runs has done so.

use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, Set};

use super::Node;
use crate::commitment::{Commitment, CoordinatorLog, Msg, Note, Reason, Ret, Timer, Transfer, Tx, workload};

/// So many transactions may follow one that the coordinator knows no outcome of, though the participants may. These remember twice as
/// many outcomes, so that it is still there to be asked for.
const AHEAD_MAX: Tx = 32;

/// The coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Coordinator {
    /// Its transactions.
    pub log: CoordinatorLog,
    /// Where everybody has voted yes: who has not said yet that it is pre-committed.
    pub pre_committing: Map<Tx, Set<NodeId>>,
    /// What it had begun before it crashed and knows no outcome of; which participants have said since that they have crashed as
    /// well, and whether they were pre-committed.
    pub recovered: Map<Tx, Map<NodeId, bool>>,
}

impl Actor<Node> for Coordinator {
    /// What has an outcome is told again. Of what has none, the participants may have made an end: it asks them.
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let mut this = Self { log: CoordinatorLog::recover(disk), pre_committing: Map::new(), recovered: Map::new() };
        for (tx, outcome) in this.log.open_transactions() {
            if outcome.is_some() { this.log.send_decision(tx, fx) } else { this.ask(tx, fx) }
        }
        workload::schedule_transfer(fx);
        this
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            // These votes are for the coordinator that it was.
            Msg::Vote { tx, .. } if self.recovered.contains_key(&tx) => {}
            Msg::Decision { tx, commit } => self.decide(tx, commit, Reason::Told(from), fx),
            Msg::PreCommitted { tx } => self.count_pre_committed(from, tx, fx),
            Msg::Recovered { tx, pre_committed } => self.count_recovered(from, (tx, pre_committed), fx),
            Msg::Vote { tx, yes: true } => {
                let all_voted_yes = self.log.count_yes(from, tx, fx);
                if all_voted_yes {
                    self.pre_commit(tx, fx);
                }
            }
            Msg::Vote { tx, yes: false } => self.log.decide(tx, false, Reason::No(from), fx),
            Msg::Ack { tx, .. } => self.log.on_ack(from, tx, fx),
            Msg::DecisionRequest { tx } => self.log.on_decision_request(from, tx, fx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            Timer::Workload if self.is_far_ahead() => workload::schedule_transfer(fx),
            Timer::Workload => workload::begin_transfer(&mut self.log, fx),
            Timer::Timeout(tx) if !self.log.is_undecided(tx) => self.log.send_decision(tx, fx),
            Timer::Timeout(tx) if self.recovered.contains_key(&tx) => self.ask(tx, fx),
            Timer::Timeout(tx) if self.pre_committing.contains_key(&tx) => self.commit(tx, fx),
            Timer::Timeout(tx) => self.log.abort_for_missing_votes(tx, fx),
        }
    }

    fn on_request(&mut self, id: RequestId, transfer: Transfer, fx: &mut Fx<'_, Node>) {
        if self.is_far_ahead() {
            return fx.reply(id, Ret::Busy);
        }
        self.log.on_transfer(id, &transfer, fx);
    }
}

impl Coordinator {
    /// Whether it has to hear of an old transaction before it begins another one.
    fn is_far_ahead(&self) -> bool {
        let oldest = self.recovered.keys().next();
        oldest.is_some_and(|oldest| self.log.records.newest >= oldest + AHEAD_MAX)
    }

    /// The phase between votes and outcome.
    fn pre_commit(&mut self, tx: Tx, fx: &mut Fx<'_, Node>) {
        let parts: Set<NodeId> = self.log.participants(tx).collect();
        parts.iter().for_each(|&node| fx.send(node, Msg::PreCommit { tx }));
        self.pre_committing.insert(tx, parts);
        fx.set_timer(Timer::Timeout(tx), Node::reply_timeout_us(fx.config()));
        fx.note(Note::PreCommits { tx });
    }

    fn count_pre_committed(&mut self, from: NodeId, tx: Tx, fx: &mut Fx<'_, Node>) {
        let Some(missing) = self.pre_committing.get_mut(&tx) else { return };
        if missing.remove(&from) && missing.is_empty() {
            self.commit(tx, fx);
        }
    }

    /// Whoever has not said by now that it is pre-committed has crashed.
    fn commit(&mut self, tx: Tx, fx: &mut Fx<'_, Node>) {
        let silent = self.pre_committing.remove(&tx).into_iter().flatten().collect();
        self.decide(tx, true, Reason::PreCommitted(silent), fx);
    }

    /// A participant has crashed as well. Once all have, none of them has decided, and none ever will but by what is decided
    /// here.
    fn count_recovered(&mut self, from: NodeId, (tx, pre_committed): (Tx, bool), fx: &mut Fx<'_, Node>) {
        let Some(heard) = self.recovered.get_mut(&tx) else { return };
        heard.insert(from, pre_committed);
        if heard.len() == self.log.participants(tx).count() {
            let commit = heard.values().any(|&pre_committed| pre_committed);
            self.decide(tx, commit, Reason::TotalFailure, fx);
        }
    }

    /// Asks everybody for an outcome.
    fn ask(&mut self, tx: Tx, fx: &mut Fx<'_, Node>) {
        self.recovered.entry(tx).or_default();
        self.log.participants(tx).for_each(|node| fx.send(node, Msg::DecisionRequest { tx }));
        fx.set_timer(Timer::Timeout(tx), fx.config().timeout_us);
        fx.note(Note::Asked { tx });
    }

    fn decide(&mut self, tx: Tx, commit: bool, why: Reason, fx: &mut Fx<'_, Node>) {
        self.pre_committing.remove(&tx);
        self.recovered.remove(&tx);
        self.log.decide(tx, commit, why, fx);
    }
}
