//! Works out which sites can sell, and why the others cannot.

use lab::prelude::*;
use sim::DiskMode;

use super::Situation;
use crate::cap::{Config, Seating, Site, Store};

/// The reason why a running site cannot sell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Blocker {
    FullDisk,
    NoMajority,
    /// The two round trips of a sale take longer than a customer waits.
    TooFar,
}

/// Whether a site runs, and can write its disk. It sends nothing before its writes are durable.
pub fn is_working(world: &World<Site>, site: NodeId) -> bool {
    stalled(world, site).is_none()
}

pub fn is_linked(world: &World<Site>, a: NodeId, b: NodeId) -> bool {
    passes(world, a, b) && passes(world, b, a)
}

/// The other sites that can vote on a site's proposals.
pub fn voters(world: &World<Site>, site: NodeId) -> impl Iterator<Item = NodeId> {
    world
        .config()
        .sites()
        .filter(move |&other| other != site && is_working(world, other) && is_linked(world, site, other))
}

/// The time of two round trips to a site's nearest majority, if it has one.
pub fn sale_us(world: &World<Site>, site: NodeId) -> Option<u64> {
    let mut round_trips_us: Vec<u64> =
        voters(world, site).map(|other| longest_round_trip_us(world, site, other)).collect();
    round_trips_us.sort_unstable();
    // The site's own vote needs no message.
    round_trips_us.get(world.config().quorum() - 2).map(|round_trip_us| round_trip_us.saturating_mul(2))
}

pub fn is_sold_out(world: &World<Site>, site: NodeId) -> bool {
    world.node(site).is_some_and(|site| site.left(world.config()) <= 0)
}

pub fn blocker(world: &World<Site>, site: NodeId) -> Option<Blocker> {
    let config = world.config();
    if world.disk_mode(site).0 == DiskMode::Full {
        return Some(Blocker::FullDisk);
    }
    if config.store == Store::Ap || is_sold_out(world, site) {
        return None;
    }
    match sale_us(world, site) {
        None => Some(Blocker::NoMajority),
        Some(sale_us) => (sale_us > config.patience_us).then_some(Blocker::TooFar),
    }
}

impl Situation<'_> {
    /// The running sites that nothing keeps from selling.
    pub(super) fn sellers(&self) -> Vec<NodeId> {
        self.running_sites().filter(|&site| blocker(self.world, site).is_none()).collect()
    }

    /// The working sites whose sales do not reach a site, not even by way of others.
    pub(super) fn unheard_by(&self, site: NodeId) -> Vec<NodeId> {
        let mut unheard: Vec<NodeId> =
            self.config.sites().filter(|&other| other != site && is_working(self.world, other)).collect();
        let mut listeners = vec![site];
        while let Some(listener) = listeners.pop() {
            listeners.extend(unheard.extract_if(.., |other| passes(self.world, *other, listener)));
        }
        unheard
    }

    /// The time of a sale on links that have the lab's own latency.
    pub(super) fn usual_sale_us(&self) -> u64 {
        4 * self.world.cluster().link.latency_us.1
    }

    /// Whether even the single round trip of a read takes longer than a customer waits.
    pub(super) fn is_too_far_to_read(&self, site: NodeId) -> bool {
        self.config.seating == Seating::Reserved
            && sale_us(self.world, site).is_some_and(|sale_us| sale_us / 2 > self.config.patience_us)
    }

    /// Explains why a site cannot sell, and offers a way out.
    pub(super) fn explain_blocker(&self, title: impl Into<String>, site: NodeId, blocker: Blocker) -> Explanation {
        let name = self.names.of(site);
        let sell_anyway = || vec![cmd::set(Config::STORE, Store::Ap)];
        let explanation = match blocker {
            Blocker::FullDisk => {
                let text = format!("{name} confirms a sale only once it is on disk, and the disk is full.");
                offer_repair(Explanation::new(title, text), &[Cause::DiskFull(site)])
            }
            Blocker::NoMajority => {
                let text = format!(
                    "A majority is {} of {} sites, but {}.",
                    self.config.quorum(),
                    self.config.nodes,
                    self.describe_missing_voters(site)
                );
                Explanation::new(title, text).offer("Sell anyway", sell_anyway())
            }
            Blocker::TooFar => {
                let sale_us = sale_us(self.world, site).unwrap_or(0);
                let (trips, trips_us) = if self.is_too_far_to_read(site) {
                    ("one round trip", sale_us / 2)
                } else {
                    ("two round trips", sale_us)
                };
                let text = format!(
                    "{name} needs {} for {trips} to a majority, and a customer waits only {}.",
                    duration(trips_us),
                    duration(self.config.patience_us)
                );
                Explanation::new(title, text).offer("Sell anyway", sell_anyway())
            }
        };
        explanation.at(site)
    }

    /// The word for a site that does not work, after "is" or "are".
    pub(super) fn fault_of(&self, site: NodeId) -> Option<&'static str> {
        stalled(self.world, site).map(|cause| match cause {
            Cause::Removed(_) => "gone",
            Cause::Down(_) => "down",
            Cause::Paused(_) => "paused",
            _ => "out of disk space",
        })
    }

    /// Describes the sites that cannot vote for a site: "Paris is down, and London cannot reach Madrid".
    fn describe_missing_voters(&self, site: NodeId) -> String {
        let others = || self.config.sites().filter(move |&other| other != site);
        let mut faults: Vec<&str> = others().filter_map(|other| self.fault_of(other)).collect();
        faults.sort_unstable();
        faults.dedup();

        let mut clauses = Vec::new();
        for fault in faults {
            let sites: Vec<NodeId> = others().filter(|&other| self.fault_of(other) == Some(fault)).collect();
            clauses.push(format!("{} {fault}", self.subject(&sites, "is", "are")));
        }

        let is_cut_off = |&other: &NodeId| is_working(self.world, other) && !is_linked(self.world, site, other);
        let cut_off: Vec<NodeId> = others().filter(is_cut_off).collect();
        if !cut_off.is_empty() {
            clauses.push(format!("{} gets no reply from {}", self.names.of(site), self.names.list(&cut_off)));
        }
        clauses.join(", and ")
    }
}
