//! A figure's fields, as JSON from `packages/embed/fence/timing.js`. That script has validated their shape and parsed their times.

use serde_json::Value;

/// A range of simulated time, in µs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimeRange {
    pub from_us: u64,
    pub to_us: u64,
}

/// The fields that determine a figure's runs and their timing.
#[derive(Clone, Debug)]
pub struct FigureSpec {
    /// The time at which the figure begins, if the author gave one.
    pub start_us: Option<u64>,
    /// The time at which it pauses.
    pub until_us: Option<u64>,
    pub repeat: Option<TimeRange>,
    pub(super) system: Option<String>,
    pub(super) commands: Vec<PlacedCommand>,
    pub(super) actions: Vec<ActionSpec>,
}

/// A `[try.NAME]` table.
#[derive(Clone, Debug)]
pub(super) struct ActionSpec {
    pub name: String,
    /// `None` for an action that applies to the run as it is.
    pub start_us: Option<u64>,
    pub until_us: Option<u64>,
    pub commands: Vec<PlacedCommand>,
}

/// A command in the run format, whose time is optional.
#[derive(Clone, Debug)]
pub(super) struct PlacedCommand {
    /// The field in which the author wrote it, such as `do[1]`.
    pub place: String,
    pub command: Value,
}

impl FigureSpec {
    /// Reads the fields. All are optional.
    #[must_use]
    pub fn from_json(fields: &Value) -> Self {
        let range = fields["loop"]["from_us"].as_u64().zip(fields["loop"]["to_us"].as_u64());
        Self {
            start_us: fields["start_us"].as_u64(),
            until_us: fields["until_us"].as_u64(),
            repeat: range.map(|(from_us, to_us)| TimeRange { from_us, to_us }),
            system: fields["system"].as_str().map(str::to_owned),
            commands: placed(&fields["commands"], "do"),
            actions: items(&fields["actions"]).iter().map(ActionSpec::from_json).collect(),
        }
    }

    /// The latest time of the figure's own commands, in µs.
    #[must_use]
    pub fn last_command_us(&self) -> Option<u64> {
        self.commands.iter().filter_map(PlacedCommand::at_us).max()
    }
}

impl ActionSpec {
    fn from_json(fields: &Value) -> Self {
        let name = fields["name"].as_str().unwrap_or_default().to_owned();
        let commands = placed(&fields["commands"], &format!("try.{name}.do"));
        let first_us = commands.iter().filter_map(PlacedCommand::at_us).min();
        Self { name, start_us: fields["at_us"].as_u64().or(first_us), until_us: fields["until_us"].as_u64(), commands }
    }
}

impl PlacedCommand {
    pub fn at_us(&self) -> Option<u64> {
        self.command["at_us"].as_u64()
    }
}

fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

fn placed(commands: &Value, field: &str) -> Vec<PlacedCommand> {
    let place = |(index, command): (usize, &Value)| PlacedCommand {
        place: format!("{field}[{index}]"),
        command: command.clone(),
    };
    items(commands).iter().enumerate().map(place).collect()
}
