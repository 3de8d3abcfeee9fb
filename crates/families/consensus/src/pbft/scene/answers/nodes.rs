//! Says what a selected replica or client waits for.

use lab::prelude::*;

use super::Situation;
use crate::pbft::{Behavior, Client, Node, Op, Replica};

impl Situation<'_> {
    pub fn explain_node(self, node: NodeId) -> Option<Explanation> {
        if !is_running(self.world, node) {
            return None;
        }
        Some(match self.world.node(node)? {
            Node::Client(client) => self.explain_client(node, client),
            Node::Replica(replica) => self.explain_faulty(node).unwrap_or_else(|| self.explain_replica(node, replica)),
        })
    }

    fn explain_client(self, node: NodeId, client: &Client) -> Explanation {
        let name = self.names.of(node);
        let replies = self.config.f() + 1;
        let title = match client.unfinished {
            0 => format!("{name} has no payment under way."),
            _ => format!("{name} waits for {}.", self.awaited_replies()),
        };
        match self.blocker(node).or_else(|| self.slow_payments(node)).or_else(|| self.beyond_f()) {
            Some(finding) => Explanation { title, ..finding.explanation },
            None if self.config.bugs.trusts_one_reply => {
                Explanation::new(title, "It believes the first reply, even if that comes from a traitor.")
            }
            None => Explanation::new(
                title,
                format!("Of {replies} replicas that report the same result, at least one is honest."),
            ),
        }
    }

    fn explain_faulty(self, node: NodeId) -> Option<Explanation> {
        let name = self.names.of(node);
        if let Some(cause) = stalled(self.world, node) {
            let text = "Its disk is full, and it must store a promise before it sends a vote.";
            return Some(offer_repair(Explanation::new(format!("{name} cannot vote."), text), &[cause]));
        }

        let text = match self.behavior(node)? {
            Behavior::Honest => return None,
            Behavior::Silent => "It sends nothing, which looks just like a crash.",
            Behavior::LiesToClients => "It votes honestly, but tells clients that Bob has nothing.",
            Behavior::LiesToPeers => "It backs Eve toward some peers, but it can sign only as itself.",
            Behavior::LiesOnRequest => "It has sent the lies that you picked, and otherwise follows the protocol.",
        };
        let explanation = Explanation::new(format!("{name} is a traitor."), text);
        Some(explanation.offer("Make it honest", vec![cmd::request(node, Op::BeHonest)]))
    }

    fn explain_replica(self, node: NodeId, replica: &Replica) -> Explanation {
        let name = self.names.of(node);
        let quorum = self.config.quorum();
        let view = replica.promises.view;
        let primary = self.names.of(self.config.primary(view));
        if self.heard_by(node) >= quorum && replica.promises.is_changing_view() {
            let text = format!(
                "{primary} can begin it once {quorum} replicas have asked. Until then, this one does not vote."
            );
            return Explanation::new(format!("{name} waits for view {view}."), text);
        }
        if let Some((_, explanation)) = self.explain_straggler(node) {
            return explanation;
        }
        if view < self.history.view() {
            let text = "It learns of the new view once it falls behind and asks its peers.";
            return Explanation::new(format!("{name} is still in view {view}."), text);
        }
        if let Some(fault) = self.primary_fault() {
            let text = format!("{fault}. A request that times out starts a view change.");
            return Explanation::new(format!("{name} waits for a working primary."), text);
        }

        let seq = replica.bank.seq + 1;
        match replica.promises.accepted.get(&seq) {
            Some(_) if replica.promises.is_prepared(seq) => Explanation::new(
                format!("{name} waits for {quorum} commits for request {seq}."),
                "They show that a quorum has prepared it, so that any later view keeps it.",
            ),
            Some(_) => Explanation::new(
                format!("{name} waits for {quorum} votes for request {seq}."),
                "They show that a quorum was told the same, whether or not the primary is honest.",
            ),
            None if node == self.primary => Explanation::new(
                format!("{name} waits for a client's request."),
                format!("As the primary of view {view}, it numbers each request and tells the backups."),
            ),
            None => Explanation::new(
                format!("{name} waits for {primary}'s next pre-prepare."),
                "It executes a request only after a quorum has prepared and committed it.",
            ),
        }
    }
}
