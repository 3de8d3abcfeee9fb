//! What is wrong with somebody's input, and where.

use std::fmt::{self, Write as _};

/// Most characters of a place or a problem that are shown.
const QUOTED_MAX: usize = 400;

/// Most bytes of a list of names, so that the message around it fits into [`QUOTED_MAX`].
const LIST_BYTES_MAX: usize = 280;

/// The Jaro similarity from which one name counts as a typo of another.
const TYPO_SIMILARITY_MIN: f64 = 0.8;

/// The known name that `given` is most likely a typo of, if any.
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
    let (mut list, mut left_out) = (first.to_owned(), 0);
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

/// A problem with input: the place it was found in and what is wrong there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InputError {
    /// The place, such as `commands[2].node` or `set.latency-ms`.
    pub place: String,
    /// What is wrong, and what would be right.
    pub problem: String,
}

impl InputError {
    /// A problem at a place.
    pub fn new(place: impl Into<String>, problem: impl Into<String>) -> Self {
        Self { place: place.into(), problem: problem.into() }
    }

    /// The same problem, seen from further out: `commands[2]` before `node`.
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

/// One line of bearable length without control characters, whatever the input was.
impl fmt::Display for InputError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.place.is_empty() {
            write!(f, "{}: ", OneLine(&self.place))?;
        }
        OneLine(&self.problem).fmt(f)
    }
}

/// A text that may quote what somebody typed, as part of one line.
#[derive(Clone, Copy, Debug)]
pub struct OneLine<'a>(pub &'a str);

impl fmt::Display for OneLine<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for character in self.0.chars().take(QUOTED_MAX) {
            // Line and paragraph separators are no control characters, but break lines all the same.
            let breaks = character.is_control() || matches!(character, '\u{2028}' | '\u{2029}');
            // A bidirectional override would mirror the rest of the message.
            let mirrors = matches!(character, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
            f.write_char(if breaks || mirrors { ' ' } else { character })?;
        }
        if self.0.chars().nth(QUOTED_MAX).is_some() { f.write_str("…") } else { Ok(()) }
    }
}

impl std::error::Error for InputError {}
