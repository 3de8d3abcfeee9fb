//! The database that the lock protects. It fences off old holders by rejecting tokens below the highest it has seen.

use sim::{Actor, Disk, Fx, NodeId, RequestId, bug, cell};

use super::{Cell, FencingToken, Msg, Node, Note, Op};

/// The data and the highest token go to disk in one write: a crash undoes both or neither.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Database {
    pub highest: FencingToken,
    /// The token of the write that it holds.
    pub written: FencingToken,
}

impl Actor<Node> for Database {
    fn boot(disk: &Disk<Node>, _: &mut Fx<'_, Node>) -> Self {
        cell!(disk, Cell::Data).copied().unwrap_or_default()
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let Msg::Write(token) = msg else { return };
        if token < self.highest {
            if fx.config().fencing && !bug!(fx, no_fencing) {
                fx.note(Note::Fenced(from, token));
                return fx.send(from, Msg::Rejected(token));
            }
            fx.note(Note::Overwritten(from, token));
        }
        if token > self.highest {
            self.highest = token;
            fx.note(Note::NewToken(token));
        }
        self.written = token;
        fx.save(Cell::Data(*self));
        fx.note(Note::Applied(from, token));
    }

    fn on_request(&mut self, id: RequestId, _: Op, fx: &mut Fx<'_, Node>) {
        fx.reply(id, false);
    }
}
