//! Saves the open run or challenge attempt when its history entry is left, and brings it back after Back, Forward or a reload.
//!
//! The browser reports Back only afterward, when the old entry can no longer be written. So an entry holds just an id, under
//! which the run is in session storage.

use catalog::address::{self, StartupOptions};
use lab::InputError;
use leptos::prelude::untrack;
use player::Player;
use serde_json::{Value, json};
use session::Run;

use super::router::Router;
use super::state::AppState;
use crate::loader::{LoadFailure, Resource};
use crate::platform::{location, storage};
use crate::playground::Event;

/// The largest state that is saved for one history entry.
const SAVED_BYTES_MAX: usize = 1 << 20;

fn parse(saved: &str) -> Result<Value, InputError> {
    if saved.is_empty() {
        return Err(InputError::new("", "the browser's storage had no room for it"));
    }
    lab::input::json::parse(saved.as_bytes(), "it is damaged")
}

/// Whether an address leads to something other than a lab's run.
fn names_page_or_lesson(opening: &StartupOptions) -> bool {
    opening.home
        || opening.tour.is_some()
        || opening.challenge.is_some()
        || tours::link::looks_like_tour(&location::fragment())
}

impl Router {
    /// Adds a history entry, whose run is about to be opened.
    pub(super) fn push(self, query: &str) {
        location::push_query(query);
        self.change_entry();
        self.app.is_navigating.set_value(true);
    }

    /// Saves the run for the entry that has just been left, and turns to the current one.
    pub(super) fn change_entry(self) {
        // In an embed, the host decides what is open.
        if !self.embedded {
            self.save_entry();
            self.entry.set_value(Some(location::ensure_entry_id()));
        }
    }

    /// Saves the run for the entry that it belongs to.
    pub(super) fn save_entry(self) {
        let still_shows_previous_entry = self.app.is_navigating.get_value() && self.app.loader.is_pending();
        if still_shows_previous_entry || self.home.get_untracked() {
            return;
        }
        let is_in_tour = untrack(|| self.tours().has_card());
        if let (Some(entry), Some(saved)) = (self.entry.get_value(), self.app.snapshot(is_in_tour)) {
            storage::save_run(&entry, &saved);
        }
    }

    /// The run that was saved for the current entry, unless its address leads back better: a tour's address has the step.
    pub(super) fn saved_run(self, opening: &StartupOptions) -> Option<String> {
        if self.embedded || opening.recording.is_some() {
            return None;
        }
        let saved =
            location::entry_id().map_or_else(storage::run_saved_by_address, |entry| storage::saved_run(&entry))?;
        let is_readers_own =
            || parse(&saved).is_ok_and(|json| json["attempt"].is_object() || json["is_free_play"] == true);
        (!names_page_or_lesson(opening) || is_readers_own()).then_some(saved)
    }

    /// Restores a [`Router::saved_run`]. A damaged one is reported and dropped.
    pub(super) fn restore(self, saved: String, opening: &StartupOptions) {
        let app = self.app;
        let report = move |error: InputError| {
            app.notices.report(format!("What this tab had open before could not be brought back: {error}"));
        };
        let json = match parse(&saved) {
            Ok(json) => json,
            Err(error) => return report(error),
        };

        let lab = Run::lab_of(catalog::catalog(), &json["open"]["run"]);
        let is_attempt = json["attempt"].is_object();
        if !is_attempt && names_page_or_lesson(opening) {
            location::replace_address(&address::query_for_lab(lab.map(|lab| lab.card.id), &location::query()));
        }
        if opening.home {
            self.home.set(false);
        }

        app.restoring.set_value(Some(saved));
        let open = move || {
            app.restoring.set_value(None);
            app.reopen(json).unwrap_or_else(report);
        };
        let on_failure = move |failure| {
            if failure == LoadFailure::Superseded {
                app.restoring.set_value(None);
            }
        };
        match lab {
            Some(lab) if is_attempt => app.loader.request(Resource::Challenge(lab), open, on_failure),
            Some(lab) => app.loader.request(Resource::Lab(lab), open, on_failure),
            None => open(),
        }
    }
}

impl AppState {
    /// The open run, its branches and the runs before it, or only the current branch if those are too large. It is empty if that
    /// is too large as well, and `None` if there is no run to save.
    pub(super) fn snapshot(self, is_in_tour: bool) -> Option<String> {
        // A second reload before the first has been restored must not lose anything.
        if let Some(saved) = self.restoring.get_value() {
            return Some(saved);
        }
        let playground = self.current_run().filter(|it| !untrack(|| it.is_recording()))?;

        let is_own = playground.query(|player| player.is_changed() || player.comparison().is_some());
        for save in [Player::save, Player::save_current_branch] {
            let mut saved = playground.query(save);
            saved["is_free_play"] = (!is_in_tour && is_own).into();
            if let Some(attempt) = self.attempt.get_untracked() {
                saved["attempt"] = json!({"challenge": attempt.challenge.id, "is_replay": attempt.is_replay});
            }
            let saved = saved.to_string();
            if saved.len() <= SAVED_BYTES_MAX {
                return Some(saved);
            }
        }
        Some(String::new())
    }

    /// Opens a [`AppState::snapshot`] whose lab is loaded.
    fn reopen(self, saved: Value) -> Result<(), InputError> {
        let Some(playground) = self.current_run() else { return Ok(()) };
        let attempt = saved["attempt"].clone();
        self.from_link.set(false);
        playground.try_send(Event::Restore(saved))?;
        match attempt["challenge"].as_str() {
            Some(id) => self.resume_attempt(playground, id, attempt["is_replay"] != false),
            None => Ok(()),
        }
    }

    /// Reloads the page at a link to the open run.
    pub fn reload(self) {
        let link = self.current_run().and_then(|playground| playground.recovery_url().ok());
        location::reload(link.as_deref());
    }
}
