//! Splits Mermaid's text into statements, and decodes the texts in them.

use super::comments::{self, is_entity_name};
use super::syntax::DECLARATIONS;
use crate::words::{after_any, unquoted};

/// A diagram's text without front matter, directives, comments and accessibility texts.
#[derive(Default)]
pub(super) struct Source<'a> {
    /// The title in the front matter, or nothing.
    pub title: &'a str,
    /// Each statement with its line.
    pub statements: Vec<(u32, String)>,
    /// The line of a directive or description that never ends.
    pub unclosed: Option<u32>,
    /// The comments that run to the end of their line, each with that line.
    pub comments: Vec<(u32, &'a str)>,
    /// Whether the last statement has left a participant's `@{` open.
    is_in_configuration: bool,
}

impl<'a> Source<'a> {
    pub fn read(text: &'a str) -> Self {
        let mut source = Self::default();
        let mut closer = "";
        let mut is_front_matter = false;
        for (number, whole) in (1..).zip(text.lines()) {
            let mut line = whole.trim();
            if line == "---" && source.statements.is_empty() {
                is_front_matter = !is_front_matter;
                continue;
            }
            if is_front_matter {
                if let Some(offset) = comments::in_front_matter(line) {
                    source.comments.push((number, &line[offset..]));
                    line = &line[..offset];
                }
                source.title = line.strip_prefix("title:").map_or(source.title, |title| unquoted(title.trim()));
                continue;
            }

            // `accDescr {` and `%%{` open a block to skip, and `accTitle:` begins a line to skip.
            let delimiter = after_accessibility_keyword(line);
            if line.starts_with("%%{") || delimiter == Some('{') {
                (source.unclosed, closer) = (Some(number), if delimiter.is_some() { "}" } else { "}%%" });
            }
            if source.unclosed.is_some() {
                let Some((_, rest)) = line.split_once(closer) else { continue };
                (source.unclosed, line) = (None, rest);
            }
            if delimiter != Some(':') && !line.starts_with("```") && !line.starts_with("~~~") {
                source.add_line(number, line);
            }
        }
        source
    }

    /// Splits a line at the semicolons that end no entity, and adds its statements and its comment.
    fn add_line(&mut self, number: u32, line: &'a str) {
        let ends = line.match_indices(';').map(|(at, _)| at).filter(|&at| open_entity(&line[..at]).is_none());
        let mut start = 0;
        for end in ends.chain([line.len()]) {
            let text = line[start..end].trim_start();
            let comment =
                if self.is_in_configuration { comments::in_configuration(text) } else { comments::in_statement(text) };
            self.add_statement(number, text[..comment.unwrap_or(text.len())].trim_end());
            if let Some(offset) = comment {
                self.comments.push((number, &line[end - text.len() + offset..]));
                return;
            }
            start = end + 1;
        }
    }

    /// Adds a statement, or continues the declaration whose `@{` is open.
    fn add_statement(&mut self, number: u32, statement: &str) {
        if statement.is_empty() {
            return;
        }

        match self.statements.last_mut() {
            Some((_, declaration)) if self.is_in_configuration => declaration.extend([" ", statement]),
            _ => {
                self.is_in_configuration = after_any(statement, &DECLARATIONS).is_some() && statement.contains("@{");
                self.statements.push((number, statement.to_owned()));
            }
        }
        self.is_in_configuration &= !statement.contains('}');
    }
}

/// The character after `accTitle` or `accDescr`.
fn after_accessibility_keyword(line: &str) -> Option<char> {
    let (word, rest) = line.split_at_checked("accTitle".len())?;
    let is_keyword = word.eq_ignore_ascii_case("accTitle") || word.eq_ignore_ascii_case("accDescr");
    if is_keyword { rest.trim_start().chars().next() } else { None }
}

/// The name of the entity that a text ends in, before its semicolon: `#9829`, `#quot` or `&amp`.
fn open_entity(text: &str) -> Option<&str> {
    let name = &text[text.rfind(['#', '&'])? + 1..];
    is_entity_name(name).then_some(name)
}

/// A text on one line, with its entities decoded.
pub(super) fn decode(text: &str) -> String {
    let text = text.trim();
    let text = text.strip_prefix("wrap:").or_else(|| text.strip_prefix("nowrap:")).unwrap_or(text);
    let is_break =
        |tag: &str| tag.strip_suffix('>').is_some_and(|name| name.trim_matches([' ', '/']).eq_ignore_ascii_case("br"));
    let mut html = String::new();
    for piece in text.split_inclusive(['>', ';']) {
        if let Some((before, tag)) = piece.rsplit_once('<')
            && is_break(tag)
        {
            html.extend([before, " "]);
        } else if let Some(name) = piece.strip_suffix(';').and_then(open_entity) {
            let before = &piece[..piece.len() - name.len() - 2];
            let is_number = name.parse::<u32>().is_ok() || before.ends_with('&');
            html.extend([before.trim_end_matches('&'), if is_number { "&#" } else { "&" }, name, ";"]);
        } else {
            html.push_str(piece);
        }
    }
    html_escape::decode_html_entities(&html).split_whitespace().collect::<Vec<_>>().join(" ")
}
