//! Orders that arrive at the order service without a client.

use sim::Fx;

use super::{Node, Op, Timer};

const FIRST_ORDER_US: u64 = 50_000;
const ORDER_EVERY_US: u64 = 500_000;

pub(super) fn schedule_first_order(fx: &mut Fx<'_, Node>) {
    fx.set_timer(Timer::NextOrder, FIRST_ORDER_US);
}

impl Node {
    pub(super) fn next_order(&mut self, fx: &mut Fx<'_, Self>) {
        if self.db.newest < fx.config().sagas && !fx.config().holds_orders {
            self.start(Op::Order, fx);
        }
        fx.set_timer(Timer::NextOrder, ORDER_EVERY_US);
    }
}
