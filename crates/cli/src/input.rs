//! Reads users' files and stdin, and the links and addresses that stand for runs.

use std::fmt::Display;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};

use catalog::address;
use figures::animation;
use figures::author::list::lab_hint;
use lab::InputError;
use lab::input::text::{self, Decoder};
use scenario::Report;
use session::{LabListing, Run, Session, link};
use tours::{Plan, Tour};
use view::Wording;

use crate::diagnostics::{Diagnostics, Policy};
use crate::exit::Failure;
use crate::output::say;

/// The path that means stdin, or stdout.
pub const STANDARD_STREAM: &str = "-";

/// Most bytes of a script, a system or a list of commands.
const FILE_BYTES_MAX: u64 = 1024 * 1024;

/// Most bytes of a log that is read.
pub const LOG_BYTES_MAX: u64 = 64 * 1024 * 1024;

/// The text of a script, a system or a list of commands.
pub fn read_file(path: &str) -> Result<String, Failure> {
    read_at_most(path, FILE_BYTES_MAX, text::decode)
}

/// The text of a run, a tour or a scenario. An animated SVG stands for the scenario that it carries.
fn read_story(path: &str) -> Result<String, Failure> {
    let text = read_at_most(path, animation::BYTES_MAX as u64, text::decode)?;
    if !animation::is_svg(&text) {
        return Ok(text);
    }

    let source = animation::source_of(&text).map_err(|error| in_file(path, &error))?;
    if !scenario::is_scenario(&source) {
        return Err(in_file(path, &"was drawn from a TOML fence, which only the npm package reads; use npx netsplit"));
    }
    Ok(source)
}

/// The text of a file or of stdin.
pub fn read_at_most(path: &str, bytes_max: u64, decode: Decoder) -> Result<String, Failure> {
    let mut bytes = Vec::new();
    let result = open(path).and_then(|reader| reader.take(bytes_max + 1).read_to_end(&mut bytes));
    result.map_err(|error| in_file(path, &error))?;

    if bytes.len() as u64 > bytes_max {
        return Err(in_file(path, &format!("is larger than {} MiB", bytes_max >> 20)));
    }
    decode(&bytes).map_err(|error| in_file(path, &error))
}

/// Opens a file or stdin.
pub fn open(path: &str) -> io::Result<Box<dyn Read>> {
    static STDIN_IS_READ: AtomicBool = AtomicBool::new(false);
    if path != STANDARD_STREAM {
        Ok(Box::new(File::open(path)?))
    } else if STDIN_IS_READ.swap(true, Ordering::Relaxed) {
        Err(io::Error::other("can be read only once, and - is given twice"))
    } else {
        Ok(Box::new(io::stdin()))
    }
}

/// Whether there is something to read at this path.
pub fn exists(path: &str) -> bool {
    path == STANDARD_STREAM || Path::new(path).exists()
}

/// The name of a file in messages.
pub fn name(path: &str) -> &str {
    if path == STANDARD_STREAM { "stdin" } else { path }
}

/// An error that names its file.
pub fn in_file(path: &str, error: &impl Display) -> Failure {
    Failure::Input(format!("{}: {error}", name(path)))
}

/// Fails if a run needs the JavaScript interpreter, and that is missing. Sweeps cannot report this later.
pub fn check_runnable(run: Run) -> Result<Run, Failure> {
    if run.entry.info.takes_script() {
        sandbox::check_available().map_err(Failure::Input)?;
    }
    Ok(run)
}

/// The lab with this id or alias.
pub fn lab(id: &str) -> Result<&'static LabListing, Failure> {
    catalog::catalog()
        .find(id)
        .map_err(|_| Failure::Input(format!("unknown lab \"{id}\"; {}", lab_hint(catalog::catalog(), id))))
}

/// The text of the tour in a file, which may hold it as a link.
pub fn tour(path: &str) -> Result<String, Failure> {
    let text = read_story(path)?;
    let first_word = text.split_whitespace().next().unwrap_or_default();
    if tours::link::looks_like_tour(link::fragment(first_word).unwrap_or(first_word)) && !text.contains(" = ") {
        return tours::link::decode(text.trim()).map_err(|error| in_file(path, &error));
    }
    Ok(text)
}

/// Reads a tour or compiles a scenario. Only a wrong tour fails at once, and only a scenario has outcomes and diagnostics.
pub fn compile(path: &str, text: &str) -> Result<Report, Failure> {
    if scenario::is_scenario(text) {
        return Ok(scenario::check(catalog::catalog(), text));
    }
    let tour = scenario::read_toml(catalog::catalog(), text).map_err(|error| in_file(path, &error))?;
    Ok(Report { tour: Some(tour), ..Report::default() })
}

/// A report's tour, with the diagnostics that the caller has yet to report. Without a tour, it prints them and fails.
pub fn playable(path: &str, text: &str, report: Report) -> Result<(Tour, Diagnostics), Failure> {
    let diagnostics = Diagnostics::new(name(path), text, report.diagnostics);
    let Some(tour) = report.tour else {
        diagnostics.print(Policy::Check);
        return Err(Failure::Reported);
    };
    Ok((tour, diagnostics))
}

/// Without its file ending, a scenario must name a lab. Any other text may have a link to a run in it.
fn is_scenario(path: &str, text: &str) -> bool {
    let has_ending = [".netsplit", ".netsplit.svg"].iter().any(|ending| path.to_ascii_lowercase().ends_with(ending));
    let names_lab =
        || scenario::lab_of(catalog::catalog(), text).is_some() && Run::from_text(catalog::catalog(), text).is_err();
    let is_empty = has_ending && scenario::is_blank(text) && !link::looks_like_link(text.trim());
    is_empty || scenario::is_scenario(text) && (has_ending || names_lab())
}

/// The text of the scenario in a file or a link. None for a lab or a run.
pub fn scenario(what: &str) -> Result<Option<String>, Failure> {
    if catalog::catalog().find(what).is_ok() {
        return Ok(None);
    }
    if exists(what) {
        return Ok(Some(read_story(what)?).filter(|text| is_scenario(what, text)));
    }
    Ok(tours::link::decode(what.trim()).ok().filter(|text| scenario::is_scenario(text)))
}

fn scenario_run(path: &str, text: &str) -> Result<(Run, Origin), Failure> {
    let (tour, diagnostics) = playable(path, text, compile(path, text)?)?;
    let run = Plan::of(&tour).map_err(|error| in_file(path, &error))?.whole_run()?;
    Ok((run, Origin::Scenario(tour.steps[0].reveal.wording.clone(), diagnostics)))
}

/// The kind of text that a run came from.
pub enum Origin {
    /// A scenario, with its words for keys and values, and its warnings and false claims.
    Scenario(Wording, Diagnostics),
    Other,
}

impl Origin {
    /// Opens the run. A scenario's session uses the names and values that its picture shows.
    pub fn open(&self, run: &Run) -> Result<Session, InputError> {
        let session = run.open()?;
        Ok(match self {
            Self::Scenario(wording, _) => session.with_display_names().with_wording(wording.clone()),
            Self::Other => session,
        })
    }

    /// Prints a scenario's warnings and false claims, and fails if the policy does not allow one. Each command calls this once.
    pub fn report(&self, policy: Policy) -> Result<(), Failure> {
        match self {
            Self::Scenario(_, diagnostics) => diagnostics.report(policy),
            Self::Other => Ok(()),
        }
    }
}

/// The run in a file, a link or an address. A file that exists is read, whatever its name looks like.
pub fn run(what: &str) -> Result<(Run, Origin), Failure> {
    if exists(what) {
        let text = read_story(what)?;
        if is_scenario(what, &text) {
            return scenario_run(what, &text);
        }
        let run = from_address(&text).unwrap_or_else(|| Run::from_text(catalog::catalog(), &text));
        if let Ok(count @ 2..) = link::runs_in(&text).map(|runs| runs.len()) {
            say(&format!("{}: has {count} runs; this is the first", name(what)));
        }
        return Ok((run.map_err(|error| in_file(what, &error))?, Origin::Other));
    }
    if let Ok(text) = tours::link::decode(what.trim())
        && scenario::is_scenario(&text)
    {
        return scenario_run("the link", &text);
    }
    if let Some(run) = from_address(what) {
        return Ok((run?, Origin::Other));
    }
    if link::looks_like_link(what.trim()) {
        return Ok((link::decode(catalog::catalog(), what.trim())?, Origin::Other));
    }
    Err(Failure::Input(format!(
        "\"{what}\" is neither a lab, nor a link, nor a file; {}",
        lab_hint(catalog::catalog(), what)
    )))
}

/// The run that the page opens for an address such as `?lab=paxos&seed=7`. None for other text, and where a link follows.
fn from_address(text: &str) -> Option<Result<Run, InputError>> {
    let text = text.trim().trim_end_matches(['.', ',', ';', ')', '>', '"', '\'']);
    if text.starts_with('{') || link::fragment(text).is_some_and(|fragment| !fragment.is_empty()) {
        return None;
    }
    let query = text.trim_end_matches('#').split_once('?')?.1.replace("&amp;", "&");
    let query: Vec<(String, String)> = form_urlencoded::parse(query.as_bytes()).into_owned().collect();
    let (used, ignored): (Vec<_>, Vec<_>) = query
        .into_iter()
        .partition(|(key, _)| ["lab", "variant", "seed"].contains(&key.as_str()) || key.starts_with("set."));
    if !used.iter().any(|(key, _)| key == "lab") {
        return None;
    }
    let mut opening = address::read(&used, "");
    let run = opening.read_run();
    if let Some(problem) = opening.problems.first() {
        return Some(Err(InputError::new("address", problem)));
    }
    if !ignored.is_empty() {
        let names: Vec<&str> = ignored.iter().map(|(key, _)| key.as_str()).collect();
        say(&format!("address: only lab, variant, seed and set.KEY count here; ignored: {}", names.join(", ")));
    }
    Some(run)
}
