//! Opens the recording of a `netsplit test`, which `netsplit open` serves beside the page.

use catalog::address::StartupOptions;
use leptos::task::spawn_local;
use session::Run;

use super::state::AppState;
use crate::loader::split_point;
use crate::platform::{api, hooks, media, net};
use crate::playground::Event;

type Then = Box<dyn FnOnce(&StartupOptions)>;

split_point!(custom: fn fetcher() -> fn(AppState, StartupOptions, Then) = AppState::fetch_recording);

impl AppState {
    /// Opens the recording that an address names, then calls `then`.
    pub(super) fn open_recording(self, opening: StartupOptions, then: Then) {
        spawn_local(async move {
            match fetcher().load().await {
                Ok(fetch) => fetch(self, opening, then),
                Err(error) => self.notices.report(error.0),
            }
        });
    }

    fn fetch_recording(self, mut opening: StartupOptions, then: Then) {
        let path = opening.recording.take().unwrap_or_default();
        hooks::start_addon("recording");
        net::fetch_text(&path.clone(), move |text| {
            match text.and_then(|text| catalog::read_recording(&text).map_err(|error| error.to_string())) {
                Ok(run) => {
                    self.show_recording(&run, opening, then);
                    api::set_ready();
                }
                Err(problem) => {
                    opening.problems.push(format!("{path}: {problem}"));
                    self.open_address(opening, then);
                }
            }
        });
    }

    fn show_recording(self, run: &Run, opening: StartupOptions, then: Then) {
        let info = run.entry.info;
        let playground = self.show(run, Some(0));
        playground.send(Event::SetSpeed(opening.speed));
        playground.send(Event::ShowPicture(opening.picture.unwrap_or(info.opening.picture)));
        match &opening.lenses {
            Some(lenses) => playground.send(Event::RequestNamedLenses(lenses.clone())),
            // On a phone, the panel would cover the stage.
            None if media::is_narrow() => {}
            None => playground.send(Event::RequestLenses(info.opening.lenses.to_vec())),
        }
        then(&opening);
        let plays = !opening.paused && !media::prefers_reduced_motion();
        playground.send(Event::ReviewRecording { time_us: opening.time_us, plays });
    }
}
