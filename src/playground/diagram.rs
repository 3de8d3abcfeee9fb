//! Applies the gestures on a space-time diagram. Each is one step for *Undo*.

use lab::InputError;
use lab::command::NamedCommand;
use session::retime::retime;
use session::{BoardEffect, Session};

use super::Playground;

impl Playground {
    /// Moves the event of a step to another time, in a branch.
    pub fn retime(self, step: u64, at_us: u64) {
        self.edit_past(&|session| session.as_one_edit(|session| retime(session, step, at_us)));
    }

    /// Shifts a node's wall clock, and with it the timestamps since it was last set.
    pub fn shift_clock(self, node: &str, by_us: i64) {
        self.acting().edit_past(&|session| session.shift_clock(node, by_us));
    }

    /// Executes commands at an earlier time, or now if there is none.
    pub fn execute_at(self, commands: &[NamedCommand], at_us: Option<u64>) {
        match at_us {
            Some(at_us) => self.acting().edit_past(&|session| session.insert(commands, at_us)),
            None => self.execute_all(commands),
        }
    }

    /// Sends a message in a conversation. A paused run plays on briefly, so that the message gets under way.
    pub fn send_between(self, sender: u32, receiver: u32, at_us: Option<u64>) {
        match self.read(|session| session.board_effect(sender, receiver.into())) {
            Ok(BoardEffect::Commands(commands)) if at_us.is_some() => self.execute_at(&commands, at_us),
            _ => self.act_on_board(sender, receiver.into()),
        }
    }

    fn edit_past(self, edit: &dyn Fn(&mut Session) -> Result<(), InputError>) {
        let was_playing = self.is_playing_freely();
        self.settle();
        let result = self.stop_and(edit);
        self.update_crash_link();
        if was_playing {
            self.play();
        }
        if let Err(error) = result {
            self.report(error.to_string());
        }
    }
}
