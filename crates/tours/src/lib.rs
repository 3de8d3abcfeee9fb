//! Tours: lessons over a live simulation, as text files.
//!
//! A tour names a run (lab, variant, seed, settings) and leads through it in steps. A step has
//! words, may ask for a prediction, does something to the run, asks the reader to do something, and
//! waits for something to be so. `docs/TOURS.md` has the format for authors.
//!
//! Reading is [`Tour::read`]; where each step begins and ends is a [`Plan`], found by playing the
//! tour once; [`Player`] follows a reader through it. Nothing here knows a page.

mod condition;
mod error;
pub mod link;
mod plan;
mod player;
mod read;
mod source;
pub mod words;

pub use condition::{Condition, Wanted};
pub use error::TourError;
pub use plan::{Plan, Stop};
pub use player::{Player, Progress, Scene, Standing};

use serde_json::Value;
use sim::Command;
use view::lens::LensKind;

use lab::info::LabInfo;
use session::run::Run;
use words::Paragraph;

/// The version of the format. Older ones are read too: format 2 lacks `expect`, and format 1 also lacks predictions, goals, and
/// conditions on metrics and fields.
pub const FORMAT_VERSION: u64 = 3;

/// Most bytes of a tour's text.
pub const BYTES_MAX: usize = 256 * 1024;

/// Most steps of a tour.
pub const STEPS_MAX: usize = 40;

/// Most commands of a tour, all steps together.
pub const COMMANDS_MAX: usize = 400;

/// Latest time that a tour may name, in µs: everybody who enters a step waits for the run up to it.
pub const TIME_US_MAX: u64 = 120 * 1_000_000;

/// Slowest and fastest speed, in simulated seconds per real second.
pub const SPEED_RANGE: (f64, f64) = (0.001, 1_000.0);

/// What a step may light up besides nodes and links: the page's controls.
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
];

/// What a step may open or light up: the stage, which is always there, the built-in lenses, and the lab's own panes.
pub fn lenses(lab: &LabInfo) -> Vec<&'static str> {
    let built_in = LensKind::BUILT_IN.into_iter().map(LensKind::id);
    std::iter::once("stage").chain(built_in).chain(lab.panes().map(|pane| pane.id)).collect()
}

/// A tour, as its file says.
#[derive(Clone, Debug)]
pub struct Tour {
    /// Stable kebab-case identifier.
    pub id: String,
    /// What people call it.
    pub title: String,
    /// What there is to learn, in a sentence or two.
    pub summary: String,
    /// What the reader has seen at its end, to follow “You saw”; may be empty.
    pub saw: String,
    /// At least one.
    pub steps: Vec<Step>,
    /// Where things stand in the text, for errors that only playing brings to light.
    lines: source::Lines,
}

/// One step of a tour.
#[derive(Clone, Debug)]
pub struct Step {
    /// What the reader reads.
    pub words: Vec<Paragraph>,
    /// The run that the step belongs to, from its start, without any command.
    pub base: Run,
    /// Whether the run begins anew here.
    pub anew: bool,
    /// When the step begins; where the one before ended, when it does not say.
    pub at_us: Option<u64>,
    /// What the step does.
    pub commands: Vec<Planned>,
    /// What the reader is asked to predict before anything happens.
    pub prediction: Option<Prediction>,
    /// What the reader is asked to do.
    pub attempt: Option<Attempt>,
    /// What the reader is asked to reach; what he is asked to do is then one way to it.
    pub goals: Vec<Goal>,
    /// What is lit up: nodes, links, controls, lenses.
    pub highlight: Vec<String>,
    /// Which lenses are open; the lab's own when it is empty.
    pub lenses: Vec<String>,
    /// Simulated seconds per real second; the lab's own when it does not say.
    pub speed: Option<f64>,
    /// What the step waits for.
    pub wait: Option<Wait>,
    /// Assertions about the run at the end of the step.
    pub expected: Vec<Condition>,
    /// Whether the run plays on when the wait has come true.
    pub go_on: bool,
    /// For the speaker.
    pub notes: String,
}

/// A command of a step.
#[derive(Clone, Debug)]
pub struct Planned {
    /// When it applies; at the step's beginning, when it does not say.
    pub at_us: Option<u64>,
    /// What it does.
    pub command: Command<Value>,
    /// Its first word, such as `cut`.
    pub word: String,
}

/// What the reader is asked to do.
#[derive(Clone, Debug)]
pub struct Attempt {
    /// What the button says that does it.
    pub label: String,
    /// What it does.
    pub commands: Vec<Planned>,
}

/// A question before its answer can be seen.
#[derive(Clone, Debug)]
pub struct Prediction {
    /// The question.
    pub question: String,
    /// Two to four.
    pub answers: Vec<Answer>,
    /// Which of them comes true in this run, from 0.
    pub right: usize,
    /// What is said once it has: `It was n3: its timer was the shortest.`
    pub reveal: String,
}

/// One answer of a prediction.
#[derive(Clone, Debug)]
pub struct Answer {
    /// What the reader says with it.
    pub says: String,
    /// What is so at the end of the step when it has come true.
    pub when: Vec<Condition>,
}

/// Something to reach, by whatever way.
#[derive(Clone, Debug)]
pub struct Goal {
    /// What the reader reads.
    pub says: String,
    /// What has to be so.
    pub when: Vec<Condition>,
    /// How long that may take by the way that the step knows, in µs.
    pub within_us: u64,
}

/// What a step waits for.
#[derive(Clone, Debug, PartialEq)]
pub enum Wait {
    /// Something comes to be so.
    Until {
        /// What.
        when: Condition,
        /// How long that may take, in µs.
        within_us: u64,
    },
    /// Time passes.
    Time {
        /// How much, from the step's beginning on, in µs.
        time_us: u64,
    },
    /// The reader gives a command.
    Command {
        /// Its first word, such as `cut`.
        word: String,
    },
}

impl Wait {
    /// The wait in words, for lists.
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
    /// What has to come to be so before the step is over, each with its bound in µs, in the order of the step.
    fn pursued(&self) -> Vec<(&[Condition], u64)> {
        let wait = self.wait.iter().filter_map(|wait| match wait {
            Wait::Until { when, within_us } => Some((std::slice::from_ref(when), *within_us)),
            Wait::Time { .. } | Wait::Command { .. } => None,
        });
        wait.chain(self.goals.iter().map(|goal| (goal.when.as_slice(), goal.within_us))).collect()
    }

    /// Whether the step ends with something that happens, and not when the reader has read it.
    fn waits(&self) -> bool {
        self.wait.is_some() || !self.goals.is_empty()
    }
}
