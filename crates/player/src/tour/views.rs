//! The data that a tour's card shows.

use std::ops::Range;

use render::layout::gesture_hint::GestureHint;
use session::{Catalog, TourEntry};
use tours::words::Paragraph;
use tours::{Prediction, StepKind, StepStatus, Tour};

/// The content of the card for one step.
#[derive(Clone, Debug)]
pub struct StepContent {
    /// The tour's title.
    pub title: String,
    /// The step's index, from 0.
    pub index: usize,
    /// The number of steps in the tour.
    pub count: usize,
    /// Whether the step replaces the previous step's run, which its text may still refer to.
    pub is_new_run: bool,
    /// Whether the reader may need the lab's settings.
    pub uses_settings: bool,
    /// The nodes that the stage zooms to.
    pub zoom: Vec<String>,
    /// The step's text.
    pub words: Vec<Paragraph>,
    /// The question that the step asks.
    pub prediction: Option<Prediction>,
    /// The descriptions of the step's goals.
    pub goals: Vec<String>,
    /// The label of the button that performs the step for the reader.
    pub label: Option<String>,
    /// The gesture that does the same.
    pub gesture: Option<GestureHint>,
    /// Whether a tap in free play gives a command.
    pub keeps_taps: bool,
    /// The way in which the step is shown and played.
    pub kind: StepKind,
    /// The simulated time that the step covers, in µs.
    pub span_us: Range<u64>,
    /// The false claims of the whole scenario.
    pub failures: Vec<tours::TourError>,
}

impl StepContent {
    pub(super) fn of(reader: &tours::Player) -> Self {
        let tour = reader.tour();
        let step = reader.step();
        let stop = &reader.plan().stops[reader.index()];

        Self {
            title: tour.title.clone(),
            index: reader.index(),
            count: tour.steps.len(),
            is_new_run: is_new_run(reader),
            uses_settings: if tour.is_explainer() { reader.is_free_play() } else { step.uses_settings() },
            zoom: step.zoom.clone(),
            words: step.words.clone(),
            prediction: step.prediction.clone(),
            goals: step.goals.iter().map(|goal| goal.says.clone()).collect(),
            label: step.attempt.as_ref().map(|attempt| attempt.label.clone()),
            gesture: step.attempt.as_ref().and_then(|attempt| attempt.gesture.clone()),
            keeps_taps: step.free_play.tap.is_some(),
            kind: reader.kind(),
            span_us: stop.start_us..stop.end_us,
            failures: tour.scenario.as_ref().map(|scenario| scenario.failures.clone()).unwrap_or_default(),
        }
    }
}

pub(super) fn is_new_run(reader: &tours::Player) -> bool {
    reader.step().anew && reader.index() > 0
}

/// The content of the card after a tour's last step.
#[derive(Clone, Debug)]
pub struct Ending {
    /// Completes the sentence "You saw …".
    pub saw: String,
    /// The tour to suggest next.
    pub next: Option<&'static TourEntry>,
}

impl Ending {
    pub(super) fn of(tour: &Tour, catalog: &'static Catalog) -> Self {
        let saw = if tour.saw.is_empty() { format!("“{}”", tour.title) } else { tour.saw.clone() };
        Self { saw, next: catalog.tour_after(&tour.id, tour.run().entry.info.id) }
    }
}

/// The action of the card's middle button.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepAction {
    /// Performs the step for the reader.
    Attempt,
    /// Resumes the run.
    Watch,
    /// Restarts a step whose goal was missed.
    Again,
    /// Returns to the step after the reader has left it.
    Return,
}

impl StepAction {
    /// The action that a step offers.
    pub const fn offered(status: StepStatus, is_playing: bool) -> Option<Self> {
        match status {
            StepStatus::Inviting => Some(Self::Attempt),
            StepStatus::Waiting if !is_playing => Some(Self::Watch),
            StepStatus::Missed => Some(Self::Again),
            StepStatus::Away => Some(Self::Return),
            StepStatus::Asking | StepStatus::Reading | StepStatus::Waiting | StepStatus::Reached => None,
        }
    }
}
