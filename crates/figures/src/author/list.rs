//! `list`: all labs, or the details of one.

use formats::export::Subject;
use lab::Entry;
use lab::info::scenario::{MessageNames, Pairs};
use lab::info::{LabInfo, VariantInfo};
use lab::input::error::closest;
use lab::input::params::{IDENTIFIERS_KEY, ParamInfo};
use render::layout::reveal::Part;
use serde_json::Value;
use session::{Catalog, LabListing, LabTexts};
use tours::TourError;

use super::{Colors, Printed, Style};

/// The exit code for a lab that does not exist.
const BAD_INPUT: u8 = 2;

#[derive(Clone, Copy, Debug)]
pub enum Format {
    Text(Colors),
    Json,
}

/// The lab with this id or alias, or with the shorter name that a scenario's first line may use, such as `raft`.
#[must_use]
pub fn find_lab(catalog: &'static Catalog, name: &str) -> Option<&'static LabListing> {
    let in_scenario = if ["raft", "ring"].contains(&name) { scenario::lab_of(catalog, name) } else { None };
    in_scenario.or_else(|| catalog.find(name).ok())
}

/// Suggests the lab that a wrong name may have meant.
#[must_use]
pub fn lab_hint(catalog: &'static Catalog, wrong: &str) -> String {
    let cards = catalog.iter().map(|lab| &lab.card);
    let names: Vec<&str> = cards.flat_map(|card| card.aliases.iter().copied().chain([card.id])).collect();
    let similar = closest(&wrong.trim().to_lowercase().replace(['_', ' '], "-"), &names);
    match similar.and_then(|name| catalog.find(name).ok()) {
        Some(lab) => format!("did you mean {}?", lab.card.id),
        None => "netsplit list shows the labs".to_owned(),
    }
}

/// Lists all labs, or describes the one with this name. Its code must be loaded, and for the JSON of all labs theirs.
#[must_use]
pub fn list(catalog: &'static Catalog, texts: LabTexts, name: Option<&str>, format: Format) -> Printed {
    let mut printed = Printed::default();
    match (name, format) {
        (None, Format::Text(colors)) => print_all(catalog, colors, &mut printed),
        (None, Format::Json) => printed.print(catalog.describe()),
        (Some(name), _) => {
            if let Err(problem) = print_one(catalog, texts, name, format, &mut printed) {
                printed.complain(&format!("netsplit: {problem}"));
                printed.code = BAD_INPUT;
            }
        }
    }
    printed
}

fn print_one(
    catalog: &'static Catalog,
    texts: LabTexts,
    name: &str,
    format: Format,
    printed: &mut Printed,
) -> Result<(), String> {
    let lab = find_lab(catalog, name).ok_or_else(|| format!("unknown lab \"{name}\"; {}", lab_hint(catalog, name)))?;
    let entry = lab.entry().map_err(|error| error.to_string())?;
    match format {
        Format::Text(colors) => print_lab(catalog, texts, entry, colors, printed),
        Format::Json => {
            let index = catalog.iter().position(|listed| listed.card.id == lab.card.id);
            printed.print(&catalog.describe()[index.expect("the lab is in the catalog")]);
        }
    }
    Ok(())
}

fn print_all(catalog: &'static Catalog, colors: Colors, printed: &mut Printed) {
    let labs = catalog.labs;
    let width = labs.iter().map(|lab| lab.card.id.len()).max().unwrap_or(0);
    for family in labs.chunk_by(|a, b| a.card.family == b.card.family) {
        printed.print(colors.paint(Style::Bold, family[0].card.family));
        for lab in family {
            let id = colors.paint(Style::Cyan, &format!("{:<width$}", lab.card.id));
            printed.print(format!("  {id}  {}", lab.card.title));
        }
    }
    printed.print("\nFor the variants, settings, tours and scenario lines of a lab: netsplit list LAB");
}

fn print_lab(catalog: &'static Catalog, texts: LabTexts, entry: &Entry, colors: Colors, printed: &mut Printed) {
    let lab = entry.info;
    let bold = |text| colors.paint(Style::Bold, text);
    printed.print(format!("{}  {}\n{}", colors.paint(Style::Cyan, lab.id), bold(lab.title), lab.listing.summary));
    if !lab.listing.aliases.is_empty() {
        printed.print(format!("Also called {}.", lab.listing.aliases.join(", ")));
    }
    if let Some(limits) = (texts.model_limits)(lab.id) {
        printed.print(format!("\n{} {}", bold("Tolerates:"), limits.tolerates));
        printed.print(format!("{} {}", bold("Left out:"), limits.left_out));
    }

    let mut section = |heading: &str, lines: &[String]| {
        if !lines.is_empty() {
            printed.print(format!("\n{}\n  {}", colors.paint(Style::Bold, heading), lines.join("\n  ")));
        }
    };
    let variants = lab.variants.iter().map(|variant| describe_variant(lab, variant));
    section("Variants (--variant)", &table(variants, colors));
    let identifiers =
        lab.capabilities.identifiers.map(|info| (format!("{IDENTIFIERS_KEY}=N,N,…"), info.title.to_owned()));
    let settings = lab.params.iter().map(describe_setting).chain(identifiers);
    section("Settings (--set), with their defaults", &table(settings, colors));
    section("Aliases that select an algorithm", &table(lab.listing.alias_settings.iter().map(describe_alias), colors));
    section("Operations (--commands)", &table(lab.ops.iter().map(|op| (op.form(), op.title.to_owned())), colors));
    let tours = catalog.tours_of(lab.id).map(|tour| (tour.id.to_owned(), tour.title.to_owned()));
    section("Tours (netsplit tour)", &table(tours, colors));
    section("Metrics (sweep --metric)", &[entry.metrics().join(", ")]);
    let lenses: Vec<&str> = Subject::all(lab).into_iter().map(|(id, _)| id).collect();
    section("Lenses (render --lens)", &[lenses.join(", ")]);

    // They come from a run, which a lab of scripts cannot start without the interpreter.
    match scenario_words(catalog, texts, lab.id) {
        Ok(words) => {
            let story = (texts.starter_story)(lab.id).unwrap_or_default();
            section("Starter story", &story.lines().map(str::to_owned).collect::<Vec<_>>());
            for (kind, lines) in words {
                section(&format!("{kind} in a scenario"), &lines);
            }
        }
        Err(error) => {
            printed.complain(&format!("netsplit: warning: cannot list the lines of a scenario: {}", error.problem))
        }
    }
}

/// A lab's own words in scenarios, as lists under their headings.
///
/// # Errors
///
/// Fails if there is no such lab, or it cannot run.
pub fn scenario_words(
    catalog: &'static Catalog,
    texts: LabTexts,
    lab: &str,
) -> Result<Vec<(&'static str, Vec<String>)>, TourError> {
    let reference = scenario::reference(catalog, lab)?;
    let mut words: Vec<_> = reference.sections().map(|(heading, lines)| (heading, lines.to_vec())).collect();

    // Some parts appear only once a story has made a request.
    let stories = [Some(lab), (texts.starter_story)(lab)].into_iter().flatten();
    let reports: Vec<_> = stories.map(|story| scenario::check(catalog, story)).collect();
    let parts = Part::ALL.iter().filter(|(_, part)| reports.iter().any(|report| report.parts.contains(part)));
    words.push(("Parts to show or hide", parts.map(|(id, _)| (*id).to_owned()).collect()));

    let session = reports[0].run.as_ref().and_then(|run| run.open().ok());
    let mut kinds = session.and_then(|session| session.ask(&MessageNames)).unwrap_or_default();
    kinds.sort_unstable();
    kinds.dedup();
    if !kinds.is_empty() {
        words.push(("Kinds of message", kinds.into_iter().map(str::to_owned).collect()));
    }
    Ok(words)
}

/// A variant's id, and its summary with its kind and its settings.
#[must_use]
pub fn describe_variant(lab: &LabInfo, variant: &VariantInfo) -> (String, String) {
    let text = match variant.kind.name() {
        "correct" => variant.summary.to_owned(),
        kind => format!("({kind}) {}", variant.summary),
    };
    (variant.id.to_owned(), text + &describe_overrides(lab, variant))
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

/// A setting with its default, and its title with its values.
#[must_use]
pub fn describe_setting(param: &ParamInfo) -> (String, String) {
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

/// Lines with the names in a column of their own.
fn table(rows: impl Iterator<Item = (String, String)>, colors: Colors) -> Vec<String> {
    let rows: Vec<_> = rows.collect();
    let width = rows.iter().map(|(name, _)| name.chars().count()).max().unwrap_or(0);
    let line =
        |(name, text): &(String, String)| format!("{}  {text}", colors.paint(Style::Cyan, &format!("{name:<width$}")));
    rows.iter().map(line).collect()
}
