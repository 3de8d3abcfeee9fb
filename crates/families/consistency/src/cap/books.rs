//! A site's copy of the sales. Two copies merge without losing a sale.

use algorithms::clocks::VectorClock;
use sim::{Map, NodeId, bug};

use super::{Config, Seating};

/// Every sale that a site knows of.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Books {
    /// CP store: the site that Paxos chose for each ticket.
    pub owners: Map<u64, NodeId>,
    /// AP store: the number of sales by each site.
    pub sold: VectorClock,
    /// The number of customers who lost their seat again. Only the first site increases it.
    pub apologies: u64,
    /// A scalar version number, and the total of sales at that version.
    pub single: (u64, u64),
    /// AP store: the sites that sold each reserved seat, one bit per site.
    pub local_sales: Map<u64, u8>,
}

impl Books {
    pub fn merge(&mut self, other: &Self) {
        self.owners.extend(other.owners.iter().map(|(ticket, owner)| (*ticket, *owner)));
        self.sold.merge(&other.sold);
        self.apologies = self.apologies.max(other.apologies);
        self.single = if other.single.0 > self.single.0 { other.single } else { self.single };
        for (&seat, sellers) in &other.local_sales {
            *self.local_sales.entry(seat).or_default() |= sellers;
        }
    }

    /// Counts a sale on the AP store.
    pub fn add_sale(&mut self, site: NodeId, config: &Config) {
        self.sold.tick(site);
        if bug!(config, counter_called_vector_clock) {
            // One version number for all sites cannot tell concurrent sales apart.
            self.single = (self.single.0 + 1, self.single.1 + 1);
        }
    }

    /// The number of sales on the AP store, as the site counts them.
    pub fn count(&self, config: &Config) -> u64 {
        if bug!(config, counter_called_vector_clock) {
            // Concurrent sales get the same version number, so a merge keeps only one of them.
            return self.single.1;
        }
        self.total()
    }

    /// The sum of the vector clock's entries.
    pub fn total(&self) -> u64 {
        self.sold.entries().map(|(_, count)| count).sum()
    }

    /// The number of seats sold. Under general admission it can exceed the stock.
    pub fn taken(&self, config: &Config) -> i64 {
        match config.seating {
            Seating::General => (self.owners.len() as u64 + self.count(config)) as i64 - self.apologies as i64,
            Seating::Reserved => self.last_seat() as i64,
        }
    }

    /// The highest reserved seat sold. Seats sell in order, so all lower ones are sold too.
    pub fn last_seat(&self) -> u64 {
        self.owners.keys().next_back().max(self.local_sales.keys().next_back()).copied().unwrap_or(0)
    }

    /// The sites that sold a reserved seat, one bit per site.
    pub fn sellers(&self, seat: u64) -> u8 {
        self.local_sales.get(&seat).copied().unwrap_or(0) | self.owners.get(&seat).map_or(0, |owner| 1 << owner.0)
    }

    /// The number of customers who have no seat and no apology yet.
    pub fn apologies_due(&self, config: &Config) -> u64 {
        match config.seating {
            Seating::General => (self.taken(config) - config.stock as i64).max(0) as u64,
            Seating::Reserved => {
                let extra_sales = self.local_sales.keys().map(|&seat| u64::from(self.sellers(seat).count_ones() - 1));
                extra_sales.sum::<u64>().saturating_sub(self.apologies)
            }
        }
    }
}
