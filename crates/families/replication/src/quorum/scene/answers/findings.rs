//! The findings about the cluster: stale reads, missing and moved quorums, tolerated faults, and recovery.

use lab::prelude::*;

use super::Situation;
use super::reach::{
    is_bound_by_version_query, lacks_quorum, obstacle, only_reads, servers_needed, stopped_state, usable_servers,
};
use crate::quorum::client::default_order;
use crate::quorum::{Config, workload};

const SLOPPY_REASON: &str = "Spare servers count in a sloppy quorum, so quorums need not overlap.";

const EXPIRY_REASON: &str = "A delete’s tombstones expired, so a replica that had missed it brought the value back.";

impl Situation<'_> {
    /// Lists the findings. Within a rank, a repair comes before its consequences, and a fault after them.
    pub(in crate::quorum::scene) fn findings(&self) -> Vec<Finding> {
        let (blocked, served): (Vec<NodeId>, Vec<NodeId>) =
            self.running_clients().partition(|&client| lacks_quorum(self.world, client));

        let mut findings = Vec::new();
        findings.extend(self.request_finding());
        findings.extend(self.stale_reads());
        findings.extend(self.all_blocked(&blocked, &served));
        findings.extend(blocked.iter().map(|&client| self.blocked_client(client)));
        findings.extend(self.config.initial_clients().map(|client| self.client_state(client, &served)));
        findings.extend(served.iter().map(|&client| self.has_quorum(client, &blocked)));
        if !self.config.local_quorum {
            findings.push(self.quorum_sizes());
        }

        findings.extend(self.all_replicas_usable());
        findings.extend(self.config.replicas().filter_map(|replica| self.replica_usable(replica)));
        findings.extend(served.iter().filter_map(|&client| self.moved_quorum(client)));
        findings.extend(served.iter().filter_map(|&client| self.distance(client)));

        for &client in &served {
            findings.extend(self.tolerated_faults(client, &blocked));
            findings.extend(self.config.replicas().filter_map(|replica| self.lossy_link(client, replica)));
            findings.extend(self.far_replicas(client));
        }
        findings
    }

    /// Holds from a stale read until the quorum sizes change.
    fn stale_reads(&self) -> Option<Finding> {
        let client = self.scene.stale_reader?;
        let (w, r, n) = self.sizes();
        let title = format!("{} has read a stale value.", self.names.of(client));
        let explanation = if self.config.local_quorum {
            Explanation::new(
                title,
                "Its quorum is in its own site, which a write from another site had not reached yet.",
            )
        } else if w + r <= n {
            let majority = n as u64 / 2 + 1;
            Explanation::new(title, format!("{w} + {r} is not more than {n}, so its quorum missed the latest write."))
                .offer("Use majorities", vec![cmd::set(Config::W, majority), cmd::set(Config::R, majority)])
        } else if self.is_sloppy() {
            Explanation::new(title, SLOPPY_REASON)
        } else if self.config.tombstone_ttl_us > 0 {
            Explanation::new(title, EXPIRY_REASON)
        } else {
            Explanation::new(title, "The latest write was stored under earlier settings, and this quorum missed it.")
        };
        Some(Finding::new("stale-read", Rank::Safety, explanation.at(client)).keyed(w as u64).keyed(r as u64))
    }

    /// W, R and N.
    fn sizes(&self) -> (usize, usize, usize) {
        (self.config.write_quorum(), self.config.read_quorum(), self.config.n as usize)
    }

    fn all_blocked(&self, blocked: &[NodeId], served: &[NodeId]) -> Option<Finding> {
        let (&[client, _, ..], []) = (blocked, served) else { return None };
        let explanation = self.explain_shortage("No quorum: reads and writes wait.", client);
        Some(Finding::new("no-quorum", Rank::Service, explanation))
    }

    fn blocked_client(&self, client: NodeId) -> Finding {
        let title = format!("{} has no quorum, and must wait.", self.names.of(client));
        Finding::new("client-blocked", Rank::Service, self.explain_shortage(title, client)).about(client)
    }

    fn client_state(&self, client: NodeId, served: &[NodeId]) -> Finding {
        let name = self.names.of(client);
        let Some(state) = stopped_state(self.world, client) else {
            let text = "A client keeps no data. It learns the latest version from a quorum.";
            return Finding::new(
                "client-runs",
                Rank::Role,
                Explanation::new(format!("{name} is running again."), text),
            )
            .about(client);
        };

        let work = if workload::generates_writes(client, self.config) { "writes" } else { "reads" };
        let title = format!("{name} is {}, so it {work} nothing.", state.state());
        let text = match served {
            [] => "The replicas keep the data.".to_owned(),
            _ => format!("The replicas keep the data, and {} on.", self.subject(served, "carries", "carry")),
        };
        Finding::new("client-stopped", Rank::Service, Explanation::new(title, text)).about(client).keyed(state as u64)
    }

    fn has_quorum(&self, client: NodeId, blocked: &[NodeId]) -> Finding {
        let name = self.names.of(client);
        let usable = usable_servers(self.world, client).count();
        let mut text = format!("{name} needs {}, and can use {usable}.", self.describe_need(client));
        if !only_reads(self.world, client) && self.config.read_quorum() < self.config.write_quorum() {
            text += " A write first asks R replicas for the version.";
        }
        if !blocked.is_empty() {
            text += &format!(" {} none.", self.subject(blocked, "still has", "still have"));
        }

        Finding::new("has-quorum", Rank::Role, Explanation::new(format!("{name} has a quorum again."), text))
            .about(client)
    }

    fn quorum_sizes(&self) -> Finding {
        let (w, r, n) = self.sizes();
        let explanation = if w + r <= n {
            let title = format!("{w} + {r} is not more than {n}: reads can be stale.");
            Explanation::new(title, "A read quorum can miss every replica that has the latest write.")
        } else if self.is_sloppy() {
            Explanation::new(format!("{w} + {r} is more than {n}, but the quorums are sloppy."), SLOPPY_REASON)
        } else {
            let needed = w.max(r);
            let tolerance = match n - needed {
                0 => "so one crash stops it".to_owned(),
                1 => "so it survives one crash".to_owned(),
                crashes => format!("so it survives {crashes} crashes"),
            };
            let text = if r > w {
                format!("A write first asks {r} replicas for the version, {tolerance}.")
            } else {
                format!("A write needs {}, {tolerance}.", count(w, "replica"))
            };
            Explanation::new(format!("{w} + {r} is more than {n}, so new quorums will overlap."), text)
        };
        Finding::new("quorum-sizes", Rank::Role, explanation).keyed(w as u64).keyed(r as u64)
    }

    /// Whether a replica can reply to every client. Stopped clients count too, so that stopping one is not a repair.
    fn is_usable(&self, replica: NodeId) -> bool {
        self.config.initial_clients().all(|client| obstacle(self.world, client, replica).is_none())
    }

    fn all_replicas_usable(&self) -> Option<Finding> {
        if !self.config.replicas().all(|replica| self.is_usable(replica)) {
            return None;
        }

        let title = "Clients can use every replica again.";
        let text = if self.config.anti_entropy {
            "New writes and anti-entropy bring any that fell behind up to date."
        } else {
            "One that fell behind stays so until a write or a read updates it."
        };
        Some(Finding::new("all-usable", Rank::Role, Explanation::new(title, text)))
    }

    fn replica_usable(&self, replica: NodeId) -> Option<Finding> {
        if !self.is_usable(replica) {
            return None;
        }

        let name = self.names.of(replica);
        let explanation = match self.running_clients().find(|&client| lacks_quorum(self.world, client)) {
            Some(client) => self.explain_shortage(format!("{name} is back, but that is not enough."), client),
            None => Explanation::new(
                format!("{name} can join quorums again."),
                "A read takes the newest version that it finds, so a copy that fell behind does not win.",
            ),
        };
        Some(Finding::new("replica-usable", Rank::Role, explanation).about(replica))
    }

    /// A client's latest quorum leaves out replicas of its default quorum, because they are unusable or farther away.
    fn moved_quorum(&self, client: NodeId) -> Option<Finding> {
        let quorum = self.quorum_of(client).filter(|_| self.config.nearest_first && self.config.contact == 0)?;
        if quorum.iter().any(|&server| obstacle(self.world, client, server).is_some()) {
            return None;
        }

        let name = self.names.of(client);
        let members = self.names.list(quorum);
        let keyed_by_members =
            |finding: Finding| quorum.iter().fold(finding.about(client), |finding, &server| finding.about(server));
        let mut left_out = default_order(client, self.config);
        left_out.truncate(quorum.len());
        left_out.retain(|replica| !quorum.contains(replica));

        let quorum_us = quorum.iter().map(|&server| longest_round_trip_us(self.world, client, server)).max()?;
        let round_trips = left_out.iter().map(|&replica| (longest_round_trip_us(self.world, client, replica), replica));
        let (farthest_us, farthest) = round_trips.max()?;
        if farthest_us > quorum_us && self.is_far(farthest_us) && obstacle(self.world, client, farthest).is_none() {
            let text = format!(
                "A round trip to {members} takes {}, and to {} {}.",
                duration(quorum_us),
                self.names.of(farthest),
                duration(farthest_us)
            );
            let explanation = Explanation::new(format!("{name}’s quorum moved to nearer replicas."), text);
            return Some(keyed_by_members(Finding::new("quorum-nearer", self.rank_of_delay(quorum_us), explanation)));
        }

        let obstacles = self.obstacles(client);
        if !obstacles.iter().any(|(replica, _)| left_out.contains(replica)) {
            return None;
        }
        let text = format!("{}, so {name} uses {members}.", self.describe_obstacles(&obstacles));
        let explanation = Explanation::new(format!("{name}’s quorum moved to other replicas."), text);
        // The faults are the key, because the members also change for other reasons, such as a lost message.
        let finding = Finding::new("quorum-moved", Rank::Role, explanation).about(client);
        Some(obstacles.iter().fold(finding, |finding, &(replica, _)| finding.about(replica)))
    }

    /// A round trip that outlasts the timeout holds up the service, and is the reason for that.
    fn rank_of_delay(&self, round_trip_us: u64) -> Rank {
        if round_trip_us > self.config.timeout_us + self.usual_round_trip_us() { Rank::Service } else { Rank::Role }
    }

    /// The round trip that even the nearest quorum costs a client.
    fn distance(&self, client: NodeId) -> Option<Finding> {
        let quorum_us = self.nearest_quorum_us(client)?;
        let name = self.names.of(client);
        let work = if only_reads(self.world, client) { "read" } else { "write" };
        let time = duration(quorum_us);
        let usual = duration(self.usual_round_trip_us());

        let finding = if self.is_far(quorum_us) {
            let text = if is_bound_by_version_query(self.world, client) {
                format!("{name} needs {}, which takes {time} instead of {usual}.", self.describe_need(client))
            } else {
                format!("A round trip to even the nearest quorum takes {time}, instead of {usual}.")
            };
            let explanation = Explanation::new(format!("Every {work} by {name} is slower."), text);
            // The key ignores faults, so that the loss of a replica is not blamed for an earlier drag.
            let mut round_trips_us: Vec<u64> =
                self.config.replicas().map(|replica| longest_round_trip_us(self.world, client, replica)).collect();
            round_trips_us.sort_unstable();
            let faultless_us = round_trips_us.get(servers_needed(self.world, client) - 1).copied().unwrap_or(quorum_us);
            Finding::new("quorum-far", self.rank_of_delay(quorum_us), explanation).keyed(faultless_us)
        } else {
            let text = format!("A round trip to the nearest quorum takes {time}.");
            Finding::new("quorum-near", Rank::Role, Explanation::new(format!("{name} is near a quorum again."), text))
        };
        Some(finding.about(client))
    }

    /// The replicas that a client with a quorum cannot use.
    fn tolerated_faults(&self, client: NodeId, blocked: &[NodeId]) -> Option<Finding> {
        let obstacles = self.obstacles(client);
        let missing: Vec<NodeId> = obstacles.iter().map(|(replica, _)| *replica).collect();
        if missing.is_empty() {
            return None;
        }

        let name = self.names.of(client);
        let is_shared = blocked.is_empty()
            && self.running_clients().count() > 1
            && self.running_clients().all(|other| self.obstacles(other) == obstacles);
        let who = if is_shared { "Clients carry".to_owned() } else { format!("{name} carries") };
        let without = if missing.len() <= 2 { self.names.list(&missing) } else { count(missing.len(), "replica") };

        let usable = usable_servers(self.world, client).count();
        let needed = servers_needed(self.world, client);
        let margin = match blocked {
            [] if usable == needed => " None is left to spare.".to_owned(),
            [] => String::new(),
            _ => format!(" {} no quorum.", self.subject(blocked, "has", "have")),
        };
        let text = format!("A quorum needs {}, and {usable} can still reply.{margin}", count(needed, "replica"));

        let explanation = Explanation::new(format!("{who} on without {without}."), text);
        let finding = Finding::new("tolerated", Rank::Role, explanation);
        Some(missing.iter().fold(finding, |finding, &replica| finding.about(replica)).about(client))
    }

    fn lossy_link(&self, client: NodeId, replica: NodeId) -> Option<Finding> {
        if !is_lossy_either_way(self.world, client, replica) || obstacle(self.world, client, replica).is_some() {
            return None;
        }

        let name = self.names.of(client);
        let text = format!("{name} times out and retries only if it needs the reply from {}.", self.names.of(replica));
        let explanation = Explanation::new(format!("Lost messages can delay {name}."), text);
        Some(Finding::new("lossy-link", Rank::Role, explanation).about(client).about(replica))
    }

    /// The distant replicas that a client's nearest quorum does not need.
    fn far_replicas(&self, client: NodeId) -> Vec<Finding> {
        let Some(quorum_us) = self.nearest_quorum_us(client) else { return Vec::new() };
        let of_replica = |replica: NodeId| {
            let round_trip_us = longest_round_trip_us(self.world, client, replica);
            if round_trip_us <= quorum_us || !self.is_far(round_trip_us) {
                return None;
            }

            let name = self.names.of(client);
            let title = format!("{name} can do without {}, which is far away.", self.names.of(replica));
            let text = format!(
                "A round trip there takes {}, and one to the nearest quorum {}.",
                duration(round_trip_us),
                duration(quorum_us)
            );
            let finding = Finding::new("far-replica", Rank::Role, Explanation::new(title, text));
            Some(finding.about(replica).about(client).keyed(round_trip_us))
        };
        usable_servers(self.world, client).filter_map(of_replica).collect()
    }
}
