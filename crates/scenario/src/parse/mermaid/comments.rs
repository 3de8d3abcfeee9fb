//! Finds the comments of a Mermaid diagram. Each lasts to the end of its line.
//!
//! In a text, every `#` that begins no entity begins a comment. In a participant's id, `#` is an ordinary character.

use super::syntax::{BLOCKS, DECLARATIONS, HEADER, is_rest_of_message};
use crate::parse::lines::without_comment;
use crate::words::splits;

/// Besides the blocks, the statements that have no participant's id.
const WITHOUT_ID: [&str; 8] = [HEADER, "title", "title:", "autonumber", "else", "and", "option", "end"];
/// Besides the declarations, the statements that end in a participant's id.
const ENDING_IN_ID: [&str; 3] = ["activate", "deactivate", "destroy"];

/// The offset of a statement's comment.
pub fn in_statement(statement: &str) -> Option<usize> {
    let head = statement.split(':').next().unwrap_or_default();
    [hash_comment(statement), head.find("%%")].into_iter().flatten().min()
}

/// The offset of the comment in a later line of a participant's `@{ … }`.
pub fn in_configuration(line: &str) -> Option<usize> {
    if line.starts_with('#') || line.starts_with("%%") { Some(0) } else { in_text(line, line.find('}')?) }
}

/// The offset of the comment in a line of the front matter, which is YAML.
pub fn in_front_matter(line: &str) -> Option<usize> {
    let mut quote = None;
    for (at, character) in line.char_indices() {
        let before = &line[..at];
        match character {
            _ if quote == Some(character) && !before.ends_with('\\') => quote = None,
            _ if quote.is_some() => {}
            '"' | '\'' if before.trim_end().ends_with([':', '[', '{', ',']) => quote = Some(character),
            '#' if before.is_empty() || before.ends_with(char::is_whitespace) => return Some(at),
            _ => {}
        }
    }
    None
}

fn hash_comment(statement: &str) -> Option<usize> {
    if statement.starts_with('#') {
        return Some(0);
    }

    let (word, rest) = statement.split_once(|it: char| it.is_whitespace() || it == '#').unwrap_or((statement, ""));
    let is_keyword = |keyword: &str| word.eq_ignore_ascii_case(keyword) && !is_rest_of_message(rest);
    let is_followed_by_space = statement[word.len()..].starts_with(char::is_whitespace);
    let has_no_id = WITHOUT_ID.into_iter().chain(BLOCKS.map(|(keyword, ..)| keyword)).any(is_keyword);
    if has_no_id && (is_followed_by_space || !rest.contains(':')) {
        in_text(statement, 0)
    } else if DECLARATIONS.into_iter().chain(ENDING_IN_ID).any(is_keyword) {
        in_declaration(statement)
    } else {
        in_text(statement, statement.find(':')?)
    }
}

/// After an id, only a `#` that stands alone begins a comment. An alias is a text.
fn in_declaration(statement: &str) -> Option<usize> {
    let alias = splits(statement, " as ").first().map(|(id, _)| id.len());
    let configuration = statement.find("@{");
    let id_end = [alias, configuration].into_iter().flatten().min().unwrap_or(statement.len());

    let uncommented = without_comment(&statement[..id_end]);
    if uncommented.len() < id_end {
        Some(uncommented.len())
    } else if configuration == Some(id_end) {
        in_text(statement, id_end + statement[id_end..].find('}')?)
    } else {
        in_text(statement, id_end)
    }
}

/// The offset of the first `#` from `start` on that begins no entity.
fn in_text(statement: &str, start: usize) -> Option<usize> {
    let begins_entity = |at: usize| {
        let name = statement[at + 1..].split_once(';').map_or("", |(name, _)| name);
        is_entity_name(name)
    };
    statement.match_indices('#').map(|(at, _)| at).find(|&at| at >= start && !begins_entity(at))
}

/// Whether a text can stand between an entity's `#` and its semicolon.
pub fn is_entity_name(name: &str) -> bool {
    !name.is_empty() && name.chars().all(|it| it.is_ascii_alphanumeric() || it == '_')
}
