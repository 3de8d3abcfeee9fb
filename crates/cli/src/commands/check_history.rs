//! `netsplit check-history`: is the history of another system linearizable?

use std::io::Write;

use clap::ValueHint;
use console::style;
use formats::jepsen::{self, Format, History, Object, Report, Verdict};

use crate::args::values;
use crate::exit::{self, Failure};
use crate::output::{say, shell_quote};
use crate::{help, input};

const NOTES: &str = "\
Prints whether the history is linearizable, and how many operations were checked and lines
skipped. If it is not, prints the first line that no order of the operations explains, and exits
with 1. An operation that ends in `info` may take effect later or never; one that fails never did.

Past the budget of `--states`, the verdict is unknown and the exit code is 0. A history may have
64 MiB and 500,000 operations, 10,000 of them open at once.";

const EXAMPLES: &[(&str, &str)] = &[(
    "A stale read after a completed write (exit code 1)",
    "printf '%s\\n' '0 :invoke :write 1' '0 :ok :write 1' '1 :invoke :read nil' '1 :ok :read 0' |\n  \
     netsplit check-history - --model register --init 0",
)];

/// Check whether a Jepsen history is linearizable
#[derive(clap::Args)]
#[command(after_help = help::text(NOTES, EXAMPLES))]
pub struct Args {
    /// A file with the history; - reads stdin
    #[arg(value_hint = ValueHint::FilePath)]
    file: String,

    /// The data type; detected by default
    #[arg(long, value_parser = values::choice(Object::ALL))]
    model: Option<Object>,

    /// The file format; detected by default
    #[arg(long, value_parser = values::choice(Format::ALL))]
    format: Option<Format>,

    /// The initial value, as JSON
    #[arg(long, value_name = "VALUE")]
    init: Option<String>,

    /// The budget of states; large ones count for more
    #[arg(long, value_name = "N", default_value_t = jepsen::STATES_MAX, value_parser = values::number)]
    states: u64,

    /// Print the verdict as JSON
    #[arg(long)]
    json: bool,
}

pub fn run(args: &Args, out: &mut impl Write) -> Result<u8, Failure> {
    let text = input::read_at_most(&args.file, input::LOG_BYTES_MAX)?;
    let history = History::read(&text, args.format, args.model).map_err(|error| input::in_file(&args.file, &error))?;
    let init = args.init.as_deref().map(jepsen::initial).unwrap_or_default();
    let verdict = history.judge(&init, args.states).map_err(|error| Failure::Input(format!("--{error}")))?;
    for warning in &verdict.warnings {
        say(&format!("{}: {warning}", input::name(&args.file)));
    }
    if args.json {
        writeln!(out, "{}", verdict.to_json())?;
    } else {
        print(&verdict, args.states, out)?;
    }
    let Report { first_unexplained, complete, .. } = verdict.report;
    if first_unexplained.is_some() && !complete {
        say("the violation is certain, but the budget ran out before an earlier one was ruled out; see --states");
    }
    Ok(exit::verdict(first_unexplained.is_some()))
}

fn print(verdict: &Verdict, states_max: u64, out: &mut impl Write) -> Result<(), Failure> {
    let Verdict { report, format, model, checked, skipped_lines, .. } = verdict;
    match report.first_unexplained {
        Some(line) => writeln!(
            out,
            "{}: no order of the operations explains line {line}",
            style("not linearizable").red().bold()
        )?,
        None if report.complete => writeln!(out, "{}", style("linearizable").green())?,
        None => writeln!(
            out,
            "{}: the budget ran out; try --states with more than {states_max}",
            style("unknown").yellow()
        )?,
    }
    for detail in [verdict.excerpt.as_deref(), verdict.reason()].into_iter().flatten() {
        writeln!(out, "  {detail}")?;
    }
    if let Some(init) = verdict.suggested_init() {
        let argument = shell_quote(&init);
        writeln!(out, "  If the initial value is {init}, say so with --init {argument}.")?;
    }
    let Report { operations, states, .. } = report;
    writeln!(
        out,
        "  operations: {operations}, checked: {checked}, lines skipped: {skipped_lines}, states explored: {states}"
    )?;
    writeln!(out, "  model: {model}, format: {format}")?;
    Ok(())
}
