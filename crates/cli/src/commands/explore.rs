//! `netsplit explore`: searches for violations by running many seeds under random faults, or by another method.

mod exhaustive;
mod guided;
mod single_faults;
mod survival;

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::ops::ControlFlow;

use clap::ArgMatches;
use console::style;
use search::statistics::Shard;
use search::sweep::{Hit, SeedResult, Sweep};
use serde_json::json;
use session::{Run, link};

use crate::args::run_options::{LabOptions, RunOptions};
use crate::args::seeds::SeedOptions;
use crate::diagnostics::Policy;
use crate::exit::{self, Failure};
use crate::output::{self, Output};
use crate::parallel::{self, Ending};
use crate::progress::Progress;
use crate::{args, help, warnings};

const NOTES: &str = "\
By default, each seed runs under its own random fault plan, on all cores, up to the first
violation. A violation is printed with a link, which `netsplit replay` checks and `netsplit open`
shows in the page. The exit code is 1 if there is one.

On a terminal, stderr shows the progress. Ctrl-C prints the summary of the seeds that are done,
and the command that resumes with the rest.

`--guided` mutates the fault plans that reach new situations, and shrinks what it finds. It also
varies the number of nodes and some intervals, unless `--set` fixes them.

`--exhaustive` checks safety in every state of a lab's small scopes (a few nodes, messages in any
order, one crash), and prints their bounds and whether it finished. If it runs out of `--states`,
the exit code is 4.

`--single-faults` tries each crash, slowdown, error and cut on the system of the lab own-system,
holds it for up to ten minutes, and lists whom it harms and when the system recovers. It
reports the worst of the seeds 1..4, or of `--seeds` or `--seed`. For a scenario, run or link
with sites, it prints the survival table: the effect of losing each server, site and link.

Guided and exhaustive search are sequential: they use one core whatever `--jobs` says, and cannot
resume. Ctrl-C prints the summary of a guided search so far.";

const EXAMPLES: &[(&str, &str)] = &[
    ("Check correct Raft under 100 fault plans", "netsplit explore raft-election --seeds 0..100"),
    (
        "Find a bug and shrink its fault plan (exit code 1)",
        "netsplit explore raft-election --variant forgets-vote --shrink",
    ),
    (
        "Run the second of four machines' shares",
        "netsplit explore paxos --seeds 0..100 --shard 2/4 --keep-going --json",
    ),
    (
        "Search guided by coverage (exit code 1)",
        "netsplit explore two-phase-commit --variant forgets-decision --guided",
    ),
    ("Check every state up to five moves deep", "netsplit explore paxos --exhaustive --depth 5"),
];

/// The ids of the options that belong to one method only.
const RANDOM_OPTIONS: &[&str] = &["seeds", "shard", "keep_going", "random_settings"];
const GUIDED_OPTIONS: &[&str] = &["guided", "seed", "steps"];
const EXHAUSTIVE_OPTIONS: &[&str] = &["depth", "states"];

/// Search for violations under random faults, guided by coverage, or exhaustively
#[derive(clap::Args)]
#[command(after_help = help::text(NOTES, EXAMPLES))]
pub struct Args {
    /// A lab; see `netsplit list`. --single-faults also takes a file or a link
    lab: String,

    #[command(flatten)]
    options: LabOptions,

    /// Reduce a violation to the commands that it needs
    #[arg(long)]
    shrink: bool,

    /// Print one JSON object per violation, then a summary
    #[arg(long)]
    json: bool,

    /// Try each single fault on a system, or on a cluster with sites
    #[arg(long, conflicts_with_all = ["exhaustive", "shrink"])]
    single_faults: bool,

    #[command(flatten, next_help_heading = "Random search")]
    seeds: SeedOptions,

    /// Do not stop at the first violation
    #[arg(long)]
    keep_going: bool,

    /// Give each seed its own valid settings, except for those of --set
    #[arg(long)]
    random_settings: bool,

    #[command(flatten, next_help_heading = "Guided search")]
    guided: guided::GuidedOptions,

    #[command(flatten, next_help_heading = "Exhaustive search")]
    exhaustive: exhaustive::ExhaustiveOptions,
}

pub fn run(args: &Args, matches: &ArgMatches, out: &mut Output) -> Result<u8, Failure> {
    if args.single_faults {
        let mut refused = [RANDOM_OPTIONS, GUIDED_OPTIONS, EXHAUSTIVE_OPTIONS].concat();
        let is_given = |id| args::first_given(matches, &[id]).is_some();
        let (option, seeds) = if is_given("seeds") {
            ("seeds", Some(args.seeds.whole().seeds))
        } else {
            ("seed", is_given("seed").then(|| args.guided.seed..args.guided.seed + 1))
        };
        refused.retain(|&id| id != option);
        args::refuse(matches, "explore --single-faults", &refused)?;
        let options = RunOptions { lab: args.options.clone(), ..RunOptions::default() };
        let run = options.run(&args.lab, Policy::Play)?;
        if run.sites().is_empty() && run.entry.info.capabilities.sites.is_none() {
            warnings::before_search(&run)?;
            single_faults::search(args, &run, seeds, out)
        } else {
            survival::search(args, &run, seeds, out)
        }
    } else if args.exhaustive.exhaustive {
        args::refuse(matches, "explore --exhaustive", &[RANDOM_OPTIONS, GUIDED_OPTIONS].concat())?;
        exhaustive::search(args, &base_run(args)?, out)
    } else if args.guided.guided {
        args::refuse(matches, "explore --guided", &[RANDOM_OPTIONS, EXHAUSTIVE_OPTIONS].concat())?;
        guided::search(args, &base_run(args)?, out)
    } else {
        args::refuse(matches, "explore", &[GUIDED_OPTIONS, EXHAUSTIVE_OPTIONS].concat())?;
        search(args, &base_run(args)?, out)
    }
}

fn base_run(args: &Args) -> Result<Run, Failure> {
    let run = args.options.run(&args.lab)?;
    warnings::before_search(&run)?;
    if let Some(key) = (run.entry.off_in_searches)(run.config())
        && args.options.set.iter().all(|(given, _)| given != key)
    {
        output::say(&format!("this example is searched with {key}=off; use --set {key}=on to check them too"));
    }
    Ok(run)
}

/// Sums over the seeds that are done.
#[derive(Default)]
struct Totals {
    tried: u64,
    violations: u64,
    steps: u64,
    /// The number of seeds that reached a limit on their size.
    cut_short: u64,
    /// The number of seeds that saw each `Sometimes` property.
    sometimes: BTreeMap<&'static str, u64>,
}

impl Totals {
    fn add(&mut self, result: &SeedResult) {
        self.tried += 1;
        self.violations += u64::from(result.hit.is_some());
        self.steps += result.steps;
        self.cut_short += u64::from(result.is_cut_short);
        for property in &result.seen {
            *self.sometimes.entry(property).or_default() += 1;
        }
    }
}

fn search(args: &Args, base: &Run, out: &mut Output) -> Result<u8, Failure> {
    let sweep = Sweep { shrink: args.shrink, random_settings: args.random_settings };
    let seeds = args.seeds.clone();
    let sweep_seed = search::sweep::sweeper(base, sweep);
    let try_seed = move |index| sweep_seed(seeds.seed(index));
    let (mut totals, progress) = (Totals::default(), Progress::bar(args.seeds.count(), "seeds")?);
    let ending = parallel::for_each_in_order(args.seeds.count(), args.seeds.jobs(), &progress, try_seed, |result| {
        totals.add(&result);
        let Some(hit) = &result.hit else { return Ok(ControlFlow::Continue(())) };
        progress.set_violations(totals.violations);
        progress.suspend(|| print_hit(hit, args.json, out).and_then(|()| out.flush()))?;
        Ok(if args.keep_going && !out.is_closed() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) })
    })?;
    drop(progress);
    let Ending::Interrupted { done } = ending else {
        print_summary(base, &args.seeds.whole(), &totals, args.json, out)?;
        return Ok(exit::verdict(totals.violations > 0));
    };
    print_summary(base, &args.seeds.prefix(done), &totals, args.json, out)?;
    out.flush()?;
    args.seeds.say_how_to_resume(done, words_without_seeds(args));
    Ok(exit::INTERRUPTED)
}

/// The arguments of a random search, except for those of [`SeedOptions`].
fn words_without_seeds(args: &Args) -> Vec<String> {
    let flags = [
        ("--keep-going", args.keep_going),
        ("--random-settings", args.random_settings),
        ("--shrink", args.shrink),
        ("--json", args.json),
    ];
    let flags = flags.into_iter().filter(|(_, given)| *given).map(|(flag, _)| flag.to_owned());
    ["explore".to_owned(), args.lab.clone()].into_iter().chain(args.options.to_words()).chain(flags).collect()
}

fn print_summary(base: &Run, shard: &Shard, totals: &Totals, as_json: bool, out: &mut impl Write) -> io::Result<()> {
    let (lab, variant) = (base.entry.info.id, base.variant.id);
    let (seeds, shard) = (format!("{:?}", shard.seeds), format!("{}/{}", shard.number, shard.of));
    let Totals { tried, violations, steps, cut_short, sometimes } = totals;
    if as_json {
        let summary = json!({
            "kind": "summary", "lab": lab, "variant": variant, "seeds": seeds, "shard": shard, "tried": tried,
            "violations": violations, "steps": steps, "cut_short": cut_short, "sometimes": sometimes,
        });
        return writeln!(out, "{summary}");
    }
    let violated = output::violations(*violations);
    writeln!(out, "{lab} ({variant}), seeds {seeds}, shard {shard}: {tried} tried, {violated}, {steps} steps")?;
    if *cut_short > 0 {
        writeln!(out, "  {cut_short} stopped early, because their settings made the run too large")?;
    }
    for (property, count) in sometimes {
        writeln!(out, "  {property}: seen in {count}")?;
    }
    print_link_hint(*violations > 0, out)
}

/// Prints a violation, with its run as a link.
fn print_hit(Hit { verdict, run }: &Hit, as_json: bool, out: &mut impl Write) -> io::Result<()> {
    let link = link::encode(run);
    if as_json {
        let mut line = json!({
            "kind": "violation", "seed": run.seed, "property": verdict.property, "step": verdict.step,
            "time_us": verdict.time_us, "reason": verdict.reason, "run": null,
        });
        match link {
            Ok(link) => line["run"] = link.into(),
            Err(problem) => line["problem"] = problem.to_string().into(),
        }
        return writeln!(out, "{line}");
    }
    let (step, reason) = (verdict.step.unwrap_or_default(), verdict.reason.as_deref().unwrap_or_default());
    let violated = style(format!("{} violated", verdict.property)).red().bold();
    writeln!(out, "seed {}: {violated} at step {step}: {reason}", run.seed)?;
    match link {
        Ok(link) => writeln!(out, "  {} commands; netsplit replay '{link}'", run.commands.len()),
        Err(problem) => writeln!(out, "  {problem}; try --shrink"),
    }
}

fn print_link_hint(has_hit: bool, out: &mut impl Write) -> io::Result<()> {
    if has_hit {
        writeln!(
            out,
            "The link also opens in the page: use `open` in place of `replay`, or append it to the page's address."
        )?;
    }
    Ok(())
}
