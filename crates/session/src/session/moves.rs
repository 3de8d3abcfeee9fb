//! Finds the move that the reader made most recently, and undoes it.
//!
//! That move need not have the latest commands. An edit may put it before older ones, a restart schedules the older faults
//! again, and a timed pause schedules its end.

use std::ops::Range;

use lab::runtime::erased::Fork;
use serde_json::Value;
use sim::{Command, Stamped};

use super::Session;
use crate::Run;

/// The commands that a run has applied at one instant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LatestMove {
    /// Their positions in the branch's commands.
    pub commands: Range<usize>,
    pub time_us: u64,
    /// The step of the first of them.
    pub step: u64,
    /// Whether it was made since the run was opened.
    pub is_own: bool,
    /// The positions of its commands at later instants, such as the delivery that ends a delay.
    pub later_commands: Vec<usize>,
    /// The position after the older commands that follow it in time. Its twin has those too.
    pub older_end: usize,
    /// If an edit of the past has made it, the number of hints that the guide had reached before.
    pub hints_before_edit: Option<usize>,
}

/// The change that an undo has taken back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Undone {
    /// A move whose commands are gone, with the sentence that names it.
    Move(String),
    /// An edit that had changed or removed commands.
    Edit,
}

impl Session {
    /// Returns the reader's most recent move up to now, or else the commands of the latest instant that has any.
    #[must_use]
    pub fn latest_move(&self) -> Option<LatestMove> {
        let times_us = self.command_times_us();
        let last = self.applied().checked_sub(1)?;
        let last_instant = instant_of(&times_us[..=last], last);

        // By hand, every step is told, whoever has made it.
        if self.is_by_hand() {
            let is_own = self.is_new(&times_us, last, &self.opened_times_us());
            return Some(LatestMove { is_own, ..self.move_of(last_instant)? });
        }

        self.move_since_edit(&times_us)
            .or_else(|| self.newest_since(&times_us, &self.opened_times_us()))
            .or_else(|| Some(LatestMove { is_own: false, ..self.move_of(last_instant)? }))
    }

    /// The older fault that has just been applied after the reader's move, because a restart has scheduled it again.
    #[must_use]
    pub fn repeated_fault(&self, latest: &LatestMove) -> Option<LatestMove> {
        let applied = self.applied();
        if !latest.is_own || latest.hints_before_edit.is_some() || latest.commands.end >= applied {
            return None;
        }
        let repeated = self.move_of(instant_of(&self.command_times_us()[..applied], applied - 1))?;
        let is_fault = |stamped: &Stamped<Value>| {
            matches!(
                stamped.command,
                Command::Crash(_) | Command::Pause(_) | Command::Cut { .. } | Command::Partition(_)
            )
        };
        self.commands_of(&repeated).iter().any(is_fault).then_some(repeated)
    }

    /// Whether the reader has edited this branch or added a command to it since the run was opened.
    #[must_use]
    pub fn has_own_move(&self) -> bool {
        let times_us = self.command_times_us();
        let opened_us = self.opened_times_us();
        self.edit_of_branch().is_some() || (0..times_us.len()).any(|index| self.is_new(&times_us, index, &opened_us))
    }

    /// Whether the reader has rewound to before one of their moves.
    #[must_use]
    pub fn has_move_ahead(&self) -> bool {
        let times_us = self.command_times_us();
        let opened_us = self.opened_times_us();
        let reached = times_us.partition_point(|&at_us| at_us <= self.explored_us());
        (self.applied()..reached).any(|index| self.is_new(&times_us, index, &opened_us))
    }

    /// Undoes the latest edit, gesture or command. Returns false if there is none.
    pub fn undo(&mut self) -> bool {
        self.undo_move().is_some()
    }

    /// Like [`Session::undo`], but says what is undone.
    pub fn undo_move(&mut self) -> Option<Undone> {
        if !self.can_undo() {
            return None;
        }

        let latest = self.latest_move();
        let undone = if let Some(edit) = self.newest_edit() {
            let added = latest.filter(|latest| edit.is_addition && latest.hints_before_edit.is_some());
            let undone = added.map_or(Undone::Edit, |latest| Undone::Move(self.name_move(&latest)));
            self.undo_edit();
            undone
        } else {
            // Older commands that come after the move stay.
            let now_us = self.time_us();
            let earlier = latest.filter(|latest| latest.commands.end < self.applied());
            if let Some(latest) = &earlier {
                self.seek(latest.time_us);
            }

            let sentence = self.move_of(self.last_gesture()).map(|gesture| self.name_move(&gesture));
            self.undo_gesture();
            if earlier.is_some() {
                self.seek(now_us);
            }
            sentence.map_or(Undone::Edit, Undone::Move)
        };

        self.forget_unused_kinds();
        self.forget_undone_pauses();
        Some(undone)
    }

    fn forget_undone_pauses(&mut self) {
        // Another branch may still have the pause.
        if self.core.branches().len() == 1 {
            let times_us = self.command_times_us();
            self.timed_pauses_us.retain(|pause_us| times_us.binary_search(&pause_us.end).is_ok());
        }
    }

    /// Copies the run from before a move. The copy lacks that move and newer ones, and has all older commands.
    pub(crate) fn copy_without(&self, latest: &LatestMove) -> Fork {
        let start = latest.commands.start;
        if latest.older_end > latest.commands.end {
            let mut run = Run { end: None, ..self.run() };
            let is_kept = |index: &usize| !latest.commands.contains(index) && !latest.later_commands.contains(index);
            run.commands = (0..latest.older_end).filter(is_kept).map(|index| run.commands[index].clone()).collect();

            // A keyframe can only go on with a prefix of its branch's commands, so this copy starts at time 0.
            if let Ok(twin) = run.open() {
                return twin.core.copy_before(0, run.commands.len());
            }
        }
        self.core.copy_before(start, start)
    }

    /// The newest move since the edit that created this branch, or else the commands that the edit added.
    fn move_since_edit(&self, times_us: &[u64]) -> Option<LatestMove> {
        let edit = self.edit_of_branch()?;
        if let Some(latest) = self.newest_since(times_us, &edit.times_us) {
            return Some(latest);
        }

        let &first = edit.added.first()?;
        let is_in_instant = |&(expected, index): &(usize, &usize)| {
            *index == expected && edit.times_us[expected] == edit.times_us[first]
        };
        let count = (first..).zip(&edit.added).take_while(is_in_instant).count();
        let end = first + count;
        if end > self.applied() || times_us[..end] != edit.times_us[..end] {
            return None;
        }

        Some(LatestMove {
            later_commands: edit.added[count..].to_vec(),
            older_end: self.older_end(times_us, end, &edit.times_us),
            hints_before_edit: Some(edit.hints_before),
            ..self.move_of(first..end)?
        })
    }

    /// The latest instant up to now with a command that is not among the older ones at `older_us`.
    fn newest_since(&self, times_us: &[u64], older_us: &[u64]) -> Option<LatestMove> {
        let applied = self.applied();
        let last = (0..applied).rfind(|&index| self.is_new(times_us, index, older_us))?;
        let older_end = self.older_end(times_us, last + 1, older_us);
        Some(LatestMove { older_end, ..self.move_of(instant_of(&times_us[..applied], last))? })
    }

    /// The position of the first new command from `start` on, or else the number of commands.
    fn older_end(&self, times_us: &[u64], start: usize, older_us: &[u64]) -> usize {
        (start..times_us.len()).find(|&index| self.is_new(times_us, index, older_us)).unwrap_or(times_us.len())
    }

    /// Whether a command was given after those at `older_us`. The end of a timed pause is as old as that pause.
    fn is_new(&self, times_us: &[u64], index: usize, older_us: &[u64]) -> bool {
        let time_us = times_us[index];
        let position = index - times_us.partition_point(|&at_us| at_us < time_us);
        let older_count =
            older_us.partition_point(|&at_us| at_us <= time_us) - older_us.partition_point(|&at_us| at_us < time_us);

        let previous_us = index.checked_sub(1).map_or(0, |previous| times_us[previous]);
        let is_overtaken =
            |pause_us: &Range<u64>| pause_us.end == time_us && pause_us.start < previous_us && previous_us < time_us;
        position >= older_count && !self.timed_pauses_us.iter().any(is_overtaken)
    }

    fn opened_times_us(&self) -> Vec<u64> {
        self.run.commands.iter().map(|stamped| stamped.at_us).collect()
    }

    /// The reader's move that consists of these applied commands, with no older ones after it.
    fn move_of(&self, commands: Range<usize>) -> Option<LatestMove> {
        Some(LatestMove {
            time_us: *self.command_times_us().get(commands.start)?,
            step: *self.command_steps().get(commands.start)?,
            is_own: true,
            later_commands: Vec::new(),
            older_end: commands.end,
            hints_before_edit: None,
            commands,
        })
    }
}

/// The positions of the commands that have the same time as the one at `index`.
fn instant_of(times_us: &[u64], index: usize) -> Range<usize> {
    let time_us = times_us[index];
    times_us.partition_point(|&at_us| at_us < time_us)..times_us.partition_point(|&at_us| at_us <= time_us)
}
