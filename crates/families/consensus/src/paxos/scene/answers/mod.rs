//! The answers to a reader's moves: why a value is chosen or is not, and who knows it.

mod achievements;
mod choice;
mod findings;
mod moves;
mod nodes;
mod proposal;

use lab::prelude::*;

use super::{Context, PaxosScene, reach};
use crate::paxos::{Bugs, Config, Decree, Node, Note};
use crate::words::obstacles::describe;
use choice::Choice;
pub(super) use moves::name_move;
use proposal::UserProposal;

/// The events that the answers cite, and that the nodes do not remember.
#[derive(Clone, Default)]
pub(super) struct History {
    /// The way in which the first value was chosen.
    choice: Option<Choice>,
    proposal: Option<UserProposal>,
    /// The proposer that last learned a value, and its source.
    learner: Option<(NodeId, Source)>,
    /// The proposer that last crashed or was removed while it had values waiting.
    forgetful: Option<NodeId>,
}

/// The way in which a proposer has learned a value.
#[derive(Clone, Copy)]
enum Source {
    OwnBallot,
    Peer(NodeId),
}

impl History {
    pub fn observe(&mut self, record: &Record<Node>, context: Context<'_>) {
        if self.choice.is_none() && !context.oracle.slots.is_empty() {
            self.choice = Choice::of(record, context);
        }
        UserProposal::follow(&mut self.proposal, record, context);

        match record.event {
            Event::Command(Command::Crash(node) | Command::RemoveNode(node))
                if context.ledger.completions().iter().any(|it| it.flow.client == node) =>
            {
                self.forgetful = Some(node);
            }
            Event::Command(Command::Restart(node)) if self.forgetful == Some(node) => self.forgetful = None,
            _ => {}
        }

        for (node, note) in record.noted() {
            match (note, &record.event) {
                (Note::Chosen(_), _) => self.learner = Some((node, Source::OwnBallot)),
                (Note::Learned { .. } | Note::CaughtUp { .. }, Event::Deliver { id, .. }) => {
                    self.learner = Some((node, Source::Peer(id.from)));
                }
                _ => {}
            }
        }
    }
}

/// The present moment, with the questions that several answers ask of it.
#[derive(Clone, Copy)]
pub(super) struct Situation<'a> {
    scene: &'a PaxosScene,
    context: Context<'a>,
    world: &'a World<Node>,
    config: &'a Config,
    names: &'a Names,
}

impl<'a> Situation<'a> {
    pub fn new(scene: &'a PaxosScene, context: Context<'a>) -> Self {
        Self { scene, context, world: context.world, config: context.world.config(), names: context.names }
    }

    /// The value that single-decree Paxos has chosen.
    fn only_value(self) -> Option<Decree> {
        if super::shows_logs(self.context) { None } else { self.context.oracle.slots.get(&1).map(|slot| slot.decree) }
    }

    /// Whether later ballots can find a chosen value, and must keep it: no bug is on, and a majority still has its disks.
    fn is_choice_safe(self) -> bool {
        let is_left = |&node: &NodeId| !matches!(stopped(self.world, node), Some(Cause::Removed(_)));
        self.config.bugs == Bugs::default()
            && reach::acceptors(self.world).filter(is_left).count() >= self.config.majority()
    }

    /// The only value, if it is sure to stay chosen.
    fn final_value(self) -> Option<Decree> {
        if self.is_choice_safe() { self.only_value() } else { None }
    }

    fn has_learned(self, proposer: NodeId) -> bool {
        self.world.node(proposer).and_then(Node::applied).is_some_and(|(slots, _)| slots > 0)
    }

    /// Whether proposers that could each get a majority have just outbid each other, and not for the first time.
    fn is_duel(self) -> bool {
        let phases_us = || reach::contenders(self.world).filter_map(|proposer| reach::phase_us(self.world, proposer));
        let wait_us = if self.config.backoff { self.config.timeout_us / 2 } else { 0 };
        let round_us = 3 * phases_us().max().unwrap_or(0) + wait_us;
        phases_us().count() > 1 && self.scene.callouts.has_dueled_within(round_us, self.world.time_us())
    }

    /// The faults of acceptors, if they leave too few for any ballot.
    fn missing_acceptors(self) -> Option<Vec<Cause>> {
        let causes: Vec<Cause> = reach::acceptors(self.world).filter_map(|node| stalled(self.world, node)).collect();
        (causes.len() + self.config.quorum() > self.config.acceptors as usize).then_some(causes)
    }

    /// Explains why a proposer cannot finish a ballot, if it cannot.
    fn explain_blocked(self, proposer: NodeId, title: String) -> Option<Explanation> {
        if reach::can_finish(self.world, proposer) {
            return None;
        }

        let name = self.names.of(proposer);
        let causes = match reach::own_obstacle(self.world, proposer) {
            Some(cause) => vec![cause],
            None => reach::obstacles(self.world, proposer),
        };
        let faults = describe(&causes, self.names);
        let text = match causes[..] {
            [Cause::DiskFull(node)] if node == proposer => {
                format!("{name} must store a ballot before it goes on, and its disk is full.")
            }
            [Cause::Paused(node) | Cause::Down(node) | Cause::Removed(node)] if node == proposer => {
                format!("{faults}.")
            }
            _ if reach::is_cut_off(self.world, proposer) => format!("{name} is cut off from every acceptor."),
            _ if causes.iter().all(|cause| matches!(cause, Cause::SlowLink(..))) => {
                format!(
                    "A phase of {name} times out after {}, before a majority answers.",
                    duration(self.config.timeout_us)
                )
            }
            _ => format!("{faults}, so {name} {}.", self.describe_shortage(proposer)),
        };
        Some(offer_repair(Explanation::new(title, text).at(proposer), &causes))
    }

    fn describe_shortage(self, proposer: NodeId) -> String {
        match reach::answering(self.world, proposer) {
            0 => "gets no answers".to_owned(),
            count => format!("gets only {count} of the {} answers it needs", self.config.quorum()),
        }
    }
}

fn offer_backoff(explanation: Explanation) -> Explanation {
    explanation.offer("Add random backoff", vec![cmd::set(Config::BACKOFF, true)])
}
