//! Runs as texts and as data: reading them, writing them, and runs that are derived from others. Most who open the page have
//! no need of that before they share something, so on a published page it comes later, and this is what the rest asks for it.

use std::cell::Cell;

use lab::{Entry, InputError, json};
use serde_json::Value;
use session::{Contrast, LabListing, Run, Session, link};

/// What can be done with runs as texts.
#[derive(Clone, Copy)]
pub struct Codec {
    /// The lab that a run is about, given as data or as a text, for whoever has to fetch its code before reading the rest.
    pub lab_of: fn(&Value) -> Option<&'static LabListing>,
    /// Reads a run, given as data or as a text.
    pub read: fn(&Value) -> Result<Run, InputError>,
    /// A run as data.
    pub data: fn(&Run) -> Value,
    /// A run as a link, at length: the page keeps one to the run that is open, and shows it to nobody.
    pub link: fn(&Run) -> Result<String, InputError>,
    /// The run that stands beside a first one.
    pub derive: fn(&Contrast, &Run) -> Result<Run, InputError>,
    /// A run with all its branches as data, and as it was from such data.
    pub keep: fn(&Session) -> Value,
    pub reopen: fn(&Value) -> Result<Session, InputError>,
    /// Data that was written as a text.
    pub parse: fn(&str) -> Result<Value, InputError>,
    /// The run that a lab's card shows.
    pub showcase: fn(&'static Entry) -> Result<Run, InputError>,
}

impl Codec {
    pub const HERE: Self = Self {
        lab_of: |run| Run::lab_of(catalog::catalog(), run),
        read: |run| match run {
            Value::String(text) => Run::from_text(catalog::catalog(), text),
            data => Run::from_json(catalog::catalog(), data),
        },
        data: Run::to_json,
        link: link::encode_at_length,
        derive: |contrast, first| contrast.derive(catalog::catalog(), first),
        keep: Session::to_kept,
        reopen: |kept| Session::of_kept(catalog::catalog(), kept),
        parse: |text| json::parse(text.as_bytes(), "it is damaged"),
        showcase: Run::of_showcase,
    };
}

thread_local! {
    static CODEC: Cell<Option<Codec>> = const { Cell::new(if cfg!(split) { None } else { Some(Codec::HERE) }) };
}

/// What can be done with runs as texts, if it is there; see [`Desk::with_codec`](crate::desk::Desk::with_codec).
pub fn codec() -> Option<Codec> {
    CODEC.get()
}

/// It has come.
#[cfg(split)]
pub fn arrived(codec: Codec) {
    CODEC.set(Some(codec));
}

/// What to say where it is asked for too early.
pub fn missing() -> InputError {
    InputError::new("run", "cannot be read yet")
}
