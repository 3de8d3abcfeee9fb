//! The prompt or hint that a run has reached, with its names filled in and its buttons resolved.

use serde_json::Value;

use crate::cast::Cast;
use crate::cmd::Resolver;
use crate::command::write_command;
use crate::hints::{Action, Progress};
use crate::info::LabInfo;
use crate::names::Names;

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
    /// See [`Hint::expects_violation`](crate::hints::Hint::expects_violation).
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
        let resolver = Resolver { params: info.params, names, cast };
        Self {
            count: progress.hints.len() + 1,
            title,
            text: cast.fill(text, names).unwrap_or_default(),
            acts: actions
                .iter()
                .filter_map(|action| Some((action.label, button_commands(action, info, &resolver)?)))
                .collect(),
            tour,
            done,
            expects_violation: last.is_some_and(|(hint, _)| hint.expects_violation),
        }
    }
}

/// The commands of a button, or `None` if one of them cannot be resolved now.
fn button_commands(action: &Action, info: &LabInfo, resolver: &Resolver<'_>) -> Option<String> {
    let mut commands = Vec::new();
    for command in (action.commands)() {
        commands.push(write_command(&command.resolve(resolver).ok()?, resolver.names, info, Value::clone));
    }
    Some(Value::Array(commands).to_string())
}
