//! Every released link, run, scenario, figure, tour and system keeps its outcome: commands, steps, times, digest and verdicts.
//!
//! `outcomes.jsonl` has the outcomes of release 0.6.0, and recording adds those of new inputs. An outcome may change only to
//! correct a wrong result. Run the test with `NETSPLIT_CORRECTION` set to a sentence that names the correction: it writes each
//! changed outcome to `corrections.jsonl` under that name. Read that diff, because every line of it is a run that changes for users.
//!
//! A scenario that is now an error must offer a fix for each error, and plays with those fixes. That needs a named correction too.

use std::collections::BTreeMap;
use std::fs;

use rayon::prelude::*;
use serde_json::{Map, Value, json};
use session::{Run, link};
use tours::Plan;

use super::{folder, is_recording, links, scenarios};

const OUTCOMES: &str = "outcomes.jsonl";
const CORRECTIONS: &str = "corrections.jsonl";

/// The simulated time for a run without a recorded end, in µs.
const HORIZON_US: u64 = 2_000_000;

enum Input {
    /// A link, or a run as JSON.
    Run(String),
    /// A scenario or a tour.
    Story(String),
    System(String),
}

/// Pins by the name of their input: a file, or a line of one.
type Pins = BTreeMap<String, Value>;

/// The paths of the files in and below a folder of the fixtures.
fn files_in(subfolder: &str) -> Vec<String> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(folder().join(subfolder)).unwrap().map(Result::unwrap) {
        let path = format!("{subfolder}/{}", entry.file_name().to_string_lossy());
        if entry.path().is_dir() {
            paths.extend(files_in(&path));
        } else {
            paths.push(path);
        }
    }
    paths
}

fn input_in(path: &str) -> Option<Input> {
    let text = fs::read_to_string(folder().join(path)).unwrap();
    if path.starts_with("tours/") || path.ends_with(".netsplit") {
        Some(Input::Story(text))
    } else if path.ends_with(".netsplit.svg") {
        Some(Input::Story(figures::animation::source_of(&text).unwrap()))
    } else if path.starts_with("inputs/run") {
        Some(Input::Run(text))
    } else if path.ends_with(".toml") {
        Some(Input::System(text))
    } else {
        None
    }
}

fn inputs() -> Vec<(String, Input)> {
    let mut inputs = Vec::new();
    for (line, [_, _, link]) in (1..).zip(links()) {
        inputs.push((format!("links.txt:{line}"), Input::Run(link)));
    }
    for (line, pin) in (1..).zip(scenarios::read()) {
        inputs.push((format!("scenarios.jsonl:{line}"), Input::Story(pin["text"].as_str().unwrap().to_owned())));
    }
    for path in [files_in("inputs"), files_in("tours")].concat() {
        if let Some(input) = input_in(&path) {
            inputs.push((path, input));
        }
    }
    inputs
}

fn play(input: &Input) -> Result<Value, String> {
    let catalog = catalog::catalog();
    match input {
        Input::Run(text) => outcome_of(&Run::from_text(catalog, text).map_err(|error| error.to_string())?),
        Input::Story(text) => {
            let (text, fixes) = with_fixes(text)?;
            let tour = scenario::read_tour(catalog, &text).map_err(|error| error.to_string())?;
            let plan = Plan::of(&tour).map_err(|error| error.to_string())?;
            let mut outcome = outcome_of(&plan.whole_run().unwrap())?;
            outcome["stops_us"] = plan.stops.iter().map(|stop| stop.end_us).collect();
            if !fixes.is_empty() {
                outcome["fixes"] = fixes.into();
            }
            Ok(outcome)
        }
        Input::System(text) => {
            let mut run = Run::of_lab(catalog, "own-system").unwrap();
            run.set_system(text).map_err(|error| error.to_string())?;
            outcome_of(&run)
        }
    }
}

/// A story after the fix for each of its errors, and for each the line, its error and its fix.
fn with_fixes(text: &str) -> Result<(String, Vec<Value>), String> {
    let mut fixes = Vec::new();
    let mut text = text.to_owned();
    let mut fixed_up_to = 0;
    while scenario::is_scenario(&text) {
        // A later error may be a consequence of the first.
        let diagnostics = scenario::check(catalog::catalog(), &text).diagnostics;
        let Some(error) = diagnostics.into_iter().find(|it| it.severity == scenario::Severity::Error) else { break };
        let fix = error.fix.filter(|_| error.line > fixed_up_to);
        let fix = fix.ok_or_else(|| format!("line {} has no fix that works: {}", error.line, error.message))?;

        let normalized = lab::input::text::normalize(&text);
        let mut lines: Vec<&str> = normalized.split('\n').collect();
        let line = std::mem::replace(&mut lines[error.line as usize - 1], &fix.text);
        fixes.push(json!({"line": line, "error": error.message, "fix": fix.text}));
        text = lines.join("\n");
        fixed_up_to = error.line;
    }
    Ok((text, fixes))
}

fn outcome_of(run: &Run) -> Result<Value, String> {
    let mut session = run.open().map_err(|error| error.to_string())?;
    // A link may end between two steps of one instant, or miss its end after a revision of its lab.
    if run.end.is_none() || session.check_end().is_err() {
        session.seek(run.end.as_ref().map_or(HORIZON_US, |end| end.time_us));
    }

    let mut verdicts = Map::new();
    for verdict in json!(session.state().verdicts).as_array().unwrap() {
        verdicts.insert(verdict["property"].as_str().unwrap().to_owned(), verdict["status"].clone());
    }
    Ok(json!({
        "lab": run.entry.info.id,
        "variant": run.variant.id,
        "commands": run.to_json()["commands"],
        "steps": session.step_count(),
        "time_us": session.time_us(),
        "digest": session.digest(),
        "verdicts": verdicts,
    }))
}

fn read_pins(file: &str) -> Pins {
    let text = fs::read_to_string(folder().join(file)).unwrap();
    let pins = text.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    pins.map(|pin| (pin["input"].as_str().unwrap().to_owned(), pin)).collect()
}

fn write_pins(file: &str, pins: &Pins) {
    let text: String = pins.values().map(|pin| format!("{pin}\n")).collect();
    fs::write(folder().join(file), text).unwrap();
}

/// The first difference from a pinned outcome. A lab may gain properties.
fn difference(outcome: &Value, pinned: &Value) -> Option<String> {
    let fields = pinned.as_object().unwrap().keys().map(String::as_str).filter(|field| *field != "verdicts");
    let fields = fields.chain(["fixes"]);
    let properties = pinned["verdicts"].as_object().unwrap().keys();
    let mut paths = fields.map(|field| format!("/{field}")).chain(properties.map(|id| format!("/verdicts/{id}")));

    let path = paths.find(|path| outcome.pointer(path) != pinned.pointer(path))?;
    let found = outcome.pointer(&path).unwrap_or(&Value::Null);
    Some(format!("{path}: expected {}, found {found}", pinned.pointer(&path).unwrap_or(&Value::Null)))
}

#[test]
fn every_released_input_keeps_its_outcome_unless_a_named_correction_changes_it() {
    let mut released = read_pins(OUTCOMES);
    let mut corrections = read_pins(CORRECTIONS);
    let new_correction = std::env::var("NETSPLIT_CORRECTION").ok();
    let played: Vec<_> = inputs().into_par_iter().map(|(name, input)| (name, play(&input))).collect();

    let mut problems = Vec::new();
    for (name, outcome) in &played {
        let outcome = match outcome {
            Ok(outcome) => outcome,
            Err(error) => {
                problems.push(format!("{name} does not open: {error}"));
                continue;
            }
        };
        if is_recording() {
            released.entry(name.clone()).or_insert_with(|| json!({"input": name, "outcome": outcome}));
        }
        let pin = corrections.get(name).or(released.get(name)).unwrap_or_else(|| panic!("{name} has no outcome"));
        let Some(difference) = difference(outcome, &pin["outcome"]) else { continue };

        if let Some(correction) = &new_correction {
            corrections.insert(name.clone(), json!({"input": name, "correction": correction, "outcome": outcome}));
        } else {
            problems.push(format!("{name} ({}): {difference}", outcome["lab"]));
        }
    }

    if is_recording() {
        write_pins(OUTCOMES, &released);
    }
    if new_correction.is_some() {
        write_pins(CORRECTIONS, &corrections);
    }
    assert_eq!(played.len(), released.len(), "a pinned input is missing");
    assert!(problems.is_empty(), "{} outcomes changed:\n{}", problems.len(), problems.join("\n"));
}

#[test]
fn a_change_in_any_part_of_an_outcome_is_reported() {
    let outcome = play(&input_in("inputs/outage.netsplit").unwrap()).unwrap();
    assert_eq!(difference(&outcome, &outcome), None);

    for path in ["/commands", "/steps", "/time_us", "/digest", "/stops_us", "/verdicts/election-safety"] {
        let mut changed = outcome.clone();
        *changed.pointer_mut(path).unwrap() = Value::Null;
        assert!(difference(&changed, &outcome).is_some_and(|it| it.starts_with(path)), "{path}");
    }
}

#[test]
fn a_story_that_needs_a_fix_differs_from_its_pin_and_one_without_a_fix_fails() {
    let story = |line: &str| play(&Input::Story(format!("raft: A, B, C\n{line}")));
    let changed = difference(&story("say hello").unwrap(), &story("say: hello").unwrap());

    assert!(changed.is_some_and(|it| it.starts_with("/fixes")));
    assert!(story("dance").is_err_and(|it| it.contains("has no fix")));
}

#[test]
fn a_released_run_keeps_its_outcome_when_it_is_shared_again() {
    for path in files_in("inputs").iter().filter(|path| path.starts_with("inputs/run")) {
        let text = fs::read_to_string(folder().join(path)).unwrap();
        let shared = link::encode(&Run::from_text(catalog::catalog(), &text).unwrap()).unwrap();
        assert_eq!(play(&Input::Run(shared)), play(&Input::Run(text)), "{path}");
    }
}
