//! Each site's copy of the seat map, colored by seller.

use lab::prelude::*;

use super::customers::{Customers, Incident};
use crate::cap::lab::seller_hue;
use crate::cap::oracle::ShopOracle;
use crate::cap::{Books, Cell as DiskCell, Config, Op, Seating, Site};

/// The most seats shown after the latest double sale, so that it stays in view on a phone.
const SEATS_AFTER_MAX: u64 = 5;

pub fn shelves(customers: &Customers, world: &World<Site>, oracle: &ShopOracle) -> Vec<Shelf> {
    let config = world.config();
    let known = |site| books(site, world).map_or(0, |books| sales_known(books, config));
    let longest = config.sites().map(known).max().unwrap_or(0);
    let last_shown = match customers.incident(world.time_us()) {
        Some(Incident::SoldTwice { seat, .. }) => seat + SEATS_AFTER_MAX,
        Some(Incident::Apology) => {
            let double_sale = oracle.bookings.iter().rfind(|(_, sales)| sales.len() > 1);
            double_sale.map_or(u64::MAX, |(seat, _)| seat + SEATS_AFTER_MAX)
        }
        _ => u64::MAX,
    };
    let shelf = |site: NodeId| {
        let asked = world.node(site).is_some_and(|it| it.proposal.is_some() && it.current_op() == Some(Op::Buy));
        let (sold, is_reserved) = (known(site), config.seating == Seating::Reserved);
        let last = (sold + u64::from(asked)).min(last_shown);
        let first = last.saturating_sub(Shelf::CELLS_MAX as u64) + 1;
        let cell = |seat: u64| match books(site, world) {
            Some(books) if seat <= sold && is_reserved => reserved_seat(seat, books, oracle),
            Some(books) if seat <= sold => ticket(seat, books, config),
            _ => Cell::new("?", None).state(CellState::Pending),
        };
        Shelf {
            owner: site.index(),
            label: if is_reserved { "Sold seats in each site’s copy" } else { "Sales, as each site counts them" },
            first,
            cells: (first..=last).map(cell).collect(),
            // A gap of one cell has no room for its label.
            gap: (last + 1 < longest.min(last_shown)).then(|| format!("{} behind", longest - sold)),
            ..Shelf::default()
        }
    };
    config.sites().map(shelf).collect()
}

/// A site's books, from its disk while it is down.
fn books(site: NodeId, world: &World<Site>) -> Option<&Books> {
    match world.node(site) {
        Some(site) => Some(&site.books),
        None => sim::cell!(world.disk(site), DiskCell::Books(books, _) => books),
    }
}

fn sales_known(books: &Books, config: &Config) -> u64 {
    match config.seating {
        Seating::General => books.owners.len() as u64 + books.count(config),
        Seating::Reserved => books.last_seat(),
    }
}

/// A seat is red as soon as two customers hold it, even if no site knows that yet.
fn reserved_seat(seat: u64, books: &Books, oracle: &ShopOracle) -> Cell {
    let sellers = books.sellers(seat);
    if sellers.count_ones() > 1 || oracle.bookings.get(&seat).is_some_and(|sales| sales.len() > 1) {
        return Cell::new(seat.to_string(), None).state(CellState::AtRisk);
    }
    Cell::new(seat.to_string(), seller_hue(NodeId(sellers.trailing_zeros())))
}

/// General admission keeps only counts, so a sale has no seller. Sales beyond the stock are red.
fn ticket(number: u64, books: &Books, config: &Config) -> Cell {
    let state = match number.saturating_sub(config.stock) {
        0 => CellState::Done,
        excess if excess <= books.apologies => CellState::Lost,
        _ => CellState::AtRisk,
    };
    Cell::new(number.to_string(), None).state(state)
}
