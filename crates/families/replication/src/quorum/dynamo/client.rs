//! A client in Dynamo mode: reads and writes take one round each, and a write carries the context of earlier reads.

use algorithms::client::{self, Job};
use algorithms::clocks::VectorClock;
use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, cell};

use super::{Sibling, merge};
use crate::quorum::{Cell, Msg, Node, Note, Op, Ret, StoreReason, Timer, draw, workload};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::quorum) struct DynamoClient {
    pub requests: client::Client<Op>,
    /// The context of each key: a vector that covers every version that this client has read or written.
    pub contexts: Map<u64, VectorClock>,
    /// The version being written, or the siblings read so far.
    siblings: Vec<Sibling>,
    /// The replicas that have replied to the latest operation, with their siblings if it is a read.
    pub replies: Map<NodeId, Vec<Sibling>>,
    /// The last finished operation and its result.
    pub last_result: Option<(Op, Vec<Sibling>)>,
}

impl DynamoClient {
    /// The current operation, if any.
    pub fn op(&self) -> Option<Op> {
        self.requests.current.as_ref().map(|job| job.op)
    }

    /// Starts the next queued operation. A write makes its version from the context, without asking any replica.
    fn start(&mut self, fx: &mut Fx<'_, Node>) {
        let Some(origin) = self.requests.start() else { return };
        let Some(op) = self.op() else { return };
        fx.note(Note::Invoked { origin, op });
        self.replies.clear();

        if !op.is_read() {
            let context = self.contexts.entry(op.key()).or_default();
            context.tick(fx.me());
            let value = if let Op::Write(_, value) = op { Some(value) } else { None };
            self.siblings = vec![Sibling { vector: context.clone(), writer: origin, value, written_us: fx.wall_us() }];
            // The contexts are saved because a counter reused after a crash would make a new write look old.
            fx.save(Cell::Contexts(self.contexts.clone()));
        }

        self.send(op, fx);
    }

    /// Sends the operation to every replica that has not replied.
    fn send(&self, op: Op, fx: &mut Fx<'_, Node>) {
        let origin = self.requests.origin();
        let key = op.key();

        for to in fx.config().replicas().filter(|to| !self.replies.contains_key(to)) {
            if op.is_read() {
                fx.send(to, Msg::Read { origin, key });
            } else {
                fx.send_durable(
                    to,
                    Msg::Put { reason: StoreReason::Write, origin, key, siblings: self.siblings.clone() },
                );
            }
        }
        fx.set_timer(Timer::Timeout(origin.number), fx.config().timeout_us);
    }

    /// Ends the operation once R replicas have answered a read, or W have stored a write.
    fn finish_on_quorum(&mut self, fx: &mut Fx<'_, Node>) {
        let config = fx.config();
        let origin = self.requests.origin();
        if self.op().is_none_or(|op| self.replies.len() < config.quorum_for(op)) {
            return;
        }

        let Some(Job { request, op, .. }) = self.requests.finish(origin) else { return };
        fx.cancel_timer(Timer::Timeout(origin.number));

        let siblings = std::mem::take(&mut self.siblings);
        let mut ret = Ret::Done;
        if let Op::Read(key) = op {
            // The next write will cover all of these siblings, and so replace them.
            for sibling in &siblings {
                self.contexts.entry(key).or_default().merge(&sibling.vector);
            }

            for (&replica, theirs) in &self.replies {
                if config.read_repair && *theirs != siblings {
                    fx.send(
                        replica,
                        Msg::Put { reason: StoreReason::ReadRepair, origin, key, siblings: siblings.clone() },
                    );
                }
            }
            ret = Ret::Siblings(siblings.iter().map(|sibling| sibling.value).collect());
        }

        fx.note(Note::Returned { origin, op, siblings: siblings.clone(), by: self.replies.keys().copied().collect() });
        if let Some(id) = request {
            fx.reply(id, ret);
        }

        self.last_result = Some((op, siblings));
        self.start(fx);
    }
}

impl Actor<Node> for DynamoClient {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        workload::start(fx);
        Self {
            requests: client::Client::new(fx.me(), client::session(draw::SESSION, fx)),
            contexts: cell!(disk, Cell::Contexts).cloned().unwrap_or_default(),
            siblings: Vec::new(),
            replies: Map::new(),
            last_result: None,
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let siblings = match msg {
            Msg::Siblings { origin, siblings } if self.requests.waits_for(origin) => siblings,
            Msg::Ack { origin, .. } if self.requests.waits_for(origin) => Vec::new(),
            _ => return,
        };

        merge(&mut self.siblings, &siblings);
        self.replies.insert(from, siblings);
        self.finish_on_quorum(fx);
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        if timer == Timer::Request {
            workload::on_request_timer(&mut self.requests, fx);
            return self.start(fx);
        }

        let origin = self.requests.origin();
        // The quorum may have been made smaller since the last reply.
        self.finish_on_quorum(fx);

        if self.requests.waits_for(origin)
            && let Some(&Job { op, .. }) = self.requests.retry()
        {
            fx.note(Note::Retried(fx.config().n - self.replies.len() as u32));
            self.send(op, fx);
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        if self.requests.submit(Some(id), op) {
            self.start(fx);
        } else {
            fx.reply(id, Ret::Refused);
        }
    }
}
