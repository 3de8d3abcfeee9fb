//! Finds the protocol handler that ran last, for the Code lens.

use serde_json::Value;
use sim::Command;

use super::Session;
use lab::plain::{PlainEvent, PlainOutcome, PlainRecord};

/// A step in which a node ran a protocol handler.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Handled {
    /// The kind of node; see [`sim::Protocol::actor`].
    pub actor: &'static str,
    /// The method of [`sim::Protocol`] that ran.
    pub handler: &'static str,
    /// The name of the message, timer or operation. Empty for a boot.
    pub event: String,
    /// The names of the notes that the handler emitted.
    pub notes: Vec<&'static str>,
    /// The step's narration.
    pub sentence: String,
}

impl Session {
    /// Searches the last `steps` steps for the most recent one in which `node`, or any node if
    /// `None`, ran a handler.
    #[must_use]
    pub fn last_handled(&self, node: Option<&str>, steps: usize) -> Option<Handled> {
        (1..=self.step_count()).rev().take(steps).find_map(|step| {
            let record = self.look(step)?;
            let id = record.node().filter(|&id| node.is_none_or(|node| node == self.names.of(id)))?;
            let (handler, event) = handler(&record)?;
            let is_up = self.core.net().is_up(id);
            // A crashed node has no current state, so read its actor from the snapshot at that
            // step.
            let snapshot = self.node_snapshot((!is_up).then_some(step), id)?;
            let (event, notes) = (event.to_owned(), record.notes().collect());
            snapshot.up.then_some(Handled {
                actor: snapshot.actor,
                handler,
                event,
                notes,
                sentence: record.narration.statement.text(),
            })
        })
    }
}

/// Returns the handler that a step ran and the name of its input.
fn handler(record: &PlainRecord) -> Option<(&'static str, &str)> {
    let refused = matches!(record.outcomes[..], [PlainOutcome::Refused(_)]);
    match &record.event {
        PlainEvent::Boot(_) | PlainEvent::Command(Command::Restart(_) | Command::AddNode(_)) => Some(("boot", "")),
        PlainEvent::Deliver(_, kind) => Some(("on_message", kind)),
        PlainEvent::Timer(_, timer) => Some(("on_timer", timer)),
        PlainEvent::Command(Command::Request { op, .. }) if !refused => match op {
            Value::Object(op) => Some(("on_request", op.keys().next()?)),
            op => Some(("on_request", op.as_str()?)),
        },
        _ => None,
    }
}
