//! One server's log: a snapshot and the entries after it, indexed from 1.
//!
//! This is a plain data structure, without messages, timers or disk access. It tracks the position of its first entry
//! in the log file, so that the caller can truncate and compact the file to match.

use super::Term;
use super::kv::{Kv, KvOp, Origin};
use super::quorum::Members;

/// The contents of an entry.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Payload {
    /// The no-op with which a leader starts its term (§8).
    Noop,
    /// A client's operation.
    Command {
        /// The operation's id.
        origin: Origin,
        /// The operation.
        op: KvOp,
    },
    /// A new configuration (§6; diss. §4), which takes effect as soon as it is in the log.
    Members(Members),
}

/// An entry of the log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    /// The entry's index, from 1.
    pub index: u64,
    /// The term of the leader that created the entry.
    pub term: Term,
    /// The entry's contents.
    pub payload: Payload,
}

impl Entry {
    const fn is_configuration(&self) -> bool {
        matches!(self.payload, Payload::Members(_))
    }
}

/// The state that replaces a prefix of the log (§7).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Snapshot {
    /// `lastIncludedIndex`: the index of the last entry that the snapshot replaces.
    pub index: u64,
    /// `lastIncludedTerm`: the term of that entry.
    pub term: Term,
    /// The state machine after that entry.
    pub kv: Kv,
    /// The configuration as of that entry, which may be joint.
    pub members: Members,
}

/// The term and index of a log's last entry. A greater value means a more up-to-date log (§5.4.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LogEnd {
    /// The last entry's term. It comes first, so that the derived order compares it first.
    pub term: Term,
    /// The last entry's index.
    pub index: u64,
}

/// A follower's hint after a failed consistency check, which lets the leader back up by whole terms (§5.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Conflict {
    /// The term of the conflicting entry, or `None` if the follower's log is too short.
    pub term: Option<Term>,
    /// The first index of `term` in the follower's log. If `term` is `None`, the index after the follower's last entry.
    pub index: u64,
}

/// A server's log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Log {
    snapshot: Snapshot,
    entries: Vec<Entry>,
    /// The indexes of the configuration entries, cached to avoid a search.
    config_indexes: Vec<u64>,
    /// The position of `entries[0]` in the log file.
    position: u64,
}

impl Log {
    /// Rebuilds a log from a snapshot and the log file, whose first entry is at `position`.
    ///
    /// Entries that the snapshot replaces are skipped. If the entries contradict the snapshot, all of them are dropped,
    /// and the second result is the position at which the caller must truncate the file.
    #[must_use]
    pub fn restore(snapshot: Snapshot, position: u64, entries: &[Entry]) -> (Self, Option<u64>) {
        let replaced = entries.iter().take_while(|entry| entry.index <= snapshot.index).count();
        let continues = match entries[..replaced].last() {
            Some(last) => last.index == snapshot.index && last.term == snapshot.term,
            None => entries.first().is_none_or(|first| first.index == snapshot.index + 1),
        };

        if !continues {
            return (Self { snapshot, entries: Vec::new(), config_indexes: Vec::new(), position }, Some(position));
        }

        let entries = entries[replaced..].to_vec();
        let config_indexes = entries.iter().filter(|entry| entry.is_configuration()).map(|entry| entry.index).collect();
        (Self { snapshot, entries, config_indexes, position: position + replaced as u64 }, None)
    }

    /// Returns the latest snapshot. Its index is 0 if none has been taken yet.
    #[must_use]
    pub const fn snapshot(&self) -> &Snapshot {
        &self.snapshot
    }

    /// Returns the entries after the snapshot.
    #[must_use]
    pub fn entries(&self) -> &[Entry] {
        &self.entries
    }

    /// Returns the index of the last entry, or the snapshot's if there are no entries.
    #[must_use]
    pub fn last_index(&self) -> u64 {
        self.snapshot.index + self.entries.len() as u64
    }

    /// Returns the term of the last entry, or the snapshot's if there are no entries.
    #[must_use]
    pub fn last_term(&self) -> Term {
        self.entries.last().map_or(self.snapshot.term, |entry| entry.term)
    }

    /// Returns the term and index of the last entry.
    #[must_use]
    pub fn end(&self) -> LogEnd {
        LogEnd { term: self.last_term(), index: self.last_index() }
    }

    /// Returns the term at an index, or `None` if the index is below the snapshot's or past the end of the log. Index 0
    /// has term 0.
    #[must_use]
    pub fn term_at(&self, index: u64) -> Option<Term> {
        if index == self.snapshot.index {
            return Some(self.snapshot.term);
        }
        self.entry(index).map(|entry| entry.term)
    }

    /// Returns the entry at an index, or `None` if it is compacted or past the end.
    #[must_use]
    pub fn entry(&self, index: u64) -> Option<&Entry> {
        let offset = index.checked_sub(self.snapshot.index + 1)?;
        self.entries.get(offset as usize)
    }

    /// Whether the log has an entry with the same index and term. Compacted entries are committed, so they always
    /// match.
    #[must_use]
    pub fn contains(&self, entry: &Entry) -> bool {
        entry.index <= self.snapshot.index || self.term_at(entry.index) == Some(entry.term)
    }

    /// Returns up to `count` entries, starting at index `from`, which must be after the snapshot.
    #[must_use]
    pub fn slice(&self, from: u64, count: usize) -> Vec<Entry> {
        debug_assert!(from > self.snapshot.index, "entry {from} is in the snapshot");
        let start = ((from - self.snapshot.index - 1) as usize).min(self.entries.len());
        let end = (start + count).min(self.entries.len());
        self.entries[start..end].to_vec()
    }

    /// Whether this log has a later last term than the other, or the same last term and more entries (§5.4.1).
    #[must_use]
    pub fn is_more_up_to_date_than(&self, other: LogEnd) -> bool {
        self.end() > other
    }

    /// Returns the latest configuration, whether or not its entry is committed.
    #[must_use]
    pub fn members(&self) -> &Members {
        self.members_at(u64::MAX)
    }

    /// Returns the configuration as of an index.
    #[must_use]
    pub fn members_at(&self, index: u64) -> &Members {
        let count = self.config_indexes.partition_point(|&config_index| config_index <= index);
        let latest = self.config_indexes[..count].last().and_then(|&config_index| self.entry(config_index));
        match latest.map(|entry| &entry.payload) {
            Some(Payload::Members(members)) => members,
            _ => &self.snapshot.members,
        }
    }

    /// Returns the index of the latest configuration entry, or the snapshot's if there is none.
    #[must_use]
    pub fn members_index(&self) -> u64 {
        self.config_indexes.last().copied().unwrap_or(self.snapshot.index)
    }

    /// Returns a hint for the leader, or `None` if the log has an entry with this index and term.
    #[must_use]
    pub fn conflict_at(&self, index: u64, term: Term) -> Option<Conflict> {
        match self.term_at(index) {
            Some(own_term) if own_term == term => None,
            Some(own_term) => {
                let first = self.entries.iter().find(|entry| entry.term == own_term).map_or(index, |entry| entry.index);
                Some(Conflict { term: Some(own_term), index: first })
            }
            // The log is too short. Callers do not ask about compacted entries, which always match.
            None => Some(Conflict { term: None, index: self.last_index() + 1 }),
        }
    }

    /// Returns the last index with this term, if any.
    #[must_use]
    pub fn last_index_of_term(&self, term: Term) -> Option<u64> {
        if let Some(entry) = self.entries.iter().rfind(|entry| entry.term == term) {
            return Some(entry.index);
        }
        (self.snapshot.term == term && self.snapshot.index > 0).then_some(self.snapshot.index)
    }

    /// Returns the position in the log file after the last entry.
    #[must_use]
    pub const fn file_end(&self) -> u64 {
        self.position + self.entries.len() as u64
    }

    /// Sets the position in the log file at which an empty log begins.
    pub const fn start_file_at(&mut self, position: u64) {
        self.position = position;
    }

    /// Appends an entry.
    ///
    /// # Panics
    ///
    /// If the entry does not have the next index.
    pub fn push(&mut self, entry: Entry) {
        assert_eq!(entry.index, self.last_index() + 1, "entries have no gaps");
        if entry.is_configuration() {
            self.config_indexes.push(entry.index);
        }
        self.entries.push(entry);
    }

    /// Deletes the entries from `index` on. Returns the position at which the caller must truncate the log file.
    pub fn truncate(&mut self, index: u64) -> u64 {
        assert!(index > self.snapshot.index, "compacted entries cannot be truncated");

        let kept = ((index - self.snapshot.index - 1) as usize).min(self.entries.len());
        self.entries.truncate(kept);
        self.config_indexes.retain(|&config_index| config_index < index);
        self.position + kept as u64
    }

    /// Replaces a prefix of the log with a snapshot. If the log lacks the snapshot's last entry, all entries are
    /// dropped.
    ///
    /// Returns the position before which the caller can discard the log file.
    pub fn compact(&mut self, snapshot: Snapshot) -> u64 {
        assert!(snapshot.index >= self.snapshot.index, "a snapshot cannot replace a newer one");

        let continues = self.term_at(snapshot.index) == Some(snapshot.term);
        let dropped = if continues { (snapshot.index - self.snapshot.index) as usize } else { self.entries.len() };
        self.entries.drain(..dropped);
        self.config_indexes.retain(|&config_index| continues && config_index > snapshot.index);

        self.position += dropped as u64;
        self.snapshot = snapshot;
        self.position
    }
}

#[cfg(test)]
mod tests {
    use sim::random::{Domain, Stream};
    use sim::{NodeId, Set};

    use super::*;

    fn entry(index: u64, term: Term) -> Entry {
        Entry { index, term, payload: Payload::Noop }
    }

    fn snapshot(index: u64, term: Term) -> Snapshot {
        Snapshot { index, term, kv: Kv::default(), members: Members::default() }
    }

    /// Returns a log without a snapshot, whose entries have these terms.
    fn log(terms: &[Term]) -> Log {
        let entries: Vec<_> = (1..).zip(terms).map(|(index, &term)| entry(index, term)).collect();
        Log::restore(snapshot(0, 0), 0, &entries).0
    }

    #[test]
    fn conflicts_in_figure_7_skip_whole_terms() {
        // The leader of Figure 7 has terms 1 1 1 4 4 5 5 6 6 6; the followers are (a) to (f).
        let conflict = |terms: &[Term]| log(terms).conflict_at(10, 6);
        assert_eq!(conflict(&[1, 1, 1, 4, 4, 5, 5, 6, 6]), Some(Conflict { term: None, index: 10 }));
        assert_eq!(conflict(&[1, 1, 1, 4]), Some(Conflict { term: None, index: 5 }));
        assert_eq!(conflict(&[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6]), None);
        assert_eq!(conflict(&[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7]), None);
        assert_eq!(conflict(&[1, 1, 1, 4, 4, 4, 4]), Some(Conflict { term: None, index: 8 }));
        assert_eq!(conflict(&[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3]), Some(Conflict { term: Some(3), index: 7 }));
    }

    #[test]
    fn up_to_date_compares_terms_first_and_then_length() {
        let own = log(&[1, 1, 2]);
        let is_ahead_of = |term, index| own.is_more_up_to_date_than(LogEnd { term, index });

        assert!(!is_ahead_of(2, 3));
        assert!(!is_ahead_of(3, 1), "a later term wins over length");
        assert!(is_ahead_of(1, 9), "length does not win over a later term");
        assert!(is_ahead_of(2, 2));
    }

    #[test]
    fn truncating_and_compacting_return_file_positions() {
        let mut log = log(&[1, 1, 2, 2, 3]);
        assert_eq!(log.compact(snapshot(2, 1)), 2);
        assert_eq!((log.last_index(), log.term_at(2), log.term_at(1)), (5, Some(1), None));

        assert_eq!(log.truncate(4), 3);
        assert_eq!(log.last_index(), 3);
        log.push(entry(4, 4));
        assert_eq!(log.slice(3, 9), [entry(3, 2), entry(4, 4)]);

        // A leader's snapshot whose last entry is not in the log replaces the whole log.
        assert_eq!(log.compact(snapshot(9, 5)), 4);
        assert_eq!((log.last_index(), log.last_term(), log.entries().len()), (9, 5, 0));
    }

    #[test]
    fn a_crash_between_snapshot_and_discard_is_repaired() {
        let file = [entry(1, 1), entry(2, 1), entry(3, 2)];

        let (mut continued, truncate_at) = Log::restore(snapshot(2, 1), 0, &file);
        assert_eq!((continued.last_index(), continued.entries().len(), truncate_at), (3, 1, None));
        assert_eq!(continued.truncate(3), 2, "the position of the third entry");

        // The snapshot has term 4 at index 2, which overrules the file.
        let (overruled, truncate_at) = Log::restore(snapshot(2, 4), 0, &file);
        assert_eq!((overruled.last_index(), overruled.entries().len(), truncate_at), (2, 0, Some(0)));

        let (beyond, truncate_at) = Log::restore(snapshot(7, 4), 5, &file);
        assert_eq!((beyond.last_index(), beyond.entries().len(), truncate_at), (7, 0, Some(5)));
    }

    #[test]
    fn the_latest_configuration_applies_until_it_is_truncated() {
        let set = |ids: &[u32]| Members::from(ids.iter().map(|&id| NodeId(id)).collect::<Set<_>>());
        let mut log = log(&[1]);
        log.push(Entry { index: 2, term: 1, payload: Payload::Members(set(&[0, 1])) });
        log.push(entry(3, 1));

        assert_eq!((log.members(), log.members_index()), (&set(&[0, 1]), 2));
        assert_eq!(log.members_at(1), &Members::default());

        log.truncate(2);
        assert_eq!((log.members(), log.members_index()), (&Members::default(), 0));
    }

    /// Compares the cached configuration indexes with a linear search, after random appends, truncations, snapshots and
    /// restarts.
    #[test]
    fn cached_configurations_match_a_linear_search() {
        let mut found_in_log = 0;
        for seed in 0..200 {
            let mut draw = Stream::new(seed, Domain::Faults, 0);
            let mut log = log(&[]);
            for number in 0..60 {
                let start = log.snapshot().index;
                let end = log.last_index();
                match draw.range(0, 7) {
                    0..=2 => log.push(entry(end + 1, 1)),
                    3 | 4 => {
                        let members = Set::from([NodeId(number)]).into();
                        log.push(Entry { index: end + 1, term: 1, payload: Payload::Members(members) });
                    }
                    5 if end > start => drop(log.truncate(draw.range(start + 1, end))),
                    6 => {
                        // Sometimes the snapshot reaches past the end of the log.
                        let index = start + draw.range(0, 8);
                        let members = log.members_at(index).clone();
                        log.compact(Snapshot { members, ..snapshot(index, u64::from(index > 0)) });
                    }
                    _ => log = Log::restore(log.snapshot().clone(), 0, log.entries()).0,
                }

                for index in log.snapshot().index..=log.last_index() {
                    let found = log.entries().iter().rev().find_map(|entry| match &entry.payload {
                        Payload::Members(members) if entry.index <= index => Some((entry.index, members)),
                        _ => None,
                    });
                    found_in_log += u32::from(found.is_some());
                    let (newest, members) = found.unwrap_or((log.snapshot().index, &log.snapshot().members));
                    assert_eq!(log.members_at(index), members, "seed {seed}");
                    if index == log.last_index() {
                        assert_eq!((log.members_index(), log.members()), (newest, members), "seed {seed}");
                    }
                }
            }
        }

        assert!(found_in_log > 1_000, "only {found_in_log} indexes had a configuration entry");
    }
}
