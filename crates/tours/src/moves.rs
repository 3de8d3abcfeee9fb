//! Compares the reader's move in an explainer with the one that the step asks for.

use lab::commands;
use lab::input::sites::Sites;
use render::layout::gesture_hint::GestureHint;
use serde_json::Value;
use session::{Run, Session};
use sim::Command;

use crate::Attempt;

/// A command in the run format, without a time.
#[must_use]
pub fn command_to_json(command: &Command<Value>, run: &Run) -> Value {
    commands::write_command(command, &run.names(), run.entry.info.schema(), Value::clone)
}

impl Attempt {
    /// Whether the reader's commands amount to this action. A cut counts by its result, however the links were cut.
    pub(crate) fn is_done_by(&self, added: &[&Command<Value>], session: &Session) -> bool {
        match (&self.gesture, added.last()) {
            (Some(GestureHint::Cut(ids)), _) => is_cut_off(ids, session),
            (Some(GestureHint::Drag(from, to)), Some(last)) => {
                let request = command_to_json(last, &session.run());
                request["node"] == *from && mentions(&request["op"], to)
            }
            // The rest of the action follows by itself, so that the reader need not deliver every message.
            (Some(GestureHint::Message(_) | GestureHint::Timer(_)), Some(last)) => {
                self.commands.first().is_some_and(|planned| planned.command == **last)
            }
            (Some(GestureHint::Place(..)), _) => false,
            _ => self.commands.iter().all(|planned| added.contains(&&planned.command)),
        }
    }

    /// The sites after the drag that this action asks for, if it asks for one.
    pub(crate) fn placement(&self, run: &Run) -> Option<Sites> {
        let Some(GestureHint::Place(server, site)) = &self.gesture else { return None };
        let mut sites = run.sites().clone();
        sites.place(run.names().find(server).ok()?, *site);
        Some(sites)
    }

    /// Whether a session's sites have as many servers each as after that drag. It does not matter which server has moved.
    pub(crate) fn is_placed_in(&self, run: &Run, session: &Session) -> bool {
        let sizes = |sites: &Sites| sites.list().iter().map(|site| site.servers.len()).collect::<Vec<_>>();
        self.placement(run).is_some_and(|sites| sizes(&sites) == sizes(session.sites()))
    }

    /// The commands for a tap on another node: those that name the requested node, with the other in its place.
    pub(crate) fn redirected_to(&self, node: &str, run: &Run) -> Vec<Value> {
        let Some(GestureHint::Tap(requested)) = &self.gesture else { return Vec::new() };
        let commands = self.commands.iter().map(|planned| command_to_json(&planned.command, run));
        commands.filter(|command| mentions(command, requested)).map(|command| swap(command, requested, node)).collect()
    }
}

/// Whether the cut links are exactly those between these nodes and the other shown nodes. A link that is not drawn may stay.
fn is_cut_off(ids: &[String], session: &Session) -> bool {
    let stage = session.revealed_stage();
    let is_inside = |node: usize| ids.contains(&stage.nodes[node].id);
    let (across, within): (Vec<&view::Link>, Vec<_>) =
        stage.links.iter().partition(|link| is_inside(link.a) != is_inside(link.b));
    across.iter().any(|link| !link.up())
        && across.iter().all(|link| !link.up() || !stage.shows_link(link))
        && within.iter().all(|link| link.up())
}

fn mentions(value: &Value, id: &str) -> bool {
    match value {
        Value::Array(items) => items.iter().any(|item| mentions(item, id)),
        Value::Object(fields) => fields.values().any(|field| mentions(field, id)),
        other => other == id,
    }
}

/// Exchanges two ids throughout a value.
fn swap(value: Value, a: &str, b: &str) -> Value {
    match value {
        Value::Array(items) => items.into_iter().map(|item| swap(item, a, b)).collect(),
        Value::Object(fields) => fields.into_iter().map(|(key, field)| (key, swap(field, a, b))).collect(),
        id if id == a => b.into(),
        id if id == b => a.into(),
        other => other,
    }
}
