//! Plays a tour: shows its scenes in the playground and tracks the status of each step. The [`tours`] crate has the format and
//! the rules.

use catalog::address;
use leptos::prelude::untrack;
use render::reveal::Reveal;
use tours::{Player, Scene, StepKind, StepStatus, Tour, TourError};

use super::{Ending, Origin, StepContent, Tours, explainer, ids};
use crate::app::progress;
use crate::loader::{Resource, read_tour};
use crate::platform::{dom, fade, focus, location, media};
use crate::playground::Event;

impl Tours {
    /// Loads the lab of a tour's text, then starts the tour. `name` is for error messages.
    pub(super) fn load_and_start(self, name: &str, text: String, origin: Origin) {
        let name = name.to_owned();
        match Resource::of_tour(&text) {
            Some(code) => self.app.loader.request(code, move || self.start(&name, &text, origin), drop),
            // Reading the tour reports why it has no lab.
            None => self.start(&name, &text, origin),
        }
    }

    /// Starts a tour whose lab is loaded. A chosen tour plays and takes the focus, and one that the reader returns to plays.
    pub(super) fn start(self, name: &str, text: &str, origin: Origin) {
        let player = match self.read(text) {
            Ok(player) => player,
            Err(error) => return self.app.notices.report(error.report(name)),
        };
        let step = if origin == Origin::Address { self.address.step(player.tour()) } else { None };
        let is_chosen = matches!(origin, Origin::Chosen(_));
        let plays = is_chosen || step.is_some() && super::address::is_resumed();

        self.open(player, text, origin, step.unwrap_or(0), plays);
        if is_chosen {
            focus::when_rendered(ids::NEXT);
        } else {
            self.autoplay();
        }
    }

    /// Parses and plans a tour.
    pub(super) fn read(self, text: &str) -> Result<Player, TourError> {
        let mut tour = read_tour(text)?;
        self.add_names_from_address(&mut tour);
        Player::new(tour)
    }

    /// Shows a step, or the last one if `step` is too large.
    pub(super) fn open(self, player: Player, text: &str, origin: Origin, step: usize, plays: bool) {
        self.address.claim(player.tour(), origin, step);
        self.player.set_value(Some(player));
        self.text.set_value(text.to_owned());
        self.ending.set(None);
        self.show_step(step, plays);
    }

    fn add_names_from_address(self, tour: &mut Tour) {
        if super::address::has_names_for(tour) {
            for (id, name) in address::with_prefix(&location::query(), "name.") {
                if let Err(error) = tour.set_name(&id, &name) {
                    self.app.notices.report(error.to_string());
                }
            }
        }
    }

    /// Shows the scene that `scene` picks from the player, and its step on the card.
    fn show(self, scene: impl FnOnce(&mut Player) -> OwnedScene, plays: bool) {
        let found = self.player.try_update_value(|player| {
            let player = player.as_mut()?;
            let scene = scene(player);
            let (step, stop) = (player.step(), &player.plan().stops[player.index()]);
            let content = StepContent {
                title: player.tour().title.clone(),
                index: player.index(),
                count: player.tour().steps.len(),
                is_new_run: step.anew && player.index() > 0,
                uses_settings: if player.tour().is_explainer() { player.is_free_play() } else { step.uses_settings() },
                zoom: step.zoom.clone(),
                words: step.words.clone(),
                prediction: step.prediction.clone(),
                goals: step.goals.iter().map(|goal| goal.says.clone()).collect(),
                label: step.attempt.as_ref().map(|attempt| attempt.label.clone()),
                gesture: step.attempt.as_ref().and_then(|attempt| attempt.gesture.clone()),
                keeps_taps: step.free_play.tap.is_some(),
                kind: player.kind(),
                span_us: stop.start_us..stop.end_us,
            };
            Some((scene, content, step.highlight.clone(), step.lenses.clone()))
        });
        let Some((scene, content, highlight, lenses)) = found.flatten() else { return };
        let before = self.app.current_run().map(|it| (it.reveal.get_untracked(), it.time_us.get_untracked()));
        if let Some((reveal, time_us)) = before
            && reveal.is_partial()
            && (content.is_new_run || reveal != scene.reveal || time_us != scene.time_us)
            && !media::prefers_reduced_motion()
        {
            fade::cross_fade(".stage > :is(.st, .viewport)");
        }
        if content.kind == StepKind::FreePlay {
            self.record_completion();
        }
        let playground = self.app.show(&scene.run, Some(scene.time_us));
        playground.send(Event::Reveal(scene.reveal));
        dom::mark_preset_settings(true);
        playground.send(Event::StopAt(scene.until_us));
        playground.send(Event::SetSpeed(scene.speed));
        playground.send(Event::Highlight(highlight));
        // The stage is always there.
        let lenses: Vec<String> = lenses.into_iter().filter(|lens| lens != "stage").collect();
        if lenses.is_empty() {
            playground.send(Event::OpenDefaultLenses);
        } else {
            playground.send(Event::RequestNamedLenses(lenses));
        }
        if self.home.get_untracked() {
            self.home.set(false);
        }
        self.address.show_step(content.index);
        self.step.set(Some(content));
        dom::scroll_within(ids::TEXT, false);
        dom::scroll_within(ids::TASK, false);
        // The status of the previous scene must not look like the start of a change in this one.
        self.standing.set(StepStatus::Reading);
        self.update();
        if scene.plays && plays {
            self.play_step();
        }
    }

    /// Plays the step. With reduced motion, an explainer skips to the step's end, and another tour waits for *Watch*.
    pub(super) fn play_step(self) {
        let Some(playground) = self.app.current_run() else { return };
        if !media::prefers_reduced_motion() {
            return playground.send(Event::Play);
        }
        let end_us = self.player.with_value(|player| {
            let player = player.as_ref().filter(|player| player.tour().is_explainer())?;
            Some(player.plan().stops[player.index()].end_us)
        });
        if let Some(end_us) = end_us {
            playground.send(Event::Seek(end_us));
        }
    }

    /// Updates the step's status from the run, and pauses when the step reaches its goal.
    pub(super) fn update(self) {
        let Some(playground) = self.app.current_run() else { return };
        let found = self.player.try_update_value(|player| {
            let player = player.as_mut()?;
            let standing = playground.read(|session| player.look(session));
            Some((standing, player.step().go_on, player.progress().clone()))
        });
        let Some((standing, goes_on, progress)) = found.flatten() else { return };
        if self.player.with_value(|player| player.as_ref().is_some_and(Player::has_requested_move)) {
            return self.show(|player| player.attempt().into(), true);
        }
        let has_moved = self.progress.with_untracked(|before| before.own_commands < progress.own_commands);
        if has_moved && untrack(|| self.is_explainer()) {
            explainer::play_other_move(playground);
        }
        if self.progress.with_untracked(|before| *before != progress) {
            self.progress.set(progress);
        }
        if self.is_next_step_due(standing, playground) {
            return self.play_from(self.index() + 1);
        }
        if standing == self.standing.get_untracked() {
            return;
        }
        let was_invited = self.standing.get_untracked() == StepStatus::Inviting;
        self.standing.set(standing);
        // The reader has acted on the stage in place of pressing the step's button.
        if was_invited && standing == StepStatus::Waiting {
            self.play_step();
        }
        if standing == StepStatus::Reached && !goes_on {
            if playground.playing.get_untracked() {
                playground.send(Event::Pause);
            }
            // The step's text describes this moment, so the stage must not describe an earlier one.
            playground.send(Event::ReleaseCallout);
        }
    }

    /// Records the answer to the step's question, or `None` to skip it, and resumes the run.
    fn answer(self, answer: Option<usize>) {
        self.player.update_value(|player| {
            if let Some(player) = player {
                player.answer(answer);
            }
        });
        self.update();
        if self.standing.get_untracked() == StepStatus::Waiting {
            self.play_step();
        }
    }

    /// Whether the step has a question and is waiting for the reader.
    fn has_open_question(self) -> bool {
        let asked = self.step.with_untracked(|step| step.as_ref().is_some_and(|step| step.prediction.is_some()));
        asked && matches!(self.standing.get_untracked(), StepStatus::Asking | StepStatus::Inviting)
    }

    /// Goes to the next step. In presentation mode, an open question is revealed first. An explainer skips neither a question nor an action.
    pub fn forward(self) {
        let reveals = untrack(|| self.is_explainer()) || self.present.get_untracked() && self.has_open_question();
        if !(reveals && self.reveal()) {
            self.next();
        }
    }

    /// Does what the step asks of the reader. Returns false if it asks nothing.
    pub(super) fn reveal(self) -> bool {
        let asks = self.standing.get_untracked() == StepStatus::Asking;
        if asks {
            self.answer(None);
        }
        let invites = self.standing.get_untracked() == StepStatus::Inviting;
        if invites {
            self.show(|player| player.attempt().into(), true);
        }
        asks || invites
    }

    /// The index of the current step, untracked.
    pub fn index(self) -> usize {
        self.step.with_untracked(|step| step.as_ref().map_or(0, |step| step.index))
    }

    /// Enters the next step, or finishes the tour after the last one.
    fn next(self) {
        if self.is_last_step() { self.finish() } else { self.enter(self.index() + 1) }
    }

    pub(super) fn is_last_step(self) -> bool {
        self.step.with_untracked(|step| step.as_ref().is_none_or(|step| step.index + 1 == step.count))
    }

    /// Goes to the previous step.
    pub fn back(self) {
        if let Some(before) = self.index().checked_sub(1) {
            self.enter(before);
        }
    }

    pub(super) fn show_step(self, index: usize, plays: bool) {
        self.plays_through.set_value(false);
        self.show(|player| player.enter(index).into(), plays);
    }

    /// Goes to the start of a step, and plays it.
    pub fn enter(self, index: usize) {
        self.show_step(index, true);
        // The reader sees the step's starting state before it changes. An explainer's is already on screen.
        if let Some(playground) = self.app.current_run()
            && playground.playing.get_untracked()
            && !untrack(|| self.is_explainer())
        {
            playground.send(Event::Linger);
        }
    }

    /// Ends the tour and keeps the run.
    pub fn leave(self) {
        self.end();
        focus::when_rendered(ids::MENU);
    }

    /// The id of the running tour.
    pub fn id(self) -> Option<String> {
        self.player.with_value(|player| Some(player.as_ref()?.tour().id.clone()))
    }

    /// Adds a built-in tour to the reader's progress. An edited copy does not count.
    fn record_completion(self) {
        let id = self.id().unwrap_or_default();
        let built_in = catalog::catalog().find_tour(&id).ok().and_then(|entry| entry.text());
        if self.text.with_value(|text| built_in == Some(text)) {
            progress::add(progress::TOURS, &id);
        }
    }

    /// Ends the tour after its last step and shows the ending.
    fn finish(self) {
        self.record_completion();
        let ending = self.player.with_value(|player| {
            let tour = player.as_ref()?.tour();
            let saw = if tour.saw.is_empty() { format!("“{}”", tour.title) } else { tour.saw.clone() };
            Some(Ending { saw, next: catalog::catalog().tour_after(&tour.id, tour.run().entry.info.id) })
        });
        if let Some(playground) = self.app.current_run() {
            playground.send(Event::Pause);
            playground.send(Event::StopAt(None));
        }
        self.end();
        self.ending.set(ending);
        focus::when_rendered(ids::PLAY_ON);
    }

    /// Closes the ending and lets the run play.
    pub fn play_on(self) {
        self.ending.set(None);
        focus::when_rendered(ids::MENU);
        if let Some(playground) = self.app.current_run()
            && !media::prefers_reduced_motion()
        {
            playground.send(Event::Play);
        }
    }

    /// Handles a key press: slide keys in presentation mode, and otherwise the card's keys.
    pub(super) fn handle_key(self, key: &str, presenting: bool) -> bool {
        let has_slide_keys = presenting || untrack(|| self.is_explainer()) && !self.present.get_untracked();
        match key {
            "1" | "2" | "3" | "4" if self.standing.get_untracked() == StepStatus::Asking => {
                self.choose_answer(usize::from(key.as_bytes()[0] - b'1'));
            }
            " " | "ArrowRight" if has_slide_keys => self.forward(),
            "ArrowLeft" if has_slide_keys => self.back(),
            "n" | "N" | "PageDown" if !presenting => self.forward(),
            "p" | "P" | "PageUp" if !presenting => self.back(),
            "Escape"
                if untrack(|| self.is_free_play())
                    && let Some(playground) = self.app.current_run()
                    && playground.selected.with_untracked(Option::is_some) =>
            {
                playground.send(Event::Select(None))
            }
            "Escape" if !presenting => self.leave(),
            _ => return false,
        }
        true
    }

    /// Chooses an answer by its index. An index out of range is ignored.
    pub fn choose_answer(self, place: usize) {
        let count = self.step.with_untracked(|step| {
            step.as_ref().and_then(|step| step.prediction.as_ref()).map_or(0, |prediction| prediction.answers.len())
        });
        if place < count {
            self.answer(Some(place));
            let has_action_button =
                self.standing.get_untracked() == StepStatus::Inviting && !untrack(|| self.is_explainer());
            focus::when_rendered(if has_action_button { ids::ACTION } else { ids::NEXT });
        }
    }

    /// Whether the run is playing. Tracked.
    pub fn is_playing(self) -> bool {
        self.app.playground.get().is_some_and(|playground| playground.playing.get())
    }

    /// The action that the step currently offers. Tracked.
    pub fn action(self) -> Option<StepAction> {
        match self.standing.get() {
            StepStatus::Inviting => Some(StepAction::Attempt),
            StepStatus::Waiting if !self.is_playing() => Some(StepAction::Watch),
            StepStatus::Missed => Some(StepAction::Again),
            StepStatus::Away => Some(StepAction::Return),
            StepStatus::Asking | StepStatus::Reading | StepStatus::Waiting | StepStatus::Reached => None,
        }
    }

    /// Performs a step's action.
    pub fn perform(self, action: StepAction) {
        match action {
            StepAction::Attempt => self.show(|player| player.attempt().into(), true),
            StepAction::Watch => {
                if let Some(playground) = self.app.current_run() {
                    playground.send(Event::Play);
                }
            }
            StepAction::Again | StepAction::Return => self.enter(self.index()),
        }
        focus::by_id(ids::NEXT);
    }
}

/// What the card's middle button does.
#[derive(Clone, Copy, PartialEq, Eq)]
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

/// A [`Scene`] that does not borrow the player.
struct OwnedScene {
    run: session::Run,
    time_us: u64,
    until_us: Option<u64>,
    plays: bool,
    speed: Option<f64>,
    reveal: Reveal,
}

impl From<Scene<'_>> for OwnedScene {
    fn from(scene: Scene<'_>) -> Self {
        let Scene { run, time_us, plays, until_us, speed, reveal } = scene;
        Self { run: run.clone(), time_us, until_us, plays, speed, reveal: reveal.clone() }
    }
}
