//! Says what a selected node waits for.

use lab::prelude::*;

use super::Situation;
use crate::classic_election::Timer;
use crate::classic_election::oracle::leader_of;
use crate::words::obstacles::describe;

impl Situation<'_> {
    pub fn explain_node(self, node: NodeId) -> Option<Explanation> {
        let name = self.names.of(node);
        if !self.world.is_up(node) {
            let text = "It keeps nothing on disk. After a restart it calls an election.";
            let explanation = Explanation::new(format!("{name} is down."), text);
            return self.config.is_member(node).then(|| offer_repair(explanation, &[Cause::Down(node)]));
        }
        if !is_running(self.world, node) {
            return None;
        }
        if !self.config.is_member(node) {
            return Some(Explanation::new(
                format!("{name} takes no part."),
                "It was added later, so it has no number.",
            ));
        }

        Some(match (self.restless(node), leader_of(self.world, node)) {
            (Some(finding), _) => finding.explanation,
            (None, Some(leader)) if leader == node => self.explain_leader(node),
            (None, Some(leader)) => self.explain_follower(node, leader),
            (None, None) => self.explain_candidate(node),
        })
    }

    fn explain_leader(self, node: NodeId) -> Explanation {
        let name = self.names.of(node);
        if let Some(higher) = self.leaders().find(|&leader| leader > node) {
            return self.explain_rivalry(node, higher, format!("{name} leads, and so does {}.", self.names.of(higher)));
        }

        let interval = duration(self.config.round_trip_us());
        let text = format!("It sends heartbeats every {interval}, and never checks whether anybody follows.");
        Explanation::new(format!("{name} leads, as the highest number it knows of."), text)
    }

    fn explain_follower(self, node: NodeId, leader: NodeId) -> Explanation {
        let name = self.names.of(node);
        let timeout = duration(self.config.timeout_us);
        let rule = format!("After {timeout} or more of silence, it calls an election.");
        let leader_name = self.names.of(leader);
        match stopped(self.world, leader).or(severed(self.world, leader, node)) {
            Some(cause) => {
                let title = format!("{name} waits in vain for {leader_name}'s heartbeat.");
                let text = format!("{}. {rule}", describe(&[cause], self.names));
                offer_repair(Explanation::new(title, text), &[cause])
            }
            None => Explanation::new(format!("{name} waits for {leader_name}'s next heartbeat."), rule),
        }
    }

    fn explain_candidate(self, node: NodeId) -> Explanation {
        let name = self.names.of(node);
        if self.world.timers(node).any(|it| it.timer == Timer::NoAnswer) {
            let text = format!(
                "If none answers within {}, it declares itself the leader.",
                duration(self.config.round_trip_us())
            );
            return Explanation::new(format!("{name} waits for an answer from a higher number."), text);
        }

        let title = format!("{name} waits to hear who has won.");
        match self.unheard_leader(node) {
            Some(leader) if !self.is_ring() => {
                let text =
                    format!("A higher node overruled it, but it cannot hear the leader, {}.", self.names.of(leader));
                offer_repair(Explanation::new(title, text), severed(self.world, leader, node).as_slice())
            }
            _ if self.is_ring() => Explanation::new(
                title,
                format!(
                    "It wins only if its own number, {}, comes back around the ring.",
                    self.config.numbers.of(node)
                ),
            ),
            _ => Explanation::new(title, "A higher node has overruled it. If no winner speaks up, it tries again."),
        }
    }
}
