//! A gateway: it asks the store about each request, and answers 200 or 429. Without an answer from the store it admits nothing.

use sim::{Actor, Disk, Fx, NodeId, RequestId, Set, bug};

use super::duplicates::SeenRequests;
use super::limiter::Limiter;
use super::{CLIENT, Msg, Node, Op, PENDING_MAX, STORE};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Gateway {
    /// The requests that wait for the store.
    pub pending: Set<u64>,
    /// A limiter of its own, which a correct gateway does not have.
    pub local: Option<Limiter>,
    seen: SeenRequests,
}

impl Actor<Node> for Gateway {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        if bug!(fx, limit_per_gateway) {
            let start = if fx.incarnation() == 0 { Limiter::full } else { Limiter::exhausted };
            return Self { local: Some(start(fx.config().rule(), fx.monotonic_us())), ..Self::default() };
        }
        Self::default()
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Request(id) if !self.seen.insert(id) => {}
            Msg::Request(id) if bug!(fx, limit_per_gateway) => {
                // This count misses every request that went to another gateway.
                let (rule, now_us) = (fx.config().rule(), fx.monotonic_us());
                let admitted = self.local.as_mut().is_some_and(|local| local.try_acquire(rule, now_us));
                fx.send(CLIENT, Msg::Response { id, admitted });
            }
            Msg::Request(id) => self.ask_store(id, fx),
            Msg::Decision { id, admitted } => self.respond(id, admitted, fx),
            Msg::Quota { id, remaining } if bug!(fx, check_then_count) => {
                // Other requests may have used up `remaining` since it was read.
                if remaining > 0 && self.pending.contains(&id) {
                    fx.send(STORE, Msg::Count);
                }
                self.respond(id, remaining > 0, fx);
            }
            _ => {}
        }
    }

    fn on_request(&mut self, id: RequestId, _: Op, fx: &mut Fx<'_, Node>) {
        fx.reply(id, ());
    }
}

impl Gateway {
    fn ask_store(&mut self, id: u64, fx: &mut Fx<'_, Node>) {
        if !self.pending.insert(id) {
            // The network duplicated the request.
            return;
        }
        if self.pending.len() > PENDING_MAX
            && let Some(&oldest) = self.pending.iter().next()
        {
            self.pending.remove(&oldest);
        }
        if bug!(fx, check_then_count) {
            fx.send(STORE, Msg::Check(id));
            return;
        }
        fx.send(STORE, Msg::Acquire(id));
    }

    /// Answers a request with 200 or 429, at most once.
    fn respond(&mut self, id: u64, admitted: bool, fx: &mut Fx<'_, Node>) {
        if self.pending.remove(&id) {
            fx.send(CLIENT, Msg::Response { id, admitted });
        }
    }
}
