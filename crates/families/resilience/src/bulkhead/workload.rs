//! The nodes around the bulkheads: clients that send requests, and services that work, fail or respond slowly.

use algorithms::traffic::Outcome;
use sim::{Actor, Disk, Fx, NodeId, RequestId};

use super::{CALLER, CLIENTS, Msg, Node, Note, Op, SERVERS, Scenario, Timer};
use crate::services::Service;

/// The response time of a healthy service.
pub(super) const SERVICE_US: u64 = 40_000;
/// When the clients of a batch scenario send their calls.
const BATCH_AT_US: u64 = 50_000;

/// RNG stream id.
const DRAW_KIND: u32 = 1;

impl Actor<Node> for Service {
    fn boot(_: &Disk<Node>, _: &mut Fx<'_, Node>) -> Self {
        Self::Works
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let Msg::Call(id) = msg else { return };
        fx.set_timer(Timer::Serve { id, ok: *self != Self::Fails }, SERVICE_US + self.extra_delay_us());
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        let Timer::Serve { id, ok } = timer else { return };
        fx.send(CALLER, Msg::Result { id, ok });
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        let Op::SetMode(mode) = op else { return };
        *self = mode;
        fx.note(Note::ModeSet(*self));
        fx.reply(id, ());
    }
}

/// An open-loop client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Client {
    pub last_outcome: Option<Outcome>,
}

impl Actor<Node> for Client {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let index = fx.me().0 - SERVERS;
        let config = fx.config();
        if config.scenario == Scenario::Steady {
            // Clients take turns.
            fx.set_timer(Timer::Request, config.request_interval_us * u64::from(index + 1));
        } else if (index as usize) < config.kinds().len() {
            fx.set_timer(Timer::Request, BATCH_AT_US);
        }
        Self { last_outcome: None }
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, _: &mut Fx<'_, Node>) {
        let Msg::Response(outcome) = msg else { return };
        self.last_outcome = Some(outcome);
    }

    fn on_timer(&mut self, _: Timer, fx: &mut Fx<'_, Node>) {
        let config = fx.config();
        if config.scenario == Scenario::Steady {
            let kind = config.kinds()[fx.draw(DRAW_KIND, 0, 1) as usize];
            fx.send(CALLER, Msg::Request { kind, calls: 1 });
            fx.set_timer(Timer::Request, config.request_interval_us * u64::from(CLIENTS));
        } else {
            let kind = config.kinds()[(fx.me().0 - SERVERS) as usize];
            fx.send(CALLER, Msg::Request { kind, calls: kind.batch().calls });
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        let Op::Call(service, calls) = op else { return };
        let kind = fx.config().kinds().iter().find(|kind| kind.service() == service);
        if let Some(&kind) = kind {
            fx.send(CALLER, Msg::Request { kind, calls });
            fx.reply(id, ());
        }
    }
}
