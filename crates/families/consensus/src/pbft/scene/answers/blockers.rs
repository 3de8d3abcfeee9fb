//! The findings that keep payments from going through.

use lab::prelude::*;

use super::Situation;
use crate::pbft::Behavior;
use crate::pbft::client::replies_needed;
use crate::pbft::scene::faulty;
use crate::words::obstacles::{describe, list};

impl Situation<'_> {
    /// The first thing that stands in the way of a client's payment.
    pub(super) fn blocker(self, client: NodeId) -> Option<Finding> {
        let too_few_voters = self.beyond_f().filter(|_| self.voters().count() < self.config.quorum());
        too_few_voters
            .or_else(|| self.split())
            .or_else(|| self.client_cut_off(client))
            .or_else(|| self.primary_lost())
            .or_else(|| self.detour(client))
            .or_else(|| self.shaky_view())
            .or_else(|| self.lossy_quorum())
    }

    pub(super) fn beyond_f(self) -> Option<Finding> {
        let faulty = faulty::beyond_f(self.context)?;
        let oracle = self.context.oracle;
        let faults = self.describe_faulty(&faulty);
        let (case, text) = if self.voters().count() < self.config.quorum() {
            (0, format!("{faults}, so no quorum of {} is left.", self.config.quorum()))
        } else if oracle.has_too_many_traitors() {
            (1, format!("{faults}, so agreement and true results are no longer guaranteed."))
        } else {
            (2, format!("{faults}, so payments now depend on a traitor's vote.{}", self.view_news()))
        };

        let title = format!(
            "{} of {} replicas are faulty; PBFT tolerates f = {}.",
            faulty.len(),
            self.config.nodes,
            self.config.f()
        );
        let causes: Vec<Cause> = faulty.iter().filter_map(|&node| stalled(self.world, node)).collect();
        let explanation = offer_repair(Explanation::new(title, text), &causes);
        let rank = if oracle.has_too_many_traitors() { Rank::Safety } else { Rank::Service };
        Some(Finding::new("beyond-f", rank, explanation).keyed(faulty.len() as u64).keyed(case))
    }

    /// A sentence about a view change, after a space, or nothing. The finding about too many faults would hide it.
    fn view_news(self) -> String {
        if self.has_left_view(self.primary) || self.primary_fault().is_some() {
            " The view has to change.".to_owned()
        } else if self.history.takeover.is_some() {
            format!(" {} took over as primary.", self.names.of(self.primary))
        } else {
            String::new()
        }
    }

    /// At most f replicas are faulty, but the network keeps the honest ones apart.
    pub(super) fn needs_traitor(self) -> Option<Finding> {
        if faulty::beyond_f(self.context).is_some() || self.honest_quorum().is_some() || !self.has_active_quorum() {
            return None;
        }

        let quorum = self.config.quorum();
        let text = format!("No {quorum} honest replicas all hear each other, so payments may need a traitor's vote.");
        let explanation = Explanation::new("Every intact quorum includes a traitor.", text);
        Some(Finding::new("needs-traitor", Rank::Service, offer_repair(explanation, &self.severed_links())))
    }

    fn describe_faulty(self, faulty: &[NodeId]) -> String {
        let causes: Vec<Cause> = faulty.iter().filter_map(|&node| stalled(self.world, node)).collect();
        let mut clauses = Vec::from_iter((!causes.is_empty()).then(|| describe(&causes, self.names)));
        let groups: [(&[Behavior], &str, &str); 4] = [
            (&[Behavior::Silent], "is silent", "are silent"),
            (&[Behavior::LiesToPeers, Behavior::LiesToClients], "lies", "lie"),
            (&[Behavior::LiesOnRequest], "has lied", "have lied"),
            (&[Behavior::Honest], "was a traitor", "were traitors"),
        ];
        for (behaviors, singular, plural) in groups {
            let behaves = |node: &NodeId| self.behavior(*node).is_some_and(|it| behaviors.contains(&it));
            let nodes: Vec<NodeId> = faulty.iter().copied().filter(behaves).collect();
            if !nodes.is_empty() {
                clauses.push(format!(
                    "{} {}",
                    list(&nodes, self.names),
                    if nodes.len() == 1 { singular } else { plural }
                ));
            }
        }
        clauses.join(" and ")
    }

    /// The links between voters that fail in at least one direction.
    fn severed_links(self) -> Vec<Cause> {
        let pairs = self.voters().flat_map(|a| self.voters().filter(move |&b| a < b).map(move |b| (a, b)));
        pairs.filter_map(|(a, b)| severed_either_way(self.world, a, b)).collect()
    }

    /// Words some severed links as a clause, with the direction of a single one-way cut.
    fn describe_links(self, causes: &[Cause]) -> String {
        match *causes {
            [Cause::Cut(from, to)] if passes(self.world, to, from) => {
                format!("{} → {} is cut one way", self.names.of(from), self.names.of(to))
            }
            _ => describe(causes, self.names),
        }
    }

    /// Enough replicas vote, but the network keeps their votes apart.
    pub(super) fn split(self) -> Option<Finding> {
        let quorum = self.config.quorum();
        if self.voters().count() < quorum || self.can_commit() {
            return None;
        }

        let causes = self.severed_links();
        let most = self.voters().map(|node| self.heard_by(node)).max()?;
        let text = if most < quorum {
            format!("A payment needs {quorum} matching votes, and no replica can collect more than {most}.")
        } else {
            format!("{}, so no {quorum} working replicas all hear each other's votes.", self.describe_links(&causes))
        };
        let explanation = offer_repair(Explanation::new("No quorum can form, so payments stop.", text), &causes);
        Some(Finding::new("split", Rank::Service, explanation))
    }

    pub(super) fn client_cut_off(self, client: NodeId) -> Option<Finding> {
        let name = self.names.of(client);
        let heard = self.heard_by(client);
        let (title, text, causes) = if let Some(cause) = stopped(self.world, client) {
            let text = format!("{}, and replicas only act on a client's request.", describe(&[cause], self.names));
            (format!("{name} makes no new payments."), text, vec![cause])
        } else if self.voters().count() < self.config.quorum() {
            return None;
        } else if !self.voters().any(|node| passes(self.world, client, node)) {
            let text = format!("{name} keeps retrying, but reaches no working replica.");
            let links = self.voters().filter_map(|node| severed(self.world, client, node));
            (format!("{name}'s payments cannot get through."), text, links.collect())
        } else if heard < replies_needed(self.config) {
            let senders = match heard {
                0 => "no working replica".to_owned(),
                1 => "only 1 working replica".to_owned(),
                _ => format!("only {heard} working replicas"),
            };
            let text = format!("{name} needs {}, and hears {senders}.", self.awaited_replies());
            let links = self.voters().filter_map(|node| severed(self.world, node, client));
            (format!("{name} cannot confirm a payment."), text, links.collect())
        } else {
            return None;
        };
        let explanation = offer_repair(Explanation::new(title, text), &causes);
        Some(Finding::new("client-cut-off", Rank::Service, explanation).about(client))
    }

    /// The reason why the primary can order no request, as a clause.
    pub(super) fn primary_fault(self) -> Option<String> {
        let primary = self.primary;
        let name = self.names.of(primary);
        if let Some(cause) = stalled(self.world, primary) {
            return Some(describe(&[cause], self.names));
        }
        if self.behavior(primary) == Some(Behavior::Silent) {
            return Some(format!("{name} is silent"));
        }
        let is_cut_off = !self.voters().any(|node| node != primary && passes(self.world, primary, node));
        is_cut_off.then(|| format!("{name} reaches no working backup"))
    }

    pub(super) fn primary_lost(self) -> Option<Finding> {
        // Without a quorum, a new primary would not help.
        if !self.can_commit() {
            return None;
        }

        let name = self.names.of(self.primary);
        let is_changing = self.voters().filter(|&node| self.has_left_view(node)).count() > self.config.f();
        let text = match self.primary_fault() {
            _ if self.history.exposed == Some(self.primary) => {
                format!("{name} was caught signing two requests with one number.")
            }
            Some(fault) => format!("{fault}, and backups replace it only after a request times out."),
            None if is_changing => format!("A request timed out under {name}, so replicas ask for a view change."),
            None => return None,
        };
        let explanation = Explanation::new("New payments need a new primary.", text);
        Some(Finding::new("primary-lost", Rank::Service, explanation).about(self.primary))
    }

    /// A client whose requests do not reach the primary directly.
    pub(super) fn detour(self, client: NodeId) -> Option<Finding> {
        if !is_running(self.world, client) || !self.has_active_quorum() {
            return None;
        }

        let name = self.names.of(client);
        let primary = self.names.of(self.primary);
        let timeout = duration(self.config.timeout_us);
        let retry = format!("After {timeout}, {name} asks all replicas, and they relay it to {primary}.");
        let explanation = if let Some(cause) = severed(self.world, client, self.primary) {
            offer_repair(
                Explanation::new(format!("{name}'s requests miss the primary, and take a detour."), retry),
                &[cause],
            )
        } else if is_lossy(self.world, client, self.primary) {
            Explanation::new(format!("A request of {name} may get lost and take a detour."), retry)
        } else {
            return None;
        };
        Some(Finding::new("detour", Rank::Service, explanation).about(client))
    }

    /// Payments are possible, but no quorum around the present primary is intact.
    pub(super) fn shaky_view(self) -> Option<Finding> {
        let has_other_cause = self.behavior(self.primary) == Some(Behavior::LiesToPeers)
            || self.primary_fault().is_some()
            || faulty::beyond_f(self.context).is_some();
        if has_other_cause || !self.can_commit() || self.has_active_quorum() {
            return None;
        }

        let causes = self.severed_links();
        let fault = match self.voters().find(|&node| self.has_left_view(node)) {
            Some(node) => format!("{} has timed out and stopped voting", self.names.of(node)),
            None => self.describe_links(&causes),
        };
        let text = format!("{fault}, so payments may stall until the view changes.");
        let explanation = offer_repair(Explanation::new("The primary has no intact quorum.", text), &causes);
        Some(Finding::new("shaky-view", Rank::Service, explanation))
    }

    /// Every quorum depends on a link that loses messages.
    pub(super) fn lossy_quorum(self) -> Option<Finding> {
        let is_sound = |from, to| self.votes_reach(from, to) && !is_lossy(self.world, from, to);
        if !self.has_active_quorum() || self.find_quorum(&is_sound, Some(self.primary)).is_some() {
            return None;
        }
        let text = "No vote is to spare, so a replica that misses one stalls until it has asked again.";
        let explanation = Explanation::new("Every quorum depends on a lossy link.", text);
        Some(Finding::new("lossy-quorum", Rank::Service, explanation))
    }

    /// A client that has sound links to enough honest replicas for a result, but not to a whole quorum.
    pub(super) fn few_replies(self, client: NodeId) -> Option<Finding> {
        if self.config.bugs.trusts_one_reply {
            return None;
        }

        let is_sound =
            |from, to| passes(self.world, from, to) && !is_lossy(self.world, from, to) && !self.is_slow(from, to);
        let is_reliable = |&node: &NodeId| {
            self.behavior(node) == Some(Behavior::Honest) && is_sound(node, client) && is_sound(client, node)
        };
        let reliable: Vec<NodeId> = self.voters().filter(is_reliable).collect();
        let needed = self.config.f() + 1;
        // A lying primary is in no active quorum, but the honest replicas still execute requests and reply.
        let primary_lies = self.behavior(self.primary) == Some(Behavior::LiesToPeers);
        let has_quorum = if primary_lies { self.honest_quorum().is_some() } else { self.has_active_quorum() };
        if !(needed..self.config.quorum()).contains(&reliable.len()) || !has_quorum {
            return None;
        }

        let name = self.names.of(client);
        let title = format!("{name} relies on {} for true replies.", list(&reliable, self.names));
        let text =
            format!("{name} needs {needed} that match, and has a good link to no other honest replica that works.");
        Some(Finding::new("few-replies", Rank::Service, Explanation::new(title, text)).about(client))
    }
}
