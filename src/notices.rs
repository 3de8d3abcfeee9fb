//! The error banner, which shows one problem at a time, and the announcements for screen readers.

use serde_json::json;

use crate::platform::api::{self, Topic};
use crate::reactive::RwSignal;

/// A handle to the banner's state.
#[derive(Clone, Copy)]
pub struct Notices {
    /// The message in the banner, if there is one.
    pub problem: RwSignal<Option<String>>,
    /// The text of the page's live region.
    pub announcement: RwSignal<String>,
}

impl Notices {
    /// Starts with an empty banner.
    pub fn new() -> Self {
        Self { problem: RwSignal::new(None), announcement: RwSignal::new(String::new()) }
    }

    /// Shows a problem and emits it to scripts as an `error` event.
    pub fn report(self, problem: String) {
        api::emit(Topic::Error, || json!({"message": problem}));
        self.problem.set(Some(problem));
    }

    /// Hides the banner.
    pub fn clear(self) {
        self.problem.set(None);
    }
}
