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

impl Session {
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
