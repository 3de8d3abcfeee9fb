//! The HTML report of a test: one file, without scripts or requests.

use histories::{Analysis, Anomaly};
use lab::input::text::escape_controls;
use maelstrom::History;

use super::next_steps;
use super::plots::Plots;
use super::summary::Summary;

const STYLE: &str = include_str!("report.css");
/// The number of history lines shown up to an anomaly.
const EXCERPT_LINES: usize = 6;
const LINE_CHARS_MAX: usize = 400;

/// Escapes text for an element's content.
fn escape(text: &str) -> String {
    escape_controls(text).replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

fn verdict(analysis: &Analysis, operations: usize) -> (&'static str, String) {
    let (verdict, found) = match (analysis.anomalies.iter().map(|anomaly| anomaly.count).sum(), &analysis.inconclusive)
    {
        (0_u64, Some(reason)) => return ("unknown", format!("There is no verdict: {reason}.")),
        (0, None) => ("valid", "no anomaly".to_owned()),
        (1, _) => ("invalid", "one anomaly".to_owned()),
        (count, _) => ("invalid", format!("{count} anomalies")),
    };
    let plural = if operations == 1 { "" } else { "s" };
    (verdict, format!("The test found {found} in {operations} operation{plural}."))
}

/// Lists the last lines of a history up to `last_line`.
fn excerpt(history: &History, last_line: usize) -> String {
    let mut rows = String::new();
    for (line, text) in (1..=last_line).zip(history.text.lines()).skip(last_line.saturating_sub(EXCERPT_LINES)) {
        let text = match text.char_indices().nth(LINE_CHARS_MAX) {
            Some((end, _)) => escape(&text[..end]) + "…",
            None => escape(text),
        };
        rows += &format!(r#"<tr><th scope="row">{line}</th><td><code>{text}</code></td></tr>"#);
    }
    if rows.is_empty() {
        return rows;
    }
    format!("<details><summary>The history up to line {last_line}</summary><table>{rows}</table></details>")
}

fn witness(Anomaly { kind, count, line, witness }: &Anomaly, history: &History) -> String {
    let count = if *count > 1 { format!(" <small>first of {count}</small>") } else { String::new() };
    let sentence = witness.first().map(|text| escape(text)).unwrap_or_default();
    let steps: String = witness.iter().skip(1).map(|step| format!("<li>{}</li>", escape(step))).collect();
    let steps = if steps.is_empty() { steps } else { format!("<ul>{steps}</ul>") };
    let (kind, excerpt) = (escape(kind), excerpt(history, *line));
    format!(r#"<section class="witness"><h2>{kind}{count}</h2><p>{sentence}</p>{steps}{excerpt}</section>"#)
}

fn statistics(summary: &Summary<'_>) -> String {
    let mut rows = String::new();
    for (label, text) in summary.statistics() {
        if !label.is_empty() {
            rows += &format!("<dt>{label}</dt>");
        }
        rows += &format!("<dd>{}</dd>", escape(&text));
    }
    format!("<h2>Statistics</h2><dl>{rows}</dl>")
}

fn next_steps(&Summary { test, recording, folder, .. }: &Summary<'_>) -> String {
    let mut steps = vec![(
        "Repeat the test. The seed fixes the requests and faults, but not the nodes’ timing.",
        next_steps::repeat(test),
    )];
    if recording.history.ops.iter().any(|op| op.result().is_some()) {
        steps.push((
            "Check the saved history again. This leaves out crashes, malformed replies and availability.",
            next_steps::check_history(test, folder),
        ));
    }
    steps.extend(next_steps::open(folder).map(|command| ("See every message in the page.", command)));
    let mut html = "<h2>Next steps</h2><p>Run these in the folder where the test ran.</p>".to_owned();
    for (purpose, command) in steps {
        html += &format!("<p>{purpose}</p><pre>{}</pre>", escape(&command));
    }
    // Node names are letters, digits and "-_.", so they need no escaping.
    let logs = test.nodes.iter().map(|node| format!("{node}.log"));
    let files = ["history.jsonl", "messages.jsonl", "result.json"].map(String::from).into_iter().chain(logs);
    let links: Vec<String> = files.map(|name| format!(r#"<a href="{name}">{name}</a>"#)).collect();
    html + &format!(
        "<h2>Files</h2><p>Line numbers refer to history.jsonl.</p><p class=\"files\">{}</p>",
        links.join(" ")
    )
}

/// Returns the whole document.
pub fn html(summary: &Summary<'_>) -> String {
    let (analysis, history) = (&summary.report.analysis, &summary.recording.history);
    let (workload, (verdict, sentence)) = (summary.test.workload.name(), verdict(analysis, history.ops.len()));
    let warnings = analysis.warnings.iter().map(|text| format!(r#"<p class="warning">Warning: {}.</p>"#, escape(text)));
    let witnesses = analysis.anomalies.iter().map(|anomaly| witness(anomaly, history));
    let violation_us = analysis.anomalies.first().and_then(|anomaly| history.time_us(anomaly.line));
    let body = [
        format!(
            r#"<header class="{verdict}"><h1>{workload}: <strong>{verdict}</strong></h1><p>{}</p></header>"#,
            escape(&sentence)
        ),
        warnings.chain(witnesses).collect(),
        Plots::new(history, violation_us).html(),
        statistics(summary),
        next_steps(summary),
    ];
    format!(
        r#"<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>{workload}: {verdict} · netsplit test</title>
<style>
{STYLE}</style>
<main>
{}
</main>
</html>
"#,
        body.join("\n")
    )
}
