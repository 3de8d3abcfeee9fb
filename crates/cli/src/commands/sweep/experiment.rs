//! `netsplit sweep LAB --experiment ID`: runs one of a lab's experiments, and prints a line for each curve.

use std::io::{self, Write};
use std::ops::ControlFlow;

use lab::InputError;
use search::distribution::Distribution;
use search::experiment::{self, Curve};
use serde_json::Value;

use super::Args;
use crate::exit::{self, Failure};
use crate::input;
use crate::output::{self, say};
use crate::parallel::{self, Ending};
use crate::progress::Progress;

/// Measures the curves of an experiment, and prints each when it is done.
pub fn run(lab: &str, id: &str, args: &Args, out: &mut impl Write) -> Result<u8, Failure> {
    let curves = find(lab, id)?;
    let progress = Progress::bar(curves.iter().map(|curve| curve.seeds).sum(), "seeds")?;
    let mut violated = false;
    for (index, curve) in curves.iter().enumerate() {
        let (mut values, mut violations, shared) = (Distribution::default(), 0, curve.clone());
        let sample = move |seed| shared.sample(seed);
        let ending = parallel::for_each_in_order(curve.seeds, args.seeds.jobs(), &progress, sample, |sample| {
            let sample = sample?;
            values.add(sample.value, 1);
            violations += u64::from(sample.violated);
            Ok(ControlFlow::Continue(()))
        })?;
        if ending != Ending::Finished {
            drop(progress);
            say(&format!("interrupted after {index} of {} curves; an experiment cannot resume", curves.len()));
            return Ok(exit::INTERRUPTED);
        }
        violated |= violations > 0;
        progress.suspend(|| print(curve, &values, violations, args.json, out))?;
    }
    Ok(exit::verdict(violated))
}

fn find(lab: &str, id: &str) -> Result<Vec<Curve>, Failure> {
    let lab = input::lab(lab)?.card.id;
    let files = || catalog::EXPERIMENTS.iter().filter(|file| file.lab == lab);
    let Some(file) = files().find(|file| file.id == id) else {
        let known: Vec<&str> = files().map(|file| file.id).collect();
        return Err(InputError::unknown("--experiment", "experiment", id, &known).into());
    };
    Ok(experiment::curves(catalog::catalog(), &lab::input::json::parse(file.text.as_bytes(), "not JSON")?)?)
}

fn print(curve: &Curve, values: &Distribution, violations: u64, as_json: bool, out: &mut impl Write) -> io::Result<()> {
    let mut line = values.summary();
    if as_json {
        line["violations"] = violations.into();
        line["label"] = curve.label.as_str().into();
        line["paper"] = curve.paper.clone();
        writeln!(out, "{line}")?;
    } else {
        let (label, seeds, timed_out) = (&curve.label, curve.seeds, values.timed_out);
        writeln!(out, "{label}: {seeds} measured, {timed_out} timed out, {}", output::violations(violations))?;
        writeln!(out, "  here:  {}\n  paper: {}", figures(&line), figures(&curve.paper))?;
    }
    out.flush()
}

fn figures(summary: &Value) -> String {
    let figure =
        |name| summary[name].as_f64().map_or_else(|| format!("{name} unknown"), |it| format!("{name} {it:.0}"));
    ["p50", "mean", "max"].map(figure).join(", ")
}
