//! Compiles a scenario, a story in plain lines, to a [`Tour`]. `docs/SCENARIOS.md` documents the language.
//!
//! | Step | From, to | Knows |
//! | --- | --- | --- |
//! | `parse` | text, to a syntax tree with spans | no lab and no run |
//! | `resolve` | the tree, to the typed `story` | the lab's nodes, operations and facts |
//! | `play` | the story, to a tour and an outcome for each line | the session, but no source text |
//! | `print` | a typed line, to its canonical text | the nodes' names |
//!
//! `read` drives the first two steps, and finds the likely cause of an error. There is one reader: a line is in the grammar or in
//! a table of synonyms, or it is an error.
//!
//! A false claim does not stop the compiler: the tour lists it, and each command decides whether to fail.

mod compile;
pub mod editor;
mod parse;
mod play;
mod print;
mod problem;
mod read;
mod reference;
mod report;
mod resolve;
mod spelling;
mod story;
mod words;

use session::catalog::{Catalog, LabListing};
use tours::{Tour, TourError};

pub use compile::check;
pub use parse::lines::{BYTES_MAX, LINES_MAX, is_blank};
pub use parse::synonyms::{SYNONYMS, Synonyms};
pub use read::canonical_lines;
pub use reference::{Reference, example_lines, reference};
pub use report::{Diagnostic, DiagnosticKind, Fix, Outcome, Report, Severity};

/// Whether a text is a scenario or a Mermaid sequence diagram, as opposed to TOML or JSON.
///
/// `isScenario` in `packages/embed/fence/parse.js` has the same rule, and both are tested with `fixtures/inputs/syntax.json`.
#[must_use]
pub fn is_scenario(text: &str) -> bool {
    parse::lines::is_scenario(text) || parse::mermaid::is_diagram(text)
}

/// Compiles a scenario, or reads a tour in TOML.
///
/// # Errors
///
/// Fails with every error of the text.
pub fn read_tour(catalog: &Catalog, text: &str) -> Result<Tour, TourError> {
    if is_scenario(text) { check(catalog, text).into_tour() } else { read_toml(catalog, text) }
}

/// Like [`read_tour`], without the compiler, which the page downloads only when it is needed.
///
/// # Errors
///
/// Fails if the text is no valid tour.
pub fn read_toml(catalog: &Catalog, text: &str) -> Result<Tour, TourError> {
    if is_blank(text) && text.len() <= tours::BYTES_MAX {
        return Err(parse::lines::empty_error());
    }
    Tour::read(catalog, text)
}

/// The text of a scenario or a tour that goes into a link for readers: the same steps, without the speaker's notes and without
/// comments. A scenario's lines keep their numbers. It needs no compiler.
///
/// # Errors
///
/// Fails if the text cannot be split into its lines or fields.
pub fn for_readers(text: &str) -> Result<String, TourError> {
    if parse::mermaid::is_diagram(text) {
        Ok(parse::mermaid::without_comments(text))
    } else if parse::lines::is_scenario(text) {
        parse::lines::without_comments(text)
    } else {
        tours::for_readers(text)
    }
}

/// Like [`for_readers`], for the text of a `netsplit` fence: a scenario, or TOML that may link to a run or a tour.
///
/// # Errors
///
/// Fails if the text cannot be split into its lines or fields, or has a damaged link.
pub fn fence_for_readers(text: &str) -> Result<String, TourError> {
    if is_scenario(text) { for_readers(text) } else { tours::fence_for_readers(text, for_readers) }
}

/// Encodes the [readers' copy](for_readers) of a scenario or a tour as a `#tour1.…` fragment.
///
/// # Errors
///
/// Fails if the text has no such copy, or is too large.
pub fn link(text: &str) -> Result<String, TourError> {
    tours::link::encode_verbatim(&for_readers(text)?)
}

/// Makes a compiled scenario's picture a sequence diagram, as `show sequence` does.
///
/// # Errors
///
/// Fails if its lab has no network, or the diagram would be too large.
pub fn show_sequence(tour: &mut Tour) -> Result<(), lab::InputError> {
    if let Some(scenario) = &mut tour.scenario {
        scenario.still_steps.clear();
    }
    play::sequence::attach(tour).map_err(|problem| lab::InputError::new("", problem.text))
}

/// Whether a scenario has the line `show sequence`, so that the caller can load the diagrams' code first. It needs no compiler.
#[must_use]
pub fn shows_sequence(text: &str) -> bool {
    parse::lines::read(text).is_ok_and(|lines| lines.iter().any(parse::lines::Line::shows_sequence))
}

/// The lab of a scenario or a tour, so that the caller can load its code first. It needs no compiler.
#[must_use]
pub fn lab_of(catalog: &Catalog, text: &str) -> Option<&'static LabListing> {
    if is_scenario(text) { resolve::lab_choice::lab_of(catalog, text) } else { Tour::lab_of(catalog, text) }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_scenario_is_told_from_toml_and_json() {
        let cases: serde_json::Value =
            serde_json::from_str(include_str!("../../../fixtures/inputs/syntax.json")).unwrap();
        for (group, expected) in [("scenarios", true), ("other texts", false)] {
            for text in cases[group].as_array().unwrap() {
                assert_eq!(super::is_scenario(text.as_str().unwrap()), expected, "{text}");
            }
        }
    }
}
