//! Explains what a fault or a repair means for causality. While nobody talks, it changes no figure.

use lab::prelude::*;

use super::Situation;
use crate::clocks::Op;

impl Situation<'_> {
    pub fn explain_move(&self, made: UserMove<'_, Op>, effect: Effect) -> Option<Explanation> {
        if effect != Effect::None || self.has_bug() {
            return None;
        }
        if let Some(node) = made.dragged() {
            return self.explain_drag(node);
        }

        let about = |node: NodeId, title: &str, text: &str| {
            Some(Explanation::new(format!("{}{title}", self.names.of(node)), text).at(node))
        };
        match *made.commands().next_back()? {
            Command::Crash(node) => about(
                node,
                "’s logical clocks are lost.",
                "The clocks were only in memory. Past events keep their timestamps and their order.",
            ),
            Command::Restart(node) => about(
                node,
                " has started over as a new process.",
                "The logical clocks began again at zero, under a new entry in the vectors.",
            ),
            Command::Pause(node) => about(
                node,
                "’s logical clocks stand still.",
                "Only events advance a logical clock. The wall clock keeps running.",
            ),
            Command::Resume(node) => about(
                node,
                "’s logical clocks go on where they stopped.",
                "A pause is not an event, so it changes no causal order.",
            ),
            Command::RemoveNode(_) => Some(Explanation::new(
                "Past events keep their order.",
                "A vector keeps its entry for a process that is gone.",
            )),
            Command::Disk { .. } => {
                Some(Explanation::new("No timestamp changes.", "The processes store nothing on disk."))
            }
            Command::Link { change, .. } if change.loss_ppm.is_some_and(|loss_ppm| loss_ppm > 0) => {
                Some(Explanation::new(
                    "Lost messages cannot mislead a logical clock.",
                    "Only a message that arrives orders events, so more of them stay concurrent.",
                ))
            }
            Command::Link { from, to, .. } => self.explain_link(from, to),
            Command::Cut { from, to, .. } | Command::Hold { from, to, .. } => self.explain_cut(from, to),
            Command::Partition(_) | Command::Heal { .. } | Command::HealAll | Command::Release { .. } => {
                Some(self.explain_network())
            }
            _ => None,
        }
    }

    /// Whether a chain of messages through running processes can lead from one machine to another.
    fn can_influence(&self, from: NodeId, to: NodeId) -> bool {
        let world = self.world;
        let mut unreached: Vec<NodeId> =
            world.node_ids().filter(|&node| node != from && (node == to || is_running(world, node))).collect();

        let mut senders = vec![from];
        while let Some(sender) = senders.pop() {
            senders.extend(unreached.extract_if(.., |node| passes(world, sender, *node)));
        }
        !unreached.contains(&to)
    }

    fn explain_cut(&self, from: NodeId, to: NodeId) -> Option<Explanation> {
        if !self.world.is_up(from) || !self.world.is_up(to) {
            return None;
        }

        Some(self.explain_separation(from, to).unwrap_or_else(|| {
            Explanation::new(
                format!("{} can still influence {}.", self.names.of(from), self.names.of(to)),
                "Happened-before is transitive, so a chain of messages through others is enough.",
            )
        }))
    }

    fn explain_separation(&self, a: NodeId, b: NodeId) -> Option<Explanation> {
        let (from, to) = match (self.can_influence(a, b), self.can_influence(b, a)) {
            (true, true) => return None,
            (false, true) => (a, b),
            (true, false) => (b, a),
            (false, false) => {
                let title = format!("New events of {} are concurrent.", self.names.list(&[a, b]));
                return Some(Explanation::new(
                    title,
                    "For now, no chain of messages can link them, whatever the wall clocks say.",
                ));
            }
        };
        let title = format!("{}’s new events cannot influence {}.", self.names.of(from), self.names.of(to));
        Some(Explanation::new(title, "For now, no chain of messages leads that way."))
    }

    fn explain_network(&self) -> Explanation {
        let running = || self.world.node_ids().filter(|&node| self.world.is_up(node));
        let mut pairs = running().flat_map(|a| running().filter(move |&b| a < b).map(move |b| (a, b)));
        pairs.find_map(|(a, b)| self.explain_separation(a, b)).unwrap_or_else(|| {
            Explanation::new(
                "Messages between running processes can order new events.",
                "Events that were concurrent stay so: no later message changes that.",
            )
        })
    }
}
