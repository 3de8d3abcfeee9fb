//! Hints: the short guided sequence that follows a lab's opening prompt.
//!
//! A lab lists its [`Hint`]s, each with a trigger. [`Progress`] is part of the observer state, so seeking back in time
//! restores the hint of that moment. Simulation builds no text: [`Goal`] fills in the names when a hint is displayed.

use serde_json::Value;
use sim::{Net, NodeId};

use crate::cast::Cast;
use crate::cmd::{LabCommand, Resolver};
use crate::command::write_command;
use crate::info::LabInfo;
use crate::names::Names;

/// How long a hint waits for the next trigger after the latest command, in real µs at the lab's own speed.
pub const PATIENCE_US: f64 = 15_000_000.0;

/// One step of a lab's guidance.
#[derive(Clone, Copy, Debug)]
pub struct Hint {
    /// The condition that shows it. It is checked once the previous hint has been shown.
    pub when: Trigger,
    /// What happened, in a few words. Placeholders such as `{who}` and `{new}` are filled from the [`Cast`] of that moment.
    pub title: &'static str,
    /// The explanation and the next thing to try. It is omitted if the role of one of its placeholders is vacant.
    pub text: &'static str,
    /// Its buttons: at most two.
    pub actions: &'static [Action],
    /// The id of the tour that continues from here, or empty.
    pub tour: &'static str,
    /// Whether a check is meant to fail during this hint. If so, the violation does not replace it.
    pub expects_violation: bool,
}

/// A button that applies commands.
#[derive(Clone, Copy, Debug)]
pub struct Action {
    /// The button's label.
    pub label: &'static str,
    /// Builds its commands. The button is hidden while a role that they refer to is vacant.
    pub commands: fn() -> Vec<LabCommand>,
}

/// The condition that shows a hint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trigger {
    /// A node emits the note with this name.
    Note(&'static str),
    /// A command with this name is applied (`crash`), this operation is requested (`put`), or this parameter is set to a
    /// nonzero value.
    Given(&'static str),
    /// This many nodes believe that they are in charge.
    InCharge(usize),
    /// The node in charge cannot reach a majority of the servers.
    CutOff,
}

/// A hint without buttons.
#[must_use]
pub const fn hint(when: Trigger, title: &'static str, text: &'static str) -> Hint {
    Hint { when, title, text, actions: &[], tour: "", expects_violation: false }
}

/// A button: `action("Crash n2", || vec![cmd::crash("n2")])`.
#[must_use]
pub const fn action(label: &'static str, commands: fn() -> Vec<LabCommand>) -> Action {
    Action { label, commands }
}

impl Hint {
    /// Adds buttons.
    #[must_use]
    pub const fn with_actions(self, actions: &'static [Action]) -> Self {
        Self { actions, ..self }
    }

    /// Marks that a check is meant to fail during this hint.
    #[must_use]
    pub const fn expecting_violation(self) -> Self {
        Self { expects_violation: true, ..self }
    }

    /// Links to the tour that continues from here.
    #[must_use]
    pub const fn leads_to(self, tour: &'static str) -> Self {
        Self { tour, ..self }
    }
}

/// The hints that a run has triggered so far.
#[derive(Clone)]
pub struct Progress {
    hints: &'static [Hint],
    /// The number of servers. Clients have the ids after them.
    pub servers: u32,
    /// The cast at the moment when each hint was triggered.
    casts: Vec<Cast>,
}

impl Progress {
    /// The progress at the start of a run.
    pub const fn new(hints: &'static [Hint], servers: u32) -> Self {
        Self { hints, servers, casts: Vec::new() }
    }

    /// The trigger of the next hint, if there is one.
    pub fn awaits(&self) -> Option<Trigger> {
        self.hints.get(self.casts.len()).map(|hint| hint.when)
    }

    /// Records that the next hint was triggered.
    pub fn reach(&mut self, cast: Cast) {
        self.casts.push(cast);
    }

    /// Whether a node lacks two-way links to a majority of the servers, counting itself.
    pub fn is_cut_off(&self, net: &Net, node: NodeId) -> bool {
        let servers = || net.node_ids().filter(|other| other.0 < self.servers);
        let reached = servers().filter(|&other| other == node || net.link_up(node, other) && net.link_up(other, node));
        2 * reached.count() <= servers().count()
    }
}

/// The current prompt or hint, ready to display.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Goal {
    /// The titles of the earlier steps, in order.
    pub done: Vec<String>,
    /// The number of steps: the prompt and all hints.
    pub count: usize,
    /// The title of the current step.
    pub title: String,
    /// Its text; may be empty.
    pub text: String,
    /// Its buttons: each label, with its commands as a JSON list.
    pub acts: Vec<(&'static str, String)>,
    /// The id of the tour that continues from here, or empty.
    pub tour: &'static str,
    /// See [`Hint::expects_violation`].
    pub expects_violation: bool,
}

impl Goal {
    /// Whether the step depends on something that may never happen: one of its buttons is disabled, or it has none and
    /// waits for a later hint. `is_enabled` takes a button's commands.
    pub fn can_stall(&self, is_enabled: impl Fn(&str) -> bool) -> bool {
        if self.acts.is_empty() {
            return !self.done.is_empty() && self.done.len() + 1 < self.count;
        }
        self.acts.iter().any(|(_, commands)| !is_enabled(commands))
    }

    /// The step that a run has reached. `now` is the current cast, which the opening prompt uses.
    pub fn of(info: &LabInfo, progress: &Progress, now: Cast, names: &Names) -> Self {
        let (prompt_title, prompt_text) = info.prompt;
        let mut reached = progress.hints.iter().zip(&progress.casts);
        let titles = reached.clone().map(|(hint, cast)| cast.fill(hint.title, names).unwrap_or_default());
        let mut done: Vec<String> = std::iter::once(prompt_title.to_owned()).chain(titles).collect();
        let title = done.pop().unwrap_or_default();
        let last = reached.next_back();
        let (text, actions, cast, tour) = match last {
            Some((hint, cast)) => (hint.text, hint.actions, *cast, hint.tour),
            None => (prompt_text, info.actions, now, ""),
        };
        let resolver = Resolver { info, names, cast };
        Self {
            count: progress.hints.len() + 1,
            title,
            text: cast.fill(text, names).unwrap_or_default(),
            acts: actions
                .iter()
                .filter_map(|action| Some((action.label, button_commands(action, &resolver)?)))
                .collect(),
            tour,
            done,
            expects_violation: last.is_some_and(|(hint, _)| hint.expects_violation),
        }
    }
}

/// The commands of a button, or `None` if one of them cannot be resolved now.
fn button_commands(action: &Action, resolver: &Resolver<'_>) -> Option<String> {
    let mut commands = Vec::new();
    for command in (action.commands)() {
        commands.push(write_command(&command.resolve(resolver).ok()?, resolver.names, resolver.info, Value::clone));
    }
    Some(Value::Array(commands).to_string())
}
