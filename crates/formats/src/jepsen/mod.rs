//! Reads histories in Jepsen's formats, and reports the verdicts of the crate `histories` on them.
//!
//! An operation is an `invoke` followed by a completion from the same process:
//!
//! - `ok`: it took effect between the two.
//! - `fail`: it never took effect, and is ignored.
//! - `info`, or no completion: it may take effect at any later time, or never.
//!
//! Fault injectors are skipped. Line order defines event order; `time` and `index` are only checked for
//! consistency with it.
//!
//! Bytes that are not valid text are an error only in an operation's key or value.

mod analyzed;
mod edn;
mod entries;
mod numbers;
pub mod page;
mod read;
#[cfg(test)]
mod tests;
mod times;
mod verdict;

use histories::linearizability::Report;
use histories::{InitError, Malformed, Model, Object};
use serde_json::Value;

pub use self::analyzed::{WorkloadHistory, WorkloadVerdict};
pub use self::verdict::{History, Verdict};
use lab::InputError;
use lab::input::text::{escape_controls, normalize};

/// The file format of a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// `{"process":3,"type":"invoke","f":"write","value":5}`, in sequence or in one array.
    Jsonl,
    /// `{:process 3, :type :invoke, :f :write, :value 5}`, in sequence or in one vector.
    JepsenEdn,
    /// `INFO jepsen.util - 3 :invoke :write 5`, among other lines.
    JepsenLog,
    /// EDN with a separate key field: `:key "x", :value "y"`.
    PorcupineKv,
}

impl Format {
    /// Every format, with its name.
    pub const ALL: [(&str, Self); 4] = [
        ("jsonl", Self::Jsonl),
        ("jepsen-edn", Self::JepsenEdn),
        ("jepsen-log", Self::JepsenLog),
        ("porcupine-kv", Self::PorcupineKv),
    ];

    /// Returns the name in [`ALL`](Self::ALL).
    #[must_use]
    pub fn name(self) -> &'static str {
        Self::ALL.into_iter().find(|&(_, format)| format == self).map_or("", |(name, _)| name)
    }

    /// Detects the format of a text.
    #[must_use]
    pub fn of(text: &str) -> Self {
        entries::detect(text)
    }
}

/// A history that is ready to be checked.
pub enum Parsed<'a> {
    /// One to check for linearizability.
    Object(History<'a>),
    /// One with a check of its own.
    Workload(WorkloadHistory),
}

/// The facts about a file that its verdict repeats.
struct Source {
    format: Format,
    is_model_detected: bool,
    /// The number of lines without a client event.
    skipped_lines: usize,
    warnings: Vec<String>,
}

impl Source {
    /// Returns the assumptions behind a verdict.
    fn warnings(&self, model: Model, is_violated: bool) -> Vec<String> {
        let mut warnings = self.warnings.clone();
        if self.is_model_detected {
            warnings.extend(model.caveat(is_violated).map(str::to_owned));
        }
        warnings
    }
}

/// Parses a history, detecting the format and model if they are not given.
///
/// # Errors
///
/// Fails if a line cannot be parsed, the history does not fit the model, or no operation succeeded.
pub fn parse(text: &str, format: Option<Format>, model: Option<Model>) -> Result<Parsed<'_>, InputError> {
    let text = normalize(text);
    let format = format.unwrap_or_else(|| Format::of(&text));
    let read::Paired { operations, skipped_lines, warnings } = read::pair(&text, format, model)?;
    let source = Source { format, is_model_detected: model.is_none(), skipped_lines, warnings };
    let parsed = match model.unwrap_or_else(|| Model::detect(&operations)) {
        Model::Object(object) => History::new(text, source, operations, object).map(Parsed::Object),
        Model::Checker(checker) => WorkloadHistory::new(source, operations, checker).map(Parsed::Workload),
    };
    parsed.map_err(malformed)
}

/// Checks a history for linearizability, without explaining the verdict.
///
/// `init` is the initial state: the value of a register or of every key, whether a mutex is held,
/// or the list of items in a queue or set. Null means that the object starts empty.
pub fn check(text: &str, format: Format, object: Object, init: &Value, states_max: u64) -> Result<Report, InputError> {
    let operations = read::pair(&normalize(text), format, Some(Model::Object(object)))?.operations;
    let history = histories::linearizability::History::new(operations, object, &mut Vec::new()).map_err(malformed)?;
    history.decide(init, states_max).map_err(bad_init)
}

/// Parses a user-supplied initial value: JSON, `nil`, or an unquoted string.
#[must_use]
pub fn initial(text: &str) -> Value {
    let text = if text == "nil" { "null" } else { text };
    let mut value = lab::input::json::parse(numbers::exact(text).as_bytes(), "").unwrap_or_else(|_| text.into());
    value.sort_all_objects();
    value
}

fn at_line(line: usize, problem: impl Into<String>) -> InputError {
    InputError::new(format!("line {line}"), escape_controls(&problem.into()))
}

fn malformed(Malformed { line, problem }: Malformed) -> InputError {
    if line == 0 { InputError::new("", problem) } else { at_line(line, problem) }
}

fn bad_init(InitError(problem): InitError) -> InputError {
    InputError::new("init", problem)
}
