//! The markup of a step's text: only paragraphs, `*emphasis*` and `` `code` ``.

use lab::InputError;

/// A paragraph. Blank lines separate paragraphs.
pub type Paragraph = Vec<Span>;

/// A run of text in one style.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Span {
    /// Unstyled text.
    Plain(String),
    /// Text between `*` or `**` delimiters.
    Emphasis(String),
    /// Text between backticks. A `*` inside is literal.
    Code(String),
}

impl Span {
    /// Returns the text without its delimiters.
    #[must_use]
    pub fn text(&self) -> &str {
        match self {
            Self::Plain(text) | Self::Emphasis(text) | Self::Code(text) => text,
        }
    }
}

/// Parses a step's text. Line breaks within a paragraph become spaces.
pub fn parse(text: &str) -> Result<Vec<Paragraph>, InputError> {
    let mut paragraphs: Vec<Vec<&str>> = vec![Vec::new()];
    for line in text.lines().map(str::trim) {
        match (line, paragraphs.last_mut()) {
            ("", Some(last)) if last.is_empty() => {}
            ("", _) => paragraphs.push(Vec::new()),
            (line, Some(last)) => last.push(line),
            (line, None) => paragraphs.push(vec![line]),
        }
    }
    paragraphs.retain(|lines| !lines.is_empty());
    paragraphs.into_iter().map(|lines| spans(&lines.join(" "))).collect()
}

/// Renders the paragraphs as plain text.
#[must_use]
pub fn plain(paragraphs: &[Paragraph]) -> String {
    let text = |paragraph: &Paragraph| paragraph.iter().map(Span::text).collect::<String>();
    paragraphs.iter().map(text).collect::<Vec<_>>().join("\n\n")
}

/// An `https` address in plain text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Link<'a> {
    /// The whole address.
    pub address: &'a str,
    /// Its host, which is the link's text. So no tour can disguise where a link leads.
    pub host: &'a str,
}

/// Splits plain text at its first link. Punctuation after the address is not part of it.
#[must_use]
pub fn split_link(text: &str) -> Option<(&str, Link<'_>, &str)> {
    const SCHEME: &str = "https://";
    let (before, rest) = text.split_at(text.find(SCHEME)?);
    let word = rest.split(char::is_whitespace).next()?;
    let address = word.trim_end_matches(['.', ',', ';', ':', '!', '?', ')', '”', '"']);
    let host = address.get(SCHEME.len()..)?.split(['/', '?', '#']).next()?;
    let is_host = !host.is_empty() && host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-:".contains(&byte));
    is_host.then_some((before, Link { address, host }, &rest[address.len()..]))
}

fn spans(text: &str) -> Result<Paragraph, InputError> {
    let (mut spans, mut plain_from, mut from) = (Vec::new(), 0, 0);
    while let Some(at) = text[from..].find(['*', '`']).map(|offset| from + offset) {
        let is_code = text[at..].starts_with('`');
        let mark =
            &text[at..at + if is_code { 1 } else { text[at..].bytes().take_while(|&byte| byte == b'*').count() }];
        from = at + mark.len();
        let rest = &text[from..];
        // As in Markdown, a star before whitespace is literal. So is one after a digit, as in 2*f.
        let is_literal_star =
            rest.chars().next().is_none_or(char::is_whitespace) || text[..at].ends_with(char::is_numeric);
        if !is_code && is_literal_star {
            continue;
        }
        let mut ends = rest.match_indices(mark).map(|(end, _)| end);
        let end = ends.find(|&end| is_code || !rest[..end].ends_with(char::is_whitespace)).filter(|&end| end > 0);
        let Some(end) = end else {
            if delimiters_are_paired(text) {
                continue;
            }
            let shown: String = text[at..].chars().take(20).collect();
            return Err(InputError::new("", format!("has an unmatched {mark} at \"{shown}\"")));
        };
        if at > plain_from {
            spans.push(Span::Plain(text[plain_from..at].to_owned()));
        }
        let inner = rest[..end].to_owned();
        spans.push(if is_code { Span::Code(inner) } else { Span::Emphasis(inner) });
        from += end + mark.len();
        plain_from = from;
    }
    if plain_from < text.len() {
        spans.push(Span::Plain(text[plain_from..].to_owned()));
    }
    Ok(spans)
}

/// Returns whether every delimiter has a matching one after it, ignoring the whitespace rules. Such
/// a paragraph is valid in every tour format.
fn delimiters_are_paired(mut text: &str) -> bool {
    while let Some(at) = text.find(['*', '`']) {
        match text[at + 1..].split_once(&text[at..=at]) {
            Some((inner, rest)) if !inner.is_empty() => text = rest,
            _ => return false,
        }
    }
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_paragraphs_emphasis_and_code() {
        let words = parse("\nOne *two* three,\nand `a * b`.\n\n\nNext.\n").unwrap();
        assert_eq!(
            words,
            [
                vec![
                    Span::Plain("One ".into()),
                    Span::Emphasis("two".into()),
                    Span::Plain(" three, and ".into()),
                    Span::Code("a * b".into()),
                    Span::Plain(".".into()),
                ],
                vec![Span::Plain("Next.".into())],
            ]
        );
        assert_eq!(plain(&words), "One two three, and a * b.\n\nNext.");
        // No other markup is recognized.
        assert_eq!(parse("<b>_x_</b>").unwrap(), [vec![Span::Plain("<b>_x_</b>".into())]]);
    }

    #[test]
    fn an_https_address_is_a_link_that_shows_its_host() {
        let link = Link { address: "https://example.org/a?b", host: "example.org" };
        assert_eq!(split_link("See (https://example.org/a?b). Next"), Some(("See (", link, "). Next")));
        for text in ["none", "https://", "https://.", "http://example.org", "https://example.org@example.com/"] {
            assert_eq!(split_link(text), None, "{text}");
        }
    }

    #[test]
    fn star_in_a_formula_is_literal() {
        for text in ["2 * f + 1 or 3 * f + 1", "n * m", "2*f+1 or 3*f+1", "A* search", "*a *", "* a ` b *", "**"] {
            assert_eq!(parse(text).unwrap(), [vec![Span::Plain(text.into())]]);
        }
        for (text, inner) in [("**bold**", "bold"), ("*2 * f*", "2 * f"), ("*n1*", "n1"), ("**a *b* c**", "a *b* c")] {
            assert_eq!(parse(text).unwrap(), [vec![Span::Emphasis(inner.into())]]);
        }
    }

    #[test]
    fn unmatched_delimiter_is_an_error() {
        for text in ["a *b", "a `b", "**a", "a*\n\n*b", "*ü"] {
            let problem = parse(text).unwrap_err().problem;
            assert!(problem.contains("has an unmatched"), "{text}: {problem}");
        }
    }
}
