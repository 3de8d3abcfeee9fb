//! The findings about the shop: wrong answers, sites that cannot sell, tolerated faults, settings and recovery.

use lab::prelude::*;

use super::Situation;
use super::history::TimedIncident;
use super::reach::{Blocker, blocker, is_linked, is_sold_out, is_working, sale_us, voters};
use crate::cap::lab::PACE;
use crate::cap::scene::customers::Incident;
use crate::cap::{Config, Seating, Store};

impl Situation<'_> {
    /// Lists the findings. Within a rank, a change comes before its consequences.
    pub fn findings(&self) -> Vec<Finding> {
        let sellers = self.sellers();

        let mut findings = Vec::new();
        findings.extend(self.request_finding());
        findings.extend(self.double_sales());
        findings.extend(self.stale_reads());

        findings.extend(self.nobody_sells(&sellers));
        findings.extend(self.config.sites().filter_map(|site| self.stopped_site(site, &sellers)));
        findings.extend(self.running_sites().filter_map(|site| self.blocked_site(site)));
        findings.extend(self.timeouts());

        findings.extend(self.apologies());
        findings.extend(self.sold_out());
        findings.extend(self.selling_alone(&sellers));
        findings.push(self.store(&sellers));
        findings.push(self.reads());
        findings.extend(sellers.iter().map(|&site| self.open_site(site)));
        findings.extend(self.connected());
        findings.extend(sellers.iter().filter_map(|&site| self.distance(site)));
        for (index, &a) in sellers.iter().enumerate() {
            findings.extend(sellers[index + 1..].iter().filter_map(|&b| self.faulty_link(a, b)));
        }
        findings.extend(self.links_fast());
        findings
    }

    /// An incident that is no older than two rounds of customers, so that one which recurs does not flicker.
    fn recent(&self, incident: Option<TimedIncident>) -> Option<Incident> {
        let (incident, at_us) = incident?;
        let span_us = (2 * self.config.customer_us).max(2 * PACE.callout_us);
        (self.world.time_us() < at_us + span_us).then_some(incident)
    }

    fn double_sales(&self) -> Option<Finding> {
        let (site, title, text) = match self.recent(self.history.double_sale)? {
            Incident::SoldTwice { seat, first, second } => (
                second,
                "Two customers have paid for the same seat.",
                format!(
                    "{} sold seat {seat} without hearing that {} had.",
                    self.names.of(second),
                    self.names.of(first)
                ),
            ),
            Incident::Oversold { site } => (
                site,
                "The show is oversold.",
                format!("{} still counted free seats, because it had missed other sales.", self.names.of(site)),
            ),
            _ => return None,
        };

        let explanation = Explanation::new(title, text).at(site).offer("Heal the network", vec![cmd::heal_all()]);
        Some(Finding::new("double-sale", Rank::Safety, explanation))
    }

    fn stale_reads(&self) -> Option<Finding> {
        let Incident::StaleRead { site, answer, sold } = self.recent(self.history.stale_read)? else { return None };
        let text = format!("{}’s own copy said {answer} sold, but the true count was {sold}.", self.names.of(site));
        Some(Finding::new("stale-read", Rank::Safety, Explanation::new("A customer got a stale count.", text).at(site)))
    }

    fn nobody_sells(&self, sellers: &[NodeId]) -> Option<Finding> {
        if !sellers.is_empty() {
            return None;
        }

        let title = "No site can sell a seat.";
        let blocked = self.running_sites().filter_map(|site| Some((site, blocker(self.world, site)?)));
        let explanation = match blocked.min_by_key(|(_, blocker)| *blocker == Blocker::FullDisk) {
            Some((site, blocker)) => self.explain_blocker(title, site, blocker),
            None => Explanation::new(title, "No site is running."),
        };
        Some(Finding::new("nobody-sells", Rank::Service, explanation))
    }

    fn stopped_site(&self, site: NodeId, sellers: &[NodeId]) -> Option<Finding> {
        let fault = self.fault_of(site).filter(|_| !is_running(self.world, site))?;
        let text = match self.config.store {
            _ if sellers.is_empty() => "No other site can sell either.".to_owned(),
            _ if sellers.iter().any(|&seller| is_sold_out(self.world, seller)) => "The show is sold out.".to_owned(),
            Store::Cp => format!(
                "{} still sell, because {} of {} sites are enough to agree.",
                self.subject(sellers, "can", "can"),
                self.config.quorum(),
                self.config.nodes
            ),
            Store::Ap => format!("{} still sell: an AP store needs no majority.", self.subject(sellers, "can", "can")),
        };

        let title = format!("{} is {fault}, and serves no customers.", self.names.of(site));
        let finding = Finding::new("site-stopped", Rank::Service, Explanation::new(title, text)).about(site);
        Some(finding.keyed(self.world.presence(site) as u64).keyed(self.world.is_up(site).into()))
    }

    fn blocked_site(&self, site: NodeId) -> Option<Finding> {
        let blocker = blocker(self.world, site)?;
        let name = self.names.of(site);
        let title = match blocker {
            Blocker::FullDisk => format!("{name} cannot complete a sale."),
            Blocker::NoMajority => format!("{name} has no majority, so it cannot sell."),
            Blocker::TooFar if self.is_too_far_to_read(site) => format!("{name} is too far away to sell or to read."),
            Blocker::TooFar => format!("{name} is too far from the others to sell."),
        };
        let explanation = self.explain_blocker(title, site, blocker);
        Some(Finding::new("site-blocked", Rank::Service, explanation).about(site).keyed(blocker as u64))
    }

    /// A timeout that no lasting fault explains.
    fn timeouts(&self) -> Option<Finding> {
        let Incident::TimedOut { site, .. } = self.recent(self.history.timeout)? else { return None };
        let name = self.names.of(site);
        let text = format!(
            "A majority was in reach, but did not agree on a free seat within {}.",
            duration(self.config.patience_us)
        );
        let explanation = Explanation::new(format!("{name} ran out of time for a customer."), text);
        Some(Finding::new("timeout", Rank::Service, explanation).about(site))
    }

    fn apologies(&self) -> Option<Finding> {
        let number = self.history.apologies;
        let first_site = NodeId(0);
        (number > 0).then(|| {
            let text = format!(
                "{} apologized to {} who paid and got no seat.",
                self.names.of(first_site),
                count(number as usize, "customer")
            );
            let explanation = Explanation::new("Merging the copies revealed the double sales.", text);
            Finding::new("apologies", Rank::Service, explanation).about(first_site)
        })
    }

    fn sold_out(&self) -> Option<Finding> {
        let site = self.running_sites().find(|&site| is_sold_out(self.world, site))?;
        let text = "A sale is final, so a site needs no majority to say so.";
        Some(Finding::new("sold-out", Rank::Role, Explanation::new("The show is sold out.", text).at(site)))
    }

    /// On the AP store, the seller that hears the fewest other sites.
    fn selling_alone(&self, sellers: &[NodeId]) -> Option<Finding> {
        if self.config.store != Store::Ap {
            return None;
        }
        let open = sellers.iter().rev().filter(|&&site| !is_sold_out(self.world, site));
        let (site, unheard) = open.map(|&site| (site, self.unheard_by(site))).max_by_key(|(_, it)| it.len())?;
        if unheard.is_empty() {
            return None;
        }

        let name = self.names.of(site);
        let text = format!("{name} hears nothing from {}, so it may sell the same seats.", self.names.list(&unheard));
        let explanation = Explanation::new(format!("{name} can still sell from its own copy."), text);
        let finding = Finding::new("selling-alone", Rank::Role, explanation).about(site);
        Some(unheard.iter().fold(finding, |finding, &other| finding.about(other)))
    }

    fn store(&self, sellers: &[NodeId]) -> Finding {
        let explanation = match self.config.store {
            Store::Cp => Explanation::new(
                "Each sale now waits for a majority.",
                "Agreeing takes two round trips, but a site that is cut off cannot sell a seat twice.",
            ),
            Store::Ap => self.explain_ap_store(sellers),
        };
        Finding::new("store", Rank::Role, explanation).keyed(self.config.store as u64)
    }

    fn explain_ap_store(&self, sellers: &[NodeId]) -> Explanation {
        let (open, closed): (Vec<NodeId>, Vec<NodeId>) =
            self.config.sites().partition(|&site| sellers.contains(&site) && !is_sold_out(self.world, site));
        if closed.is_empty() {
            return Explanation::new(
                "Each site now sells at once, from its own copy.",
                "The others hear of a sale later, so two sites can sell the same seat.",
            );
        }

        let text = if open.is_empty() {
            "But no site can sell a seat now.".to_owned()
        } else {
            let cannot_sell = self.subject(&closed, "cannot sell", "cannot sell");
            format!("{} at once, but {cannot_sell}.", self.subject(&open, "sells", "sell"))
        };
        Explanation::new("A sale no longer waits for a majority.", text)
    }

    fn reads(&self) -> Finding {
        let Config { read_percent, store, seating, .. } = *self.config;
        let explanation = match (store, seating) {
            _ if read_percent == 0 => {
                Explanation::new("Every customer now buys a seat.", "Nobody only asks for the count.")
            }
            (Store::Cp, Seating::Reserved) => Explanation::new(
                "On a CP store, even a read asks a majority.",
                "A read takes one round trip instead of a sale’s two, and misses no agreed sale.",
            ),
            _ => Explanation::new(
                "A read comes from the site’s own copy.",
                "The answer is instant, but misses sales that the site has not heard of.",
            ),
        };
        Finding::new("reads", Rank::Role, explanation).keyed(read_percent)
    }

    fn open_site(&self, site: NodeId) -> Finding {
        let name = self.names.of(site);
        let text = match self.config.store {
            _ if is_sold_out(self.world, site) => "The show is sold out.".to_owned(),
            Store::Cp => format!(
                "{name} can gather {} of {} votes, and a sale needs {}.",
                voters(self.world, site).count() + 1,
                self.config.nodes,
                self.config.quorum()
            ),
            Store::Ap => format!("{name} sells from its own copy, and hears of other sales by gossip."),
        };
        Finding::new("site-open", Rank::Role, Explanation::new(format!("{name} can serve customers again."), text))
            .about(site)
    }

    /// No link is cut or held.
    fn connected(&self) -> Option<Finding> {
        let sites = self.config.sites();
        if !sites.clone().all(|a| sites.clone().all(|b| a == b || is_linked(self.world, a, b))) {
            return None;
        }

        let text = match self.config.store {
            Store::Cp => "A cut stops only the sites that it leaves without a majority.",
            Store::Ap => "Gossip carries the sales between the sites, which merge their copies.",
        };
        Some(Finding::new("connected", Rank::Role, Explanation::new("Every link works again.", text)))
    }

    /// Whether two round trips take clearly longer than on links with the lab's own latency.
    fn is_slow(&self, sale_us: u64) -> bool {
        sale_us > self.usual_sale_us() + self.usual_sale_us() / 5
    }

    fn links_fast(&self) -> Option<Finding> {
        let sites = self.config.sites();
        let pairs = sites.clone().flat_map(|a| sites.clone().filter(move |&b| a < b).map(move |b| (a, b)));
        let longest_us = pairs.map(|(a, b)| longest_round_trip_us(self.world, a, b)).max()?;

        let text = format!("The longest round trip between two sites takes {}.", duration(longest_us));
        let explanation = Explanation::new("The sites are near each other again.", text);
        (!self.is_slow(longest_us.saturating_mul(2))).then(|| Finding::new("links-fast", Rank::Role, explanation))
    }

    /// The time that a sale takes on the CP store.
    fn distance(&self, site: NodeId) -> Option<Finding> {
        let sale_us = sale_us(self.world, site).filter(|_| self.config.store == Store::Cp)?;
        let name = self.names.of(site);
        let time = duration(sale_us);
        let usual_us = self.usual_sale_us();

        let finding = if self.is_slow(sale_us) {
            let text = format!("Two round trips to a majority take {time}, instead of {}.", duration(usual_us));
            let explanation = Explanation::new(format!("Every sale at {name} is slower."), text);
            Finding::new("site-far", Rank::Role, explanation).keyed(sale_us)
        } else {
            let text = format!("The two round trips of a sale take {time}.");
            Finding::new("site-near", Rank::Role, Explanation::new(format!("{name} is near a majority again."), text))
        };
        Some(finding.about(site))
    }

    /// A cut, lossy or slow link between two sites that can both sell.
    fn faulty_link(&self, a: NodeId, b: NodeId) -> Option<Finding> {
        let world = self.world;
        let is_cut = !is_linked(world, a, b);
        let is_lossy = is_lossy_either_way(world, a, b);
        let link_us = longest_round_trip_us(world, a, b);
        let is_slow = self.is_slow(2 * link_us);
        if !(is_cut || is_lossy || is_slow) || !is_working(world, a) || !is_working(world, b) {
            return None;
        }
        if is_sold_out(world, a) || is_sold_out(world, b) {
            return None;
        }

        let both = self.names.list(&[a, b]);
        let has_reliable_majority = |site: NodeId| {
            voters(world, site).filter(|&voter| !is_lossy_either_way(world, site, voter)).count() + 1
                >= self.config.quorum()
        };
        let is_avoidable = |site| sale_us(world, site).is_some_and(|sale_us| sale_us < 2 * link_us);
        let (title, text) = match self.config.store {
            Store::Cp if is_cut || is_lossy && has_reliable_majority(a) && has_reliable_majority(b) => {
                ("Both sites can still sell.", format!("{both} each have a majority without that link."))
            }
            Store::Cp if is_lossy => (
                "A lost message can cost a customer the sale.",
                format!(
                    "{} has no majority without a lossy link, and a retry takes half the timeout.",
                    self.names.of(if has_reliable_majority(a) { b } else { a })
                ),
            ),
            Store::Cp if is_avoidable(a) && is_avoidable(b) => {
                ("No sale has to wait for that link.", format!("{both} each have a nearer majority."))
            }
            Store::Cp => return None,
            Store::Ap if self.unheard_by(a).contains(&b) || self.unheard_by(b).contains(&a) => return None,
            Store::Ap => (
                "Sales stay instant, but news of them can be late.",
                format!("Until {both} hear of each other’s sales, they can sell the same seat."),
            ),
        };
        let finding = Finding::new("faulty-link", Rank::Role, Explanation::new(title, text)).about(a).about(b);
        Some(finding.keyed(is_cut.into()).keyed(is_lossy.into()).keyed(link_us))
    }
}
