//! Checks that no acknowledged write is lost.

use std::collections::BTreeMap;

use algorithms::bounded::LastN;
use check::{At, Board, Property, Reason};
use sim::{Command, Event, Map, NodeId, Outcome, Record, Set, Write};

use super::{Config, HashRing, Note};
use crate::hash_ring::{Entry, KeyOp, Origin, Version, Versioned};

/// An operation that starts after a write was acknowledged finds that write or a newer one, even while keys move. This
/// is promised only if read and write quorums overlap.
pub const ACKNOWLEDGED_WRITES: Property =
    Property::always("acknowledged-writes-survive", "Durable writes", "No acknowledged write is lost");

/// The reason why nothing is promised after a forced removal.
const FORCED_REMOVAL: &str = "a server was removed without its handoff";

/// An acknowledged write.
#[derive(Clone, Copy, Debug)]
struct AckedWrite {
    version: Version,
    value: i64,
    /// The step in which the client got the acknowledgment.
    step: u64,
    /// The last server to delete the key after the acknowledgment, and the step of the deletion.
    deletion: Option<(NodeId, u64)>,
}

/// The most replaced versions that are remembered for one key.
const REPLACED_MAX: usize = 128;

#[derive(Clone, Debug)]
pub(super) struct DurabilityCheck {
    /// Whether R + W > N. Otherwise nothing is promised.
    quorums_overlap: bool,
    /// The reason why values may be gone, once a server has left without a handoff.
    eviction: Option<&'static str>,
    /// The newest acknowledged write of each key.
    acked: BTreeMap<String, AckedWrite>,
    /// By key, the versions that a later write has replaced although its own version is lower, each with the step in which that
    /// write was acknowledged. Versions start over once a key's server has left without a handoff.
    replaced: BTreeMap<String, LastN<(Version, u64), REPLACED_MAX>>,
    /// For each open operation, the newest write of its key that was acknowledged before the operation began.
    open: Map<Origin, Option<AckedWrite>>,
    /// The sender of the message that the current step delivers.
    sender: Option<NodeId>,
    /// The step in which the latest change of the ring started.
    change_step: Option<u64>,
    /// The number of operations that have started.
    pub(super) invoked: u64,
    /// The number of operations that have completed.
    pub(super) answered: u64,
    /// The number of operations that missed an acknowledged write.
    pub(super) stale_results: u64,
}

impl DurabilityCheck {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            quorums_overlap: config.read_quorum + config.write_quorum > config.replicas,
            eviction: config.client_ejection.then_some("each client ejects servers by itself"),
            acked: BTreeMap::new(),
            replaced: BTreeMap::new(),
            open: Map::new(),
            sender: None,
            change_step: None,
            invoked: 0,
            answered: 0,
            stale_results: 0,
        }
    }

    pub(super) fn acknowledged(&self) -> impl Iterator<Item = (&String, Version)> {
        self.acked.iter().map(|(key, acked)| (key, acked.version))
    }

    /// Whether a stored version of a key is the newest acknowledged write, or a later one.
    pub(super) fn is_current(&self, key: &str, version: Version) -> bool {
        self.acked.get(key).is_none_or(|acked| self.includes(key, *acked, version))
    }

    /// Whether a version of a key is the write `acked`, or a later one.
    fn includes(&self, key: &str, acked: AckedWrite, version: Version) -> bool {
        let replaced = self.replaced.get(key).into_iter().flatten();
        if replaced.clone().any(|&(old, step)| old == version && step <= acked.step) {
            return false;
        }
        let is_later_write = self.open.contains_key(&version.origin)
            || self.acked.get(key).is_some_and(|newest| newest.version == version);
        version >= acked.version || (self.eviction.is_some() && is_later_write)
    }

    pub(super) fn on_note(&mut self, board: &mut Board, at: At, note: &Note) {
        match note {
            Note::Invoked { origin, op } => {
                self.invoked += 1;
                self.open.insert(*origin, self.acked.get(op.key()).copied());
            }
            Note::Answered { origin, op, stored } => self.on_answer(board, at, *origin, op, *stored),
            Note::DeclaredDead { .. } => self.eviction = Some("a cache loses the values of a dead server"),
            Note::GaveUp { origin, .. } => _ = self.open.remove(origin),
            Note::ChangeStarted { .. } => self.change_step = Some(at.step),
            _ => {}
        }
    }

    pub(super) const fn on_forced_removal(&mut self) {
        self.eviction = Some(FORCED_REMOVAL);
    }

    /// Reports the keys that were lost with `servers`. They start over, so that later operations are not counted as stale.
    pub(super) fn on_keys_lost(&mut self, board: &mut Board, at: At, keys: &[String], servers: &Set<NodeId>) {
        let Some(first) = keys.first() else { return };
        board.concede_with(&ACKNOWLEDGED_WRITES, at, FORCED_REMOVAL, |names| {
            let others = if keys.len() > 1 { format!(" and {} more", keys.len() - 1) } else { String::new() };
            Reason::new(format!("the value of “{first}”{others} was lost with {}", names.list(servers.iter())))
                .involves(servers.iter().copied())
                .cites(self.change_step)
        });

        let versions: Vec<Version> = keys.iter().filter_map(|key| Some(self.acked.remove(key)?.version)).collect();
        for preceding in self.open.values_mut() {
            preceding.take_if(|acked| versions.contains(&acked.version));
        }
    }

    /// Checks a completed operation against the writes that preceded it, and records it if it is a write.
    fn on_answer(&mut self, board: &mut Board, at: At, origin: Origin, op: &KeyOp, stored: Option<Versioned>) {
        let Some(&preceding) = self.open.get(&origin) else { return };
        let missed =
            preceding.filter(|&acked| stored.is_none_or(|stored| !self.includes(op.key(), acked, stored.version)));
        self.open.remove(&origin);
        self.answered += 1;

        if let Some(acked) = missed {
            self.stale_results += 1;
            let reason = |_: &check::Names| self.explain_lost_write(acked, origin, op, stored);
            if let Some(why) = self.eviction {
                board.concede_with(&ACKNOWLEDGED_WRITES, at, why, reason);
            } else if self.quorums_overlap {
                board.violate_with(&ACKNOWLEDGED_WRITES, at, reason);
            } else {
                board.concede_with(&ACKNOWLEDGED_WRITES, at, "read and write quorums do not overlap", reason);
            }
        }

        if let (KeyOp::Put { key, .. }, Some(Versioned { version, value })) = (op, stored) {
            let acked = AckedWrite { version, value, step: at.step, deletion: None };
            let newest = self.acked.entry(key.clone()).or_insert(acked);
            if newest.version < version {
                *newest = acked;
            } else if self.eviction.is_some() && preceding.is_some_and(|earlier| earlier.version == newest.version) {
                self.replaced.entry(key.clone()).or_default().push((newest.version, at.step));
                *newest = acked;
            }
        }
    }

    /// Builds the evidence for an operation that missed the write `acked`.
    fn explain_lost_write(&self, acked: AckedWrite, origin: Origin, op: &KeyOp, stored: Option<Versioned>) -> Reason {
        let outcome = match (op, stored) {
            (KeyOp::Get { .. }, None) => "a read that started later found nothing".to_owned(),
            (KeyOp::Get { .. }, Some(old)) => format!("a read that started later found {}", old.value),
            (KeyOp::Put { value, .. }, _) => format!("a later write of {value} counts as older"),
        };
        let deletion = self.acked.get(op.key()).and_then(|newest| newest.deletion);

        Reason::new(format!("{}={} was acknowledged, and {outcome}", op.key(), acked.value))
            .involves([acked.version.origin.client, origin.client])
            .involves(self.sender)
            .involves(deletion.map(|(server, _)| server))
            .cites([acked.step])
            .cites(self.change_step)
            .cites(deletion.map(|(_, step)| step))
    }

    /// Tracks senders and deletions, and forgets the open operations of a crashed or removed client.
    pub(super) fn observe(&mut self, record: &Record<HashRing>) {
        self.sender = if let Event::Deliver { id, .. } = record.event { Some(id.from) } else { None };

        for outcome in &record.outcomes {
            if let Outcome::Wrote { write: Write::Append(Entry::Drop(key)), .. } = outcome
                && let Some(acked) = self.acked.get_mut(key)
            {
                acked.deletion = record.event.node().map(|server| (server, record.step));
            }
        }

        if let Event::Command(Command::Crash(node) | Command::RemoveNode(node)) = record.event {
            self.open.retain(|origin, _| origin.client != node);
        }
    }

    pub(super) fn basis(&self) -> String {
        if self.quorums_overlap {
            format!("{} of {} operations answered", self.answered, self.invoked)
        } else {
            "read and write quorums do not overlap, so nothing is promised".to_owned()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::{test_board, test_config};
    use super::*;

    const fn at(step: u64) -> At {
        At { step, time_us: step * 1_000 }
    }

    fn origin(number: u64) -> Origin {
        Origin { client: NodeId(4), session: 1, number }
    }

    fn get() -> KeyOp {
        KeyOp::Get { key: "x".into() }
    }

    fn put(value: i64) -> KeyOp {
        KeyOp::Put { key: "x".into(), value }
    }

    fn stored(counter: u64, number: u64, value: i64) -> Option<Versioned> {
        Some(Versioned { version: Version { counter, origin: origin(number) }, value })
    }

    /// Feeds these notes to the check, one per step, and returns the board.
    fn board_after(check: &mut DurabilityCheck, notes: &[Note]) -> Board {
        let mut board = test_board();
        for (step, note) in (1..).zip(notes) {
            check.on_note(&mut board, at(step), note);
        }
        board
    }

    fn invoked(number: u64, op: KeyOp) -> Note {
        Note::Invoked { origin: origin(number), op }
    }

    fn answered(number: u64, op: KeyOp, stored: Option<Versioned>) -> Note {
        Note::Answered { origin: origin(number), op, stored }
    }

    /// Acknowledges x=1, starts an operation, and gives it this answer.
    fn after_a_write(op: KeyOp, answer: Option<Versioned>) -> Board {
        let notes =
            [invoked(1, put(1)), answered(1, put(1), stored(5, 1, 1)), invoked(2, op.clone()), answered(2, op, answer)];
        let mut check = DurabilityCheck::new(&test_config());
        assert!(!board_after(&mut check, &notes[..3]).violated());
        board_after(&mut DurabilityCheck::new(&test_config()), &notes)
    }

    #[test]
    fn a_stale_read_is_rejected() {
        assert!(!after_a_write(get(), stored(5, 1, 1)).violated());
        assert!(!after_a_write(get(), stored(6, 9, 3)).violated());

        for old in [None, stored(4, 9, 3)] {
            let board = after_a_write(get(), old);
            let reason = &board.evidence(&ACKNOWLEDGED_WRITES).unwrap().reason;
            assert!(reason.contains("x=1 was acknowledged"), "{reason}");
            let citations = board.citations(&ACKNOWLEDGED_WRITES, 0).unwrap();
            assert_eq!((citations.involved, citations.steps), (vec![origin(1).client], vec![2]));
        }
    }

    #[test]
    fn a_later_write_with_a_lower_version_is_rejected() {
        assert!(!after_a_write(put(2), stored(6, 2, 2)).violated());
        assert!(after_a_write(put(2), stored(1, 2, 2)).violated());
    }

    /// Acknowledges x=1, evicts a server, acknowledges x=2 under a lower version, and lets a read find this.
    fn stale_results_after_an_eviction(found: Option<Versioned>) -> u64 {
        let notes = [
            invoked(1, put(1)),
            answered(1, put(1), stored(5, 1, 1)),
            Note::DeclaredDead { server: NodeId(0) },
            invoked(2, put(2)),
            answered(2, put(2), stored(1, 2, 2)),
            invoked(3, get()),
            answered(3, get(), found),
        ];
        let mut check = DurabilityCheck::new(&test_config());
        board_after(&mut check, &notes);
        check.stale_results
    }

    #[test]
    fn after_an_eviction_a_write_replaces_a_higher_version() {
        assert_eq!(stale_results_after_an_eviction(stored(1, 2, 2)), 0);
        assert_eq!(stale_results_after_an_eviction(stored(5, 1, 1)), 1, "the evicted value has come back");
        assert_eq!(stale_results_after_an_eviction(None), 1);
    }

    #[test]
    fn a_read_may_miss_a_concurrent_write() {
        let notes =
            [invoked(2, get()), invoked(1, put(1)), answered(1, put(1), stored(1, 1, 1)), answered(2, get(), None)];
        assert!(!board_after(&mut DurabilityCheck::new(&test_config()), &notes).violated());
    }

    #[test]
    fn a_stale_read_suspends_the_check_if_quorums_do_not_overlap() {
        let mut check = DurabilityCheck::new(&Config { read_quorum: 1, ..test_config() });
        let notes =
            [invoked(1, put(1)), answered(1, put(1), stored(5, 1, 1)), invoked(2, get()), answered(2, get(), None)];

        let board = board_after(&mut check, &notes);
        assert_eq!(board.suspension(&ACKNOWLEDGED_WRITES), Some("read and write quorums do not overlap"));
        assert!(!board.violated() && check.basis().contains("do not overlap"));
    }
}
