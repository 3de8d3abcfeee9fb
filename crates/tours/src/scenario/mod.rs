//! Scenarios: a story in plain lines, compiled to a [`Tour`](crate::Tour). `docs/SCENARIOS.md` documents the language.
//!
//! Authors give no times, and a line may name a node by its role, so the compiler plays the run as it reads.
//! `text` splits the lines, `setup` makes the run, `action` parses a line against the current `cast`, and `perform` carries it
//! out on the `playhead`, which also decides how long it plays. Claims are checked against its `history`. The words of each lab
//! come from its [`ScenarioInfo`](lab::scenario::ScenarioInfo).
//! A `dialect` adds the lines of clock exercises or of rings, and `mermaid` reads a sequence diagram as such an exercise.

mod action;
mod arguments;
mod bound;
mod card;
mod cast;
mod claim;
mod claim_text;
mod clocks;
mod compile;
mod data;
mod dialect;
pub mod editor;
mod event;
mod history;
mod job_names;
mod lab_choice;
mod mermaid;
mod naming;
mod network;
mod operation;
mod perform;
mod phrase;
mod playhead;
mod preview;
mod problem;
mod reading;
mod ring;
mod setup;
mod text;
mod vocabulary;

pub(crate) use compile::compile;
pub use preview::example_lines;
pub(crate) use setup::lab_of;
pub(crate) use text::empty_error;
pub use text::{BYTES_MAX, LINES_MAX};

/// Whether a text has nothing but blank lines and comments.
#[must_use]
pub fn is_blank(text: &str) -> bool {
    text::is_blank(text)
}

/// Whether a text is a scenario or a Mermaid sequence diagram, as opposed to TOML or JSON.
#[must_use]
pub fn is_scenario(text: &str) -> bool {
    text::is_scenario(text) || mermaid::is_diagram(text)
}
