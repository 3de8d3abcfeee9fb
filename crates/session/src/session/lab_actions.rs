//! A lab's own buttons for a selected node or message, resolved into commands.

use lab::cmd::Resolver;
use lab::commands::{NamedCommand, write_message_id};
use lab::definition::{Selected, SelectionAction};

use super::Session;

/// A button that a lab offers for the selection.
#[derive(Clone, Debug, PartialEq)]
pub struct LabAction {
    /// The button's label.
    pub label: &'static str,
    /// The commands that it applies.
    pub commands: Vec<NamedCommand>,
}

impl Session {
    /// Returns the lab's buttons for the node or the message in flight with this id.
    #[must_use]
    pub fn lab_actions(&self, id: &str) -> Vec<LabAction> {
        self.find_selected(id).map(|selected| self.resolve_actions(selected)).unwrap_or_default()
    }

    /// Returns the lab's buttons for the whole cluster.
    #[must_use]
    pub fn cluster_actions(&self) -> Vec<LabAction> {
        // Each site has its own button to add a server.
        if self.sites().is_empty() { self.resolve_actions(Selected::Cluster) } else { Vec::new() }
    }

    fn resolve_actions(&self, selected: Selected) -> Vec<LabAction> {
        // After an undo or in another branch, `names` also has nodes that this run has not added.
        let existing = self.names.first(self.core.net().machine_count());
        let resolver = Resolver::new(self.run.entry.info.params, &existing);
        let resolve = |SelectionAction { label, commands }| {
            let commands: Result<_, _> = commands.iter().map(|command| command.named(&resolver)).collect();
            Some(LabAction { label, commands: commands.ok()? })
        };
        self.core.actions(selected, &self.names).into_iter().filter_map(resolve).collect()
    }

    fn find_selected(&self, id: &str) -> Option<Selected> {
        if let Ok(node) = self.names.find(id) {
            return Some(Selected::Node(node));
        }
        let mut messages = self.core.in_flight(None).into_iter().map(|message| message.flight.id);
        messages.find(|&message| write_message_id(message, &self.names) == id).map(Selected::Message)
    }
}
