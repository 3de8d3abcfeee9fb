//! Draws the stills of the site's articles: `stills JOBS.json FOLDER`.
//!
//! Each job gives `FILE.svg` and `FILE-narrow.svg`, which follow the reader's color scheme.

extern crate netsplit_catalog as catalog;

use std::collections::BTreeMap;
use std::error::Error;
use std::fs;
use std::path::Path;

use catalog::address;
use render::layout::reveal::Reveal;
use serde_json::Value;
use session::{Run, picture};
use tours::{Plan, Tour};
use view::Theme;

/// The suffix and size of each file, in pixels.
const SIZES: [(&str, (f64, f64)); 2] = [("", (880.0, 500.0)), ("-narrow", (360.0, 480.0))];

/// A moment to draw: the end of a built-in tour's step, either end of a scenario, or a time in the run that an address opens.
#[derive(serde::Deserialize)]
struct Job {
    file: String,
    tour: Option<String>,
    scenario: Option<String>,
    #[serde(default)]
    at_start: bool,
    /// The scenario is compiled and not drawn. `file` only names it in errors.
    #[serde(default)]
    is_check_only: bool,
    /// Counted from 1.
    step: Option<usize>,
    #[serde(default)]
    query: BTreeMap<String, Value>,
    commands: Option<Value>,
    at_us: Option<u64>,
}

fn main() -> Result<(), Box<dyn Error>> {
    let [_, jobs, folder] = &std::env::args().collect::<Vec<_>>()[..] else {
        return Err("usage: stills JOBS.json FOLDER".into());
    };
    let mut plans = BTreeMap::new();
    for job in serde_json::from_slice::<Vec<Job>>(&fs::read(jobs)?)? {
        draw(&job, Path::new(folder), &mut plans).map_err(|error| format!("{}: {error}", job.file))?;
    }
    Ok(())
}

fn text(error: impl ToString) -> String {
    error.to_string()
}

fn draw(job: &Job, folder: &Path, plans: &mut BTreeMap<String, (Tour, Plan)>) -> Result<(), String> {
    let plain = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let query: Vec<_> = job.query.iter().map(|(key, value)| (key.clone(), plain(value))).collect();
    let mut options = address::read(&query, "");
    let (run, at_us, reveal) = if let Some(tour) = &job.tour {
        let (mut run, end_us, reveal) = end_of_step(tour, job.step.unwrap_or(1), plans)?;
        for (id, name) in address::with_prefix(&query, "name.") {
            run.set_name(&id, &name).map_err(text)?;
        }
        (run, job.at_us.or(Some(end_us)), reveal)
    } else if let Some(source) = &job.scenario {
        let tour = compile_strictly(source)?;
        if job.is_check_only {
            return Ok(());
        }
        let index = if job.at_start { 0 } else { tour.steps.len() - 1 };
        let stop = Plan::of(&tour).map_err(text)?.stops.swap_remove(index);
        (stop.run, Some(if job.at_start { stop.start_us } else { stop.end_us }), tour.steps[index].reveal.clone())
    } else {
        let mut run = options.read_run().map_err(text)?;
        if let Some(commands) = &job.commands {
            run.set_commands(commands).map_err(text)?;
        }
        (run, job.at_us, Reveal::default())
    };
    if let Some(problem) = options.problems.pop() {
        return Err(problem);
    }
    let mut session = run.open().map_err(text)?.with_display_names();
    let at_us = at_us.unwrap_or(session.opening_us());
    session.set_reveal(reveal);
    session.seek(at_us);
    let view = options.picture.unwrap_or(run.entry.info.picture);
    for (suffix, size) in SIZES {
        let svg = picture::of(view, &session, at_us as f64, Theme::Light, Some(size));
        let path = folder.join(format!("{}{suffix}.svg", job.file));
        fs::create_dir_all(path.parent().unwrap_or(folder)).map_err(text)?;
        fs::write(path, render::output::svg::with_both_themes(&svg)).map_err(text)?;
    }
    Ok(())
}

/// The site publishes no story with a false claim or a warning.
fn compile_strictly(source: &str) -> Result<Tour, String> {
    let report = scenario::check(catalog::catalog(), source);
    let problems: Vec<_> = report.diagnostics.iter().map(|it| format!("line {}: {}", it.line, it.message)).collect();
    if problems.is_empty() { report.into_tour().map_err(text) } else { Err(problems.join("; ")) }
}

fn end_of_step(
    id: &str,
    step: usize,
    plans: &mut BTreeMap<String, (Tour, Plan)>,
) -> Result<(Run, u64, Reveal), String> {
    if !plans.contains_key(id) {
        let source = catalog::catalog().find_tour(id).map_err(text)?.text().unwrap_or_default();
        let tour = Tour::read(catalog::catalog(), source).map_err(text)?;
        let plan = Plan::of(&tour).map_err(text)?;
        plans.insert(id.to_owned(), (tour, plan));
    }
    let (tour, Plan { stops }) = &plans[id];
    let stop = stops
        .get(step.wrapping_sub(1))
        .ok_or_else(|| format!("step: expected a number from 1 to {}, found {step}", stops.len()))?;
    Ok((stop.full().clone(), stop.end_us, tour.steps[step - 1].reveal.clone()))
}
