//! The part of a help text that follows the options. The tests run every example and make `docs/CLI.md` from the help.

use clap::builder::Styles;
use clap::builder::styling::{AnsiColor, Style};

const HEADING: Style = AnsiColor::Green.on_default().bold();
const LITERAL: Style = AnsiColor::Cyan.on_default().bold();
const COMMENT: Style = Style::new().dimmed();

/// The colors of help texts.
pub const STYLES: Styles =
    Styles::styled().header(HEADING).usage(HEADING).literal(LITERAL).placeholder(AnsiColor::Cyan.on_default());

/// Formats notes and examples. An example is a comment and a shell command; the comment names any exit code other than 0.
pub fn text(notes: &str, examples: &[(&str, &str)]) -> String {
    let mut text = format!("{HEADING}Notes:{HEADING:#}\n");
    for line in notes.lines() {
        text += &if line.is_empty() { "\n".to_owned() } else { format!("  {line}\n") };
    }
    text += &format!("\n{HEADING}Examples:{HEADING:#}");
    for (comment, command) in examples {
        text += &format!("\n  {COMMENT}# {comment}{COMMENT:#}");
        for line in command.lines() {
            text += &format!("\n  {line}");
        }
    }
    text
}
