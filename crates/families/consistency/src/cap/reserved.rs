//! Reserved seating: each customer gets the lowest free seat, and a read returns the number of seats sold.
//!
//! On the CP store both are linearizable. The seats form a replicated log, and a purchase asks a majority about the first
//! seat that looks free. If it turns out to be taken, the site completes that sale and tries the next seat.

use sim::{Fx, bug};

use super::{Op, Ret, Site, Store};

impl Site {
    /// Answers the current customer, or asks a majority about the next seat.
    pub(super) fn serve_reserved(&mut self, op: Op, fx: &mut Fx<'_, Self>) {
        let (config, me) = (fx.config(), fx.me());
        if let Some(seat) = self.claim
            && self.books.owners.get(&seat) == Some(&me)
        {
            self.handed_out += 1;
            self.save(fx);
            return self.answer(Ret::Booked(seat), fx);
        }
        let sold = self.books.last_seat();
        if bug!(fx, local_reads) && op == Op::Read {
            // The other sites may have sold seats that this one has not heard of.
            return self.answer(Ret::Count(sold), fx);
        }
        let is_sold_out = sold == config.stock;
        match op {
            // A sale is final, so "sold out" cannot be stale.
            Op::Read if config.store == Store::Cp && !is_sold_out => self.read(fx),
            Op::Buy if config.store == Store::Cp && !is_sold_out => self.bid(sold + 1, fx),
            Op::Read => self.answer(Ret::Count(sold), fx),
            Op::Buy if is_sold_out => self.answer(Ret::SoldOut, fx),
            Op::Buy => self.sell_locally(sold + 1, fx),
        }
    }

    /// A majority has accepted nothing for this seat, so it was still free after the current operation began.
    pub(super) fn on_seat_free(&mut self, seat: u64, fx: &mut Fx<'_, Self>) {
        if self.current_op() == Some(Op::Read) {
            self.answer(Ret::Count(seat - 1), fx);
        } else if self.is_too_late(1, fx) {
            // The seat would go to a customer who has left.
            self.proposal = None;
        } else {
            self.claim = Some(seat);
            self.propose(fx.me(), fx);
        }
    }

    /// AP store: sells a seat that is free in the local copy, and tells the other sites afterward.
    fn sell_locally(&mut self, seat: u64, fx: &mut Fx<'_, Self>) {
        self.books.local_sales.insert(seat, 1 << fx.me().0);
        self.books.add_sale(fx.me(), fx.config());
        self.save(fx);
        self.broadcast_books(fx);
        self.answer(Ret::Booked(seat), fx);
    }
}
