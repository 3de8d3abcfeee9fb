//! A client: single statements that somebody asks for, and whole transactions, which it tries again until they commit.

use algorithms::client::Client as Jobs;
use sim::{Actor, Disk, Fx, NodeId, RequestId};

use super::{CHECKING, DATABASE, LIKES, Msg, Node, Note, Op, ROWS, Ret, Row, SAVINGS, Statement, Table, Timer, Why};

/// What is not answered is asked again after so long, in µs.
const AGAIN_US: u64 = 200_000;
/// Whoever is refused begins anew after at most so long, in µs.
const BACKOFF_US: u64 = 20_000;
/// So often a report looks: long enough for others to commit meanwhile.
const LOOKS: usize = 5;

/// RNG stream ids.
pub(super) const DRAW_TURN: u32 = 1;
const DRAW_BACKOFF: u32 = 2;

/// What a client has to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Job {
    /// One statement; the transaction stays open.
    Statement(Statement),
    Leave(Row),
    Add(Row),
    Transfer(Row, Row, i64),
    Toggle(Row),
    Report(Table),
}

impl Job {
    /// The next statement, after these answers.
    fn next(self, got: &[i64]) -> Statement {
        match (self, got) {
            (Self::Statement(statement), _) => statement,
            (Self::Leave(row) | Self::Add(row) | Self::Toggle(row), []) => Statement::Read(row),
            (Self::Leave(row), [0]) => Statement::Write(row, 1),
            (Self::Leave(_), [_]) => Statement::Count(Table::Doctors),
            (Self::Leave(row), &[_, on_call]) if on_call >= 2 => Statement::Write(row, 0),
            (Self::Add(row), &[value]) => Statement::Write(row, value.saturating_add(1)),
            (Self::Toggle(row), [value]) => Statement::Write(row, i64::from(*value <= 0)),
            (Self::Transfer(from, ..), []) => Statement::Read(from),
            (Self::Transfer(_, to, _), [_]) => Statement::Read(to),
            (Self::Transfer(from, _, amount), &[has, _]) if has >= amount => Statement::Write(from, has - amount),
            (Self::Transfer(_, to, amount), &[_, has, _]) => Statement::Write(to, has.saturating_add(amount)),
            (Self::Report(table), got) if got.len() < LOOKS => match table {
                Table::Posts => Statement::Read(LIKES),
                Table::Accounts => Statement::Read(SAVINGS),
                Table::Doctors | Table::Orders => Statement::Count(table),
            },
            _ => Statement::Commit,
        }
    }
}

/// What a client remembers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Client {
    pub jobs: Jobs<Job>,
    /// Its open transaction, as far as it knows; 0 for none.
    pub tx: u64,
    /// What it was answered in this transaction.
    pub got: Vec<i64>,
    /// Whether its last transaction was refused, so that it tries again.
    pub refused: bool,
    session: u64,
    number: u64,
    /// What it has asked, until that is answered.
    pub asked: Option<Statement>,
}

fn row(name: &str) -> Option<Row> {
    (0..).zip(ROWS).find(|(_, (known, ..))| *known == name).map(|(row, _)| row)
}

fn table(name: &str) -> Option<Table> {
    Table::ALL.into_iter().find(|table| sim::Named::name(table) == name)
}

impl Client {
    /// Sends the next statement of the current job, or starts the next job.
    pub fn send_next_statement(&mut self, fx: &mut Fx<'_, Node>) {
        if self.jobs.start().is_some() {
            self.got.clear();
        }
        let Some(job) = &self.jobs.current else { return fx.cancel_timer(Timer::Again) };
        let statement = job.op.next(&self.got);
        // A transaction begins with its first statement, if nobody has begun it before.
        let ends = matches!(job.op, Job::Statement(Statement::Commit | Statement::Abort));
        self.asked = Some(if self.tx > 0 || ends { statement } else { Statement::Begin });
        self.number += 1;
        self.ask(fx);
    }

    fn ask(&self, fx: &mut Fx<'_, Node>) {
        let Some(statement) = self.asked else { return };
        fx.send(DATABASE, Msg::Ask { session: self.session, number: self.number, tx: self.tx, statement });
        fx.set_timer(Timer::Again, AGAIN_US);
    }

    fn on_answer(&mut self, ret: Ret, fx: &mut Fx<'_, Node>) {
        let (asked, Some(job)) = (self.asked.take(), &self.jobs.current) else { return };
        let alone = matches!(job.op, Job::Statement(_));
        let over = match ret {
            Ret::Began(tx) => {
                self.tx = tx;
                asked.is_some_and(|asked| job.op == Job::Statement(asked))
            }
            Ret::Value(value) => {
                self.got.push(value);
                if (asked, value) == (Some(Statement::Count(Table::Doctors)), 0) {
                    fx.note(Note::NobodyOnCall);
                }
                alone
            }
            Ret::Committed | Ret::Aborted(_) | Ret::Unknown => {
                self.tx = 0;
                alone || ret == Ret::Committed
            }
        };
        self.refused = matches!(ret, Ret::Aborted(Why::Overwritten(_) | Why::Dangerous(_)));
        if over {
            let done = self.jobs.finish(self.jobs.origin());
            if let Some(id) = done.and_then(|job| job.request) {
                fx.reply(id, ret);
            }
        } else if let Ret::Aborted(_) = ret {
            self.got.clear();
            let after_us = fx.draw(DRAW_BACKOFF, 0, BACKOFF_US);
            return fx.set_timer(Timer::Again, after_us);
        }
        self.send_next_statement(fx);
    }
}

impl Actor<Node> for Client {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        Self::start_workload(fx);
        let session = u64::from(fx.incarnation()) + 1;
        let jobs = Jobs::new(fx.me(), session);
        Self { jobs, tx: 0, got: Vec::new(), refused: false, session, number: 0, asked: None }
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let Msg::Answer { session, number, ret, .. } = msg else { return };
        if self.asked.is_some() && (session, number) == (self.session, self.number) {
            self.on_answer(ret, fx);
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            Timer::Turn => self.on_turn(fx),
            _ if self.asked.is_some() => self.ask(fx),
            _ => self.send_next_statement(fx),
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        let job = match op {
            Op::Begin => Some(Job::Statement(Statement::Begin)),
            Op::Read(name) => row(&name).map(|row| Job::Statement(Statement::Read(row))),
            Op::Count(name) => table(&name).map(|table| Job::Statement(Statement::Count(table))),
            Op::Write(name, value) => row(&name).map(|row| Job::Statement(Statement::Write(row, value))),
            Op::Commit => Some(Job::Statement(Statement::Commit)),
            Op::Abort => Some(Job::Statement(Statement::Abort)),
            Op::Leave(name) => row(&name).filter(|&row| ROWS[usize::from(row)].1 == Table::Doctors).map(Job::Leave),
            Op::Add(name) => row(&name).map(Job::Add),
            Op::Transfer(amount) => Some(Job::Transfer(SAVINGS, CHECKING, amount)),
            Op::Toggle(name) => row(&name).map(Job::Toggle),
            Op::Report(name) => table(&name).map(Job::Report),
        };
        let Some(job) = job else { return fx.reply(id, Ret::Unknown) };
        let idle = self.jobs.current.is_none();
        if self.jobs.submit(Some(id), job) && idle {
            self.send_next_statement(fx);
        }
    }
}
