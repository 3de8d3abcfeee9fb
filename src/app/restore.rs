//! Carries the open run, its branches and the runs before it across a reload.

use lab::InputError;
use leptos::prelude::untrack;
use player::Player;
use session::Run;

use super::state::AppState;
use crate::loader::{LoadFailure, Resource};
use crate::platform::location;
use crate::playground::Event;

/// The largest state that a tab saves.
const SAVED_BYTES_MAX: usize = 1 << 20;

impl AppState {
    /// The state to save when the page is unloaded. It is empty if it is too large, and `None` if there is no run to save.
    pub(super) fn snapshot(self) -> Option<String> {
        // A second reload before the first has been restored must not lose anything.
        if let Some(saved) = self.restoring.get_value() {
            return Some(saved);
        }
        let saved = self.current_run().filter(|it| !untrack(|| it.is_recording()))?.query(Player::save).to_string();
        Some(if saved.len() <= SAVED_BYTES_MAX { saved } else { String::new() })
    }

    /// Restores a [`AppState::snapshot`]. A damaged one is reported and dropped.
    pub(super) fn restore(self, saved: String) {
        let finish = move |result: Result<(), InputError>| {
            self.restoring.set_value(None);
            if let Err(error) = result {
                self.notices.report(format!("What this tab had open before could not be brought back: {error}"));
            }
        };
        let on_failure = move |failure| {
            if failure == LoadFailure::Superseded {
                self.restoring.set_value(None);
            }
        };
        self.restoring.set_value(Some(saved.clone()));
        let json = match lab::input::json::parse(saved.as_bytes(), "it is damaged") {
            Ok(json) => json,
            Err(error) => return finish(Err(error)),
        };
        let lab = Run::lab_of(catalog::catalog(), &json["open"]["run"]);
        let open = move || {
            self.from_link.set(false);
            finish(self.current_run().map_or(Ok(()), |playground| playground.try_send(Event::Restore(json))));
        };
        match lab {
            Some(lab) => self.loader.request(Resource::Lab(lab), open, on_failure),
            None => open(),
        }
    }

    /// Reloads the page at a link to the open run.
    pub fn reload(self) {
        let link = self.current_run().and_then(|playground| playground.share_url().ok());
        location::reload(link.as_deref());
    }
}
