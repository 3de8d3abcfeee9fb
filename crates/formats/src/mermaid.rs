//! Writes a sequence diagram as Mermaid, with the same arrows.
//!
//! Mermaid has no arrows that cross, so one that is overtaken stands where it arrives.

use std::fmt::Write as _;

use lab::input::text::escape_controls;
use view::lens::sequence::{Content, Fate, Sequence, SpanKind};

#[must_use]
pub fn write(sequence: &Sequence) -> String {
    let mut out = "sequenceDiagram\n".to_owned();
    for lifeline in &sequence.lifelines {
        let alias =
            if lifeline.name == lifeline.id { String::new() } else { format!(" as {}", escape(&lifeline.name)) };
        let _ = writeln!(out, "  participant {}{alias}", lifeline.id);
    }

    let Some(last) = sequence.lifelines.len().checked_sub(1) else { return out };
    let id = |lifeline: usize| &sequence.lifelines[lifeline].id;
    let note = |first: usize, last: usize, text: &str| {
        let over = if first == last { id(first).clone() } else { format!("{},{}", id(first), id(last)) };
        format!("Note over {over}: {}", escape(text))
    };
    for row in &sequence.rows {
        let line = match &row.content {
            Content::Arrow(arrow) | Content::Arrival(arrow) => {
                let arrow = &sequence.arrows[*arrow];
                let (head, remark) = match arrow.fate {
                    Fate::Delivered => (">>", ""),
                    Fate::Lost => ("x", " (lost)"),
                    Fate::InFlight => (")", " (on its way)"),
                };
                let line = if arrow.is_reply { "--" } else { "-" };
                format!("{}{line}{head}{}: {}{remark}", id(arrow.from), id(arrow.to), escape(&arrow.text()))
            }
            Content::Heading(number, text) => note(0, last, &format!("{number}. {text}")),
            Content::Gap(text) | Content::Remark(text, _) => note(0, last, text),
            Content::Chip(chip) => note(chip.lifeline, chip.lifeline, &chip.text),
            Content::Note(lifeline, text) => note(*lifeline, *lifeline, text),
            Content::Begin(span) | Content::End(span) if sequence.spans[*span].kind == SpanKind::Cut => {
                let left = sequence.spans[*span].lifeline;
                note(left, left + 1, if matches!(row.content, Content::Begin(_)) { "cut" } else { "healed" })
            }
            Content::Departure(_) | Content::Begin(_) | Content::End(_) => continue,
        };
        let _ = writeln!(out, "  {line}");
    }
    out
}

/// Escapes Mermaid syntax: `;` ends a statement, `#` starts an entity or a comment, `%%{` a directive and `$$` a
/// formula, `\n` breaks the line, `wrap:` is an option, and `<` and `&` are HTML.
fn escape(text: &str) -> String {
    let mut out = String::new();
    for character in text.chars() {
        let ends_option = character == ':' && matches!(out.trim_start_matches([' ', ':']), "wrap" | "nowrap");
        match character {
            _ if ends_option || matches!(character, ';' | '#' | '%' | '$' | '\\' | '<' | '&') => {
                let _ = write!(out, "#{};", u32::from(character));
            }
            character if character.is_control() => out.push(' '),
            character => out.push(character),
        }
    }
    escape_controls(&out)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_in_a_text_is_written_as_entities() {
        assert_eq!(escape("%%{init}<br>$$x$$ &lt #1"), "#37;#37;{init}#60;br>#36;#36;x#36;#36; #38;lt #35;1");
    }

    #[test]
    fn a_text_keeps_all_of_its_characters() {
        assert_eq!(escape(r"wrap: a; b: C:\new"), "wrap#58; a#59; b: C:#92;new");
        let long = "word ".repeat(60);
        assert_eq!(escape(&long), long);
    }
}
