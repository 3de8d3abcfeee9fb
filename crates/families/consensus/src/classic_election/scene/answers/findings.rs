//! The statements that are true of a run now, in the order in which they matter.

use lab::prelude::*;

use super::Situation;
use super::history::{Election, Trigger};
use crate::classic_election::oracle::{bounds, leader_of};
use crate::classic_election::{Bugs, Node};
use crate::words::obstacles::{describe, list};

impl Situation<'_> {
    pub fn findings(self) -> Vec<Finding> {
        let mut findings = Vec::new();
        findings.extend(self.split_brain());
        findings.extend(self.nobody_runs());
        findings.extend(self.running().filter_map(|node| self.restless(node)));
        findings.extend(self.election_under_way());
        findings.extend(self.false_claim());
        findings.extend(self.config.members().filter_map(|node| self.absent_follower(node)));

        if let Some(leader) = self.undisputed_leader() {
            findings.extend(self.running().filter_map(|node| self.lossy_heartbeats(node, leader)));
            findings.extend(self.history.election.and_then(|election| self.outcome(election, leader)));
            findings.push(self.agreement(leader));
            findings.extend(self.late_heartbeats(leader));
            findings.extend(self.idle_links(leader));
        }
        // The highest leader comes first: its silence matters more than that of one that was cut off before.
        findings.extend(self.config.members().rev().filter_map(|leader| self.silent_leader(leader)));
        findings.extend(self.running().filter_map(|node| self.member(node)));
        findings
    }

    fn split_brain(self) -> Option<Finding> {
        let leaders: Vec<NodeId> = self.leaders().collect();
        let [lower, higher, ..] = leaders[..] else { return None };
        let title = match leaders.len() {
            2 => format!("{} both lead.", self.names.list(&leaders)),
            count => format!("{count} nodes lead at once."),
        };
        let explanation = self.explain_rivalry(lower, higher, title).at(lower);
        let is_lasting = !self.hears(lower, higher) || !is_running(self.world, lower);
        let finding = Finding::new("split-brain", Rank::Safety, explanation).keyed(is_lasting.into());
        // The past tense also marks the harm as a state, so the status does not call it earlier while it holds.
        let finding = finding.in_past(format!("For a while, {} nodes led at once.", leaders.len()));
        Some(leaders.into_iter().fold(finding, Finding::about))
    }

    /// Explains why the lower of two leaders has not stepped down.
    pub(super) fn explain_rivalry(self, lower: NodeId, higher: NodeId, title: String) -> Explanation {
        let low = self.names.of(lower);
        let high = self.names.of(higher);
        let cause = stopped(self.world, higher).or(severed(self.world, higher, lower)).or(stopped(self.world, lower));
        let text = match cause {
            Some(Cause::Paused(node)) if node == higher => {
                format!("{high} is only paused, but a timeout cannot tell slow from dead.")
            }
            Some(Cause::Paused(_)) => format!("{low} is paused, so it has not heard that {high} leads."),
            Some(_) => format!("{low} cannot hear {high}, and takes it for dead. Nobody counts a majority."),
            None if self.config.bugs.never_steps_down => format!("With this bug, {low} ignores {high}'s heartbeats."),
            None if shortest_way_us(self.world, higher, lower) > bounds(self.config).way_us => {
                format!("{high}'s messages are late, and a timeout cannot tell slow from dead.")
            }
            None => format!("{low} leads until it gets a heartbeat from the higher number."),
        };
        offer_repair(Explanation::new(title, text), cause.as_slice())
    }

    fn nobody_runs(self) -> Option<Finding> {
        let explanation = Explanation::new("No node is running.", "The first to come back finds no rival, and leads.");
        self.running().next().is_none().then(|| Finding::new("nobody-runs", Rank::Service, explanation))
    }

    /// The highest leader, if a node hears neither it nor any other.
    pub(super) fn unheard_leader(self, node: NodeId) -> Option<NodeId> {
        let leader = self.leaders().rfind(|&leader| leader > node && is_running(self.world, leader))?;
        (!self.leads(node) && !self.leaders().any(|leader| leader > node && self.hears(node, leader))).then_some(leader)
    }

    /// Whether no member of the ring has a node as its successor.
    fn is_bypassed(self, node: NodeId) -> bool {
        let precedes = |other| matches!(self.world.node(other), Some(Node::RingMember(it)) if it.successor == node);
        self.is_ring() && !self.running().any(precedes)
    }

    /// A node that calls one election after another, and gets no leader that it can hear.
    pub(super) fn restless(self, node: NodeId) -> Option<Finding> {
        if !self.history.keeps_calling(node) {
            return None;
        }

        let name = self.names.of(node);
        // In a split, the leader that matters is the one on the node's own side.
        let is_near = |&leader: &NodeId| {
            leader > node && self.running().any(|other| self.hears(other, leader) && self.hears(node, other))
        };
        let leader = self.unheard_leader(node).map(|highest| self.leaders().rfind(is_near).unwrap_or(highest));
        let text = match leader.map(|leader| self.names.of(leader)) {
            _ if self.is_bypassed(node) => format!("The ring bypasses {name}, so it never hears who has won."),
            Some(leader) if self.is_ring() => format!("{leader} keeps winning, but its heartbeats never reach {name}."),
            Some(leader) => {
                format!("Higher nodes overrule {name}, but neither {leader}'s victory nor its heartbeats reach it.")
            }
            None => return None,
        };
        let cause = leader.and_then(|leader| severed(self.world, leader, node));
        let explanation =
            offer_repair(Explanation::new(format!("{name} keeps calling elections."), text), cause.as_slice());
        Some(Finding::new("restless", Rank::Service, explanation).about(node))
    }

    fn election_under_way(self) -> Option<Finding> {
        let Election { starter, trigger, .. } = self.history.election.filter(|it| !it.is_over && !it.precedes_move)?;
        let name = self.names.of(starter);
        let title = match trigger {
            Trigger::Silence => format!("{name} heard no heartbeats, so it called an election."),
            Trigger::Restart => format!("{name} knew of no leader, so it called an election."),
            Trigger::Request(_) => format!("{name} has called an election."),
        };
        let explanation = Explanation::new(title, self.election_rule()).at(starter);
        Some(Finding::new("election", Rank::Service, explanation).keyed(trigger.key()))
    }

    /// A leader, running or not, with followers that get none of its heartbeats.
    fn silent_leader(self, leader: NodeId) -> Option<Finding> {
        let is_orphan = |node| leader_of(self.world, node) == Some(leader) && !self.hears(node, leader);
        let is_left_out = |node| self.unheard_leader(node) == Some(leader);
        if !self.running().any(|node| is_orphan(node) || is_left_out(node)) {
            return None;
        }

        let name = self.names.of(leader);
        let deaf: Vec<NodeId> = self.running().filter(|&node| node < leader && !self.hears(node, leader)).collect();
        let title = if is_running(self.world, leader) {
            format!("{name}'s heartbeats do not reach {}.", list(&deaf, self.names))
        } else {
            format!("{name}'s heartbeats have stopped.")
        };
        let text =
            format!("After {} or more of silence, a follower calls an election.", duration(self.config.timeout_us));
        let finding = Finding::new("silent-leader", Rank::Service, Explanation::new(title, text));
        // The words about a stopped leader do not depend on its followers.
        let key = if is_running(self.world, leader) { deaf.len() as u64 } else { 0 };
        Some(finding.about(leader).keyed(key))
    }

    fn lossy_heartbeats(self, node: NodeId, leader: NodeId) -> Option<Finding> {
        if !is_lossy(self.world, leader, node) {
            return None;
        }
        let title = format!("{} misses some of {}'s heartbeats.", self.names.of(node), self.names.of(leader));
        let text = "Three or four losses in a row look like a crash, and start an election.";
        Some(Finding::new("lossy-heartbeats", Rank::Service, Explanation::new(title, text)).about(node))
    }

    fn late_heartbeats(self, leader: NodeId) -> Option<Finding> {
        let assumed_us = bounds(self.config).way_us;
        let way_us = |node| shortest_way_us(self.world, leader, node);
        let far: Vec<NodeId> = self.running().filter(|&node| way_us(node) > assumed_us).collect();
        let mean_us = |&node: &NodeId| way_us(node).midpoint(self.world.longest_way_us(leader, node));
        let longest_us = far.iter().map(mean_us).max()?;

        let name = self.names.of(leader);
        let title = match far[..] {
            [node] => format!("{name}'s heartbeats reach {} late.", self.names.of(node)),
            _ => format!("{name}'s heartbeats arrive late."),
        };
        let text = format!("A heartbeat can take {}, and a timeout cannot tell slow from dead.", duration(longest_us));
        let finding = Finding::new("late-heartbeats", Rank::Service, Explanation::new(title, text));
        Some(finding.about(leader).keyed(longest_us).keyed(far.len() as u64))
    }

    /// The faulty links between followers.
    fn idle_links(self, leader: NodeId) -> impl Iterator<Item = Finding> {
        let is_faulty = move |from, to| {
            let is_slow = shortest_way_us(self.world, from, to) > bounds(self.config).way_us;
            is_slow || is_lossy(self.world, from, to) || severed(self.world, from, to).is_some()
        };
        let followers = move || self.running().filter(move |&node| node != leader);
        let pairs = followers().flat_map(move |a| followers().filter(move |&b| a < b).map(move |b| (a, b)));
        pairs.filter(move |&(a, b)| is_faulty(a, b) || is_faulty(b, a)).map(move |(a, b)| {
            let explanation = Explanation::new(self.leader_stays(leader), self.follower_link_rule()).at(leader);
            Finding::new("idle-link", Rank::Service, explanation).about(a).about(b)
        })
    }

    /// The user has told the second highest node to elect, and so it has skipped a leader that it can hear.
    fn false_claim(self) -> Option<Finding> {
        let Election { starter, trigger: Trigger::Request(time_us), rival, .. } = self.history.election? else {
            return None;
        };
        let leader = self.leaders().next_back().filter(|&leader| leader > starter && self.hears(starter, leader))?;
        if rival != Some(starter) || self.config.ask_leader || self.config.bugs != Bugs::default() {
            return None;
        }

        let name = self.names.of(leader);
        let title = format!("{} claimed the lead, although {name} is alive.", self.names.of(starter));
        let text = format!("This bully does not ask the leader that it suspects. It yields once it hears {name}.");
        Some(Finding::new("false-claim", Rank::Service, Explanation::new(title, text)).about(starter).keyed(time_us))
    }

    /// The result of the latest election, unless it has simply replaced a leader that is gone.
    fn outcome(self, election: Election, leader: NodeId) -> Option<Finding> {
        let Election { starter, trigger, rival, .. } = election;
        let name = self.names.of(starter);
        let winner = self.names.of(leader);
        let rival = rival.filter(|&rival| rival < leader && is_running(self.world, rival));
        let (title, text) = match (trigger, rival) {
            _ if !is_running(self.world, starter) => return None,
            (Trigger::Restart, _) if starter == leader => (
                format!("{winner} has taken the lead."),
                "The highest number takes over even from a working leader.".to_owned(),
            ),
            (Trigger::Restart, _) => (
                format!("{name} rejoins under {winner}."),
                "A node that starts calls an election, which the highest number wins.".to_owned(),
            ),
            (_, Some(rival)) => (
                format!("{} has stepped down, and {winner} leads alone.", self.names.of(rival)),
                "For a while both led. The lower number yields once it hears the higher.".to_owned(),
            ),
            (Trigger::Request(_), None) => (
                format!("The election goes to {winner}."),
                "Whoever calls an election, the highest running number wins it.".to_owned(),
            ),
            (Trigger::Silence, None)
                if leader == self.config.highest() && leader_of(self.world, starter) == Some(leader) =>
            {
                (
                    format!("{name} follows {winner} again."),
                    format!("{name} had missed heartbeats and called an election, but {winner} is alive."),
                )
            }
            (Trigger::Silence, None) => return None,
        };
        let finding = Finding::new("outcome", Rank::Service, Explanation::new(title, text));
        Some(finding.about(leader).keyed(trigger.key()).keyed(rival.map_or(0, |rival| u64::from(rival.0) + 1)))
    }

    fn agreement(self, leader: NodeId) -> Finding {
        let name = self.names.of(leader);
        let higher = self.config.members().filter(|&node| node > leader);
        let causes: Vec<Cause> = higher.filter_map(|node| stopped(self.world, node)).collect();
        let explanation = if causes.is_empty() {
            Explanation::new(
                format!("{name} is the only leader."),
                "Every running node can hear it, and no number is higher.",
            )
        } else {
            let text = format!("{}, so {name} is the highest number that answers.", describe(&causes, self.names));
            offer_repair(Explanation::new(format!("{name} leads now."), text), &causes)
        };
        Finding::new("agreement", Rank::Service, explanation).about(leader)
    }

    fn absent_follower(self, node: NodeId) -> Option<Finding> {
        let has_higher_leader = self.leaders().any(|leader| leader > node && is_running(self.world, leader));
        if is_running(self.world, node) || self.leads(node) || !has_higher_leader {
            return None;
        }

        let name = self.names.of(node);
        let finding = |explanation| Finding::new("absent-follower", Rank::Service, explanation).about(node);
        let leaders: Vec<NodeId> = self.leaders().collect();
        if let [lower, higher, ..] = leaders[..] {
            let title = format!("{name} is out, and {} lead at once.", list(&leaders, self.names));
            return Some(finding(self.explain_rivalry(lower, higher, title)));
        }

        let title = match self.undisputed_leader() {
            Some(leader) => format!("{} leads on without {name}.", self.names.of(leader)),
            None => format!("The others carry on without {name}."),
        };
        let text = match self.history.last_leader_of(node) {
            Some(leader) if leader == node => {
                format!("{name} acted as a leader until it stopped. A silent leader starts an election.")
            }
            _ if self.is_ring() => {
                format!("The ring bypasses {name} after a missed ping, and needs no election for that.")
            }
            Some(_) => "Nobody watches a follower, so its silence starts no election.".to_owned(),
            None => "It did not lead, so nobody misses its heartbeats.".to_owned(),
        };
        Some(finding(Explanation::new(title, text)))
    }

    /// A node that leads, or that hears the leader that it follows.
    fn member(self, node: NodeId) -> Option<Finding> {
        let leader = leader_of(self.world, node).filter(|&leader| self.leads(leader) && self.hears(node, leader))?;
        let name = self.names.of(node);
        let explanation = if leader == node {
            Explanation::new(format!("{name} leads."), "No higher number has overruled it.")
        } else {
            let title = format!("{name} follows {}.", self.names.of(leader));
            Explanation::new(title, "A node that gets heartbeats has no reason to call an election.")
        };
        Some(Finding::new("member", Rank::Service, explanation).about(node).about(leader))
    }
}

impl Trigger {
    /// Leaves out the starter of an election after a silence, which differs by chance.
    const fn key(self) -> u64 {
        match self {
            Self::Silence => 0,
            Self::Restart => 1,
            Self::Request(time_us) => 2 + time_us,
        }
    }
}
