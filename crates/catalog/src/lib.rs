//! The catalog of all labs and tours, generated from the families' folders by this crate's build script.

pub mod address;
pub mod challenges;
mod courses;
mod destination;
mod discovery;
pub mod ignored_params;
#[cfg(not(feature = "all-families"))]
mod placeholder;
pub mod questions;
pub mod site_search;

use lab::{Card, Entry, InputError};
use search::experiment;
use session::{Catalog, Code, Family, LabListing, LabTexts, ModelLimits, Run, TourEntry, TourText};
#[cfg(split)]
use session::{Lazy, LoadError};

pub use courses::{Course, CourseSection};
pub use destination::{Destination, Page};
pub use discovery::{
    Article, EDITORS, Editor, Headline, PATHS, PRODUCTS, Path, SEQUELS, SUBJECTS, SUGGESTED_SEARCHES, Sequel, Subject,
    incidents,
};

/// Embeds a tour's text. A published page fetches the text instead.
#[cfg(not(split))]
macro_rules! tour_text {
    ($path:literal) => {
        TourText::Here(include_str!($path))
    };
}
#[cfg(split)]
macro_rules! tour_text {
    ($path:literal) => {
        TourText::Apart(std::sync::OnceLock::new())
    };
}

include!(concat!(env!("OUT_DIR"), "/catalog.rs"));

/// Returns the catalog of all labs and tours.
#[must_use]
pub const fn catalog() -> &'static Catalog {
    &CATALOG
}

/// Returns the labs of each family, in display order. No slice is empty.
pub fn families() -> impl Iterator<Item = &'static [LabListing]> {
    CATALOG.labs.chunk_by(|a, b| a.family.id == b.family.id)
}

/// Returns whether a lab runs scripts. The page loads the sandbox only for these labs.
#[must_use]
pub fn runs_scripts(lab: &LabListing) -> bool {
    lab.card.id == "own-node"
}

/// Returns the run that the page opens a lab with. In a lab that runs scripts, that is the hunt for its first template's bug.
///
/// # Errors
///
/// Fails if the lab's opening settings are invalid.
pub fn opening_run(entry: &'static Entry) -> Result<Run, InputError> {
    let mut run = Run::of_opening(entry)?;
    if entry.info.takes_script() {
        run.variant = &entry.info.variants[1];
    }
    Ok(run)
}

/// Returns a run that replays a test, given the JSON that `netsplit open` serves.
///
/// # Errors
///
/// Fails if the text is not such a recording.
#[cfg(feature = "all-families")]
pub fn read_recording(text: &str) -> Result<Run, InputError> {
    custom::recording::open(text).map(Run::of_entry)
}

/// Stands in until all families are built.
///
/// # Errors
///
/// Always fails.
#[cfg(not(feature = "all-families"))]
pub fn read_recording(_: &str) -> Result<Run, InputError> {
    Err(InputError::new("", "this build of the page cannot show recordings yet"))
}

/// The texts that `list` shows beside the catalog.
pub const LAB_TEXTS: LabTexts = LabTexts { model_limits, starter_story };

/// Returns the limits of the lab with this id.
#[must_use]
pub fn model_limits(lab: &str) -> Option<ModelLimits> {
    LIMITS.iter().find(|(id, _)| *id == lab).map(|(_, limits)| *limits)
}

/// Returns the scenario that shows the idea of the lab with this id. It is a file in `starters/`, or else one of the editor's
/// examples.
#[must_use]
pub fn starter_story(lab: &str) -> Option<&'static str> {
    let story = STARTER_STORIES.iter().find(|(id, _)| *id == lab).map(|(_, text)| *text);
    story.or_else(|| scenario::editor::example_of(catalog(), lab))
}

/// Wraps a failure to load a chunk. The page's loader words the message that the user sees.
#[cfg(split)]
fn not_loaded(error: wasm_split_helpers::SplitLoaderError) -> LoadError {
    LoadError(error.to_string())
}
