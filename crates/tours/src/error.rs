//! Errors in a tour file, located by line, step and field.

use std::fmt;

use lab::input::error::{InputError, OneLine};

/// An error in a tour's text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TourError {
    /// The 1-based line number.
    pub line: u32,
    /// The 1-based step number, or `None` if the error is outside all steps.
    pub step: Option<u32>,
    /// The field, such as `do[0].node`. Empty if the error concerns the whole text.
    pub field: String,
    /// The message: what is wrong and what was expected.
    pub problem: String,
    /// The errors in later lines. Only a scenario reports more than one.
    pub others: Vec<Self>,
}

impl TourError {
    /// Creates an error about the whole text.
    #[must_use]
    pub fn whole(problem: impl Into<String>) -> Self {
        Self::on_line(1, problem)
    }

    /// Creates an error about a line, counted from 1.
    #[must_use]
    pub fn on_line(line: u32, problem: impl Into<String>) -> Self {
        Self { line, step: None, field: String::new(), problem: problem.into(), others: Vec::new() }
    }

    /// Combines errors in the order of their lines.
    #[must_use]
    pub fn of_all(mut errors: Vec<Self>) -> Option<Self> {
        errors.sort_by_key(|error| error.line);
        let mut errors = errors.into_iter();
        errors.next().map(|first| Self { others: errors.collect(), ..first })
    }

    /// This error and the others.
    pub fn all(&self) -> impl Iterator<Item = &Self> {
        std::iter::once(self).chain(&self.others)
    }

    /// All errors, one on each line, after the name of the text.
    #[must_use]
    pub fn report(&self, name: &str) -> String {
        self.all().map(|error| format!("{name}: {error}")).collect::<Vec<_>>().join("\n")
    }

    /// Converts to a one-line [`InputError`] for an input named `tour`.
    #[must_use]
    pub fn as_input(&self) -> InputError {
        InputError::new("tour", self.to_string())
    }

    /// Creates an error from one with a path such as `step[2].do[0].node`.
    pub(crate) fn at(line: u32, InputError { place, problem }: InputError) -> Self {
        let inside = place.strip_prefix("step[").and_then(|rest| rest.split_once(']'));
        let found = inside.and_then(|(index, rest)| Some((index.parse::<u32>().ok()?, rest)));
        match found {
            Some((index, rest)) => Self {
                step: Some(index + 1),
                field: rest.trim_start_matches('.').to_owned(),
                ..Self::on_line(line, problem)
            },
            None => Self { field: place, ..Self::on_line(line, problem) },
        }
    }
}

/// Always a single line, such as `line 12, step 3: do[0].node: there is no node "n9"`. It leaves out the other errors.
impl fmt::Display for TourError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}", self.line)?;
        if let Some(step) = self.step {
            write!(f, ", step {step}")?;
        }
        f.write_str(": ")?;
        if !self.field.is_empty() {
            write!(f, "{}: ", OneLine(&self.field))?;
        }
        OneLine(&self.problem).fmt(f)
    }
}

impl std::error::Error for TourError {}
