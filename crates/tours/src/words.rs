//! The words of a step: paragraphs, `*emphasis*` and `` `code` ``, and nothing else.

use lab::error::InputError;

/// Paragraphs are parted by an empty line.
pub type Paragraph = Vec<Span>;

/// A stretch of text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Span {
    /// As it is.
    Plain(String),
    /// Between two `*` or two `**`.
    Emphasis(String),
    /// Between two `` ` ``; a `*` in there is a star.
    Code(String),
}

impl Span {
    /// The text without its marks.
    #[must_use]
    pub fn text(&self) -> &str {
        match self {
            Self::Plain(text) | Self::Emphasis(text) | Self::Code(text) => text,
        }
    }
}

/// Reads words. Line breaks within a paragraph are blanks.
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

/// The paragraphs as plain text.
#[must_use]
pub fn plain(paragraphs: &[Paragraph]) -> String {
    let text = |paragraph: &Paragraph| paragraph.iter().map(Span::text).collect::<String>();
    paragraphs.iter().map(text).collect::<Vec<_>>().join("\n\n")
}

fn spans(text: &str) -> Result<Paragraph, InputError> {
    let (mut spans, mut plain_from, mut from) = (Vec::new(), 0, 0);
    while let Some(at) = text[from..].find(['*', '`']).map(|offset| from + offset) {
        let is_code = text[at..].starts_with('`');
        let mark =
            &text[at..at + if is_code { 1 } else { text[at..].bytes().take_while(|&byte| byte == b'*').count() }];
        from = at + mark.len();
        let behind = &text[from..];
        // As in Markdown, a star before a blank is a star. So is one after a digit, as in 2*f.
        let is_star = behind.chars().next().is_none_or(char::is_whitespace) || text[..at].ends_with(char::is_numeric);
        if !is_code && is_star {
            continue;
        }
        let mut ends = behind.match_indices(mark).map(|(end, _)| end);
        let end = ends.find(|&end| is_code || !behind[..end].ends_with(char::is_whitespace)).filter(|&end| end > 0);
        let Some(end) = end else {
            if marks_pair_up(text) {
                continue;
            }
            let shown: String = text[at..].chars().take(20).collect();
            return Err(InputError::new("", format!("has a {mark} without its partner, at \"{shown}\"")));
        };
        if at > plain_from {
            spans.push(Span::Plain(text[plain_from..at].to_owned()));
        }
        let inner = behind[..end].to_owned();
        spans.push(if is_code { Span::Code(inner) } else { Span::Emphasis(inner) });
        from += end + mark.len();
        plain_from = from;
    }
    if plain_from < text.len() {
        spans.push(Span::Plain(text[plain_from..].to_owned()));
    }
    Ok(spans)
}

/// Whether each mark has a second one after it, blanks or not. Such a paragraph is valid in every tour format.
fn marks_pair_up(mut text: &str) -> bool {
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
    fn paragraphs_emphasis_and_code_are_read() {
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
        // Nothing else is a mark.
        assert_eq!(parse("<b>_x_</b>").unwrap(), [vec![Span::Plain("<b>_x_</b>".into())]]);
    }

    #[test]
    fn a_star_in_a_formula_is_a_star() {
        for text in ["2 * f + 1 or 3 * f + 1", "n * m", "2*f+1 or 3*f+1", "A* search", "*a *", "* a ` b *", "**"] {
            assert_eq!(parse(text).unwrap(), [vec![Span::Plain(text.into())]]);
        }
        for (text, inner) in [("**bold**", "bold"), ("*2 * f*", "2 * f"), ("*n1*", "n1"), ("**a *b* c**", "a *b* c")] {
            assert_eq!(parse(text).unwrap(), [vec![Span::Emphasis(inner.into())]]);
        }
    }

    #[test]
    fn a_mark_without_its_partner_is_an_error() {
        for text in ["a *b", "a `b", "**a", "a*\n\n*b", "*ü"] {
            let problem = parse(text).unwrap_err().problem;
            assert!(problem.contains("without its partner"), "{text}: {problem}");
        }
    }
}
