//! `check`: plays scenarios, and reports their outcomes, errors, false claims and warnings.

use lab::InputError;
use lab::input::text::escape_controls;
use scenario::{Report, Severity};
use serde_json::{Map, Value, json};
use session::Catalog;
use tours::{Plan, Tour};
use view::lens::ring::count;

use super::{Colors, Printed, Style, outcomes};
use crate::still::Still;

/// The exit code for an error, a false claim or a block that was not checked.
const FAILED: u8 = 1;
/// The exit code for a warning or a false claim under `--strict`.
const FAILED_STRICTLY: u8 = 2;

#[derive(Clone, Copy, Debug)]
pub struct Options {
    pub is_strict: bool,
    pub allows_skipped: bool,
    pub is_json: bool,
    pub colors: Colors,
}

pub struct File {
    /// Its name in messages.
    pub name: String,
    pub figures: Vec<Figure>,
}

pub enum Figure {
    /// A scenario that is a whole file.
    Scenario(String),
    /// A scenario in Markdown, below the line that opens its fence.
    Fence { line: u32, text: String },
    /// A file that cannot be read, or a block that only the npm package reads.
    Checked(Checked),
}

/// The result for one figure. Lines count from 1 at the top of its file.
#[derive(Default)]
pub struct Checked {
    pub line: u32,
    pub problems: Vec<Problem>,
    /// The reason why it was not run.
    pub skipped: Option<String>,
    /// Further fields of its JSON.
    pub details: Map<String, Value>,
}

pub struct Problem {
    pub severity: Severity,
    pub line: u32,
    pub message: String,
    /// The text to replace the line with.
    pub fix: Option<String>,
}

impl Checked {
    /// The result for a file that cannot be read.
    #[must_use]
    pub fn unreadable(line: u32, message: String) -> Self {
        let problem = Problem { severity: Severity::Error, line, message, fix: None };
        Self { line, problems: vec![problem], ..Self::default() }
    }

    /// The result for a scenario that stands below `lines_above` lines of its file.
    fn of_scenario(report: &Report, lines_above: u32) -> Self {
        let mut checked = Self { line: lines_above.max(1), ..Self::default() };
        let in_file = |line: u32| (lines_above + line).max(1);
        for diagnostic in &report.diagnostics {
            checked.problems.push(Problem {
                severity: diagnostic.severity,
                line: in_file(diagnostic.line),
                message: diagnostic.message.clone(),
                fix: diagnostic.fix.as_ref().map(|fix| fix.text.clone()),
            });
        }

        match report.tour.as_ref().map(describe_still) {
            Some(Ok(details)) => checked.details = details,
            Some(Err(error)) => checked.problems.extend(Self::unreadable(checked.line, error.to_string()).problems),
            None => {}
        }
        let outcomes = report
            .outcomes
            .iter()
            .map(|it| json!({"line": in_file(it.line), "text": it.text, "verdict": it.verdict, "events": it.events}));
        checked.details.insert("outcomes".to_owned(), outcomes.collect());
        checked
    }

    fn with(&self, severities: &[Severity]) -> Vec<&Problem> {
        self.problems.iter().filter(|problem| severities.contains(&problem.severity)).collect()
    }

    /// False claims count as errors too.
    fn errors(&self) -> Vec<&Problem> {
        self.with(&[Severity::Error, Severity::Failure])
    }

    fn to_json(&self, file: &str) -> Value {
        let list = |problems: Vec<&Problem>| -> Value {
            problems.iter().map(|it| json!({"line": it.line, "message": it.message, "fix": it.fix})).collect()
        };
        let mut record = json!({"file": file, "line": self.line});
        for (field, value) in &self.details {
            record[field] = value.clone();
        }
        if let Some(reason) = &self.skipped {
            record["skipped"] = json!(reason);
        }
        record["errors"] = list(self.errors());
        record["warnings"] = list(self.with(&[Severity::Warning]));
        record["failures"] = list(self.with(&[Severity::Failure]));
        record
    }
}

/// The moment that a scenario's still shows.
fn describe_still(tour: &Tour) -> Result<Map<String, Value>, InputError> {
    let plan = Plan::of(tour).map_err(|error| InputError::new("", error.problem))?;
    let still = Still::of_story(tour, &plan, None)?.pop().expect("a story has a step");
    let fields = [
        ("lab", json!(still.run.entry.info.id)),
        ("time_us", json!(still.time_us)),
        ("digest", json!(still.play()?.digest())),
        ("caption", json!(still.caption)),
    ];
    Ok(fields.into_iter().map(|(field, value)| (field.to_owned(), value)).collect())
}

/// Checks the figures of some files. The code of their labs must be loaded.
#[must_use]
pub fn check(catalog: &'static Catalog, files: Vec<File>, options: Options) -> Printed {
    let mut printed = Printed::default();
    let mut results = Vec::new();
    let file_count = files.len();
    for File { name, figures } in files {
        for figure in figures {
            let checked = match figure {
                Figure::Scenario(text) => {
                    let report = scenario::check(catalog, &text);
                    if !options.is_json {
                        print_outcomes(&name, &text, &report, options.colors, &mut printed);
                    }
                    Checked::of_scenario(&report, 0)
                }
                Figure::Fence { line, text } => Checked::of_scenario(&scenario::check(catalog, &text), line),
                Figure::Checked(checked) => checked,
            };
            print_problems(&name, &checked, &mut printed);
            if options.is_json {
                printed.print(checked.to_json(&name));
            }
            results.push(checked);
        }
    }
    conclude(file_count, &results, options, printed)
}

fn print_outcomes(file: &str, text: &str, report: &Report, colors: Colors, printed: &mut Printed) {
    let table = outcomes::table(text, report, colors);
    let Some(run) = report.run.as_ref().filter(|_| !table.is_empty()) else { return };

    let file = colors.paint(Style::Bold, &escape_controls(file));
    let settings = outcomes::changed_settings(run).map(|list| format!(", with {list}")).unwrap_or_default();
    printed.print(format!("{file} plays {} ({}){settings}\n", run.entry.info.id, run.variant.id));
    printed.print(table.join("\n") + "\n");
}

/// Prints `FILE:LINE: MESSAGE`, which editors and CI services link to the place. A fix follows on indented lines.
fn print_problems(file: &str, checked: &Checked, printed: &mut Printed) {
    for Problem { severity, line, message, fix } in &checked.problems {
        let prefix = if *severity == Severity::Warning { "warning: " } else { "" };
        printed.complain(&format!("{file}:{line}: {prefix}{message}"));
        for (index, text) in fix.iter().flat_map(|fix| fix.lines()).enumerate() {
            printed.complain(&format!("  {:4} {}", if index == 0 { "fix:" } else { "" }, text.trim()));
        }
    }
    if let Some(reason) = &checked.skipped {
        printed.complain(&format!("{file}:{}: skipped: {reason}", checked.line));
    }
}

/// Adds the totals and the exit code.
fn conclude(file_count: usize, results: &[Checked], options: Options, mut printed: Printed) -> Printed {
    let total = |severity| results.iter().map(|it| it.with(&[severity]).len()).sum::<usize>();
    let warnings = total(Severity::Warning);
    let failures = total(Severity::Failure);
    let errors = total(Severity::Error) + failures;
    let skipped = results.iter().filter(|it| it.skipped.is_some()).count();
    let valid = results.iter().filter(|it| it.skipped.is_none() && it.errors().is_empty()).count();

    if !options.is_json {
        let mut totals = vec![count(valid, "valid figure"), count(errors, "error")];
        totals.extend((warnings > 0).then(|| count(warnings, "warning")));
        totals.extend((skipped > 0).then(|| format!("{skipped} skipped")));
        printed.print(format!("{}: {}", count(file_count, "file"), totals.join(", ")));
    }

    let is_incomplete = skipped > 0 && !options.allows_skipped;
    if is_incomplete {
        let blocks = count(skipped, "block");
        printed.complain(&format!("netsplit: {blocks} could not be checked; to accept that, add --allow-skipped"));
    }
    if options.is_strict && warnings + failures > 0 {
        printed.code = FAILED_STRICTLY;
    } else if errors > 0 || is_incomplete {
        printed.code = FAILED;
    }
    printed
}
