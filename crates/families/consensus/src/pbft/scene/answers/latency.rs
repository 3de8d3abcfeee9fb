//! Estimates the time of a payment from the latencies of the links.

use lab::prelude::*;

use super::Situation;
use crate::pbft::client::replies_needed;

/// The one-way trips of a payment: request, pre-prepare, prepare, commit and reply.
const TRIPS: u64 = 5;

/// The time at which each replica sends its message of some phase, in µs.
type Departures = Vec<(NodeId, u64)>;

impl Situation<'_> {
    /// A client whose payments take clearly longer because of slow links.
    pub(super) fn slow_payments(self, client: NodeId) -> Option<Finding> {
        let usual_us = self.world.cluster().link.latency_us.1;
        let payment_us = self.payment_us(client).filter(|&us| 4 * us > 5 * TRIPS * usual_us)?;
        let name = self.names.of(client);
        let primary = self.names.of(self.primary);
        let slow_backups = self.voters().filter(|&node| self.is_slow(self.primary, node)).count();

        let text = if self.voters().count() - slow_backups < self.config.quorum() {
            format!("Every request goes through the primary, and {primary} is far from its backups.")
        } else if self.is_slow(client, self.primary) {
            let way = duration(shortest_way_us(self.world, client, self.primary));
            format!("A request takes at least {way} to reach the primary, {primary}.")
        } else if self.voters().filter(|&node| !self.is_slow(node, client)).count() < replies_needed(self.config) {
            format!("{name} needs {}, and must wait for a slow link.", self.awaited_replies())
        } else {
            format!("Each phase waits for {} votes, and some must cross a slow link.", self.config.quorum())
        };
        let explanation = Explanation::new(format!("{name}'s payments take longer."), text);
        Some(Finding::new("slow-payments", Rank::Service, explanation).about(client).keyed(payment_us))
    }

    pub(super) fn is_slow(self, from: NodeId, to: NodeId) -> bool {
        4 * shortest_way_us(self.world, from, to) > 5 * self.world.cluster().link.latency_us.1
    }

    /// The time from a request to enough replies if nothing is lost or retried, in µs.
    fn payment_us(self, client: NodeId) -> Option<u64> {
        if !is_running(self.world, client) || self.primary_fault().is_some() {
            return None;
        }

        let quorum = self.config.quorum();
        let ordered = vec![(self.primary, self.arrival_us(&[(client, 0)], self.primary, 1)?)];
        let told = self.next_phase(&ordered, 1);
        // The pre-prepare is the primary's vote.
        let prepared = self.next_phase(&told, quorum);
        let committed = self.next_phase(&prepared, quorum);
        self.arrival_us(&committed, client, replies_needed(self.config))
    }

    fn next_phase(self, departures: &[(NodeId, u64)], needed: usize) -> Departures {
        self.voters().filter_map(|node| Some((node, self.arrival_us(departures, node, needed)?))).collect()
    }

    /// The time by which `needed` of some messages have reached a node, in µs.
    fn arrival_us(self, departures: &[(NodeId, u64)], to: NodeId, needed: usize) -> Option<u64> {
        let passing = || departures.iter().filter(|&&(from, _)| passes(self.world, from, to));
        let arrivals_us = || passing().map(|&(from, sent_us)| sent_us + shortest_way_us(self.world, from, to));
        arrivals_us().filter(|&limit_us| arrivals_us().filter(|&us| us <= limit_us).count() >= needed).min()
    }
}
