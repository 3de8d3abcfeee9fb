//! Compiles log regexes written in JavaScript syntax, and parses the header in which a log supplies
//! its own.

use regex_lite::{Regex, RegexBuilder};

use lab::InputError;

/// The maximum length of a regex, in bytes.
const REGEX_BYTES_MAX: usize = 2_000;

/// The number of bytes searched for a log's first event.
const FIRST_EVENT_BYTES_MAX: usize = 64 * 1024;

/// The optional regexes on the first two lines of a log, following ShiViz's convention.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Header<'a> {
    /// The event regex.
    pub(super) events: Option<&'a str>,
    /// The regex that separates executions. Its line may be blank or missing.
    pub(super) delimiter: Option<&'a str>,
    /// The length of the header, in bytes.
    pub(super) length: usize,
}

impl<'a> Header<'a> {
    pub(super) fn of(text: &'a str) -> Self {
        let mut lines = text.split_inclusive('\n');
        let (first, second) = (lines.next().unwrap_or_default(), lines.next().unwrap_or_default());
        if !first.contains("(?<host>") || !first.contains("(?<clock>") {
            return Self::default();
        }
        let header = Self { events: Some(first.trim_end()), delimiter: None, length: first.len() };
        let body = &text[first.len()..text.floor_char_boundary(first.len() + FIRST_EVENT_BYTES_MAX)];
        let first_event = header.regex().and_then(|regex| Some(regex.ok()?.find(body)?.start()));
        if !second.contains("(?<trace>") && first_event.is_some_and(|start| start < second.trim_end().len()) {
            return header;
        }
        let delimiter = Some(second.trim_end()).filter(|line| !line.is_empty());
        Self { delimiter, length: first.len() + second.len(), ..header }
    }

    /// Compiles the event regex, anchored to whole lines.
    pub(super) fn regex(&self) -> Option<Result<Regex, InputError>> {
        self.events.map(|line| compile(&format!("^{line}$")).map_err(|error| error.within("line 1")))
    }
}

/// Compiles an event regex, checking that it has the required groups.
pub(super) fn compile(pattern: &str) -> Result<Regex, InputError> {
    for name in ["host", "clock", "event"] {
        if !pattern.contains(&format!("(?<{name}>")) && !pattern.contains(&format!("(?P<{name}>")) {
            return Err(InputError::new(
                "",
                format!("has no group (?<{name}>…); it needs the groups host, clock and event"),
            ));
        }
    }
    // Without the anchor, the empty rest of a clock's line would match as an event whenever the
    // next text ends in braces.
    if pattern.starts_with(r"(?<event>.*)\n") { build(&format!("^{pattern}")) } else { build(pattern) }
}

/// Compiles a regex written in JavaScript syntax.
pub(super) fn build(pattern: &str) -> Result<Regex, InputError> {
    let wrong = |problem: String| InputError::new("", problem);
    if pattern.len() > REGEX_BYTES_MAX {
        return Err(wrong(format!("is longer than {REGEX_BYTES_MAX} bytes")));
    }
    let mut builder = RegexBuilder::new(&from_javascript(pattern));
    builder.multi_line(true).build().map_err(|error| wrong(format!("cannot be read: {error}")))
}

/// Translates JavaScript regex syntax, in which a brace that is not a quantifier is literal, as is
/// `[` inside a class. Also lets a line end match trailing whitespace.
fn from_javascript(pattern: &str) -> String {
    let mut out = String::with_capacity(pattern.len() + 8);
    let (mut in_class, mut rest) = (false, pattern);
    while let Some(character) = rest.chars().next() {
        let mut taken = character.len_utf8();
        match character {
            '\\' => {
                taken += rest[1..].chars().next().map_or(0, char::len_utf8);
                match &rest[..taken] {
                    // Only JavaScript needs to escape a slash.
                    "\\/" => out.push('/'),
                    "\\n" if !in_class => out.push_str("(?:[ \\t]*\\n)"),
                    escape => out.push_str(escape),
                }
            }
            '$' if !in_class => out.push_str("[ \\t]*$"),
            '[' if in_class => out.push_str("\\["),
            '[' => {
                in_class = true;
                out.push('[');
            }
            ']' => {
                in_class = false;
                out.push(']');
            }
            '{' if !in_class => match quantifier(rest) {
                Some(length) => {
                    taken = length;
                    out.push_str(&rest[..length]);
                }
                None => out.push_str("\\{"),
            },
            '}' if !in_class => out.push_str("\\}"),
            other => out.push(other),
        }
        rest = &rest[taken..];
    }
    out
}

/// Returns the length of a leading `{2}`, `{2,}` or `{2,5}`.
fn quantifier(rest: &str) -> Option<usize> {
    let end = rest.find('}')?;
    let (low, high) = rest[1..end].split_once(',').unwrap_or((&rest[1..end], "0"));
    let digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    (!low.is_empty() && digits(low) && digits(high)).then_some(end + 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shiviz::FORMATS;

    #[test]
    fn translates_javascript_syntax() {
        for (javascript, ours) in [
            ("(?<clock>{.*})", r"(?<clock>\{.*\})"),
            (r"(?<clock>\{.*\})", r"(?<clock>\{.*\})"),
            (r"\d{2}:\d{1,3}:\d{4,}", r"\d{2}:\d{1,3}:\d{4,}"),
            ("{,3}", r"\{,3\}"),
            ("[^{}[]+", r"[^{}\[]+"),
            (r"a\/b", "a/b"),
        ] {
            assert_eq!(from_javascript(javascript), ours);
        }
        assert!(FORMATS.iter().all(|format| compile(format.regex).is_ok()));
    }

    #[test]
    fn invalid_pattern_gives_a_specific_error() {
        let problem = |pattern: &str| compile(pattern).unwrap_err().to_string();
        assert!(problem("(?<host>a)(?<clock>b)").contains("no group (?<event>"));
        assert!(problem("(?<host>a)(?<clock>b)(?<event>c").contains("cannot be read"));
        assert!(problem("(?<host>a)(?<clock>b)(?<event>c)(?=d)").contains("cannot be read"));
        assert!(build(&"x".repeat(3_000)).unwrap_err().to_string().contains("longer than"));
    }
}
