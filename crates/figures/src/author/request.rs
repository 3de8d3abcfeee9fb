//! The JSON in which the npm package asks for `check` and `list`. `packages/netsplit/author.mjs` has its fields.

use scenario::Severity;
use serde_json::{Value, json};
use session::{Catalog, LabListing, LabTexts};

use super::check::{self, Checked, Figure, File, Options, Problem};
use super::list::{self, Format};
use super::{Colors, Stream};

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn text_of(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

fn line_of(item: &Value) -> u32 {
    item["line"].as_u64().and_then(|line| u32::try_from(line).ok()).unwrap_or(1)
}

/// The labs whose code must be loaded before [`answer`]. This needs no compiler.
#[must_use]
pub fn labs(catalog: &'static Catalog, request: &Value) -> Vec<&'static LabListing> {
    match (request["command"].as_str(), request["lab"].as_str()) {
        (Some("list"), Some(name)) => Vec::from_iter(list::find_lab(catalog, name)),
        (Some("list"), None) if request["json"] == true => catalog.iter().collect(),
        _ => {
            let figures = items(&request["files"]).flat_map(|file| items(&file["figures"]));
            figures.filter_map(|figure| scenario::lab_of(catalog, figure["scenario"].as_str()?)).collect()
        }
    }
}

/// Runs a command, and returns its texts and its exit code.
#[must_use]
pub fn answer(catalog: &'static Catalog, texts: LabTexts, request: &Value) -> String {
    let colors = Colors::on_if(request["colors"] == true);
    let is_json = request["json"] == true;
    let printed = if request["command"] == "list" {
        list::list(catalog, texts, request["lab"].as_str(), if is_json { Format::Json } else { Format::Text(colors) })
    } else {
        let read_file = |file: &Value| File {
            name: text_of(&file["name"]),
            figures: items(&file["figures"]).map(read_figure).collect(),
        };
        let options = Options {
            is_strict: request["strict"] == true,
            allows_skipped: request["allowSkipped"] == true,
            is_json,
            colors,
        };
        check::check(catalog, items(&request["files"]).map(read_file).collect(), options)
    };

    let mut texts = Vec::new();
    for (stream, text) in printed.texts {
        texts.push(json!({"stream": if stream == Stream::Stdout { "stdout" } else { "stderr" }, "text": text}));
    }
    json!({"texts": texts, "code": printed.code}).to_string()
}

fn read_figure(figure: &Value) -> Figure {
    let line = line_of(figure);
    if let Some(text) = figure["scenario"].as_str().map(str::to_owned) {
        return if figure["isFence"] == true { Figure::Fence { line, text } } else { Figure::Scenario(text) };
    }

    let problem = |item: &Value, severity| Problem {
        severity,
        line: line_of(item),
        message: text_of(&item["message"]),
        fix: None,
    };
    let mut problems = Vec::new();
    for error in items(&figure["errors"]) {
        let is_failure = items(&figure["failures"]).any(|failure| failure == error);
        problems.push(problem(error, if is_failure { Severity::Failure } else { Severity::Error }));
    }
    problems.extend(items(&figure["warnings"]).map(|warning| problem(warning, Severity::Warning)));
    problems.sort_by_key(|problem| problem.line);

    let skipped = figure["skipped"].as_str().map(str::to_owned);
    let details = figure["details"].as_object().cloned().unwrap_or_default();
    Figure::Checked(Checked { line, problems, skipped, details })
}
