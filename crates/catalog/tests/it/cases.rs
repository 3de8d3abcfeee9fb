//! Cases: runs with their right results, in each lab's `cases/`. And no check is vacuous: some test violates each property.
//!
//! | field | meaning |
//! | --- | --- |
//! | `about` | the right behavior, in a sentence |
//! | `run`, `for` | the run, and how long it plays |
//! | `violated` | exactly the properties that are violated at its end |
//! | `status` | optional: properties with their status |
//! | `suspended` | optional: exactly the properties whose check is suspended |
//! | `metrics` | optional: metrics with their value, or with `[least, most]` |

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use lab::command::parse_duration;
use lab::state::VerdictState;
use serde::Deserialize;
use serde_json::Value;
use session::Run;

use crate::systems::{bugs, entries, files, folder, sources_with_shared};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    about: String,
    #[serde(rename = "for")]
    duration: String,
    violated: Vec<String>,
    #[serde(default)]
    status: BTreeMap<String, String>,
    suspended: Option<Vec<String>>,
    #[serde(default)]
    metrics: BTreeMap<String, Figure>,
    run: Value,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(untagged)]
enum Figure {
    Exactly(u64),
    Between(u64, u64),
}

fn cases(lab: &str) -> Vec<(PathBuf, Case)> {
    let read = |path: &Path| {
        let text = std::fs::read_to_string(path).unwrap();
        serde_json::from_str(&text).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
    };
    files(&folder(lab).join("cases"), ".json").into_iter().map(|path| (path.clone(), read(&path))).collect()
}

/// Plays a case, and lists how its result differs from the right one.
fn differences(lab: &str, case: &Case) -> Result<Vec<String>, String> {
    let run = Run::from_text(catalog::catalog(), &case.run.to_string()).map_err(|error| error.to_string())?;
    if run.entry.info.id != lab {
        return Err(format!("is a run of {}", run.entry.info.id));
    }
    let mut session = run.open().map_err(|error| error.to_string())?;
    session.seek(parse_duration(&case.duration).ok_or("`for` is not a duration")?);
    let (verdicts, metrics) = (session.verdicts(), session.metrics());
    let mut differences = Vec::new();
    let mut compare = |what: &str, wanted: &[String], is_so: fn(&VerdictState) -> bool| {
        let found: Vec<_> = verdicts.iter().filter(|verdict| is_so(verdict)).collect();
        if found.len() != wanted.len() || !found.iter().all(|verdict| wanted.iter().any(|id| id == verdict.property)) {
            let found: Vec<_> = found.iter().map(|verdict| (verdict.property, &verdict.reason)).collect();
            differences.push(format!("{what}: {found:?}, expected {wanted:?}"));
        }
    };
    compare("violated", &case.violated, |verdict| verdict.status == "violated");
    if let Some(suspended) = &case.suspended {
        compare("suspended", suspended, |verdict| verdict.suspended.is_some());
    }
    for (property, status) in &case.status {
        let found = verdicts.iter().find(|verdict| verdict.property == property).map(|verdict| verdict.status);
        if found != Some(status) {
            differences.push(format!("{property} is {found:?}, expected {status}"));
        }
    }
    for (metric, &figure) in &case.metrics {
        let wanted = match figure {
            Figure::Exactly(value) => value..=value,
            Figure::Between(least, most) => least..=most,
        };
        let found = metrics.get(metric).and_then(Value::as_u64);
        if !found.is_some_and(|found| wanted.contains(&found)) {
            differences.push(format!("{metric} is {found:?}, expected {wanted:?}"));
        }
    }
    Ok(differences)
}

#[test]
fn every_case_has_its_result() {
    let mut wrong = Vec::new();
    for lab in entries().into_iter().map(|entry| entry.info.id) {
        for (path, case) in cases(lab) {
            let differences = differences(lab, &case).unwrap_or_else(|error| vec![error]);
            if !differences.is_empty() {
                wrong.push(format!("{}: {}\n  {}", path.display(), case.about, differences.join("\n  ")));
            }
        }
    }
    assert!(wrong.is_empty(), "\n{}\n", wrong.join("\n"));
}

#[test]
fn a_wrong_case_fails_in_every_field() {
    let case = serde_json::json!({
        "about": "Wrong.", "for": "1s", "violated": ["election-safety"], "suspended": ["eventually-a-leader"],
        "status": {"election-safety": "met"}, "metrics": {"leaders": [7, 9], "none": 0}, "run": {"lab": "raft-election"},
    });
    assert_eq!(differences("raft-election", &serde_json::from_value(case).unwrap()).unwrap().len(), 5);
}

/// A property counts as tested when a bug's run or a case violates it, or when the lab has a test `violates_PROPERTY…`, which
/// shows the oracle a mutant or a hand-built trace.
#[test]
fn every_property_is_violated_somewhere() {
    let (bugs, mut untested) = (bugs(), Vec::new());
    for entry in entries() {
        let lab = entry.info.id;
        let (cases, sources) = (cases(lab), sources_with_shared(&folder(lab)));
        for verdict in Run::of_entry(entry).open().unwrap().verdicts() {
            let property = verdict.property;
            let test = format!("fn violates_{}", property.replace('-', "_"));
            let tested = bugs.iter().any(|bug| bug.lab == lab && bug.property == property)
                || cases.iter().any(|(_, case)| case.violated.iter().any(|id| id == property))
                || sources.iter().any(|source| source.contains(&test));
            if verdict.kind != "sometimes" && !tested {
                untested.push(format!("{lab}: {property}"));
            }
        }
    }
    assert!(untested.is_empty(), "no test violates these properties:\n{}\n", untested.join("\n"));
}
