//! The editable command list: each command can be muted, moved in time or removed. Like any change to the past, an edit
//! creates a branch, and undo reverts it. This module also saves and restores branches as JSON.

use serde_json::{Value, json};
use sim::{BranchId, Command, MessageAct, Stamped};
use view::timeline::MarkKind;

use super::Session;
use crate::catalog::Catalog;
use crate::run::Run;
use lab::InputError;
use lab::commands::distance::CommandRole;
use lab::commands::{self, ADDED_MAX, COMMANDS_MAX, TIME_US_MAX};
use lab::input::json::{Fields, kind_of};
use lab::narration::record::{PlainEvent, PlainRecord};
use lab::runtime::state::branch_name;

/// The step budget for replaying saved branches to their explored times.
const RESTORE_STEPS_MAX: u32 = 60_000;

/// A row in the current branch's command list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedCommand {
    /// The command's time, in µs.
    pub at_us: u64,
    /// A short description: `cut n3 off`.
    pub text: String,
    /// The kind of timeline mark.
    pub kind: MarkKind,
    /// Whether the command is listed but has no effect.
    pub muted: bool,
}

/// An edit to the command list. Indices refer to [`Session::commands`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edit {
    /// Mutes or unmutes a command.
    Mute(usize),
    /// Moves a command to another time, in µs.
    Move(usize, u64),
    /// Moves all unmuted commands at the first time to the second, in µs.
    MoveAll(u64, u64),
    /// Removes a command.
    Remove(usize),
}

/// Inserts commands at `at_us`, after any that already have that time.
pub(super) fn insert_at(list: &mut Vec<(Stamped<Value>, bool)>, mut moved: Vec<(Stamped<Value>, bool)>, at_us: u64) {
    let at_us = at_us.min(TIME_US_MAX);
    for (stamped, _) in &mut moved {
        (stamped.at_us, stamped.after) = (at_us, 0);
    }
    let later = list.iter().position(|(other, _)| other.at_us > at_us).unwrap_or(list.len());
    list.splice(later..later, moved);
}

/// A branch created by an edit.
pub(super) struct EditedBranch {
    branch: BranchId,
    /// The branch that was edited.
    before: BranchId,
    /// The times of the unmuted commands after the edit, in µs.
    pub times_us: Vec<u64>,
    /// The positions of those that it added or changed.
    pub added: Vec<usize>,
    /// Whether it kept all earlier commands as they were.
    pub is_addition: bool,
    /// The number of hints that the guide had reached before it.
    pub hints_before: usize,
    muted: Vec<Stamped<Value>>,
}

/// The positions of the commands in `after` that `before` lacks. Both are in time order.
fn added_commands(before: &[Stamped<Value>], after: &[Stamped<Value>]) -> Vec<usize> {
    let mut is_matched = vec![false; before.len()];
    let mut added = Vec::new();
    for (index, stamped) in after.iter().enumerate() {
        let first = before.partition_point(|other| other.at_us < stamped.at_us);
        let mut instant = (first..before.len()).take_while(|&other| before[other].at_us == stamped.at_us);
        match instant.find(|&other| !is_matched[other] && before[other].command == stamped.command) {
            Some(other) => is_matched[other] = true,
            None => added.push(index),
        }
    }
    added
}

impl Session {
    /// Returns the current branch's applied and scheduled commands, in time order.
    #[must_use]
    pub fn commands(&self) -> Vec<ListedCommand> {
        let mut roles = self.core.command_roles().into_iter();
        let line = |(stamped, muted): (Stamped<Value>, bool)| {
            let words = self.words(&stamped.command);
            let is_implied = !muted && roles.next().is_some_and(CommandRole::is_implied);
            let kind = if is_implied { MarkKind::Request } else { words.kind };
            ListedCommand { at_us: stamped.at_us, text: self.renames.text(&words.action()), kind, muted }
        };
        self.listed().into_iter().map(line).collect()
    }

    /// Applies an edit in a new branch, keeping the current time.
    ///
    /// # Errors
    ///
    /// If the command does not exist or the result is invalid, for example because it refers to a machine that is never
    /// added. The run is then unchanged.
    pub fn edit(&mut self, edit: Edit) -> Result<(), InputError> {
        self.check_capacity(0)?;
        let mut list = self.listed();
        let exists = match edit {
            Edit::Mute(index) | Edit::Move(index, _) | Edit::Remove(index) => index < list.len(),
            Edit::MoveAll(from_us, _) => list.iter().any(|(stamped, muted)| stamped.at_us == from_us && !muted),
        };
        if !exists {
            return Err(InputError::new("", "there is no such command"));
        }
        match edit {
            Edit::Mute(index) => list[index].1 = !list[index].1,
            Edit::Move(index, at_us) => {
                let moved = list.remove(index);
                insert_at(&mut list, vec![moved], at_us);
            }
            Edit::MoveAll(from_us, at_us) => {
                let (moved, rest) = list.into_iter().partition(|(stamped, muted)| stamped.at_us == from_us && !muted);
                list = rest;
                insert_at(&mut list, moved, at_us);
            }
            Edit::Remove(index) => drop(list.remove(index)),
        }
        self.branch_with(list)
    }

    /// Starts a branch in which the message that a step received is dropped just before it arrives. All other commands stay,
    /// and so does the present time.
    ///
    /// # Errors
    ///
    /// When the step received no message, or the run has no room for another command.
    pub fn drop_received(&mut self, step: u64) -> Result<(), InputError> {
        let Some(PlainRecord { event: PlainEvent::Deliver(id, kind), time_us: at_us, .. }) = self.look(step) else {
            return Err(InputError::new("step", format!("no message arrives at step {step}")));
        };
        self.check_capacity(1)?;
        let now_us = self.time_us();
        self.seek_step(step - 1);
        let (index, after) = (self.applied(), self.core.net().events_at(at_us));
        self.seek(now_us);
        let (muted, mut list): (Vec<_>, Vec<_>) = self.listed().into_iter().partition(|(_, muted)| *muted);
        // Later commands at that instant have one fewer event to wait for.
        for (later, _) in list.iter_mut().skip(index).take_while(|(later, _)| later.at_us == at_us) {
            later.after = later.after.saturating_sub(1).max(after);
        }
        list.insert(index, (Stamped { at_us, after, command: Command::Message { id, act: MessageAct::Drop } }, false));
        list.extend(muted);
        self.kinds.insert(id, kind);
        self.branch_with(list)
    }

    /// Starts a branch with these commands, some of them muted, as an edit that can be undone.
    pub(super) fn branch_with(&mut self, list: Vec<(Stamped<Value>, bool)>) -> Result<(), InputError> {
        let (muted, left): (Vec<_>, Vec<_>) = list.into_iter().partition(|(_, muted)| *muted);
        let [muted, left] = [muted, left].map(|list| list.into_iter().map(|(stamped, _)| stamped).collect::<Vec<_>>());
        let before = self.core.position().branch;
        let hints_before = self.goal().done.len();
        self.revise(left, self.time_us())?;
        self.record_edit(before, hints_before, muted);
        Ok(())
    }

    /// Runs a change that starts a branch, so that one undo reverts all of it.
    pub fn as_one_edit<T>(&mut self, change: impl FnOnce(&mut Self) -> T) -> T {
        let before = self.core.position().branch;
        let hints_before = self.goal().done.len();
        let result = change(self);
        if self.core.position().branch != before {
            let muted = self.listed().into_iter().filter(|(_, muted)| *muted).map(|(stamped, _)| stamped).collect();
            self.record_edit(before, hints_before, muted);
        }
        result
    }

    /// Records that the current branch is an edit of `before`.
    fn record_edit(&mut self, before: BranchId, hints_before: usize, muted: Vec<Stamped<Value>>) {
        let branch = self.core.position().branch;
        let names = self.names.with_added(ADDED_MAX);
        let [old, new] = [before, branch].map(|branch| self.core.course(branch, &names).0);

        let added = added_commands(&old, &new);
        let is_addition = old.len() + added.len() == new.len();
        let times_us = self.command_times_us();
        self.edits.push(EditedBranch { branch, before, times_us, added, is_addition, hints_before, muted });
    }

    /// Whether there is anything to undo.
    #[must_use]
    pub fn can_undo(&self) -> bool {
        !self.run.is_recording() && (self.applied() > 0 || self.newest_edit().is_some())
    }

    /// Undoes the edit that created the current branch, unless commands were added since.
    pub(super) fn undo_edit(&mut self) {
        let Some(before) = self.newest_edit().map(|edited| edited.before) else { return };
        self.edits.pop();
        self.core.spans().switch(before.0);
        self.core.switch(before);
        self.sync_spans();
    }

    /// The edit that created the current branch, unless commands were added since.
    pub(super) fn newest_edit(&self) -> Option<&EditedBranch> {
        let count = self.core.command_times_us().len();
        let here = self.core.position().branch;
        self.edits.last().filter(|edited| edited.branch == here && edited.times_us.len() == count)
    }

    /// The edit that created the current branch.
    pub(super) fn edit_of_branch(&self) -> Option<&EditedBranch> {
        let here = self.core.position().branch;
        self.edits.iter().rfind(|edited| edited.branch == here)
    }

    /// Returns this branch's commands, each with its muted flag.
    pub(super) fn listed(&self) -> Vec<(Stamped<Value>, bool)> {
        let mut here = self.core.position().branch;
        let (commands, _) = self.core.course(here, &self.names);
        let mut listed: Vec<_> = commands.into_iter().map(|stamped| (stamped, false)).collect();
        // A branch inherits the muted commands of its nearest edited ancestor.
        let branches = self.core.branches();
        let muted = loop {
            if let Some(edited) = self.edits.iter().find(|edited| edited.branch == here) {
                break &*edited.muted;
            }
            match branches.get(here.0 as usize) {
                Some((_, Some(parent), _)) => here = *parent,
                _ => break &[],
            }
        };
        listed.extend(muted.iter().map(|stamped| (stamped.clone(), true)));
        listed.sort_by_key(|(stamped, _)| stamped.at_us);
        listed
    }

    /// Starts a branch with these commands in place of the current ones and seeks to the current time. It forks at the
    /// first difference, or at `fork_us` if there is none.
    fn revise(&mut self, commands: Vec<Stamped<Value>>, fork_us: u64) -> Result<(), InputError> {
        let now_us = self.time_us();
        // Validate them like a file's commands, so that the run can be shared and reopened.
        let mut run = Run { commands, ..self.run() };
        let data = run.to_json();
        run.set_commands(&data["commands"])?;
        let (here, _) = self.core.course(self.core.position().branch, &self.names);
        let common_prefix = here.iter().zip(&run.commands).take_while(|(one, other)| one == other).count();
        let differ = [here.get(common_prefix), run.commands.get(common_prefix)].into_iter().flatten();
        let fork_us = differ.map(|stamped| stamped.at_us).min().unwrap_or(fork_us);
        let more =
            (self.initial + commands::added(&run.commands, self.initial) as usize).saturating_sub(self.names.len());
        self.add_names(more);
        let info = self.run.entry.info;
        self.core.revise(&run.commands, fork_us, &self.names.with_added(ADDED_MAX), info)?;
        self.core.spans().fork(self.step_count(), self.time_us());
        self.core.seek(now_us);
        self.sync_spans();
        Ok(())
    }

    /// Serializes the branches and the current position, so that the session can be restored.
    #[must_use]
    pub fn to_kept(&self) -> Value {
        let branches = self.core.branches();
        let run = |branch: BranchId| {
            let (commands, explored_us) = self.core.course(branch, &self.names.with_added(ADDED_MAX));
            (Run { commands, end: None, ..self.run() }.to_json(), explored_us)
        };
        let kept = branches.iter().map(|(id, parent, at_us)| {
            let (mut run, explored_us) = run(*id);
            json!({
                "parent": parent.map(|parent| parent.0),
                "at_us": at_us,
                "explored_us": explored_us,
                "commands": run["commands"].take(),
            })
        });
        let kept: Vec<Value> = kept.collect();
        let shown = self.core.position().branch.0;
        json!({"run": run(BranchId(0)).0, "branches": kept, "shown": shown, "time_us": self.time_us()})
    }

    /// Like [`Session::to_kept`], with the current branch as the only one.
    #[must_use]
    pub fn current_branch_to_kept(&self) -> Value {
        let (commands, explored_us) = self.core.course(self.core.position().branch, &self.names.with_added(ADDED_MAX));
        let run = Run { commands, end: None, ..self.run() }.to_json();
        // The first branch takes its commands from the run.
        json!({"run": run, "branches": [{"explored_us": explored_us, "commands": []}], "time_us": self.time_us()})
    }

    /// Restores a session saved by [`Session::to_kept`].
    ///
    /// # Errors
    ///
    /// If the data is invalid or the lab's code is not loaded.
    pub fn of_kept(catalog: &Catalog, kept: &Value) -> Result<Self, InputError> {
        let mut fields = Fields::of(kept, "a saved run")?;
        let run = Run::from_json(catalog, fields.need("run")?).map_err(|error| error.within("run"))?;
        let branches = fields.need("branches")?;
        let Value::Array(branches) = branches else {
            return Err(InputError::expected("branches", "a list", kind_of(branches)));
        };
        let shown = fields.whole("shown", u64::MAX)?.unwrap_or(0);
        let time_us = fields.whole("time_us", TIME_US_MAX)?.unwrap_or(0);
        fields.finish()?;
        let mut session = run.open()?;
        let mut steps = RESTORE_STEPS_MAX;
        for (index, branch) in branches.iter().enumerate() {
            session
                .restore_branch(index, branch, &mut steps)
                .map_err(|error| error.within(&format!("branches[{index}]")))?;
        }
        session.set_branch(&branch_name(u32::try_from(shown).unwrap_or(u32::MAX)))?;
        session.seek(time_us);
        Ok(session)
    }

    fn restore_branch(&mut self, index: usize, branch: &Value, steps: &mut u32) -> Result<(), InputError> {
        let mut fields = Fields::of(branch, "a branch")?;
        let parent = fields.get("parent").unwrap_or(&Value::Null);
        let at_us = fields.whole("at_us", TIME_US_MAX)?.unwrap_or(0);
        let explored_us = fields.whole("explored_us", TIME_US_MAX)?.unwrap_or(0);
        let commands = fields.need("commands")?;
        fields.finish()?;
        if index > 0 {
            let number = parent.as_u64().and_then(|number| u32::try_from(number).ok());
            let parent =
                number.ok_or_else(|| InputError::expected("parent", "the number of an earlier branch", parent))?;
            self.seek(0);
            self.set_branch(&branch_name(parent))?;
            let mut run = self.run();
            run.set_commands(commands)?;
            self.revise(run.commands, at_us)?;
        }
        let before = self.step_count();
        self.advance(explored_us, *steps);
        *steps -= u32::try_from(self.step_count() - before).unwrap_or(0).min(*steps);
        Ok(())
    }

    /// Returns a branch's run without a recorded end, or `None` if the branch does not exist.
    #[must_use]
    pub fn run_of_branch(&self, id: &str) -> Option<Run> {
        let known = self.core.branches().into_iter().find(|(branch, ..)| branch_name(branch.0) == id)?;
        let (commands, _) = self.core.course(known.0, &self.names.with_added(ADDED_MAX));
        debug_assert!(commands.len() <= COMMANDS_MAX, "a branch has too many commands");
        Some(Run { commands, end: None, ..self.run() })
    }
}
