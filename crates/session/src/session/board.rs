//! Gestures on a scene's board, resolved into commands or a new run.

use lab::InputError;
use lab::cmd::{Reaction, Resolver};
use lab::commands::NamedCommand;

use super::Session;
use crate::run::Run;

/// The effect of a gesture on the board.
#[derive(Clone, Debug)]
pub enum BoardEffect {
    /// These commands apply now.
    Commands(Vec<NamedCommand>),
    /// This run replaces the current one.
    Restart(Box<Run>),
}

/// A move, with the text of the button that has made it.
pub(super) struct BoardPress {
    commands: Vec<sim::Stamped<serde_json::Value>>,
    text: String,
}

impl Session {
    /// The text of the board's button with this id, unless that is a mere sign.
    #[must_use]
    pub fn board_button_text(&self, id: u32) -> Option<String> {
        let parts = self.stage().scene?.board;
        let button = parts.into_iter().flat_map(|part| part.buttons).find(|button| button.press.id == id)?;
        button.text.contains(char::is_alphabetic).then(|| button.text.into_owned())
    }

    /// Notes that the button with this text has made the latest move, which then goes by that name.
    pub fn note_board_press(&mut self, text: String) {
        self.board_press = self.latest_move().map(|latest| BoardPress { commands: self.commands_of(&latest), text });
    }

    /// The text of the board's button that has given these commands.
    pub(crate) fn board_press_of(&self, commands: &[sim::Stamped<serde_json::Value>]) -> Option<&str> {
        self.board_press.as_ref().filter(|press| press.commands == commands).map(|press| press.text.as_str())
    }

    /// Returns the effect of the board's press or drag with this id, without applying it. `value` is a drag's new position.
    pub fn board_effect(&self, id: u32, value: u64) -> Result<BoardEffect, InputError> {
        let resolver = Resolver::new(self.run.entry.info.params, &self.names);
        match self.core.act(id, value, &self.names) {
            Reaction::Commands(commands) => {
                let named: Result<_, _> = commands.iter().map(|command| command.named(&resolver)).collect();
                named.map(BoardEffect::Commands)
            }
            Reaction::Restart(commands) => Ok(BoardEffect::Restart(Box::new(self.run().restarted_with(commands)?))),
        }
    }
}
