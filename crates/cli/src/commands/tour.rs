//! `netsplit tour`: prints a tour's script, checks it, or turns it into a link.

use std::io::Write;

use figures::author::outcomes;
use lab::input::error::alternatives;
use tours::{Plan, Tour, TourError, Wait, link, words};

use crate::diagnostics::{Policy, STRICT_HELP};
use crate::exit::{self, Failure};
use crate::{help, input, output};

const NOTES: &str = "\
Without options, prints the words and speaker notes of each step. `netsplit list LAB` shows the
built-in tours of a lab.

Any problem in a tour is exit code 2, including a wait that never comes true under `--check`.

For a scenario, prefer `netsplit check`. Here, a false claim is exit code 2 under `--check` and
`--link`, and otherwise a warning.";

const EXAMPLES: &[(&str, &str)] = &[
    ("Read a built-in tour", "netsplit tour cut-the-leader-off"),
    (
        "Start your own from it, check it, and make a link",
        "netsplit tour cut-the-leader-off --text > mine.toml\nnetsplit tour mine.toml --check --link",
    ),
    ("Save the schema for your editor", "netsplit tour --schema > tour.schema.json"),
];

/// Print a tour, check it, or turn it into a link
#[derive(clap::Args)]
#[command(after_help = help::text(NOTES, EXAMPLES))]
pub struct Args {
    /// A file, a link or the id of a built-in tour; - reads stdin
    #[arg(required_unless_present = "schema")]
    tour: Option<String>,

    /// Play the tour to its end
    #[arg(long)]
    check: bool,

    #[arg(long, help = STRICT_HELP)]
    strict: bool,

    /// Print a link for readers, to append to the page's address
    #[arg(long)]
    link: bool,

    /// Keep the speaker notes and the comments in the link
    #[arg(long, requires = "link")]
    notes: bool,

    /// Print the tour's TOML source
    #[arg(long)]
    text: bool,

    /// Print the JSON Schema of the tour format
    #[arg(long, conflicts_with_all = ["tour", "check", "strict", "link", "notes", "text"])]
    schema: bool,
}

pub fn run(args: &Args, out: &mut impl Write) -> Result<u8, Failure> {
    let Some(source) = &args.tour else {
        out.write_all(include_bytes!("../../../../docs/tour.schema.json"))?;
        return Ok(exit::OK);
    };
    let (origin, text) = read(source)?;
    let wrong = |error: TourError| input::in_file(origin, &error);
    let compiled = input::compile(origin, &text)?;
    if args.check {
        if let Some(tour) = &compiled.tour {
            let plan = Plan::of(tour).map_err(wrong)?;
            plan.check_fields(tour).map_err(wrong)?;
            check(tour, &plan, out)?;
        }
        if let Some(settings) = compiled.run.as_ref().and_then(outcomes::changed_settings) {
            writeln!(out, "  settings: {settings}")?;
        }
        let table = outcomes::table(&text, &compiled, output::colors());
        if !table.is_empty() {
            writeln!(out, "\n{}", table.join("\n"))?;
        }
        out.flush()?;
    }

    let (tour, diagnostics) = input::playable(origin, &text, compiled)?;
    let policy = if args.check || args.link { Policy::Check } else { Policy::Play };
    diagnostics.report(policy.or_strict(args.strict))?;

    if args.link {
        let link = if args.notes { link::encode_verbatim(&text) } else { scenario::link(&text) };
        writeln!(out, "{}", link.map_err(wrong)?)?;
    }
    if args.text {
        out.write_all(text.as_bytes())?;
    }
    if !(args.check || args.link || args.text) {
        read_out(&tour, out)?;
    }
    Ok(exit::OK)
}

/// The name of a tour's source for error messages, and its text.
fn read(source: &str) -> Result<(&str, String), Failure> {
    let fragment = session::link::fragment(source).unwrap_or(source);
    if let Ok(built_in) = catalog::catalog().find_tour(source) {
        Ok((source, built_in.text().unwrap_or_default().to_owned()))
    } else if input::exists(source) {
        Ok((source, input::tour(source)?))
    } else if link::looks_like_tour(fragment) {
        Ok(("the link", link::decode(fragment)?))
    } else {
        let known: Vec<_> = catalog::catalog().tours.iter().map(|tour| tour.id).collect();
        let known = alternatives(source, &known);
        Err(Failure::Input(format!("\"{source}\" is neither a file nor a tour; the tours are {known}")))
    }
}

fn check(tour: &Tour, plan: &Plan, out: &mut impl Write) -> Result<(), Failure> {
    writeln!(out, "{}: {} steps, {} ({})", tour.id, tour.steps.len(), tour.run().entry.info.id, tour.run().variant.id)?;
    for (number, (step, stop)) in (1..).zip(tour.steps.iter().zip(&plan.stops)) {
        let anew = if step.anew { format!(" · anew as {}", step.base.variant.id) } else { String::new() };
        let predicted = step.prediction.as_ref().map_or_else(String::new, |prediction| {
            format!(" · {} {}", prediction.question, prediction.answers[prediction.right].says)
        });
        let asked = step.attempt.as_ref().map_or_else(String::new, |attempt| format!(" · asks: {}", attempt.label));
        let goals = step.goals.iter().map(|goal| goal.says.clone());
        let awaited: Vec<String> = step.wait.iter().map(Wait::describe).chain(goals).collect();
        let waited = match awaited.as_slice() {
            [] => " · waits for the reader".to_owned(),
            _ if tour.scenario.is_some() => format!(" · plays for {}", view::duration(stop.end_us - stop.start_us)),
            _ => format!(" · {} after {} ms", awaited.join(", "), (stop.end_us - stop.start_us) as f64 / 1e3),
        };
        writeln!(out, "  {number:>2}  {:>10.3} ms{anew}{predicted}{asked}{waited}", stop.start_us as f64 / 1e3)?;
        for condition in &step.expected {
            writeln!(out, "{:21}as expected: {}", "", condition.describe())?;
        }
    }
    Ok(())
}

fn read_out(tour: &Tour, out: &mut impl Write) -> Result<(), Failure> {
    writeln!(out, "{}\n{}", tour.title, tour.summary)?;
    for (number, step) in (1..).zip(&tour.steps) {
        writeln!(out, "\n{number}. {}", words::plain(&step.words))?;
        if let Some(prediction) = &step.prediction {
            let says: Vec<&str> = prediction.answers.iter().map(|answer| answer.says.as_str()).collect();
            writeln!(out, "\n   {} {}\n   {}", prediction.question, says.join(" · "), prediction.reveal)?;
        }
        for goal in &step.goals {
            writeln!(out, "\n   Goal: {}", goal.says)?;
        }
        if let Some(attempt) = &step.attempt {
            writeln!(out, "\n   [{}]", attempt.label)?;
        }
        if !step.notes.is_empty() {
            writeln!(out, "\n   Notes: {}", step.notes)?;
        }
    }
    Ok(())
}
