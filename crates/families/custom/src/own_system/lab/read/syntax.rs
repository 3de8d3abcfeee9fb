//! Names the likely cause of a syntax error. The parser only knows which token it expected.

use lab::InputError;

use super::value::{QUOTE_NAMES, error_at, line_at};

const TYPOGRAPHIC_QUOTES: [char; 8] = ['“', '”', '„', '‘', '’', '‚', '«', '»'];

pub(super) fn explain(text: &str, error: &toml::de::Error) -> InputError {
    let mut fences = text.match_indices("```").chain(text.match_indices("~~~"));
    if let Some((offset, _)) = fences.find(|&(offset, fence)| line_at(text, offset).starts_with(fence)) {
        return error_at(text, offset, "is a Markdown fence; keep only the lines between the fences".to_owned());
    }
    let span = error.span().unwrap_or(0..0);
    let line = line_at(text, span.start).split('#').next().unwrap_or_default();
    let (token, message) = (text.get(span.clone()).unwrap_or_default(), error.message());
    let before_equals = line.split('=').next().unwrap_or_default();
    let problem = if message.starts_with("duplicate key") {
        format!("`{token}` is defined twice; merge the two, or rename one")
    } else if let Some(quote) = unquoted(line).find(|it| TYPOGRAPHIC_QUOTES.contains(it)) {
        format!("has the typographic quote {quote}; use straight quotes, as in \"10ms\"")
    } else if unquoted(line).any(|it| it.is_whitespace() && !it.is_ascii()) {
        "has a no-break space or another special space; use a plain one".to_owned()
    } else if text.trim_start().starts_with('{') {
        "looks like JSON, but a system is TOML, with headings such as [service.Shop]".to_owned()
    } else if line.starts_with('[') && before_equals == line {
        format!("is not TOML: {message}; {QUOTE_NAMES}")
    } else if line.starts_with('-') || unquoted(line).any(|it| it == ':') {
        "looks like YAML, but a system is TOML: write `workers = 16` under a heading such as [service.Shop]".to_owned()
    } else if unquoted(line).any(|it| it == '%') {
        "a percentage needs quotes, as in \"99.9%\"".to_owned()
    } else if line.contains(TYPOGRAPHIC_QUOTES) {
        format!("is not TOML: {message}; a typographic quote does not end a string")
    } else {
        format!("is not TOML: {message}")
    };
    error_at(text, span.start, problem)
}

/// The characters of a line that are outside straight quotes.
fn unquoted(line: &str) -> impl Iterator<Item = char> {
    line.split(['"', '\'']).step_by(2).flat_map(str::chars)
}
