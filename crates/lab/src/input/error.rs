//! Errors in user input, with their location.

use std::fmt::{self, Write as _};

/// The maximum number of characters shown of an error's location or message.
const QUOTED_MAX: usize = 400;

/// The maximum size of a list of names, in bytes, so that the whole message fits in [`QUOTED_MAX`].
const LIST_BYTES_MAX: usize = 280;

/// The Jaro similarity above which a name counts as a typo of another.
const TYPO_SIMILARITY_MIN: f64 = 0.8;

/// Returns the known name that `given` is most likely a typo of, if any.
#[must_use]
pub fn closest<'a>(given: &str, known: &[&'a str]) -> Option<&'a str> {
    let (mut best, mut best_similarity) = (None, TYPO_SIMILARITY_MIN);
    for &name in known {
        let similarity = strsim::jaro(given, name);
        if similarity > best_similarity {
            (best, best_similarity) = (Some(name), similarity);
        }
    }
    best
}

/// Lists the valid names for an error about `given`. A list that is too long starts with the closest name, and ends with a
/// count of the names left out.
#[must_use]
pub fn alternatives(given: &str, known: &[&str]) -> String {
    let all = known.join(", ");
    if all.len() <= LIST_BYTES_MAX {
        return all;
    }

    let first = closest(given, known).unwrap_or(known[0]);
    let mut list = first.to_owned();
    let mut left_out = 0;
    for name in known.iter().filter(|&&name| name != first) {
        if left_out == 0 && list.len() + name.len() < LIST_BYTES_MAX {
            list.push_str(", ");
            list.push_str(name);
        } else {
            left_out += 1;
        }
    }
    if left_out == 0 { list } else { format!("{list} and {left_out} more") }
}

/// Whether a character can disturb the text around it: a control, a line or paragraph separator, or a bidirectional override.
pub(super) fn is_control(character: char) -> bool {
    character.is_control() || matches!(character, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// An error in user input: a location and a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InputError {
    /// The location, such as `commands[2].node` or `set.latency-ms`.
    pub place: String,
    /// The message: what is wrong and what was expected.
    pub problem: String,
}

impl InputError {
    /// Creates an error from a location and a message.
    pub fn new(place: impl Into<String>, problem: impl Into<String>) -> Self {
        Self { place: place.into(), problem: problem.into() }
    }

    /// Creates the error for a value of the wrong type, form or range: `expected an object, found a list`.
    pub fn expected(place: impl Into<String>, expected: impl fmt::Display, found: impl fmt::Display) -> Self {
        Self::new(place, format!("expected {expected}, found {found}"))
    }

    /// Creates the error for a name that is not among the `known` ones: `unknown node "n9"; expected one of n1, n2`.
    pub fn unknown(place: impl Into<String>, noun: &str, given: &str, known: &[&str]) -> Self {
        if known.is_empty() {
            return Self::new(place, format!("unknown {noun} \"{given}\"; none are available"));
        }
        Self::new(place, format!("unknown {noun} \"{given}\"; expected one of {}", alternatives(given, known)))
    }

    /// Prefixes the location with its parent: `node` within `commands[2]` becomes
    /// `commands[2].node`.
    #[must_use]
    pub fn within(self, outer: &str) -> Self {
        let place = match self.place.as_str() {
            "" => outer.to_owned(),
            inner if inner.starts_with('[') => format!("{outer}{inner}"),
            inner => format!("{outer}.{inner}"),
        };
        Self { place, ..self }
    }
}

/// Always a single line of bounded length, without control characters.
impl fmt::Display for InputError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.place.is_empty() {
            write!(f, "{}: ", OneLine(&self.place))?;
        }
        OneLine(&self.problem).fmt(f)
    }
}

/// Displays a string in double quotes, as the found value of an error.
#[derive(Clone, Copy, Debug)]
pub struct Quoted<'a>(pub &'a str);

impl fmt::Display for Quoted<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{}\"", self.0)
    }
}

/// Displays text that may contain user input as part of one line: truncated, and with control
/// characters replaced by spaces.
#[derive(Clone, Copy, Debug)]
pub struct OneLine<'a>(pub &'a str);

impl fmt::Display for OneLine<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for character in self.0.chars().take(QUOTED_MAX) {
            f.write_char(if is_control(character) { ' ' } else { character })?;
        }
        if self.0.chars().nth(QUOTED_MAX).is_some() { f.write_str("…") } else { Ok(()) }
    }
}

impl std::error::Error for InputError {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrong_value_gives_the_expected_and_the_found_value() {
        let error = InputError::expected("at", "a time", Quoted("soon"));
        assert_eq!(error.to_string(), "at: expected a time, found \"soon\"");
    }

    #[test]
    fn unknown_name_lists_the_known_ones() {
        let error = InputError::unknown("to", "node", "n9", &["n1", "n2"]);
        assert_eq!(error.to_string(), "to: unknown node \"n9\"; expected one of n1, n2");
    }

    #[test]
    fn unknown_name_without_known_ones_has_no_empty_list() {
        let error = InputError::unknown("", "metric", "x", &[]);
        assert_eq!(error.to_string(), "unknown metric \"x\"; none are available");
    }
}
