//! `netsplit render --animate`: a scenario as one animated SVG.

use std::path::Path;

use figures::animation::{self, Options, Source, Storyboard};
use formats::export::Subject;

use super::{Args, ThemeChoice, check_horizon, compile, picture_of, report_warnings, subject};
use crate::exit::Failure;
use crate::input;

/// The text of the file.
pub fn draw(args: &Args) -> Result<String, Failure> {
    // The parser refuses these beside `--animate`, but the file's name can imply it.
    if args.scale.is_some() || !args.ask.is_empty() {
        return Err(Failure::input("-o: names an animated figure, which takes neither --scale nor --ask"));
    }
    let Some(source) = input::scenario(&args.run)? else {
        if !input::exists(&args.run) && catalog::catalog().find(&args.run).is_err() {
            // This names a missing file or a damaged link.
            input::run(&args.run)?;
        }
        return Err(Failure::input("--animate: needs a scenario, such as outage.netsplit; for a run, see --frames"));
    };
    let (tour, plan) = compile(args, &source)?;

    let subject = subject(tour.run().entry.info, &args.lens, picture_of(&tour))?;
    let Subject::Stage(view) = subject else {
        return Err(Failure::Input(format!("--lens: {} cannot be animated; only a view of the stage can", args.lens)));
    };
    let theme = match args.theme {
        Some(ThemeChoice::Fixed(theme)) => Some(theme),
        Some(ThemeChoice::Auto) | None => None,
    };

    let in_file = |error| input::in_file(&args.run, &error);
    let storyboard = Storyboard::of_steps(&tour, &plan, None).map_err(in_file)?;
    check_horizon(args, "--animate", plan.stops.last().map_or(0, |stop| stop.end_us))?;
    let options = Options { theme, width: args.width, height: None, view: Some(view) };
    let source = if is_markdown(&args.run, &source) { source.as_str().into() } else { Source::Own(&source) };
    let drawn = animation::draw(&storyboard, source, options).map_err(in_file)?;

    report_warnings(args, &drawn.warnings)?;
    Ok(drawn.svg)
}

/// A post with nothing but headings and a fence also compiles as a scenario. `readDocument` in the npm package has the same rule.
fn is_markdown(path: &str, text: &str) -> bool {
    let ending = Path::new(path).extension().unwrap_or_default().to_string_lossy().to_lowercase();
    match ending.as_str() {
        "md" | "mdx" | "markdown" | "qmd" | "rmd" => true,
        "netsplit" | "svg" => false,
        _ => text.lines().map(str::trim_start).any(|line| line.starts_with("```") || line.starts_with("~~~")),
    }
}
