//! Tours: text files that describe a lesson over a live simulation.
//!
//! A tour names a run (lab, variant, seed, settings) and walks through it in steps. A step shows
//! text, and may ask for a prediction, apply commands, ask the reader to act, and wait for a
//! condition. `docs/TOURS.md` documents the format.
//!
//! [`Tour::read`] parses a tour, [`Plan`] plays it once to find where each step starts and ends,
//! and [`Player`] tracks a reader's progress. The crate does not depend on the page.
//!
//! A [`challenge`] uses the same commands and conditions, and [`completion`] records which tours and challenges are done.
//! A [`figure`] in a document compiles to a plan of its own.

pub mod challenge;
pub mod completion;
mod condition;
mod error;
mod fields;
pub mod figure;
pub mod link;
mod moves;
mod names;
mod plan;
mod player;
mod read;
mod readers;
mod source;
pub mod words;

pub use condition::{Condition, Constraint};
pub use error::TourError;
pub use moves::command_to_json;
pub use plan::{Plan, ScenarioPlan, ScenarioStep, StepPlan};
pub use player::{Player, Progress, Scene, StepKind, StepStatus};
pub use readers::{fence_for_readers, for_readers};

use render::layout::gesture_hint::GestureHint;
use render::layout::reveal::Reveal;
use serde_json::Value;
use sim::Command;
use view::lens::LensKind;

use lab::info::LabInfo;
use session::run::Run;
use words::Paragraph;

/// The current format version. Older versions still load, with the defaults that they had.
pub const FORMAT_VERSION: u64 = 8;

/// The maximum size of a tour's text, in bytes.
pub const BYTES_MAX: usize = 256 * 1024;

/// The maximum number of steps in a tour.
pub const STEPS_MAX: usize = 40;

/// The maximum number of commands across all steps of a tour.
pub const COMMANDS_MAX: usize = 400;

/// The latest time that a tour may name, in µs. Entering a step simulates the run up to its start,
/// and the reader waits for that.
pub const TIME_US_MAX: u64 = 120 * 1_000_000;

/// The minimum and maximum speed, in simulated seconds per real second.
pub const SPEED_RANGE: (f64, f64) = (0.001, 1_000.0);

/// The page controls that a step may highlight.
pub const CONTROLS: &[&str] = &[
    "play",
    "step",
    "step-back",
    "reset",
    "time",
    "speed",
    "share",
    "cut-off",
    "heal-all",
    "undo",
    "seed",
    "lab",
    "variant",
    "lamport-clock",
];

/// Returns the lens ids that a step may open or highlight: the stage (always visible), the built-in
/// lenses and the lab's own panes.
pub fn lenses(lab: &LabInfo) -> Vec<&'static str> {
    let built_in = LensKind::BUILT_IN.into_iter().map(LensKind::id);
    std::iter::once("stage").chain(built_in).chain(lab.panes().map(|pane| pane.id)).collect()
}

/// A parsed tour.
#[derive(Clone, Debug)]
pub struct Tour {
    /// Stable kebab-case identifier.
    pub id: String,
    /// The display title.
    pub title: String,
    /// A summary of the lesson in one or two sentences.
    pub summary: String,
    /// The closing recap, which follows “You saw”. May be empty.
    pub saw: String,
    /// The steps. Never empty.
    pub steps: Vec<Step>,
    /// Present if the tour was compiled from a scenario, by the crate `scenario`.
    pub scenario: Option<ScenarioPlan>,
    /// Source line numbers, for errors that are found only by playing the tour.
    lines: source::Lines,
}

impl Tour {
    /// Creates the tour of a compiled scenario. `steps` must not be empty, and `plan` has a stop for each of them.
    #[must_use]
    pub fn of_scenario(title: String, steps: Vec<Step>, plan: ScenarioPlan) -> Self {
        Self {
            id: "scenario".to_owned(),
            title,
            summary: steps.first().map(|step| words::plain(&step.words)).unwrap_or_default(),
            saw: String::new(),
            steps,
            scenario: Some(plan),
            lines: source::Lines::default(),
        }
    }

    /// Whether the tour reveals its picture step by step, on a page without other controls.
    #[must_use]
    pub fn is_explainer(&self) -> bool {
        self.steps[0].reveal.is_partial()
    }
}

/// One step of a tour.
#[derive(Clone, Debug)]
pub struct Step {
    /// The text shown to the reader.
    pub words: Vec<Paragraph>,
    /// The text on an exported slide, where the reader cannot act. If it is empty, `words` serves.
    pub slide: Vec<Paragraph>,
    /// The run that the step belongs to, without any commands.
    pub base: Run,
    /// Whether the step starts a new run.
    pub anew: bool,
    /// The start time in µs. Defaults to the end of the previous step.
    pub at_us: Option<u64>,
    /// The commands that the step applies.
    pub commands: Vec<StepCommand>,
    /// A question to answer before the step plays.
    pub prediction: Option<Prediction>,
    /// An action for the reader to take.
    pub attempt: Option<Attempt>,
    /// Goals for the reader to reach. With goals, `attempt` is one possible solution.
    pub goals: Vec<Goal>,
    /// The gestures and answers of an explainer's last step.
    pub free_play: FreePlay,
    /// The nodes and parts that are shown. Only an explainer hides any.
    pub reveal: Reveal,
    /// The nodes, links, controls and lenses to highlight.
    pub highlight: Vec<String>,
    /// The nodes that the stage zooms to. Without any, it shows the whole picture.
    pub zoom: Vec<String>,
    /// The lenses to open. If empty, the lab's defaults are used.
    pub lenses: Vec<String>,
    /// Simulated seconds per real second. Defaults to the lab's speed.
    pub speed: Option<f64>,
    /// The event that ends the step.
    pub wait: Option<Wait>,
    /// Assertions about the run at the end of the step.
    pub expected: Vec<Condition>,
    /// Whether the run keeps playing after the wait is satisfied.
    pub go_on: bool,
    /// Speaker notes.
    pub notes: String,
}

impl Step {
    /// Whether the step names a lens that needs a column of its own. The story and the checks do not, and a comparison of two events
    /// also appears on the stage.
    #[must_use]
    pub fn shows_pane(&self) -> bool {
        self.lenses.iter().chain(&self.highlight).any(|name| self.base.entry.info.lens(name).is_some())
    }

    /// Whether the reader may need the lab's settings for the step's task.
    #[must_use]
    pub fn uses_settings(&self) -> bool {
        !self.goals.is_empty() || self.attempt.iter().flat_map(|attempt| &attempt.commands).any(|it| it.word == "set")
    }
}

/// A command in a step.
#[derive(Clone, Debug)]
pub struct StepCommand {
    /// The time of the command, in µs. Defaults to the start of the step.
    pub at_us: Option<u64>,
    /// The command itself.
    pub command: Command<Value>,
    /// The command's verb, such as `cut`.
    pub word: String,
}

/// An action that the reader is asked to take.
#[derive(Clone, Debug)]
pub struct Attempt {
    /// The label of the button that performs the action.
    pub label: String,
    /// The commands that the button applies.
    pub commands: Vec<StepCommand>,
    /// The gesture that performs the action on the picture.
    pub gesture: Option<GestureHint>,
    /// An explainer's answers to other moves. The first one whose conditions hold is shown.
    pub otherwise: Vec<Answer>,
}

/// The gestures and answers of an explainer's free play.
#[derive(Clone, Debug, Default)]
pub struct FreePlay {
    /// The command that a tap on a node gives, in the run format. The tapped node replaces its `node`.
    pub tap: Option<Value>,
    /// The caption while the reader's latest two messages are concurrent.
    pub concurrent: Option<String>,
    /// The caption while one of them happened before the other.
    pub ordered: Option<String>,
}

/// A multiple-choice question about what will happen next.
#[derive(Clone, Debug)]
pub struct Prediction {
    /// The question.
    pub question: String,
    /// Two to four answers.
    pub answers: Vec<Answer>,
    /// The index of the answer that comes true in this run.
    pub right: usize,
    /// The explanation shown afterwards, such as `It was n3: its timer was the shortest.`
    pub reveal: String,
}

/// One answer of a prediction, or an answer to a move that the step did not ask for.
#[derive(Clone, Debug)]
pub struct Answer {
    /// The answer's text.
    pub says: String,
    /// The conditions under which this answer is true.
    pub when: Vec<Condition>,
}

/// A goal that the reader may reach by any means.
#[derive(Clone, Debug)]
pub struct Goal {
    /// The goal's text.
    pub says: String,
    /// The conditions that must all hold.
    pub when: Vec<Condition>,
    /// The time limit for the step's own solution, in µs.
    pub within_us: u64,
}

/// The event that a step waits for.
#[derive(Clone, Debug, PartialEq)]
pub enum Wait {
    /// A condition becomes true.
    Until {
        /// The condition.
        when: Condition,
        /// The timeout, in µs.
        within_us: u64,
    },
    /// A fixed time passes.
    Time {
        /// The duration from the start of the step, in µs.
        time_us: u64,
    },
    /// The reader issues a command.
    Command {
        /// The command's verb, such as `cut`.
        word: String,
    },
}

impl Wait {
    /// Describes the wait in English, for listings.
    #[must_use]
    pub fn describe(&self) -> String {
        match self {
            Self::Until { when, .. } => when.describe(),
            Self::Time { time_us } => format!("{} ms pass", *time_us as f64 / 1_000.0),
            Self::Command { word } => format!("the reader gives {word}"),
        }
    }
}

impl Step {
    /// Returns the condition sets that must come true to finish the step, in order, each with its
    /// time limit in µs.
    fn condition_sets(&self) -> Vec<(&[Condition], u64)> {
        let wait = self.wait.iter().filter_map(|wait| match wait {
            Wait::Until { when, within_us } => Some((std::slice::from_ref(when), *within_us)),
            Wait::Time { .. } | Wait::Command { .. } => None,
        });
        wait.chain(self.goals.iter().map(|goal| (goal.when.as_slice(), goal.within_us))).collect()
    }

    /// Returns whether the step ends on an event, rather than when the reader has read it.
    fn waits(&self) -> bool {
        self.wait.is_some() || !self.goals.is_empty()
    }
}
