//! Writes a run as a Mermaid sequence diagram.
//!
//! Messages appear in the order in which they arrive or are lost, and milestones appear as notes.
//! Mermaid refuses a text of more than 50,000 characters (`maxTextSize`), so the diagram stops
//! before that and says how much is missing.

use std::fmt::Write as _;

use view::Renames;
use view::narration::Weight;

use lab::input::text::escape_controls;
use session::moment::{MessageRef, Moment};

/// The maximum number of messages and notes, which keeps a diagram readable.
const LINES_MAX: u32 = 400;

/// The maximum size of a diagram in bytes, not counting the final note.
const BYTES_MAX: usize = 48_000;

/// The maximum number of characters in a note.
const NOTE_MAX: usize = 120;

/// Builds a sequence diagram.
#[derive(Debug)]
pub struct Mermaid {
    processes: Vec<String>,
    text: String,
    lines: u32,
    left_out: u64,
}

impl Mermaid {
    /// Starts a diagram for a run with these processes.
    #[must_use]
    pub fn new(processes: Vec<String>, renames: &Renames) -> Self {
        let mut text = "sequenceDiagram\n".to_owned();
        for process in &processes {
            let _ = match renames.name(process) {
                name if name == process => writeln!(text, "  participant {process}"),
                name => writeln!(text, "  participant {process} as {}", escape(name)),
            };
        }
        Self { processes, text, lines: 0, left_out: 0 }
    }

    /// Adds the next step of the run.
    pub fn add(&mut self, moment: &Moment) {
        if let Some((message, _)) = &moment.received {
            self.arrow(message, "->>", "");
        }
        for (message, _) in &moment.lost {
            self.arrow(message, "--x", " (lost)");
        }
        if let Some(process) = moment.process.filter(|_| moment.weight == Weight::Milestone) {
            let line = format!("  Note over {}: {}\n", self.name(process), escape(&moment.text));
            self.line(&line);
        }
    }

    /// Returns the diagram and the number of messages and notes that were left out.
    #[must_use]
    pub fn finish(mut self) -> (String, u64) {
        if self.left_out > 0
            && let (Some(first), Some(last)) = (self.processes.first(), self.processes.last())
        {
            let over = if first == last { first.clone() } else { format!("{first},{last}") };
            let _ = writeln!(self.text, "  Note over {over}: {} more messages and notes are left out", self.left_out);
        }
        (self.text, self.left_out)
    }

    fn name(&self, process: u32) -> &str {
        self.processes.get(process as usize).map_or("unknown", String::as_str)
    }

    fn arrow(&mut self, message: &MessageRef, arrow: &str, remark: &str) {
        let (sender, receiver) = (self.name(message.sender), self.name(message.receiver));
        let line = format!("  {sender}{arrow}{receiver}: {}{remark}\n", escape(message.kind));
        self.line(&line);
    }

    fn line(&mut self, line: &str) {
        // After one line is dropped, drop all the rest: a diagram with gaps would be misleading.
        if self.left_out > 0 || self.lines >= LINES_MAX || self.text.len() + line.len() > BYTES_MAX {
            self.left_out += 1;
            return;
        }
        self.text.push_str(line);
        self.lines += 1;
    }
}

/// Escapes Mermaid syntax: `;` ends a statement, `#` starts an entity, `%%{` a directive and `$$` a
/// formula, and `<` and `&` are HTML.
fn escape(text: &str) -> String {
    let mut out = String::new();
    for character in text.chars().take(NOTE_MAX) {
        match character {
            ';' => out.push(','),
            '#' | '%' | '$' | '<' | '&' => {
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
}
