//! Makes the readers' copy of a tour or a TOML fence: its text without the speaker's notes and without comments.

use std::borrow::Cow;
use std::ops::Range;

use lab::InputError;
use session::readers::system_for_readers;
use session::toml_text::{TextEdit, apply, comment_removals, span_of, tokens_of};
use toml::de::{DeTable, DeValue};
use toml_parser::lexer::{Token, TokenKind};

use crate::{TourError, link, source};

/// Makes the readers' copy of a tour or a scenario. Only the crate `scenario` can read both.
type CopyTour = fn(&str) -> Result<String, TourError>;

/// Removes each step's `notes` and all comments, also those within a `system`. The rest stays as it was written.
///
/// # Errors
///
/// Fails if the text is not TOML.
pub fn for_readers(text: &str) -> Result<String, TourError> {
    let document = source::document(text)?;
    let tokens = tokens_of(text);
    let mut edits = comment_removals(&tokens);
    edits.extend(system_without_comments(&document));

    let steps = document.get("step").and_then(|steps| steps.get_ref().as_array());
    for step in steps.into_iter().flatten() {
        let DeValue::Table(step) = step.get_ref() else { continue };
        edits.extend(system_without_comments(step));
        if let Some((key, value)) = step.get_key_value("notes") {
            let pair = key.span().start..value.span().end;
            edits.extend(comma_beside(&pair, &tokens).map(TextEdit::removal));
            edits.push(TextEdit::removal(pair));
        }
    }
    Ok(apply(text, edits))
}

/// Removes all comments of a TOML fence: its own, those of its `system`, and those within the links of `run` and `tour`.
///
/// # Errors
///
/// Fails if the text is not TOML, or has a damaged link.
pub fn fence_for_readers(text: &str, copy_tour: CopyTour) -> Result<String, TourError> {
    let document = source::document(text)?;
    let mut edits = comment_removals(&tokens_of(text));
    edits.extend(system_without_comments(&document));

    for (key, value) in &document {
        let Some(address) = value.get_ref().as_str() else { continue };
        let copy = match key.get_ref().as_ref() {
            "run" => session::link::for_readers(address),
            "tour" => tour_address_for_readers(address, copy_tour),
            _ => continue,
        };
        let copy = copy.map_err(|error| TourError::whole(error.to_string()))?;
        if copy != address {
            edits.push(TextEdit { span: value.span(), replacement: quoted(&copy) });
        }
    }
    Ok(apply(text, edits))
}

/// An id or a path stays as it is.
fn tour_address_for_readers(address: &str, copy_tour: CopyTour) -> Result<String, InputError> {
    if let Some((page, fragment)) = address.split_once('#')
        && link::looks_like_tour(fragment)
    {
        let text = link::decode(address)?;
        let copy = copy_tour(&text).map_err(|error| error.as_input())?;
        if copy != text {
            return Ok(page.to_owned() + &link::encode_verbatim(&copy).map_err(|error| error.as_input())?);
        }
    }
    Ok(address.to_owned())
}

/// A system is TOML within a string, and has comments of its own.
fn system_without_comments(table: &DeTable<'_>) -> Option<TextEdit> {
    let value = table.get("system")?;
    let Cow::Owned(system) = system_for_readers(value.get_ref().as_str()?) else { return None };
    let replacement = if system.contains("'''") { quoted(&system) } else { format!("'''\n{system}'''") };
    Some(TextEdit { span: value.span(), replacement })
}

/// A string in JSON is also one in TOML.
fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

/// The comma that goes with a pair in an inline table: the one after it, or else the one before it.
fn comma_beside(pair: &Range<usize>, tokens: &[Token]) -> Option<Range<usize>> {
    let is_syntax =
        |token: &&Token| !matches!(token.kind(), TokenKind::Whitespace | TokenKind::Newline | TokenKind::Comment);
    let after = tokens.iter().filter(is_syntax).find(|token| token.span().start() >= pair.end);
    let before = tokens.iter().filter(is_syntax).rfind(|token| token.span().end() <= pair.start);
    [after, before].into_iter().flatten().find(|token| token.kind() == TokenKind::Comma).map(span_of)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notes_and_comments_go_however_they_are_written() {
        for (text, expected) in [
            ("# a\nid = 'x' # b\n\n[[step]] # c\n  # d\nwords = 'w'\n# e", "id = 'x'\n\n[[step]]\nwords = 'w'\n"),
            ("[[step]]\nnotes = 'a' # b\nwords = 'w'\n", "[[step]]\nwords = 'w'\n"),
            ("[[step]]\r\n\"no\\u0074es\" = '''\r\na\r\n# b'''\r\nat = 1\r\n", "[[step]]\r\nat = 1\r\n"),
            ("[[step]]\ndo = [1, # a\n]\nnotes = \"\"\"\nb\"\"\"", "[[step]]\ndo = [1,\n]\n"),
            ("step = [{ notes = 'a', at = 1 }, { at = 2, notes = 'b' }]", "step = [{ at = 1 }, { at = 2 }]"),
            ("step = [{ a = 1, notes = 'a', b = 2 }, { notes = 'b' }]", "step = [{ a = 1, b = 2 }, { }]"),
            ("step = [{\n  at = 1, # a\n  notes = 'b' # c\n}]", "step = [{\n  at = 1\n}]"),
        ] {
            assert_eq!(for_readers(text).unwrap(), expected, "{text}");
        }
    }

    #[test]
    fn text_that_only_looks_like_a_note_or_a_comment_stays() {
        let text = "names = { notes = 'A #1' }\n[[step]]\nwords = '''\n# One\nnotes = \"two\"\n'''\nset.notes = 3\n";
        assert_eq!(for_readers(text).unwrap(), text);
    }

    #[test]
    fn a_system_loses_its_own_comments() {
        let text = "system = '''\n# a\nname = \"#1\" # b\n'''\n[[step]]\nsystem = \"name = '''x''' # c\"\n";
        let expected = "system = '''\nname = \"#1\"\n'''\n[[step]]\nsystem = \"name = '''x'''\"\n";
        assert_eq!(for_readers(text).unwrap(), expected);
    }

    #[test]
    fn a_text_that_is_not_toml_has_no_copy() {
        assert!(for_readers("[[step]]\nnotes = 'a").unwrap_err().to_string().starts_with("line 2: is not TOML"));
    }
}
