//! The requests that clients generate by themselves.

use algorithms::client::Workload;
use sim::Fx;

use super::{Client, Config, Node, Op, Timer, draw};

const fn workload(config: &Config) -> Workload {
    Workload::Closed { every_us: config.request_us }
}

/// Sets the timer for the next generated request.
pub(super) fn schedule_request(fx: &mut Fx<'_, Node>) {
    workload(fx.config()).arm(Timer::Request, draw::REQUEST, fx);
}

impl Client {
    /// Generates a request, unless one is in progress.
    pub(super) fn on_request_timer(&mut self, fx: &mut Fx<'_, Node>) {
        schedule_request(fx);
        if workload(fx.config()).asks(&self.requests) {
            let op = self.random_op(fx);
            if self.requests.submit(None, op) {
                self.start_next(fx);
            }
        }
    }

    fn random_op(&self, fx: &mut Fx<'_, Node>) -> Op {
        if fx.draw(draw::KIND, 1, 100) > fx.config().write_percent {
            return Op::Read;
        }
        // No two writes have the same value, so a read tells which one it saw.
        let number = 1 + fx.me().0 - fx.config().servers;
        Op::Write(self.requests.number() as i64 * 10 + i64::from(number))
    }
}
