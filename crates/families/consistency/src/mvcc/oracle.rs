//! What isolation levels promise, each by the anomaly that it rules out (Berenson et al., SIGMOD 1995, §3 and §4), and whether all
//! of it is serializable. n1 says which version each read returned; that is checked against the values that clients
//! write and are told, and against the disk.
//!
//! Each transaction is judged by the level at which it began. An anomaly that the level allows is conceded: it is shown and
//! counted, and is no violation.

mod answers;
mod versions;

use std::collections::VecDeque;
use std::rc::Rc;

use algorithms::bounded::LastN;
use check::dependencies::{self, Anomaly, Dependencies, Witness};
use check::{At, Board, Names, Oracle, Property, Reason, Verdict};
use sim::{Event, Map, Metrics, NodeId, Observer, Record, Set, World, cell};

use super::{Cell, DATABASE, Isolation, Node, Note, ROWS, Row, Seen, Table, Why};
use answers::Answers;
use versions::Versions;

pub(super) const DIRTY_READ: Property =
    Property::always("no-dirty-read", "No Dirty Read", "Nobody reads what is not committed (P1)");
pub(super) const NONREPEATABLE_READ: Property = Property::always(
    "no-nonrepeatable-read",
    "No Non-Repeatable Read",
    "A transaction that reads a row again finds it as it was (P2)",
);
pub(super) const PHANTOM: Property =
    Property::always("no-phantom", "No Phantom", "A transaction that counts again finds the same rows (P3)");
const LOST_UPDATE: Property = Property::always(
    "no-lost-update",
    "No Lost Update",
    "Nobody overwrites a change that was committed after they had read the row (P4)",
);
pub(super) const WRITE_SKEW: Property = Property::always(
    "no-write-skew",
    "No Write Skew",
    "No two transactions commit of which each has read what the other one changes (A5B)",
);
pub(super) const SERIALIZABILITY: Property = Property::always(
    "serializability",
    "Serializability",
    "Some order of the transactions, one after the other, explains what all have read",
);
const REFUSED: Property = Property::sometimes(
    "first-committer-wins",
    "First Committer Wins",
    "A transaction is refused because another one has committed a write to the same row",
);
const VALID_READS: Property = Property::always(
    "valid-reads",
    "Valid Reads",
    "Each read returns a value that was written, and a transaction sees its own writes",
);
const DURABILITY: Property =
    Property::always("durability", "Durability", "A commit is on disk before its client hears of it");

/// What is checked, in the order in which people read it.
const PROPERTIES: [Property; 9] = [
    DIRTY_READ,
    NONREPEATABLE_READ,
    PHANTOM,
    LOST_UPDATE,
    WRITE_SKEW,
    SERIALIZABILITY,
    REFUSED,
    VALID_READS,
    DURABILITY,
];

/// The properties that each rule out one named anomaly.
const ANOMALIES: [Property; 5] = [DIRTY_READ, NONREPEATABLE_READ, PHANTOM, LOST_UPDATE, WRITE_SKEW];

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Metrics)]
pub(super) struct MvccMetrics {
    pub committed: u64,
    pub refused: u64,
    pub dirty_reads: u64,
    pub nonrepeatable_reads: u64,
    pub phantoms: u64,
    pub lost_updates: u64,
    pub write_skews: u64,
    pub failed: u64,
    pub waiting: u64,
}

/// So many transactions are remembered that have ended.
const ENDED: usize = 60;

/// A look at a row.
#[derive(Clone, Copy, Debug)]
pub(super) struct Look {
    pub at: At,
    pub seen: Seen,
    /// Whether it was counted.
    pub counted: bool,
    /// The version on which it depends.
    read: dependencies::Read,
}

/// A transaction.
#[derive(Clone, Debug)]
pub(super) struct Told {
    pub tx: u64,
    pub client: NodeId,
    pub began_us: u64,
    level: Isolation,
    /// How many transactions had committed when it began.
    began_at: u64,
    /// The rows that its commit has made match a count, or stop matching.
    flips: Set<Row>,
    /// None while it is open.
    pub ended_us: Option<u64>,
    /// The step of its commit or abort, or 0.
    ended_step: u64,
    /// Its place among all commits, 0 for none.
    pub at: u64,
    pub looks: Vec<Look>,
    /// When it has written what, in order.
    pub writes: Vec<(At, Row, i64)>,
}

impl Told {
    fn wrote(&self, row: Row) -> bool {
        self.writes.iter().any(|(_, written, _)| *written == row)
    }

    /// What it has read of others.
    fn foreign(&self) -> impl DoubleEndedIterator<Item = &Look> {
        self.looks.iter().filter(|look| look.seen.from != self.tx)
    }

    /// Its last write to a row, and how many it has made.
    fn last_write(&self, row: Row) -> Option<(i64, u32)> {
        let values = || self.writes.iter().filter(|(_, written, _)| *written == row).map(|(_, _, value)| *value);
        Some((values().next_back()?, values().count() as u32))
    }

    /// The step of its last write to a row.
    fn write_step(&self, row: Row) -> Option<u64> {
        self.writes.iter().rfind(|(_, written, _)| *written == row).map(|(at, ..)| at.step)
    }

    /// Its read of a row before another transaction changed that row. A count notices only whether the row matches.
    fn read_before(&self, other: &Self) -> Option<Look> {
        let changes =
            |look: &Look| if look.counted { other.flips.contains(&look.seen.row) } else { other.wrote(look.seen.row) };
        let before = |look: &&Look| look.seen.at < other.at && look.seen.from != other.tx && changes(look);
        self.foreign().find(before).copied()
    }

    /// As it is judged with all others.
    fn summary(&self) -> dependencies::Transaction {
        let write =
            |row: Row| Some(dependencies::Write { object: row.into(), place: self.at, count: self.last_write(row)?.1 });
        let flip = |&row: &Row| dependencies::Write { object: match_of(row), place: self.at, count: 1 };
        dependencies::Transaction {
            tx: self.tx,
            committed: self.at > 0,
            reads: self.foreign().map(|look| look.read).collect(),
            writes: (0..).take(ROWS.len()).filter_map(write).chain(self.flips.iter().map(flip)).collect(),
        }
    }
}

/// Whether a row matches a count is an object of its own in the dependency graph: only a write that changes the match conflicts
/// with a count.
fn match_of(row: Row) -> u64 {
    u64::from(row) + ROWS.len() as u64
}

/// The row behind an object of the dependency graph.
pub(super) const fn row_of(object: u64) -> Row {
    (object % ROWS.len() as u64) as Row
}

/// A transaction in the dependency graph.
#[derive(Clone, Copy, Debug)]
struct GraphEntry {
    tx: u64,
    level: Isolation,
    client: NodeId,
    ended_step: u64,
}

/// A violation by the database in a transaction of this client.
fn database_fault(text: String, client: NodeId) -> Reason {
    Reason::new(text).blames([DATABASE]).involves([client])
}

#[derive(Clone, Debug)]
pub(super) struct MvccOracle {
    board: Board,
    pub open: Map<u64, Told>,
    /// The latest ones, the oldest first.
    pub ended: LastN<Rc<Told>, ENDED>,
    versions: Versions,
    answers: Answers,
    /// The level of transactions that begin now.
    level: Isolation,
    /// Whether n1 was running after the last step.
    up: bool,
    /// Transactions that have ended, perhaps with a commit that is not on disk yet.
    pending: VecDeque<Rc<Told>>,
    pub dependencies: Dependencies,
    /// The transactions in `dependencies`, in the same order.
    graph_entries: LastN<GraphEntry, { dependencies::WINDOW }>,
    /// The evidence against serializability.
    pub witness: Option<Witness>,
    counts: MvccMetrics,
}

pub(super) fn name(row: Row) -> &'static str {
    ROWS[usize::from(row)].0
}

impl MvccOracle {
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            open: Map::new(),
            ended: LastN::new(),
            versions: Versions::new(),
            answers: Answers::default(),
            level: Isolation::Serializable,
            up: false,
            graph_entries: LastN::new(),
            witness: None,
            pending: VecDeque::new(),
            dependencies: Dependencies::default(),
            counts: MvccMetrics::default(),
        }
    }

    pub fn metrics(&self) -> MvccMetrics {
        MvccMetrics { waiting: self.answers.waiting(), ..self.counts }
    }

    /// The anomalies that have shown, each with its first evidence.
    pub fn anomalies(&self) -> impl Iterator<Item = &str> {
        ANOMALIES.iter().filter_map(|property| Some(self.board.evidence(property)?.reason.as_str()))
    }

    /// Reports an anomaly at `level`. It is a violation from level `needed` on, and is conceded below that.
    fn judge(
        &mut self,
        property: &Property,
        level: Isolation,
        needed: Isolation,
        at: At,
        reason: impl FnOnce(&Names) -> Reason,
    ) {
        let why = match level {
            Isolation::ReadUncommitted => "read uncommitted allows this",
            Isolation::ReadCommitted => "read committed allows this",
            Isolation::Snapshot | Isolation::Serializable => "snapshot isolation allows this",
        };
        if level >= needed {
            self.board.violate_with(property, at, reason);
        } else {
            self.board.concede_with(property, at, why, reason);
        }
    }

    /// Checks that a version which n1 has read exists, and finds what the read depends on.
    fn look(&mut self, at: At, told: &Told, seen: Seen, counted: bool) -> Look {
        let Seen { row, value, from, .. } = seen;
        let own = told.last_write(row);
        let uncommitted =
            if from == told.tx { own } else { self.open.get(&from).and_then(|writer| writer.last_write(row)) };
        let committed = self.versions.by(row, from);
        let written = uncommitted.map(|(value, _)| value).or(committed.map(|version| version.value));
        if written != Some(value) || own.is_some() && from != told.tx {
            self.board.violate_with(&VALID_READS, at, |names| {
                let (who, row) = (names.of(told.client), name(row));
                let text = format!("{who} reads {value} in {row}, which is not the value that T{} should see", told.tx);
                let reason = database_fault(text, told.client).cites(told.write_step(seen.row));
                committed.unwrap_or_else(|| self.versions.newest(seen.row)).cite(reason)
            });
        }
        let newest = self.versions.newest(row);
        let same_match = committed.or(((value > 0) == (newest.value > 0)).then_some(newest));
        let (object, tx, write) = match same_match {
            Some(version) if counted => (match_of(row), version.flipped_by, 1),
            // A committed version is its writer's last one.
            _ => (row.into(), from, uncommitted.map_or(u32::MAX, |(_, count)| count)),
        };
        let read = dependencies::Read { object, version: dependencies::Version { tx, write }, predicate: counted };
        Look { at, seen, counted, read }
    }

    fn reads(&mut self, at: At, tx: u64, table: Option<Table>, seen: &[Seen]) {
        let Some(mut told) = self.open.remove(&tx) else { return };
        let (counted, who) = (table.is_some(), told.client);
        let others = || seen.iter().filter(|seen| seen.from != tx);
        for Seen { row, value, from, .. } in others() {
            if let Some((writer, step)) = self.open.get(from).map(|writer| (writer.client, writer.write_step(*row))) {
                self.counts.dirty_reads += 1;
                self.judge(&DIRTY_READ, told.level, Isolation::ReadCommitted, at, |names| {
                    let (reader, author, row) = (names.of(who), names.of(writer), name(*row));
                    let text = format!(
                        "{reader} reads {value} in {row}, which {author} has written in T{from} and not committed"
                    );
                    database_fault(text, who).involves([writer]).cites(step)
                });
            }
        }
        // What it had seen before, in the same way.
        let before = |row: Row| told.foreign().rfind(|look| look.counted == counted && look.seen.row == row);
        let changed = others().find_map(|now| {
            let old = before(now.row)?;
            let alike = if counted { (old.seen.value > 0) == (now.value > 0) } else { old.seen.value == now.value };
            (!alike).then_some((old, now))
        });
        if let Some((old, Seen { row, value, from, .. })) = changed {
            let committed = self.versions.by(*row, *from);
            let uncommitted = self.open.get(from).map(|writer| (writer.client, writer.write_step(*row)));
            let reason = |names: &Names| {
                let (who, row) = (names.of(who), name(*row));
                let text = match table {
                    Some(table) => {
                        let there = if *value > 0 { "matches now" } else { "does not match any more" };
                        let table = sim::Named::name(&table);
                        format!("{who} counts {table} again in T{tx}, and {row} {there}: T{from} has changed it")
                    }
                    None => {
                        format!("{who} reads {row} again in T{tx}, and finds {value} instead of {}", old.seen.value)
                    }
                };
                let reason = database_fault(text, told.client).cites([old.at.step]);
                match (committed, uncommitted) {
                    (Some(version), _) => version.cite(reason),
                    (None, Some((writer, step))) => reason.involves([writer]).cites(step),
                    (None, None) => reason,
                }
            };
            let (property, count) = if counted {
                (&PHANTOM, &mut self.counts.phantoms)
            } else {
                (&NONREPEATABLE_READ, &mut self.counts.nonrepeatable_reads)
            };
            *count += 1;
            self.judge(property, told.level, Isolation::Snapshot, at, reason);
        }
        for &seen in seen {
            let look = self.look(at, &told, seen, counted);
            told.looks.push(look);
        }
        self.open.insert(tx, told);
    }

    fn commits(&mut self, at: At, tx: u64, place: u64) {
        self.counts.committed += 1;
        let Some(mut told) = self.open.remove(&tx) else { return };
        let who = told.client;
        let lost = told.writes.iter().find_map(|&(_, row, _)| {
            let read = told.foreign().rfind(|look| look.seen.row == row && !look.counted)?;
            let newest = self.versions.newest(row);
            (newest.at > read.seen.at && newest.tx != read.seen.from).then_some((read, newest))
        });
        if let Some((read, overwritten)) = lost {
            self.counts.lost_updates += 1;
            self.judge(&LOST_UPDATE, told.level, Isolation::Snapshot, at, |names| {
                let (who, row, writer) = (names.of(who), name(read.seen.row), overwritten.tx);
                let text = format!(
                    "{who} commits T{tx}, which has read {row} before T{writer} changed it, and overwrites that change"
                );
                overwritten.cite(database_fault(text, told.client).cites([read.at.step]))
            });
        }
        told.at = place;
        for row in (0..).take(ROWS.len()) {
            if let Some((value, _)) = told.last_write(row)
                && self.versions.commit(row, value, tx, place, (who, at.step))
            {
                told.flips.insert(row);
            }
        }
        let skews = self.ended.iter().filter(|other| other.at > 0).filter_map(|other| {
            let apart = !other.writes.iter().any(|(_, row, _)| told.wrote(*row));
            let (mine, theirs) = (told.read_before(other)?, other.read_before(&told)?);
            apart.then(|| (other.clone(), mine, theirs, told.level.min(other.level)))
        });
        if let Some((other, my_read, their_read, level)) = skews.max_by_key(|(.., level)| *level) {
            self.counts.write_skews += 1;
            self.judge(&WRITE_SKEW, level, Isolation::Serializable, at, |names| {
                let (first, second, their_tx) = (names.of(who), names.of(other.client), other.tx);
                let (mine, theirs) = (name(my_read.seen.row), name(their_read.seen.row));
                let text = format!(
                    "{first} and {second} both commit: T{tx} has read {mine} before T{their_tx} changed it, and \
                     T{their_tx} {theirs} before T{tx} did"
                );
                database_fault(text, who).involves([other.client]).cites([
                    my_read.at.step,
                    their_read.at.step,
                    other.ended_step,
                ])
            });
        }
        self.ends(at, told);
    }

    fn ends(&mut self, at: At, mut told: Told) {
        told.ended_us = Some(at.time_us);
        told.ended_step = at.step;
        let told = Rc::new(told);
        self.pending.push_back(told.clone());
        self.ended.push(told);
    }

    /// So many commits are on disk: what ended up to there counts for ever. A transaction whose number is not below the one that is
    /// `reserved` on disk does not count yet: no client has heard of it, and a restart gives the number out again.
    fn keeps(&mut self, at: At, commits: u64, reserved: u64) {
        while let Some(told) = self.pending.pop_front_if(|told| told.at <= commits && told.tx < reserved) {
            self.add(at, &told);
        }
        let snapshots = self.open.values().filter(|told| told.level >= Isolation::Snapshot);
        self.versions.forget_before(snapshots.map(|told| told.began_at).fold(commits, u64::min));
    }

    /// Adds a transaction to the dependency graph.
    fn add(&mut self, at: At, told: &Told) {
        let Told { tx, level, client, ended_step, .. } = *told;
        self.graph_entries.push(GraphEntry { tx, level, client, ended_step });
        let Some(witness) = self.dependencies.add(told.summary()).cloned() else { return };
        let in_witness =
            |entry: &&GraphEntry| witness.edges.iter().any(|edge| edge.from == entry.tx || edge.to == entry.tx);
        let involved: Vec<GraphEntry> = self.graph_entries.iter().filter(in_witness).copied().collect();
        // Each transaction of a cycle ends one of its edges; the single edge of an aborted or intermediate read ends at the reader.
        let targets = involved.iter().filter(|entry| witness.edges.iter().any(|edge| edge.to == entry.tx));
        let level = targets.map(|entry| entry.level).min().unwrap_or(level);
        let needed = match witness.anomaly {
            Anomaly::G0 => Isolation::ReadUncommitted,
            Anomaly::G1a | Anomaly::G1b | Anomaly::G1c => Isolation::ReadCommitted,
            Anomaly::GSingle => Isolation::Snapshot,
            Anomaly::G2Item | Anomaly::G2 => Isolation::Serializable,
        };
        let conceded = self.board.suspension(&SERIALIZABILITY).is_some();
        self.judge(&SERIALIZABILITY, level, needed, at, |_| {
            Reason::new(witness.told(&|object| name(row_of(object)).to_owned()))
                .blames([DATABASE])
                .involves(involved.iter().map(|entry| entry.client))
                .cites(involved.iter().map(|entry| entry.ended_step))
        });
        if self.witness.is_none() || conceded && level >= needed {
            self.witness = Some(witness);
        }
        if level < needed {
            // The graph keeps only one witness, and an allowed anomaly must not hide a later violation.
            self.dependencies = Dependencies::default();
        }
    }

    /// n1 has restarted with so many commits. All other transactions are aborted.
    fn recovers(&mut self, at: At, commits: u64, reserved: u64) {
        let mut lost: Vec<Told> = std::mem::take(&mut self.open).into_values().collect();
        lost.extend(std::mem::take(&mut self.pending).into_iter().map(Rc::unwrap_or_clone));
        for told in lost.into_iter().filter(|told| told.tx < reserved) {
            self.counts.failed += u64::from(told.ended_us.is_none() || told.at > commits);
            self.add(at, &Told { at: if told.at <= commits { told.at } else { 0 }, ..told });
        }
        self.ended.retain(|told| told.at <= commits && told.tx < reserved);
        self.versions.roll_back(commits);
        self.counts.committed = commits;
    }

    fn refuses(&mut self, at: At, told: &Told) {
        self.counts.refused += 1;
        if let Some(&(_, row, _)) = told.writes.iter().find(|(_, row, _)| self.versions.newest(*row).at > told.began_at)
        {
            let (tx, first) = (told.tx, self.versions.newest(row).tx);
            self.board.see(&REFUSED, at, |names| {
                format!(
                    "{} may not commit T{tx}: T{first} has committed a write to {} first",
                    names.of(told.client),
                    name(row)
                )
            });
        }
    }

    fn notes(&mut self, at: At, note: &Note) {
        match *note {
            Note::Began { tx, client } => {
                let told = Told {
                    tx,
                    client,
                    began_us: at.time_us,
                    level: self.level,
                    began_at: self.counts.committed,
                    flips: Set::new(),
                    ended_us: None,
                    ended_step: 0,
                    at: 0,
                    looks: Vec::new(),
                    writes: Vec::new(),
                };
                self.open.insert(tx, told);
            }
            Note::Read { tx, table, ref seen } => self.reads(at, tx, table, seen),
            Note::Wrote { tx, row, value } => {
                if let Some(told) = self.open.get_mut(&tx) {
                    told.writes.push((at, row, value));
                }
            }
            Note::Committed { tx, at: place } => self.commits(at, tx, place),
            Note::Aborted { tx, why } => {
                let Some(told) = self.open.remove(&tx) else { return };
                match why {
                    Why::Overwritten(_) | Why::Dangerous(_) => self.refuses(at, &told),
                    Why::TooLong | Why::Gone => self.counts.failed += 1,
                    Why::Asked => {}
                }
                self.ends(at, told);
            }
            Note::NobodyOnCall => {}
        }
    }
}

impl Observer<Node> for MvccOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.level = world.config().isolation;
        if record.event.node() == Some(DATABASE) {
            let disk = world.disk(DATABASE);
            let commits = cell!(disk, Cell::Rows { commits, .. } => *commits).unwrap_or(0);
            let reserved = cell!(disk, Cell::Numbers).copied().unwrap_or(0);
            let restarts = !std::mem::replace(&mut self.up, world.is_up(DATABASE)) && self.up;
            record.notes().for_each(|note| self.notes(at, note));
            let ends = record.notes().any(|note| matches!(note, Note::Committed { .. } | Note::Aborted { .. }));
            if restarts || ends || matches!(record.event, Event::Synced(_)) {
                self.keeps(at, commits, reserved);
            }
            if restarts {
                self.recovers(at, commits, reserved);
            }
        }
        self.answers.observe(&mut self.board, record, world);
    }
}

impl Oracle<Node> for MvccOracle {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        self.board.verdicts(now_us, |property| match *property {
            SERIALIZABILITY => format!("{} transactions committed", self.counts.committed),
            _ => String::new(),
        })
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
mod tests;
