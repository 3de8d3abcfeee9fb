//! `netsplit list`: all labs, or the details of one.

use std::io::{self, Write};

use console::style;
use formats::export::Subject;
use lab::Entry;
use lab::info::scenario::Pairs;
use lab::info::{LabInfo, VariantInfo};
use lab::input::params::{IDENTIFIERS_KEY, ParamInfo};
use serde_json::Value;

use crate::exit::{self, Failure};
use crate::output::say;
use crate::{help, input};

const NOTES: &str = "\
The details of a lab are its variants for `--variant`, its settings for `--set`, its metrics for
`sweep --metric`, its lenses for `render --lens`, the operations that commands can request, and
its tours. With `--json`, the list has the details of every lab.

Without `--json`, the details end with the roles, actions and claims of the lab's scenarios.";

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

pub fn run(args: &Args, out: &mut impl Write) -> Result<u8, Failure> {
    // A scenario's first line may have a shorter name for its lab, such as `raft`.
    let in_scenario =
        |name: &str| scenario::lab_of(catalog::catalog(), name).filter(|_| ["raft", "ring"].contains(&name));
    let lab = args.lab.as_deref().map(|name| in_scenario(name).map_or_else(|| input::lab(name), Ok));
    match (lab.transpose()?, args.json) {
        (None, false) => print_all(out)?,
        (None, true) => writeln!(out, "{}", catalog::catalog().describe())?,
        (Some(lab), false) => print_lab(lab.entry()?, out)?,
        (Some(lab), true) => {
            let index = catalog::catalog().iter().position(|listed| listed.card.id == lab.card.id);
            writeln!(out, "{}", catalog::catalog().describe()[index.expect("the lab is in the catalogue")])?;
        }
    }
    Ok(exit::OK)
}

fn print_all(out: &mut impl Write) -> io::Result<()> {
    let labs = catalog::catalog().labs;
    let width = labs.iter().map(|lab| lab.card.id.len()).max().unwrap_or(0);
    for family in labs.chunk_by(|a, b| a.card.family == b.card.family) {
        writeln!(out, "{}", style(family[0].card.family).bold())?;
        for lab in family {
            writeln!(out, "  {:<width$}  {}", style(lab.card.id).cyan(), lab.card.title)?;
        }
    }
    writeln!(out, "\nFor the variants, settings and tours of a lab: netsplit list LAB")
}

fn print_lab(entry: &Entry, out: &mut impl Write) -> io::Result<()> {
    let lab = entry.info;
    writeln!(out, "{}  {}\n{}", style(lab.id).cyan().bold(), style(lab.title).bold(), lab.listing.summary)?;
    if !lab.listing.aliases.is_empty() {
        writeln!(out, "Also called {}.", lab.listing.aliases.join(", "))?;
    }
    if let Some(limits) = catalog::model_limits(lab.id) {
        writeln!(out, "\n{} {}", style("Tolerates:").bold(), limits.tolerates)?;
        writeln!(out, "{} {}", style("Left out:").bold(), limits.left_out)?;
    }
    let variants = lab.variants.iter().map(|variant| {
        let text = match variant.kind.name() {
            "correct" => variant.summary.to_owned(),
            kind => format!("({kind}) {}", variant.summary),
        };
        (variant.id.to_owned(), text + &describe_overrides(lab, variant))
    });
    print_table("Variants (--variant)", variants, out)?;
    let identifiers =
        lab.capabilities.identifiers.map(|info| (format!("{IDENTIFIERS_KEY}=N,N,…"), info.title.to_owned()));
    let settings = lab.params.iter().map(describe_setting).chain(identifiers);
    print_table("Settings (--set), with their defaults", settings, out)?;
    print_table("Aliases that select an algorithm", lab.listing.alias_settings.iter().map(describe_alias), out)?;
    print_table("Operations (--commands)", lab.ops.iter().map(|op| (op.form(), op.title.to_owned())), out)?;
    let tours = catalog::catalog().tours_of(lab.id).map(|tour| (tour.id.to_owned(), tour.title.to_owned()));
    print_table("Tours (netsplit tour)", tours, out)?;
    let lenses: Vec<&str> = Subject::all(lab).into_iter().map(|(id, _)| id).collect();
    for (heading, names) in [("Metrics (sweep --metric)", &entry.metrics()), ("Lenses (render --lens)", &lenses)] {
        writeln!(out, "\n{}\n  {}", style(heading).bold(), names.join(", "))?;
    }
    print_scenario_lines(lab.id, out)
}

fn print_scenario_lines(lab: &str, out: &mut impl Write) -> io::Result<()> {
    // They come from a run, which a lab of scripts cannot start without the interpreter.
    let reference = match scenario::reference(catalog::catalog(), lab) {
        Ok(reference) => reference,
        Err(error) => {
            say(&format!("warning: cannot list the lines of a scenario: {}", error.problem));
            return Ok(());
        }
    };

    if let Some(story) = catalog::starter_story(lab) {
        writeln!(out, "\n{}\n  {}", style("Starter story").bold(), story.trim_end().replace('\n', "\n  "))?;
    }
    for (kind, lines) in reference.sections() {
        writeln!(out, "\n{}\n  {}", style(format!("{kind} in a scenario")).bold(), lines.join("\n  "))?;
    }
    Ok(())
}

fn describe_alias(&(alias, settings): &(&str, Pairs)) -> (String, String) {
    let settings: Vec<String> = settings.iter().map(|(key, value)| format!("{key}={value}")).collect();
    (alias.to_owned(), settings.join(", "))
}

/// A sentence with the settings that a variant changes, if there are any.
fn describe_overrides(lab: &LabInfo, variant: &VariantInfo) -> String {
    let describe = |&(key, value): &(&str, _)| {
        let param = lab.params.iter().find(|param| param.key == key)?;
        Some(format!("{key}={}", param.to_json(value).to_string().trim_matches('"')))
    };
    let settings: Vec<_> = variant.overrides.iter().filter_map(describe).collect();
    if settings.is_empty() { String::new() } else { format!(" It sets {}.", settings.join(", ")) }
}

fn describe_setting(param: &ParamInfo) -> (String, String) {
    let default = match param.to_json(param.default) {
        Value::String(text) => text,
        other => other.to_string(),
    };
    let values = match param.choices() {
        [] => format!("{} to {} {}", param.min, param.max, param.unit),
        choices => choices.iter().map(|(word, _)| *word).collect::<Vec<_>>().join(", "),
    };
    let restart = if param.live { "" } else { " (fixed during a run)" };
    (format!("{}={default}", param.key), format!("{}: {}{restart}", param.title, values.trim_end()))
}

fn print_table(heading: &str, rows: impl Iterator<Item = (String, String)>, out: &mut impl Write) -> io::Result<()> {
    let rows: Vec<_> = rows.collect();
    let Some(width) = rows.iter().map(|(name, _)| name.chars().count()).max() else { return Ok(()) };
    writeln!(out, "\n{}", style(heading).bold())?;
    for (name, text) in rows {
        writeln!(out, "  {:<width$}  {text}", style(name).cyan())?;
    }
    Ok(())
}
