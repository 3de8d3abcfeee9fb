//! General admission: tickets are interchangeable, and the CP store promises only not to oversell.
//!
//! A site first wins a ticket and then hands it to whoever is waiting. If that customer has timed out, it keeps the ticket for
//! the next one while the other sites say "sold out", so this store is not linearizable.

use sim::Fx;

use super::{Op, Ret, Site, Store};

impl Site {
    /// Answers the current customer, or starts a proposal for a ticket.
    pub(super) fn serve_general(&mut self, op: Op, fx: &mut Fx<'_, Self>) {
        let (config, me) = (fx.config(), fx.me());
        let won = self.books.owners.values().filter(|owner| **owner == me).count() as u64;
        if op == Op::Read {
            self.answer(Ret::Count(self.books.taken(config).max(0) as u64), fx);
        } else if config.store == Store::Cp && won > self.handed_out {
            self.handed_out += 1;
            self.save(fx);
            self.answer(Ret::Sold, fx);
        } else if self.left(config) <= 0 {
            self.answer(Ret::SoldOut, fx);
        } else if config.store == Store::Cp {
            // Each site starts at a different place, so that proposals rarely collide.
            let free: Vec<u64> = (1..=config.stock).filter(|ticket| !self.books.owners.contains_key(ticket)).collect();
            if let Some(&ticket) = free.get(free.len() * me.index() / config.nodes as usize) {
                self.bid(ticket, fx);
            }
        } else {
            self.books.add_sale(me, config);
            self.save(fx);
            self.broadcast_books(fx);
            self.answer(Ret::Sold, fx);
        }
    }
}
