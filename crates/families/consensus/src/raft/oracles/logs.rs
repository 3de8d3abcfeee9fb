//! The properties of Figure 3 about logs: Log Matching, Leader Append-Only, Leader Completeness,
//! State Machine Safety.

use check::{Board, Property, Reason};
use sim::hash::StableHasher;
use sim::{Map, NodeId, Outcome, Record, Set, World, Write};

use super::{At, Note, Raft, Term, count_of};
use crate::raft::{Cell, Config, Entry, Kv, Log, Members, Payload, Snapshot};

/// Two entries with the same index and term are equal, and so are all entries before them (Figure 3).
pub const LOG_MATCHING: Property =
    Property::always("log-matching", "Log Matching", "Logs that share an entry agree before it");

/// A leader never deletes or overwrites an entry in its log (Figure 3).
pub const LEADER_APPEND_ONLY: Property =
    Property::always("leader-append-only", "Leader Append-Only", "A leader only appends to its log");

/// An entry that is committed in one term is in the log of every leader of a later term (Figure 3).
pub const LEADER_COMPLETENESS: Property =
    Property::always("leader-completeness", "Leader Completeness", "Later leaders have every committed entry");

/// No two servers apply different entries at the same index (Figure 3), and a snapshot equals the result of the entries
/// that it replaces (§7).
pub const STATE_MACHINE_SAFETY: Property =
    Property::always("state-machine-safety", "State Machine Safety", "All servers apply the same entries");

/// A follower drops entries that its leader does not have (§5.3).
pub const CONFLICT: Property =
    Property::sometimes("conflicting-entries", "Conflicting Entries", "A follower drops entries its leader lacks");

/// The first write of an entry with a given index and term.
#[derive(Clone, Copy, Debug)]
struct FirstWrite {
    /// The term of the preceding entry, if known.
    prev_term: Option<Term>,
    /// The hash of the entry's payload.
    payload: u64,
    by: NodeId,
    step: u64,
}

/// A committed entry. An entry counts as committed once any server has applied it.
#[derive(Clone, Copy, Debug)]
struct Committed {
    term: Term,
    payload: u64,
    /// The hash of the state that a snapshot up to this entry must contain.
    state: u64,
    /// The hash of the key-value store and its sessions after this entry.
    kv: u64,
    /// The term in which the entry was committed, which may be later than its own.
    commit_term: Term,
    by: NodeId,
    step: u64,
}

/// The uncommitted suffix of a leader's log at its election. An older leader may still commit some of those indexes.
#[derive(Clone, Debug)]
struct ElectedLeader {
    leader: NodeId,
    step: u64,
    /// The first index that was not committed.
    first: u64,
    /// The terms of the leader's entries from that index on.
    terms: Vec<Term>,
}

/// A snapshot's contents, apart from its index and term: the key-value store with its sessions, and the configuration.
#[derive(Clone, Debug, Default, Hash)]
struct ReplicatedState {
    kv: Kv,
    members: Members,
}

impl ReplicatedState {
    fn apply(&mut self, payload: &Payload) {
        match payload {
            Payload::Noop => {}
            Payload::Command { origin, op } => drop(self.kv.apply(*origin, op)),
            Payload::Members(members) => self.members.clone_from(members),
        }
    }
}

/// The minimum number of recent committed entries that are kept; the maximum is twice as many. If a server lags so far
/// behind that it appends or applies an older entry, the entry is not checked.
const ENTRIES_KEPT: u64 = 1_024;

/// The number of recent leaders whose logs are kept.
const LEADERS_KEPT: usize = 256;

/// The state of the log oracles. Its size is bounded by `ENTRIES_KEPT` and `LEADERS_KEPT`.
#[derive(Clone, Debug, Default)]
pub(super) struct Logs {
    /// Entries up to this index are forgotten.
    forgotten: u64,
    /// The number of distinct entries ever written.
    entry_count: u64,
    /// The first write of each entry, by index and term. If all copies of an entry agree on its payload and on the
    /// preceding term, whole logs match by induction.
    written: Map<(u64, Term), FirstWrite>,
    committed: Map<u64, Committed>,
    /// Each term's leader, with its uncommitted entries.
    elected: Map<Term, ElectedLeader>,
    /// The result of applying the committed entries. They arrive in order, because the first server to apply an entry
    /// has applied all earlier ones or has a snapshot of them.
    reference: ReplicatedState,
    /// The servers that were leaders after their latest step.
    leading: Set<NodeId>,
    /// The index at which each server's key-value store was last compared.
    compared: Map<NodeId, u64>,
}

impl Logs {
    pub(super) fn new(config: &Config) -> Self {
        let members = config.initial_members();
        let reference = ReplicatedState { kv: Kv::default(), members };
        Self { reference, ..Self::default() }
    }

    pub(super) fn committed_count(&self) -> u64 {
        self.forgotten + self.committed.len() as u64
    }

    /// Checks a server's log writes in a step, and its log if it has just become a leader.
    pub(super) fn observe_log_writes(
        &mut self,
        board: &mut Board,
        at: At,
        node: NodeId,
        record: &Record<Raft>,
        world: &World<Raft>,
    ) {
        for outcome in &record.outcomes {
            let Outcome::Wrote { write, .. } = outcome else { continue };
            match write {
                Write::Append(entry) => {
                    let log = world.node(node).and_then(Raft::server).map(|server| &server.log);
                    let prev_term = log.and_then(|log| log.term_at(entry.index - 1));
                    self.on_append(board, at, node, entry, prev_term);
                }
                Write::Truncate { .. } => {
                    self.on_truncate(board, at, node, world.node(node).is_some_and(Raft::is_leader))
                }
                _ => {}
            }
        }

        match world.node(node).and_then(Raft::server).filter(|server| server.is_leader()) {
            Some(leader) if self.leading.insert(node) => {
                self.on_leader(board, at, node, leader.current_term, &leader.log)
            }
            Some(_) => {}
            None => {
                self.leading.remove(&node);
            }
        }
    }

    pub(super) fn observe_note(&mut self, board: &mut Board, at: At, node: NodeId, note: &Note, world: &World<Raft>) {
        let server = world.node(node).and_then(Raft::server);
        match note {
            Note::Applied { entry } => {
                let term = server.map_or(entry.term, |server| server.current_term);
                self.on_apply(board, at, node, entry, term);
            }
            Note::Truncated { from, is_conflict, .. } => board.see(&CONFLICT, at, |names| {
                let reason = if *is_conflict { ", which its leader does not have" } else { "" };
                format!("{} drops its entries from index {from} on{reason}", names.of(node))
            }),
            _ => {}
        }
    }

    /// Checks the snapshots that a server saves in a step. Call this after the step's applied entries are recorded.
    pub(super) fn observe_snapshots(&self, board: &mut Board, at: At, node: NodeId, record: &Record<Raft>) {
        for outcome in &record.outcomes {
            if let Outcome::Wrote { write: Write::Save(Cell::Snapshot(snapshot)), .. } = outcome {
                self.on_snapshot(board, at, node, snapshot);
            }
        }
    }

    /// Compares a server's key-value store with the result of the committed entries, whenever `last_applied` changes.
    pub(super) fn check_state_machine(&mut self, board: &mut Board, at: At, node: NodeId, world: &World<Raft>) {
        let Some(server) = world.node(node).and_then(Raft::server) else { return };
        let index = server.last_applied;
        if self.compared.insert(node, index) == Some(index) || index <= self.forgotten {
            return;
        }

        let known = self.committed.get(&index);
        if known.is_none_or(|known| known.kv != StableHasher::of(&server.kv)) {
            board.violate_with(&STATE_MACHINE_SAFETY, at, |names| {
                Reason::new(format!(
                    "the map of {} is not the result of the committed entries 1 to {index}",
                    names.of(node)
                ))
                .blames([node])
                .cites(known.map(|known| known.step))
            });
        }
    }

    /// Compares a snapshot with the result of the committed entries.
    fn on_snapshot(&self, board: &mut Board, at: At, node: NodeId, snapshot: &Snapshot) {
        let Snapshot { index, term, kv, members } = snapshot;
        if *index <= self.forgotten {
            return;
        }

        let problem = match self.committed.get(index) {
            None => "but nobody has applied that entry".to_owned(),
            Some(known) if known.term != *term => format!("but that entry is of term {}", known.term),
            Some(known) if known.state != StableHasher::of(&(kv, members)) => {
                format!("but entries 1 to {index} come to something else")
            }
            Some(_) => return,
        };

        // The snapshot may have come from a leader, so its holder is not necessarily at fault.
        board.violate_with(&STATE_MACHINE_SAFETY, at, |names| {
            Reason::new(format!("{} has a snapshot up to entry {index} of term {term}, {problem}", names.of(node)))
                .involves([node])
                .cites(self.committed.get(index).map(|known| known.step))
        });
    }

    /// Checks Log Matching: an entry and its predecessor's term must equal those of the entry's first write.
    fn on_append(&mut self, board: &mut Board, at: At, node: NodeId, entry: &Entry, prev_term: Option<Term>) {
        if entry.index <= self.forgotten {
            return;
        }

        let payload = StableHasher::of(&entry.payload);
        let known = self.written.entry((entry.index, entry.term)).or_insert_with(|| {
            self.entry_count += 1;
            FirstWrite { prev_term, payload, by: node, step: at.step }
        });
        let first = *known;
        known.prev_term = first.prev_term.or(prev_term);

        let (problem, at_fault) = if first.payload != payload {
            // The term had two leaders, which need not be this server's fault.
            ("but it holds something else", None)
        } else if first.prev_term.zip(prev_term).is_some_and(|(one, other)| one != other) {
            ("but the entry before it differs", Some(node))
        } else {
            return;
        };

        let Entry { index, term, .. } = entry;
        board.violate_with(&LOG_MATCHING, at, |names| {
            let previous = prev_term.and_then(|term| self.first_write_step(index - 1, term));
            Reason::new(format!(
                "{} writes entry {index} of term {term}, which was written before, {problem}",
                names.of(node)
            ))
            .involves([node, first.by])
            .blames(at_fault)
            .cites([first.step])
            .cites(at_fault.and(previous))
        });
    }

    /// Returns the step at which a leader created an entry.
    fn first_write_step(&self, index: u64, term: Term) -> Option<u64> {
        self.written.get(&(index, term)).map(|written| written.step)
    }

    /// Checks Leader Append-Only. A server that leads both before and after the step has truncated its log as a leader.
    fn on_truncate(&self, board: &mut Board, at: At, node: NodeId, leads_after: bool) {
        if leads_after && self.leading.contains(&node) {
            board.violate_with(&LEADER_APPEND_ONLY, at, |names| {
                let election = self.elected.values().rfind(|elected| elected.leader == node);
                Reason::new(format!("{} takes entries back while it leads", names.of(node)))
                    .blames([node])
                    .cites(election.map(|elected| elected.step))
            });
        }
    }

    /// Records a new leader's log, and checks that it has every entry committed in an earlier term.
    fn on_leader(&mut self, board: &mut Board, at: At, node: NodeId, term: Term, log: &Log) {
        let first = self.committed.last_key_value().map_or(self.forgotten, |(index, _)| *index) + 1;
        let terms = (first..=log.last_index()).map_while(|index| log.term_at(index)).collect();
        self.elected.insert(term, ElectedLeader { leader: node, step: at.step, first, terms });
        if self.elected.len() > LEADERS_KEPT {
            self.elected.pop_first();
        }

        let first = log.snapshot().index + 1;
        let incomplete = self
            .committed
            .range(first..)
            .find(|(index, committed)| committed.commit_term < term && log.term_at(**index) != Some(committed.term));
        if let Some((index, committed)) = incomplete {
            // The fault may lie with a voter, a follower that lost the entry, or the server that committed it.
            board.violate_with(&LEADER_COMPLETENESS, at, |names| {
                let Committed { term: entry_term, by, step, .. } = *committed;
                let leader = names.of(node);
                let committer = names.of(by);
                let text = format!(
                    "{leader} leads term {term} without entry {index} of term {entry_term}, which {committer} committed at step {step}"
                );
                Reason::new(text).involves([node, by]).cites([step]).cites(self.first_write_step(*index, entry_term))
            });
        }
    }

    /// Checks State Machine Safety: an applied entry must equal the first one applied at its index.
    fn on_apply(&mut self, board: &mut Board, at: At, node: NodeId, entry: &Entry, commit_term: Term) {
        if entry.index <= self.forgotten {
            return;
        }

        let payload = StableHasher::of(&entry.payload);
        if !self.committed.contains_key(&entry.index) {
            self.on_commit(board, at, node, entry, commit_term);
        }
        let known = self.committed.entry(entry.index).or_insert_with(|| {
            self.reference.apply(&entry.payload);
            let state = StableHasher::of(&self.reference);
            let kv = StableHasher::of(&self.reference.kv);
            Committed { term: entry.term, payload, state, kv, commit_term, by: node, step: at.step }
        });

        if (known.term, known.payload) != (entry.term, payload) {
            let Committed { term, by, step, .. } = *known;
            board.violate_with(&STATE_MACHINE_SAFETY, at, |names| {
                let second = names.of(node);
                let first = names.of(by);
                let applied = describe_entry(entry);
                let index = entry.index;
                let text = format!(
                    "{second} applies {applied} at index {index}, where {first} applied an entry of term {term} at step {step}"
                );
                Reason::new(text).involves([node, by]).cites([step]).cites(self.first_write_step(index, entry.term))
            });
        }

        self.forget();
    }

    /// Forgets old entries, once there are twice as many as have to be kept.
    fn forget(&mut self) {
        let last = self.committed.last_key_value().map_or(0, |(index, _)| *index);
        if last - self.forgotten >= 2 * ENTRIES_KEPT {
            let forgotten = last - ENTRIES_KEPT;
            self.forgotten = forgotten;
            self.committed.retain(|index, _| *index > forgotten);
            self.written.retain(|(index, _), _| *index > forgotten);
        }
    }

    /// Checks a newly committed entry: every known leader of a later term must have had it when it was elected.
    fn on_commit(&self, board: &mut Board, at: At, node: NodeId, entry: &Entry, commit_term: Term) {
        let incomplete = self.elected.range(commit_term + 1..).find(|(_, elected)| {
            let offset = entry.index.checked_sub(elected.first);
            offset.is_some_and(|offset| elected.terms.get(offset as usize) != Some(&entry.term))
        });

        if let Some((term, ElectedLeader { leader, step, .. })) = incomplete {
            board.violate_with(&LEADER_COMPLETENESS, at, |names| {
                let committer = names.of(node);
                let successor = names.of(*leader);
                let Entry { index, term: entry_term, .. } = *entry;
                let text = format!(
                    "{committer} commits entry {index} of term {entry_term} in term {commit_term}, but {successor}, elected for term \
                     {term} at step {step}, lacks it"
                );
                Reason::new(text).involves([node, *leader]).cites([*step]).cites(self.first_write_step(index, entry_term))
            });
        }
    }

    pub(super) fn written_basis(&self) -> String {
        count_of(self.entry_count, ("entry", "entries"), "checked")
    }

    pub(super) fn committed_basis(&self) -> String {
        count_of(self.committed_count(), ("entry", "entries"), "committed")
    }
}

/// Describes an entry for a violation's evidence.
fn describe_entry(entry: &Entry) -> String {
    match &entry.payload {
        Payload::Noop => format!("an empty entry of term {}", entry.term),
        Payload::Command { op, .. } => format!("{op} of term {}", entry.term),
        Payload::Members(_) => format!("a membership of term {}", entry.term),
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_board;
    use super::*;
    use crate::raft::{KvOp, Origin};
    use check::Status;
    use sim::RequestId;

    const AT: At = At { step: 9, time_us: 9_000 };
    const N1: NodeId = NodeId(0);
    const N2: NodeId = NodeId(1);

    fn entry(index: u64, term: Term, value: i64) -> Entry {
        let origin = Origin::Direct(RequestId { at_us: 0, node: N1, ordinal: 0 });
        Entry { index, term, payload: Payload::Command { origin, op: KvOp::Put { key: "x".into(), value } } }
    }

    fn log(terms: &[Term]) -> Log {
        let snapshot = Snapshot { index: 0, term: 0, kv: Kv::default(), members: Members::default() };
        let entries: Vec<_> = (1..).zip(terms).map(|(index, &term)| entry(index, term, 0)).collect();
        Log::restore(snapshot, 0, &entries).0
    }

    #[test]
    fn different_content_under_one_index_and_term_is_rejected() {
        let mut logs = Logs::default();
        let mut board = test_board();

        logs.on_append(&mut board, AT, N1, &entry(1, 1, 7), Some(0));
        logs.on_append(&mut board, AT, N2, &entry(1, 1, 7), Some(0));
        logs.on_append(&mut board, AT, N2, &entry(1, 2, 8), Some(0));
        assert_eq!(board.status(&LOG_MATCHING, 0), Status::Holds);

        logs.on_append(&mut board, AT, N2, &entry(1, 1, 8), Some(0));
        assert_eq!(board.status(&LOG_MATCHING, 0), Status::Violated);
    }

    #[test]
    fn equal_entries_on_different_predecessors_are_rejected() {
        let mut logs = Logs::default();
        let mut board = test_board();

        logs.on_append(&mut board, AT, N1, &entry(2, 3, 7), Some(1));
        logs.on_append(&mut board, AT, N2, &entry(2, 3, 7), None);
        assert_eq!(board.status(&LOG_MATCHING, 0), Status::Holds, "a compacted predecessor cannot be compared");

        logs.on_append(&mut board, AT, N2, &entry(2, 3, 7), Some(2));
        assert_eq!(board.status(&LOG_MATCHING, 0), Status::Violated);
    }

    #[test]
    fn a_leader_that_truncates_its_log_is_rejected() {
        let mut logs = Logs::default();
        let mut board = test_board();

        logs.on_truncate(&mut board, AT, N1, false);
        // The server becomes a leader in this step, so it truncated its log as a follower.
        logs.on_truncate(&mut board, AT, N1, true);
        logs.leading.insert(N1);
        logs.on_truncate(&mut board, AT, N1, false);
        logs.on_truncate(&mut board, AT, N2, true);
        assert_eq!(board.status(&LEADER_APPEND_ONLY, 0), Status::Holds);

        logs.on_truncate(&mut board, AT, N1, true);
        assert_eq!(board.status(&LEADER_APPEND_ONLY, 0), Status::Violated);
        assert!(board.violated());
    }

    #[test]
    fn a_later_leader_without_a_committed_entry_is_rejected() {
        let mut logs = Logs::default();
        let mut board = test_board();
        logs.on_apply(&mut board, AT, N1, &entry(2, 1, 7), 3);

        logs.on_leader(&mut board, AT, N2, 2, &log(&[1]));
        assert_eq!(board.status(&LEADER_COMPLETENESS, 0), Status::Holds, "term 2 is older than the commit in term 3");

        logs.on_leader(&mut board, AT, N2, 4, &log(&[1, 1]));
        assert_eq!(board.status(&LEADER_COMPLETENESS, 0), Status::Holds);

        logs.on_leader(&mut board, AT, N2, 4, &log(&[1, 2]));
        assert_eq!(board.status(&LEADER_COMPLETENESS, 0), Status::Violated);
    }

    #[test]
    fn a_late_commit_of_an_entry_that_a_newer_leader_lacks_is_rejected() {
        let commits_late = |log_of_n2: &[Term]| {
            let mut logs = Logs::default();
            let mut board = test_board();
            logs.on_apply(&mut board, AT, N1, &entry(1, 1, 7), 1);
            logs.on_leader(&mut board, AT, N2, 2, &log(log_of_n2));
            // Only now does n1, the leader of term 1, learn that a majority has its second entry.
            logs.on_apply(&mut board, AT, N1, &entry(2, 1, 7), 1);
            board.status(&LEADER_COMPLETENESS, 0)
        };

        assert_eq!(commits_late(&[1, 1]), Status::Holds);
        assert_eq!(commits_late(&[1]), Status::Violated);
        assert_eq!(commits_late(&[1, 2]), Status::Violated);
    }

    #[test]
    fn different_entries_applied_at_one_index_are_rejected() {
        let mut logs = Logs::default();
        let mut board = test_board();

        logs.on_apply(&mut board, AT, N1, &entry(1, 1, 7), 1);
        logs.on_apply(&mut board, AT, N2, &entry(1, 1, 7), 1);
        assert_eq!(board.status(&STATE_MACHINE_SAFETY, 0), Status::Holds);

        logs.on_apply(&mut board, AT, N2, &entry(1, 2, 7), 2);
        assert_eq!(board.status(&STATE_MACHINE_SAFETY, 0), Status::Violated);
    }

    #[test]
    fn old_entries_are_forgotten_but_counted() {
        let mut logs = Logs::default();
        let mut board = test_board();
        for index in 1..=10 * ENTRIES_KEPT {
            logs.on_append(&mut board, AT, N1, &entry(index, 1, 7), Some(1));
            logs.on_apply(&mut board, AT, N1, &entry(index, 1, 7), 1);
        }

        assert_eq!(logs.written_basis(), "10240 entries checked");
        assert_eq!(logs.committed_count(), 10 * ENTRIES_KEPT);
        assert!(logs.committed.len() as u64 <= 2 * ENTRIES_KEPT && logs.written.len() as u64 <= 2 * ENTRIES_KEPT);

        // A forgotten index is no longer checked, but a recent one is.
        logs.on_apply(&mut board, AT, N2, &entry(3, 1, 8), 1);
        assert!(!board.violated());
        logs.on_apply(&mut board, AT, N2, &entry(9 * ENTRIES_KEPT + 1, 1, 8), 1);
        assert_eq!(board.status(&STATE_MACHINE_SAFETY, 0), Status::Violated);
    }

    #[test]
    fn a_snapshot_that_differs_from_the_committed_entries_is_rejected() {
        let members = Members::from(Set::from([N1, N2]));
        let member = Entry { index: 2, term: 1, payload: Payload::Members(members.clone()) };
        let origin = Origin::Session { client: NodeId(7), session: 9, number: 1 };
        let add = KvOp::Add { key: "x".into(), by: 1 };
        let added = Entry { index: 3, term: 2, payload: Payload::Command { origin, op: add.clone() } };

        let mut logs = Logs::default();
        let mut board = test_board();
        for entry in [entry(1, 1, 7), member, added] {
            logs.on_apply(&mut board, AT, N1, &entry, 2);
        }

        let mut kv = Kv::default();
        kv.apply(
            Origin::Direct(RequestId { at_us: 0, node: N1, ordinal: 0 }),
            &KvOp::Put { key: "x".into(), value: 7 },
        );
        let before = Snapshot { index: 2, term: 1, kv: kv.clone(), members: members.clone() };
        // Without the session, the values are the same. Only a retry would show the difference.
        let mut without_session = kv.clone();
        without_session.apply(Origin::Direct(RequestId { at_us: 1, node: N1, ordinal: 0 }), &add);
        kv.apply(origin, &add);
        let right = Snapshot { index: 3, term: 2, kv, members };

        logs.on_snapshot(&mut board, AT, N1, &right);
        // An earlier snapshot from a lagging server is valid too.
        logs.on_snapshot(&mut board, AT, N2, &before);
        assert_eq!(board.status(&STATE_MACHINE_SAFETY, 0), Status::Holds);
        assert_eq!(without_session.values(), right.kv.values());

        let wrong = [
            Snapshot { kv: before.kv.clone(), ..right.clone() },
            Snapshot { kv: without_session, ..right.clone() },
            Snapshot { members: Set::from([N1]).into(), ..right.clone() },
            // The same servers, but two majorities.
            Snapshot { members: Members::joint(&[N1].into(), &[N2].into()), ..right.clone() },
            Snapshot { term: 1, ..right.clone() },
            Snapshot { index: 2, ..right.clone() },
            Snapshot { index: 4, ..right },
        ];
        for snapshot in wrong {
            let mut board = board.clone();
            logs.on_snapshot(&mut board, AT, N2, &snapshot);
            assert_eq!(board.status(&STATE_MACHINE_SAFETY, 0), Status::Violated, "{snapshot:?}");
        }
    }
}
