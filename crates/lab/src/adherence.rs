//! Tracks whether the reader follows the guide. Its steps are true only while they do.

use check::verdict::At;
use sim::{Command, ParamKey};

use crate::cast::Cast;
use crate::cmd::{ErasedOp, Resolver};
use crate::command;
use crate::hints::{Action, Progress};
use crate::info::LabInfo;
use crate::names::Names;

/// The commands that one step of the guide asks for.
#[derive(Clone, Copy)]
struct Step {
    /// The number of steps before it.
    index: usize,
    actions: &'static [Action],
    allows: &'static [&'static str],
    cast: Cast,
    /// The number of machines before its commands.
    machines: usize,
}

impl Step {
    fn allows(&self, command: &Command<ErasedOp>) -> bool {
        self.allows.iter().any(|&name| match command {
            _ if command::word(command) == name => true,
            Command::Request { op, .. } => op.id == name,
            Command::Set { key, .. } => *key == ParamKey::of(name),
            _ => false,
        })
    }

    /// The button that gives a command.
    fn button_for(&self, command: &Command<ErasedOp>, info: &LabInfo, names: &Names) -> Option<&'static Action> {
        let resolver = Resolver { params: info.params, names: &names.first(self.machines), cast: self.cast };
        self.actions.iter().find(|action| {
            (action.commands)().iter().any(|it| it.resolve_nodes(&resolver).is_ok_and(|it| it == *command))
        })
    }
}

/// The commands that the guide did not ask for, as steps of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Departure {
    /// The command with which the reader left the guide.
    pub first_step: u64,
    /// The latest command since.
    pub latest_step: u64,
}

/// The reader's commands, compared with the guide.
#[derive(Clone, Default)]
pub(crate) struct Adherence {
    pub(crate) departure: Option<Departure>,
    /// The button that was pressed last, with the index of its step.
    pressed: Option<(usize, &'static Action)>,
    /// The step that asked for the latest command, and the time of that command in µs.
    latest: Option<(Step, u64)>,
}

impl Progress {
    /// The point at which the reader left the guide, if they have.
    pub const fn departure(&self) -> Option<Departure> {
        self.adherence.departure
    }

    /// The current step's button that has been pressed, if any.
    pub(crate) fn pressed(&self) -> Option<&'static Action> {
        let (index, action) = self.adherence.pressed?;
        (index == self.casts.len()).then_some(action)
    }

    /// Compares a command with the current step, before it can trigger a hint. `now` is the cast for the opening prompt.
    pub(crate) fn compare(&mut self, command: &Command<ErasedOp>, at: At, now: Cast, info: &LabInfo, names: &Names) {
        if let Some(departure) = &mut self.adherence.departure {
            departure.latest_step = at.step;
            return;
        }
        let (index, machines) = (self.casts.len(), names.len() - usize::from(matches!(command, Command::AddNode(_))));
        let current = match self.hints.iter().zip(&self.casts).next_back() {
            Some((hint, &cast)) => Step { index, actions: hint.actions, allows: hint.allows, cast, machines },
            None => Step { index, actions: info.actions, allows: info.prompt_allows, cast: now, machines },
        };
        // A button's first command may trigger the next hint before the others are applied.
        let unfinished = self.adherence.latest.and_then(|(step, time_us)| (time_us == at.time_us).then_some(step));
        for step in unfinished.into_iter().chain([current]) {
            let button = step.button_for(command, info, names);
            if button.is_some() || step.allows(command) {
                self.adherence.pressed = button.map(|button| (step.index, button));
                self.adherence.latest = Some((step, at.time_us));
                return;
            }
        }
        self.adherence.departure = Some(Departure { first_step: at.step, latest_step: at.step });
    }
}
