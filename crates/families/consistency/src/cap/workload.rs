//! The customers who arrive at each site.

use algorithms::client::Workload;
use sim::Fx;

use super::{BOOKS_US, Op, Site, Timer, draw};

impl Site {
    /// Schedules the next arrival. While arrivals are off, polls for the setting to change.
    pub(super) fn schedule_customer(fx: &mut Fx<'_, Self>) {
        match fx.config().customer_us {
            0 => fx.set_timer(Timer::Idle, BOOKS_US),
            every_us => Workload::Open { every_us }.arm(Timer::Customer, draw::CUSTOMER, fx),
        }
    }

    pub(super) fn on_customer(&mut self, fx: &mut Fx<'_, Self>) {
        Self::schedule_customer(fx);
        // A customer who finds the line full leaves.
        let _ = self.customers.submit(None, Op::Buy);
    }
}
