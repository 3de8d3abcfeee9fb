//! What must hold of atomic commitment whatever the protocol (AC1–AC5 of BHG, ch. 7), judged by what nodes say to each other.
//!
//! A vote or a decision counts when a message that carries it leaves: what waits for the disk and dies in a crash was
//! never said. AC4, that without failures a yes of everybody is a commit, is in the scripts of each protocol.

use std::collections::VecDeque;

use algorithms::bounded::keep_last;
use check::works::Bounds;
use check::{At, Board, Names, Property, Verdict};
use sim::{Command, Event, Map, NodeId, Protocol, Record, Set, World};

use super::{COORDINATOR, Commitment, Msg, Note, Parts, Tx};

/// All that decide on a transaction decide alike (AC1), and for good (AC2).
pub(crate) const ATOMIC_COMMITMENT: Property =
    Property::always("atomic-commitment", "Atomic Commitment", "Nobody commits what anybody aborts");

/// Commit is decided only if everybody has voted yes (AC3).
pub(crate) const COMMIT_NEEDS_ALL: Property =
    Property::always("commit-needs-all", "Commit Validity", "Only what all voted yes to is committed");

/// No account is touched between a yes and its outcome (strict executions, BHG ch. 2).
pub(crate) const STRICTNESS: Property =
    Property::always("strictness", "Strictness", "A lock is held until the outcome");

/// While everybody runs and is linked, everybody decides before long (AC5).
pub(crate) const TERMINATION: Property = Property::eventually("termination", "Termination", "Everybody decides");

/// A participant in doubt learns the outcome from another participant (cooperative termination, BHG 7.4).
pub(crate) const LEARNED_FROM_PEER: Property =
    Property::sometimes("learned-from-peer", "Cooperative Termination", "A participant tells another the outcome");

/// So many transactions are remembered, and so many locks that have been released.
const KEPT_MAX: usize = 96;

/// A wait is over after this, in µs, and so many timeouts.
const BOUND_US: u64 = 5_000_000;
const BOUND_TIMEOUTS: u64 = 10;

/// What has been said about a transaction.
#[derive(Clone, Debug, Default)]
pub(crate) struct Said {
    /// When the coordinator asked for votes, in µs.
    began_us: u64,
    /// Who takes part.
    pub parts: Parts,
    /// Votes.
    pub votes: Map<NodeId, bool>,
    /// Who is pre-committed, or tells others to be.
    pub pre_committed: Set<NodeId>,
    /// Decisions, also the coordinator's.
    pub decided: Map<NodeId, bool>,
}

impl Said {
    /// Whether a participant has voted yes and has not said that it knows the outcome.
    pub fn doubts(&self, node: NodeId) -> bool {
        self.has_voted_yes(node) && !self.decided.contains_key(&node)
    }

    /// Whether a participant has voted yes.
    pub fn has_voted_yes(&self, node: NodeId) -> bool {
        self.votes.get(&node) == Some(&true)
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
}

/// More has gone wrong than a protocol claims to survive.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Excuse {
    /// What.
    pub why: &'static str,
    /// Until when, in µs; none while it lasts.
    pub until_us: Option<u64>,
}

/// Sees a run, and judges what all protocols promise. What one of them promises besides, its own oracle writes on the board.
#[derive(Clone, Debug)]
pub(crate) struct Witness {
    /// The verdicts.
    pub board: Board,
    /// Why atomic commitment was not promised, the last time that it was not: whatever was open then is excused.
    pub excuse: Option<Excuse>,
    /// The newest transactions, and what has been said about them.
    pub said: Map<Tx, Said>,
    /// Locks that are held, since when, in µs; and the newest that are not.
    held: Map<(Tx, NodeId), u64>,
    released: VecDeque<Lock>,
    /// Whose decision is waited for.
    awaited: Option<(Tx, NodeId)>,
    works: bool,
    /// Transactions begun, committed, aborted: as whoever is first says.
    counts: [u64; 3],
    /// Who is blocked, since when, in µs; the longest that anybody was who is not any more; and what time it is.
    blocked: Map<(Tx, NodeId), u64>,
    blocked_max_us: u64,
    now_us: u64,
}

impl Witness {
    /// What [`Witness::metrics`] are called. A participant is *blocked* while it runs and is in doubt, and neither the
    /// coordinator nor any participant that is not in doubt itself can be reached: everybody is gone who knows the outcome or
    /// might still choose it. `blocked-ms-max` is the longest that this has lasted for any participant and transaction up to
    /// the last step, also where it lasts on; a crash of the participant ends it.
    pub const METRICS: &[&str] = &["begun", "committed", "aborted", "blocked-ms-max"];

    /// A witness before the first step, for a protocol with these properties.
    pub fn new(properties: &[Property], names: Names) -> Self {
        Self {
            board: Board::new(properties, names),
            excuse: None,
            said: Map::new(),
            held: Map::new(),
            released: VecDeque::new(),
            awaited: None,
            works: true,
            counts: [0; 3],
            blocked: Map::new(),
            blocked_max_us: 0,
            now_us: 0,
        }
    }

    /// The numbers of [`Witness::METRICS`].
    pub fn metrics(&self) -> Vec<u64> {
        let lasting = self.blocked.values().map(|since_us| self.now_us - since_us);
        let blocked_ms = lasting.fold(self.blocked_max_us, u64::max) / 1_000;
        self.counts.into_iter().chain([blocked_ms]).collect()
    }

    /// Whether a participant is blocked right now; see [`Witness::METRICS`].
    pub fn is_blocked(&self, tx: Tx, node: NodeId) -> bool {
        self.blocked.contains_key(&(tx, node))
    }

    /// The newest locks, those that are held behind those that are not.
    pub fn locks(&self) -> impl Iterator<Item = Lock> {
        let held = self.held.iter().map(|(&(tx, node), &from_us)| Lock { node, tx, from_us, until_us: None });
        self.released.iter().copied().chain(held)
    }

    /// Whether a participant has voted yes to a transaction.
    pub fn has_voted_yes(&self, tx: Tx, node: NodeId) -> bool {
        self.said.get(&tx).is_some_and(|said| said.has_voted_yes(node))
    }

    /// Sees a step.
    pub fn observe<P: Commitment>(&mut self, record: &Record<P>, world: &World<P>) {
        let at = At::of(record);
        self.now_us = at.time_us;
        self.board.observe(at);
        for (id, msg) in record.sent(world) {
            self.hear(at, id.from, msg);
        }
        let mut changed = matches!(record.event, Event::Command(_) | Event::Boot(_));
        if changed {
            self.works = Bounds::GENEROUS.all_work(world, &world.config().nodes());
        }
        for (node, note) in record.noted() {
            changed = true;
            match note {
                Note::Prepared { tx } | Note::InDoubt { tx } => self.locks_for(at, node, *tx),
                Note::Decided { tx, commit, .. } if node != COORDINATOR => {
                    self.decided(at, node, *tx, teller(record, (*tx, *commit)));
                }
                _ => {}
            }
        }
        if let Event::Command(Command::Crash(node) | Command::RemoveNode(node)) = record.event {
            self.release(at, |(_, holder)| holder == node);
        }
        if changed {
            self.mind(at, world.config().timeout_us);
            self.mind_blocked(at, |one, other| linked(world, one, other));
        }
    }

    /// A message has left its sender.
    pub fn hear(&mut self, at: At, from: NodeId, msg: &Msg) {
        let said = self.said.entry(msg.tx()).or_default();
        match msg {
            Msg::Prepare { parts, .. } => {
                if said.parts.is_empty() {
                    self.counts[0] += 1;
                    said.began_us = at.time_us;
                }
                said.parts.clone_from(parts);
            }
            Msg::Vote { tx, yes } => {
                said.votes.insert(from, *yes);
                if !yes {
                    self.decides(at, from, *tx, false);
                }
            }
            Msg::Outcome { tx, commit } | Msg::Ack { tx, commit } => self.decides(at, from, *tx, *commit),
            Msg::PreCommit { .. } | Msg::PreCommitted { .. } => drop(said.pre_committed.insert(from)),
            Msg::Ask { .. }
            | Msg::InDoubtToo { .. }
            | Msg::Elect { .. }
            | Msg::StateRequest { .. }
            | Msg::Recovered { .. } => {}
        }
        keep_last(&mut self.said, KEPT_MAX);
    }

    /// A node says how it has decided.
    fn decides(&mut self, at: At, node: NodeId, tx: Tx, commit: bool) {
        let said = self.said.entry(tx).or_default();
        let what = |commit: bool| if commit { "committed" } else { "aborted" };
        if let Some((other, _)) = said.decided.iter().find(|(_, known)| **known != commit) {
            let reason = |names: &Names| {
                let (who, is, was) = (names.of(node), what(commit), what(!commit));
                let other = if *other == node { "" } else { &format!("{} ", names.of(*other)) };
                format!("{who} says that T{tx} is {is}, and {other}has said that it is {was}")
            };
            let lasted = |excuse: &Excuse| excuse.until_us.is_none_or(|until_us| until_us >= said.began_us);
            match self.excuse.filter(lasted) {
                Some(excuse) => self.board.concede(&ATOMIC_COMMITMENT, at, excuse.why, reason),
                None => self.board.violate(&ATOMIC_COMMITMENT, at, reason),
            }
        } else if let Some(missing) = said.parts.keys().find(|part| commit && !said.has_voted_yes(**part)) {
            self.board.violate(&COMMIT_NEEDS_ALL, at, |names| {
                format!("{} says that T{tx} is committed, and {} has not voted yes", names.of(node), names.of(*missing))
            });
        }
        if said.decided.is_empty() {
            self.counts[if commit { 1 } else { 2 }] += 1;
        }
        said.decided.insert(node, commit);
    }

    /// A participant locks its account, or boots and finds that it is locked.
    fn locks_for(&mut self, at: At, node: NodeId, tx: Tx) {
        if let Some((&(other, _), _)) = self.held.iter().find(|((other, holder), _)| *holder == node && *other != tx) {
            self.board.violate(&STRICTNESS, at, |names| {
                let node = names.of(node);
                format!("{node} votes yes to T{tx}, and has voted yes to T{other}, whose outcome it does not know")
            });
        }
        self.held.insert((tx, node), at.time_us);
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
        for ((tx, node), from_us) in self.held.extract_if(.., |key, _| which(*key)) {
            self.released.push_back(Lock { node, tx, from_us, until_us: Some(at.time_us) });
        }
        while self.released.len() > KEPT_MAX {
            self.released.pop_front();
        }
    }

    /// Minds the deadline of the oldest decision that is missing.
    fn mind(&mut self, at: At, timeout_us: u64) {
        if !self.awaited.is_some_and(|awaited| self.held.contains_key(&awaited)) {
            self.board.meet(&TERMINATION);
            self.awaited = self.held.keys().next().copied();
        }
        let bound_us = BOUND_US + BOUND_TIMEOUTS * timeout_us;
        if self.awaited.is_some() && self.works {
            self.board.wait(&TERMINATION, at, bound_us, "everybody has been working", "somebody is still in doubt");
        } else if self.awaited.is_some() {
            self.board.excuse(&TERMINATION, "somebody is down, cut off or slow");
        }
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
        let [begun, committed, aborted] = self.counts;
        self.board.verdicts(now_us, |property| match *property {
            ATOMIC_COMMITMENT => format!("transactions: {begun}"),
            COMMIT_NEEDS_ALL => format!("committed: {committed}"),
            TERMINATION => format!("committed: {committed}, aborted: {aborted}"),
            Property { kind: check::Kind::Always, .. } => format!("locks held: {}", self.held.len()),
            _ => String::new(),
        })
    }
}

/// Who has told a node this outcome, if the step is that somebody has.
pub(crate) fn teller<P: Protocol<Msg = Msg>>(record: &Record<P>, (tx, commit): (Tx, bool)) -> Option<NodeId> {
    match &record.event {
        Event::Deliver { id, msg } if *msg == (Msg::Outcome { tx, commit }) => Some(id.from),
        _ => None,
    }
}

/// Whether a node and another one, which runs, hear each other.
pub(crate) fn linked<P: Protocol>(world: &World<P>, node: NodeId, other: NodeId) -> bool {
    let linked = world.link_up(node, other) && world.link_up(other, node);
    linked && world.is_up(other) && !world.is_paused(other)
}

#[cfg(test)]
mod traces {
    use check::Status;
    use check::testing::at;

    use super::*;

    const N1: NodeId = COORDINATOR;
    const N2: NodeId = NodeId(1);
    const N3: NodeId = NodeId(2);

    const PROPERTIES: [Property; 5] = [ATOMIC_COMMITMENT, COMMIT_NEEDS_ALL, STRICTNESS, TERMINATION, LEARNED_FROM_PEER];

    /// n1 has asked n2 and n3 about T1, and these have voted.
    fn voted(votes: &[(NodeId, bool)]) -> Witness {
        let mut witness = Witness::new(&PROPERTIES, Names::servers(3));
        let parts = Parts::from([(N2, -5), (N3, 5)]);
        witness.hear(at(1), N1, &Msg::Prepare { tx: 1, parts });
        votes.iter().for_each(|&(node, yes)| witness.hear(at(2), node, &Msg::Vote { tx: 1, yes }));
        witness
    }

    #[test]
    fn commit_at_one_and_abort_at_another_is_rejected() {
        let mut witness = voted(&[(N2, true), (N3, true)]);
        witness.hear(at(3), N1, &Msg::Outcome { tx: 1, commit: true });
        witness.hear(at(4), N2, &Msg::Ack { tx: 1, commit: true });
        assert!(!witness.board.violated());
        assert_eq!(witness.metrics(), [1, 1, 0, 0], "begun, committed, aborted");
        let (mut reversed, excused) = (witness.clone(), witness.clone());
        witness.hear(at(5), N3, &Msg::Ack { tx: 1, commit: false });
        assert_eq!(
            witness.board.evidence(&ATOMIC_COMMITMENT).unwrap().reason,
            "n3 says that T1 is aborted, and n1 has said that it is committed"
        );
        reversed.hear(at(5), N1, &Msg::Outcome { tx: 1, commit: false });
        assert_eq!(reversed.board.status(&ATOMIC_COMMITMENT, 6), Status::Violated, "nor may anybody change his mind");
        for (until_us, status) in [(Some(0), Status::Violated), (Some(2), Status::Pending), (None, Status::Pending)] {
            let mut excused = excused.clone();
            excused.excuse = Some(Excuse { why: "links were cut", until_us });
            excused.hear(at(5), N3, &Msg::Ack { tx: 1, commit: false });
            assert_eq!(excused.board.status(&ATOMIC_COMMITMENT, 6), status, "T1 began at 1 µs");
        }
    }

    #[test]
    fn a_commit_without_a_vote_is_rejected() {
        let mut witness = voted(&[(N2, true)]);
        witness.hear(at(3), N1, &Msg::Outcome { tx: 1, commit: true });
        assert_eq!(
            witness.board.evidence(&COMMIT_NEEDS_ALL).unwrap().reason,
            "n1 says that T1 is committed, and n3 has not voted yes"
        );
    }

    #[test]
    fn a_lock_that_is_taken_twice_is_rejected() {
        let mut witness = voted(&[]);
        witness.locks_for(at(2), N2, 1);
        witness.locks_for(at(3), N3, 2);
        let mut after = witness.clone();
        witness.locks_for(at(4), N2, 2);
        assert_eq!(witness.board.status(&STRICTNESS, 5), Status::Violated);
        after.decided(at(4), N2, 1, Some(N1));
        after.locks_for(at(5), N2, 2);
        assert_eq!(after.board.status(&STRICTNESS, 6), Status::Holds);
    }

    #[test]
    fn a_doubt_that_never_ends_is_rejected() {
        let mut witness = voted(&[(N2, true)]);
        witness.locks_for(at(1_000), N2, 1);
        witness.mind(at(1_000), 0);
        assert_eq!(witness.board.status(&TERMINATION, BOUND_US + 1_000), Status::Pending);
        assert_eq!(witness.board.status(&TERMINATION, BOUND_US + 1_001), Status::Violated);
        let mut excused = witness.clone();
        (excused.works, _) = (false, excused.mind(at(2_000), 0));
        excused.mind(at(3_000), 0);
        assert_eq!(excused.board.status(&TERMINATION, 2 * BOUND_US), Status::Pending);
        witness.decided(at(2_000), N2, 1, Some(N1));
        witness.mind(at(2_000), 0);
        assert_eq!(witness.board.status(&TERMINATION, 2 * BOUND_US), Status::Met);
    }

    #[test]
    fn who_learns_from_whom_is_seen() {
        for (vote, told, seen) in
            [(true, Some(N3), Status::Met), (true, Some(N1), Status::Unseen), (false, Some(N3), Status::Unseen)]
        {
            let mut witness = voted(&[(N2, vote)]);
            witness.decided(at(3), N2, 1, told);
            assert_eq!(witness.board.status(&LEARNED_FROM_PEER, 4), seen);
        }
    }

    #[test]
    fn blocked_is_who_reaches_nobody_that_knows_or_may_choose() {
        let mut witness = voted(&[(N2, true), (N3, true)]);
        let look = |witness: &mut Witness, ms: u64, gone: &[NodeId]| {
            witness.now_us = 1_000 * ms;
            witness.mind_blocked(at(1_000 * ms), |_, other| !gone.contains(&other));
            witness.metrics()[3]
        };
        witness.locks_for(at(1_000), N2, 1);
        assert_eq!([look(&mut witness, 10, &[N1]), look(&mut witness, 20, &[N1])], [0, 0], "n3 has not voted");
        witness.locks_for(at(20_000), N3, 1);
        assert_eq!([look(&mut witness, 20, &[N1]), look(&mut witness, 50, &[N1])], [0, 30], "and it goes on");
        assert_eq!([look(&mut witness, 60, &[]), look(&mut witness, 90, &[])], [40, 40], "n1 is back");
        assert_eq!([look(&mut witness, 100, &[N1, N3]), look(&mut witness, 130, &[N1, N3])], [40, 40]);
        witness.decided(at(140_000), N3, 1, Some(N1));
        assert_eq!(
            [look(&mut witness, 150, &[N1, N3]), look(&mut witness, 160, &[N1])],
            [50, 60],
            "n3 knows, and is back"
        );
        assert_eq!(look(&mut witness, 200, &[N1]), 60);
    }
}
