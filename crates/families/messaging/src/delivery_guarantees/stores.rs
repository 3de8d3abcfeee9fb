//! The target, where effects happen, and the result store.

use sim::{Actor, Disk, Fx, NodeId, RequestId};

use super::journal::{Fact, Journal};
use super::workload::is_rejected;
use super::{CallId, Msg, Node, Note, Op, Request, Response, Timer};

/// A payment service. Its database also holds the results of transactional events.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Target {
    pub journal: Journal,
}

impl Actor<Node> for Target {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        Self { journal: Journal::recover(disk, fx) }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let Msg::Request { call, request } = msg else { return };
        if !self.journal.admit(fx) {
            return;
        }
        let response = match request {
            // Without its history, a request might be a duplicate.
            Request::Apply { id, .. } | Request::Commit(id) if self.journal.is_expired(id) => Response::Rejected,
            Request::Apply { id, deduplicate } => self.apply(call, id, deduplicate, fx),
            Request::Commit(id) => self.commit(id, fx),
            Request::Cancel(id) => self.cancel(id, fx),
            _ => return serve_results(&mut self.journal, from, call, request, fx),
        };
        fx.send_durable(from, Msg::Response { call, response });
    }

    fn on_timer(&mut self, _: Timer, _: &mut Fx<'_, Node>) {
        self.journal.on_drained();
    }

    fn on_request(&mut self, _: RequestId, _: Op, _: &mut Fx<'_, Node>) {}
}

impl Target {
    fn apply(&mut self, call: CallId, id: u64, deduplicate: bool, fx: &mut Fx<'_, Node>) -> Response {
        let latest = self.journal.latest(id);
        if latest == Some(Fact::Canceled) {
            return Response::Canceled;
        }
        let is_known = latest.is_some();
        if is_known && self.journal.facts(id).any(|fact| fact == Fact::Applied(call)) {
            // A packet that the network duplicated is not a second call. In practice, TCP drops it.
            return Response::Applied;
        }
        if is_known && deduplicate {
            fx.note(Note::Deduplicated(id));
            return Response::Applied;
        }
        if is_rejected(id, fx) {
            return Response::Rejected;
        }
        // The effect and its request id are one write, so a crash keeps both or neither.
        self.journal.record(id, Fact::Applied(call), fx);
        fx.note(if is_known { Note::Repeated(id) } else { Note::Applied(id) });
        Response::Applied
    }

    fn cancel(&mut self, id: u64, fx: &mut Fx<'_, Node>) -> Response {
        match self.journal.latest(id) {
            Some(Fact::Applied(_)) => Response::Applied,
            Some(_) => Response::Canceled,
            None => {
                self.journal.record(id, Fact::Canceled, fx);
                fx.note(Note::Canceled(id));
                Response::Canceled
            }
        }
    }

    fn commit(&mut self, id: u64, fx: &mut Fx<'_, Node>) -> Response {
        if self.journal.result(id).is_some() {
            fx.note(Note::Deduplicated(id));
            return Response::Applied;
        }
        if is_rejected(id, fx) {
            return Response::Rejected;
        }
        self.journal.record(id, Fact::Committed, fx);
        fx.note(Note::Applied(id));
        Response::Applied
    }
}

/// Results by request id.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct ResultStore {
    pub journal: Journal,
}

impl Actor<Node> for ResultStore {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        Self { journal: Journal::recover(disk, fx) }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        if let Msg::Request { call, request } = msg
            && self.journal.admit(fx)
        {
            serve_results(&mut self.journal, from, call, request, fx);
        }
    }

    fn on_timer(&mut self, _: Timer, _: &mut Fx<'_, Node>) {
        self.journal.on_drained();
    }

    fn on_request(&mut self, _: RequestId, _: Op, _: &mut Fx<'_, Node>) {}
}

/// Stores or looks up a result. The first result for a request id is final.
fn serve_results(journal: &mut Journal, from: NodeId, call: CallId, request: Request, fx: &mut Fx<'_, Node>) {
    let response = match request {
        Request::Store(id, status) => {
            if journal.result(id).is_none() {
                journal.record(id, Fact::Stored(status), fx);
                fx.note(Note::Stored(id, status));
            }
            Response::Stored
        }
        Request::Lookup(id) => Response::Found(id, journal.result(id)),
        _ => return,
    };
    fx.send_durable(from, Msg::Response { call, response });
}
