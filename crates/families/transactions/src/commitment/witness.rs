//! The properties of any atomic commitment protocol (AC1–AC5 of BHG, ch. 7), judged by disks, messages and answers.
//!
//! A vote counts when its message leaves. A decision counts as soon as it is on disk, in a message, or in an answer to the
//! client; one that dies in a crash before that was never made. Locks and balances are read from a participant's writes.
//! AC4, that without failures a yes of everybody is a commit, is in the scripts of each protocol.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use check::works::Backlogs;
use check::{At, Board, Names, Property, Verdict};
use sim::{Command, Event, Map, NodeId, Outcome, Protocol, Record, Set, World, Write};

use super::changes::Changes;
use super::{Account, COORDINATOR, Cell, Commitment, Msg, Parts, Ret, Tx};
use crate::deadlines::{Allowance, BACKLOG, Deadlines, any_latency, round_trip_us, write_delay_us};

/// All that decide on a transaction decide alike (AC1), and for good (AC2).
pub(crate) const ATOMIC_COMMITMENT: Property =
    Property::always("atomic-commitment", "Atomic Commitment", "Nobody commits what anybody aborts");

/// Commit is decided only if everybody has voted yes (AC3).
pub(crate) const COMMIT_NEEDS_ALL: Property =
    Property::always("commit-needs-all", "Commit Validity", "Only what all voted yes to is committed");

/// No account is touched between a yes and its outcome (strict executions, BHG ch. 2).
pub(crate) const STRICTNESS: Property =
    Property::always("strictness", "Strictness", "A lock is held until the outcome");

/// Together with atomic commitment, this means that no money appears or disappears.
pub(crate) const EXACT_BALANCES: Property =
    Property::always("exact-balances", "Exact Balances", "A balance changes by exactly what its owner commits");

/// A node decides before long while the nodes that it needs for that run and are linked (AC5); see [`Recovery`].
pub(crate) const TERMINATION: Property = Property::eventually("termination", "Termination", "Everybody decides");

/// A participant in doubt learns the outcome from another participant (cooperative termination, BHG 7.4).
pub(crate) const LEARNED_FROM_PEER: Property =
    Property::sometimes("learned-from-peer", "Cooperative Termination", "A participant tells another the outcome");

/// So many transactions are remembered, and so many locks that have been released.
const KEPT_MAX: usize = 96;

/// A wait is over after this, in µs, plus so many timeouts, and so many round trips with a write at each end.
const BOUND_US: u64 = 5_000_000;
const BOUND_TIMEOUTS: u64 = 10;
const BOUND_ROUNDS: u64 = 4;

/// The nodes that an undecided node needs, besides itself, to be sure of an outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Recovery {
    /// The coordinator.
    Coordinator,
    /// The coordinator and all participants of the transaction.
    Everybody,
}

/// What has been said about a transaction.
#[derive(Clone, Debug, Default)]
pub(crate) struct Said {
    /// Who takes part.
    pub parts: Parts,
    /// Votes.
    pub votes: Map<NodeId, bool>,
    /// Who is pre-committed, or tells others to be.
    pub pre_committed: Set<NodeId>,
    /// Decisions, also the coordinator's.
    pub decided: Map<NodeId, bool>,
    /// The first fault that hit it and that the protocol does not claim to survive.
    excuse: Option<&'static str>,
    /// The longest timeout in force since it began, in µs. A running timer outlives a change of the setting.
    timeout_us: u64,
}

impl Said {
    /// Whether a participant has voted yes and has not decided.
    pub fn is_in_doubt(&self, node: NodeId) -> bool {
        self.has_voted_yes(node) && !self.decided.contains_key(&node)
    }

    /// Whether a participant has voted yes.
    pub fn has_voted_yes(&self, node: NodeId) -> bool {
        self.votes.get(&node) == Some(&true)
    }

    /// The coordinator and the participants.
    pub fn nodes(&self) -> Vec<NodeId> {
        [COORDINATOR].into_iter().chain(self.parts.keys().copied()).collect()
    }

    /// Whether the coordinator and all participants have decided.
    pub fn is_settled(&self) -> bool {
        self.parts.keys().chain([&COORDINATOR]).all(|node| self.decided.contains_key(node))
    }
}

/// An account that was or is locked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Lock {
    /// Whose account.
    pub node: NodeId,
    /// For which transaction.
    pub tx: Tx,
    /// Since when, in µs.
    pub from_us: u64,
    /// Until when, in µs; none while it lasts.
    pub until_us: Option<u64>,
    /// Whether its owner found it on disk after a crash.
    pub recovered: bool,
}

/// Transfers, by how they went. The first node to decide determines the outcome that is counted.
#[derive(Clone, Copy, Debug, Default)]
struct Counts {
    begun: u64,
    committed: u64,
    aborted: u64,
    refused: u64,
    excused: u64,
}

/// Sees a run, and judges what all protocols promise. What one of them promises besides, its own oracle writes on the board.
#[derive(Clone, Debug)]
pub(crate) struct Witness {
    /// The verdicts.
    pub board: Board,
    /// The newest transactions and the unsettled ones, and what has been said about them.
    pub said: Map<Tx, Said>,
    /// Each account as its owner last wrote it, and as it was last seen on disk.
    written: Map<NodeId, Account>,
    durable: Map<NodeId, Account>,
    /// Locks that are held, and the newest that are not.
    held: Map<(Tx, NodeId), Lock>,
    released: VecDeque<Lock>,
    /// The transactions that the coordinator has yet to decide.
    undecided: Set<Tx>,
    recovery: Recovery,
    deadlines: Deadlines<(Tx, NodeId)>,
    backlogs: Backlogs,
    /// Whether all machines and links work. Only boots and commands change that.
    all_work: bool,
    /// Whether the current step has changed who waits, or under which premise.
    changed: bool,
    counts: Counts,
    /// Who is blocked, since when, in µs; the longest that anybody was who is not any more; and what time it is.
    blocked: Map<(Tx, NodeId), u64>,
    blocked_max_us: u64,
    now_us: u64,
}

impl Witness {
    /// What [`Witness::metrics`] are called. A participant is *blocked* while it runs and is in doubt, and neither the
    /// coordinator nor any participant that is not in doubt itself can be reached: everybody is gone who knows the outcome or
    /// might still choose it. `blocked-ms-max` is the longest that this has lasted for any participant and transaction up to
    /// the last step, also where it lasts on; a crash of the participant ends it. `undecided` counts transactions that have
    /// begun and have no outcome, and `refused` counts requests that were turned away or found their node down.
    pub const METRICS: &[&str] = &["begun", "committed", "aborted", "blocked-ms-max", "undecided", "refused"];

    /// A witness before the first step, for a protocol with these properties.
    pub fn new(properties: &[Property], names: Names, recovery: Recovery) -> Self {
        Self {
            board: Board::new(properties, names),
            said: Map::new(),
            written: Map::new(),
            durable: Map::new(),
            held: Map::new(),
            released: VecDeque::new(),
            undecided: Set::new(),
            recovery,
            deadlines: Deadlines::new(TERMINATION, "the nodes and links needed have worked", "a node has not decided"),
            backlogs: Backlogs::default(),
            all_work: true,
            changed: false,
            counts: Counts::default(),
            blocked: Map::new(),
            blocked_max_us: 0,
            now_us: 0,
        }
    }

    /// The numbers of [`Witness::METRICS`].
    pub fn metrics(&self) -> Vec<u64> {
        let lasting = self.blocked.values().map(|since_us| self.now_us - since_us);
        let blocked_ms = lasting.fold(self.blocked_max_us, u64::max) / 1_000;
        let Counts { begun, committed, aborted, refused, .. } = self.counts;
        vec![begun, committed, aborted, blocked_ms, begun - committed - aborted, refused]
    }

    /// Whether a participant is blocked right now; see [`Witness::METRICS`].
    pub fn is_blocked(&self, tx: Tx, node: NodeId) -> bool {
        self.blocked.contains_key(&(tx, node))
    }

    /// The newest locks, those that are held behind those that are not.
    pub fn locks(&self) -> impl Iterator<Item = Lock> {
        self.released.iter().copied().chain(self.held())
    }

    /// The locks that running participants hold.
    pub fn held(&self) -> impl Iterator<Item = Lock> {
        self.held.values().copied()
    }

    /// Whether the last step has changed who waits, or under which premise.
    pub const fn has_changed(&self) -> bool {
        self.changed
    }

    /// Whether a participant has voted yes to a transaction.
    pub fn has_voted_yes(&self, tx: Tx, node: NodeId) -> bool {
        self.said.get(&tx).is_some_and(|said| said.has_voted_yes(node))
    }

    /// Gives up atomic commitment for one transaction, which was hit by a fault that the protocol does not claim to survive.
    pub fn excuse(&mut self, tx: Tx, why: &'static str) {
        if let Some(said) = self.said.get_mut(&tx).filter(|said| said.excuse.is_none() && !said.is_settled()) {
            said.excuse = Some(why);
            self.counts.excused += 1;
        }
    }

    /// The number of transactions that were excused.
    pub const fn excused(&self) -> u64 {
        self.counts.excused
    }

    /// Sees a step. Returns the outcomes that a participant has written in it.
    pub fn observe<P: Commitment>(&mut self, record: &Record<P>, world: &World<P>) -> Vec<(Tx, bool)> {
        let (at, timeout_us) = (At::of(record), world.config().timeout_us);
        self.now_us = at.time_us;
        self.board.observe(at);
        self.changed = self.backlogs.observe(record, world);
        match record.event {
            Event::Synced(node) => self.read_disk(at, node, world),
            Event::Command(Command::Crash(node) | Command::RemoveNode(node)) => {
                // A crash may keep some of the unsynced writes.
                self.read_disk(at, node, world);
                self.written.insert(node, Account::recover(world.disk(node)));
                self.release(at, |(_, holder)| holder == node);
            }
            Event::Command(Command::Restart(node)) => self.recover(at, node),
            _ => {}
        }
        for (id, msg) in record.sent(world) {
            self.hear(at, id.from, msg);
        }
        let decided = self.read_outcomes(record);
        if matches!(record.event, Event::Command(_) | Event::Boot(_)) {
            self.changed = true;
            self.all_work = any_latency(world).all_work(world, &world.config().nodes());
        }
        if self.changed {
            self.said.values_mut().for_each(|said| said.timeout_us = said.timeout_us.max(timeout_us));
            self.update_deadlines(at, world);
            self.mind_blocked(at, |one, other| linked(world, one, other));
        }
        decided
    }

    /// Takes the decisions that are durable on a node's disk.
    fn read_disk<P: Commitment>(&mut self, at: At, node: NodeId, world: &World<P>) {
        for cell in world.disk(node).cells() {
            match cell {
                Cell::Transactions(records) => {
                    for (&tx, open) in &records.open {
                        self.begin(tx, &open.parts);
                        if let Some(commit) = open.outcome {
                            self.decides(at, node, tx, commit);
                        }
                    }
                }
                Cell::Account(account) => {
                    let before = self.durable.insert(node, account.clone()).unwrap_or_default();
                    for (tx, commit) in Changes::between(&before, account, node).decided {
                        self.decides(at, node, tx, commit);
                    }
                }
                Cell::PreCommitted(_) => {}
            }
        }
    }

    /// Takes a step's writes and its answers to clients. Returns the outcomes that a participant has written.
    fn read_outcomes<P: Commitment>(&mut self, record: &Record<P>) -> Vec<(Tx, bool)> {
        let (at, mut decided) = (At::of(record), Vec::new());
        let Some(node) = record.event.node() else { return decided };
        for outcome in &record.outcomes {
            match outcome {
                Outcome::Wrote { write: Write::Save(Cell::Account(account)), .. } => {
                    decided.extend(self.writes(record, node, account));
                }
                Outcome::Replied { ret: Ret::Decided { tx, commit }, .. } => self.decides(at, node, *tx, *commit),
                Outcome::Replied { .. } | Outcome::Refused(_) => self.counts.refused += 1,
                _ => {}
            }
        }
        decided
    }

    /// A participant writes its account. Returns the new outcomes in it.
    fn writes<P: Commitment>(&mut self, record: &Record<P>, node: NodeId, account: &Account) -> Vec<(Tx, bool)> {
        let (at, before) = (At::of(record), self.written.insert(node, account.clone()).unwrap_or_default());
        let Changes { prepared, decided, balance_due } = Changes::between(&before, account, node);
        if account.balance != balance_due {
            self.board.violate(&EXACT_BALANCES, at, |names| {
                format!("{} writes a balance of {} instead of {balance_due}", names.of(node), account.balance)
            });
        }
        for &(tx, commit) in &decided {
            self.decided(at, node, tx, teller(record, (tx, commit)));
        }
        for tx in prepared {
            self.locks_for(at, node, tx, false);
        }
        decided
    }

    /// A participant boots, and takes the locks on its disk again.
    fn recover(&mut self, at: At, node: NodeId) {
        let prepared: Vec<Tx> =
            self.written.get(&node).into_iter().flat_map(|it| it.prepared.keys()).copied().collect();
        for tx in prepared {
            self.locks_for(at, node, tx, true);
        }
    }

    /// The coordinator has logged a transaction, or asks for votes on it.
    fn begin(&mut self, tx: Tx, parts: &Parts) {
        if self.said.last_key_value().is_some_and(|(newest, _)| *newest >= tx) {
            return;
        }
        if self.said.len() >= KEPT_MAX {
            let settled = self.said.iter().find(|(_, said)| said.is_settled());
            if let Some((&oldest, _)) = settled.or(self.said.first_key_value()) {
                self.said.remove(&oldest);
                self.undecided.remove(&oldest);
            }
        }
        self.said.insert(tx, Said { parts: parts.clone(), ..Said::default() });
        self.undecided.insert(tx);
        self.counts.begun += 1;
        self.changed = true;
    }

    /// A message has left its sender.
    pub fn hear(&mut self, at: At, from: NodeId, msg: &Msg) {
        if let Msg::Prepare { tx, parts } = msg {
            self.begin(*tx, parts);
        }
        let Some(said) = self.said.get_mut(&msg.tx()) else { return };
        match msg {
            Msg::Prepare { parts, .. } => said.parts.clone_from(parts),
            Msg::Vote { tx, yes } => {
                said.votes.insert(from, *yes);
                if !yes {
                    self.decides(at, from, *tx, false);
                }
            }
            Msg::Decision { tx, commit } | Msg::Ack { tx, commit } => self.decides(at, from, *tx, *commit),
            Msg::PreCommit { .. } | Msg::PreCommitted { .. } => drop(said.pre_committed.insert(from)),
            Msg::DecisionRequest { .. }
            | Msg::InDoubtToo { .. }
            | Msg::Elect { .. }
            | Msg::StateRequest { .. }
            | Msg::Recovered { .. } => {}
        }
    }

    /// A node's decision is on its disk, in a message, or in an answer.
    fn decides(&mut self, at: At, node: NodeId, tx: Tx, commit: bool) {
        let Some(said) = self.said.get_mut(&tx).filter(|said| said.decided.get(&node) != Some(&commit)) else { return };
        if let Some((other, _)) = said.decided.iter().find(|(_, known)| **known != commit) {
            let reason = |names: &Names| {
                let (does, did) = if commit { ("commits", "aborted") } else { ("aborts", "committed") };
                let other = if *other == node { "it" } else { names.of(*other) };
                format!("{} {does} T{tx}, which {other} has {did}", names.of(node))
            };
            match said.excuse {
                Some(why) => self.board.concede(&ATOMIC_COMMITMENT, at, why, reason),
                None => self.board.violate(&ATOMIC_COMMITMENT, at, reason),
            }
        } else if let Some(missing) = said.parts.keys().find(|part| commit && !said.has_voted_yes(**part)) {
            self.board.violate(&COMMIT_NEEDS_ALL, at, |names| {
                format!("{} commits T{tx}, and {} has not voted yes", names.of(node), names.of(*missing))
            });
        }
        if said.decided.is_empty() {
            self.counts.committed += u64::from(commit);
            self.counts.aborted += u64::from(!commit);
        }
        said.decided.insert(node, commit);
        self.changed |= node == COORDINATOR && self.undecided.remove(&tx);
    }

    /// A participant locks its account, or boots and finds that it is locked.
    fn locks_for(&mut self, at: At, node: NodeId, tx: Tx, recovered: bool) {
        if let Some((&(other, _), _)) = self.held.iter().find(|((other, holder), _)| *holder == node && *other != tx) {
            self.board.violate(&STRICTNESS, at, |names| {
                let node = names.of(node);
                format!("{node} votes yes to T{tx}, and has voted yes to T{other}, whose outcome it does not know")
            });
        }
        self.held.entry((tx, node)).or_insert(Lock { node, tx, from_us: at.time_us, until_us: None, recovered });
        self.changed = true;
    }

    /// A participant decides; `told` is who has told it that very outcome in this step.
    fn decided(&mut self, at: At, node: NodeId, tx: Tx, told: Option<NodeId>) {
        if let Some(peer) = told.filter(|&peer| peer != COORDINATOR && self.has_voted_yes(tx, node)) {
            self.board.see(&LEARNED_FROM_PEER, at, |names| {
                format!("{} tells {} the outcome of T{tx}", names.of(peer), names.of(node))
            });
        }
        self.release(at, |key| key == (tx, node));
    }

    fn release(&mut self, at: At, which: impl Fn((Tx, NodeId)) -> bool) {
        for (_, lock) in self.held.extract_if(.., |key, _| which(*key)) {
            self.released.push_back(Lock { until_us: Some(at.time_us), ..lock });
            self.changed = true;
        }
        while self.released.len() > KEPT_MAX {
            self.released.pop_front();
        }
    }

    /// Gives each participant in doubt, and each decision that the coordinator owes, its own deadline.
    fn update_deadlines<P: Commitment>(&mut self, at: At, world: &World<P>) {
        let waiting = self.held.keys().copied().chain(self.undecided.iter().map(|&tx| (tx, COORDINATOR)));
        let waiting: Vec<_> = waiting.map(|(tx, node)| ((tx, node), self.allowance(tx, node, world))).collect();
        self.deadlines.update(&mut self.board, at, waiting);
    }

    fn allowance<P: Commitment>(&self, tx: Tx, node: NodeId, world: &World<P>) -> Allowance {
        let said = self.said.get(&tx);
        let needed = match said {
            Some(said) if self.recovery == Recovery::Everybody => said.nodes(),
            _ => vec![COORDINATOR, node],
        };
        if !self.all_work
            && let Some(why) = any_latency(world).fault(world, &needed)
        {
            return Err(why);
        }
        if needed.iter().any(|&it| self.backlogs.contains(it)) {
            return Err(BACKLOG);
        }
        let round_us = |&it: &NodeId| round_trip_us(world, COORDINATOR, it) + 2 * write_delay_us(world, it);
        let timeout_us = said.map_or(world.config().timeout_us, |said| said.timeout_us);
        Ok(BOUND_US + BOUND_TIMEOUTS * timeout_us + BOUND_ROUNDS * needed.iter().map(round_us).max().unwrap_or(0))
    }

    /// Finds out who is blocked; see [`Witness::METRICS`].
    fn mind_blocked(&mut self, at: At, reaches: impl Fn(NodeId, NodeId) -> bool) {
        let Self { held, said, blocked, blocked_max_us, .. } = self;
        let frees = |tx: Tx, other: NodeId| other == COORDINATOR || !held.contains_key(&(tx, other));
        let is_blocked = |&(tx, node): &(Tx, NodeId)| {
            let parts = said.get(&tx).into_iter().flat_map(|said| said.parts.keys());
            let mut others = parts.chain([&COORDINATOR]).filter(|&&other| other != node);
            held.contains_key(&(tx, node)) && !others.any(|&other| frees(tx, other) && reaches(node, other))
        };
        for (_, since_us) in blocked.extract_if(.., |key, _| !is_blocked(key)) {
            *blocked_max_us = (at.time_us - since_us).max(*blocked_max_us);
        }
        for key in held.keys().filter(|key| is_blocked(key)) {
            blocked.entry(*key).or_insert(at.time_us);
        }
    }

    /// The verdicts at `now_us`, each with what it rests on.
    pub fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        let Counts { begun, committed, aborted, .. } = self.counts;
        self.board.verdicts(now_us, |property| match *property {
            ATOMIC_COMMITMENT if self.excused() > 0 => {
                format!("transactions: {begun}, outside the fault model: {}", self.excused())
            }
            ATOMIC_COMMITMENT => format!("transactions: {begun}"),
            COMMIT_NEEDS_ALL | EXACT_BALANCES => format!("committed: {committed}"),
            TERMINATION => format!("committed: {committed}, aborted: {aborted}"),
            Property { kind: check::Kind::Always, .. } => format!("locks held: {}", self.held.len()),
            _ => String::new(),
        })
    }
}

/// Who has told a node this outcome, if the step is that somebody has.
pub(crate) fn teller<P: Protocol<Msg = Msg>>(record: &Record<P>, (tx, commit): (Tx, bool)) -> Option<NodeId> {
    match &record.event {
        Event::Deliver { id, msg } if *msg == (Msg::Decision { tx, commit }) => Some(id.from),
        _ => None,
    }
}

/// Whether a node and another one, which runs, hear each other.
pub(crate) fn linked<P: Protocol>(world: &World<P>, node: NodeId, other: NodeId) -> bool {
    let linked = world.link_up(node, other) && world.link_up(other, node);
    linked && world.is_up(other) && !world.is_paused(other)
}
