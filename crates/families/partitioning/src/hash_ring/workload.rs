//! The background load: each client reads and writes random keys, one operation at a time.

use algorithms::client::Workload;
use sim::Fx;

use super::config::draw;
use super::{Client, Config, HashRing, KeyOp, Timer};

impl Client {
    /// Starts a random operation, unless the client is busy.
    pub(super) fn on_workload_timer(&mut self, fx: &mut Fx<'_, HashRing>) {
        schedule_operation(fx);
        if workload(fx.config()).asks(&self.requests) {
            let op = random_op(self.requests.number(), fx);
            if self.requests.submit(None, op) {
                self.start_next(fx);
            }
        }
    }
}

/// Sets the timer for a client's next operation.
pub(super) fn schedule_operation(fx: &mut Fx<'_, HashRing>) {
    workload(fx.config()).arm(Timer::Workload, draw::WORKLOAD, fx);
}

const fn workload(config: &Config) -> Workload {
    Workload::Closed { every_us: config.workload_us }
}

fn random_op(number: u64, fx: &mut Fx<'_, HashRing>) -> KeyOp {
    let key_number = fx.draw(draw::WORKLOAD, 1, u64::from(fx.config().keys.max(1))) as u32;
    let key = fx.config().key_name(key_number);
    // Values differ between clients and operations, so a read's result identifies the write that it saw.
    let value = number as i64 * 10 + i64::from(fx.me().0);
    if fx.draw(draw::WORKLOAD, 0, 1) == 0 { KeyOp::Put { key, value } } else { KeyOp::Get { key } }
}
