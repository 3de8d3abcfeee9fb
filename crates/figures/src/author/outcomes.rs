//! The table of a scenario's lines, beside what happened at each.

use lab::input::params::ParamInfo;
use lab::input::text::{escape_controls, normalize};
use scenario::{Report, Severity};
use session::Run;
use tours::ScenarioPlan;
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::{Colors, Style};

/// The widest that the column of lines gets. A longer line loses its end, which is usually its caption.
const SOURCE_COLUMNS_MAX: usize = 44;

/// The lines of the table for a scenario's text. There are none if no line has an outcome.
#[must_use]
pub fn table(text: &str, report: &Report, colors: Colors) -> Vec<String> {
    if report.outcomes.is_empty() {
        return Vec::new();
    }

    let text = normalize(text);
    let lines = (1..).zip(text.lines()).filter(|(_, line)| !scenario::is_blank(line));
    let rows: Vec<(u32, String)> = lines.map(|(number, line)| (number, shorten(line))).collect();
    let width = rows.iter().map(|(_, source)| source.width()).max().unwrap_or(0);
    let step_lines =
        report.tour.as_ref().and_then(|tour| tour.scenario.as_ref()).map(ScenarioPlan::lines).unwrap_or_default();

    let mut table = vec![format!("Step  Line  {:width$}  What happened", "")];
    for (number, source) in rows {
        let step = step_lines.iter().position(|&line| line == number);
        let step = step.map(|index| (index + 1).to_string()).unwrap_or_default();
        let padding = " ".repeat(width - source.width());
        let row = format!("{step:>4}  {number:>4}  {source}{padding}  {}", describe(report, number, colors));
        table.push(row.trim_end().to_owned());

        for event in report.outcomes.iter().filter(|it| it.line == number).flat_map(|it| &it.events) {
            table.push(format!("{:12}{:width$}    {}", "", "", colors.paint(Style::Dim, &escape_controls(event))));
        }
    }
    table
}

/// The settings of a run that differ from their defaults, if any do.
#[must_use]
pub fn changed_settings(run: &Run) -> Option<String> {
    let describe = |param: &ParamInfo| {
        let value = run.settings.get(run.variant.overrides, param);
        (value != param.default)
            .then(|| format!("{}={}", param.key, param.to_json(value).to_string().trim_matches('"')))
    };
    let list: Vec<_> = run.entry.info.params.iter().filter_map(describe).collect();
    (!list.is_empty()).then(|| list.join(", "))
}

fn shorten(line: &str) -> String {
    let line = escape_controls(line.trim());
    if line.width() <= SOURCE_COLUMNS_MAX {
        return line;
    }

    let mut columns = 0;
    let fits = |character: &char| {
        columns += character.width().unwrap_or(0);
        columns < SOURCE_COLUMNS_MAX
    };
    line.chars().take_while(fits).chain(['…']).collect()
}

/// A line's outcome, and a pointer to the messages that follow on stderr.
fn describe(report: &Report, line: u32, colors: Colors) -> String {
    let mut parts = Vec::new();
    for outcome in report.outcomes.iter().filter(|outcome| outcome.line == line) {
        let text = escape_controls(&outcome.text);
        parts.push(match outcome.verdict {
            Some(true) => colors.paint(Style::Green, &text),
            Some(false) => colors.paint(Style::Red, &text),
            None => text,
        });
    }

    for diagnostic in report.diagnostics.iter().filter(|diagnostic| diagnostic.line == line) {
        match diagnostic.severity {
            Severity::Error => parts.push(colors.paint(Style::Red, "(error)")),
            Severity::Warning => parts.push(colors.paint(Style::Yellow, "(warning)")),
            Severity::Failure if parts.is_empty() => parts.push(colors.paint(Style::Red, "False")),
            Severity::Failure => {}
        }
    }
    parts.dedup();
    parts.join(" ")
}
