//! The findings about who leads, who follows, and why nobody does.

use lab::prelude::*;

use super::super::callouts::{ELECTED, OLD_LEADER, SLOW_HEARTBEATS, fill};
use super::super::membership::REMOVE_FROM_CLUSTER;
use super::super::{is_active, reach_count, reaches, reaches_quorum, running_servers, server};
use super::history::Disruption;
use super::{Cluster, differs_clearly, quorum_ping_us, role_finding};
use crate::raft::{Op, Reads, Role, Server};

impl Cluster<'_> {
    pub(super) fn add_leadership(&self, findings: &mut Vec<Finding>) {
        if let Some(finding) = self.standstill() {
            return findings.push(finding.in_past("For a while, no leader could work."));
        }

        let disruption = self.scene.history.disruption;
        findings.extend(disruption.map(|disruption| self.disruption(disruption)));
        match self.leader {
            Some((leader, own)) => self.add_working_cluster(leader, own, findings),
            None if disruption.is_some() => {}
            None => findings.push(self.vacancy().in_past("For a while, no leader had a majority.")),
        }
    }

    /// Explains a state in which no leader can last until the user repairs something.
    pub(super) fn standstill(&self) -> Option<Finding> {
        let standstill = |tag, explanation| Finding::new("standstill", Rank::Service, explanation).keyed_by_text(tag);
        if let Some((node, own)) = self.closest_without_majority() {
            let explanation = if own.is_leader() {
                self.shortage(format!("{} still leads, but cannot commit.", self.name(node)), node, own).at(node)
            } else {
                self.shortage("No leader can be elected.".to_owned(), node, own)
            };
            // Each further fault changes the key, and so gets its own answer.
            let obstacles = own.members().iter().map(|&peer| self.obstacle(node, peer).map_or(0, |it| it as u64 + 1));
            return Some(obstacles.fold(standstill("shortage", explanation).keyed(node.0.into()), Finding::keyed));
        }
        if self.leader.is_none() && !self.members.all().iter().any(|&member| is_active(self.world, member)) {
            let text = format!("A leader needs {}.", self.quorum_text());
            return Some(standstill("no-member", Explanation::new("No member is working.", text)));
        }

        if let Some(explanation) = self.lost_logs() {
            return Some(standstill("lost-logs", explanation));
        }

        let config = self.world.config();
        (config.heartbeat_us >= config.election_timeout_us.0).then(|| {
            let mut text = format!(
                "Followers wait only {}, so a gap of {} can depose a healthy leader.",
                self.timeout_text(),
                duration(config.heartbeat_us)
            );
            let members = self.members.all();
            let working = members.iter().filter(|&&member| is_active(self.world, member)).count();
            if working < members.len() {
                text += &format!(" {working} of {} members are working.", members.len());
            }
            let finding = standstill(SLOW_HEARTBEATS.id, Explanation::new(SLOW_HEARTBEATS.title, text));
            let (low_us, high_us) = config.election_timeout_us;
            finding.keyed(config.heartbeat_us).keyed(low_us).keyed(high_us).keyed((members.len() - working) as u64)
        })
    }

    /// Explains a leader whose majority depends on followers that have lost entries which they had acknowledged.
    pub(super) fn lost_logs(&self) -> Option<Explanation> {
        let (leader, _) = self.leader?;
        let has_log = |peer| reaches(self.world, leader, peer) && !self.has_lost_log(peer);
        (!self.members.quorum().is_met_by(has_log)).then(|| {
            let text = "A leader never resends what was acknowledged. A new leader would.";
            Explanation::new("Too many followers have lost their logs to commit.", text).at(leader)
        })
    }

    /// Whether a follower lacks entries that it has acknowledged to the leader.
    fn has_lost_log(&self, peer: NodeId) -> bool {
        let last_index = server(self.world, peer).map(|other| other.log.last_index());
        self.leader.is_some_and(|(leader, own)| last_index < own.match_index_of(leader, peer))
    }

    fn disruption(&self, Disruption { follower, leader, term, has_returned }: Disruption) -> Finding {
        let name = self.name(follower);
        let title = if has_returned {
            format!("{name} had a higher term, which deposed {}.", self.name(leader))
        } else {
            format!("{name} heard no heartbeats, so it forced an election.")
        };
        let text = match self.leader {
            Some((successor, _)) => format!("{} leads now.", self.name(successor)),
            None => String::new(),
        };

        let mut explanation = Explanation::new(title, text);
        if !self.world.config().pre_vote {
            explanation = explanation.offer_replay("Replay with pre-vote", "pre-vote", 1);
        }
        role_finding("disruption", follower, explanation).keyed(term)
    }

    /// Explains why there is no working leader, although some member reaches a majority.
    fn vacancy(&self) -> Finding {
        let world = self.world;
        let newest = self.scene.leader.and_then(|leader| Some((leader, server(world, leader)?)));
        let (id, explanation) = match newest {
            Some((leader, own)) if is_active(world, leader) => ("leader-cut-off", self.cut_off_leader(leader, own)),
            Some((leader, _)) => {
                let name = self.name(leader);
                let cause = if world.is_paused(leader) { "is paused" } else { "waits for its full disk" };
                let title = format!("{name} {cause}, so its heartbeats stop.");
                ("leader-silent", Explanation::new(title, "To its followers, that looks like a crash.").at(leader))
            }
            // A leader of an earlier term may still wear its crown.
            None if running_servers(world).any(|(_, own)| own.is_leader()) => {
                ("no-leader", Explanation::new("The majority has no leader.", self.election_text()))
            }
            None => ("no-leader", Explanation::new("The cluster has no leader.", self.election_text())),
        };
        Finding::new(id, Rank::Service, explanation)
    }

    /// Says how the next leader will come about.
    pub(super) fn election_text(&self) -> String {
        let pings_us = self.members.all().iter().filter_map(|&member| quorum_ping_us(self.world, member));
        match pings_us.min() {
            Some(ping_us) if ping_us > self.world.config().election_timeout_us.1 => {
                format!("Votes take {} to return, which is longer than any election lasts.", duration(ping_us))
            }
            _ => format!("A server whose timer runs out asks for votes, and needs {}.", self.quorum_text()),
        }
    }

    /// Explains the newest leader while it reaches no majority, but another member does.
    fn cut_off_leader(&self, leader: NodeId, own: &Server) -> Explanation {
        let world = self.world;
        let config = world.config();
        let name = self.name(leader);
        let is_guarded = config.vote_guard || config.pre_vote || config.reads == Reads::Lease;
        let can_win = |&node: &NodeId| {
            let would_vote = |peer| reaches(world, node, peer) && !(is_guarded && self.hears(peer, leader));
            is_active(world, node) && !self.hears(node, leader) && self.members.quorum().is_met_by(would_vote)
        };
        if config.check_quorum || self.members.all().iter().any(can_win) {
            return self.shortage(format!("{name} cannot reach a majority."), leader, own).at(leader);
        }

        let text = "Too many followers still hear it to elect another leader.";
        Explanation::new(format!("{name} cannot commit, and nobody takes over."), text).at(leader).offer_replay(
            "Replay with check-quorum",
            "check-quorum",
            1,
        )
    }

    fn add_working_cluster(&self, leader: NodeId, own: &Server, findings: &mut Vec<Finding>) {
        let world = self.world;
        let name = self.name(leader);
        let servers = || running_servers(world).filter(|&(node, _)| node != leader && is_active(world, node));

        for (node, old) in servers().filter(|(node, old)| old.is_leader() && !reaches_quorum(world, *node)) {
            let count = reach_count(world, node, old) as u64;
            findings.push(role_finding(OLD_LEADER.id, node, self.old_leader(node, old)).keyed(count));
        }
        findings.push(self.leader_finding(leader, own));
        findings.extend(self.latency_finding(leader));

        if let Some(mut explanation) = self.missing_members() {
            // A joint configuration ends by itself.
            let opening = if self.members.is_joint() { "For now" } else { "Until the leader removes a member" };
            explanation.text = format!("{opening}, a commit needs {}.", self.quorum_text());
            let finding = role_finding("missing-members", leader, explanation);
            findings.push(self.scene.missing_members(world).fold(finding, Finding::about));
        }

        // An old leader that rejoins says more than the followers that come with it.
        let first_server = findings.len();
        for (node, other) in servers() {
            let Some(finding) = self.server_finding(node, other, leader, own) else { continue };
            let is_old_leader = self.scene.history.stepped_down == Some(node);
            findings.insert(if is_old_leader { first_server } else { findings.len() }, finding);
        }

        let reached = reach_count(world, leader, own);
        if reached < own.members().len() {
            let title = format!("{name} carries on with {reached} of {} members.", own.members().len());
            findings.push(
                role_finding("reduced", leader, Explanation::new(title, self.margin_text(reached)))
                    .keyed(reached as u64),
            );
        }

        for client in world.node_ids().filter(|&node| world.config().is_client(node) && is_active(world, node)) {
            let (id, predicate, text) = if reaches(world, client, leader) {
                ("client-connected", "can reach", "Once a client has found it, that is the only link it needs.")
            } else if passes(world, client, leader) {
                ("client-unanswered", "gets no replies from", "A write can still commit, but would get no answer.")
            } else if !self.members.all().iter().any(|&member| passes(world, client, member)) {
                ("client-cut-off", "cannot reach", "It reaches no other server either, so a write would wait.")
            } else {
                ("client-cut-off", "cannot reach", "Followers do not forward requests, so a write would wait.")
            };
            let title = format!("{} {predicate} the leader.", self.name(client));
            findings.push(role_finding(id, client, Explanation::new(title, text)));
        }
    }

    /// Names the members that have no machine, with a button that removes the first. The text is left to the caller.
    pub(super) fn missing_members(&self) -> Option<Explanation> {
        let missing: Vec<NodeId> = self.scene.missing_members(self.world).collect();
        let remove = self.scene.ask_leader(Op::RemoveServer(*missing.first()?), self.world)?;
        let predicate =
            if missing.len() == 1 { "is missing, but still counts" } else { "are missing, but still count" };
        let title = format!("{} {predicate}.", self.names.list(&missing));
        Some(Explanation::new(title, "").offer(REMOVE_FROM_CLUSTER, vec![remove]))
    }

    /// Says how many more failures a leader survives that reaches this many members.
    pub(super) fn margin_text(&self, reached: usize) -> String {
        let needed = self.needed();
        let is_reached = |peer| self.leader.is_some_and(|(leader, _)| reaches(self.world, leader, peer));
        let members = self.members.all();
        let lost: Vec<_> =
            members.iter().copied().filter(|&peer| is_reached(peer) && self.has_lost_log(peer)).collect();

        match reached.saturating_sub(needed) {
            _ if self.members.is_joint() => format!("A commit needs {}.", self.quorum_text()),
            _ if !lost.is_empty() => {
                format!("A majority is {needed}, and {} cannot help: the log is lost.", self.names.list(&lost))
            }
            0 => format!("A majority is {needed}, so the leader has no member to spare."),
            spare => format!("A majority is {needed}, so {spare} more can fail."),
        }
    }

    /// Explains a leader that has not heard of its successor.
    pub(super) fn old_leader(&self, node: NodeId, own: &Server) -> Explanation {
        let name = self.name(node);
        let outlook = if reaches_quorum(self.world, node) {
            format!("{name} steps down once it hears of that.")
        } else {
            let reached = reach_count(self.world, node, own);
            format!("With {reached} of {} members, {name} cannot commit.", own.members().len())
        };

        let text = format!("Term {} has elected another. {outlook}", self.scene.leader_term);
        Explanation::new(fill(OLD_LEADER.title, name, 0), text)
    }

    fn leader_finding(&self, leader: NodeId, own: &Server) -> Finding {
        let history = &self.scene.history;
        let name = self.name(leader);
        let explanation = if history.elected_us > history.command_us {
            let title = fill(ELECTED.title, name, own.current_term);
            Explanation::new(title, format!("Winning takes the votes of {}.", self.quorum_text()))
        } else {
            let reached = reach_count(self.world, leader, own);
            let text = format!("A commit needs {}, and {name} reaches {reached}.", self.quorum_text());
            Explanation::new(format!("{name} leads, and can commit writes."), text)
        };
        role_finding("leader", leader, self.with_missing_members(explanation))
    }

    /// Reports that the leader's round trip to a majority has changed since just before the latest move.
    fn latency_finding(&self, leader: NodeId) -> Option<Finding> {
        let earlier_us = self.scene.history.earlier_ping_us?;
        let now_us = quorum_ping_us(self.world, leader)?;
        if !differs_clearly(earlier_us, now_us) {
            return None;
        }

        let title = if now_us > earlier_us {
            "The majority is farther away, so every write is slower."
        } else {
            "The majority is nearer, so every write is faster."
        };
        let text = format!(
            "{} waits about {} for {} to have a write, instead of {}.",
            self.name(leader),
            duration(now_us),
            self.quorum_text(),
            duration(earlier_us)
        );
        Some(role_finding("commit-latency", leader, Explanation::new(title, text)).keyed(now_us))
    }

    /// Describes how another server relates to the working leader.
    fn server_finding(&self, node: NodeId, own: &Server, leader: NodeId, leading: &Server) -> Option<Finding> {
        if let Some(explanation) = self.outsider(node) {
            return Some(role_finding("outsider", node, explanation));
        }
        if own.is_leader() {
            return None;
        }
        let is_campaigning = own.current_term > leading.current_term || matches!(own.role, Role::PreCandidate { .. });
        if is_campaigning || !self.hears(node, leader) {
            let (id, explanation) = self.unreached_follower(node, own, leader, leading);
            return Some(role_finding(id, node, explanation));
        }
        if !reaches(self.world, leader, node) {
            return None;
        }
        if self.world.link_profile(leader, node).loss_ppm > 0 {
            let title = format!("{} can miss some of {}'s heartbeats.", self.name(node), self.name(leader));
            let text = format!("Raft repeats what is lost, but {} of silence starts an election.", self.timeout_text());
            return Some(role_finding("lossy-follower", node, Explanation::new(title, text)));
        }
        if self.scene.history.stepped_down == Some(node) {
            let text = format!("The higher term wins: {} leads term {}.", self.name(leader), leading.current_term);
            return Some(role_finding(
                "follower",
                node,
                Explanation::new(format!("{} has stepped down.", self.name(node)), text),
            ));
        }
        if own.role != (Role::Follower { leader: Some(leader) }) {
            return None;
        }

        let title = format!("{} follows {}.", self.name(node), self.name(leader));
        let reached = reach_count(self.world, leader, leading);
        let text = format!(
            "The leader of term {} has {reached} of {} members.",
            leading.current_term,
            leading.members().len()
        );
        Some(role_finding("follower", node, Explanation::new(title, text)))
    }

    /// Explains a member that gets no heartbeats from the working leader, with an id for each stage.
    pub(super) fn unreached_follower(
        &self,
        node: NodeId,
        own: &Server,
        leader: NodeId,
        leading: &Server,
    ) -> (&'static str, Explanation) {
        let config = self.world.config();
        let name = self.name(node);
        let leader_name = self.name(leader);
        let is_pre_candidate = matches!(own.role, Role::PreCandidate { .. });
        let has_campaigned = is_pre_candidate || own.current_term > leading.current_term;
        let is_guarded = config.vote_guard || config.check_quorum || config.reads == Reads::Lease;

        if has_campaigned && !reaches_quorum(self.world, node) {
            // A follower has the higher term from another server's campaign.
            let is_follower = matches!(own.role, Role::Follower { .. });
            let predicate = if is_follower { "cannot win an election" } else { "asks for votes in vain" };
            let title = format!("{name} {predicate}, and {leader_name} still leads.");
            ("minority-candidate", self.shortage(title, node, own))
        } else if is_pre_candidate {
            let text = format!("The others still hear {leader_name}, so they refuse, and the term stays.");
            (
                "pre-vote-refused",
                Explanation::new(format!("{name} loses its pre-vote, so {leader_name} still leads."), text),
            )
        } else if has_campaigned && is_guarded {
            let text = format!("{name}'s term keeps rising, but servers that hear a leader ignore its requests.");
            ("vote-ignored", Explanation::new(format!("{name} calls elections, but {leader_name} still leads."), text))
        } else {
            let text = format!("After {} of silence, a follower asks for votes.", self.timeout_text());
            ("no-heartbeats", Explanation::new(format!("{name} gets no heartbeats from {leader_name}."), text))
        }
    }
}
