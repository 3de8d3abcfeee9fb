//! The calls that clients make on their own.

use sim::Fx;

use super::{CLIENTS, Client, Node, Timer};

impl Client {
    /// Schedules this client's next call, `turns` intervals from now. Clients take turns.
    pub(super) fn schedule_next_call(turns: u32, fx: &mut Fx<'_, Node>) {
        if fx.me().0 <= fx.config().instances + CLIENTS {
            fx.set_timer(Timer::Request, fx.config().request_us * u64::from(turns));
        }
    }

    pub(super) fn on_arrival(&mut self, fx: &mut Fx<'_, Node>) {
        Self::schedule_next_call(CLIENTS, fx);
        self.begin(fx);
    }
}
