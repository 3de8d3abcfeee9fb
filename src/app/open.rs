//! The ways to open a run: from an address, a link, a file, a recording or a script.
//!
//! A run cannot be read without its lab's code. So each way first finds the lab, then has the loader fetch it, and only then
//! reads the run and replaces the open one.

use catalog::address::{Chrome, SPEED_RANGE, StartupOptions};
use lab::InputError;
use serde_json::Value;
use session::Run;
use view::Picture;
use view::lens::LensKind;
use view::pane::RunAt;

use super::state::AppState;
use crate::loader::{LoadFailure, Resource};
use crate::platform::{dom, hooks, media, net};
use crate::playground::Event;

/// How long a bug's recording plays before it reaches the violation, in real seconds.
const LEAD_IN_S: f64 = 4.0;

/// The speed for a recording: the lab's own, halved until a short recording lasts at least half of the lead-in.
fn recording_speed(lab_speed: f64, end_us: u64) -> f64 {
    let mut speed = lab_speed;
    while end_us as f64 / 1e6 / speed < LEAD_IN_S / 2.0 && speed / 2.0 >= SPEED_RANGE.0 {
        speed /= 2.0;
    }
    speed
}

impl AppState {
    /// Opens the run that an address names, then calls `then`.
    pub(super) fn open_address(self, mut opening: StartupOptions, then: impl FnOnce(&StartupOptions) + 'static) {
        if opening.recording.is_some() {
            return self.open_recording(opening, Box::new(then));
        }
        let lab = opening.lab;
        let show_problems = move |opening: &StartupOptions| {
            self.notices.problem.set((!opening.problems.is_empty()).then(|| opening.problems.join(" · ")));
        };
        show_problems(&opening);
        let open = move || {
            let known = opening.problems.len();
            let run = match opening.read_run() {
                Ok(run) => run,
                Err(error) => return self.notices.report(error.to_string()),
            };
            if opening.problems.len() != known {
                show_problems(&opening);
            }
            // The home page's run goes on from where its animation is.
            let animation = hooks::take_opening_animation().filter(|_| opening.home);
            self.opening_size.set_value(animation.map(|(_, size)| size));
            let playground = self.show(&run, opening.time_us.or(animation.map(|(time_us, _)| time_us)));
            playground.send(Event::SetSpeed(opening.speed));
            playground.send(Event::ShowPicture(opening.picture.unwrap_or(run.entry.info.opening.picture)));
            if opening.log.is_some() {
                playground.send(Event::ShowPicture(Picture::SpaceTime));
                self.pending_log.set(opening.log.clone());
            }
            if let Some(lenses) = &opening.lenses {
                playground.send(Event::RequestNamedLenses(lenses.clone()));
            }
            if let Some(compare) = opening.compare.as_ref().filter(|_| !opening.home) {
                playground.send(Event::CompareWith(compare.clone()));
            }
            self.from_link.set(opening.linked && opening.chrome == Chrome::Full);
            let reduced_motion = media::prefers_reduced_motion();
            let waits = opening.paused || opening.linked || opening.time_us.is_some() || opening.challenge.is_some();
            let is_hidden = opening.home && opening.page != catalog::Page::Home;
            if !(waits || reduced_motion || is_hidden) {
                playground.send(Event::Play);
            }
            then(&opening);
        };
        self.loader.request(Resource::Lab(lab), open, drop);
    }

    /// Opens a fresh run of a lab at the lab's speed. It plays if the previous run was playing.
    pub fn open_lab(self, lab: &str) {
        let listed = match catalog::catalog().find(lab) {
            Ok(listed) => listed,
            Err(error) => return self.notices.report(error.to_string()),
        };
        let open = move || match listed.entry().and_then(catalog::opening_run).and_then(Run::into_plain) {
            Ok(run) => {
                let was_playing = self.current_run().is_some_and(|playground| playground.playing.get_untracked());
                let playground = self.switch_to(&run, None);
                playground.send(Event::SetSpeed(None));
                if was_playing {
                    playground.send(Event::Play);
                }
            }
            Err(error) => self.notices.report(error.to_string()),
        };
        self.loader.request(Resource::Lab(listed), open, drop);
    }

    /// Opens the run in a link's fragment, then calls `then`.
    pub fn open_link(self, fragment: &str, then: impl FnOnce() + 'static) {
        let earlier = session::link::earlier_system(fragment);
        let open = move |run: &Run| {
            let playground = self.switch_to(run, None);
            if let Some(earlier) = earlier {
                playground.send(Event::CompareWith(earlier));
            }
            self.from_link.set(true);
            then();
        };
        self.read(fragment.into(), move |run| self.open_or_report(run, open), drop);
    }

    /// Opens the run and moment that a pane refers to, with the client history if the lab has one.
    pub fn open_at(self, moment: RunAt) {
        let open = move |run: &Run| {
            let (playground, history) =
                (self.switch_to(run, Some(moment.at_us)), LensKind::Pane(&lab::definition::history_pane::HISTORY));
            playground.send(Event::SetSpeed(None));
            if run.entry.info.capabilities.lenses.contains(&history) {
                playground.send(Event::RequestLenses(vec![history, LensKind::Checks]));
            }
        };
        self.read(moment.run.into(), move |run| self.open_or_report(run, open), drop);
    }

    /// Simulates a run whose history a pane needs, then calls `then`. The open run is not affected.
    pub fn play_for(self, need: RunAt, then: impl FnOnce() + 'static) {
        let play = move |run: Result<Run, InputError>| match run.and_then(|run| run.play_for(need)) {
            Ok(()) => then(),
            Err(error) => self.notices.report(error.to_string()),
        };
        self.read(need.run.into(), play, drop);
    }

    /// Opens the run in a file. `name` is for error messages.
    pub fn open_file(self, name: String, text: String) {
        let open = move |run: Result<Run, InputError>| match run {
            Ok(run) => drop(self.switch_to(&run, None)),
            Err(error) => self.notices.report(format!("{name}: {error}")),
        };
        self.read(text.into(), open, drop);
    }

    /// Fetches and plays the recording of a bug variant, then calls `shown`.
    pub fn show_bug(self, lab: &str, variant: &str, shown: impl FnOnce() + 'static) {
        let path = format!("bugs/{lab}/{variant}.json");
        let named = path.clone();
        net::fetch_text(&path, move |text| match text {
            Ok(text) => self.play_recording(&text, shown),
            Err(problem) => self.notices.report(InputError::new(named, problem).to_string()),
        });
    }

    /// Opens a recording shortly before its end and plays it to the end.
    fn play_recording(self, text: &str, shown: impl FnOnce() + 'static) {
        let open = move |run: &Run| {
            let end_us = run.end.as_ref().map_or(0, |end| end.time_us);
            let speed = recording_speed(run.entry.info.opening.speed, end_us);
            let lead_us = (LEAD_IN_S * speed * 1e6) as u64;
            let playground = self.switch_to(run, Some(end_us.saturating_sub(lead_us)));
            dom::mark_preset_settings(true);
            playground.send(Event::SetSpeed((speed != run.entry.info.opening.speed).then_some(speed)));
            playground.send(Event::StopAt(Some(end_us)));
            playground.send(Event::Play);
            shown();
        };
        self.read(text.into(), move |run| self.open_or_report(run, open), drop);
    }

    /// Opens a run for a script and passes the result to `opened`.
    pub(super) fn open_for_script(self, run: Value, opened: impl Fn(Result<(), InputError>) + Clone + 'static) {
        let done = opened.clone();
        let open = move |run: Result<Run, InputError>| {
            done(run.map(|run| {
                self.switch_to(&run, None);
                self.script_loads.update(|count| *count += 1);
            }));
        };
        let lab = Run::lab_of(catalog::catalog(), &run).map_or("", |lab| lab.card.id);
        let on_failure = move |failure| {
            let problem = match failure {
                LoadFailure::Superseded => "is superseded by a newer one".to_owned(),
                LoadFailure::Failed(problem) => format!("the code of {lab} could not be loaded: {problem}"),
            };
            opened(Err(InputError::new("run", problem)));
        };
        self.read(run, open, on_failure);
    }

    /// Reads a run from JSON or text and passes it on once its lab is loaded. An error that shows without loading anything is
    /// passed on at once, so that bad input does not supersede a pending load.
    fn read(
        self,
        run: Value,
        then: impl FnOnce(Result<Run, InputError>) + 'static,
        on_failure: impl FnOnce(LoadFailure) + 'static,
    ) {
        let lab = Run::lab_of(catalog::catalog(), &run);
        let read = move || match &run {
            Value::String(text) => Run::from_text(catalog::catalog(), text),
            data => Run::from_json(catalog::catalog(), data),
        };
        match (lab, read()) {
            (Some(lab), Ok(run)) => self.loader.request(Resource::Lab(lab), move || then(Ok(run)), on_failure),
            (Some(lab), Err(_)) if lab.entry().is_err() => {
                self.loader.request(Resource::Lab(lab), move || then(read()), on_failure)
            }
            (_, result) => then(result),
        }
    }

    fn open_or_report(self, run: Result<Run, InputError>, open: impl FnOnce(&Run)) {
        match run {
            Ok(run) => open(&run),
            Err(error) => self.notices.report(error.to_string()),
        }
    }
}
