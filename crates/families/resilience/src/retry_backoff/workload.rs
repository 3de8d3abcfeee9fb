//! The traffic that clients generate, and the service that answers it.

use algorithms::traffic::Outcome;
use sim::{Actor, Disk, Fx, Map, NodeId, RequestId};

use super::{Attempt, CallId, Caller, DRAW_PAYMENT, Intent, Msg, Node, Note, Op, Timer};
use crate::services::Service;

/// The response time of the healthy service.
const SERVICE_US: u64 = 10_000;
/// On average, one in this many requests is a payment.
const REQUESTS_PER_PAYMENT: u64 = 4;

/// Starts a client's traffic. The clients take turns to send requests.
pub(super) fn schedule_first_request(fx: &mut Fx<'_, Node>) {
    let config = fx.config();
    if config.request_interval_us > 0
        && let Some(index) = fx.me().0.checked_sub(config.servers())
    {
        fx.set_timer(Timer::Request, config.request_interval_us * u64::from(index + 1));
    }
}

impl Caller {
    pub fn on_request_due(&mut self, fx: &mut Fx<'_, Node>) {
        let config = fx.config();
        if config.request_interval_us > 0 {
            let is_payment = fx.draw(DRAW_PAYMENT, 1, REQUESTS_PER_PAYMENT) == 1;
            self.start_request(is_payment, fx);
            fx.set_timer(Timer::Request, config.request_interval_us * u64::from(config.clients));
        }
    }

    /// Starts a client's own call.
    pub fn start_request(&mut self, is_payment: bool, fx: &mut Fx<'_, Node>) {
        let id = CallId { started_us: fx.monotonic_us(), number: self.call_count + 1 };
        let intent = Intent { client: fx.me(), id, is_payment };
        fx.note(Note::Wants(intent));
        self.start_call(intent, None, fx);
    }
}

/// The service, which also holds the row.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Server {
    pub mode: Service,
    pub version: u64,
    in_progress: Map<Attempt, Intent>,
}

impl Actor<Node> for Server {
    fn boot(_: &Disk<Node>, _: &mut Fx<'_, Node>) -> Self {
        Self { mode: Service::Works, version: 0, in_progress: Map::new() }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Call { attempt, .. } if self.mode == Service::Fails => {
                fx.send(from, Msg::Answer { attempt, outcome: Outcome::Failed });
            }
            Msg::Call { attempt, intent } => {
                self.in_progress.insert(attempt, intent);
                fx.set_timer(Timer::Serve(attempt), SERVICE_US + self.mode.extra_delay_us());
            }
            Msg::Read => fx.send(from, Msg::Version(self.version)),
            Msg::Write(version) => {
                let done = version == self.version;
                self.version += u64::from(done);
                fx.send(from, Msg::Written { done });
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        let Timer::Serve(attempt) = timer else { return };
        let Some(intent) = self.in_progress.remove(&attempt) else { return };
        fx.note(Note::Done { attempt, intent });
        fx.send(attempt.caller, Msg::Answer { attempt, outcome: Outcome::Succeeded });
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        let Op::SetMode(mode) = op else { return };
        self.mode = mode;
        fx.note(Note::ModeSet(mode));
        fx.reply(id, ());
    }
}
