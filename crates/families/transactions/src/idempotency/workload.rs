//! Payments that the clients make on their own, taking turns.

use sim::Fx;

use super::{CLIENTS, Client, Node, Op, Timer};

/// RNG stream id.
const DRAW_AMOUNT: u32 = 1;

pub(super) fn schedule_first_payment(fx: &mut Fx<'_, Node>) {
    if fx.me().0 <= CLIENTS && fx.config().pay_us > 0 {
        fx.set_timer(Timer::NextPayment, fx.config().pay_us * u64::from(fx.me().0));
    }
}

impl Client {
    /// Pays a random amount, unless a payment is still open, and schedules the next payment.
    pub(super) fn next_payment(&mut self, fx: &mut Fx<'_, Node>) {
        fx.set_timer(Timer::NextPayment, fx.config().pay_us * u64::from(CLIENTS));
        if self.open.is_empty() {
            let amount = fx.draw(DRAW_AMOUNT, 5, 45) as u32;
            self.pay(Op::Pay(amount), fx);
        }
    }
}
