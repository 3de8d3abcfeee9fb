//! A database with multi-version concurrency control, and clients whose transactions interleave.
//!
//! n1 keeps several versions of each row. A transaction reads from a *snapshot*: what was committed when it began. What it writes
//! is its own until it commits; then the first committer wins, and whoever has written the same row meanwhile is refused
//! (Berenson et al., "A Critique of ANSI SQL Isolation Levels", SIGMOD 1995, §4.2). Versions that no snapshot sees are removed.
//!
//! That is snapshot isolation, and it is not serializable: two transactions can each read what the other one changes. *Serializable
//! snapshot isolation* also remembers what was read, and refuses one of three in a row that could be part of a cycle (Cahill, Röhm
//! and Fekete, SIGMOD 2008; Ports and Grittner, VLDB 2012, §3.3 and §4.1). Here all of that is decided at commit, so nobody waits
//! for a lock, and what a transaction has read counts only once it has committed.
//!
//! Weaker levels read whatever is committed at the moment, or not even that, and refuse nobody.
//!
//! What it survives: any fault of machines, clocks, links and disks. Answers leave once all before them is on disk; a crash of n1
//! aborts what is open. Left out: indexes, several database servers, and savepoints. A count reads each row of its table, those
//! included that are not there yet, as a lock on the whole table would have it.

mod client;
mod database;
mod lab;
mod oracle;
mod panes;
#[cfg(test)]
mod tests;
mod workload;

use sim::{Disk, Flags, Fx, Map, Named, NodeId, Operation, Param, Params, Protocol, Variants};

use client::Client;
use database::Database;

pub use lab::ENTRY;
pub use panes::PANES;

/// Clients come behind it.
const DATABASE: NodeId = NodeId(0);
/// c1 and c2 change something, and c3 reads it.
const CLIENTS: u32 = 3;

/// The rows: what they are called, their tables, and their first values. A row with 0 does not match: a doctor who is not on call,
/// an order that is not there.
const ROWS: [(&str, Table, i64); 8] = [
    ("alice", Table::Doctors, 1),
    ("bob", Table::Doctors, 1),
    ("likes", Table::Posts, 0),
    ("savings", Table::Accounts, 100),
    ("checking", Table::Accounts, 100),
    ("order1", Table::Orders, 1),
    ("order2", Table::Orders, 0),
    ("order3", Table::Orders, 0),
];

/// A row, by its place in [`ROWS`].
type Row = u8;
const ALICE: Row = 0;
const LIKES: Row = 2;
const SAVINGS: Row = 3;
const CHECKING: Row = 4;
const ORDER1: Row = 5;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
enum Table {
    Doctors,
    Posts,
    Accounts,
    Orders,
}

impl Table {
    const ALL: [Self; 4] = [Self::Doctors, Self::Posts, Self::Accounts, Self::Orders];

    fn rows(self) -> impl Iterator<Item = Row> {
        (0..).zip(ROWS).filter(move |(_, (_, table, _))| *table == self).map(|(row, _)| row)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
struct Config {
    #[param(title = "Isolation level", default = Isolation::Serializable, live)]
    isolation: Isolation,
    #[param(title = "Workload", live)]
    workload: Topic,
    /// From turn to turn of each client, in µs; 0 for never.
    #[param("begin-every-ms", title = "Interval of transactions (0 = off)", default = 300, bounds = 0..=60_000, live)]
    begin_us: u64,
    bugs: Bugs,
}

/// What a transaction is promised, from the least to the most. It keeps what held when it began.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Param)]
enum Isolation {
    #[choice("Read uncommitted")]
    ReadUncommitted,
    #[choice("Read committed")]
    ReadCommitted,
    #[choice("Snapshot")]
    Snapshot,
    #[default]
    #[choice("Serializable")]
    Serializable,
}

/// The kind of transactions that clients generate.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
enum Topic {
    /// Each of the others in its turn.
    #[default]
    #[choice("All in turn")]
    All,
    #[choice("Doctors on call")]
    Doctors,
    #[choice("A counter")]
    Counter,
    #[choice("Transfers")]
    Transfers,
    #[choice("Orders")]
    Orders,
}

/// Known mistakes. All off is as published.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
struct Bugs {
    /// n1 commits whatever comes, and does not look at what others have committed since the transaction began.
    #[title("no conflict check")]
    no_conflict_check: bool,
}

/// A statement: what a client asks of n1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
enum Statement {
    Begin,
    Read(Row),
    /// How many rows of a table match.
    Count(Table),
    Write(Row, i64),
    Commit,
    Abort,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
enum Msg {
    /// From a client, which counts its statements since it has started for the `session`th time. `tx` is 0 where none is open.
    #[named(statement.name())]
    Ask { session: u64, number: u64, tx: u64, statement: Statement },
    /// From n1.
    #[named(if let Ret::Aborted(_) = ret { "aborted" } else { "answer" })]
    Answer { session: u64, number: u64, tx: u64, ret: Ret },
}

/// The answer to a statement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Ret {
    /// The transaction of this number is open.
    Began(u64),
    /// What was read or counted, or written.
    Value(i64),
    Committed,
    Aborted(Why),
    /// There is no row or table of this name.
    Unknown,
}

/// Why a transaction was aborted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Why {
    /// Its client has asked for it.
    Asked,
    /// Another one has written this row, and has committed first.
    Overwritten(Row),
    /// This one has changed something that was read, or has read what it changed, in a row that may be a cycle.
    Dangerous(u64),
    /// It was open for too long, or too long.
    TooLong,
    /// n1 knows none of this number: it has crashed, or the transaction is over.
    Gone,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    /// Of clients: it is their turn.
    Turn,
    /// Of clients: to ask once more, or to begin anew.
    Again,
    /// Of n1: nothing has come from this client for long.
    Idle(NodeId),
}

/// What can be asked of clients: single statements, and whole transactions.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Named, Operation)]
enum Op {
    Begin,
    Read(String),
    Count(String),
    Write(String, i64),
    Commit,
    Abort,
    /// A doctor goes off call if two are on call, and comes back if off call.
    Leave(String),
    /// To add one to a row.
    Add(String),
    /// To move so much from the savings to the checking account.
    Transfer(i64),
    /// To insert an order, or to delete it if it is there.
    Toggle(String),
    /// To look at a table several times.
    Report(String),
}

/// What n1 has on disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Cell {
    /// The newest versions, how many transactions have committed, and the last commit of each client by session and number.
    Rows { rows: Vec<Version>, commits: u64, last: Map<NodeId, (u64, u64)> },
    /// Transactions of smaller numbers may have begun.
    Numbers(u64),
}

/// A version of a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Version {
    value: i64,
    /// Who has written it, or 0.
    tx: u64,
    /// Its commit counts so many before it, itself included.
    at: u64,
}

/// What a transaction has seen of a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Seen {
    row: Row,
    value: i64,
    /// Who has written it, or 0.
    from: u64,
    /// The commit of this version; where that is still to come, the last one.
    at: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Note {
    /// Of n1: a transaction of this client begins.
    Began {
        tx: u64,
        client: NodeId,
    },
    /// It reads a row, or counts a table.
    #[named(if table.is_some() { "counted" } else { "read" })]
    Read {
        tx: u64,
        table: Option<Table>,
        seen: Vec<Seen>,
    },
    Wrote {
        tx: u64,
        row: Row,
        value: i64,
    },
    Committed {
        tx: u64,
        at: u64,
    },
    /// It was aborted: refused, where others have been faster.
    #[named(if let Why::Overwritten(_) | Why::Dangerous(_) = why { "refused" } else { "aborted" })]
    Aborted {
        tx: u64,
        why: Why,
    },
    /// Of a client: no doctor is on call, as it has counted.
    NobodyOnCall,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Variants)]
enum Node {
    Database(Database),
    Client(Client),
}

impl Protocol for Node {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        if fx.me() == DATABASE {
            Self::Database(sim::Actor::boot(disk, fx))
        } else {
            Self::Client(sim::Actor::boot(disk, fx))
        }
    }

    fn load_timer(&self, me: NodeId, config: &Config) -> Option<(Timer, u64)> {
        ((1..=CLIENTS).contains(&me.0) && config.begin_us > 0).then_some((Timer::Turn, 0))
    }

    sim::actors!(Database, Client);
}
