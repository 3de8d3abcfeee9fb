//! The state of the running tour, and the ways to start one. `guide.rs` plays it.

mod address;
mod explainer;
mod guide;
mod scenario;
mod scripting;

use render::gesture_hint::GestureHint;
use render::reveal::Reveal;
use session::TourEntry;
use tours::words::Paragraph;
use tours::{Player, Prediction, Progress, StepKind, StepStatus, link};

use super::state::AppState;
use crate::loader::{LoadFailure, Resource};
use crate::platform::{dom, keyboard, net};
use crate::playground::Event;
use crate::reactive::{Effect, RwSignal, StoredValue};

use address::TourAddress;
pub use guide::StepAction;

/// Element ids through which a tour moves the focus. The tour's components assign them.
pub mod ids {
    /// The header's button that offers the lab's tours.
    pub const MENU: &str = "tour-offer";
    /// The step's text, which scrolls if it is too long.
    pub const TEXT: &str = "tour-text";
    /// The step's question and goals, which scroll likewise.
    pub const TASK: &str = "tour-task";
    /// The *Next* button, which takes the focus when another button disappears.
    pub const NEXT: &str = "tour-next";
    /// The button for the [`StepAction`](super::StepAction).
    pub const ACTION: &str = "tour-offered";
    /// The button that hands the run to the user after the last step.
    pub const PLAY_ON: &str = "tour-play-on";
}

/// The way in which a tour was started.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    /// The address names it, and maybe its step.
    Address,
    /// The user chose this built-in tour on the page.
    Chosen(&'static str),
    /// A file or a script supplied it, so no address leads to it.
    Text,
}

/// A handle to the page's tour state.
#[derive(Clone, Copy)]
pub struct Tours {
    app: AppState,
    /// The router's `home` signal.
    home: RwSignal<bool>,
    /// The router's `present` signal.
    present: RwSignal<bool>,
    pub(super) address: TourAddress,
    player: StoredValue<Option<Player>>,
    /// The source text of the running tour.
    text: StoredValue<String>,
    /// Whether a scenario goes on to its next step when this one ends.
    plays_through: StoredValue<bool>,
    /// The current step, while a tour is running.
    pub step: RwSignal<Option<StepContent>>,
    /// The status of the current step.
    pub standing: RwSignal<StepStatus>,
    /// The reader's prediction, the outcome, and the goals that are met.
    pub progress: RwSignal<Progress>,
    /// Set after the last step, until the user moves on.
    pub ending: RwSignal<Option<Ending>>,
}

/// The content of the card after a tour's last step.
#[derive(Clone)]
pub struct Ending {
    /// Completes the sentence "You saw …".
    pub saw: String,
    /// The tour to suggest next.
    pub next: Option<&'static TourEntry>,
}

/// The content of the card for one step.
#[derive(Clone)]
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
    pub span_us: std::ops::Range<u64>,
}

impl Tours {
    /// Starts without a tour.
    pub(super) fn new(app: AppState, home: RwSignal<bool>, present: RwSignal<bool>, is_embedded: bool) -> Self {
        let this = Self {
            app,
            home,
            present,
            address: TourAddress::new(present, is_embedded),
            player: StoredValue::new(None),
            text: StoredValue::new(String::new()),
            plays_through: StoredValue::new(false),
            step: RwSignal::new(None),
            standing: RwSignal::new(StepStatus::Reading),
            progress: RwSignal::new(Progress::default()),
            ending: RwSignal::new(None),
        };
        Effect::new(move |_| {
            if let Some(playground) = app.playground.get() {
                playground.revision.track();
                this.update();
            }
        });
        Effect::new(move |_| {
            if let Some(playground) = app.playground.get() {
                playground.highlight.with(|names| dom::set_highlighted(&names.join(" ")));
            }
        });
        Effect::new(move |_| this.follow_selection());
        keyboard::on_shortcut(move |key| this.key(key, false)).keep();
        this
    }

    /// Starts the tour that the page's address names, if it names one.
    pub(super) fn open_address(self, name: Option<&str>, fragment: &str) {
        if link::looks_like_tour(fragment) {
            return self.start_from_link(fragment);
        }
        let Some(name) = name else { return };
        if ![".toml", ".netsplit"].iter().any(|ending| name.ends_with(ending)) {
            return self.start_built_in(name, |_| Origin::Address);
        }
        let path = name.to_owned();
        net::fetch_text(name, move |text| match text {
            Ok(text) => self.load_and_start(&path, text, Origin::Address),
            Err(problem) => self.app.notices.report(format!("tour: {path} {problem}")),
        });
    }

    /// Starts the tour in a fragment. Returns false if the fragment is not a tour.
    pub fn open_fragment(self, fragment: &str) -> bool {
        if !link::looks_like_tour(fragment) {
            return false;
        }
        self.app.notices.clear();
        self.start_from_link(fragment);
        true
    }

    /// Opens a file with a scenario or a run. `name` is for error messages.
    pub fn open_file(self, name: String, text: String) {
        // A file with a link to a run is plain text too.
        let names_lab = tours::scenario::is_scenario(&text) && tours::Tour::lab_of(catalog::catalog(), &text).is_some();
        if names_lab || name.ends_with(".netsplit") {
            self.app.notices.clear();
            self.load_and_start(&name, text, Origin::Text);
        } else {
            self.app.open_file(name, text);
        }
    }

    fn start_from_link(self, fragment: &str) {
        match link::decode(fragment) {
            Ok(text) => self.load_and_start("tour", text, Origin::Address),
            Err(error) => self.app.notices.report(error.to_string()),
        }
    }

    /// Starts a built-in tour that the user has chosen on the page.
    pub fn choose(self, id: &str) {
        self.app.notices.clear();
        self.start_built_in(id, Origin::Chosen);
    }

    fn start_built_in(self, id: &str, origin: fn(&'static str) -> Origin) {
        match catalog::catalog().find_tour(id) {
            Ok(tour) => {
                let start = move || self.start(tour.id, tour.text().unwrap_or_default(), origin(tour.id));
                self.with_built_in(tour, start, drop);
            }
            Err(error) => self.app.notices.report(error.to_string()),
        }
    }

    /// Loads the text of a built-in tour and its lab, then calls `act`.
    pub(super) fn with_built_in(
        self,
        tour: &'static TourEntry,
        act: impl FnOnce() + 'static,
        on_failure: impl FnOnce(LoadFailure) + 'static,
    ) {
        match catalog::catalog().find(tour.lab) {
            Ok(lab) => self.app.loader.request(Resource::Tour { tour, lab }, act, on_failure),
            Err(error) => self.app.notices.report(error.to_string()),
        }
    }

    /// Whether a tour is running. Tracked.
    pub fn is_running(self) -> bool {
        self.step.with(Option::is_some)
    }

    /// The kind of the current step. Tracked.
    pub fn kind(self) -> Option<StepKind> {
        self.step.with(|step| Some(step.as_ref()?.kind))
    }

    /// Whether the card is shown, with a step or with the ending. Tracked.
    pub fn has_card(self) -> bool {
        self.is_running() || self.ending.with(Option::is_some)
    }

    /// Ends the tour, if one is running, and removes its card.
    pub fn end(self) {
        if self.ending.with_untracked(Option::is_some) {
            self.ending.set(None);
        }
        if self.step.with_untracked(Option::is_none) {
            return;
        }
        self.player.set_value(None);
        self.step.set(None);
        self.address.release();
        if let Some(playground) = self.app.current_run() {
            playground.send(Event::Highlight(Vec::new()));
            playground.send(Event::Reveal(Reveal::default()));
        }
    }

    /// Handles a key press while a tour is running, and returns whether the key was used.
    pub fn key(self, key: &str, presenting: bool) -> bool {
        match leptos::prelude::untrack(|| self.kind()) {
            Some(StepKind::Scenario) => self.handle_scenario_key(key),
            Some(_) => self.handle_key(key, presenting),
            None => false,
        }
    }
}
