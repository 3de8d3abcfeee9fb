//! Clients that request pages at a steady rate.

use sim::{Actor, Disk, Fx, NodeId, RequestId};

use super::{Answer, CLIENTS, Msg, Node, Op, SERVER, SERVERS, Timer};

/// An open-loop client. The clients take turns to send requests.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Client {
    pub last_answer: Option<Answer>,
}

impl Client {
    /// Schedules this client's next request this many intervals from now.
    fn schedule_next_request(intervals: u32, fx: &mut Fx<'_, Node>) {
        let every_us = fx.config().page_us;
        if every_us > 0 {
            fx.set_timer(Timer::Request, every_us * u64::from(intervals));
        }
    }
}

impl Actor<Node> for Client {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        Self::schedule_next_request(fx.me().0 + 1 - SERVERS, fx);
        Self { last_answer: None }
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, _: &mut Fx<'_, Node>) {
        let Msg::Page { answer } = msg else { return };
        self.last_answer = Some(answer);
    }

    fn on_timer(&mut self, _: Timer, fx: &mut Fx<'_, Node>) {
        fx.send(SERVER, Msg::Request);
        Self::schedule_next_request(CLIENTS, fx);
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        if op == Op::Page {
            fx.send(SERVER, Msg::Request);
            fx.reply(id, ());
        }
    }
}
