//! The commands `check` and `list`, down to their text and exit code. The Rust program and the npm package only read the
//! files and print the result, so the two cannot differ.

pub mod check;
pub mod list;
pub mod outcomes;
pub mod request;

use std::fmt::Display;

use lab::input::error::OneLine;
use lab::input::text::escape_controls;

/// The output of a command, in the order in which it is printed, and its exit code.
#[derive(Debug, Default)]
pub struct Printed {
    /// Each text ends with a line break.
    pub texts: Vec<(Stream, String)>,
    pub code: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stream {
    Stdout,
    Stderr,
}

impl Printed {
    fn print(&mut self, text: impl Display) {
        self.texts.push((Stream::Stdout, format!("{text}\n")));
    }

    /// Prints one line on stderr, whatever the text quotes.
    fn complain(&mut self, text: &str) {
        self.texts.push((Stream::Stderr, escape_controls(&OneLine(text).to_string()) + "\n"));
    }
}

/// Whether stdout is a terminal that shows colors.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Colors {
    On,
    Off,
}

/// The values are those of ANSI's escape sequences.
#[derive(Clone, Copy)]
enum Style {
    Bold = 1,
    Dim = 2,
    Red = 31,
    Green = 32,
    Yellow = 33,
    Cyan = 36,
}

impl Colors {
    #[must_use]
    pub const fn on_if(is_on: bool) -> Self {
        if is_on { Self::On } else { Self::Off }
    }

    fn paint(self, style: Style, text: &str) -> String {
        match self {
            Self::On => format!("\x1b[{}m{text}\x1b[0m", style as u8),
            Self::Off => text.to_owned(),
        }
    }
}
