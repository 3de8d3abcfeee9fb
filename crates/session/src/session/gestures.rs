//! Gestures that take several commands, and that one undo takes back.

use lab::InputError;
use lab::commands::{LinkRef, NamedCommand};
use lab::info::predicate::Predicate;
use sim::{BranchId, NodeId};
use view::layout::Position;

use super::Session;

/// The commands that one gesture added.
pub(super) struct Gesture {
    branch: BranchId,
    /// Their positions in the branch's commands.
    commands: std::ops::Range<usize>,
    /// The node that it moved on the stage, with its earlier position.
    moved: Option<(NodeId, Position)>,
}

impl Session {
    /// Executes commands now, as one step for [`Session::undo`]. One that fails does not stop the others.
    ///
    /// # Errors
    ///
    /// The error of the first command that fails. If the run has no room for all of them, none is executed.
    pub fn execute_all(&mut self, commands: &[NamedCommand]) -> Result<(), InputError> {
        self.check_capacity(commands.len())?;
        let (first, mut result) = (self.applied(), Ok(()));
        for command in commands {
            if !self.is_redundant_setting(command) {
                result = result.and(self.execute(command));
            }
        }
        self.record_gesture(first, None);
        result
    }

    /// Executes commands that are known to be valid, as one step for [`Session::undo`].
    pub(crate) fn execute_as_gesture(
        &mut self,
        commands: Vec<sim::Command<serde_json::Value>>,
    ) -> Result<(), InputError> {
        self.check_capacity(commands.len())?;
        let first = self.applied();
        commands.into_iter().try_for_each(|command| self.execute_alone(command))?;
        self.record_gesture(first, None);
        Ok(())
    }

    /// Whether a command repeats a setting's value, so that it would only clutter the timeline. A hint may still wait for it.
    fn is_redundant_setting(&self, command: &NamedCommand) -> bool {
        let NamedCommand::Set { key, .. } = command else { return false };
        self.run.entry.info.guide.hints.iter().all(|hint| hint.when != Predicate::Given(key))
            && self.resolve(command).is_ok_and(|command| !self.core.would_change(&command))
    }

    /// Moves a node to a position on another side of the partition. It cuts the node's links to the other sides and heals
    /// those to the new one, as one step for [`Session::undo`].
    ///
    /// # Errors
    ///
    /// If there is no such node or side, or the run has no room for the commands.
    pub fn move_to_side(&mut self, node: &str, side: usize, at: Position) -> Result<(), InputError> {
        let (id, mut sides) = (self.names.find(node)?, self.stage().side_ids());
        if side >= sides.len() {
            return Err(InputError::new("side", format!("the network has {} sides", sides.len())));
        }
        for members in &mut sides {
            members.retain(|member| member != node);
        }
        let joined = sides.remove(side);
        let mut commands = vec![NamedCommand::Partition(vec![vec![node.to_owned()], sides.concat()])];
        commands.extend(joined.iter().map(|member| NamedCommand::Heal(LinkRef::between(node, member))));
        commands.retain(|command| self.has_effect(command));
        self.check_capacity(commands.len() + 1)?;
        let (first, before) = (self.applied(), self.position(id));
        commands.iter().try_for_each(|command| self.execute(command))?;
        self.place(node, at)?;
        self.record_gesture(first, (at != before).then_some((id, before)));
        Ok(())
    }

    fn record_gesture(&mut self, first: usize, moved: Option<(NodeId, Position)>) {
        if self.applied() > first {
            self.gestures.push(Gesture { branch: self.core.position().branch, commands: first..self.applied(), moved });
        }
    }

    /// The positions of the latest command and of the others of its gesture.
    pub(super) fn last_gesture(&self) -> std::ops::Range<usize> {
        let applied = self.applied();
        let branch = self.core.position().branch;
        match self.gestures.iter().find(|it| it.branch == branch && it.commands.end == applied) {
            Some(gesture) => gesture.commands.clone(),
            // A drag is known by its commands, so it stays one step after a reload.
            None => applied.saturating_sub(self.implied_count() + 1)..applied,
        }
    }

    /// Undoes those commands.
    pub(super) fn undo_gesture(&mut self) {
        let commands = self.last_gesture();
        let branch = self.core.position().branch;
        let now_us = self.time_us();

        // An undo shifts the positions of later commands, so their gestures are forgotten too.
        let affected: Vec<Gesture> =
            self.gestures.extract_if(.., |it| it.branch == branch && it.commands.end >= commands.end).collect();
        let gesture = affected.into_iter().find(|it| it.commands == commands);
        if gesture.is_none() && commands.len() <= 1 {
            return self.undo_command();
        }

        // Each undo replays up to the present, so go back to the gesture first.
        let at_us = self.core.command_times_us()[commands.start];
        if at_us < now_us {
            self.seek(at_us);
        }
        for _ in commands {
            self.undo_command();
        }
        self.seek(now_us);
        self.layout.extend(gesture.and_then(|gesture| gesture.moved));
    }

    fn undo_command(&mut self) {
        if let Some(undone) = self.applied().checked_sub(1) {
            self.core.spans().undo(undone, self.core.command_times_us()[undone]);
        }
        self.core.undo();
        self.sync_spans();
    }
}
