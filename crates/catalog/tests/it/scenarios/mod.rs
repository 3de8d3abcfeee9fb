//! Scenarios, from their text to the tour that they compile to.

mod added_servers;
mod aliases;
mod annotations;
mod by_hand;
mod claims;
mod clocks;
mod composed_figures;
mod drawn;
mod editor;
mod effects;
mod errors;
mod everyday;
mod fixes;
mod generated;
mod hash_names;
mod identifiers;
mod kinds;
mod lab_claims;
mod limits;
mod lines;
mod lists;
mod mermaid;
mod misreadings;
mod mistakes;
mod name_collisions;
mod outcomes;
mod own_names;
mod panels;
mod places;
mod properties;
mod raft_progress;
mod read_results;
mod replies;
mod ring_changes;
mod ring_figures;
mod ring_positions;
mod ring_requests;
mod rings;
mod roles;
mod sequence;
mod sequence_rules;
mod sites;
mod still_content;
mod still_rules;
mod stills;
mod stories;
mod surprises;
mod synonyms;
mod text;
mod textbook_results;
mod then;
mod truthful;
mod versions;
mod wall_clocks;
mod wording;

use scenario::{Report, Severity};
use serde_json::Value;
use session::Session;
use tours::{Plan, Tour, words};

const OUTAGE: &str = "raft: Oslo, Paris, Tokyo
elect Tokyo: Tokyo leads.
isolate Tokyo: Its region goes dark.
write x=7 to Tokyo: It still takes writes, but cannot commit them.
wait for new leader: The other two move on.
heal: Tokyo steps down, and x=7 is lost.
expect Tokyo is follower
";

/// Compiles a story that has no error and no false claim.
#[track_caller]
pub fn compile(text: &str) -> Tour {
    let report = scenario::check(catalog::catalog(), text);
    let problems = messages(&report, |severity| severity != Severity::Warning);
    assert!(problems.is_empty(), "{text}\n{}", problems.join("\n"));

    // A page loads only the code of the lab that `lab_of` names.
    let tour = report.into_tour().unwrap();
    assert_eq!(
        scenario::lab_of(catalog::catalog(), text).map(|lab| lab.card.id),
        Some(tour.run().entry.info.id),
        "{text}"
    );
    tour
}

fn messages(report: &Report, is_wanted: fn(Severity) -> bool) -> Vec<String> {
    let wanted = report.diagnostics.iter().filter(|it| is_wanted(it.severity));
    wanted.map(|it| format!("line {}: {}", it.line, it.message)).collect()
}

/// The errors and false claims of a story that has some.
#[track_caller]
fn errors(text: &str) -> Vec<String> {
    let found = messages(&scenario::check(catalog::catalog(), text), |severity| severity != Severity::Warning);
    assert!(!found.is_empty(), "no error in {text}");
    found
}

fn warnings(text: &str) -> Vec<String> {
    messages(&scenario::check(catalog::catalog(), text), |severity| severity == Severity::Warning)
}

/// The outcome of a line.
#[track_caller]
fn outcome(text: &str, line: u32) -> String {
    let report = scenario::check(catalog::catalog(), text);
    let found = report.outcomes.iter().find(|it| it.line == line);
    found.unwrap_or_else(|| panic!("{text}\n{:?}", report.diagnostics)).text.clone()
}

/// The text after the fix of its first diagnostic.
#[track_caller]
fn fixed(text: &str) -> String {
    let diagnostic = scenario::check(catalog::catalog(), text).diagnostics.remove(0);
    let mut lines: Vec<_> = text.lines().collect();
    lines[diagnostic.line as usize - 1] = &diagnostic.fix.as_ref().unwrap_or_else(|| panic!("{diagnostic:?}")).text;
    lines.join("\n")
}

/// The run at the end of each step.
fn step_ends(tour: &Tour) -> Vec<Session> {
    let end = |stop: &tours::StepPlan| {
        let mut session = stop.run.open().unwrap();
        session.seek(stop.end_us);
        session
    };
    Plan::of(tour).unwrap().stops.iter().map(end).collect()
}

/// The run at the end of the story, as its figure shows it.
fn last_picture(text: &str) -> Session {
    let tour = compile(text);
    let mut session = step_ends(&tour).pop().unwrap();
    session.set_reveal(tour.steps.last().unwrap().reveal.clone());
    session
}

/// The final space-time diagram in words.
fn diagram(text: &str) -> String {
    session::diagram_sheet::on_stage(&last_picture(text), (960.0, 520.0), None).description().to_owned()
}

fn digest(text: &str) -> String {
    Plan::of(&compile(text)).unwrap().whole_run().unwrap().end.unwrap().digest
}

/// The commands without their times.
fn commands(text: &str) -> Vec<Value> {
    let mut commands =
        Plan::of(&compile(text)).unwrap().whole_run().unwrap().to_json()["commands"].as_array().unwrap().clone();
    for command in &mut commands {
        command.as_object_mut().unwrap().remove("at_us");
    }
    commands
}

fn captions(text: &str) -> Vec<String> {
    compile(text).steps.iter().map(|step| words::plain(&step.words)).collect()
}
