//! `netsplit list`: all labs, or the details of one.

use figures::author::list::{self, Format};

use crate::exit::Failure;
use crate::help;
use crate::output::{self, Output};

const NOTES: &str = "\
The details of a lab are its variants for `--variant`, its settings for `--set`, its metrics for
`sweep --metric`, its lenses for `render --lens`, the operations that commands can request, and
its tours. With `--json`, the list has the details of every lab.

Without `--json`, the details end with the lab's words in scenarios: its roles, actions, claims and
events, the parts of its picture, and its kinds of message.";

const EXAMPLES: &[(&str, &str)] = &[
    ("All labs, by family", "netsplit list"),
    ("The variants and settings of one lab", "netsplit list raft-election"),
    ("The same as JSON", "netsplit list raft-election --json"),
];

/// List the labs, or show the details of one
#[derive(clap::Args)]
#[command(after_help = help::text(NOTES, EXAMPLES))]
pub struct Args {
    /// The lab to show
    lab: Option<String>,

    /// Print JSON: a list of labs, or one lab
    #[arg(long)]
    json: bool,
}

pub fn run(args: &Args, out: &mut Output) -> Result<u8, Failure> {
    let format = if args.json { Format::Json } else { Format::Text(output::colors()) };
    Ok(out.print(list::list(catalog::catalog(), catalog::LAB_TEXTS, args.lab.as_deref(), format))?)
}
