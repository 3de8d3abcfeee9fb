//! `netsplit diff`: where two runs part, and what differs.

use std::io::Write;

use clap::{ArgMatches, ValueHint};
use console::style;
use lab::input::error::OneLine;
use serde_json::json;
use session::diff::{Diff, DivergingStep, FieldDiff};

use super::run::report::say_remarks;
use crate::args::run_options::{FOR_HELP, RunOptions, default_horizon_us};
use crate::args::values;
use crate::diagnostics::Policy;
use crate::exit::{self, Failure};
use crate::help;

const USAGE: &str = "netsplit diff <RUN> [OPTIONS] <RUN> [OPTIONS]";

const NOTES: &str = "\
The two runs must be of the same lab. Their steps are aligned by cause, not by time. The output
is the first step that differs, and how the nodes differ at the end.

An option belongs to the run before it; `--for` and `--json` are for both. A difference alone is
exit code 0. The exit code is 1 if either run violates a property.";

const EXAMPLES: &[(&str, &str)] = &[
    ("The effect of a setting", "netsplit diff raft-election raft-election --set pre-vote=on --for 1s"),
    ("Two seeds, as JSON", "netsplit diff paxos --seed 1 paxos --seed 2 --for 1s --json"),
];

/// The most fields that are printed under one heading; `--json` has all.
const FIELDS_MAX: usize = 8;

/// Show where two runs diverge, and how they differ at the end
#[derive(clap::Args)]
#[command(override_usage = USAGE, after_help = help::text(NOTES, EXAMPLES))]
pub struct Args {
    /// Two runs, each a lab, a link or a file; - reads stdin
    #[arg(value_name = "RUN", required = true)]
    runs: Vec<String>,

    /// The seed of the run before it [default: 1]
    #[arg(long, value_name = "N", value_parser = values::number)]
    seed: Vec<u64>,

    /// The variant of the run before it [default: correct]
    #[arg(long, value_name = "ID")]
    variant: Vec<String>,

    /// Change a setting of the run before it; repeatable
    #[arg(long, value_name = "KEY=VALUE", value_parser = values::assignment)]
    set: Vec<(String, String)>,

    /// A JSON list of timed commands for the run before it
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    commands: Vec<String>,

    #[arg(long = "for", value_name = "TIME", value_parser = values::duration, help = FOR_HELP)]
    horizons_us: Vec<u64>,

    /// Print all differences as JSON
    #[arg(long)]
    json: bool,
}

/// Sorts the values of an option by the run that they follow.
fn per_run<T: Clone>(matches: &ArgMatches, option: &str, values: &[T]) -> Result<[Vec<T>; 2], Failure> {
    let positions = |id| matches.indices_of(id).into_iter().flatten();
    let mut sorted = [Vec::new(), Vec::new()];
    for (position, value) in positions(option).zip(values) {
        match positions("runs").filter(|&run| run < position).count() {
            0 => return Err(Failure::Input(format!("--{option}: must follow the run that it is for"))),
            runs_before => sorted[runs_before - 1].push(value.clone()),
        }
    }
    Ok(sorted)
}

/// The same for an option that each run may have once.
fn once_per_run<T: Clone>(matches: &ArgMatches, option: &str, values: &[T]) -> Result<[Option<T>; 2], Failure> {
    let sorted = per_run(matches, option, values)?;
    if sorted.iter().any(|values| values.len() > 1) {
        return Err(Failure::Input(format!("--{option} is given twice for one run")));
    }
    Ok(sorted.map(|mut values| values.pop()))
}

pub fn run(args: &Args, matches: &ArgMatches, out: &mut impl Write) -> Result<u8, Failure> {
    let [source_a, source_b] = &args.runs[..] else {
        return Err(Failure::input("diff needs two runs, each a lab, a link or a file"));
    };
    if args.horizons_us.windows(2).any(|pair| pair[0] != pair[1]) {
        return Err(Failure::input("--for: must be the same for both runs"));
    }
    let [mut a, mut b] = [RunOptions::default(), RunOptions::default()];
    [a.seed, b.seed] = once_per_run(matches, "seed", &args.seed)?;
    [a.lab.variant, b.lab.variant] = once_per_run(matches, "variant", &args.variant)?;
    [a.lab.set, b.lab.set] = per_run(matches, "set", &args.set)?;
    [a.commands, b.commands] = once_per_run(matches, "commands", &args.commands)?;
    let a = a.run(source_a, Policy::Check)?;
    let b = b.run(source_b, Policy::Check)?;
    let horizon_us = args.horizons_us.first().copied().unwrap_or(default_horizon_us(&a).max(default_horizon_us(&b)));
    let diff = Diff::of(&a, &b, horizon_us)?;
    say_remarks(&a);
    say_remarks(&b);
    if args.json {
        writeln!(out, "{}", json!(diff))?;
    } else {
        print(&diff, out)?;
    }
    Ok(exit::verdict(diff.violated))
}

fn print(diff: &Diff, out: &mut impl Write) -> Result<(), Failure> {
    match &diff.first_divergence {
        None => writeln!(out, "no divergence: every node takes the same steps in the same order")?,
        Some(first) => parting(first, out)?,
    }
    let (seconds, Diff { common_steps, only_a, only_b, .. }) = (diff.time_us as f64 / 1e6, diff);
    writeln!(out, "after {seconds:.6} s: {common_steps} steps in both, {only_a} only in A, {only_b} only in B")?;
    for node in &diff.nodes {
        fields(&node.node, &node.fields, out)?;
    }
    fields("metrics", &diff.metrics, out)?;
    fields("checks", &diff.verdicts, out)
}

fn parting(first: &DivergingStep, out: &mut impl Write) -> Result<(), Failure> {
    let (run, node) = (first.run.to_uppercase(), first.node.as_deref().unwrap_or("the network"));
    let how = match first.differs {
        "event" => "the other run does not have it",
        "order" => "the other run has it later",
        "effects" => "it has other effects in the other run",
        _ => "it leaves another state in the other run",
    };
    writeln!(out, "first divergence: step {} of {run}, on {node}; {how}", first.step)?;
    for (run, step) in [("A", &first.a), ("B", &first.b)] {
        if let Some(step) = step {
            let (seconds, text) = (step["time_us"].as_f64().unwrap_or(0.0) / 1e6, step["text"].as_str().unwrap_or(""));
            writeln!(out, "  {run}  {seconds:.6} s  #{}  {}", step["step"], OneLine(text))?;
        }
    }
    fields(node, &first.fields, out)
}

fn fields(heading: &str, fields: &[FieldDiff], out: &mut impl Write) -> Result<(), Failure> {
    if !fields.is_empty() {
        writeln!(out, "  {heading} (A | B)")?;
    }
    for FieldDiff { field, a, b } in fields.iter().take(FIELDS_MAX) {
        let (a, b) = (a.to_string(), b.to_string());
        writeln!(out, "    {}: {} | {}", OneLine(field), style(OneLine(&a)).red(), style(OneLine(&b)).green())?;
    }
    if fields.len() > FIELDS_MAX {
        writeln!(out, "    and {} more", fields.len() - FIELDS_MAX)?;
    }
    Ok(())
}
