//! Finds the part of a lab that a move has lost, repaired or changed, and that part's purpose.

use lab::facts::{Facts, UserMove};
use lab::info::purposes::{NodeRole, Purpose};
use lab::input::params::Setting;
use serde_json::Value;
use sim::{Command, NodeId, ParamKey};
use view::scene::{Identity, NodeKind};

use super::LatestMove;
use super::move_words::changed_side;
use crate::Session;
use crate::operation::sets_failure_mode;

const PAUSE_TEXT: &str = "A pause stops all work on this machine, and loses none of it.";

/// What a move has done to a part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Impact {
    /// One node or link is out of service.
    Lost,
    Repaired,
    /// A setting has a new value.
    Set,
    ClockChanged,
    DiskChanged,
    /// Anything else, such as a slower link or the loss of several parts.
    Changed,
}

/// The part that a move is about.
pub(super) struct AffectedPart {
    pub purpose: &'static Purpose,
    /// The purpose's sentence for this move.
    pub text: &'static str,
    pub impact: Impact,
    /// The node, or the ends of the link.
    pub nodes: Vec<NodeId>,
    pub is_client: bool,
}

impl AffectedPart {
    /// The purpose's consequence, if it describes this move.
    pub fn consequence(&self) -> Option<&'static str> {
        let applies = matches!(self.impact, Impact::Lost | Impact::Set) && self.text != PAUSE_TEXT;
        applies.then_some(self.purpose.consequence)
    }
}

/// Looks up purposes. A node has the role that it had before the move, or its present one if it was not running then.
pub(super) struct PartFinder<'a> {
    pub session: &'a Session,
    pub roles_before: &'a [(NodeId, &'static str)],
    pub facts: &'a Facts,
}

impl PartFinder<'_> {
    /// The part that the last command of a move is about.
    pub fn find(&self, latest: &LatestMove) -> Option<AffectedPart> {
        let commands = self.session.commands_of(latest);
        let whole = UserMove(&commands);
        if let Some(node) = whole.dragged().or_else(|| changed_side(whole)) {
            return self.node(node, Impact::Changed);
        }

        let mut parts: Vec<_> =
            commands.iter().filter_map(|stamped| self.of_command(&stamped.command, latest)).collect();
        let mut part = parts.pop()?;
        if !parts.is_empty() && part.impact == Impact::Lost {
            part.impact = Impact::Changed;
        }
        Some(part)
    }

    #[warn(clippy::wildcard_enum_match_arm)]
    fn of_command(&self, command: &Command<Value>, latest: &LatestMove) -> Option<AffectedPart> {
        match *command {
            // The purpose of a lab's only process says what a crash does to it.
            Command::Pause(node) | Command::Resume(node) if self.session.machine_count() == 1 => {
                let impact = if *command == Command::Pause(node) { Impact::Lost } else { Impact::Repaired };
                Some(AffectedPart { text: PAUSE_TEXT, ..self.node(node, impact)? })
            }
            Command::Crash(node) | Command::Pause(node) | Command::RemoveNode(node) => self.node(node, Impact::Lost),
            Command::Restart(node) | Command::Resume(node) => self.node(node, Impact::Repaired),
            Command::AddNode(node) | Command::Move { node, .. } => self.node(node, Impact::Changed),
            Command::Clock { node, .. } => self.node(node, Impact::ClockChanged),
            Command::Disk { node, .. } => self.node(node, Impact::DiskChanged),
            Command::Cut { from, to, both } | Command::Hold { from, to, both } => {
                self.link(from, to, if both { Impact::Lost } else { Impact::Changed })
            }
            Command::Heal { from, to, .. } | Command::Release { from, to, .. } => self.link(from, to, Impact::Repaired),
            Command::Link { from, to, .. } => self.link(from, to, Impact::Changed),
            Command::Message { id, .. } => self.link(id.from, id.to, Impact::Changed),
            Command::Partition(ref groups) => self.partition(groups),
            Command::Set { key, value: (low, high) } => {
                let purpose = self.session.run_as_opened().entry.info.setting_purpose(key)?;
                let before = self.setting_before(key, latest);
                let text = before.map_or(purpose.text, |before| purpose.text_for_change(before, Setting { low, high }));
                Some(AffectedPart { purpose, text, impact: Impact::Set, nodes: Vec::new(), is_client: false })
            }
            Command::Request { node, ref op } if sets_failure_mode(op) => self.node(node, Impact::Changed),
            Command::Request { .. } | Command::Manual(_) | Command::HealAll => None,
            _ => unreachable!("clippy reports a command that is missing here"),
        }
    }

    /// A node that is alone on its side is lost. Any other partition is explained by a link that crosses it.
    fn partition(&self, groups: &[Vec<NodeId>]) -> Option<AffectedPart> {
        let [one, other] = groups else { return None };
        let (smaller, larger) = if one.len() <= other.len() { (one, other) } else { (other, one) };
        if let [node] = smaller[..] {
            return self.node(node, Impact::Lost);
        }
        smaller.iter().find_map(|&from| larger.iter().find_map(|&to| self.link(from, to, Impact::Changed)))
    }

    fn setting_before(&self, key: ParamKey, latest: &LatestMove) -> Option<Setting> {
        let names = self.session.names().with_added(lab::commands::ADDED_MAX);
        let mut earlier = (0..latest.commands.start)
            .rev()
            .flat_map(|index| self.session.core().move_commands(index..index + 1, &names));
        let last_set = earlier.find_map(|stamped| match stamped.command {
            Command::Set { key: other, value: (low, high) } if other == key => Some(Setting { low, high }),
            _ => None,
        });

        let run = self.session.run_as_opened();
        last_set.or_else(|| Some(run.settings.get(run.variant.overrides, run.entry.info.schema().param_set_by(key)?)))
    }

    fn node(&self, node: NodeId, impact: Impact) -> Option<AffectedPart> {
        let name = self.name(node);
        let purpose = self.session.run_as_opened().entry.info.role_purpose(self.role(node, &name))?;
        let is_client = self.session.lab_identity(node).kind == NodeKind::Client;
        Some(AffectedPart { purpose, text: purpose.text, impact, nodes: vec![node], is_client })
    }

    fn link(&self, from: NodeId, to: NodeId, impact: Impact) -> Option<AffectedPart> {
        let names = [self.name(from), self.name(to)];
        let info = self.session.run_as_opened().entry.info;
        let purpose = info.link_purpose(self.role(from, &names[0]), self.role(to, &names[1]))?;
        Some(AffectedPart { purpose, text: purpose.text, impact, nodes: vec![from, to], is_client: false })
    }

    fn name(&self, node: NodeId) -> String {
        self.session.lab_identity(node).name
    }

    fn role<'a>(&self, node: NodeId, name: &'a str) -> NodeRole<'a> {
        let known = self.roles_before.iter().chain(&self.facts.roles).find(|(id, _)| *id == node);
        NodeRole { role: known.map_or("", |(_, role)| role), name }
    }
}

impl Session {
    /// The lab's own name and kind for a node, whatever the run calls it.
    #[must_use]
    pub fn lab_identity(&self, node: NodeId) -> Identity {
        self.core().identity(node, &self.names().with_added(lab::commands::ADDED_MAX))
    }
}
