//! Carries the open run, its branches and the runs before it across a reload.

use lab::InputError;
use leptos::prelude::untrack;
use leptos::task::spawn_local;

use super::state::AppState;
use crate::loader::codec::{self, Codec, codec};
use crate::loader::{LoadFailure, Resource};
use crate::platform::location;
use crate::playground::Playground;

/// The largest state that a tab saves.
const SAVED_BYTES_MAX: usize = 1 << 20;

impl AppState {
    /// The state to save when the page is unloaded. It is empty if it is too large, and `None` if it cannot be written yet.
    pub(super) fn snapshot(self) -> Option<String> {
        // A second reload before the first has been restored must not lose anything.
        if let Some(saved) = self.restoring.get_value() {
            return Some(saved);
        }
        let saved = self.current_run().filter(|it| !untrack(|| it.is_recording()))?.save(codec()?).to_string();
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
        let read = move |codec: Codec| {
            let json = match (codec.parse)(&saved) {
                Ok(json) => json,
                Err(error) => return finish(Err(error)),
            };
            let lab = (codec.lab_of)(&json["open"]["run"]);
            let open = move || {
                self.from_link.set(false);
                finish(self.current_run().map_or(Ok(()), |playground| playground.restore(&json, codec)));
            };
            match lab {
                Some(lab) => self.loader.request(Resource::Lab(lab), open, on_failure),
                None => open(),
            }
        };
        self.loader.with_codec(read, on_failure);
    }

    /// Reloads the page at a link to the open run.
    pub fn reload(self) {
        spawn_local(async move {
            // Without the codec there is no link, and the current address has to do.
            let _ = codec::load().await;
            let link = self.current_run().and_then(Playground::long_url);
            location::reload(link.as_deref());
        });
    }
}
