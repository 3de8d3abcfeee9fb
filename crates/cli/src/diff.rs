//! `netsplit diff`: where two runs part, and what differs.

use std::io::Write;

use labs::Run;
use labs::error::OneLine;
use labs::session::diff::{Diff, FieldDiff, Parting};
use lexopt::prelude::*;
use serde_json::json;

use crate::args::run_options::RunOptions;
use crate::args::{self, Call, Failure};

/// The most fields that are printed under one heading; `--json` has all.
const FIELDS_MAX: usize = 8;

/// Two runs.
pub struct DiffCall {
    runs: [Box<Run>; 2],
    horizon_us: u64,
    json: bool,
}

/// Reads what follows `diff`. An option belongs to the run before it, except that `--for` is for both.
pub fn parse(parser: &mut lexopt::Parser) -> Result<Call, Failure> {
    let (mut runs, mut horizons, mut json) = (Vec::<(String, RunOptions)>::new(), Vec::new(), false);
    while let Some(arg) = parser.next()? {
        match arg {
            Short('h') | Long("help") => return Ok(Call::Help),
            Long("json") => json = true,
            Long("for") => horizons.push(args::duration("--for", &args::text(parser.value()?)?)?),
            Long(name) => match runs.last_mut() {
                Some((_, options)) => options.read(&format!("--{name}"), parser)?,
                None => return Err(Failure::Input(format!("--{name}: must follow the run that it is for"))),
            },
            Value(word) => runs.push((args::text(word)?, RunOptions::default())),
            Short(_) => return Err(arg.unexpected().into()),
        }
    }
    let [a, b] = runs.as_slice() else {
        return Err(Failure::Input("diff needs two runs, each a lab, a link or a file".into()));
    };
    if horizons.windows(2).any(|pair| pair[0] != pair[1]) {
        return Err(Failure::Input("--for: must be the same for both runs".into()));
    }
    let ((a, a_us), (b, b_us)) = (a.1.run("diff", &a.0)?, b.1.run("diff", &b.0)?);
    Ok(Call::Diff(DiffCall { runs: [a, b], horizon_us: horizons.pop().unwrap_or(a_us.max(b_us)), json }))
}

/// Compares the runs. A difference is no failure: the exit code says whether either violates a property.
pub fn diff(call: &DiffCall, out: &mut impl Write) -> Result<u8, Failure> {
    let diff = Diff::of(&call.runs[0], &call.runs[1], call.horizon_us)?;
    call.runs.iter().flat_map(|run| run.remarks()).for_each(|remark| crate::say(&remark));
    if call.json {
        writeln!(out, "{}", json!(diff))?;
        return Ok(u8::from(diff.violated));
    }
    match &diff.first_divergence {
        None => writeln!(out, "no divergence: every node takes the same steps in the same order")?,
        Some(first) => parting(first, out)?,
    }
    let (seconds, Diff { common_steps, only_a, only_b, .. }) = (diff.time_us as f64 / 1e6, &diff);
    writeln!(out, "after {seconds:.6} s: {common_steps} steps in both, {only_a} only in A, {only_b} only in B")?;
    for node in &diff.nodes {
        fields(&node.node, &node.fields, out)?;
    }
    fields("metrics", &diff.metrics, out)?;
    fields("checks", &diff.verdicts, out)?;
    Ok(u8::from(diff.violated))
}

fn parting(first: &Parting, out: &mut impl Write) -> Result<(), Failure> {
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
        writeln!(out, "    {}: {} | {}", OneLine(field), OneLine(&a.to_string()), OneLine(&b.to_string()))?;
    }
    if fields.len() > FIELDS_MAX {
        writeln!(out, "    and {} more", fields.len() - FIELDS_MAX)?;
    }
    Ok(())
}
