//! Opens the page as a figure, for the add-on `figure`. The crate `tours` compiles the figure, and the player plays it.

use catalog::address;
use lab::InputError;
use leptos::prelude::untrack;
use player::{HostCaption, Player};
use serde_json::{Value, json};
use session::Session;
use tours::figure::{FigureAction, FigurePlan, FigureSpec, FigureSubject};
use tours::{StepStatus, words};

use super::state::AppState;
use super::tour::{TourEvent, Tours};
use crate::platform::api::{Api, FigureApi, TourApi};
use crate::platform::{dom, location, media};
use crate::playground::{Event, Playground};
use crate::reactive::StoredValue;

/// The fields of a figure that concern its playback. `assets/addons/figure/options.js` describes them.
struct PlaybackOptions {
    /// Counted from 1.
    step: Option<usize>,
    speed: Option<f64>,
    has_guide: bool,
    is_paused: bool,
    is_embedded: bool,
    is_linked: bool,
}

/// The step that a figure shows.
#[derive(Clone)]
struct FigureStep {
    /// The tour's text, in case the reader leaves the tour.
    text: String,
    index: usize,
    /// Whether the step's question is skipped and its action performed.
    performs_task: bool,
    speed: Option<f64>,
}

/// A handle to the page's figure.
#[derive(Clone, Copy)]
pub struct Figure {
    app: AppState,
    tours: Tours,
    step: StoredValue<Option<FigureStep>>,
    /// The field `caption`.
    own_caption: StoredValue<String>,
}

impl FigureApi for Figure {
    fn open(&self, fields: &Value) -> Result<bool, InputError> {
        let playground = self.app.require_run()?;
        let spec = FigureSpec::from_json(fields);
        let options = PlaybackOptions::from_json(fields);
        self.own_caption.set_value(fields["caption"].as_str().unwrap_or_default().to_owned());
        self.step.set_value(self.choose_step(&spec, &options)?);

        let subject = if self.step.with_value(Option::is_some) {
            FigureSubject::TourStep
        } else if fields["compared"] == true {
            FigureSubject::Comparison
        } else if options.is_linked {
            FigureSubject::Link
        } else {
            FigureSubject::Lab
        };
        playground.send(Event::Pause);
        self.enter_step()?;
        let plan = FigurePlan::compile(&spec, subject, playground.read(Session::run))?;
        if matches!(plan.subject, FigureSubject::Lab | FigureSubject::Link) {
            self.on_run_replaced();
        }
        playground.try_send(Event::OpenFigure(Box::new(plan)))?;
        self.on_rewound(playground);
        if let Some(warning) = self.scenario_warning(&spec) {
            self.app.notices.report(warning.to_string());
        }

        if options.is_paused {
            return Ok(false);
        }
        if self.plays_by_itself(playground, &spec, &options) && !media::prefers_reduced_motion() {
            return Ok(true);
        }
        self.show_outcome(playground, &spec, &options);
        Ok(false)
    }

    fn act(&self, name: &str) -> Result<(), InputError> {
        let playground = self.app.require_run()?;
        if name == "replay" {
            return self.replay(playground);
        }

        let replaces_run = playground.query(|player| {
            player.figure().is_some_and(|plan| matches!(plan.action(name), Ok(FigureAction::Scene(_))))
        });
        if replaces_run {
            self.enter_step()?;
            self.on_run_replaced();
        }
        playground.try_send(Event::ActOnFigure(name.to_owned()))?;
        self.play()
    }

    fn caption(&self) -> Value {
        let Some(playground) = self.app.current_run() else { return Value::Null };
        playground.revision.track();
        playground.caption.track();

        let line = if self.tours.is_scenario() {
            self.tours.step.with(|step| step.as_ref().map(|step| words::plain(&step.words))).unwrap_or_default()
        } else {
            self.own_caption.get_value()
        };
        let HostCaption { text, detail, alert } = playground.query(|player| player.host_caption(&line));
        json!({"text": text, "detail": detail, "alert": alert, "playing": playground.playing.get()})
    }

    fn save(&self) -> Option<String> {
        self.app.snapshot(leptos::prelude::untrack(|| self.tours.has_card()))
    }

    fn restore(&self, saved: &str) -> Result<(), InputError> {
        let saved = lab::input::json::parse(saved.as_bytes(), "the saved run is damaged")?;
        self.app.require_run()?.try_send(Event::Restore(saved))
    }
}

impl Figure {
    pub fn new(app: AppState, tours: Tours) -> Self {
        Self { app, tours, step: StoredValue::new(None), own_caption: StoredValue::new(String::new()) }
    }

    /// Whether the reader has left the author's run. Tracked.
    pub fn is_touched(self) -> bool {
        let Some(playground) = self.app.current_run() else { return false };
        playground.revision.track();
        // A picture may begin just before its first step, where the tour does not recognize its run yet.
        let has_begun =
            self.tours.step.with(|step| step.as_ref().is_some_and(|it| playground.time_us.get() >= it.span_us.start));
        let is_away = has_begun && self.tours.standing.get() == StepStatus::Away;
        is_away || playground.query(Player::has_reader_moved)
    }

    /// Checks the figure's `step` against the open tour. Returns `None` without a tour.
    fn choose_step(self, spec: &FigureSpec, options: &PlaybackOptions) -> Result<Option<FigureStep>, InputError> {
        let count = self.tours.step.with_untracked(|step| step.as_ref().map(|step| step.count));
        match (options.step, count) {
            (None, None) => Ok(None),
            (Some(_), None) => Err(InputError::new("step", "needs a tour")),
            (Some(step), Some(count)) if step > count => {
                Err(InputError::new("step", format!("this tour has {count} steps")))
            }
            (step, Some(_)) => Ok(Some(FigureStep {
                text: self.tours.text(),
                index: step.map_or(0, |step| step.saturating_sub(1)),
                performs_task: !options.has_guide || spec.repeat.is_some(),
                speed: options.speed,
            })),
        }
    }

    /// The warning for an end that a whole scenario would play past.
    fn scenario_warning(self, spec: &FigureSpec) -> Option<InputError> {
        let index = self.step.get_value()?.index;
        let has_next_step = self.tours.step_end_us(index + 1).is_some();
        if !has_next_step || !self.tours.plays_whole_scenario() {
            return None;
        }
        spec.scenario_warning(self.tours.step_end_us(index)?)
    }

    /// Opens the figure's step from its start, if it has one.
    fn enter_step(self) -> Result<(), InputError> {
        let Some(step) = self.step.get_value() else { return Ok(()) };
        self.tours.enter_step_of(&step.text, step.index)?;

        let has_task = matches!(self.tours.standing.get_untracked(), StepStatus::Asking | StepStatus::Inviting);
        if step.performs_task && has_task {
            self.tours.send(TourEvent::Advance);
        }
        if step.speed.is_some() {
            self.app.set_speed(step.speed)?;
        }
        if let Some(lenses) = address::read(&location::query(), "").lenses {
            self.app.require_run()?.try_send(Event::RequestNamedLenses(lenses))?;
        }
        Ok(())
    }

    fn replay(self, playground: Playground) -> Result<(), InputError> {
        self.enter_step()?;
        if matches!(subject_of(playground), Some(FigureSubject::Lab | FigureSubject::Link)) {
            self.on_run_replaced();
        }
        playground.try_send(Event::RewindFigure)?;
        self.on_rewound(playground);
        if self.has_something_to_play(playground) { self.play() } else { Ok(()) }
    }

    /// Lets a figure with an end of its own play past the end of its step. A whole scenario needs its stops to change steps.
    fn on_rewound(self, playground: Playground) {
        if playground.query(Player::figure_end_us).is_some() && !self.tours.plays_whole_scenario() {
            playground.send(Event::StopAt(None));
        }
        self.tours.send(TourEvent::Poll);
    }

    fn play(self) -> Result<(), InputError> {
        if self.tours.play_scenario() { Ok(()) } else { self.app.play() }
    }

    /// Resets what the page shows about the previous run, as when a script loads one.
    fn on_run_replaced(self) {
        dom::mark_preset_settings(false);
        self.app.notices.clear();
        self.app.from_link.set(false);
        self.app.attempt.set(None);
        self.app.script_loads.update(|count| *count += 1);
    }

    fn has_something_to_play(self, playground: Playground) -> bool {
        subject_of(playground) != Some(FigureSubject::TourStep)
            || playground.query(Player::figure_end_us).is_some()
            || self.tours.standing.get_untracked() == StepStatus::Waiting
    }

    /// As everywhere, a link or a tour opens paused, unless the figure asks for more.
    fn plays_by_itself(self, playground: Playground, spec: &FigureSpec, options: &PlaybackOptions) -> bool {
        let opens_paused = options.is_linked || subject_of(playground) == Some(FigureSubject::TourStep);
        let asks_for_more = match options.step {
            _ if !options.has_guide || spec.start_us.is_some() => true,
            Some(_) => options.is_embedded,
            None => untrack(|| self.tours.is_scenario()),
        };
        self.has_something_to_play(playground) && (!opens_paused || asks_for_more)
    }

    /// Goes to the end of a figure that will not play, because only the outcome says anything without motion.
    fn show_outcome(self, playground: Playground, spec: &FigureSpec, options: &PlaybackOptions) {
        if spec.until_us.is_some_and(|until_us| until_us > 0) {
            playground.send(Event::SkipFigure);
        } else if !options.has_guide
            && spec.start_us.is_none()
            && let Some(end_us) = self.step.get_value().and_then(|step| self.tours.step_end_us(step.index))
        {
            playground.send(Event::Seek(end_us));
        }
    }
}

impl PlaybackOptions {
    fn from_json(fields: &Value) -> Self {
        Self {
            // A number too large for an index is past the end of every tour.
            step: fields["step"].as_f64().map(|step| step as usize),
            speed: fields["speed"].as_f64().filter(|&speed| speed != 0.0),
            has_guide: fields["guide"] == true,
            is_paused: fields["paused"] == true,
            is_embedded: fields["embedded"] == true,
            is_linked: fields["linked"] == true,
        }
    }
}

fn subject_of(playground: Playground) -> Option<FigureSubject> {
    playground.query(|player| Some(player.figure()?.subject))
}
