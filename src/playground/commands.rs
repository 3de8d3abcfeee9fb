//! What changes the run: commands, undo, branches, and runs that follow from this one.

use lab::InputError;
use lab::command::NamedCommand;
use lab::params::distance_on_us;
use serde_json::Value;
use session::{Contrast, Edit, Run, Session};

use super::Playground;
use super::publish::{notes_since, tell_notes};
use crate::platform::runtime;

impl Playground {
    /// Executes a command now. An error is shown as a notice.
    pub fn execute(self, command: &NamedCommand) {
        if let Err(error) = self.acting().change(&|session| session.execute(command)) {
            self.report(error.to_string());
        }
    }

    /// Executes several commands at this moment, as one step for *Undo*. One that fails does not stop the others.
    pub fn execute_all(self, commands: &[NamedCommand]) {
        if let Err(error) = self.acting().change(&|session| session.execute_all(commands)) {
            self.acting().publish();
            self.report(error.to_string());
        }
    }

    /// Whether a command is valid and would change anything now. Tracks the run.
    pub fn has_effect(self, command: &NamedCommand) -> bool {
        self.revision.track();
        self.read(|session| session.has_effect(command))
    }

    /// Executes a command in JSON, as scripts and pane data supply it.
    pub fn apply(self, command: &Value) -> Result<(), InputError> {
        self.acting().change(&|session| session.apply(command))
    }

    /// Changes the session at the moment that is drawn, and publishes the result.
    pub(super) fn change(self, apply: &dyn Fn(&mut Session) -> Result<(), InputError>) -> Result<(), InputError> {
        let from = self.with_session(|session| session.step_count());
        self.settle();
        let applied = self.with_session(apply);
        let notes = self.with_session(|session| notes_since(session, from));
        if applied.is_ok() {
            self.publish();
            self.update_crash_link();
        }
        tell_notes(notes);
        applied
    }

    /// Pauses a node for so many µs.
    pub fn pause_for(self, node: &str, length_us: u64) {
        let this = self.acting();
        this.settle();
        if let Err(error) = this.with_session(|session| session.pause_for(node, length_us)) {
            return this.report(error.to_string());
        }
        this.publish();
        this.update_crash_link();
    }

    /// Makes distance count as latency, or not any more.
    pub fn count_distance(self, counts: bool) {
        self.settle();
        let distance_us = if counts { distance_on_us(self.lab.get_untracked().params) } else { 0 };
        match self.with_session(|session| session.set_distance(distance_us)) {
            Ok(()) => {
                self.publish();
                self.update_crash_link();
            }
            Err(error) => self.report(error.to_string()),
        }
    }

    /// Mutes, moves or removes a command, in a branch.
    pub fn edit(self, edit: Edit) {
        self.settle();
        match self.stop_and(|session| session.edit(edit)) {
            Ok(()) => self.update_crash_link(),
            Err(error) => self.report(error.to_string()),
        }
    }

    /// Takes the newest command or gesture back.
    pub fn undo(self) -> bool {
        let undone = self.with_session(|session| session.undo());
        if undone {
            self.log.set(Vec::new());
            self.player.update_value(|player| player.story.reset());
            self.publish();
            self.update_crash_link();
        }
        undone
    }

    /// Goes back to where the reader left the guide. Playback goes on if it was running.
    pub fn return_to_guide(self) {
        let was_playing = self.is_playing_freely();
        self.log.set(Vec::new());
        self.player.update_value(|player| player.story.reset());
        self.stop_and(Session::return_to_guide);
        self.update_crash_link();
        if was_playing {
            self.play();
        }
    }

    /// Shows another branch, at the present time.
    pub fn show_branch(self, id: &str) -> Result<(), InputError> {
        self.settle();
        let before = self.read(|session| session.branch());
        self.with_session(|session| session.set_branch(id))?;
        self.glimpse(None);
        // The one that stood beside it has come over; the other way round they are still two.
        if self.contrast.with_untracked(|now| now.as_ref().is_some_and(|now| now.branch() == Some(id))) {
            self.contrast.set(Some(Contrast::of_branch(&before)));
        }
        self.log.set(Vec::new());
        self.player.update_value(|player| player.story.reset());
        self.publish();
        self.update_crash_link();
        Ok(())
    }

    /// The same lab, variant and seed from the start, without any command.
    pub fn reset(self) {
        self.archive_if_changed();
        let mut run = self.with_session(|session| session.run());
        run.commands.clear();
        run.end = None;
        self.restart(&run);
    }

    /// The same lab with another seed.
    pub fn reseed(self) {
        self.archive();
        let mut run = self.with_session(|session| session.run());
        run.seed = runtime::fresh_seed().unwrap_or(run.seed + 1);
        run.commands.clear();
        run.end = None;
        self.restart(&run);
    }

    /// The same seed under another variant, from the start.
    pub fn choose_variant(self, id: &str) {
        let mut run = self.with_session(|session| session.run());
        match run.entry.info.variant(id) {
            Ok(variant) => {
                self.archive();
                run.variant = variant;
                run.settings.source = None;
                run.commands.clear();
                run.end = None;
                self.restart(&run);
            }
            Err(error) => self.report(error.to_string()),
        }
    }

    /// Opens a run of the same lab; it plays on if it did.
    pub(super) fn restart(self, run: &Run) {
        let playing = self.is_playing_freely();
        self.notices.clear();
        self.replace(run, None);
        if playing {
            self.play();
        }
    }
}
