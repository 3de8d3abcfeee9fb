//! The catalog of all labs and tours, generated from the families' folders by this crate's build script.

pub mod address;
mod ways;

use lab::Card;
#[cfg(split)]
use lab::{Entry, Panes};
use search::experiment;
use session::{Catalog, Code, Family, LabListing, TourEntry, TourText};
#[cfg(split)]
use session::{Lazy, LoadError};

pub use ways::{Headline, PATHS, Path, products};

/// The text of a tour: a published page fetches it.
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

include!(concat!(env!("OUT_DIR"), "/catalogue.rs"));

/// All labs and all tours.
#[must_use]
pub const fn catalog() -> &'static Catalog {
    &CATALOGUE
}

/// The loader says why in the page's own words; all that the code knows is that nothing came.
#[cfg(split)]
fn not_loaded(error: wasm_split_helpers::SplitLoaderError) -> LoadError {
    LoadError(error.to_string())
}
