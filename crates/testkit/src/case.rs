//! Cases: runs with their expected results, stored as JSON in a lab's `cases/`.

use std::collections::BTreeMap;

use lab::Entry;
use lab::commands::parse_duration;
use lab::runtime::state::VerdictState;
use serde::Deserialize;
use serde_json::Value;

use crate::files::read_run;

/// A run and its expected result.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// The correct behavior, in a sentence.
    pub about: String,
    /// The run.
    pub run: Value,
    /// How long it plays, such as `2s`.
    #[serde(rename = "for")]
    pub duration: String,
    /// Exactly the properties that are violated at its end.
    pub violated: Vec<String>,
    /// Properties with their status.
    #[serde(default)]
    status: BTreeMap<String, String>,
    /// Exactly the properties whose check is suspended, if given.
    suspended: Option<Vec<String>>,
    /// Metrics with their value, or with `[least, most]`.
    #[serde(default)]
    metrics: BTreeMap<String, Figure>,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(untagged)]
enum Figure {
    Exactly(u64),
    Between(u64, u64),
}

impl Case {
    /// Plays the case, and lists how its result differs from the expected one. Fails if it is not a valid run of this lab.
    pub fn differences(&self, entry: &'static Entry) -> Result<Vec<String>, String> {
        let run = read_run(entry, &self.run).map_err(|error| error.to_string())?;
        let mut session = run.open().map_err(|error| error.to_string())?;
        session.seek(parse_duration(&self.duration).ok_or("`for` is not a duration")?);
        let (verdicts, metrics) = (session.verdicts(), session.metrics());
        let mut differences = Vec::new();
        let mut compare = |what: &str, wanted: &[String], is_so: fn(&VerdictState) -> bool| {
            let found: Vec<_> = verdicts.iter().filter(|verdict| is_so(verdict)).collect();
            if found.len() != wanted.len()
                || !found.iter().all(|verdict| wanted.iter().any(|id| id == verdict.property))
            {
                let found: Vec<_> = found.iter().map(|verdict| (verdict.property, &verdict.reason)).collect();
                differences.push(format!("{what}: {found:?}, expected {wanted:?}"));
            }
        };
        compare("violated", &self.violated, |verdict| verdict.status == "violated");
        if let Some(suspended) = &self.suspended {
            compare("suspended", suspended, |verdict| verdict.suspended.is_some());
        }
        for (property, status) in &self.status {
            let found = verdicts.iter().find(|verdict| verdict.property == property).map(|verdict| verdict.status);
            if found != Some(status) {
                differences.push(format!("{property} is {found:?}, expected {status}"));
            }
        }
        for (metric, &figure) in &self.metrics {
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
}
