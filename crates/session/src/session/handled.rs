//! Which of a protocol's handlers ran last, for the lens that shows its source.

use serde_json::Value;
use sim::Command;

use super::Session;
use lab::plain::{PlainEvent, PlainOutcome, PlainRecord};

/// A step in which a node ran its algorithm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Handled {
    /// The kind of node; see [`sim::Protocol::actor`].
    pub actor: &'static str,
    /// The method of [`sim::Protocol`] that ran.
    pub handler: &'static str,
    /// The name of the message, timer or operation; empty for a boot.
    pub event: String,
    /// The names of the notes that the handler made.
    pub notes: Vec<&'static str>,
    /// The step in words.
    pub sentence: String,
}

impl Session {
    /// The newest of the last `steps` steps in which this node, or any node, ran a handler.
    #[must_use]
    pub fn last_handled(&self, node: Option<&str>, steps: usize) -> Option<Handled> {
        (1..=self.step_count()).rev().take(steps).find_map(|step| {
            let record = self.look(step)?;
            let id = record.node().filter(|&id| node.is_none_or(|node| node == self.names.of(id)))?;
            let (handler, event) = handler(&record)?;
            let is_up = self.core.net().is_up(id);
            // A crashed node has no state that says what it was.
            let inside = self.node_snapshot((!is_up).then_some(step), id)?;
            let (event, notes) = (event.to_owned(), record.notes().collect());
            inside.up.then_some(Handled { actor: inside.actor, handler, event, notes, sentence: record.telling.text })
        })
    }
}

/// The handler that a step ran, and the name of what it was given.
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
