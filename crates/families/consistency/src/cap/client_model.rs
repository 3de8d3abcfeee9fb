//! Customers in the ledger, from their arrival at a site. "Sold out" is a correct refusal, and a timeout is a failure.

use lab::prelude::*;
use sim::{DiskMode, Presence, Set, cell};

use super::lab::ShopLab;
use super::oracle::ShopOracle;
use super::site::Site;
use super::{Cell, Config, Note, Ret, Store, Timer};

/// The number of customer timeouts for which a site may serve nobody.
const DEADLINE_TIMEOUTS: u64 = 8;

#[derive(Clone, Default)]
pub(super) struct Customers {
    /// The latest sale of a reserved seat at any site.
    booking: LastSeen,
}

impl ClientModel<ShopLab> for Customers {
    const STORES_DATA: bool = true;

    fn observe(&mut self, record: &Record<Site>, world: &World<Site>, oracle: &ShopOracle, ledger: &mut ClientLedger) {
        let Some(node) = record.event.node().filter(|node| node.0 < world.config().nodes) else { return };
        let arrives = matches!(
            record.event,
            Event::Timer { timer: Timer::Customer, .. } | Event::Command(Command::Request { .. })
        );
        if arrives {
            ledger.begin(node, record.step, Self::UNIT);
        }
        for note in record.notes() {
            let Note::Answered { ret, .. } = *note else { continue };
            // An answer leaves only after the site's writes are on disk.
            let is_stuck = world.disk_mode(node).0 == DiskMode::Full && world.unsynced_writes(node) > 0;
            let service = match ret {
                Ret::SoldOut if !is_stuck => Service::Declined,
                _ => Service::served_if(ret != Ret::Refused && !is_stuck),
            };
            ledger.end_oldest(node, Self::UNIT, service);
            if matches!(ret, Ret::Booked(_)) {
                self.booking.mark(record.time_us);
            }
        }
        // The site is down, or its line is full.
        if arrives && oracle.lines.get(&node).and_then(|line| line.back()).is_none_or(|last| last.step != record.step) {
            ledger.end(node, record.step, Service::Failed);
        }
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        ServiceLimits::new(config.patience_us, DEADLINE_TIMEOUTS * config.patience_us + round_trip_us(cluster))
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<Site>,
        _: &ShopOracle,
    ) -> Result<(), Cause> {
        let config = world.config();
        if config.store == Store::Ap {
            return Ok(());
        }
        let sites: Vec<NodeId> = config.sites().collect();
        let has_majority =
            |site| health.reaches(site, config.sites(), sites.len() / 2 + 1, "a site cannot reach a majority");
        has_majority(flow.client)?;
        let sale_us = 2 * (round_trip_us(world.cluster()) + world.cluster().disk_sync_us.1);
        if sale_us > config.patience_us * 4 / 5 {
            return Err(Cause::Other("a sale takes too long for the customers’ timeout"));
        }
        // A rival without a majority disrupts the ballots of the sites that still hear it, and never finishes its own.
        if sites.iter().any(|&site| health.node(site).is_ok() && has_majority(site).is_err()) {
            health.fails_cleanly(&sites)?;
        }
        // Contention is a cause only while somebody wins. Otherwise it is a livelock.
        let has_lost = world.node(flow.client).is_some_and(|site| site.last == Some(Ret::Refused));
        if has_lost && self.booking.is_within(DEADLINE_TIMEOUTS / 2 * config.patience_us, world.time_us()) {
            return Err(Cause::Other("the sites compete for the same seats"));
        }
        Ok(())
    }

    fn lost_writes(&self, world: &World<Site>, oracle: &ShopOracle) -> u64 {
        let removed = oracle.sold.iter().filter(|&(&site, _)| world.presence(site) == Presence::Removed);
        removed.map(|(&site, sold)| sold.saturating_sub(sales_on_disks(site, world))).sum()
    }
}

/// The number of a site's sales of which some disk has a record.
fn sales_on_disks(seller: NodeId, world: &World<Site>) -> u64 {
    let (mut tickets, mut local_sales) = (Set::new(), 0);
    for disk in world.node_ids().map(|site| world.disk(site)) {
        if let Some(books) = cell!(disk, Cell::Books(books, _) => books) {
            local_sales = books.sold.get(seller).max(local_sales);
            tickets.extend(books.owners.iter().filter(|&(_, &owner)| owner == seller).map(|(&ticket, _)| ticket));
        }
        for (&ticket, vote) in cell!(disk, Cell::Votes).into_iter().flatten() {
            if vote.accepted.is_some_and(|(_, owner)| owner == seller) {
                tickets.insert(ticket);
            }
        }
    }
    tickets.len() as u64 + local_sales
}

#[cfg(test)]
mod tests;
