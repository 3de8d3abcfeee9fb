//! Tracks whether the reader follows the guide. Its steps are true only while they do.

use check::verdict::At;
use sim::{Command, ParamKey};

use crate::cast::Cast;
use crate::cmd::{ErasedOp, Resolver};
use crate::command;
use crate::hints::{Action, Departure, Progress};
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

/// Compares the reader's commands with the guide.
#[derive(Clone, Default)]
pub(crate) struct Adherence {
    /// The step that asked for the latest command, and the time of that command in µs.
    latest: Option<(Step, u64)>,
}

impl Adherence {
    /// Compares a command with the current step, before it can trigger a hint. `now` is the cast for the opening prompt.
    pub(crate) fn compare(
        &mut self,
        progress: &mut Progress,
        command: &Command<ErasedOp>,
        at: At,
        now: Cast,
        info: &LabInfo,
        names: &Names,
    ) {
        if let Some(departure) = &mut progress.departure {
            departure.latest_step = at.step;
            return;
        }
        let (index, machines) =
            (progress.casts.len(), names.len() - usize::from(matches!(command, Command::AddNode(_))));
        let current = match progress.hints.iter().zip(&progress.casts).next_back() {
            Some((hint, &cast)) => Step { index, actions: hint.actions, allows: hint.allows, cast, machines },
            None => Step { index, actions: info.actions, allows: info.prompt_allows, cast: now, machines },
        };
        // A button's first command may trigger the next hint before the others are applied.
        let unfinished = self.latest.and_then(|(step, time_us)| (time_us == at.time_us).then_some(step));
        for step in unfinished.into_iter().chain([current]) {
            let button = step.button_for(command, info, names);
            if button.is_some() || step.allows(command) {
                progress.pressed = if step.index == index { button } else { None };
                self.latest = Some((step, at.time_us));
                return;
            }
        }
        progress.departure = Some(Departure { first_step: at.step, latest_step: at.step });
    }
}
