//! A client makes one payment at a time, and believes a result once f + 1 replicas report it (section 4.1).

use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, bug};

use super::bank::{Payee, Receipt, Request};
use super::messages::{Msg, Reply};
use super::signed::sign;
use super::{Config, Node, Note, Op, Timer, View};

/// The time from a client's start to its first payment.
pub(super) const FIRST_PAYMENT_US: u64 = 10_000;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Client {
    /// The timestamp of its latest request.
    pub timestamp: u64,
    /// The number of unfinished payments, of which the first has been sent.
    pub unfinished: u64,
    pub accepted: Option<Receipt>,
    pub view: View,
    replies: Map<NodeId, Reply>,
}

pub(super) const fn replies_needed(config: &Config) -> usize {
    if bug!(config, trusts_one_reply) {
        // The fastest replica may be a traitor.
        return 1;
    }
    config.f() + 1
}

impl Client {
    fn pay(&mut self, fx: &mut Fx<'_, Node>) {
        self.unfinished += 1;
        if self.unfinished == 1 {
            self.start_request(fx);
        }
    }

    fn start_request(&mut self, fx: &mut Fx<'_, Node>) {
        self.timestamp += 1;
        self.replies.clear();
        fx.note(Note::Requested);
        self.send_request([fx.config().primary(self.view)], fx);
    }

    fn send_request(&self, replicas: impl IntoIterator<Item = NodeId>, fx: &mut Fx<'_, Node>) {
        let request = sign(Request { client: fx.me(), timestamp: self.timestamp, payee: Payee::Bob }, fx);
        for replica in replicas {
            fx.send(replica, Msg::Request(request));
        }
        fx.set_timer(Timer::Retry, fx.config().timeout_us);
    }

    fn on_reply(&mut self, from: NodeId, reply: Reply, fx: &mut Fx<'_, Node>) {
        self.replies.insert(from, reply);
        let views: Vec<_> = self.replies.values().filter(|it| it.receipt == reply.receipt).map(|it| it.view).collect();
        if views.len() == 1 && self.replies.len() > 1 {
            fx.note(Note::RepliesDiffer);
        }
        if self.unfinished == 0 || views.len() < replies_needed(fx.config()) {
            return;
        }
        // An honest replica has reached at least the lowest of these views.
        self.view = self.view.max(views.into_iter().min().unwrap_or(0));
        self.accepted = Some(reply.receipt);
        self.unfinished -= 1;
        fx.cancel_timer(Timer::Retry);
        if self.unfinished > 0 {
            self.start_request(fx);
        }
        fx.note(Note::Accepted(reply.receipt.balance));
    }
}

impl Actor<Node> for Client {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        fx.set_timer(Timer::Pay, FIRST_PAYMENT_US);
        // Timestamps keep growing across restarts.
        Self { timestamp: u64::from(fx.incarnation()) << 32, ..Self::default() }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Reply(reply) if reply.receipt.timestamp == self.timestamp => self.on_reply(from, reply, fx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            // The backups learn of the request, and start to time the primary.
            Timer::Retry => {
                fx.note(Note::Retried);
                self.send_request(fx.config().replicas(), fx);
            }
            Timer::Pay if fx.config().pay_every_us > 0 => {
                if self.unfinished == 0 {
                    self.pay(fx);
                }
                fx.set_timer(Timer::Pay, fx.config().pay_every_us);
            }
            _ => {}
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        if op == Op::Pay {
            self.pay(fx);
        }
        fx.reply(id, ());
    }
}
