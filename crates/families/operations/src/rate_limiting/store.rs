//! The shared store: it holds the one limiter of all gateways, and checks and counts a request in a single step.

use sim::{Actor, Disk, Fx, NodeId, RequestId, bug};

use super::duplicates::SeenRequests;
use super::limiter::Limiter;
use super::{Msg, Node, Note, Op};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Store {
    pub limiter: Limiter,
    seen: SeenRequests,
}

impl Actor<Node> for Store {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let (rule, now_us) = (fx.config().rule(), fx.monotonic_us());
        if fx.incarnation() == 0 {
            return Self { limiter: Limiter::full(rule, now_us), seen: SeenRequests::default() };
        }
        // The counts were in memory. A full quota would let the same window be spent twice.
        fx.note(Note::CountsLost);
        Self { limiter: Limiter::exhausted(rule, now_us), seen: SeenRequests::default() }
    }

    fn on_message(&mut self, gateway: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let (rule, now_us) = (fx.config().rule(), fx.monotonic_us());
        match msg {
            Msg::Acquire(id) if self.seen.insert(id) => {
                let admitted = self.limiter.try_acquire(rule, now_us);
                fx.send(gateway, Msg::Decision { id, admitted });
                if admitted && self.limiter.remaining() == 0 {
                    fx.note(Note::Exhausted);
                }
            }
            Msg::Check(id) if bug!(fx, check_then_count) => {
                // Every check that arrives before the first count gets the same answer.
                self.limiter.advance(rule, now_us);
                fx.send(gateway, Msg::Quota { id, remaining: self.limiter.remaining() });
            }
            Msg::Count if bug!(fx, check_then_count) => {
                self.limiter.advance(rule, now_us);
                self.limiter.count();
            }
            _ => {}
        }
    }

    fn on_request(&mut self, id: RequestId, _: Op, fx: &mut Fx<'_, Node>) {
        fx.reply(id, ());
    }
}
