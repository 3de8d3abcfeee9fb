//! Runs that carry a user's system.
//!
//! `Entry::read_system` names a system's machines, so that each command stays on its machine through an edit.

use lab::InputError;
use lab::input::unicode::position_by_name;
use sim::{Command, NodeId, Stamped};

use crate::Session;
use crate::run::{Run, checked_source};

impl Session {
    /// Names the edit that has turned the system of an earlier session into this one's.
    #[must_use]
    pub fn name_system_edit(&self, earlier: &view::lens::system::System) -> Option<String> {
        self.core().answer(earlier, self.names())?.downcast().ok().map(|sentence| *sentence)
    }
}

impl Run {
    /// Validates and sets the system, which replaces the variant's example. Set it before any commands, because it decides which
    /// nodes there are.
    pub fn set_system(&mut self, text: &str) -> Result<(), InputError> {
        let mut changed = Self { variant: &self.entry.info.variants[0], ..self.clone() };
        changed.settings.source = Some(checked_source(text, "system")?);
        changed.machine_names()?;
        *self = changed;
        Ok(())
    }

    /// Returns this run under another system. Commands, positions and custom names follow their machines by display name, or by position
    /// after a rename, and are dropped with them.
    pub fn with_system(&self, text: &str) -> Result<Self, InputError> {
        let mut run = Self { variant: self.variant, seed: self.seed, ..Self::of_entry(self.entry) };
        run.settings = self.settings.clone();
        run.set_system(text)?;
        let (before, after) = (self.machine_names()?, run.machine_names()?);
        let follow = |node: NodeId| {
            let name = before.get(node.index())?;
            // A component's only machine is also the first of several.
            let is_first = |one: &str, other: &str| one.strip_suffix(" 1") == Some(other);
            let same = position_by_name(&after, name, String::as_str);
            let index = same.or_else(|| after.iter().position(|other| is_first(other, name) || is_first(name, other)));
            let is_renamed = before.len() == after.len() && !before.contains(&after[node.index()]);
            index.map(|index| NodeId(index as u32)).or(is_renamed.then_some(node))
        };
        for stamped in &self.commands {
            let mut command = stamped.command.clone();
            if renumber(&mut command, &follow).is_some() {
                run.commands.push(Stamped::at(stamped.at_us, command));
            }
        }
        run.layout.extend(self.layout.iter().filter_map(|(&node, &position)| Some((follow(node)?, position))));
        let (ids_before, ids_after) = (self.names(), run.names());
        for (id, name) in self.custom_names.to_json(&ids_before).as_object().into_iter().flatten() {
            if let (Some(node), Some(name)) = (follow(ids_before.find(id)?), name.as_str()) {
                run.set_name(ids_after.of(node), name)?;
            }
        }
        Ok(run)
    }

    /// Validates the system, and returns the display names of its machines in the order of their ids.
    fn machine_names(&self) -> Result<Vec<String>, InputError> {
        let Some(read_system) = self.entry.read_system else {
            return Err(InputError::new("system", format!("{} takes no system; own-system does", self.entry.info.id)));
        };
        read_system(self.config()).map_err(|error| InputError::new("system", error.to_string()))
    }
}

/// Points a command at the same machines under their new ids. Returns `None` if it has no meaning in the new run.
#[warn(clippy::wildcard_enum_match_arm)]
fn renumber<Op>(command: &mut Command<Op>, follow: &dyn Fn(NodeId) -> Option<NodeId>) -> Option<()> {
    match command {
        // The edit has changed the messages and timers that these choose among.
        Command::Manual(_) => return None,
        Command::HealAll | Command::Set { .. } => {}
        Command::Request { node, .. }
        | Command::Crash(node)
        | Command::Restart(node)
        | Command::Pause(node)
        | Command::Resume(node)
        | Command::Clock { node, .. }
        | Command::Disk { node, .. }
        | Command::RemoveNode(node) => *node = follow(*node)?,
        Command::Cut { from, to, .. }
        | Command::Heal { from, to, .. }
        | Command::Link { from, to, .. }
        | Command::Hold { from, to, .. }
        | Command::Release { from, to, .. } => (*from, *to) = (follow(*from)?, follow(*to)?),
        Command::Partition(groups) => {
            for group in groups.iter_mut() {
                *group = group.iter().filter_map(|&node| follow(node)).collect();
            }
            groups.retain(|group| !group.is_empty());
            if groups.len() < 2 {
                return None;
            }
        }
        Command::Message { .. } | Command::AddNode(_) | Command::Move { .. } => return None,
        _ => unreachable!("clippy reports a command that is missing here"),
    }
    Some(())
}
