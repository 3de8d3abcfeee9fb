//! The background traffic of clients: random reads and writes at random intervals.

use sim::Fx;

use super::{Client, KvOp, Raft, Timer, draw};

const KEYS: [&str; 3] = ["x", "y", "z"];

impl Client {
    /// Starts a random operation, unless one is in progress.
    pub(super) fn on_workload_timer(&mut self, fx: &mut Fx<'_, Raft>) {
        set_workload_timer(fx);
        if self.current.is_none() {
            let op = draw_op(self.number, fx);
            self.queue.push_back((None, op));
            self.start_next(fx);
        }
    }
}

/// Schedules the next background request, if the workload is enabled.
pub(super) fn set_workload_timer(fx: &mut Fx<'_, Raft>) {
    let every_us = fx.config().workload_us;
    if every_us > 0 {
        let after_us = fx.draw(draw::WORKLOAD, every_us / 2, every_us + every_us / 2);
        fx.set_timer(Timer::Workload, after_us);
    }
}

/// Draws an operation: 50 % writes, 40 % reads, and 10 % additions, which expose a command that is applied twice.
fn draw_op(number: u64, fx: &mut Fx<'_, Raft>) -> KvOp {
    let key = KEYS[fx.draw(draw::WORKLOAD, 0, KEYS.len() as u64 - 1) as usize].to_owned();
    // Values differ between clients and operations, so that a read tells which write it saw.
    let value = (number * 10 + u64::from(fx.me().0)) as i64;
    match fx.draw(draw::WORKLOAD, 0, 9) {
        0..=4 => KvOp::Put { key, value },
        5..=8 => KvOp::Get { key },
        _ => KvOp::Add { key, by: 1 },
    }
}
