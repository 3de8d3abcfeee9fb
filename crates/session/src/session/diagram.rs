//! The queries and edits behind the space-time diagram: people's names, cut links, and changes to the past.

use lab::InputError;
use lab::commands::NamedCommand;
use lab::input::names::Names;
use serde_json::Value;
use sim::{Command, Stamped};
use view::Picture;
use view::lens::space_time::Outage;

use super::Session;
use super::cuts::Cuts;
use super::edits::insert_at;
use crate::moment::{Moment, moment};
use crate::run::Run;

/// A longer run is not replayed for each position of a dragged clock.
const PREVIEW_STEPS_MAX: u64 = 1_500;
/// The number of recent outages that a diagram shows.
const OUTAGES_MAX: usize = 64;

impl Session {
    /// The names on a diagram's lines. With `for_display`, they are the display names if this session uses them, or if
    /// the lab opens with the diagram.
    pub(crate) fn line_names(&self, for_display: bool) -> Names {
        if !for_display {
            self.names.clone()
        } else if !self.has_display_names && self.run.entry.info.opening.picture == Picture::SpaceTime {
            self.scene_names.with_defaults(self.unique_names()).first(self.names.len())
        } else {
            self.sentence_names.clone()
        }
    }

    /// Like [`Session::moment`], with these names in its texts and vectors. Message ids stay as commands need them.
    pub(crate) fn moment_with(&self, step: u64, names: &Names) -> Option<Moment> {
        let info = self.run.entry.info;
        Some(moment(self.core.look(step, names, info)?, &self.names, info, self.forgets()))
    }

    /// The latest periods in which links were cut, up to now.
    pub(crate) fn outages(&self) -> Vec<Outage> {
        let (commands, _) = self.core.course(self.core.position().branch, &self.names);
        let (mut cuts, mut outages) = (Cuts::new(self.names.len()), Vec::<Outage>::new());
        for Stamped { at_us, command, .. } in commands.iter().take(self.applied()) {
            if !cuts.apply(command) {
                continue;
            }
            let links = cuts.links();
            if outages.last().is_some_and(|last| last.until_us.is_none() && last.links == links) {
                continue;
            }
            if let Some(last) = outages.last_mut() {
                last.until_us.get_or_insert(*at_us);
            }
            if !links.is_empty() {
                outages.push(Outage { from_us: *at_us, until_us: None, links });
            }
            if outages.len() > OUTAGES_MAX {
                outages.remove(0);
            }
        }
        outages
    }

    /// Adds commands at an earlier time, as one edit. Later commands stay, and so does the present time.
    pub fn insert(&mut self, commands: &[NamedCommand], at_us: u64) -> Result<(), InputError> {
        let stamped = commands.iter().map(|command| Ok((Stamped::at(at_us, self.resolve(command)?), false)));
        let mut list = self.listed();
        insert_at(&mut list, stamped.collect::<Result<_, InputError>>()?, at_us);
        self.branch_with(list)
    }

    /// Replays the run so far with a live setting in force from its start, as one edit. `index` is the command that has set it.
    pub fn apply_from_start(&mut self, index: usize) -> Result<(), InputError> {
        let (commands, _) = self.core.course(self.core.position().branch, &self.names);
        let Some(command @ &Command::Set { key, .. }) = commands.get(index).map(|stamped| &stamped.command) else {
            return Err(InputError::new("", "that command changes no setting"));
        };

        let mut list = self.listed();
        list.retain(|(stamped, _)| !matches!(stamped.command, Command::Set { key: other, .. } if other == key));
        list.insert(0, (Stamped::at(0, command.clone()), false));
        self.branch_with(list)
    }

    /// Shifts a node's wall clock from the time when it was last set, or from the start, as one edit.
    pub fn shift_clock(&mut self, node: &str, by_us: i64) -> Result<(), InputError> {
        self.branch_with(self.commands_with_shifted_clock(node, by_us)?)
    }

    /// The session that [`Session::shift_clock`] would lead to, or `None` if the run is too long to replay at once.
    #[must_use]
    pub fn with_shifted_clock(&self, node: &str, by_us: i64) -> Option<Self> {
        if self.step_count() > PREVIEW_STEPS_MAX {
            return None;
        }
        let list = self.commands_with_shifted_clock(node, by_us).ok()?;
        let commands = list.into_iter().filter(|(_, muted)| !muted).map(|(stamped, _)| stamped).collect();
        let mut session = Run { commands, end: None, ..self.run() }.open().ok()?;
        session.seek(self.time_us());
        Some(session)
    }

    fn commands_with_shifted_clock(&self, node: &str, by_us: i64) -> Result<Vec<(Stamped<Value>, bool)>, InputError> {
        let (node, mut list) = (self.names.find(node)?, self.listed());
        let mut from_us = 0;
        for (stamped, _) in list.iter_mut().rev().filter(|(stamped, muted)| !muted && stamped.at_us <= self.time_us()) {
            match &mut stamped.command {
                Command::Clock { node: other, offset_us, .. } if *other == node => {
                    *offset_us = offset_us.saturating_add(by_us);
                    return Ok(list);
                }
                Command::AddNode(added) if *added == node => from_us = stamped.at_us,
                _ => {}
            }
        }
        insert_at(
            &mut list,
            vec![(Stamped::at(from_us, Command::Clock { node, offset_us: by_us, drift_ppm: 0 }), false)],
            from_us,
        );
        Ok(list)
    }
}
