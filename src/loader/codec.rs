//! The functions that read and write runs. Most visitors need them only to share a run, so a published page loads them on
//! demand and the main file calls them through [`Codec`].

use std::cell::Cell;

use lab::{Entry, InputError, json};
use serde_json::Value;
use session::{Contrast, LabListing, LoadError, Run, Session, link};

use super::split_point;

/// Pointers to the functions that read and write runs.
#[derive(Clone, Copy)]
pub struct Codec {
    /// Finds the lab of a run in JSON or text. A run cannot be read until its lab's code is loaded.
    pub lab_of: fn(&Value) -> Option<&'static LabListing>,
    /// Reads a run from JSON or text.
    pub read: fn(&Value) -> Result<Run, InputError>,
    /// Writes a run as JSON.
    pub to_json: fn(&Run) -> Value,
    /// Writes a run as an uncompressed link, for the page's own use.
    pub to_link: fn(&Run) -> Result<String, InputError>,
    /// Derives the second run of a side-by-side pair.
    pub derive: fn(&Contrast, &Run) -> Result<Run, InputError>,
    /// Writes a session with all its branches.
    pub save: fn(&Session) -> Value,
    /// Reads what `save` wrote.
    pub restore: fn(&Value) -> Result<Session, InputError>,
    /// Parses JSON.
    pub parse: fn(&str) -> Result<Value, InputError>,
    /// Builds the run that a lab's card shows.
    pub showcase: fn(&'static Entry) -> Result<Run, InputError>,
}

impl Codec {
    /// Naming this links the codec into the caller's chunk.
    const LINKED: Self = Self {
        lab_of: |run| Run::lab_of(catalog::catalog(), run),
        read: |run| match run {
            Value::String(text) => Run::from_text(catalog::catalog(), text),
            data => Run::from_json(catalog::catalog(), data),
        },
        to_json: Run::to_json,
        to_link: link::encode_uncompressed,
        derive: |contrast, first| contrast.derive(catalog::catalog(), first),
        save: Session::to_kept,
        restore: |kept| Session::of_kept(catalog::catalog(), kept),
        parse: |text| json::parse(text.as_bytes(), "it is damaged"),
        showcase: Run::of_showcase,
    };
}

thread_local! {
    static CODEC: Cell<Option<Codec>> = const { Cell::new(if cfg!(split) { None } else { Some(Codec::LINKED) }) };
}

split_point! {
    fn load_chunk() -> Codec = Codec::LINKED;
    chunk "shared" at shared_on_controls_on_widgets_on_kit_on_engine
}

/// The codec, if it is loaded. [`Loader::with_codec`](super::Loader::with_codec) waits for it.
pub fn codec() -> Option<Codec> {
    CODEC.get()
}

/// Loads the codec, unless it is already loaded.
pub async fn load() -> Result<(), LoadError> {
    if codec().is_none() {
        CODEC.set(Some(load_chunk().await?));
    }
    Ok(())
}

/// Makes the codec available at once. Only chunks that build on `shared` may call this.
pub fn install() {
    CODEC.set(Some(Codec::LINKED));
}

/// The error for a use of the codec before it is loaded.
pub fn missing() -> InputError {
    InputError::new("run", "cannot be read yet")
}
