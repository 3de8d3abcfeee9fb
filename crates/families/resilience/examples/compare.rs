//! Scratch: prints what compare.py compares with the old binary. Not to be committed.
use lab::prelude::*;
use session::{Catalog, Code, Family, LabListing};

fn main() {
    let entries: &[&'static Entry] = &[
        &netsplit_resilience::bulkhead::ENTRY,
        &netsplit_resilience::circuit_breaker::ENTRY,
        &netsplit_resilience::failover::ENTRY,
        &netsplit_resilience::retry_backoff::ENTRY,
        &netsplit_resilience::timeouts_and_fallbacks::ENTRY,
    ];
    for line in std::io::stdin().lines() {
        let job: Value = serde_json::from_str(&line.unwrap()).unwrap();
        let entry = *entries.iter().find(|entry| entry.info.id == job["lab"]).unwrap();
        println!("{}", if job["run"].is_null() { describe(entry, &job) } else { play(entry, &job) });
    }
}

fn catalog(entry: &'static Entry) -> Catalog {
    let code = Box::leak(Box::new(Code::Here(entry)));
    Catalog {
        labs: vec![LabListing { card: entry.info.card(), family: &Family { id: "", question: "" }, code }].leak(),
        tours: &[],
    }
}

fn describe(entry: &'static Entry, job: &Value) -> Value {
    let (info, names) = (entry.info, session::Run::of_entry(entry).names());
    let cast =
        lab::cast::Cast { who: Some(NodeId(0)), old: Some((NodeId(1), 1)), new: Some((NodeId(2), 2)), next: None };
    let resolver = cmd::Resolver { params: info.params, names: &names, cast };
    let text = |commands| session::Run { commands, ..session::Run::of_entry(entry) }.to_json()["commands"].to_string();
    let mut new =
        std::collections::BTreeSet::from([text(session::Run::of_showcase(entry).unwrap().commands), text(vec![])]);
    for action in info.actions.iter().chain(info.hints.iter().flat_map(|hint| hint.actions)) {
        new.insert(text(
            (action.commands)().into_iter().map(|command| command.at_us(0).resolve(&resolver).unwrap()).collect(),
        ));
    }
    let mut old = std::collections::BTreeSet::from([text(vec![])]);
    for list in job["commands"].as_array().unwrap() {
        let [who, older, newer] = [0, 1, 2].map(|id| names.of(NodeId(id)));
        let list = list.to_string().replace("{who}", who).replace("{old}", older).replace("{new}", newer);
        let mut run = session::Run::of_entry(entry);
        run.set_commands(&serde_json::from_str(&list).unwrap()).unwrap();
        old.insert(text(run.commands));
    }
    json!({"commands_lost": old.difference(&new).collect::<Vec<_>>(), "commands_added": new.difference(&old).collect::<Vec<_>>(), "list": catalog(entry).describe()[0], "problems": testkit::command_problems(entry)})
}

fn play(entry: &'static Entry, job: &Value) -> Value {
    let run = testkit::read_run(entry, &job["run"]).unwrap();
    let mut session = run.open().unwrap();
    let until_us = job["until_us"].as_u64().unwrap();
    let mut story = Vec::new();
    loop {
        let arrived = session.advance(until_us, 1);
        for step in story.len() as u64 + 1..=session.step_count() {
            story.push(json!(session.sentence(step)));
        }
        if arrived {
            break;
        }
    }
    let mut result =
        json!({"digest": session.digest(), "metrics": session.metrics(), "state": session.state(), "story": story});
    if job["draw"] == true {
        let mut session = run.open().unwrap();
        session.seek(until_us);
        result["stage"] =
            session::picture::of(entry.info.picture, &session, until_us as f64, view::Theme::Light).into();
        for pane in entry.info.panes() {
            result["panes"][pane.id] = json!(session.whole_pane(&catalog(entry), pane.id, &PaneAsk::default()));
        }
    }
    result
}
