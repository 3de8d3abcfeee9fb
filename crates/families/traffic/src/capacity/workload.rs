//! Open-loop clients: they send at a given rate, however late the responses are.

use sim::{Actor, Disk, Fx, NodeId, RequestId};

use super::{Msg, Node, Op, SERVER, Timer};
use crate::serving::{CLIENTS, Client};

fn send(client: &mut Client, requests: u64, fx: &mut Fx<'_, Node>) {
    for _ in 0..requests {
        client.sent += 1;
        fx.send(SERVER, Msg::Request(client.sent));
    }
}

/// Schedules a client's next request.
fn schedule_next_request(client: &mut Client, fx: &mut Fx<'_, Node>) {
    let (config, me) = (fx.config(), fx.me().0);
    // Nodes that are added later send no load.
    if me <= CLIENTS {
        let gap_us = client.source.gap_us(config.arrivals, config.arrivals_per_s, me, fx);
        fx.set_timer(Timer::Request, gap_us);
    }
}

impl Actor<Node> for Client {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let mut client = Self::default();
        schedule_next_request(&mut client, fx);
        client
    }

    fn on_message(&mut self, _: NodeId, _: Msg, _: &mut Fx<'_, Node>) {
        self.answered += 1;
    }

    fn on_timer(&mut self, _: Timer, fx: &mut Fx<'_, Node>) {
        send(self, 1, fx);
        schedule_next_request(self, fx);
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        let Op::Burst(requests) = op;
        send(self, requests, fx);
        fx.reply(id, ());
    }
}
