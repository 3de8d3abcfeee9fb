//! Checks that the clients' history is linearizable.

use check::clients::ClientHistory;
use check::linearizability::Witness;
use check::models::Map;
use check::operations::History;
use check::{At, Board};
use sim::{Event, NodeId, Outcome, Record};

use super::{Note, Raft};
use crate::raft::{KvOp, KvRet, Origin, Ret};

/// Clients see a single, up-to-date copy of the data (§8).
pub use check::clients::LINEARIZABILITY;

/// The source of an answer, for a violation's evidence.
#[derive(Clone, Copy, Debug, Default)]
struct Reply {
    server: Option<NodeId>,
    /// The step that sent the answer, if it crossed the network.
    sent_step: Option<u64>,
}

/// The linearizability oracle.
#[derive(Clone, Debug, Default)]
pub(super) struct Consistency {
    clients: ClientHistory<Map, Origin>,
}

impl Consistency {
    pub(super) const fn counts(&self) -> (u64, u64) {
        self.clients.counts()
    }

    pub(super) const fn history(&self) -> &History<KvOp, KvRet> {
        self.clients.history()
    }

    pub(super) fn witness(&self) -> Option<&Witness> {
        self.clients.witness()
    }

    /// Records invocations, and the answers that clients receive.
    pub(super) fn observe_note(&mut self, board: &mut Board, at: At, note: &Note, record: &Record<Raft>) {
        match note {
            Note::Invoked { origin, op } => self.on_invoke(at, *origin, op),
            Note::Answered { origin: origin @ Origin::Session { .. }, ret } => {
                let reply = match record.event {
                    Event::Deliver { id, .. } => Reply { server: Some(id.from), sent_step: record.cause },
                    _ => Reply::default(),
                };
                self.on_answer(board, at, *origin, ret, reply);
            }
            _ => {}
        }
    }

    /// Records the replies to direct requests, and the operations that will never be answered.
    pub(super) fn observe(&mut self, board: &mut Board, at: At, record: &Record<Raft>) {
        self.clients.observe(record);
        for outcome in &record.outcomes {
            match outcome {
                Outcome::Replied { id, ret: Ret::Kv(ret) } => {
                    let reply = Reply { server: Some(id.node), sent_step: None };
                    self.on_answer(board, at, Origin::Direct(*id), ret, reply);
                }
                Outcome::Replied { id, ret: Ret::Unknown } => self.clients.give_up(at, Origin::Direct(*id)),
                _ => {}
            }
        }
    }

    fn on_invoke(&mut self, at: At, origin: Origin, op: &KvOp) {
        self.clients.invoke(at, invoking_node(&origin), origin, op.clone());
    }

    fn on_answer(&mut self, board: &mut Board, at: At, origin: Origin, ret: &KvRet, reply: Reply) {
        if let Some(reason) = self.clients.check_answer(at, origin, ret.clone()) {
            board.violate_with(&LINEARIZABILITY, at, |_| reason.blames(reply.server).cites(reply.sent_step));
        }
    }

    pub(super) fn basis(&self) -> String {
        self.clients.basis()
    }
}

/// Returns the node at which an operation was invoked.
const fn invoking_node(origin: &Origin) -> NodeId {
    match origin {
        Origin::Session { client, .. } => *client,
        Origin::Direct(id) => id.node,
    }
}

#[cfg(test)]
mod tests {
    use check::testing::at;

    use super::super::test_board;
    use super::*;

    const fn origin(client: u32, number: u64) -> Origin {
        Origin::Session { client: NodeId(client), session: 1, number }
    }

    fn put(value: i64) -> KvOp {
        KvOp::Put { key: "x".into(), value }
    }

    fn get() -> KvOp {
        KvOp::Get { key: "x".into() }
    }

    #[test]
    fn a_stale_read_is_rejected_with_a_reason() {
        let mut oracle = Consistency::default();
        let mut board = test_board();

        oracle.on_invoke(at(1), origin(5, 1), &put(1));
        oracle.on_answer(&mut board, at(2), origin(5, 1), &KvRet::Done, Reply::default());
        oracle.on_invoke(at(3), origin(5, 2), &put(2));
        oracle.on_answer(&mut board, at(4), origin(5, 2), &KvRet::Done, Reply::default());
        oracle.on_invoke(at(5), origin(6, 1), &get());
        assert!(!board.violated());

        oracle.on_answer(&mut board, at(6), origin(6, 1), &KvRet::Value(Some(1)), Reply::default());
        let reason = &board.evidence(&LINEARIZABILITY).expect("a violation has a reason").reason;
        assert!(reason.contains("get x") && reason.contains("put x=2"), "{reason}");
    }

    #[test]
    fn an_abandoned_write_may_or_may_not_take_effect() {
        for seen in [None, Some(7)] {
            let mut oracle = Consistency::default();
            let mut board = test_board();
            oracle.on_invoke(at(1), origin(5, 1), &put(7));
            oracle.clients.give_up(at(2), origin(5, 1));

            oracle.on_invoke(at(3), origin(6, 1), &get());
            oracle.on_answer(&mut board, at(4), origin(6, 1), &KvRet::Value(seen), Reply::default());
            assert!(!board.violated());
        }
    }
}
