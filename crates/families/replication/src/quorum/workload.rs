//! The operations that clients generate by themselves.

use algorithms::client::Workload;
use sim::{Fx, NodeId};

use super::{Client, Config, Node, Op, Timer, draw};

const fn workload(config: &Config) -> Workload {
    Workload::Closed { every_us: config.request_us }
}

/// Whether a node generates operations. Added nodes do not, and with `spread` off only the first client does.
pub(super) fn makes_load(me: NodeId, config: &Config) -> bool {
    let working = if config.spread { config.clients } else { 1 };
    (config.servers()..config.servers() + working).contains(&me.0)
}

/// Sets the timer for a client's first generated operation.
pub(super) fn start(fx: &mut Fx<'_, Node>) {
    if makes_load(fx.me(), fx.config()) {
        workload(fx.config()).arm(Timer::Request, draw::WORKLOAD, fx);
    }
}

impl Client {
    /// Generates an operation, unless one is in progress.
    pub(super) fn on_request_timer(&mut self, fx: &mut Fx<'_, Node>) {
        let workload = workload(fx.config());
        workload.arm(Timer::Request, draw::WORKLOAD, fx);
        if workload.asks(&self.requests) {
            self.submit_random_op(fx);
            self.start(fx);
        }
    }

    /// With `spread` off, a single client runs operations back to back. No read then overlaps a write, so the share of fresh
    /// reads depends on the quorums alone.
    pub(super) fn refill_queue(&mut self, fx: &mut Fx<'_, Node>) {
        let config = fx.config();
        let alone = !config.spread && config.request_us > 0 && fx.me().0 == config.servers();
        if alone && self.requests.waiting() == 0 {
            self.submit_random_op(fx);
        }
    }

    /// Queues a random operation.
    fn submit_random_op(&mut self, fx: &mut Fx<'_, Node>) {
        let key = fx.draw(draw::WORKLOAD, 1, fx.config().keys.max(1));
        // Values differ between clients and operations, so that a read tells which write it saw.
        let value = (self.requests.number() + 1) as i64 * 10 + i64::from(fx.me().0 - fx.config().servers()) + 1;
        let op = match fx.draw(draw::WORKLOAD, 0, 15) {
            // There has to be something to delete.
            0 if self.requests.number() > 2 => Op::Delete(key),
            0..=6 => Op::Write(key, value),
            _ => Op::Read(key),
        };
        // The queue is empty, so it has room.
        let _ = self.requests.submit(None, op);
    }
}
