//! Compiles a figure, such as a TOML fence, to a plan. The page plays that plan, and `netsplit check` and `render` draw it.
//!
//! `packages/embed/fence/` reads the fence's text. `docs/EMBEDDING.md` describes its fields.

mod commands;
mod spec;

use lab::InputError;
use lab::input::unicode::find_by_name;
use serde_json::Value;
use session::Run;

use commands::{NodeNames, with_commands};
use spec::{ActionSpec, PlacedCommand};
pub use spec::{FigureSpec, TimeRange};

/// The run that a figure's commands are added to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FigureSubject {
    /// A lab's run, which begins at the lab's opening.
    Lab,
    /// A shared link, which begins at its recorded end.
    Link,
    /// The first of two runs side by side.
    Comparison,
    /// The run of a tour's step, which begins at its recorded end.
    TourStep,
}

/// A run, and the part of it to play.
#[derive(Clone, Debug)]
pub struct FigureScene {
    /// The run, including commands scheduled for later.
    pub run: Run,
    /// The start time, in µs.
    pub start_us: u64,
    /// The time at which playback pauses or repeats, in µs.
    pub end_us: Option<u64>,
}

/// The effect of a button in the prose.
#[derive(Clone, Debug)]
pub enum FigureAction {
    /// Replaces the run, so that every press has the same outcome.
    Scene(Box<FigureScene>),
    /// Applies commands to the run as it is. They are in the run format, without times.
    Commands { commands: Vec<Value>, end_us: Option<u64> },
}

/// A figure whose commands have all been validated.
#[derive(Clone, Debug)]
pub struct FigurePlan {
    pub subject: FigureSubject,
    /// The scene that the figure opens with, and that *Replay* returns to.
    pub opening: FigureScene,
    /// The range to repeat.
    pub repeat: Option<TimeRange>,
    actions: Vec<(String, FigureAction)>,
}

impl FigurePlan {
    /// Compiles a figure. An error starts with the field that the author wrote, such as `try.heal.do[0].node`.
    pub fn compile(spec: &FigureSpec, mut subject: FigureSubject, mut base: Run) -> Result<Self, InputError> {
        if subject == FigureSubject::TourStep && !spec.commands.is_empty() {
            return Err(InputError::new("do", "cannot be combined with a tour"));
        }
        if let Some(system) = &spec.system {
            base.set_system(system)?;
            subject = FigureSubject::Lab;
        }
        let recorded_us = match base.end.take() {
            Some(end) if subject != FigureSubject::Lab => Some(end.time_us),
            _ => None,
        };

        let mut session = base.open()?;
        let names = NodeNames::of(&session);
        let start_us = spec.start_us.or(recorded_us).unwrap_or_else(|| {
            session.go_to_opening();
            spec.commands.iter().map(|it| it.at_us().unwrap_or(0)).fold(session.time_us(), u64::min)
        });

        let run = with_commands(&base, &spec.commands, start_us, &names)?;
        let end_us = spec.until_us.or(spec.repeat.map(|range| range.to_us));
        let opening = FigureScene { run, start_us, end_us };
        let actions = compile_actions(&spec.actions, &opening, &names)?;
        Ok(Self { subject, opening, repeat: spec.repeat, actions })
    }

    /// Looks up one of the figure's own actions.
    pub fn action(&self, name: &str) -> Result<&FigureAction, InputError> {
        if let Some((_, action)) = find_by_name(&self.actions, name, |(known, _)| known) {
            return Ok(action);
        }
        let own = self.actions.iter().map(|(known, _)| known.as_str());
        let known: Vec<&str> = std::iter::once("replay").chain(own).collect();
        Err(InputError::expected("action", format!("one of {}", known.join(", ")), format!("\"{name}\"")))
    }
}

fn compile_actions(
    specs: &[ActionSpec],
    opening: &FigureScene,
    names: &NodeNames,
) -> Result<Vec<(String, FigureAction)>, InputError> {
    // Actions without times follow one another, so one may refer to a node that another adds.
    let untimed: Vec<PlacedCommand> =
        specs.iter().filter(|spec| spec.start_us.is_none()).flat_map(|spec| spec.commands.clone()).collect();
    let last_us = opening.run.commands.last().map_or(0, |last| last.at_us);
    with_commands(&opening.run, &untimed, last_us + 1, names)?;

    let mut actions = Vec::new();
    for spec in specs {
        let action = match spec.start_us {
            Some(start_us) => FigureAction::Scene(Box::new(FigureScene {
                run: with_commands(&opening.run, &spec.commands, start_us, names)?,
                start_us,
                end_us: spec.until_us.or(opening.end_us),
            })),
            None => FigureAction::Commands {
                commands: spec.commands.iter().map(|it| names.resolve(&it.command)).collect(),
                end_us: spec.until_us,
            },
        };
        actions.push((spec.name.clone(), action));
    }
    Ok(actions)
}
