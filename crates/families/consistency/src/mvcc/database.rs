//! The database: versions of rows, open transactions, and who may commit.

use std::collections::VecDeque;

use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, Set, bug, cell};

use super::{
    Cell, Config, Isolation, Msg, Node, Note, Op, ROWS, Ret, Row, Seen, Statement, Table, Timer, Version, Why,
};

/// A transaction from whose client nothing comes for so long is aborted, in µs.
const IDLE_US: u64 = 20_000_000;
/// So many statements a transaction may have, and so many others may commit while it is open.
const STATEMENTS_MAX: u32 = 100;
const CONCURRENT_MAX: usize = 200;
/// So many numbers of transactions are set aside with one write to the disk, so that none is used again after a crash.
const NUMBERS: u64 = 100;

/// An open transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Open {
    pub client: NodeId,
    pub isolation: Isolation,
    /// It sees what the first so many commits have left; below snapshot isolation whatever is newest.
    pub snapshot: u64,
    statements: u32,
    reads: Set<Row>,
    pub writes: Map<Row, i64>,
}

/// A transaction that has committed while others were open.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Done {
    tx: u64,
    snapshot: u64,
    /// Its place among all commits.
    at: u64,
    reads: Set<Row>,
    writes: Set<Row>,
    /// The first commit by which what it had read was changed.
    changed_at: Option<u64>,
}

/// The newest statement of a client, by session and number, and its answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Answered {
    call: (u64, u64),
    tx: u64,
    ret: Ret,
}

/// What n1 remembers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Database {
    /// The versions of each row, the oldest first.
    pub rows: Vec<Vec<Version>>,
    pub open: Map<u64, Open>,
    commits: u64,
    done: VecDeque<Done>,
    answered: Map<NodeId, Answered>,
    /// The last commit of each client.
    last: Map<NodeId, (u64, u64)>,
    /// The number of the next transaction, and the first that is not set aside.
    next: u64,
    free: u64,
}

impl Database {
    /// The newest committed version of a row.
    pub fn newest(&self, row: Row) -> Version {
        self.rows[usize::from(row)].last().copied().unwrap_or(Version { value: 0, tx: 0, at: 0 })
    }

    /// What a transaction sees of a row: its own write, or the newest version of its snapshot.
    fn see(&self, tx: u64, row: Row) -> Seen {
        let seen = |value, from, at| Seen { row, value, from, at };
        let Some(open) = self.open.get(&tx) else { return seen(0, 0, 0) };
        // Without isolation it is the write of whoever began last.
        let dirty = || {
            self.open.iter().rev().find_map(|(&from, other)| Some(seen(*other.writes.get(&row)?, from, self.commits)))
        };
        if let Some(&value) = open.writes.get(&row) {
            return seen(value, tx, self.commits);
        }
        if let Some(dirty) = dirty().filter(|_| open.isolation == Isolation::ReadUncommitted) {
            return dirty;
        }
        let version = self.rows[usize::from(row)].iter().rfind(|version| version.at <= open.snapshot);
        version.map_or(seen(0, 0, 0), |version| seen(version.value, version.tx, version.at))
    }

    fn begin(&mut self, client: NodeId, fx: &mut Fx<'_, Node>) -> Ret {
        if self.next == self.free {
            self.free += NUMBERS;
            fx.save(Cell::Numbers(self.free));
        }
        let (tx, isolation) = (self.next, fx.config().isolation);
        self.next += 1;
        let snapshot = if isolation >= Isolation::Snapshot { self.commits } else { u64::MAX };
        let (reads, writes) = (Set::new(), Map::new());
        self.open.insert(tx, Open { client, isolation, snapshot, statements: 0, reads, writes });
        fx.note(Note::Began { tx, client });
        Ret::Began(tx)
    }

    fn read(&mut self, tx: u64, table: Option<Table>, rows: impl Iterator<Item = Row>, fx: &mut Fx<'_, Node>) -> Ret {
        let seen: Vec<Seen> = rows.map(|row| self.see(tx, row)).collect();
        if let Some(open) = self.open.get_mut(&tx) {
            open.reads.extend(seen.iter().filter(|seen| seen.from != tx).map(|seen| seen.row));
        }
        let matches = seen.iter().filter(|seen| seen.value > 0).count() as i64;
        let value = if table.is_some() { matches } else { seen.first().map_or(0, |seen| seen.value) };
        fx.note(Note::Read { tx, table, seen });
        Ret::Value(value)
    }

    /// Why a transaction may not commit.
    fn refuses(&self, open: &Open, config: &Config) -> Option<Why> {
        if bug!(config, no_conflict_check) {
            // Commits without looking at concurrent commits, and may overwrite them.
            return None;
        }
        if open.isolation < Isolation::Snapshot {
            return None;
        }
        // The first committer wins.
        let overwritten = open.writes.keys().find(|&&row| self.newest(row).at > open.snapshot);
        if let Some(&row) = overwritten {
            return Some(Why::Overwritten(row));
        }
        self.dangerous(open).filter(|_| open.isolation == Isolation::Serializable).map(Why::Dangerous)
    }

    /// Who has changed what this transaction has read, and has committed before it.
    fn changed<'a>(&'a self, open: &'a Open) -> impl Iterator<Item = &'a Done> {
        let concurrent = self.done.iter().filter(|done| done.at > open.snapshot);
        concurrent.filter(|done| done.writes.intersection(&open.reads).next().is_some())
    }

    /// Every cycle under snapshot isolation has three transactions in a row, of which the second changes what the first has
    /// read, and the third what the second has read, and the third commits first in the whole cycle; where the first one
    /// writes nothing, even before that began (Ports and Grittner, §3.2 and §4.1). Whoever is the last of the other two to
    /// commit is refused: when it tries again, the others are done. Returns who has changed what it had read.
    fn dangerous(&self, open: &Open) -> Option<u64> {
        let is_first = |middle: &&Done| {
            let before = if open.writes.is_empty() { open.snapshot } else { u64::MAX };
            middle.changed_at.is_some_and(|third| third <= before)
        };
        let is_middle = |third: &&Done| {
            let mut readers = self
                .done
                .iter()
                .filter(|first| first.at > open.snapshot && open.writes.keys().any(|row| first.reads.contains(row)));
            readers.any(|first| third.at <= if first.writes.is_empty() { first.snapshot } else { first.at })
        };
        let found = self.changed(open).find(is_first).or_else(|| self.changed(open).next().filter(is_middle));
        found.map(|done| done.tx)
    }

    fn commit(&mut self, client: NodeId, call: (u64, u64), tx: u64, fx: &mut Fx<'_, Node>) -> Ret {
        let Some(open) = self.open.get(&tx) else { return Ret::Aborted(Why::Gone) };
        if let Some(why) = self.refuses(open, fx.config()) {
            return self.abort(tx, why, fx);
        }
        let changed_at = self.changed(open).next().map(|done| done.at);
        let Some(Open { snapshot, reads, writes, .. }) = self.open.remove(&tx) else { return Ret::Aborted(Why::Gone) };
        self.commits += 1;
        let at = self.commits;
        for (&row, &value) in &writes {
            self.rows[usize::from(row)].push(Version { value, tx, at });
        }
        self.done.push_back(Done { tx, snapshot, at, reads, writes: writes.into_keys().collect(), changed_at });
        self.last.insert(client, call);
        let rows = (0..).take(ROWS.len()).map(|row| self.newest(row)).collect();
        fx.save(Cell::Rows { rows, commits: at, last: self.last.clone() });
        fx.note(Note::Committed { tx, at });
        if self.done.len() > CONCURRENT_MAX {
            let oldest = self.open.iter().min_by_key(|(_, open)| open.snapshot).map(|(&tx, _)| tx);
            if let Some(tx) = oldest {
                self.abort(tx, Why::TooLong, fx);
            }
        }
        self.collect_garbage();
        Ret::Committed
    }

    fn abort(&mut self, tx: u64, why: Why, fx: &mut Fx<'_, Node>) -> Ret {
        if self.open.remove(&tx).is_none() {
            return Ret::Aborted(Why::Gone);
        }
        fx.note(Note::Aborted { tx, why });
        self.collect_garbage();
        Ret::Aborted(why)
    }

    /// Removes versions that nobody sees any more, and forgets who has committed before all that are open.
    fn collect_garbage(&mut self) {
        let open = &self.open;
        for versions in &mut self.rows {
            for place in (0..versions.len().saturating_sub(1)).rev() {
                let seen = versions[place].at..versions[place + 1].at;
                if !open.values().any(|open| seen.contains(&open.snapshot)) {
                    versions.remove(place);
                }
            }
        }
        self.done.retain(|done| open.values().any(|open| open.snapshot < done.at));
    }

    /// Of a client that has started anew, or is silent.
    fn abort_of(&mut self, client: NodeId, why: Why, fx: &mut Fx<'_, Node>) {
        let tx = self.open.iter().find(|(_, open)| open.client == client).map(|(&tx, _)| tx);
        if let Some(tx) = tx {
            self.abort(tx, why, fx);
        }
    }

    fn answer(
        &mut self,
        client: NodeId,
        call: (u64, u64),
        tx: u64,
        statement: Statement,
        fx: &mut Fx<'_, Node>,
    ) -> Ret {
        let Some(open) = self.open.get_mut(&tx) else {
            if statement != Statement::Begin {
                return Ret::Aborted(Why::Gone);
            }
            // One of an earlier life of this client may still be open.
            self.abort_of(client, Why::Gone, fx);
            return self.begin(client, fx);
        };
        open.statements += 1;
        match statement {
            Statement::Commit => self.commit(client, call, tx, fx),
            Statement::Abort => self.abort(tx, Why::Asked, fx),
            _ if open.statements > STATEMENTS_MAX => self.abort(tx, Why::TooLong, fx),
            Statement::Read(row) => self.read(tx, None, std::iter::once(row), fx),
            Statement::Count(table) => self.read(tx, Some(table), table.rows(), fx),
            Statement::Write(row, value) => {
                open.writes.insert(row, value);
                fx.note(Note::Wrote { tx, row, value });
                Ret::Value(value)
            }
            Statement::Begin => Ret::Began(tx),
        }
    }
}

impl Actor<Node> for Database {
    fn boot(disk: &Disk<Node>, _: &mut Fx<'_, Node>) -> Self {
        let first = |(_, _, value): (&str, Table, i64)| Version { value, tx: 0, at: 0 };
        let saved = cell!(disk, Cell::Rows { rows, commits, last } => (rows.clone(), *commits, last.clone()));
        let (rows, commits, last) = saved.unwrap_or_else(|| (ROWS.map(first).into(), 0, Map::new()));
        let next = cell!(disk, Cell::Numbers).copied().unwrap_or(1);
        // A client that asks once more whether it has committed is told so.
        let committed =
            |(&client, &call): (&NodeId, &(u64, u64))| (client, Answered { call, tx: 0, ret: Ret::Committed });
        let answered = last.iter().map(committed).collect();
        Self {
            rows: rows.into_iter().map(|version| vec![version]).collect(),
            open: Map::new(),
            commits,
            done: VecDeque::new(),
            answered,
            last,
            next,
            free: next,
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let Msg::Ask { session, number, tx, statement } = msg else { return };
        let call = (session, number);
        let before = self.answered.get(&from).map_or((0, 0), |answered| answered.call);
        // What comes late or twice changes nothing.
        if call > before {
            let ret = self.answer(from, call, tx, statement, fx);
            let tx = if let Ret::Began(tx) = ret { tx } else { tx };
            self.answered.insert(from, Answered { call, tx, ret });
            fx.set_timer(Timer::Idle(from), IDLE_US);
        }
        if let Some(&Answered { ret, tx, .. }) = self.answered.get(&from).filter(|answered| answered.call == call) {
            // Nobody learns what a crash could take back.
            fx.send_durable(from, Msg::Answer { session, number, tx, ret });
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        if let Timer::Idle(client) = timer {
            self.abort_of(client, Why::TooLong, fx);
        }
    }

    fn on_request(&mut self, _: RequestId, _: Op, _: &mut Fx<'_, Node>) {}
}
