//! The background traffic: replicas take turns to start and stop the job.

use sim::Fx;

use super::{Node, Op, Replica, State, Timer};

const FIRST_COMMAND_US: u64 = 100_000;

/// Schedules a replica's first turn. Replicas that are added later get none.
pub(super) fn start(fx: &mut Fx<'_, Node>) {
    let config = fx.config();
    if config.command_every_us > 0 && fx.me() < config.log() {
        fx.set_timer(Timer::Workload, FIRST_COMMAND_US + config.command_every_us * u64::from(fx.me().0));
    }
}

impl Replica {
    pub(super) fn on_workload_timer(&mut self, fx: &mut Fx<'_, Node>) {
        if self.pending.is_empty() {
            self.enqueue(if self.machine.state == State::Started { Op::Stop } else { Op::Start }, fx);
        }
        fx.set_timer(Timer::Workload, fx.config().command_every_us * u64::from(fx.config().replicas));
    }
}
