//! A parsed history, and the verdict on it that the page and the CLI report.

use std::borrow::Cow;

use histories::linearizability::{self, Describer, Report};
use histories::{Malformed, Model, Object, Op};
use serde_json::{Value, json};

use super::{Source, bad_init};
use lab::InputError;
use lab::input::text::{escape_controls, isolate};

/// The maximum number of characters that a verdict quotes from a line.
const EXCERPT_MAX: usize = 200;

/// A history with at least one operation to check.
pub struct History<'a> {
    text: Cow<'a, str>,
    source: Source,
    pub(super) history: linearizability::History,
}

/// A [`Report`] together with its assumptions and evidence.
pub struct Verdict {
    /// The result of the search.
    pub report: Report,
    /// The name of the format, given or detected.
    pub format: &'static str,
    /// The name of the model, given or detected.
    pub model: &'static str,
    /// The number of operations checked: all except failed ones and reads without a result.
    pub checked: usize,
    /// The number of non-blank lines without a client event, such as nemesis lines.
    pub skipped_lines: usize,
    /// Assumptions made while parsing the history.
    pub warnings: Vec<String>,
    /// The start of the first unexplained line.
    pub excerpt: Option<String>,
    pub(super) explained: linearizability::Verdict,
}

impl<'a> History<'a> {
    pub(super) fn new(text: Cow<'a, str>, mut source: Source, ops: Vec<Op>, object: Object) -> Result<Self, Malformed> {
        let history = linearizability::History::new(ops, object, &mut source.warnings)?;
        Ok(Self { text, source, history })
    }

    /// Checks the history like [`check`](super::check), then explains any violation using a second
    /// budget of the same size.
    ///
    /// # Errors
    ///
    /// Fails if `init` does not fit the model.
    pub fn judge(&self, init: &Value, states_max: u64) -> Result<Verdict, InputError> {
        let explained = self.history.judge(init, states_max, Describer(isolate)).map_err(bad_init)?;
        let (report, model) = (explained.report, Model::Object(self.history.object()));
        Ok(Verdict {
            report,
            format: self.source.format.name(),
            model: model.name(),
            checked: self.history.checked(),
            skipped_lines: self.source.skipped_lines,
            warnings: self.source.warnings(model, report.first_unexplained.is_some()),
            excerpt: report.first_unexplained.map(|line| self.excerpt(line)),
            explained,
        })
    }

    fn excerpt(&self, line: usize) -> String {
        let text = self.text.lines().nth(line - 1).unwrap_or_default().trim();
        match text.char_indices().nth(EXCERPT_MAX) {
            Some((end, _)) => escape_controls(&text[..end]) + "…",
            None => escape_controls(text),
        }
    }
}

impl Verdict {
    /// Returns the explanation of the violation, if there is one.
    #[must_use]
    pub fn reason(&self) -> Option<&str> {
        self.explained.reason()
    }

    /// Returns an initial value, as JSON, that would explain the first unexplained line.
    #[must_use]
    pub fn suggested_init(&self) -> Option<String> {
        let init = self.explained.suggested_init()?;
        Some(escape_controls(&init.to_string())).filter(|text| text.len() <= EXCERPT_MAX)
    }

    /// Returns the output of `check-history --json`.
    #[must_use]
    pub fn to_json(&self) -> Value {
        let Report { linearizable, operations, states, first_unexplained, complete } = self.report;
        json!({
            "linearizable": linearizable, "operations": operations, "states": states,
            "first_unexplained": first_unexplained, "checked": self.checked, "skipped_lines": self.skipped_lines,
            "complete": complete, "format": self.format, "model": self.model, "reason": self.reason(),
            "suggested_init": self.suggested_init(), "warnings": self.warnings,
        })
    }
}
