//! Opens a lab's standard runs, plays them, and reads parts of their scenes and states.

use std::path::Path;

use lab::prelude::Entry;
use serde_json::Value;
use session::{BoardEffect, Session};
use view::scene::{Card, Scene};

/// Plays the run in a lab's `key-moment.json` up to its `time_us`, at which the picture shows the lab's main idea.
pub fn key_moment(entry: &'static Entry) -> Session {
    let path = Path::new("src").join(entry.info.id.replace('-', "_")).join("key-moment.json");
    let json: Value = serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
    let mut session = crate::read_run(entry, &json["run"]).unwrap().open().unwrap();
    session.seek(json["time_us"].as_u64().expect("a time"));
    session
}

/// Opens a bug variant's recorded run at its start. Also returns the time of its end, in µs.
pub fn bug_run(entry: &'static Entry, variant: &str) -> (Session, u64) {
    let path = Path::new("src").join(entry.info.id.replace('-', "_")).join(format!("bugs/{variant}.json"));
    let json = serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
    let run = crate::read_run(entry, &json).unwrap();
    (run.open().unwrap(), run.end.unwrap().time_us)
}

/// The scene at the session's time.
pub fn scene(session: &Session) -> Scene {
    session.stage().scene.expect("a scene")
}

/// A node's card.
pub fn card(session: &Session, node: &str) -> Card {
    let position = session.stage().nodes.iter().position(|it| it.id == node).expect("a node of the run");
    scene(session).card(position).unwrap().clone()
}

/// The values of a card's rows.
pub fn values(card: &Card) -> Vec<&str> {
    card.rows.iter().map(|row| row.value.as_str()).collect()
}

/// The title of a scene's callout, or an empty string.
pub fn title(scene: &Scene) -> &str {
    scene.callout.as_ref().map_or("", |callout| &callout.title)
}

/// The callout's id, or an empty string.
pub fn callout_id(session: &Session) -> &'static str {
    scene(session).callout.map_or("", |callout| callout.key.id)
}

/// Steps until the callout has this id, and returns that scene. Panics if that takes until after `limit_us`.
#[track_caller]
pub fn step_to_callout(session: &mut Session, id: &str, limit_us: u64) -> Scene {
    let is_shown = step_until(session, limit_us, |it| callout_id(it) == id);
    assert!(is_shown, "no callout {id} by {limit_us} µs; the last is {:?}", callout_id(session));
    scene(session)
}

/// The callout's title, or an empty string. Use it to check names and numbers, and [`callout_id`] to recognize a callout.
pub fn callout_title(session: &Session) -> String {
    title(&scene(session)).to_owned()
}

/// The values of the headlines.
pub fn headline_values(session: &Session) -> Vec<String> {
    scene(session).headlines.into_iter().map(|headline| headline.value).collect()
}

/// The labels of the messages in flight, sorted.
pub fn message_labels(session: &Session) -> Vec<String> {
    let mut labels: Vec<String> = session.stage().messages.into_iter().filter_map(|it| Some(it.label?.text)).collect();
    labels.sort();
    labels
}

/// A node's state, as the inspector shows it.
pub fn detail(session: &Session, node: &str) -> Value {
    session.state().nodes.into_iter().find(|it| it.id == node).expect("a node of the run").detail
}

/// The status of the property with this id.
pub fn status(session: &Session, property: &str) -> &'static str {
    session.verdicts().iter().find(|verdict| verdict.property == property).expect("a property of the lab").status
}

/// Executes the commands of the guide's first button, one by one.
pub fn press_first_button(session: &mut Session) {
    for command in &session.goal().actions[0].1 {
        session.execute(command).unwrap();
    }
}

/// Executes the commands of a press or a drag on the board. `value` is the position that a drag ends at, and 0 for a press.
#[track_caller]
pub fn act_on_board(session: &mut Session, id: u32, value: u64) {
    let BoardEffect::Commands(commands) = session.board_effect(id, value).unwrap() else {
        panic!("{id} has no commands")
    };
    for command in &commands {
        session.execute(command).unwrap();
    }
}

/// Plays on for a time.
pub fn play_ms(session: &mut Session, span_ms: u64) {
    session.advance(session.time_us() + span_ms * 1_000, u32::MAX);
}

/// Steps until `done` holds, and returns whether it did by `limit_us`.
pub fn step_until(session: &mut Session, limit_us: u64, done: impl Fn(&Session) -> bool) -> bool {
    while !done(session) {
        if session.time_us() > limit_us || !session.step() {
            return false;
        }
    }
    session.time_us() <= limit_us
}
