//! Scenarios, from their text to the tour that they compile to.

mod aliases;
mod clocks;
mod editor;
mod errors;
mod identifiers;
mod lines;
mod mermaid;
mod rings;
mod stills;
mod stories;
mod text;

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

#[track_caller]
fn compile(text: &str) -> Tour {
    let tour = Tour::read(catalog::catalog(), text).unwrap_or_else(|_| panic!("{text}\n{}", errors(text).join("\n")));
    // A page loads only the code of the lab that `lab_of` names.
    assert_eq!(Tour::lab_of(catalog::catalog(), text).map(|lab| lab.card.id), Some(tour.run().entry.info.id), "{text}");
    tour
}

#[track_caller]
fn errors(text: &str) -> Vec<String> {
    let Err(error) = Tour::read(catalog::catalog(), text) else { panic!("no error in {text}") };
    error.all().map(ToString::to_string).collect()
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
