//! Checks the answers that reach clients against what n1 says it has done, and against its disk.

use check::{At, Board, Reason};
use sim::{Event, Map, NodeId, Record, World, cell};

use super::super::{Cell, DATABASE, Msg, Node, Note, Ret, Row, Statement};
use super::{DURABILITY, VALID_READS};

/// The newest statement of a client that has reached n1.
#[derive(Clone, Debug, Default)]
struct Call {
    /// Its session and number.
    id: (u64, u64),
    /// The step in which n1 executed it.
    step: u64,
    /// The value that it has to return.
    value: Option<i64>,
    /// Its place among all commits, if it has committed.
    committed: Option<u64>,
    /// The last write of its transaction to each row.
    writes: Map<Row, i64>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Answers {
    calls: Map<NodeId, Call>,
    /// The jobs that each client has under way or queued.
    waiting: Map<NodeId, u64>,
}

impl Answers {
    pub fn waiting(&self) -> u64 {
        self.waiting.values().sum()
    }

    pub fn observe(&mut self, board: &mut Board, record: &Record<Node>, world: &World<Node>) {
        match record.event {
            Event::Deliver { id, msg: Msg::Ask { session, number, statement, .. } } => {
                self.asked(id.from, (session, number), statement, record);
            }
            Event::Deliver { id, msg: Msg::Answer { session, number, ret, .. } } => {
                if let Some(call) = self.calls.get(&id.to).filter(|call| call.id == (session, number)) {
                    call.judge(board, At::of(record), id.to, ret, world);
                }
            }
            _ => {}
        }
        if let Some(node) = record.event.node().filter(|&node| node != DATABASE) {
            let jobs = world.node(node).and_then(Node::client).map(|client| &client.jobs);
            self.waiting.insert(node, jobs.map_or(0, |jobs| jobs.waiting() as u64 + u64::from(jobs.current.is_some())));
        }
    }

    fn asked(&mut self, client: NodeId, id: (u64, u64), statement: Statement, record: &Record<Node>) {
        let call = self.calls.entry(client).or_default();
        if id <= call.id {
            return;
        }
        (call.id, call.step, call.value, call.committed) = (id, record.step, None, None);
        for note in record.notes() {
            match (statement, note) {
                (Statement::Begin, _) => call.writes.clear(),
                (Statement::Read(row), Note::Read { seen, .. }) => {
                    call.value = seen.iter().find(|seen| seen.row == row).map(|seen| seen.value);
                }
                (Statement::Count(table), Note::Read { seen, .. })
                    if table.rows().eq(seen.iter().map(|seen| seen.row)) =>
                {
                    call.value = Some(seen.iter().filter(|seen| seen.value > 0).count() as i64);
                }
                (Statement::Write(row, value), &Note::Wrote { row: noted, value: written, .. })
                    if (row, value) == (noted, written) =>
                {
                    call.value = Some(value);
                    call.writes.insert(row, value);
                }
                (Statement::Commit, Note::Committed { at, .. }) => call.committed = Some(*at),
                _ => {}
            }
        }
    }
}

impl Call {
    fn judge(&self, board: &mut Board, at: At, client: NodeId, ret: Ret, world: &World<Node>) {
        let reason = |text: String| Reason::new(text).blames([DATABASE]).involves([client]).cites([self.step]);
        match ret {
            Ret::Value(value) if self.value != Some(value) => board.violate_with(&VALID_READS, at, |names| {
                reason(format!("{} is told {value}, which is not the result of its statement", names.of(client)))
            }),
            // A machine that is removed takes its disk with it.
            Ret::Committed if world.node_ids().any(|id| id == DATABASE) && !self.is_durable(world) => {
                board.violate_with(&DURABILITY, at, |names| {
                    reason(format!("{} hears of a commit that is not on disk", names.of(client)))
                });
            }
            _ => {}
        }
    }

    /// Whether the disk has each of its writes, or a later version of the row.
    fn is_durable(&self, world: &World<Node>) -> bool {
        let saved = cell!(world.disk(DATABASE), Cell::Rows { rows, commits, .. } => (rows, commits));
        let (Some(place), Some((rows, commits))) = (self.committed, saved) else { return false };
        let has = |(&row, &value): (&Row, &i64)| {
            let version = rows[usize::from(row)];
            version.at > place || version.at == place && version.value == value
        };
        place <= *commits && self.writes.iter().all(has)
    }
}
