//! Changes the run: commands, edits of the past, undo and branches.

use lab::InputError;
use lab::commands::{LinkRef, NamedCommand};
use lab::input::params::{ParamInfo, Setting, distance_on_us};
use serde_json::Value;
use session::{BoardEffect, Contrast, Edit, Session};

use super::Player;
use crate::caption::remark;
use crate::comparison::Side;
use crate::display::Selection;
use crate::event::Output;
use crate::stacks;

impl Player {
    /// Changes the session at the present moment. Playback continues.
    pub(super) fn change(
        &mut self,
        apply: impl FnOnce(&mut Session) -> Result<(), InputError>,
    ) -> Result<(), InputError> {
        let from_step = self.first.session.step_count();
        apply(&mut self.first.session)?;
        self.report_notes(from_step);
        self.on_run_changed();
        Ok(())
    }

    /// Changes the session's past. Playback continues unless it was brief.
    pub(super) fn edit_past(
        &mut self,
        edit: impl FnOnce(&mut Session) -> Result<(), InputError>,
    ) -> Result<(), InputError> {
        let was_playing = self.playback.is_playing_freely();
        self.halt();
        let result = edit(&mut self.first.session);
        self.on_run_changed();
        self.play_if(was_playing);
        result
    }

    pub(super) fn on_run_changed(&mut self) {
        // The same positions may now hold other commands.
        self.first.captions.answers.reset();
        self.first.captions.drop_remark();
        self.check_figure_run();
        self.refresh();
        self.outputs.push(Output::RunChanged);
    }

    pub(super) fn execute(&mut self, command: &NamedCommand) -> Result<(), InputError> {
        self.change(|session| session.execute(command))
    }

    /// Executes a command, on all replicas if it names a stack.
    pub(super) fn execute_on_stacks(&mut self, command: NamedCommand) -> Result<(), InputError> {
        match &stacks::expand(self.first.stage(), command)[..] {
            [command] if !self.first.session.is_by_hand() => self.execute(command),
            commands => self.execute_all(commands),
        }
    }

    pub(super) fn toggle_link(&mut self, side: Side, a: usize, b: usize) -> Result<(), InputError> {
        let stage = self.run(side).stage();
        let Some(link) = stage.links.iter().find(|link| (link.a, link.b) == (a, b)) else { return Ok(()) };
        // A single link is cut only by a stroke, and healed by itself.
        if let Some(&between) = stage.sites.link_between(a, b).filter(|between| between.is_cut || link.up()) {
            return self.toggle_site_link(between);
        }
        let command = if link.up() { NamedCommand::Cut } else { NamedCommand::Heal };
        let [from, to] = [a, b].map(|end| stage.nodes[end].id.clone());

        self.execute_on_stacks(command(LinkRef::between(&from, &to)))?;
        self.display.selected = Some(Selection::Link(from, to));
        Ok(())
    }

    pub(super) fn execute_all(&mut self, commands: &[NamedCommand]) -> Result<(), InputError> {
        // A lab's button may change a setting that needs a restart.
        if let [NamedCommand::Set { key, value }] = commands
            && let Some(param) = self.lab().params.iter().find(|param| param.key == *key && !param.live)
        {
            return self.restart_with(param, param.parse(value)?);
        }
        if self.first.session.is_by_hand() {
            return self.execute_by_hand(commands);
        }
        let from_step = self.first.session.step_count();
        let result = self.first.session.execute_all(commands);
        self.report_notes(from_step);
        self.on_run_changed();
        result
    }

    pub(super) fn count_distance(&mut self, counts: bool) -> Result<(), InputError> {
        let distance_us = if counts { distance_on_us(self.lab().params) } else { 0 };
        self.change(|session| session.set_distance(distance_us))
    }

    pub(super) fn change_setting(&mut self, param: &'static ParamInfo, setting: Setting) -> Result<(), InputError> {
        if !param.live {
            return self.restart_with(param, setting);
        }
        let value = match param.to_json(setting) {
            Value::String(text) => text,
            number => number.to_string(),
        };
        self.execute(&NamedCommand::Set { key: param.key, value })
    }

    fn restart_with(&mut self, param: &'static ParamInfo, setting: Setting) -> Result<(), InputError> {
        let named = self.first.session.name_setting(param, setting);
        let opened = self.first.session.run_as_opened();
        let before = opened.settings.get(opened.variant.overrides, param);
        let text = match opened.entry.info.setting_purpose(param.id()) {
            Some(purpose) => format!("{named} {}", purpose.text_for_change(before, setting)),
            None => named.clone(),
        };

        if let Some(run) = self.edited_ring_with(param, setting) {
            self.replay_as_move(&run, named)?;
            self.remark(remark::replayed(text));
        } else {
            let run = self.first.session.restarted_with(param, setting);
            self.restart_as_move(&run, self.is_changed(), named)?;
            self.remark(remark::restarted(text, &run));
        }
        Ok(())
    }

    /// Applies a gesture on the board, at an earlier time or else now. It stops at the first command that is refused.
    pub(super) fn act_on_board(&mut self, id: u32, value: u64, at_us: Option<u64>) -> Result<(), InputError> {
        match (self.first.session.board_effect(id, value)?, at_us) {
            (BoardEffect::Commands(commands), _) if commands.is_empty() => return Ok(()),
            (BoardEffect::Commands(commands), Some(at_us)) => return self.edit_past(|it| it.insert(&commands, at_us)),
            (BoardEffect::Commands(commands), None) => {
                let text = self.first.session.board_button_text(id);
                commands.iter().try_for_each(|command| self.execute(command))?;
                if let Some(text) = text {
                    self.first.session.note_board_press(text);
                }
            }
            (BoardEffect::Restart(run), _) => {
                let button = self.first.session.board_button_text(id);
                self.restart_as_move(&run, true, "You changed how the run starts.".to_owned())?;
                self.remark(remark::restarted_by_board(button.as_deref()));
            }
        }
        // The effect of a command usually takes a few steps to show.
        if !self.playback.is_playing_freely() && !self.first.session.is_by_hand() {
            self.playback.play_briefly();
        }
        Ok(())
    }

    pub(super) fn edit_command(&mut self, edit: Edit) -> Result<(), InputError> {
        self.halt();
        let commands = self.first.session.commands();
        self.edit_past(|session| session.edit(edit))?;

        // The other edits add a command, which gets an answer.
        match edit {
            Edit::Mute(index) if !commands[index].muted => {
                self.remark(remark::dropped_command("muted", &commands[index].text));
            }
            Edit::Remove(index) => self.remark(remark::dropped_command("removed", &commands[index].text)),
            Edit::Mute(_) | Edit::Move(..) | Edit::MoveAll(..) => {}
        }
        Ok(())
    }

    pub(super) fn undo(&mut self) {
        let Some(undone) = self.first.session.undo_move() else { return };
        self.first.story.invalidate();
        self.on_run_changed();
        self.remark(remark::undone(&undone));
    }

    pub(super) fn return_to_guide(&mut self) -> Result<(), InputError> {
        self.first.story.invalidate();
        self.edit_past(|session| {
            session.return_to_guide();
            Ok(())
        })
    }

    pub(super) fn show_branch(&mut self, id: &str) -> Result<(), InputError> {
        let previous = self.first.session.branch();
        self.first.session.set_branch(id)?;
        self.preview = None;
        // Showing the branch of the second run swaps the two.
        if self.comparison.as_ref().is_some_and(|comparison| comparison.contrast.branch() == Some(id)) {
            self.compare(Contrast::of_branch(&previous))?;
        }
        self.on_run_changed();
        Ok(())
    }
}
