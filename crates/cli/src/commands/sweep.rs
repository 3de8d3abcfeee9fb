//! `netsplit sweep`: the distribution of a metric over seeds.

mod experiment;
mod merge;

use std::io::{self, Write};
use std::ops::ControlFlow;

use clap::{ArgMatches, ValueHint};
use console::style;
use lab::input::error::OneLine;
use search::distribution;
use search::distribution::Probe;
use search::statistics::{Shard, Statistics};
use session::Run;

use crate::args::run_options::{FOR_HELP, LabOptions, RunOptions, default_horizon_us};
use crate::args::seeds::SeedOptions;
use crate::args::{self, values};
use crate::diagnostics::Policy;
use crate::exit::{self, Failure};
use crate::parallel::{self, Ending};
use crate::progress::Progress;
use crate::{help, output, warnings};

const USAGE: &str = "netsplit sweep [OPTIONS] <RUN> --metric <NAME>
       netsplit sweep <LAB> --experiment <ID> [--jobs <N>] [--json]
       netsplit sweep --merge <FILE>... [--json]";

const NOTES: &str = "\
Each seed runs once, on all cores, with no faults other than those of `--commands`. The metric is
read at the end of the run. The exit code is 1 if any seed violates a property.

In own-system, each component also has NAME.success-ppm, NAME.mean-us, NAME.p50-us and
NAME.p99-us.

On a terminal, stderr shows the progress. Ctrl-C prints the result for the seeds that are done,
and the command that resumes with the rest.

`--merge` reads what all shards of a sweep printed with `--json`, and prints what a single sweep
would have. It also joins the output of an interrupted sweep with that of its resumption.";

const EXAMPLES: &[(&str, &str)] = &[
    ("Time to Raft's first leader", "netsplit sweep raft-election --metric first-leader-ms --seeds 0..200 --for 1s"),
    (
        "Sweep in two shards, and merge them",
        "netsplit sweep raft-election --metric elections --for 300ms --shard 1/2 --json > 1.json\n\
         netsplit sweep raft-election --metric elections --for 300ms --shard 2/2 --json > 2.json\n\
         netsplit sweep --merge 1.json 2.json",
    ),
];

/// The ids of the options that only a measurement takes.
const MEASURE_OPTIONS: &[&str] = &["metric", "seeds", "shard", "variant", "set", "script", "system", "commands", "for"];

/// The most bars of a printed histogram.
const BARS_MAX: u64 = 12;
/// The length of the longest, in characters.
const BAR_LENGTH: u128 = 40;

/// Measure the distribution of a metric over many seeds
#[derive(clap::Args)]
#[command(override_usage = USAGE, after_help = help::text(NOTES, EXAMPLES))]
pub struct Args {
    /// One lab, link or file; with --merge, the files to merge; - reads stdin
    #[arg(value_name = "RUN", required = true)]
    sources: Vec<String>,

    /// The metric; see `netsplit list LAB`
    #[arg(long, value_name = "NAME")]
    metric: Option<String>,

    #[command(flatten)]
    seeds: SeedOptions,

    #[command(flatten)]
    options: LabOptions,

    /// A JSON list of timed commands, such as crashes and partitions
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    commands: Option<String>,

    #[arg(id = "for", long = "for", value_name = "TIME", value_parser = values::duration, help = FOR_HELP)]
    horizon_us: Option<u64>,

    /// Repeat a published measurement, such as figure-16 of raft-election
    #[arg(long, value_name = "ID")]
    experiment: Option<String>,

    /// Merge the JSON output of several sweeps
    #[arg(long)]
    merge: bool,

    /// Print JSON, with the full histogram
    #[arg(long)]
    json: bool,
}

pub fn run(args: &Args, matches: &ArgMatches, out: &mut impl Write) -> Result<u8, Failure> {
    let measures = args::first_given(matches, MEASURE_OPTIONS).is_some();
    match (&args.sources[..], &args.experiment) {
        ([lab], Some(id)) if !args.merge && !measures => experiment::run(lab, id, args, out),
        (_, Some(_)) => Err(Failure::input("sweep --experiment takes only a lab, --jobs and --json")),
        _ if args.merge && measures => Err(Failure::input("sweep --merge takes only files and --json")),
        (paths, None) if args.merge => report(&merge::files(paths)?, args.json, out),
        ([source], None) => measure(source, args, out),
        _ => Err(Failure::input("sweep needs one lab; see netsplit list")),
    }
}

fn measure(source: &str, args: &Args, out: &mut impl Write) -> Result<u8, Failure> {
    let options = RunOptions { seed: None, lab: args.options.clone(), commands: args.commands.clone() };
    let run = options.run(source, Policy::Check)?;
    let known = distribution::metric_names(&run)?;
    let missing = || Failure::input(format!("--metric: is missing; expected one of {}", known.join(", ")));
    let metric = args.metric.as_deref().ok_or_else(missing)?;
    let time_us = args.horizon_us.unwrap_or_else(|| default_horizon_us(&run));
    warnings::before_seeds(&run, time_us)?;
    // A measurement of no seeds, to which the samples are added.
    let mut statistics = Statistics::measure(&run, time_us, metric, args.seeds.prefix(0))?;
    let (probe, seeds) =
        (Probe { metric: distribution::metric_index(&run, metric)?, time_us, until: None }, args.seeds.clone());
    let sample = move |index| distribution::sample(&Run { seed: seeds.seed(index), ..run.clone() }, probe);
    let progress = Progress::bar(args.seeds.count(), "seeds")?;
    let ending = parallel::for_each_in_order(args.seeds.count(), args.seeds.jobs(), &progress, sample, |sample| {
        let sample = sample?;
        *statistics.histogram.entry(sample.value.unwrap_or(0)).or_default() += 1;
        if sample.violated {
            statistics.violations += 1;
            progress.set_violations(statistics.violations);
        }
        Ok(ControlFlow::Continue(()))
    })?;
    drop(progress);
    let Ending::Interrupted { done } = ending else {
        statistics.shard = args.seeds.whole();
        return report(&statistics, args.json, out);
    };
    statistics.shard = args.seeds.prefix(done);
    report(&statistics, args.json, out)?;
    out.flush()?;
    args.seeds.say_how_to_resume(done, words_without_seeds(source, args));
    Ok(exit::INTERRUPTED)
}

/// The arguments of a measurement, except for those of [`SeedOptions`].
fn words_without_seeds(source: &str, args: &Args) -> Vec<String> {
    let mut words = vec!["sweep".to_owned(), source.to_owned()];
    words.extend(args.options.to_words());
    let horizon = args.horizon_us.map(values::format_duration);
    for (option, value) in [("--metric", &args.metric), ("--commands", &args.commands), ("--for", &horizon)] {
        if let Some(value) = value {
            words.extend([option.to_owned(), value.clone()]);
        }
    }
    if args.json {
        words.push("--json".to_owned());
    }
    words
}

fn report(statistics: &Statistics, as_json: bool, out: &mut impl Write) -> Result<u8, Failure> {
    if as_json {
        writeln!(out, "{}", statistics.to_json())?;
    } else {
        print(statistics, out)?;
    }
    Ok(exit::verdict(statistics.violations > 0))
}

fn print(found: &Statistics, out: &mut impl Write) -> io::Result<()> {
    let Statistics { metric, shard: Shard { seeds, number, of }, violations, .. } = found;
    let values = found.distribution();
    let (metric, count) = (OneLine(metric), values.count());
    writeln!(
        out,
        "{metric}, seeds {seeds:?}, shard {number}/{of}: {count} measured, {}",
        output::violations(*violations)
    )?;
    let Some(mean) = values.mean() else { return Ok(()) };
    let [min, p5, p50, p95, max] = [0, 5, 50, 95, 100].map(|percent| values.percentile(percent).unwrap_or(0));
    writeln!(out, "  min {min}, p5 {p5}, p50 {p50}, mean {mean:.1}, p95 {p95}, max {max}")?;
    let width = (max - min) / BARS_MAX + 1;
    let ranges =
        (0..=(max - min) / width).map(|bar| min + bar * width).map(|from| from..=from.saturating_add(width - 1));
    let seeds_in = |range| found.histogram.range(range).map(|(_, &count)| u128::from(count)).sum::<u128>();
    let most = ranges.clone().map(seeds_in).max().unwrap_or(1);
    for range in ranges {
        let label = if width == 1 { range.start().to_string() } else { format!("{}..{}", range.start(), range.end()) };
        let count = seeds_in(range);
        writeln!(
            out,
            "  {label:>14} {count:>7} {}",
            style("#".repeat((count * BAR_LENGTH).div_ceil(most) as usize)).cyan()
        )?;
    }
    Ok(())
}
