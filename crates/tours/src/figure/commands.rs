//! Adds a figure's commands to a run. They may call nodes by the names in the picture.

use lab::InputError;
use lab::commands::ops::{ArgInfo, ArgKind, OpInfo};
use lab::input::unicode::find_by_name;
use serde_json::Value;
use session::{Run, Session};

use super::spec::PlacedCommand;

/// The fields of a command that name nodes.
const NODE_FIELDS: [&str; 4] = ["node", "from", "to", "groups"];

/// Replaces display names with ids. An id always means itself. An unknown or ambiguous name stays, for the run to report.
pub(super) struct NodeNames {
    nodes: Vec<NamedNode>,
    ops: &'static [OpInfo],
}

struct NamedNode {
    id: String,
    name: String,
}

impl NodeNames {
    pub fn of(session: &Session) -> Self {
        let nodes = session.stage().nodes.into_iter().map(|node| NamedNode { id: node.id, name: node.identity.name });
        Self { nodes: nodes.collect(), ops: session.run_as_opened().entry.info.ops }
    }

    /// Returns a command with ids in place of names.
    pub fn resolve(&self, command: &Value) -> Value {
        let mut command = command.clone();
        for field in NODE_FIELDS {
            if let Some(value) = command.get_mut(field) {
                self.replace_names(value);
            }
        }
        for op in self.ops {
            if let Some(arguments) = command.get_mut("op").and_then(|written| written.get_mut(op.id)) {
                self.replace_in_arguments(arguments, op.args);
            }
        }
        command
    }

    /// A key or a text keeps its spelling, even if a node has that name.
    fn replace_in_arguments(&self, arguments: &mut Value, declared: &[ArgInfo]) {
        let values = match arguments {
            Value::Array(values) if declared.len() > 1 => values.as_mut_slice(),
            only => std::slice::from_mut(only),
        };
        for (value, argument) in values.iter_mut().zip(declared) {
            if matches!(argument.kind, ArgKind::Node(..) | ArgKind::Nodes(..)) {
                self.replace_names(value);
            }
        }
    }

    fn replace_names(&self, value: &mut Value) {
        match value {
            Value::Array(items) => {
                for item in items {
                    self.replace_names(item);
                }
            }
            Value::String(name) if let Some(id) = self.id_of(name) => id.clone_into(name),
            _ => {}
        }
    }

    fn id_of(&self, name: &str) -> Option<&str> {
        if name.is_empty() || self.nodes.iter().any(|node| node.id == name) {
            return None;
        }
        let found = find_by_name(&self.nodes, name, |node| &node.name)?;
        let is_unique = self.nodes.iter().filter(|node| node.name == found.name).count() == 1;
        is_unique.then_some(&found.id)
    }
}

/// Returns the run with more commands. Those without a time apply at `default_us`.
pub(super) fn with_commands(
    base: &Run,
    added: &[PlacedCommand],
    default_us: u64,
    names: &NodeNames,
) -> Result<Run, InputError> {
    let mut run = base.clone();
    if added.is_empty() {
        return Ok(run);
    }

    let json = base.to_json();
    let mut all: Vec<(Option<&str>, Value)> =
        json["commands"].as_array().into_iter().flatten().map(|command| (None, command.clone())).collect();
    for placed in added {
        let mut command = names.resolve(&placed.command);
        if let Value::Object(fields) = &mut command {
            fields.entry("at_us").or_insert(default_us.into());
        }
        all.push((Some(&placed.place), command));
    }
    // The sort is stable, so simultaneous commands keep their order.
    all.sort_by_key(|(_, command)| command["at_us"].as_u64());

    let (places, commands): (Vec<_>, Vec<_>) = all.into_iter().unzip();
    run.set_commands(&Value::Array(commands)).map_err(|error| at_authors_place(error, &places))?;
    Ok(run)
}

/// Replaces a command's position in the run with the field in which the author wrote it.
fn at_authors_place(mut error: InputError, places: &[Option<&str>]) -> InputError {
    for (position, place) in places.iter().enumerate() {
        if let Some(place) = place
            && let Some(rest) = error.place.strip_prefix(&format!("commands[{position}]"))
        {
            error.place = format!("{place}{rest}");
            break;
        }
    }
    error
}
