//! The calls that clients make on their own.

use sim::Fx;

use super::{CLIENTS, Client, Node, Timer};

/// RNG stream id.
const DRAW_NUMBER: u32 = 1;

impl Client {
    /// Schedules this client's next call, `turns` intervals from now. Clients take turns.
    pub(super) fn schedule_next_call(turns: u32, fx: &mut Fx<'_, Node>) {
        if fx.me().0 <= CLIENTS && fx.config().call_us > 0 {
            fx.set_timer(Timer::Request, fx.config().call_us * u64::from(turns));
        }
    }

    /// Calls Add with two random digits.
    pub(super) fn on_arrival(&mut self, fx: &mut Fx<'_, Node>) {
        Self::schedule_next_call(CLIENTS, fx);
        self.check_deadline(fx);
        let numbers = (fx.draw(DRAW_NUMBER, 1, 9) as u32, fx.draw(DRAW_NUMBER, 1, 9) as u32);
        self.add(numbers, fx);
    }
}
