//! Edits a TOML text by spans, and leaves the rest as it was written.

use std::ops::Range;

use toml_parser::lexer::{Token, TokenKind};

/// A part of a text, and what takes its place.
pub struct TextEdit {
    pub span: Range<usize>,
    pub replacement: String,
}

impl TextEdit {
    #[must_use]
    pub const fn removal(span: Range<usize>) -> Self {
        Self { span, replacement: String::new() }
    }
}

#[must_use]
pub fn tokens_of(text: &str) -> Vec<Token> {
    toml_parser::Source::new(text).lex().collect()
}

#[must_use]
pub fn span_of(token: &Token) -> Range<usize> {
    token.span().start()..token.span().end()
}

/// The edits that remove all comments.
#[must_use]
pub fn comment_removals(tokens: &[Token]) -> Vec<TextEdit> {
    let comments = tokens.iter().filter(|token| token.kind() == TokenKind::Comment);
    comments.map(|token| TextEdit::removal(span_of(token))).collect()
}

/// Applies edits that do not overlap. A removal takes the spaces before it along, and its line if nothing else is left there.
#[must_use]
pub fn apply(text: &str, mut edits: Vec<TextEdit>) -> String {
    edits.sort_unstable_by_key(|edit| edit.span.start);
    let mut out = String::new();
    let mut copied = 0;
    for TextEdit { span, replacement } in edits {
        out.push_str(&text[copied..span.start]);
        copied = span.end;
        if !replacement.is_empty() {
            out.push_str(&replacement);
            continue;
        }

        out.truncate(out.trim_end_matches([' ', '\t']).len());
        let rest = text[copied..].trim_start_matches([' ', '\t', '\r']);
        if (out.is_empty() || out.ends_with('\n'))
            && let Some(next_line) = rest.strip_prefix('\n')
        {
            copied = text.len() - next_line.len();
        }
    }
    out + &text[copied..]
}
