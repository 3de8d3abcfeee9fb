//! Regular transfers: all clients start at the same moment, and each pays the next client's account.

use sim::Fx;

use super::client::{Client, Transfer};
use super::{Account, Node, Timer};

const START_US: u64 = 400_000;
const AMOUNT: u32 = 10;

pub(super) fn schedule_first_transfer(fx: &mut Fx<'_, Node>) {
    let every_us = fx.config().every_us;
    if every_us > 0 && fx.me().0 <= fx.config().clients {
        // In step with the others, even after a restart.
        fx.set_timer(Timer::Transfer, START_US + (every_us - fx.monotonic_us() % every_us) % every_us);
    }
}

impl Client {
    /// Submits a transfer, unless one is still pending, and schedules the next one.
    pub(super) fn next_transfer(&mut self, fx: &mut Fx<'_, Node>) {
        fx.set_timer(Timer::Transfer, fx.config().every_us);
        if self.transfers.is_empty() {
            let from = (fx.me().0 - 1) as Account;
            let to = (fx.me().0 % fx.config().clients) as Account;
            self.submit(Transfer { from, to, amount: AMOUNT }, fx);
        }
    }
}
